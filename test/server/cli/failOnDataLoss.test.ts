import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { copyVerdictCase } from "../../support/verdictCase.ts";

const check = "check -f manifest.yaml --live live.yaml";
const live = readFileSync(
  path.join(import.meta.dirname, "../../data/verdicts/claim-templates-removed/live.yaml"),
  "utf8",
);

/** A StatefulSet that goes from three replicas to two. */
function scaleDown(whenScaled: string): string {
  const { spec, apiVersion, kind, metadata } = parse(live);
  const manifest = {
    apiVersion,
    kind,
    metadata: { name: metadata.name, namespace: metadata.namespace },
    spec: { ...spec, replicas: 2, persistentVolumeClaimRetentionPolicy: { whenScaled } },
  };
  return folderWith({
    "manifest.yaml": stringify(manifest),
    "live.yaml": stringify({ apiVersion, kind, metadata, spec: { ...spec, replicas: 3 } }),
  }).root;
}

test("by default, a warning fails the check if it loses data, and no other does", async () => {
  const run = (whenScaled: string, flags: string) =>
    cli(`${check} --force-conflicts -o json${flags}`, { cwd: scaleDown(whenScaled) });
  const results = [await run("Delete", ""), await run("Delete", " --fail-on error"), await run("Retain", "")];
  expect(results.map(({ code }) => code)).toEqual([1, 0, 0]);
  const { findings }: JsonReport = JSON.parse(results[0]?.stdout ?? "");
  expect(findings.filter(({ dataLoss }) => dataLoss)).toMatchObject([{ code: "loses-claims", severity: "warning" }]);
});

test("--fail-on data-loss fails on errors", async () => {
  expect((await cli(`${check} --fail-on data-loss`, { cwd: copyVerdictCase("stored-version") })).code).toBe(1);
});

test("a command is in help and in the JSON advice, and not in the message", async () => {
  const cwd = copyVerdictCase("stored-version");
  const { findings }: JsonReport = JSON.parse((await cli(`${check} -o json`, { cwd })).stdout);
  const { command = "none", advice, message } = findings.find(({ severity }) => severity === "error") ?? {};
  expect(command).toMatch(/^kubectl .*\S$/);
  expect([advice?.includes(command), message?.includes("kubectl")]).toEqual([true, false]);
  expect((await cli(`${check} --full-commands`, { cwd })).stdout).toContain(`  ${command}\n`);
});

describe("a loss of data", () => {
  const inputs = "-f manifest.yaml --live live.yaml --force-conflicts";
  const run = (line: string) => cli(line.replace("INPUTS", inputs), { cwd: scaleDown("Delete") });
  const lastLineOfLoss = /Data loss: PVC default\/files-till-2\.( `)?\n$/;

  test.each([
    ["plan", "stdout"],
    ["markdown", "stdout"],
    ["github", "stdout"],
    ["json", "stderr"],
    ["gitlab", "stderr"],
    ["sarif", "stderr"],
  ] as const)("fails check -o %s, whose %s ends with it", async (format, stream) => {
    const answer = await run(`check INPUTS -o ${format}`);
    expect([answer.code, answer[stream]]).toEqual([1, expect.stringMatching(lastLineOfLoss)]);
  });

  test.each(["plan", "markdown", "github", "gitlab", "sarif"])(
    "has its entry in -o %s while it fails",
    async (format) => {
      const advice = "object: PersistentVolumeClaim default/files-till-2";
      expect((await run(`check INPUTS -o ${format}`)).stdout).toContain(advice);
      const accepted = await run(`check INPUTS -o ${format} --fail-on error`);
      expect(accepted).toMatchObject({ code: 0, stdout: expect.not.stringContaining(advice) });
    },
  );

  test("passes once its claim is named", async () => {
    const cwd = scaleDown("Delete");
    const config = 'paths: [{path: "**", ignores: [{code: loses-claims, object: PVC files-till-2, reason: closed}]}]';
    writeFileSync(path.join(cwd, ".field-ownership.yaml"), config);
    expect((await cli(`check ${inputs}`, { cwd })).code).toBe(0);
  });

  test("fails resolve, unless it is accepted", async () => {
    const { code, stdout } = await run("resolve INPUTS --yes");
    expect([code, stdout]).toEqual([1, expect.stringMatching(lastLineOfLoss)]);
    expect(JSON.parse((await run("resolve INPUTS --yes -o json")).stdout).resolved).toBe(false);
    expect((await run("resolve INPUTS --yes --fail-on error")).code).toBe(0);
  });

  test("is a difference for diff", async () => {
    expect((await run("diff INPUTS")).code).toBe(1);
  });
});
