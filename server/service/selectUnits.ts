/** Decides which apply units a set of named files stands for, and how much of each. */
import path from "node:path";
import type { UnitCatalog } from "../catalog/model.ts";
import { type ApplyUnit, createFilesUnit, relativeName } from "../deployers/applyUnit.ts";
import type { Files } from "../files/files.ts";
import type { NamedText } from "../model/plan.ts";

export interface Selection {
  readonly unit: ApplyUnit;
  /** The named files that are inputs of the unit. */
  readonly inputs: readonly NamedText[];
  /** False where only single manifests or patches were named: then the plan covers the objects that they set. */
  readonly isWhole: boolean;
}

export interface Workspace {
  readonly files: Files;
  readonly catalog: UnitCatalog;
}

/** `oneCommand`: the plain manifests are applied together; otherwise those of each folder are a unit. */
export async function selectUnits(workspace: Workspace, inputs: readonly NamedText[], oneCommand: boolean): Promise<readonly Selection[]> {
  // A helmfile is not applied itself: it stands for its releases.
  const listed = await Promise.all(inputs.map(({ name, path = name, text }) => workspace.catalog.findUnitsListedIn(path, text)));
  const selected = selectByInputs(
    workspace,
    inputs.filter((_, index) => listed[index]?.length === 0),
    oneCommand,
  );
  const ids = new Set(selected.map(({ unit }) => unit.id));
  const others = [...listed.flat(), ...workspace.catalog.findUnindexed()].filter(({ id }) => !ids.has(id));
  return [...selected, ...others.map((unit) => ({ unit, inputs: [], isWhole: true }))];
}

function selectByInputs({ files, catalog }: Workspace, inputs: readonly NamedText[], oneCommand: boolean): readonly Selection[] {
  const named = new Set(inputs.map((input) => input.path));
  const getRoleKind = (input: NamedText): string => (input.path === undefined ? "manifest" : files.getRole(input.path).kind);
  const usages = inputs.map((input) => {
    const isStandalone = input.path === undefined || ["savedLive", "rules", "misconfigured"].includes(getRoleKind(input));
    return { input, units: isStandalone ? [] : catalog.findUnitsUsing(input.path) };
  });
  const isNamedBy = (input: NamedText, unit: ApplyUnit): boolean =>
    unit.source.kind !== "kustomization" || getRoleKind(input) === "kustomization" || named.has(unit.declaredAt.file);
  const wholeUnitIds = new Set(usages.flatMap(({ input, units }) => units.filter((unit) => isNamedBy(input, unit)).map(({ id }) => id)));

  const groups = new Map<string, { readonly unit: ApplyUnit | string; readonly inputs: NamedText[] }>();
  for (const { input, units } of usages) {
    // A manifest that is applied as written needs no rendering, unless a single deployer decides what else happens.
    const isNeeded = (unit: ApplyUnit): boolean =>
      wholeUnitIds.has(unit.id) || getRoleKind(input) !== "manifest" || (units.length === 1 && unit.deployer !== undefined);
    const needed = units.filter(isNeeded);
    const folder = oneCommand || input.path === undefined ? "" : path.dirname(input.path);
    for (const unit of needed.length > 0 ? needed : [folder]) {
      const key = typeof unit === "string" ? `folder:${unit}` : unit.id;
      const group = groups.get(key) ?? { unit, inputs: [] };
      groups.set(key, group);
      group.inputs.push(input);
    }
  }
  return [...groups.values()].map(({ unit, inputs }) =>
    typeof unit === "string"
      ? { unit: createPlainUnit(inputs, files.getScope().repositoryRoots), inputs, isWhole: true }
      : { unit, inputs, isWhole: wholeUnitIds.has(unit.id) },
  );
}

/** Named after its only file, or else after the folder of its first. */
function createPlainUnit(inputs: readonly NamedText[], repositoryRoots: readonly string[]): ApplyUnit {
  const paths = inputs.map((input) => input.path ?? input.name);
  const [first = ""] = paths;
  const name = path.isAbsolute(first) ? relativeName(paths.length === 1 ? first : path.dirname(first), repositoryRoots) : first;
  return createFilesUnit(paths, name);
}
