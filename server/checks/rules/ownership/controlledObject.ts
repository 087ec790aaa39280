import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { leaves, size } from "../../../../shared/fieldpath/set.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { findControllerReference } from "../../../../shared/ownership/consequences/controllers.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { evidencedStandings } from "../../../../shared/ownership/model/standing.ts";
import { isPlatformManager, isUsersOwnManager } from "../../../../shared/ownership/owners/managers.ts";
import { findAppliersManagedFieldsEntry } from "../../../../shared/ownership/owners/owners.ts";
import { listContestedFields, listOverwrittenFields } from "../../../../shared/ownership/prediction/contestedFields.ts";
import type { FieldConflict } from "../../../../shared/ownership/prediction/predict.ts";
import { formatFieldPaths } from "../../../../shared/ownership/wording/groupByAncestor.ts";
import { formatOwnerNames } from "../../../../shared/ownership/wording/words.ts";
import { isBuiltInKind } from "../../../../shared/schema/bundled.ts";
import { describeDiscardedSecretKeys } from "../removals/replacedSecret.ts";
import type { Rule, RuleFinding } from "../rule.ts";

/**
 * The live object has a controller `ownerReference`, so a controller generates it from another object and may revert
 * what you apply.
 *
 * The same holds where you change a field of an object that a cloud's add-on manager or an operator mostly wrote, such
 * as CoreDNS on EKS.
 *
 * An ExternalSecret with the creation policy `Owner` or `Orphan` deletes every key of its Secret that it does not write
 * itself, so the message names those of your file.
 *
 * Not reported where the apply changes nothing, or where your manifest sets the reference itself.
 *
 * What to do: make the change in the object that the message names, or in the configuration of the add-on or operator.
 */
export const controlledObject: Rule = {
  code: "controlled-object",
  severity: "warning",
  check(snapshot, { verdict }, report) {
    const { live, object } = snapshot;
    const discardedKeys = describeDiscardedSecretKeys(snapshot);
    if (discardedKeys !== undefined) return report(discardedKeys);
    const liveObject = getUpToDateLiveObject(live);
    const controllerRef = findControllerReference(liveObject);
    const isClusterExport = ["uid", "resourceVersion", "creationTimestamp"].some(
      (name) => stringAt(object.value, "metadata", name) !== undefined,
    );
    if (controllerRef === undefined) return reportPlatformFields(snapshot, report);
    if (!isClusterExport && (verdict === "unchanged" || findControllerReference(object.value) !== undefined)) return;
    const kind = stringAt(controllerRef, "kind") ?? "";
    const name = stringAt(controllerRef, "name") ?? "";
    // A ReplicaSet is named `<Deployment name>-<pod-template-hash>`, so removing the hash gives the Deployment's name.
    const hashSuffix = `-${stringAt(liveObject, "metadata", "labels", "pod-template-hash") ?? ""}`;
    const objectToEdit =
      kind === "ReplicaSet" && name.endsWith(hashSuffix)
        ? `Deployment ${name.slice(0, -hashSuffix.length)}`
        : `${kind} ${name}`;
    report({
      path: fieldPath("kind"),
      verdict: "note",
      detail: `An edit may be reverted: ${kind} ${name} controls this ${object.kind}`,
      advice: `Change ${objectToEdit} instead`,
    });
  },
};

function reportPlatformFields(snapshot: Snapshot, report: (finding: RuleFinding) => void): void {
  const editedFields = listEditedPlatformFields(snapshot);
  if (editedFields.length === 0) return;
  const managers = [...new Set(editedFields.flatMap((field) => field.managers))];
  const fieldNames = formatFieldPaths(editedFields, 2);
  report({
    path: fieldPath("kind"),
    verdict: "note",
    detail: `An edit may be reverted: ${formatOwnerNames(snapshot, managers)} manages this ${snapshot.object.kind} and sets ${fieldNames}`,
    advice: "Make the change in the configuration of that add-on or operator",
    managers,
  });
}

const maxFilledInFields = 4;

/**
 * Lists the fields that a platform's field manager owns and that the manifest would change. Empty unless platform
 * managers wrote most of the object.
 */
function listEditedPlatformFields(snapshot: Snapshot): readonly FieldConflict[] {
  const { live, applier, names } = snapshot;
  const entries = live.state === "live" ? live.live.managedFields.filter(({ subresource }) => subresource === "") : [];
  const isPlatform = ({ manager }: ManagedFieldsEntry): boolean =>
    isPlatformManager(manager) &&
    !isUsersOwnManager(manager, names.us) &&
    !(applier.decided && applier.manager === manager);
  if (!entries.some(isPlatform)) return [];
  // A custom resource that the user has applied is the operator's input, however much the operator writes back.
  if (!isBuiltInKind(snapshot.object) && findAppliersManagedFieldsEntry(snapshot) !== undefined) return [];
  const platformLead = entries.reduce(
    (lead, entry) => lead + (isPlatform(entry) ? 1 : -1) * size(leaves(entry.fields)),
    0,
  );
  // On a small object, an operator can own more fields than the applier just by filling in a few. So if the applier has
  // a managedFields entry, the platform's lead over all other managers together must exceed `maxFilledInFields` fields.
  if (platformLead <= (findAppliersManagedFieldsEntry(snapshot) === undefined ? 0 : maxFilledInFields)) return [];
  // If the applier is unknown, assume a forced kubectl apply: which values differ does not depend on the tool.
  const forcingApplier = {
    decided: true,
    manager: "kubectl",
    with: "server-side",
    force: true,
    standings: evidencedStandings,
    evidence: "",
  } as const;
  const contestedFields = applier.decided
    ? listContestedFields(snapshot)
    : listOverwrittenFields({ ...snapshot, applier: forcingApplier });
  return contestedFields
    .filter(({ managers }) => managers.some(isPlatform))
    .map((field) => ({ ...field, managers: field.managers.filter(isPlatform) }));
}
