/** The report for people: what the apply does to each field and whose change that is, what was not checked, and the verdict. */

import { formatCount } from "../../../shared/util/text.ts";
import {
  countHooksToRun,
  describeUnappliedChange,
  foldProblems,
  listVerdictLines,
} from "../../applyPlan/plan/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import type { PlanRun } from "../model.ts";
import { listBaseNotes } from "../reports/baseNotes.ts";
import { printChangedFiles } from "../reports/changedFiles.ts";
import { formatAssumptions } from "./assumptions.ts";
import { formatChanges, type PlanPart } from "./changeLines.ts";
import type { FindingLayout } from "./findingLines.ts";
import { formatGaps } from "./gapLines.ts";
import { formatProse, type Layout } from "./layout.ts";
import { pointToVerbose } from "./rowLines.ts";
import { formatServerAnswers } from "./serverAnswers.ts";
import { formatVerdict } from "./verdict.ts";

export function printPlan(
  run: PlanRun,
  part: PlanPart,
  resolveCommand: string | undefined,
  layout: FindingLayout,
): string {
  return printChanges(run, part, layout) + printConclusion(run, resolveCommand, layout);
}

/** Prints all that precedes the conclusion. */
export function printChanges(run: PlanRun, part: PlanPart, layout: FindingLayout): string {
  const { plans } = run;
  const hookCount = countHooksToRun(plans);
  const unapplied = new Set(plans.flatMap((plan) => plan.unapplied?.map(describeUnappliedChange) ?? []));
  const changes = formatChanges(foldProblems(plans, "terminal"), part, layout);
  const paragraphs = [
    part === "whole" ? plans.flatMap(describeRelease).flatMap((text) => formatProse("", text, layout)) : [],
    [
      ...changes.lines,
      ...(hookCount === 0 ? [] : formatProse("~ ", `${formatCount(hookCount, "hook")} to run`, layout)),
      ...[...unapplied].flatMap((text) => formatProse("= ", text, layout)),
      ...formatServerAnswers(plans, layout),
      ...formatGaps(plans, layout),
      ...printChangedFiles(run),
      ...formatAssumptions(run, layout),
    ],
  ];
  return (
    paragraphs.map((lines) => (lines.length === 0 ? "" : `${printLines(lines)}\n`)).join("") +
    printLines(pointToVerbose(changes.foldedCount).flatMap((text) => formatProse("", text, layout)))
  );
}

export function printConclusion(run: PlanRun, resolveCommand: string | undefined, layout: Layout): string {
  const qualifications = [...listVerdictLines(run.plans), ...listBaseNotes(run)];
  return printLines([
    ...qualifications.flatMap((text) => formatProse("", text, layout)),
    ...formatVerdict(run, resolveCommand, layout),
  ]);
}

function printLines(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join("");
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
