/**
 * Plays a history of `--credentials`. A choice for all fields of their manager must write none of their credentials.
 * Then each field gets a drawn choice by name, and is applied once with a step skipped, and once as printed.
 */
import { isDeepStrictEqual } from "node:util";
import { crc32 } from "node:zlib";
import { writeFiles } from "../../controllers/folders.ts";
import type { Manifest } from "../../controllers/manifest.ts";
import { randomFrom } from "../../world/disturbances.ts";
import { theirCredential } from "../generate/credentialSubjects.ts";
import { createManifests, findObject, listTouchedCells, nameObjectOf } from "../generate/manifests.ts";
import type { Cell } from "../generate/subjects.ts";
import { isInField } from "../judge/expectations.ts";
import type { Choice, Failure, History, Intent, ResolveReport } from "../model.ts";
import { printPath, readAt } from "../paths.ts";
import { askForResolutions, nameChoice, type PlayedHistory, toEvidence, toFailure } from "./history.ts";
import { readLiveObjects } from "./objects.ts";
import { clearSite, createSite, type Present, playPast, restore } from "./past.ts";
import { readWorkingTree, restoreFolder, run, type Site, type Stage } from "./site.ts";
import { carryOutSteps, listOptions } from "./steps.ts";
import type { Remark, TrialResult } from "./trial.ts";

const drawnIntents: readonly Intent[] = ["take-theirs", "take-theirs", "merge", "merge", "keep-mine"];

type Skipped = "commands" | "force" | "nothing";

interface Promised {
  readonly cell: Cell;
  readonly choice: Choice;
  readonly isMet: (value: unknown) => boolean;
}

function readField({ id }: Site, objects: readonly Manifest[], cell: Cell): unknown {
  return readAt(findObject(objects, nameObjectOf(cell, id)), cell.ownedPath);
}

/** Git merges a list as its lines. Where both sides appended, either order is right. */
async function createMergeTest(site: Site, sides: readonly unknown[]): Promise<Promised["isMet"]> {
  const isList = Array.isArray(sides[0]);
  const toText = (value: unknown): string => (Array.isArray(value) ? `${value.join("\n")}\n` : String(value));
  const texts = Object.fromEntries(sides.map((value, index) => [`.git/side-${index}`, toText(value)]));
  writeFiles(site.folder, texts);
  const { code, stdout } = await run(site, "git", ["merge-file", "--stdout", ...Object.keys(texts)]);
  if (code === 0 || !isList) return (value) => code === 0 && toText(value) === stdout;
  const [mine = [], base = [], theirs = []] = sides as readonly (readonly string[])[];
  const isKept = (item: string): boolean => !base.includes(item) || (mine.includes(item) && theirs.includes(item));
  const items = [...new Set([...mine, ...theirs])].filter(isKept).sort();
  return (value) => Array.isArray(value) && isDeepStrictEqual(value.toSorted(), items);
}

async function listPromises({ site, objects }: Present, choices: readonly Choice[]): Promise<readonly Promised[]> {
  const { id, history } = site;
  const promises: Promised[] = [];
  for (const cell of listTouchedCells(history)) {
    const choice = choices.find(({ field }) => isInField(cell, field, id));
    if (choice === undefined) continue;
    const versions = [createManifests(history, id, "edited"), createManifests(history, id, "deployed"), objects];
    const [mine, base, theirs] = versions.map((version) => readField(site, version, cell));
    const { intent } = choice.resolution;
    const isSide = (value: unknown): boolean => isDeepStrictEqual(value, intent === "keep-mine" ? mine : theirs);
    promises.push({
      cell,
      choice,
      isMet: intent === "merge" ? await createMergeTest(site, [mine, base, theirs]) : isSide,
    });
  }
  return promises;
}

function drawChoices({ history }: Site, { fields }: ResolveReport): readonly Choice[] {
  const random = randomFrom(crc32(`choices ${history.seed}`));
  return fields.flatMap((field) => {
    const offered = drawnIntents.flatMap((drawn) => field.resolutions.filter(({ intent }) => intent === drawn));
    return offered.length === 0 ? [] : { field, resolution: random.pick(offered) };
  });
}

function hasTheirCredential(site: Site): boolean {
  return Object.values(readWorkingTree(site)).some((text) => text.includes(theirCredential));
}

async function playChoices(present: Present, drawn: readonly Choice[], skipped: Skipped): Promise<TrialResult> {
  const { site, objects: before } = present;
  // One finding may stand for several variables, and a credential is written only if its own is named.
  const flags = drawn.flatMap(({ field: { object, path, fields = [path] }, resolution }) =>
    fields.map((one) => `--choose=${object.kind}/${object.name}:${one}=${resolution.intent}`),
  );
  const { fields, steps, succeeds } = await askForResolutions(site, [...flags, "--write"]);
  const choices = drawn.filter(({ field }) => fields.some(({ path, chosen }) => path === field.path && chosen));
  const promises = await listPromises(present, choices);
  const judge = (kind: Failure["kind"], objects: readonly Manifest[], mayStay = false): readonly Failure[] =>
    promises.flatMap(({ cell, choice, isMet }) => {
      const value = readField(site, objects, cell);
      if (isMet(value) || (mayStay && isDeepStrictEqual(value, readField(site, before, cell)))) return [];
      return { kind, choice, text: `skipping ${skipped}, ${printPath(cell.ownedPath)} is ${JSON.stringify(value)}` };
    });

  const failures: Failure[] = [];
  const commands = steps.filter(({ kind }) => kind === "command" && skipped !== "commands");
  const stepError = await carryOutSteps(site, commands);
  if (stepError !== undefined) failures.push({ kind: "step-fails", text: stepError });
  if (skipped === "nothing")
    failures.push(...judge("partial-write", await site.deployer.render(site, listOptions(steps, "later"))));
  const error = await site.deployer.deploy(site, listOptions(steps, skipped === "force" ? "later" : "first"));
  if (error !== undefined && skipped === "nothing" && succeeds) failures.push({ kind: "apply-fails", text: error });
  failures.push(...judge("intent-not-met", await readLiveObjects(site), error !== undefined || skipped !== "nothing"));
  const isRefusal = error !== undefined;
  if (skipped !== "nothing") return { failures, remarks: isRefusal ? ["refused-after-skip"] : [] };
  const remarks: Remark[] = choices.flatMap(({ resolution }) => (resolution.intent === "merge" ? "merge-judged" : []));
  if (hasTheirCredential(site)) remarks.push("credential-written");
  if (isRefusal || choices.length < drawn.length) remarks.push("refused-combination");
  return { failures, remarks };
}

export async function playCredentials(stage: Stage, history: History): Promise<PlayedHistory> {
  const sites: Site[] = [];
  const playAnew = (): Promise<Present> => {
    const site = createSite(stage, history);
    sites.push(site);
    return playPast(site);
  };
  const results: TrialResult[] = [];
  let first: Present | undefined;
  let report: ResolveReport | undefined;
  let choices: readonly Choice[] = [];
  try {
    first = await playAnew();
    const manager = history.writers[0]?.manager;
    report = await askForResolutions(first.site);
    if (report.fields.some(({ managers }) => managers?.some((one) => one.manager === manager))) {
      await askForResolutions(first.site, [`--choose-all=${manager}=take-theirs`, "--write"]);
      if (hasTheirCredential(first.site))
        results.push({ failures: [{ kind: "unnamed-credential", text: "--choose-all wrote it" }], remarks: [] });
      restoreFolder(first.site.folder, first.files);
    }
    choices = drawChoices(first.site, report);
    results.push(await playChoices(first, choices, history.seed % 2 === 0 ? "commands" : "force"));
    results.push(await playChoices((await restore(first)) ? first : await playAnew(), choices, "nothing"));
  } catch (error) {
    results.push({ failures: [toFailure(error)], remarks: [] });
  }
  for (const site of sites) await clearSite(site);
  const failures = results
    .flatMap((result) => result.failures)
    .map(({ kind, text, choice }) => ({ kind, text, resolutions: (choice ? [choice] : choices).map(nameChoice) }));
  return {
    history,
    failures: [...new Map(failures.map((failure) => [JSON.stringify(failure), failure])).values()],
    remarks: results.flatMap(({ remarks }) => remarks),
    resolutionCount: choices.length,
    fields: [],
    ...(first && { evidence: toEvidence(first, report) }),
  };
}
