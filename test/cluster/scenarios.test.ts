/**
 * Each scenario runs on a real server. Then the session, the language server and the API server are queried about the
 * same manifest: we must predict kubectl's result, and after our fix an apply must not change any other owner's field.
 */

import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createCliCluster } from "../../server/io/cluster/main.ts";
import type { Prediction } from "../../shared/ownership/prediction/predict.ts";
import { folderWith } from "../support/folder.ts";
import { readHoverText } from "../support/hoverText.ts";
import type { LspClient } from "../support/lspClient.ts";
import { sampleInShortRun } from "../support/shortRun.ts";
import { leavingFix, predictionOf, type Shown, show } from "./ask.ts";
import { countChangedLines, runInProcess } from "./commandsInProcess.ts";
import type { ClusterObject } from "./connect.ts";
import { startLanguageServer } from "./languageServer.ts";
import { othersFields } from "./othersFields.ts";
import { define, kubectlApply, playHistory, readLive, type Verdict, verdictOf } from "./play.ts";
import { customResources } from "./scenarios/customResources.ts";
import { deployments } from "./scenarios/deployments.ts";
import { otherKinds } from "./scenarios/otherKinds.ts";
import { spellings } from "./scenarios/spellings.ts";
import { sharedServer } from "./sharedServer.ts";
import { at } from "./valueAt.ts";

const allScenarios = [...deployments, ...otherKinds, ...customResources, ...spellings];
// Few findings promise that a value stays. Their scenarios are always played, since a sample could miss them all.
const scenarios = [
  ...allScenarios.filter(({ expected }) => "promisesValue" in expected),
  ...sampleInShortRun(
    "scenarios",
    allScenarios.filter(({ expected }) => !("promisesValue" in expected)),
    5,
  ),
];
const cluster = sharedServer();
let editor: LspClient;
beforeAll(async () => {
  // Before the editor's first query: it caches discovery for five seconds, and a fast machine reaches the next kind
  // sooner.
  for (const definition of new Set(scenarios.flatMap(({ definitions = [] }) => definitions)))
    await define(cluster, definition);
  editor = await startLanguageServer({ settings: { cluster: { connect: "auto", kubeconfig: cluster.kubeconfig } } });
});
afterAll(() => editor.stop());
const connection = createCliCluster(undefined);
afterAll(() => connection.dispose());

describe.each(scenarios)("$title", (scenario) => {
  const { manager, expected, linesRemovedByMigration = [] } = scenario;
  const text = `# field-manager: ${manager}\n${scenario.manifest}`;
  let before: string | undefined;
  let verdict: Verdict;
  let prediction: Prediction;
  let shown: Shown;

  beforeAll(async () => {
    await playHistory(cluster, scenario);
    before = await readLive(cluster, text);
    verdict = await verdictOf(cluster, text, manager);
    prediction = await predictionOf(cluster.kubeconfig, text);
    shown = await show(editor, text);
  });
  afterAll(() => editor.close(shown.uri));

  const command = (...args: string[]) =>
    runInProcess(connection, [...args, "-f", "-", "--kubeconfig", cluster.kubeconfig, "--context", "getter"], text);

  test("with read access only, diff shows the values that an administrator's kubectl diff shows", async () => {
    const theirs = await cluster.kubectl(
      ["diff", "--server-side", "--force-conflicts", `--field-manager=${manager}`, "-f", "-"],
      text,
    );
    const ours = await command("diff", "--force-conflicts");
    if (prediction.verdict === "undecided" || prediction.uncertain.length > 0)
      return expect([ours.code, ours.stderr]).toEqual([4, expect.stringContaining("1 not checked")]);
    expect(Math.min(ours.code, 2), ours.stderr).toBe(Math.min(theirs.code, 2));
    // The two mask Secrets differently, and only the server adds defaults to a new object.
    if (theirs.code < 2 && before !== undefined && !text.includes("kind: Secret"))
      expect(countChangedLines(ours.stdout)).toEqual({
        ...countChangedLines(theirs.stdout),
        ...Object.fromEntries(linesRemovedByMigration.map((line) => [line, -1])),
      });
  });

  test("the output of save gives the same report offline, except for Secrets", async () => {
    const saved = folderWith().write("saved.json", (await command("save", "--show-hidden")).stdout);
    const offline = await command("check", "-o", "json", "--live", saved);
    if (before !== undefined && text.includes("kind: Secret"))
      expect(offline.stdout).toContain("Secret values are not saved");
    else expect(sortInsertedLines(offline)).toEqual(sortInsertedLines(await command("check", "-o", "json")));
  });

  test("the server answers as the scenario says", () => {
    if (expected.answer === "accepted") expect(verdict.message).toBe("");
    if (expected.answer === "refused") expect(verdict.message).toContain(expected.because);
    if (expected.answer === "conflict") expect(verdict.conflicts.map(({ path }) => path)).toEqual(expected.paths);
  });

  if (expected.answer === "undecided") {
    test("the verdict is undecided, with no conflicts", async () => {
      expect(prediction).toMatchObject({
        verdict: "undecided",
        serverMessage: undefined,
        uncertain: [expect.any(String)],
      });
      expect(shown.conflicts).toEqual([]);
    });
    return;
  }

  test("the prediction is the server's answer, byte for byte", () => {
    expect(prediction.serverMessage ?? "").toBe(verdict.message);
    expect(prediction.uncertain).toEqual([]);
    expect(prediction.verdict).toMatch(
      expected.answer === "accepted" ? /^(creates|changes|unchanged)$/ : expected.answer,
    );
  });

  test("the diagnostics match the server's conflicts", () => {
    const paths = verdict.conflicts.map(({ path }) => path);
    expect(shown.conflicts.map(({ path }) => path).filter((path) => !paths.includes(path))).toEqual([]);
    expect(shown.conflicts).toHaveLength(new Set(paths).size);
    for (const { diagnostic } of shown.conflicts) expect(diagnostic.message).toMatch(/^Apply will fail: /);
  });

  if (expected.answer !== "conflict") {
    test("kubectl gets the predicted answer", async () => {
      const { code, stderr } = await kubectlApply(cluster, text, manager);
      expect(stderr).toContain(verdict.message);
      expect(code).toBe(expected.answer === "accepted" ? 0 : 1);
      const after = await readLive(cluster, text);
      expect(prediction.verdict === "creates").toBe(before === undefined && after !== undefined);
      expect(["unchanged", "refused"].includes(prediction.verdict)).toBe(fieldsOf(after) === fieldsOf(before));
    });
    return;
  }

  test("kubectl is refused with the predicted message, and accepted after the fix", async () => {
    const refused = await kubectlApply(cluster, text, manager);
    expect(refused.stderr).toContain(`error: ${prediction.serverMessage}\nPlease review the fields above`);
    expect(refused.code).toBe(1);
    const promises: { readonly path: string; readonly stays: string }[] = [];
    for (const { path, diagnostic } of shown.conflicts) {
      const hover = await readHoverText(editor, shown.uri, diagnostic.range.start);
      const [, stays] = /Remove the line to keep (.+?) *$/m.exec(hover) ?? [];
      if (stays !== undefined) promises.push({ path, stays });
    }
    let fixed = text;
    for (let now = shown; now.conflicts.length > 0; now = await show(editor, fixed, now)) {
      fixed = editor.edited(now.uri, await leavingFix(editor, now));
    }

    expect(await kubectlApply(cluster, fixed, manager)).toMatchObject({ code: 0 });
    const live = before ?? "";
    const applied = (await readLive(cluster, text)) ?? "";
    if (expected.promisesValue) expect(promises).not.toEqual([]);
    for (const { path, stays } of promises) {
      const steps = path.replaceAll('"', "").match(/[^.[\]]+/g) ?? [];
      expect(JSON.stringify(at(JSON.parse(applied), steps))).toBe(stays);
    }
    const after = othersFields(applied, manager);
    // kubectl converts the client-side apply's entry into one of the new applier.
    expect(after).toEqual(expected.migrates ? {} : othersFields(live, manager, applied));
  });
});

/** An object without its managedFields, which the verdict does not cover. */
function fieldsOf(object: string | undefined): string | undefined {
  if (object === undefined) return undefined;
  const { metadata, ...rest } = JSON.parse(object) as ClusterObject;
  return JSON.stringify({ ...rest, metadata: { ...metadata, managedFields: undefined, resourceVersion: undefined } });
}

/** A saved object has sorted keys, so an edit that copies a live item writes its lines in another order. */
function sortInsertedLines<Result extends { readonly stdout: string }>(result: Result): Result {
  const sortLines = (text: string): readonly string[] =>
    text
      .split("\n")
      .map((line) => line.replace(/^[ -]*/, ""))
      .sort();
  const report = JSON.parse(result.stdout, (key, value) => (key === "newText" ? sortLines(value) : value));
  return { ...result, stdout: JSON.stringify(report, undefined, 2) };
}
