/**
 * The lines of a hover. On a field: its owners and what becomes of a change. On an object's kind or name: the effect
 * of the apply. Finding messages that the editor already shows are not repeated.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../shared/fieldpath/set.ts";
import { isList, isMap, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../shared/manifest/placeholders.ts";
import type { Masking } from "../../../shared/masking/hiddenValues.ts";
import { isGoZeroValue } from "../../../shared/ownership/model/compareValues.ts";
import { compareLiveValueWithDefault, findDefaultOrigin } from "../../../shared/ownership/model/defaults.ts";
import { composeFindingMessage, type Finding } from "../../../shared/ownership/model/finding.ts";
import { findIgnoredField } from "../../../shared/ownership/model/ignoredFields.ts";
import type { Applier, LiveLookupResult, LiveObject, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { mergeStringDataIntoData } from "../../../shared/ownership/model/stringData.ts";
import {
  type FieldOwnership,
  findAtomicAncestor,
  findFieldOwners,
  isAtomicCollection,
} from "../../../shared/ownership/owners/owners.ts";
import { listContestedChanges } from "../../../shared/ownership/owners/ownershipChanges.ts";
import { toRecordedField } from "../../../shared/ownership/owners/recordedType.ts";
import { findAdmissionChange } from "../../../shared/ownership/prediction/admission/changes.ts";
import { findFieldBase } from "../../../shared/ownership/prediction/history/fieldBase.ts";
import { predict } from "../../../shared/ownership/prediction/predict.ts";
import { judgeRow } from "../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import { type DiffRow, findRowsOf } from "../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import {
  findValueMark,
  holdsPrivateValue,
  mayFieldHoldSecret,
} from "../../../shared/ownership/prediction/valueMarks.ts";
import { findOutdatedCrdCaveat } from "../../../shared/ownership/refusals/outcome.ts";
import { describeAdmissionChange } from "../../../shared/ownership/wording/admissionText.ts";
import { describeValueChange } from "../../../shared/ownership/wording/changeText.ts";
import {
  describeLiveSource,
  describeReadTime,
  formatShortFieldPath,
  ignoredStatusStatement,
} from "../../../shared/ownership/wording/words.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { findExistingPathPrefix, typeAtPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import { capitalize, formatAge, formatList } from "../../../shared/util/text.ts";
import { describeApplierOfObject } from "../printers/applierText.ts";
import { findStoredSecretPath, toStoredEntries } from "../printers/fieldOwners.ts";
import { escapeMarkdown, formatBold, formatCode } from "../printers/markdown.ts";
import { type ChangeNote, findChangeNote } from "./changeNote.ts";
import { findCounterpartValue } from "./counterpartValue.ts";
import { joinParts, type OriginDetails, type OwnerDescriptionContext } from "./originLines.ts";
import {
  describeCoOwners,
  describeEntries,
  describeFieldCountsByOwner,
  describeFieldOwners,
  describeMissingManagedFields,
  describeObjectRun,
  type HoverLines,
  type OwnerLines,
} from "./ownerLines.ts";

/**
 * The inputs of a hover that cannot be part of the snapshot, because a snapshot is cached over time and shared by all
 * source files of its object.
 */
export interface HoverRequest extends OriginDetails {
  readonly now: number;
  /** When the live object was last known to be current. */
  readonly readAt?: number | undefined;
  /** Set if the hovered line is one of this release's values. */
  readonly releaseName?: string | undefined;
  /** Returns the plan's verdict on the object as text. Called only for a hover on the whole object. */
  readonly describeVerdict?: () => string | undefined;
  /** What is hidden in the object's unit. */
  readonly masking?: Masking;
}

/** Describes the whole object: the apply's effect, its owners, its last deployment, and where it was read. */
export function describeObject(snapshot: Snapshot, findings: readonly Finding[], request: HoverRequest): HoverLines {
  const { now, readAt, describeVerdict } = request;
  const { live, namespaceProblem } = snapshot;
  const appliedBy = describeApplierOfObject(snapshot);
  const appliedByNotes = appliedBy === undefined ? [] : [`applied ${appliedBy}`];
  const verdict = findings.length > 0 ? undefined : describeVerdict?.();
  const verdicts = verdict === undefined ? [] : [verdict];
  if (live.state === "absent" && namespaceProblem === undefined) {
    const placeLine = [describeMissingLiveObject(snapshot), ...appliedByNotes].join(" · ");
    return { lines: [...verdicts, placeLine].map(escapeMarkdown) };
  }
  if (live.state !== "live") return { lines: [escapeMarkdown(describeMissingLiveObject(snapshot))] };
  const verdictLine =
    live.stale === undefined
      ? escapeMarkdown(capitalize([...verdicts, ...listUncheckedAspects(snapshot)].join(" · ")))
      : describeStaleObject(snapshot).join("");
  const ownersLine =
    describeFieldCountsByOwner(toOwnerContext(snapshot, live, request), []) ?? describeMissingManagedFields(live.live);
  let sourceText = `Compared with ${describeLiveSource(live.source)}`;
  if (live.stale === undefined) sourceText += `, ${describeReadTime({ ...live, readAt: readAt ?? live.readAt }, now)}`;
  const sourceLine = escapeMarkdown([sourceText, ...appliedByNotes].join(" · "));
  const firstLines = verdictLine === "" ? [formatBold(ownersLine)] : [formatBold(verdictLine), ownersLine];
  const { lines: runLines, mayNameRun } = describeObjectRun(request);
  return { lines: [...firstLines, ...runLines, sourceLine], mayNameRun };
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
 * Builds the hover lines for a field: who sets it, what the apply or a change in the cluster does to it, and the exact
 * entry. A contested field has only the entries, since its message and diff say the rest.
 */
export function describeField(
  snapshot: Snapshot,
  path: FieldPath,
  findings: readonly Finding[],
  request: HoverRequest,
): HoverLines {
  const { object, kind, live } = snapshot;
  if (live.state !== "live") return { lines: [escapeMarkdown(describeMissingLiveObject(snapshot))] };
  const staleLines = describeStaleObject(snapshot);
  const dataPath = findStoredSecretPath(object.kind, path);
  const isReported = findings.length > 0;
  const [effect] = describeEffect(snapshot, live.live, path, isReported, request.masking);
  const { type, path: livePath } =
    dataPath === undefined
      ? toRecordedField(live.live, object.value, path, kind.type)
      : { type: kind.type, path: dataPath };
  const liveValue = valueAtPath(live.live.object, findAtomicAncestor(type, livePath) ?? livePath, type);
  if (liveValue === undefined) {
    const isItemReported = isReported && findings.every((finding) => finding.path.length < path.length);
    const isNewItem = isItemReported && !wasRemovedInCluster(snapshot, path, findRowsOf(snapshot, [{ path }]));
    const line = isNewItem ? describeNewListItem(snapshot, live.live, path) : effect && formatBold(effect);
    return { lines: line === undefined ? staleLines : [...staleLines, line] };
  }
  const { managedFields } = live.live;
  const ownerContext: OwnerDescriptionContext = {
    ...toOwnerContext(snapshot, live, request),
    kind: { ...kind, type },
    live: { ...live.live, managedFields: dataPath ? toStoredEntries(object.kind, managedFields) : managedFields },
  };
  const change = findChangeNote(ownerContext, livePath);
  const subject = { ...ownerContext, change };
  const ignoredField = findIgnoredField(snapshot, path);
  const note = effect ?? (isReported && ignoredField?.isApplied ? escapeMarkdown(ignoredField.because) : undefined);
  const otherOwnerLines = findings.some(({ contested }) => contested !== undefined)
    ? describeEntries(subject, livePath, true)
    : [];
  if (otherOwnerLines.length > 0)
    return {
      lines: [...staleLines, ...(note === undefined ? [] : [note]), ...otherOwnerLines],
      mayNameChange: change !== undefined,
    };
  const isUnchanged = !isReported && effect === undefined;
  if (isUnchanged && isUnownedDefault(snapshot, path, findFieldOwners(subject.live, livePath, type)))
    return { lines: [...staleLines, joinParts(formatBold("Kubernetes default"), "nobody has set it")] };
  // The server credits its own labels to the request that created the object.
  if (isUnchanged && findDefaultOrigin(object, path)?.isServerLabel)
    return { lines: [...staleLines, joinParts(formatBold("Set by the API server"), "it adds this label itself")] };
  const mayBeShared = isUnchanged && dataPath === undefined && isAtomicValue(type, livePath, liveValue);
  const ownerLines =
    (mayBeShared ? describeCoOwners(subject, livePath) : undefined) ??
    describeFieldOwners(subject, livePath, describeChartValue(snapshot, path, request));
  const hoverLines = listOwnerLines(
    note === undefined ? ownerLines : { ...ownerLines, follows: note, traced: undefined, mayNameRun: false },
    change,
  );
  return { ...hoverLines, lines: [...staleLines, ...hoverLines.lines] };
}

export function listOwnerLines(
  { fact, follows, details, traced, mayNameRun }: OwnerLines,
  change?: ChangeNote,
): HoverLines {
  const lines = [joinParts(fact, change?.text), ...(follows === undefined ? [] : [follows]), ...details];
  return { lines, traced, mayNameRun, mayNameChange: change !== undefined };
}

/** The applier of a live object's text, which nobody applies. */
export const noApplier: Applier = { decided: false, ask: false, candidates: [], evidence: "" };

function toOwnerContext(
  snapshot: Snapshot,
  live: Extract<LiveLookupResult, { readonly state: "live" }>,
  { now, units, sourceLine, rollouts, masking }: HoverRequest,
): OwnerDescriptionContext {
  // An export matches the entry of whoever created the object, but that manager has never seen this file.
  const isExport = stringAt(snapshot.object.value, "metadata", "uid") !== undefined;
  return {
    ...snapshot,
    applier: isExport ? noApplier : snapshot.applier,
    live: live.live,
    source: live.source,
    ownershipChanges: listContestedChanges(snapshot),
    isPrivateValue: (path, value) =>
      (masking !== undefined && masking.live.mask(value, path) !== value) ||
      holdsPrivateValue(snapshot, value) ||
      (mayFieldHoldSecret(snapshot, { path, value }) && findValueMark(snapshot, { path, value }) !== undefined),
    now,
    units,
    sourceLine,
    rollouts,
  };
}

/** A line of a values file does not show which field it sets. Undefined for any other line. */
function describeChartValue({ object }: Snapshot, path: FieldPath, { releaseName }: HoverRequest): string | undefined {
  if (releaseName === undefined) return undefined;
  const fact = `Sets ${formatShortFieldPath(path)} of ${object.kind} ${object.name}`;
  return joinParts(formatBold(escapeMarkdown(fact)), escapeMarkdown(`release ${releaseName}`));
}

/** Describes what the apply or admission does to a field; empty if nothing, or if a finding says it. */
function describeEffect(
  snapshot: Snapshot,
  live: LiveObject,
  path: FieldPath,
  isReported: boolean,
  masking?: Masking,
): string[] {
  const dataPath = findStoredSecretPath(snapshot.object.kind, path);
  if (dataPath !== undefined) return isReported ? [] : describeStringDataEffect(snapshot, live, path, dataPath);
  const admission = findAdmissionChange(snapshot, path);
  if (admission?.isEdited === false) return [escapeMarkdown(describeAdmissionChange(admission))];
  return isReported ? [] : describeApplyEffect(snapshot, live, path, masking);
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
  if (liveValue === undefined) return [describeMissingField(snapshot, live, dataPath)];
  if (hasPlaceholderAtOrBelow(object, path, kind.type)) return [];
  const sentValue = valueAtPath(mergeStringDataIntoData(object.value), dataPath, kind.type);
  return sentValue === undefined || isMap(sentValue) || equalValues(liveValue, sentValue)
    ? []
    : ["The cluster has another value"];
}

function isUnownedDefault(snapshot: Snapshot, path: FieldPath, { owners, descendantOwners }: FieldOwnership): boolean {
  return owners.length + descendantOwners.length === 0 && compareLiveValueWithDefault(snapshot, path) === "default";
}

/** Describes the apply's effect on the field; empty if it is unchanged. */
function describeApplyEffect(snapshot: Snapshot, live: LiveObject, path: FieldPath, masking?: Masking): string[] {
  const { object, kind, applier } = snapshot;
  if (isResetField(snapshot, path)) {
    return [
      path[0]?.kind === "field" && path[0].name === "status"
        ? composeFindingMessage(ignoredStatusStatement)
        : "Apply leaves it as it is, whatever the file says",
    ];
  }
  if (!applier.decided && applier.isExempt) return [escapeMarkdown(`Apply won't change it: ${applier.evidence}`)];
  const liveValue = findCounterpartValue(snapshot, path, live.object);
  const sentValue = valueAtPath(object.value, path, kind.type);
  const ignoredField = findIgnoredField(snapshot, path);
  if (ignoredField !== undefined && !ignoredField.isApplied)
    return [escapeMarkdown(`Apply won't change it: ${ignoredField.because}`)];
  if (liveValue === undefined) return [describeMissingField(snapshot, live, path)];
  if (sentValue === undefined || equalValues(liveValue, sentValue) || !isAtomicValue(kind.type, path, sentValue))
    return [];
  const { verdict, result } = predict(snapshot);
  const predictedValue = findCounterpartValue(snapshot, path, result?.object);
  if (predictedValue !== undefined && equalValues(predictedValue, liveValue)) return ["Apply won't change it"];
  const change = describeValueChange(snapshot, {
    path,
    live: masking?.live.mask(liveValue, path) ?? liveValue,
    sent: masking?.written.mask(sentValue, path) ?? sentValue,
  });
  return [
    escapeMarkdown(
      verdict === "changes" && findOutdatedCrdCaveat(snapshot) === undefined
        ? `Apply will change it: ${change}`
        : capitalize(change),
    ),
  ];
}

/** Says why the live object lacks a field of the file. */
function describeMissingField(snapshot: Snapshot, live: LiveObject, path: FieldPath): string {
  const { object, kind } = snapshot;
  const rows = findRowsOf(snapshot, [{ path }]);
  const value = valueAtPath(object.value, path, kind.type);
  const hasLiveParent = findExistingPathPrefix(live.object, path, kind.type).length === path.length - 1;
  if (value !== undefined && isGoZeroValue(value) && hasLiveParent && isEmptyValueKept(snapshot, rows))
    return "Set by this file: the server stores no empty value";
  if (wasRemovedInCluster(snapshot, path, rows)) return "Removed in the cluster";
  return describeNewListItem(snapshot, live, path) ?? "Not in the cluster yet";
}

function isEmptyValueKept(snapshot: Snapshot, rows: readonly DiffRow[]): boolean {
  return snapshot.applier.decided && rows.every(({ isChanged }) => !isChanged);
}

function wasRemovedInCluster(snapshot: Snapshot, path: FieldPath, rows: readonly DiffRow[]): boolean {
  const [row] = rows;
  if (row === undefined || !rows.some((candidate) => judgeRow(snapshot, candidate) === "undone")) return false;
  // An atomic list is one row, whose other items may be the changed ones.
  const base = findFieldBase(snapshot, row.path);
  return base.kind === "proven" && findCounterpartValue(snapshot, path, base.manifest) !== undefined;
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
      return `Not checked with ${describeLiveSource(live.source)}: ${live.message}${live.nextStep === undefined ? "" : `. ${live.nextStep}`}`;
  }
}

/** Warns that the live object could not be refreshed, so that stale data never looks current. */
function describeStaleObject({ live, now }: Snapshot): string[] {
  if (live.state !== "live" || live.stale === undefined) return [];
  return [escapeMarkdown(`Possibly outdated, last read ${formatAge(live.readAt, now)}: ${live.stale.message}`)];
}
