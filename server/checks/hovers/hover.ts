/**
 * Builds hovers: finds the hovered field, and puts its findings, its lines and the actions together.
 * Invariant: never waits; it uses what the snapshot has and states what is missing.
 */

import {
  equalPaths,
  type FieldPath,
  fieldPath,
  getFieldName,
  isAtOrBelow,
} from "../../../shared/fieldpath/pathElement.ts";
import {
  fieldPathAtOffset,
  findAliasUsesAt,
  findFieldLocations,
  type PathAtOffset,
} from "../../../shared/manifest/locate.ts";
import type { ManifestObject, Range } from "../../../shared/manifest/model.ts";
import { containsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import { composeFindingHeadline, type Finding } from "../../../shared/ownership/model/finding.ts";
import type { LiveObject, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { findAtomicAncestor } from "../../../shared/ownership/owners/owners.ts";
import { toRecordedField } from "../../../shared/ownership/owners/recordedType.ts";
import { formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { findExistingPathPrefix } from "../../../shared/typed/atPath.ts";
import { formatList } from "../../../shared/util/text.ts";
import { findStoredSecretPath } from "../printers/fieldOwners.ts";
import { escapeMarkdown, formatBold, formatCode } from "../printers/markdown.ts";
import { findChangeNote } from "./changeNote.ts";
import { describeFlips } from "./hoverFlips.ts";
import { describeField, describeObject, type HoverRequest, listOwnerLines, noApplier } from "./hoverLines.ts";
import type { OriginDetails, OwnerDescriptionContext } from "./originLines.ts";
import {
  describeFieldCountsByOwner,
  describeFieldOwners,
  describeMissingManagedFields,
  describeObjectRun,
  type HoverLines,
  type TracedField,
} from "./ownerLines.ts";

export interface Hover {
  readonly actions: readonly HoverAction[];
  readonly range: Range;
  readonly markdown: string;
  /** The findings about the hovered field. Their ranges may cover another part of the field, such as its key. */
  readonly findings: readonly Finding[];
  /** How many lines of `markdown` precede the diff of a contested field. */
  readonly linesAboveDiff?: number | undefined;
  /** Set if `OriginDetails` about this field would make the hover more exact. */
  readonly traced?: TracedField | undefined;
  /** Set if the records of the object's deployer would add its last run. */
  readonly mayNameRun?: boolean | undefined;
  /** Set if the workload's rollouts may add what the field was before. */
  readonly mayNameChange?: boolean | undefined;
}

/**
 * The actions that a hover offers besides the fixes of its findings. `resolve` shows the resolutions of a field that
 * another manager contests.
 */
export type HoverAction = "resolve" | "howToChange" | "allFields" | "verify" | "refresh" | "connect";

/** The maximum number of hover lines, excluding the line of links. */
const maxHoverLines = 4;

export const hoverLineBreak = "  \n";

/** Returns the hover at a document offset; undefined if there is no field. `findings`: the object's findings. */
export function buildHover(
  snapshot: Snapshot,
  offset: number,
  findings: readonly Finding[] = [],
  request: HoverRequest = snapshot,
): Hover | undefined {
  const { document, object, kind } = snapshot;
  if (document.kind !== "objects") return undefined;
  const hoveredField = findFieldAt(object, offset, kind.type);
  if (hoveredField === undefined) return undefined;
  const { path } = hoveredField;
  const ownedPath = findAtomicAncestor(kind.type, path) ?? path;
  const findingPaths = [path, ownedPath, findStoredSecretPath(object.kind, path) ?? path];
  // If somebody has changed an item's key, such as a port's number, the finding is about the item.
  const isOfItem = (finding: Finding): boolean =>
    finding.contested !== undefined && isItemKeyPath(path) && equalPaths(finding.path, path.slice(0, -1));
  const fieldFindings = findings.filter(
    (finding) => findingPaths.some((one) => equalPaths(finding.path, one)) || isOfItem(finding),
  );
  const isOverDiagnostic = fieldFindings.some(({ range }) => range.start <= offset && offset <= range.end);
  const sharedTextPaths = findAliasUsesAt(object, offset, path, kind.type).map((use) =>
    formatCode(formatShortFieldPath(use)),
  );
  // The editor shows a diagnostic only on the key, so repeat it when the value is hovered.
  const messageLines = isOverDiagnostic ? [] : fieldFindings.slice(0, 1).map(repeatFinding);
  const {
    lines: fieldLines,
    traced,
    mayNameRun,
    mayNameChange,
  } = buildHoverLines(snapshot, hoveredField, fieldFindings, request);
  const lines = [
    ...messageLines,
    ...describeFlips(snapshot, isIdentityFieldPath(path) ? [] : ownedPath),
    ...fieldLines,
  ].slice(0, sharedTextPaths.length > 0 ? maxHoverLines - 1 : maxHoverLines);
  if (sharedTextPaths.length > 0) lines.push(`The same text is used for ${formatList(sharedTextPaths)}`);
  const actions = [
    ...listOriginActions(traced),
    ...selectHoverActions(snapshot, isIdentityFieldPath(path) ? "object" : "field"),
  ];
  const isContested = fieldFindings.some(({ contested }) => contested !== undefined);
  return {
    range: findHoverRange(object, kind.type, hoveredField, document.text),
    markdown: lines.join(hoverLineBreak),
    linesAboveDiff: messageLines.length,
    // The choices of a contested field fill the row of links.
    actions: isContested ? ["resolve", ...actions.filter((action) => action !== "allFields")] : actions,
    findings: fieldFindings,
    traced,
    mayNameRun,
    mayNameChange,
  };
}

function isItemKeyPath(path: FieldPath): boolean {
  const item = path.at(-2);
  return item?.kind === "key" && item.keys.some(({ name }) => name === getFieldName(path.at(-1)));
}

/** A contested field's advice is left out, since its choices follow. */
function repeatFinding(finding: Finding): string {
  return finding.contested === undefined
    ? escapeMarkdown(finding.message)
    : formatBold(escapeMarkdown(composeFindingHeadline(finding)));
}

function buildHoverLines(
  snapshot: Snapshot,
  hoveredField: PathAtOffset,
  findings: readonly Finding[],
  request: HoverRequest,
): HoverLines {
  if (isIdentityFieldPath(hoveredField.path)) return describeObject(snapshot, findings, request);
  if (!isOverriddenByDuplicate(snapshot.object, hoveredField, snapshot.kind.type))
    return describeField(snapshot, hoveredField.path, findings, request);
  return { lines: findings.length > 0 ? [] : [formatBold("Not sent: the same key appears again below")] };
}

/** Changing an add-on takes more steps than a hover has room for. */
function listOriginActions(traced: TracedField | undefined): readonly HoverAction[] {
  const kind = traced?.origin.kind;
  return kind === "k3sAddon" || kind === "addonManager" ? ["howToChange"] : [];
}

/** Returns the hover in a saved live object, based on its own managedFields. */
export function buildLiveObjectHover(
  snapshot: Pick<Snapshot, "document" | "object" | "kind" | "now" | "names">,
  live: LiveObject,
  offset: number,
  details: OriginDetails = {},
): Hover | undefined {
  const { document, object, kind } = snapshot;
  const hoveredField = findFieldAt(object, offset, kind.type);
  if (document.kind !== "objects" || hoveredField === undefined) return undefined;
  const recorded = toRecordedField(live, object.value, hoveredField.path, kind.type);
  const managedObject: OwnerDescriptionContext = {
    ...snapshot,
    ...details,
    kind: { ...kind, type: recorded.type },
    live,
    applier: noApplier,
  };
  const change = findChangeNote(managedObject, recorded.path);
  const { lines, traced, mayNameRun, mayNameChange } = isIdentityFieldPath(hoveredField.path)
    ? describeLiveObject(managedObject)
    : listOwnerLines(describeFieldOwners({ ...managedObject, change }, recorded.path), change);
  return {
    range: findHoverRange(object, kind.type, hoveredField, document.text),
    markdown: lines.join(hoverLineBreak),
    actions: listOriginActions(traced),
    findings: [],
    traced,
    mayNameRun,
    mayNameChange,
  };
}

function describeLiveObject(subject: OwnerDescriptionContext): HoverLines {
  const ownersLine = describeFieldCountsByOwner(subject, []) ?? describeMissingManagedFields(subject.live);
  const { lines, mayNameRun } = describeObjectRun(subject);
  return { lines: [formatBold(ownersLine), ...lines], mayNameRun };
}

/** Identity fields have no owner, so their hover describes the whole object. */
export function isIdentityFieldPath(path: FieldPath): boolean {
  const identityPaths = [
    fieldPath("apiVersion"),
    fieldPath("kind"),
    fieldPath("metadata", "name"),
    fieldPath("metadata", "namespace"),
  ];
  return path.length === 0 || identityPaths.some((identityPath) => isAtOrBelow(path, identityPath));
}

/**
 * Returns the field at an offset. In an object with masked values the path is cut to its unmasked part, because keys
 * below a masked value, or misplaced in a Secret, may themselves be secret.
 */
function findFieldAt(object: ManifestObject, offset: number, type: SchemaType): PathAtOffset | undefined {
  const fieldAtOffset = fieldPathAtOffset(object, offset, type);
  if (fieldAtOffset === undefined || !object.hasMaskedValues) return fieldAtOffset;
  const path = findExistingPathPrefix(object.value, fieldAtOffset.path, type);
  return path.length === fieldAtOffset.path.length ? fieldAtOffset : { path, ordinal: 0, partAtOffset: "value" };
}

/** Whether a later duplicate key overrides this occurrence. kubectl sends only the last occurrence. */
function isOverriddenByDuplicate(object: ManifestObject, { path, ordinal }: PathAtOffset, type: SchemaType): boolean {
  return findFieldLocations(object, path, type)[ordinal]?.effective === false;
}

/** The range to highlight during the hover: the key, or the value's first line. */
function findHoverRange(object: ManifestObject, type: SchemaType, hoveredField: PathAtOffset, text: string): Range {
  const fieldLocation = findFieldLocations(object, hoveredField.path, type).find(
    (location) => location.ordinal === hoveredField.ordinal,
  );
  if (fieldLocation === undefined) return { start: object.range.start, end: object.range.start };
  const { key, value } = fieldLocation;
  const firstLineBreak = text.slice(value.start, value.end).search(/[\r\n]/);
  if (key !== undefined && (hoveredField.partAtOffset === "key" || firstLineBreak >= 0)) return key;
  return firstLineBreak < 0 ? value : { start: value.start, end: value.start + firstLineBreak };
}

/** Selects the actions relevant to this hover. */
export function selectHoverActions(
  { live, applier, object }: Snapshot,
  hoverTarget: "object" | "field",
): readonly HoverAction[] {
  const objectActions: readonly HoverAction[] = "live" in live ? ["allFields"] : [];
  switch (live.state) {
    case "off":
      return live.connect === undefined ? [] : ["connect"];
    case "live":
    case "absent": {
      if (live.source.from !== "cluster") return objectActions;
      if (live.state === "live" && live.stale !== undefined) return [...objectActions, "refresh"];
      if (hoverTarget === "field") return objectActions;
      const isVerifiable = applier.decided && applier.with !== "replace" && !containsPlaceholder(object);
      return isVerifiable ? [...objectActions, "verify", "refresh"] : [...objectActions, "refresh"];
    }
    case "denied":
    case "signedOut":
    case "unreachable":
    case "slow":
    case "noSuchKind":
      return ["refresh"];
    default:
      return objectActions;
  }
}
