/** Finds why an object may be out of sync again soon after a successful apply. */

import { type FieldPath, fieldPath, isAtOrBelow } from "../../../fieldpath/pathElement.ts";
import { findIgnoredField } from "../../model/ignoredFields.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { listOverwrittenFields } from "../../prediction/contestedFields.ts";
import { findValidationErrors } from "../../prediction/schemaProblems.ts";
import { listRandomFields } from "../../prediction/unknownInputs.ts";
import { formatShortFieldPath } from "../../wording/words.ts";
import { findUnsettledField, listSuspectedMutations, mayBeRewritten } from "./settling.ts";

export interface SettlingRisk {
  readonly path: FieldPath;
  /** Why the object may go out of sync, as a clause: "admission seems to have changed image at the last sync". */
  readonly reason: string;
  readonly isByAdmission?: true;
}

export function findSettlingRisk(snapshot: Snapshot): SettlingRisk | undefined {
  const randomPaths = listComparedRandomFields(snapshot);
  const randomPath = randomPaths.find((path) => !isAtOrBelow(path, fieldPath("metadata"))) ?? randomPaths[0];
  if (randomPath !== undefined)
    return { path: randomPath, reason: "each new rendering of its chart has another random value" };
  const rewritten = listOverwrittenFields(snapshot).find((conflict) => mayBeRewritten(snapshot, conflict));
  if (rewritten !== undefined) return { path: rewritten.path, reason: "another program may write to it again" };
  const mutation = listSuspectedMutations(snapshot).find(
    ({ difference }) => !findUnsettledField(snapshot, difference.path),
  );
  const path = mutation?.difference.path;
  if (path !== undefined)
    return {
      path,
      reason: `admission seems to have changed ${formatShortFieldPath(path)} at the last sync`,
      isByAdmission: true,
    };
  // For some seconds after a CRD changes, watches that are already open still use the old schema and drop the new
  // fields. So the deployer's cache may miss a field that the CRD gains in this sync.
  const { kind, live } = snapshot;
  if (kind.typeBeforeApply === undefined || live.state !== "live") return undefined;
  const countUnknownFields = (state: Snapshot): number =>
    findValidationErrors(state).filter((error) => error.kind === "undeclared").length;
  if (
    countUnknownFields({ ...snapshot, kind: { ...kind, type: kind.typeBeforeApply } }) <= countUnknownFields(snapshot)
  )
    return undefined;
  return {
    path: fieldPath("kind"),
    reason: "Argo CD's cache may miss a field that its CRD gains in the same sync",
  };
}

/** The values that the chart generates at random, and that no ignore rule hides. */
export function listComparedRandomFields(snapshot: Snapshot): readonly FieldPath[] {
  const selectors = snapshot.policy?.comparison?.ignoredFields ?? [];
  const isCompared = (livePath: FieldPath): boolean =>
    // Without a live object, ignore rules cannot be resolved to exact paths. Assume that a rule hides the field if it
    // starts at the same top-level field.
    snapshot.live.state === "live"
      ? findIgnoredField(snapshot, livePath) === undefined
      : !selectors.some(([key]) => typeof key !== "string" || isAtOrBelow(livePath, fieldPath(key)));
  return listRandomFields(snapshot)
    .filter(({ livePath }) => isCompared(livePath))
    .map(({ path }) => path);
}
