/**
 * `npm run test:resolutions`: carries out each resolution of generated histories with the real tools. README.md
 * has the options.
 */

import { cpSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { createSemaphore } from "../../server/io/async/semaphore.ts";
import type { Programs } from "../controllers/model.ts";
import { programsVariable, rerunOnLoopback } from "../controllers/processes.ts";
import { readCase, shrink, toSignature, writeCase } from "./cases.ts";
import { playFolders } from "./folders/run.ts";
import { cells } from "./generate/catalog.ts";
import { drawCredentialHistory } from "./generate/credentialHistory.ts";
import { drawHistory, withRandomNames } from "./generate/history.ts";
import { drawHunkHistory } from "./generate/hunkHistory.ts";
import { listSubjects } from "./generate/manifests.ts";
import { controllerTools, type History, libraryTools, scenarioNames, type ToolName } from "./model.ts";
import { playCredentials } from "./play/credentials.ts";
import { playFindings } from "./play/findings.ts";
import { type PlayedHistory, playHistory } from "./play/history.ts";
import { findPrograms, withStage } from "./play/stage.ts";
import { describeCase, describeClaims, describeFigures, describeWholeChanges, listUnadvisedFields } from "./report.ts";

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: "string", default: "1" },
    histories: { type: "string", default: "30" },
    tool: { type: "string", multiple: true, default: [] },
    subject: { type: "string", multiple: true, default: [] },
    scenario: { type: "string", multiple: true, default: [] },
    folder: { type: "string", multiple: true, default: [] },
    rounds: { type: "string", default: "5" },
    shrink: { type: "string" },
    out: { type: "string", default: join(tmpdir(), "field-ownership-resolutions") },
    "random-names": { type: "boolean", default: false },
    sequences: { type: "boolean", default: false },
    hunks: { type: "boolean", default: false },
    credentials: { type: "boolean", default: false },
    replay: { type: "boolean", default: false },
  },
});

function parseCount(name: string, text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new Error(`--${name} needs a whole number of at most 9 digits`);
  return Number(text);
}

function parseTool(name: string): ToolName {
  const names = [...libraryTools, ...controllerTools];
  const tool = names.find((candidate) => candidate === name);
  if (tool === undefined) throw new Error(`there is no tool "${name}", only ${names.join(", ")}`);
  return tool;
}

/** Several tools take turns by seed, so that a seed's history does not depend on where a run starts. */
function listHistories(): readonly History[] {
  if (options.replay !== positionals.length > 0)
    throw new Error("--replay takes the folders of cases, and nothing else takes paths");
  if (options.folder.length > 0) return [];
  if (options.sequences) throw new Error("--sequences needs --folder");
  if (options.replay) return positionals.map(readCase);
  const chosenTools = options.tool.map(parseTool);
  const first = parseCount("seed", options.seed);
  const seeds = Array.from({ length: parseCount("histories", options.histories) }, (_, index) => first + index);
  const unknownSubject = options.subject.find((name) => !cells.some(({ place }) => place.subject.name === name));
  if (unknownSubject !== undefined) throw new Error(`there is no subject "${unknownSubject}"`);
  const unknownScenario = options.scenario.find((name) => !scenarioNames.some((known) => known === name));
  if (unknownScenario !== undefined)
    throw new Error(`there is no scenario "${unknownScenario}", only ${scenarioNames.join(", ")}`);
  if (options.scenario.length > 0 && !options.hunks) throw new Error("--scenario needs --hunks");
  const hasAny = (wanted: readonly string[], names: readonly string[]): boolean =>
    wanted.length === 0 || names.some((name) => wanted.includes(name));
  const isWanted = (history: History): boolean =>
    hasAny(
      options.subject,
      listSubjects(history).map(({ name }) => name),
    ) && hasAny(options.scenario, history.scenarios ?? []);
  const draw = options.credentials ? drawCredentialHistory : options.hunks ? drawHunkHistory : drawHistory;
  const drawn = seeds.map((seed) => draw(seed, chosenTools[seed % chosenTools.length])).filter(isWanted);
  return options["random-names"] ? drawn.map(withRandomNames) : drawn;
}

const histories = listHistories();
const tools = [...new Set(histories.map(({ tool }) => tool))];
const defaultShrinkLimit = options.hunks || options.credentials ? 0 : Number.POSITIVE_INFINITY;
const shrinkLimit = options.shrink === undefined ? defaultShrinkLimit : parseCount("shrink", options.shrink);
if (tools.includes("flux") && tools.includes("kustomize-controller"))
  throw new Error("kustomize-controller would also deploy the histories of flux: play them in separate runs");

interface Mode {
  readonly play: typeof playHistory;
  readonly describe: typeof describeFigures;
  readonly folderSuffix: string;
}

function findMode(history: History | undefined): Mode {
  if (history?.hasCredentials)
    return { play: playCredentials, describe: describeWholeChanges, folderSuffix: "-credentials" };
  return history?.scenarios === undefined
    ? { play: playHistory, describe: describeFigures, folderSuffix: "" }
    : { play: playFindings, describe: describeClaims, folderSuffix: "-hunks" };
}

function toFolder({ history }: PlayedHistory, suffix = ""): string {
  return join(options.out, `${history.tool}-${history.seed}${findMode(history).folderSuffix}${suffix}`);
}

/** Shrinks the first case of each kind of failure before any second one. */
async function shrinkCases(
  failing: readonly PlayedHistory[],
  play: (history: History) => Promise<PlayedHistory>,
): Promise<void> {
  const seen = new Map<string, number>();
  const ranked = failing.flatMap((played) => {
    const countSeen = (failure: PlayedHistory["failures"][number]): number => seen.get(toSignature(failure)) ?? 0;
    const [failure] = played.failures.toSorted((a, b) => countSeen(a) - countSeen(b));
    if (failure === undefined) return [];
    const rank = countSeen(failure);
    seen.set(toSignature(failure), rank + 1);
    return { played, failure, rank };
  });
  const chosen = ranked.sort((a, b) => a.rank - b.rank).slice(0, shrinkLimit);
  await Promise.all(
    chosen.map(async ({ played, failure }) => {
      const smallest = await shrink(played, failure, play);
      const folder = toFolder(played, "-shrunk");
      if (smallest === played) cpSync(toFolder(played), folder, { recursive: true });
      else writeCase(folder, smallest);
      console.log(`Shrunk, in ${folder}: ${describeCase(smallest)}`);
    }),
  );
}

function playAll(programs: Programs): Promise<number> {
  // A history with a controller mostly waits for it.
  const slots = createSemaphore(
    availableParallelism() * (controllerTools.some((tool) => tools.includes(tool)) ? 4 : 2),
  );
  return withStage(tools, programs, async (stage) => {
    if (options.folder.length > 0)
      return playFolders(stage, options.folder, {
        seed: parseCount("seed", options.seed),
        rounds: parseCount("rounds", options.rounds),
        playsSequences: options.sequences,
      });
    const start = performance.now();
    const play = (history: History): Promise<PlayedHistory> => slots.run(() => findMode(history).play(stage, history));
    const all = await Promise.all(
      histories.map(async (history) => {
        const played = await play(history);
        const hasFailed = played.failures.length > 0;
        if (hasFailed || options.replay || listUnadvisedFields(played).length > 0) {
          writeCase(toFolder(played, options.replay ? "-replayed" : ""), played);
          console.log(`${hasFailed ? "FAILED" : "Passed"} ${describeCase(played)}`);
        }
        // A long run cannot keep every repository in memory.
        const { evidence: _evidence, ...result } = played;
        return result;
      }),
    );
    console.log(`Played in ${Math.round((performance.now() - start) / 1000)} s`);
    const failing = all.filter(({ failures }) => failures.length > 0);
    if (!options.replay) await shrinkCases(failing, play);
    console.log(findMode(histories[0]).describe(all));
    if (failing.length > 0) console.log(`The failing cases are in ${options.out}`);
    console.log(`${all.length - failing.length} passed, ${failing.length} failed`);
    return failing.length > 0 ? 1 : 0;
  });
}

const programsText = process.env[programsVariable];
process.exitCode =
  programsText === undefined ? rerunOnLoopback(findPrograms(tools)) : await playAll(JSON.parse(programsText));
