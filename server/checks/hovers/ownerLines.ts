/** Describes the owners of a field or object in Markdown, for hovers in manifests and saved live objects. */

import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isList, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { KindInfo, LiveObject, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName } from "../../../shared/ownership/owners/managers.ts";
import {
  describeMergeStrategy,
  findFieldOwners,
  isAtomicCollection,
  isEntryOfApplier,
} from "../../../shared/ownership/owners/owners.ts";
import type { RoleContext } from "../../../shared/ownership/owners/roles.ts";
import { describeRole } from "../../../shared/ownership/owners/roles.ts";
import { formatOwnerNames, formatShortFieldPath, formatShortValue } from "../../../shared/ownership/wording/words.ts";
import { typeAtPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import { formatAge, formatCount, formatList } from "../../../shared/util/text.ts";
import { escapeMarkdown, formatCode } from "../printers/markdown.ts";

/** A live object with the context needed to name its managers. */
export interface OwnerDescriptionContext
  extends Pick<Snapshot, "applier" | "names" | "now">,
    Pick<RoleContext, "ownershipChanges"> {
  readonly live: LiveObject;
  readonly kind: Pick<KindInfo, "type" | "schemaSource">;
}

/** Describes a field's owners, the most recent writer first. */
export function describeFieldOwners(subject: OwnerDescriptionContext, path: FieldPath): string[] {
  const { live, kind } = subject;
  if (live.managedFields.length === 0) return [describeMissingManagedFields(live)];
  const { applierEntries, otherOwners, atomicNote } = groupOwners(subject, path);
  const countsLine = atomicNote === "" ? describeFieldCountsByOwner(subject, path) : undefined;
  const listOwnerLines = listWholeListOwners(subject, path).map(
    (name) => `${name} owns the list, but none of its items`,
  );
  if (countsLine !== undefined) return [countsLine, ...listOwnerLines];
  if (listOwnerLines.length > 0 && isList(valueAtPath(live.object, path, kind.type))) return listOwnerLines;
  const [latestOwner, ...earlierOwners] = otherOwners;
  if (latestOwner === undefined)
    return applierEntries[0] === undefined
      ? ["No field manager owns it", ...listOwnerLines]
      : [describeApplierEntry(applierEntries[0], subject, atomicNote)];
  const coOwners = earlierOwners.map((entry) => formatOwnerName(subject, entry));
  if (applierEntries.length > 0) coOwners.unshift("this file");
  return [
    `Set by ${formatManagedFieldsEntry(latestOwner, subject, atomicNote, identifyOwner(subject, latestOwner))}`,
    ...(coOwners.length > 0 ? [`Also set by ${formatList(coOwners)}`] : []),
  ];
}

/** Describes the co-owners of a field whose live value matches the file; undefined if there are none. */
export function describeCoOwners(
  subject: OwnerDescriptionContext,
  path: FieldPath,
  value: Value,
): string[] | undefined {
  const { applier } = subject;
  const { otherOwners, atomicNote } = groupOwners(subject, path);
  if (!applier.decided || otherOwners.length === 0) return undefined;
  const names = formatList(otherOwners.map((entry) => formatOwnerName(subject, entry)));
  const warning = applier.with === "server-side" && applier.force !== true ? ": another value here will conflict" : "";
  const entryTexts = otherOwners
    .filter((owner) => !includesManagerName(subject, owner))
    .map((owner) => formatManagedFieldsEntry(owner, subject));
  return [
    `Also set by ${names} to the same value (${escapeMarkdown(formatShortValue(value, 40))})${warning}${atomicNote}`,
    ...entryTexts,
  ];
}

interface OwnerGroups {
  /** The managedFields entries of the tool that applies this file, under any of its field manager names. */
  readonly applierEntries: readonly ManagedFieldsEntry[];
  /** All other owners, most recent writer first. */
  readonly otherOwners: readonly ManagedFieldsEntry[];
  /**
   * A suffix such as " · atomic list, owned as a whole" if the field is atomic or inside an atomic value; otherwise
   * empty.
   */
  readonly atomicNote: string;
}

function groupOwners(subject: OwnerDescriptionContext, path: FieldPath): OwnerGroups {
  const { owners, ownedPath } = findFieldOwners(subject.live, path, subject.kind.type);
  const { live, kind } = subject;
  const ownedType = typeAtPath(kind.type, ownedPath);
  const ownedValue = valueAtPath(live.object, ownedPath, kind.type);
  const strategy = describeMergeStrategy(ownedType, ownedValue);
  // Without a schema every list looks atomic. So call a value atomic only if a managedFields entry also owns it as a
  // whole.
  const isAtomic = isAtomicCollection(ownedType, ownedValue) && owners.length > 0;
  return {
    applierEntries: owners.filter((entry) => isEntryOfApplier(subject, entry)),
    otherOwners: owners
      .filter((entry) => !isEntryOfApplier(subject, entry))
      .sort((a, b) => getWriteTime(b) - getWriteTime(a)),
    atomicNote: isAtomic
      ? ` · ${ownedPath.length < path.length ? `${formatCode(formatShortFieldPath(ownedPath))} is an ` : ""}${strategy}, owned as a whole`
      : "",
  };
}

function getWriteTime(entry: ManagedFieldsEntry): number {
  return Date.parse(entry.time ?? "") || 0;
}

/** Returns an owner's display name, such as 'this file', 'the autoscaler' or '"ops"'. */
function formatOwnerName(subject: OwnerDescriptionContext, entry: ManagedFieldsEntry): string {
  return escapeMarkdown(formatOwnerNames(subject, [entry]));
}

/** Names an owner and its field manager, but only once if the two are alike, as "kubectl edit" and `kubectl-edit`. */
function identifyOwner(subject: OwnerDescriptionContext, entry: ManagedFieldsEntry): string {
  if (includesManagerName(subject, entry)) return formatCode(entry.manager);
  const name = formatOwnerName(subject, entry);
  return name.replaceAll(" ", "-") === entry.manager ? name : `${name} as ${formatCode(entry.manager)}`;
}

/** Whether the display name already contains the field manager name. */
function includesManagerName({ names }: OwnerDescriptionContext, entry: ManagedFieldsEntry): boolean {
  return getManagerDisplayName(entry, names).includes(`"${entry.manager}"`);
}

/**
 * Formats an entry: "`kube-controller-manager` · scaled it · a controller · last write 3 hours ago". The time is per
 * entry, not per field.
 */
function formatManagedFieldsEntry(
  entry: ManagedFieldsEntry,
  subject: OwnerDescriptionContext,
  atomicNote = "",
  name = formatCode(entry.manager),
): string {
  const { live, now } = subject;
  const role = describeRole(subject, entry);
  const { apiVersion, time } = entry;
  const otherVersion =
    apiVersion === stringAt(live.object, "apiVersion") ? undefined : escapeMarkdown(`wrote it as ${apiVersion}`);
  const parts = [name, describeHowItWrote(entry), otherVersion, role].filter((part) => part !== undefined);
  const lastWriteText = time === undefined ? "" : ` · last write ${escapeMarkdown(formatAge(time, now))}`;
  return `${parts.join(" · ")}${lastWriteText}${atomicNote}`;
}

/**
 * Describes a server-side apply or a write to a subresource. Undefined for an ordinary update, which is what most
 * managers send.
 */
function describeHowItWrote({ operation, subresource }: ManagedFieldsEntry): string | undefined {
  if (subresource === "") return operation === "Apply" ? "applies server-side" : undefined;
  return subresource === "scale" ? "scaled it" : escapeMarkdown(`writes its ${subresource}`);
}

/** Formats the applier's own entry: "Set by this file · `team-cd`, last apply 43 days ago". */
function describeApplierEntry(entry: ManagedFieldsEntry, subject: OwnerDescriptionContext, atomicNote = ""): string {
  const { applier, now } = subject;
  const isFromApply =
    applier.decided &&
    entry.manager === applier.manager &&
    (entry.operation === "Apply" || applier.with !== "server-side");
  const lastWriteText =
    entry.time === undefined
      ? ""
      : `, last ${isFromApply ? "apply" : "write"} ${escapeMarkdown(formatAge(entry.time, now))}`;
  return `Set by this file · ${formatCode(entry.manager)}${lastWriteText}${atomicNote}`;
}

/**
 * Counts fields per owner: "Set by this file (22 fields) and the autoscaler (1)". The count for a whole object excludes
 * status, which no file sets.
 */
export function describeFieldCountsByOwner(subject: OwnerDescriptionContext, path: FieldPath): string | undefined {
  const fieldCountsByOwner = new Map<string, number>();
  for (const { entry, fields } of findFieldOwners(subject.live, path, subject.kind.type).descendantOwners) {
    if (path.length === 0 && entry.subresource === "status") continue;
    const name = formatOwnerName(subject, entry);
    fieldCountsByOwner.set(name, (fieldCountsByOwner.get(name) ?? 0) + fields);
  }
  const countTexts = [...fieldCountsByOwner].map(
    ([name, fields], index) => `${name} (${index === 0 ? formatCount(fields, "field") : fields})`,
  );
  return countTexts.length === 0 ? undefined : `Set by ${formatList(countTexts, 5)}`;
}

/** Describes a live object that has no usable managedFields. */
export function describeMissingManagedFields({ problems }: LiveObject): string {
  return problems.length === 0
    ? "The live object has no managedFields yet"
    : `The live object's managedFields are invalid: ${escapeMarkdown(formatList(problems))}`;
}

/**
 * Lists the managers that own a list itself but none of its items, although the list is merged item by item. This
 * happens if the list was atomic or empty when the manager wrote it.
 */
function listWholeListOwners(
  { live, kind: { type, schemaSource } }: OwnerDescriptionContext,
  path: FieldPath,
): string[] {
  if (schemaSource === "deduced") return [];
  for (let length = 1; length <= path.length; length++) {
    const listPath = path.slice(0, length);
    const value = valueAtPath(live.object, listPath, type);
    if (!isList(value) || value.length === 0) continue;
    const listType = typeAtPath(type, listPath);
    if (describeMergeStrategy(listType, value) === undefined || isAtomicCollection(listType, value)) return [];
    const { owners, descendantOwners } = findFieldOwners(live, listPath, type);
    const listOnlyOwners = owners.filter((entry) => !descendantOwners.some((owner) => owner.entry === entry));
    if (listOnlyOwners.length > 0) return listOnlyOwners.map((entry) => formatCode(entry.manager));
  }
  return [];
}
