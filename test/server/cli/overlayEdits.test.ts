/**
 * What a resolution writes into an overlay. Each result is built by the real kustomize.
 *
 * @module-tag nightly
 * @module-tag kubectl
 */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { parse, parseAllDocuments, stringify } from "yaml";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { labelIntent } from "../../../shared/intents.ts";
import { cli } from "../../support/cli.ts";
import { readFixture } from "../../support/fixture.ts";
import { folderWith } from "../../support/folder.ts";

const web = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: shop
spec:
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      tolerations: [{key: pool}]
      containers:
        - name: proxy
          image: proxy:1
        - name: app
          image: app:1
          args: [--fast]
          resources:
            limits:
              memory: 64Mi
          env:
            - name: ZONE
              value: north
            - name: MODE
              value: fast
            - name: LAST
              value: "1"
`;

/** Replaces values of the manifest by those of `kubectl edit`. */
function printLive(manifest: string, edits: readonly (readonly [string, string])[]): string {
  const edited = edits.reduce((text, [from, to]) => text.replace(from, `${to} # @kubectl-edit=Update`), manifest);
  const owned = edited.replace(/^( *(?:- )?\w+: [^#\n]+)$/gm, (line) =>
    /^(?:apiVersion|kind| {2}name| {2}namespace):/.test(line) ? line : `${line} # @kubectl`,
  );
  const live = readFixture(`//- manifest\n${manifest}//- live\n${owned}`).snapshots[0]?.live;
  return live?.state === "live" ? printJson(live.live.object) : expect.unreachable();
}

function setUp(files: Readonly<Record<string, string>>, live: string) {
  const { root, write } = folderWith({
    "base/kustomization.yaml": "resources: [web.yaml]\n",
    "base/web.yaml": web,
    "dev/kustomization.yaml": "resources: [../base]\n",
    "prod/kustomization.yaml": "resources:\n- ../base\n",
    "live.json": live,
    ...files,
  });
  const read = (name = "prod/kustomization.yaml"): string => readFileSync(path.join(root, name), "utf8");
  const build = (overlay = "prod") =>
    parseAllDocuments(execFileSync("kubectl", ["kustomize", path.join(root, overlay)], { encoding: "utf8" })).map(
      (document) => document.toJS(),
    );
  const resolve = async (flags: string, overlay = "prod"): Promise<string> =>
    (await cli(`resolve -k ${overlay} --server-side --live live.json ${flags}`, { cwd: root })).stdout;
  const takeTheirs = (...names: readonly string[]): Promise<string> =>
    resolve(`--write ${names.map((name) => `--choose ${name}=take-theirs`).join(" ")}`);
  return { read, write, build, resolve, takeTheirs };
}

const hotfixes = [
  ["app:1", "app:2"],
  ["[--fast]", "[--slow]"],
  ["64Mi", "1Gi"],
  ["value: fast", "value: slow"],
] as const;
const withHotfixes = (edits: readonly (readonly [string, string])[]) =>
  parse(edits.reduce((text, [from, to]) => text.replace(from, to), web));

/** Kustomize puts the container and the variable that a patch names first. */
function withPatchedItemsFirst(edits: readonly (readonly [string, string])[]): unknown {
  const object = withHotfixes(edits);
  const [proxy, app] = object.spec.template.spec.containers;
  const [zone, mode, last] = app.env;
  object.spec.template.spec.containers = [{ ...app, env: [mode, zone, last] }, proxy];
  return object;
}

test("a patch names only the items that were changed, and the choice says that they move", async () => {
  const edits = [hotfixes[0], ...hotfixes.slice(2)];
  const { read, build, takeTheirs } = setUp({}, printLive(web, edits));
  expect(await takeTheirs("image", "memory", "value")).toContain("pods restart");
  const { images, patches } = parse(read());
  expect(images).toEqual([{ name: "app", newTag: "2" }]);
  expect(patches.flatMap(({ patch }: { patch: string }) => parse(patch).spec.template.spec.containers)).toEqual([
    { name: "app", resources: { limits: { memory: "1Gi" } } },
    { name: "app", env: [{ name: "MODE", value: "slow" }] },
  ]);
  expect(build()).toEqual([withPatchedItemsFirst(edits)]);
});

test("a changed argument is patched by its position, which the choice says, and the base's other ones arrive", async () => {
  const { read, write, build, resolve, takeTheirs } = setUp({}, printLive(web, [hotfixes[1]]));
  const [field] = JSON.parse(await resolve("-o json")).fields;
  expect(field.resolutions).toContainEqual(expect.objectContaining({ intent: "take-theirs", overridesBase: true }));
  await takeTheirs("args");
  expect(parse(parse(read()).patches[0].patch).map(({ op }: { op: string }) => op)).toEqual([
    "test",
    "test",
    "replace",
  ]);
  write("base/web.yaml", web.replace("[--fast]", "[--fast, --new]"));
  expect(build()[0].spec.template.spec.containers[1].args).toEqual(["--slow", "--new"]);
});

test.each(["- path: web.yaml\n", "- path: web.yaml\n  target: {kind: Deployment, name: web}\n"])(
  "the patch file of %j stays as it is, beside the marked overrides",
  async (entry) => {
    const patch =
      "# Production\napiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web, namespace: shop}\nspec:\n  paused: false\n";
    const kustomization = `resources:\n- ../base\npatches:\n${entry}`;
    const edits = hotfixes.slice(2);
    const files = { "prod/kustomization.yaml": kustomization, "prod/web.yaml": patch };
    const { read, build, takeTheirs } = setUp(files, printLive(web, edits));
    await takeTheirs("memory", "value");
    expect(read().match(/# Digest of the base's own value/g)).toHaveLength(2);
    expect(read("prod/web.yaml")).toBe(patch);
    expect(build()).toMatchObject([withPatchedItemsFirst(edits)]);
  },
);

test("an image that another container has too is set by the patch", async () => {
  const twins = web.replace("proxy:1", '"app:1"');
  const { read, build, takeTheirs } = setUp(
    { "base/web.yaml": twins },
    printLive(twins, [["image: app:1", "image: app:2"]]),
  );
  await takeTheirs("image");
  expect(parse(read()).images).toBeUndefined();
  expect(build()[0].spec.template.spec.containers).toMatchObject([
    { name: "app", image: "app:2" },
    { name: "proxy", image: "app:1" },
  ]);
});

test("an images entry that only renames gets the tag", async () => {
  const files = {
    "prod/kustomization.yaml": stringify({
      resources: ["../base"],
      images: [{ name: "app", newName: "mirror:5000/app" }],
    }),
  };
  const { read, takeTheirs } = setUp(files, printLive(web, [["app:1", "mirror:5000/app:2"]]));
  await takeTheirs("image");
  expect(parse(read()).images).toEqual([{ name: "app", newName: "mirror:5000/app", newTag: "2" }]);
});

test("a list of maps that kustomize does not merge gets a JSON patch, so that the base's items still arrive", async () => {
  const edits = [["[{key: pool}]", "[{key: pool}, {key: spot}]"]] as const;
  const { read, build, takeTheirs } = setUp({}, printLive(web, edits));
  await takeTheirs("tolerations");
  expect(parse(parse(read()).patches[0].patch)).toEqual([
    { op: "add", path: "/spec/template/spec/tolerations/-", value: { key: "spot" } },
  ]);
  expect(build()).toEqual([withHotfixes(edits)]);
});

test("a later choice extends the object's JSON patch", async () => {
  const earlier = [{ op: "add", path: "/spec/paused", value: false }];
  const patches = [{ target: { kind: "Deployment", name: "web" }, patch: stringify(earlier) }];
  const files = { "prod/kustomization.yaml": stringify({ resources: ["../base"], patches }) };
  const { read, takeTheirs } = setUp(files, printLive(web, [["[{key: pool}]", "[{key: pool}, {key: spot}]"]]));
  await takeTheirs("tolerations");
  expect(parse(read()).patches.map(({ patch }: { patch: string }) => parse(patch))).toMatchObject([
    [...earlier, { op: "add", value: { key: "spot" } }],
  ]);
});

test("a key goes below entries that are commented out", async () => {
  const kustomization = "resources:\n- ../base\n# - ../monitoring\n\n# Later:\n#- ../backup\n";
  const { read, takeTheirs } = setUp({ "prod/kustomization.yaml": kustomization }, printLive(web, [["64Mi", "1Gi"]]));
  await takeTheirs("memory");
  expect(read().startsWith(`${kustomization}patches:\n`)).toBe(true);
});

test("a generator of a shared base is overridden in the overlay", async () => {
  const generator = "configMapGenerator:\n- name: settings\n  namespace: shop\n  literals: [level=info, zone=north]\n";
  const files = {
    "base/kustomization.yaml": `${generator}generatorOptions: {disableNameSuffixHash: true}\n`,
    "prod/kustomization.yaml": "resources:\n- ../base\nnamePrefix: prod-\n",
  };
  const settings =
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: prod-settings\n  namespace: shop\ndata:\n  level: info\n  zone: north\n";
  const { read, build, takeTheirs } = setUp(files, printLive(settings, [["info", "debug"]]));
  await takeTheirs("level");
  expect(parse(parse(read()).patches[0].patch)).toMatchObject({
    metadata: { name: "settings" },
    data: { level: "debug" },
  });
  expect([build()[0].data.level, build("dev")[0].data.level]).toEqual(["debug", "info"]);
});

test("if the deployed kustomization is a base itself, its file is offered with those who also get the edit", async () => {
  const { read, resolve } = setUp({}, printLive(web, [["64Mi", "1Gi"]]));
  const output = await resolve("--yes", "base");
  expect(output).toMatch(
    new RegExp(
      String.raw`${labelIntent("take-theirs")}: .*\(the edit also changes dev and prod\), which also affects Deployment shop\/web of dev`,
    ),
  );
  expect(output).not.toContain("(recommended)");
  expect(await resolve("--write --choose memory=take-theirs", "base")).toContain("also serves dev and prod");
  expect(read("base/web.yaml")).toBe(web.replace("64Mi", "1Gi"));
});

const printFluxKustomization = (folder: string, index: number): string =>
  stringify({
    apiVersion: "kustomize.toolkit.fluxcd.io/v1",
    kind: "Kustomization",
    metadata: { name: `${folder}-${index}`, namespace: "flux-system" },
    spec: {
      interval: "1h",
      path: `./${folder}`,
      prune: true,
      sourceRef: { kind: "GitRepository", name: "flux-system" },
    },
  });

test.for(
  ["take-theirs", "leave"].flatMap((intent) => [
    { intent, folders: ["prod"] },
    { intent, folders: ["prod", "dev"] },
    { intent, folders: ["prod", "prod", "dev"], others: "prod-0 and prod-1" },
  ]),
)("$intent with -k leaves the shared base alone if Flux deploys $folders", async ({ intent, folders, others }) => {
  const files = {
    ".git/HEAD": "ref: refs/heads/main\n",
    "prod/kustomization.yaml": "resources:\n- ../base\nnamespace: shop\n",
    "sync.yaml": folders.map(printFluxKustomization).join("---\n"),
  };
  const { read, resolve } = setUp(files, printLive(web, [["64Mi", "1Gi"]]));
  const output = await resolve(`--write --choose memory=${intent}`);
  expect(read("base/web.yaml")).toBe(web);
  expect(read()).toContain("memory");
  expect(/also serves (.*)/.exec(output)?.[1]).toBe(others);
});

test("a value in a patch keeps its anchor, its quotes and its comment", async () => {
  const patch = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  template:
    spec:
      containers:
        - name: app
          env:
            - name: MODE # read at start
              value: &mode 'fast' # in production
`;
  const { takeTheirs, read } = setUp(
    { "prod/kustomization.yaml": "resources: [../base]\npatches: [{path: web.yaml}]\n", "prod/web.yaml": patch },
    printLive(web, [["value: fast", "value: slow"]]),
  );
  await takeTheirs("env[MODE].value");
  expect(read("prod/web.yaml")).toBe(patch.replace("'fast'", "'slow'"));
});

test("a patch of version 0.9.0, which names unchanged variables, goes on working beside a new one", async () => {
  const sample = readFileSync(path.join(import.meta.dirname, "../../data/formatV1/overlay-08a14e37.yaml"), "utf8");
  const base = web
    .replace(/ +- name: proxy\n.*\n/, "")
    .replace("- name: app", "- name: web")
    .replace("ZONE", "QUEUE")
    .replace("LAST", "POOL");
  const deployed = base.replace('value: "1"', 'value: "4"');
  const files = {
    "base/web.yaml": base,
    "prod/kustomization.yaml": sample.replace("name: web\n", "name: web\n        namespace: shop\n"),
  };
  const { build, takeTheirs } = setUp(files, printLive(deployed, [hotfixes[3]]));
  await takeTheirs("value");
  const wanted = parse(deployed.replace("value: fast", "value: slow"));
  const [container] = wanted.spec.template.spec.containers;
  const [queue, mode, pool] = container.env;
  container.env = [mode, queue, pool];
  expect(build()).toEqual([wanted]);
});

test("the removal of a list's last item is kept by a patch", async () => {
  const variables = / {10}env:\n.*/s;
  const single = web.replace(variables, "          env:\n            - name: ZONE\n              value: north\n");
  const live = JSON.parse(printLive(web.replace(variables, ""), []));
  live.metadata.annotations = { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify(parse(single)) };
  const { read, build, takeTheirs } = setUp({ "base/web.yaml": single }, JSON.stringify(live));
  await takeTheirs("env[ZONE]");
  expect(read("base/web.yaml")).toBe(single);
  expect(build()[0].spec.template.spec.containers.flatMap(({ env = [] }) => env)).toEqual([]);
});
