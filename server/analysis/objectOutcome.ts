/** What an apply does to one object, in a form small enough to keep for every object after its snapshot is dropped. */

import { difference, intersection, isEmpty } from "../../shared/fieldpath/set.ts";
import { isHelmManager } from "../../shared/manifest/helmMetadata.ts";
import { describeRemovals, findPossibleHelm3ReplicaResets } from "../../shared/ownership/droppedFields.ts";
import {
  type FinalApplyOutcome,
  findOutdatedCrdCaveat,
  getFinalApplyOutcome,
  isRecreatedByDeployer,
} from "../../shared/ownership/outcome.ts";
import { computeAppliedLeafFields, findAppliersManagedFieldsEntry } from "../../shared/ownership/owners.ts";
import type { LiveLookupResult, Snapshot } from "../../shared/ownership/snapshot.ts";
import { findMissingRequiredSecretKey } from "../../shared/ownership/unknownInputs.ts";
import { unknownLastReleaseCaveat } from "../../shared/ownership/unpatchedFields.ts";
import type { NotCheckedReason } from "../deployers/applyUnit.ts";
import { getGapCauseOfRead } from "../live/gapCauseOfRead.ts";
import { findHelm3ReleaseOfObject, findHelmReleaseOfObject } from "../live/releases.ts";
import type { LiveStatus, ObjectOutcome, PlanAction } from "../model/plan.ts";
import { doesAnyRuleReportFailure } from "../rules/check.ts";
import { listRefusedRedefinitions } from "../rules/sameObjectTwice.ts";

/** Summarizes what an apply does to one object. `isFullyParsed` is false if syntax errors made the parser skip parts of the document. */
export function summarizeOutcome(snapshot: Snapshot, isFullyParsed: boolean, hasError: boolean): ObjectOutcome {
  const { applier, live, kind } = snapshot;
  const isRedefinitionRefused = listRefusedRedefinitions(snapshot).length > 0;
  const outcome: FinalApplyOutcome = isRedefinitionRefused
    ? { verdict: "refused", serverMessage: undefined, uncertain: [] }
    : getFinalApplyOutcome(snapshot);
  // Without a live object to compare with, the only verdict that can be predicted is that the API server rejects the manifest.
  const isVerdictKnown = outcome.verdict === "refused" || live.state === "live" || live.state === "absent";
  const verdict = isVerdictKnown && isFullyParsed ? outcome.verdict : undefined;
  const action = choosePlanAction(snapshot, verdict);
  const release = findHelm3ReleaseOfObject(snapshot);
  const readableRelease = findHelmReleaseOfObject(snapshot);
  const missingKey = findMissingRequiredSecretKey(snapshot);
  const [possibleReset] = release === undefined ? [] : describeRemovals(snapshot, findPossibleHelm3ReplicaResets(snapshot));
  return {
    action,
    ...(action === "fail" && !hasError && doesAnyRuleReportFailure(snapshot) && { isFailureWaived: true }),
    verdict,
    applier,
    live: toLiveStatus(live),
    readableRelease,
    ...(readableRelease && { otherWrites: classifyNonHelmWrites(snapshot) }),
    ...(missingKey !== undefined && { missingKey }),
    schemaSource: kind.schemaSource,
    serverMessage: outcome.serverMessage,
    notJudged: action === "notChecked" ? outcome.uncertain : [],
    ...(action === "notChecked" && { notChecked: explainNotChecked(snapshot, outcome.uncertain) }),
    ...(release && { release: { ...release, ...(possibleReset !== undefined && { mayReset: possibleReset }) } }),
  };
}

function classifyNonHelmWrites(snapshot: Snapshot): ObjectOutcome["otherWrites"] {
  const { live, applier, object, kind } = snapshot;
  const entries = live.state === "live" ? live.live.managedFields : [];
  const otherEntries = entries.filter((entry) => entry.subresource !== "status" && !isHelmManager(entry.manager));
  if (otherEntries.length === 0) return undefined;
  // Only a server-side apply records every field that it sends.
  const ownEntry = applier.decided && applier.with === "server-side" ? findAppliersManagedFieldsEntry(snapshot) : undefined;
  const lostFields = ownEntry && difference(computeAppliedLeafFields([object.value], kind), ownEntry.fields);
  return lostFields && otherEntries.some(({ fields }) => !isEmpty(intersection(lostFields, fields))) ? "displaced" : "elsewhere";
}

function toLiveStatus(answer: LiveLookupResult): LiveStatus {
  return "live" in answer ? { state: answer.state, source: answer.source } : answer;
}

function choosePlanAction(snapshot: Snapshot, verdict: ObjectOutcome["verdict"]): PlanAction {
  switch (verdict) {
    case "conflict":
    case "refused":
      return "fail";
    case "creates":
      return "create";
    case "changes":
      return isRecreatedByDeployer(snapshot) ? "replace" : "update";
    case "unchanged":
      return isRecreatedByDeployer(snapshot) ? "replace" : "unchanged";
    default:
      return "notChecked";
  }
}

function explainNotChecked(snapshot: Snapshot, uncertainReasons: readonly string[]): NotCheckedReason {
  const { live, applier, kind, object, policy, renderFacts } = snapshot;
  const reason = uncertainReasons[0] ?? "the result cannot be predicted";
  const cause = getGapCauseOfRead(live);
  if (live.state === "ownersUnknown") return { cause, reason, nextStep: "Save the live object again with --show-managed-fields" };
  if (live.state === "off" || live.state === "untrusted")
    return { cause, reason, nextStep: "Connect to its cluster, or save its live object" };
  if (live.state === "pending") return { cause, reason: "its live object has not been read yet", nextStep: "Check it again" };
  if ("message" in live) return { cause, reason: live.message, nextStep: "Check that kubectl can get this object" };
  if (findOutdatedCrdCaveat(snapshot) !== undefined)
    return {
      cause: "no-schema",
      reason,
      nextStep: `Check again once "kubectl explain ${object.kind} --api-version ${object.apiVersion}" works`,
    };
  if (reason === unknownLastReleaseCaveat)
    return { cause: "unknown-input", reason, nextStep: "Read it with --read-release, or from the status bar" };
  if (!applier.decided) return { cause: "unknown-applier", reason, nextStep: "Name the field manager that applies it" };
  if (policy?.unmodelled?.[0] !== undefined)
    return { cause: "unsupported", reason: policy.unmodelled[0], nextStep: `Preview the change with ${policy.tool}` };
  if (kind.schemaSource === "deduced") return { cause: "no-schema", reason, nextStep: "Provide its CustomResourceDefinition" };
  // Suggest Helm's dry run: this tool's own would send the same rendering, with the same unknown fields.
  if (policy?.tool === "Helm" && renderFacts?.unknownInputs)
    return { cause: "unknown-input", reason, nextStep: "Compare with helm upgrade --dry-run=server" };
  return {
    cause: live.state === "live" && live.stale !== undefined ? "stale" : "unknown-input",
    reason,
    nextStep: "Run a server-side dry run",
  };
}
