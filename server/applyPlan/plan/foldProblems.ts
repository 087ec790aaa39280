/**
 * Merges the findings that share a cause, for display. The plans, the counts and the JSON report keep every finding.
 */

import {
  composeFindingHeadline,
  composeMessageWithCommand,
  rewordFinding,
} from "../../../shared/ownership/model/finding.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatCount, formatList } from "../../../shared/util/text.ts";
import { recreatesObject, reinstallsRelease, removesObject } from "../../checks/rules/public.ts";
import type { ObjectFinding, PlanFinding } from "../types/findings.ts";
import type { Plan } from "../types/plan.ts";
import { findRestatedLosses, getSubject, isCertainLoss, listLostObjects, losesData } from "./dataLoss.ts";

/**
 * Where the findings are displayed, which decides how they are merged. The terminal report groups repeated findings by
 * itself. The editor shows related information in a hover, which must stay short.
 */
type Output = "editor" | "annotations" | "terminal";

/**
 * Merges findings that are at the same location. Findings about deletions are merged into the most serious one, even
 * across units. Findings that say the same thing about several objects of one unit are merged too, except in the
 * terminal. The merged findings become related information of the finding that remains.
 */
export function foldProblems(plans: readonly Plan[], output: Output = "editor"): readonly Plan[] {
  function getCauseKey(finding: ObjectFinding<PlanFinding>): unknown {
    const { code, severity, file, range, detail, isDeferred, managers, unitName, verdict } = finding;
    const place = [severity, file, range.start, isDeferred].join("\n");
    if (isDeletion(finding)) return `${place} ${verdict === "keeps"}`;
    return output !== "terminal" && managers.length === 0 ? [place, code, unitName, detail].join("\n") : finding;
  }
  const restated = findRestatedLosses(plans);
  const findings = plans
    .flatMap(({ objects }) => objects.flatMap((planned) => planned.findings))
    .sort((a, b) => rankLoss(b) - rankLoss(a));
  const distinctFindings = findings.filter((finding) => !restated.has(finding));
  const groups = [...groupBy(distinctFindings, getCauseKey).values()];
  if (groups.length === findings.length) return plans;
  const othersByFirst = new Map(groups.map(([first, ...others]) => [first, others]));
  return plans.map((plan) => {
    function toProblems(finding: ObjectFinding<PlanFinding>): readonly ObjectFinding<PlanFinding>[] {
      const others = othersByFirst.get(finding);
      if (others === undefined) return [];
      if (others.length === 0) return [finding];
      return [losesData(finding) ? foldLoss(finding, others, plans, plan, output) : foldOthers(finding, others, plan)];
    }
    return {
      ...plan,
      objects: plan.objects.map((planned) => ({ ...planned, findings: planned.findings.flatMap(toProblems) })),
    };
  });
}

function isDeletion(finding: ObjectFinding<PlanFinding>): boolean {
  const { code } = finding;
  return (
    code === removesObject.code ||
    code === reinstallsRelease.code ||
    (code === recreatesObject.code && losesData(finding))
  );
}

function rankLoss({ verdict, dataLoss }: ObjectFinding<PlanFinding>): number {
  return Number(dataLoss === true) + Number(verdict === "losesData");
}

/** The message names only objects that lose data. What is merely deleted with them is related information. */
function foldLoss(
  first: ObjectFinding<PlanFinding>,
  others: readonly ObjectFinding<PlanFinding>[],
  plans: readonly Plan[],
  plan: Plan,
  output: Output,
): ObjectFinding<PlanFinding> {
  const otherLosses = others.filter(losesData);
  const deletions = others.filter((other) => !losesData(other));
  const lostObjects = listLostObjects(plans, [first, ...otherLosses]);
  const namedObjects = new Set(listLostObjects(plans, [first]).map(formatObjectKey));
  const furtherNames = lostObjects.map(formatObjectKey).filter((name) => !namedObjects.has(name));
  const verb = otherLosses.every(isCertainLoss) ? "is" : "may be";
  const furtherLosses = furtherNames.length === 0 ? [] : [`The data of ${formatList(furtherNames)} ${verb} lost too`];
  const notes = [...(first.notes ?? []), ...furtherLosses];
  const warnings = [...(first.warnings ?? []), ...furtherLosses];
  const related =
    output === "editor"
      ? summarizeDeletions(first, deletions, plans)
      : [...otherLosses, ...deletions].map((other) => toRelated(first, other, plan));
  return { ...rewordFinding(first, { notes, warnings, lostObjects }), related: [...first.related, ...related] };
}

function summarizeDeletions(
  { file, range }: ObjectFinding<PlanFinding>,
  deletions: readonly ObjectFinding<PlanFinding>[],
  plans: readonly Plan[],
): ObjectFinding<PlanFinding>["related"] {
  const names = listLostObjects(plans, deletions).map(formatObjectKey);
  const verb = deletions.every(({ verdict }) => verdict === "changes") ? "also deletes" : "may also delete";
  return names.length === 0 ? [] : [{ file, range, message: `it ${verb} ${formatList(names)}` }];
}

function foldOthers(
  first: ObjectFinding<PlanFinding>,
  others: readonly ObjectFinding<PlanFinding>[],
  plan: Plan,
): ObjectFinding<PlanFinding> {
  // A reinstall finding is on the HelmRelease but about its release's objects, so it does not count as another object.
  const count = others.filter(({ code }) => code !== reinstallsRelease.code).length;
  const notes = [...(first.notes ?? [])];
  if (count > 0) notes.push(`It also affects ${formatCount(count, "more object")}`);
  return {
    ...rewordFinding(first, { notes }),
    related: [...first.related, ...others.map((other) => toRelated(first, other, plan))],
  };
}

/**
 * Converts the finding `other` into related information of the finding `first`. The plan is the one that contains
 * `first`, and it can resolve locations only in its own files.
 */
function toRelated(
  first: ObjectFinding<PlanFinding>,
  other: ObjectFinding<PlanFinding>,
  { texts }: Plan,
): ObjectFinding<PlanFinding>["related"][number] {
  const { file, range } = other.related.findLast((note) => texts.files.includes(note.file)) ?? other;
  const unitSuffix = other.unitName === undefined || other.unitName === first.unitName ? "" : ` of ${other.unitName}`;
  const name = formatObjectKey(getSubject(other) ?? other.object) + unitSuffix;
  const message = other.detail === first.detail ? `the same for ${name}` : composeFindingHeadline(other);
  return {
    file,
    range,
    message: composeMessageWithCommand({ message, command: other.dataLoss ? other.command : undefined }),
  };
}
