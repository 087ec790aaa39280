/** Objects that Flux or Argo CD applied and the files no longer have. */
import { expect, test } from "vitest";
import { eventually } from "../../../support/eventually.ts";
import { type SessionFixture, startSession } from "../../../support/session.ts";

type Tree = Readonly<Record<string, string>>;

const object = (kind: string, name: string, more = ""): string =>
  `apiVersion: v1\nkind: ${kind}\nmetadata: {name: "${name}", namespace: shop${more}}\n`;
const flux = (spec: string): string =>
  `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: apps, namespace: flux}\nspec: {path: ./apps, ${spec}}\n`;
const argo = (policy: string): string =>
  `apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: apps, namespace: argocd}\nspec: {source: {path: apps}, syncPolicy: {${policy}}}\n`;
const labels = (name: string): string =>
  `, labels: {kustomize.toolkit.fluxcd.io/name: ${name}, kustomize.toolkit.fluxcd.io/namespace: flux}`;
const home = "apps/kustomization.yaml";
const web = "apps/web.yaml";
const files = { [home]: "resources: [web.yaml]\n", [web]: object("ServiceAccount", "web") };

/** Flux applied the ServiceAccount and a Secret. */
function byFlux({ spec = "prune: true", name = "old", marks = labels("apps"), path = "./apps" } = {}): Tree {
  const entries = `[{id: shop_web__ServiceAccount, v: v1}, {id: shop_${name}__Secret, v: v1}]`;
  return {
    ...files,
    "clusters/apps.yaml": flux(spec),
    "live/apps.yaml": `${flux(spec).replace("./apps", path)}status: {inventory: {entries: ${entries}}}\n`,
    "live/old.yaml": object("Secret", name, marks),
  };
}

function byArgo({ policy = "automated: {prune: true}", options = "", entry = "", type = "Kustomize" } = {}): Tree {
  const resources = `[{version: v1, kind: ServiceAccount, namespace: shop, name: web}, {version: v1, kind: Secret, namespace: shop, name: old${entry}}]`;
  const marks = `, annotations: {argocd.argoproj.io/tracking-id: "apps:/Secret:shop/old", argocd.argoproj.io/sync-options: "${options}"}`;
  return {
    ...files,
    "clusters/apps.yaml": argo(policy),
    "live/apps.yaml": `${argo(policy)}status: {sourceType: ${type}, resources: ${resources}}\n`,
    "live/old.yaml": object("Secret", "old", marks),
  };
}

const loose = ({ [home]: _, ...tree }: Tree): Tree => tree;
const withSecret = (tree: Tree, text: string): Tree => ({ ...tree, [web]: `${files[web]}---\n${text}` });

async function listRemovals({ session }: SessionFixture, name: string, text: string): Promise<readonly string[]> {
  await session.waitForLiveReads(name);
  const found = (await session.getDiagnostics(name)).filter(({ code }) => code === "removes-object");
  return found.map(({ range, severity }) => `${name} ${text.slice(range.start, range.end)}: ${severity}`);
}

const deleted = [`${home} resources: warning`];
const kept = [`${home} resources: information`];
const renamed = [`${web} name: warning`];

test.each<[string, Tree, readonly string[]]>([
  ["Flux prunes", byFlux(), deleted],
  ["Flux does not", byFlux({ spec: "prune: false" }), kept],
  [
    "the object opts out of pruning",
    byFlux({ marks: `${labels("apps")}, annotations: {kustomize.toolkit.fluxcd.io/prune: Disabled}` }),
    kept,
  ],
  ["another Kustomization has taken it over", byFlux({ marks: labels("other") }), []],
  ["it is gone already", { ...byFlux(), "live/old.yaml": "" }, []],
  ["this cluster applies another folder", byFlux({ path: "./staging" }), []],
  ["the files still have it", withSecret(byFlux(), object("Secret", "old")), []],
  ["it has another name now", withSecret(byFlux(), object("Secret", "new")), renamed],
  [
    "the same where the folder is built",
    withSecret(byFlux({ spec: "prune: true, targetNamespace: shop" }), object("Secret", "new")),
    renamed,
  ],
  ["it has another namespace now", withSecret(byFlux(), object("Secret", "old").replace("shop", "store")), renamed],
  ["a variable may be its name", withSecret(byFlux(), object("Secret", `\${NAME}`)), []],
  [
    "it may come from a remote resource",
    { ...byFlux(), [home]: "resources: [web.yaml, https://example.org/all.yaml]\n" },
    [],
  ],
  [
    "either of two overlays may change its Kustomization",
    {
      ...byFlux(),
      "clusters/kustomization.yaml": "resources: [apps.yaml]\n",
      "prod/kustomization.yaml": "resources: [../clusters]\nnamespace: flux\n",
      "test/kustomization.yaml": "resources: [../clusters]\nnamespace: flux\n",
    },
    [],
  ],
  ["nothing of the folder was applied", { ...byFlux(), [web]: object("ConfigMap", "other") }, []],
  ["a folder without a kustomization", loose(byFlux()), [`${web} apiVersion: warning`]],
  ["Argo CD prunes", byArgo(), deleted],
  ["Argo CD does not", byArgo({ policy: "automated: {}" }), kept],
  ["the object has Prune=false", byArgo({ options: "Prune=false" }), kept],
  [
    "only newer versions follow the Application's Prune=confirm",
    byArgo({ policy: "automated: {prune: true}, syncOptions: [Prune=confirm]" }),
    deleted,
  ],
  ["it is a hook", byArgo({ entry: ", hook: true" }), []],
  ["a plugin may make it", byArgo({ type: "Plugin" }), []],
  ["Jsonnet may make it", { ...loose(byArgo({ type: "Directory" })), "apps/old.jsonnet": "{}" }, []],
])("%s", async (_, tree, expected) => {
  const it = startSession(tree);
  const texts = Object.entries(tree).filter(([name]) => name === home || name === web);
  for (const [name, text] of texts) it.open(name, text);
  expect((await Promise.all(texts.map(([name, text]) => listRemovals(it, name, text)))).flat()).toEqual(expected);
  const isDeleted = expected.some((one) => one.endsWith("warning"));
  expect((await it.session.getStatus(web))?.text.includes("1 to delete")).toBe(isDeleted);
  it.session.dispose();
});

test.each([
  ["is counted as deleted, without a finding", "", true],
  [
    "is not counted if its input is encrypted, since the hash is then unknown",
    "# ENC[AES256_GCM,data:AA==,type:comment]\n",
    false,
  ],
])("an object that only gets another hash %s", async (_, comment, isDeleted) => {
  const tree = withSecret(byFlux({ name: "keys-7g5c9mh2kt" }), comment + object("Secret", "keys-b4t8f6d2hm"));
  const it = startSession(tree);
  const text = tree[web] ?? "";
  it.open(web, text);
  expect(await listRemovals(it, web, text)).toEqual([]);
  expect((await it.session.getStatus(web))?.text.includes("1 to delete")).toBe(isDeleted);
  it.session.dispose();
});

test("an object removed from a file is reported there, also while typing, until it is restored", async () => {
  const tree = withSecret(byFlux(), object("Secret", "old"));
  const whole = tree[web] ?? "";
  const it = startSession(tree);
  it.open(web, whole);
  expect(await listRemovals(it, web, whole)).toEqual([]);
  for (const [version, text] of [files[web], `${files[web]}secre\n`, whole].entries()) {
    it.session.change(web, text, version + 2);
    expect(await listRemovals(it, web, text)).toEqual(text === whole ? [] : [`${web} apiVersion: warning`]);
  }
  it.session.dispose();
});

test("diagnostics refresh when a closed file loses an object", async () => {
  const it = startSession({ ...loose(byFlux()), "apps/x.yaml": object("Secret", "old") });
  it.open(web, files[web]);
  expect(await listRemovals(it, web, files[web])).toEqual([]);
  let shown: readonly string[] = [];
  it.session.onRefresh(async () => {
    shown = (await it.session.getDiagnostics(web)).map(({ code }) => code);
  });
  it.session.filesChanged([it.write("apps/x.yaml", "")]);
  await eventually(() => expect(shown).toEqual(["removes-object"]));
  it.session.dispose();
});

test("an ignore comment in the kustomization suppresses the finding", async () => {
  const text = "resources: [web.yaml] # field-ownership-ignore: removes-object it is meant\n";
  const it = startSession(byFlux());
  it.open(home, text);
  expect(await listRemovals(it, home, text)).toEqual([]);
  it.session.dispose();
});

test.each([
  [byFlux(), /^Flux deletes it once it applies these files$/],
  [byArgo(), /^Argo CD deletes it once it applies these files$/],
])("the hover names the deployer that prunes the object, and does not repeat the advice", async (tree, words) => {
  const it = startSession(tree);
  it.open(home, files[home]);
  await it.session.waitForLiveReads(home);
  expect((await it.session.hoverAt(home, 0))?.markdown).toMatch(words);
  it.session.dispose();
});
