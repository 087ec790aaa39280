/** Finds the units that read a changed file, in the base or the head. */

import { isList, isMap, listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { groupBy, groupByEachKey } from "../../../shared/util/collections.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import { uniqueById } from "../../desiredState/catalog/public.ts";
import {
  type ApplyUnit,
  getRepositoryRelativeName,
  getToolProfile,
  parseSlashMatchingGlob,
} from "../../desiredState/deployers/public.ts";
import { listFolderAndAncestors, toMountPath, toWorkingTreePath } from "../../io/files/public.ts";
import type { UnitChanges } from "./affectedUnits.ts";
import { isManifest } from "./buildRecords.ts";
import { listUnitPaths, type Sides } from "./changedInputs.ts";

export interface FileReaders {
  /** The units of the head that were compared with the base. */
  readonly readers: readonly ApplyUnit[];
  /**
   * A unit that the change removes, and that either read the file or was declared in it. `isShown` is true if another
   * unit's plan shows the effects of the removal.
   */
  readonly removedUnit:
    | { readonly unit: ApplyUnit; readonly isShown: boolean; readonly isDeclaredHere: boolean }
    | undefined;
  /** The units that the file no longer declares, and whose removal no plan shows. */
  readonly undeclaredUnits: readonly ApplyUnit[];
  /**
   * A unit that uses the file according to the index, but is not selected in this run or is pinned to a tag or commit.
   */
  readonly absentUnit: ApplyUnit | undefined;
}

export function createFileReaderFinder(
  sides: Sides,
  changes: UnitChanges,
  plans: readonly Plan[],
): (file: string) => FileReaders {
  const { head, base, revision } = sides;
  const { records, affectedIds, droppedIds, findSuccessor } = changes;
  const headUnits = [...head.selections.values()].map(({ unit }) => unit);
  const baseSelections = [...base.selections.values()].filter(({ isUnused }) => !isUnused);
  const baseUnitsByFile = groupByEachKey(baseSelections, ({ unit, inputs }) =>
    unit.source.kind === "files" || unit.source.kind === "unavailable"
      ? [unit.declaredAt.file, ...inputs.flatMap((input) => input.path ?? [])]
      : [unit.declaredAt.file],
  );
  const plannedRemovals = new Set(
    plans.flatMap(({ objects }) =>
      objects.flatMap(({ object, removal }) => (removal ? `${object.kind} ${object.name}` : [])),
    ),
  );
  const affectedUnits = headUnits.filter(({ id }) => affectedIds.has(id));
  const newNames = new Set(
    affectedUnits.flatMap((unit) => (changes.findFormerUnit(unit) ? [] : `${unit.tool} ${unit.name}`)),
  );
  const unrenderedUnitsByPath = groupByEachKey(affectedUnits, (unit) =>
    unit.source.kind === "unavailable" ? listUnitPaths(unit, revision.root) : [],
  );
  const generatedUnits = [
    ...groupBy([...headUnits, ...baseSelections.map(({ unit }) => unit)], (unit) => unit.deployer?.generatedBy),
  ];
  const generatorReaders = generatedUnits.flatMap(([generator, units]) => {
    const globs = listGeneratorFilePatterns(generator).flatMap((pattern) => parseSlashMatchingGlob(pattern) ?? []);
    return globs.length === 0 ? [] : { globs, units };
  });

  /**
   * Whether the change removes a unit of the base. Having no successor is not enough: the run may have left it out, for
   * example because it belongs to another cluster.
   */
  function isRemoved(unit: ApplyUnit): boolean {
    const successor = findSuccessor(unit);
    if (successor !== undefined) return changes.isMoved(successor);
    if (unit.declaration !== undefined)
      return !head.catalog.findDeployedUnitsNamed(unit.name).some(({ id }) => id === unit.id);
    return (
      unit.source.kind !== "kustomization" ||
      !head.files.index.existsIn(toWorkingTreePath(revision, unit.source.folder))
    );
  }

  /**
   * Whether a plan shows the unit's removal. One does if a remaining deployer applied the deployer object of the unit
   * or of an ancestor.
   */
  function isRemovalShown(unit: ApplyUnit, seenIds = new Set<string>()): boolean {
    const { id, tool, name, declaration, deployer, parent } = unit;
    if (declaration?.isManifest !== true || seenIds.has(id)) return false;
    seenIds.add(id);
    if (plannedRemovals.has(`${stringAt(declaration.value, "kind")} ${name}`) || newNames.has(`${tool} ${name}`))
      return true;
    if (deployer?.generatedBy !== undefined && droppedIds.has(id)) return true;
    return (parent ? [parent] : base.catalog.findUnitsUsing(declaration.file)).some((applier) => {
      const successor = findSuccessor(applier);
      return (
        getToolProfile(applier).keepsInventory &&
        (successor ? affectedIds.has(successor.id) : isRemovalShown(applier, seenIds))
      );
    });
  }

  return (file) => {
    const paths = records.listPaths(file);
    const name = getRepositoryRelativeName(file, [revision.root]);
    const generated = generatorReaders.flatMap(({ globs, units }) =>
      globs.some((glob) => glob.test(name)) ? units : [],
    );
    const headUsers = paths.flatMap((one) => head.catalog.findUnitsUsing(one));
    const baseFile = toMountPath(revision, file);
    const baseUsers = [
      ...paths
        .flatMap((one) => base.catalog.findUnitsUsing(toMountPath(revision, one)))
        .filter(({ id }) => base.selections.has(id)),
      ...(baseUnitsByFile.get(baseFile) ?? []).flatMap(({ unit }) =>
        unit.source.kind !== "files" || isManifest(base, baseFile) ? unit : [],
      ),
    ];
    const indexedReaders = [
      ...headUsers,
      ...baseUsers.flatMap((unit) => findSuccessor(unit) ?? []),
      ...listFolderAndAncestors(file).flatMap((target) => unrenderedUnitsByPath.get(target) ?? []),
    ];
    const isGone = base.inputTexts.has(baseFile) && !head.inputTexts.has(file);
    const readers = uniqueById([
      ...records.listReaders(file),
      ...indexedReaders.filter((unit) => records.mayReadMore(unit)),
      ...generated.filter(({ id }) => head.selections.has(id)),
    ]).filter((unit) => !(isGone && changes.isMoved(unit)));
    const removedUnits = uniqueById([...baseUsers, ...generated.filter(({ id }) => base.selections.has(id))])
      .filter(isRemoved)
      .map((unit) => ({ unit, isShown: isRemovalShown(unit), isDeclaredHere: unit.declaration?.file === baseFile }));
    const unshownUnits = removedUnits.filter(({ isShown }) => !isShown);
    return {
      readers,
      removedUnit: unshownUnits.find(({ isDeclaredHere }) => isDeclaredHere) ?? unshownUnits[0] ?? removedUnits[0],
      undeclaredUnits: unshownUnits.flatMap(({ unit, isDeclaredHere }) => (isDeclaredHere ? unit : [])),
      absentUnit: headUsers.find((unit) => !head.selections.has(unit.id) || records.isPinned(unit)),
    };
  };
}

/** Lists the patterns of an ApplicationSet's Git file generators, at any depth. */
function listGeneratorFilePatterns(value: Value | undefined): readonly string[] {
  if (!isMap(value) && !isList(value)) return [];
  const patterns = listAt(value, "git", "files").flatMap((entry) => stringAt(entry, "path") ?? []);
  return [...patterns, ...[...value.values()].flatMap(listGeneratorFilePatterns)];
}
