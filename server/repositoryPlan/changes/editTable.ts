/**
 * Gives each definition that the head renders one outcome, from its prediction and its version in the base. Invariants:
 * a definition that differs from the base is never silently unchanged, and an equal one changes only for a named cause.
 * The objects that only the base has are rows of the table of deletions.
 */

import { stringAt } from "../../../shared/fieldpath/value.ts";
import { readHookEvents } from "../../../shared/manifest/helmMetadata.ts";
import { groupBy, memoize } from "../../../shared/util/collections.ts";
import type { Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import { ignoredEdit } from "../../checks/rules/public.ts";
import { getObjectId } from "../../desiredState/deployers/public.ts";
import type { ObjectDifference, ObjectVersion, ObjectVersions } from "./objectVersions.ts";
import { isStoredAlike } from "./renderedDiff.ts";

export interface EditEvidence {
  /** Whether the cluster is simulated from the base revision. */
  readonly isSimulated: boolean;
  /**
   * Whether the plan is against a cluster, or its saved objects. If neither this nor `isSimulated` is set, it is
   * against an earlier commit.
   */
  readonly isRealCluster: boolean;
  /** Whether the plan should cover every object of its unit, and not only a selection. */
  readonly isWhole: boolean;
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

/** One definition of an object on both sides. */
export interface EditedDefinition {
  readonly before: ObjectVersion | undefined;
  readonly after: ObjectVersion;
}

export type EditOutcome =
  /** The prediction stands. */
  | { readonly kind: "predicted" }
  /** The predicted change is not an effect of the Git change. */
  | { readonly kind: "unchanged" }
  | { readonly kind: "caused-elsewhere"; readonly cause: string }
  /** A change is predicted, and nothing explains it. */
  | { readonly kind: "unexplained" }
  /** The apply leaves the live object alone. `isExplained` is set if a finding or the applier says why. */
  | { readonly kind: "without-effect"; readonly isExplained: boolean }
  | { readonly kind: "already-applied" }
  /**
   * No prediction shows the edit, so its renderings do. `unknown`: the prediction shows no effect, and that is in doubt.
   * `not-checked`: the object has a gap already.
   */
  | { readonly kind: "updated" | "edited-hook" | "unknown" | "not-checked"; readonly edit: EditedDefinition };

/** An edited definition that has no entry in the plan. `idle-hook` and `crd`: this operation does not send it. */
export interface UnsentEdit extends EditedDefinition {
  readonly outcome: "idle-hook" | "crd" | "unknown";
}

export interface EditTable {
  /** Has every entry that the plan sends, in the plan's order for each object. */
  readonly outcomes: ReadonlyMap<PlannedObject, EditOutcome>;
  readonly unsent: readonly UnsentEdit[];
}

const predicted = { kind: "predicted" } as const;
const unchanged = { kind: "unchanged" } as const;

export async function decideEdits(plan: Plan, versions: ObjectVersions, evidence: EditEvidence): Promise<EditTable> {
  const { isSimulated, isRealCluster, isNewUnit } = evidence;
  const sentObjects = plan.objects.filter(({ removal }) => removal === undefined);
  const entriesById = groupBy(sentObjects, ({ object }) => getObjectId(object));
  const unappliedIds = new Set(plan.unapplied?.map(({ object }) => getObjectId(object)));
  // A running unit that the base does not declare, such as a release newly named in the config, had its hooks before.
  const isAlreadyRunning =
    isNewUnit && isRealCluster && sentObjects.some(({ hook, live }) => !hook && live?.state === "live");

  async function isSameInBase(planned: PlannedObject): Promise<boolean> {
    const basePlan = await evidence.planBase();
    return basePlan !== undefined && indexActions(basePlan).has(getActionId(planned));
  }

  /** A predicted failure stands: its finding names the cause, and an error counts even if the base had it. */
  async function decideEqual(planned: PlannedObject): Promise<EditOutcome> {
    const { action, object, file, handover, findings } = planned;
    // A real cluster may have drifted from the base, so there an object can change although its renderings are equal.
    const equality = isSimulated && action !== "unchanged" ? versions.findEquality(object, file) : undefined;
    if (equality === undefined) return predicted;
    if (isSentAnew(planned)) return decideEqualHook(planned);
    if (equality !== "certain" || handover !== undefined || !["create", "update", "replace"].includes(action))
      return predicted;
    const cause = await evidence.findOtherCause();
    if (cause === undefined && (await isSameInBase(planned))) return unchanged;
    if (findings.length > 0) return predicted;
    return cause === undefined ? { kind: "unexplained" } : { kind: "caused-elsewhere", cause };
  }

  async function decideEdited(planned: PlannedObject, edit: EditedDefinition): Promise<EditOutcome> {
    const { action, states, object, schemaSource } = planned;
    const { before, after } = edit;
    if (action === "notChecked" && states?.after === undefined) return { kind: "not-checked", edit };
    if (action !== "unchanged" || (before !== undefined && isStoredAlike(before, after))) return predicted;
    const isExplained = isKnownToBeLeftAlone(planned);
    if (!isSimulated) {
      if (unappliedIds.has(getObjectId(object))) return predicted;
      // If the base's version would change the live object, then the cluster has the edit already.
      const isIdle = isExplained || (before !== undefined && (await isSameInBase(planned)));
      return isIdle ? { kind: "without-effect", isExplained: false } : { kind: "already-applied" };
    }
    if (before === undefined) return predicted;
    if (isExplained) return { kind: "without-effect", isExplained };
    const isConverted = before.key.apiVersion !== after.key.apiVersion && schemaSource !== "deduced";
    return { kind: isConverted ? "updated" : "unknown", edit };
  }

  function decideHook(planned: PlannedObject, after: ObjectVersion, candidates: readonly ObjectVersion[]): EditOutcome {
    if (isAlreadyRunning) return predicted;
    const before = candidates.findLast((one) => one.extra === undefined && getPrefix(one) === getPrefix(after));
    if (before === undefined || !isStoredAlike(before, after)) return { kind: "edited-hook", edit: { before, after } };
    return isSimulated ? decideEqualHook(planned) : predicted;
  }

  const outcomes = new Map<PlannedObject, EditOutcome>();
  for (const [id, entries] of entriesById) {
    const difference = versions.differences.get(id) ?? noDifference;
    const after = difference.after.at(-1);
    const hasHook = entries.some(isSentAnew);
    const isRedefined = isSimulated && !hasHook && entries.length > 1;
    const superseded = isRedefined ? decideSuperseded(entries.slice(0, -1), difference) : undefined;
    for (const [index, planned] of entries.entries()) {
      const decide = (): EditOutcome | Promise<EditOutcome> => {
        if (after === undefined) return decideEqual(planned);
        // A first install runs hooks that an upgrade does not, and shows them as new objects.
        if (after.extra === "idleHook") return predicted;
        if (hasHook) return decideHook(planned, difference.after[index] ?? after, difference.before);
        // The last definition takes effect. If its file is unchanged, the difference has only the others.
        const isInDifference = entries.length <= difference.after.length || planned.file === after.file;
        const isEffective = index === entries.length - 1 && isInDifference;
        return isEffective ? decideEdited(planned, { before: difference.before.at(-1), after }) : predicted;
      };
      outcomes.set(planned, superseded?.get(planned) ?? (await decide()));
    }
  }
  const unsentDifferences = [...versions.differences].filter(([id]) => evidence.isWhole && !entriesById.has(id));
  return { outcomes, unsent: unsentDifferences.flatMap(([, one]) => decideUnsent(plan, one, isNewUnit) ?? []) };
}

const noDifference: ObjectDifference = { before: [], after: [] };

/**
 * Decides the definitions of an object that a later one overrides. The simulated cluster has only the last, so each
 * would look like an update. It is compared with the base's definition at the same position in the same file instead.
 */
function decideSuperseded(
  entries: readonly PlannedObject[],
  difference: ObjectDifference,
): ReadonlyMap<PlannedObject, EditOutcome> {
  const getFile = ({ file }: { readonly file: string | undefined }): string | undefined => file;
  const beforeByFile = groupBy(difference.before, getFile);
  const afterByFile = groupBy(difference.after, getFile);
  const outcomes = new Map<PlannedObject, EditOutcome>();
  for (const [file, entriesOfFile] of groupBy(entries, getFile))
    for (const [position, planned] of entriesOfFile.entries()) {
      if (planned.unnamed !== undefined || (planned.action !== "update" && planned.action !== "unchanged")) continue;
      const before = beforeByFile.get(file)?.[position];
      const after = afterByFile.get(file)?.[position];
      if (after === undefined || (before !== undefined && isStoredAlike(before, after)))
        outcomes.set(planned, unchanged);
      else if (before !== undefined) outcomes.set(planned, { kind: "updated", edit: { before, after } });
    }
  return outcomes;
}

/** Every apply runs a hook and creates an object for a generated name, so that is not an effect of this change. */
function decideEqualHook({ hook, action }: PlannedObject): EditOutcome {
  return hook?.isCounted || action === "unchanged" || action === "notChecked" ? predicted : unchanged;
}

/** Undefined if there is nothing to say, or if the gap of its file says it. */
function decideUnsent(plan: Plan, difference: ObjectDifference, isNewUnit: boolean): UnsentEdit | undefined {
  const before = difference.before.at(-1);
  const after = difference.after.at(-1);
  if (after === undefined) return undefined;
  const isIdleHook = plan.unit.source.kind === "chart" && readHookEvents(after.value) !== undefined;
  if (!isIdleHook && after.extra !== "crd") {
    const hasGap = indexFilesWithGaps(plan).has(after.file ?? plan.unit.declaredAt.file);
    return hasGap ? undefined : { before, after, outcome: "unknown" };
  }
  const isEdited = before === undefined ? isIdleHook : !isStoredAlike(before, after);
  return isEdited && !isNewUnit ? { before, after, outcome: isIdleHook ? "idle-hook" : "crd" } : undefined;
}

const indexActions = memoize(({ objects }: Plan) => new Set(objects.map(getActionId)));

const indexFilesWithGaps = memoize(
  ({ gaps, outOfScope }: Plan) => new Set([...gaps, ...outOfScope].map(({ file }) => file)),
);

function getActionId({ action, object }: PlannedObject): string {
  return `${action} ${getObjectId(object)}`;
}

function getPrefix({ value }: ObjectVersion): string | undefined {
  return stringAt(value, "metadata", "generateName");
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
