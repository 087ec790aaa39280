/** How the repository declares its Applications, and commits that rename, move or remove them. */
import { merge } from "../../manifest.ts";
import { createApplicationSpec, toRepositoryUrl } from "../../tools/argoRepository.ts";
import { type Draft, defineChange, defineSetup, type Step, takeObject } from "../draft.ts";
import { createClaim, createConfigMap, createManifest } from "../objects.ts";
import { printYaml } from "../print.ts";
import { editSpec, setSyncOption } from "./edits.ts";

export const layoutSetups: readonly Step[] = [
  defineSetup("application", 100, (draft) => {
    for (const [unit, name] of [
      [draft.units.apps, "shop"],
      [draft.units.extras, "extras"],
    ] as const) {
      Object.assign(unit, { name, path: `apps/${name}` });
      merge(unit.spec, createApplicationSpec(draft.id, draft.namespace));
      merge(unit.spec, { syncPolicy: { syncOptions: ["CreateNamespace=true"] } });
    }
  }),
  defineSetup("kustomize", 35, ({ argo }) => {
    argo.sourceType = "kustomize";
  }),
  defineSetup("chart", 25, ({ argo }, random) => {
    argo.sourceType = "helm";
    argo.valuesIn = random.pick(["valuesObject", "valuesObject", "values", "valueFiles", "ref"] as const);
  }),
  defineSetup("app-of-apps", 20, ({ argo }) => {
    argo.root = {};
  }),
  defineSetup(
    "root-server-side",
    4,
    ({ argo }) => merge(argo.root, { spec: { syncPolicy: { syncOptions: ["ServerSideApply=true"] } } }),
    ["app-of-apps"],
  ),
  defineSetup("application-set", 8, ({ argo }, random) => {
    argo.set = { generator: random.pick(["list", "directories"] as const), spec: {} };
  }),
  defineSetup(
    "set-preserves-resources",
    1,
    ({ argo }) => merge(argo.set?.spec, { syncPolicy: { preserveResourcesOnDeletion: true } }),
    ["application-set"],
  ),
  defineSetup("extras", 6, ({ units }) => {
    units.extras.isAbsent = false;
  }),
  defineSetup("finalizer", 50, ({ argo }) =>
    merge(argo.metadata, { finalizers: ["resources-finalizer.argocd.argoproj.io"] }),
  ),
  defineSetup("destination-by-name", 10, (draft) =>
    editSpec(draft, { destination: { server: null, name: "in-cluster" } }),
  ),
  defineSetup("head-revision", 30, (draft) => editSpec(draft, { source: { targetRevision: "HEAD" } })),
  defineSetup("second-namespace", 3, ({ id, objects, disturbances }) => {
    const namespace = `${id}-archive`;
    objects.push(createManifest("v1", "Namespace", namespace));
    disturbances.push((cluster) =>
      cluster.create({ ...createClaim("old", "1Gi"), metadata: { name: "old", namespace } }, "kubectl-create"),
    );
  }),
  defineSetup("generated-config", 20, ({ units }) => {
    units.apps.kustomization.configMapGenerator = [{ name: "flags", literals: ["beta=off"] }];
  }),
];

function changeSet(name: string, patch: (draft: Draft) => Parameters<typeof merge>[1]): Step {
  return defineChange(name, { needs: ["application-set"], isAlone: true }, (draft) =>
    merge(draft.argo.set?.spec, patch(draft)),
  );
}

const listOf = (...elements: readonly object[]): object => ({ list: { elements } });
const toTemplate = ({ id }: Draft, name: string, path: string): object => ({
  metadata: { name: `${id}-${name}` },
  spec: { source: { path } },
});
const shop = { name: "shop", folder: "apps/shop" };

const setChanges: readonly Step[] = [
  defineChange("set-adds-application", { needs: ["application-set"] }, ({ units }) => {
    units.extras.isAbsent = false;
  }),
  defineChange(
    "set-drops-application",
    { weight: 2, needs: ["application-set", "extras"], isAlone: true },
    ({ units }) => {
      units.apps.isAbsent = true;
    },
  ),
  changeSet("set-patches-template", () => ({
    templatePatch: printYaml({ spec: { syncPolicy: { automated: { selfHeal: true } } } }),
  })),
  defineChange("set-does-not-update", { needs: ["application-set"], isAlone: true }, (draft, random) => {
    const ignoresPath = { ignoreApplicationDifferences: [{ jsonPointers: ["/spec/source/path"] }] };
    merge(draft.argo.set?.spec, random.pick([ignoresPath, { syncPolicy: { applicationsSync: "create-only" } }]));
    merge(draft.argo.set?.spec, { template: { spec: { source: { path: "empty" } } } });
    draft.argo.files["empty/other.yaml"] = printYaml(createConfigMap("other"));
  }),
  defineChange("set-reads-files", { needs: ["application-set", "claim"], isAlone: true }, (draft, random) => {
    draft.argo.files["settings/shop.yaml"] = printYaml({ name: random.pick(["shop", "store"]), folder: "apps/shop" });
    const git = {
      repoURL: toRepositoryUrl(draft.id),
      revision: "main",
      files: [{ path: random.below(4) > 0 ? "settings/*.yaml" : "setings/*.yaml" }],
    };
    merge(draft.argo.set?.spec, { generators: [{ git }], template: toTemplate(draft, "{{ .name }}", "{{ .folder }}") });
  }),
  changeSet("set-uses-matrix", (draft) => ({
    generators: [{ matrix: { generators: [listOf(shop), listOf({ stage: "prod" })] } }],
    template: toTemplate(draft, "{{ .name }}-{{ .stage }}", "{{ .folder }}"),
  })),
  changeSet("set-names-missing-project", ({ id }) => ({ template: { spec: { project: `${id}-taem` } } })),
  changeSet("set-lacks-key", (draft) => ({
    goTemplateOptions: ["missingkey=error"],
    generators: [listOf(shop)],
    template: toTemplate(draft, '{{ .name }}{{ .suffix | default "" }}', "{{ .folder }}"),
  })),
  changeSet("set-has-number", (draft) => ({
    goTemplate: false,
    generators: [listOf({ ...shop, replicas: 2 })],
    template: toTemplate(draft, "{{name}}", "{{folder}}"),
  })),
  changeSet("set-has-old-syntax", (draft) => ({
    generators: [listOf(shop)],
    template: toTemplate(draft, "{{name}}", "{{folder}}"),
  })),
  changeSet("set-loses-go-template", () => ({ goTemplate: false })),
  changeSet("set-repeats-name", (draft) => ({
    generators: [listOf(shop, { ...shop, folder: "apps/other" })],
    template: toTemplate(draft, "{{ .name }}", "{{ .folder }}"),
  })),
  defineChange("set-merges-on-nested-key", { needs: ["application-set", "extras"], isAlone: true }, (draft) => {
    const git = { repoURL: toRepositoryUrl(draft.id), revision: "main", directories: [{ path: "apps/*" }] };
    merge(draft.argo.set?.spec, {
      generators: [
        {
          merge: {
            mergeKeys: ["path.basename"],
            generators: [{ git }, listOf({ "path.basename": "shop", tier: "front" })],
          },
        },
      ],
      template: toTemplate(draft, "{{ .path.basename }}", "{{ .path.path }}"),
    });
  }),
];

function moveFolder({ units, argo }: Draft): void {
  units.apps.path = argo.set?.generator === "directories" ? "apps/store" : "teams/shop";
}

export const layoutChanges: readonly Step[] = [
  defineChange("edit-readme", { weight: 14, isAlone: true }, ({ argo }) => {
    argo.files["README.md"] = "# Shop\n";
  }),
  defineChange("values-in-child", { weight: 0, needs: ["chart", "app-of-apps"] }, ({ argo }) => {
    argo.valuesIn = "valuesObject";
  }),
  defineChange("move-folder", { weight: 2, isAlone: true }, moveFolder),
  defineChange("move-folder-without-claim", { weight: 3, needs: ["claim"], isAlone: true }, (draft) => {
    moveFolder(draft);
    takeObject(draft, "PersistentVolumeClaim");
  }),
  defineChange("misspell-path", { isAlone: true }, (draft) => {
    if (draft.argo.set) merge(draft.argo.set.spec, { template: { spec: { source: { path: "aps/shop" } } } });
    else editSpec(draft, { source: { path: "aps/shop" } });
  }),
  defineChange("rename-application", { weight: 2, needs: ["app-of-apps"], isAlone: true }, ({ units }) => {
    units.apps.name = "store";
  }),
  defineChange("remove-application", { weight: 2, needs: ["app-of-apps", "extras"], isAlone: true }, ({ units }) => {
    units.apps.isAbsent = true;
  }),
  defineChange(
    "remove-set",
    { needs: ["app-of-apps", "application-set", "claim", "project"], isAlone: true },
    (draft) => {
      delete draft.argo.set;
      draft.units.apps.isAbsent = true;
      draft.units.extras.isAbsent = true;
    },
  ),
  defineChange(
    "leave-set",
    { needs: ["app-of-apps", "application-set", "claim"], isAlone: true },
    ({ argo, units }) => {
      delete argo.set;
      units.apps.name = "store";
    },
  ),
  defineChange("add-application", { needs: ["app-of-apps"] }, ({ units }) => {
    units.extras.isAbsent = false;
  }),
  defineChange("move-claim", { needs: ["claim", "extras"], isAlone: true }, (draft) => {
    draft.units.extras.objects.push(...takeObject(draft, "PersistentVolumeClaim"));
  }),
  defineChange("change-namespace", { weight: 2, isAlone: true }, (draft, random) => {
    editSpec(draft, { destination: { namespace: `${draft.id}-store` } });
    if (random.below(3) === 0) setSyncOption(draft, "CreateNamespace=false");
  }),
  defineChange("empty-folder", { weight: 2, isAlone: true }, (draft) => {
    Object.assign(draft, { objects: [], definitions: [] });
    for (const name of Object.keys(draft.chart.templates)) delete draft.chart.templates[name];
    delete draft.units.apps.kustomization.configMapGenerator;
  }),
  defineChange("remove-namespace", { needs: ["second-namespace"] }, (draft) => void takeObject(draft, "Namespace")),
  defineChange("remove-kind", { needs: ["widget"], isAlone: true }, (draft) => {
    draft.definitions = [];
    takeObject(draft, "Widget");
  }),
  defineChange("use-missing-namespace", {}, ({ id, objects }) => {
    objects.push({ ...createConfigMap("remote"), metadata: { name: "remote", namespace: `${id}-missing` } });
  }),
  defineChange("edit-generated-config", { needs: ["kustomize", "generated-config"] }, ({ units }) => {
    units.apps.kustomization.configMapGenerator = [{ name: "flags", literals: ["beta=on"] }];
  }),
  defineChange("list-missing-file", { needs: ["kustomize"] }, ({ units }) => {
    units.apps.kustomization.resources = ["misspelt.yaml"];
  }),
  defineChange("override-in-application", { weight: 2, needs: ["kustomize"], isAlone: true }, (draft, random) => {
    const kustomize = random.pick([
      { images: ["registry.example.test/web:3.0.0"] },
      { nameSuffix: "-blue" },
      { commonAnnotations: { team: "checkout" } },
    ]);
    if (draft.argo.sourceType === "helm")
      editSpec(draft, { source: { helm: { parameters: [{ name: "tag", value: "3.0.0" }] } } });
    else editSpec(draft, { source: { kustomize } });
  }),
  defineChange("repeat-object", {}, ({ argo, units, chart, objects }) => {
    const text = printYaml(createConfigMap("repeated", { mode: "second" }));
    objects.push(createConfigMap("repeated"));
    if (argo.sourceType === "helm") chart.templates["repeated.yaml"] = text;
    else argo.files[`${units.apps.path}/repeated.yaml`] = text;
  }),
  ...setChanges,
];
