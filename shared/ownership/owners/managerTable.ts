/**
 * The table of known field managers: which tool each is, whether and how it applies manifests, and whether it reverts
 * changes to its fields. Programs choose their own names, so each row describes typical behaviour. `managers.ts` looks
 * names up in it.
 */
import { kubectlManager } from "../../apply/lastApplied.ts";
import type { ManagerIdentity } from "../../apply/model.ts";

export const helmManager = "helm";
/** The field manager of `kubectl apply` without `--server-side`. */
export const kubectlClientSideManager = "kubectl-client-side-apply";
/** The name under which Flux leaves kubectl's writes alone. */
export const fluxKeptManager = "flux-client-side-apply";
export const kubectlReplaceManager = "kubectl-replace";
/** The field manager of Flux Kustomizations. */
export const fluxManager = "kustomize-controller";
/** The field manager of Flux HelmReleases. */
export const fluxHelmManager = "helm-controller";
/** The field manager of Argo CD, for both client-side and server-side apply. */
export const argoManager = "argocd-controller";
/**
 * Argo CD's second field manager name. Argo CD uses it to replace an object, and for the extra write that it makes to
 * an RBAC role or binding just before applying that object.
 */
export const argoDefaultManager = "argocd-application-controller";
export const argoSetManager = "argocd-applicationset-controller";
/** The manager name that the server gives to fields that existed before it tracked managedFields. */
export const beforeFirstApplyManager = "before-first-apply";
export const externalSecretManagerPrefix = "externalsecrets.external-secrets.io/";

/**
 * The category of a field manager. The less obvious categories are these. `library` is the default name of an HTTP
 * library, which does not reveal the program that uses it. `release` is a tool that applies on demand, such as Helm.
 * `deployer` reconciles continuously, like Flux. `nobody` holds fields that others wrote: a backup tool, or the API
 * server's `before-first-apply`.
 */
export type ManagerKind = keyof typeof traitsByManagerKind;

export const traitsByManagerKind = {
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

/**
 * How to make a tool force conflicts under its own manager name. kubectl uses apply flags; for other tools, `text` is
 * the setting or flag to add.
 */
export type ForceConflictsOption =
  | { readonly tool: "kubectl" }
  | { readonly tool: "helm" | "pulumi" | "terraform"; readonly text: string; readonly flags?: readonly string[] };

/**
 * A special behaviour of a field manager.
 * `copies-secrets`: what the manager writes into a Secret exists elsewhere too. `used-to-apply`: older versions of the
 * tool applied client-side under this name. `reconciles-own-kinds`: the manager also writes to the custom resources
 * that configure it. `used-by-jobs`: scripts in the cluster write with this hand tool too. `used-by-pipelines`: so do
 * deployment scripts, to set the image of each release. `names-any-operator`: many unrelated programs have this name.
 * `deploys-from-code`: the tool's usual input is a program, and not a manifest.
 *
 * Each of the other traits identifies a platform component whose writes the user can opt out of.
 */
export type ManagerTrait =
  | "used-to-apply"
  | "deploys-from-code"
  | "used-by-jobs"
  | "used-by-pipelines"
  | "names-any-operator"
  | "copies-secrets"
  | "reconciles-own-kinds"
  | "aks-enforcer"
  | "api-server"
  | "flow-control"
  | "eks-add-ons"
  | "k3s-add-ons"
  | "openshift-versions";

export interface ManagerProfile {
  /**
   * The field manager's name, or a wildcard pattern such as `pulumi-*` or `*injector*`. A version or `.exe` may follow
   * a name.
   */
  readonly name: string;
  /**
   * Where the name comes from: the program's public repository, or the product's name if there is no repository. The
   * value `convention` marks a naming pattern that many programs follow.
   */
  readonly source: string;
  readonly operation?: ManagerIdentity["operation"];
  readonly subresource?: string;
  readonly kind: ManagerKind;
  /** The display name; `*` expands to the manager name. Omitted if the name reveals only the category. */
  readonly displayName?: string;
  readonly tool?: "kubectl" | "helm" | "argo" | "pulumi" | "external-secrets" | "kubernetes";
  readonly traits?: readonly ManagerTrait[];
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
  /** The label that a backup tool puts on each object that it restores. Its other writes are no restores. */
  readonly restoreLabel?: string;
  /** Where a user changes what the manager writes. It completes "Change it in". */
  readonly settingsPlace?: string;
}

type Row = Omit<ManagerProfile, "source">;

/**
 * Builds the table rows for the manager names of one `source`. `common` holds the properties that all of them share.
 */
function listRows(
  source: string,
  common: Omit<Row, "name">,
  ...rows: readonly (string | (Pick<Row, "name"> & Partial<Row>))[]
): readonly ManagerProfile[] {
  return rows.map((row) => ({ source, ...common, ...(typeof row === "string" ? { name: row } : row) }));
}

const quotedName = '"*"';
const autoscaler = { kind: "autoscaler", displayName: "the autoscaler" } as const;
const podAutoscaler = { ...autoscaler, displayName: "the HPA", settingsPlace: "the HorizontalPodAutoscaler" } as const;
const dashboard = { kind: "hand", displayName: "a dashboard" } as const;
const library = { kind: "library", displayName: quotedName } as const;
const restore = { kind: "nobody", displayName: 'a restore by "*"', restoresBackups: true } as const;
const terraform = {
  kind: "release",
  displayName: "Terraform",
  settingsPlace: "the Terraform code",
  traits: ["deploys-from-code"],
  forceConflictsOption: { tool: "terraform", text: "field_manager {\n  force_conflicts = true\n}" },
} as const;
export const helmForceFlags: readonly string[] = ["--server-side=true", "--force-conflicts"];

function describeKubectlCommand(command: string, more: Partial<Row> = {}): Pick<Row, "name"> & Partial<Row> {
  return { name: `kubectl-${command}`, displayName: `kubectl ${command}`, ...more };
}

const handTools: readonly ManagerProfile[] = [
  ...listRows(
    "kubernetes/kubectl",
    { kind: "hand", tool: "kubectl" },
    { name: kubectlManager, subresource: "scale", displayName: "kubectl scale" },
    {
      name: kubectlManager,
      operation: "Apply",
      kind: "release",
      displayName: "kubectl apply",
      forceConflictsOption: { tool: "kubectl" },
    },
    { name: kubectlManager, displayName: "kubectl", traits: ["used-to-apply", "used-by-jobs"] },
    // Old versions of kubectl used the executable's name as the field manager of a client-side apply.
    { name: "kubectl.exe", displayName: "kubectl", applies: true },
    { name: kubectlClientSideManager, kind: "clientSide", displayName: "kubectl apply", applyMethod: "client-side" },
    { name: "kubectl-last-applied", kind: "clientSide", displayName: "kubectl apply", applies: false },
    describeKubectlCommand("patch", { traits: ["used-by-jobs", "used-by-pipelines"] }),
    describeKubectlCommand("set", { traits: ["used-by-pipelines"] }),
    describeKubectlCommand("replace", { traits: ["used-by-jobs"], writesWholeObjects: true }),
    ...["edit", "scale", "taint", "rollout", "label", "annotate"].map((command) => describeKubectlCommand(command)),
    ...["create", "run", "expose", "autoscale"].map((command) =>
      describeKubectlCommand(command, { writesWholeObjects: true }),
    ),
  ),
  // Flux's documentation gives this name to edits that Flux is to keep.
  ...listRows("fluxcd/website", { kind: "hand", displayName: quotedName }, fluxKeptManager),
  ...listRows("derailed/k9s", { kind: "hand", displayName: "k9s" }, "k9s"),
  ...listRows("curl/curl", { ...library, kind: "hand", traits: ["used-by-jobs"] }, "curl"),
  // Every browser's user agent starts like this.
  ...listRows("convention", dashboard, "Mozilla"),
  ...listRows("kubernetes/dashboard", dashboard, "dashboard", "dashboard-api", "kubernetes-dashboard"),
  ...listRows("Google Cloud console", dashboard, "GoogleCloudConsole"),
  ...listRows("vmware-archive/octant", dashboard, "octant"),
  ...listRows("kubenav/kubenav", dashboard, "kubenav"),
  ...listRows(
    "kubernetes-sigs/headlamp",
    { kind: "hand", displayName: "Headlamp" },
    "headlamp",
    "headlamp-server",
    "Headlamp",
  ),
  ...listRows("lensapp/lens", { kind: "hand", displayName: "Lens" }, "lens", "Lens", "OpenLens"),
  ...listRows("freelensapp/freelens", { kind: "hand", displayName: "Lens" }, "Freelens"),
  ...listRows("argoproj/argo-cd", { kind: "hand", displayName: "Argo CD's UI or CLI" }, "argocd-server"),
];

const deployers: readonly ManagerProfile[] = [
  ...listRows(
    "fluxcd/flux2",
    { kind: "release", displayName: "Flux" },
    { name: fluxManager, kind: "deployer", alwaysForcesConflicts: true, traits: ["reconciles-own-kinds"] },
    { name: fluxHelmManager, alwaysForcesConflicts: true, traits: ["reconciles-own-kinds"] },
    { name: "flux", displayName: "the flux command" },
  ),
  ...listRows(
    "argoproj/argo-cd",
    { kind: "deployer", displayName: "Argo CD", traits: ["reconciles-own-kinds"] },
    { name: argoManager, alwaysForcesConflicts: true },
    { name: argoDefaultManager, applyMethod: "client-side" },
  ),
  ...listRows(
    "GoogleContainerTools/config-sync",
    { kind: "deployer", displayName: "Config Sync", alwaysForcesConflicts: true, traits: ["reconciles-own-kinds"] },
    "configsync.gke.io",
  ),
  // kapp's releases name no field manager and send only updates, so the server records the executable's name.
  ...listRows(
    "carvel-dev/kapp",
    { kind: "release", displayName: "kapp" },
    { name: "kapp", applies: false },
    "kapp-server-side-fieldmanager",
  ),
  // The Operator SDK runs Helm releases under this name.
  ...listRows("operator-framework/operator-sdk", { kind: "program" }, "helm-operator"),
  // If the release was last applied client-side, Helm accepts --force-conflicts only with --server-side=true.
  ...listRows(
    "helm/helm",
    {
      kind: "release",
      displayName: "Helm",
      forceConflictsOption: { tool: "helm", text: helmForceFlags.join(" "), flags: helmForceFlags },
    },
    helmManager,
  ),
  ...listRows("hashicorp/terraform-provider-kubernetes", terraform, "Terraform", "terraform-*", "HashiCorp"),
  ...listRows(
    "pulumi/pulumi-kubernetes",
    {
      kind: "release",
      displayName: "Pulumi",
      settingsPlace: "the Pulumi program",
      tool: "pulumi",
      traits: ["deploys-from-code"],
      forceConflictsOption: { tool: "pulumi", text: 'pulumi.com/patchForce: "true"' },
    },
    "pulumi-*",
  ),
];

const controllers: readonly ManagerProfile[] = [
  ...listRows(
    "kubernetes/kubernetes",
    { kind: "controller" },
    { name: "kube-controller-manager", subresource: "scale", ...podAutoscaler },
    { name: "kube-controller-manager", displayName: "a Kubernetes controller" },
    {
      name: "clusterrole-aggregation-controller",
      displayName: "Kubernetes' role aggregation",
      settingsPlace: "the ClusterRoles that its aggregationRule selects",
    },
    { name: "kube-scheduler", displayName: "the scheduler" },
    { name: "kube-apiserver", displayName: "the API server", traits: ["api-server"] },
    { name: "api-priority-and-fairness-config-producer-v1", kind: "platform", traits: ["flow-control"] },
    { name: "api-priority-and-fairness-config-consumer-v1", kind: "platform" },
    { name: "kubelet", displayName: "the kubelet" },
    { name: "cloud-controller-manager", displayName: "the cloud provider" },
    { name: "kube-*", displayName: quotedName, tool: "kubernetes" },
  ),
  ...listRows(
    "k3s-io/k3s",
    { kind: "controller", tool: "kubernetes", traits: ["api-server"] },
    { name: "k3s", subresource: "scale", ...podAutoscaler },
    { name: "k3s", displayName: "a Kubernetes controller" },
  ),
  ...listRows(
    "kubernetes/ingress-nginx",
    { kind: "program", displayName: "a chart's certificate job", applies: false },
    "kube-webhook-certgen",
  ),
  ...listRows("kubernetes/autoscaler", autoscaler, "vpa-*", "recommender-amd64"),
  ...listRows("convention", { ...autoscaler, displayName: quotedName }, "*autoscaler*"),
  ...listRows(
    "kedacore/keda",
    { ...autoscaler, displayName: "KEDA", settingsPlace: "the ScaledObject" },
    "keda",
    "keda-*",
  ),
  ...listRows("kubernetes-sigs/cluster-api", { kind: "controller", displayName: "Cluster API" }, "capi-*"),
  ...listRows(
    "cert-manager/cert-manager",
    { kind: "injector", displayName: "cert-manager" },
    "cert-manager-cainjector",
  ),
  ...listRows("istio/istio", { kind: "injector", displayName: "Istio" }, "pilot-discovery"),
  ...listRows("fluxcd/flagger", { kind: "controller", displayName: "Flagger" }, "flagger"),
  ...listRows(
    "external-secrets/external-secrets",
    { kind: "controller", displayName: "External Secrets", tool: "external-secrets", traits: ["copies-secrets"] },
    "external-secrets",
    `${externalSecretManagerPrefix}*`,
  ),
  ...listRows(
    "GoogleContainerTools/config-sync",
    { kind: "controller", displayName: "Config Sync" },
    "configsync.gke.io/reconciler-manager",
    "configsync.gke.io/resource-group-controller",
  ),
  ...listRows("stakater/Reloader", { kind: "controller", displayName: "Reloader" }, "Reloader"),
  ...listRows("kyverno/kyverno", { kind: "controller", displayName: "Kyverno" }, "kyverno"),
  ...listRows(
    "crossplane/crossplane",
    { kind: "controller", displayName: "Crossplane" },
    "crossplane",
    "apiextensions.crossplane.io/*",
    "managed.crossplane.io/*",
  ),
  ...listRows("convention", { kind: "injector", displayName: quotedName }, "*injector*"),
  ...listRows("argoproj/argo-rollouts", { kind: "controller", displayName: "Argo Rollouts" }, "rollouts-controller"),
  ...listRows(
    "openshift/openshift-controller-manager",
    { kind: "controller", displayName: "OpenShift" },
    "openshift.io/*",
  ),
  ...listRows(
    "openshift/cluster-version-operator",
    { kind: "platform", traits: ["openshift-versions"] },
    "cluster-version-operator",
  ),
  ...listRows(
    "operator-framework/operator-lifecycle-manager",
    { kind: "platform", displayName: "the Operator Lifecycle Manager" },
    "olm",
    "catalog",
  ),
  ...listRows("projectcalico/calico", { kind: "platform", displayName: "the network plugin Calico" }, "calico"),
  ...listRows("flannel-io/flannel", { kind: "platform", displayName: "the network plugin flannel" }, "flanneld"),
  ...listRows(
    "k8snetworkplumbingwg/multus-cni",
    { kind: "platform", displayName: "the network plugin Multus" },
    "multus",
  ),
  ...listRows(
    "kubernetes-sigs/kubebuilder",
    { kind: "platform", displayName: 'the operator "*"', traits: ["names-any-operator"] },
    "manager",
  ),
  ...listRows("Amazon EKS", { kind: "platform", traits: ["eks-add-ons"] }, "eks"),
  ...listRows("Azure AKS", { kind: "platform" }, "aks", { name: "admissionsenforcer", traits: ["aks-enforcer"] }),
];

/** Manager names that many different programs use, so only an entry's fields can show its role. */
const ambiguousNames: readonly ManagerProfile[] = [
  ...listRows("node-fetch/node-fetch", library, "node-fetch"),
  ...listRows("square/okhttp", library, "okhttp"),
  ...listRows("golang/go", { ...library, displayName: "an unnamed Go program" }, "Go-http-client"),
  ...listRows("psf/requests", library, "python-requests"),
  ...listRows("kubernetes/client-go", { ...library, displayName: "an unnamed program" }, "unknown"),
  // Ansible uses this field manager name for its client-side applies.
  ...listRows("kubernetes-client/python", { ...library, applies: true }, "OpenAPI-Generator"),
  ...listRows("rancher/rancher", { kind: "program", displayName: "Rancher" }, "rancher"),
  ...listRows(
    "rancher/fleet",
    { kind: "program", displayName: "Fleet", settingsPlace: "the source of its Fleet bundle" },
    "fleetagent",
  ),
  ...listRows("Google GKE", restore, "gkebackup"),
  ...listRows(
    "vmware-tanzu/velero",
    { ...restore, displayName: "Velero", restoreLabel: "velero.io/restore-name" },
    "velero*",
  ),
  ...listRows(
    "kubernetes/apimachinery",
    { kind: "nobody" },
    { name: beforeFirstApplyManager, displayName: "somebody unrecorded" },
    { name: "ancient-changes", displayName: "an old update" },
  ),
];

/**
 * Name patterns that suggest a manager's category but identify no specific tool. The first matching row wins, so the
 * operator and controller patterns come early to take precedence.
 */
const usualNames: readonly ManagerProfile[] = [
  ...listRows("convention", { kind: "nobody", restoresBackups: true }, "*backup*", "*restore*"),
  ...listRows("convention", { kind: "controller" }, "*controller"),
  ...listRows("Google GKE", { kind: "platform" }, "gke-*"),
  ...listRows("k3s-io/k3s", { kind: "platform", traits: ["k3s-add-ons"] }, "deploy@*"),
  ...listRows(
    "convention",
    { kind: "platform" },
    "*addon-manager*",
    "*operator*",
    "*Operator*",
    "*controller*",
    "*Controller*",
  ),
  ...listRows("cert-manager/cert-manager", { kind: "controller", traits: ["copies-secrets"] }, "cert-manager*"),
  ...listRows("convention", { kind: "platform", traits: ["copies-secrets"] }, "*reflector*", "*replicator*"),
  ...listRows(
    "convention",
    { kind: "hand", displayName: quotedName },
    "*mcp*",
    "*MCP*",
    "kubectl-ai",
    "kagent*",
    "claude*",
    "copilot*",
  ),
  // kubectl's plugins write under their own names. Only their updates count as manual edits: an apply under such a name
  // usually comes from a pipeline.
  ...listRows(
    "kubernetes/kubectl",
    { kind: "hand", displayName: quotedName },
    { name: "kubectl-*", operation: "Update" },
  ),
  ...listRows(
    "convention",
    { kind: "program" },
    { name: "kubectl*", tool: "kubectl" },
    { name: "*helm*", tool: "helm" },
    { name: "*Helm*", tool: "helm" },
    { name: "*argocd*", tool: "argo" },
    { name: "external-secrets*", tool: "external-secrets", traits: ["copies-secrets"] },
  ),
];

/** Among the exact names, and then among the patterns, the first matching row wins. */
export const managerProfiles: readonly ManagerProfile[] = [
  ...handTools,
  ...deployers,
  ...controllers,
  ...ambiguousNames,
  ...usualNames,
];

/** Words that mark a field manager's name as that of a CI/CD pipeline. */
export const pipelineWords: readonly string[] = [
  "ci",
  "cd",
  "deploy",
  "deployer",
  "pipeline",
  "jenkins",
  "gitlab",
  "github",
  "tekton",
  "spinnaker",
  "ansible",
];
