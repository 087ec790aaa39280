/**
 * The table of known field managers: which tool each is, whether and how it applies manifests, and whether it reverts changes to its
 * fields. Programs choose their own names, so each row describes typical behaviour.
 * Invariant: an unlisted name is shown verbatim and may be an applier. The only guesses from a name are that "autoscaler", "injector" and
 * "mcp" identify such tools, and that controllers, operators and backup tools apply no manifests.
 */
import type { ManagerIdentity } from "../apply/model.ts";
import { groupBy } from "../fieldpath/collections.ts";
import type { ConfigurableRole, PathRule } from "../manifest/pathRules.ts";
import type { ApplyMethod, ManagerNameSettings } from "./snapshot.ts";

/** The behaviour of a known field manager. */
export interface KnownManager {
  /** Whether the manager reverts changes to its fields; `maybe`: not automatically, or unknown. */
  readonly revertsChanges: "yes" | "no" | "maybe";
  readonly kind: ManagerKind;
}

/** Looks up a field manager; returns undefined if it is unknown. */
export function findKnownManager(owner: ManagerIdentity): KnownManager | undefined {
  const row = findManagerProfile(owner);
  return row?.displayName === undefined ? undefined : { revertsChanges: traitsByManagerKind[row.kind].reverts, kind: row.kind };
}

/** The category that a manager's name suggests, also where the name is only a guess. `roles.ts` decides what follows from it. */
export function getTypicalKind(owner: ManagerIdentity): ManagerKind {
  return findManagerProfile(owner)?.kind ?? "program";
}

export function getRevertBehavior(kind: ManagerKind): KnownManager["revertsChanges"] {
  return traitsByManagerKind[kind].reverts;
}

/** Takes what `.field-ownership.yaml` says about manager names, and nothing else of a path's rules. */
export function toManagerNameSettings(rules: Pick<PathRule, keyof ManagerNameSettings> | undefined): ManagerNameSettings {
  return { aliases: rules?.aliases ?? {}, us: rules?.us ?? [], roles: rules?.roles };
}

/** The role that the user gave this manager name. An exact name wins over a pattern. */
export function findConfiguredRole(manager: string, { roles }: Pick<ManagerNameSettings, "roles">): ConfigurableRole | undefined {
  if (roles === undefined) return undefined;
  if (Object.hasOwn(roles, manager)) return roles[manager];
  return Object.entries(roles).findLast(([pattern]) => createManagerNameMatcher(pattern)(manager))?.[1];
}

/** A manager's display name: "the autoscaler", "Flux", "kubectl edit". User aliases take precedence; unknown names are quoted. */
export function getManagerDisplayName(owner: ManagerIdentity, { aliases }: Pick<ManagerNameSettings, "aliases">): string {
  const alias = Object.keys(aliases).find((name) => createManagerNameMatcher(name)(owner.manager));
  const row = findManagerProfile(owner);
  const displayName = alias === undefined ? row?.displayName : aliases[alias];
  return displayName?.replace("*", () => owner.manager) ?? `"${owner.manager}"`;
}

/** Whether the user configured this manager name as one of their own. */
export function isUsersOwnManager(manager: string, ownManagerPatterns: ManagerNameSettings["us"]): boolean {
  return ownManagerPatterns.some((name) => createManagerNameMatcher(name)(manager));
}

/** Whether this manager could be a tool that applies manifests. */
export function mayApplyManifests(manager: string): boolean {
  const row = findManagerProfileForApply(manager);
  return row === undefined || (row.applies ?? traitsByManagerKind[row.kind].applies);
}

/** Whether the manager is a cloud's add-on manager or an operator, which writes objects from its own configuration. */
export function isPlatformManager(manager: string): boolean {
  return findManagerProfileForApply(manager)?.kind === "platform";
}

/** Whether the manager writes whole objects instead of editing fields. */
export function writesWholeObjects(manager: string): boolean {
  return findManagerProfileForApply(manager)?.writesWholeObjects === true;
}

/** Whether the manager recreates objects from a backup. */
export function isBackupTool(manager: string): boolean {
  return findManagerProfileForApply(manager)?.restoresBackups === true;
}

/** The apply method that a manager's name implies. */
export function getApplyMethod(manager: string): Exclude<ApplyMethod, "replace"> {
  return findManagerProfileForApply(manager)?.applyMethod ?? "server-side";
}

/** Whether the manager forces conflicts. Null for apply methods that have no conflicts. */
export function forcesConflicts(manager: string, method: ApplyMethod): boolean | null {
  return method === "server-side" ? findManagerProfileForApply(manager)?.alwaysForcesConflicts === true : null;
}

/**
 * How to make a tool force conflicts under its own manager name. kubectl uses apply flags; for other tools, `text` is the setting or flag
 * to add.
 */
export type ForceConflictsOption = { readonly tool: "kubectl" } | { readonly tool: "helm" | "pulumi" | "terraform"; readonly text: string };

/** How to force conflicts with this manager. Undefined if it always forces (Flux, Argo CD) or the option is unknown. */
export function getForceConflictsOption(manager: string): ForceConflictsOption | undefined {
  const row = findManagerProfileForApply(manager);
  return row?.displayName === undefined ? { tool: "kubectl" } : row.forceConflictsOption;
}

/** The field manager of Flux Kustomizations. */
export const fluxManager = "kustomize-controller";

/** The field manager of Argo CD, for both client-side and server-side apply. */
export const argoManager = "argocd-controller";
/** The name under which Argo CD replaces an object, and writes a role or binding just before it applies it. */
export const argoDefaultManager = "argocd-application-controller";

/** Whether an entry is the ApplicationSet controller's, which writes a set back through its Go type whenever a webhook asks for a refresh. */
export function isSetWriteBack({ manager, subresource }: ManagerIdentity): boolean {
  return manager === "argocd-applicationset-controller" && subresource === "";
}

/** The field manager of `kubectl apply` without `--server-side`. */
export const kubectlClientSideManager = "kubectl-client-side-apply";

/**
 * The category of a field manager. `library`: an HTTP library's default name, never an apply, which requires an explicit name. `release`:
 * applies on demand. `deployer`: reconciles continuously. `nobody`: a backup tool, or the API server's name for others' writes.
 */
export type ManagerKind = keyof typeof traitsByManagerKind;

const traitsByManagerKind = {
  hand: { applies: false, reverts: "no" },
  library: { applies: false, reverts: "maybe" },
  program: { applies: true, reverts: "maybe" },
  clientSide: { applies: true, reverts: "no" },
  deployer: { applies: true, reverts: "yes" },
  release: { applies: true, reverts: "maybe" },
  autoscaler: { applies: false, reverts: "yes" },
  controller: { applies: false, reverts: "yes" },
  platform: { applies: false, reverts: "maybe" },
  injector: { applies: false, reverts: "yes" },
  nobody: { applies: false, reverts: "no" },
} as const;

interface ManagerProfile {
  /** The field manager's name, or a wildcard pattern such as `pulumi-*` or `*injector*`. */
  readonly name: string;
  readonly operation?: ManagerIdentity["operation"];
  readonly subresource?: string;
  readonly kind: ManagerKind;
  /** The display name; `*` expands to the manager name. Omitted if the name reveals only the category. */
  readonly displayName?: string;
  /** Whether the manager applies manifests. Overrides the default of its `kind`. */
  readonly applies?: boolean;
  /** The manager's apply method. Defaults to server-side. */
  readonly applyMethod?: "client-side";
  /** The manager always forces conflicts, without being configured to. */
  readonly alwaysForcesConflicts?: true;
  /** The flag or setting that makes the manager force conflicts. */
  readonly forceConflictsOption?: ForceConflictsOption;
  /** The manager creates or replaces whole objects, so its writes do not count as edits of single fields. */
  readonly writesWholeObjects?: true;
  /** Recreates objects from a backup. */
  readonly restoresBackups?: true;
}

const terraformForceConflictsOption: ForceConflictsOption = { tool: "terraform", text: "field_manager {\n  force_conflicts = true\n}" };
/** If the release was last applied client-side, Helm accepts --force-conflicts only with --server-side=true. */
const helmForceConflictsOption: ForceConflictsOption = { tool: "helm", text: "--server-side=true --force-conflicts" };

const autoscalerDisplayName = "the autoscaler";
const scriptDisplayName = 'some "*" script or UI';
const restoreDisplayName = 'a restore by "*"';
const quotedManagerNameTemplate = '"*"';

/** The known field managers. The first matching row wins. */
const knownManagerProfiles: readonly ManagerProfile[] = [
  { name: "kubectl", subresource: "scale", kind: "hand", displayName: "kubectl scale" },
  { name: "kubectl", operation: "Apply", kind: "release", displayName: "kubectl apply", forceConflictsOption: { tool: "kubectl" } },
  { name: "kubectl", kind: "hand", displayName: "kubectl" },
  // Old versions of kubectl used the executable's name as the field manager of a client-side apply.
  { name: "kubectl.exe", kind: "hand", displayName: "kubectl", applies: true },
  { name: kubectlClientSideManager, kind: "clientSide", displayName: "kubectl apply", applyMethod: "client-side" },
  { name: "kubectl-last-applied", kind: "clientSide", displayName: "kubectl apply", applies: false },
  { name: "kubectl-create", kind: "hand", displayName: "kubectl create", writesWholeObjects: true },
  { name: "kubectl-edit", kind: "hand", displayName: "kubectl edit" },
  { name: "kubectl-patch", kind: "hand", displayName: "kubectl patch" },
  { name: "kubectl-replace", kind: "hand", displayName: "kubectl replace", writesWholeObjects: true },
  { name: "kubectl-set", kind: "hand", displayName: "kubectl set" },
  { name: "kubectl-scale", kind: "hand", displayName: "kubectl scale" },
  { name: "kubectl-label", kind: "hand", displayName: "kubectl label" },
  { name: "kubectl-annotate", kind: "hand", displayName: "kubectl annotate" },
  { name: "kubectl-taint", kind: "hand", displayName: "kubectl taint" },
  { name: "kubectl-rollout", kind: "hand", displayName: "kubectl rollout" },
  { name: "kubectl-run", kind: "hand", displayName: "kubectl run", writesWholeObjects: true },
  { name: "kubectl-expose", kind: "hand", displayName: "kubectl expose", writesWholeObjects: true },
  { name: "kubectl-autoscale", kind: "hand", displayName: "kubectl autoscale", writesWholeObjects: true },
  { name: "k9s", kind: "hand", displayName: "k9s" },
  ...["Mozilla", "dashboard", "dashboard-api", "kubernetes-dashboard", "GoogleCloudConsole", "octant", "kubenav"].map(
    (name): ManagerProfile => ({ name, kind: "hand", displayName: "a dashboard" }),
  ),
  ...["headlamp", "headlamp-server", "Headlamp"].map((name): ManagerProfile => ({ name, kind: "hand", displayName: "Headlamp" })),
  ...["lens", "Lens", "OpenLens", "Freelens"].map((name): ManagerProfile => ({ name, kind: "hand", displayName: "Lens" })),
  { name: "argocd-server", kind: "hand", displayName: "Argo CD's UI or CLI" },

  { name: fluxManager, kind: "deployer", displayName: "Flux", alwaysForcesConflicts: true },
  { name: "helm-controller", kind: "release", displayName: "Flux", alwaysForcesConflicts: true },
  { name: argoManager, kind: "deployer", displayName: "Argo CD", alwaysForcesConflicts: true },
  // Argo CD's default manager name, used for replaces and, in old versions, for every apply.
  { name: argoDefaultManager, kind: "deployer", displayName: "Argo CD", applyMethod: "client-side" },
  { name: "configsync", kind: "deployer", displayName: "Config Sync", alwaysForcesConflicts: true },
  { name: "flux", kind: "release", displayName: "the flux command" },
  { name: "kapp-server-side-fieldmanager", kind: "release", displayName: "kapp" },
  // The Operator SDK runs Helm releases under this name.
  { name: "helm-operator", kind: "program" },
  { name: "helm", kind: "release", displayName: "Helm", forceConflictsOption: helmForceConflictsOption },
  { name: "Terraform", kind: "release", displayName: "Terraform", forceConflictsOption: terraformForceConflictsOption },
  { name: "terraform-*", kind: "release", displayName: "Terraform", forceConflictsOption: terraformForceConflictsOption },
  { name: "HashiCorp", kind: "release", displayName: "Terraform", forceConflictsOption: terraformForceConflictsOption },
  {
    name: "pulumi-*",
    kind: "release",
    displayName: "Pulumi",
    forceConflictsOption: { tool: "pulumi", text: 'pulumi.com/patchForce: "true"' },
  },

  { name: "kube-controller-manager", subresource: "scale", kind: "autoscaler", displayName: autoscalerDisplayName },
  { name: "kube-controller-manager", kind: "controller", displayName: "a Kubernetes controller" },
  { name: "k3s", subresource: "scale", kind: "autoscaler", displayName: autoscalerDisplayName },
  { name: "k3s", kind: "controller", displayName: "a Kubernetes controller" },
  { name: "clusterrole-aggregation-controller", kind: "controller", displayName: "Kubernetes' role aggregation" },
  { name: "kube-scheduler", kind: "controller", displayName: "the scheduler" },
  { name: "kube-apiserver", kind: "controller", displayName: "the API server" },
  { name: "kubelet", kind: "controller", displayName: "the kubelet" },
  { name: "cloud-controller-manager", kind: "controller", displayName: "the cloud provider" },
  { name: "kube-webhook-certgen", kind: "program", displayName: "a chart's certificate job", applies: false },
  { name: "kube-*", kind: "controller", displayName: quotedManagerNameTemplate },
  { name: "vpa-*", kind: "autoscaler", displayName: autoscalerDisplayName },
  { name: "recommender-amd64", kind: "autoscaler", displayName: autoscalerDisplayName },
  { name: "*autoscaler*", kind: "autoscaler", displayName: quotedManagerNameTemplate },
  { name: "keda", kind: "autoscaler", displayName: "KEDA" },
  { name: "keda-*", kind: "autoscaler", displayName: "KEDA" },
  { name: "capi-*", kind: "controller", displayName: "Cluster API" },
  { name: "cert-manager-cainjector", kind: "injector", displayName: "cert-manager" },
  { name: "pilot-discovery", kind: "injector", displayName: "Istio" },
  { name: "flagger", kind: "controller", displayName: "Flagger" },
  { name: "external-secrets", kind: "controller", displayName: "External Secrets" },
  { name: "externalsecrets.external-secrets.io/*", kind: "controller", displayName: "External Secrets" },
  { name: "Reloader", kind: "controller", displayName: "Reloader" },
  { name: "kyverno", kind: "controller", displayName: "Kyverno" },
  ...["crossplane", "apiextensions.crossplane.io/*", "managed.crossplane.io/*"].map(
    (name): ManagerProfile => ({ name, kind: "controller", displayName: "Crossplane" }),
  ),
  { name: "*injector*", kind: "injector", displayName: quotedManagerNameTemplate },

  { name: "node-fetch", kind: "library", displayName: scriptDisplayName },
  { name: "okhttp", kind: "library", displayName: scriptDisplayName },
  { name: "Go-http-client", kind: "library", displayName: scriptDisplayName },
  { name: "python-requests", kind: "library", displayName: scriptDisplayName },
  { name: "curl", kind: "library", displayName: scriptDisplayName },
  { name: "unknown", kind: "library", displayName: "an unnamed program" },
  // Ansible uses this field manager name for its client-side applies.
  { name: "OpenAPI-Generator", kind: "program", displayName: scriptDisplayName },
  { name: "rancher", kind: "program", displayName: "Rancher" },
  { name: "manager", kind: "platform", displayName: 'the operator "*"' },

  { name: "gkebackup", kind: "nobody", displayName: restoreDisplayName, restoresBackups: true },
  { name: "velero*", kind: "nobody", displayName: restoreDisplayName, restoresBackups: true },
  { name: "before-first-apply", kind: "nobody", displayName: "somebody unrecorded" },
  { name: "ancient-changes", kind: "nobody", displayName: "an old update" },

  { name: "*backup*", kind: "nobody", restoresBackups: true },
  { name: "*restore*", kind: "nobody", restoresBackups: true },
  { name: "rollouts-controller", kind: "controller", displayName: "Argo Rollouts" },
  { name: "openshift.io/*", kind: "controller", displayName: "OpenShift" },
  { name: "*controller", kind: "controller" },
  // The add-on managers of EKS, AKS, GKE, k3s and OpenShift, and operators by their usual names.
  ...["eks", "aks", "gke-*", "deploy@*", "*addon-manager*", "olm", "catalog", "*operator*", "*Operator*", "*controller-manager"].map(
    (name): ManagerProfile => ({ name, kind: "platform" }),
  ),
  { name: "cert-manager*", kind: "controller" },
  // These come last, so that an operator or controller with such a word in its name stays one.
  ...["*mcp*", "*MCP*", "kubectl-ai", "kagent*", "claude*", "copilot*"].map(
    (name): ManagerProfile => ({ name, kind: "hand", displayName: 'the AI tool "*"' }),
  ),
  // kubectl's plugins write under their own names. An apply under such a name is somebody's pipeline.
  { name: "kubectl-*", operation: "Update", kind: "hand", displayName: quotedManagerNameTemplate },
];

/**
 * The rows without wildcards, indexed because the same few manager names are looked up repeatedly. They take precedence over the patterns.
 */
const profilesByExactManagerName = groupBy(
  knownManagerProfiles.filter(({ name }) => !name.includes("*")),
  ({ name }) => name,
);
const wildcardManagerProfiles = knownManagerProfiles
  .filter(({ name }) => name.includes("*"))
  .map((row) => ({ row, fits: createManagerNameMatcher(row.name) }));

function findManagerProfile({ manager, operation, subresource }: Omit<ManagerIdentity, "apiVersion">): ManagerProfile | undefined {
  const isApplicable = (row: ManagerProfile): boolean =>
    (row.subresource === undefined || row.subresource === subresource) && (row.operation === undefined || row.operation === operation);
  return profilesByExactManagerName.get(manager)?.find(isApplicable) ?? listWildcardProfiles(manager).find(isApplicable);
}

/** Cached, because every finding, fix and hover asks about each of an object's managers several times. */
const wildcardProfilesByManager = new Map<string, readonly ManagerProfile[]>();
const maxCachedManagers = 2_000;
/** The API server allows no longer name. */
const maxManagerNameLength = 128;

function listWildcardProfiles(manager: string): readonly ManagerProfile[] {
  const cachedRows = wildcardProfilesByManager.get(manager);
  if (cachedRows !== undefined) return cachedRows;
  const rows = wildcardManagerProfiles.filter(({ fits }) => fits(manager)).map(({ row }) => row);
  if (wildcardProfilesByManager.size >= maxCachedManagers) wildcardProfilesByManager.clear();
  if (manager.length <= maxManagerNameLength) wildcardProfilesByManager.set(manager, rows);
  return rows;
}

/** The row for a manager's Apply operations. */
function findManagerProfileForApply(manager: string): ManagerProfile | undefined {
  return findManagerProfile({ manager, operation: "Apply", subresource: "" });
}

/** Builds a matcher for a manager name pattern, which may begin or end with `*`. */
function createManagerNameMatcher(pattern: string): (name: string) => boolean {
  if (!pattern.includes("*")) return (name) => name === pattern;
  const literalText = pattern.replaceAll("*", "");
  if (!pattern.startsWith("*")) return (name) => name.startsWith(literalText);
  return pattern.endsWith("*") ? (name) => name.includes(literalText) : (name) => name.endsWith(literalText);
}
