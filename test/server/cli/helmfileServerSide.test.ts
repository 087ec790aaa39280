import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../support/cli.ts";
import { liveCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";
import { helmText, pathWithHelm } from "../../support/helm.ts";

test.each([
  ["", "", "server-side"],
  ["", "serverSide: false", "helm3"],
  ["serverSide: false", "", "helm3"],
  ["serverSide: false", "serverSide: ''", "helm3"],
  ["serverSide: false", "serverSide: 'true'", "server-side"],
  ["serverSide: false", "serverSide: auto", "server-side"],
])("helmDefaults {%s} and a new release with {%s} apply %s", async (defaults, options, method) => {
  const { root: cwd } = folderWith({
    ".git/config": "",
    "helmfile.yaml": `helmDefaults: {${defaults}}\nreleases:\n- {name: shop, namespace: shop, chart: ./chart, ${options}}\n`,
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/values.yaml": '{"dns": "Default"}',
    "chart/templates/settings.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n",
  });
  const { cluster: client } = liveCluster(
    () => undefined,
    () => undefined,
    0,
  );
  const { stdout } = await cli("check --helmfile helmfile.yaml -o json", {
    cwd,
    client,
    variables: { PATH: pathWithHelm(helmText) },
  });
  const { objects }: JsonReport = JSON.parse(stdout);
  expect(objects).toMatchObject([{ verdict: "creates", as: { with: method } }]);
});
