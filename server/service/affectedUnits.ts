/** Narrows the apply units of a run to those that changed files affect, or to one shard. When in doubt, a unit counts as affected. */
import { createHash } from "node:crypto";
import path from "node:path";
import { type DeployerObjectInFile, listDeployerObjects } from "../catalog/deployerObjects.ts";
import { mapConcurrently } from "../common/mapConcurrently.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { unitDiscoveries } from "../deployers/registry.ts";
import { isWithin, listFolderAndAncestors } from "../files/findFiles.ts";
import type { GitChanges } from "../files/gitChanges.ts";
import { projectConfigName } from "../files/projectConfig.ts";
import { getErrorCode, readRegularFile } from "../files/regularFile.ts";
import { findSymlinkAliases } from "../files/symbolicLinks.ts";
import { decodeText } from "../files/textEncoding.ts";
import type { UnitFilter } from "../model/plan.ts";
import { type EditedFile, findDeployerObjectChanges } from "./changedDeclarations.ts";
import type { Planner } from "./planSelection.ts";
import type { UnitSelection } from "./selectUnits.ts";

/** The units of a run. Child units are added as rendering discovers them. */
type SelectionsByUnitId = Map<string, UnitSelection>;
type IndexingPlanner = Planner & { index(units: readonly ApplyUnit[]): Promise<void> };

const maxRendersAtOnce = 8;
const maxFileBytes = 10 * 1024 * 1024;

export async function filterUnitsByChangesAndShard(
  planner: IndexingPlanner,
  selections: SelectionsByUnitId,
  { changed, shard }: UnitFilter,
): Promise<readonly ApplyUnit[]> {
  const affectedIds = changed && (await findAffectedUnitIds(planner, selections, changed));
  // Discover child units before sharding. Otherwise all units that a root Kustomization or Application declares would land in the root's
  // shard.
  if (shard !== undefined && affectedIds === undefined)
    await traverseUnits(planner, selections, [...selections.values()].filter(mentionsDeployer), async () => []);
  const units = [...selections.values()].map(({ unit }) => unit).filter(({ id }) => affectedIds?.has(id) ?? true);
  return shard === undefined
    ? units
    : units.filter(({ id }) => createHash("sha256").update(id).digest().readUInt32BE() % shard.count === shard.index - 1);
}

function mentionsDeployer({ inputs }: UnitSelection): boolean {
  return inputs.some(({ name, text }) => unitDiscoveries.some((discovery) => discovery.mayDeclareApplies(text, name)));
}

interface FileChange extends EditedFile {
  /** Whether the path is a link to a folder, a submodule or the whole repository, in which any file may have changed or been deleted. */
  readonly isFolder: boolean;
  /** The units that use this file, according to the repository index. */
  readonly dependentUnits: readonly ApplyUnit[];
}

/** Reads the changed files, listing each under its real path and under every alias that a symbolic link gives it. */
async function readChangedFiles({ catalog }: IndexingPlanner, { root, files, links }: GitChanges): Promise<readonly FileChange[]> {
  const changedFilesByPath = new Map(files.map((changedFile) => [changedFile.file, changedFile]));
  const aliases = findSymlinkAliases([...changedFilesByPath.keys()], links) ?? new Map([[root, root]]);
  const changes: FileChange[] = [];
  for (const { file, formerText } of [
    ...changedFilesByPath.values(),
    ...[...aliases].map(([file, target]) => ({ ...changedFilesByPath.get(target), file })),
  ]) {
    const { text, code } = await readRegularFile(file, maxFileBytes).then(
      (bytes) => ({ text: decodeText(bytes), code: undefined }),
      (error: unknown) => ({ text: getErrorCode(error) === "ENOENT" ? undefined : "", code: getErrorCode(error) }),
    );
    changes.push({ file, formerText, text, isFolder: code === "ENOTFILE", dependentUnits: catalog.findUnitsUsing(file) });
  }
  return changes;
}

async function findAffectedUnitIds(
  planner: IndexingPlanner,
  selections: SelectionsByUnitId,
  gitChanges: GitChanges,
): Promise<ReadonlySet<string>> {
  const { files } = planner;
  const changes = await readChangedFiles(planner, gitChanges);
  const changedDeclarations = findDeployerObjectChanges(files, changes);
  const affectedIds = new Set(changes.flatMap(({ dependentUnits }) => dependentUnits.map(({ id }) => id)));
  const linkTargets = new Set(gitChanges.links.map(({ target }) => target));
  // The repository index does not track kustomizations that are included through a symbolic link.
  const isIncludedByLink = ({ file }: FileChange): boolean =>
    linkTargets.size > 0 && files.index.listIncludingFolders(file).some((folder) => isWithinAny(folder, linkTargets));
  const mayAffectAnyUnit =
    changes.some((change) => mayAffectUnindexedUnits(change, selections) || isIncludedByLink(change)) ||
    (await changedDeclarations.mayAffectOtherUnits());
  // The index lists only the outermost overlays for a file.
  const includingFolders = new Set(changes.flatMap(({ file }) => files.index.listIncludingFolders(file)));
  const isDirectlyAffected = ({ unit, inner }: UnitSelection): boolean =>
    affectedIds.has(unit.id) ||
    (inner !== undefined && includingFolders.has(inner.folder)) ||
    changes.some((change) => affectsUnitDirectly(change, unit));
  const changedPaths = new Set(changes.map(({ file }) => file));
  const deletedFiles = changes.flatMap(({ file, text }) => (text === undefined ? file : []));
  const foldersWithDeletions = new Set(
    deletedFiles.flatMap((file) => (/\.md$/i.test(file) ? [] : listFolderAndAncestors(path.dirname(file)))),
  );
  // A chart depends on every file in its folder, even as a subchart or in a kustomization, so a deletion there counts as a change of its
  // Chart.yaml.
  const isChanged = (file: string): boolean =>
    isWithinAny(file, changedPaths) || (path.basename(file) === "Chart.yaml" && foldersWithDeletions.has(path.dirname(file)));
  const isChangedKustomization = (file: string): boolean => changedPaths.has(file) && files.getRole(file).kind === "kustomization";
  const deletedKustomizations = deletedFiles.filter(isChangedKustomization);
  const childrenById = new Map<string, readonly UnitSelection[]>();
  const unitIdsAffectingChildren = new Set<string>();

  await traverseUnits(
    planner,
    selections,
    [...selections.values()].filter((selection) => mayAffectAnyUnit || isDirectlyAffected(selection)),
    async (selection, { read, children, built, objects }) => {
      const { id, declaredAt, source } = selection.unit;
      const isRedeclared = await changedDeclarations.affectsUnit(built);
      const dropsChildUnit = (
        await Promise.all(objects.map(({ value, file }) => changedDeclarations.dropsDeclaredUnit(value, file)))
      ).includes(true);
      // A unit that cannot be rendered has unknown dependencies, so it counts as affected.
      if (isRedeclared || dropsChildUnit || isDirectlyAffected(selection) || (read?.some(isChanged) ?? true)) affectedIds.add(id);
      // A removed patch or variable no longer appears among the files that a child unit reads, so treat all children as affected.
      const hasDeletedKustomization =
        source.kind === "kustomization" && deletedKustomizations.some((file) => isWithin(file, source.folder));
      if (
        source.kind !== "files" &&
        (changedPaths.has(declaredAt.file) || read?.some(isChangedKustomization) || hasDeletedKustomization || isRedeclared)
      )
        unitIdsAffectingChildren.add(id);
      childrenById.set(id, children);
      return children;
    },
  );
  for (const id of unitIdsAffectingChildren) for (const { unit } of childrenById.get(id) ?? []) unitIdsAffectingChildren.add(unit.id);
  return new Set([...affectedIds, ...unitIdsAffectingChildren]);
}

function isWithinAny(file: string, paths: ReadonlySet<string>): boolean {
  return listFolderAndAncestors(file).some((ancestor) => paths.has(ancestor));
}

/**
 * Whether a changed file may affect units that the index does not list for it, because it can hold values, variables or a source, or be
 * part of a chart.
 */
function mayAffectUnindexedUnits({ file, text, dependentUnits }: FileChange, selections: SelectionsByUnitId): boolean {
  if (dependentUnits.length === 0) return !/\.md$/i.test(file);
  if (dependentUnits.some(({ id, source }) => source.kind !== "kustomization" || !selections.has(id))) return true;
  return text === undefined || !/^kind:|^resources:/m.test(text) || /ConfigMap|Secret|Generator|Repository/.test(text);
}

function affectsUnitDirectly({ file, text, isFolder }: FileChange, { source, declaredAt }: ApplyUnit): boolean {
  const folder = source.kind === "kustomization" ? source.folder : source.kind === "chart" ? source.release.chart : undefined;
  if ([projectConfigName, ".sourceignore"].includes(path.basename(file)))
    return [declaredAt.file, folder ?? []].flat().some((unitPath) => isWithin(unitPath, path.dirname(file)));
  if (source.kind === "files")
    return isFolder ? source.files.some((sourceFile) => isWithin(sourceFile, file)) : source.files.includes(file);
  if (isFolder && [declaredAt.file, folder || []].flat().some((unitPath) => isWithin(unitPath, file))) return true;
  return file === declaredAt.file || ((text === undefined || isFolder) && folder !== undefined && folder !== "" && isWithin(file, folder));
}

interface UnitDependencies {
  /** The files that the unit is made from; undefined if it cannot be rendered. */
  readonly read: readonly string[] | undefined;
  readonly children: readonly UnitSelection[];
  /** The unit with its deployer object in rendered form. */
  readonly built: ApplyUnit;
  readonly objects: readonly DeployerObjectInFile[];
}

/** Renders units breadth-first without planning them, each at most once, and continues with the units that `visit` returns. */
async function traverseUnits(
  planner: IndexingPlanner,
  selections: SelectionsByUnitId,
  rootSelections: readonly UnitSelection[],
  visit: (selection: UnitSelection, dependencies: UnitDependencies) => Promise<readonly UnitSelection[]>,
): Promise<void> {
  const visitedSelections = new Set(rootSelections);
  const getOrAddSelection = (unit: ApplyUnit): UnitSelection => {
    const selection = selections.get(unit.id) ?? { unit, inputs: [], isWhole: true };
    selections.set(unit.id, selection);
    return selection;
  };
  for (let currentLevel = rootSelections; currentLevel.length > 0; ) {
    await planner.index(currentLevel.map(({ unit }) => unit));
    const nextLevel = new Set<UnitSelection>();
    for await (const { selection, declared, ...dependencies } of mapConcurrently(currentLevel, maxRendersAtOnce, (levelSelection) =>
      findUnitDependencies(planner, levelSelection),
    ))
      for (const child of await visit(selection, { ...dependencies, children: declared.map(getOrAddSelection) }))
        if (!visitedSelections.has(child)) nextLevel.add(child);
    currentLevel = [...nextLevel];
    for (const selection of currentLevel) visitedSelections.add(selection);
  }
}

async function findUnitDependencies({ catalog, render }: Planner, selection: UnitSelection) {
  const { unit, inputs, isWhole } = selection;
  if (unit.source.kind === "unavailable") return { selection, read: [], declared: [], built: unit, objects: [] };
  const renderedUnit = unit.source.kind === "files" ? undefined : await render(unit, { trace: "objects" });
  const childUnits =
    renderedUnit !== undefined && isWhole
      ? await catalog.findChildUnits(renderedUnit)
      : (await Promise.all(inputs.map(({ name, path = name, text }) => catalog.findUnitsDeclaredIn(path, text)))).flat();
  return {
    selection,
    read: renderedUnit?.rendering.refusal === undefined ? [...(renderedUnit?.rendering.files.keys() ?? [])] : undefined,
    declared: childUnits,
    built: renderedUnit?.unit ?? unit,
    objects: listDeployerObjects(renderedUnit?.rendering, inputs),
  };
}
