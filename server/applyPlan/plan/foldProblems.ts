/**
 * Merges the findings that share a cause, for display. The plans, the counts and the JSON report keep every finding.
 */

import { isAcceptedLoss } from "../../../shared/ownership/consequences/data/acceptedLoss.ts";
import {
  composeFindingHeadline,
  composeMessageWithCommand,
  rewordFinding,
} from "../../../shared/ownership/model/finding.ts";
import { joinKeepCommands } from "../../../shared/ownership/wording/kubectlCommands.ts";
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
    if (isAcceptedLoss(finding)) return finding;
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
      const isDeleted = isDeletion(finding) && finding.verdict !== "keeps";
      return [
        isDeleted || losesData(finding)
          ? foldDeletions(finding, others, plans, plan, output)
          : foldOthers(finding, others, plan),
      ];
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

/** How many objects a merged finding names. A plan lists the others among its deletions. */
export const maxNamedDeletions = 10;

/**
 * Names each deleted object once, with one command for all. A loss's message names only objects that lose data, and
 * what is merely deleted with them is related information.
 */
function foldDeletions(
  first: ObjectFinding<PlanFinding>,
  others: readonly ObjectFinding<PlanFinding>[],
  plans: readonly Plan[],
  plan: Plan,
  output: Output,
): ObjectFinding<PlanFinding> {
  // The finding of another unit or rule has a cause of its own, and its command may be for another cluster. That of a
  // deployer object says why the others go.
  const ownFindings = new Set(plan.objects.flatMap(({ removal, findings }) => (removal?.cascades ? [] : findings)));
  const isAlike = (other: ObjectFinding<PlanFinding>): boolean => other.code === first.code && ownFindings.has(other);
  const peers = others.filter((other) => losesData(other) === losesData(first));
  const joined = [first, ...peers.filter((other) => isAlike(other) && hasSameReason(first, other))];
  // The terminal prints related information, which names the others.
  const further = peers.filter((other) =>
    output === "terminal" ? isAlike(other) : losesData(other) || other.code === removesObject.code,
  );
  const furtherNames = listFurtherNames(plans, joined, further);
  const sentence = losesData(first)
    ? `The data of ${furtherNames} ${further.every(isCertainLoss) ? "is" : "may be"} lost too`
    : `It ${chooseDeletionVerb(further)} ${furtherNames}`;
  const sentences = furtherNames === "" ? [] : [sentence];
  const isSummarized = (other: ObjectFinding<PlanFinding>): boolean =>
    isAlike(other) || (output === "editor" && losesData(first));
  // The terminal lists these among the plan's deletions.
  const harmless = output === "terminal" ? [] : others.filter((other) => !peers.includes(other) && isSummarized(other));
  const harmlessNames = listFurtherNames(plans, joined, harmless);
  const related = [
    ...first.related,
    ...others.filter((other) => !isSummarized(other)).map((other) => toRelated(first, other, plan)),
    ...(harmlessNames === ""
      ? []
      : [{ file: first.file, range: first.range, message: `it ${chooseDeletionVerb(harmless)} ${harmlessNames}` }]),
  ];
  const alike = [first, ...others.filter(isAlike)];
  const subjects = formatList(
    joined.flatMap(({ deletionParts }) => deletionParts?.subject ?? []),
    maxNamedDeletions,
  );
  const statement = {
    ...(joined.length > 1 && { detail: `delete ${subjects}: ${first.deletionParts?.reasonForSeveral}` }),
    notes: [...(first.notes ?? []), ...sentences],
    ...(losesData(first) && { warnings: [...(first.warnings ?? []), ...sentences] }),
    lostObjects: listLostObjects(plans, [first, ...peers]),
    ...(first.code === removesObject.code && {
      command: joinKeepCommands(alike.flatMap(({ command }) => command ?? [])),
    }),
  };
  const acceptingEntries = [first, ...others].flatMap((finding) => finding.acceptingEntries ?? []);
  return { ...rewordFinding(first, statement), related, ...(acceptingEntries.length > 0 && { acceptingEntries }) };
}

function hasSameReason({ verdict, deletionParts }: PlanFinding, other: PlanFinding): boolean {
  const reason = deletionParts?.reasonForSeveral;
  return reason !== undefined && reason === other.deletionParts?.reasonForSeveral && verdict === other.verdict;
}

/** Names the objects that `others` delete, and that the findings of the headline do not. */
function listFurtherNames(
  plans: readonly Plan[],
  joined: readonly PlanFinding[],
  others: readonly PlanFinding[],
): string {
  const named = new Set(listLostObjects(plans, joined).map(formatObjectKey));
  const names = listLostObjects(plans, [...joined, ...others]).map(formatObjectKey);
  return formatList(
    names.filter((name) => !named.has(name)),
    maxNamedDeletions,
  );
}

function chooseDeletionVerb(deletions: readonly PlanFinding[]): string {
  return deletions.every(({ verdict }) => verdict === "changes") ? "also deletes" : "may also delete";
}

function foldOthers(
  first: ObjectFinding<PlanFinding>,
  others: readonly ObjectFinding<PlanFinding>[],
  plan: Plan,
): ObjectFinding<PlanFinding> {
  const notes = [...(first.notes ?? []), `It also affects ${formatCount(others.length, "more object")}`];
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
