/**
 * Says whether a choice may allow more than the files or the cluster do now, whoever wrote the wider value. Such a
 * choice is offered, but only the user makes it.
 *
 * | The file | The cluster | Choice | Wider, because |
 * |---|---|---|---|
 * | `verbs: [get]` | `verbs: [get, delete]` | Take theirs | every cluster gets `delete` |
 * | `runAsNonRoot: false` | `runAsNonRoot: true` | Keep mine | the apply undoes their hardening |
 * | `drop: [NET_RAW]` | `drop: [ALL]` | Remove | a new cluster drops nothing |
 * | one route added | another route added | Merge | neither side has reviewed the two together |
 *
 * `mayGrantMore` judges one change of a value. This file finds the changes that a choice amounts to.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { hasChildren, isCollection, type Value } from "../../../shared/fieldpath/value.ts";
import type { Intent } from "../../../shared/intents.ts";
import { differsInAccessRules } from "../../../shared/ownership/model/accessRules.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { findLeftovers } from "../../../shared/ownership/prediction/fields/leftovers.ts";
import type { DifferingField } from "../../../shared/ownership/prediction/fields/valueDifferences.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { isInjectedValue } from "../rules/advice/force.ts";
import { mayGrantMore } from "../rules/consequences/grants.ts";
import { describeLiftedRestrictions } from "../rules/consequences/liftedRestrictions.ts";
import { type FieldToLeave, isSuppliedByCluster } from "./leaveField.ts";
import type { Dispute, Proposal } from "./model.ts";
import { listProposals } from "./proposals.ts";

/** Memoized, since the recommendation and each offer ask after every keystroke. */
export function mayWidenAccess(dispute: Dispute, intent: Intent): boolean {
  return getOrCompute(getAnswers(dispute), intent, () => {
    const [proposal = { intent }] = listProposals(dispute, intent);
    const grantsMore = listChanges(dispute, proposal).some((change) => mayGrantMore(dispute.snapshot, change));
    return grantsMore || mayLoosenRule(dispute, proposal);
  });
}

const getAnswers = memoize((_: Dispute) => new Map<Intent, boolean>());

/** For a field that nobody contests: whether a new cluster may allow more without it. */
export function mayWidenAccessIfRemoved(snapshot: Snapshot, field: FieldToLeave): boolean {
  return !isSuppliedByCluster(snapshot, field) && mayGrantMore(snapshot, changeFile(snapshot, field.path, undefined));
}

function listChanges(dispute: Dispute, proposal: Proposal): readonly DifferingField[] {
  return isMineKept(proposal) ? listLiveChanges(dispute, proposal) : listFileChanges(dispute, proposal);
}

function isMineKept({ intent }: Proposal): boolean {
  return intent === "keep-mine" || intent === "take-over";
}

/** The user's value undoes their change, and the removal of a manager deletes the fields that only it owns. */
function listLiveChanges(dispute: Dispute, { liveChange }: Proposal): readonly DifferingField[] {
  const retired = liveChange?.kind === "retire" ? liveChange.entries : [];
  const deleted =
    retired.length === 0 ? [] : findLeftovers(dispute.snapshot).filter(({ owner }) => retired.includes(owner));
  return [
    ...listTheirChanges(dispute).map(({ path, before, after }) => ({ path, before: after, after: before })),
    ...deleted.map(({ path, live }) => ({ path, before: live, after: undefined })),
  ];
}

/** Any other choice accepts their change, also one that only ignores the field, and adds its own edits to that. */
function listFileChanges(
  dispute: Dispute,
  { intent, writes = [], displaced = [], leaving }: Proposal,
): readonly DifferingField[] {
  const { snapshot, field, behavior } = dispute;
  const { path, sent, live } = field;
  // Every cluster fills such a field in, as with the rules of an aggregated role, so no choice grants anything.
  if (isInjectedValue(snapshot, field)) return [];
  return [
    ...listTheirChanges(dispute),
    ...writes.map((write) => changeFile(snapshot, write.path, write.value)),
    ...displaced.map((other) => changeFile(snapshot, other, undefined)),
    // A merge also brings the user's part into the cluster, such as a subject that they had taken out.
    ...(intent === "merge" ? [{ path, before: live, after: sent }] : []),
    // A new cluster lacks a removed field, unless its manager writes it there too.
    ...(leaving === "removal" && behavior !== "rewrites" ? [changeFile(snapshot, path, undefined)] : []),
  ];
}

/** Each leads from the file's value to the live one. */
function listTheirChanges({ snapshot, kind, field, leftovers }: Dispute): readonly DifferingField[] {
  if (kind === "extra") return leftovers.map(({ path, live }) => changeFile(snapshot, path, live));
  return [{ path: field.path, before: field.sent, after: field.live }];
}

function changeFile({ object, kind }: Snapshot, path: FieldPath, after: Value | undefined): DifferingField {
  return { path, before: valueAtPath(object.value, path, kind.type), after };
}

/**
 * A route, a selector or an allow-list has no narrower and wider values. It counts as loosened if two changes of it are
 * combined, or if a restriction leaves the files, as when Remove deletes an Ingress's `whitelist-source-range`.
 */
function mayLoosenRule({ snapshot, field, behavior }: Dispute, proposal: Proposal): boolean {
  const { intent, leaving } = proposal;
  const { path, sent, live } = field;
  const object = snapshot.object.value;
  if (isMineKept(proposal) || !differsInAccessRules(object, path, sent, live)) return false;
  if (intent === "merge") return true;
  if (leaving === "ignore-rule" || isInjectedValue(snapshot, field)) return false;
  const written = leaving === "removal" ? undefined : live;
  if (describeLiftedRestrictions(object, { path, before: sent, after: written }).length > 0) return true;
  // A new cluster gets the object without the removed field, and only a manager that rewrites it is known to fill it in.
  const isSet = isCollection(sent) ? hasChildren(sent) : (sent ?? "") !== "";
  return written === undefined && isSet && behavior !== "rewrites";
}
