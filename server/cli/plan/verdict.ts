/** The end of a plan: one verdict, at most one next step, and last the data that is lost. */

import { formatCount, formatList } from "../../../shared/util/text.ts";
import {
  type ApplyVerdict,
  describeDeferredChanges,
  describeOpenChanges,
  describeOutOfScope,
  describeReservations,
  describeUnexpectedVerdict,
  formatActionCounts,
  getRunVerdict,
  listFailures,
  listFindings,
  listHarms,
} from "../../applyPlan/plan/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import { getToolProfile } from "../../desiredState/deployers/public.ts";
import type { PlanRun } from "../model.ts";
import { printAdoptionSteps } from "../reports/adoptedReleases.ts";
import { describeAcceptedLossesOfRun, describeLossOfRun } from "../reports/dataLoss.ts";
import { describeResolveStep } from "../resolve/resolveStep.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import { formatProse, type Layout, paint, toPrintable } from "./layout.ts";
import { describeDestination } from "./objectNames.ts";

export function formatVerdict(run: PlanRun, resolveCommand: string | undefined, layout: Layout): readonly string[] {
  const verdict = getRunVerdict(run);
  const text = `${[describeResult(run, verdict), verdict.afterFailure].filter(Boolean).join(". ")}.`;
  return [
    ...formatProse("", text, layout, "bold"),
    ...formatStep(run, resolveCommand),
    ...describeLossOfRun(run).map((line) => paint("red", toPrintable(line, layout), layout)),
    ...describeAcceptedLossesOfRun(run).map((line) => toPrintable(line, layout)),
  ];
}

function describeResult(run: PlanRun, verdict: ApplyVerdict): string {
  const { plans, changedFiles, caveat } = run;
  const { result, counts, findingCounts } = verdict;
  const operation = nameOperation(plans);
  const destination = describeDestination(plans);
  const subject =
    destination === undefined ? operation : `${operation} ${operation === "apply" ? "to" : "in"} ${destination}`;
  const harms = formatList(listHarms(verdict));
  const details = [
    formatActionCounts({ ...counts, unchanged: 0, outOfScope: 0 }),
    describeOpenChanges(plans, changedFiles),
    describeDeferredChanges(plans),
    describeUnexpectedVerdict(plans),
    findingCounts.error > 0 ? formatCount(findingCounts.error, "error") : "",
    findingCounts.warning > 0 ? formatCount(findingCounts.warning, "warning") : "",
    describeOutOfScope(plans) ?? "",
  ];
  const describeDoubt = (doubt: string): string =>
    harms === "" ? withDetails(doubt, details) : `${doubt}. It would ${harms}`;
  switch (result) {
    case "fails":
      return withDetails(`The ${subject} will fail`, listFailures(verdict));
    case "failsLater":
      return withDetails(`A later ${subject} will fail`, listFailures(verdict));
    case "unknown":
      return describeDoubt(`Not known whether the ${subject} will succeed`);
    case "deletionsUnknown":
      return describeDoubt(`Not known what the ${subject} deletes`);
    case "nothingChecked":
      return withDetails(run.hasOnlyAffectedUnits ? "No object is affected" : "Nothing was checked", details);
    case "harms":
      return `The ${subject} will ${harms}`;
    case "unchanged":
      return withDetails("Nothing changes", [describeUnchanged(plans, counts.unchanged, destination), ...details]);
    case "changes": {
      // Without a cluster, or if the deployer does not run now, nothing promises a success. Nor is a loss one.
      const isPromised =
        caveat === undefined &&
        verdict.loss === undefined &&
        findingCounts.error === 0 &&
        describeReservations(plans) + describeDeferredChanges(plans) === "";
      const conditions = formatList([...new Set(plans.flatMap(({ successConditions = [] }) => successConditions))]);
      const promise = conditions === "" ? " will succeed" : ` will succeed if ${conditions}`;
      return withDetails(`The ${subject}${isPromised ? promise : ""}`, details);
    }
  }
}

function withDetails(statement: string, details: readonly string[]): string {
  const text = details.filter(Boolean).join(", ");
  return text === "" ? statement : `${statement}: ${text}`;
}

function nameOperation(plans: readonly Plan[]): string {
  const operations = plans.map(({ unit, chart, objects }) => {
    const { operation } = getToolProfile(unit);
    if (operation !== undefined || chart === undefined) return operation?.toLowerCase() ?? "apply";
    const isNew = chart.lastVersion === undefined && objects.every(({ action }) => action === "create");
    return isNew ? "install" : "upgrade";
  });
  const [only = "apply", other] = new Set(operations);
  return other === undefined ? only : "apply";
}

function describeUnchanged(plans: readonly Plan[], count: number, destination: string | undefined): string {
  const chart = plans.length === 1 ? plans[0]?.chart : undefined;
  const release = chart && `${chart.release} (${chart.name} ${chart.version})`;
  const objects = formatCount(count, "object");
  return [objects, release && `of release ${release}`, destination && `in ${destination}`].filter(Boolean).join(" ");
}

function formatStep({ plans }: PlanRun, resolveCommand: string | undefined): readonly string[] {
  const adoptionSteps = printAdoptionSteps(plans);
  if (adoptionSteps !== "") return [adoptionSteps.trimEnd()];
  const hasChoice = listFindings(plans).some(({ severity, isDisputed }) => isDisputed && severity !== "hint");
  // A command stays on one line, so that it can be copied.
  return hasChoice ? [sanitizeLine(describeResolveStep(resolveCommand))] : [];
}
