/**
 * Says whether a choice may allow more than the files or the cluster do now, whoever wrote the wider value. Such a
 * choice is offered, but only the user makes it.
 */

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
  const { object, kind } = snapshot;
  const change = { path: field.path, before: valueAtPath(object.value, field.path, kind.type), after: undefined };
  return !isSuppliedByCluster(snapshot, field) && mayGrantMore(snapshot, change);
}

/** Lists how a proposal changes the live object if the user's value wins, and otherwise what the files stand for. */
function listChanges(dispute: Dispute, proposal: Proposal): readonly DifferingField[] {
  const { snapshot, kind, field, leftovers, behavior } = dispute;
  const { intent, writes = [], displaced = [], leaving, liveChange } = proposal;
  const { path, sent, live } = field;
  const changeFile = (at: DifferingField["path"], after: Value | undefined): DifferingField => ({
    path: at,
    before: valueAtPath(snapshot.object.value, at, snapshot.kind.type),
    after,
  });
  const theirs = kind === "extra" ? leftovers.map((leftover) => changeFile(leftover.path, leftover.live)) : [];
  if (kind !== "extra") theirs.push({ path, before: sent, after: live });
  if (intent === "keep-mine" || intent === "take-over") {
    const retired = liveChange?.kind === "retire" ? liveChange.entries : [];
    const deleted = retired.length === 0 ? [] : findLeftovers(snapshot).filter(({ owner }) => retired.includes(owner));
    return [
      ...theirs.map((change) => ({ path: change.path, before: change.after, after: change.before })),
      ...deleted.map((leftover) => ({ path: leftover.path, before: leftover.live, after: undefined })),
    ];
  }
  // Every cluster fills such a field in, as with the rules of an aggregated role, so no choice grants anything.
  if (isInjectedValue(snapshot, field)) return [];
  return [
    ...theirs,
    ...writes.map((write) => changeFile(write.path, write.value)),
    ...displaced.map((other) => changeFile(other, undefined)),
    ...(intent === "merge" ? [{ path, before: live, after: sent }] : []),
    ...(leaving === "removal" && behavior !== "rewrites" ? [changeFile(path, undefined)] : []),
  ];
}

/** For any access rule, also a route or a selector: two changes are combined, or a restriction leaves the files. */
function mayLoosenRule({ snapshot, field, behavior }: Dispute, { intent, leaving }: Proposal): boolean {
  const { path, sent, live } = field;
  const object = snapshot.object.value;
  if (intent === "keep-mine" || intent === "take-over" || !differsInAccessRules(object, path, sent, live)) return false;
  if (intent === "merge") return true;
  if (leaving === "ignore-rule" || isInjectedValue(snapshot, field)) return false;
  const written = leaving === "removal" ? undefined : live;
  if (describeLiftedRestrictions(object, { path, before: sent, after: written }).length > 0) return true;
  // A new cluster gets the object without the removed field, and only a manager that rewrites it is known to fill it in.
  const isSet = isCollection(sent) ? hasChildren(sent) : (sent ?? "") !== "";
  return written === undefined && isSet && behavior !== "rewrites";
}
