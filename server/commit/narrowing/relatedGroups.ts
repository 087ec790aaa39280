/**
 * Finds the groups that were left out of a comparison and matter after all: the change reaches one of their units, or they mention a name
 * that an affected unit has or refers to. Every lookup of another unit's files is by such a name: for a missing reference, a lost target,
 * a deployer's variables or another environment's variant.
 */
import path from "node:path";
import { getOrCompute } from "../../../shared/fieldpath/collections.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { listOffers, listReferences } from "../../../shared/ownership/references.ts";
import { type KustomizeFolder, toMountPath } from "../../io/files/public.ts";
import { createKustomizationUnit, listUnitAndAncestors } from "../../repository/catalog/public.ts";
import type { ApplyUnit } from "../../repository/deployers/public.ts";
import type { UnitChanges } from "../changes/affectedUnits.ts";
import type { Sides } from "../changes/changedInputs.ts";
import { flatMapUnits } from "../planner/concurrency.ts";
import { buildUnit, getOrAddSelection, type UnitTree } from "../selection/unitTree.ts";
import type { FolderGroup } from "./separateGroups.ts";

const maxNames = 2_000;

export async function listRelatedGroups(
  { sides, changes }: { readonly sides: Sides; readonly changes: UnitChanges },
  groups: readonly FolderGroup[],
): Promise<readonly FolderGroup[]> {
  const { head, base, revision } = sides;
  const comparedUnits = [...head.selections.values()].flatMap(({ unit }) => (changes.wasCompared(unit) ? unit : []));
  const affectedUnits = comparedUnits.filter(({ id }) => changes.affectedIds.has(id));
  const editedUnits = [...affectedUnits, ...revision.changedFiles.flatMap(changes.records.listReaders)];
  // Whether anything applies a folder without a deployer is judged by the folders beside it.
  if (editedUnits.some(({ deployer }) => deployer === undefined) && head.catalog.listDeployedUnits().length > 0) return groups;
  const renderedNames = await flatMapUnits(affectedUnits, async (unit) => {
    const former = changes.findFormerUnit(unit);
    return [...(await listRenderedNames(head, unit)), ...(former === undefined ? [] : await listRenderedNames(base, former))];
  });
  const names = new Set([...renderedNames, ...comparedUnits.flatMap(listUnitAndAncestors).flatMap(listDeclaredNames)]);
  names.delete("");
  if (names.size > maxNames) return groups;
  const alternatives = [...names].map((name) => name.replace(/[^\w-]/g, "\\$&"));
  const namePattern = new RegExp(`(?<![\\w-])(?:${alternatives.join("|")})(?![\\w-])`);

  const isReached = createReachTest(sides, changes);
  return groups.filter((group) => group.some((folder) => (names.size > 0 && namePattern.test(folder.text)) || isReached(folder)));
}

/** Returns a test whether a unit that uses the folder was compared, or would have been if the folder's files were inputs. */
function createReachTest({ head, base, revision }: Sides, changes: UnitChanges): (folder: KustomizeFolder) => boolean {
  const answersByPath = new Map<string, boolean>();

  function isReaderReached(target: string): boolean {
    const [declarations, formers] = [head.files.index.findNaming(target), base.files.index.findNaming(toMountPath(revision, target))];
    if (declarations.length !== formers.length) return true;
    return declarations.some(
      (declaration, index) =>
        !equalValues(declaration.value, formers[index]?.value ?? null) ||
        head.catalog.findUnitsOfDeclaration(declaration).some(changes.isReached),
    );
  }
  const isReachedAtOrAbove = (target: string): boolean =>
    target.length >= revision.root.length &&
    getOrCompute(
      answersByPath,
      target,
      () => isReaderReached(target) || (target !== revision.root && isReachedAtOrAbove(path.dirname(target))),
    );

  return ({ path: folder, folders }) =>
    changes.isReached(createKustomizationUnit(folder, [revision.root])) || folders.some(isReachedAtOrAbove);
}

async function listRenderedNames(tree: UnitTree, unit: ApplyUnit): Promise<readonly string[]> {
  const { rendered } = await buildUnit(tree, getOrAddSelection(tree, unit));
  const objects = rendered?.rendering.objects.map(({ value }) => value) ?? [];
  return [
    ...objects.map((object) => stringAt(object, "metadata", "name") ?? ""),
    ...objects.flatMap((object) => [...listReferences(object), ...listOffers(object)].map(({ name }) => name)),
    ...listDeclaredNames(rendered?.unit ?? unit),
  ];
}

/** Lists what a deployer object may refer to: the values of all fields of its spec that are called `name`. */
function listDeclaredNames({ declaration }: ApplyUnit): readonly string[] {
  return listNameValues(valueAt(declaration?.value, "spec") ?? null);
}

function listNameValues(value: Value): readonly string[] {
  if (!isMap(value) && !isList(value)) return [];
  return [stringAt(value, "name") ?? "", ...[...value.values()].flatMap(listNameValues)];
}
