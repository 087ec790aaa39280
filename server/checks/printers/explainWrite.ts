/**
 * Explains a write to a live object: the verdict, each changed value with its old and new owners, and which managers
 * will react. This shows why a controller and an apply keep reverting each other.
 */

import { serializeManagerIdentity } from "../../../shared/apply/managedFields.ts";
import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { type FieldPath, isAtOrBelow, pathsOverlap } from "../../../shared/fieldpath/pathElement.ts";
import {
  difference,
  emptySet,
  type FieldSet,
  iteratePaths,
  leaves,
  listTopmostPaths,
  union,
} from "../../../shared/fieldpath/set.ts";
import { isList, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { describeMaskedSecrets } from "../../../shared/masking/tokens.ts";
import { predictWrite, type WriteRequest } from "../../../shared/ownership/consequences/predictWrite.ts";
import {
  listWriteEffects,
  type WriteEffect,
  type WrittenField,
} from "../../../shared/ownership/consequences/writeEffects.ts";
import type { DeployingUnit } from "../../../shared/ownership/model/origin.ts";
import type { LiveObject, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName } from "../../../shared/ownership/owners/managers.ts";
import { findFieldOwners } from "../../../shared/ownership/owners/owners.ts";
import { serverSetMetadataPaths } from "../../../shared/ownership/prediction/verification.ts";
import { compareCollections, describeItemsOrKeys } from "../../../shared/ownership/wording/changeText.ts";
import { shortenDifferingValues } from "../../../shared/ownership/wording/differingText.ts";
import { formatFieldPaths } from "../../../shared/ownership/wording/groupByAncestor.ts";
import {
  formatShortFieldPath,
  formatShortValue,
  getObjectNameWithoutContext,
} from "../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { compare } from "../../../shared/typed/compare.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { capitalize, formatCount, formatList } from "../../../shared/util/text.ts";
import { composeDiff } from "./diffDocuments.ts";
import { describeWriteEffects } from "./writeEffectText.ts";

/** The predicted result of a write (apply, patch or replace) to a live object. */
export interface WriteExplanation {
  readonly verdict: "creates" | "changes" | "unchanged" | "conflict" | "refused" | "undecided";
  /** The verdict as a sentence that names the object. */
  readonly summary: string;
  /** The API server's error if it would reject the write. */
  readonly refusal?: { readonly code: number; readonly message: string };
  readonly fields: readonly WrittenField[];
  /** Whose fields the write takes, and what each of those managers does next. */
  readonly effects: readonly WriteEffect[];
  /** What follows the write, in sentences. */
  readonly next: readonly string[];
  /** The live object after the write; undefined if the write fails or cannot be predicted. */
  readonly after?: LiveObject;
}

/** Predicts and describes a write. The snapshot's live object must be loaded or known to be absent. */
export function explainWrite(
  snapshot: Snapshot,
  write: WriteRequest,
  units: readonly DeployingUnit[],
): WriteExplanation {
  const { object, kind, live } = snapshot;
  const liveBefore = "live" in live ? live.live : undefined;
  const outcome = predictWrite({ object: { ...object, name: object.name ?? "" }, kind, live: liveBefore }, write);
  const verb = `${verbsByWriteMethod[write.how]}${write.subresource === "" ? "" : ` of the ${write.subresource}`}`;
  const name = getObjectNameWithoutContext(snapshot);
  const noEffects = { fields: [], effects: [], next: [] };
  switch (outcome.verdict) {
    case "undecided": {
      const reasons = describeMaskedSecrets(formatList(outcome.reasons));
      return {
        ...noEffects,
        verdict: "undecided",
        summary: `Only the cluster can tell what it does to ${name}: ${reasons}`,
      };
    }
    case "refused":
    case "conflict": {
      const refusal = {
        code: outcome.verdict === "refused" ? outcome.code : 409,
        message: describeMaskedSecrets(outcome.message),
      };
      const next =
        "reason" in outcome && outcome.reason !== undefined ? [describeMaskedSecrets(capitalize(outcome.reason))] : [];
      return { ...noEffects, verdict: outcome.verdict, summary: `${verb} will fail for ${name}`, refusal, next };
    }
  }
  const { managedFields } = outcome;
  const after = { object: outcome.object, managedFields, problems: [] };
  if (liveBefore === undefined)
    return { ...noEffects, verdict: "creates", summary: `${verb} will create ${name}`, after };
  const fields = outcome.unchanged ? [] : listWrittenFields(snapshot, liveBefore, after);
  const changedFields = fields.filter((field) => !isValueUnchanged(field));
  const effects = listWriteEffects({ ...snapshot, live: liveBefore, units }, write, after, changedFields);
  let changeSummary = "nothing";
  if (changedFields.length > 0) changeSummary = formatCount(changedFields.length, "field");
  else if (fields.length > 0) changeSummary = "no value, only who sets it,";
  const verdict = fields.length === 0 ? "unchanged" : "changes";
  return {
    verdict,
    summary: `${verb} will change ${changeSummary} in ${name}`,
    fields,
    effects,
    next: [...describeSideEffects(liveBefore, after), ...describeWriteEffects(snapshot.names, effects)],
    after,
  };
}

const maxDiffComments = 200;

/** The live object before and after the write, for the diff view. Undefined if either does not exist. */
export function buildWriteDiff(
  snapshot: Snapshot,
  { summary, fields, next, after }: WriteExplanation,
): { readonly before: string; readonly after: string } | undefined {
  const { live } = snapshot;
  if (!("live" in live) || after === undefined) return undefined;
  const commentedFields = fields.filter((field) => !isValueUnchanged(field)).slice(0, maxDiffComments);
  const documents = composeDiff(
    { before: live.live, after, type: snapshot.kind.type },
    {
      summary: [summary, ...next, ...describeChangedFields(snapshot, fields.filter(isValueUnchanged))],
      captions: ["Live", "After the write"],
      comments: commentedFields.map((field) => ({
        path: field.path,
        text: describeChangedFields(snapshot, [field]).join(""),
      })),
    },
  );
  return { before: documents.before, after: documents.after };
}

const verbsByWriteMethod = {
  replace: "Replace",
  apply: "Apply",
  merge: "Patch",
  strategic: "Patch",
  json: "Patch",
} as const;

/**
 * Returns one line per changed value, such as `replicas: 5 becomes 2, set by "my-controller" (before: the autoscaler)`,
 * and one per group of fields with the same ownership-only change.
 */
export function describeChangedFields(
  { names }: Pick<Snapshot, "names">,
  fields: readonly WrittenField[],
): readonly string[] {
  const describeOwners = ({ ownersAfter, ownersBefore }: WrittenField): string => {
    // Managers that share a display name, such as autoscalers, are shown by their field manager names.
    const nameOwner = (owner: ManagedFieldsEntry): string => {
      const name = getManagerDisplayName(owner, names);
      const isNameAmbiguous = [...ownersAfter, ...ownersBefore].some(
        (other) => other.manager !== owner.manager && getManagerDisplayName(other, names) === name,
      );
      return isNameAmbiguous ? `"${owner.manager}"` : name;
    };
    const formatNames = (owners: readonly ManagedFieldsEntry[]): string =>
      formatList([...new Set(owners.map(nameOwner))]);
    const namesAfter = formatNames(ownersAfter);
    const namesBefore = formatNames(ownersBefore);
    const afterText = namesAfter === "" ? "" : `, set by ${namesAfter}`;
    const beforeText = namesBefore === "" || namesBefore === namesAfter ? "" : ` (before: ${namesBefore})`;
    return afterText + beforeText;
  };
  const unchangedByOwnerText = groupBy(fields.filter(isValueUnchanged), describeOwners);
  return [
    ...fields
      .filter((field) => !isValueUnchanged(field))
      .map((field) => `${formatShortFieldPath(field.path)}: ${describeFieldWrite(field)}${describeOwners(field)}`),
    ...[...unchangedByOwnerText].map(
      ([ownerText, group]) =>
        `${formatFieldPaths(group)}: same value${ownerText.startsWith(",") ? "" : ", no longer owned"}${ownerText}`,
    ),
  ];
}

function describeFieldWrite(field: WrittenField): string {
  const { before, after } = field;
  if (after === undefined) return before === undefined ? "not there" : `${formatShortValue(before)} goes`;
  if (before === undefined) return `${formatShortValue(after)} is new`;
  const partComparison = compareCollections(before, after);
  if (partComparison !== undefined) {
    const { lacks, addedNames, changeDescriptions, reducedItems } = partComparison;
    const changedNames = changeDescriptions.length > 0 ? changeDescriptions : reducedItems.map(({ name }) => name);
    const changes: string[] = [];
    if (lacks.length > 0) changes.push(`loses ${describeItemsOrKeys(partComparison, lacks)}`);
    if (addedNames.length > 0) changes.push(`gets ${describeItemsOrKeys(partComparison, addedNames)}`);
    if (changedNames.length > 0)
      changes.push(`has other values in ${describeItemsOrKeys(partComparison, changedNames)}`);
    return changes.length === 0 ? "another order" : formatList(changes);
  }
  const [oldText, newText] = shortenDifferingValues(before, after);
  return `${oldText} becomes ${newText}`;
}

export function isValueUnchanged({ before, after }: WrittenField): boolean {
  return before !== undefined && after !== undefined && equalValues(before, after);
}

/** Lists the affected fields in object order, value changes first. */
function listWrittenFields(
  { kind: { type } }: Snapshot,
  before: LiveObject,
  after: LiveObject,
): readonly WrittenField[] {
  const listOwners = (live: LiveObject, path: FieldPath): readonly ManagedFieldsEntry[] => {
    const { owners, descendantOwners } = findFieldOwners(live, path, type);
    return owners.length > 0 ? owners : descendantOwners.map(({ entry }) => entry);
  };
  const { removed, modified, added } = compare(before.object, after.object, type);
  const changedPaths = listTopmostPaths(union(union(removed, modified), added)).filter(
    (path) => !serverSetMetadataPaths.some((metadataPath) => isAtOrBelow(path, metadataPath)),
  );
  const ownerChangePaths = [
    ...iteratePaths(leaves(findOwnershipChanges(before.managedFields, after.managedFields))),
  ].filter((path) => !changedPaths.some((changedPath) => pathsOverlap(path, changedPath)));
  return [...changedPaths, ...ownerChangePaths].map((path) => ({
    path,
    before: valueAtPath(before.object, path, type),
    after: valueAtPath(after.object, path, type),
    ownersBefore: listOwners(before, path),
    ownersAfter: listOwners(after, path),
  }));
}

/** Returns the fields that any manager gained or lost. */
function findOwnershipChanges(before: readonly ManagedFieldsEntry[], after: readonly ManagedFieldsEntry[]): FieldSet {
  const oldFields = new Map(before.map((entry) => [serializeManagerIdentity(entry), entry.fields]));
  const newFields = new Map(after.map((entry) => [serializeManagerIdentity(entry), entry.fields]));
  return [...new Set([...oldFields.keys(), ...newFields.keys()])].reduce((changedFields, id) => {
    const oldSet = oldFields.get(id) ?? emptySet;
    const newSet = newFields.get(id) ?? emptySet;
    return union(changedFields, union(difference(oldSet, newSet), difference(newSet, oldSet)));
  }, emptySet);
}

/** Describes what a write does to the object as a whole. */
function describeSideEffects(before: LiveObject, after: LiveObject): readonly string[] {
  const sentences: string[] = [];
  if (before.managedFields.length > 0 && after.managedFields.length === 0)
    sentences.push("All managedFields entries are removed");
  if (isHeldByFinalizer(before.object) && !isHeldByFinalizer(after.object))
    sentences.push("The object is removed: it was being deleted, and this was its last finalizer");
  return sentences;
}

/** An object that is being deleted stays for as long as it has a finalizer. */
function isHeldByFinalizer(object: Value): boolean {
  const finalizers = valueAt(object, "metadata", "finalizers");
  return valueAt(object, "metadata", "deletionTimestamp") !== undefined && isList(finalizers) && finalizers.length > 0;
}
