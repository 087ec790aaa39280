/** Commits to a platform's HelmRelease and its chart, written apart from the generator's kinds of change. */
import type { Step } from "../generate/draft.ts";
import { append, deleteLive, move, patchLive, remove, replace, toSteps } from "./edits.ts";
import { claimSpec, overlayHeader, printKustomization, printObject, printRelease, withRelease } from "./repository.ts";

const overlay = "apps/prod/kustomization.yaml";
const release = "apps/prod/release.yaml";
const values = "apps/prod/values.yaml";
const templates = "charts/shop/templates";
const settings = "clusters/prod/settings.yaml";
const liveDeployment = "/apis/apps/v1/namespaces/@id-shop/deployments/shop";
const liveRelease = "/apis/helm.toolkit.fluxcd.io/v2/namespaces/@id-shop/helmreleases/shop";

const bump = replace(release, "tag: v1", "tag: v2");
const raiseVersion = replace("charts/shop/Chart.yaml", "1.0.0", "1.1.0");
const setOption = (option: string) => replace(release, "  interval: 10h\n", `  interval: 10h\n  ${option}\n`);
const addFile = (name: string, text: string) => [append(`apps/prod/${name}`, text), append(overlay, `  - ${name}\n`)];
const addSource = (reference: string) => replace(release, "  values:\n", `    - {${reference}}\n  values:\n`);
const postRender = (operation: string) =>
  setOption(`postRenderers: [{kustomize: {patches: [{target: {kind: Deployment}, patch: "- ${operation}"}]}}]`);
const applyClientSide = replace(release, "install: {", "install: {serverSideApply: false, ");
const generateValues = [
  remove(values),
  replace(
    overlay,
    "  - values.yaml\n",
    "configMapGenerator:\n  - {name: shop-values, files: [values.yaml]}\nconfigurations: [names.yaml]\n",
  ),
  append(values, "persistence: true\nreplicas: 2\n"),
  append(
    "apps/prod/names.yaml",
    "nameReference:\n  - kind: ConfigMap\n    version: v1\n    fieldSpecs: [{path: spec/valuesFrom/name, kind: HelmRelease}]\n",
  ),
];
const cache = printObject("v1", "PersistentVolumeClaim", "name: cache", claimSpec);

export const platformReleaseSteps: readonly Step[] = toSteps(withRelease, {
  "values-patch-in-overlay": {
    edits: [
      append(
        overlay,
        'patches:\n  - patch: "{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: shop}, spec: {values: {replicas: 4}}}"\n',
      ),
    ],
  },
  "generated-values-edited": { earlier: generateValues, edits: [replace(values, "replicas: 2", "replicas: 5")] },
  "values-map-drops-claim": { edits: [replace(values, "persistence: true", "persistance: true")] },
  "values-map-unchanged": {
    drift: deleteLive("/api/v1/namespaces/@id-shop/configmaps/shop"),
    edits: [append("README.md", "Shop\n")],
  },
  "values-key-renamed": { edits: [replace(values, "values.yaml:", "values.yml:")] },
  "values-map-removed": { edits: [remove(values), replace(overlay, "  - values.yaml\n", "")] },
  "optional-values-removed": {
    earlier: [replace(release, "shop-values}", "shop-values, optional: true}")],
    edits: [remove(values), replace(overlay, "  - values.yaml\n", "")],
  },
  "values-move-inline": {
    edits: [replace(values, "    persistence: true\n", ""), append(release, "    persistence: true\n")],
  },
  "value-by-target-path": {
    edits: [
      ...addFile("log.yaml", printObject("v1", "ConfigMap", "name: log", "data: {level: debug}")),
      addSource("kind: ConfigMap, name: log, valuesKey: level, targetPath: settings.log"),
    ],
  },
  "variable-reaches-values": { edits: [replace(settings, "example.test", "example.org")] },
  "required-value-removed": { edits: [replace(release, "    host: shop.%{domain}\n", "")] },
  "default-set-to-null": { edits: [append(release, "    settings: {cache: null}\n")] },
  "number-in-settings": { edits: [append(release, "    settings: {workers: 4}\n")] },
  "schema-added": {
    edits: [
      raiseVersion,
      append(
        "charts/shop/values.schema.json",
        '{"type": "object", "properties": {"replicas": {"type": "integer", "minimum": 3}}}',
      ),
    ],
  },
  "full-name-overridden": { edits: [append(release, "    fullnameOverride: store\n")] },
  "post-renderer-adds-selector": {
    edits: [postRender("{op: add, path: /spec/template/spec/nodeSelector, value: {pool: web}}")],
  },
  "post-renderer-misses-path": { edits: [postRender("{op: replace, path: /spec/strategy/type, value: Recreate}")] },
  "release-name-set": { edits: [setOption("releaseName: store")] },
  "object-renamed-release-kept": {
    edits: [replace(release, "name: shop\n", "name: store\n"), setOption("releaseName: shop")],
  },
  "release-gets-own-unit": {
    edits: [
      move("apps/prod/", "apps/shop/"),
      append(overlay, `${overlayHeader}resources: []\n`),
      append(
        "clusters/prod/shop.yaml",
        printKustomization(
          "shop",
          "apps/shop",
          "  dependsOn: [{name: apps}]\n  postBuild: {substitute: {domain: example.test}}\n",
        ),
      ),
    ],
  },
  "second-release-collides": {
    edits: addFile("copy.yaml", printRelease("copy", "  values: {tag: v3, host: copy, fullnameOverride: shop}\n")),
  },
  "claim-moves-into-chart": {
    earlier: addFile("cache.yaml", cache),
    edits: [
      raiseVersion,
      move("apps/prod/cache.yaml", `${templates}/cache.yaml`),
      replace(overlay, "  - cache.yaml\n", ""),
    ],
  },
  "claim-moves-out-of-chart": {
    earlier: [append(`${templates}/cache.yaml`, cache)],
    edits: [raiseVersion, remove(`${templates}/cache.yaml`), ...addFile("cache.yaml", cache)],
  },
  "keep-added-too-late": {
    edits: [
      raiseVersion,
      replace(`${templates}/claim.yaml`, "metadata:\n", "metadata:\n  annotations: {helm.sh/resource-policy: keep}\n"),
      replace(values, "true", "false"),
    ],
  },
  "drift-detection-turned-on": {
    drift: patchLive("kubectl-scale", liveDeployment, { spec: { replicas: 7 } }),
    edits: [setOption("driftDetection: {mode: enabled}")],
  },
  "scaled-then-upgraded": {
    drift: patchLive("kubectl-scale", liveDeployment, { spec: { replicas: 7 } }),
    edits: [bump],
  },
  "release-suspended-by-hand": {
    drift: patchLive("flux", liveRelease, { spec: { suspend: true } }),
    edits: [bump, replace(values, "true", "false")],
  },
  "values-set-by-dashboard": {
    drift: patchLive("dashboard", liveRelease, { spec: { values: { replicas: 6 } } }),
    edits: [bump],
  },
  "client-side-key-removed": {
    earlier: [applyClientSide, append(release, "    settings: {extra: one}\n")],
    drift: patchLive("kubectl-edit", "/api/v1/namespaces/@id-shop/configmaps/shop", { data: { extra: "two" } }),
    edits: [replace(release, "    settings: {extra: one}\n", "")],
  },
  "client-side-forced": {
    earlier: [applyClientSide],
    edits: [replace(release, "upgrade: {", "upgrade: {force: true, "), bump],
  },
  "template-edit-beside-restart": {
    drift: patchLive("kubectl-rollout", liveDeployment, {
      spec: { template: { metadata: { annotations: { "kubectl.kubernetes.io/restartedAt": "now" } } } },
    }),
    edits: [
      replace(`${templates}/deployment.yaml`, "name: HOST", "name: HOSTNAME"),
      append(release, "    settings: {log: debug}\n"),
    ],
  },
});
