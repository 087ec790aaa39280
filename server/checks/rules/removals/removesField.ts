import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { fieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { findFailedRevision } from "../../../../shared/ownership/model/releaseState.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isEntryAdoptedByApplier } from "../../../../shared/ownership/owners/deployers.ts";
import { isEntryOfApplier, listOwnersAtOrBelow } from "../../../../shared/ownership/owners/owners.ts";
import { getManagerRole } from "../../../../shared/ownership/owners/roles.ts";
import {
  describeRemovals,
  findDroppedExceptRekeyed,
  type RemovedField,
} from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { joinRows } from "../../../../shared/ownership/prediction/fields/rowFields.ts";
import { memoizeByHistory } from "../../../../shared/ownership/prediction/history/memoizeByHistory.ts";
import { listOtherHolders } from "../../../../shared/ownership/prediction/otherHolders.ts";
import { hasUnpassedPatch } from "../../../../shared/ownership/prediction/patchedFields.ts";
import { judgeRow } from "../../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import type { DiffRow } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { findRowsOf } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { mayKeepEstimatedRemovals } from "../../../../shared/ownership/prediction/unreadRelease.ts";
import {
  formatFieldPaths,
  groupByExistingAncestor,
  type NonEmptyArray,
} from "../../../../shared/ownership/wording/groupByAncestor.ts";
import { formatOwnerNames, withVerbSet } from "../../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { formatList, pluralize } from "../../../../shared/util/text.ts";
import { isFromChart } from "../advice/charts.ts";
import { categorizeField } from "../consequences/categories.ts";
import { locateFieldGroup } from "../missingFields.ts";
import type { RowFinding, Rule } from "../rule.ts";
import { rateRow } from "../threeWayDiff/severity.ts";
import { simulateKeepingFields } from "./keepingAdvice.ts";
import { describeDeletedSecretKeys } from "./lostSecretKeys.ts";

/**
 * An earlier apply set this field and the file lacks it now, so the next apply deletes it from the live object or
 * resets it to the server's default. No other manager owns it.
 *
 * Your own removal is a hint. It is a warning where a default takes over for replicas, traffic, permissions or storage,
 * where fields of other managers disappear with it, and for finalizers and owner references. Fields that Flux or Argo
 * CD take over and then drop count too.
 *
 * A file that kubectl applies is the complete object. Another field manager may send more than the file, for example
 * from a generator. Then there is one conditional note, and its quick fixes record whether the file is partial.
 *
 * Plain `kubectl apply`, Argo CD and Helm 3 remove what they sent before, even if another tool sets it now: leave
 * `replicas` out of the file for an HPA, and the next apply scales to 1. kubectl and Argo CD read what they sent in an
 * annotation. Take the field out of it with `kubectl apply edit-last-applied` first, and the live value stays. With
 * Helm 3 each upgrade repeats the reset until one succeeds. A template that renders the live count with `lookup` avoids
 * it. Helm 4 also resets `replicas` if the chart's new HPA has not scaled yet. There the finding's command takes the
 * field out of Helm's managedFields entry, and the count stays.
 *
 * Helm 3 compares an upgrade with the last deployed revision, so a field that only a failed upgrade set stays. Until
 * the last release is read, the message therefore says "may", unless the release's history has no failure. It is a
 * warning if the latest revision failed, because `helm rollback` removes such a field only before the next upgrade.
 *
 * With the sync option `Replace=true` Argo CD writes the file over the whole object, which removes everything that
 * other managers added. It does so at every sync, so remove that option. The advice says where it is set.
 *
 * The message starts with "Data loss" for a key that a program or a person wrote into a Secret, unless it is known to
 * be written again, as by cert-manager. The same holds if such a Secret is pruned or recreated.
 *
 * If somebody has changed what you remove, `resolve` and the quick fixes ask whether to delete it or write it back.
 * Under plain `kubectl apply` you can also leave it in the cluster, unless a part of it is still yours. To remove your
 * keys of a map and leave theirs, keep the empty map in the file, as in `data: {}`. Their keys then get that choice.
 * A field that goes with a sibling, as `externalTrafficPolicy` does with a Service's type, stays only if you take that
 * edit back.
 *
 * What to do: write the field into the file again to keep it, or set it in a chart's values. Move a secret to a Secret
 * that is not deployed from Git, and inject a certificate again under a field manager of its own. Flux leaves kubectl's
 * fields alone with `kustomize.toolkit.fluxcd.io/ssa: Merge`, or if you write them with
 * `--field-manager=flux-client-side-apply`.
 */
export const removesField: Rule = {
  code: "removes-field",
  severity: "hint",
  check(snapshot, _prediction, report) {
    if (!snapshot.applier.decided) return;
    for (const finding of describeDeletedSecretKeys(snapshot)) report(finding);
    for (const group of groupRemovedFields(snapshot)) report(describeRemovedFields(snapshot, group));
  },
};

/** The fields of each finding. A contested removal has its own, so that a choice leaves the other removals alone. */
function groupRemovedFields(snapshot: Snapshot): readonly NonEmptyArray<RemovedField>[] {
  const removalsByCause = groupBy(
    findDroppedExceptRekeyed(snapshot).removed,
    (field) => `${listAdoptedOwners(snapshot, field).length > 0} ${listLosers(snapshot, field).length > 0}`,
  );
  return [...removalsByCause.values()].flatMap((removals) => groupByExistingAncestor(snapshot, removals));
}

/** The fields of the finding at `path`. */
export function listRemovedFieldsAt(snapshot: Snapshot, path: FieldPath): readonly RemovedField[] {
  return indexRemovedFields(snapshot, snapshot.object).get(printPath(path)) ?? [];
}

const indexRemovedFields = memoizeByHistory(
  (snapshot) =>
    new Map(groupRemovedFields(snapshot).flatMap((group) => group.map(({ path }) => [printPath(path), group]))),
);

/** The other managers whose values a removal takes along. Empty unless it deserves a warning. */
export function listLosers(snapshot: Snapshot, field: RemovedField): readonly ManagedFieldsEntry[] {
  // A field that only lacks its post-renderer has not left the files, and `stale-patch` has its cure.
  if (hasUnpassedPatch(snapshot, field.path)) return [];
  const holders = [...listAdoptedOwners(snapshot, field), ...field.others];
  if (holders.length === 0 || isHarmfulRemoval(snapshot, field)) return holders;
  return findRowsOf(snapshot, [field]).some((row) => rateRow(snapshot, row) === "warning") ? holders : [];
}

function describeRemovedFields(snapshot: Snapshot, group: NonEmptyArray<RemovedField>): RowFinding {
  const { live } = snapshot;
  const fieldsWithUnknownDefault = group.filter(({ becomes }) => becomes === "unknown");
  const isBeingDeleted =
    live.state === "live" && stringAt(live.live.object, "metadata", "deletionTimestamp") !== undefined;
  const removesFinalizer = isBeingDeleted && group.some(({ path }) => isAtOrBelow(path, finalizersPath));
  const adoptedOwners = [...new Set(group.flatMap((field) => listAdoptedOwners(snapshot, field)))];
  const reason = explainRemoval(snapshot, group, adoptedOwners);
  const place = locateFieldGroup(snapshot, group);
  const unownedChanges = place.rows.filter(
    (row) => listOtherHolders(snapshot, row).length === 0 && judgeRow(snapshot, row) === "undone",
  );
  const isHarmful = group.some((field) => isHarmfulRemoval(snapshot, field));
  const finding: RowFinding = {
    ...place,
    verdict: "changes",
    detail: `${formatList(describeRemovals(snapshot, group))}: ${reason}${mentionUnownedChanges(snapshot, unownedChanges)}${removesFinalizer ? ". The object disappears with its last finalizer" : ""}`,
    simulateAdvice: () => simulateKeepingFields(snapshot, group),
    managers: [...adoptedOwners, ...group.flatMap(({ others }) => others)],
    ...(fieldsWithUnknownDefault.length > 0 && {
      certainty: {
        kind: "serverDecides",
        reason: `the default of ${formatFieldPaths(fieldsWithUnknownDefault)} is not known`,
      },
    }),
    severity: isHarmful ? "warning" : "hint",
  };
  return mayKeepEstimatedRemovals(snapshot) ? qualifyEstimatedRemoval(snapshot, finding, group.length) : finding;
}

/**
 * Returns the field's managers if the field is deleted only because the deployer takes over their managedFields
 * entries, as Flux does with kubectl's entries. The file may never have had such a field. Returns an empty list if the
 * field is deleted for another reason.
 */
function listAdoptedOwners(snapshot: Snapshot, { path }: RemovedField): readonly ManagedFieldsEntry[] {
  const { live, kind, policy } = snapshot;
  if (policy?.managerAdoption === undefined || live.state !== "live") return [];
  const owners = listOwnersAtOrBelow(live.live, path, kind.type);
  return owners.every((owner) => isEntryAdoptedByApplier(snapshot, owner) && !isEntryOfApplier(snapshot, owner))
    ? owners
    : [];
}

function explainRemoval(
  snapshot: Snapshot,
  group: NonEmptyArray<RemovedField>,
  adoptedOwners: readonly ManagedFieldsEntry[],
): string {
  const { applier, policy } = snapshot;
  const pronoun = pluralize(group.length, "it", "them");
  if (applier.decided && applier.with === "replace")
    return `${policy?.replaceOption ?? "a replace"} leaves only what the file has`;
  if (adoptedOwners.length > 0)
    return `${withVerbSet(formatOwnerNames(snapshot, adoptedOwners))} ${pronoun}, and ${policy?.managerAdoption?.because}`;
  if (isFromChart(snapshot)) return `the chart no longer renders ${pronoun}`;
  return `${pluralize(group.length, "it is", "they are")} no longer in the file`;
}

function qualifyEstimatedRemoval(snapshot: Snapshot, finding: RowFinding, fieldCount: number): RowFinding {
  const failedRevision = findFailedRevision(snapshot);
  const subject = fieldCount === 1 ? "It stays" : "They stay";
  const pronoun = fieldCount === 1 ? "it" : "them";
  const revision = failedRevision === undefined ? "a failed upgrade" : `the failed revision ${failedRevision.number}`;
  return {
    ...finding,
    verdict: "possiblyChanges",
    detail: `${finding.detail}. ${subject} if only ${revision} set ${pronoun}${failedRevision ? ", and helm rollback undoes that revision only before this upgrade" : ""}`,
    ...(failedRevision && { severity: "warning", missingInput: "release" }),
  };
}

/** Names the parts of a removed field that were changed in the cluster, although no other manager owns them. */
function mentionUnownedChanges(snapshot: Snapshot, rows: readonly DiffRow[]): string {
  const fields = joinRows(snapshot, rows);
  if (fields.length === 0) return "";
  return `. That includes ${formatFieldPaths(fields)}, whose live ${pluralize(fields.length, "value is", "values are")} not from your files`;
}

/**
 * Whether a removal does harm even if it is the user's own. The three-way diff tells whether it undoes somebody's
 * change.
 */
function isHarmfulRemoval(snapshot: Snapshot, { path, becomes, others }: RemovedField): boolean {
  const isReset = typeof becomes !== "string";
  return (
    (isReset && ["data", "permissions", "traffic"].includes(categorizeField(snapshot, path))) ||
    others.some((owner) => owner.operation === "Apply" || getManagerRole(snapshot, owner) === "controller") ||
    isAtOrBelow(path, finalizersPath) ||
    isAtOrBelow(path, ownerReferencesPath)
  );
}

const finalizersPath = fieldPath("metadata", "finalizers");
const ownerReferencesPath = fieldPath("metadata", "ownerReferences");
