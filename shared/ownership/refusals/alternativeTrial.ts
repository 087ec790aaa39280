/** Tries a pass as a guessed applier with the likeliest alternative, to see whether the guess decides. */

import { fieldSetFromPaths, hasAtOrBelow } from "../../fieldpath/set.ts";
import { memoize } from "../../util/collections.ts";
import { differsOnlyInNotation } from "../model/compareValues.ts";
import { findGuess } from "../model/confidence.ts";
import type { Snapshot } from "../model/snapshot.ts";
import { listOverwrittenFields } from "../prediction/contestedFields.ts";
import { type FieldConflict, predict } from "../prediction/predict.ts";
import { getFinalApplyOutcome } from "./outcome.ts";

/** What only the alternative does. */
export interface AlternativeHarm {
  readonly kind: "fails" | "overwrites";
  readonly fields: readonly [FieldConflict, ...FieldConflict[]];
  /** Whether each of these fields has the live value in another notation, or without its defaults. */
  readonly isOnlyNotation: boolean;
}

export const alternativeCondition = "if kubectl applies this file with --server-side";

/** Undefined if the guess changes nothing. Only a pass that has an alternative costs a second prediction. Memoized. */
export const tryAlternative: (snapshot: Snapshot) => AlternativeHarm | undefined = memoize((snapshot) => {
  const { applier, live } = snapshot;
  if (!applier.decided || applier.alternative === undefined || live.state !== "live") return undefined;
  if (live.stale !== undefined) return undefined;
  // An apply that fails is no pass, and has its own finding.
  if (["conflict", "refused"].includes(getFinalApplyOutcome(snapshot).verdict)) return undefined;
  const alternative = { ...snapshot, applier: applier.alternative, policy: undefined };
  const isForced = applier.alternative.force === true;
  const isSameValue = (field: FieldConflict): boolean => differsOnlyInNotation(snapshot, field);
  // Force on the guessed deployer's own values carries out the user's edit, unless they may be a stranger's.
  const mayUndo = ({ managers }: FieldConflict): boolean =>
    findGuess(applier.confidence.deployer) === "fields-taken" ||
    managers.some(({ manager }) => manager !== applier.manager);
  const contestedFields = isForced
    ? listOverwrittenFields(alternative).filter((field) => mayUndo(field) && !isSameValue(field))
    : predict(alternative).conflicts;
  // A field that the guessed applier takes from somebody else is contested with either tool, and has its own finding.
  const contestedAnyway = fieldSetFromPaths(listOverwrittenFields(snapshot).map(({ path }) => path));
  const [first, ...others] = contestedFields.filter(({ path }) => !hasAtOrBelow(contestedAnyway, path));
  if (first === undefined) return undefined;
  const fields = [first, ...others] as const;
  return { kind: isForced ? "overwrites" : "fails", fields, isOnlyNotation: fields.every(isSameValue) };
});
