/** What decides whether a sync starts and how far it gets: the sync policy, options, AppProjects, waves and hooks. */
import { getAt, type Json, type Manifest, merge } from "../../manifest.ts";
import { createArgoObject, inClusterServer, toRepositoryUrl } from "../../tools/argoRepository.ts";
import {
  type Draft,
  defineChange,
  defineDisturbance,
  defineSetup,
  findContainer,
  findObject,
  type Step,
  takeObject,
} from "../draft.ts";
import { createClusterRole, createConfigMap, createJob, createManifest } from "../objects.ts";
import { printYaml } from "../print.ts";
import {
  annotate,
  annotateApplication,
  editSpec,
  findNamed,
  findProject,
  ignoreDifferences,
  raiseTag,
  setObjectOption,
  setSyncOption,
} from "./edits.ts";

function setUpOption(name: string, weight: number, option: string, needs: readonly string[] = []): Step {
  return defineSetup(name, weight, (draft) => setSyncOption(draft, option), needs);
}

function setUpAutomation(name: string, weight: number, automated: Json | null): Step {
  return defineSetup(name, weight, (draft) => editSpec(draft, { syncPolicy: { automated } }));
}

function setUpClaim(name: string, weight: number, options: string): Step {
  return defineSetup(name, weight, (draft) => setObjectOption(draft, "PersistentVolumeClaim", options), ["claim"]);
}

function createHook(name: string, annotations: Readonly<Record<string, string>>): Manifest {
  const job = createJob();
  merge(job, { metadata: { name } });
  annotate(job, annotations);
  return job;
}

function printTemplate(kind: string, name: string, body: string): string {
  return `apiVersion: v1\nkind: ${kind}\nmetadata:\n  name: ${name}\n${body}\n`;
}

const passwordTemplate = `{{- $old := lookup "v1" "Secret" .Release.Namespace "database" }}
${printTemplate("Secret", "database", "data:\n  password: {{ if $old }}{{ $old.data.password }}{{ else }}{{ randAlphaNum 16 | b64enc }}{{ end }}")}`;

export const syncSetups: readonly Step[] = [
  setUpAutomation("self-heal", 50, { selfHeal: true }),
  setUpAutomation("no-prune", 10, { prune: false }),
  setUpAutomation("allow-empty", 8, { allowEmpty: true }),
  setUpAutomation("manual", 8, null),
  setUpOption("server-side", 30, "ServerSideApply=true"),
  defineSetup(
    "migrates-creator",
    2,
    (draft) => annotateApplication(draft, { "client-side-apply-migration-manager": "kubectl-create" }),
    ["server-side"],
  ),
  setUpOption("no-migration", 2, "ClientSideApplyMigration=false", ["server-side"]),
  defineSetup("server-side-diff", 10, (draft) =>
    annotateApplication(draft, { "compare-options": "ServerSideDiff=true" }),
  ),
  setUpOption("out-of-sync-only", 10, "ApplyOutOfSyncOnly=true"),
  setUpOption("prune-last", 5, "PruneLast=true"),
  defineSetup("deployment-replaced", 4, (draft) => setObjectOption(draft, "Deployment", "Replace=true")),
  defineSetup("replace-all", 2, (draft) => {
    setSyncOption(draft, "Replace=true");
    // A Job cannot be replaced, so the first commit would already fail at its second sync.
    if (findObject(draft, "Job") !== undefined) setObjectOption(draft, "Job", "Force=true,Replace=true");
  }),
  defineSetup("job-recreated", 4, (draft) => setObjectOption(draft, "Job", "Force=true,Replace=true"), ["job"]),
  setUpClaim("claim-not-pruned", 6, "Prune=false"),
  setUpClaim("claim-confirmed", 5, "Prune=confirm"),
  setUpClaim("claim-not-deleted", 3, "Delete=false"),
  defineSetup("replicas-ignored", 12, (draft) => ignoreDifferences(draft, { jsonPointers: ["/spec/replicas"] })),
  defineSetup("resources-ignored", 3, (draft) =>
    ignoreDifferences(draft, { jqPathExpressions: [".spec.template.spec.containers[].resources"] }),
  ),
  defineSetup("managers-ignored", 4, (draft) =>
    ignoreDifferences(draft, { managedFieldsManagers: ["kube-controller-manager", "rightsizer"] }),
  ),
  setUpOption("ignoring-respected", 6, "RespectIgnoreDifferences=true", ["replicas-ignored"]),
  defineSetup("project", 10, (draft) => {
    const spec = {
      sourceRepos: [toRepositoryUrl(draft.id)],
      destinations: [{ server: inClusterServer, namespace: `${draft.id}-*` }],
      clusterResourceWhitelist: [{ group: "*", kind: "*" }],
    };
    draft.argo.declarations.push(createArgoObject("AppProject", `${draft.id}-team`, spec));
    editSpec(draft, { project: `${draft.id}-team` });
  }),
  defineSetup(
    "waves",
    10,
    (draft) => {
      annotate(findObject(draft, "Deployment"), { "sync-wave": "1" });
      annotate(findObject(draft, "Service"), { "sync-wave": "2" });
    },
    ["config", "service"],
  ),
  defineSetup("sync-hook", 8, ({ objects }, random) => {
    const policy = random.pick([
      {},
      { "hook-delete-policy": "BeforeHookCreation" },
      { "hook-delete-policy": "HookSucceeded" },
    ]);
    objects.push(createHook("prepare", { hook: random.pick(["PreSync", "PreSync", "PostSync"]), ...policy }));
  }),
  defineSetup("binding", 4, ({ objects }) => {
    const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "view" };
    objects.push(createManifest("rbac.authorization.k8s.io/v1", "RoleBinding", "web", { roleRef }));
  }),
  defineSetup("password", 3, ({ chart }) => merge(chart.templates, { "password.yaml": passwordTemplate }), ["chart"]),
  defineSetup("kube-version", 10, ({ chart }) => {
    chart.templates["version.yaml"] = printTemplate(
      "ConfigMap",
      "cluster",
      "data:\n  version: {{ .Capabilities.KubeVersion.Version }}",
    );
  }),
  defineSetup(
    "limits",
    0,
    ({ chart, defaults }) => {
      defaults.limits = { cpu: "500m", memory: "1Gi" };
      chart.templates["limits.yaml"] = printTemplate("ConfigMap", "limits", "data: {{ toJson .Values.limits }}");
    },
    ["chart"],
  ),
];

function restrictProject(name: string, restrict: (draft: Draft) => Json): Step {
  return defineChange(name, { needs: ["project"] }, (draft) => {
    merge(findProject(draft), { spec: restrict(draft) });
    raiseTag(draft);
  });
}

function addObject(name: string, ...objects: readonly Manifest[]): Step {
  return defineChange(name, {}, (draft, random) => {
    draft.objects.push(structuredClone(random.pick(objects)));
    raiseTag(draft);
  });
}

function removeClaim(name: string, setup: string): Step {
  return defineChange(name, { needs: [setup] }, (draft, random) => {
    takeObject(draft, "PersistentVolumeClaim");
    if (random.below(2) === 0) raiseTag(draft);
  });
}

export const syncChanges: readonly Step[] = [
  defineDisturbance("applied-by-kubectl", { weight: 0 }, async (cluster, { namespace }) => {
    const input = printYaml(createConfigMap("earlier", { mode: "plain", old: "1" }));
    const { code, stderr } = await cluster.kubectl(["apply", `--namespace=${namespace}`, "-f", "-"], input);
    if (code !== 0) throw new Error(stderr);
  }),
  defineChange(
    "adopt-from-kubectl",
    { needs: ["applied-by-kubectl"] },
    ({ objects }) => void objects.push(createConfigMap("earlier")),
  ),
  defineChange("switch-server-side", { weight: 2 }, (draft, random) => {
    const isOn = String(getAt(draft.units.apps.spec, "syncPolicy.syncOptions")).includes("ServerSideApply=true");
    setSyncOption(draft, `ServerSideApply=${!isOn}`);
    if (random.below(3) > 0) merge(findContainer(draft), { env: [{ name: "LOG_LEVEL", value: "__level__" }] });
  }),
  defineChange("edit-ignored-field", { weight: 3, needs: ["replicas-ignored"] }, ({ overrides }) =>
    merge(overrides, { replicas: 4 }),
  ),
  defineChange("force-selector", {}, (draft, random) => {
    setObjectOption(draft, "Deployment", random.pick(["Force=true", "Force=true,Replace=true"]));
    const labels = { tier: "back" };
    merge(findObject(draft, "Deployment"), {
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels } } },
    });
  }),
  defineChange("force-claim", { needs: ["claim"] }, (draft) => {
    setObjectOption(draft, "PersistentVolumeClaim", "Force=true,Replace=true");
    merge(findObject(draft, "PersistentVolumeClaim"), { spec: { accessModes: ["ReadWriteOncePod"] } });
  }),
  defineChange("rebind", { needs: ["binding"] }, (draft) =>
    merge(findObject(draft, "RoleBinding"), { roleRef: { name: "edit" } }),
  ),
  removeClaim("remove-confirmed-claim", "claim-confirmed"),
  removeClaim("remove-unpruned-claim", "claim-not-pruned"),
  defineChange("misspell-project", { isAlone: true }, (draft) => editSpec(draft, { project: `${draft.id}-taem` })),
  restrictProject("project-forbids-source", ({ id }) => ({ sourceRepos: [toRepositoryUrl(id, "platform")] })),
  restrictProject("project-forbids-namespace", ({ id }) => ({
    destinations: [{ server: inClusterServer, namespace: `${id}-test` }],
  })),
  restrictProject("project-forbids-kind", () => ({
    namespaceResourceBlacklist: [{ group: "apps", kind: "Deployment" }],
  })),
  restrictProject("project-forbids-cluster-kind", (draft) => {
    if (findObject(draft, "ClusterRole") === undefined) draft.objects.push(createClusterRole(draft.id));
    return { clusterResourceWhitelist: [{ group: "", kind: "Namespace" }] };
  }),
  defineChange("fail-middle-wave", { weight: 2, needs: ["waves"] }, (draft) => {
    merge(draft.overrides, { level: "debug" });
    merge(findContainer(draft), { imagePullPolicy: "always" });
    merge(findObject(draft, "Service"), { spec: { sessionAffinity: "ClientIP" } });
  }),
  defineChange("edit-hook", { weight: 2, needs: ["sync-hook"] }, (draft) =>
    merge(getAt(findNamed(draft, "prepare"), "spec.template.spec.containers.0"), {
      image: "registry.example.test/migrate:2",
    }),
  ),
  defineChange("break-hook", { weight: 2, needs: ["sync-hook"] }, (draft) => {
    merge(findNamed(draft, "prepare"), { spec: { template: { spec: { restartPolicy: null } } } });
    raiseTag(draft);
  }),
  addObject("add-hook", createHook("verify", { hook: "PostSync" }), createHook("verify", { hook: "Sync" })),
  addObject(
    "add-unknown-kind",
    createManifest("monitoring.example.test/v1", "Probe", "web", { spec: { path: "/" } }),
    createManifest("policy/v1beta1", "PodDisruptionBudget", "web", { spec: { minAvailable: 1 } }),
  ),
  addObject(
    "add-non-string-metadata",
    { ...createConfigMap("typed"), metadata: { name: "typed", labels: { version: 2 } } },
    { ...createConfigMap("typed"), metadata: { name: "typed", annotations: { scrape: true } } },
  ),
  defineChange("null-in-values", { weight: 2, needs: ["limits", "app-of-apps"] }, ({ overrides }) => {
    overrides.limits = { cpu: null };
  }),
];
