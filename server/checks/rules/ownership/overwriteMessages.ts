/** The sentences about a live value that an apply overwrites. Each follows "Apply will ". */

import { kubectlManager } from "../../../../shared/apply/lastApplied.ts";
import { fieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { isCollection } from "../../../../shared/fieldpath/value.ts";
import { mayBeRewritten } from "../../../../shared/ownership/consequences/comparison/settling.ts";
import { type DetailText, extendDetail } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isManualEdit } from "../../../../shared/ownership/owners/roles.ts";
import { findRevisionKind } from "../../../../shared/ownership/owners/rollouts/rollouts.ts";
import type { FieldConflict } from "../../../../shared/ownership/prediction/predict.ts";
import { explainEquivalentValues } from "../../../../shared/ownership/wording/changeText.ts";
import { nameFieldBriefly } from "../../../../shared/ownership/wording/fieldNames.ts";
import { formatOwnerNames, withVerbSet } from "../../../../shared/ownership/wording/words.ts";
import { willBeWrittenBack } from "../advice/filledFields.ts";
import type { RowStatement } from "../rule.ts";
import { type DifferenceSummary, summarizeDifference, summarizeLoss } from "./fieldDifference.ts";

interface OverwriteWords {
  readonly owner: string;
  /** The field and what becomes of it: "replicas 6 → 2", "tolerations loses spot". */
  readonly change: string;
}

export type OverwriteMessageId =
  | "undo"
  | "overwrite"
  | "overwriteRepeatedly"
  | "undoScaleToZero"
  | "rollBack"
  | "overwriteLive"
  | "overwriteUncommitted"
  | "overwriteForeign"
  | "emptyLive"
  | "emptyOnlyCopy"
  | "emptyForeign";

const messages: Record<OverwriteMessageId, (words: OverwriteWords) => string> = {
  undo: ({ owner, change }) => `undo ${owner}: ${change}`,
  overwrite: ({ owner, change }) => `overwrite what ${withVerbSet(owner)}: ${change}`,
  overwriteRepeatedly: ({ owner, change }) => `overwrite what ${owner} keeps setting: ${change}`,

  // These blame nobody, since no other manager owns the field.
  undoScaleToZero: ({ change }) => `undo a scale to zero: ${change}`,
  rollBack: ({ change }) => `go back to an older version: ${change}`,
  overwriteLive: ({ change }) => `overwrite the live value: ${change}`,
  overwriteUncommitted: ({ change }) => `overwrite a value that these files never had: ${change}`,
  overwriteForeign: ({ change }) => `overwrite a value that is not from your files: ${change}`,
  emptyLive: ({ change }) => `empty ${change}`,
  emptyOnlyCopy: ({ change }) => `empty ${change}, whose live value may have no other copy`,
  emptyForeign: ({ change }) => `empty ${change}, whose live value is not from your files`,
};

type OverwrittenField = Pick<FieldConflict, "path" | "live" | "sent" | "managers">;

export function composeOverwriteMessage(
  snapshot: Snapshot,
  messageId: OverwriteMessageId,
  overwritten: OverwrittenField,
  field: string = nameFieldBriefly(overwritten.path),
): DetailText {
  return fillMessage(snapshot, messageId, overwritten, field, summarizeDifference(snapshot, overwritten));
}

/** Names the items or keys that a list or map loses, whatever else changes in it. */
export function composeLossMessage(
  snapshot: Snapshot,
  messageId: OverwriteMessageId,
  overwritten: OverwrittenField,
): DetailText {
  const difference = summarizeLoss(snapshot, overwritten);
  return fillMessage(snapshot, messageId, overwritten, nameFieldBriefly(overwritten.path), difference);
}

function fillMessage(
  snapshot: Snapshot,
  messageId: OverwriteMessageId,
  overwritten: OverwrittenField,
  field: string,
  difference: DifferenceSummary,
): DetailText {
  const owner =
    (messageId === "undo" && nameUnnamedKubectlWrite(snapshot, overwritten)) ||
    formatOwnerNames(snapshot, overwritten.managers);
  return {
    detail: messages[messageId]({ owner, change: describeChange(field, difference) }),
    briefDetail: messages[messageId]({ owner, change: field }),
    holdsValues: difference.isWhole,
  };
}

/**
 * Names a write by the manager "kubectl", whose name has no command. Since kubectl 1.19 only `rollout undo` updates
 * under it, which restores a pod template.
 */
function nameUnnamedKubectlWrite(snapshot: Snapshot, { path, managers }: OverwrittenField): string | undefined {
  if (formatOwnerNames(snapshot, managers) !== kubectlManager) return undefined;
  const isRollback =
    managers.every(({ operation }) => operation === "Update") &&
    findRevisionKind(snapshot.object.value) !== undefined &&
    isAtOrBelow(path, fieldPath("spec", "template"));
  return isRollback ? "a rollback" : "a change by kubectl";
}

function describeChange(field: string, difference: DifferenceSummary): string {
  switch (difference.shape) {
    case "opaque":
      return field;
    case "values":
      return `${field} ${difference.live} → ${difference.file}`;
    case "liveOnly":
      return `${field} loses ${difference.parts}`;
    case "fileOnly":
      return `${field} gets ${difference.parts}${difference.changedBy === "them" ? " back" : ""}`;
    case "changedPart":
      return `${difference.parts} in ${field}`;
    case "order":
      return `the order of ${field}`;
    case "changedParts":
    case "lines":
      return `${difference.parts} of ${field}`;
  }
}

/** Says whose value the apply overwrites, and whether they write it again. */
export function describeFieldOverwrite(
  snapshot: Snapshot,
  conflict: FieldConflict,
  field: string = nameFieldBriefly(conflict.path),
): RowStatement {
  const { live, sent, managers } = conflict;
  const owner = formatOwnerNames(snapshot, managers);
  const compose = (messageId: OverwriteMessageId): DetailText =>
    composeOverwriteMessage(snapshot, messageId, conflict, field);
  const equivalence = explainEquivalentValues(snapshot, conflict);
  if (equivalence !== undefined)
    return isCollection(live)
      ? {
          verdict: "changes",
          detail: `overwrite ${field}, which ${withVerbSet(owner)}, and change nothing but defaults`,
        }
      : { verdict: "changes", detail: `change only the spelling: ${equivalence.detail}`, holdsValues: true };
  if (isManualEdit(snapshot, managers)) return { verdict: "changes", ...compose("undo") };
  if (!willBeWrittenBack(snapshot, conflict)) {
    const risk = mayBeRewritten(snapshot, conflict)
      ? `If that is written again, ${snapshot.policy?.comparison?.consequence}`
      : undefined;
    return { verdict: "changes", ...extendDetail(compose("overwrite"), risk) };
  }
  // A managedFields entry remains after its unit was deleted or stopped listing the object.
  const doubtfulUnit = snapshot.otherUnits?.find(
    (unit) => unit.presence === "unknown" && managers.every(({ manager }) => unit.managers.includes(manager)),
  );
  if (doubtfulUnit !== undefined) {
    const risk = `If ${doubtfulUnit.name} still applies this object, it will undo that`;
    return { verdict: "changes", ...extendDetail(compose("overwrite"), risk) };
  }
  if (typeof live !== "number" || typeof sent !== "number")
    return { verdict: "changesRepeatedly", ...compose("overwriteRepeatedly") };
  const detail =
    sent < live
      ? `cut ${field} from ${live} to ${sent} until ${owner} raises it again`
      : `raise ${field} from ${live} to ${sent} until ${owner} lowers it again`;
  return { verdict: "changesRepeatedly", detail, holdsValues: true };
}
