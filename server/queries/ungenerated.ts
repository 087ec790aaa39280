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
import { targetId } from "../documents/targets.ts";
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
  const lists = new Map<string, ReturnType<ObjectLists["read"]>>();

  /** Saved objects win over the cluster's, whose list lacks their status. */
  async function listOwned(target: ClusterTarget, resource: ListedResource, owner: Value, key: ObjectKey): Promise<readonly Value[]> {
    const isOwned = (one: Value): boolean =>
      stringAt(one, "kind") === resource.kind &&
      isOwnedBy(one, owner) &&
      (key.namespace === undefined || stringAt(one, "metadata", "namespace") === key.namespace);
    const listed = await getOrCompute(lists, `${targetId(target)} ${resource.plural}`, () => context.objectLists.read(target, resource));
    const saved = live.findSaved(target, key.name, isOwned).flatMap((one) => getCurrentObject(live.answer(target, one)) ?? []);
    const byKey = new Map([...listed.filter(isOwned), ...saved].map((one) => [getIndexKey(one), one]));
    return [...byKey.values()].filter((one) => stringAt(one, "metadata", "deletionTimestamp") === undefined);
  }

  return {
    async planUngenerated({ unit, generator: { value, file, range, text }, planned }, options) {
      const { generator, live: resource } = discoveries.find((one) => one.generator?.accepts(value)) ?? {};
      if (generator === undefined || resource === undefined) return undefined;
      const planContext = createPlanContext(context);
      const open = planContext.fileAt(file, text);
      const { target } = open;
      const owned = await listOwned(target, resource, value, {
        ...planned.object,
        namespace: planned.object.namespace ?? target.namespace,
      });
      if (owned.length === 0) return undefined;
      const found = await generator.findUngenerated(value, owned, await context.files.index.getRepository(file));
      const read = (keys: readonly ObjectKey[]): Promise<unknown> => Promise.all(keys.map((key) => live.fetch(target, key)));
      const keys = found.certain.map(readObjectKey);
      await read(keys);

      const policy = generator.prunePolicy(value);
      const doubtful = found.possible.map(readObjectKey);
      const removals = keys.flatMap((key): readonly Removal[] => {
        const answer = live.answer(target, key);
        const object = getCurrentObject(answer);
        // A generator that was not checked may belong to another cluster.
        if (object === undefined || !("source" in answer) || planned.action === "notChecked") {
          if (answer.state !== "absent") doubtful.push(key);
          return [];
        }
        const cause = `${policy.unit} no longer generates it`;
        return [
          { ...policy, cause, key, live: object, source: answer.source, successor: undefined, file, range, cascades: hasCascade(object) },
        ];
      });
      const follow = () => followCascades(live, target, removals, []);
      await readInRounds(() => follow().keys, read);
      const doubt = {
        reason: `${policy.unit} may no longer generate ${formatList(doubtful.map(formatObjectKey))}`,
        nextStep: 'Compare with "argocd appset generate"',
      };
      const all = joinRemovals(removals, follow(), doubtful.length > 0 && policy.keptBecause === undefined ? doubt : undefined);
      if (removals.length === 0 && all.gap === undefined) return undefined;
      const texts = new Map([[file, text]]);
      const gaps = all.gap ? [toDeletionGap(all.gap, { file, range })] : [];
      return assemblePlan(unit, [{ objects: planRemovals(planContext, open, all, texts, options), gaps, texts }]);
    },
  };
}
