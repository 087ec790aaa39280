/** Finds what admission changed in a live object whose file need not be at hand. */

import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import { memoize } from "../../../util/collections.ts";
import type { AdmissionChange } from "../../model/admissionChange.ts";
import { declaredByUser } from "../../model/confidence.ts";
import { isInLastRelease } from "../../model/releaseState.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { ownsLastAppliedAnnotation } from "../../owners/owners.ts";
import { findBase } from "../history/base.ts";
import { findAdmissionChange } from "./changes.ts";

export function findChangeOfLastApply(snapshot: Snapshot, path: FieldPath): AdmissionChange | undefined {
  const recorded = toRecordedApply(snapshot);
  return (recorded && findAdmissionChange(recorded, path)) ?? findAdmissionChange(snapshot, path);
}

/** The snapshot of the client-side apply that the last-applied annotation records. */
const toRecordedApply = memoize((snapshot: Snapshot): Snapshot | undefined => {
  const { live, object } = snapshot;
  if (live.state !== "live" || isInLastRelease(snapshot)) return undefined;
  const entry = live.live.managedFields.find(ownsLastAppliedAnnotation);
  if (entry === undefined) return undefined;
  const clientSide: Snapshot = {
    ...snapshot,
    applier: {
      decided: true,
      manager: entry.manager,
      with: "client-side",
      force: null,
      confidence: declaredByUser,
      evidence: "",
    },
  };
  const { record } = findBase(clientSide);
  return record === undefined ? undefined : { ...clientSide, object: { ...object, value: record } };
});
