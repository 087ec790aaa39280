/** The steps for a Flux repository: the options of its Kustomizations and HelmRelease, and moves between them. */
import { type Json, type Manifest, merge } from "../manifest.ts";
import { patchAs } from "./applicationSteps.ts";
import {
  type Draft,
  defineChange,
  defineDisturbance,
  defineSetup,
  findObject,
  type Step,
  takeObject,
} from "./draft.ts";
import { createClaim, createConfigMap, createManifest } from "./objects.ts";
import { printObjects, printYaml } from "./print.ts";

const group = "kustomize.toolkit.fluxcd.io";

function markClaimByHand(name: string, manager: string, metadata: Json): Step {
  return defineDisturbance(name, { needs: ["claim"] }, (cluster, { namespace }) =>
    patchAs(cluster, manager, `/api/v1/namespaces/${namespace}/persistentvolumeclaims/data`, { metadata }),
  );
}

function annotate(
  name: string,
  weight: number,
  kind: string,
  needs: readonly string[],
  option: string,
  value: string,
): Step {
  const annotations = { [`${group}/${option}`]: value };
  return defineSetup(name, weight, (draft) => merge(findObject(draft, kind), { metadata: { annotations } }), needs);
}

function setUpApps(name: string, weight: number, spec: Json): Step {
  return defineSetup(name, weight, ({ units }) => merge(units.apps.spec, spec));
}

/**
 * A Kustomization may reconcile the new revision before its parent has updated its spec, so such a change comes alone.
 */
function changeApps(name: string, ...specs: readonly Json[]): Step {
  return defineChange(name, { isAlone: true }, ({ units }, random) => merge(units.apps.spec, random.pick(specs)));
}

function moveObject(name: string, kind: string, needs: string): Step {
  return defineChange(name, { weight: 2, needs: [needs, "extras"], isAlone: true }, (draft, random) => {
    draft.units[random.pick(["infra", "extras"] as const)].objects.push(...takeObject(draft, kind));
  });
}

/** The steps for both controllers. */
export const unitSteps: readonly Step[] = [
  defineSetup("extras", 0, ({ units }) => {
    units.extras.isAbsent = false;
  }),
  defineSetup("extras-after-apps", 15, ({ units }) => void units.extras.dependsOn.push("apps"), ["extras"]),
  defineSetup("target-namespace", 20, ({ units }) => {
    units.apps.namespaceFrom = "spec";
  }),
  defineSetup("plain-folder", 20, ({ units }) => {
    units.apps.namespaceFrom = "objects";
  }),
  setUpApps("no-prune", 8, { prune: false }),
  defineDisturbance("apps-suspended", {}, (cluster, { id }) =>
    patchAs(cluster, "flux", `/apis/kustomize.toolkit.fluxcd.io/v1/namespaces/${id}-flux/kustomizations/apps`, {
      spec: { suspend: true },
    }),
  ),
  defineChange("remove-unit", { weight: 2, isAlone: true }, ({ units }) => {
    units.apps.isAbsent = true;
  }),
  defineChange("rename-unit", { weight: 2, isAlone: true }, ({ units }) => {
    units.apps.name = "shop";
  }),
  defineChange("move-folder", { isAlone: true }, ({ units }) => {
    units.apps.path = "teams/shop";
  }),
  defineChange("move-application", { needs: ["extras"], isAlone: true }, (draft) => {
    draft.home = "extras";
    draft.units.apps.objects.push(createConfigMap("placeholder"));
  }),
];

export const kustomizationSteps: readonly Step[] = [
  setUpApps("force", 25, { force: true }),
  setUpApps("orphan", 8, { deletionPolicy: "Orphan" }),
  setUpApps("variables", 15, { postBuild: { substitute: { level: "info" } } }),
  annotate("claim-not-pruned", 10, "PersistentVolumeClaim", ["claim"], "prune", "Disabled"),
  defineSetup(
    "claim-labelled-not-pruned",
    3,
    (draft) =>
      merge(findObject(draft, "PersistentVolumeClaim"), { metadata: { labels: { [`${group}/prune`]: "disabled" } } }),
    ["claim"],
  ),
  markClaimByHand("claim-unreconciled-by-hand", "kubectl-annotate", {
    annotations: { [`${group}/reconcile`]: "disabled" },
  }),
  markClaimByHand("claim-relabelled-by-hand", "kubectl-label", { labels: { [`${group}/name`]: "other" } }),
  setUpApps("replicas-ignored", 8, { ignore: [{ paths: ["/spec/replicas"], target: { kind: "Deployment" } }] }),
  annotate("merge-deployment", 8, "Deployment", [], "ssa", "Merge"),
  annotate("config-created-once", 5, "ConfigMap", ["config"], "ssa", "IfNotPresent"),
  annotate("job-forced", 5, "Job", ["job"], "force", "enabled"),
  defineSetup("generated-config", 10, ({ units: { apps } }) => {
    if (apps.namespaceFrom !== "objects")
      apps.kustomization.configMapGenerator = [{ name: "flags", literals: ["beta=off"] }];
  }),
  defineSetup("second-namespace", 5, ({ id, units, disturbances }) => {
    const namespace = `${id}-archive`;
    units.infra.objects.push(createManifest("v1", "Namespace", namespace));
    disturbances.push((cluster) =>
      cluster.create({ ...createClaim("old", "1Gi"), metadata: { name: "old", namespace } }, "kubectl-create"),
    );
  }),
  changeApps("set-option", { force: true }, { prune: false }, { commonMetadata: { labels: { team: "checkout" } } }),
  changeApps("set-prefix", { namePrefix: "prod-" }, { nameSuffix: "-blue" }),
  changeApps(
    "patch-in-spec",
    { images: [{ name: "registry.example.test/web", newTag: "3.0.0" }] },
    { patches: [{ target: { kind: "Deployment" }, patch: "- {op: replace, path: /spec/replicas, value: 6}" }] },
    { patches: [{ target: { kind: "Deployment" }, patch: "- {op: remove, path: /spec/replica}" }] },
  ),
  defineChange("move-claim-to-component", { weight: 0, needs: ["claim"], isAlone: true }, (draft) => {
    const component = {
      apiVersion: "kustomize.config.k8s.io/v1alpha1",
      kind: "Component",
      namespace: draft.namespace,
      resources: ["claim.yaml"],
    };
    const [claim = ""] = Object.values(
      printObjects("", takeObject(draft, "PersistentVolumeClaim"), (name) => String(draft.defaults[name])),
    );
    Object.assign(draft.flux.files, { "volume/kustomization.yaml": printYaml(component), "volume/claim.yaml": claim });
    merge(draft.units.apps.spec, { components: ["../volume"] });
  }),
  defineChange(
    "move-claim-from-component",
    { weight: 0, needs: ["done:move-claim-to-component"] },
    ({ objects, units }) => {
      objects.push(createClaim());
      merge(units.apps.spec, { components: null });
    },
  ),
  defineChange("second-source", { weight: 0 }, ({ flux }) => {
    flux.hasSecondSource = true;
  }),
  changeApps("misspell-path", { path: "./aps" }),
  moveObject("move-claim", "PersistentVolumeClaim", "claim"),
  moveObject("move-service", "Service", "service"),
  defineChange("edit-generated-config", { needs: ["generated-config"] }, ({ units: { apps } }) => {
    if (apps.namespaceFrom !== "objects")
      apps.kustomization.configMapGenerator = [{ name: "flags", literals: ["beta=on"] }];
  }),
  defineChange("list-missing-file", {}, ({ units }) => {
    units.apps.kustomization.resources = ["misspelt.yaml"];
  }),
  defineChange("omit-namespace", { needs: ["plain-folder"] }, (draft) => {
    draft.objects.push({ ...createConfigMap("homeless"), metadata: { name: "homeless", namespace: "" } });
  }),
  defineChange("remove-namespace", { needs: ["second-namespace"] }, (draft) => void takeSecondNamespace(draft)),
  defineChange("move-namespace", { needs: ["second-namespace", "extras"], isAlone: true }, (draft) => {
    draft.units.extras.objects.push(...takeSecondNamespace(draft));
  }),
  defineChange("remove-kind", { needs: ["widget"], isAlone: true }, (draft) => {
    draft.definitions = [];
    takeObject(draft, "Widget");
  }),
];

function takeSecondNamespace({ units }: Draft): Manifest[] {
  return units.infra.objects.splice(0);
}

function createRelease({ id }: Draft): Manifest {
  const sourceRef = { kind: "GitRepository", name: "flux-system", namespace: `${id}-flux` };
  // Without nodes no workload becomes ready.
  const noWaiting = {
    install: { disableWait: true },
    upgrade: { disableWait: true },
    uninstall: { disableWait: true },
  };
  const spec = { interval: "10h", chart: { spec: { chart: "./charts/shop", sourceRef } }, ...noWaiting };
  return { apiVersion: "helm.toolkit.fluxcd.io/v2", kind: "HelmRelease", metadata: { name: "shop" }, spec };
}

function setUpRelease(name: string, weight: number, spec: Json): Step {
  return defineSetup(name, weight, ({ release }) => merge(release, { spec }));
}

function changeRelease(name: string, weight: number, ...specs: readonly Json[]): Step {
  return defineChange(name, { weight }, ({ release }, random) => merge(release, { spec: random.pick(specs) }));
}

const replicasPatch = { target: { kind: "Deployment" }, patch: "- {op: add, path: /spec/minReadySeconds, value: 5}" };

export const releaseSteps: readonly Step[] = [
  defineSetup("release", 100, (draft) => {
    draft.release = createRelease(draft);
  }),
  setUpRelease("drift-detection", 20, { driftDetection: { mode: "enabled" } }),
  setUpRelease("replicas-ignored", 8, { driftDetection: { mode: "enabled", ignore: [{ paths: ["/spec/replicas"] }] } }),
  setUpRelease("client-side", 20, { install: { serverSideApply: false } }),
  setUpRelease("force-upgrade", 8, { upgrade: { force: true } }),
  setUpRelease("replace-crds", 15, { upgrade: { crds: "CreateReplace" } }),
  setUpRelease("skip-crds", 10, { upgrade: { crds: "Skip" } }),
  setUpRelease("revision-strategy", 8, { chart: { spec: { reconcileStrategy: "Revision" } } }),
  defineSetup("manifests-first", 0, (draft) => {
    draft.release = undefined;
  }),
  {
    name: "release-suspended",
    phase: "disturbance",
    apply({ release, namespace, disturbances }) {
      const path = `/apis/helm.toolkit.fluxcd.io/v2/namespaces/${namespace}/helmreleases/shop`;
      if (release !== undefined)
        disturbances.push((cluster) => patchAs(cluster, "flux", path, { spec: { suspend: true } }));
    },
  },
  defineChange("manifests-become-release", { needs: ["manifests-first"], isAlone: true }, (draft) => {
    draft.release = createRelease(draft);
  }),
  defineChange("forget-chart-version", { weight: 4 }, (draft) => {
    draft.chart.version = "1.0.0";
    merge(findObject(draft, "Deployment"), { spec: { minReadySeconds: 10 } });
  }),
  changeRelease("rename-release", 2, { releaseName: "store" }, { releaseName: "shop" }),
  defineChange("move-release", { weight: 2 }, ({ release, id, namespace }, random) =>
    merge(release, { spec: random.pick([{ storageNamespace: `${id}-flux` }, { targetNamespace: namespace }]) }),
  ),
  changeRelease(
    "post-render",
    2,
    { postRenderers: [{ kustomize: { patches: [replicasPatch] } }] },
    { commonMetadata: { labels: { team: "checkout" } } },
  ),
  changeRelease(
    "set-release-option",
    2,
    { suspend: true },
    { maxHistory: 3 },
    { upgrade: { serverSideApply: "enabled" } },
  ),
  defineChange("release-becomes-manifests", { isAlone: true }, (draft) => {
    draft.release = undefined;
  }),
];
