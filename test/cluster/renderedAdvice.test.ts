/** Advice and code frames for what the real Helm and kustomize render, against saved live objects. */
import { symlinkSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { expect, inject, test } from "vitest";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";
import { copyVerdictCase } from "../support/verdictCase.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();

test.each([
  ["grown-claim", "--helm pantry -n r42 --reset-values", 1, / To keep it, use the live value\. .* even with force/],
  ["flux-job", "-f clusters -f apps -R --crds crds.yaml", 1, /kustomize.toolkit.fluxcd.io\/force: enabled/],
  ["common-labels", "-k prod", 1, /✗ .* prod\/kustomization.yaml:7\n.* If commonLabels adds crew/s],
  ["adopted-release-custom-resource", "-f release.yaml", 0, /1 to update/],
  ["inline-values", "-f app.yaml", 0, /! .* 5 → 2 .* app\.yaml:14\n/],
])("%s", async (name, flags, code, output) => {
  const { root } = folderWith();
  symlinkSync(join(inject("deployers"), "helm4"), join(root, "helm"));
  const variables = { PATH: [root, dirname(cluster.kubectlPath), process.env.PATH].join(delimiter) };
  const result = await cli(`check ${flags} --live live.yaml --verbose`, { cwd: copyVerdictCase(name), variables });
  expect(result).toMatchObject({ code, stdout: expect.stringMatching(output) });
  expect(result.stdout + result.stderr).not.toContain("canary");
});
