/** Shows one cause as one problem. This is for people: the plans, the counts and the JSON report keep every finding. */

import { groupBy } from "../../../shared/fieldpath/collections.ts";
import { composeFindingHeadline, composeMessageWithCommand, rewordFinding } from "../../../shared/ownership/finding.ts";
import { formatCount, formatList, formatObjectKey } from "../../../shared/ownership/words.ts";
import { reinstallsRelease } from "../../checks/rules/removals/reinstallsRelease.ts";
import { removesObject } from "../../checks/rules/removals/removesObject.ts";
import type { Plan, PlannedFinding } from "../types/plan.ts";

/**
 * Folds the deletions at one location into the gravest, whatever their units. With `foldsRepeats`, so are the findings there that say the
 * same of several objects of a unit. The others become its related information.
 */
export function foldProblems(plans: readonly Plan[], foldsRepeats = true): readonly Plan[] {
  function getCauseKey(finding: PlannedFinding): unknown {
    const { code, severity, file, range, detail, isDeferred, managers, unitName, verdict } = finding;
    const place = [severity, file, range.start, isDeferred].join("\n");
    if (code === removesObject.code || code === reinstallsRelease.code) return `${place} ${verdict === "keeps"}`;
    return foldsRepeats && managers.length === 0 ? [place, code, unitName, detail].join("\n") : finding;
  }
  const findings = plans.flatMap(({ objects }) => objects.flatMap((planned) => planned.findings)).sort((a, b) => rankLoss(b) - rankLoss(a));
  const groups = [...groupBy(findings, getCauseKey).values()];
  if (groups.length === findings.length) return plans;
  const othersByFirst = new Map(groups.map(([first, ...others]) => [first, others]));
  return plans.map((plan) => {
    function toProblems(finding: PlannedFinding): readonly PlannedFinding[] {
      const others = othersByFirst.get(finding);
      return others === undefined ? [] : [others.length === 0 ? finding : fold(finding, others, plan.texts.files)];
    }
    return { ...plan, objects: plan.objects.map((planned) => ({ ...planned, findings: planned.findings.flatMap(toProblems) })) };
  });
}

function rankLoss({ verdict, dataLoss }: PlannedFinding): number {
  return Number(dataLoss === true) + Number(verdict === "losesData");
}

/** `knownFiles` are those in which the plan of `first` can show a place. */
function fold(first: PlannedFinding, others: readonly PlannedFinding[], knownFiles: readonly string[]): PlannedFinding {
  const formatName = ({ object, unitName }: PlannedFinding): string =>
    formatObjectKey(object) + (unitName === undefined || unitName === first.unitName ? "" : ` of ${unitName}`);
  const losses = others.filter(({ dataLoss }) => dataLoss).map(formatName);
  const names = [
    losses.length > 0 ? `the data of ${formatList(losses)}` : [],
    others.length > losses.length ? formatCount(others.length - losses.length, "more object") : [],
  ].flat();
  const related = others.map((other) => {
    const { file, range } = other.related.findLast((note) => knownFiles.includes(note.file)) ?? other;
    const message = other.detail === first.detail ? `the same for ${formatName(other)}` : composeFindingHeadline(other);
    return { file, range, message: composeMessageWithCommand({ message, command: other.dataLoss ? other.command : undefined }) };
  });
  const notes = [...(first.notes ?? []), `It also affects ${names.join(", and ")}`];
  return { ...rewordFinding(first, { notes }), related: [...first.related, ...related] };
}
