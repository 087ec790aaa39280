/** Describes the owners of a field or object in Markdown, for hovers in manifests and saved live objects. */

import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isList } from "../../../shared/fieldpath/value.ts";
import type { ValueOrigin } from "../../../shared/ownership/model/origin.ts";
import type { LiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName } from "../../../shared/ownership/owners/managers.ts";
import { findFieldDeployment } from "../../../shared/ownership/owners/origin/fieldDeployment.ts";
import { findValueOrigin, includesEntry } from "../../../shared/ownership/owners/origin/findOrigin.ts";
import {
  describeMergeStrategy,
  findFieldOwners,
  isAtomicCollection,
  isEntryOfApplier,
} from "../../../shared/ownership/owners/owners.ts";
import { isScaleToZero } from "../../../shared/ownership/prediction/fields/rowFields.ts";
import { describeFieldOutcome } from "../../../shared/ownership/wording/fieldOutcome.ts";
import { describeLastRun } from "../../../shared/ownership/wording/lastRunText.ts";
import { scaleToZeroExplanation } from "../../../shared/ownership/wording/originText.ts";
import { formatOwnerNames, formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import { typeAtPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import { formatCount, formatList } from "../../../shared/util/text.ts";
import { escapeMarkdown, formatBold, formatCode } from "../printers/markdown.ts";
import {
  describeLastWrite,
  describeOriginSource,
  describeRunOfSender,
  describeSourceOfSetter,
  describeWhatFollows,
  formatEntry,
  formatPlace,
  getSetterName,
  joinParts,
  joinSentences,
  type OwnerDescriptionContext,
} from "./originLines.ts";

/** A field whose hover says where its value comes from. */
export interface TracedField {
  readonly origin: ValueOrigin;
  readonly path: FieldPath;
}

/** The lines about a field's owners, in Markdown. */
export interface OwnerLines {
  readonly fact: string;
  /** What becomes of a change. The hover shows it unless it has something to say about this file's apply. */
  readonly follows?: string | undefined;
  /** The exact entry with its place, and further owners. */
  readonly details: readonly string[];
  /** Set if `follows` is about this origin. */
  readonly traced?: TracedField | undefined;
  /** Set if the records of the object's deployer would add its last run, although no origin is traced. */
  readonly mayNameRun?: boolean | undefined;
}

/** A hover's lines in Markdown, and what a lookup could add to them. */
export interface HoverLines extends Pick<OwnerLines, "traced" | "mayNameRun"> {
  readonly lines: readonly string[];
  /** Set if the workload's rollouts may tell what the field was before. */
  readonly mayNameChange?: boolean | undefined;
}

/** Describes a field's owners, the most recent writer first. `ownFact` replaces "Set by this file". */
export function describeFieldOwners(subject: OwnerDescriptionContext, path: FieldPath, ownFact?: string): OwnerLines {
  const { live, kind } = subject;
  if (live.managedFields.length === 0) return { fact: formatBold(describeMissingManagedFields(live)), details: [] };
  const { applierEntries, otherOwners, atomicNote } = groupOwners(subject, path);
  const countsLine = atomicNote === undefined ? describeFieldCountsByOwner(subject, path) : undefined;
  const listOwnerLines = listWholeListOwners(subject, path).map(
    (name) => `${name} owns the list, but none of its items`,
  );
  if (countsLine !== undefined) {
    const lines = describeOwnersBelow(subject, path, countsLine);
    return { ...lines, details: [...lines.details, ...listOwnerLines] };
  }
  const [listOwnerLine, ...moreListOwnerLines] = listOwnerLines;
  if (listOwnerLine !== undefined && isList(valueAtPath(live.object, path, kind.type)))
    return { fact: formatBold(listOwnerLine), details: moreListOwnerLines };
  const [latestOwner, ...earlierOwners] = otherOwners;
  if (latestOwner === undefined) {
    if (applierEntries[0] !== undefined)
      return describeApplierEntry(subject, applierEntries[0], path, atomicNote, ownFact);
    const isScaled = isScaleToZero({ path, live: valueAtPath(live.object, path, kind.type) });
    return {
      fact: formatBold("No field manager owns it"),
      details: isScaled ? [scaleToZeroExplanation] : listOwnerLines,
    };
  }
  const lines = describeOtherOwner(subject, latestOwner, path, atomicNote);
  return {
    ...lines,
    details: [...lines.details, ...describeFurtherOwners(subject, [...applierEntries, ...earlierOwners])],
  };
}

/** For a map or list, whose fields may have several owners. The one with the most fields says where to change them. */
function describeOwnersBelow(subject: OwnerDescriptionContext, path: FieldPath, countsLine: string): OwnerLines {
  const { live, kind } = subject;
  const owners = findFieldOwners(live, path, kind.type).descendantOwners.toSorted((a, b) => b.fields - a.fields);
  const [main, second] = owners;
  if (main === undefined || owners.some(({ entry }) => isOwnEntry(subject, entry))) {
    const entries = owners.slice(0, maxOtherOwnerLines).map(({ entry }) => formatEntry(subject, entry));
    return { fact: formatBold(countsLine), details: [joinParts(...entries, formatPlace(subject))] };
  }
  const value = valueAtPath(live.object, path, kind.type);
  const hasUnownedItems = isList(value) && value.length > main.fields;
  const isSoleOwner = second === undefined && !hasUnownedItems;
  const lines = describeOtherOwner(subject, main.entry, path, undefined, isSoleOwner ? undefined : "Partly set by");
  return second === undefined ? lines : { ...lines, details: [...lines.details, countsLine] };
}

/** Describes the co-owners of a field whose live value matches the file; undefined if there are none. */
export function describeCoOwners(subject: OwnerDescriptionContext, path: FieldPath): OwnerLines | undefined {
  const { applier } = subject;
  const { otherOwners, atomicNote } = groupOwners(subject, path);
  const [latestOwner, ...earlierOwners] = otherOwners;
  if (!applier.decided || latestOwner === undefined) return undefined;
  const { fact, details, traced } = describeOtherOwner(subject, latestOwner, path, atomicNote, "Also set by");
  const lines = { fact, details: [...details, ...describeFurtherOwners(subject, earlierOwners)] };
  if (applier.with === "server-side" && applier.force !== true)
    return { ...lines, follows: "Another value here will conflict" };
  if (traced?.origin.undo === undefined || isOwnEntry(subject, traced.origin.entry)) return lines;
  // The other owner would undo this file's next change.
  const origin = findValueOrigin(subject, latestOwner, path);
  const follows = describeWhatFollows(subject, origin, describeFieldOutcome(subject, origin, path), path);
  return { ...lines, follows, traced };
}

/** Limits the entries below a conflict's diff, which takes several lines itself. */
const maxOtherOwnerLines = 2;

/**
 * The exact entries of a field's other owners, or else of the applier. `isNamed`: a finding's message has named the
 * others.
 */
export function describeEntries(
  subject: OwnerDescriptionContext,
  path: FieldPath,
  isNamed: boolean,
): readonly string[] {
  const { applierEntries, otherOwners } = groupOwners(subject, path);
  const descendantOwners = findFieldOwners(subject.live, path, subject.kind.type).descendantOwners.map(
    ({ entry }) => entry,
  );
  const allOthers = new Set([...otherOwners, ...descendantOwners.filter((entry) => !isOwnEntry(subject, entry))]);
  const listed = allOthers.size > 0 ? [...allOthers] : applierEntries;
  const lines = listed
    .slice(0, maxOtherOwnerLines)
    .map((entry, index) =>
      joinParts(
        formatEntry(
          subject,
          entry,
          isNamed && allOthers.size === 1 ? getManagerDisplayName(entry, subject.names) : undefined,
        ),
        describeOriginSource(findValueOrigin(subject, entry, path)),
        index === 0 ? subject.change?.text : undefined,
        describeLastWrite(subject, entry),
        formatPlace(subject),
      ),
    );
  return [...lines, ...describeFurtherOwners(subject, listed.slice(maxOtherOwnerLines))];
}

function describeOtherOwner(
  subject: OwnerDescriptionContext,
  entry: ManagedFieldsEntry,
  path: FieldPath,
  atomicNote?: string,
  verb?: string,
): OwnerLines {
  const origin = findValueOrigin(subject, entry, path);
  const outcome = describeFieldOutcome(subject, origin, path);
  const name = getSetterName(subject, origin);
  // Any other verb says already that the field has further owners.
  const relation = verb === undefined ? outcome?.relation : undefined;
  // For a value that a deployer set, the hover shows the deployer's last run. It omits the sentence that the deployer
  // would undo a change, since users expect that.
  const isAsDeployed =
    outcome?.deployment !== undefined && !outcome.isHotfix && outcome.origin.pauseReason === undefined;
  const isSender = outcome?.origin === origin;
  const run = isAsDeployed ? describeRunOfSender(outcome.deployment, isSender || relation !== undefined) : undefined;
  // The revision of a Kustomization or Application completes its name.
  const isRunInFact = isSender && run !== undefined && "revisions" in (outcome.deployment?.unit.lastRun ?? {});
  const follows = describeWhatFollows(
    subject,
    origin,
    isAsDeployed ? { ...outcome, sentence: undefined } : outcome,
    path,
  );
  return {
    fact: joinParts(
      formatBold(escapeMarkdown(`${verb ?? "Set by"} ${name}`)),
      isRunInFact ? run : describeSourceOfSetter(subject, origin),
      relation && escapeMarkdown(relation),
      atomicNote,
    ),
    follows: joinSentences(isRunInFact ? undefined : run, follows),
    details: [joinParts(formatEntry(subject, entry, name), describeLastWrite(subject, entry), formatPlace(subject))],
    traced: { origin: outcome?.origin ?? origin, path },
  };
}

function describeFurtherOwners(
  subject: OwnerDescriptionContext,
  entries: readonly ManagedFieldsEntry[],
): readonly string[] {
  return entries.length === 0 ? [] : [`Also set by ${escapeMarkdown(formatOwnerNames(subject, entries))}`];
}

/** "**Set by this file** · applied 7 minutes ago". */
function describeApplierEntry(
  subject: OwnerDescriptionContext,
  entry: ManagedFieldsEntry,
  path: FieldPath,
  atomicNote: string | undefined,
  ownFact: string | undefined,
): OwnerLines {
  const { applier } = subject;
  const isFromApply =
    applier.decided &&
    entry.manager === applier.manager &&
    (entry.operation === "Apply" || applier.with !== "server-side");
  const lastWrite = describeLastWrite(subject, entry, isFromApply ? "applied" : undefined);
  const deployment = findFieldDeployment(subject, path, entry);
  const isDeployers = deployment !== undefined && includesEntry(deployment.unit.entries, entry);
  return {
    fact: joinParts(ownFact ?? joinParts(formatBold("Set by this file"), lastWrite), atomicNote),
    follows: isDeployers ? describeRunOfSender(deployment, ownFact !== undefined) : undefined,
    details: [joinParts(formatEntry(subject, entry), formatPlace(subject))],
    mayNameRun: isDeployers && deployment.origin.source !== undefined,
  };
}

/** The add-on manager runs kubectl, so its entry has the same name as the user's. */
function isOwnEntry(subject: OwnerDescriptionContext, entry: ManagedFieldsEntry): boolean {
  return isEntryOfApplier(subject, entry) && findValueOrigin(subject, entry).kind !== "addonManager";
}

interface OwnerGroups {
  /** The managedFields entries of the tool that applies this file, under any of its field manager names. */
  readonly applierEntries: readonly ManagedFieldsEntry[];
  /** All other owners, most recent writer first. */
  readonly otherOwners: readonly ManagedFieldsEntry[];
  /** Such as "atomic list, owned as a whole", if the field is atomic or inside an atomic value. */
  readonly atomicNote: string | undefined;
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
    applierEntries: owners.filter((entry) => isOwnEntry(subject, entry)),
    otherOwners: owners
      .filter((entry) => !isOwnEntry(subject, entry))
      .sort((a, b) => getWriteTime(b) - getWriteTime(a)),
    atomicNote: isAtomic
      ? `${ownedPath.length < path.length ? `${formatCode(formatShortFieldPath(ownedPath))} is an ` : ""}${strategy}, owned as a whole`
      : undefined,
  };
}

function getWriteTime(entry: ManagedFieldsEntry): number {
  return Date.parse(entry.time ?? "") || 0;
}

/**
 * Counts fields per owner: "Set by this file (22 fields) and the HPA (1)". The count for a whole object excludes
 * status, which no file sets.
 */
export function describeFieldCountsByOwner(subject: OwnerDescriptionContext, path: FieldPath): string | undefined {
  const fieldCountsByOwner = new Map<string, number>();
  for (const { entry, fields } of findFieldOwners(subject.live, path, subject.kind.type).descendantOwners) {
    if (path.length === 0 && entry.subresource === "status") continue;
    const name = escapeMarkdown(formatOwnerNames(subject, [entry]));
    fieldCountsByOwner.set(name, (fieldCountsByOwner.get(name) ?? 0) + fields);
  }
  const countTexts = [...fieldCountsByOwner].map(
    ([name, fields], index) => `${name} (${index === 0 ? formatCount(fields, "field") : fields})`,
  );
  return countTexts.length === 0 ? undefined : `Set by ${formatList(countTexts, 5)}`;
}

/** The last run of the object's deployer, for the hover of its kind. */
export function describeObjectRun({ units = [] }: Pick<OwnerDescriptionContext, "units">): HoverLines {
  const [unit] = units;
  const run = unit && describeLastRun(unit);
  return { lines: run === undefined ? [] : [escapeMarkdown(run)], mayNameRun: unit?.origin.source !== undefined };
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
