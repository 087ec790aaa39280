/**
 * Notices that almost nothing of the inputs exists in the cluster. That is a first install or the wrong context, and
 * the two look alike. The verdict therefore stays, but the report is cut short, since most of it would repeat that one
 * cause.
 */

import { composeFindingHeadline } from "../../../shared/ownership/model/finding.ts";
import { groupBy, memoize } from "../../../shared/util/collections.ts";
import { formatCount, formatList } from "../../../shared/util/text.ts";
import { type FindingOccurrence, listFindings, listSentObjects, type SentObject } from "../../applyPlan/plan/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import { namespaceMissing, unknownKind } from "../../checks/rules/public.ts";
import type { FindingGroup } from "./findingGroups.ts";

/**
 * The smallest run that can get the warning about a wrong cluster. With fewer objects or units, a new application is an
 * equally likely reason why they are missing.
 */
const minObjects = 5;
const minUnits = 3;
const minObjectsWithoutError = 20;
const maxExistingShare = 0.1;
const maxListedFindings = 8;
const maxListedNotes = 6;

const isMissingPrerequisite = ({ code, severity }: FindingOccurrence["finding"]): boolean =>
  severity === "error" && (code === unknownKind.code || code === namespaceMissing.code);

/** The sentence that warns of the wrong cluster; undefined if nothing suggests it. */
export const describeWrongCluster: (plans: readonly Plan[]) => string | undefined = memoize(
  (plans: readonly Plan[]) => {
    const answers = listSentObjects(plans).flatMap(({ live }) =>
      (live.state === "live" || live.state === "absent" || live.state === "noSuchKind") &&
      live.source.from === "cluster" &&
      !live.source.isSimulated
        ? { exists: live.state === "live", context: live.source.context }
        : [],
    );
    const existingCount = answers.filter(({ exists }) => exists).length;
    const isLarge = answers.length >= minObjectsWithoutError;
    const hasManyUnits = countUnits(plans) >= minUnits;
    const isTelling = listFindings(plans).some(isMissingPrerequisite)
      ? isLarge || (answers.length >= minObjects && countUnits(plans) > 1)
      : isLarge && hasManyUnits;
    if (!isTelling || existingCount > maxExistingShare * answers.length) return undefined;
    const contexts = formatList([...new Set(answers.map(({ context }) => context))]);
    const share = `${existingCount === 0 ? "none" : `only ${existingCount}`} of these ${answers.length} objects`;
    return `this may be the wrong cluster: context ${contexts} has ${share}. They are checked as a first install; choose another cluster with --context`;
  },
);

function countUnits(plans: readonly Plan[]): number {
  return plans.filter(({ objects }) => objects.length > 0).length;
}

/** Whether reports are cut short. Those of a single unit never are, so that naming one shows everything. */
export function needsShortReport(plans: readonly Plan[]): boolean {
  return describeWrongCluster(plans) !== undefined && countUnits(plans) > 1;
}

/**
 * Lists one line for all missing kinds, one for all missing namespaces, and one for each of the most severe other
 * findings.
 */
export function listShortFindings(
  plans: readonly Plan[],
  groups: readonly FindingGroup[],
  formatLocation: (occurrence: FindingOccurrence) => string,
): readonly string[] {
  const objects = listSentObjects(plans);
  function describeMissing(code: string, noun: string, getName: (object: SentObject) => string): readonly string[] {
    const needing = objects.filter(({ findings }) =>
      findings.some((finding) => finding.code === code && isMissingPrerequisite(finding)),
    );
    const names = [...groupBy(needing, getName)]
      .sort(([, a], [, b]) => b.length - a.length)
      .map(([name, { length }]) => `${name} (${length})`);
    const count = formatCount(needing.length, "object");
    return names.length === 0
      ? []
      : [
          `error: Apply will fail for ${count}: the cluster lacks the ${noun}${names.length > 1 ? "s" : ""} ${formatList(names, 8)} [${code}]`,
        ];
  }
  const severities = ["error", "warning", "information"];
  const otherGroups = groups
    .filter(([{ finding }]) => finding.object === undefined || !isMissingPrerequisite(finding))
    .toSorted(([a], [b]) => severities.indexOf(a.finding.severity) - severities.indexOf(b.finding.severity));
  // List only errors, and warnings about this apply. Informational findings and warnings about a later apply are mostly
  // consequences of the errors.
  const listedGroups = otherGroups
    .filter(([{ finding }]) => finding.severity === "error" || (finding.severity === "warning" && !finding.isDeferred))
    .slice(0, maxListedFindings);
  const omittedCount = otherGroups
    .filter((group) => !listedGroups.includes(group))
    .reduce((sum, { length }) => sum + length, 0);
  return [
    ...describeMissing(unknownKind.code, "kind", ({ object }) => object.kind),
    ...describeMissing(namespaceMissing.code, "namespace", ({ object, live }) =>
      live.state === "absent" && live.source.from === "cluster"
        ? (live.source.namespace ?? "")
        : (object.namespace ?? ""),
    ),
    ...listedGroups.map(([first, ...repeats]) => {
      const { finding } = first;
      const count = repeats.length === 0 ? "" : ` (${repeats.length + 1} times)`;
      return `${formatLocation(first)}: ${finding.severity}: ${composeFindingHeadline(finding)}${count} [${finding.code}]`;
    }),
    `${omittedCount === 0 ? "" : `and ${formatCount(omittedCount, "more finding")}; `}-o json lists all, and a check of one folder or release shows them with their advice`,
  ];
}

export function shortenNotes(notes: readonly string[]): readonly string[] {
  if (notes.length <= maxListedNotes + 1) return notes;
  return [
    ...notes.slice(0, maxListedNotes),
    `and ${notes.length - maxListedNotes} more notes; -o json lists all that was not checked`,
  ];
}
