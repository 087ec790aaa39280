/** Former deployers and edits by hand on the command line, against saved objects. */

import { cpSync, existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { droppedFields, listFieldsSaidToStay } from "../../../cluster/handOvers/play.ts";
import { readRecordedHandOvers } from "../../../controllers/handOvers/recorded.ts";
import { allClear } from "../../../support/allClear.ts";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";
import { printCommandsFor } from "../../../support/shell.ts";

const data = path.join(import.meta.dirname, "../../../data/formerDeployers");

async function check(flags: string, cwd: string): Promise<JsonReport["findings"]> {
  const { findings }: JsonReport = JSON.parse((await cli(`check ${flags} -o json`, { cwd })).stdout);
  return findings;
}

const recorded = readRecordedHandOvers();

test("the moves with the real Flux and Argo CD are recorded", () => expect(recorded).toHaveLength(16));

test.each(recorded)("as recorded: $name", async ({ stays, manifest, checkArguments, before, after, cured }) => {
  const { root, write } = folderWith({ "web.yaml": manifest });
  const checkAgainst = (live: unknown): Promise<JsonReport["findings"]> =>
    check(`${checkArguments.join(" ")} --live ${write("live.json", JSON.stringify(live))}`, root);
  for (const live of [before, after])
    expect(listFieldsSaidToStay(await checkAgainst(live))).toEqual(stays ? droppedFields : []);
  expect(await checkAgainst(cured)).toEqual([]);
});

test("an edit that also changed the last-applied annotation is still an edit by hand", async () => {
  const findings = await check("-f manifest.yaml --live live.yaml", path.join(data, "edit-also-hit-annotation"));
  expect(findings).toMatchObject([{ code: "edited-by-hand", path: expect.stringMatching(/\.command$/) }]);
});

test("a CronJob that was suspended by hand under Argo CD needs suspend: false", async () => {
  const { root } = folderWith();
  cpSync(path.join(data, "suspended-by-hand"), root, { recursive: true });
  const findings = await check("-f argo -f apps -R --live live.yaml --crds crds.yaml", root);
  expect(findings).toMatchObject([{ code: "edited-by-hand", advice: expect.stringContaining("write suspend: false") }]);
});

describe("a probe whose old handler a renamed manager holds", () => {
  const probeKeys = ["livenessProbe", "readinessProbe", "startupProbe"];
  const toProbes = (handler: object): object => Object.fromEntries(probeKeys.map((key) => [key, handler]));
  const createDeployment = (handler: object, metadata: object = {}): object => ({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "web", namespace: "shop", ...metadata },
    spec: {
      selector: { matchLabels: { app: "web" } },
      template: {
        metadata: { labels: { app: "web" } },
        spec: { containers: [{ name: "web", image: "web", ...toProbes(handler) }] },
      },
    },
  });
  const probeFields = Object.fromEntries(probeKeys.map((key) => [`f:${key}`, { "f:tcpSocket": { "f:port": {} } }]));
  const containers = { 'k:{"name":"web"}': { ".": {}, "f:name": {}, "f:image": {}, ...probeFields } };
  const template = { "f:metadata": { "f:labels": { "f:app": {} } }, "f:spec": { "f:containers": containers } };
  const fieldsV1 = { "f:spec": { "f:selector": {}, "f:template": template } };
  const managedFields = [
    { manager: "ekn", operation: "Apply", apiVersion: "apps/v1", fieldsType: "FieldsV1", fieldsV1 },
  ];
  const flags = "-f web.json --live live.yaml --server-side --field-manager successor";
  const createFolder = (): string =>
    folderWith({
      "web.json": JSON.stringify(createDeployment({ httpGet: { path: "/", port: 80 } })),
      "live.yaml": JSON.stringify(createDeployment({ tcpSocket: { port: 80 } }, { uid: "1", managedFields })),
    }).root;

  test("is cured by retiring that manager", async () => {
    const cure = {
      code: "excluded-field",
      advice: expect.stringMatching(/If "ekn" no longer deploys this.*deletes.*tcpSocket/),
    };
    expect(await check(flags, createFolder())).toMatchObject([cure, cure, cure]);
  });

  test("is explained for the field manager that the flags name", async () => {
    const stdin =
      'The Deployment "web" is invalid: spec.template.spec.containers[0].livenessProbe.tcpSocket: Forbidden: may not specify more than 1 handler type';
    expect((await cli(`explain ${flags}`, { cwd: createFolder(), stdin })).stdout).toContain(
      "`kubectl ownership migrate --retire ekn`",
    );
  });
});

test("blame says how to remove a value that no manager owns", async () => {
  const fieldsV1 = { "f:data": { "f:a": {} } };
  const managedFields = [{ manager: "ci", operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1 }];
  const blame = async (data: object): Promise<string> => {
    const live = {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "flags", namespace: "shop", managedFields },
      data,
    };
    const { root: cwd } = folderWith({ "live.json": JSON.stringify(live) });
    return (await cli("blame configmap/flags -n shop --live live.json", { cwd })).stdout;
  };
  expect(await blame({ a: "x", old: "x" })).toMatch(/kubectl edit.*old: x +# not recorded/s);
  expect(await blame({ a: "x" })).not.toContain("not recorded");
});

describe("migrate --retire", () => {
  const manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: flags, namespace: shop}\ndata: {a: x, b: x}\n";
  const toEntry = (manager: string, ...keys: readonly string[]): object => ({
    ...{ manager, operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1" },
    fieldsV1: { "f:data": Object.fromEntries(keys.map((key) => [`f:${key}`, {}])) },
  });
  const open = (managedFields: readonly object[], files: Readonly<Record<string, string>> = {}) => {
    const metadata = { name: "flags", namespace: "shop", uid: "1", managedFields };
    const live = { apiVersion: "v1", kind: "ConfigMap", metadata, data: { a: "x", b: "x", old: "x" } };
    const { root } = folderWith({ "flags.yaml": manifest, "live.json": JSON.stringify(live), ...files });
    return {
      root,
      run: (line: string) =>
        cli(`${line} -f flags.yaml --live live.json --field-manager ci --server-side`, { cwd: root }),
    };
  };
  const entries = [toEntry("ci", "a", "b"), toEntry("jenkins", "a", "b", "old")];

  test("prints the preview and a command that tests the uid of a saved object, and writes the undo", async () => {
    const { root, run } = open(entries);
    const { code, stdout } = await run("migrate --retire all");
    const [undoFile, file] = [...stdout.matchAll(/^kubectl patch [^"'\n]* --patch-file (\S+)$/gm)].map(
      ([, name = ""]) => name,
    );
    expect(stdout).toContain("ConfigMap shop/flags has changed: preview again");
    for (const name of [undoFile, file])
      expect(JSON.parse(readFileSync(path.join(root, name ?? ""), "utf8"))[0]).toEqual({
        op: "test",
        path: "/metadata/uid",
        value: "1",
      });
    expect([code, existsSync(path.join(root, "undo-retirement.sh"))]).toEqual([1, true]);
  });

  test("says once what holds for all objects, before their details", async () => {
    const names = Array.from({ length: 15 }, (_, index) => `flags-${index}`);
    const toLive = (name: string): string =>
      JSON.stringify({
        ...{ apiVersion: "v1", kind: "ConfigMap", data: { a: "x", b: "x", old: "x" } },
        metadata: { name, namespace: "shop", uid: name, managedFields: entries },
      });
    const { run } = open(entries, {
      "flags.yaml": names.map((name) => manifest.replace("flags", name)).join("---\n"),
      "live.json": names.map(toLive).join("\n---\n"),
    });
    const [summary] = (await run("migrate --retire all")).stdout.split("\n\nObjects:");
    expect(summary?.split("\n").slice(2)).toEqual([
      "The next apply then:",
      expect.stringMatching(/^ {2}ConfigMap (?:shop\/flags-\d+, ){14}shop\/flags-14$/),
      "    - old: x",
    ]);
  });

  test("JSON has the consequences", async () => {
    const { objects } = JSON.parse((await open(entries).run("migrate --retire all -o json")).stdout);
    const consequence = { cause: "apply", category: "value", path: ".data.old", text: 'deletes data.old ("x")' };
    expect(objects).toMatchObject([{ removed: [".data.old"], consequences: [consequence], conflicts: [] }]);
  });

  test("the command in JSON is self-contained", async () => {
    const { commands } = JSON.parse((await open(entries).run("migrate --retire all -o json")).stdout);
    expect(commands).toEqual([expect.stringMatching(/^kubectl patch configmap\/flags --type=json -p '\[/)]);
  });

  test("a script whose name ends in .ps1 is for PowerShell", async () => {
    const { root, run } = open(entries);
    expect((await run("migrate --retire all --script retire.ps1")).stdout).toMatch(/-File retire\.ps1\n$/);
    expect(readFileSync(path.join(root, "retire.ps1"), "utf8")).toMatch(
      /\$PSScriptRoot.*ConfigMap shop\/flags was not patched/s,
    );
  });

  test("on Windows the scripts are for PowerShell, with the byte order mark that it needs", async () => {
    printCommandsFor("win32");
    const { root, run } = open(entries);
    await run("migrate --retire all");
    expect(readFileSync(path.join(root, "undo-retirement.ps1"), "utf8")).toMatch(/^\ufeff#.*\$PSScriptRoot/s);
    expect((await run("migrate --help")).stdout).toContain("undo-migration.ps1");
  });

  test("check names this command in place of the patch, which --full-commands and JSON have", async () => {
    const { run } = open(entries);
    const { stdout } = await run("check");
    expect(stdout).toContain("`kubectl ownership migrate --retire jenkins` with the same inputs");
    expect(stdout).not.toContain("kubectl patch");
    const { findings }: JsonReport = JSON.parse((await run("check -o json")).stdout);
    expect(findings).toMatchObject([{ command: expect.stringMatching(/^kubectl patch/) }]);
    expect((await run("check --full-commands")).stdout).toContain(findings[0]?.command);
  });

  test("another name has nothing to retire", async () =>
    expect(await open(entries).run("migrate --retire helm")).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^Nothing to remove/),
    }));

  test("malformed managedFields get a message and no command", async () => {
    const { code, stdout } = await open([...entries, { manager: "broken", operation: "Apply" }]).run(
      "migrate --retire jenkins",
    );
    expect([code, stdout]).toEqual([1, expect.stringContaining("No command: its managedFields cannot be read")]);
    expect(stdout).not.toContain("kubectl patch");
  });

  test("an object that the inputs lack is an error", async () =>
    expect(await open(entries).run("migrate --retire all --object ConfigMap/other")).toMatchObject({
      code: 2,
      stdout: "",
    }));

  test("an existing script is not overwritten, and no command is printed", async () =>
    expect(await open(entries, { "undo.sh": "mine" }).run("migrate --retire all --undo undo.sh")).toMatchObject({
      code: 2,
      stdout: "",
    }));

  test("a role in .field-ownership.yaml is followed by check, migrate and blame", async () => {
    const { run, root } = open(entries, {
      ".field-ownership.yaml": 'paths:\n- {path: "**", roles: {jenkins: controller}}\n',
    });
    expect((await run("check")).stdout).toMatch(allClear);
    expect((await run("migrate --retire jenkins")).stdout).toMatch(/^Nothing to remove/);
    expect((await cli("blame -f flags.yaml --live live.json", { cwd: root })).stdout).toContain(
      '"jenkins" (Apply), a controller',
    );
  });
});
