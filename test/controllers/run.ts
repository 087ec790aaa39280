/**
 * `npm run test:controllers`: compares our plans of generated commits with what the real tools do. README.md has
 * the options.
 */

import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { runCommandLine } from "../../server/cli/run.ts";
import type { ClusterClient } from "../cluster/connect.ts";
import { sampleInShortRun } from "../support/shortRun.ts";
import { completeSteps, drawRecipe } from "./generate/scenario.ts";
import { playHandOvers } from "./handOvers/handOvers.ts";
import type { Outcome, Programs, Recipe, RunningTool, Tool } from "./model.ts";
import { pinnedRaces, pinnedSteps } from "./pinned.ts";
import { type Played, withCluster } from "./play.ts";
import { withCheckout } from "./predict.ts";
import { findKubernetes, mapConcurrently, programsVariable, rerunOnLoopback } from "./processes.ts";
import { withRecordedCluster } from "./replay/recordedCluster.ts";
import {
  readKnownDifferences,
  readRecordings,
  toRecordingFile,
  writeCase,
  writeKnownDifferences,
  writeRecordings,
} from "./replay/recordings.ts";
import { type Renderers, replay, replayWithRenderings } from "./replay/replay.ts";
import { describeCase, describeFigures, listDeviations, nameCase } from "./report.ts";
import { trySettling } from "./settling/settle.ts";
import { shrink, toSignature } from "./shrink.ts";
import { argoCd } from "./tools/argo.ts";
import { hasArgoWithHelm3 } from "./tools/argoInstallation.ts";
import { kustomizeController } from "./tools/flux.ts";
import { findHelmPrograms } from "./tools/helm.ts";
import { findTool, tools } from "./tools/index.ts";

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    tool: { type: "string", multiple: true },
    seed: { type: "string" },
    commits: { type: "string", default: "4" },
    steps: { type: "string", multiple: true },
    shrink: { type: "string", default: "5" },
    out: { type: "string", default: join(tmpdir(), "field-ownership-differences") },
    record: { type: "boolean", default: false },
    blind: { type: "boolean", default: false },
    settling: { type: "boolean", default: false },
    "hand-overs": { type: "boolean", default: false },
    replay: { type: "boolean", default: false },
  },
});
const modeTools = options["hand-overs"] ? [kustomizeController, argoCd] : options.settling ? [argoCd] : undefined;
const chosenTools = modeTools ?? options.tool?.map(findTool) ?? tools;
/** A cluster gets slower with each CRD, so a long run takes a new one after this many commits. */
const batchSize = 60;

function readCount(name: "seed" | "commits" | "shrink"): number {
  const text = options[name] ?? "1";
  if (!/^\d{1,9}$/.test(text)) throw new Error(`--${name} needs a whole number of at most 9 digits`);
  return Number(text);
}

function toRenderers({ tool, before }: Outcome, programs: Programs): Renderers {
  const renderer = hasArgoWithHelm3(before.objects) ? "helm3" : findTool(tool).renderer;
  return { kubectl: `${programs.kubernetes}/kubectl`, helm: programs[renderer ?? ""] };
}

/**
 * Installs the programs, then runs this script again where only loopback exists, since a controller may listen or reach
 * out anywhere.
 */
function runInNetworkNamespace(): number {
  const kubernetes = findKubernetes();
  const programsByTool: Record<string, Programs> = {};
  for (const tool of chosenTools) {
    const programs = options.replay ? findHelmPrograms() : tool.findPrograms();
    if ("notProvided" in programs) {
      console.log(`${tool.name} is NOT run: ${programs.notProvided}. The unit tests replay its recorded outcomes.`);
      if (options.tool !== undefined) return 1;
    } else programsByTool[tool.name] = { kubernetes, ...programs };
  }
  return rerunOnLoopback(programsByTool);
}

function listRecipes(tool: Tool): readonly Recipe[] {
  const seed = readCount("seed");
  const written = options.steps ?? (options.seed === undefined ? pinnedSteps[tool.name] : undefined) ?? [];
  const isPinnedRun = options.seed === undefined && options.steps === undefined;
  const races = (isPinnedRun && pinnedRaces[tool.name]) || {};
  // Other recordings from seed 1000 are replayed by the unit tests, and played live only to record them again.
  const recordsAgain = options.record && isPinnedRun;
  const recorded =
    recordsAgain && existsSync(toRecordingFile(tool.name)) ? readRecordings(toRecordingFile(tool.name)) : [];
  const recipes = [
    ...recorded.map(({ recipe }) => recipe).filter((recipe) => recipe.seed >= 1000 && !(recipe.seed in races)),
    ...written.map((names, index) => ({ seed: seed + index, steps: completeSteps(tool, names.split(",")) })),
    ...Array.from({ length: options.steps ? 0 : readCount("commits") }, (_, index) =>
      drawRecipe(tool, seed + written.length + index),
    ),
    ...Object.entries(races).map(([own, names]) => ({
      seed: Number(own),
      steps: completeSteps(tool, names.split(",")),
    })),
  ];
  return options.record ? recipes : sampleInShortRun(`commits of ${tool.name}`, recipes, 7);
}

function hasNewDifference({ outcome, comparison }: Played): boolean {
  const known = readKnownDifferences()[nameCase(outcome)] ?? [];
  return listDeviations({ ...comparison, gaps: [] }).some((line) => !known.includes(line));
}

/** Prints each commit that differs, and writes its folder. */
function reportCases(played: readonly Played[]): void {
  for (const one of played.filter(({ comparison }) => listDeviations(comparison).length > 0)) {
    writeCase(join(options.out, one.outcome.tool, String(one.outcome.recipe.seed)), one);
    console.log(describeCase(one));
  }
}

const failures: string[] = [];

async function checkSettling(cluster: ClusterClient, running: RunningTool, programs: Programs): Promise<void> {
  const start = performance.now();
  failures.push(...(await trySettling(cluster, running, programs, !options.settling)));
  console.log(`argo-cd: tried stays-out-of-sync and its fixes in ${Math.round((performance.now() - start) / 1000)} s`);
}

async function playLive(tool: Tool, programs: Programs, recipes: readonly Recipe[]): Promise<readonly Played[]> {
  if (options.settling)
    return withCluster(tool, programs, (_, cluster, running) =>
      checkSettling(cluster, running, programs).then(() => []),
    );
  const played: Played[] = [];
  for (let start = 0; start < recipes.length; start += batchSize) {
    await withCluster(tool, programs, async (play, cluster, running) => {
      played.push(...(await play(recipes.slice(start, start + batchSize), { isBlind: options.blind })));
      const isLastOfPinnedRun =
        start + batchSize >= recipes.length && options.seed === undefined && options.steps === undefined;
      if (tool === argoCd && isLastOfPinnedRun && !options.record) await checkSettling(cluster, running, programs);
    });
    writeRecordings(
      toRecordingFile(tool.name, options.out),
      played.map(({ outcome }) => outcome),
    );
  }
  if (options.blind) return played;
  reportCases(played);
  const byKind = new Map(
    played.filter(hasNewDifference).map((one) => [one.comparison.differences.map(toSignature).join(), one]),
  );
  const toShrink = [...byKind.values()].slice(0, options.record ? 0 : readCount("shrink"));
  for (const one of toShrink.length > 0
    ? await withCluster(tool, programs, (play) => shrink(tool, play, toShrink))
    : []) {
    const folder = join(options.out, tool.name, `${one.outcome.recipe.seed}-shrunk`);
    writeCase(folder, one);
    console.log(`Shrunk, in ${folder}: ${describeCase(one)}`);
  }
  return played;
}

/** Replays recordings with the real renderers. For a single one, it also prints all that `diff` says. */
async function playRecorded(outcomes: readonly Outcome[], programs: Programs): Promise<readonly Played[]> {
  const played = await mapConcurrently(outcomes, async (outcome) => ({
    outcome,
    comparison: await replay(outcome, toRenderers(outcome, programs)),
  }));
  for (const outcome of outcomes.length === 1 ? outcomes : []) {
    await withRecordedCluster(outcome.before, (context) =>
      withCheckout(
        outcome.commit,
        { ...context, ...toRenderers(outcome, programs) },
        console.log,
        (environment, flags) => runCommandLine(["diff", ...outcome.commit.checkArguments, ...flags], environment),
      ),
    );
  }
  reportCases(played);
  return played;
}

/** Makes these outcomes the ones that the unit tests replay, with today's renderings and differences. */
async function record(tool: Tool, played: readonly Played[], programs: Programs): Promise<void> {
  const results = await mapConcurrently(played, async ({ outcome, comparison }) => {
    const result = await replayWithRenderings(outcome, {}, toRenderers(outcome, programs));
    const deviations = listDeviations(result.comparison);
    if (deviations.join() !== listDeviations(comparison).join())
      throw new Error(
        `The replay differs from the live plan:\n${describeCase({ outcome, comparison: result.comparison })}`,
      );
    return { recording: { ...outcome, renderings: result.renderings }, deviations };
  });
  writeRecordings(
    toRecordingFile(tool.name),
    results.map(({ recording }) => recording),
  );
  const differing = results.filter(({ deviations }) => deviations.length > 0);
  writeKnownDifferences(
    tool.name,
    Object.fromEntries(differing.map(({ recording, deviations }) => [nameCase(recording), deviations])),
  );
}

/** In a replay, `--steps` selects the commits that have all steps of one of its lists. */
function isChosen({ recipe }: Outcome): boolean {
  return options.steps?.some((names) => names.split(",").every((name) => recipe.steps.includes(name))) ?? true;
}

async function runTools(programsByTool: Readonly<Record<string, Programs>>): Promise<number> {
  if (options["hand-overs"]) return playHandOvers(Object.assign({}, ...Object.values(programsByTool)), options.record);
  const named = positionals.flatMap(readRecordings);
  const all: Played[] = [];
  for (const [name, programs] of Object.entries(programsByTool)) {
    const tool = findTool(name);
    const readOutcomes = (): readonly Outcome[] =>
      positionals.length > 0 ? named.filter((outcome) => outcome.tool === name) : readRecordings(toRecordingFile(name));
    const recipes = options.replay || options.settling ? [] : listRecipes(tool);
    const played = options.replay
      ? await playRecorded(readOutcomes().filter(isChosen), programs)
      : await playLive(tool, programs, recipes);
    const playedSeeds = new Set(played.map(({ outcome }) => outcome.recipe.seed));
    for (const { seed } of recipes) if (!playedSeeds.has(seed)) failures.push(`${name} ${seed}: was not played`);
    if (options.blind) console.log(`${name}: ${played.length} outcomes are in ${toRecordingFile(name, options.out)}`);
    if (played.length === 0 || options.blind) continue;
    if (options.record) await record(tool, played, programs);
    console.log(describeFigures(name, played));
    all.push(...played);
  }
  const differing = all.filter(hasNewDifference);
  failures.push(...differing.map(describeCase));
  for (const failure of failures) console.log(`FAILED ${failure}`);
  console.log(`${all.length - differing.length} passed, ${failures.length} failed`);
  return failures.length > 0 ? 1 : 0;
}

if (positionals.length > 0 && !options.replay) throw new Error(`${positionals[0]}: only --replay takes paths`);
const programsText = process.env[programsVariable];
process.exitCode = programsText === undefined ? runInNetworkNamespace() : await runTools(JSON.parse(programsText));
