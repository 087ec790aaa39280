/** The hunks of a dispute. They are computed on request, so a keystroke does not pay for them. */

import type { FieldDiff } from "../../../shared/fieldDiff.ts";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isAtOrBelow, pathsOverlap } from "../../../shared/fieldpath/pathElement.ts";
import type { Hunk } from "../../../shared/hunks/hunks.ts";
import { maskText } from "../../../shared/masking/tokens.ts";
import { listFieldHunks } from "../../../shared/ownership/prediction/history/fieldHunks.ts";
import { findReplacement } from "../../../shared/ownership/refusals/excludedFields.ts";
import { buildFieldDiff } from "../../../shared/ownership/wording/buildFieldDiff.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import { markHiddenWrites } from "./hiddenWrites.ts";
import type { Dispute } from "./model.ts";

/** The paths of these hunks start at the object, since a dispute about extra fields covers several. */
export function listDisputeHunks(dispute: Dispute): readonly Hunk[] {
  const { snapshot, kind, field, leftovers, respellings } = dispute;
  const changes = kind === "extra" ? leftovers.map(({ path, live }) => ({ path, live })) : [field];
  const hunks = changes.flatMap((change) =>
    [...listFieldHunks(snapshot, change), ...respellings].map((hunk) => ({
      ...hunk,
      path: [...change.path, ...hunk.path],
    })),
  );
  const isShown = ({ path }: Hunk): boolean => changes.some((change) => pathsOverlap(change.path, path));
  return [...hunks, ...listHiddenReplacements(dispute).filter((hunk) => !isShown(hunk))];
}

/**
 * The hidden values that stand in the field's place, such as a token for a `secretKeyRef`. They are masked here, since
 * what hides a finding's diff knows only the finding's own fields.
 */
function listHiddenReplacements({ snapshot, field }: Dispute): readonly Hunk[] {
  const writes = findReplacement(snapshot, field.path)?.added ?? [];
  const { hiddenPaths = [] } = markHiddenWrites(snapshot, { intent: "take-theirs", writes });
  return writes
    .filter(({ path }) => hiddenPaths.includes(path))
    .map(({ path, value }) => {
      const live = maskText(typeof value === "string" ? value : printJson(value), hashWithProcessKey);
      return { kind: "value", path, items: [], file: undefined, live, changedBy: "them" };
    });
}

/** The lines of a dispute. Their `hunkIndex` refers to `listDisputeHunks`. Several fields are each named by a label. */
export function buildDisputeDiff(dispute: Dispute, maxLinesPerSide?: number): FieldDiff {
  const { kind, field } = dispute;
  const hunks = listDisputeHunks(dispute);
  const isOneField = kind !== "extra" && hunks.every(({ path }) => isAtOrBelow(path, field.path));
  return buildFieldDiff(hunks, isOneField ? field.path : [], maxLinesPerSide);
}
