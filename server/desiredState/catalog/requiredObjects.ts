/**
 * Finds the objects that a deployer needs in the cluster, such as a ConfigMap in `substituteFrom`, and that no other
 * unit is known to create.
 */
import path from "node:path";
import { stringAt, valueAt } from "../../../shared/fieldpath/value.ts";
import { kustomizationNames } from "../../../shared/manifest/kustomizationNames.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { formatKindAndName, generatedSourceKind, type RepositoryIndex } from "../../io/files/public.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { fieldAt, itemsAt } from "../deployers/locatedFields.ts";
import { findDeployer } from "../deployers/registry.ts";
import { type LocatedValue, locateValue } from "../render/locatedValues.ts";
import type { Rendering, RequiredObject } from "../render/model.ts";
import type { RenderedUnit } from "./renderings.ts";
import type { UnitFinder } from "./unitFinder.ts";

interface ProviderSources {
  readonly ancestors: readonly RenderedUnit[];
  readonly index: Pick<RepositoryIndex, "findFilesWithObject">;
  readonly finder: UnitFinder;
}

/** `object` is the unit's deployer object as built. */
export function listRequiredObjects(
  unit: ApplyUnit,
  object: LocatedValue,
  { objects }: Rendering,
  { ancestors, index, finder }: ProviderSources,
): readonly RequiredObject[] {
  const controller = unit.deployer;
  const deployer = findDeployer({ controller });
  // A deployer reads the sources of its variables only if at least one object has substitution enabled.
  if (controller === undefined || objects.every(({ value }) => deployer?.inputs?.disablesSubstitution(value)))
    return [];
  const appliers = listAppliers(unit, finder);

  const isBuiltByAncestor = ({ kind, name, namespace }: ObjectKey): boolean =>
    ancestors.some(({ rendering }) =>
      rendering.objects.some(
        ({ value }) =>
          formatKindAndName(value) === `${kind} ${name}` &&
          (stringAt(value, "metadata", "namespace") ?? namespace) === namespace,
      ),
    );
  /**
   * Whether another unit applies the file to this cluster. The renderings of the ancestor units were already searched
   * for the required object. So a file that an ancestor applies counts only if a controller creates the required object
   * from that file, as with a SealedSecret.
   */
  const isAppliedToSameCluster = (file: string, isForController: boolean): boolean =>
    finder.findAllUnitsUsing(file).some((user) => {
      if (ancestors.some((ancestor) => ancestor.unit.id === user.id)) return isForController;
      const sharesApplier =
        appliers.size === 0 || [user.id, ...listAppliers(user, finder).keys()].some((id) => appliers.has(id));
      return user.id !== unit.id && user.deployer !== undefined && sharesApplier;
    });

  return (deployer?.listRequiredObjects?.(controller) ?? []).flatMap(({ key, listKeys, index: position }) => {
    if (isBuiltByAncestor(key)) return [];
    const manifests = index.findFilesWithObject(key.kind, key.name);
    const generators = index.findFilesWithObject(generatedSourceKind, key.name);
    if (manifests.some((file) => isAppliedToSameCluster(file, false))) return [];
    if (generators.some((file) => isAppliedToSameCluster(file, !kustomizationNames.includes(path.basename(file)))))
      return [];
    const [candidate] = [...manifests, ...generators].filter(
      (file) => !ancestors.some(({ rendering }) => rendering.files.has(file)),
    );
    const incomplete = ancestors.find(({ rendering }) => rendering.leftOut !== undefined || rendering.mayBeIncomplete);
    const doubt =
      candidate === undefined
        ? incomplete && `${incomplete.name} creates it`
        : `${path.basename(candidate)} is applied first`;
    const reference = itemsAt(object, ...listKeys)[position] ?? object;
    const { file, value: range } = locateValue(fieldAt(reference, "name") ?? reference);
    const pruners = [...appliers.values()].flatMap(({ deployer: pruner }) =>
      pruner && valueAt(pruner.value, "spec", "prune") === true
        ? { name: pruner.name, namespace: pruner.namespace }
        : [],
    );
    return { key, file, range, doubt, pruners: incomplete ? [] : pruners };
  });
}

/**
 * The units, by ID, that apply a unit's deployer object, directly or indirectly. `parent` alone is not enough, because
 * it is set only if the applying unit's build changes that object.
 */
export function listAppliers(unit: ApplyUnit, finder: UnitFinder): ReadonlyMap<string, ApplyUnit> {
  const units = new Map([[unit.id, unit]]);
  for (const { parent, declaration } of units.values()) {
    let directAppliers: readonly ApplyUnit[] = [];
    if (parent) directAppliers = [parent];
    else if (declaration) directAppliers = finder.findAllUnitsUsing(declaration.file);
    for (const applier of directAppliers) if (!units.has(applier.id)) units.set(applier.id, applier);
  }
  units.delete(unit.id);
  return units;
}
