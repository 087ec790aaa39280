import path from "node:path";
import { describe, expect, test } from "vitest";
import { createProjectConfigs } from "../../../../server/io/files/projectConfig.ts";
import { folderWith } from "../../../support/folder.ts";

/** "name namespace chart values…" for each release that the file is a part of. */
async function listReleases(entries: string, file: string): Promise<readonly string[]> {
  const { root } = folderWith({ ".field-ownership.yaml": `paths:\n${entries}\n`, "charts/shop/Chart.yaml": "" });
  const configs = createProjectConfigs(
    () => undefined,
    () => [root],
  );
  await configs.refresh([root], undefined);
  const relative = (one: string): string => path.relative(root, one).replaceAll("\\", "/");
  return configs.listConfiguredReleases(path.join(root, file)).map(({ name, rules, chart, remote, values }) => {
    const source =
      remote === undefined || "isInstalled" in remote
        ? relative(chart)
        : `${remote.repository}|${remote.chart}|${remote.version}`;
    return [name, rules.namespace ?? "-", source, ...values.map(relative)].join(" ");
  });
}

describe("single-release project configs keep their meaning", () => {
  test.each([
    [
      "- {path: charts/shop/**, release: shop, values: envs/prod.yaml, namespace: a}",
      "shop a charts/shop envs/prod.yaml",
    ],
    ["- {path: /charts/shop/, release: shop, values: [a.yaml, b.yaml]}", "shop - charts/shop a.yaml b.yaml"],
    ['- {path: "**", namespace: a}\n- {path: charts/shop/**, release: shop}', "shop a charts/shop"],
    ["- {path: charts/shop/**, release: shop, namespace: a}\n- {path: charts/**, namespace: b}", "shop b charts/shop"],
    [
      "- {path: charts/shop/**, release: old, namespace: a, values: a.yaml}\n- {path: charts/shop/**, release: new}",
      "new a charts/shop",
    ],
    ["- {path: charts/shop/**, release: shop, version: 2}", "shop - charts/shop"],
  ])("%s", async (entries, expected) => {
    expect((await listReleases(entries, "charts/shop/templates/web.yaml")).at(-1)).toBe(expected);
  });

  test("a later entry for the same release replaces the earlier one", async () => {
    const entries = "- {path: charts/shop/**, release: shop}\n- {path: charts/shop/**, release: shop, values: a.yaml}";
    expect(await listReleases(entries, "charts/shop/values.yaml")).toEqual(["shop - charts/shop a.yaml"]);
  });
});

test.each([
  ["values-prod.yaml", ["prod"]],
  ["values-test.yaml", ["test"]],
  ["values-other.yaml", []],
  ["values.yaml", ["prod", "test"]],
  ["templates/values-map.yaml", ["prod", "test"]],
])("%s is a part of %j", async (file, namespaces) => {
  const entries = ["prod", "test"].map(
    (name) => `- {path: charts/shop/**, release: shop, namespace: ${name}, values: charts/shop/values-${name}.yaml}`,
  );
  expect(
    (await listReleases(entries.join("\n"), `charts/shop/${file}`)).map((release) => release.split(" ")[1]),
  ).toEqual(namespaces);
});

test.each([
  ["chart: acme/cache, version: 7.1.0", "cache - acme|cache|7.1.0 prod.yaml"],
  [
    'chart: "oci://example.org:5000/charts/cache:7.1.0", release: hot',
    "hot - oci://example.org:5000/charts|cache|7.1.0 prod.yaml",
  ],
  ["chart: charts/shop", "shop - charts/shop prod.yaml"],
])("a lone values file defines a release with %s", async (keys, expected) => {
  expect(await listReleases(`- {path: prod.yaml, ${keys}}`, "prod.yaml")).toEqual([expected]);
});
