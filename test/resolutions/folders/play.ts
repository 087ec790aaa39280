/**
 * Plays rounds on one folder. Each makes hotfixes, keeps them by the product's choices, deploys, and then edits the
 * sources where the fields were always set, and beside them.
 */

import { basename } from "node:path";
import type { Manifest } from "../../controllers/manifest.ts";
import { type Random, randomFrom } from "../../world/disturbances.ts";
import { findObject, isSameObject, toObjectName } from "../generate/manifests.ts";
import { describeChange, judgeConsequences, listChanges } from "../judge/differences.ts";
import type { FailureKind, Field, Finding, Intent, ResolveReport } from "../model.ts";
import { overlaps, printPath, writeAt } from "../paths.ts";
import { ProductFailure, toFailure } from "../play/history.ts";
import { readObjects, toContent, updateObject } from "../play/objects.ts";
import { expandSharedParts } from "../play/sharedParts.ts";
import { toError } from "../play/site.ts";
import { listOptions } from "../play/steps.ts";
import { describeHotfix, drawHotfix, type Hotfix, hasHotfix, type Leaf, listLeaves } from "./hotfixes.ts";
import {
  askProduct,
  commitEarlier,
  deployProject,
  type Project,
  renderProject,
  runIn,
  runProductOn,
} from "./project.ts";
import { editSourceLine, findSourceLine, hasLaterValue, type SourceLine } from "./sourceLines.ts";

export interface Tally {
  /** The choices that were carried out, and those of them in a round without a failure. */
  fixes: number;
  fixesAsPromised: number;
  /** The hotfixes that the product lists, and those of them that no choice writes into the files. */
  hotfixes: number;
  byHand: number;
  laterEdits: number;
  arrived: number;
  warned: number;
  /** One line for each failure, and each hotfix that is left to the user. */
  readonly lines: string[];
}

export function createTally(): Tally {
  return { fixes: 0, fixesAsPromised: 0, hotfixes: 0, byHand: 0, laterEdits: 0, arrived: 0, warned: 0, lines: [] };
}

const hotfixesPerRound = 4;
const managers = ["kubectl-edit", "kubectl-patch", "kubectl-set"];
const drawnKinds = /^(?:Deployment|StatefulSet|DaemonSet|CronJob|ConfigMap|Service|Ingress|HorizontalPodAutoscaler)$/;

interface Game {
  readonly project: Project;
  readonly namespace: string;
  readonly random: Random;
  readonly tally: Tally;
  /** The flags that the choices so far have asked for. */
  readonly options: string[];
}

/** A step or a deployment that fails ends the folder, since later rounds would start from an unknown state. */
export async function playFolder(project: Project, seed: number, rounds: number, tally: Tally): Promise<void> {
  const game: Game = { project, namespace: basename(project.folder), random: randomFrom(seed), tally, options: [] };
  try {
    await deployOrThrow(game, [], "not-played");
    for (let round = 1; round <= rounds; round++) await playRound(game, `r${round}`);
  } catch (error) {
    const { kind, text } = toFailure(error);
    tally.lines.push(`${kind}: ${text}`);
  }
}

async function deployOrThrow({ project, options }: Game, once: readonly string[], kind: FailureKind): Promise<void> {
  const error = await deployProject(project, [...options, ...once]);
  if (error !== undefined) throw new ProductFailure(kind, error);
}

async function playRound(game: Game, name: string): Promise<void> {
  const { project, namespace, random, tally, options } = game;
  const objects = (await renderProject(project, options))
    .filter(({ kind }) => drawnKinds.test(kind))
    .map((object) => ({ ...object, metadata: { namespace, ...object.metadata } }));
  const readLive = (): Promise<readonly Manifest[]> => readObjects(project.stage.cluster, objects);
  const hotfixes = await makeHotfixes(game, objects, name);
  const lines = await findLinesToEdit(game, hotfixes);
  const { fields } = expandSharedParts(await askProduct<ResolveReport>(project, ["resolve"], options));
  const isOf = ({ object, path }: Pick<Hotfix, "object" | "path">, field: Field): boolean =>
    isSameObject(toObjectName(object), field.object) &&
    (field.fields ?? [field.path]).some((other) => overlaps(other, printPath(path)));
  const unlisted = await findUnlistedChoices(game, fields);
  const choices = fields.flatMap((field) => {
    const offered = (intent: Intent): boolean =>
      field.resolutions.some((one) => one.intent === intent) || (intent === "take-theirs" && unlisted.includes(field));
    const keeping = (["take-theirs", "merge"] as const).find(offered);
    // What the server changes along with a hotfix, such as a default, is not the user's to keep.
    const own = hotfixes.filter((hotfix) => isOf(hotfix, field));
    tally.hotfixes += own.length;
    if (keeping === undefined) {
      tally.byHand += own.length;
      tally.lines.push(...own.map((hotfix) => `by hand: ${describeHotfix(hotfix)}`));
    }
    const intent = keeping && offered("leave") && random.below(5) === 0 ? "leave" : (keeping ?? "keep-mine");
    return offered(intent) ? { field, intent } : [];
  });
  const flags = choices.map(({ field, intent }) => `--choose=${field.id}=${intent}`);
  const before = await readLive();
  // A report masks what may be secret, so the product writes the files itself.
  const { steps, consequences } = await askProduct<ResolveReport>(project, ["resolve", "--write", ...flags], options);
  const fixCount = choices.filter(({ intent }) => intent !== "keep-mine").length;
  tally.fixes += fixCount;
  for (const { command } of steps.filter((step) => step.kind === "command")) {
    const error = toError(await runIn(project, ["sh", "-c", command]));
    if (error !== undefined) throw new ProductFailure("step-fails", `${error} in: ${command}`);
  }
  options.push(...listOptions(steps, "later"));
  await deployOrThrow(
    game,
    listOptions(steps, "first").filter((flag) => !options.includes(flag)),
    "apply-fails",
  );
  const after = await readLive();
  await commitEarlier(project);
  await deployOrThrow(game, [], "next-apply-fails");
  const next = await readLive();
  const failures = before.map(toObjectName).flatMap((object) => {
    const [first, second, third] = [before, after, next]
      .map((all) => findObject(all, object))
      .map((one) => one && toContent(one));
    const announced = consequences.filter((one) => isSameObject(one.object, object));
    // A removal leaves no manager, so the apply undoes it without a choice.
    const isUnlisted = hotfixes.some(
      (hotfix) => isSameObject(toObjectName(hotfix.object), object) && !fields.some((field) => isOf(hotfix, field)),
    );
    return [
      ...(isUnlisted && announced.length === 0 ? [] : judgeConsequences(first, second, announced)),
      ...listChanges(second, third).map((change) => ({ kind: "next-apply-changes", text: describeChange(change) })),
    ];
  });
  const lost = hotfixes.filter(
    (hotfix) =>
      choices.some(({ field, intent }) => intent !== "keep-mine" && isOf(hotfix, field)) &&
      !hasHotfix(findObject(next, toObjectName(hotfix.object)), hotfix),
  );
  tally.lines.push(
    ...failures.map(({ kind, text }) => `${kind}: ${text}`),
    ...lost.map((hotfix) => `intent-not-met: ${describeHotfix(hotfix)}`),
  );
  if (failures.length + lost.length === 0) tally.fixesAsPromised += fixCount;
  const isLeft = ({ leaf }: SourceLine): boolean =>
    choices.some(({ field, intent }) => intent === "leave" && isOf(leaf, field));
  await playLaterEdits(
    game,
    lines.filter((line) => !isLeft(line)),
    readLive,
  );
}

/** A menu leaves out a post-renderer beside a lighter choice, and `--choose` can still ask for it. */
async function findUnlistedChoices({ project, options }: Game, fields: readonly Field[]): Promise<readonly Field[]> {
  const found: Field[] = [];
  for (const field of fields) {
    const intents = field.resolutions.map(({ intent }) => intent);
    if (intents.includes("take-theirs") || !intents.includes("leave")) continue;
    const { code } = await runProductOn(project, ["resolve", `--choose=${field.id}=take-theirs`], options);
    if (code <= 1) found.push(field);
  }
  return found;
}

/** A draw that the server refuses, or that changes a field of an earlier one, is replaced by another. */
async function makeHotfixes(
  { project, random }: Game,
  objects: readonly Manifest[],
  name: string,
): Promise<readonly Hotfix[]> {
  const made: Hotfix[] = [];
  for (let draw = 0; made.length < hotfixesPerRound && draw < 10 * hotfixesPerRound; draw++) {
    const hotfix = drawHotfix(random, objects, `${name}d${draw}`);
    const { object, path, value } = hotfix;
    if (made.some((other) => other.object === object && overlaps(printPath(other.path), printPath(path)))) continue;
    const change = (live: Manifest): Manifest => {
      writeAt(live, path, value);
      return live;
    };
    const isStored = await updateObject(project.stage.cluster, random.pick(managers), object, change).then(
      (stored) => hasHotfix(stored, hotfix),
      () => false,
    );
    if (isStored) made.push(hotfix);
  }
  return made;
}

/** The lines of the changed scalars, and that of one scalar beside a hotfix. */
async function findLinesToEdit(
  { project, random, options }: Game,
  hotfixes: readonly Hotfix[],
): Promise<readonly SourceLine[]> {
  const leaves = [...new Set(hotfixes.map(({ object }) => object))].flatMap(listLeaves);
  const isHit = (leaf: Leaf, { object, path }: Hotfix): boolean =>
    leaf.object === object && overlaps(printPath(leaf.path), printPath(path));
  // A raised number or tag is valid, whereas most words come from a fixed set.
  const editable = leaves.filter(({ value }) => /\d/.test(String(value)));
  const changed = editable.filter((leaf) => hotfixes.some((hotfix) => hotfix.kind === "change" && isHit(leaf, hotfix)));
  const beside = random.shuffled(editable.filter((leaf) => !hotfixes.some((hotfix) => isHit(leaf, hotfix))));
  const lines: SourceLine[] = [];
  for (const leaf of [...changed, ...beside.slice(0, 1)]) {
    const line = await findSourceLine(project, leaf, options);
    if (line !== undefined) lines.push(line);
  }
  return lines;
}

/** Each edit must arrive, unless `check` has warned of it. Afterwards the edits are taken back. */
async function playLaterEdits(
  game: Game,
  lines: readonly SourceLine[],
  readLive: () => Promise<readonly Manifest[]>,
): Promise<void> {
  const { project, tally, options } = game;
  const edited = lines.filter((line) => editSourceLine(project, line));
  if (edited.length === 0) return;
  const { findings } = await askProduct<{ findings: readonly (Finding & { readonly file: string })[] }>(
    project,
    ["check"],
    options,
  );
  const alarms = findings.filter(({ severity }) => severity === "error" || severity === "warning");
  const error = await deployProject(project, options);
  const live = await readLive();
  for (const line of edited) {
    const path = printPath(line.leaf.path);
    const isWarned = alarms.some(({ code, file, path: other, severity }) =>
      error !== undefined
        ? severity === "error"
        : code === "stale-patch"
          ? file === line.file || file.endsWith("/patches.yaml")
          : other !== undefined && other !== "" && overlaps(other, path),
    );
    tally.laterEdits++;
    if (hasLaterValue(live, line)) tally.arrived++;
    else if (isWarned) tally.warned++;
    else tally.lines.push(`later-edit-lost: ${line.file}:${line.index + 1}, for ${path} ${error ?? ""}`);
  }
  await runIn(project, ["git", "checkout", "."]);
  await deployOrThrow(game, [], "source-edit-lost");
}
