/** Narrows the units of a run to those that changed files affect, or to one shard. In doubt a unit counts as affected. */
import { createHash } from "node:crypto";
import path from "node:path";
import { type DeployerObjectInFile, listDeployerObjects } from "../catalog/deployerObjects.ts";
import { mapConcurrently } from "../common/mapConcurrently.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { discoveries } from "../deployers/registry.ts";
import { isWithin, listFolderAndAncestors } from "../files/findFiles.ts";
import type { Changes } from "../files/gitChanges.ts";
import { projectConfigName } from "../files/projectConfig.ts";
import { getErrorCode, readRegularFile } from "../files/regularFile.ts";
import { findAliases } from "../files/symbolicLinks.ts";
import { decodeText } from "../files/textEncoding.ts";
import type { UnitFilter } from "../model/plan.ts";
import { type EditedFile, findChangedDeclarations } from "./changedDeclarations.ts";
import type { Planner } from "./planSelection.ts";
import type { Selection } from "./selectUnits.ts";

/** The units of a run by id. Units that turn out to be declared by others are added. */
type Selections = Map<string, Selection>;
type Explorer = Planner & { index(units: readonly ApplyUnit[]): Promise<void> };

const maxRendersAtOnce = 8;
const maxBytes = 10 * 1024 * 1024;

export async function filterUnits(
  planner: Explorer,
  selections: Selections,
  { changed, shard }: UnitFilter,
): Promise<readonly ApplyUnit[]> {
  const affected = changed && (await findAffected(planner, selections, changed));
  // Without this, all that a root Kustomization or Application declares would fall into its shard.
  if (shard !== undefined && affected === undefined)
    await explore(planner, selections, [...selections.values()].filter(mentionsDeployer), async () => []);
  const units = [...selections.values()].map(({ unit }) => unit).filter(({ id }) => affected?.has(id) ?? true);
  return shard === undefined
    ? units
    : units.filter(({ id }) => createHash("sha256").update(id).digest().readUInt32BE() % shard.count === shard.index - 1);
}

function mentionsDeployer({ inputs }: Selection): boolean {
  return inputs.some(({ name, text }) => discoveries.some((discovery) => discovery.mentions(text, name)));
}

interface Change extends EditedFile {
  /** It is a link to a folder, a submodule or the whole repository, so any file in it may have changed or gone. */
  readonly isFolder: boolean;
  /** The units that the index knows to use it. */
  readonly users: readonly ApplyUnit[];
}

/** The changed files, under their real paths and those that links give them. */
async function readChanges({ catalog }: Explorer, { root, files, links }: Changes): Promise<readonly Change[]> {
  const real = new Map(files.map((one) => [one.file, one]));
  const aliases = findAliases([...real.keys()], links) ?? new Map([[root, root]]);
  const changes: Change[] = [];
  for (const { file, formerText } of [...real.values(), ...[...aliases].map(([file, target]) => ({ ...real.get(target), file }))]) {
    const { text, code } = await readRegularFile(file, maxBytes).then(
      (bytes) => ({ text: decodeText(bytes), code: undefined }),
      (error: unknown) => ({ text: getErrorCode(error) === "ENOENT" ? undefined : "", code: getErrorCode(error) }),
    );
    changes.push({ file, formerText, text, isFolder: code === "ENOTFILE", users: catalog.findUnitsUsing(file) });
  }
  return changes;
}

async function findAffected(planner: Explorer, selections: Selections, changed: Changes): Promise<ReadonlySet<string>> {
  const { files } = planner;
  const changes = await readChanges(planner, changed);
  const declarations = findChangedDeclarations(files, changes);
  const affected = new Set(changes.flatMap(({ users }) => users.map(({ id }) => id)));
  const linkTargets = new Set(changed.links.map(({ target }) => target));
  // The index does not know who includes a kustomization through a link.
  const isIncludedByLink = ({ file }: Change): boolean =>
    linkTargets.size > 0 && files.index.listIncludingFolders(file).some((folder) => isWithinAny(folder, linkTargets));
  const reachesFurther =
    changes.some((change) => mayReachOtherUnits(change, selections) || isIncludedByLink(change)) ||
    (await declarations.reachesOtherUnits());
  const isTouched = ({ unit }: Selection): boolean => affected.has(unit.id) || changes.some((change) => touches(change, unit));
  const paths = new Set(changes.map(({ file }) => file));
  const deleted = changes.flatMap(({ file, text }) => (text === undefined ? file : []));
  const foldersOfDeleted = new Set(deleted.flatMap((file) => (/\.md$/i.test(file) ? [] : listFolderAndAncestors(path.dirname(file)))));
  // A chart takes all files of its folder, also as a dependency or when a kustomization inflates it.
  const isChanged = (file: string): boolean =>
    isWithinAny(file, paths) || (path.basename(file) === "Chart.yaml" && foldersOfDeleted.has(path.dirname(file)));
  const isKustomization = (file: string): boolean => paths.has(file) && files.getRole(file).kind === "kustomization";
  const deletedKustomizations = deleted.filter(isKustomization);
  const childrenById = new Map<string, readonly Selection[]>();
  const patching = new Set<string>();

  await explore(
    planner,
    selections,
    [...selections.values()].filter((one) => reachesFurther || isTouched(one)),
    async (selection, { read, children, built, objects }) => {
      const { id, declaredAt, source } = selection.unit;
      const isRedeclared = await declarations.affects(built);
      const losesUnit = (await Promise.all(objects.map(({ value, file }) => declarations.losesUnit(value, file)))).includes(true);
      // What a unit that cannot be rendered depends on is unknown.
      if (isRedeclared || losesUnit || isTouched(selection) || (read?.some(isChanged) ?? true)) affected.add(id);
      // A patch or a variable that was removed leaves no trace in what its target reads.
      const lostKustomization = source.kind === "kustomization" && deletedKustomizations.some((file) => isWithin(file, source.folder));
      if (source.kind !== "files" && (paths.has(declaredAt.file) || read?.some(isKustomization) || lostKustomization || isRedeclared))
        patching.add(id);
      childrenById.set(id, children);
      return children;
    },
  );
  for (const id of patching) for (const { unit } of childrenById.get(id) ?? []) patching.add(unit.id);
  return new Set([...affected, ...patching]);
}

function isWithinAny(file: string, paths: ReadonlySet<string>): boolean {
  return listFolderAndAncestors(file).some((one) => paths.has(one));
}

/** Whether the index may not list all users of a file: it can hold values, variables or a source, or be part of a chart. */
function mayReachOtherUnits({ file, text, users }: Change, selections: Selections): boolean {
  if (users.length === 0) return !/\.md$/i.test(file);
  if (users.some(({ id, source }) => source.kind !== "kustomization" || !selections.has(id))) return true;
  return text === undefined || !/^kind:|^resources:/m.test(text) || /ConfigMap|Secret|Generator|Repository/.test(text);
}

function touches({ file, text, isFolder }: Change, { source, declaredAt }: ApplyUnit): boolean {
  const folder = source.kind === "kustomization" ? source.folder : source.kind === "chart" ? source.release.chart : undefined;
  if ([projectConfigName, ".sourceignore"].includes(path.basename(file)))
    return [declaredAt.file, folder ?? []].flat().some((place) => isWithin(place, path.dirname(file)));
  if (source.kind === "files") return isFolder ? source.files.some((one) => isWithin(one, file)) : source.files.includes(file);
  if (isFolder && [declaredAt.file, folder || []].flat().some((place) => isWithin(place, file))) return true;
  return file === declaredAt.file || ((text === undefined || isFolder) && folder !== undefined && folder !== "" && isWithin(file, folder));
}

interface Explored {
  /** The files that the unit is made from; undefined if it cannot be rendered. */
  readonly read: readonly string[] | undefined;
  readonly children: readonly Selection[];
  /** The unit with its deployer's object as it is built. */
  readonly built: ApplyUnit;
  readonly objects: readonly DeployerObjectInFile[];
}

/** Renders units without planning them, each once, and goes on with those that `visit` returns. */
async function explore(
  planner: Explorer,
  selections: Selections,
  start: readonly Selection[],
  visit: (selection: Selection, found: Explored) => Promise<readonly Selection[]>,
): Promise<void> {
  const visited = new Set(start);
  const register = (unit: ApplyUnit): Selection => {
    const selection = selections.get(unit.id) ?? { unit, inputs: [], isWhole: true };
    selections.set(unit.id, selection);
    return selection;
  };
  for (let level = start; level.length > 0; ) {
    await planner.index(level.map(({ unit }) => unit));
    const next = new Set<Selection>();
    for await (const { selection, declared, ...found } of mapConcurrently(level, maxRendersAtOnce, (one) => inspect(planner, one)))
      for (const child of await visit(selection, { ...found, children: declared.map(register) })) if (!visited.has(child)) next.add(child);
    level = [...next];
    for (const selection of level) visited.add(selection);
  }
}

async function inspect({ catalog, render }: Planner, selection: Selection) {
  const { unit, inputs, isWhole } = selection;
  if (unit.source.kind === "unavailable") return { selection, read: [], declared: [], built: unit, objects: [] };
  const rendered = unit.source.kind === "files" ? undefined : await render(unit, { trace: "objects" });
  const declared =
    rendered !== undefined && isWhole
      ? await catalog.findChildUnits(rendered)
      : (await Promise.all(inputs.map(({ name, path = name, text }) => catalog.findUnitsDeclaredIn(path, text)))).flat();
  return {
    selection,
    read: rendered?.rendering.refusal === undefined ? [...(rendered?.rendering.files.keys() ?? [])] : undefined,
    declared,
    built: rendered?.unit ?? unit,
    objects: listDeployerObjects(rendered?.rendering, inputs),
  };
}
