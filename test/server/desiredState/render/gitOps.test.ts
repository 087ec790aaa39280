/** Folders as Flux and Argo CD apply them, as far as that needs no kubectl. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { createCatalog } from "../../../../server/desiredState/catalog/catalog.ts";
import { createWorkspaceFiles } from "../../../../server/io/files/files.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { folderWith } from "../../../support/folder.ts";

/** The rendering of a file: each object as JSON, and the fields that come from other files, with their source text. */
async function renderFile(
  file: string,
  tree: Readonly<Record<string, string>>,
): Promise<readonly unknown[] | string | undefined> {
  const { root } = folderWith(tree);
  const files = createWorkspaceFiles({ roots: [root], liveGlobs: [], trusted: false });
  const name = path.join(root, file);
  const catalog = createCatalog(files);
  await files.refreshRepositoryIndex();
  await files.refresh([name]);
  if (files.getRole(name).kind !== "overlayInput") return "as it stands";
  const found = (await catalog.findUnitsByFile(new Map([[name, readFileSync(name, "utf8")]]))).get(name);
  if (found === undefined || "problem" in found) return found?.problem;
  return found.rendering.objects.flatMap(({ value, sources }) => {
    const elsewhere = [...sources].filter(([, source]) => source.file !== name && source.around !== undefined);
    const places = elsewhere.map(([at, source]) => {
      const text = found.rendering.files.get(source.file) ?? "";
      const line = text.slice(0, source.value.start).split("\n").length;
      const written = text.slice(source.value.start, source.value.end);
      return [at, `${path.relative(root, source.file).replaceAll("\\", "/")}:${line} ${written}`];
    });
    return [JSON.parse(printJson(value)), Object.fromEntries(places)];
  });
}

const web = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: \${REPLICAS:=\${FEW:-2}}
  template: {spec: {containers: [{name: web, image: "shop/web:1.0", env: [{name: HOST, value: "https://\${HOST}/"}]}]}}
`;
const flux = (spec: string): string => `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: shop, namespace: flux-system}
spec:
  path: ./apps/shop
${spec}`;
const argo = (spec: string): string => `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop, namespace: argocd}
spec:
  destination: {namespace: shop}
${spec}`;

test("Flux's namespace, images, labels and variables are applied and traced to the Kustomization", async () => {
  const ks = flux(`  targetNamespace: shop
  images:
  - name: shop/web
    newTag: "2.0"
  commonMetadata:
    labels: {team: shop}
  postBuild:
    substitute:
      REPLICAS: "5"
      HOST: shop.example.org
`);
  const found = await renderFile("apps/shop/web.yaml", { "apps/shop/web.yaml": web, "clusters/ks.yaml": ks });
  expect(found).toEqual([
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "web", namespace: "shop", labels: { team: "shop" } },
      spec: {
        replicas: 5,
        template: {
          spec: {
            containers: [
              { name: "web", image: "shop/web:2.0", env: [{ name: "HOST", value: "https://shop.example.org/" }] },
            ],
          },
        },
      },
    },
    {
      "/metadata/namespace": "clusters/ks.yaml:6 shop",
      "/metadata/labels": "clusters/ks.yaml:11 shop",
      "/metadata/labels/team": "clusters/ks.yaml:11 shop",
      "/spec/replicas": "clusters/ks.yaml:14 5",
      "/spec/template/spec/containers/0/image": 'clusters/ks.yaml:9 "2.0"',
    },
  ]);
});

test.each([
  [
    "a variable that a Secret may set stays unresolved",
    "postBuild: {substituteFrom: [{kind: Secret, name: web}]}",
    `\${REPLICAS:=\${FEW:-2}}`,
    `https://\${HOST}/`,
  ],
  ["a default and an empty variable", "postBuild: {substitute: {OTHER: a}}", 2, "https:///"],
  [
    "no substitution without configured variables",
    "targetNamespace: shop",
    `\${REPLICAS:=\${FEW:-2}}`,
    `https://\${HOST}/`,
  ],
])("%s", async (_, spec, replicas, host) => {
  const found = await renderFile("apps/shop/web.yaml", { "apps/shop/web.yaml": web, "ks.yaml": flux(`  ${spec}\n`) });
  expect(found).toMatchObject([
    { spec: { replicas, template: { spec: { containers: [{ env: [{ value: host }] }] } } } },
    {},
  ]);
});

test("variables come from the nearest ConfigMap of that name; those from a Secret stay unresolved", async () => {
  const settings = (host: string): string =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\n  namespace: flux-system\ndata:\n  HOST: ${host}\n  REPLICAS: "4"\n`;
  const secret = 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: secrets\nstringData:\n  REPLICAS: "7"\n';
  const from = "postBuild: {substituteFrom: [{kind: ConfigMap, name: settings}, {kind: Secret, name: secrets}]}";
  const tree = {
    "apps/shop/web.yaml": web,
    "clusters/prod/ks.yaml": flux(`  ${from}\n`),
    "clusters/prod/settings.yaml": settings("shop.example.org"),
    "clusters/test/settings.yaml": settings("test.example.org"),
  };
  const host = { template: { spec: { containers: [{ env: [{ value: "https://shop.example.org/" }] }] } } };
  const replicas = `\${REPLICAS:=\${FEW:-2}}`;
  expect(await renderFile("apps/shop/web.yaml", { ...tree, "clusters/prod/secrets.yaml": secret })).toMatchObject([
    { spec: { ...host, replicas } },
    {},
  ]);
  // The content of an absent Secret is unknown.
  expect(JSON.stringify(await renderFile("apps/shop/web.yaml", tree))).not.toContain("example.org");
});

test("Argo CD sets images, labels and a default namespace", async () => {
  const app = argo(`  source:
    path: apps/shop
    kustomize:
      images: ["shop/web:2.0"]
`);
  const tree = {
    "apps/shop/web.yaml": web,
    "apps/shop/kustomization.yaml": "resources: [web.yaml]\n",
    "argo.yaml": app,
  };
  expect(await renderFile("apps/shop/web.yaml", tree)).toMatchObject([
    { metadata: { namespace: "shop" }, spec: { template: { spec: { containers: [{ image: "shop/web:2.0" }] } } } },
    { "/metadata/namespace": "argo.yaml:5 shop", "/spec/template/spec/containers/0/image": "argo.yaml:9 2.0" },
  ]);
});

test("an ApplicationSet's template options are applied", async () => {
  const set = `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: all}
spec:
  generators: [{git: {directories: [{path: "apps/*"}]}}]
  template:
    metadata: {name: "{{path.basename}}"}
    spec:
      source: {path: "{{path}}", kustomize: {images: ["shop/web:2.0"]}}
      destination: {namespace: "{{path.basename}}"}
`;
  const tree = {
    "apps/shop/web.yaml": web,
    "apps/shop/kustomization.yaml": "resources: [web.yaml]\n",
    "set.yaml": set,
  };
  expect(await renderFile("apps/shop/web.yaml", tree)).toMatchObject([
    { metadata: { namespace: "shop" }, spec: { template: { spec: { containers: [{ image: "shop/web:2.0" }] } } } },
    { "/spec/template/spec/containers/0/image": "set.yaml:9 2.0" },
  ]);
});

test("a Kustomization without transformations leaves the files unchanged", async () => {
  const tree = { "apps/shop/web.yaml": web, "ks.yaml": flux("") };
  expect(await renderFile("apps/shop/web.yaml", tree)).toBe("as it stands");
});

test("the overlay rule selects one of two Kustomizations for a folder by its file", async () => {
  const tree = {
    "apps/shop/web.yaml": web,
    "clusters/prod/ks.yaml": flux("  targetNamespace: prod\n"),
    "clusters/test/ks.yaml": flux("  targetNamespace: test\n"),
  };
  expect(await renderFile("apps/shop/web.yaml", tree)).toBe(
    '2 overlays use this file (clusters/prod/ks.yaml and clusters/test/ks.yaml). Choose one in the status bar, or set "overlay" in .field-ownership.yaml',
  );
  const rules = "paths: [{path: '**', overlay: clusters/test}]\n";
  expect(await renderFile("apps/shop/web.yaml", { ...tree, ".field-ownership.yaml": rules })).toMatchObject([
    { metadata: { namespace: "test" } },
    {},
  ]);
});

test("a patched Flux Kustomization needs kubectl, which an untrusted workspace may not run", async () => {
  const above = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: all, namespace: flux-system}
spec: {path: clusters, patches: [{patch: "{apiVersion: a, kind: Kustomization, metadata: {name: shop}}"}]}
`;
  const tree = { "apps/shop/web.yaml": web, "clusters/ks.yaml": flux(""), "flux/all.yaml": above };
  expect(await renderFile("apps/shop/web.yaml", tree)).toBe(
    "this kustomization needs kubectl, which runs in trusted workspaces only",
  );
});

test("variables whose expansion is too large are not substituted", async () => {
  const text = `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {a: "${`\${A}`.repeat(100_000)}"}\n`;
  const ks = flux(`  postBuild: {substitute: {A: ${"a".repeat(100_000)}}}\n`);
  expect(await renderFile("apps/shop/a.yaml", { "apps/shop/a.yaml": text, "ks.yaml": ks })).toMatchObject([
    { data: { a: expect.stringMatching(/^\$\{A\}/) } },
    {},
  ]);
});

test(".argocd-source files override the Application, and the app-specific one wins", async () => {
  const images = (tag: string): string => `kustomize: {images: [shop/web:${tag}]}`;
  const found = await renderFile("apps/shop/web.yaml", {
    "apps/shop/web.yaml": web,
    "apps/shop/kustomization.yaml": "resources: [web.yaml]\n",
    "apps/shop/.argocd-source.yaml": "kustomize: {namespace: store, images: [shop/web:v3]}",
    "apps/shop/.argocd-source-shop.yaml": images("v4"),
    "apps/shop/.argocd-source-other.yaml": images("v5"),
    "argocd/shop.yaml": argo(`  source: {path: apps/shop, ${images("v2")}}\n`),
  });
  expect(found?.[1]).toEqual({
    "/metadata/namespace": "apps/shop/.argocd-source.yaml:1 store",
    "/spec/template/spec/containers/0/image": "apps/shop/.argocd-source-shop.yaml:1 v4",
  });
});
