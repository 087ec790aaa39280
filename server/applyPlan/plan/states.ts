/** An object before and after the apply, for diffs and ownership views. */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { hasPlaceholderAtOrBelow } from "../../../shared/manifest/placeholders.ts";
import { predictStateAfter } from "../../../shared/ownership/consequences/stateAfter.ts";
import { randomInputName } from "../../../shared/ownership/model/renderFacts.ts";
import { isSimulated, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { convertFieldPath } from "../../../shared/ownership/owners/recordedType.ts";
import { findUnknownInputAffecting } from "../../../shared/ownership/prediction/unknownInputs.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { findUndeployedReason } from "../../checks/rules/public.ts";
import type { BeforeAfterStates } from "../types/plannedObject.ts";

export function predictBeforeAfterStates(snapshot: Snapshot, locate: BeforeAfterStates["locate"]): BeforeAfterStates {
  const { live, kind, object, names } = snapshot;
  const stateBefore = "live" in live ? live.live : undefined;
  return {
    before: stateBefore,
    after: findUndeployedReason(snapshot) ? stateBefore : predictStateAfter(snapshot),
    type: kind.type,
    names,
    isUnknown: (path) =>
      (hasPlaceholderAtOrBelow(object, path, kind.type) && !isAsInBase(snapshot, path)) ||
      (findUnknownInputAffecting(snapshot, path) !== undefined && differsFromLive(snapshot, path)),
    locate(path, pathType = kind.type) {
      const writtenPath = convertFieldPath(object.value, path, pathType, kind.type);
      return writtenPath && locate(writtenPath);
    },
  };
}

/**
 * Whether a placeholder is unchanged from the simulated base. A random value changes even if its placeholder does not.
 */
function isAsInBase(snapshot: Snapshot, path: FieldPath): boolean {
  return (
    isSimulated(snapshot.live) &&
    !differsFromLive(snapshot, path) &&
    findUnknownInputAffecting(snapshot, path) !== randomInputName
  );
}

/**
 * Whether the rendered value of a field differs from its live value. If they are equal, the field is not shown as a
 * change, even if it depends on an unknown input.
 */
function differsFromLive({ live, object, kind }: Snapshot, path: FieldPath): boolean {
  const renderedValue = valueAtPath(object.value, path, kind.type);
  return (
    "live" in live &&
    renderedValue !== undefined &&
    !equalValues(renderedValue, valueAtPath(live.live.object, path, kind.type) ?? null)
  );
}
