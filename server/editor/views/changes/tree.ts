/**
 * The Changes view: data loss and failures, then what each unit deletes, replaces, updates and creates. Each fact has
 * one row, so a failing object is folded below the problem that fails it.
 */

import path from "node:path";
import { composeFindingHeadline, composeShortHeadline } from "../../../../shared/ownership/model/finding.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import type { ChangesTree, OwnershipTreeNode } from "../../../../shared/protocol/units.ts";
import { groupBy, memoize } from "../../../../shared/util/collections.ts";
import { formatCount, formatList, toSanitizedLine } from "../../../../shared/util/text.ts";
import {
  actionLabels,
  appendVerdict,
  describeAcceptedLosses,
  describeDataLoss,
  describeFileChange,
  describeOpenChanges,
  describeUnappliedChange,
  findDataLoss,
  foldProblems,
  formatActionCounts,
  getPlaceName,
  getStoredKey,
  getUnitName,
  getVerdict,
  getViewObjectId,
  isDeferred,
  isForOtherCluster,
  listOccurrences,
  losesData,
  makeIdsUnique,
  rankByUrgency,
  selectUncountedFiles,
  toFileLocation,
  toUri,
} from "../../../applyPlan/plan/public.ts";
import type {
  ChangedFile,
  Plan,
  PlanFinding,
  PlannedObject,
  UnappliedChange,
} from "../../../applyPlan/types/public.ts";
import { applyConflict, removesObject } from "../../../checks/rules/public.ts";
import { getToolProfile, getUnitLabel } from "../../../desiredState/deployers/public.ts";
import type { Changes } from "../../background/model.ts";
import { buildNotCheckedNodes, createNote, hasManagers, shortenLabels } from "../unitTree.ts";
import { isHarm, listChangePlans } from "./filePlans.ts";
import { describeDeletedFile } from "./lossFixes.ts";
import {
  describeBlockers,
  describeOldProblems,
  listBlockers,
  selectCausedByChanges,
  selectChangedApply,
} from "./ownProblems.ts";

export function buildChangesTree(changes: Changes, unsavedFiles: readonly string[] = []): ChangesTree | undefined {
  const { comparisons, isOutdated } = changes;
  if (comparisons.length === 0) return undefined;
  const allPlans = listChangePlans(changes);
  const plans = allPlans.filter((plan) => !isForOtherCluster(plan));
  const causedPlans = plans.map((plan) => selectCausedByChanges(plan));
  const applies = plans.map((plan) => selectChangedApply(plan, changes));
  const clusterProblem = comparisons.find((comparison) => comparison.clusterProblem !== undefined)?.clusterProblem;
  const isSimulated =
    clusterProblem !== undefined ||
    comparisons.some((comparison) => comparison.isSimulated && comparison.plans.length > 0);
  const harms = [
    ...buildFindingNodes(plans, (finding) => isHarm(finding) && !finding.isPreexisting),
    ...plans.flatMap(buildRejectionNodes),
  ];
  const warnings = buildFindingNodes(
    foldProblems(plans),
    (finding) =>
      finding.severity === "warning" && !isHarm(finding) && !finding.isPreexisting && !isPlainDeletion(finding),
  );
  const blockedUnits = causedPlans.flatMap(buildBlockedNode);
  const blockers = new Set(causedPlans.flatMap(listBlockers));
  const oldProblems = buildFindingNodes(
    plans,
    (finding) => finding.isPreexisting === true && finding.severity !== "information" && !blockers.has(finding),
  );
  const uncheckedFiles = comparisons.flatMap((comparison) => comparison.uncheckedFiles ?? []);
  const acceptedFiles = uncheckedFiles.filter(({ status }) => status === "outOfScope").map(buildFileNode);
  const notes = [...new Set(plans.flatMap(({ comparisonNotes = [] }) => comparisonNotes))].map((note) =>
    createNote("note", note),
  );
  const notChecked = [
    ...comparisons.flatMap(({ problem }) =>
      problem === undefined ? [] : createNote("problem", "Changes", { description: problem, outcome: "notChecked" }),
    ),
    ...comparisons
      .flatMap(({ skippedFiles = [] }) => skippedFiles)
      .map(({ file, reason }) => createNote(file, path.basename(file), { description: reason, outcome: "notChecked" })),
    ...selectUncountedFiles(uncheckedFiles).map(buildFileNode),
    ...nestCountedFiles(allPlans.flatMap(listUncheckedRows), uncheckedFiles),
  ];
  const verdict = noteUnsavedFiles(describeVerdict(changes, applies, notChecked.length), changes, unsavedFiles);
  const units = shortenLabels(applies.flatMap((plan, index) => buildUnitNode(plan, causedPlans[index] ?? plan)));
  const isStatedByRows =
    verdict.outcome === "fail" ? harms.length + blockedUnits.length > 0 : isOnlyCount(verdict, notChecked.length);
  const isStatedElsewhere =
    units.length <= maxUncountedRows && (isStatedByRows || (units.length > 0 && verdict.outcome !== "fail"));
  const base = `since ${formatList([...new Set(comparisons.map(({ ref }) => ref))])}`;
  // If the view has no verdict row, show "Checking…" in the header. An extra row that appeared with each keystroke
  // would shift the other rows.
  const header = [
    base,
    ...(isOutdated && isStatedElsewhere ? [checkingNode.label] : listPlaces(plans, isSimulated)),
  ].join(" · ");
  const verdictNode = isOutdated ? checkingNode : verdict;
  const nodes = [
    ...harms,
    ...describeAcceptedLosses(plans).map(({ plan, finding, text }) =>
      createNote(text, text, { source: toFileLocation(plan, finding) }),
    ),
    ...blockedUnits,
    ...(isStatedElsewhere ? [] : [verdictNode]),
    ...units.toSorted((a, b) => rankByUrgency(a.outcome ?? "update") - rankByUrgency(b.outcome ?? "update")),
    ...plans.flatMap(({ unapplied = [] }) => unapplied.map(buildUnappliedNode)),
    ...createGroup("warnings", formatCount(warnings.length, "warning"), { icon: "warning" }, warnings),
    ...createGroup(
      "notChecked",
      `${notChecked.length} not checked`,
      // Expand the unchecked rows if nothing else changes, since they are then the view's only result.
      verdict.outcome === "notChecked"
        ? { outcome: "notChecked", isExpanded: true }
        : { outcome: "notChecked", description: notChecked[0]?.description ?? "", isExpanded: false },
      notChecked,
    ),
    ...createGroup(
      "outOfScope",
      "Out of scope",
      { description: formatList(acceptedFiles.map(({ label }) => label)) },
      acceptedFiles,
    ),
    ...createGroup("notes", formatCount(notes.length, "note"), { description: notes[0]?.label ?? "" }, notes),
    ...buildOldProblemsNode(oldProblems),
  ];
  if (isSimulated) nodes.push(buildClusterNode(plans[0], clusterProblem));
  if (comparisons.some(({ coversOnlyUnpushed }) => coversOnlyUnpushed)) nodes.push(chooseBaseNode);
  if (allPlans.length === 0 && !isOutdated) nodes.push(checkWorkspaceNode);
  return { header: toSanitizedLine(header), harmCount: harms.length, nodes: makeIdsUnique(nodes) };
}

const checkingNode = createNote("verdict", "Checking…", { icon: "checking" });

/** Whether the verdict row would only repeat the label of the "not checked" group. */
function isOnlyCount({ label }: OwnershipTreeNode, notCheckedCount: number): boolean {
  return notCheckedCount > 0 && ["Not checked", `${notCheckedCount} not checked`].includes(label);
}

/** Whether a finding only says that an object is deleted. It needs no warning row, since the object has its own row. */
function isPlainDeletion({ code, verdict, isDeferred: isLater }: PlanFinding): boolean {
  return code === removesObject.code && verdict === "changes" && !isLater;
}

/**
 * Adds "once you save …" to an all-clear that depends on unsaved files, since it may not hold for the files on disk.
 */
function noteUnsavedFiles(
  verdict: OwnershipTreeNode,
  { comparisons }: Changes,
  unsavedFiles: readonly string[],
): OwnershipTreeNode {
  const files = unsavedFiles.filter((file) => comparisons.some(({ changedFiles }) => changedFiles.includes(file)));
  if (files.length === 0 || verdict.outcome !== undefined) return verdict;
  return {
    ...verdict,
    description: toSanitizedLine(`once you save ${formatList(files.map((file) => path.basename(file)))}`),
  };
}

/**
 * Names the clusters that the plans compare with, for the view's header. If the cluster is down or refuses some reads,
 * the objects that were already read are kept and may show a conflict. The header then still names their cluster.
 */
function listPlaces(plans: readonly Plan[], isSimulated: boolean): readonly string[] {
  const isOfBase = ({ live }: PlannedObject): boolean =>
    live !== undefined && "source" in live && live.source.from === "cluster" && live.source.isSimulated === true;
  const objects = plans.flatMap((plan) =>
    plan.objects.filter((one) => !isSimulated || (one.action !== "notChecked" && !isOfBase(one))),
  );
  const places = [...new Set(objects.flatMap((planned) => getPlaceName(planned) ?? []))].slice(0, 2);
  if (!isSimulated) return places;
  return places.length === 0
    ? ["no cluster"]
    : ["no cluster for some objects", `the others as last read from ${formatList(places)}`];
}

/**
 * Groups the preexisting problems, and names their file if they share one. A bare count would seem to be about the file
 * in the active editor.
 */
function buildOldProblemsNode(nodes: readonly OwnershipTreeNode[]): readonly OwnershipTreeNode[] {
  const [uri, otherUri] = new Set(nodes.flatMap(({ source }) => source?.uri ?? []));
  const sentence = describeOldProblems(nodes.length);
  if (uri === undefined || otherUri !== undefined) return createGroup("old", sentence, {}, nodes);
  const label = `${formatCount(nodes.length, "existing problem")} in ${path.basename(decodeURIComponent(uri))}`;
  return createGroup("old", label, { tooltip: `${sentence} before your changes` }, nodes);
}

function buildClusterNode(plan: Plan | undefined, clusterProblem: string | undefined): OwnershipTreeNode {
  const caveat = "Compared with what the base branch deploys, so other managers' fields were not seen";
  if (clusterProblem !== undefined) {
    const tooltip = `${toSanitizedLine(clusterProblem)}\n${caveat}`;
    return createNote("connect", "Cluster not read: Retry", {
      description: clusterProblem,
      tooltip,
      icon: "connect",
      runs: "refresh",
    });
  }
  return createNote("connect", "Connect to Cluster…", {
    description: "other managers' fields were not seen",
    tooltip: `${caveat}. Click to connect`,
    icon: "connect",
    runs: "connect",
    ...(plan && { source: toFileLocation(plan, plan.unit.declaredAt) }),
  });
}

const chooseBaseNode = createNote("base", "Choose Base Branch…", {
  description: "pushed commits are not covered",
  icon: "run",
  runs: "chooseBase",
});
const checkWorkspaceNode = createNote("check", "Check Workspace", {
  description: "plan all files",
  icon: "run",
  runs: "checkWorkspace",
});

function createGroup(
  id: string,
  label: string,
  look: Partial<OwnershipTreeNode>,
  children: readonly OwnershipTreeNode[],
): readonly OwnershipTreeNode[] {
  return children.length === 0 ? [] : [createNote(id, label, { ...look, children: makeIdsUnique(children) })];
}

/**
 * Builds the verdict row. It has no tick, which would seem to be about the file in the active editor, and that file may
 * have preexisting problems.
 */
function describeVerdict({ comparisons }: Changes, plans: readonly Plan[], notCheckedCount: number): OwnershipTreeNode {
  if (plans.length === 0 && notCheckedCount > 0) return createNote("verdict", "Not checked", { outcome: "notChecked" });
  const fileCount = comparisons.reduce((count, { changedFiles }) => count + changedFiles.length, 0);
  const uncheckedFiles = comparisons.flatMap((comparison) => comparison.uncheckedFiles ?? []);
  const openChanges = describeOpenChanges(plans, uncheckedFiles);
  const isPartial = comparisons.some(({ coversOnlyUnpushed }) => coversOnlyUnpushed);
  const describeNone = (changes: string): string => `No ${isPartial ? "unpushed " : ""}${changes}`;
  if (plans.length === 0 && openChanges === "") {
    const description =
      fileCount === 0 ? "so nothing is compared with the cluster" : `in ${formatCount(fileCount, "changed file")}`;
    const label = describeNone(fileCount === 0 ? `changes${isPartial ? "" : " in Git"}` : "object changes");
    return createNote("verdict", label, { description, ...(isPartial && { outcome: "notChecked" }) });
  }
  const { outcome, counts } = getVerdict(plans);
  const shownCounts = { ...counts, unchanged: 0, notChecked: Math.max(counts.notChecked, notCheckedCount) };
  if (openChanges !== "" && (shownCounts[outcome] === 0 || outcome === "outOfScope"))
    return createNote("verdict", appendVerdict(openChanges, plans), { outcome: "notChecked" });
  if (shownCounts[outcome] === 0 || outcome === "outOfScope") {
    const look = {
      description: formatActionCounts(shownCounts) || "from your edits",
      ...((notCheckedCount > 0 || isPartial) && { outcome: "notChecked" as const }),
    };
    return createNote("verdict", appendVerdict(describeNone("object changes"), plans), look);
  }
  // The most urgent count leads, since a narrow view cuts off the end.
  const otherCounts = formatActionCounts({ ...shownCounts, [outcome]: 0 });
  const label = [`${shownCounts[outcome]} ${actionLabels[outcome]}`, otherCounts].filter(Boolean).join(", ");
  return createNote("verdict", appendVerdict(label, plans), { outcome });
}

function buildBlockedNode(plan: Plan): readonly OwnershipTreeNode[] {
  const count = listBlockers(plan).length;
  if (count === 0) return [];
  const blockers = buildFindingNodes([plan], ({ blocksChange }) => blocksChange === true);
  const tooltip = toSanitizedLine(`${getUnitLabel(plan.unit)}: your change is ${describeBlockers(count)}`);
  const look = { description: getUnitLabel(plan.unit), tooltip, outcome: "fail", isExpanded: true } as const;
  // Use a short label, since a narrow view would cut off the tooltip's sentence before "blocked".
  return createGroup(`blocked ${plan.unit.id}`, `Blocked by ${formatCount(count, "existing problem")}`, look, blockers);
}

/**
 * Builds the rows for the findings that `isWanted` selects. Findings at the same position in a file have the same
 * cause, and share a row.
 */
function buildFindingNodes(
  plans: readonly Plan[],
  isWanted: (finding: PlanFinding) => boolean,
): readonly OwnershipTreeNode[] {
  const entries = listOccurrences(plans).filter(({ finding }) => isWanted(finding));
  const causes = groupBy(entries, ({ finding }) => `${finding.file} ${finding.range.start} ${losesData(finding)}`);
  const nodes = [...causes.values()].map((group) => {
    const [{ plan, finding }] = group;
    const findings = group.map((entry) => entry.finding);
    const source = toFileLocation(plan, finding);
    const loss = findDataLoss(plans, findings);
    const isFailure = isHarm(finding) && finding.verdict === "fails";
    const headline = composeHeadlineWithField(finding, isFailure);
    const place =
      describeDeletedFile(finding.lossFixes) ?? `${path.basename(finding.file)}:${source.range.start.line + 1}`;
    // Name the unit here, since a unit that does not build has no row of its own.
    const unitName = isFailure && finding.object === undefined ? getUnitName(plan) : undefined;
    const children = buildFailingObjectNodes(group);
    return createNote(`${finding.code} ${finding.file}`, loss === undefined ? headline : describeDataLoss(loss), {
      description: unitName === undefined ? place : `${place} · ${unitName}`,
      tooltip: [finding.message, ...findings.slice(1, 5).map(composeFindingHeadline)].map(toSanitizedLine).join("\n"),
      source,
      ...(loss === undefined && isHarm(finding) ? { outcome: "fail" } : { icon: "warning" }),
      ...(children.length > 0 && { children }),
    });
  });
  return nodes.sort((a, b) => Number(a.outcome === "fail") - Number(b.outcome === "fail"));
}

const indexFailingObjects = memoize(
  ({ objects }: Plan) =>
    new Map<PlanFinding, PlannedObject>(
      objects
        .filter(({ action }) => action === "fail")
        .flatMap((planned) =>
          planned.findings.filter(isFailureOfChanges).map((finding) => [finding, planned] as const),
        ),
    ),
);

function isFailureOfChanges({ severity, isPreexisting, blocksChange }: PlanFinding): boolean {
  return severity === "error" && (!isPreexisting || blocksChange === true);
}

function buildFailingObjectNodes(
  entries: readonly { readonly plan: Plan; readonly finding: PlanFinding }[],
): readonly OwnershipTreeNode[] {
  const plansByObject = new Map<PlannedObject, Plan>();
  for (const { plan, finding } of entries) {
    const planned = indexFailingObjects(plan).get(finding);
    if (planned !== undefined) plansByObject.set(planned, plan);
  }
  return makeIdsUnique([...plansByObject].map(([planned, plan]) => buildObjectNode(plan, planned, getUnitName(plan))));
}

/** Whether an object stands below the row of its problem, and so not below its unit. */
function isListedWithProblem({ action, findings, verified }: PlannedObject): boolean {
  return action === "fail" && (findings.some(isFailureOfChanges) || verified?.accepted === false);
}

/** About this many characters of a row show in a side bar of the default width. */
const visibleLength = 30;

/** Builds a finding's row label. A conflict's field name is moved to the front if the side bar would truncate it. */
function composeHeadlineWithField(finding: PlanFinding, isFailure: boolean): string {
  const headline = composeShortHeadline(finding);
  const name = finding.code === applyConflict.code ? formatShortFieldPath(finding.path.slice(-1)) : "";
  const fullHeadline = isFailure ? `Fails: ${headline}` : headline;
  if (fullHeadline.slice(0, visibleLength).includes(name)) return fullHeadline;
  return `${isFailure ? "Fails on " : ""}${name}: ${headline}`;
}

/** One node for each object whose dry run the cluster has rejected, although no finding predicts that. */
function buildRejectionNodes(plan: Plan): readonly OwnershipTreeNode[] {
  return plan.objects.flatMap((planned) => {
    const { object, verified, findings, file } = planned;
    if (verified?.accepted !== false || findings.some(({ severity }) => severity === "error")) return [];
    const source = toFileLocation(plan, planned);
    return createNote(
      `rejected ${getViewObjectId(object)}`,
      `Apply will fail: the cluster rejected ${object.kind} ${object.name}`,
      {
        description: `${path.basename(file)}:${source.range.start.line + 1}`,
        tooltip: toSanitizedLine(verified.summary),
        source,
        outcome: "fail",
        children: [buildObjectNode(plan, planned, getUnitName(plan))],
      },
    );
  });
}

/** The most rows that are shown without a summary of how many objects are created, updated or deleted. */
const maxUncountedRows = 3;

/** `objects` are those that the changes affect. An object that only has an old problem is listed with that. */
function buildUnitNode(plan: Plan, { objects }: Plan): readonly OwnershipTreeNode[] {
  const { unit } = plan;
  const changing = objects
    .filter(({ action, hook }) => rankByUrgency(action) < rankByUrgency("notChecked") && hook?.isCounted !== false)
    .filter((planned) => !isListedWithProblem(planned));
  if (changing.length === 0) return [];
  const children = changing
    .sort((a, b) => rankByUrgency(a.action) - rankByUrgency(b.action))
    .map((planned) => buildObjectNode(plan, planned));
  const { outcome, counts } = getVerdict([plan]);
  const summary = appendVerdict(
    children.length > maxUncountedRows ? formatActionCounts({ ...counts, unchanged: 0 }) : "",
    [plan],
  );
  return [
    {
      id: unit.id,
      kind: "unit",
      label: toSanitizedLine(getUnitLabel(unit)),
      description: [getToolProfile(unit).displayName, summary].filter(Boolean).join(" · "),
      outcome,
      target: { uri: toUri(unit.declaredAt.file), unit: unit.id },
      runs: "preview",
      children: makeIdsUnique(children),
    },
  ];
}

/** `unitName` is for a row that does not stand below its unit. */
function buildObjectNode(plan: Plan, planned: PlannedObject, unitName?: string): OwnershipTreeNode {
  const { object, action, timing, notChecked, differsFromBase } = planned;
  const { namespace } = getStoredKey(planned);
  // The name comes first, since a long kind would push it out of the view.
  const label = toSanitizedLine([namespace, object.name].filter(Boolean).join("/"));
  const when = isDeferred(planned) ? "later" : timing?.when === "maybe" ? "maybe" : "";
  const id = getViewObjectId(object);
  return {
    id,
    kind: "object",
    label,
    description: toSanitizedLine([object.kind, unitName, notChecked?.reason ?? when].filter(Boolean).join(" · ")),
    tooltip: toSanitizedLine(
      `${object.kind} ${label}: ${[actionLabels[action], notChecked?.reason ?? when].filter(Boolean).join(", ")}`,
    ),
    outcome: action,
    source: toFileLocation(plan, planned),
    target: { uri: toUri(plan.unit.declaredAt.file), unit: plan.unit.id, object: id },
    isLive: hasManagers(plan, planned),
    ...((notChecked === undefined || differsFromBase) && { runs: "preview" }),
  };
}

function buildFileNode(changedFile: ChangedFile): OwnershipTreeNode {
  const { file, change, renamedTo, reason } = changedFile;
  const description = `${describeFileChange(changedFile, path.basename)} · ${reason}`;
  const start = { line: 0, character: 0 };
  return createNote(file, path.basename(file), {
    description,
    tooltip: [file, description].map(toSanitizedLine).join("\n"),
    outcome: "notChecked",
    ...(change !== "deleted" && { source: { uri: toUri(renamedTo ?? file), range: { start, end: start } } }),
  });
}

function buildUnappliedNode(unapplied: UnappliedChange): OwnershipTreeNode {
  const { object, change } = unapplied;
  return createNote(`unapplied ${getViewObjectId(object)}`, [object.namespace, object.name].filter(Boolean).join("/"), {
    description: `${object.kind} · ${change} in the files only`,
    tooltip: toSanitizedLine(describeUnappliedChange(unapplied)),
  });
}

/** The row of a gap, or of an object that was not checked. */
interface UncheckedRow {
  readonly node: OwnershipTreeNode;
  readonly reason: string | undefined;
}

function listUncheckedRows(plan: Plan): readonly UncheckedRow[] {
  const label = toSanitizedLine(getUnitLabel(plan.unit));
  const objects = plan.objects
    .filter(({ action }) => action === "notChecked")
    .map((planned) => ({ node: buildObjectNode(plan, planned), reason: planned.notChecked?.reason }));
  const gaps = buildNotCheckedNodes(plan).map((node, index): UncheckedRow => {
    const { cause, reason } = plan.gaps[index] ?? {};
    return { node: { ...node, label, ...(cause === "not-fetched" && { runs: "download" }) }, reason };
  });
  const rows = [...gaps, ...objects];
  // A unit that deploys to another cluster gets one row, since all of its objects are unchecked for the same reason.
  return isForOtherCluster(plan) ? rows.slice(0, 1).map((row) => ({ ...row, node: { ...row.node, label } })) : rows;
}

/**
 * Adds changed files as children of the "not checked" rows. This concerns the files that a plan already counts as not
 * checked. Each file goes under the first row that has the same reason. A file is skipped if it is the manifest of an
 * object that has its own row.
 */
function nestCountedFiles(rows: readonly UncheckedRow[], files: readonly ChangedFile[]): readonly OwnershipTreeNode[] {
  const manifestUris = new Set(rows.flatMap(({ node }) => (node.kind === "object" ? node.source?.uri : [])));
  const filesByReason = groupBy(
    files.filter(
      ({ file, status, isCountedInPlan }) =>
        isCountedInPlan && status !== "outOfScope" && !manifestUris.has(toUri(file)),
    ),
    ({ reason }) => reason,
  );
  const rowsByReason = groupBy(rows, ({ reason }) => reason);
  return rows.map((row) => {
    const ownFiles = rowsByReason.get(row.reason)?.[0] === row ? filesByReason.get(row.reason) : undefined;
    return ownFiles === undefined ? row.node : { ...row.node, children: makeIdsUnique(ownFiles.map(buildFileNode)) };
  });
}
