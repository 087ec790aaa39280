/** Platforms that keep rewriting a field, and how an object opts out. Force alone does not help against them. */
import type { ManagerIdentity } from "../../../../shared/apply/model.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import type { Advice } from "../../../../shared/ownership/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/snapshot.ts";
import { adviseForce } from "./force.ts";
import { getForceOption } from "./tool.ts";

interface PlatformRewriteOptOut {
  readonly platform: string;
  readonly managers: readonly string[];
  readonly kindPattern: RegExp;
  readonly annotation: readonly [key: string, value: string];
  /** The side effect of opting out, shown in the advice. */
  readonly caveat: string;
}

const apiServerManagers = ["kube-apiserver", "k3s"];

const platformOptOuts: readonly PlatformRewriteOptOut[] = [
  {
    platform: "AKS",
    managers: ["admissionsenforcer"],
    kindPattern: /WebhookConfiguration$/,
    annotation: ["admissions.enforcer/disabled", "true"],
    caveat: "the webhook then also sees AKS's own namespaces",
  },
  {
    platform: "the API server",
    managers: apiServerManagers,
    kindPattern: /^(?:Cluster)?Role(?:Binding)?$/,
    annotation: ["rbac.authorization.kubernetes.io/autoupdate", "false"],
    caveat: "upgrades then add no new permissions",
  },
  {
    platform: "the API server",
    managers: ["api-priority-and-fairness-config-producer-v1"],
    kindPattern: /^(?:FlowSchema|PriorityLevelConfiguration)$/,
    annotation: ["apf.kubernetes.io/autoupdate-spec", "false"],
    caveat: "upgrades then no longer tune it",
  },
];

/** Advice for platforms whose add-ons are configured outside the object, keyed by the platform's field manager. */
const addOnAdviceByManager: ReadonlyMap<string, string> = new Map([
  ["eks", "Set it in the EKS add-on's configuration values instead, or update the add-on with --resolve-conflicts PRESERVE"],
  [
    "cluster-version-operator",
    "Use the live value, or mark the object as unmanaged in spec.overrides of the ClusterVersion, which blocks upgrades",
  ],
]);

/** Advises how to stop a platform from rewriting the object; undefined if no owner is such a platform, or the manifest already opts out. */
export function advisePlatformOptOut(snapshot: Snapshot, owners: readonly Pick<ManagerIdentity, "manager">[]): Advice | undefined {
  const { object, applier } = snapshot;
  const managerNames = owners.map(({ manager }) => manager);
  const optOut = platformOptOuts.find(
    ({ managers, kindPattern }) => kindPattern.test(object.kind) && managers.some((name) => managerNames.includes(name)),
  );
  if (optOut === undefined) return managerNames.flatMap((name) => addOnAdviceByManager.get(name) ?? []).map((advice) => ({ advice }))[0];
  const [key, value] = optOut.annotation;
  if (stringAt(object.value, "metadata", "annotations", key) === value) return undefined;
  // The platform still owns its fields after the opt-out, so one forced apply is needed.
  const forceOption = applier.decided && applier.force === false ? getForceOption(snapshot) : undefined;
  const advice = `To stop ${optOut.platform} from rewriting it, add the annotation ${key}: "${value}"`;
  if (forceOption === undefined) return { advice: `${advice} (${optOut.caveat})` };
  return adviseForce(`${advice} and apply once with ${forceOption} (${optOut.caveat})`);
}

export function isPlatformManager(manager: string): boolean {
  return addOnAdviceByManager.has(manager) || platformOptOuts.some(({ managers }) => managers.includes(manager));
}
