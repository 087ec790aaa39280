/**
 * Plays a round in which the hotfixes are settled in several moves, and only the steps of the last one are followed.
 * The same fields then get a second hotfix.
 */

import { setTimeout } from "node:timers/promises";
import { isJson, type Manifest } from "../../controllers/manifest.ts";
import { findObject, toObjectName } from "../generate/manifests.ts";
import type { Field, Finding, ResolveReport } from "../model.ts";
import { overlaps, printPath, readAt, writeAt } from "../paths.ts";
import { ProductFailure, toFailure } from "../play/history.ts";
import { readObjects } from "../play/objects.ts";
import { expandSharedParts } from "../play/sharedParts.ts";
import { type Editor, findReviewedFile, nameRelease, startEditor } from "./editor.ts";
import {
  deployOrThrow,
  followSteps,
  type Game,
  isOf,
  makeHotfixes,
  renderDrawnObjects,
  runStep,
  storeHotfix,
} from "./game.ts";
import { describeHotfix, type Hotfix, hasHotfix, listLeaves, vary } from "./hotfixes.ts";
import { askProduct, commitAt, deployProject, runIn } from "./project.ts";
import { editSourceLine, findSourceLine, hasLaterValue, type SourceLine } from "./sourceLines.ts";

const terminalSequences = [
  ["resolve", "resolve"],
  ["edit by hand", "resolve"],
  ["resolve", "edit by hand", "resolve"],
] as const;
const editorSequences = [
  ["quick fix", "review"],
  ["quick fix", "restart", "review"],
  ["quick fix", "resolve"],
  ["edit by hand", "quick fix", "review"],
  ["resolve", "review"],
] as const;
const commitOrders = ["commit first", "apply first", "no commit"] as const;

type Move = (typeof terminalSequences | typeof editorSequences)[number][number];

export async function playSequence(game: Game, name: string): Promise<void> {
  nameRelease(game);
  await commitNow(game);
  const hotfixes = await makeHotfixes(game, await renderDrawnObjects(game), name);
  const kept = await settleHotfixes(game, hotfixes);
  const second: Hotfix[] = [];
  for (const hotfix of kept.flatMap((first) => varyHotfix(first) ?? []))
    if (await storeHotfix(game, hotfix)) second.push(hotfix);
  if (second.length > 0) await settleHotfixes(game, second);
}

/** Git and managedFields have whole seconds, and the order of their times is evidence. */
function waitForNextSecond(): Promise<void> {
  return setTimeout(1_000 - (Date.now() % 1_000));
}

async function commitNow({ project }: Game): Promise<void> {
  await waitForNextSecond();
  await commitAt(project, Date.now());
  await waitForNextSecond();
}

/** Another value for the same field. Undefined for a removal, and for an item without a `value`. */
function varyHotfix(hotfix: Hotfix): Hotfix | undefined {
  const { path, value } = hotfix;
  if (isJson(value)) return value.value ? { ...hotfix, path: [...path, "value"], value: `${value.value}0` } : undefined;
  const isScalar = typeof value === "string" || typeof value === "number";
  return isScalar && typeof path.at(-1) === "string" ? { ...hotfix, value: vary(value, 1) } : undefined;
}

/** Returns the hotfixes that were kept. */
async function settleHotfixes(game: Game, hotfixes: readonly Hotfix[]): Promise<readonly Hotfix[]> {
  const { random, tally } = game;
  const moves = random.pick([...terminalSequences, ...(findReviewedFile(game) ? editorSequences : [])]);
  const order = random.pick(commitOrders);
  const label = `after ${moves.join(", ")}, ${order}`;
  const fields = await listFields(game);
  const kept = hotfixes.filter((hotfix) => fields.some((field) => isOf(hotfix, field) && canKeep(field)));
  tally.hotfixes += hotfixes.length;
  tally.fixes += kept.length;
  const byHand = hotfixes.filter((hotfix) => !kept.includes(hotfix) && fields.some((field) => isOf(hotfix, field)));
  tally.byHand += byHand.length;
  tally.lines.push(...byHand.map((hotfix) => `by hand: ${describeHotfix(hotfix)}`));
  const failures = fields
    .filter(({ changedBy }) => changedBy !== "them" && changedBy !== "unknown")
    .map(({ id, changedBy }) => `wrong-author: ${changedBy} for ${id}`);
  try {
    const once = await makeMoves(game, moves, kept);
    if (order === "commit first") await commitNow(game);
    await deployOrThrow(game, once, "apply-fails");
    if (order === "apply first") await commitNow(game);
    await waitForNextSecond();
    failures.push(...(await judgeResult(game, kept)));
  } catch (error) {
    const { kind, text } = toFailure(error);
    throw new ProductFailure(kind, `${label}: ${text}`);
  }
  if (failures.length === 0) tally.fixesAsPromised += kept.length;
  tally.lines.push(...failures.map((failure) => `${failure}, ${label}`));
  return kept;
}

async function listFields({ project, options }: Game): Promise<readonly Field[]> {
  return expandSharedParts(await askProduct<ResolveReport>(project, ["resolve"], options)).fields;
}

function canKeep({ resolutions }: Field): boolean {
  return resolutions.some(({ intent }) => intent === "take-theirs");
}

/** Follows the steps of the last move, and returns the flags for one apply. */
async function makeMoves(game: Game, moves: readonly Move[], kept: readonly Hotfix[]): Promise<readonly string[]> {
  let editor: Editor | undefined;
  const openEditor = async (): Promise<Editor> => (editor ??= await startEditor(game, findReviewedFile(game) ?? ""));
  try {
    for (const move of moves.slice(0, -1)) {
      if (move === "resolve") await resolveFields(game, (await listFields(game)).filter(canKeep).slice(0, 2));
      if (move === "edit by hand") await copyByHand(game, kept);
      if (move === "quick fix") await (await openEditor()).clickQuickFix();
      if (move === "restart") {
        await editor?.stop();
        editor = undefined;
      }
    }
    if (moves.at(-1) === "review") return await followReview(game, await openEditor());
    const { steps } = await resolveFields(game, await listFields(game));
    return await followSteps(game, game.random.shuffled(steps));
  } finally {
    await editor?.stop();
  }
}

function resolveFields({ project, options }: Game, fields: readonly Field[]): Promise<ResolveReport> {
  const flags = fields
    .filter(({ resolutions }) => resolutions.some(({ intent }) => intent === "take-theirs" || intent === "keep-mine"))
    .map((field) => `--choose=${field.id}=${canKeep(field) ? "take-theirs" : "keep-mine"}`);
  return askProduct(project, ["resolve", "--write", ...flags], options);
}

async function followReview(game: Game, editor: Editor): Promise<readonly string[]> {
  const steps = await editor.acceptReview();
  for (const { kind, line } of steps) if (kind === "command" && line !== undefined) await runStep(game, line);
  const words = steps.flatMap(({ line = "" }) => line.split(" "));
  game.options.push(...words.filter((word) => word.startsWith("--post-renderer") && !game.options.includes(word)));
  return steps.flatMap(({ kind, line = "" }) => (kind === "option" ? line.split(" ") : []));
}

/** The lines that set these hotfixes' fields in the current sources. */
async function findLines(game: Game, hotfixes: readonly Hotfix[]): Promise<readonly SourceLine[]> {
  const objects = await renderDrawnObjects(game);
  const lines: SourceLine[] = [];
  for (const { object, path } of hotfixes) {
    const rendered = findObject(objects, toObjectName(object));
    const leaf = rendered && listLeaves(rendered).find((one) => printPath(one.path) === printPath(path));
    const line = leaf && /\d/.test(String(leaf.value)) && (await findSourceLine(game.project, leaf, game.options));
    if (line) lines.push(line);
  }
  return lines;
}

async function copyByHand(game: Game, hotfixes: readonly Hotfix[]): Promise<void> {
  const [line] = await findLines(game, hotfixes);
  if (line !== undefined) editSourceLine(game.project, line, 1);
}

async function judgeResult(game: Game, kept: readonly Hotfix[]): Promise<readonly string[]> {
  const { project, options } = game;
  const objects = await renderDrawnObjects(game);
  const live = await readObjects(project.stage.cluster, objects);
  const lost = kept.filter((hotfix) => !hasHotfix(findObject(live, toObjectName(hotfix.object)), hotfix));
  const { steps } = await askProduct<ResolveReport>(project, ["resolve"], options);
  return [
    ...lost.map((hotfix) => `intent-not-met: ${describeHotfix(hotfix)}`),
    ...steps.map((step) => `step-left: ${JSON.stringify(step)}`),
    ...(await listBlockedEdits(game, objects, kept)),
    ...(await playNextEdits(game, kept)),
  ];
}

/** Sends an edit of each kept field as a dry run, wherever the sources set it. Only a server-side apply can conflict. */
async function listBlockedEdits(
  { project }: Game,
  objects: readonly Manifest[],
  kept: readonly Hotfix[],
): Promise<readonly string[]> {
  const { command, stage } = project;
  const [manager = ""] = command;
  if (manager !== "helm" && !command.includes("--server-side")) return [];
  const failures: string[] = [];
  for (const edit of kept.flatMap((hotfix) => varyHotfix(hotfix) ?? [])) {
    const body = structuredClone(findObject(objects, toObjectName(edit.object)));
    if (body === undefined || readAt(body, edit.path) === undefined) continue;
    writeAt(body, edit.path, edit.value);
    const request = { path: await stage.cluster.pathOf(body), body, manager, query: { dryRun: "All" } };
    const contentType = "application/apply-patch+yaml";
    const { status } = await stage.cluster.request({ method: "PATCH", contentType, ...request });
    if (status === 409) failures.push(`next-apply-fails: an edit after the ${describeHotfix(edit)}`);
  }
  return failures;
}

/** Edits the kept fields in the sources. `check` must be quiet, and the real apply must deliver them. */
async function playNextEdits(game: Game, kept: readonly Hotfix[]): Promise<readonly string[]> {
  const { project, options, tally, random } = game;
  // An edit that is applied leaves a time, after which a second hotfix is easier to tell.
  const isApplied = random.below(2) === 0;
  const lines = await findLines(game, kept);
  await runIn(project, ["git", "add", "--all"]);
  const edited = lines.filter((line) => editSourceLine(project, line));
  if (edited.length === 0) return [];
  const { findings } = await askProduct<{ findings: readonly Finding[] }>(project, ["check"], options);
  const failures = findings
    .filter(({ severity }) => severity === "error" || severity === "warning")
    .filter(({ path }) => path && edited.some(({ leaf }) => overlaps(path, printPath(leaf.path))))
    .map(({ code, path }) => `next-edit-alarms: ${code} at ${path}`);
  if (isApplied) {
    const error = await deployProject(project, options);
    const live = await readObjects(project.stage.cluster, await renderDrawnObjects(game));
    const lost = edited.filter((line) => !hasLaterValue(live, line));
    tally.laterEdits += edited.length;
    tally.arrived += edited.length - lost.length;
    failures.push(...lost.map(({ file, index }) => `later-edit-lost: ${file}:${index + 1} ${error ?? ""}`));
  }
  await runIn(project, ["git", "checkout", "."]);
  if (isApplied) await deployOrThrow(game, [], "source-edit-lost");
  await waitForNextSecond();
  return failures;
}
