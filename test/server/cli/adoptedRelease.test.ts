/** A release that Helm installed, and whose objects Argo CD has applied since. */
import { afterEach, expect, test, vi } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { createAdoptedRelease } from "../../support/adoptedRelease.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { pathWithHelm } from "../../support/helm.ts";

afterEach(() => vi.unstubAllEnvs());

async function run(command: string, application: string, isInCluster: boolean, hasStatus = true): Promise<string> {
  const { root } = folderWith(createAdoptedRelease(application, isInCluster, hasStatus));
  vi.stubEnv("PATH", pathWithHelm());
  return (await cli(`${command} --helm web --release web -n shop --reset-values --live live`, { cwd: root })).stdout;
}

const listAdvice = (output: string): readonly string[] =>
  (JSON.parse(output) as JsonReport).findings.flatMap(({ severity, advice }) =>
    severity === "hint" ? [] : (advice ?? []),
  );
const stop = "Application web deploys this release now: stop upgrading it with Helm";

test("all advice starts with stopping Helm, and none removes Argo CD or forces", async () => {
  const output = await run("check", "web", true);
  const advice = listAdvice(await run("check -o json", "web", true));
  expect(new Set(advice.map((text) => text.split(". ")[0]))).toEqual(new Set([stop]));
  expect(output).not.toMatch(/cascade|force/);
});

test.each([true, false])("the plan is to commit, and offers no choice (with a status: %s)", async (hasStatus) => {
  const plan = `${stop}.\n  1. Commit your change`;
  expect((await run("check", "web", true, hasStatus)).split("\n\n").at(-1)).toContain(plan);
  const output = await run("resolve", "web", true, hasStatus);
  expect(output.slice(0, plan.length)).toBe(plan);
  expect(output).not.toMatch(/keep-mine|force/);
});

test("resolve --verbose says so before its choices, and recommends none", async () => {
  const output = await run("resolve --yes --verbose", "web", true);
  expect(output).toContain("[keep-mine]");
  expect(output.split("[keep-mine]")[0]).toContain(stop);
  expect(output).not.toContain("Chosen");
});

test.each([
  ["platform", true],
  ["web", false],
])("the advice is conditional for the Application %s, in the cluster: %s", async (application, isInCluster) => {
  expect(listAdvice(await run("check -o json", application, isInCluster))).toContainEqual(
    expect.stringMatching(
      `^If Application ${application} deploys this release now, stop upgrading it with Helm. To keep it only here`,
    ),
  );
});
