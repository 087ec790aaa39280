/**
 * Reports a pod that cannot start because of the apply order. The pod needs an object that the same apply either
 * creates only after waiting for the pod, or deletes before the pod starts.
 */

import { stringAt } from "../../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { listOffers } from "../../../shared/ownership/refusals/references.ts";
import { groupByEachKey } from "../../../shared/util/collections.ts";
import { brokenReference, consequenceByUser, describeTarget } from "../../checks/rules/public.ts";
import type { ApplySequence } from "../../desiredState/deployers/public.ts";
import type { LiveObjectStore } from "../liveState/liveStore.ts";
import type { ObjectFinding, PlanFinding } from "../types/findings.ts";
import type { LinkedReference, UnitLinks } from "../types/links.ts";
import { createFindingAt, type LinkedObject } from "./linkedObjects.ts";
import { fetchOnce, getReferentId, satisfies } from "./unitLinks.ts";

export async function findEarlyReferences(
  objects: readonly LinkedObject[],
  links: UnitLinks,
  getSequence: () => ApplySequence | undefined,
  live: LiveObjectStore,
  unitName: string,
): Promise<readonly ObjectFinding<PlanFinding>[]> {
  const providersById = groupByEachKey(
    objects,
    ({ planned }) => links.objects.get(planned.object)?.offers.map(getReferentId) ?? [],
  );
  const isFirstApply = objects.every(({ isAbsent }) => isAbsent);

  async function isMissingNow(
    reference: LinkedReference,
    { file, planned, key, getStep }: LinkedObject,
  ): Promise<boolean> {
    const { apiVersion, kind, namespace, name } = reference;
    const isMade = key.kind !== kind;
    // A simulated cluster contains neither hooks nor objects that controllers create. Assume that such an object is
    // missing on the first apply, and exists on later applies.
    if (links.context === undefined && (isMade || getStep().role === "hook")) return isFirstApply;
    const answer = await fetchOnce(live, file.target, isMade ? { apiVersion, kind, namespace, name } : planned.object);
    return (
      answer.state === "absent" ||
      listOffers(getUpToDateLiveObject(answer) ?? null).some((offer) => !satisfies(offer, reference))
    );
  }

  async function check(
    { planned, getStep }: LinkedObject,
    reference: LinkedReference,
  ): Promise<ObjectFinding<PlanFinding> | undefined> {
    const [provider, otherProvider] = providersById.get(getReferentId(reference)) ?? [];
    const isProvided =
      provider && links.objects.get(provider.planned.object)?.offers.some((offer) => satisfies(offer, reference));
    if (
      !reference.isNew ||
      reference.user !== "pod" ||
      !isProvided ||
      otherProvider ||
      provider.planned.action === "unchanged"
    )
      return;
    const sequence = getSequence();
    if (
      sequence?.operation !== "Sync" &&
      getStep().role === "member" &&
      provider.key.kind === reference.kind &&
      isDeletedOnSuccess(provider)
    )
      return createFindingAt(reference.site, brokenReference, planned.object, {
        verdict: "note",
        unitName,
        detail: `${consequenceByUser.pod}: ${describeTarget(reference, false)} is a hook that Helm deletes once it has succeeded`,
        advice: `Remove hook-succeeded from its ${deletePolicyAnnotation}`,
      });
    const advice = sequence?.findWait(getStep(), provider.getStep());
    if (advice === undefined || !(await isMissingNow(reference, provider))) return;
    const isHook = getStep().role === "hook";
    // The failure is certain only for a hook, since Argo CD's health check of a workload can be overridden. Without a
    // cluster, even an Argo CD hook is uncertain: the referenced object may exist already and only be adopted.
    const isCertain = isHook && (links.context !== undefined || sequence?.operation !== "Sync");
    const site = provider.isAbsent ? reference.site : (reference.partSite ?? reference.site);
    return createFindingAt(site, brokenReference, planned.object, {
      ...(isCertain ? { verdict: "fails", severity: "error" } : { verdict: "possiblyFails" }),
      unitName,
      advice,
      operation: sequence?.operation,
      detail: `${describeTarget(reference, !provider.isAbsent)} is created only after this ${isHook ? "hook, which" : "wave, whose pods"} cannot start without it`,
    });
  }

  const findings = objects.flatMap(
    (user) => links.objects.get(user.planned.object)?.references.map((one) => check(user, one)) ?? [],
  );
  const found = (await Promise.all(findings)).filter((finding) => finding !== undefined);
  return [...new Map(found.map((finding) => [`${finding.object.name} ${finding.detail}`, finding])).values()];
}

const deletePolicyAnnotation = "helm.sh/hook-delete-policy";

function isDeletedOnSuccess({ planned, getStep }: LinkedObject): boolean {
  return (
    planned.hook !== undefined &&
    stringAt(getStep().facts.annotations, deletePolicyAnnotation)?.includes("hook-succeeded") === true
  );
}
