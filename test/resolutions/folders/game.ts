/** The state of one folder across its rounds, and the moves that each kind of round makes. */

import { basename } from "node:path";
import type { Manifest } from "../../controllers/manifest.ts";
import { type Random, randomFrom } from "../../world/disturbances.ts";
import { isSameObject, toObjectName } from "../generate/manifests.ts";
import type { FailureKind, Field, Step } from "../model.ts";
import { overlaps, printPath, writeAt } from "../paths.ts";
import { ProductFailure, toFailure } from "../play/history.ts";
import { updateObject } from "../play/objects.ts";
import { toError } from "../play/site.ts";
import { listOptions } from "../play/steps.ts";
import { drawHotfix, type Hotfix, hasHotfix } from "./hotfixes.ts";
import { deployProject, type Project, renderProject, runIn } from "./project.ts";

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

function createTally(): Tally {
  return { fixes: 0, fixesAsPromised: 0, hotfixes: 0, byHand: 0, laterEdits: 0, arrived: 0, warned: 0, lines: [] };
}

const hotfixesPerRound = 4;
const managers = ["kubectl-edit", "kubectl-patch", "kubectl-set"];
const drawnKinds = /^(?:Deployment|StatefulSet|DaemonSet|CronJob|ConfigMap|Service|Ingress|HorizontalPodAutoscaler)$/;

export interface Game {
  readonly project: Project;
  readonly namespace: string;
  readonly random: Random;
  readonly tally: Tally;
  /** The flags that the choices so far have asked for. */
  readonly options: string[];
}

type PlayRound = (game: Game, name: string) => Promise<void>;

/** A step or a deployment that fails ends the folder, since later rounds would start from an unknown state. */
export async function playFolder(project: Project, seed: number, rounds: number, play: PlayRound): Promise<Tally> {
  const tally = createTally();
  const game: Game = { project, namespace: basename(project.folder), random: randomFrom(seed), tally, options: [] };
  try {
    await deployOrThrow(game, [], "not-played");
    for (let round = 1; round <= rounds; round++) await play(game, `r${round}`);
  } catch (error) {
    const { kind, text } = toFailure(error);
    tally.lines.push(`${kind}: ${text}`);
  }
  return tally;
}

export async function deployOrThrow(
  { project, options }: Game,
  once: readonly string[],
  kind: FailureKind,
): Promise<void> {
  const error = await deployProject(project, [...options, ...once]);
  if (error !== undefined) throw new ProductFailure(kind, error);
}

export async function renderDrawnObjects({ project, namespace, options }: Game): Promise<readonly Manifest[]> {
  return (await renderProject(project, options))
    .filter(({ kind }) => drawnKinds.test(kind))
    .map((object) => ({ ...object, metadata: { namespace, ...object.metadata } }));
}

/** A draw that the server refuses, or that changes a field of an earlier one, is replaced by another. */
export async function makeHotfixes(game: Game, objects: readonly Manifest[], name: string): Promise<readonly Hotfix[]> {
  const made: Hotfix[] = [];
  for (let draw = 0; made.length < hotfixesPerRound && draw < 10 * hotfixesPerRound; draw++) {
    const hotfix = drawHotfix(game.random, objects, `${name}d${draw}`);
    const { object, path } = hotfix;
    if (made.some((other) => other.object === object && overlaps(printPath(other.path), printPath(path)))) continue;
    if (await storeHotfix(game, hotfix)) made.push(hotfix);
  }
  return made;
}

/** Returns false if the server refuses the hotfix, or stores another value. */
export function storeHotfix({ project, random }: Game, hotfix: Hotfix): Promise<boolean> {
  const change = (live: Manifest): Manifest => {
    writeAt(live, hotfix.path, hotfix.value);
    return live;
  };
  return updateObject(project.stage.cluster, random.pick(managers), hotfix.object, change).then(
    (stored) => hasHotfix(stored, hotfix),
    () => false,
  );
}

export function isOf({ object, path }: Pick<Hotfix, "object" | "path">, field: Field): boolean {
  return (
    isSameObject(toObjectName(object), field.object) &&
    (field.fields ?? [field.path]).some((other) => overlaps(other, printPath(path)))
  );
}

export async function runStep({ project }: Game, command: string): Promise<void> {
  const error = toError(await runIn(project, ["sh", "-c", command]));
  if (error !== undefined) throw new ProductFailure("step-fails", `${error} in: ${command}`);
}

/** Runs the commands of a report, and adds its permanent flags to the game. Returns the flags for one apply. */
export async function followSteps(game: Game, steps: readonly Step[]): Promise<readonly string[]> {
  for (const step of steps) if (step.kind === "command") await runStep(game, step.command);
  game.options.push(...listOptions(steps, "later"));
  return listOptions(steps, "first").filter((flag) => !game.options.includes(flag));
}
