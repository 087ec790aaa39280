/** Saved objects open in the forms in which support bundles and must-gather have them, and nothing is skipped in silence. */

import { utimesSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { createSavedConfigMap, createSavedObject } from "../../support/savedObjects.ts";

const [one, two] = ["one", "two"].map((name) => JSON.stringify(createSavedConfigMap(name)));
const printManifest = (name: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}, namespace: shop}\ndata: {mode: live}\n`;
const manifests = ["one", "two"].map(printManifest).join("---\n");
const run = (line: string, files: Readonly<Record<string, string>>) => cli(line, { cwd: folderWith(files).root });

async function blame(args: string, files: Readonly<Record<string, string>>) {
  const { code, stdout, stderr } = await run(`blame ${args} -o json`, files);
  const names: readonly string[] = JSON.parse(stdout).objects.map(({ name }: { name: string }) => name);
  return { code, names: names.toSorted(), stderr };
}

describe.each<[string, Readonly<Record<string, string>>]>([
  ["subfolders alone", { "dump/shop/one.json": `${one}`, "dump/shop/more/two.yaml": `${two}` }],
  ["a file beside a subfolder", { "dump/one.json": `${one}`, "dump/shop/two.json": `${two}` }],
  ["a bare JSON array", { "dump/all.json": `[${one}, ${two}]` }],
  ["a bare YAML list", { "dump/all.yaml": `- ${one}\n- ${two}\n` }],
  ["JSON lines", { "dump/all.jsonl": `${one}\n${two}\n` }],
  ["JSON lines named .ndjson, with CRLF", { "dump/all.ndjson": `${one}\r\n${two}\r\n` }],
])("a dump of %s", (_, dump) => {
  test.each(["-f dump", "cm --live dump", "cm one two -n shop --live dump"])("opens in blame %s", async (args) =>
    expect(await blame(args, dump)).toEqual({ code: 0, names: ["one", "two"], stderr: "" }),
  );

  test("opens in check", async () => {
    const { stdout } = await run("check -f app.yaml --live dump --field-manager ci", {
      ...dump,
      "app.yaml": manifests,
    });
    expect(stdout).toContain("Nothing changes: 2 objects");
  });
});

test("what is skipped is named, and the other objects are shown without a cluster", async () => {
  const bare = createSavedObject("v1", "ConfigMap", "bare", { data: { mode: "live" } });
  const { code, names, stderr } = await blame("-f dump", {
    "dump/all.json": JSON.stringify({ apiVersion: "v1", kind: "List", items: [createSavedConfigMap("one"), bare] }),
    "dump/broken.yaml": `${printManifest("cut").slice(0, -5)}`,
    "dump/version.json": '{"major": "1"}',
  });
  expect([code, names]).toEqual([0, ["one"]]);
  expect(stderr.trimEnd().split("\n")).toEqual([
    expect.stringMatching(/^warning: cannot read all of dump.broken.yaml: /),
    expect.stringMatching(/^warning: skipped what lacks an apiVersion, a kind or a name in dump.version.json$/),
    expect.stringMatching(/^warning: ConfigMap shop\/bare in dump.all.json has no managedFields$/),
  ]);
});

test("one export among manifests is looked up like them", async () => {
  const files = { "app/all.yaml": manifests, "app/three.json": JSON.stringify(createSavedConfigMap("three")) };
  const { names, stderr } = await blame("-f app --live dump", { ...files, "dump/all.json": `[${one}, ${two}]` });
  expect(names).toEqual(["one", "two"]);
  expect(stderr).toContain("three");
});

test("manifests in subfolders need -R", async () => {
  const files = { "app/shop/all.yaml": manifests, "dump/all.json": `[${one}, ${two}]` };
  expect((await blame("-f app --live dump", files)).stderr).toContain("add -R");
  expect((await blame("-R -f app --live dump", files)).names).toEqual(["one", "two"]);
});

test("a folder that also holds the manifests is read without its subfolders, which a warning names", async () => {
  const files = { "one.json": `${one}`, "app/all.yaml": manifests, "more/two.json": `${two}` };
  const { stdout, stderr } = await run("check -f app --live . --field-manager ci", files);
  expect(stdout).toMatch(/^\? ConfigMap two: not checked: .*: 1 not checked\./s);
  expect(stderr).toContain("app and more were not read");
});

test("blame in the dump's own folder names the subfolders that it skips, and reads them with -R", async () => {
  const files = { "one.json": `${one}`, "more/two.json": `${two}` };
  expect((await blame("cm two -n shop --live .", files)).stderr).toContain("more was not read: add -R");
  expect((await blame("cm two -n shop --live . -R", files)).names).toEqual(["two"]);
});

test.each([
  ["dump/app/all.yaml", ""],
  ["dump/app/all.yaml", " -R"],
  ["dump/all.yaml", ""],
])("a newer manifest in %s%s does not replace the saved object", async (name, flag) => {
  const { root } = folderWith({ "app.yaml": manifests, "dump/all.json": `[${one}, ${two}]`, [name]: manifests });
  utimesSync(path.join(root, "dump/all.json"), 1, 1);
  const { stdout } = await cli(`check -f app.yaml --live dump --field-manager ci${flag}`, { cwd: root });
  expect(stdout).toContain("Nothing changes: 2 objects");
});

test("a manifest in a subfolder is no live object", async () => {
  const account = "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: web, namespace: shop}\n";
  const files = { "app.yaml": account, "dump/one.json": `${one}`, "dump/app/account.yaml": account };
  expect((await run("check -f app.yaml --live dump --field-manager ci", files)).stdout).toContain("1 not checked");
});

test.each(["blame cm", "blame cm two -n shop", "check -f app.yaml"])(
  "%s names what it skips in --live",
  async (command) => {
    const { stderr } = await run(`${command} --live dump`, {
      "app.yaml": manifests,
      "dump/all.json": `[${one}, {"metadata": {"name": "two"}}]`,
      "dump/app/all.yaml": manifests,
      "dump/broken.yaml": "a: [",
      "dump/server.yaml": "kind: Capabilities\nkubeVersion: v1.34.3\n",
    });
    expect(stderr).toMatch(/cannot read all of dump.broken.yaml/);
    expect(stderr).toMatch(/skipped what lacks an apiVersion, a kind or a name in dump.all.json\n/);
    expect(stderr).toMatch(/skipped what was not exported from a cluster in dump.app.all.yaml\n/);
  },
);

test("a claim template from a server before 1.34 is unchanged", async () => {
  const createSpec = (timestamp: object): object => ({
    selector: { matchLabels: { app: "db" } },
    template: {
      metadata: { labels: { app: "db" }, ...timestamp },
      spec: { containers: [{ name: "db", image: "db:1" }] },
    },
    volumeClaimTemplates: [
      {
        ...{ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data", ...timestamp } },
        spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, volumeMode: "Filesystem" },
        status: { phase: "Pending" },
      },
    ],
  });
  const controller = { operator: { "f:spec": { "f:volumeClaimTemplates": {} } } };
  const live = createSavedObject(
    "apps/v1",
    "StatefulSet",
    "db",
    { spec: createSpec({ creationTimestamp: null }) },
    controller,
  );
  const manifest = {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { name: "db", namespace: "shop" },
    spec: createSpec({}),
  };
  const files = { "db.json": JSON.stringify(manifest), "live.json": JSON.stringify(live) };
  for (const method of ["--server-side", "--server-side=false"]) {
    const { stdout } = await run(`check -f db.json --live live.json ${method} -o json`, files);
    expect(stdout).not.toContain("volumeClaimTemplates");
  }
  expect((await run("blame -f live.json", files)).stdout).toMatch(/creationTimestamp: null +# default/);
});
