/** Prints the outcomes of `editTable.ts` into a plan. It decides nothing about an object. */

import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList, pluralize } from "../../../shared/util/text.ts";
import type { Plan, PlannedObject, UnappliedChange } from "../../applyPlan/types/public.ts";
import { sameObjectTwice } from "../../checks/rules/public.ts";
import {
  getObjectId,
  getRepositoryRelativeName,
  getToolProfile,
  locateFileStart,
  startsNothing,
} from "../../desiredState/deployers/public.ts";
import { withNote } from "../ordering/model.ts";
import {
  decideEdits,
  type EditEvidence,
  type EditedDefinition,
  type EditOutcome,
  type EditTable,
  type UnsentEdit,
} from "./editTable.ts";
import type { ObjectVersions } from "./objectVersions.ts";
import { type DiffRequest, toUnchanged, withRenderedDiff } from "./renderedDiff.ts";

export interface EditContext extends EditEvidence, DiffRequest {
  /** The repository's folder, which notes name files by. */
  readonly root: string;
}

const unpredictedEdit = {
  cause: "unsupported",
  reason: "its manifest changed, but no effect on the object could be predicted",
  nextStep: "Read its diff, or check it against the cluster",
} as const;

const unexplainedChange = {
  cause: "unknown-input",
  reason: "it is predicted to change, although its manifest does not",
  nextStep: "Check it against the cluster",
} as const;

export async function planEdits(plan: Plan, versions: ObjectVersions, context: EditContext): Promise<Plan> {
  const table = await decideEdits(plan, versions, context);
  const markIfUnchecked = (planned: PlannedObject): PlannedObject =>
    planned.action === "notChecked" &&
    !planned.removal &&
    versions.differences.get(getObjectId(planned.object))?.after.length
      ? { ...planned, differsFromBase: true }
      : planned;
  const objects = [
    ...plan.objects.map((planned) => planOutcome(plan, planned, table.outcomes.get(planned), context)),
    ...table.unsent.flatMap((edit) => (edit.outcome === "unknown" ? planUnsentEdit(plan, edit, context) : [])),
  ].map(markIfUnchecked);
  const unapplied = [...listUnappliedEdits(plan, table), ...(plan.unapplied ?? [])];
  const notes = [...(context.isSimulated ? noteRedefinitions(plan, context) : []), ...noteCauses(table, context)];
  const noted = notes.reduce(withNote, { ...plan, objects, ...(unapplied.length > 0 && { unapplied }) });
  return context.isSimulated && objects.some(({ notChecked }) => notChecked === unpredictedEdit)
    ? withoutNoSyncVerdict(noted)
    : noted;
}

/** `outcome` is undefined for a deletion. */
function planOutcome(
  plan: Plan,
  planned: PlannedObject,
  outcome: EditOutcome | undefined,
  request: DiffRequest,
): PlannedObject {
  const show = ({ before, after }: EditedDefinition, changes: Partial<PlannedObject>): PlannedObject =>
    withRenderedDiff({ ...planned, ...changes }, before, after, request);
  const notChecked = { action: "notChecked", verdict: "undecided" } as const;
  switch (outcome?.kind) {
    case undefined:
    case "predicted":
    case "caused-elsewhere":
    case "without-effect":
    case "already-applied":
      return planned;
    case "unchanged":
      return { ...toUnchanged(planned), ...(planned.hook && { hook: { ...planned.hook, runsAgain: true } }) };
    case "unexplained":
      return { ...planned, ...notChecked, notChecked: unexplainedChange };
    case "not-checked":
      return show(outcome.edit, {});
    case "updated":
      return show(outcome.edit, { action: "update", verdict: "changes" });
    case "edited-hook":
      return show(outcome.edit, countHook(plan, planned, outcome.edit));
    case "unknown":
      return show(outcome.edit, { ...notChecked, notChecked: unpredictedEdit, notJudged: [unpredictedEdit.reason] });
  }
}

/** Returns the fields that make a new or edited hook count as a change. */
function countHook({ decision }: Plan, planned: PlannedObject, { before }: EditedDefinition): Partial<PlannedObject> {
  const { hook, action, timing } = planned;
  if (hook?.isCounted || action === "notChecked") return {};
  const waits = startsNothing(decision) && timing?.when !== "later";
  return {
    action: action === "replace" ? "replace" : before === undefined ? "create" : "update",
    ...(hook && { hook: { isCounted: true } }),
    ...(waits && { timing: { when: "later", cause: "in-sync" } }),
  };
}

function planUnsentEdit({ unit }: Plan, { before, after }: EditedDefinition, request: DiffRequest): PlannedObject {
  const location = locateFileStart(after.file ?? unit.declaredAt.file);
  const planned = { object: after.key, action: "notChecked", notChecked: unpredictedEdit, findings: [] } as const;
  return withRenderedDiff({ ...planned, ...location }, before, after, request);
}

function listUnappliedEdits(plan: Plan, { outcomes, unsent }: EditTable): readonly UnappliedChange[] {
  const sentEdits = [...outcomes].flatMap(([{ object, file }, outcome]): readonly UnappliedChange[] => {
    if (outcome.kind !== "without-effect") return [];
    const note = `${formatObjectKey(object)} is edited, and the apply does not change it`;
    return [{ object, file, change: "edited", ...(!outcome.isExplained && { note }) }];
  });
  const unsentEdits = unsent.flatMap((edit) => (edit.outcome === "unknown" ? [] : describeUnsentEdit(plan, edit)));
  return [...sentEdits, ...unsentEdits];
}

function describeUnsentEdit({ unit }: Plan, { before, after, outcome }: UnsentEdit): UnappliedChange {
  const { key: object, file = unit.declaredAt.file } = after;
  const run = getToolProfile(unit).operation?.toLowerCase() ?? "upgrade";
  const note =
    outcome === "idle-hook"
      ? `the hook ${formatObjectKey(object)} ${before ? "changed" : "is new"}, and this ${run} does not run it`
      : `${formatObjectKey(object)} changed in the chart's crds folder, which this ${run} does not apply`;
  return { object, file, change: "edited", note };
}

/** Notes the objects that several files define, unless a finding does. */
function noteRedefinitions({ objects }: Plan, { root }: EditContext): readonly string[] {
  const namedObjects = objects.filter(({ removal, unnamed }) => removal === undefined && unnamed === undefined);
  return [...groupBy(namedObjects, ({ object }) => getObjectId(object)).values()].flatMap((entries) => {
    const files = [...new Set(entries.map(({ file }) => file))];
    const isReported = entries.some(({ findings }) => findings.some(({ code }) => code === sameObjectTwice.code));
    if (isReported || files.length === 1) return [];
    const names = formatList(files.map((file) => getRepositoryRelativeName(file, [root])));
    return `${names} define ${formatObjectKey(entries[0].object)}. If they are applied together, the last one wins`;
  });
}

/** Notes why the plan differs from what the Git change suggests. */
function noteCauses({ outcomes }: EditTable, { isRealCluster }: EditContext): readonly string[] {
  const rows = [...outcomes].map(([{ object }, outcome]) => ({ object, outcome }));
  const applied = rows.flatMap(({ object, outcome }) =>
    outcome.kind === "already-applied" ? formatObjectKey(object) : [],
  );
  const place = isRealCluster ? "the cluster" : "the last commit that built";
  const appliedNote = `${formatList(applied)} ${pluralize(applied.length, "differs", "differ")} from the base branch, but not from ${place}`;
  const caused = rows.flatMap(({ object, outcome }) =>
    outcome.kind === "caused-elsewhere" ? { name: formatObjectKey(object), cause: outcome.cause } : [],
  );
  const causeNotes = [...groupBy(caused, ({ cause }) => cause)].map(([cause, group]) => {
    const verb = pluralize(group.length, "changes", "change");
    return `${formatList(group.map(({ name }) => name))} ${verb} only because ${cause}`;
  });
  return applied.length === 0 ? causeNotes : [appliedNote, ...causeNotes];
}

/**
 * Removes the verdict "no sync", because an edit with an unknown effect may start a sync after all. This is only for a
 * simulated cluster. A real one shows what the deployer compares, such as an Application that its ApplicationSet does
 * not update.
 */
function withoutNoSyncVerdict(plan: Plan): Plan {
  const { decision, ...undecided } = plan;
  return decision?.verdict === "no-sync" && decision.cause === "unchanged" ? undecided : plan;
}
