/** Every fix on the real server: the text that it leaves is applied, or its command is run in a shell. */

import { execFileSync } from "node:child_process";
import { symlinkSync } from "node:fs";
import { beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { declarePartialOrComplete } from "../../server/checks/fixes/applyAs.ts";
import { fixes } from "../../server/checks/fixes/fixes.ts";
import { forceFirstApply } from "../../server/checks/fixes/force.ts";
import { skipChartCrds } from "../../server/checks/fixes/skipCrds.ts";
import { settlingCases } from "../controllers/settling/cases.ts";
import { isFix } from "../support/check.ts";
import { folderWith } from "../support/folder.ts";
import { sampleInShortRun } from "../support/shortRun.ts";
import { type FixResult, findingsFor, fixesFor } from "./ask.ts";
import { differences } from "./differences.ts";
import { applyNow, playHistory, readLive } from "./play.ts";
import { copiedCommands } from "./scenarios/copiedCommands.ts";
import { deployment } from "./scenarios/deployments.ts";
import { textFixes } from "./scenarios/fixes.ts";
import { liveFixes } from "./scenarios/liveFixes.ts";
import { sharedServer } from "./sharedServer.ts";
import { at } from "./valueAt.ts";

const fixScenarios = [...textFixes, ...liveFixes, ...copiedCommands];
const cluster = sharedServer();
const programs = folderWith().root;
symlinkSync(cluster.kubectlPath, `${programs}/kubectl`);

test("every fix has a scenario", () => {
  const triedWithArgoCd = settlingCases.flatMap((settlingCase) => settlingCase.fixes);
  const tried = new Set([
    ...fixScenarios.map(({ fix }) => fix.split(" ", 1)[0]),
    ...triedWithArgoCd,
    declarePartialOrComplete.id,
  ]);
  // That flag changes which objects Helm sends, which chartCrds.test.ts plays.
  tried.add(skipChartCrds.id);
  // That fix is for a saved object alone. It copies the flag with which `keep-mine` forces a first apply.
  tried.add(forceFirstApply.id);
  expect(fixes.map(({ id }) => id).filter((id) => !tried.has(id))).toEqual([]);
});

describe.each(sampleInShortRun("scenarios of fixes", fixScenarios, 3))("$fix: $title", (scenario) => {
  const { manager, force = false, us = [], code, manifest } = scenario;
  const apply = { force: force ? "on" : "off" } as const;
  const text = manager === undefined ? manifest : `# field-manager: ${manager}\n${manifest}`;
  let fix: FixResult | undefined;
  beforeAll(async () => {
    await playHistory(cluster, scenario);
    const offered = await fixesFor(cluster.kubeconfig, text, { apply, us, code });
    fix = offered.find((one) => isFix(one, scenario.fix));
    expect(fix, `offered: ${offered.map(({ id, title }) => `${id} ${title}`)}`).toBeDefined();
  });

  test("has the promised result", async () => {
    expect(fix?.copies === undefined).toBe(scenario.changes === undefined);
    const before = parse((await readLive(cluster, manifest)) ?? "");
    if (fix?.copies !== undefined) runInShell(fix.copies);
    const changed = parse((await readLive(cluster, manifest)) ?? "");
    for (const [path, value] of scenario.changes ?? []) expect([path, at(changed, path)]).toEqual([path, value]);
    const noted = /^\/(metadata\/(managedFields|resourceVersion|generation)|status)/;
    expect(differences(before, changed).filter((place) => !noted.test(place))).toHaveLength(
      scenario.changes?.length ?? 0,
    );

    const after = fix?.text ?? "";
    const applier = /^# field-manager: (\S+)/.exec(after)?.[1] ?? "";
    if (scenario.forcesOnce) {
      expect(fix?.options).toEqual(["--force-conflicts"]);
      expect(await applyNow(cluster, after, applier, false)).toContain('"Conflict"');
      await applyNow(cluster, after, applier, true);
    }
    const findings = await findingsFor(cluster.kubeconfig, after, apply);
    expect(findings.map((finding) => finding.code).filter((found) => found === code)).toEqual([]);
    expect(await applyNow(cluster, after, applier, force)).not.toContain('"Failure"');
    const live = parse((await readLive(cluster, manifest)) ?? "");
    for (const [path, value] of scenario.holds) expect([path, at(live, path)]).toEqual([path, value]);
    if (scenario.records !== undefined) expect(recordsOf(live)).toEqual(scenario.records);
  });
});

test("applying under a release's former field manager needs no force", async () => {
  const manifest = deployment("fi-before", { pod: "hostIPC: false" });
  await playHistory(cluster, { history: [{ by: "helm", apply: manifest }], manifest });
  const [first] = await findingsFor(cluster.kubeconfig, `# field-manager: agent\n${manifest}`, { force: "off" });
  expect(first?.advice).toContain("apply it as helm");
  expect(await applyNow(cluster, manifest, "agent", false)).toContain('"Conflict"');
  expect(await applyNow(cluster, manifest, "helm", false)).not.toContain('"Failure"');
});

test("a file marked partial reports no removals, and one marked complete reports those of the real apply", async () => {
  const manifest = deployment("fi-partial", {});
  await playHistory(cluster, {
    history: [{ by: "ci", apply: deployment("fi-partial", { spec: "minReadySeconds: 9" }) }],
    manifest,
  });
  const apply = { force: "off" } as const;
  const offered = await fixesFor(cluster.kubeconfig, manifest, { apply, code: "removes-field" });
  const [partial = manifest, complete = manifest] = offered
    .filter(({ id }) => id === declarePartialOrComplete.id)
    .map(({ text }) => text);
  expect(await findingsFor(cluster.kubeconfig, partial, apply)).toEqual([]);
  expect(await findingsFor(cluster.kubeconfig, complete, apply)).toMatchObject([
    { message: expect.stringMatching(/^Apply will .*minReadySeconds/) },
  ]);
  expect(await applyNow(cluster, complete, "ci", false)).not.toMatch(/"Failure"|minReadySeconds/);
});

/** Runs a command as a user who pasted it. Its cluster must be in the command, so the environment names none. */
function runInShell(copied: string): void {
  const env = { PATH: `${programs}:/usr/bin:/bin`, HOME: programs };
  execFileSync("sh", { input: `set -e\n${copied}`, env, cwd: programs, stdio: ["pipe", "ignore", "pipe"] });
}

function recordsOf(live: {
  readonly metadata: { readonly managedFields: readonly { readonly manager: string; readonly subresource?: string }[] };
}) {
  return live.metadata.managedFields
    .filter(({ subresource }) => subresource === undefined)
    .map(({ manager }) => manager)
    .sort();
}
