/**
 * Selects the Helm releases that take values, a source or a version from the input files, because a release's error may
 * be located in such a file.
 */

import { stringAt } from "../../../shared/fieldpath/value.ts";
import { getOrCompute, groupBy } from "../../../shared/util/collections.ts";
import { findReleasesConfiguredByFile, listUnitAndAncestors, uniqueById } from "../../desiredState/catalog/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import { countLevelsToCommonFolder, formatKindAndName } from "../../io/files/public.ts";
import { flatMapUnits } from "../planner/concurrency.ts";
import type { Planner } from "../planner/planSelection.ts";
import type { UnitSelection } from "./selectUnits.ts";

type Referrer = { readonly unit: ApplyUnit; readonly paths: string[] };

export async function selectReleasesUsingInputs(
  planner: Planner,
  selections: readonly UnitSelection[],
): Promise<readonly UnitSelection[]> {
  const { files, catalog, render } = planner;
  if (files.index.listUnrenderedDeclarations().every(({ references = [] }) => references.length === 0)) return [];
  const listInputPaths = ({ inputs }: UnitSelection): readonly string[] => inputs.flatMap(({ path }) => path ?? []);
  const inputPaths = new Set(selections.flatMap(listInputPaths));
  const selectedUnitIds = new Set(selections.map(({ unit }) => unit.id));
  // Skip a unit whose declaring file is an input, since planning that file reaches the unit anyway.
  const isNotYetSelected = ({ id, declaredAt }: ApplyUnit): boolean =>
    !selectedUnitIds.has(id) && !inputPaths.has(declaredAt.file);

  const referringUnitsById = new Map<string, Referrer>();
  const isHiddenFrom = createHiddenFileCheck(planner);
  for (const file of inputPaths)
    for (const unit of catalog
      .findUnitsReferringTo(file)
      .filter((referrer) => isNotYetSelected(referrer) && !isHiddenFrom(file, referrer)))
      getOrCompute(referringUnitsById, unit.id, () => ({ unit, paths: [] })).paths.push(file);

  /**
   * Renders the unit to confirm that it reads one of the files. The index matches by name only, and another cluster's
   * release may use a different object with that name.
   */
  async function keepUnitIfItReadsFiles({ unit, paths }: Referrer): Promise<readonly ApplyUnit[]> {
    const { rendering } = await render(unit, { trace: "objects" });
    return paths.some((file) => rendering.files.has(file)) ? [unit] : [];
  }

  /**
   * Finds the releases whose dependency on the input files shows only after a kustomize build, for example through a
   * generated ConfigMap.
   */
  async function findReleasesViaKustomizeBuild(selection: UnitSelection): Promise<readonly ApplyUnit[]> {
    const renderedParent = await render(selection.unit, { trace: "fields" });
    return (
      await Promise.all(
        listInputPaths(selection).map((file) => findReleasesConfiguredByFile(file, renderedParent, catalog)),
      )
    ).flat();
  }

  const partialSelections = selections.filter(({ unit, isWhole }) => !isWhole && unit.source.kind === "kustomization");
  const readers = await flatMapUnits(referringUnitsById.values(), keepUnitIfItReadsFiles);
  const builtReaders = await flatMapUnits(partialSelections, findReleasesViaKustomizeBuild);
  return uniqueById([...readers, ...builtReaders.filter(isNotYetSelected)]).map((unit) => ({
    unit,
    inputs: [],
    isWhole: true,
  }));
}

/**
 * Returns a test for whether a unit takes its referenced objects from a file that is nearer to it than `file`. That
 * happens when the folders of two clusters define the same source, for example. The test uses only the index.
 *
 * A unit looks for an object first in the builds of its ancestors, and then in the nearest file that has the object in
 * the right namespace.
 */
function createHiddenFileCheck({ files, catalog }: Planner): (file: string, unit: ApplyUnit) => boolean {
  const objectsByName = groupBy(files.index.listUnrenderedObjects(), ({ value }) => formatKindAndName(value));
  return (file, { declaration, parent }) => {
    const ancestorIds = new Set(listUnitAndAncestors(parent).map(({ id }) => id));
    if (declaration === undefined || catalog.findUnitsUsing(file).some(({ id }) => ancestorIds.has(id))) return false;
    const isNearer = (other: string): boolean =>
      countLevelsToCommonFolder(declaration.file, other) < countLevelsToCommonFolder(declaration.file, file);
    return (declaration.references ?? []).every((reference) => {
      const [kind = "", name = ""] = reference.split(" ");
      if (!files.index.findFilesWithObject(kind, name).includes(file)) return true;
      // The index keeps no ConfigMaps and Secrets, so their namespaces are unknown.
      const objects = (objectsByName.get(reference) ?? []).map((object) => ({
        file: object.file,
        namespace: stringAt(object.value, "metadata", "namespace"),
      }));
      const isHidden = (namespace: string | undefined): boolean =>
        objects.some((other) => (other.namespace ?? namespace) === namespace && isNearer(other.file));
      const ownObjects = objects.filter((object) => object.file === file);
      return ownObjects.length > 0 && ownObjects.every(({ namespace }) => isHidden(namespace));
    });
  };
}
