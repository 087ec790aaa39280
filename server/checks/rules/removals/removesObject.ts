import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../../shared/manifest/objectKey.ts";
import { findAcceptingIgnore, namesObject } from "../../../../shared/ownership/consequences/data/acceptedLoss.ts";
import { isDataLoss, judgeDeletion } from "../../../../shared/ownership/consequences/data/judgeDeletion.ts";
import type { DataImpact } from "../../../../shared/ownership/model/data.ts";
import {
  type DeletionDoubt,
  type DeletionRow,
  mayBeDeleted,
  toDeletionRow,
} from "../../../../shared/ownership/model/deletion.ts";
import type { AdvisedCommand, Finding, FindingStatement } from "../../../../shared/ownership/model/finding.ts";
import { describeScopeFlag, formatNextStep } from "../../../../shared/ownership/model/nextStep.ts";
import { decodeLiveObject, type LiveSource, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { buildKeepCommand, joinKeepCommands } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { formatObjectKey } from "../../../../shared/ownership/wording/words.ts";
import { formatList, pluralize } from "../../../../shared/util/text.ts";
import {
  type AbandonedClaims,
  describeDataImpact,
  findAbandonedClaims,
  withFilledSecretKeys,
} from "../advice/dataLoss.ts";
import type { Rule } from "../rule.ts";
import { findK3sStorageRow, locateK3sValues } from "./k3sStorage.ts";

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
 * A loss of data fails `check`, although it is a warning. If it is meant, [accept it by its
 * name](../ci.md#accept-a-deletion) with the entry that the finding prints.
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
    const storageRow = findK3sStorageRow(snapshot, prediction);
    if (storageRow !== undefined) report({ ...describeDeletions([storageRow]), path: locateK3sValues(object.value) });
    if (replaces.length === 0) return;
    const { rows, acceptedLosses } = setAsideAcceptedRows(
      snapshot,
      replaces.map((replaced) => toDeletionRow(replaced)),
    );
    const described = describeDeletions(rows, "source" in live ? live.source : undefined);
    const finding = acceptedLosses.length === 0 ? described : { ...described, acceptedLosses };
    const [abandonedClaims] = rows.flatMap(
      (replaced) => findAbandonedClaims(replaced.live, object.value) ?? findAbandonedVolumes(replaced) ?? [],
    );
    if (abandonedClaims === undefined || finding.verdict === "keeps") return report(finding);
    // Do not offer the command that keeps the old object, because the renamed object would still start without the old
    // object's data.
    const detail = `${finding.detail}, and ${abandonedClaims.consequence}`;
    report({
      ...finding,
      verdict: "losesData",
      detail,
      deletionParts: undefined,
      advice: abandonedClaims.advice,
      command: undefined,
    });
  },
};

/** One new object may take the place of several. While one of them loses data unaccepted, the finding names only such. */
function setAsideAcceptedRows({ ignores }: Snapshot, rows: readonly DeletionRow[]) {
  const losses = rows.filter((row) => mayBeDeleted(row) && deletionLosesData(row));
  const acceptedLosses = losses.flatMap(({ key }) => {
    const by = findAcceptingIgnore(
      ignores.filter((ignore) => namesObject(ignore, key)),
      removesObject,
      ".metadata.name",
    );
    return by === undefined ? [] : { object: key, by };
  });
  return acceptedLosses.length === losses.length
    ? { rows, acceptedLosses: [] }
    : { rows: rows.filter(({ key }) => !acceptedLosses.some(({ object }) => object === key)), acceptedLosses };
}

function findAbandonedVolumes(replaced: DeletionRow): AbandonedClaims | undefined {
  const impact = getDataImpact(replaced);
  if (impact.kind !== "retained" || !impact.isInVolumes) return undefined;
  return {
    consequence: "the new one will start on empty PVCs",
    advice: "Keep the old name, or first move the data to the new PVCs",
  };
}

/**
 * Words the finding for rows of the table of deletions. If any object may be deleted, the finding names only those that
 * may. `source` is the cluster that the advised command targets.
 */
export function describeDeletions(
  rows: readonly DeletionRow[],
  source?: LiveSource,
): FindingStatement & Pick<Finding, "path" | "severity"> {
  const path = fieldPath("metadata", "name");
  const deletedRows = rows.filter(mayBeDeleted).sort(compareByDataLoss);
  const [first] = deletedRows;
  if (first === undefined) return { path, ...describeKeptObjects(rows) };
  const { outcome } = first;
  const names = formatList(deletedRows.map(describeDeletedObject));
  const condition = "condition" in outcome ? outcome.condition : undefined;
  const explain = (count: number): string =>
    [explainDeletion(deletedRows.find(({ cause }) => !cause) ?? first, count), condition].filter(Boolean).join(". ");
  // The claims of an unknown chart have no names.
  const lostObjects = (deletionLosesData(first) ? deletedRows.filter(deletionLosesData) : deletedRows)
    .filter(({ key }) => key.name !== "")
    .map(({ live }) => readObjectKey(live));
  const acceptedLosses = deletedRows
    .filter((row) => getDataImpact(row).kind === "exempt")
    .map(({ live }) => ({ object: readObjectKey(live), by: { kind: "dataKinds" } }) as const);
  const keptRows = deletedRows.filter(isWorthKeeping);
  const commands =
    source && outcome.kind === "deleted" ? keptRows.flatMap((row) => planKeepingPrunedObject(row, source) ?? []) : [];
  return {
    path,
    severity: "warning",
    ...(lostObjects.length > 0 && { lostObjects }),
    ...(acceptedLosses.length > 0 && { acceptedLosses }),
    ...chooseVerdict(first),
    detail: `delete ${names}: ${explain(deletedRows.length)}`,
    ...(first.subject === undefined && { deletionParts: { subject: names, reasonForSeveral: explain(2) } }),
    advice: outcome.kind === "unknown" ? adviseOnDoubt(outcome) : keptRows[0] && adviseOnKeepingObject(keptRows[0]),
    command: joinKeepCommands(commands),
  };
}

/** An object that certainly has no data needs no rescue, since Git can restore it. */
function isWorthKeeping(row: DeletionRow): boolean {
  const impact = getDataImpact(row);
  return row.cascades === true || impact.kind !== "none" || !impact.isCertain;
}

function describeKeptObjects(rows: readonly DeletionRow[]): FindingStatement & Pick<Finding, "severity"> {
  const keptRows = rows.flatMap((row) => (row.outcome.kind === "kept" ? { ...row, reason: row.outcome.reason } : []));
  const { reason, origin, leftover } = keptRows[0] ?? {};
  const names = keptRows.filter((row) => row.reason === reason && row.origin === origin).map(formatObjectName);
  return {
    severity: leftover?.severity ?? "information",
    verdict: "keeps",
    detail: `delete ${formatList(names)}, ${origin ?? "no longer in the files"}: ${reason}${leftover ? `. ${leftover.consequence}` : ""}`,
    advice: leftover?.advice,
  };
}

function explainDeletion({ cause, owner, unit = "the apply", outcome }: DeletionRow, count: number): string {
  if (owner !== undefined && count > 1) return `they go with ${formatObjectKey(owner)}`;
  if (cause !== undefined) return cause;
  return outcome.kind === "unknown"
    ? `what was rendered of ${unit} lacks ${pluralize(count, "it", "them")}`
    : `${pluralize(count, "it is", "they are")} no longer part of ${unit}`;
}

function describeDeletedObject(row: DeletionRow): string {
  if (row.subject !== undefined) return row.subject;
  const impact = getDataImpact(row);
  // If the deletion is certain and only the data loss is in doubt, say "the data of" the object, so that the "may" in
  // the message refers to the data.
  if (impact.kind === "atRisk" && isCertainDeletion(row))
    return `the data of ${formatObjectName(row)} (${impact.reason})`;
  return `${formatObjectName(row)}${describeDataImpact(impact) ?? (row.cascades ? " with what it deployed" : "")}`;
}

function isCertainDeletion({ outcome }: DeletionRow): boolean {
  return outcome.kind === "deleted" && outcome.isCertain;
}

function chooseVerdict(row: DeletionRow): Pick<FindingStatement, "verdict" | "dataLoss"> {
  if (!deletionLosesData(row)) return { verdict: isCertainDeletion(row) ? "changes" : "possiblyChanges" };
  const isCertain = isCertainDeletion(row) && getDataImpact(row).kind === "lost";
  return isCertain ? { verdict: "losesData" } : { verdict: "mayLoseData", dataLoss: true };
}

type JudgedObject = Pick<DeletionRow, "live" | "dataImpact">;

function getDataImpact({ dataImpact, live }: JudgedObject): DataImpact {
  return withFilledSecretKeys(dataImpact ?? judgeDeletion(live), live);
}

/**
 * The hover text for a removed object, which no longer has a manifest. It has no advice, since the finding's message is
 * shown above it.
 */
export function explainPrunedObject(row: DeletionRow): string {
  return mayBeDeleted(row)
    ? `${row.tool} deletes it once it applies these files`
    : `It stays in the cluster, and ${row.tool} no longer updates it`;
}

/** A comparator that puts objects whose deletion loses data first, and of those the certain losses. */
export function compareByDataLoss(a: JudgedObject, b: JudgedObject): number {
  const rank = (object: JudgedObject): number =>
    Number(deletionLosesData(object)) + Number(getDataImpact(object).kind === "lost");
  return rank(b) - rank(a);
}

export function deletionLosesData(object: JudgedObject): boolean {
  return isDataLoss(getDataImpact(object));
}

function adviseOnDoubt({ gap: { cause, nextStep } }: DeletionDoubt): string {
  return [...(nextStep ? [formatNextStep(nextStep)] : []), `If it stays, pass ${describeScopeFlag(cause)}`].join(". ");
}

function adviseOnKeepingObject(row: DeletionRow): string | undefined {
  const { tool, keepAnnotation, keepsManualAnnotation, preventPruneAdvice } = row;
  if (preventPruneAdvice !== undefined || keepAnnotation === undefined) return preventPruneAdvice;
  const annotating = keepsManualAnnotation
    ? `To keep an object outside the release, first annotate the live one with "${keepAnnotation}"`
    : `To keep an object without its file: undo this, annotate it with "${keepAnnotation}", let ${tool} apply that, then remove it`;
  return `If this is a mistake, undo it. ${annotating}`;
}

function planKeepingPrunedObject(row: DeletionRow, source: LiveSource): AdvisedCommand | undefined {
  const { live, keepAnnotation, keepsManualAnnotation, isKeptIfAnnotated = false } = row;
  if (!keepsManualAnnotation || keepAnnotation === undefined) return undefined;
  const target = { source, live: decodeLiveObject(live), namespace: stringAt(live, "metadata", "namespace") };
  return buildKeepCommand(target, keepAnnotation.replace(": ", "="), "annotate the live object", isKeptIfAnnotated);
}

function formatObjectName({ live }: DeletionRow): string {
  return formatObjectKey(readObjectKey(live));
}
