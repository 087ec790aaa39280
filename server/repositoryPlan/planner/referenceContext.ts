/** Implements `ReferenceContext`: finds the units outside the run that may provide or refer to the same objects. */

import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import type { Target } from "../../../shared/ownership/refusals/references.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { listWrittenLinks, type WrittenLink } from "../../applyPlan/queries/public.ts";
import type { PredictedUnit } from "../../applyPlan/types/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import { generatedSourceKind } from "../../io/files/public.ts";
import type { ReferenceContext } from "../ordering/brokenReferences.ts";
import { createRootFinder, getDestinationId } from "../placement/environments.ts";
import type { UnitSelection } from "../selection/selectUnits.ts";
import type { UnitTree } from "../selection/unitTree.ts";

/** Limit the work for a commit that removes much, or whose targets many units share. */
const maxTargets = 100;
const maxOtherUnits = 10;

/** `completeIds` are the units of which the run has planned all objects. */
export function createReferenceContext(
  tree: UnitTree,
  completeIds: ReadonlySet<string>,
  predict: (selection: UnitSelection) => Promise<PredictedUnit>,
): ReferenceContext {
  const { files, catalog, selections } = tree;
  const isComplete = ({ id }: ApplyUnit): boolean => completeIds.has(id);
  const findRoots = createRootFinder(tree);
  let declaredByKind: ReadonlyMap<string, readonly ReturnType<typeof readObjectKey>[]> | undefined;

  function listUnitsWriting(role: WrittenLink["role"], { kind, name }: Target): readonly ApplyUnit[] {
    const mentionsName = ({ text }: { readonly text: string }): boolean => text.includes(name);
    const writes = ({ text }: { readonly text: string }): boolean =>
      listWrittenLinks(text, mentionsName).some(
        (link) => link.role === role && link.kind === kind && link.name === name,
      );
    return [...selections.values()].flatMap(({ unit, inputs }) =>
      !isComplete(unit) && inputs.filter(mentionsName).some(writes) ? unit : [],
    );
  }

  async function listProviders(target: Target): Promise<readonly ApplyUnit[]> {
    const mayBeGenerated = target.kind === "Secret" || target.kind === "ConfigMap";
    const kinds = mayBeGenerated ? [target.kind, generatedSourceKind] : [target.kind];
    const paths = kinds.flatMap((kind) => files.index.findFilesWithObject(kind, target.name));
    await tree.indexFiles(paths);
    const indexed = paths.flatMap((file) => catalog.findUnitsUsing(file)).filter((unit) => !isComplete(unit));
    return [...indexed, ...listUnitsWriting("target", target)];
  }

  return {
    sharesCluster: (a, b) =>
      getDestinationId(a) === getDestinationId(b) && findRoots(a).some((root) => findRoots(b).includes(root)),
    listFilesWith: ({ kind, name }) => files.index.findFilesWithObject(kind, name),
    listDeclared(kind) {
      const listKeys = () => files.index.listUnrenderedObjects().map(({ value }) => readObjectKey(value));
      declaredByKind ??= groupBy(listKeys(), (key) => key.kind);
      return declaredByKind.get(kind) ?? [];
    },
    async predictOthers(missing, lost) {
      // Start with the units that were planned only in part, since their other files may define the target.
      const partial =
        missing.length === 0 ? [] : [...selections.values()].flatMap(({ unit, isWhole }) => (isWhole ? [] : unit));
      const unitsById = new Map(partial.slice(0, maxOtherUnits).map((unit) => [unit.id, unit]));
      const providersByName = new Map<string, readonly ApplyUnit[]>();
      for (const target of missing.slice(0, maxTargets))
        providersByName.set(target.name, [
          ...(providersByName.get(target.name) ?? []),
          ...(await listProviders(target)),
        ]);
      const users = lost.slice(0, maxTargets).flatMap((target) => listUnitsWriting("reference", target));
      for (const unit of [...[...providersByName.values()].flat(), ...users])
        if (unitsById.size < maxOtherUnits) unitsById.set(unit.id, unit);
      await tree.index([...unitsById.values()]);
      const runs = await Promise.all(
        [...unitsById.values()].map((unit) => predict({ inputs: [], ...selections.get(unit.id), unit, isWhole: true })),
      );
      const seenIds = new Set(runs.flatMap(({ unit, objects }) => (objects.length > 0 ? unit.id : [])));
      const isSure = (name: string): boolean => providersByName.get(name)?.every(({ id }) => seenIds.has(id)) === true;
      return { runs, unsureNames: new Set(missing.flatMap(({ name }) => (isSure(name) ? [] : name))) };
    },
  };
}
