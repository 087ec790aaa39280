/**
 * Holds the objects that a plan sends against the renderings of base and head. Invariants: an object whose rendering
 * differs is never silently unchanged, and one whose rendering is equal changes only for a named cause. The objects that
 * only the base has are in `baseRows.ts`.
 */

import { stringAt } from "../../../shared/fieldpath/value.ts";
import { readHookEvents } from "../../../shared/manifest/helmMetadata.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList, pluralize } from "../../../shared/util/text.ts";
import type { Plan, PlannedObject, UnappliedChange } from "../../applyPlan/types/public.ts";
import { ignoredEdit } from "../../checks/rules/public.ts";
import { getObjectId, getToolProfile, locateFileStart, startsNothing } from "../../desiredState/deployers/public.ts";
import { withNote } from "../ordering/model.ts";
import type { Sides } from "./changedInputs.ts";
import type { ObjectDifference, ObjectVersion, ObjectVersions } from "./objectVersions.ts";
import { settleRedefinedObjects } from "./redefinedObjects.ts";
import { type DiffRequest, isStoredAlike, toUnchanged, withRenderedDiff } from "./renderedDiff.ts";

export interface EditContext extends DiffRequest {
  readonly sides: Sides;
  /** Whether the cluster is simulated from the base revision. */
  readonly isSimulated: boolean;
  /** Whether the plan should cover every object of its unit, and not only a selection. */
  readonly isWhole: boolean;
  /**
   * Whether the plan is against a cluster, or its saved objects. If neither this nor `isSimulated` is set, it is
   * against an earlier commit.
   */
  readonly isRealCluster: boolean;
  /** Whether the base lacks the unit. */
  readonly isNewUnit: boolean;
  /**
   * Describes another part of the change that can alter an object whose rendering is unchanged, such as an edited CRD.
   * The result is a clause for a message.
   */
  findOtherCause(): Promise<string | undefined>;
  /** Plans the base against the same cluster. A change that this plan has too is not caused by the Git change. */
  planBase(): Promise<Plan | undefined>;
}

export async function settleEdits(plan: Plan, versions: ObjectVersions, context: EditContext): Promise<Plan> {
  const { isSimulated, sides } = context;
  const withoutRedefinitions = isSimulated
    ? settleRedefinedObjects(plan, versions, sides.revision.root, context)
    : plan;
  const withDifferences = showDifferingObjects(withoutRedefinitions, versions, context);
  // A real cluster may have drifted from the base, so there an object can change although its renderings are equal.
  return isSimulated
    ? settleEqualObjects(withDifferences, versions, context)
    : explainUnchangedObjects(withDifferences, versions, context);
}

/**
 * Explains the objects that differ from the base revision although the apply leaves them unchanged. If applying the
 * base's version would change the live object, then the cluster already has the edit. Otherwise the edit has no effect
 * in this cluster.
 */
async function explainUnchangedObjects(
  plan: Plan,
  { differences }: ObjectVersions,
  context: EditContext,
): Promise<Plan> {
  const namedIds = new Set(plan.unapplied?.map(({ object }) => getObjectId(object)));
  const getDifference = ({ object }: PlannedObject): ObjectDifference | undefined =>
    differences.get(getObjectId(object));
  const silentObjects = [
    ...groupBy(plan.objects.filter(isComparedWithLive), ({ object }) => getObjectId(object)),
  ].flatMap(([id, entries]) => {
    const before = getDifference(entries[0])?.before.at(-1);
    const after = getDifference(entries[0])?.after.at(-1);
    const differs = after !== undefined && (before === undefined || !isStoredAlike(before, after));
    return differs && !namedIds.has(id) && entries.every(({ action }) => action === "unchanged") ? entries[0] : [];
  });
  if (silentObjects.length === 0) return plan;
  const hasEdit = silentObjects.some((planned) => getDifference(planned)?.before.length !== 0);
  const basePlan = hasEdit ? await context.planBase() : undefined;
  const idleIds = new Set(
    basePlan?.objects.flatMap(({ object, action }) => (action === "unchanged" ? getObjectId(object) : [])),
  );
  const isIdle = (planned: PlannedObject): boolean =>
    idleIds.has(getObjectId(planned.object)) || isKnownToBeLeftAlone(planned);
  const unapplied = silentObjects.filter(isIdle).map(({ object, file }): UnappliedChange => {
    return {
      object,
      file,
      change: "edited",
      note: `${formatObjectKey(object)} is edited, and the apply does not change it`,
    };
  });
  const names = silentObjects.flatMap((planned) => (isIdle(planned) ? [] : formatObjectKey(planned.object)));
  const place = context.isRealCluster ? "the cluster" : "the last commit that built";
  const note = `${formatList(names)} ${pluralize(names.length, "differs", "differ")} from the base branch, but not from ${place}`;
  const noted = withNote(plan, names.length === 0 ? undefined : note);
  return unapplied.length === 0 ? noted : { ...noted, unapplied: [...(plan.unapplied ?? []), ...unapplied] };
}

function isComparedWithLive(planned: PlannedObject): boolean {
  return planned.removal === undefined && !isSentAnew(planned);
}

const unpredictedEdit = {
  cause: "unsupported",
  reason: "its manifest changed, but no effect on the object could be predicted",
  nextStep: "Read its diff, or check it against the cluster",
} as const;

function showDifferingObjects(plan: Plan, { differences }: ObjectVersions, context: EditContext): Plan {
  const sentObjects = plan.objects.filter(({ removal }) => removal === undefined);
  const entriesById = groupBy(sentObjects, ({ object }) => getObjectId(object));
  const replacements = new Map<PlannedObject, PlannedObject>();
  const missingObjects: PlannedObject[] = [];
  const unapplied: UnappliedChange[] = [];
  const filesWithGaps = new Set([...plan.gaps, ...plan.outOfScope].map(({ file }) => file));

  // A running unit that the base does not declare, such as a release newly named in the config, had its hooks before.
  const isAlreadyRunning =
    context.isNewUnit && context.isRealCluster && sentObjects.some(({ hook, live }) => !hook && live?.state === "live");

  function showSentObject(entries: readonly PlannedObject[], difference: ObjectDifference): void {
    const planned = entries.at(-1);
    const before = difference.before.at(-1);
    const after = difference.after.at(-1);
    if (planned === undefined || after === undefined) return;
    const show = (changes: Partial<PlannedObject>): void =>
      void replacements.set(planned, withRenderedDiff({ ...planned, ...changes }, before, after, context));
    if (planned.action === "notChecked" && planned.states?.after === undefined) show({});
    if (!context.isSimulated) return;
    if (before === undefined || entries.some(({ action }) => action !== "unchanged") || isStoredAlike(before, after))
      return;
    if (isKnownToBeLeftAlone(planned)) unapplied.push({ object: planned.object, file: planned.file, change: "edited" });
    else if (before.key.apiVersion !== after.key.apiVersion && planned.schemaSource !== "deduced")
      show({ action: "update", verdict: "changes" });
    else
      show({
        action: "notChecked",
        verdict: "undecided",
        notChecked: unpredictedEdit,
        notJudged: [unpredictedEdit.reason],
      });
  }

  function showMissingObject(before: ObjectVersion | undefined, after: ObjectVersion): void {
    const { key: object, file = plan.unit.declaredAt.file } = after;
    const isIdleHook = plan.unit.source.kind === "chart" && readHookEvents(after.value) !== undefined;
    if (isIdleHook || after.extra === "crd") {
      if (context.isNewUnit || (before === undefined ? !isIdleHook : isStoredAlike(before, after))) return;
      const run = getToolProfile(plan.unit).operation?.toLowerCase() ?? "upgrade";
      const note = isIdleHook
        ? `the hook ${formatObjectKey(object)} ${before ? "changed" : "is new"}, and this ${run} does not run it`
        : `${formatObjectKey(object)} changed in the chart's crds folder, which this ${run} does not apply`;
      unapplied.push({ object, file, change: "edited", note });
    } else if (!filesWithGaps.has(file)) {
      const planned: PlannedObject = {
        object,
        action: "notChecked",
        notChecked: unpredictedEdit,
        findings: [],
        ...locateFileStart(file),
      };
      missingObjects.push(withRenderedDiff(planned, before, after, context));
    }
  }

  for (const [id, difference] of differences) {
    const entries = entriesById.get(id) ?? [];
    const after = difference.after.at(-1);
    if (after === undefined) continue;
    // A first install runs hooks that an upgrade does not, and shows them as new objects.
    if (after.extra === "idleHook" && entries.length > 0) continue;
    if (entries.some(isSentAnew)) {
      if (isAlreadyRunning) continue;
      for (const [index, planned] of entries.entries())
        replacements.set(
          planned,
          showHook(plan, planned, difference.after[index] ?? after, difference.before, context),
        );
    } else if (entries.length > 0) showSentObject(entries, difference);
    else if (context.isWhole) showMissingObject(difference.before.at(-1), after);
  }
  const markIfUnchecked = (planned: PlannedObject): PlannedObject =>
    planned.action === "notChecked" && !planned.removal && differences.get(getObjectId(planned.object))?.after.length
      ? { ...planned, differsFromBase: true }
      : planned;
  const objects = [...plan.objects.map((planned) => replacements.get(planned) ?? planned), ...missingObjects].map(
    markIfUnchecked,
  );
  const shown =
    unapplied.length === 0
      ? { ...plan, objects }
      : { ...plan, objects, unapplied: [...unapplied, ...(plan.unapplied ?? [])] };
  return context.isSimulated && objects.some(({ notChecked }) => notChecked === unpredictedEdit)
    ? withoutNoSyncVerdict(shown)
    : shown;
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

/** Whether the object is a hook or has a generated name, so that it is not compared with a live one. */
function isSentAnew({ hook, unnamed, action }: PlannedObject): boolean {
  return hook !== undefined || (unnamed !== undefined && action === "create");
}

function isKnownToBeLeftAlone({ findings, applier }: PlannedObject): boolean {
  return (
    findings.some(({ code }) => code === ignoredEdit.code) || (applier?.decided === false && applier.isExempt === true)
  );
}

/** Counts a new or edited hook, and gives it the diff against the base. */
function showHook(
  { decision }: Plan,
  planned: PlannedObject,
  after: ObjectVersion,
  candidates: readonly ObjectVersion[],
  context: EditContext,
): PlannedObject {
  const getPrefix = ({ value }: ObjectVersion): string | undefined => stringAt(value, "metadata", "generateName");
  const before = candidates.findLast(
    (candidate) => candidate.extra === undefined && getPrefix(candidate) === getPrefix(after),
  );
  if (before !== undefined && isStoredAlike(before, after)) return context.isSimulated ? settleHook(planned) : planned;
  if (planned.hook?.isCounted || planned.action === "notChecked")
    return withRenderedDiff(planned, before, after, context);
  const waits = startsNothing(decision) && planned.timing?.when !== "later";
  const counted: PlannedObject = {
    ...planned,
    action: planned.action === "replace" ? "replace" : before === undefined ? "create" : "update",
    ...(planned.hook && { hook: { isCounted: true } }),
    ...(waits && { timing: { when: "later", cause: "in-sync" } }),
  };
  return withRenderedDiff(counted, before, after, context);
}

function settleHook(planned: PlannedObject): PlannedObject {
  const { hook, action } = planned;
  if (hook?.isCounted || action === "unchanged" || action === "notChecked") return planned;
  return { ...toUnchanged(planned), ...(hook && { hook: { ...hook, runsAgain: true } }) };
}

const unexplainedChange = {
  cause: "unknown-input",
  reason: "it is predicted to change, although its manifest does not",
  nextStep: "Check it against the cluster",
} as const;

/**
 * Handles objects that are predicted to change although their renderings are equal. A predicted failure is kept: its
 * finding names the cause, and an error counts even if the base had it.
 */
async function settleEqualObjects(plan: Plan, versions: ObjectVersions, context: EditContext): Promise<Plan> {
  const replacements = new Map<PlannedObject, PlannedObject>();
  const causedNames: string[] = [];
  let baseActions: ReadonlySet<string> | undefined;
  const describeAction = ({ action, object }: PlannedObject): string => `${action} ${getObjectId(object)}`;
  for (const planned of plan.objects) {
    const { action, object, file, removal, handover, findings } = planned;
    const equality = removal === undefined && action !== "unchanged" ? versions.findEquality(object, file) : undefined;
    if (equality === undefined) continue;
    // Every apply creates a new object for a generated name, so that creation is not an effect of this change.
    if (isSentAnew(planned)) replacements.set(planned, settleHook(planned));
    else if (equality !== "certain" || handover !== undefined || !["create", "update", "replace"].includes(action))
      continue;
    else if ((await context.findOtherCause()) !== undefined) {
      if (findings.length === 0) causedNames.push(formatObjectKey(object));
    } else {
      baseActions ??= new Set((await context.planBase())?.objects.map(describeAction));
      if (baseActions.has(describeAction(planned))) replacements.set(planned, toUnchanged(planned));
      else if (findings.length === 0)
        replacements.set(planned, {
          ...planned,
          action: "notChecked",
          verdict: "undecided",
          notChecked: unexplainedChange,
        });
    }
  }
  const settled = { ...plan, objects: plan.objects.map((planned) => replacements.get(planned) ?? planned) };
  if (causedNames.length === 0) return settled;
  const verb = pluralize(causedNames.length, "changes", "change");
  return withNote(settled, `${formatList(causedNames)} ${verb} only because ${await context.findOtherCause()}`);
}
