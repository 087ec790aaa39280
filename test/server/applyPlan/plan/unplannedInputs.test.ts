/**
 * Units and files that yield no planned object.
 *
 * @module-tag spies
 */
import { afterEach, expect, test, vi } from "vitest";
import * as planning from "../../../../server/applyPlan/plan/planBuild.ts";
import * as layers from "../../../../server/desiredState/render/kustomize/renderer.ts";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";
import { overlayFiles } from "../../../support/workspace.ts";

afterEach(() => vi.restoreAllMocks());

const configMap = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: other}\n";

function check(flags: string, files: Readonly<Record<string, string>>): ReturnType<typeof cli> {
  return cli(`check ${flags} --live live`, { cwd: folderWith({ ...overlayFiles, ...files }).root });
}

function crash(): never {
  throw new TypeError("planted-secret");
}

test.each([
  ["rendered", () => vi.spyOn(layers, "createKustomizeRenderer").mockReturnValue({ render: crash })],
  ["planned", () => vi.spyOn(planning, "planUnitRendering").mockImplementation(crash)],
])("an exception while a unit is %s is that unit's gap", async (_, breakUnit) => {
  breakUnit();
  const { stdout, stderr } = await check("-f prod -f other.yaml", { "other.yaml": configMap });
  expect(stdout).toContain("prod: not checked: an unexpected error occurred (TypeError)");
  expect(stdout).toContain("ConfigMap other");
  expect(stdout + stderr).not.toContain("planted-secret");
});

test.each(["-k prod", "-f prod", "-f base/web.yaml", "--helm shop", "--helm shop --release shop", "-f shop -R"])(
  "a broken .field-ownership.yaml is a usage error with %s",
  async (flags) => {
    const { code, stderr } = await check(flags, {
      ".field-ownership.yaml": "paths: 3\n",
      "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
      "shop/templates/other.yaml": configMap,
    });
    expect(stderr).toMatch(/^error: .*\.field-ownership\.yaml, line 1/);
    expect(code).toBe(2);
  },
);

test.each(["-k empty", "-f empty"])("a kustomization without objects fails --strict with %s", async (flags) => {
  const { code, stdout } = await check(`${flags} --strict`, {
    "empty/kustomization.yaml": "resources: [none.yaml]\n",
    "empty/none.yaml": "",
  });
  expect(stdout).toContain("empty renders no objects");
  expect(code).toBe(1);
});

test("a named file that its deployer excludes is reported", async () => {
  const { stdout } = await check("-f apps/skipped.yaml", {
    "apps/skipped.yaml": configMap.replace("other", "skipped"),
    "apps/other.yaml": configMap,
    "app.yaml": `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: apps}
spec: {source: {path: apps, directory: {exclude: skipped.yaml}}}
`,
  });
  expect(stdout).toContain("apps/skipped.yaml:1: not compared: apps does not apply this file");
});

test("an overlay that cannot be rendered stays in the result when its base is named", async () => {
  const { stdout } = await check("-f base/web.yaml", {
    "dev/kustomization.yaml": "namespace: dev\nresources: [../base, none.yaml]\n",
  });
  expect(stdout).toMatch(/\? dev.*: not checked: .*none\.yaml/);
});
