/**
 * The table of known field managers: which tool each is, whether and how it applies manifests, and whether it reverts changes to its
 * fields. Programs choose their own names, so each row describes typical behaviour.
 * Invariant: an unlisted name is shown verbatim and may be an applier. The only guesses from a name are that "autoscaler" and "injector"
 * identify such tools, and that controllers and backup tools apply no manifests.
 */
import type { ManagerIdentity } from "../apply/model.ts";
import type { ApplyWith, Names } from "./snapshot.ts";

/** The behaviour of a known field manager. */
export interface KnownManager {
  /** Whether the manager reverts changes to its fields; `maybe`: not automatically, or unknown. */
  readonly reverts: "yes" | "no" | "maybe";
  readonly kind: ManagerKind;
}

/** Looks up a field manager; returns undefined if it is unknown. */
export function findKnownManager(owner: ManagerIdentity): KnownManager | undefined {
  const row = findRow(owner);
  return row?.is === undefined ? undefined : { reverts: kinds[row.kind].reverts, kind: row.kind };
}

/** A manager's display name: "the autoscaler", "Flux", "kubectl edit". User aliases take precedence; unknown names are quoted. */
export function nameManager(owner: ManagerIdentity, { aliases }: Pick<Names, "aliases">): string {
  const alias = Object.keys(aliases).find((name) => createMatcher(name)(owner.manager));
  const row = findRow(owner);
  const displayName = alias === undefined ? row?.is : aliases[alias];
  return displayName?.replace("*", () => owner.manager) ?? `"${owner.manager}"`;
}

/** Whether the user configured this manager name as one of their own. */
export function isUs(manager: string, us: Names["us"]): boolean {
  return us.some((name) => createMatcher(name)(manager));
}

/** Whether this manager could be a tool that applies manifests. */
export function mayApply(manager: string): boolean {
  const row = findApplierRow(manager);
  return row === undefined || (row.applies ?? kinds[row.kind].applies);
}

/** Whether the manager is a command, dashboard or script that edits live objects and applies no manifests. */
export function isManualClient(manager: string): boolean {
  const kind = findApplierRow(manager)?.kind;
  return (kind === "hand" || kind === "library") && !mayApply(manager);
}

/** Whether the manager writes whole objects instead of editing fields. */
export function writesWholeObjects(manager: string): boolean {
  return findApplierRow(manager)?.writesWhole === true;
}

/** Whether the manager recreates objects from a backup. */
export function isBackupTool(manager: string): boolean {
  return findApplierRow(manager)?.restores === true;
}

/** The apply method that a manager's name implies. */
export function getApplyMethod(manager: string): Exclude<ApplyWith, "replace"> {
  return findApplierRow(manager)?.with ?? "server-side";
}

/** Whether the manager forces conflicts. Null for apply methods that have no conflicts. */
export function forcesConflicts(manager: string, method: ApplyWith): boolean | null {
  return method === "server-side" ? findApplierRow(manager)?.forces === true : null;
}

/**
 * How to make a tool force conflicts under its own manager name. kubectl uses apply flags; for other tools, `text` is the setting or flag
 * to add.
 */
export type ForceMethod = { readonly tool: "kubectl" } | { readonly tool: "helm" | "pulumi" | "terraform"; readonly text: string };

/** How to force conflicts with this manager. Undefined if it always forces (Flux, Argo CD) or the option is unknown. */
export function getForceMethod(manager: string): ForceMethod | undefined {
  const row = findApplierRow(manager);
  return row?.is === undefined ? { tool: "kubectl" } : row.forceMethod;
}

/** The field manager of Flux Kustomizations. */
export const flux = "kustomize-controller";

/** Argo CD's manager, client-side and server-side. */
export const argo = "argocd-controller";

/** `kubectl apply` without `--server-side`. */
export const kubectlClientSide = "kubectl-client-side-apply";

/**
 * The category of a field manager. `library`: an HTTP library's default name, never an apply, which requires an explicit name. `release`:
 * applies on demand. `deployer`: reconciles continuously. `nobody`: a backup tool, or the API server's name for others' writes.
 */
export type ManagerKind = keyof typeof kinds;

const kinds = {
  hand: { applies: false, reverts: "no" },
  library: { applies: false, reverts: "maybe" },
  program: { applies: true, reverts: "maybe" },
  clientSide: { applies: true, reverts: "no" },
  deployer: { applies: true, reverts: "yes" },
  release: { applies: true, reverts: "maybe" },
  autoscaler: { applies: false, reverts: "yes" },
  controller: { applies: false, reverts: "yes" },
  injector: { applies: false, reverts: "yes" },
  nobody: { applies: false, reverts: "no" },
} as const;

interface ManagerRow {
  /** The name, or a part of it: `pulumi-*`, `*injector*`. */
  readonly name: string;
  readonly operation?: ManagerIdentity["operation"];
  readonly subresource?: string;
  readonly kind: ManagerKind;
  /** The display name; `*` expands to the manager name. Omitted if the name reveals only the category. */
  readonly is?: string;
  /** Whether it applies manifests, where that is unusual for its kind. */
  readonly applies?: boolean;
  /** How it applies, where that is not server-side. */
  readonly with?: "client-side";
  /** Overrides conflicts by itself. */
  readonly forces?: true;
  /** The option that makes it force conflicts. */
  readonly forceMethod?: ForceMethod;
  /** Writes whole objects, so it edits no field. */
  readonly writesWhole?: true;
  /** Recreates objects from a backup. */
  readonly restores?: true;
}

const terraform: ForceMethod = { tool: "terraform", text: "field_manager {\n  force_conflicts = true\n}" };
/** If the release was last applied client-side, Helm accepts --force-conflicts only with --server-side=true. */
const helm: ForceMethod = { tool: "helm", text: "--server-side=true --force-conflicts" };

const autoscaler = "the autoscaler";
const script = 'some "*" script or UI';
const restore = 'a restore by "*"';
const recorded = '"*"';

/** The first matching row wins. */
const table: readonly ManagerRow[] = [
  { name: "kubectl", subresource: "scale", kind: "hand", is: "kubectl scale" },
  { name: "kubectl", operation: "Apply", kind: "release", is: "kubectl apply", forceMethod: { tool: "kubectl" } },
  { name: "kubectl", kind: "hand", is: "kubectl" },
  // Old versions applied client-side under the program's name.
  { name: "kubectl.exe", kind: "hand", is: "kubectl", applies: true },
  { name: kubectlClientSide, kind: "clientSide", is: "kubectl apply", with: "client-side" },
  { name: "kubectl-last-applied", kind: "clientSide", is: "kubectl apply", applies: false },
  { name: "kubectl-create", kind: "hand", is: "kubectl create", writesWhole: true },
  { name: "kubectl-edit", kind: "hand", is: "kubectl edit" },
  { name: "kubectl-patch", kind: "hand", is: "kubectl patch" },
  { name: "kubectl-replace", kind: "hand", is: "kubectl replace", writesWhole: true },
  { name: "kubectl-set", kind: "hand", is: "kubectl set" },
  { name: "kubectl-scale", kind: "hand", is: "kubectl scale" },
  { name: "kubectl-label", kind: "hand", is: "kubectl label" },
  { name: "kubectl-annotate", kind: "hand", is: "kubectl annotate" },
  { name: "kubectl-taint", kind: "hand", is: "kubectl taint" },
  { name: "kubectl-rollout", kind: "hand", is: "kubectl rollout" },
  { name: "kubectl-run", kind: "hand", is: "kubectl run", writesWhole: true },
  { name: "kubectl-expose", kind: "hand", is: "kubectl expose", writesWhole: true },
  { name: "kubectl-autoscale", kind: "hand", is: "kubectl autoscale", writesWhole: true },
  { name: "k9s", kind: "hand", is: "k9s" },
  { name: "Mozilla", kind: "hand", is: "a dashboard" },

  { name: flux, kind: "deployer", is: "Flux", forces: true },
  { name: "helm-controller", kind: "release", is: "Flux", forces: true },
  { name: argo, kind: "deployer", is: "Argo CD", forces: true },
  // Argo CD's default manager name, used for replaces and, in old versions, for every apply.
  { name: "argocd-application-controller", kind: "deployer", is: "Argo CD", with: "client-side" },
  { name: "configsync", kind: "deployer", is: "Config Sync", forces: true },
  { name: "flux", kind: "release", is: "the flux command" },
  { name: "kapp-server-side-fieldmanager", kind: "release", is: "kapp" },
  { name: "helm", kind: "release", is: "Helm", forceMethod: helm },
  { name: "Terraform", kind: "release", is: "Terraform", forceMethod: terraform },
  { name: "terraform-*", kind: "release", is: "Terraform", forceMethod: terraform },
  { name: "HashiCorp", kind: "release", is: "Terraform", forceMethod: terraform },
  { name: "pulumi-*", kind: "release", is: "Pulumi", forceMethod: { tool: "pulumi", text: 'pulumi.com/patchForce: "true"' } },

  { name: "kube-controller-manager", subresource: "scale", kind: "autoscaler", is: autoscaler },
  { name: "kube-controller-manager", kind: "controller", is: "a Kubernetes controller" },
  { name: "k3s", subresource: "scale", kind: "autoscaler", is: autoscaler },
  { name: "k3s", kind: "controller", is: "a Kubernetes controller" },
  { name: "clusterrole-aggregation-controller", kind: "controller", is: "Kubernetes' role aggregation" },
  { name: "kube-scheduler", kind: "controller", is: "the scheduler" },
  { name: "kube-apiserver", kind: "controller", is: "the API server" },
  { name: "kubelet", kind: "controller", is: "the kubelet" },
  { name: "cloud-controller-manager", kind: "controller", is: "the cloud provider" },
  { name: "kube-webhook-certgen", kind: "program", is: "a chart's certificate job", applies: false },
  { name: "kube-*", kind: "controller", is: recorded },
  { name: "vpa-*", kind: "autoscaler", is: autoscaler },
  { name: "recommender-amd64", kind: "autoscaler", is: autoscaler },
  { name: "*autoscaler*", kind: "autoscaler", is: autoscaler },
  { name: "keda", kind: "autoscaler", is: "KEDA" },
  { name: "keda-*", kind: "autoscaler", is: "KEDA" },
  { name: "capi-*", kind: "controller", is: "Cluster API" },
  { name: "cert-manager-cainjector", kind: "injector", is: "cert-manager" },
  { name: "pilot-discovery", kind: "injector", is: "Istio" },
  { name: "*injector*", kind: "injector", is: recorded },

  { name: "node-fetch", kind: "library", is: script },
  { name: "okhttp", kind: "library", is: script },
  { name: "Go-http-client", kind: "library", is: script },
  { name: "python-requests", kind: "library", is: script },
  { name: "curl", kind: "library", is: script },
  { name: "unknown", kind: "library", is: "an unnamed program" },
  // Ansible applies client-side under it.
  { name: "OpenAPI-Generator", kind: "program", is: script },
  { name: "rancher", kind: "program", is: "Rancher" },
  { name: "manager", kind: "program", is: 'the operator "*"' },

  { name: "gkebackup", kind: "nobody", is: restore, restores: true },
  { name: "velero*", kind: "nobody", is: restore, restores: true },
  { name: "before-first-apply", kind: "nobody", is: "somebody unrecorded" },
  { name: "ancient-changes", kind: "nobody", is: "an old update" },

  { name: "*backup*", kind: "nobody", restores: true },
  { name: "*restore*", kind: "nobody", restores: true },
  { name: "rollouts-controller", kind: "controller", is: "Argo Rollouts" },
  { name: "openshift.io/*", kind: "controller", is: "OpenShift" },
  { name: "*controller", kind: "controller" },
];

/** Indexed by name because the same few are looked up repeatedly. Exact names take precedence over patterns. */
const exactRows = new Map<string, readonly ManagerRow[]>();
for (const row of table) if (!row.name.includes("*")) exactRows.set(row.name, [...(exactRows.get(row.name) ?? []), row]);
const patternRows = table.filter(({ name }) => name.includes("*")).map((row) => ({ row, fits: createMatcher(row.name) }));

function findRow({ manager, operation, subresource }: Omit<ManagerIdentity, "apiVersion">): ManagerRow | undefined {
  const isApplicable = (row: ManagerRow): boolean =>
    (row.subresource === undefined || row.subresource === subresource) && (row.operation === undefined || row.operation === operation);
  return (
    exactRows.get(manager)?.find(isApplicable) ?? patternRows.find(({ row, fits: matches }) => matches(manager) && isApplicable(row))?.row
  );
}

/** The row for a manager's Apply operations. */
function findApplierRow(manager: string): ManagerRow | undefined {
  return findRow({ manager, operation: "Apply", subresource: "" });
}

/** Builds a matcher for a manager name pattern, which may begin or end with `*`. */
function createMatcher(pattern: string): (name: string) => boolean {
  if (!pattern.includes("*")) return (name) => name === pattern;
  const part = pattern.replaceAll("*", "");
  if (!pattern.startsWith("*")) return (name) => name.startsWith(part);
  return pattern.endsWith("*") ? (name) => name.includes(part) : (name) => name.endsWith(part);
}
