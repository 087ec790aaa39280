/** Narrows the units of a run to those that changed files affect, or to one shard. In doubt a unit counts as affected. */
import { createHash } from "node:crypto";
import path from "node:path";
import { mapConcurrently } from "../common/mapConcurrently.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { discoveries } from "../deployers/registry.ts";
import { isWithin } from "../files/findFiles.ts";
import { projectConfigName } from "../files/projectConfig.ts";
import { getErrorCode, readRegularFile } from "../files/regularFile.ts";
import { decodeText } from "../files/textEncoding.ts";
import type { UnitFilter } from "../model/plan.ts";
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
    await explore(planner, selections, [...selections.values()].filter(mentionsDeployer), () => []);
  const units = [...selections.values()].map(({ unit }) => unit).filter(({ id }) => affected?.has(id) ?? true);
  return shard === undefined
    ? units
    : units.filter(({ id }) => createHash("sha256").update(id).digest().readUInt32BE() % shard.count === shard.index - 1);
}

function mentionsDeployer({ inputs }: Selection): boolean {
  return inputs.some(({ name, text }) => discoveries.some((discovery) => discovery.mentions(text, name)));
}

interface Change {
  readonly file: string;
  /** Undefined if the file was deleted. */
  readonly text: string | undefined;
  /** The units that the index knows to use it. */
  readonly users: readonly ApplyUnit[];
}

async function findAffected(planner: Explorer, selections: Selections, files: readonly string[]): Promise<ReadonlySet<string>> {
  const changes: Change[] = [];
  for (const file of files) {
    const text = await readRegularFile(file, maxBytes)
      .then(decodeText)
      .catch((error: unknown) => (getErrorCode(error) === "ENOENT" ? undefined : ""));
    changes.push({ file, text, users: planner.catalog.findUnitsUsing(file) });
  }
  const affected = new Set(changes.flatMap(({ users }) => users.map(({ id }) => id)));
  const reachesFurther = changes.some((change) => mayReachOtherUnits(change, selections));
  const isTouched = ({ unit }: Selection): boolean => affected.has(unit.id) || changes.some((change) => touches(change, unit));
  const changed = new Set(files);
  const childrenById = new Map<string, readonly Selection[]>();
  const patching = new Set<string>();

  await explore(
    planner,
    selections,
    [...selections.values()].filter((one) => reachesFurther || isTouched(one)),
    (selection, { read, children }) => {
      const { id, declaredAt } = selection.unit;
      // What a unit that cannot be rendered depends on is unknown.
      if (isTouched(selection) || (read?.some((file) => changed.has(file)) ?? true)) affected.add(id);
      // A patch that was removed leaves no trace in what its target reads.
      const isKustomization = (file: string): boolean => changed.has(file) && planner.files.getRole(file).kind === "kustomization";
      if (selection.unit.source.kind !== "files" && (changed.has(declaredAt.file) || read?.some(isKustomization))) patching.add(id);
      childrenById.set(id, children);
      return children;
    },
  );
  for (const id of patching) for (const { unit } of childrenById.get(id) ?? []) patching.add(unit.id);
  return new Set([...affected, ...patching]);
}

/** Whether the index may not list all users of a file: it can hold values, variables or a source, or be part of a chart. */
function mayReachOtherUnits({ file, text, users }: Change, selections: Selections): boolean {
  if (users.length === 0) return !/\.md$/i.test(file);
  if (users.some(({ id, source }) => source.kind !== "kustomization" || !selections.has(id))) return true;
  return text === undefined || !/^kind:|^resources:/m.test(text) || /ConfigMap|Secret|Generator|Repository/.test(text);
}

function touches({ file, text }: Change, { source, declaredAt }: ApplyUnit): boolean {
  const folder = source.kind === "kustomization" ? source.folder : source.kind === "chart" ? source.release.chart : undefined;
  if ([projectConfigName, ".sourceignore"].includes(path.basename(file)))
    return [declaredAt.file, folder ?? []].flat().some((place) => isWithin(place, path.dirname(file)));
  if (source.kind === "files") return source.files.includes(file);
  return file === declaredAt.file || (text === undefined && folder !== undefined && isWithin(file, folder));
}

interface Explored {
  /** The files that the unit is made from; undefined if it cannot be rendered. */
  readonly read: readonly string[] | undefined;
  readonly children: readonly Selection[];
}

/** Renders units without planning them, each once, and goes on with those that `visit` returns. */
async function explore(
  planner: Explorer,
  selections: Selections,
  start: readonly Selection[],
  visit: (selection: Selection, found: Explored) => readonly Selection[],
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
    for await (const { selection, read, declared } of mapConcurrently(level, maxRendersAtOnce, (one) => inspect(planner, one)))
      for (const child of visit(selection, { read, children: declared.map(register) })) if (!visited.has(child)) next.add(child);
    level = [...next];
    for (const selection of level) visited.add(selection);
  }
}

async function inspect({ catalog, render }: Planner, selection: Selection) {
  const { unit, inputs, isWhole } = selection;
  if (unit.source.kind === "unavailable") return { selection, read: [], declared: [] };
  const rendered = unit.source.kind === "files" ? undefined : await render(unit, { trace: "objects" });
  const declared =
    rendered !== undefined && isWhole
      ? await catalog.findChildUnits(rendered)
      : (await Promise.all(inputs.map(({ name, path = name, text }) => catalog.findUnitsDeclaredIn(path, text)))).flat();
  return {
    selection,
    read: rendered?.rendering.refusal === undefined ? [...(rendered?.rendering.files.keys() ?? [])] : undefined,
    declared,
  };
}
