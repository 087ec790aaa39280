/** A source that cannot be rendered here hides no fault of the unit's other sources. */
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../support/cli.ts";
import { application, claim, repositoryUrl, toYaml } from "../../support/environments.ts";
import { folderWith } from "../../support/folder.ts";
import { startSession } from "../../support/session.ts";

const chart = { repoURL: "https://charts.example.com", chart: "wiki", targetRevision: "1.0.0" };
const local = { repoURL: repositoryUrl, targetRevision: "HEAD", path: "wiki" };
const brokenKustomization = "resources: [data.yaml, role.yaml]\n";

function createFiles(
  sources: readonly object[],
  kustomization = brokenKustomization,
  data = claim("fast"),
): Record<string, string> {
  const { spec, ...wiki } = application("wiki", "");
  return {
    ".git/HEAD": "",
    ".git/config": `[remote "origin"]\n\turl = ${repositoryUrl}\n`,
    "apps/wiki.yaml": toYaml({ ...wiki, spec: { ...(spec as object), source: undefined, sources } }),
    "wiki/kustomization.yaml": kustomization,
    "wiki/data.yaml": toYaml(data),
  };
}

async function check(files: Record<string, string>) {
  const { code, stdout } = await cli("check -R -f . -o json", { cwd: folderWith(files).root, cluster: {} });
  const { findings, units }: JsonReport = JSON.parse(stdout);
  const errors = findings.flatMap((finding) => (finding.severity === "error" ? finding.code : []));
  return { code, errors, gaps: units.flatMap(({ notChecked }) => notChecked.map(({ cause }) => cause)) };
}

test.each([
  ["after a chart that was not fetched", [chart, local], "not-fetched"],
  ["before it", [local, chart], "not-fetched"],
  ["beside a plugin", [{ ...local, path: "apps", plugin: { name: "cue" } }, local], "unsupported"],
  [
    "beside a folder that only another branch may have",
    [{ ...local, path: "next", targetRevision: "next" }, local],
    "invalid-input",
  ],
])("a source that does not build is an error %s", async (_, sources, cause) => {
  expect(await check(createFiles(sources))).toEqual({ code: 1, errors: ["build-fails"], gaps: [cause] });
});

test("an invalid object is an error beside a chart that was not fetched", async () => {
  const files = createFiles([chart, local], "resources: [data.yaml]\n", claim("fast", "Not_A_Name"));
  expect(await check(files)).toMatchObject({ code: 1, gaps: expect.arrayContaining(["not-fetched"]) });
});

test.each([
  ["a remote base", "resources: [https://example.org/base.yaml, role.yaml]\n"],
  [
    "a remote chart",
    "helmCharts: [{name: wiki, repo: https://charts.example.com, version: 1.0.0}]\nresources: [role.yaml]\n",
  ],
])("a missing file is an error beside %s of its kustomization", async (_, kustomization) => {
  expect(await check(createFiles([local], kustomization))).toMatchObject({ code: 1, errors: ["build-fails"] });
});

test("the editor shows the error too", async () => {
  const { session, open } = startSession(createFiles([chart, local]));
  open("wiki/kustomization.yaml", brokenKustomization);
  await session.waitForLiveReads("wiki/kustomization.yaml");
  expect((await session.getDiagnostics("wiki/kustomization.yaml"))?.map(({ code }) => code)).toEqual(["build-fails"]);
  session.dispose();
});
