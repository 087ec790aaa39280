/** Makes the finding for a row of the table of deletions, wherever the row comes from. */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import type { DeletionRow } from "../../../shared/ownership/model/deletion.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import type { LiveSource, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { createFindingUnlessSuppressed, describeDeletions, removesObject } from "../../checks/rules/public.ts";

interface DeletionSite {
  readonly range: Range;
  /** Defaults to the object's name. */
  readonly path?: FieldPath;
  readonly unitName?: string;
}

/** Undefined if the user has suppressed it. `text` is that of the finding's file, which may hold an ignore comment. */
export function createDeletionFinding(
  row: DeletionRow & { readonly source?: LiveSource },
  site: DeletionSite,
  { levels, ignores, text = "" }: Pick<Snapshot, "levels" | "ignores"> & { readonly text?: string | undefined },
): Omit<Finding, "object"> | undefined {
  const statement = describeDeletions([row], row.source);
  return createFindingUnlessSuppressed({ levels, ignores, text }, removesObject, { ...statement, ...site });
}
