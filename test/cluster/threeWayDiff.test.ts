/**
 * Whatever anybody wrote, under whatever name: if the real apply undoes it, or an edit of the user's does not arrive, a
 * finding names that field. If nobody wrote and nothing is lost, no finding says so. Both must also hold without the
 * specific rules, so that a case which no rule foresees is still reported. No field has two findings, in `check` or in
 * the language server. The plan's rows and its "pods restart" are those of the real apply, and the printed plan
 * has each error and warning.
 *
 * `PROPERTY_SEED` selects other histories, and `DIFF_CASES` sets their number. Half as many again have a `Twist`.
 */

import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, expect, inject, test, vi } from "vitest";
import { parse } from "yaml";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { memoize } from "../../shared/util/collections.ts";
import { sampleInShortRun } from "../support/shortRun.ts";
import { randomFrom } from "../world/disturbances.ts";
import { define } from "./play.ts";
import { startServer, type TestServer } from "./server.ts";
import { createNamedKubectl, createUndeclaredDeployer, type Deployer, deployers } from "./threeWayDiff/deployers.ts";
import type { FindingSummary } from "./threeWayDiff/findings.ts";
import { type History, type HistoryCase, playHistory } from "./threeWayDiff/history.ts";
import {
  listRepeatedFields,
  listSurprises,
  listUnprintedProblems,
  listViolations,
  listWrongRestarts,
  listWrongRows,
} from "./threeWayDiff/oracle.ts";
import type { Twist } from "./threeWayDiff/twists.ts";
import { drawManagerName } from "./threeWayDiff/writes.ts";

const seed = Number(process.env.PROPERTY_SEED ?? 1);
const count = Number(process.env.DIFF_CASES ?? 60);
const dataFolder = path.join(import.meta.dirname, "threeWayDiff/data");
const readData = (name: string): string => readFileSync(path.join(dataFolder, name), "utf8");
// As the deployers read it: in YAML 1.1, `0644` is octal.
const readManifest = (name: string): HistoryCase["manifest"] => parse(readData(name), { version: "1.1" });
const builtInFiles = readdirSync(path.join(dataFolder, "builtIn")).sort();

const random = randomFrom(seed);

function chooseDeployer(index: number): Deployer {
  const position = index % (deployers.length + 2);
  const method = position === deployers.length ? "server-side" : "client-side";
  return deployers[position] ?? createUndeclaredDeployer(drawManagerName(random), method);
}

// The strides of deployers, custom resources and the sample are coprime, so each sample has every combination.
const allCases = Array.from({ length: count }, (_, index) => ({
  index,
  seed: random.below(2 ** 31),
  deployer: chooseDeployer(index),
  manifest: readManifest(index % 3 === 0 ? "customResource.yaml" : `builtIn/${random.pick(builtInFiles)}`),
}));
const selectDeployers = (...names: readonly string[]) => deployers.filter(({ name }) => names.includes(name));
const deployersByTwist: Readonly<Record<Twist, readonly Deployer[]>> = {
  "first server-side apply": [...selectDeployers("kubectl server-side"), createNamedKubectl("ci", "server-side")],
  "duplicate item": selectDeployers("kubectl client-side", "Helm 3"),
  // The tool decides whether an unknown field is refused, so it must not be guessed from the other writes.
  "refused apply": [...selectDeployers("kubectl server-side", "Helm 4"), createNamedKubectl("ci", "client-side")],
};
const twists = Object.keys(deployersByTwist) as Twist[];
const filesWithVariables = builtInFiles.filter((name) => readData(`builtIn/${name}`).includes(" env:"));
const twistedCases = Array.from({ length: count / 2 }, (_, position) => {
  const twist = twists[position % twists.length] ?? expect.unreachable();
  const isCustom = twist !== "duplicate item" && random.below(3) === 0;
  const name = random.pick(twist === "duplicate item" ? filesWithVariables : builtInFiles);
  return {
    index: count + position,
    seed: random.below(2 ** 31),
    deployer: random.pick(deployersByTwist[twist]),
    manifest: readManifest(isCustom ? "customResource.yaml" : `builtIn/${name}`),
    twist,
  };
});
const cases = sampleInShortRun<HistoryCase & { readonly index: number }>(
  "random histories",
  [...allCases, ...twistedCases],
  4,
);

let server: TestServer;
const connection = createCluster();
const play = memoize((historyCase: HistoryCase) => playHistory(server, connection, historyCase));

// A dedicated server, because `check` reads the Kustomizations of the whole cluster.
beforeAll(async () => {
  server = await startServer(path.dirname(inject("clusterAddress").kubectlPath));
  await Promise.all(
    ["definition.yaml", "../../data/fluxKustomization.yaml"].map((name) => define(server, readData(name))),
  );
});
afterAll(async () => {
  connection.dispose();
  await server.stop();
});

// A history is bound by the processor, and many at once could run into the timeouts of `check`.
vi.setConfig({ maxConcurrency: 3 });

for (const historyCase of cases) {
  const { index, deployer, manifest, twist } = historyCase;
  test.concurrent(`history ${index} of seed ${seed}: ${manifest.kind} by ${deployer.name}${twist ? `, ${twist}` : ""}`, async () => {
    const history = await play(historyCase);
    const { withRules, withoutRules } = history.findings;
    const violations = [
      ...listWrongRows(history),
      ...listWrongRestarts(history),
      ...listUnprintedProblems(history),
      ...listViolations(history, withRules).map((violation) => `with rules: ${violation}`),
      ...listViolations(history, withoutRules).map((violation) => `without rules: ${violation}`),
      ...listRepeatedFields(withRules).map((field) => `with rules: two findings for ${field}`),
      ...listRepeatedFields(withoutRules).map((field) => `without rules: two findings for ${field}`),
      ...listRepeatedFields(history.diagnostics).map((field) => `in the editor: two findings for ${field}`),
    ];
    // A refused apply loses nothing, so without this its history would pass unjudged.
    if (history.refusal !== undefined && !withRules.some(({ severity }) => severity === "error"))
      violations.push("with rules: no error for the refused apply");
    expect(violations, describeHistory(history)).toEqual([]);
  });
}

test("the sample has surprises", async () => {
  let surpriseCount = 0;
  for (const historyCase of cases) surpriseCount += listSurprises(await play(historyCase)).length;
  expect(surpriseCount).toBeGreaterThan(0);
});

test("most histories of the sample have rows", async () => {
  let withRows = 0;
  for (const historyCase of cases) if ((await play(historyCase)).findings.rows?.length) withRows++;
  expect(withRows).toBeGreaterThan(cases.length / 2);
});

test("the language server reports fields of the sample", async () => {
  const paths: string[] = [];
  for (const historyCase of cases) paths.push(...(await play(historyCase)).diagnostics.flatMap((found) => found.paths));
  expect(paths.filter((field) => field !== ".kind")).not.toEqual([]);
});

function describeHistory({ writes, edit = "none", refusal = "succeeded", findings }: History): string {
  const printFindings = (summaries: readonly FindingSummary[]): string =>
    summaries.map(({ severity, code, paths }) => `\n  ${severity} ${code} ${paths.join(" ")}`).join("") || " none";
  return `
Writes:${writes.map((write) => `\n  ${write}`).join("") || " none"}
Edit: ${edit}
Apply: ${refusal}
Findings with rules:${printFindings(findings.withRules)}
Findings without rules:${printFindings(findings.withoutRules)}
${findings.printedPlan}`;
}
