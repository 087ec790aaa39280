/**
 * The one answer to whether a field can be taken out of the files: they must still create the object, and the live
 * value must stay. The offers, the list of unowned fields and the edits of a rendered unit all ask `judgeJointRemoval`.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { equalPaths, type FieldPath, getFieldName } from "../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../shared/fieldpath/set.ts";
import { asMap, someString, type Value } from "../../../shared/fieldpath/value.ts";
import { hasServerMetadata } from "../../../shared/manifest/savedDocuments.ts";
import { areControllers } from "../../../shared/ownership/consequences/controllers.ts";
import {
  compareLiveValueWithDefault,
  findDefaultOfLiveField,
  replicasPath,
  withDefaults,
} from "../../../shared/ownership/model/defaults.ts";
import { isPatchedFromUnreadRelease } from "../../../shared/ownership/model/releaseState.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { includesKnownInjector } from "../../../shared/ownership/owners/managers.ts";
import { isHelmReleaseMetadata } from "../../../shared/ownership/owners/releaseOwnership.ts";
import { classifyManager, isManualEdit } from "../../../shared/ownership/owners/roles.ts";
import { findContestedField } from "../../../shared/ownership/prediction/contestedFields.ts";
import { keepsLiveValueIfOmitted } from "../../../shared/ownership/prediction/fields/droppedFields.ts";
import { isFilledByClusterIfOmitted } from "../../../shared/ownership/prediction/fields/injectedFields.ts";
import { predictObjectAfterApply } from "../../../shared/ownership/prediction/predict.ts";
import { isRequiredField } from "../../../shared/ownership/prediction/withoutField.ts";
import { isValidEdit } from "../../../shared/ownership/refusals/validation/invalidFields.ts";
import { formatShortValue } from "../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { findFlippingField } from "../rules/advice/flippingField.ts";
import { isWebhookFailurePolicy } from "../rules/advice/installOnly.ts";
import { describeRemovalHarm } from "../rules/retirement/protectedFields.ts";
import { type FieldToLeave, getInitialReplicas, isSuppliedByCluster, withoutManifestFields } from "./leaveField.ts";
import { breaksObjectCreation } from "./simulateEdits.ts";
import { toWrittenPath } from "./writeLiveValue.ts";

export interface FieldToRemove extends FieldToLeave {
  /** Set for what the server or a program has recorded in an export, which no new object needs. */
  readonly isRecord?: boolean;
  /** Set if the other fields may be removed without this one. */
  readonly mayStay?: boolean;
}

export interface Removability {
  /** Why the files must keep the field, phrased to follow "Remove image: ". */
  readonly need?: string | undefined;
  /** Set if the first apply without the field changes its live value. */
  readonly loss?: LiveLoss | undefined;
  /** The environment variable that goes whole, since it would be left without a value and the server keeps it. */
  readonly variable?: FieldPath | undefined;
}

interface LiveLoss {
  /** Phrased like `need`. */
  readonly text: string;
  /** Whether an edit of the last-applied annotation can prevent it, as under plain `kubectl apply`. */
  readonly isPreventable: boolean;
  /** When the field is set again. Undefined if that is not known to happen, or if the gap does lasting harm. */
  readonly refill: "atOnce" | "later" | undefined;
}

export function judgeRemoval(snapshot: Snapshot, field: FieldToLeave): Removability {
  return judgeJointRemoval(snapshot, [field])[0] ?? {};
}

/** Judges fields of one object that are removed together. The result is in their order. */
export function judgeJointRemoval(snapshot: Snapshot, fields: readonly FieldToRemove[]): readonly Removability[] {
  const needs = findNeeds(snapshot, fields);
  const findLoss = createLossFinder(
    snapshot,
    fields.filter((field) => !needs.has(field)),
  );
  return fields.map((field) => {
    if (needs.has(field)) return { need: needs.get(field) };
    const text = findLoss(field.path);
    const loss = text === undefined ? undefined : describeLoss(snapshot, field, text);
    return { loss, variable: findKeptVariable(snapshot, field, loss) };
  });
}

function withoutFieldsToRemove(snapshot: Snapshot, fields: readonly FieldToRemove[]): Snapshot {
  return withoutManifestFields(
    snapshot,
    fields.map(({ path }) => toWrittenPath(snapshot, path)),
  );
}

/** Limits how many fields are tried one by one, because each trial validates the whole object. */
const maxRemovalTrials = 100;

function findNeeds(snapshot: Snapshot, fields: readonly FieldToRemove[]): ReadonlyMap<FieldToRemove, string> {
  const needs = new Map<FieldToRemove, string>();
  const content = fields.filter((field) => !field.isRecord && !isSuppliedByCluster(snapshot, field));
  for (const field of content) {
    if (isHelmReleaseMetadata(snapshot, field.path)) needs.set(field, "Helm always sets it");
    else if (isRequiredField(snapshot.object, field.path)) needs.set(field, describeNeed(snapshot, field.path));
  }
  const breaksCreation = (removed: readonly FieldToRemove[]): boolean => {
    if (removed.length === 0) return false;
    const edited = withoutFieldsToRemove(snapshot, removed);
    // Simulating the creation takes as long as all other checks after a keystroke, so the changed parts come first.
    return !isValidEdit(snapshot, edited.object.value) && breaksObjectCreation(snapshot, edited);
  };
  const going = content.filter((field) => !needs.has(field) && !field.mayStay);
  const optional = content.filter((field) => !needs.has(field) && field.mayStay);
  const all = [...going, ...optional];
  if (all.length > 1 && !breaksCreation(going) && (optional.length === 0 || !breaksCreation(all))) return needs;
  const removed: FieldToRemove[] = [];
  for (const [index, field] of all.entries()) {
    if (index >= maxRemovalTrials) needs.set(field, "the object may need it");
    else if (breaksCreation([...removed, field])) needs.set(field, describeNeed(snapshot, field.path));
    else removed.push(field);
  }
  return needs;
}

function describeNeed({ object }: Snapshot, path: FieldPath): string {
  const isOfContainer = /^(?:c|initC)ontainers$/.test(getFieldName(path.at(-3)) ?? "");
  return isOfContainer ? "a container needs one" : `a new ${object.kind} needs it`;
}

/**
 * Words what the apply without the fields does to the live value of one: a client-side apply and Helm 3 delete fields
 * that they sent before, and Flux deletes fields that kubectl set.
 */
function createLossFinder(
  snapshot: Snapshot,
  fields: readonly FieldToRemove[],
): (path: FieldPath) => string | undefined {
  const { applier, kind, object } = snapshot;
  const liveObject = getUpToDateLiveObject(snapshot.live);
  const [field, otherField] = fields;
  if (liveObject === undefined || field === undefined || !applier.decided) return () => undefined;
  const readLive = (path: FieldPath): Value | undefined => valueAtPath(liveObject, path, kind.type);
  // A single contested field shares one prediction with the object's other ones, which keeps a keystroke fast.
  if (otherField === undefined && findContestedField(snapshot, toWrittenPath(snapshot, field.path)) !== undefined)
    return (path) => {
      const live = readLive(path);
      if (live === undefined || keepsLiveValueIfOmitted(snapshot, { path, live })) return undefined;
      if (kind.schemaSource === "deduced" && applier.with === "server-side")
        return "without a schema, it is not known whether the live value stays";
      const fieldDefault = findDefaultOfLiveField(snapshot, path);
      return describeValueAfter(typeof fieldDefault === "string" ? undefined : fieldDefault.value);
    };
  const predicted = predictObjectAfterApply(withoutFieldsToRemove(snapshot, fields));
  const objectAfter = predicted && withDefaults(snapshot, [], predicted, liveObject).value;
  const isExport = hasServerMetadata(object.value);
  return (path) => {
    const live = readLive(path);
    if (live === undefined) return undefined;
    // An export is often refused as a whole, and is cleaned all the same.
    if (objectAfter === undefined) return isExport ? undefined : "it is not known whether the live value stays";
    const after = valueAtPath(objectAfter, path, kind.type);
    if (after === undefined || !equalValues(live, after)) return describeValueAfter(after);
    // The last release most likely had the chart's null too, even if it was not read.
    if (applier.with === "helm3" && valueAtPath(object.value, path, kind.type) === null)
      return describeValueAfter(undefined);
    return isPatchedFromUnreadRelease(snapshot) && !isExport
      ? "without it Helm 3 resets it, if the last release set it"
      : undefined;
  };
}

function describeValueAfter(value: Value | undefined): string {
  return value === undefined
    ? "without it the next apply deletes it from the cluster"
    : `without it the next apply resets it to ${formatShortValue(value, 20)}`;
}

function describeLoss(snapshot: Snapshot, field: FieldToLeave, text: string): LiveLoss {
  const { applier, policy } = snapshot;
  const isPreventable = applier.decided && applier.with === "client-side" && policy === undefined;
  return { text, isPreventable, refill: findRefill(snapshot, field) };
}

function findRefill(snapshot: Snapshot, field: FieldToLeave): LiveLoss["refill"] {
  const { path, managers } = field;
  if (
    getInitialReplicas(snapshot, field) !== undefined ||
    (includesKnownInjector(managers) && isFilledByClusterIfOmitted(snapshot, path, managers)) ||
    // The API server's default puts the same policy back.
    (isWebhookFailurePolicy(snapshot, path) && compareLiveValueWithDefault(snapshot, path) === "default")
  )
    return "atOnce";
  // A manager that counts as an injector only because it wrote a `caBundle` may have been a one-off patch.
  const mayHaveWrittenOnce = managers
    .map((owner) => classifyManager(snapshot, owner))
    .some(({ kind, evidence }) => kind === "injector" && evidence !== undefined);
  if (mayHaveWrittenOnce) return undefined;
  const harm = describeRemovalHarm(snapshot, path);
  // A manager that was seen to write the field back also ends a cut of the replicas.
  if (findFlippingField(snapshot, path) !== undefined && (harm === undefined || equalPaths(path, replicasPath)))
    return "later";
  if (harm !== undefined) return undefined;
  // A null deletes the field with every apply, so one more reset costs nothing, whichever program wrote it.
  const isDeletedAnyway = valueAtPath(snapshot.object.value, path, snapshot.kind.type) === null;
  return areControllers(snapshot, managers) || (isDeletedAnyway && !isManualEdit(snapshot, managers))
    ? "later"
    : undefined;
}

/** The environment variable that has nothing but its name once the field is removed. */
export function findEmptiedVariable({ object, kind }: Snapshot, path: FieldPath): FieldPath | undefined {
  const depth = path.findLastIndex((step) => step.kind !== "field");
  if (depth === path.length - 1 || getFieldName(path[depth - 1]) !== "env") return undefined;
  const itemPath = path.slice(0, depth + 1);
  const item = asMap(valueAtPath(object.value, itemPath, kind.type));
  const isWholeSource = path.slice(depth + 2).every((_, index) => {
    const parent = valueAtPath(object.value, path.slice(0, depth + 2 + index), kind.type);
    return asMap(parent).size === 1;
  });
  return item.size === 2 && item.has("name") && isWholeSource ? itemPath : undefined;
}

/** A variable such as $(DB_HOST) is expanded only if its item comes earlier, and the apply may move an item it lacks. */
export function findMovableVariable(snapshot: Snapshot, path: FieldPath): FieldPath | undefined {
  const itemPath = findEmptiedVariable(snapshot, path);
  const variables = itemPath && valueAtPath(snapshot.object.value, itemPath.slice(0, -1), snapshot.kind.type);
  return someString(variables ?? null, (text) => text.includes("$(")) ? undefined : itemPath;
}

function findKeptVariable(
  snapshot: Snapshot,
  { path, managers }: FieldToLeave,
  loss: LiveLoss | undefined,
): FieldPath | undefined {
  const { applier } = snapshot;
  const itemPath = findMovableVariable(snapshot, path);
  if (itemPath === undefined || !applier.decided) return undefined;
  // A server-side apply deletes an item with all its fields, unless another manager owns the item itself.
  const isKept =
    loss?.isPreventable ?? (applier.with === "server-side" && managers.some(({ fields }) => has(fields, itemPath)));
  return isKept ? itemPath : undefined;
}
