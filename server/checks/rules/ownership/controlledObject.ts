import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { type FieldPath, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { leaves, size } from "../../../../shared/fieldpath/set.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { knownFromEvidence } from "../../../../shared/ownership/model/confidence.ts";
import type { ValueOrigin } from "../../../../shared/ownership/model/origin.ts";
import { getUpToDateLiveObject, type LiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isPlatformManager, isUsersOwnManager } from "../../../../shared/ownership/owners/managers.ts";
import { findValueOrigin } from "../../../../shared/ownership/owners/origin/findOrigin.ts";
import {
  findControllerReference,
  findObjectToEdit,
} from "../../../../shared/ownership/owners/origin/owningResource.ts";
import { readPlatformOrigin } from "../../../../shared/ownership/owners/origin/platformOrigins.ts";
import { findAppliersManagedFieldsEntry } from "../../../../shared/ownership/owners/owners.ts";
import { listDiffRows } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { formatFieldPaths } from "../../../../shared/ownership/wording/groupByAncestor.ts";
import {
  describePlaceOfChange,
  formatOriginSource,
  getOriginActor,
} from "../../../../shared/ownership/wording/originText.ts";
import { isBuiltInKind } from "../../../../shared/schema/bundled.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { formatList } from "../../../../shared/util/text.ts";
import { describeDiscardedSecretKeys } from "../removals/replacedSecret.ts";
import type { Rule, RuleFinding } from "../rule.ts";

/**
 * The live object has a controller `ownerReference`, so a controller generates it from another object and may revert
 * what you apply.
 *
 * The same holds where you change a field of an object that a cloud's add-on manager or an operator mostly wrote, such
 * as CoreDNS on EKS. An add-on of k3s is recognized by its annotations, and one of Kubernetes' add-on manager, as on
 * GKE and AKS, by the label `addonmanager.kubernetes.io/mode: Reconcile`.
 *
 * An ExternalSecret with the creation policy `Owner` or `Orphan` deletes every key of its Secret that it does not write
 * itself, so the message names those of your file.
 *
 * Otherwise it is not reported where the apply changes nothing, or where your manifest sets the reference itself.
 *
 * What to do: make the change in the object that the message names, or in the configuration of the add-on or operator.
 *
 * k3s and RKE2 apply the manifest of each add-on again whenever a server starts, and k3s also rewrites the manifests
 * that it ships. To keep a change, create an empty file with the manifest's name and `.skip`, such as
 * `local-storage.yaml.skip`, in `/var/lib/rancher/k3s/server/manifests` (`rke2` for RKE2) on every server. The objects
 * stay, but upgrades no longer update them. `--disable` would delete them.
 *
 * The add-on manager applies its own copy about once a minute, so only the platform's settings can change such an
 * add-on. If your cluster has no add-on manager, the label came with a copied manifest, and you can remove it.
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
    if (controllerRef === undefined)
      return verdict === "unchanged" ? undefined : reportPlatformFields(snapshot, report);
    if (!isClusterExport && (verdict === "unchanged" || findControllerReference(object.value) !== undefined)) return;
    const kind = stringAt(controllerRef, "kind") ?? "";
    const name = stringAt(controllerRef, "name") ?? "";
    report({
      path: fieldPath("kind"),
      verdict: "note",
      detail: `An edit may be reverted: ${kind} ${name} controls this ${object.kind}`,
      advice: `Change ${formatOriginSource(findObjectToEdit(liveObject, controllerRef))} instead`,
    });
  },
};

function reportPlatformFields(snapshot: Snapshot, report: (finding: RuleFinding) => void): void {
  const { live, names, object } = snapshot;
  if (live.state !== "live") return;
  const context = { ...snapshot, live: live.live };
  // This runs at each keystroke, and reading an entry's whole origin costs far more than ruling a platform out.
  const entries = live.live.managedFields.filter(
    (entry) =>
      entry.subresource === "" &&
      (isPlatformManager(entry.manager) || readPlatformOrigin(live.live, entry) !== undefined),
  );
  if (entries.length === 0 || countLeadInFields(live.live, entries) <= 0) return;
  const origins = entries
    .map((entry) => findValueOrigin(context, entry))
    .filter((origin) => isPlatform(snapshot, origin));
  const editedFields = listEditedPlatformFields(snapshot, live.live, origins);
  const editedOrigins = [...new Set(editedFields.flatMap((field) => field.origins))];
  const [origin] = editedOrigins;
  if (origin === undefined) return;
  const actors = formatList([...new Set(editedOrigins.map((edited) => getOriginActor(edited, names)))]);
  const source = origin.source === undefined ? "" : ` (${formatOriginSource(origin.source)})`;
  report({
    path: fieldPath("kind"),
    verdict: "note",
    detail: `An edit may be reverted: ${actors}${source} manages this ${object.kind} and sets ${formatFieldPaths(editedFields, 2)}`,
    advice: describePlaceOfChange(origin) ?? "Make the change in the configuration of that add-on or operator",
    managers: editedOrigins.map(({ entry }) => entry),
  });
}

function isPlatform({ applier, names }: Snapshot, { kind, entry: { manager } }: ValueOrigin): boolean {
  // The add-on manager runs kubectl, so its entry has the same name as the user's.
  if (kind === "addonManager") return true;
  const isUsers = isUsersOwnManager(manager, names.us) || (applier.decided && applier.manager === manager);
  return !isUsers && (kind === "k3sAddon" || isPlatformManager(manager));
}

/** How many more fields these entries own than all others together. */
function countLeadInFields(live: LiveObject, entries: readonly ManagedFieldsEntry[]): number {
  return live.managedFields
    .filter(({ subresource }) => subresource === "")
    .reduce((lead, entry) => lead + (entries.includes(entry) ? 1 : -1) * countFields(entry), 0);
}

const countFields = memoize(({ fields }: ManagedFieldsEntry): number => size(leaves(fields)));

const maxFilledInFields = 4;

/**
 * Lists the fields that a platform's field manager owns and that the manifest would change. Empty unless platform
 * managers wrote most of the object.
 */
function listEditedPlatformFields(
  snapshot: Snapshot,
  live: LiveObject,
  origins: readonly ValueOrigin[],
): readonly { readonly path: FieldPath; readonly origins: readonly ValueOrigin[] }[] {
  if (origins.length === 0) return [];
  const { object, applier } = snapshot;
  const platformEntries = origins.map(({ entry }) => entry);
  const appliersEntry = findAppliersManagedFieldsEntry(snapshot);
  const hasOwnEntry = appliersEntry !== undefined && !platformEntries.includes(appliersEntry);
  // A custom resource that the user has applied is the operator's input, however much the operator writes back.
  if (!isBuiltInKind(object) && hasOwnEntry) return [];
  // On a small object, an operator can own more fields than the applier just by filling in a few. So if the applier has
  // a managedFields entry, the platform's lead over all other managers together must exceed `maxFilledInFields` fields.
  if (countLeadInFields(live, platformEntries) <= (hasOwnEntry ? maxFilledInFields : 0)) return [];
  // If the applier is unknown, assume a forced kubectl apply: which values differ does not depend on the tool.
  const forcingApplier = {
    decided: true,
    manager: "kubectl",
    with: "server-side",
    force: true,
    confidence: knownFromEvidence,
    evidence: "",
  } as const;
  return listDiffRows(applier.decided ? snapshot : { ...snapshot, applier: forcingApplier })
    .filter(({ isChanged }) => isChanged)
    .map(({ path, holders }) => ({ path, origins: origins.filter(({ entry }) => holders.includes(entry)) }))
    .filter((field) => field.origins.length > 0);
}
