/** Finds the other units that an edit of one of a unit's files would reach, and names them apart. */

import path from "node:path";
import { groupBy, memoize } from "../../../shared/util/collections.ts";
import type { WorkspaceFiles } from "../../io/files/public.ts";
import { type ApplyUnit, getRepositoryRelativeName, getUnitLabel } from "../deployers/applyUnit.ts";
import { isExcludedFrom } from "./excludedFiles.ts";
import { listUnitAndAncestors, type UnitFinder } from "./unitFinder.ts";
import { createKustomizationUnit } from "./units.ts";

export interface NamedUnit {
  readonly unit: ApplyUnit;
  readonly name: string;
}

export interface OtherUnitFinder {
  findOtherUnitsUsing(unit: ApplyUnit, file: string): readonly NamedUnit[];
  findGeneratedSiblings(unit: ApplyUnit, file: string): readonly NamedUnit[];
}

export function createOtherUnitFinder(files: WorkspaceFiles, finder: UnitFinder): OtherUnitFinder {
  /** Adds the folder to each name that several of the units have. */
  const nameUnitsApart = memoize((units: readonly ApplyUnit[]) => {
    const unitsByName = groupBy(units, getUnitLabel);
    const { repositoryRoots } = files.getWorkspaceScope();
    return units.map((unit) => ({
      unit,
      name:
        unitsByName.get(getUnitLabel(unit))?.length === 1
          ? getUnitLabel(unit)
          : formatUnitNameWithFolder(unit, repositoryRoots),
    }));
  });

  function findReaders(file: string): readonly ApplyUnit[] {
    const users = finder.findAllUnitsUsing(file);
    const readers = users.filter((user) => !isExcludedFrom(user, file));
    // Keep the finder's own list if possible, since `nameUnitsApart` is cached by its identity.
    return readers.length === users.length ? users : readers;
  }

  function findOtherUnitsUsing(unit: ApplyUnit, file: string): readonly NamedUnit[] {
    if (unit.declaration === undefined && unit.source.kind === "kustomization")
      return findOthersOfOverlay(unit.source.folder, file);
    // If exactly one unit applies this unit's deployer object, treat that unit as the parent and do not list it as
    // another user of the file. This holds even if it does not change the deployer object.
    const appliers = unit.declaration === undefined ? [] : findReaders(unit.declaredAt.file);
    const ownIds = new Set(
      [...listUnitAndAncestors(unit), ...(appliers.length === 1 ? appliers : [])].map(({ id }) => id),
    );
    return nameUnitsApart(findReaders(file)).filter((other) => !ownIds.has(other.unit.id));
  }

  /**
   * For an overlay that is named by its folder, as with -k. It stands for the unit that builds this folder, unless there
   * are several. Its siblings count even if no deployer applies them, since they can be named in the same way.
   */
  function findOthersOfOverlay(ownFolder: string, file: string): readonly NamedUnit[] {
    const readers = findReaders(file);
    const { repositoryRoots } = files.getWorkspaceScope();
    const unlisted = readers.some(({ declaration }) => declaration !== undefined)
      ? files.listAppliedFolders(file).filter(({ declaration }) => declaration === undefined)
      : [];
    const siblings = unlisted.map(({ folder }) => createKustomizationUnit(folder, repositoryRoots));
    const units = nameUnitsApart(siblings.length === 0 ? readers : [...readers, ...siblings]);
    const others = units.filter(
      ({ unit: { source } }) => source.kind !== "kustomization" || source.folder !== ownFolder,
    );
    return others.length === units.length - 1 ? others : units;
  }

  /** Finds the other units that the generator in `file`, such as an ApplicationSet, makes from the same template. */
  function findGeneratedSiblings(unit: ApplyUnit, file: string): readonly NamedUnit[] {
    if (unit.deployer?.generatedBy === undefined || file !== unit.declaredAt.file) return [];
    const declared = [...files.index.findDeclaredIn(file), ...files.index.findDeclarationsRenderedFrom(file)];
    const siblings = declared
      .filter(({ objectKey, deployer }) => deployer?.generatedBy && objectKey === unit.declaration?.objectKey)
      .flatMap(finder.findUnitsOfDeclaration);
    return nameUnitsApart(siblings).filter((other) => other.unit.id !== unit.id);
  }

  return { findOtherUnitsUsing, findGeneratedSiblings };
}

/**
 * Adds the outermost ancestor's folder to a unit's name, as in "apps (clusters/prod)", to tell apart same-named units
 * of different clusters.
 */
function formatUnitNameWithFolder(unit: ApplyUnit, repositoryRoots: readonly string[]): string {
  const { declaredAt } = listUnitAndAncestors(unit).at(-1) ?? unit;
  return `${getUnitLabel(unit)} (${getRepositoryRelativeName(path.dirname(declaredAt.file), repositoryRoots)})`;
}
