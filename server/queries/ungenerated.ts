/** Plans the deletion of the live objects that a generator, such as an ApplicationSet, owns and no longer generates. */
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { getCurrentObject } from "../../shared/ownership/snapshot.ts";
import { formatList, formatObjectKey } from "../../shared/ownership/words.ts";
import { followCascades, readInRounds } from "../analysis/cascade.ts";
import { joinRemovals } from "../analysis/pruning.ts";
import type { Removal } from "../analysis/removalFindings.ts";
import type { ClusterTarget, ListedResource, ObjectKey } from "../cluster/ports.ts";
import { getOrCompute } from "../common/maps.ts";
import { isOwnedBy } from "../deployers/deployer.ts";
import { discoveries, hasCascade } from "../deployers/registry.ts";
import { getTargetId } from "../documents/targets.ts";
import { getIndexKey } from "../files/indexedFile.ts";
import { readObjectKey } from "../live/liveStore.ts";
import type { ObjectLists } from "../live/objectLists.ts";
import type { Session } from "../model/session.ts";
import { assemblePlan } from "../plan/fragment.ts";
import { planRemovals, toDeletionGap } from "../plan/planDeletions.ts";
import type { QueryContext } from "./context.ts";
import { createPlanContext } from "./plans.ts";

export type UngeneratedQueries = Pick<Session, "planUngenerated">;

export function createUngeneratedQueries(context: QueryContext): UngeneratedQueries {
  const { live } = context.sources;
  const objectListCache = new Map<string, ReturnType<ObjectLists["read"]>>();

  /** Lists the live objects that `owner` owns. Objects saved in files take precedence, since the cluster's list omits their status. */
  async function listOwnedObjects(
    target: ClusterTarget,
    resource: ListedResource,
    owner: Value,
    key: ObjectKey,
  ): Promise<readonly Value[]> {
    const isOwned = (object: Value): boolean =>
      stringAt(object, "kind") === resource.kind &&
      isOwnedBy(object, owner) &&
      (key.namespace === undefined || stringAt(object, "metadata", "namespace") === key.namespace);
    const clusterObjects = await getOrCompute(objectListCache, `${getTargetId(target)} ${resource.plural}`, () =>
      context.objectLists.read(target, resource),
    );
    const savedObjects = live
      .findSaved(target, key.name, isOwned)
      .flatMap((savedKey) => getCurrentObject(live.answer(target, savedKey)) ?? []);
    const objectsByKey = new Map([...clusterObjects.filter(isOwned), ...savedObjects].map((object) => [getIndexKey(object), object]));
    return [...objectsByKey.values()].filter((object) => stringAt(object, "metadata", "deletionTimestamp") === undefined);
  }

  return {
    async planUngenerated({ unit, generator: { value, file, range, text }, planned }, options) {
      const { generator, live: resource } = discoveries.find((discovery) => discovery.generator?.accepts(value)) ?? {};
      if (generator === undefined || resource === undefined) return undefined;
      const planContext = createPlanContext(context);
      const generatorFile = planContext.fileAt(file, text);
      const { target } = generatorFile;
      const ownedObjects = await listOwnedObjects(target, resource, value, {
        ...planned.object,
        namespace: planned.object.namespace ?? target.namespace,
      });
      if (ownedObjects.length === 0) return undefined;
      const ungeneratedObjects = await generator.findUngenerated(value, ownedObjects, await context.files.index.getRepository(file));
      const fetchLiveObjects = (keys: readonly ObjectKey[]): Promise<unknown> => Promise.all(keys.map((key) => live.fetch(target, key)));
      const certainKeys = ungeneratedObjects.certain.map(readObjectKey);
      await fetchLiveObjects(certainKeys);

      const policy = generator.prunePolicy(value);
      const uncertainKeys = ungeneratedObjects.possible.map(readObjectKey);
      const removals = certainKeys.flatMap((key): readonly Removal[] => {
        const liveAnswer = live.answer(target, key);
        const object = getCurrentObject(liveAnswer);
        // A generator that was not checked may belong to another cluster.
        if (object === undefined || !("source" in liveAnswer) || planned.action === "notChecked") {
          if (liveAnswer.state !== "absent") uncertainKeys.push(key);
          return [];
        }
        const cause = `${policy.unit} no longer generates it`;
        return [
          {
            ...policy,
            cause,
            key,
            live: object,
            source: liveAnswer.source,
            successor: undefined,
            file,
            range,
            cascades: hasCascade(object),
          },
        ];
      });
      const findCascades = () => followCascades(live, target, removals, []);
      await readInRounds(() => findCascades().keys, fetchLiveObjects);
      const uncertaintyGap = {
        reason: `${policy.unit} may no longer generate ${formatList(uncertainKeys.map(formatObjectKey))}`,
        nextStep: 'Compare with "argocd appset generate"',
      };
      const allRemovals = joinRemovals(
        removals,
        findCascades(),
        uncertainKeys.length > 0 && policy.keptBecause === undefined ? uncertaintyGap : undefined,
      );
      if (removals.length === 0 && allRemovals.gap === undefined) return undefined;
      const texts = new Map([[file, text]]);
      const gaps = allRemovals.gap ? [toDeletionGap(allRemovals.gap, { file, range })] : [];
      return assemblePlan(unit, [{ objects: planRemovals(planContext, generatorFile, allRemovals, texts, options), gaps, texts }]);
    },
  };
}
