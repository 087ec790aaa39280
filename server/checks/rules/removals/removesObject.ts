import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../../shared/manifest/objectKey.ts";
import { isDataLoss, judgeDeletion } from "../../../../shared/ownership/consequences/data/judgeDeletion.ts";
import type { PrunedObject } from "../../../../shared/ownership/model/applyPolicy.ts";
import type { DataImpact } from "../../../../shared/ownership/model/data.ts";
import type { AdvisedCommand, Finding, FindingStatement } from "../../../../shared/ownership/model/finding.ts";
import { decodeLiveObject, type LiveSource } from "../../../../shared/ownership/model/snapshot.ts";
import { buildKeepCommand } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { formatObjectKey } from "../../../../shared/ownership/wording/words.ts";
import { formatList, pluralize } from "../../../../shared/util/text.ts";
import {
  type AbandonedClaims,
  describeDataImpact,
  findAbandonedClaims,
  withFilledSecretKeys,
} from "../advice/dataLoss.ts";
import type { Rule } from "../rule.ts";
import { describeK3sStorageLoss } from "./k3sStorage.ts";

/**
 * Helm, Flux or Argo CD applied an object that the files no longer have. Helm deletes it, and so do the other two with
 * `prune`. Changing the name or namespace has the same effect: the old one is deleted, and the new one starts empty.
 * Where the old one stays, this is information. The message starts with "Data loss" for [an object that holds
 * data](../limits.md#what-counts-as-data-loss), such as a PVC, a Namespace or an operator's database, and for a renamed
 * object that leaves its PVCs behind. It says so if the data is retained.
 *
 * A Flux `Kustomization` or `HelmRelease`, or an Argo CD `Application` or `ApplicationSet`, may take along all that it
 * deployed. The plan lists those objects too, and each that holds data gets a finding of its own.
 *
 * The finding appears at the changed line that causes the deletion, or for a deleted file at what listed or applies it.
 * If no single change explains it, it appears at the chart's version, the kustomization's `resources` or the folder's
 * first object.
 *
 * An object of a chart that gets the annotation `helm.sh/hook` leaves its release too, and the finding appears at that
 * annotation. A pre-upgrade hook replaces the live object first, so `helm.sh/resource-policy: keep` must then be in the
 * template.
 *
 * If one commit changes both the files and the spec of a `Kustomization`, `HelmRelease` or `Application`, its
 * controller can deploy the new files with the old spec. What that would delete with its data is reported as "may", at
 * that object.
 *
 * What was applied is read from the `Kustomization` or `Application` in the cluster, or from Helm's last release.
 * Without that release, it is the live objects with its annotations. If none of these is available, the plan says that
 * deletions were not checked. A generated ConfigMap or Secret that only gets another hash is listed in the plan,
 * without a finding, unless the old one keeps an Application OutOfSync.
 *
 * If a part of the unit was not rendered, or Helm's stored values were not read, an object with data that the rendering
 * lacks is reported as "may", unless the apply is known to change nothing. Use `--fetch` or `--read-release` to find
 * out, or accept the cause with `--out-of-scope`.
 *
 * If Argo CD tracks by label, it also prunes an object that was never in Git, because an operator copied that label to
 * it.
 *
 * A loss of data fails `check`, although it is a warning. If it is meant, pass `--fail-on error`.
 *
 * What to do: usually a deletion is intended. If not, the editor's [quick fixes](../editor.md#see-what-your-branch-will-do)
 * undo the change and protect the data. To keep an object of a chart, annotate the live object with
 * `helm.sh/resource-policy: keep`. That protects it from an upgrade only: an uninstall reads the annotation from the
 * release, so suspend a `HelmRelease` before you remove it. With a `Kustomization` or `Application`, put the object
 * back with `kustomize.toolkit.fluxcd.io/prune: disabled` or `argocd.argoproj.io/sync-options: Prune=false`, and remove
 * it once that has been applied. The Application then stays OutOfSync unless the object also has
 * `argocd.argoproj.io/compare-options: IgnoreExtraneous`.
 */
export const removesObject: Rule = {
  code: "removes-object",
  severity: "warning",
  check(snapshot, prediction, report) {
    const { replaces = [], live, object } = snapshot;
    const storageLoss = describeK3sStorageLoss(snapshot, prediction);
    if (storageLoss !== undefined) report(storageLoss);
    if (replaces.length === 0) return;
    const finding = describePrunedObjects(replaces, "source" in live ? live.source : undefined);
    const [abandonedClaims] = replaces.flatMap(
      (replaced) => findAbandonedClaims(replaced.live, object.value) ?? findAbandonedVolumes(replaced) ?? [],
    );
    if (abandonedClaims === undefined || finding.verdict === "keeps") return report(finding);
    // Do not offer the command that keeps the old object, because the renamed object would still start without the old
    // object's data.
    const detail = `${finding.detail}, and ${abandonedClaims.consequence}`;
    report({ ...finding, verdict: "losesData", detail, advice: abandonedClaims.advice, command: undefined });
  },
};

function findAbandonedVolumes(replaced: PrunedObject): AbandonedClaims | undefined {
  const impact = getDataImpact(replaced);
  if (impact.kind !== "retained" || !impact.isInVolumes) return undefined;
  return {
    consequence: "the new one will start on empty PVCs",
    advice: "Keep the old name, or first move the data to the new PVCs",
  };
}

/**
 * Builds the finding for objects that are no longer in the files. If the deployer deletes any of them, the finding
 * names only the deleted objects. `source` is the cluster that the advised command targets.
 */
export function describePrunedObjects(
  objects: readonly PrunedObject[],
  source: LiveSource | undefined,
): FindingStatement & Pick<Finding, "path" | "severity"> {
  const path = fieldPath("metadata", "name");
  const deletedObjects = objects.filter(({ notPrunedReason }) => notPrunedReason === undefined).sort(compareByDataLoss);
  const [firstDeletedObject] = deletedObjects;
  if (firstDeletedObject === undefined) {
    const { notPrunedReason: reason, origin, leftover } = objects[0] ?? {};
    const keptNames = objects
      .filter((object) => object.notPrunedReason === reason && object.origin === origin)
      .map(formatObjectName);
    return {
      path,
      severity: leftover?.severity ?? "information",
      verdict: "keeps",
      detail: `delete ${formatList(keptNames)}, ${origin ?? "no longer in the files"}: ${reason}${leftover ? `. ${leftover.consequence}` : ""}`,
      advice: leftover?.advice,
    };
  }
  const deletedNames = deletedObjects.map(describeDeletedObject);
  const { unit, cause: otherCause } = deletedObjects.find((object) => object.cause === undefined) ?? firstDeletedObject;
  const cause = otherCause ?? `${pluralize(deletedNames.length, "it is", "they are")} no longer part of ${unit}`;
  const deletion = `delete ${formatList(deletedNames)}: ${cause}`;
  const lostObjects = deletionLosesData(firstDeletedObject) ? deletedObjects.filter(deletionLosesData) : deletedObjects;
  return {
    path,
    severity: "warning",
    lostObjects: lostObjects.map(({ live }) => readObjectKey(live)),
    ...chooseVerdict(firstDeletedObject),
    detail: firstDeletedObject.race === undefined ? deletion : `${deletion}. ${firstDeletedObject.race}`,
    advice: adviseOnKeepingObject(firstDeletedObject),
    command:
      source !== undefined && deletedObjects.length === 1
        ? planKeepingPrunedObject(firstDeletedObject, source)
        : undefined,
  };
}

function describeDeletedObject(object: PrunedObject): string {
  const impact = getDataImpact(object);
  // If the deletion is certain and only the data loss is in doubt, say "the data of" the object, so that the "may" in
  // the message refers to the data. If `race` is set, the deletion itself is in doubt, as when it depends on a race
  // between the new files and the old spec.
  if (impact.kind === "atRisk" && object.race === undefined)
    return `the data of ${formatObjectName(object)} (${impact.reason})`;
  return `${formatObjectName(object)}${describeDataImpact(impact) ?? (object.cascades ? " with what it deployed" : "")}`;
}

function chooseVerdict(object: PrunedObject): Pick<FindingStatement, "verdict" | "dataLoss"> {
  if (!deletionLosesData(object)) return { verdict: object.race === undefined ? "changes" : "possiblyChanges" };
  const isCertain = object.race === undefined && getDataImpact(object).kind === "lost";
  return isCertain ? { verdict: "losesData" } : { verdict: "mayLoseData", dataLoss: true };
}

function getDataImpact({ dataImpact, live }: PrunedObject): DataImpact {
  return withFilledSecretKeys(dataImpact ?? judgeDeletion(live), live);
}

/**
 * The hover text for a removed object, which no longer has a manifest. It has no advice, since the finding's message is
 * shown above it.
 */
export function explainPrunedObject({ notPrunedReason, tool }: PrunedObject): string {
  return notPrunedReason === undefined
    ? `${tool} deletes it once it applies these files`
    : `It stays in the cluster, and ${tool} no longer updates it`;
}

/** A comparator that puts objects whose deletion loses data first, and of those the certain losses. */
export function compareByDataLoss(a: PrunedObject, b: PrunedObject): number {
  const rank = (object: PrunedObject): number =>
    Number(deletionLosesData(object)) + Number(getDataImpact(object).kind === "lost");
  return rank(b) - rank(a);
}

export function deletionLosesData(object: PrunedObject): boolean {
  return isDataLoss(getDataImpact(object));
}

function adviseOnKeepingObject({
  tool,
  keepAnnotation,
  keepsManualAnnotation,
  preventPruneAdvice,
}: PrunedObject): string {
  if (preventPruneAdvice !== undefined) return preventPruneAdvice;
  return keepsManualAnnotation
    ? `To keep it, first annotate the live object with "${keepAnnotation}". The upgrade then leaves it behind, outside the release`
    : `To keep it: undo this, annotate it with "${keepAnnotation}", let ${tool} apply that, then remove it. ${tool} then no longer updates it`;
}

function planKeepingPrunedObject(object: PrunedObject, source: LiveSource): AdvisedCommand | undefined {
  const { live, keepAnnotation, keepsManualAnnotation, isKeptIfAnnotated = false } = object;
  if (!keepsManualAnnotation) return undefined;
  const target = { source, live: decodeLiveObject(live), namespace: stringAt(live, "metadata", "namespace") };
  return buildKeepCommand(target, keepAnnotation.replace(": ", "="), "annotate the live object", isKeptIfAnnotated);
}

function formatObjectName({ live }: PrunedObject): string {
  return formatObjectKey(readObjectKey(live));
}
