/**
 * Builds hovers. On a field: its owners and the effect of omitting it. On an object's kind or name: the effect of the apply.
 * Finding messages that the editor already shows are not repeated.
 * Invariant: never waits; it uses what the snapshot has and states what is missing.
 */
import { equalValues } from "../../shared/fieldpath/compare.ts";
import { equalPaths, type FieldPath, fieldPath, isAtOrBelow } from "../../shared/fieldpath/pathElement.ts";
import { has } from "../../shared/fieldpath/set.ts";
import { isList, isMap, type Value } from "../../shared/fieldpath/value.ts";
import { locate, type PathAtOffset, pathAt, usesAt } from "../../shared/manifest/locate.ts";
import type { ManifestObject, Range } from "../../shared/manifest/model.ts";
import { holdsPlaceholder } from "../../shared/manifest/placeholders.ts";
import { describeChange } from "../../shared/ownership/changeText.ts";
import { compareWithDefault } from "../../shared/ownership/defaults.ts";
import { staysWithout } from "../../shared/ownership/droppedFields.ts";
import { composeMessage, type Finding } from "../../shared/ownership/finding.ts";
import { findIgnoredField } from "../../shared/ownership/ignoredFields.ts";
import { describeMergeStrategy, findAtomicAncestor, findOwners } from "../../shared/ownership/owners.ts";
import { findContestedField, predict } from "../../shared/ownership/predict.ts";
import type { LiveObject, Snapshot } from "../../shared/ownership/snapshot.ts";
import {
  capitalize,
  describeReadTime,
  formatAge,
  formatList,
  ignoredStatus,
  nameLiveSource,
  shortenPath,
  shortenValue,
} from "../../shared/ownership/words.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import { existingPart, typeAtPath, valueAtPath } from "../../shared/typed/atPath.ts";
import { escapeMarkdown, formatCode } from "./markdown.ts";
import { describeObjectStatus } from "./objectStatus.ts";
import {
  describeCoOwners,
  describeFieldCounts,
  describeFieldOwners,
  describeMissingManagedFields,
  type ManagedObject,
} from "./ownerLines.ts";

export interface Hover {
  readonly actions: readonly HoverAction[];
  readonly range: Range;
  readonly markdown: string;
  /** The findings about the hovered field. Their ranges may cover another part of it. */
  readonly findings: readonly Finding[];
}

/** What a user may want to do from a hover, besides the fixes of its findings. */
export type HoverAction = "allFields" | "verify" | "refresh" | "connect";

/** The time of the request, passed separately because snapshots stay cached as time passes. */
export interface RequestTime {
  readonly now: number;
  /** When the live object was last known to be current. */
  readonly readAt?: number | undefined;
}

/** The maximum number of hover lines, excluding the line of links. */
const maxLines = 3;

/** Returns the hover at a document offset; undefined if there is no field. `findings`: the object's findings. */
export function buildHover(
  snapshot: Snapshot,
  offset: number,
  findings: readonly Finding[] = [],
  moment: RequestTime = snapshot,
): Hover | undefined {
  const { document, object, kind } = snapshot;
  if (document.kind !== "objects") return undefined;
  const found = findFieldAt(object, offset, kind.type);
  if (found === undefined) return undefined;
  const { path } = found;
  const at = findAtomicAncestor(kind.type, path) ?? path;
  const about = findings.filter((finding) => equalPaths(finding.path, path) || equalPaths(finding.path, at));
  const isAbove = about.some(({ range }) => range.start <= offset && offset <= range.end);
  const uses = usesAt(object, offset, path, kind.type).map((use) => formatCode(shortenPath(use)));
  const lines = [
    // The editor shows a diagnostic only on the key, so repeat it when the value is hovered.
    ...(isAbove ? [] : about.slice(0, 1).map(({ message }) => escapeMarkdown(message))),
    ...buildHoverLines(snapshot, found, about, moment),
  ].slice(0, uses.length > 0 ? maxLines - 1 : maxLines);
  if (uses.length > 0) lines.push(`The same text is used for ${formatList(uses)}`);
  const actions = selectHoverActions(snapshot, identifiesObject(path) ? "object" : "field");
  return { range: findHoverRange(object, kind.type, found, document.text), markdown: lines.join("  \n"), actions, findings: about };
}

function buildHoverLines(snapshot: Snapshot, found: PathAtOffset, findings: readonly Finding[], moment: RequestTime): readonly string[] {
  if (identifiesObject(found.path)) return describeObject(snapshot, findings, moment);
  if (!isLost(snapshot.object, found, snapshot.kind.type)) return describeField(snapshot, found.path, findings, moment);
  return findings.length > 0 ? [] : ["Not sent: the same key appears again below"];
}

/** Returns the hover in a saved live object, based on its own managedFields. */
export function buildLiveObjectHover(
  snapshot: Pick<Snapshot, "document" | "object" | "kind" | "now" | "names">,
  live: LiveObject,
  offset: number,
): Hover | undefined {
  const { document, object, kind } = snapshot;
  const found = findFieldAt(object, offset, kind.type);
  if (document.kind !== "objects" || found === undefined) return undefined;
  const recorded: ManagedObject = { ...snapshot, live, applier: { decided: false, ask: false, candidates: [], evidence: "" } };
  const lines = identifiesObject(found.path)
    ? [describeFieldCounts(recorded, []) ?? describeMissingManagedFields(live)]
    : describeFieldOwners(recorded, found.path);
  return { range: findHoverRange(object, kind.type, found, document.text), markdown: lines.join("  \n"), actions: [], findings: [] };
}

/** Identity fields have no owner, so their hover describes the whole object. */
function identifiesObject(path: FieldPath): boolean {
  const names = [fieldPath("apiVersion"), fieldPath("kind"), fieldPath("metadata", "name"), fieldPath("metadata", "namespace")];
  return path.length === 0 || names.some((name) => isAtOrBelow(path, name));
}

/** Returns the field at an offset. Keys below a masked value, or misplaced in a Secret, may themselves be secret values. */
function findFieldAt(object: ManifestObject, offset: number, type: SchemaType): PathAtOffset | undefined {
  const found = pathAt(object, offset, type);
  if (found === undefined || !object.hidesValues) return found;
  const path = existingPart(object.value, found.path, type);
  return path.length === found.path.length ? found : { path, ordinal: 0, part: "value" };
}

/** Whether a later duplicate key overrides this one, since kubectl sends only the last. */
function isLost(object: ManifestObject, { path, ordinal }: PathAtOffset, type: SchemaType): boolean {
  return locate(object, path, type)[ordinal]?.effective === false;
}

/** The range to highlight during the hover: the key, or the value's first line. */
function findHoverRange(object: ManifestObject, type: SchemaType, at: PathAtOffset, text: string): Range {
  const fieldLocation = locate(object, at.path, type).find((location) => location.ordinal === at.ordinal);
  if (fieldLocation === undefined) return { start: object.range.start, end: object.range.start };
  const { key, value } = fieldLocation;
  const end = text.slice(value.start, value.end).search(/[\r\n]/);
  if (key !== undefined && (at.part === "key" || end >= 0)) return key;
  return end < 0 ? value : { start: value.start, end: value.start + end };
}

/** Describes the whole object: the apply's effect, field counts per owner, and where and when it was read. */
function describeObject(snapshot: Snapshot, findings: readonly Finding[], { now, readAt }: RequestTime): string[] {
  const { live, namespaceProblem } = snapshot;
  const { sentence, state, reason, appliedBy } = describeObjectStatus(snapshot);
  const as = appliedBy === undefined ? [] : [`applied ${appliedBy}`];
  const verdict = findings.length > 0 || sentence === undefined ? [] : [sentence];
  if (state === "notChecked" && reason !== undefined) verdict.push(reason);
  if (live.state === "absent" && namespaceProblem === undefined) {
    return [...verdict.slice(0, 1), [describeMissingLiveObject(snapshot), ...as].join(" · ")].map(escapeMarkdown);
  }
  if (live.state !== "live") return [escapeMarkdown(describeMissingLiveObject(snapshot))];
  const verdictLine =
    live.stale === undefined
      ? escapeMarkdown(capitalize([...verdict, ...listUncheckedAspects(snapshot)].join(" · ")))
      : describeStaleObject(snapshot).join("");
  const where = `Compared with ${nameLiveSource(live.source)}`;
  return [
    ...(verdictLine === "" ? [] : [verdictLine]),
    describeFieldCounts({ ...snapshot, live: live.live }, []) ?? describeMissingManagedFields(live.live),
    escapeMarkdown(
      [live.stale === undefined ? `${where}, ${describeReadTime({ ...live, readAt: readAt ?? live.readAt }, now)}` : where, ...as].join(
        " · ",
      ),
    ),
  ];
}

/** Lists the aspects that are not checked. */
function listUncheckedAspects(snapshot: Snapshot): string[] {
  const { applier, kind, object } = snapshot;
  const sendsMore = applier.decided && applier.with === "server-side" && applier.partial === true;
  return [
    ...(kind.schemaSource === "deduced" ? [`lists not checked: no schema found for ${object.kind}`] : []),
    ...(sendsMore ? [`removals are not checked: "${applier.manager}" sends more than this file`] : []),
  ];
}

/** Describes the apply's effect on a field and its owners. With a finding, gives owner details and the effect of omitting the field. */
function describeField(snapshot: Snapshot, path: FieldPath, findings: readonly Finding[], { now }: RequestTime): string[] {
  const { kind, live } = snapshot;
  if (live.state !== "live") return [escapeMarkdown(describeMissingLiveObject(snapshot))];
  const isReported = findings.length > 0;
  const effect = isReported ? [] : describeApplyEffect(snapshot, live.live, path);
  const current = valueAtPath(live.live.object, findAtomicAncestor(kind.type, path) ?? path, kind.type);
  if (current === undefined) return [...describeStaleObject(snapshot), ...effect];
  const recorded: ManagedObject = { ...snapshot, live: live.live, now };
  if (!isReported && effect.length === 0) {
    if (isDefault(snapshot, path)) return [...describeStaleObject(snapshot), "Kubernetes default: nobody has set it"];
    const shared = isWhole(kind.type, path, current) ? describeCoOwners(recorded, path, current) : undefined;
    return [...describeStaleObject(snapshot), ...(shared ?? describeFieldOwners(recorded, path))];
  }
  const [first = "", ...more] = describeFieldOwners(recorded, path, isReported);
  const isSaid = findings.some(({ removalResult }) => removalResult !== undefined);
  const ignored = findIgnoredField(snapshot, path);
  const ignoredNote = isReported && ignored?.isApplied ? [escapeMarkdown(ignored.because)] : [];
  return [
    ...describeStaleObject(snapshot),
    ...effect,
    first,
    ...ignoredNote,
    ...(isSaid ? [] : describeRemovalEffect(snapshot, path, current)),
    ...more,
  ];
}

function isDefault(snapshot: Snapshot, path: FieldPath): boolean {
  const { live, kind } = snapshot;
  if (live.state !== "live" || compareWithDefault(snapshot, path) !== "default") return false;
  const { owners, below } = findOwners(live.live, path, kind.type);
  return owners.length + below.length === 0;
}

/**
 * Describes what happens to another manager's value if the file omits the field. Skipped for lists and maps, whose content a new
 * cluster would lack, and for forced applies, which keep taking the field back.
 */
function describeRemovalEffect(snapshot: Snapshot, path: FieldPath, live: Value): string[] {
  const contested = isList(live) || isMap(live) ? undefined : findContestedField(snapshot, path);
  if (contested === undefined || contested.taken || !staysWithout(snapshot, contested.conflict)) return [];
  return [`Remove it from the file and it stays ${escapeMarkdown(shortenValue(live, 40))}`];
}

/** Describes the apply's effect on the field; empty if it is unchanged. */
function describeApplyEffect(snapshot: Snapshot, live: LiveObject, path: FieldPath): string[] {
  const { object, kind, applier } = snapshot;
  if (isReset(snapshot, path)) {
    return [
      path[0]?.kind === "field" && path[0].name === "status"
        ? composeMessage(ignoredStatus)
        : "Apply leaves it as it is, whatever the file says",
    ];
  }
  if (!applier.decided && applier.isExempt) return [escapeMarkdown(`Apply won't change it: ${applier.evidence}`)];
  const current = valueAtPath(live.object, path, kind.type);
  const sent = valueAtPath(object.value, path, kind.type);
  const ignored = findIgnoredField(snapshot, path);
  if (ignored !== undefined && !ignored.isApplied) return [escapeMarkdown(`Apply won't change it: ${ignored.because}`)];
  if (current === undefined) return [describeNewItem(snapshot, live, path) ?? "Not in the cluster yet"];
  if (sent === undefined || equalValues(current, sent) || !isWhole(kind.type, path, sent)) return [];
  const { verdict, result } = predict(snapshot);
  const after = valueAtPath(result?.object, path, kind.type);
  if (after !== undefined && equalValues(after, current)) return ["Apply won't change it"];
  const change = describeChange(snapshot, { path, live: current, sent });
  return [escapeMarkdown(verdict === "changes" ? `Apply will change it: ${change}` : capitalize(change))];
}

/** For a field in a new list item, explains which keys distinguish the item from the live ones. */
function describeNewItem({ object, kind }: Snapshot, live: LiveObject, path: FieldPath): string | undefined {
  const list = existingPart(live.object, path, kind.type);
  const element = path[list.length];
  if (element?.kind !== "key") return undefined;
  const item = valueAtPath(object.value, [...list, element], kind.type);
  const keys = element.keys.map(({ name, value }) =>
    isMap(item) && !item.has(name) ? `${formatCode(name)} (${escapeMarkdown(String(value))} by default)` : formatCode(name),
  );
  return `Not in the cluster yet: no item there has this ${formatList(keys)}`;
}

/** Whether the server ignores this field in an apply. */
function isReset({ kind }: Snapshot, path: FieldPath): boolean {
  return kind.schemaSource !== "deduced" && path.some((_, i) => has(kind.resetFields, path.slice(0, i + 1)));
}

/** Whether a field is owned as a unit: a scalar, or an atomic list or map. */
function isWhole(type: SchemaType, path: FieldPath, value: Value): boolean {
  return !(isList(value) || isMap(value)) || describeMergeStrategy(typeAtPath(type, path), value)?.startsWith("atomic") === true;
}

/** Why there is no live object to compare with, and what to do about it. */
function describeMissingLiveObject({ live, namespaceProblem }: Snapshot): string {
  switch (live.state) {
    case "live":
      return "";
    case "absent":
      if (namespaceProblem === "missing") return `Apply will fail: there is no such namespace yet (${nameLiveSource(live.source)})`;
      if (namespaceProblem === "terminating") return `Apply will fail: the namespace is being deleted (${nameLiveSource(live.source)})`;
      return `Not in ${nameLiveSource(live.source)} yet`;
    case "ownersUnknown":
      return `Not checked: ${nameLiveSource(live.source)} has no managedFields. Save it again with --show-managed-fields`;
    case "pending":
      return "Reading the live object";
    case "untrusted":
    case "off":
      return `Not checked: ${live.message}`;
    default:
      return `Not checked with ${nameLiveSource(live.source)}: ${live.message}`;
  }
}

/** Warns that the live object could not be refreshed, so that stale data never looks current. */
function describeStaleObject({ live, now }: Snapshot): string[] {
  if (live.state !== "live" || live.stale === undefined) return [];
  return [escapeMarkdown(`Possibly outdated, last read ${formatAge(live.readAt, now)}: ${live.stale.message}`)];
}

/** Selects the actions relevant to this hover. */
export function selectHoverActions({ live, applier, object }: Snapshot, of: "object" | "field"): readonly HoverAction[] {
  const objectActions: readonly HoverAction[] = "live" in live ? ["allFields"] : [];
  switch (live.state) {
    case "off":
      return live.connect === undefined ? [] : ["connect"];
    case "live":
    case "absent": {
      if (live.source.from !== "cluster") return objectActions;
      if (live.state === "live" && live.stale !== undefined) return [...objectActions, "refresh"];
      if (of === "field") return objectActions;
      const isVerifiable = applier.decided && applier.with === "server-side" && !holdsPlaceholder(object);
      return [...objectActions, ...(isVerifiable ? (["verify"] as const) : []), "refresh"];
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
