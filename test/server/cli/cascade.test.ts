/** Deleting a deployer's object also deletes what it deployed. */
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { parseJson } from "../../../shared/fieldpath/json.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";

interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string };
}

const create = (apiVersion: string, kind: string, name: string, metadata: object = {}, rest: object = {}) => ({
  apiVersion,
  kind,
  metadata: { name, namespace: "shop", ...metadata },
  ...rest,
});
const trackedBy = (name: string) => ({
  labels: { "kustomize.toolkit.fluxcd.io/name": name, "kustomize.toolkit.fluxcd.io/namespace": "shop" },
});
const listInventory = (objects: readonly Manifest[]) => ({
  inventory: {
    entries: objects.map(({ apiVersion, kind, metadata }) => {
      const [v, group = ""] = apiVersion.split("/").reverse();
      return { id: `shop_${metadata.name}_${group}_${kind}`, v };
    }),
  },
});
const kustomization = (name: string, parent: string, objects: readonly Manifest[], spec: object = {}) =>
  create("kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, trackedBy(parent), {
    spec: { path: `./${name}`, prune: true, ...spec },
    status: listInventory(objects),
  });
const web = create("v1", "ConfigMap", "web", trackedBy("root"));

/** Plans the Kustomization `root`, whose files no longer have `removed`. */
async function check(removed: Manifest, others: readonly Manifest[], files: Record<string, string> = {}) {
  const root = kustomization("root", "root", [web, removed]);
  const { root: cwd } = folderWith({
    "flux.yaml": `apiVersion: ${root.apiVersion}\nkind: Kustomization\nmetadata: {name: root, namespace: shop}\nspec: {path: ./root, prune: true}\n`,
    "root/web.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web, namespace: shop}\n",
    ...files,
  });
  const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false } as const;
  const cluster = Object.fromEntries(
    [root, web, removed, ...others].map((one) => [
      one.metadata.name,
      { state: "live", object: parseJson(JSON.stringify(one)).value, source, readAt: 0 } as const,
    ]),
  );
  const { units, findings }: JsonReport = JSON.parse((await cli("check -f root -R -o json", { cwd, cluster })).stdout);
  return {
    deleted: units.flatMap(({ objects }) =>
      objects.flatMap(({ action, object }) => (action === "delete" ? object.name : [])),
    ),
    gaps: units.flatMap(({ notChecked }) =>
      notChecked.map(({ reason }) => reason).filter((reason) => reason.startsWith("deletions")),
    ),
    messages: findings.filter(({ code }) => code === "removes-object").map(({ message }) => message),
  };
}

test("follows Kustomizations through several levels, and warns of data only", async () => {
  const data = create("v1", "PersistentVolumeClaim", "data", trackedBy("inner"));
  const inner = kustomization("inner", "apps", [data]);
  const members = [
    inner,
    create("v1", "ConfigMap", "settings", trackedBy("apps")),
    create("v1", "ConfigMap", "moved", trackedBy("other")),
    create("v1", "ConfigMap", "kept", {
      ...trackedBy("apps"),
      annotations: { "kustomize.toolkit.fluxcd.io/prune": "disabled" },
    }),
  ];
  const { deleted, gaps, messages } = await check(kustomization("apps", "root", members), [...members, data]);
  expect([deleted, gaps]).toEqual([["data", "apps", "inner", "settings"], []]);
  expect(messages).toEqual([
    expect.stringMatching(/^Data loss: .*PersistentVolumeClaim shop\/data.*: it goes with Kustomization shop\/inner/),
    expect.stringContaining("Kustomization shop/apps with what it deployed"),
  ]);
});

const settings = create("v1", "ConfigMap", "settings", trackedBy("apps"));

test.each([
  [{ prune: false }, ["apps"]],
  [{ suspend: true }, ["apps"]],
  [{ deletionPolicy: "Orphan" }, ["apps"]],
  [{ prune: false, deletionPolicy: "Delete" }, ["apps", "settings"]],
])("a deleted Kustomization takes its objects along as its spec says: %j", async (spec, deleted) => {
  expect(await check(kustomization("apps", "root", [settings], spec), [settings])).toMatchObject({ deleted, gaps: [] });
});

test("an object that moves into the pruning unit stays", async () => {
  const files = {
    "root/settings.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings, namespace: shop}\n",
  };
  expect((await check(kustomization("apps", "root", [settings]), [settings], files)).deleted).toEqual(["apps"]);
});

test("a HelmRelease is uninstalled", async () => {
  const annotations = { "meta.helm.sh/release-name": "db", "meta.helm.sh/release-namespace": "shop" };
  const keptBy = (manager: string) => ({
    annotations: { ...annotations, "helm.sh/resource-policy": "keep" },
    managedFields: [
      {
        manager,
        operation: "Update",
        apiVersion: "v1",
        fieldsType: "FieldsV1",
        fieldsV1: { "f:metadata": { "f:annotations": { "f:helm.sh/resource-policy": {} } } },
      },
    ],
  });
  const members = [
    create("v1", "Service", "service", { annotations }),
    create("v1", "Secret", "kept", keptBy("helm-controller")),
    create("apiextensions.k8s.io/v1", "CustomResourceDefinition", "crd"),
  ];
  const release = (rest: object) => create("helm.toolkit.fluxcd.io/v2", "HelmRelease", "db", trackedBy("root"), rest);
  expect(await check(release({ status: listInventory(members) }), members)).toMatchObject({
    deleted: ["db", "service"],
    gaps: [],
  });
  expect(await check(release({}), members)).toMatchObject({
    deleted: ["db"],
    gaps: [expect.stringContaining("HelmRelease shop/db")],
  });
  expect(await check(release({ spec: { suspend: true } }), members)).toMatchObject({ deleted: ["db"], gaps: [] });

  const checkClaim = (metadata: object) => {
    const claims = [create("v1", "PersistentVolumeClaim", "data", metadata)];
    return check(release({ status: listInventory(claims) }), claims);
  };
  const annotatedInCluster = await checkClaim(keptBy("kubectl-annotate"));
  expect(annotatedInCluster.deleted).toEqual(["data", "db"]);
  expect(annotatedInCluster.messages[0]).toMatch(/^Data loss: .*suspend: true/);
  expect((await checkClaim({ ...keptBy(""), managedFields: undefined })).gaps).toHaveLength(1);
});

test.each([
  [["resources-finalizer.argocd.argoproj.io/background"], "in-cluster", ["app", "service"], 0],
  [["resources-finalizer.argocd.argoproj.io"], "remote", ["app"], 1],
  [[], "in-cluster", ["app"], 0],
])(
  "a deleted Application's finalizers and destination decide what goes with it: %j for %s",
  async (finalizers, name, deleted, gapCount) => {
    const members = [
      create("v1", "Service", "service"),
      create("v1", "Secret", "kept", { annotations: { "argocd.argoproj.io/sync-options": "Delete=false" } }),
    ];
    const resources = members.map(({ kind, metadata }) => ({
      version: "v1",
      kind,
      namespace: "shop",
      name: metadata.name,
    }));
    const rest = { spec: { destination: { name } }, status: { resources } };
    const found = await check(
      create("argoproj.io/v1alpha1", "Application", "app", { ...trackedBy("root"), finalizers }, rest),
      members,
    );
    expect([found.deleted, found.gaps.length]).toEqual([deleted, gapCount]);
  },
);

const argoFinalizers = ["resources-finalizer.argocd.argoproj.io"];
const ownedBy = (name: string) => ({ ownerReferences: [{ kind: "ApplicationSet", name }] });
const generatedObjects = [
  create(
    "argoproj.io/v1alpha1",
    "Application",
    "app",
    { ...ownedBy("set"), finalizers: argoFinalizers },
    {
      spec: { destination: { name: "in-cluster" } },
      status: { resources: [{ version: "v1", kind: "PersistentVolumeClaim", namespace: "shop", name: "data" }] },
    },
  ),
  create("argoproj.io/v1alpha1", "Application", "moved", ownedBy("other")),
  create("v1", "PersistentVolumeClaim", "data"),
];
const setStatus = { resources: [{ name: "app" }, { name: "moved" }] };
const createSet = (rest: object, finalizers: readonly string[] = []) =>
  create(
    "argoproj.io/v1alpha1",
    "ApplicationSet",
    "set",
    { ...trackedBy("root"), finalizers },
    { status: setStatus, ...rest },
  );
const keepingSpec = { spec: { syncPolicy: { applicationsSync: "create-update" } } };

test.each([
  ["takes its Applications and their resources along", createSet({}), ["data", "set", "app"], 0],
  ["is garbage-collected despite its policy", createSet(keepingSpec), ["data", "set", "app"], 0],
  ["keeps them with its policy and the finalizer", createSet(keepingSpec, argoFinalizers), ["set"], 0],
  ["is a gap without a status", createSet({ status: {} }), ["set"], 1],
  ["is a gap if its status lists only some", createSet({ status: { ...setStatus, resourcesCount: 3 } }), ["set"], 1],
])("a deleted ApplicationSet %s", async (_, set, deleted, gapCount) => {
  const result = await check(set, generatedObjects);
  expect([result.deleted, result.gaps.length]).toEqual([deleted, gapCount]);
});

test("an Application that replaces its ApplicationSet in the files keeps its owner reference, and goes", async () => {
  const files = {
    "root/app.yaml": "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: app, namespace: shop}\n",
  };
  expect((await check(createSet({}), generatedObjects, files)).deleted).toEqual(["data", "set", "app"]);
});

test.each([
  [1, 0],
  [2, 1],
])(
  "one saved Application of a deleted ApplicationSet that counts %i leaves %i gaps",
  async (resourcesCount, gapCount) => {
    const set = createSet({ status: { resourcesCount } });
    const root = kustomization("root", "root", [web, set]);
    const managedFields = [
      { manager: "kustomize-controller", operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1: {} },
    ];
    const savedWeb = create("v1", "ConfigMap", "web", { ...trackedBy("root"), managedFields });
    const { root: cwd } = folderWith({
      "flux.yaml": `apiVersion: ${root.apiVersion}\nkind: Kustomization\nmetadata: {name: root, namespace: shop}\nspec: {path: ./root, prune: true}\n`,
      "root/web.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web, namespace: shop}\n",
      "live.txt": [
        "# saved",
        ...[root, savedWeb, set, ...generatedObjects].map((object) => JSON.stringify(object)),
      ].join("\n---\n"),
    });
    const { units }: JsonReport = JSON.parse((await cli("check -f flux.yaml --live live.txt -o json", { cwd })).stdout);
    expect(units.flatMap(({ objects }) => objects.map(({ action, object }) => `${action} ${object.name}`))).toContain(
      "delete app",
    );
    expect(
      units.flatMap(({ notChecked }) => notChecked).filter(({ reason }) => reason.includes("go with ApplicationSet")),
    ).toHaveLength(gapCount);
  },
);

test("names the data below an Application that may stay with its parent", async () => {
  const finalizers = ["resources-finalizer.argocd.argoproj.io"];
  const application = (name: string, member: Manifest, metadata: object, spec: object = {}) => {
    const [version, group] = member.apiVersion.split("/").reverse();
    const resources = [{ group, version, kind: member.kind, namespace: "shop", name: member.metadata.name }];
    const rest = { spec: { destination: { name: "in-cluster" }, ...spec }, status: { resources } };
    return create("argoproj.io/v1alpha1", "Application", name, { ...metadata, finalizers }, rest);
  };
  const data = create("v1", "PersistentVolumeClaim", "data");
  const inner = application("inner", data, {});
  // Only Argo CD 3.4 and later honor this option on an Application.
  const outer = application("outer", inner, trackedBy("root"), { syncPolicy: { syncOptions: ["Delete=false"] } });
  const { deleted, messages } = await check(outer, [inner, data]);
  expect(deleted).toEqual(["outer"]);
  expect(messages).toContainEqual(expect.stringMatching(/^Data loss: .*may delete PersistentVolumeClaim shop\/data/));
});
