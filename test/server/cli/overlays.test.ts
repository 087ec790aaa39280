/** `check -f` of a folder with kustomizations: what several overlays use is checked as part of each. */
import { expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";

const settings = (word: string): string => `apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
data:
  word: ${word}
`;
const live = (namespace: string, word: string): string => `apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
  namespace: ${namespace}
  managedFields:
    - { manager: ops, operation: Update, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: { "f:data": { "f:word": {} } } }
data:
  word: ${word}
`;
const tree = {
  "repository/base/kustomization.yaml": "resources: [settings.yaml]\n",
  "repository/base/settings.yaml": settings("a"),
  "repository/dev/kustomization.yaml": "resources: [../base]\nnamespace: dev\n",
  "repository/test/kustomization.yaml": "resources: [../base]\nnamespace: test\n",
  "repository/prod/kustomization.yaml": "resources: [../base]\nnamespace: prod\n",
  "live/dev.yaml": live("dev", "b"),
  "live/test.yaml": live("test", "a"),
  "live/prod.yaml": live("prod", "c"),
};
const check = "check -R -f repository --live live --field-manager ci";

test("a finding is reported once for each overlay that has it", async () => {
  const { root } = folderWith(tree);
  const { stdout, stderr, code } = await cli(check, { cwd: root });
  const told = stdout.split("\n").filter((line) => line.includes("error:"));
  expect(told).toEqual([
    expect.stringMatching(
      /^repository.base.settings\.yaml:6:3: error: Apply of repository\/dev will fail: "ops" sets data.word \(live "b", file "a"\)/,
    ),
    expect.stringMatching(
      /^repository.base.settings\.yaml:6:3: error: Apply of repository\/prod will fail: "ops" sets data.word \(live "c", file "a"\)/,
    ),
  ]);
  expect(stdout).toContain("Apply will fail for 2 of 3 objects: 2 errors");
  expect(stderr).toBe("");
  expect(code).toBe(1);
});

test("a base is checked as part of the chosen overlay only, and a named overlay in any case", async () => {
  const { root } = folderWith({ ...tree, "repository/.field-ownership.yaml": 'paths: [{ path: "base/**", overlay: test }]\n' });
  const { stdout } = await cli(check.replace("repository", "repository/base"), { cwd: root });
  expect(stdout).toBe("1 object in 2 files: 1 unchanged; no findings\n");
  expect((await cli(check.replace("repository", "repository/prod"), { cwd: root })).code).toBe(1);
});
