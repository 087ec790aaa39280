/** The order of a sync's tasks. Counterparts in Go: `getSyncTasks` and `syncTasks.Sort` of gitops-engine. */
import { stringAt, type Value, valueAt } from "../../../../../shared/fieldpath/value.ts";
import { getGroupKind } from "../../../../../shared/schema/kindNames.ts";
import type { ApplyStep } from "../../unitRun.ts";
import { findHookPhase, readList, syncPhases } from "./hooks.ts";
import { syncOptionsKey } from "./syncOptions.ts";

/** A sync phase and a wave number within it. All tasks of one wave run, even if one of them fails. */
export interface Wave {
  readonly phase: number;
  readonly number: number;
}

interface WaveStep extends Pick<ApplyStep, "object" | "role" | "getLiveObject"> {
  readonly facts: Pick<NonNullable<ApplyStep["facts"]>, "annotations" | "definedKind"> | undefined;
}

const mainPhase = syncPhases.indexOf("Sync");

export function compareWaves(a: Wave, b: Wave): number {
  return a.phase - b.phase || a.number - b.number;
}

export function assignWaves<Step extends WaveStep>(
  steps: readonly Step[],
  prunesLast: boolean,
): ReadonlyMap<Step, Wave> {
  const waves = new Map<Step, Wave>();
  for (const step of steps) {
    const annotations = readStepAnnotations(step);
    const phase = step.role === "hook" ? syncPhases.indexOf(findHookPhase(annotations) ?? "") : mainPhase;
    waves.set(step, { phase, number: readWaveNumber(annotations) });
  }
  const getNumber = (step: Step): number => waves.get(step)?.number ?? 0;
  const removals = steps.filter(({ role }) => role === "removal");
  const pruneNumbers = [...new Set(removals.map(getNumber))].sort((a, b) => a - b);
  const reversedNumbers = new Map(pruneNumbers.map((number, index) => [number, pruneNumbers.at(-1 - index) ?? number]));
  for (const step of removals) {
    const isLast = prunesLast || readList(readStepAnnotations(step), syncOptionsKey).includes("PruneLast=true");
    waves.set(step, {
      phase: mainPhase,
      number: isLast ? Number.MAX_SAFE_INTEGER : (reversedNumbers.get(getNumber(step)) ?? 0),
    });
  }
  moveUpPrerequisites(waves);
  return waves;
}

/**
 * Lists the objects that are pruned before the sync finally fails in `lastWave`. Argo CD prunes in reverse wave order,
 * by reversing the wave numbers of the objects to prune. Each retry does so again for the remaining objects, and so
 * prunes some objects that the previous attempt did not reach.
 */
export function listPrunedUpTo(
  lastWave: Wave,
  steps: readonly ApplyStep[],
  prunesLast: boolean,
  attempts: number,
): ReadonlySet<ApplyStep> {
  const pruned = new Set<ApplyStep>();
  for (let attempt = 0; attempt < attempts; attempt++) {
    const remaining = steps.filter((step) => step.role === "removal" && !pruned.has(step));
    const reached = [...assignWaves(remaining, prunesLast)].filter(
      ([{ action }, wave]) => action === "delete" && compareWaves(wave, lastWave) <= 0,
    );
    if (reached.length === 0) break;
    for (const [step] of reached) pruned.add(step);
  }
  return pruned;
}

/** A Namespace or CRD joins the first wave that has an object which needs it. */
function moveUpPrerequisites<Step extends WaveStep>(waves: Map<Step, Wave>): void {
  const sentEntries = [...waves].filter(([{ role }]) => role !== "removal").sort(([, a], [, b]) => compareWaves(b, a));
  // The entries are sorted from last to first, so the earliest wave overwrites the others.
  const firstWaveByNeed = new Map(
    sentEntries.flatMap(([{ object }, wave]) =>
      [`namespace ${object.namespace}`, getGroupKind(object)].map((need) => [need, wave]),
    ),
  );
  for (const [step, wave] of sentEntries) {
    const provided = step.object.kind === "Namespace" ? `namespace ${step.object.name}` : step.facts?.definedKind;
    const firstWave = firstWaveByNeed.get(provided ?? "");
    if (firstWave !== undefined && compareWaves(firstWave, wave) < 0) waves.set(step, firstWave);
  }
}

/** The annotations of the manifest, or of the live object if the step prunes it. */
export function readStepAnnotations({ role, facts, getLiveObject }: WaveStep): Value | undefined {
  return role === "removal" ? valueAt(getLiveObject(), "metadata", "annotations") : facts?.annotations;
}

function readWaveNumber(annotations: Value | undefined): number {
  const texts = ["argocd.argoproj.io/sync-wave", "helm.sh/hook-weight"].map((key) => stringAt(annotations, key) ?? "");
  return Number(texts.find((text) => /^[-+]?\d{1,15}$/.test(text)) ?? 0);
}
