/** `blame` and `extract` on saved objects. test/cluster/blame.test.ts compares them with a real server. */
import { expect, test } from "vitest";
import { parse } from "yaml";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { liveObject, manifest } from "../../support/shop.ts";
import { plainFiles } from "../../support/workspace.ts";

const { root: cwd } = folderWith(plainFiles);
const stdin = JSON.stringify(liveObject());

test.each(["deploy/web -n shop --live live", "-f web.yaml --live live", "-f live/web.json", "-f -"])("the object of %s", async (args) => {
  const blamed = await cli(`blame ${args}`, { cwd, stdin });
  expect(blamed.stdout).toMatch(/replicas: 5 +# kube-controller-manager \(Update, scale\)\n[\s\S]*image: \S+ +# team-cd \(Apply\)/);
  const extracted = await cli(`extract ${args} --field-manager team-cd`, { cwd, stdin });
  expect(parse(extracted.stdout)).toEqual(parse(manifest.replace("  replicas: 3\n", "")));
  expect([blamed.code, extracted.code]).toEqual([0, 0]);
});

test.each([
  ["blame", 2, "TYPE/NAME or -f"],
  ["blame deploy/other --live live", 1, "other"],
  ["blame nothing/web --live live", 2, '"nothing"'],
  ["extract -f live/web.json", 2, "--field-manager"],
  ["extract -f live/web.json --field-manager ci", 1, "Managers: team-cd"],
])("%s is an error", async (line, code, message) => {
  expect(await cli(line, { cwd })).toEqual({ code, stdout: "", stderr: expect.stringContaining(message) });
});

test.each(["blame", "blame -o json", "extract --field-manager ci"])(
  "%s shows no Secret value and no control character",
  async (command) => {
    const entry = { operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1: { "f:stringData": { "f:token": {} } } };
    const managedFields = ["ci", "evil\u202e"].map((manager) => ({ ...entry, manager }));
    const items = ["a", "b"].map((name) => ({
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name, managedFields },
      data: { token: btoa("planted") },
    }));
    const { code, stdout, stderr } = await cli(`${command} -f -`, {
      cwd,
      stdin: JSON.stringify({ apiVersion: "v1", kind: "List", items }),
    });
    expect([code, stdout.match(/token/g)?.length]).toEqual([0, 2]);
    expect(stdout + stderr).not.toMatch(new RegExp(`planted|${btoa("planted")}|hidden:|\u202e`));
  },
);

test("--watch refuses saved objects", async () => {
  const saved = "test/data/changedFiles/export/live.yaml";
  for (const inputs of [`deploy/api --live ${saved}`, `-f ${saved}`])
    expect(await cli(`blame ${inputs} --watch`)).toMatchObject({
      code: 2,
      stdout: "",
      stderr: expect.stringContaining("--watch needs a cluster"),
    });
});

test.each(["deploy/web -n shop --live live", "-f web.yaml --live live", "-f live/web.json"])(
  "%s follows the configured roles",
  async (args) => {
    const config = "paths:\n- path: '**'\n  roles: {team-cd: hand}\n";
    const { root } = folderWith({ ...plainFiles, ".field-ownership.yaml": config });
    const { stdout } = await cli(`blame ${args} -o json`, { cwd: root });
    const fields: { managers: { manager: string; role: string }[] }[] = JSON.parse(stdout).objects[0].fields;
    const managers = fields.flatMap((field) => field.managers);
    expect(new Set(managers.filter(({ manager }) => manager === "team-cd").map(({ role }) => role))).toEqual(new Set(["hand"]));
  },
);
