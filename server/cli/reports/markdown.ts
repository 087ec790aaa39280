/**
 * Formats a run as a pull request comment: the verdict, failures and data loss, the changes, and then what is in doubt,
 * folded. Text from files and clusters appears only as code, where it cannot become markup or a mention.
 */

import { composeAdviceWithCommand, composeFindingHeadline } from "../../../shared/ownership/model/finding.ts";
import { joinKeepCommands } from "../../../shared/ownership/wording/kubectlCommands.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { groupBy, memoize } from "../../../shared/util/collections.ts";
import { formatCount } from "../../../shared/util/text.ts";
import {
  countActions,
  describeDeferredChanges,
  describeOpenChanges,
  describeOtherClusters,
  describeOutOfScope,
  type FindingOccurrence,
  findRestatedLosses,
  formatActionCounts,
  formatUnitCounts,
  getRunVerdict,
  getSubject,
  getVerdict,
  groupUnitsByVerdict,
  listFindings,
  losesData,
  willUnitFail,
} from "../../applyPlan/plan/public.ts";
import type { Plan, PlanFinding } from "../../applyPlan/types/public.ts";
import {
  brokenReference,
  invalidValues,
  podResources,
  podSecurity,
  predecessorCollision,
  removesObject,
} from "../../checks/rules/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import type { PlanRun } from "../model.ts";
import { type CiAnnotation, dryRunCode, listAnnotations, notCheckedCode, toRepositoryPath } from "./annotations.ts";
import { listChangedFileSections, withoutUnappliedNotes } from "./changedFiles.ts";
import { adviseOnAcceptingLosses, describeAcceptedLossesOfRun, describeLossOfRun } from "./dataLoss.ts";
import { type FindingGroup, groupFindingsByCause } from "./findingGroups.ts";
import { listChangeItems, listImageItems } from "./markdownChanges.ts";
import { listFirst, printSections, toCodeSpan } from "./markdownText.ts";
import type { ReportedObjectDiff } from "./objectDiffs.ts";
import { describeOldGaps, listOldGaps, withoutOldGaps } from "./oldGaps.ts";
import { listTitles, type Placed } from "./places.ts";
import { describeWrongCluster } from "./wrongCluster.ts";

/**
 * The last line of a report that has nothing for a reviewer. `scripts/githubComment.ts` posts no new comment for it.
 */
const emptyPlanMarker = "<!-- kubectl-ownership: empty plan -->";

type Topic = "errors" | "dataLoss" | "broken" | "deletions" | "warnings" | "notChecked" | "notVerified" | "notes";

/**
 * The codes of the rules that report an object which applies successfully but then does not work. Their findings are
 * shown above the diffs, where a reviewer will not miss them.
 */
const brokenCodes: ReadonlySet<string> = new Set(
  [brokenReference, predecessorCollision, podSecurity, podResources].map(({ code }) => code),
);

interface CommentItem {
  readonly topic: Topic;
  readonly text: string;
  readonly help?: string | undefined;
  /** How to accept a loss of data. Each line is shown as code of its own, so that an entry can be copied. */
  readonly acceptance?: readonly string[];
  /** How many findings or gaps the item covers. */
  readonly count: number;
}

export function printMarkdown(
  run: PlanRun,
  diffs: readonly ReportedObjectDiff[],
  options: Pick<CheckOptions, "changedSince">,
): string {
  const items = listItems(withoutUnappliedNotes({ ...run, plans: withoutOldGaps(run.plans) }));
  const preexistingItems = listItems({ ...run, plans: run.preexisting ?? [], failsOnLoss: false }).filter(
    ({ topic }) => topic !== "notes" && topic !== "notChecked",
  );
  const listTexts = (topic: Topic): readonly string[] => printItems(items.filter((item) => item.topic === topic));
  const countOf = (topic: Topic): number => sumCounts(items.filter((item) => item.topic === topic));
  const sections = printSections([
    { title: "Errors", items: listTexts("errors") },
    { title: "Data loss", items: listTexts("dataLoss") },
    { title: "Likely to break", items: listTexts("broken") },
    { title: "Deletions", items: listTexts("deletions") },
    ...listChangedFileSections(run),
    { title: "Images", items: listImageItems(diffs) },
    { title: "Changes", items: [...describeRestarts(run.plans), ...listChangeItems(diffs)] },
    { title: "Warnings", items: listTexts("warnings") },
    { title: `${countOf("notChecked")} not checked`, items: listTexts("notChecked"), isFolded: true },
    { title: `${countOf("notVerified")} not verified`, items: listTexts("notVerified"), isFolded: true },
    { title: formatCount(countOf("notes"), "note"), items: listTexts("notes"), isFolded: true },
    {
      title: `${formatCount(sumCounts(preexistingItems), "problem")} that the base branch already had`,
      items: printItems(preexistingItems),
      isFolded: true,
    },
  ]);
  const hasActions =
    formatActionCounts({ ...getRunVerdict(run).counts, unchanged: 0, outOfScope: 0 }) +
      describeOpenChanges(run.plans, run.changedFiles) !==
    "";
  const isAtRest = run.plans.every(({ decision }) => (decision?.verdict ?? "no-sync") === "no-sync");
  const lossLines = [...describeLossOfRun(run), ...describeAcceptedLossesOfRun(run)];
  const hasOnlyNotes = lossLines.length === 0 && items.every(({ topic }) => topic === "notes");
  const isEmpty = run.isComplete && !hasActions && isAtRest && hasOnlyNotes;
  const headline = printHeadline(run, countOf, options.changedSince !== undefined || run.preexisting !== undefined);
  const otherClusters = describeOtherClusters(run.plans);
  const caveats = [run.caveat, describeWrongCluster(run.plans), otherClusters && `Not checked: ${otherClusters}`]
    .filter((text) => text !== undefined)
    .map((text) => `> ${toCodeSpan(text)}`);
  // If anything changes, leave out idle units: their "No sync starts" would read as if that change did not happen.
  const verdicts = groupUnitsByVerdict(hasActions ? run.plans.filter((plan) => !isIdle(plan)) : run.plans).map(
    ({ label, names }) => `**${label}:** ${listFirst(names)}`,
  );
  const { afterFailure } = getRunVerdict(run);
  const paragraphs = [
    headline,
    ...(afterFailure === undefined ? [] : [toCodeSpan(afterFailure)]),
    ...caveats,
    ...describeUnfetched(withoutOldGaps(run.plans)),
    ...verdicts,
    ...sections,
    ...describeOldGaps(run),
    ...lossLines.map(toCodeSpan),
  ];
  if (isEmpty) paragraphs.push(emptyPlanMarker);
  return `${paragraphs.join("\n\n")}\n`;
}

function isIdle(plan: Plan): boolean {
  return (
    plan.decision?.verdict === "no-sync" &&
    getVerdict([plan]).outcome === "unchanged" &&
    describeOpenChanges([plan]) === ""
  );
}

/** Names the `--fetch` flag that would render all unfetched units. Shown outside the folded "not checked" section. */
function describeUnfetched(plans: readonly Plan[]): readonly string[] {
  const listHosts = ({ gaps }: Plan): readonly string[] =>
    gaps.flatMap(({ nextStep }) => (typeof nextStep === "object" ? (nextStep.hosts ?? []) : []));
  const unfetched = plans.filter((plan) => listHosts(plan).length > 0);
  if (unfetched.length === 0) return [];
  const flag = `--fetch=${[...new Set(unfetched.flatMap(listHosts))].join(",")}`;
  const titles = listTitles(unfetched.map(({ unit, environment }) => ({ title: unit.name, environment })));
  return [`> To see the objects of ${listFirst(titles)}, add ${toCodeSpan(flag)}`];
}

/** Items in a row that have the same advice show it once. */
function printItems(items: readonly CommentItem[]): readonly string[] {
  return items.map(({ text, help, acceptance = [] }, index) => {
    const helpLines =
      help === undefined ? [] : [`Help: ${help === items[index - 1]?.help ? "as above" : toCodeSpan(help)}`];
    return [text, ...helpLines, ...acceptance.map(toCodeSpan)].join("<br>");
  });
}

function sumCounts(items: readonly CommentItem[]): number {
  return items.reduce((sum, { count }) => sum + count, 0);
}

function printHeadline(run: PlanRun, countOf: (topic: Topic) => number, hasOnlyAffectedUnits: boolean): string {
  const { plans, isComplete, changedFiles } = run;
  const errorCount = countOf("errors");
  const warningCount = countOf("broken") + countOf("warnings");
  const { counts, outcome, loss } = getRunVerdict(run);
  const openChanges = describeOpenChanges(plans, changedFiles);
  // The gaps that the base has too are listed apart from the others, and so they are counted apart.
  const { notChecked } = countActions(withoutOldGaps(plans));
  const details = [
    counts.fail === 0 && errorCount > 0 && formatCount(errorCount, "error"),
    [formatActionCounts({ ...counts, fail: 0, outOfScope: 0, notChecked }), describeOutOfScope(plans)]
      .filter(Boolean)
      .join(", "),
    notChecked < counts.notChecked && `${listOldGaps(run).length} not checked on the base branch either`,
    countOf("notVerified") > 0 && `${countOf("notVerified")} not verified`,
    openChanges,
    describeDeferredChanges(plans),
    warningCount > 0 && formatCount(warningCount, "warning"),
    !isComplete && "some inputs could not be read",
  ]
    .filter(Boolean)
    .join("; ");
  const lossVerb = loss?.isCertain ? "will" : "may";
  if (counts.fail > 0) {
    const failures = describeFailures(plans);
    return `### ${failures}${loss ? ` and ${lossVerb} lose data` : ""}${details && `; ${details}`}`;
  }
  if (loss) return `### Apply ${lossVerb} lose data${details && `: ${details}`}`;
  if (outcome === "unchanged" && isComplete && errorCount === 0 && openChanges === "")
    return `### No changes: ${details}`;
  return `### Apply plan: ${details || (hasOnlyAffectedUnits && plans.length === 0 ? "nothing deployed is affected" : "nothing was checked")}`;
}

/** Says what fails: "Apply will fail for 1 overlay and 2 objects". */
function describeFailures(plans: readonly Plan[]): string {
  const failingUnits = plans.filter(willUnitFail).map(({ unit }) => unit);
  const unitCount = failingUnits.length;
  const objectCount = getVerdict(plans).counts.fail - unitCount;
  const totalCount = plans.filter(
    ({ objects, findings, gaps }) => objects.length + findings.length + gaps.length > 0,
  ).length;
  if (unitCount === 1 && totalCount === 1) return "Apply will fail";
  const subjects = [
    unitCount > 0 && formatUnitCounts(failingUnits),
    objectCount > 0 && formatCount(objectCount, "object"),
  ].filter(Boolean);
  return `Apply will fail for ${subjects.join(" and ")}`;
}

function describeRestarts(plans: readonly Plan[]): readonly string[] {
  const names = plans
    .flatMap(({ objects }) => objects)
    .filter(({ action, restartsPods, timing }) => restartsPods && action === "update" && timing?.when !== "later")
    .map(({ object }) => formatObjectKey(object));
  return names.length === 0 ? [] : [`The pods of ${listFirst([...new Set(names)])} will restart.\n`];
}

function listItems(run: PlanRun): readonly CommentItem[] {
  const otherAnnotations = listAnnotations(run).filter(({ statement }) => statement !== undefined);
  const annotationGroups = groupBy(
    otherAnnotations,
    ({ code, severity, statement }) => `${code} ${severity} ${statement}`,
  );
  const restatedLosses = findRestatedLosses(run.plans);
  const findingGroups = groupFindingsByCause(run.plans).filter(
    (group) => !group.every(({ finding }) => restatedLosses.has(finding)),
  );
  return [
    ...findingGroups.map((group) => toFindingItem(run, group)),
    ...[...annotationGroups.values()].map(toAnnotationItem),
  ];
}

function toFindingItem(run: PlanRun, group: FindingGroup): CommentItem {
  const { repositoryRoots } = run;
  const [{ plan, finding }] = group;
  const line = plan.texts.positionAt(finding.file, finding.range.start).line + 1;
  const subjects = group.map((occurrence) => ({
    title: describeSubject(occurrence, plan),
    environment: occurrence.plan.environment,
  }));
  // A finding cannot point into a deleted file, so a note at the finding's own location names that file. Show the note
  // after the location.
  const note = finding.related.find(({ file, range }) => file === finding.file && range.start === finding.range.start);
  const location = `${toRepositoryPath(finding.file, repositoryRoots)}:${line}${note ? ` (${note.message})` : ""}`;
  const text = `- ${toCodeSpan(composeFindingHeadline(finding))}<br>${describePlaces(subjects, location)}`;
  const findings = group.map((occurrence) => occurrence.finding);
  const acceptance = adviseOnAcceptingLosses(findings, run).flatMap(({ sentence, lines }) => [sentence, ...lines]);
  return {
    topic: chooseTopic(group[0]),
    text,
    help: composeAdviceWithCommand(withCommandForAll(plan, finding)),
    acceptance,
    count: group.length,
  };
}

/** Gives a deletion the command that protects all objects of its unit for which the advice is the same. */
function withCommandForAll(plan: Plan, finding: PlanFinding): PlanFinding {
  if (finding.code !== removesObject.code || finding.command === undefined) return finding;
  const command = getKeepCommandsByAdvice(plan).get(finding.advice);
  return command === undefined ? finding : { ...finding, command };
}

const getKeepCommandsByAdvice = memoize((plan: Plan) => {
  const deletions = listFindings([plan]).filter(({ code }) => code === removesObject.code);
  return new Map(
    [...groupBy(deletions, ({ advice }) => advice)].map(([advice, alike]) => [
      advice,
      joinKeepCommands(alike.flatMap(({ command }) => command ?? [])),
    ]),
  );
});

function describeSubject({ plan, finding }: FindingOccurrence, firstPlan: Plan): string {
  const object = getSubject(finding);
  if (object === undefined || finding.code === invalidValues.code) return plan.unit.name;
  const isUnitClear = plan.environment === undefined && (plan === firstPlan || finding.unitName === undefined);
  return formatObjectKey(object) + (isUnitClear ? "" : ` of ${plan.unit.name}`);
}

function chooseTopic({ plan, finding }: FindingOccurrence): Topic {
  if (finding.severity === "error") return "errors";
  if (losesData(finding) || finding.dataLoss) return "dataLoss";
  if (finding.severity === "warning" && brokenCodes.has(finding.code)) return "broken";
  if (plan.objects.some(({ action, findings }) => action === "delete" && findings.some((other) => other === finding)))
    return "deletions";
  // If an object is renamed or moved to another namespace, the finding about its deletion is attached to the new
  // object.
  if (finding.code === removesObject.code && finding.verdict === "changes") return "deletions";
  return finding.severity === "warning" ? "warnings" : "notes";
}

const topicsByCode: ReadonlyMap<string, Topic> = new Map([
  [notCheckedCode, "notChecked"],
  [dryRunCode, "notVerified"],
]);

function toAnnotationItem(group: readonly [CiAnnotation, ...CiAnnotation[]]): CommentItem {
  const [{ code, severity, statement = "", file, start }] = group;
  const topic = severity === "error" ? "errors" : (topicsByCode.get(code) ?? "notes");
  const subjects = group.map(({ subjectName = file, environment }) => ({ title: subjectName, environment }));
  return {
    topic,
    text: `- ${toCodeSpan(statement)}<br>${describePlaces(subjects, `${file}:${start.line}`)}`,
    count: group.length,
  };
}

function describePlaces(subjects: readonly Placed[], firstLocation: string): string {
  const [firstSubject = "", ...otherSubjects] = listTitles(subjects);
  const repeats = otherSubjects.length === 0 ? "" : `; the same for ${listFirst(otherSubjects)}`;
  return `${toCodeSpan(firstSubject)} at ${toCodeSpan(firstLocation)}${repeats}`;
}
