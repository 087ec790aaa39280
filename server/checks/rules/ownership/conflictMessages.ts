/** The sentences of `apply-conflict`. Each follows "Apply will fail: ". */

import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { has } from "../../../../shared/fieldpath/set.ts";
import { isCollection, isList } from "../../../../shared/fieldpath/value.ts";
import type { DetailText } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { beforeFirstApplyManager } from "../../../../shared/ownership/owners/managerTable.ts";
import { findAppliersManagedFieldsEntry } from "../../../../shared/ownership/owners/owners.ts";
import { classifyManager, isManualEdit } from "../../../../shared/ownership/owners/roles.ts";
import { isFilledByClusterIfOmitted } from "../../../../shared/ownership/prediction/fields/injectedFields.ts";
import { findAuthorship, includesTheirChanges } from "../../../../shared/ownership/prediction/history/authorship.ts";
import type { FieldConflict } from "../../../../shared/ownership/prediction/predict.ts";
import { explainEquivalentValues } from "../../../../shared/ownership/wording/changeText.ts";
import { nameFieldBriefly } from "../../../../shared/ownership/wording/fieldNames.ts";
import { formatOwnerNames, formatShortValue, withVerbSet } from "../../../../shared/ownership/wording/words.ts";
import { isKeptHotfix } from "../retirement/disownFields.ts";
import {
  type DifferenceSummary,
  opaqueDifference,
  type PartDifference,
  summarizeDifference,
} from "./fieldDifference.ts";

interface ConflictWords {
  readonly owner: string;
  /** "owns" or "own", and with "also" if the applier shares the field. */
  readonly owns: string;
  readonly field: string;
  /** "an atomic list" or "an atomic map". */
  readonly atomic: string;
  /** The live value, or the items, keys or lines that differ. */
  readonly what: string;
}

const messages = {
  setsValue: ({ owner, field, what }) => `${owner} sets ${field} to ${what}`,
  changedValue: ({ owner, field, what }) => `${owner} changed ${field} to ${what}`,
  setValue: ({ owner, field, what }) => `${withVerbSet(owner)} ${field} to ${what}`,
  setsField: ({ owner, field }) => `${owner} sets ${field}`,
  changedField: ({ owner, field }) => `${owner} changed ${field}`,
  ownsField: ({ owner, owns, field }) => `${owner} ${owns} ${field}`,

  addedParts: ({ owner, field, atomic, what }) => `${owner} added ${what} to ${field}, ${atomic}`,
  removedParts: ({ owner, field, atomic, what }) => `${owner} removed ${what} from ${field}, ${atomic}`,
  changedPart: ({ owner, field, atomic, what }) => `${owner} changed ${what} in ${field}, ${atomic}`,
  changedParts: ({ owner, field, atomic, what }) => `${owner} changed ${what} of ${field}, ${atomic}`,
  reordered: ({ owner, field, atomic }) => `${owner} reordered ${field}, ${atomic}`,
  changedLines: ({ owner, field, what }) => `${owner} changed ${what} of ${field}`,

  // These blame nobody, since it is not known which side made the change.
  lacksParts: ({ owner, owns, field, atomic, what }) =>
    `${owner} ${owns} ${field}, ${atomic}, and the file lacks ${what}`,
  hasMoreParts: ({ owner, owns, field, atomic, what }) =>
    `${owner} ${owns} ${field}, ${atomic}, and theirs lacks ${what}`,
  differsInParts: ({ owner, owns, field, atomic, what }) =>
    `${owner} ${owns} ${field}, ${atomic} that differs in ${what}`,
  differsInOrder: ({ owner, owns, field, atomic }) => `${owner} ${owns} ${field}, ${atomic}, in another order`,
  differsInLines: ({ owner, owns, field, what }) => `${owner} ${owns} ${field}, which differs in ${what}`,

  youChanged: ({ owner, owns, field }) => `you changed ${field}, which ${owner} ${owns}`,
  youAdded: ({ owner, owns, field, what }) => `you added ${what} to ${field}, which ${owner} ${owns}`,
  youRemoved: ({ owner, owns, field, what }) => `you removed ${what} from ${field}, which ${owner} ${owns}`,
  youMerged: ({ owner, owns, field }) => `${owner} ${owns} ${field}, and the file has all of their changes`,

  unrecordedValue: ({ field, what }) => `no field manager is recorded for ${field}, whose live value is ${what}`,
  unrecordedField: ({ field }) => `no field manager is recorded for ${field}`,
  hasCopies: ({ owner, owns, field }) => `the live list repeats ${field}, and ${owner} ${owns} the copies`,
  filledIn: ({ owner, field }) => `${owner} fills in ${field}`,
  zeroValue: ({ owner, owns, field, what }) =>
    `${owner} ${owns} ${field}, and ${what} is stored as nothing and looks changed`,
} satisfies Record<string, (words: ConflictWords) => string>;

type MessageId = keyof typeof messages;

const messageIdsByAuthor: Record<PartDifference["changedBy"], Record<PartDifference["shape"], MessageId>> = {
  them: {
    liveOnly: "addedParts",
    fileOnly: "removedParts",
    changedPart: "changedPart",
    changedParts: "changedParts",
    order: "reordered",
    lines: "changedLines",
  },
  unknown: {
    liveOnly: "lacksParts",
    fileOnly: "hasMoreParts",
    changedPart: "differsInParts",
    changedParts: "differsInParts",
    order: "differsInOrder",
    lines: "differsInLines",
  },
  me: {
    liveOnly: "youRemoved",
    fileOnly: "youAdded",
    changedPart: "youChanged",
    changedParts: "youChanged",
    order: "youChanged",
    lines: "youChanged",
  },
};

/** Describes a conflict, such as "the HPA sets replicas to 5". */
export function describeConflict(
  snapshot: Snapshot,
  conflict: FieldConflict,
  field: string = nameFieldBriefly(conflict.path),
): DetailText {
  const { path, managers, live, sent } = conflict;
  const words = {
    owner: formatOwnerNames(snapshot, managers),
    owns: conjugateOwn(snapshot, conflict),
    field,
    atomic: isList(live) ? "an atomic list" : "an atomic map",
    what: "",
  };
  if (conflict.hasCopies) return { detail: messages.hasCopies(words) };
  if (isFilledByClusterIfOmitted(snapshot, path, managers)) return { detail: messages.filledIn(words) };
  // For many fields the API server does not store a Go zero value (`0`, `false`, `""`). Sending one then looks like a
  // change on every apply.
  if (live === undefined && sent !== undefined && !sent)
    return { detail: messages.zeroValue({ ...words, what: formatShortValue(sent) }), holdsValues: true };
  if (includesTheirChanges(snapshot, conflict)) return { detail: messages.youMerged(words) };
  const equivalence = explainEquivalentValues(snapshot, conflict)?.detail;
  if (equivalence !== undefined)
    return isCollection(live)
      ? { detail: `${equivalence}, and ${words.owner} ${words.owns} it` }
      : { detail: equivalence, holdsValues: true };
  const difference = summarizeDifference(snapshot, conflict);
  const messageId = chooseMessage(snapshot, conflict, difference);
  const briefMessageId = chooseMessage(snapshot, conflict, opaqueDifference);
  return {
    detail: messages[messageId]({ ...words, what: quoteDifference(difference) }),
    briefDetail: messages[briefMessageId](words),
    holdsValues: difference.isWhole && messageId !== briefMessageId,
  };
}

function quoteDifference(difference: DifferenceSummary): string {
  if (difference.shape === "opaque") return "";
  return difference.shape === "values" ? difference.live : difference.parts;
}

function chooseMessage(snapshot: Snapshot, conflict: FieldConflict, difference: DifferenceSummary): MessageId {
  const { managers } = conflict;
  const hasValue = difference.shape === "values";
  if (managers.every(({ manager }) => manager === beforeFirstApplyManager))
    return hasValue ? "unrecordedValue" : "unrecordedField";
  const { changedBy } = findAuthorship(snapshot, conflict);
  const isOwnEdit = changedBy === "me" || isKeptHotfix(snapshot, conflict);
  if (difference.shape !== "values" && difference.shape !== "opaque")
    return messageIdsByAuthor[isOwnEdit ? "me" : difference.changedBy][difference.shape];
  if (isOwnEdit) return "youChanged";
  if (isWrittenByOneProgram(snapshot, managers)) return hasValue ? "setsValue" : "setsField";
  if (isManualEdit(snapshot, managers) || changedBy !== "unknown") return hasValue ? "changedValue" : "changedField";
  return hasValue ? "setValue" : "ownsField";
}

function conjugateOwn(snapshot: Snapshot, { path, managers }: FieldConflict): string {
  const names = new Set(managers.map((owner) => formatOwnerNames(snapshot, [owner])));
  const verb = names.size > 1 ? "own" : "owns";
  const entry = findAppliersManagedFieldsEntry(snapshot);
  return entry !== undefined && has(entry.fields, path) ? `also ${verb}` : verb;
}

/** Chooses the tense: "sets" for a manager that will write the field again, otherwise "set". */
export function conjugateSetForManagers(snapshot: Snapshot, managers: readonly ManagedFieldsEntry[]): string {
  return isWrittenByOneProgram(snapshot, managers) ? "sets" : "set";
}

function isWrittenByOneProgram(snapshot: Snapshot, managers: readonly ManagedFieldsEntry[]): boolean {
  return (
    managers.length === 1 &&
    managers.every((owner) => !["hand", "library", "nobody"].includes(classifyManager(snapshot, owner).kind))
  );
}
