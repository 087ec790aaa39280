/**
 * The lines of a hover. On a field: its owners and the effect of omitting it. On an object's kind or name: the effect
 * of the apply. Finding messages that the editor already shows are not repeated.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../shared/fieldpath/set.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { isMultiLineText } from "../../../shared/hunks/lines.ts";
import { hasPlaceholderAtOrBelow } from "../../../shared/manifest/placeholders.ts";
import { compareLiveValueWithDefault } from "../../../shared/ownership/model/defaults.ts";
import { composeFindingMessage, type Finding } from "../../../shared/ownership/model/finding.ts";
import { findIgnoredField } from "../../../shared/ownership/model/ignoredFields.ts";
import type { LiveObject, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { mergeStringDataIntoData } from "../../../shared/ownership/model/stringData.ts";
import { findAtomicAncestor, findFieldOwners, isAtomicCollection } from "../../../shared/ownership/owners/owners.ts";
import { listContestedChanges } from "../../../shared/ownership/owners/ownershipChanges.ts";
import { toRecordedField } from "../../../shared/ownership/owners/recordedType.ts";
import { findAdmissionChange } from "../../../shared/ownership/prediction/admission/changes.ts";
import { findContestedField } from "../../../shared/ownership/prediction/contestedFields.ts";
import { keepsLiveValueIfOmitted } from "../../../shared/ownership/prediction/fields/droppedFields.ts";
import { predict } from "../../../shared/ownership/prediction/predict.ts";
import { findOutdatedCrdCaveat } from "../../../shared/ownership/refusals/outcome.ts";
import { describeAdmissionChange } from "../../../shared/ownership/wording/admissionText.ts";
import { describeValueChange } from "../../../shared/ownership/wording/changeText.ts";
import {
  describeLiveSource,
  describeReadTime,
  formatShortValue,
  ignoredStatusStatement,
} from "../../../shared/ownership/wording/words.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { findExistingPathPrefix, typeAtPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import { capitalize, formatAge, formatList } from "../../../shared/util/text.ts";
import { describeApplierOfObject } from "../printers/applierText.ts";
import { findStoredSecretPath, toStoredEntries } from "../printers/fieldOwners.ts";
import { escapeMarkdown, formatCode } from "../printers/markdown.ts";
import {
  describeCoOwners,
  describeFieldCountsByOwner,
  describeFieldOwners,
  describeMissingManagedFields,
  type OwnerDescriptionContext,
} from "./ownerLines.ts";

/**
 * The inputs of a hover that cannot be part of the snapshot, because a snapshot is cached over time and shared by all
 * source files of its object.
 */
export interface HoverRequest {
  readonly now: number;
  /** When the live object was last known to be current. */
  readonly readAt?: number | undefined;
  /** False if deleting the hovered line would not remove the field, as in a patch or a values file. */
  readonly isLineRemovable?: boolean;
  /** Returns the plan's verdict on the object as text. Called only for a hover on the whole object. */
  readonly describeVerdict?: () => string | undefined;
}

/** Describes the whole object: the apply's effect, field counts per owner, and where and when it was read. */
export function describeObject(
  snapshot: Snapshot,
  findings: readonly Finding[],
  { now, readAt, describeVerdict }: HoverRequest,
): string[] {
  const { live, namespaceProblem } = snapshot;
  const appliedBy = describeApplierOfObject(snapshot);
  const appliedByNotes = appliedBy === undefined ? [] : [`applied ${appliedBy}`];
  const verdict = findings.length > 0 ? undefined : describeVerdict?.();
  const verdicts = verdict === undefined ? [] : [verdict];
  if (live.state === "absent" && namespaceProblem === undefined) {
    return [...verdicts, [describeMissingLiveObject(snapshot), ...appliedByNotes].join(" · ")].map(escapeMarkdown);
  }
  if (live.state !== "live") return [escapeMarkdown(describeMissingLiveObject(snapshot))];
  const verdictLine =
    live.stale === undefined
      ? escapeMarkdown(capitalize([...verdicts, ...listUncheckedAspects(snapshot)].join(" · ")))
      : describeStaleObject(snapshot).join("");
  const ownersLine =
    describeFieldCountsByOwner({ ...snapshot, live: live.live }, []) ?? describeMissingManagedFields(live.live);
  let sourceText = `Compared with ${describeLiveSource(live.source)}`;
  if (live.stale === undefined) sourceText += `, ${describeReadTime({ ...live, readAt: readAt ?? live.readAt }, now)}`;
  const sourceLine = escapeMarkdown([sourceText, ...appliedByNotes].join(" · "));
  return verdictLine === "" ? [ownersLine, sourceLine] : [verdictLine, ownersLine, sourceLine];
}

/**
 * Lists what the prediction cannot check: list merges if the kind has no schema, and field removals if the manager
 * applies more than this file.
 */
function listUncheckedAspects(snapshot: Snapshot): string[] {
  const { applier, kind, object } = snapshot;
  const isPartialManifest = applier.decided && applier.with === "server-side" && applier.partial === true;
  const aspects: string[] = [];
  if (kind.schemaSource === "deduced") aspects.push(`lists not checked: no schema found for ${object.kind}`);
  if (isPartialManifest) aspects.push(`removals are not checked: "${applier.manager}" sends more than this file`);
  return aspects;
}

/**
 * Builds the hover lines for a field: what the apply does to it, and who owns it. If the field has a finding, the lines
 * instead give details of the owners and the effect of removing the field from the file.
 */
export function describeField(
  snapshot: Snapshot,
  path: FieldPath,
  findings: readonly Finding[],
  { now, isLineRemovable = true }: HoverRequest,
): string[] {
  const { kind, live } = snapshot;
  if (live.state !== "live") return [escapeMarkdown(describeMissingLiveObject(snapshot))];
  const isReported = findings.length > 0;
  const dataPath = findStoredSecretPath(snapshot.object.kind, path);
  if (dataPath !== undefined) {
    const effectLines = isReported ? [] : describeStringDataEffect(snapshot, live.live, path, dataPath);
    const isStored = valueAtPath(live.live.object, dataPath, kind.type) !== undefined;
    const managedFields = toStoredEntries(snapshot.object.kind, live.live.managedFields);
    const ownerLines = isStored
      ? describeFieldOwners({ ...snapshot, live: { ...live.live, managedFields }, now }, dataPath)
      : [];
    return [...describeStaleObject(snapshot), ...effectLines, ...ownerLines];
  }
  const admission = findAdmissionChange(snapshot, path);
  const applyLines = isReported ? [] : describeApplyEffect(snapshot, live.live, path);
  const effectLines = admission?.isEdited === false ? [escapeMarkdown(describeAdmissionChange(admission))] : applyLines;
  const { type, path: recordedPath } = toRecordedField(live.live, snapshot.object.value, path, kind.type);
  const liveValue = valueAtPath(live.live.object, findAtomicAncestor(type, recordedPath) ?? recordedPath, type);
  if (liveValue === undefined) return [...describeStaleObject(snapshot), ...effectLines];
  const managedObject: OwnerDescriptionContext = {
    ...snapshot,
    kind: { ...kind, type },
    live: live.live,
    ownershipChanges: listContestedChanges(live),
    now,
  };
  if (!isReported && effectLines.length === 0) {
    if (isUnownedDefault(snapshot, path))
      return [...describeStaleObject(snapshot), "Kubernetes default: nobody has set it"];
    const coOwnerLines = isAtomicValue(type, recordedPath, liveValue)
      ? describeCoOwners(managedObject, recordedPath, liveValue)
      : undefined;
    return [...describeStaleObject(snapshot), ...(coOwnerLines ?? describeFieldOwners(managedObject, recordedPath))];
  }
  const [firstOwnerLine = "", ...otherOwnerLines] = describeFieldOwners(managedObject, recordedPath);
  const isRemovalExplained = findings.some(({ removalResult }) => removalResult !== undefined);
  const ignoredField = findIgnoredField(snapshot, path);
  const ignoredNote = isReported && ignoredField?.isApplied ? [escapeMarkdown(ignoredField.because)] : [];
  return [
    ...describeStaleObject(snapshot),
    ...effectLines,
    firstOwnerLine,
    ...ignoredNote,
    ...(isRemovalExplained || !isLineRemovable ? [] : describeRemovalEffect(snapshot, path, liveValue)),
    ...otherOwnerLines,
  ];
}

/**
 * Describes the apply's effect on a key of `stringData`, which the server stores at `dataPath`; empty if it is
 * unchanged.
 */
function describeStringDataEffect(
  snapshot: Snapshot,
  live: LiveObject,
  path: FieldPath,
  dataPath: FieldPath,
): string[] {
  const { object, kind } = snapshot;
  const liveValue = valueAtPath(live.object, dataPath, kind.type);
  if (liveValue === undefined) return ["Not in the cluster yet"];
  if (hasPlaceholderAtOrBelow(object, path, kind.type)) return [];
  const sentValue = valueAtPath(mergeStringDataIntoData(object.value), dataPath, kind.type);
  return sentValue === undefined || isMap(sentValue) || equalValues(liveValue, sentValue)
    ? []
    : ["The cluster has another value"];
}

function isUnownedDefault(snapshot: Snapshot, path: FieldPath): boolean {
  const { live, kind } = snapshot;
  if (live.state !== "live" || compareLiveValueWithDefault(snapshot, path) !== "default") return false;
  const { owners, descendantOwners } = findFieldOwners(live.live, path, kind.type);
  return owners.length + descendantOwners.length === 0;
}

/**
 * Says that another manager's value stays if the field is removed from the file. Returns nothing for lists and maps,
 * whose content a new cluster would lack, or for forced applies, which keep taking ownership of the field.
 */
function describeRemovalEffect(snapshot: Snapshot, path: FieldPath, liveValue: Value): string[] {
  const contestedField = isList(liveValue) || isMap(liveValue) ? undefined : findContestedField(snapshot, path);
  if (
    contestedField === undefined ||
    contestedField.taken ||
    !keepsLiveValueIfOmitted(snapshot, contestedField.conflict)
  )
    return [];
  const value = isMultiLineText(liveValue) ? "as it is in the cluster" : formatShortValue(liveValue, 40);
  return [`Remove it from the file and it stays ${escapeMarkdown(value)}`];
}

/** Describes the apply's effect on the field; empty if it is unchanged. */
function describeApplyEffect(snapshot: Snapshot, live: LiveObject, path: FieldPath): string[] {
  const { object, kind, applier } = snapshot;
  if (isResetField(snapshot, path)) {
    return [
      path[0]?.kind === "field" && path[0].name === "status"
        ? composeFindingMessage(ignoredStatusStatement)
        : "Apply leaves it as it is, whatever the file says",
    ];
  }
  if (!applier.decided && applier.isExempt) return [escapeMarkdown(`Apply won't change it: ${applier.evidence}`)];
  const liveValue = valueAtPath(live.object, path, kind.type);
  const sentValue = valueAtPath(object.value, path, kind.type);
  const ignoredField = findIgnoredField(snapshot, path);
  if (ignoredField !== undefined && !ignoredField.isApplied)
    return [escapeMarkdown(`Apply won't change it: ${ignoredField.because}`)];
  if (liveValue === undefined) return [describeNewListItem(snapshot, live, path) ?? "Not in the cluster yet"];
  if (sentValue === undefined || equalValues(liveValue, sentValue) || !isAtomicValue(kind.type, path, sentValue))
    return [];
  const { verdict, result } = predict(snapshot);
  const predictedValue = valueAtPath(result?.object, path, kind.type);
  if (predictedValue !== undefined && equalValues(predictedValue, liveValue)) return ["Apply won't change it"];
  const change = describeValueChange(snapshot, { path, live: liveValue, sent: sentValue });
  return [
    escapeMarkdown(
      verdict === "changes" && findOutdatedCrdCaveat(snapshot) === undefined
        ? `Apply will change it: ${change}`
        : capitalize(change),
    ),
  ];
}

/** For a field in a new list item, explains which keys distinguish the item from the live ones. */
function describeNewListItem({ object, kind }: Snapshot, live: LiveObject, path: FieldPath): string | undefined {
  const listPath = findExistingPathPrefix(live.object, path, kind.type);
  const element = path[listPath.length];
  if (element?.kind !== "key") return undefined;
  const item = valueAtPath(object.value, [...listPath, element], kind.type);
  const keys = element.keys.map(({ name, value }) =>
    isMap(item) && !item.has(name)
      ? `${formatCode(name)} (${escapeMarkdown(String(value))} by default)`
      : formatCode(name),
  );
  return `Not in the cluster yet: no item there has this ${formatList(keys)}`;
}

/** Whether the server ignores this field in an apply. */
function isResetField({ kind }: Snapshot, path: FieldPath): boolean {
  return kind.schemaSource !== "deduced" && path.some((_, i) => has(kind.resetFields, path.slice(0, i + 1)));
}

/** Whether a field is owned as a unit: a scalar, or an atomic list or map. */
function isAtomicValue(type: SchemaType, path: FieldPath, value: Value): boolean {
  return !(isList(value) || isMap(value)) || isAtomicCollection(typeAtPath(type, path), value);
}

/** Explains why there is no live object to compare with, and what the user can do about it. */
function describeMissingLiveObject({ live, namespaceProblem }: Snapshot): string {
  switch (live.state) {
    case "live":
      return "";
    case "absent":
      if (namespaceProblem === "missing")
        return `Apply will fail: there is no such namespace yet (${describeLiveSource(live.source)})`;
      if (namespaceProblem === "terminating")
        return `Apply will fail: the namespace is being deleted (${describeLiveSource(live.source)})`;
      return `Not in ${describeLiveSource(live.source)} yet`;
    case "ownersUnknown":
      return `Not checked: ${describeLiveSource(live.source)} has no managedFields. Save it again with --show-managed-fields`;
    case "pending":
      return "Reading the live object";
    case "untrusted":
    case "off":
      return `Not checked: ${live.message}`;
    default:
      return `Not checked with ${describeLiveSource(live.source)}: ${live.message}`;
  }
}

/** Warns that the live object could not be refreshed, so that stale data never looks current. */
function describeStaleObject({ live, now }: Snapshot): string[] {
  if (live.state !== "live" || live.stale === undefined) return [];
  return [escapeMarkdown(`Possibly outdated, last read ${formatAge(live.readAt, now)}: ${live.stale.message}`)];
}
