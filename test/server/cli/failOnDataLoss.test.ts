import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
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

test("--fail-on data-loss fails on a warning that loses data, and on no other", async () => {
  const run = (whenScaled: string, flags: string) =>
    cli(`${check} --force-conflicts -o json${flags}`, { cwd: scaleDown(whenScaled) });
  const results = [
    await run("Delete", " --fail-on data-loss"),
    await run("Delete", ""),
    await run("Retain", " --fail-on data-loss"),
  ];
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
  expect((await cli(`${check} --full-commands`, { cwd })).stdout).toContain(
    `help: To migrate the stored objects, run \`${command}\``,
  );
});
