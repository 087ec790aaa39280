/** The CRDs and Namespaces that one unit of a commit creates or changes, and that the objects of another need. */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import {
  findTemplateKeys,
  isChargedToQuota,
  isPodPolicy,
  type PodPolicyChange,
  toPodPolicyChange,
} from "../../../shared/ownership/model/admission.ts";
import { enforceLabel } from "../../../shared/ownership/refusals/admission/podSecurity.ts";
import { readCrdKindNames } from "../../../shared/schema/fromCrd.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { parseChartCrds } from "../../applyPlan/builds/public.ts";
import { createObjectFinding, getStoredKey, markRefused, runUnit, withFinding } from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject, PredictedUnit, RuleSettings } from "../../applyPlan/types/public.ts";
import { namespaceMissing, unknownKind } from "../../checks/rules/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import { type CommitView, formatKindAndName } from "../../io/files/public.ts";
import { describeUnitByKind, getUnitOrdering, type UnitOrder } from "./unitOrder.ts";

export type Prerequisite = CrdPrerequisite | NamespacePrerequisite | PodPolicyPrerequisite;

interface CrdPrerequisite extends PrerequisiteBase {
  readonly kind: "crd";
  readonly crd: Value;
}

interface NamespacePrerequisite extends PrerequisiteBase {
  readonly kind: "namespace";
}

/**
 * A policy that restricts pods, such as a ResourceQuota. Its timing does not matter, since workload controllers retry
 * until their pods are admitted.
 */
interface PodPolicyPrerequisite extends PrerequisiteBase {
  readonly kind: "podPolicy";
  readonly podPolicy: PodPolicyChange;
}

interface PrerequisiteBase {
  readonly name: string;
  /** Whether the cluster is known to lack the object. */
  readonly isNew: boolean;
  readonly isDeferred: boolean;
  /**
   * Whether the unit that provides this prerequisite can also use it in the same apply. Helm, for example, cannot
   * resolve a kind whose new CRD is a template of the same release.
   */
  readonly servesOwnUnit: boolean;
}

export type ProvidedPrerequisite = Prerequisite & { readonly provider: Plan };

/** Lists the CRDs and Namespaces that a unit creates or changes. */
export function listPrerequisites(plan: PredictedUnit, { rendering, release }: RenderedUnit): readonly Prerequisite[] {
  const createdNamespace = getUnitOrdering(plan.unit)?.createdNamespace;
  const isInstalledByHelm = release !== undefined && release.operation !== "template";
  const prerequisites: Prerequisite[] = [];
  for (const { object, action, timing } of runUnit(plan).objects) {
    const { kind, name } = object;
    const isDeferred = timing?.when === "later";
    const isNew = action === "create";
    const isChanged = action === "update" || action === "replace";
    if (kind === "Namespace" && isNew)
      prerequisites.push({ kind: "namespace", name, isNew, isDeferred, servesOwnUnit: true });
    if (kind !== "CustomResourceDefinition" || !(isNew || isChanged)) continue;
    const isCrd = ({ value }: { readonly value: Value }): boolean => formatKindAndName(value) === `${kind} ${name}`;
    const template = rendering.objects.find(isCrd);
    const crd = (template ?? (rendering.crds && parseChartCrds(rendering.crds).find(isCrd)))?.value;
    if (crd === undefined) continue;
    const servesOwnUnit = !isInstalledByHelm || template === undefined || isChanged;
    prerequisites.push({ kind: "crd", crd, name, isNew, isDeferred, servesOwnUnit });
  }
  prerequisites.push(...listPodPolicies(plan, rendering));
  if (createdNamespace !== undefined)
    prerequisites.push({
      kind: "namespace",
      name: createdNamespace,
      isNew: false,
      isDeferred: false,
      servesOwnUnit: true,
    });
  return prerequisites;
}

function listPodPolicies({ objects }: PredictedUnit, rendering: RenderedUnit["rendering"]): readonly Prerequisite[] {
  return objects.flatMap((planned): Prerequisite | readonly never[] => {
    const { object, action } = planned;
    if (!isPodPolicy(object) || !["create", "update", "delete"].includes(action)) return [];
    const isSame = ({ value }: { readonly value: Value }): boolean =>
      formatKindAndName(value) === `${object.kind} ${object.name}` &&
      stringAt(value, "metadata", "namespace") === object.namespace;
    const podPolicy = toPodPolicyChange(object, getStoredKey(planned).namespace, rendering.objects.find(isSame)?.value);
    if (
      object.kind === "Namespace" &&
      action === "create" &&
      !stringAt(podPolicy.value, "metadata", "labels", enforceLabel)
    )
      return [];
    const name = `${object.kind} ${podPolicy.namespace}/${object.name}`;
    return { kind: "podPolicy", name, podPolicy, isNew: false, isDeferred: false, servesOwnUnit: true };
  });
}

type Timing = "before" | "racing" | "after";

/** A prerequisite that some objects of a unit need. */
export type Need = ProvidedPrerequisite & {
  readonly timing: Timing;
  isNeededBy(object: PlannedObject): boolean;
};

/** Lists what a unit needs from the commit. If several units provide the same object, the earliest counts. */
export function listNeeds(
  plan: Plan,
  prerequisites: readonly ProvidedPrerequisite[],
  order: UnitOrder,
): readonly Need[] {
  const getTiming = ({ provider, servesOwnUnit }: ProvidedPrerequisite): Timing => {
    if (provider === plan) return servesOwnUnit ? "before" : "after";
    if (order.isAfter(plan, provider)) return "before";
    // A provider that starts after this unit is normally too late. For an Argo CD Application it is only a race, since
    // the Application may create the provider's deployer object in an earlier sync wave and then retry.
    return order.isAfter(provider, plan) && !getUnitOrdering(plan.unit)?.isIndependent ? "after" : "racing";
  };
  const sharesCluster = memoize((provider: Plan) => order.sharesCluster(plan, provider));
  const needs = prerequisites
    .filter(({ provider }) => sharesCluster(provider))
    .map((prerequisite) => ({
      ...prerequisite,
      timing: getTiming(prerequisite),
      isNeededBy: createNeedTest(prerequisite),
    }))
    .filter(
      ({ isDeferred, timing, isNeededBy }) => !(isDeferred && timing === "racing") && plan.objects.some(isNeededBy),
    );
  const latestFirst = (["after", "racing", "before"] as const).flatMap((timing) =>
    needs.filter((need) => need.timing === timing),
  );
  return [...new Map(latestFirst.map((need) => [`${need.kind} ${need.name}`, need])).values()];
}

function createNeedTest(prerequisite: Prerequisite): Need["isNeededBy"] {
  if (prerequisite.kind === "podPolicy") {
    const { podPolicy } = prerequisite;
    const isJudged = ({ object }: PlannedObject): boolean =>
      findTemplateKeys(object) !== undefined || (podPolicy.kind !== "Namespace" && isChargedToQuota(object));
    return (planned) =>
      planned.action !== "unchanged" && isJudged(planned) && getStoredKey(planned).namespace === podPolicy.namespace;
  }
  if (prerequisite.kind === "namespace")
    return ({ live }) =>
      live?.state === "absent" && live.source.from === "cluster" && live.source.namespace === prerequisite.name;
  const kinds = readCrdKindNames(prerequisite.crd);
  return ({ object, live }) =>
    live !== undefined &&
    kinds.some(({ apiVersion, kind }) => object.apiVersion === apiVersion && object.kind === kind);
}

/** Collects the CRDs, Namespaces and pod policies with which to predict the unit again; undefined if none matters. */
export function collectEarlierResults(plan: Plan, needs: readonly Need[]): CommitView | undefined {
  const earlier = needs.filter(({ timing }) => timing !== "after");
  const crds = earlier
    .filter((need) => need.kind === "crd")
    .map(({ crd, isNew, provider }) => ({ crd, isNew, isOwn: provider === plan }));
  const namespaces = earlier.filter(({ kind }) => kind === "namespace").map(({ name }) => name);
  const podPolicies = needs
    .filter((need) => need.kind === "podPolicy")
    .filter(({ provider }) => provider !== plan)
    .map(({ podPolicy }) => podPolicy);
  const hasFailure = plan.objects.some(({ action }) => action === "fail");
  return crds.length + podPolicies.length > 0 || (namespaces.length > 0 && hasFailure)
    ? { crds, namespaces, podPolicies }
    : undefined;
}

/** Reports the objects that will or may be applied before their new CRD or Namespace exists. */
export function reportLatePrerequisites(
  plan: PredictedUnit,
  needs: readonly Need[],
  getSettings: (file: string) => RuleSettings,
): PredictedUnit {
  const lateNeeds = needs.filter(({ timing, isNew }) => timing !== "before" && isNew);
  if (lateNeeds.length === 0) return plan;
  const objects = plan.objects.map((plannedObject): PlannedObject => {
    const ownNeeds =
      plannedObject.action === "fail" ? [] : lateNeeds.filter(({ isNeededBy }) => isNeededBy(plannedObject));
    const need = ownNeeds.find(({ timing }) => timing === "after") ?? ownNeeds[0];
    if (need === undefined) return plannedObject;
    const rule = need.kind === "crd" ? unknownKind : namespaceMissing;
    const statement = { ...describeLateNeed(plan, need), unitName: plan.unit.name };
    const finding = createObjectFinding(plannedObject, rule, statement, getSettings(plannedObject.file));
    // The object fails even if the user has switched the rule off.
    return finding === undefined && need.timing === "after"
      ? markRefused(plannedObject)
      : withFinding(plannedObject, finding);
  });
  return { ...plan, objects };
}

function describeLateNeed(plan: Plan, { kind, name, provider, timing }: Need) {
  const subject = kind === "crd" ? "its CRD" : `namespace ${name}`;
  if (timing === "racing")
    return {
      verdict: "possiblyFails",
      severity: "warning",
      detail: `${describeUnitByKind(provider)} creates ${subject}, and nothing makes that happen first`,
      advice: getUnitOrdering(plan.unit)?.isIndependent
        ? "Push that change first"
        : "Order the two with dependsOn, or push that change first",
    } as const;
  const isOwn = provider.unit.id === plan.unit.id;
  return {
    verdict: "fails",
    detail: isOwn
      ? "its CRD is a template of the same release"
      : `${subject} comes from ${describeUnitByKind(provider)}, which starts only after this apply`,
    advice: isOwn ? "Move the CRD to the chart's crds/" : "Move the object to a Kustomization that is applied later",
  } as const;
}
