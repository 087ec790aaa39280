/** Splits a contested field into hunks, and says who made each. */

import type { Hunk } from "../../../hunks/hunks.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import type { FieldValueChange } from "../../wording/changeText.ts";
import { getShownSentValue } from "../placeholderValues.ts";
import { findAuthorship } from "./authorship.ts";
import { findFieldBase } from "./fieldBase.ts";
import { memoizeByHistory } from "./memoizeByHistory.ts";
import { listStoredHunks } from "./storedHunks.ts";

/** Defaults and notation make no hunk. The hunks' paths start at the field. Memoized. */
export const listFieldHunks: (snapshot: Snapshot, change: FieldValueChange) => readonly Hunk[] =
  memoizeByHistory(computeHunks);

function computeHunks(snapshot: Snapshot, change: FieldValueChange): readonly Hunk[] {
  const { path, sent, live } = change;
  const { changedBy } = findAuthorship(snapshot, change);
  const fieldBase = findFieldBase(snapshot, path);
  const base = changedBy !== "unknown" && fieldBase.kind === "proven" ? fieldBase.value : undefined;
  const hunks = listStoredHunks(snapshot, path, { base, file: getShownSentValue(snapshot, path, sent), live });
  // The field's authorship has more evidence than its base, such as who owns a default.
  return changedBy === "me" || changedBy === "them" ? hunks.map((hunk) => ({ ...hunk, changedBy })) : hunks;
}
