/** `-o plan`: what the apply does to each field and whose change that is, then what was not checked, and the verdict. */

import { groupBy } from "../../../shared/util/collections.ts";
import { formatCount, formatList } from "../../../shared/util/text.ts";
import {
  countHooksToRun,
  describeUnappliedChange,
  describeUnit,
  explainUncheckedObject,
  foldProblems,
  listVerdictLines,
} from "../../applyPlan/plan/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import { nameObjects } from "../../checks/printers/public.ts";
import type { PlanRun } from "../model.ts";
import { printBaseNotes } from "../reports/baseNotes.ts";
import { printChangedFiles } from "../reports/changedFiles.ts";
import { describeUnacceptedObjects } from "../resolve/dryRuns.ts";
import { formatChanges, type PlanPart } from "./changeLines.ts";
import type { FindingLayout } from "./findingLines.ts";
import { formatProse, type Layout } from "./layout.ts";
import { createObjectNamer } from "./objectNames.ts";
import { pointToVerbose } from "./rowLines.ts";
import { formatVerdict } from "./verdict.ts";

export function printPlan(
  run: PlanRun,
  part: PlanPart,
  resolveCommand: string | undefined,
  layout: FindingLayout,
): string {
  const { plans } = run;
  const hookCount = countHooksToRun(plans);
  const unapplied = new Set(plans.flatMap((plan) => plan.unapplied?.map(describeUnappliedChange) ?? []));
  const changes = formatChanges(foldProblems(plans, "terminal"), part, layout);
  const qualifications = [
    ...pointToVerbose(changes.foldedCount),
    ...listVerdictLines(plans),
    ...printBaseNotes(run).split("\n").filter(Boolean),
  ];
  const paragraphs = [
    part === "whole" ? plans.flatMap(describeRelease).flatMap((text) => formatProse("", text, layout)) : [],
    [
      ...changes.lines,
      ...(hookCount === 0 ? [] : formatProse("~ ", `${formatCount(hookCount, "hook")} to run`, layout)),
      ...[...unapplied].flatMap((text) => formatProse("= ", text, layout)),
      ...listGaps(plans, layout).flatMap((text) => formatProse("? ", text, layout)),
      ...printChangedFiles(run),
      ...describeUnacceptedObjects(plans),
    ],
    [...qualifications.flatMap((text) => formatProse("", text, layout)), ...formatVerdict(run, resolveCommand, layout)],
  ];
  return paragraphs.flatMap((lines) => (lines.length === 0 ? [] : `${lines.join("\n")}\n`)).join("\n");
}

/** Such as "Release metrics · stack 7.5.0 → 7.9.1 · Helm 4, server-side". An unchanged release has no heading. */
function describeRelease({ chart, objects, unit }: Plan): readonly string[] {
  if (chart === undefined || objects.every(({ action, hook }) => action === "unchanged" || hook !== undefined))
    return [];
  const { release, name, version, lastVersion = version, helmMajor } = chart;
  const applier = objects.find((planned) => planned.applier?.decided && planned.hook === undefined)?.applier;
  const method = applier?.decided && (applier.with === "server-side" ? "server-side" : "client-side");
  const tool = [unit.deployer === undefined && helmMajor !== undefined && `Helm ${helmMajor}`, method]
    .filter(Boolean)
    .join(", ");
  const versions = lastVersion === version ? version : `${lastVersion} → ${version}`;
  return [[`Release ${release}`, `${name} ${versions}`, tool].filter(Boolean).join(" · ")];
}

/** Names the objects and the other effects that were not checked, once for each reason. */
function listGaps(plans: readonly Plan[], { isVerbose }: Layout): readonly string[] {
  const unchecked = plans.flatMap((plan) =>
    plan.objects.flatMap((planned) => (planned.action === "notChecked" ? { plan, planned } : [])),
  );
  const nameObject = createObjectNamer(unchecked.length === 0 ? [] : plans, false);
  const maxCount = isVerbose ? Number.POSITIVE_INFINITY : undefined;
  const objectLines = [...groupBy(unchecked, ({ planned }) => explainUncheckedObject(planned))].map(
    ([reason, group]) => {
      const names = nameObjects(
        group.map(({ plan, planned }) => nameObject(plan, planned)),
        maxCount,
      );
      return `${names}: not checked${reason === undefined ? "" : `: ${reason}`}`;
    },
  );
  const gaps = plans.flatMap((plan) => plan.gaps.map(({ reason }) => ({ reason, unit: describeUnit(plan) })));
  const gapLines = [...groupBy(gaps, ({ reason }) => reason)].map(([reason, group]) => {
    const units = formatList([...new Set(group.map(({ unit }) => unit))], maxCount);
    return `${plans.length > 1 ? `${units}: not` : "Not"} checked: ${reason}`;
  });
  return [...objectLines, ...gapLines];
}
