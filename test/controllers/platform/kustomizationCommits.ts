/** Commits to a platform's Kustomizations, written apart from the generator's kinds of change. */
import type { Step } from "../generate/draft.ts";
import { append, deleteLive, move, patchLive, remove, replace, toSteps } from "./edits.ts";
import { claimSpec, overlayHeader, printKustomization, printObject, withOverlays } from "./repository.ts";

const apps = "clusters/prod/apps.yaml";
const settings = "clusters/prod/settings.yaml";
const infrastructure = "clusters/prod/infrastructure.yaml";
const overlay = "apps/prod/kustomization.yaml";
const shop = "apps/base/shop/kustomization.yaml";
const deployment = "apps/base/shop/deployment.yaml";
const claim = "apps/base/shop/claim.yaml";
const definition = "infrastructure/controllers/issuers.yaml";
const namespaces = "infrastructure/controllers/namespaces.yaml";
const issuer = "infrastructure/configs/issuer.yaml";
const liveDeployment = "/apis/apps/v1/namespaces/@id-shop/deployments/shop";
const liveApps = "/apis/kustomize.toolkit.fluxcd.io/v1/namespaces/@id-flux/kustomizations/apps";
const liveSettings = "/api/v1/namespaces/@id-flux/configmaps/cluster-settings";

const bump = replace(overlay, '"1.0"', '"1.1"');
const addFile = (name: string, text: string) => [
  append(`apps/prod/${name}`, text),
  replace(overlay, "resources:\n", `resources:\n  - ${name}\n`),
];
const addVariable = (name: string, value: string) =>
  append(deployment, `            - name: ${name}\n              value: ${value}\n`);
const addSource = (reference: string) => append(apps, `      - {${reference}}\n`);
const selectByTeam = append(overlay, "labels:\n  - {pairs: {team: shop}, includeSelectors: true}\n");
const addJob = (annotations: string) =>
  addFile(
    "job.yaml",
    printObject(
      "batch/v1",
      "Job",
      `name: migrate, annotations: {${annotations}}`,
      "spec: {template: {spec: {restartPolicy: Never, containers: [{name: migrate, image: shop}]}}}",
    ),
  );
const splitDatabase = [
  replace(overlay, "  - ../base/db\n", ""),
  append(
    "clusters/prod/db.yaml",
    printKustomization("db", "apps/base/db", "  targetNamespace: @id-shop\n  dependsOn: [{name: configs}]\n"),
  ),
];
const variablesGenerator =
  "configMapGenerator:\n  - {name: claims, envs: [claims.env], options: {disableNameSuffixHash: true}}\n";
const autoscaling = `apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [autoscaler.yaml]
patches:
  - target: {kind: Deployment}
    patch: "- {op: remove, path: /spec/replicas}"
`;
const autoscaler = printObject(
  "autoscaling/v2",
  "HorizontalPodAutoscaler",
  "name: shop",
  "spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}, maxReplicas: 9}",
);

export const platformKustomizationSteps: readonly Step[] = toSteps(withOverlays, {
  "tag-and-variable": { edits: [bump, replace(settings, '"3"', '"4"')] },
  "variable-renamed-in-settings": { edits: [replace(settings, "domain:", "cluster_domain:")] },
  "variable-falls-to-default": { edits: [replace(settings, '  replicas: "3"\n', "")] },
  "number-in-env-variable": { edits: [append(settings, '  port: "5432"\n'), addVariable("PORT", '"%{port}"')] },
  "script-with-shell-variable": {
    edits: addFile(
      "script.yaml",
      printObject("v1", "ConfigMap", "name: script", "data:\n  run.sh: |\n    cd %{HOME}\n    ls"),
    ),
  },
  "variable-in-upper-case": { edits: [addVariable("LEVEL", "%{tier^^}")] },
  "optional-secret-missing": { edits: [addSource("kind: Secret, name: overrides, optional: true"), bump] },
  "required-settings-missing": { edits: [addSource("kind: ConfigMap, name: team-settings"), bump] },
  "settings-renamed": {
    edits: [replace(settings, "cluster-settings", "settings"), replace(apps, "cluster-settings", "settings"), bump],
  },
  "settings-move-to-dependency": { edits: [move(settings, "infrastructure/configs/settings.yaml"), bump] },
  "variable-only-in-cluster": {
    drift: patchLive("Terraform", liveSettings, { data: { region: "north" } }),
    edits: [addVariable("REGION", "%{region}")],
  },
  "variable-names-claim": {
    earlier: [replace(claim, "{name: uploads}", "\n  name: uploads-%{tier}")],
    edits: [replace(settings, "gold", "silver")],
  },
  "built-variable-names-claim": {
    earlier: [
      append(
        "variables/kustomization.yaml",
        `${overlayHeader}namespace: @id-flux\nresources: [notes.yaml]\n${variablesGenerator}`,
      ),
      append("variables/notes.yaml", printObject("v1", "ConfigMap", "name: notes")),
      append("variables/claims.env", "claim=uploads\n"),
      append(infrastructure, printKustomization("variables", "variables")),
      replace(apps, "[{name: configs}]", "[{name: configs}, {name: variables}]"),
      addSource("kind: ConfigMap, name: claims"),
      replace(claim, "{name: uploads}", "\n  name: %{claim}"),
    ],
    edits: [replace("variables/claims.env", "uploads", "files")],
  },
  "transformer-file-names-claim": {
    earlier: [
      append(shop, "transformers: [naming.yaml]\n"),
      append(
        "apps/base/shop/naming.yaml",
        printObject(
          "builtin",
          "PatchTransformer",
          "name: naming",
          "path: name.json\ntarget: {kind: PersistentVolumeClaim}",
        ),
      ),
      append("apps/base/shop/name.json", '[{"op": "replace", "path": "/metadata/name", "value": "orders"}]\n'),
    ],
    edits: [replace("apps/base/shop/name.json", "orders", "sales")],
  },
  "variable-with-dash": { edits: [append(settings, "  log-level: debug\n")] },
  "autoscaling-component": {
    edits: [
      append("apps/components/autoscaling/kustomization.yaml", autoscaling),
      append("apps/components/autoscaling/autoscaler.yaml", autoscaler),
      append(apps, "  components: [../components/autoscaling]\n"),
    ],
  },
  "component-misspelt": { edits: [append(apps, "  components: [../components/autoscale]\n")] },
  "node-selector-in-spec": {
    edits: [
      append(
        apps,
        '  patches:\n    - target: {kind: Deployment}\n      patch: "- {op: add, path: /spec/template/spec/nodeSelector, value: {pool: web}}"\n',
      ),
    ],
  },
  "patch-of-missing-path": {
    edits: [
      append(
        apps,
        '  patches:\n    - target: {kind: Deployment}\n      patch: "- {op: add, path: /spec/template/spec/tolerations/-, value: {key: web}}"\n',
      ),
    ],
  },
  "patch-deletes-claim": {
    edits: [
      append(
        overlay,
        'patches:\n  - patch: "{$patch: delete, apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: backups}}"\n',
      ),
    ],
  },
  "root-patches-children": {
    edits: [
      append(
        "clusters/prod/kustomization.yaml",
        `${overlayHeader}resources: [flux-system/gotk-sync.yaml, settings.yaml, infrastructure.yaml, apps.yaml]
patches:
  - target: {kind: Kustomization, name: apps}
    patch: "- {op: add, path: /spec/commonMetadata, value: {labels: {env: prod}}}"
`,
      ),
    ],
  },
  "root-list-forgets-apps": {
    edits: [
      append(
        "clusters/prod/kustomization.yaml",
        `${overlayHeader}resources: [flux-system/gotk-sync.yaml, settings.yaml, infrastructure.yaml]\n`,
      ),
    ],
  },
  "values-file-in-root": { edits: [append("clusters/prod/notes.yaml", "owner: platform\n"), bump] },
  "labels-reach-selectors": { edits: [selectByTeam] },
  "labels-with-force": { edits: [selectByTeam, append(apps, "  force: true\n")] },
  "force-and-other-class": { earlier: [append(apps, "  force: true\n")], edits: [replace(claim, "fast", "slow")] },
  "target-namespace-changes": {
    edits: [
      append(namespaces, printObject("v1", "Namespace", "name: @id-store")),
      append(apps, "  targetNamespace: @id-store\n"),
    ],
  },
  "target-namespace-missing": { edits: [append(apps, "  targetNamespace: @id-store\n")] },
  "name-suffix-in-spec": { edits: [append(apps, "  nameSuffix: -prod\n")] },
  "forced-job-gets-tag": { earlier: addJob("kustomize.toolkit.fluxcd.io/force: enabled"), edits: [bump] },
  "job-gets-tag": { earlier: addJob(""), edits: [bump] },
  "protected-claim-removed": {
    earlier: [replace(claim, "uploads}", "uploads, annotations: {kustomize.toolkit.fluxcd.io/prune: disabled}}")],
    edits: [remove(claim), replace(shop, "  - claim.yaml\n", "")],
  },
  "claim-protected-by-hand": {
    drift: patchLive("kubectl-annotate", "/api/v1/namespaces/@id-shop/persistentvolumeclaims/uploads", {
      metadata: { annotations: { "kustomize.toolkit.fluxcd.io/prune": "disabled" } },
    }),
    edits: [remove(claim), replace(shop, "  - claim.yaml\n", "")],
  },
  "database-split-off": { edits: splitDatabase },
  "database-split-without-prune": { earlier: [replace(apps, "prune: true", "prune: false")], edits: splitDatabase },
  "apps-renamed": { edits: [replace(apps, "name: apps", "name: workloads")] },
  "orphaning-apps-renamed": {
    earlier: [append(apps, "  deletionPolicy: Orphan\n")],
    edits: [replace(apps, "name: apps", "name: workloads")],
  },
  "dependency-renamed": { edits: [replace(infrastructure, "name: configs", "name: policies"), bump] },
  "overlay-folder-renamed": {
    edits: [bump, move("apps/prod/", "apps/production/"), replace(apps, "apps/prod", "apps/production")],
  },
  "namespace-moves-to-apps": {
    edits: [
      replace(namespaces, printObject("v1", "Namespace", "name: @id-shop"), ""),
      ...addFile("namespace.yaml", printObject("v1", "Namespace", "name: @id-shop")),
    ],
  },
  "resumed-with-edits": {
    drift: patchLive("flux", liveApps, { spec: { suspend: true } }),
    edits: [append(apps, "  suspend: false\n"), bump],
  },
  "suspended-by-hand": {
    drift: patchLive("flux", liveApps, { spec: { suspend: true } }),
    edits: [bump, remove(claim), replace(shop, "  - claim.yaml\n", "")],
  },
  "chain-stops-at-issuer": { edits: [replace(issuer, "http", "tls"), bump] },
  "definition-and-use": {
    edits: [
      append(definition, "                email: {type: string}\n"),
      append(issuer, "  email: ops@example.test\n"),
    ],
  },
  "definition-narrows": {
    edits: [replace(definition, "[http, dns]", "[dns]"), replace(issuer, "solver: http", "solver: dns")],
  },
  "definition-removed": { edits: [remove(definition), bump] },
  "role-changes": { edits: [replace("infrastructure/configs/access.yaml", "name: view", "name: edit"), bump] },
  "hotfix-by-kubectl": {
    drift: patchLive(
      "kubectl-set",
      liveDeployment,
      { spec: { template: { spec: { containers: [{ name: "shop", env: [{ name: "DEBUG", value: "1" }] }] } } } },
      "strategic-merge",
    ),
    edits: [replace(shop, "LOG=info", "LOG=debug")],
  },
  "deleted-and-edited": { drift: deleteLive(liveDeployment), edits: [bump] },
  "reconcile-disabled-by-hand": {
    drift: patchLive("kubectl-annotate", liveDeployment, {
      metadata: { annotations: { "kustomize.toolkit.fluxcd.io/reconcile": "disabled" } },
    }),
    edits: [bump, replace(shop, "LOG=info", "LOG=debug")],
  },
  "database-volume-grows": { edits: [replace("apps/base/db/db.yaml", "1Gi", "5Gi"), bump] },
  "strategy-becomes-recreate": {
    edits: [replace(deployment, "  selector:", "  strategy: {type: Recreate}\n  selector:")],
  },
  "new-unit-without-namespace": {
    edits: [
      append("apps/reports/claim.yaml", printObject("v1", "PersistentVolumeClaim", "name: reports", claimSpec)),
      append("apps/reports/kustomization.yaml", `${overlayHeader}resources: [claim.yaml]\n`),
      append(apps, printKustomization("reports", "apps/reports", "  dependsOn: [{name: apps}]\n")),
    ],
  },
});
