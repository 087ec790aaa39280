import { afterEach, expect, test, vi } from "vitest";
import { configMap, deployerObject } from "../../../support/catalog.ts";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";
import { pathWithHelm } from "../../../support/helm.ts";

afterEach(() => vi.unstubAllEnvs());

test("a release whose values use a YAML alias is planned", async () => {
  const { root: cwd } = folderWith({
    ".git/config": "",
    "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "shop/values.yaml": '{"dns": "Default"}',
    "shop/templates/map.yaml": configMap("a"),
    "release.yaml": deployerObject(
      "HelmRelease",
      "shop",
      "chart: {spec: {chart: shop, sourceRef: {kind: GitRepository, name: flux-system}}}",
      "values: {dns: &policy None, fallback: *policy}",
    ),
    "live.yaml": configMap("b"),
  });
  vi.stubEnv("PATH", pathWithHelm());
  const { stdout } = await cli("check -f release.yaml --live live.yaml -o json", { cwd });
  expect(JSON.parse(stdout).units).toContainEqual(
    expect.objectContaining({
      name: "shop",
      objects: [expect.objectContaining({ object: expect.objectContaining({ name: "a" }) })],
    }),
  );
});
