/** The object and its managedFields as the API server stores them after an apply. */

import { predictUpdate } from "../../apply/predictUpdate.ts";
import type { Value } from "../../fieldpath/value.ts";
import { withDefaults } from "../model/defaults.ts";
import type { LiveObject, Snapshot } from "../model/snapshot.ts";
import { convertMaskedStringData } from "../model/stringData.ts";
import { getUpdateManager } from "../prediction/clientSideApply.ts";
import { predict } from "../prediction/predict.ts";
import { getNormalizedSentObject } from "../prediction/sentObject.ts";
import { withoutRefusedMigration } from "../refusals/decisiveWrite.ts";
import { predictDriftCorrection } from "./driftCorrection.ts";

export type ObjectState = Omit<LiveObject, "problems">;

/** The state after the apply, or after a forced one if it conflicts. Undefined if the result is not known. */
export function predictStateAfter(snapshot: Snapshot): ObjectState | undefined {
  if (withoutRefusedMigration(snapshot) !== snapshot) return predictStateAfter(withoutRefusedMigration(snapshot));
  const stateBefore = "live" in snapshot.live ? snapshot.live.live : undefined;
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
  const object =
    stateBefore === undefined ? mergedObject : withDefaults(snapshot, [], mergedObject, stateBefore.object).value;
  const managedFields = predictOwnersAfterPatch(snapshot, object) ?? state.managedFields;
  return predictDriftCorrection(snapshot, object) ?? { object, managedFields };
}

/**
 * Predicts the managedFields after a client-side patch or an update. Returns undefined for a server-side apply.
 *
 * The server adds defaults before it records the owners of a patch or an update, so the writer also owns the defaults.
 * A server-side apply owns only the fields that it sends.
 */
function predictOwnersAfterPatch(snapshot: Snapshot, object: Value): ObjectState["managedFields"] | undefined {
  const { applier, live, kind } = snapshot;
  if (!applier.decided || applier.with === "server-side" || live.state !== "live") return undefined;
  const { type, resetFields } = kind;
  return predictUpdate({
    live: live.live,
    object,
    type,
    manager: getUpdateManager(snapshot),
    subresource: "",
    resetFields,
  });
}
