import { readFileSync, symlinkSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";

const configMap = (name: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\n`;
const cluster = {
  state: "absent",
  source: { from: "cluster", context: "test", namespace: "default", namespaceAssumed: true },
} as const;

test("a comma separates files, as in kubectl, unless a file has that name", async () => {
  const { root: cwd } = folderWith({ "a.yaml": configMap("a"), "b.yaml": configMap("b"), "c,d.yaml": configMap("c") });
  expect((await cli("check -f a.yaml,b.yaml -f c,d.yaml", { cwd, cluster })).stdout).toContain(
    "ConfigMap a, b, c: to create",
  );
});

test("a folder's Kustomization without an extension is found", async () => {
  const { root: cwd } = folderWith({
    "base/kustomization.yaml": "resources: [a.yaml]\n",
    "base/a.yaml": configMap("a"),
    "prod/Kustomization": "resources: [../base]\n",
  });
  expect((await cli("check -f prod", { cwd, cluster })).stdout).toContain("1 to create");
});

test.each(["a.yaml", "link.json"])("save does not overwrite its input: --to %s", async (target) => {
  const { root: cwd } = folderWith({ "a.yaml": configMap("a") });
  symlinkSync("a.yaml", path.join(cwd, "link.json"));
  const { code, stderr } = await cli(`save -f a.yaml --to ${target}`, { cwd, cluster });
  expect(stderr).toContain(`nothing was saved: ${target} is one of the inputs`);
  expect([code, readFileSync(path.join(cwd, "a.yaml"), "utf8")]).toEqual([2, configMap("a")]);
});
