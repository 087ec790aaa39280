/**
 * Hovers: who set a field, what happens if the file leaves it out, and who else set it; over the object's kind or name, what an apply does to
 * the whole object. The editor prints the messages of findings above, so nothing here repeats them.
 * Invariant: answers at once with what the snapshot knows, and says what is missing.
 */
import { equalValues } from "../../shared/fieldpath/compare.ts";
import { equalPaths, type FieldPath, fieldPath, isAtOrBelow } from "../../shared/fieldpath/pathElement.ts";
import { has } from "../../shared/fieldpath/set.ts";
import { isList, isMap, type Value } from "../../shared/fieldpath/value.ts";
import { locate, type PathAtOffset, pathAt, usesAt } from "../../shared/manifest/locate.ts";
import type { ManifestObject, Range } from "../../shared/manifest/model.ts";
import { holdsPlaceholder } from "../../shared/manifest/placeholders.ts";
import { changeText } from "../../shared/ownership/changeText.ts";
import { comparedWithDefault } from "../../shared/ownership/defaults.ts";
import { staysWithout } from "../../shared/ownership/droppedFields.ts";
import { composeMessage, type Finding } from "../../shared/ownership/finding.ts";
import { ignoredAt } from "../../shared/ownership/ignoredFields.ts";
import { atomicAncestor, mergeKind, ownersAt } from "../../shared/ownership/owners.ts";
import { contestedAt, predict } from "../../shared/ownership/predict.ts";
import type { LiveObject, Snapshot } from "../../shared/ownership/snapshot.ts";
import { age, capitalised, ignoredStatus, listed, readText, shortPath, shortValue, sourceName } from "../../shared/ownership/words.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import { existingPart, typeAtPath, valueAtPath } from "../../shared/typed/atPath.ts";
import { code, escaped } from "./markdown.ts";
import { objectStatus } from "./objectStatus.ts";
import { countsText, type Recorded, setByLines, sharedLines, unrecorded } from "./ownerLines.ts";

export interface Hover {
  readonly actions: readonly HoverAction[];
  readonly range: Range;
  readonly markdown: string;
  /** Those of the given findings that are about what is hovered; they may be marked at another word of it. */
  readonly findings: readonly Finding[];
}

/** What a user may want to do from a hover, besides the fixes of its findings. */
export type HoverAction = "allFields" | "verify" | "refresh" | "connect";

/** When somebody asks: a snapshot is kept for as long as nothing changes but the time. */
export interface Moment {
  readonly now: number;
  /** When the live object was last known to be the newest. */
  readonly readAt?: number | undefined;
}

/** A line of links follows them. */
const maxLines = 3;

/** The hover at an offset of the document, undefined where no field stands. `findings`: those of the object. */
export function hover(snapshot: Snapshot, offset: number, findings: readonly Finding[] = [], moment: Moment = snapshot): Hover | undefined {
  const { document, object, kind } = snapshot;
  if (document.kind !== "objects") return undefined;
  const found = fieldAt(object, offset, kind.type);
  if (found === undefined) return undefined;
  const { path } = found;
  const at = atomicAncestor(kind.type, path) ?? path;
  const about = findings.filter((finding) => equalPaths(finding.path, path) || equalPaths(finding.path, at));
  const isAbove = about.some(({ range }) => range.start <= offset && offset <= range.end);
  const uses = usesAt(object, offset, path, kind.type).map((use) => code(shortPath(use)));
  const lines = [
    // The editor shows a message only where the squiggle is, which is the key: whoever points at the value wants to know too.
    ...(isAbove ? [] : about.slice(0, 1).map(({ message }) => escaped(message))),
    ...linesFor(snapshot, found, about, moment),
  ].slice(0, uses.length > 0 ? maxLines - 1 : maxLines);
  if (uses.length > 0) lines.push(`The same text is used for ${listed(uses)}`);
  const actions = hoverActions(snapshot, identifiesObject(path) ? "object" : "field");
  return { range: rangeAt(object, kind.type, found, document.text), markdown: lines.join("  \n"), actions, findings: about };
}

function linesFor(snapshot: Snapshot, found: PathAtOffset, findings: readonly Finding[], moment: Moment): readonly string[] {
  if (identifiesObject(found.path)) return objectLines(snapshot, findings, moment);
  if (!isLost(snapshot.object, found, snapshot.kind.type)) return fieldLines(snapshot, found.path, findings, moment);
  return findings.length > 0 ? [] : ["Not sent: the same key appears again below"];
}

/** The hover of a saved live object: its own record. */
export function hoverLive(
  snapshot: Pick<Snapshot, "document" | "object" | "kind" | "now" | "names">,
  live: LiveObject,
  offset: number,
): Hover | undefined {
  const { document, object, kind } = snapshot;
  const found = fieldAt(object, offset, kind.type);
  if (document.kind !== "objects" || found === undefined) return undefined;
  const recorded: Recorded = { ...snapshot, live, applier: { decided: false, ask: false, candidates: [], evidence: "" } };
  const lines = identifiesObject(found.path) ? [countsText(recorded, []) ?? unrecorded(live)] : setByLines(recorded, found.path);
  return { range: rangeAt(object, kind.type, found, document.text), markdown: lines.join("  \n"), actions: [], findings: [] };
}

/** What identifies the object is not recorded as anybody's: a hover there tells of the whole object. */
function identifiesObject(path: FieldPath): boolean {
  const names = [fieldPath("apiVersion"), fieldPath("kind"), fieldPath("metadata", "name"), fieldPath("metadata", "namespace")];
  return path.length === 0 || names.some((name) => isAtOrBelow(path, name));
}

/** The field at an offset. What stands below a hidden value, or where a key of a Secret cannot be, may be a value itself. */
function fieldAt(object: ManifestObject, offset: number, type: SchemaType): PathAtOffset | undefined {
  const found = pathAt(object, offset, type);
  if (found === undefined || !object.hidesValues) return found;
  const path = existingPart(object.value, found.path, type);
  return path.length === found.path.length ? found : { path, ordinal: 0, part: "value" };
}

/** Whether the key is written again below: kubectl sends only the last one. */
function isLost(object: ManifestObject, { path, ordinal }: PathAtOffset, type: SchemaType): boolean {
  return locate(object, path, type)[ordinal]?.effective === false;
}

/** What the editor marks while the hover shows: the key, or a value, of which only the first line. */
function rangeAt(object: ManifestObject, type: SchemaType, at: PathAtOffset, text: string): Range {
  const place = locate(object, at.path, type).find((location) => location.ordinal === at.ordinal);
  if (place === undefined) return { start: object.range.start, end: object.range.start };
  const { key, value } = place;
  const end = text.slice(value.start, value.end).search(/[\r\n]/);
  if (key !== undefined && (at.part === "key" || end >= 0)) return key;
  return end < 0 ? value : { start: value.start, end: value.start + end };
}

/** Of the whole object: what an apply does to it, who set how much of it, where it was read and when. */
function objectLines(snapshot: Snapshot, findings: readonly Finding[], { now, readAt }: Moment): string[] {
  const { live, namespaceTrouble } = snapshot;
  const { sentence, state, reason, appliedBy } = objectStatus(snapshot);
  const as = appliedBy === undefined ? [] : [`applied ${appliedBy}`];
  const verdict = findings.length > 0 || sentence === undefined ? [] : [sentence];
  if (state === "notChecked" && reason !== undefined) verdict.push(reason);
  if (live.state === "absent" && namespaceTrouble === undefined) {
    return [...verdict.slice(0, 1), [nothingToCompare(snapshot), ...as].join(" · ")].map(escaped);
  }
  if (live.state !== "live") return [escaped(nothingToCompare(snapshot))];
  const told =
    live.stale === undefined ? escaped(capitalised([...verdict, ...notChecked(snapshot)].join(" · "))) : staleLine(snapshot).join("");
  const where = `Compared with ${sourceName(live.source)}`;
  return [
    ...(told === "" ? [] : [told]),
    countsText({ ...snapshot, live: live.live }, []) ?? unrecorded(live.live),
    escaped(
      [live.stale === undefined ? `${where}, ${readText({ ...live, readAt: readAt ?? live.readAt }, now)}` : where, ...as].join(" · "),
    ),
  ];
}

/** What no finding can be about. */
function notChecked(snapshot: Snapshot): string[] {
  const { applier, kind, object } = snapshot;
  const sendsMore = applier.decided && applier.with === "server-side" && applier.partial === true;
  return [
    ...(kind.schemaSource === "deduced" ? [`lists not checked: no schema found for ${object.kind}`] : []),
    ...(sendsMore ? [`removals are not checked: "${applier.manager}" sends more than this file`] : []),
  ];
}

/** What an apply does to the field and who set it; of what a finding speaks of, who exactly, and what happens if the file leaves it out. */
function fieldLines(snapshot: Snapshot, path: FieldPath, findings: readonly Finding[], { now }: Moment): string[] {
  const { kind, live } = snapshot;
  if (live.state !== "live") return [escaped(nothingToCompare(snapshot))];
  const isTold = findings.length > 0;
  const effect = isTold ? [] : effectLine(snapshot, live.live, path);
  const current = valueAtPath(live.live.object, atomicAncestor(kind.type, path) ?? path, kind.type);
  if (current === undefined) return [...staleLine(snapshot), ...effect];
  const recorded: Recorded = { ...snapshot, live: live.live, now };
  if (!isTold && effect.length === 0) {
    if (isDefault(snapshot, path)) return [...staleLine(snapshot), "Kubernetes default: nobody has set it"];
    const shared = isWhole(kind.type, path, current) ? sharedLines(recorded, path, current) : undefined;
    return [...staleLine(snapshot), ...(shared ?? setByLines(recorded, path))];
  }
  const [first = "", ...more] = setByLines(recorded, path, isTold);
  const isSaid = findings.some(({ removalResult }) => removalResult !== undefined);
  const ignored = ignoredAt(snapshot, path);
  const inVain = isTold && ignored?.isApplied ? [escaped(ignored.because)] : [];
  return [...staleLine(snapshot), ...effect, first, ...inVain, ...(isSaid ? [] : withoutLine(snapshot, path, current)), ...more];
}

function isDefault(snapshot: Snapshot, path: FieldPath): boolean {
  const { live, kind } = snapshot;
  if (live.state !== "live" || comparedWithDefault(snapshot, path) !== "default") return false;
  const { owners, below } = ownersAt(live.live, path, kind.type);
  return owners.length + below.length === 0;
}

/**
 * What becomes of the value that others set once the file leaves the field out. Not of lists and maps: a new cluster would lack what they hold. Nor
 * where each apply takes the field by force: the live value is not theirs for long.
 */
function withoutLine(snapshot: Snapshot, path: FieldPath, live: Value): string[] {
  const contested = isList(live) || isMap(live) ? undefined : contestedAt(snapshot, path);
  if (contested === undefined || contested.taken || !staysWithout(snapshot, contested.conflict)) return [];
  return [`Remove it from the file and it stays ${escaped(shortValue(live, 40))}`];
}

/** What an apply does to the field; nothing where it leaves it as it is. */
function effectLine(snapshot: Snapshot, live: LiveObject, path: FieldPath): string[] {
  const { object, kind, applier } = snapshot;
  if (isReset(snapshot, path)) {
    return [
      path[0]?.kind === "field" && path[0].name === "status"
        ? composeMessage(ignoredStatus)
        : "Apply leaves it as it is, whatever the file says",
    ];
  }
  if (!applier.decided && applier.isExempt) return [escaped(`Apply won't change it: ${applier.evidence}`)];
  const current = valueAtPath(live.object, path, kind.type);
  const sent = valueAtPath(object.value, path, kind.type);
  const ignored = ignoredAt(snapshot, path);
  if (ignored !== undefined && !ignored.isApplied) return [escaped(`Apply won't change it: ${ignored.because}`)];
  if (current === undefined) return [newItemText(snapshot, live, path) ?? "Not in the cluster yet"];
  if (sent === undefined || equalValues(current, sent) || !isWhole(kind.type, path, sent)) return [];
  const { verdict, result } = predict(snapshot);
  const after = valueAtPath(result?.object, path, kind.type);
  if (after !== undefined && equalValues(after, current)) return ["Apply won't change it"];
  const change = changeText(snapshot, { path, live: current, sent });
  return [escaped(verdict === "changes" ? `Apply will change it: ${change}` : capitalised(change))];
}

/** Of what stands in an item that the live list lacks: by which keys that is another item than those that are there. */
function newItemText({ object, kind }: Snapshot, live: LiveObject, path: FieldPath): string | undefined {
  const list = existingPart(live.object, path, kind.type);
  const element = path[list.length];
  if (element?.kind !== "key") return undefined;
  const item = valueAtPath(object.value, [...list, element], kind.type);
  const keys = element.keys.map(({ name, value }) =>
    isMap(item) && !item.has(name) ? `${code(name)} (${escaped(String(value))} by default)` : code(name),
  );
  return `Not in the cluster yet: no item there has this ${listed(keys)}`;
}

/** What an apply leaves as it is, whatever the file says. */
function isReset({ kind }: Snapshot, path: FieldPath): boolean {
  return kind.schemaSource !== "deduced" && path.some((_, i) => has(kind.resetFields, path.slice(0, i + 1)));
}

/** A field that is set as one: a scalar, or an atomic list or map. */
function isWhole(type: SchemaType, path: FieldPath, value: Value): boolean {
  return !(isList(value) || isMap(value)) || mergeKind(typeAtPath(type, path), value)?.startsWith("atomic") === true;
}

/** Why there is no live object to compare with, and what to do about it. */
function nothingToCompare({ live, namespaceTrouble }: Snapshot): string {
  switch (live.state) {
    case "live":
      return "";
    case "absent":
      if (namespaceTrouble === "missing") return `Apply will fail: there is no such namespace yet (${sourceName(live.source)})`;
      if (namespaceTrouble === "terminating") return `Apply will fail: the namespace is being deleted (${sourceName(live.source)})`;
      return `Not in ${sourceName(live.source)} yet`;
    case "ownersUnknown":
      return `Not checked: ${sourceName(live.source)} does not say who set what. Save it again with --show-managed-fields`;
    case "pending":
      return "Reading the live object";
    case "untrusted":
    case "off":
      return `Not checked: ${live.message}`;
    default:
      return `Not checked with ${sourceName(live.source)}: ${live.message}`;
  }
}

/** What was read before, and cannot be read now, is never shown as fresh. */
function staleLine({ live, now }: Snapshot): string[] {
  if (live.state !== "live" || live.stale === undefined) return [];
  return [escaped(`Possibly outdated, last read ${age(live.readAt, now)}: ${live.stale.message}`)];
}

/** Only what applies to what the hover shows. */
export function hoverActions({ live, applier, object }: Snapshot, of: "object" | "field"): readonly HoverAction[] {
  const whole: readonly HoverAction[] = "live" in live ? ["allFields"] : [];
  switch (live.state) {
    case "off":
      return live.connect === undefined ? [] : ["connect"];
    case "live":
    case "absent": {
      if (live.source.from !== "cluster") return whole;
      if (live.state === "live" && live.stale !== undefined) return [...whole, "refresh"];
      if (of === "field") return whole;
      const isVerifiable = applier.decided && applier.with === "server-side" && !holdsPlaceholder(object);
      return [...whole, ...(isVerifiable ? (["verify"] as const) : []), "refresh"];
    }
    case "denied":
    case "signedOut":
    case "unreachable":
    case "slow":
    case "noSuchKind":
      return ["refresh"];
    default:
      return whole;
  }
}
