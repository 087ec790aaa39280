import { expect, test } from "vitest";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";

const files = {
  "empty.yaml": "",
  "comments.yaml": "---\r\n# Source: web.yaml\r\n---\r\n",
  "a.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {a: b}\n",
};

test.each([
  ["check -f empty.yaml", 0],
  ["check -f empty.yaml --strict", 1],
  ["check -f comments.yaml --strict", 1],
  ["diff -f empty.yaml", 4],
])("%s reports that nothing is applied", async (line, exitCode) => {
  const { code, stdout, stderr } = await cli(line, { cwd: folderWith(files).root, cluster: {} });
  expect([code, stdout + stderr]).toEqual([exitCode, expect.stringContaining("it holds no objects")]);
});

test("an empty file beside a manifest is accepted, as by kubectl", async () => {
  const { stderr } = await cli("check -f empty.yaml -f a.yaml", { cwd: folderWith(files).root, cluster: {} });
  expect(stderr).not.toContain("empty.yaml");
});
