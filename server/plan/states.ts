/** An object before and after the apply, for diffs and ownership views. */

import { equalValues } from "../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { touchesPlaceholder } from "../../shared/manifest/placeholders.ts";
import { withDefaults } from "../../shared/ownership/defaults.ts";
import { predict } from "../../shared/ownership/predict.ts";
import { convertMaskedStringData } from "../../shared/ownership/secrets.ts";
import { getDeployedObject } from "../../shared/ownership/sentObject.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { findUnknownInput } from "../../shared/ownership/unknownInputs.ts";
import { valueAtPath } from "../../shared/typed/atPath.ts";
import type { ObjectState, ObjectStates } from "../model/plan.ts";

export function predictStates(snapshot: Snapshot, locate: ObjectStates["locate"]): ObjectStates {
  const { live, kind, object, names } = snapshot;
  const before = "live" in live ? live.live : undefined;
  return {
    before,
    after: predictAfter(snapshot, before),
    type: kind.type,
    names,
    isUnknown: (path) =>
      touchesPlaceholder(object, path, kind.type) || (findUnknownInput(snapshot, path) !== undefined && differsFromLive(snapshot, path)),
    locate,
  };
}

function predictAfter(snapshot: Snapshot, before: ObjectState | undefined): ObjectState | undefined {
  const { verdict, result, forced } = predict(snapshot);
  const byForce = result === undefined ? forced?.() : undefined;
  const state = byForce?.verdict === "accepted" ? byForce : result;
  if (state === undefined) {
    if (verdict === "unchanged") return before;
    return snapshot.live.state === "absent"
      ? { object: convertMaskedStringData(getDeployedObject(snapshot)), managedFields: [] }
      : undefined;
  }
  const merged = convertMaskedStringData(state.object);
  // The server fills defaults in again: without them a diff would show removals that never happen.
  const object = before === undefined ? merged : withDefaults(snapshot, [], merged, before.object).value;
  return { object, managedFields: state.managedFields };
}

/** A field that renders as its live value is not shown as a change, whatever it depends on. */
function differsFromLive({ live, object, kind }: Snapshot, path: FieldPath): boolean {
  const rendered = valueAtPath(object.value, path, kind.type);
  return "live" in live && rendered !== undefined && !equalValues(rendered, valueAtPath(live.live.object, path, kind.type) ?? null);
}
