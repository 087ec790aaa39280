/** Adds the releases to which the named files give values, a source or a version: an error of the release may stand in such a file. */
import { findReleasesEditedBy } from "../catalog/configuredUnits.ts";
import { mapConcurrently } from "../common/mapConcurrently.ts";
import { getOrCompute } from "../common/maps.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { Planner } from "./planSelection.ts";
import type { Selection } from "./selectUnits.ts";

const maxRendersAtOnce = 8;

export async function selectConfiguredUnits(planner: Planner, selections: readonly Selection[]): Promise<readonly Selection[]> {
  const { files, catalog, render } = planner;
  if (files.index.listWritten().every(({ references = [] }) => references.length === 0)) return [];
  const listPaths = ({ inputs }: Selection): readonly string[] => inputs.flatMap(({ path }) => path ?? []);
  const named = new Set(selections.flatMap(listPaths));
  const selected = new Set(selections.map(({ unit }) => unit.id));
  // A unit whose own file is named is reached through that.
  const isNew = ({ id, declaredAt }: ApplyUnit): boolean => !selected.has(id) && !named.has(declaredAt.file);

  const referring = new Map<string, { readonly unit: ApplyUnit; readonly paths: string[] }>();
  for (const file of named)
    for (const unit of catalog.findUnitsReferringTo(file).filter(isNew))
      getOrCompute(referring, unit.id, () => ({ unit, paths: [] })).paths.push(file);

  /** The index knows only names, and another cluster's release may have an object of its own by that name. */
  async function confirm({ unit, paths }: { readonly unit: ApplyUnit; readonly paths: readonly string[] }): Promise<readonly ApplyUnit[]> {
    const { rendering } = await render(unit, { trace: "objects" });
    return paths.some((file) => rendering.files.has(file)) ? [unit] : [];
  }

  /** Finds the releases that only a build connects with the files, as with a generated ConfigMap. */
  async function searchBuild(selection: Selection): Promise<readonly ApplyUnit[]> {
    const parent = await render(selection.unit, { trace: "fields" });
    return (await Promise.all(listPaths(selection).map((file) => findReleasesEditedBy(file, parent, catalog)))).flat();
  }

  const partial = selections.filter(({ unit, isWhole }) => !isWhole && unit.source.kind === "kustomization");
  const found: ApplyUnit[] = [];
  for await (const units of mapConcurrently([...referring.values()], maxRendersAtOnce, confirm)) found.push(...units);
  for await (const units of mapConcurrently(partial, maxRendersAtOnce, searchBuild)) found.push(...units.filter(isNew));
  return [...new Map(found.map((unit) => [unit.id, unit])).values()].map((unit) => ({ unit, inputs: [], isWhole: true }));
}
