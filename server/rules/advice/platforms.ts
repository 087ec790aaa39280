/** Platforms that keep rewriting a field, and how an object opts out. Force alone does not help against them. */
import type { ManagerIdentity } from "../../../shared/apply/model.ts";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { getForceOption } from "./tool.ts";

interface OptOut {
  readonly platform: string;
  readonly managers: readonly string[];
  readonly kinds: RegExp;
  readonly annotation: readonly [key: string, value: string];
  /** What the user gives up. */
  readonly caveat: string;
}

const apiServer = ["kube-apiserver", "k3s"];

const optOuts: readonly OptOut[] = [
  {
    platform: "AKS",
    managers: ["admissionsenforcer"],
    kinds: /WebhookConfiguration$/,
    annotation: ["admissions.enforcer/disabled", "true"],
    caveat: "the webhook then also sees AKS's own namespaces",
  },
  {
    platform: "the API server",
    managers: apiServer,
    kinds: /^(?:Cluster)?Role(?:Binding)?$/,
    annotation: ["rbac.authorization.kubernetes.io/autoupdate", "false"],
    caveat: "upgrades then add no new permissions",
  },
  {
    platform: "the API server",
    managers: ["api-priority-and-fairness-config-producer-v1"],
    kinds: /^(?:FlowSchema|PriorityLevelConfiguration)$/,
    annotation: ["apf.kubernetes.io/autoupdate-spec", "false"],
    caveat: "upgrades then no longer tune it",
  },
];

/** Platforms whose add-ons are configured outside the object, by field manager. */
const addOnAdvice: ReadonlyMap<string, string> = new Map([
  ["eks", "Set it in the EKS add-on's configuration values instead, or update the add-on with --resolve-conflicts PRESERVE"],
  [
    "cluster-version-operator",
    "Use the live value, or mark the object as unmanaged in spec.overrides of the ClusterVersion, which blocks upgrades",
  ],
]);

/** Advises how to stop a platform from rewriting the object; undefined if no owner is such a platform, or the manifest already opts out. */
export function adviseOptOut(snapshot: Snapshot, owners: readonly Pick<ManagerIdentity, "manager">[]): string | undefined {
  const { object, applier } = snapshot;
  const names = owners.map(({ manager }) => manager);
  const optOut = optOuts.find(({ managers, kinds }) => kinds.test(object.kind) && managers.some((name) => names.includes(name)));
  if (optOut === undefined) return names.flatMap((name) => addOnAdvice.get(name) ?? [])[0];
  const [key, value] = optOut.annotation;
  if (stringAt(object.value, "metadata", "annotations", key) === value) return undefined;
  // The platform's managedFields entry outlives the opt-out.
  const force = applier.decided && applier.force === false ? getForceOption(snapshot) : undefined;
  const forceAdvice = force === undefined ? "" : ` and apply once with ${force}`;
  return `To stop ${optOut.platform} from rewriting it, add the annotation ${key}: "${value}"${forceAdvice} (${optOut.caveat})`;
}

export function isPlatformManager(manager: string): boolean {
  return addOnAdvice.has(manager) || optOuts.some(({ managers }) => managers.includes(manager));
}
