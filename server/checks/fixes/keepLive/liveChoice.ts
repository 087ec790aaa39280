/** Finds the dispute and the proposal by which `fix --keep-live` keeps one live value. */

import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { type FieldPath, pathsOverlap } from "../../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { findExclusiveFieldPairs } from "../../../../shared/ownership/refusals/excludedFields.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { createDispute, findDisputeAt, findDisputeOfField } from "../../resolutions/dispute.ts";
import { markHiddenWrites } from "../../resolutions/hiddenWrites.ts";
import type { Dispute, DisputeChoice } from "../../resolutions/model.ts";
import { explainRefusedProposal, listProposals } from "../../resolutions/proposals.ts";
import { chooseForKeepLive } from "../../resolutions/unasked.ts";
import { mayWidenAccess } from "../../resolutions/widerAccess.ts";

/** A field whose live value the manifest lacks. */
export interface LiveField {
  readonly path: FieldPath;
  readonly live: Value;
  readonly sent: Value | undefined;
  /** The field's owners, apart from the file's applier. */
  readonly managers: readonly ManagedFieldsEntry[];
  /** Whether a controller owns the field, and so will change the value again. */
  readonly isMoving: boolean;
}

/** If the user has named the field, its live value replaces their own edit. */
export function chooseLiveValue(
  snapshot: Snapshot,
  field: LiveField,
  isNamed: (field: Pick<LiveField, "path">) => boolean,
): DisputeChoice | { readonly refusal: string } | "dropsOwnEdit" | "widensAccess" | "setByCluster" | "isHidden" {
  const dispute = findDisputeOfLiveValue(snapshot, field, isNamed(field));
  const intent = isNamed(field) ? "take-theirs" : chooseForKeepLive(dispute);
  if (intent === undefined && listProposals(dispute, "take-theirs")[0]?.hiddenPaths) return "isHidden";
  if (intent === undefined) return mayWidenAccess(dispute, "take-theirs") ? "widensAccess" : "dropsOwnEdit";
  const refusal = explainRefusedProposal(dispute, intent);
  if (refusal !== undefined) return { refusal };
  // A dispute proposes no write for a single field that the file lacks.
  const isPlainWrite = field.sent === undefined;
  const plainWrite = markHiddenWrites(snapshot, { intent, writes: [{ path: field.path, value: field.live }] });
  const [proposal = isPlainWrite ? plainWrite : undefined] = listProposals(dispute, intent);
  if (proposal === undefined) return "setByCluster";
  if (proposal.hiddenPaths && !isNamed(field)) return "isHidden";
  const partners = (proposal.coupled ?? []).flatMap((path) => findDisputeOfField(snapshot, path) ?? []);
  return partners.every((partner) => isNamed(partner.field) || chooseForKeepLive(partner) === intent)
    ? { dispute, proposal, isUnnamed: !isNamed(field) }
    : "dropsOwnEdit";
}

/** A value that the apply would not change has no finding, and so gets a dispute of its own. */
function findDisputeOfLiveValue(
  snapshot: Snapshot,
  { path, sent, managers }: LiveField,
  isNamedByUser: boolean,
): Dispute {
  const replaced = findExclusiveFieldPairs(snapshot).find(({ stays }) => pathsOverlap(stays, path));
  const live = valueAtPath(getUpToDateLiveObject(snapshot.live), path, snapshot.kind.type);
  const field = { path, live, sent, managers, certainty: { kind: "certain" } } as const;
  return (
    findDisputeOfField(snapshot, path) ??
    (replaced && findDisputeAt(snapshot, replaced.path)) ??
    createDispute({ snapshot, kind: "overwrite", field, leftovers: [], isNamedByUser })
  );
}
