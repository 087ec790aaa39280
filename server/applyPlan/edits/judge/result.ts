/**
 * The judge of a whole result, in which `resolve`, the review and `fix` end. A quick fix is one trial of it.
 *
 * Invariant: all edits, all commands and the apply are played together, and each choice in the result has kept its
 * promise there. A choice that does not is refused, and its field is open again. No force covers an open conflict.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { labelIntent } from "../../../../shared/intents.ts";
import { mergeThreeWays } from "../../../../shared/ownership/prediction/history/threeWayMerge.ts";
import { formatObjectKey, formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import type { Dispute, SimulationFailure } from "../../../checks/resolutions/public.ts";
import type { Change, EditPolicy } from "../../types/change.ts";
import type { PlanOptions } from "../../types/planOptions.ts";
import { noChange } from "../change.ts";
import type { FixScope } from "../scope.ts";
import { listScopeObjects } from "../scopePlan.ts";
import type { Choice, UnitObject } from "../unitObjects.ts";
import { type EarlierSteps, type Trial, tryChoices } from "./trial.ts";

export interface JudgedResult {
  /** The choices that hold. It is a failure only if the `earlier` steps fail by themselves. */
  readonly trial: Trial | SimulationFailure;
  /** Why each other choice is left out, phrased to end a sentence. */
  readonly refusals: ReadonlyMap<Dispute, string>;
}

/** Where two choices fail together, tries them in the other order. If that fails too, refuses both and keeps the rest. */
export async function judgeChoices(
  objects: readonly UnitObject[],
  choices: readonly Choice[],
  earlier: EarlierSteps = noChange,
  onDryRun: PlanOptions["onDryRun"] = undefined,
): Promise<JudgedResult> {
  const refusals = new Map<Dispute, string>();
  const moved = new Set<Choice>();
  for (let order = choices; ; order = order.filter(({ dispute }) => !refusals.has(dispute))) {
    const { steps, played, failures } = await playInTurn(objects, order, earlier);
    const passed = order.filter((choice) => !failures.has(choice));
    const clash = await findClash(objects, [...failures.keys()], passed, earlier);
    if (clash === undefined) {
      for (const [{ dispute }, failure] of failures) refusals.set(dispute, failure);
      // Only the final result is sent as a dry run.
      const trial = played !== undefined && !onDryRun ? played : await tryChoices(objects, [], true, steps, onDryRun);
      return { trial: "failure" in trial ? trial : withoutPrematureForce(trial), refusals };
    }
    const [later, first] = clash;
    if (clash.some((choice) => moved.has(choice)))
      refusals.set(later.dispute, describeClash(first)).set(first.dispute, describeClash(later));
    moved.add(later);
    order = [later, ...order.filter((choice) => choice !== later)];
  }
}

interface PlayedChoices {
  readonly steps: EarlierSteps;
  /** The trial of the choices that have passed. Undefined if none has. */
  readonly played: Trial | undefined;
  readonly failures: ReadonlyMap<Choice, string>;
}

async function playInTurn(
  objects: readonly UnitObject[],
  choices: readonly Choice[],
  earlier: Change,
): Promise<PlayedChoices> {
  let steps: EarlierSteps = earlier;
  let played: Trial | undefined;

  async function add(group: readonly Choice[]): Promise<string | undefined> {
    const trial = await tryChoices(objects, group, true, steps);
    if ("failure" in trial) return trial.failure;
    steps = { ...earlier, files: trial.steps.files, choices: trial.choices };
    played = trial;
    return undefined;
  }

  const failures = await addInHalves(choices, add, (choice) => played && rebaseChoice(choice, played));
  return { steps, played, failures };
}

/** Edits without a choice: a quick fix, the safe fixes of a file, or removals that nobody contests. */
type FixEdits = Pick<Change, "files" | "targetIds">;

/** `scope.file` is the applied one. */
export function tryFix(scope: FixScope, fix: FixEdits, fixPolicy: EditPolicy): Promise<Trial | SimulationFailure> {
  // A quick fix is listed within a keystroke. In a plain manifest it stays in its object, where its rule has tried it.
  const isTried = fix.files.length === 0 || (scope.build === undefined && fixPolicy === "quickFix");
  const steps = { ...noChange, ...fix, fixPolicy, skipsOptionalCommands: true } as const;
  return tryChoices(isTried ? [] : listScopeObjects(scope), [], false, steps);
}

/** Plays the fixes of several files together. `trial` is that of all that hold, and undefined if none does. */
export async function judgeFixes<Fix extends FixEdits>(
  scope: FixScope,
  fixes: readonly Fix[],
): Promise<{ readonly trial: Trial | undefined; readonly refusals: ReadonlyMap<Fix, string> }> {
  let played: Trial | undefined;
  const refusals = await addInHalves(fixes, async (group) => {
    const parts: readonly FixEdits[] = [played?.steps ?? noChange, ...group];
    const files = parts.flatMap((part) => part.files);
    const targetIds = new Set(parts.flatMap((part) => [...part.targetIds]));
    const trial = await tryFix(scope, { files, targetIds }, "unasked");
    if ("failure" in trial) return trial.failure;
    played = trial;
    return undefined;
  });
  return { trial: played, refusals };
}

/**
 * Adds all parts at once, or else each half on top of those that have passed. A failed part gets a second try, since it
 * may be valid only with a later one. `add` returns why a group cannot be added, and `adapt` another form of a part.
 */
async function addInHalves<Part>(
  parts: readonly Part[],
  add: (group: readonly Part[]) => Promise<string | undefined>,
  adapt?: (part: Part) => Part | undefined,
): Promise<ReadonlyMap<Part, string>> {
  const failures = new Map<Part, string>();
  const passesAtFailure = new Map<Part, number>();
  let passCount = 0;

  async function addCounted(group: readonly Part[]): Promise<string | undefined> {
    const failure = await add(group);
    if (failure === undefined) passCount++;
    return failure;
  }

  async function addGroup(group: readonly Part[]): Promise<void> {
    const [first] = group;
    const failure = first && (await addCounted(group));
    if (first === undefined || typeof failure !== "string") return;
    if (group.length > 1) {
      const middle = Math.ceil(group.length / 2);
      await addGroup(group.slice(0, middle));
      return addGroup(group.slice(middle));
    }
    const adapted = adapt?.(first);
    if (adapted !== undefined && (await addCounted([adapted])) === undefined) return;
    failures.set(first, failure);
    passesAtFailure.set(first, passCount);
  }

  await addGroup(parts);
  const retried = [...passesAtFailure].flatMap(([part, passesThen]) => (passesThen === passCount ? [] : [part]));
  for (const part of retried) failures.delete(part);
  await addGroup(retried);
  return failures;
}

/**
 * If the earlier edits have changed the choice's field too, as where a chart derives it from another, merges both
 * changes, as a second run would. Undefined if they have not, or if the changes overlap.
 */
function rebaseChoice(choice: Choice, { edited }: Trial): Choice | undefined {
  const { object, dispute, proposal } = choice;
  const { snapshot, kind, field } = dispute;
  const { path, sent: base } = field;
  const [write, otherWrite] = proposal.writes ?? [];
  const after = edited.snapshots.get(object);
  const file = typeof after === "object" ? valueAtPath(after.object.value, path, snapshot.kind.type) : undefined;
  if (proposal.intent === "keep-mine" || write?.path !== path || otherWrite !== undefined) return undefined;
  if (base === undefined || file === undefined || equalValues(file, base)) return undefined;
  const { value, hasConflict, obstacle } = mergeThreeWays(snapshot, { path, base, file, live: write.value }, "applied");
  if (hasConflict || obstacle !== undefined) return undefined;
  const options = kind === "conflict" ? { options: [{ kind: "force" } as const] } : {};
  return { ...choice, proposal: { intent: "merge", writes: [{ path, value }], ...options } };
}

/** Finds a failed choice that works alone, and a passed one beside which it does not. */
async function findClash(
  objects: readonly UnitObject[],
  failed: readonly Choice[],
  passed: readonly Choice[],
  earlier: Change,
): Promise<readonly [Choice, Choice] | undefined> {
  const fails = async (...group: Choice[]): Promise<boolean> =>
    "failure" in (await tryChoices(objects, group, false, earlier));
  for (const choice of passed.length === 0 ? [] : failed) {
    if (await fails(choice)) continue;
    const getDistance = ({ object }: Choice): number => Number(object !== choice.object);
    for (const other of passed.toSorted((a, b) => getDistance(a) - getDistance(b)))
      if (await fails(other, choice)) return [choice, other];
  }
  return undefined;
}

function describeClash({ object, dispute, proposal }: Choice): string {
  const name = `${formatShortFieldPath(dispute.field.path)} of ${formatObjectKey(object.planned.object)}`;
  return `it does not work together with ${labelIntent(proposal.intent)} for ${name}`;
}

/** Force waits for the open conflicts. A post-renderer's flags must not, or forcing those would undo its patch. */
function withoutPrematureForce(trial: Trial): Trial {
  if (!trial.hasOpenConflict) return trial;
  const options = trial.preview.options.filter(({ enablesEdits }) => enablesEdits);
  return { ...trial, preview: { ...trial.preview, options }, steps: { ...trial.steps, options: [] } };
}
