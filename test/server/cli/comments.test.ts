/** The Markdown report as a reviewer reads it. */
import { marked } from "marked";
import { expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { repositoryWith } from "../../support/repository.ts";

interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: object;
  readonly [field: string]: unknown;
}

const labels = (name: string, version: string): object => ({
  "app.kubernetes.io/name": name,
  "app.kubernetes.io/version": version,
  "helm.sh/chart": `shop-${version}`,
});
const configMap = (name: string, version = "1.0.0", data: object = { mode: name }): Manifest => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name, namespace: "shop", labels: labels(name, version) },
  data,
});
const containerDefaults = {
  imagePullPolicy: "Always",
  resources: {},
  terminationMessagePath: "/log",
  terminationMessagePolicy: "File",
};
const podDefaults = {
  dnsPolicy: "Default",
  restartPolicy: "Always",
  schedulerName: "a",
  securityContext: {},
  terminationGracePeriodSeconds: 1,
};
const specDefaults = {
  replicas: 1,
  progressDeadlineSeconds: 600,
  revisionHistoryLimit: 10,
  strategy: { type: "Recreate" },
};
const deployment = (image: string, version = "1.0.0", more: object = {}): Manifest => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web", namespace: "shop", labels: labels("web", version) },
  spec: {
    ...specDefaults,
    ...more,
    selector: { matchLabels: { app: "web" } },
    template: {
      metadata: { labels: { app: "web" } },
      spec: { ...podDefaults, containers: [{ name: "web", image, ...containerDefaults }] },
    },
  },
});

/** The object as `kubectl apply` leaves it. */
function toLive(object: Manifest): object {
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify(object) };
  const fieldsV1 = { "f:metadata": { "f:annotations": { "f:kubectl.kubernetes.io/last-applied-configuration": {} } } };
  const entry = {
    manager: "kubectl-client-side-apply",
    operation: "Update",
    apiVersion: object.apiVersion,
    fieldsType: "FieldsV1",
    fieldsV1,
  };
  return { ...object, metadata: { ...object.metadata, annotations, managedFields: [entry] } };
}

const print = (objects: readonly object[]): string =>
  objects.map((object) => `---\n${JSON.stringify(object)}\n`).join("");

async function comment(before: readonly Manifest[], after: readonly Manifest[]): Promise<string> {
  const { root } = folderWith({ "deploy.yaml": print(after), "live.yaml": print(before.map(toLive)) });
  return (await cli("check -f deploy.yaml --live live.yaml --apply-with client-side -o markdown", { cwd: root }))
    .stdout;
}

test("an image bump is one line", async () => {
  expect(
    await comment([deployment("web:1.4"), configMap("a")], [deployment("web:1.5"), configMap("a")]),
  ).toMatchInlineSnapshot(`
    "### Apply plan: 1 to update, 1 unchanged

    #### Images

    - \` web:1.4 → 1.5 \` in \` Deployment shop/web \`

    #### Changes

    The pods of \` Deployment shop/web \` will restart.
    "
  `);
});

test("a chart bump shows its labels once, after what else changes", async () => {
  const chart = (version: string): readonly Manifest[] => [
    ...Array.from({ length: 99 }, (_, index) => configMap(`part-${index}`, version)),
    deployment(`web:${version}`, version),
  ];
  const text = await comment(chart("1.0.0"), chart("1.1.0"));
  expect(text.length).toBeLessThan(4_000);
  expect(text.replace(/^ConfigMap shop\/part-\d+\n/gm, "")).toMatchInlineSnapshot(`
    "### Apply plan: 100 to update

    #### Images

    - \` web:1.0.0 → 1.1.0 \` in \` Deployment shop/web \`

    #### Changes

    The pods of \` Deployment shop/web \` will restart.

    <details open><summary>Update: the same in 100 objects</summary>

    \`\`\`diff
     metadata:
       labels:
    -    app.kubernetes.io/version: 1.0.0
    -    helm.sh/chart: shop-1.0.0
    +    app.kubernetes.io/version: 1.1.0
    +    helm.sh/chart: shop-1.1.0
    \`\`\`

    <details><summary>Which objects</summary>

    \`\`\`
    Deployment shop/web
    \`\`\`

    </details>

    </details>
    "
  `);
});

test("an unusual change comes before a repeated one, and a CRD's schema comes last", async () => {
  const job = (name: string, image: string, policy: string, suspend = false): Manifest => {
    const pod = {
      ...podDefaults,
      restartPolicy: "Never",
      containers: [{ ...containerDefaults, name, image, imagePullPolicy: policy }],
    };
    const spec = { schedule: "@daily", suspend, jobTemplate: { spec: { template: { spec: pod } } } };
    return { apiVersion: "batch/v1", kind: "CronJob", metadata: { name, namespace: "shop" }, spec };
  };
  const crd = (description: string): Manifest => ({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "routes.example.com" },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { kind: "Route", plural: "routes" },
      versions: [
        { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object", description } } },
      ],
    },
  });
  const text = await comment(
    [crd("old"), ...["a", "b", "c"].map((name) => job(name, "jobs:1", "Always"))],
    [crd("new"), ...["a", "b", "c"].map((name) => job(name, "jobs:2", "Never", name === "c"))],
  );
  expect(text.match(/jobs:/g)).toHaveLength(1);
  const titles = text.match(/(?<=<summary>Update: <code>)[^<]*/g) ?? [];
  expect([titles[0], titles.at(-1)]).toEqual(["CronJob shop/c", "CustomResourceDefinition routes.example.com"]);
});

test("changes within a text keep their neighbouring lines", async () => {
  const file = (first: number, last: number): object => ({
    "app.ini": `a=${first}\nb=0\nc=0\nd=0\ne=0\nf=0\ng=${last}\n`,
  });
  expect(await comment([configMap("a", "1", file(1, 1))], [configMap("a", "1", file(2, 3))])).toContain(
    "-    a=1\n+    a=2\n     b=0\n     c=0\n     …\n     e=0\n     f=0\n-    g=1\n+    g=3\n",
  );
});

test("failures and data loss come first, and doubts are folded below the changes", async () => {
  const claim = (storageClassName: string): Manifest => ({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "data", namespace: "shop" },
    spec: { accessModes: ["ReadWriteOnce"], storageClassName, resources: { requests: { storage: "1Gi" } } },
  });
  const unsaved = ["b", "c", "d", "e", "f"].map((name) => configMap(name));
  const text = await comment(
    [claim("slow"), deployment("web:1.4")],
    [claim("fast"), deployment("web:1.5"), ...unsaved],
  );
  expect(text.match(/^#+ .*|(?<=<summary>)\d.*(?=<\/summary>)/gm)).toMatchInlineSnapshot(`
    [
      "### Apply will fail for 1 object; 1 to update, 5 not checked",
      "#### Errors",
      "#### Images",
      "#### Changes",
      "5 not checked",
    ]
  `);
  expect(text).toContain("the same for ` ConfigMap shop/c `, ` ConfigMap shop/d `, ` ConfigMap shop/e ` and 1 more");
  expect(await marked.parse(text)).not.toContain("`");
});

test("only a plan without changes, problems and gaps is marked as empty", async () => {
  expect(await comment([configMap("a")], [configMap("a")])).toBe(
    "### No changes: 1 unchanged\n\n<!-- kubectl-ownership: empty plan -->\n",
  );
  expect(await comment([configMap("a")], [configMap("a"), configMap("unsaved")])).not.toMatch(/empty plan|No changes/);
  const { root, write } = repositoryWith({ "deploy/a.yaml": print([configMap("a")]) });
  write("notes.txt", "hello");
  expect((await cli("check -f deploy --changed-since main -o markdown", { cwd: root, cluster: {} })).stdout).toBe(
    "### Apply plan: nothing deployed is affected\n\n<!-- kubectl-ownership: empty plan -->\n",
  );
});

test.each(["check -o gitlab", "check -o sarif", "diff -o gitlab"])("%s shows the findings in the log", async (line) => {
  const { root } = folderWith({ "a.yaml": print([deployment("web:1", "1", { replicas: "many" })]) });
  const { stdout, stderr } = await cli(`${line} -f a.yaml`, { cwd: root, cluster: {} });
  expect(stderr).toMatch(/^✗ .*replicas must be a number.*a\.yaml:2\n.*will fail: 1 error\.\n$/s);
  expect(JSON.stringify(JSON.parse(stdout))).toContain("replicas must be a number");
});

test("the old name of a renamed object is listed as a deletion", async () => {
  const kustomization = {
    apiVersion: "kustomize.toolkit.fluxcd.io/v1",
    kind: "Kustomization",
    metadata: { name: "shop", namespace: "flux-system" },
    spec: { interval: "1h", path: "./shop", prune: true, sourceRef: { kind: "GitRepository", name: "flux-system" } },
  };
  const { root, write, commit } = repositoryWith();
  write("cluster/shop.yaml", print([kustomization]));
  write("shop/settings.yaml", print([configMap("old")]));
  commit();
  write("shop/settings.yaml", print([configMap("new", "1.0.0", { mode: "old" })]));
  const { stdout } = await cli("check -R -f . --base main -o markdown", { cwd: root });
  expect(stdout).toMatch(/#### Deletions\n\n- [^\n]*shop\/old/);
});
