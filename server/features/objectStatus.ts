/**
 * Summarizes an apply's effect on one object, or why it is unknown, for the status bar and the code lens. A file's status
 * combines those of its objects.
 */
import { measureChangeExtent } from "../../shared/ownership/changedFields.ts";
import { isPartialManifest } from "../../shared/ownership/droppedFields.ts";
import { findKnownManager, forcesConflicts, getManagerDisplayName, kubectlClientSideManager } from "../../shared/ownership/managers.ts";
import { isAppliedClientSide } from "../../shared/ownership/migration.ts";
import { getFinalApplyOutcome, listRefusedFields } from "../../shared/ownership/outcome.ts";
import { predict } from "../../shared/ownership/predict.ts";
import type { Applier, LiveLookupResult, LiveSource, Snapshot } from "../../shared/ownership/snapshot.ts";
import { formatAge, formatCount, formatList } from "../../shared/ownership/words.ts";

/** The predicted effect of an apply on one object, or the reason why it is unknown. */
export interface ObjectApplyStatus {
  readonly state: ObjectApplyState;
  /** The code lens text, such as "Apply will fail (4 apply conflicts)"; undefined if there is nothing to compare with. */
  readonly sentence: string | undefined;
  /** `sentence` without its subject, such as "will fail (4 apply conflicts)". Set only if the result is known. */
  readonly effect?: string;
  /** The number of invalid fields, which make the apply fail regardless of conflicts. */
  readonly errors?: number;
  /** The status bar text if the state alone is not enough, such as "prod-eu unreachable". */
  readonly text?: string;
  /** The number of conflicts, or of fields that would change. */
  readonly count: number;
  /** The name of the kubeconfig context or saved file that the object is compared with. */
  readonly place: string | undefined;
  /** Who applies the object and how, such as "server-side as team-cd" or "by Argo CD, on a manual sync". */
  readonly appliedBy: string | undefined;
  /** Whether the object can be migrated to server-side apply. */
  readonly canMove: boolean;
  /** Why the result is unknown: a cluster, disk or settings problem. */
  readonly reason?: string;
}

/** In priority order: a file takes the first state that any of its objects has. */
export const applyStatesByPriority = [
  "fails",
  "asks",
  "deletes",
  "changes",
  "creates",
  "unreachable",
  "notConnected",
  "notChecked",
  "unchanged",
  "reading",
] as const;
export type ObjectApplyState = (typeof applyStatesByPriority)[number];

export function describeObjectStatus(snapshot: Snapshot): ObjectApplyStatus {
  const { applier, live } = snapshot;
  const commonStatus = {
    count: 0,
    place: "source" in live ? getContextOrFileName(live.source) : undefined,
    appliedBy: applier.decided ? [describeApplier(applier), ...describeDeployerPause(snapshot)].join(", ") : undefined,
    canMove: live.state === "live" && isAppliedClientSide(live.live),
  };
  const predictedStatus = describePredictedApply(snapshot);
  if (predictedStatus !== undefined)
    return {
      ...commonStatus,
      ...(isLastHelmReleaseUnread(snapshot) && { reason: lastReleaseUnreadMessage }),
      ...predictedStatus,
      sentence: `Apply ${predictedStatus.effect}`,
    };
  if (live.state === "live" || live.state === "absent") return { ...commonStatus, ...describeUnpredictableApply(snapshot) };
  return { ...commonStatus, sentence: undefined, ...describeUnavailableLiveObject(live) };
}

/** Builds the verdict for a code lens or preview, such as "Apply of overlays/prod would change 2 fields". */
export function describeVerdict({ sentence, effect }: ObjectApplyStatus, unitName: string | undefined): string | undefined {
  if (unitName === undefined || sentence === undefined) return sentence;
  return effect === undefined ? `${unitName}: ${sentence}` : `Apply of ${unitName} ${effect}`;
}

/** Explains why Flux or Argo CD is not currently applying the object. */
function describeDeployerPause({ policy }: Snapshot): readonly string[] {
  if (policy?.pauseReason === undefined) return [];
  return [policy.pauseReason === "suspended" ? "but suspended" : "on a manual sync"];
}

/**
 * Whether Helm 3's last release is needed but not loaded. Helm 3 removes fields that the last release set, even if other managers have set
 * them since.
 */
function isLastHelmReleaseUnread({ applier, live, released }: Snapshot): boolean {
  return applier.decided && applier.with === "helm3" && live.state === "live" && released === undefined;
}

const lastReleaseUnreadMessage = "Helm's last release isn't read: it may remove more. Click to read it";

type StatusDetails = Omit<ObjectApplyStatus, "place" | "appliedBy" | "canMove" | "count"> & Partial<Pick<ObjectApplyStatus, "count">>;

/** Describes what an apply would do; undefined if that cannot be predicted. */
function describePredictedApply(snapshot: Snapshot): Omit<StatusDetails, "sentence"> | undefined {
  const { live, applier } = snapshot;
  const { verdict } = getFinalApplyOutcome(snapshot);
  if (verdict === "refused" || verdict === "conflict") {
    const conflictCount = predict(snapshot).conflicts.length;
    const errors = verdict === "refused" ? listRefusedFields(snapshot).length : 0;
    const countTexts = [
      ...(errors > 0 ? [formatCount(errors, "error")] : []),
      ...(conflictCount > 0 ? [formatCount(conflictCount, "apply conflict")] : []),
    ];
    const effect = `will fail${countTexts.length === 0 ? "" : ` (${formatList(countTexts)})`}`;
    return { state: "fails", effect, errors, count: conflictCount, ...("message" in live && { reason: live.message }) };
  }
  if (live.state !== "absent" && (live.state !== "live" || live.stale !== undefined)) return undefined;
  if (verdict === "creates") return { state: "creates", effect: "would create it", count: 1 };
  if (verdict === "unchanged") {
    const exemptionNote = !applier.decided && applier.isExempt ? `: ${applier.evidence}` : "";
    return { state: "unchanged", effect: `would change nothing${exemptionNote}` };
  }
  if (verdict !== "changes") return undefined;
  // If the manifest is only part of the object, skip the count: fields declared elsewhere would wrongly count as removed.
  const changeSize = isPartialManifest(snapshot) ? undefined : measureChangeExtent(snapshot);
  if (changeSize === undefined || changeSize.fields === 0) return { state: "changes", effect: "would change it" };
  const restartNote = changeSize.rollsOut ? " and restart pods" : "";
  return { state: "changes", effect: `would change ${formatCount(changeSize.fields, "field")}${restartNote}`, count: changeSize.fields };
}

/** The status of an object whose apply can't be predicted. */
function describeUnpredictableApply(snapshot: Snapshot): StatusDetails {
  const { applier, live, kind, object, now } = snapshot;
  if (live.state === "live" && live.stale !== undefined) {
    const text = clusterFailureTexts[live.stale.state](getContextOrFileName(live.source));
    return {
      state: "unreachable",
      sentence: `Not checked: ${text}`,
      text,
      reason: `last read ${formatAge(live.readAt, now)}: ${live.stale.message}`,
    };
  }
  if (!applier.decided) {
    if (applier.ask) return { state: "asks", sentence: "Not checked: choose which tool applies this file", reason: applier.evidence };
    return { state: "notChecked", sentence: "Not checked", reason: applier.evidence };
  }
  const serverSideReason = kind.schemaSource === "deduced" ? `no schema found for ${object.kind}` : "only the cluster can tell";
  const reason =
    snapshot.policy?.unmodelled?.[0] ?? (applier.with === "server-side" ? serverSideReason : `applied ${describeApplier(applier)}`);
  return { state: "notChecked", sentence: `Not checked: ${reason}`, reason: formatList(getFinalApplyOutcome(snapshot).uncertain) };
}

function describeUnavailableLiveObject(
  live: Exclude<LiveLookupResult, { readonly state: "live" | "absent" }>,
): Omit<StatusDetails, "sentence"> & Partial<Pick<StatusDetails, "sentence">> {
  switch (live.state) {
    case "pending":
      return { state: "reading" };
    case "ownersUnknown":
      return {
        state: "notChecked",
        sentence: "Not checked: the live object was saved without its managed fields",
        reason: "Save the live object again with --show-managed-fields",
      };
    case "untrusted":
      return { state: "notConnected", text: "workspace not trusted", reason: live.message };
    case "off":
      return live.connect === undefined
        ? { state: "notConnected", reason: live.message }
        : { state: "notConnected", text: `not connected · ${live.connect.context}` };
    case "noSuchKind":
    case "ownersNotTracked":
      return { state: "notChecked", reason: live.message };
    default:
      return { state: "unreachable", text: clusterFailureTexts[live.state](getContextOrFileName(live.source)), reason: live.message };
  }
}

/** Short status bar texts for cluster failures. */
const clusterFailureTexts = {
  unreachable: (context: string) => `${context} unreachable`,
  slow: (context: string) => `${context} doesn't answer`,
  signedOut: (context: string) => `signed out of ${context}`,
  denied: (context: string) => `no access to ${context}`,
} as const;

type DecidedApplier = Extract<Applier, { readonly decided: true }>;

function getContextOrFileName(source: LiveSource): string {
  return source.from === "file" ? source.file : source.context;
}

/** Describes the applier, such as "server-side as team-cd", "by Helm, with force". */
export function describeApplier({
  manager,
  with: method,
  force,
}: Pick<DecidedApplier, "manager" | "with"> & Partial<Pick<DecidedApplier, "force">>): string {
  if (method === "helm3") return "by Helm 3";
  if (manager === kubectlClientSideManager) return "client-side by kubectl";
  const identity = { manager, operation: method === "server-side" ? "Apply" : "Update", apiVersion: "", subresource: "" } as const;
  const kind = manager === "kubectl" ? undefined : findKnownManager(identity)?.kind;
  const isDeploymentTool = kind === "deployer" || kind === "release";
  // Flux and Argo CD always override conflicts, and their own "force" option means recreating the object.
  const forceNote = force === true && !forcesConflicts(manager, "server-side") ? ", with force" : "";
  return isDeploymentTool ? `by ${getManagerDisplayName(identity, { aliases: {} })}${forceNote}` : `${method} as ${manager}${forceNote}`;
}
