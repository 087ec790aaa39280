/** Plans the deletion of the live objects that a generator, such as an ApplicationSet, owns and no longer generates. */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { toDeletionRow } from "../../../shared/ownership/model/deletion.ts";
import { getUpToDateLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { getClusterLookupNamespace } from "../../../shared/ownership/prediction/sentObject.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import {
  findGeneration,
  hasCascadingDeletion,
  isOwnedBy,
  type NotCheckedReason,
  type UnitGeneration,
} from "../../desiredState/deployers/public.ts";
import type { ClusterTarget, ListFailure, ObjectKey, ObjectList } from "../../io/cluster/ports.ts";
import { formatKindNamespaceName } from "../../io/files/public.ts";
import { fetchOwnedClaims } from "../analysis/dataEvidence.ts";
import { findCascadedRemovals, readUntilNoNewObjects } from "../analysis/liveInventories.ts";
import { mergeCascadedRemovals } from "../analysis/pruning.ts";
import type { RemovedObject } from "../analysis/removalFindings.ts";
import { getTargetId } from "../openFiles/targets.ts";
import { assemblePlan } from "../plan/fragment.ts";
import { planRemovedObjects, toDeletionGap } from "../plan/planDeletions.ts";
import type { UnitPlanner } from "../types/session.ts";
import type { QueryContext } from "./context.ts";
import { createPlanContext } from "./plans.ts";

export function createGeneratorDeletionQueries(context: QueryContext): Pick<UnitPlanner, "planUngenerated"> {
  const { live, objectLists, files } = context.sources;
  const objectListCache = new Map<string, Promise<ObjectList>>();

  /**
   * Lists the live objects that `owner` owns, and why the cluster could not be listed, if so. Objects saved in files
   * take precedence, since the cluster's list omits their status.
   */
  async function listOwnedObjects(
    { resource }: UnitGeneration,
    target: ClusterTarget,
    owner: Value,
    key: ObjectKey,
  ): Promise<{ readonly objects: readonly Value[]; readonly failure: ListFailure | undefined }> {
    const isOwned = (object: Value): boolean =>
      stringAt(object, "kind") === resource.kind &&
      isOwnedBy(object, owner) &&
      (key.namespace === undefined || stringAt(object, "metadata", "namespace") === key.namespace);
    // Kubernetes lets a namespaced object own only objects in its own namespace.
    const list = await getOrCompute(
      objectListCache,
      `${getTargetId(target)} ${resource.kind} ${key.namespace ?? ""}`,
      () => objectLists.listObjects(target, resource, key.namespace),
    );
    const clusterObjects = "problem" in list ? [] : list.objects;
    const savedObjects = live
      .findSavedObjectKeys(target, key.name, isOwned)
      .flatMap((savedKey) => getUpToDateLiveObject(live.answer(target, savedKey)) ?? []);
    const objectsByKey = new Map(
      [...clusterObjects.filter(isOwned), ...savedObjects].map((object) => [formatKindNamespaceName(object), object]),
    );
    const objects = [...objectsByKey.values()].filter(
      (object) => stringAt(object, "metadata", "deletionTimestamp") === undefined,
    );
    return { objects, failure: "problem" in list ? list : undefined };
  }

  return {
    async planUngenerated({ unit, generator: { value, file, range, text }, planned, listedNames }, options) {
      const generation = findGeneration(value);
      if (generation === undefined) return undefined;
      const planContext = createPlanContext(context);
      const generatorFile = planContext.fileAt(file, text);
      const { target } = generatorFile;
      const policy = generation.getPrunePolicy(value);
      const isDeleted = planned.action === "delete";
      const liveSource =
        planned.live?.state === "live" || planned.live?.state === "ownersUnknown" ? planned.live.source : undefined;
      const namespace =
        planned.object.namespace ?? (liveSource && getClusterLookupNamespace(liveSource)) ?? target.namespace;
      const generatorKey = { ...planned.object, namespace };
      const { objects: ownedObjects, failure } = await listOwnedObjects(generation, target, value, generatorKey);
      const findListingGap = (): NotCheckedReason | undefined => {
        // No gap is needed if the generator, such as an ApplicationSet, has no live object. Either it does not exist
        // and so owns nothing, or it is already reported as not checked.
        if (failure === undefined || liveSource === undefined || policy.notPrunedReason !== undefined) return undefined;
        const subject = `the ${generation.resource.kind}s of ${policy.unit}`;
        if (liveSource.from === "file")
          return ownedObjects.length > 0
            ? undefined
            : { cause: "no-live-object", reason: `none of ${subject} is saved`, nextStep: "Save them too" };
        return {
          cause: failure.isDenied ? "not-permitted" : "unreachable",
          reason: `${subject} could not be listed: ${failure.problem}`,
          nextStep: `Check that kubectl can list ${generation.resource.plural} in ${namespace ?? "all namespaces"}`,
        };
      };
      const listingGap = findListingGap();
      if (ownedObjects.length === 0 && listingGap === undefined) return undefined;
      if (liveSource !== undefined) await live.fetch(target, generatorKey);
      const { certainlyDropped, possible, doubt } = isDeleted
        ? {
            certainlyDropped: ownedObjects.filter((object) => !listedNames?.has(readObjectKey(object).name)),
            possible: [],
          }
        : await generation.findUngenerated(
            value,
            ownedObjects,
            await files.index.getRepository(file),
            liveSource && getUpToDateLiveObject(live.answer(target, generatorKey)),
            planned.timing?.cause === "sync",
          );
      const fetchLiveObjects = (keys: readonly ObjectKey[]): Promise<unknown> =>
        Promise.all(keys.map((key) => live.fetch(target, key)));
      const candidateKeys = [...certainlyDropped, ...possible].map(readObjectKey);
      await fetchLiveObjects(candidateKeys);

      const possibleDeletionKeys: ObjectKey[] = [];
      const removals = candidateKeys.flatMap((key, index): readonly RemovedObject[] => {
        const liveAnswer = live.answer(target, key);
        const object = getUpToDateLiveObject(liveAnswer);
        const isCertain = index < certainlyDropped.length;
        // Predict no deletion if the generator itself was not checked, since it may belong to another cluster.
        const isKnown = object !== undefined && "source" in liveAnswer && planned.action !== "notChecked";
        if (!(isKnown && isCertain) && liveAnswer.state !== "absent") possibleDeletionKeys.push(key);
        if (!isKnown || !(isCertain || doubt)) return [];
        const cause = isDeleted ? `it goes with ${policy.unit}` : `${policy.unit} no longer generates it`;
        const pruning = isDeleted ? { ...policy, preventPruneAdvice: `To keep it, keep ${policy.unit}` } : policy;
        const removal = { ...pruning, cause, ...(!isCertain && { race: doubt ?? "" }) };
        return [
          {
            ...toDeletionRow({ ...removal, live: object }),
            key,
            file,
            range,
            source: liveAnswer.source,
            successor: undefined,
            cascades: hasCascadingDeletion(object),
          },
        ];
      });
      const findCascadingDeletions = () => findCascadedRemovals(context.sources, target, removals, []);
      await readUntilNoNewObjects(() => findCascadingDeletions().keysToRead, fetchLiveObjects);
      await fetchOwnedClaims(context.sources, target, findCascadingDeletions().objects, Number.POSITIVE_INFINITY);
      const mergeRemovals = (gaps: readonly (NotCheckedReason | undefined)[]) =>
        mergeCascadedRemovals(
          context.sources,
          { target, dataKinds: generatorFile.dataKinds },
          removals,
          findCascadingDeletions(),
          gaps,
        );
      await readUntilNoNewObjects(() => mergeRemovals([]).cascadeKeysToRead, fetchLiveObjects);
      const uncertaintyGap: NotCheckedReason = {
        cause: "unknown-input",
        reason: `${policy.unit} may no longer generate ${formatList(possibleDeletionKeys.map(formatObjectKey))}`,
        nextStep: `Compare with "${generation.previewCommand}"`,
      };
      const allRemovals = mergeRemovals([
        listingGap,
        possibleDeletionKeys.length > 0 && policy.notPrunedReason === undefined ? uncertaintyGap : undefined,
      ]);
      if (removals.length === 0 && allRemovals.gaps.length === 0) return undefined;
      const texts = new Map([[file, text]]);
      const gaps = allRemovals.gaps.map((gap) => toDeletionGap(gap, { file, range }));
      return assemblePlan(unit, [
        { ...planRemovedObjects(planContext, generatorFile, allRemovals, texts, options), gaps, texts },
      ]);
    },
  };
}
