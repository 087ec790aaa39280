import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { pinOciChartAdvice } from "../../../server/io/remoteSources/address.ts";
import { deployerObject } from "../../support/catalog.ts";
import { cli } from "../../support/cli.ts";
import { createFakeCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";

const createApplication = (source: string): string =>
  deployerObject("Application", "a", `source: {${source}, targetRevision: latest}`);

test.each([
  ["an Application's OCI source", createApplication("repoURL: 'oci://a.test/web', path: .")],
  ["an Application's OCI chart", createApplication("repoURL: a.test, chart: web")],
  [
    "an OCIRepository",
    deployerObject("HelmRelease", "a", "chartRef: {kind: OCIRepository, name: s}") +
      deployerObject("OCIRepository", "s", "url: oci://a.test/web", "ref: {tag: latest}"),
  ],
  [
    "a chart template of the kind OCIRepository",
    deployerObject(
      "HelmRelease",
      "a",
      "chart: {kind: OCIRepository, spec: {url: 'oci://a.test/web', ref: {tag: latest}}}",
    ),
  ],
])("%s with the tag latest is not checked, and fetching is not advised", async (_, text) => {
  const { root: cwd } = folderWith({ ".git/HEAD": "", "unit.yaml": text });
  const { stdout } = await cli("check -f unit.yaml -o json", { cwd, client: createFakeCluster().cluster });
  const { units }: JsonReport = JSON.parse(stdout);
  expect(units.flatMap(({ notChecked }) => notChecked)).toMatchObject([
    {
      reason: expect.stringContaining("helm pulls only tags that are versions, and not latest"),
      nextStep: pinOciChartAdvice,
    },
  ]);
});
