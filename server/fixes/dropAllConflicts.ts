import { equalPaths } from "../../shared/fieldpath/pathElement.ts";
import { type DroppedFields, dropFields } from "../../shared/manifest/dropFields.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import { isSelfConflict } from "../../shared/ownership/owners.ts";
import { predict } from "../../shared/ownership/predict.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { listed, shortPath } from "../../shared/ownership/words.ts";
import { canBeLeft } from "./dropField.ts";
import type { Fix, Offer, Proposal } from "./fix.ts";
import { maxTitle } from "./titles.ts";

const applyConflict = "apply-conflict";

/**
 * Leaves the conflicting fields of the document to their owners, as far as the objects stay valid without; the title names those that go.
 * Never preferred: the file loses what it says of them.
 */
export const dropAllConflicts: Fix = {
  id: "drop-all-conflicts",
  codes: [applyConflict],
  offer({ snapshot, path, document, preferredOnly }) {
    if (preferredOnly) return [];
    return proposalsFor(document).filter(({ resolves }) =>
      resolves?.some((one) => one.snapshot === snapshot && equalPaths(one.path, path)),
    );
  },
};

/** The same object for each of the document's findings: whoever shows them does so once. */
const proposalsFor = memoize((document: readonly Snapshot[]): readonly Proposal[] => {
  const dropped: DroppedFields[] = [];
  const resolves: Offer["resolves"][number][] = [];
  let total = 0;
  for (const snapshot of document) {
    const conflicts = predict(snapshot).conflicts.filter(({ managers }) => !isSelfConflict(snapshot, managers));
    const paths = conflicts.filter((conflict) => canBeLeft(snapshot, conflict)).map(({ path }) => path);
    const without = dropFields(snapshot.object, paths, snapshot.kind.type);
    const refused = new Set(without.refused.map(({ path }) => path));
    dropped.push(without);
    total += conflicts.length;
    for (const path of paths) if (!refused.has(path)) resolves.push({ snapshot, code: applyConflict, path });
  }
  if (resolves.length < 2) return [];
  const names = resolves.map(({ path }) => shortPath(path));
  const named = `Remove ${listed(names, names.length)} from the file`;
  const isNamed = named.length <= maxTitle && new Set(names).size === names.length;
  // "Some" could be taken for the others.
  if (!isNamed && names.length < total) return [];
  const title = isNamed ? named : `Remove ${total === 2 ? "both" : `all ${total}`} fields that others set from the file`;
  return [{ title, edits: dropped.flatMap(({ edits }) => edits), resolves }];
});
