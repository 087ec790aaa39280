/** What an apply does to one object, in a form small enough to keep for every object after its snapshot is dropped. */

import { difference, intersection, isEmpty } from "../../shared/fieldpath/set.ts";
import { isHelmManager } from "../../shared/manifest/helmMetadata.ts";
import { describeRemovals, findPossibleResets } from "../../shared/ownership/droppedFields.ts";
import { getOutcome, isRecreated } from "../../shared/ownership/outcome.ts";
import { findOwnEntry, listAppliedLeaves } from "../../shared/ownership/owners.ts";
import type { LiveAnswer, Snapshot } from "../../shared/ownership/snapshot.ts";
import { findMissingDemandedKey } from "../../shared/ownership/unknownInputs.ts";
import { needsLastRelease } from "../../shared/ownership/unpatchedFields.ts";
import type { NotChecked } from "../deployers/applyUnit.ts";
import { findDecidingRelease, findReadableRelease } from "../live/releases.ts";
import type { LiveStatus, ObjectOutcome, PlanAction } from "../model/plan.ts";
import { reportsFailure } from "../rules/check.ts";

/** `isParsed`: false where parts of the document were skipped because they do not parse. */
export function summarizeOutcome(snapshot: Snapshot, isParsed: boolean, hasError: boolean): ObjectOutcome {
  const { applier, live, kind } = snapshot;
  const outcome = getOutcome(snapshot);
  // Without a live object to compare with, only a refusal can be known.
  const isKnown = outcome.verdict === "refused" || live.state === "live" || live.state === "absent";
  const verdict = isKnown && isParsed ? outcome.verdict : undefined;
  const action = chooseAction(snapshot, verdict);
  const release = findDecidingRelease(snapshot);
  const readableRelease = findReadableRelease(snapshot);
  const missingKey = findMissingDemandedKey(snapshot);
  const [mayReset] = release === undefined ? [] : describeRemovals(snapshot, findPossibleResets(snapshot));
  return {
    action,
    ...(action === "fail" && !hasError && reportsFailure(snapshot) && { isFailureWaived: true }),
    verdict,
    applier,
    live: toLiveStatus(live),
    readableRelease,
    ...(readableRelease && { otherWrites: findOtherWrites(snapshot) }),
    ...(missingKey !== undefined && { missingKey }),
    schemaSource: kind.schemaSource,
    serverMessage: outcome.serverMessage,
    notJudged: action === "notChecked" ? outcome.uncertain : [],
    ...(action === "notChecked" && { notChecked: explainNotChecked(snapshot, outcome.uncertain) }),
    ...(release && { release: { ...release, ...(mayReset !== undefined && { mayReset }) } }),
  };
}

function findOtherWrites(snapshot: Snapshot): ObjectOutcome["otherWrites"] {
  const { live, applier, object, kind } = snapshot;
  const entries = live.state === "live" ? live.live.managedFields : [];
  const others = entries.filter((entry) => entry.subresource !== "status" && !isHelmManager(entry.manager));
  if (others.length === 0) return undefined;
  // Only a server-side apply records every field that it sends.
  const own = applier.decided && applier.with === "server-side" ? findOwnEntry(snapshot) : undefined;
  const lost = own && difference(listAppliedLeaves([object.value], kind), own.fields);
  return lost && others.some(({ fields }) => !isEmpty(intersection(lost, fields))) ? "displaced" : "elsewhere";
}

function toLiveStatus(answer: LiveAnswer): LiveStatus {
  return "live" in answer ? { state: answer.state, source: answer.source } : answer;
}

function chooseAction(snapshot: Snapshot, verdict: ObjectOutcome["verdict"]): PlanAction {
  switch (verdict) {
    case "conflict":
    case "refused":
      return "fail";
    case "creates":
      return "create";
    case "changes":
      return isRecreated(snapshot) ? "replace" : "update";
    case "unchanged":
      return isRecreated(snapshot) ? "replace" : "unchanged";
    default:
      return "notChecked";
  }
}

function explainNotChecked({ live, applier, kind, policy, renderFacts }: Snapshot, uncertain: readonly string[]): NotChecked {
  const reason = uncertain[0] ?? "the result cannot be predicted";
  if (live.state === "ownersUnknown") return { reason, nextStep: "Save the live object again with --show-managed-fields" };
  if (live.state === "off" || live.state === "untrusted") return { reason, nextStep: "Connect to its cluster, or save its live object" };
  if (live.state === "pending") return { reason: "its live object has not been read yet", nextStep: "Check it again" };
  if ("message" in live) return { reason: live.message, nextStep: "Check that kubectl can get this object" };
  if (reason === needsLastRelease) return { reason, nextStep: "Read it with --read-release, or from the status bar" };
  if (!applier.decided) return { reason, nextStep: "Name the field manager that applies it" };
  if (policy?.unmodelled?.[0] !== undefined) return { reason: policy.unmodelled[0], nextStep: `Preview the change with ${policy.tool}` };
  if (kind.schemaSource === "deduced") return { reason, nextStep: "Provide its CustomResourceDefinition" };
  // A dry run of our own would send the same unknown fields.
  if (policy?.tool === "Helm" && renderFacts?.unknownInputs) return { reason, nextStep: "Compare with helm upgrade --dry-run=server" };
  return { reason, nextStep: "Run a server-side dry run" };
}
