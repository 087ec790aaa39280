/** An object before and after the apply, for diffs and ownership views. */

import { predictUpdate } from "../../../shared/apply/predictUpdate.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../shared/manifest/placeholders.ts";
import { predict } from "../../../shared/ownership/predict.ts";
import { randomInputName } from "../../../shared/ownership/renderFacts.ts";
import { convertMaskedStringData } from "../../../shared/ownership/secrets.ts";
import { isSimulated, type Snapshot } from "../../../shared/ownership/snapshot.ts";
import { findUnknownInputAffecting } from "../../../shared/ownership/unknownInputs.ts";
import { getUpdateManager } from "../../../shared/ownership/writes/clientSideApply.ts";
import { withDefaults } from "../../../shared/ownership/writes/defaults.ts";
import { predictDriftCorrection } from "../../../shared/ownership/writes/driftCorrection.ts";
import { getNormalizedSentObject } from "../../../shared/ownership/writes/sentObject.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { findUndeployedReason } from "../../checks/rules/public.ts";
import type { BeforeAfterStates, ObjectState } from "../types/plan.ts";

export function predictBeforeAfterStates(snapshot: Snapshot, locate: BeforeAfterStates["locate"]): BeforeAfterStates {
  const { live, kind, object, names } = snapshot;
  const stateBefore = "live" in live ? live.live : undefined;
  return {
    before: stateBefore,
    after: findUndeployedReason(snapshot) ? stateBefore : predictStateAfter(snapshot, stateBefore),
    type: kind.type,
    names,
    isUnknown: (path) =>
      (hasPlaceholderAtOrBelow(object, path, kind.type) && !isAsInBase(snapshot, path)) ||
      (findUnknownInputAffecting(snapshot, path) !== undefined && differsFromLive(snapshot, path)),
    locate,
  };
}

/** A simulated base holds the same placeholder if the change leaves the value alone. A random value is new all the same. */
function isAsInBase(snapshot: Snapshot, path: FieldPath): boolean {
  return isSimulated(snapshot.live) && !differsFromLive(snapshot, path) && findUnknownInputAffecting(snapshot, path) !== randomInputName;
}

function predictStateAfter(snapshot: Snapshot, stateBefore: ObjectState | undefined): ObjectState | undefined {
  const { verdict, result, predictWithForce } = predict(snapshot);
  const forcedResult = result === undefined ? predictWithForce?.() : undefined;
  const state = forcedResult?.verdict === "accepted" ? forcedResult : result;
  if (state === undefined) {
    if (verdict === "unchanged") return stateBefore;
    return snapshot.live.state === "absent"
      ? { object: convertMaskedStringData(getNormalizedSentObject(snapshot)), managedFields: [] }
      : undefined;
  }
  const mergedObject = convertMaskedStringData(state.object);
  // The server sets default values again. Add them here too, or the diff would show removals that never happen.
  const object = stateBefore === undefined ? mergedObject : withDefaults(snapshot, [], mergedObject, stateBefore.object).value;
  const managedFields = predictOwnersAfterPatch(snapshot, object) ?? state.managedFields;
  return predictDriftCorrection(snapshot, object) ?? { object, managedFields };
}

/** The server adds defaults before it records a patch or an update, so their writer owns them. An apply owns only what it sends. */
function predictOwnersAfterPatch(snapshot: Snapshot, object: Value): ObjectState["managedFields"] | undefined {
  const { applier, live, kind } = snapshot;
  if (!applier.decided || applier.with === "server-side" || live.state !== "live") return undefined;
  const { type, resetFields } = kind;
  return predictUpdate({ live: live.live, object, type, manager: getUpdateManager(snapshot), subresource: "", resetFields });
}

/**
 * Whether the rendered value of a field differs from its live value. If they are equal, the field is not shown as a change, even if it
 * depends on an unknown input.
 */
function differsFromLive({ live, object, kind }: Snapshot, path: FieldPath): boolean {
  const renderedValue = valueAtPath(object.value, path, kind.type);
  return (
    "live" in live && renderedValue !== undefined && !equalValues(renderedValue, valueAtPath(live.live.object, path, kind.type) ?? null)
  );
}
