/** Platforms that keep rewriting a field, and how an object opts out. Force alone does not help against them. */

import type { ManagerIdentity } from "../../../../shared/apply/model.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import type { FieldValueWrite } from "../../../../shared/manifest/writeValues.ts";
import { type Advice, composeAdvice } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { hasManagerTrait } from "../../../../shared/ownership/owners/managers.ts";
import type { ManagerTrait } from "../../../../shared/ownership/owners/managerTable.ts";
import { adviseForce } from "./force.ts";
import { pointToGuide } from "./guides.ts";
import { getForceOption } from "./tool.ts";

interface PlatformRewriteOptOut {
  readonly platform: string;
  readonly trait: ManagerTrait;
  readonly kindPattern: RegExp;
  readonly annotation: readonly [key: string, value: string];
  /** The side effect of opting out, shown in the advice. */
  readonly caveat: string;
}

const platformOptOuts: readonly PlatformRewriteOptOut[] = [
  {
    platform: "AKS",
    trait: "aks-enforcer",
    kindPattern: /WebhookConfiguration$/,
    annotation: ["admissions.enforcer/disabled", "true"],
    caveat: "the webhook then also sees AKS's own namespaces",
  },
  {
    platform: "the API server",
    trait: "api-server",
    kindPattern: /^(?:Cluster)?Role(?:Binding)?$/,
    annotation: ["rbac.authorization.kubernetes.io/autoupdate", "false"],
    caveat: "upgrades then add no new permissions",
  },
  {
    platform: "the API server",
    trait: "flow-control",
    kindPattern: /^(?:FlowSchema|PriorityLevelConfiguration)$/,
    annotation: ["apf.kubernetes.io/autoupdate-spec", "false"],
    caveat: "upgrades then no longer tune it",
  },
];

/** The platforms whose add-ons are configured outside the object. That cannot be simulated, so a guide has the steps. */
const addOnOriginsByTrait: ReadonlyMap<ManagerTrait, string> = new Map([
  ["eks-add-ons", "An EKS add-on sets it"],
  ["openshift-versions", "OpenShift's ClusterVersion sets it"],
]);

type Owners = readonly Pick<ManagerIdentity, "manager">[];

/** Undefined if no owner is a platform that has an opt-out for this kind, or if the manifest opts out already. */
function findOptOut({ object }: Snapshot, owners: Owners): PlatformRewriteOptOut | undefined {
  return platformOptOuts.find(
    ({ trait, kindPattern, annotation: [key, value] }) =>
      kindPattern.test(object.kind) &&
      owners.some(({ manager }) => hasManagerTrait(manager, trait)) &&
      stringAt(object.value, "metadata", "annotations", key) !== value,
  );
}

export function findOptOutAnnotation(snapshot: Snapshot, owners: Owners): FieldValueWrite | undefined {
  const annotation = findOptOut(snapshot, owners)?.annotation;
  return annotation && { path: fieldPath("metadata", "annotations", annotation[0]), value: annotation[1] };
}

/**
 * Advises the annotation that asks a platform to leave the object alone, or points to the guide on add-ons. Undefined if
 * no owner is such a platform, or the manifest already opts out.
 */
export function advisePlatformOptOut(snapshot: Snapshot, owners: Owners): Advice | undefined {
  const { applier } = snapshot;
  const optOut = findOptOut(snapshot, owners);
  if (optOut === undefined) {
    const origin = owners.map(({ manager }) => findAddOnOrigin(manager)).find((text) => text !== undefined);
    return origin === undefined ? undefined : composeAdvice(origin, pointToGuide("field-keeps-changing"));
  }
  const [key, value] = optOut.annotation;
  // The platform still owns its fields after the opt-out, so one forced apply is needed.
  const forceOption = applier.decided && applier.force === false ? getForceOption(snapshot) : undefined;
  const advice = `To ask ${optOut.platform} not to rewrite it, add the annotation ${key}: "${value}"`;
  if (forceOption === undefined) return { advice: `${advice} (${optOut.caveat})` };
  return adviseForce(`${advice} and apply once with ${forceOption} (${optOut.caveat})`);
}

function findAddOnOrigin(manager: string): string | undefined {
  return [...addOnOriginsByTrait].find(([trait]) => hasManagerTrait(manager, trait))?.[1];
}

export function hasPlatformOptOut(manager: string): boolean {
  return findAddOnOrigin(manager) !== undefined || platformOptOuts.some(({ trait }) => hasManagerTrait(manager, trait));
}
