/** The unified diff of each object that a plan changes, with the field managers who lose a field. */
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { formatObjectKey } from "../../../shared/ownership/words.ts";
import { listFieldOwners } from "../../features/fieldOwners.ts";
import { type PrintedState, printStates } from "../../features/stateDiff.ts";
import type { ObjectStates, Plan, PlanAction, PlannedObject } from "../../model/plan.ts";
import type { PlanRequest } from "../planInputs.ts";
import { sanitizeLine } from "../printable.ts";
import { printUnifiedDiff } from "../unifiedDiff.ts";

export interface ObjectDiff {
  readonly action: PlanAction;
  /** "Deployment shop/web (prod)" */
  readonly title: string;
  readonly text: string;
}

/** A request that prints each plan's diffs as it arrives and then drops its states, which are too large to keep for a monorepo. */
export function requestDiffs(colored: boolean, onDiff: (diff: ObjectDiff) => void): PlanRequest {
  return {
    states: true,
    reduce(plan) {
      for (const planned of plan.objects) {
        const diff = printObjectDiff(plan, planned, colored);
        if (diff !== undefined) onDiff(diff);
      }
      return { ...plan, objects: plan.objects.map(({ states: _, ...planned }) => planned) };
    },
  };
}

const outcomes: Readonly<Record<Exclude<PlanAction, "unchanged">, string>> = {
  create: "created",
  update: "after apply",
  replace: "deleted and created again",
  delete: "deleted",
  fail: "as requested; the apply will fail",
  notChecked: "uncertain",
};

function printObjectDiff({ unit }: Plan, planned: PlannedObject, colored: boolean): ObjectDiff | undefined {
  const { action, states, object, applier } = planned;
  if (action === "unchanged" || states === undefined || (states.after === undefined && action !== "delete")) return undefined;
  const title = sanitizeLine(unit.source.kind === "files" ? formatObjectKey(object) : `${formatObjectKey(object)} of ${unit.name}`);
  const printed = printStates(states);
  if (printed === undefined) return { action, title, text: `# ${title} (${outcomes[action]}) is too large to show\n` };
  const losers = findLosers(states, printed.before, applier?.decided ? applier.manager : undefined);
  const show = (line: number, text: string): string => (losers.has(line) ? `${text}  # taken from ${losers.get(line)}` : text);
  const text = printUnifiedDiff(
    { name: `${title} (${states.before === undefined ? "absent" : "live"})`, text: printed.before.text, show },
    { name: `${title} (${outcomes[action]})`, text: printed.after.text },
    colored,
  );
  return text === "" ? undefined : { action, title, text };
}

/** By line of the live object, the other managers who own its field before the apply and not after it. */
function findLosers(
  { before, after, type }: ObjectStates,
  printed: PrintedState,
  applier: string | undefined,
): ReadonlyMap<number, string> {
  const losers = new Map<number, string>();
  if (
    before === undefined ||
    after === undefined ||
    before.managedFields.every(({ manager, subresource }) => manager === applier && subresource === "")
  )
    return losers;
  const ownersAfter = new Map(Array.from(listFieldOwners(after, type), ({ path, managers }) => [printPath(path), managers]));
  for (const { path, managers } of listFieldOwners(before, type)) {
    const kept = ownersAfter.get(printPath(path)) ?? [];
    const names = managers
      .filter(
        ({ manager, subresource }) =>
          (manager !== applier || subresource !== "") && !kept.some((one) => one.manager === manager && one.subresource === subresource),
      )
      .map(({ manager, subresource }) => (subresource === "" ? manager : `${manager} (${subresource})`));
    if (names.length > 0) losers.set(printed.lineOf(path), [...new Set(names)].join(", "));
  }
  return losers;
}
