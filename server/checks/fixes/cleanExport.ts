import { dropFields } from "../../../shared/manifest/dropFields.ts";
import { findServerSetFields } from "../../../shared/ownership/fields/exportLeftovers.ts";
import { formatCount } from "../../../shared/ownership/words.ts";
import type { FixProvider } from "./fix.ts";
import { keepsWritingField } from "./leaveField.ts";
import { isExportedFromCluster } from "./unowned/candidates.ts";
import { findUnownedFields } from "./unowned/unownedFields.ts";

/** The hover link of an export. A click takes the first fix that has it, which is the one for the whole file. */
export const exportFixLink = "Clean up the export";

/**
 * Removes all server-set fields that an export from a cluster left in one object. Without its `resourceVersion`, a field that a controller
 * keeps writing would silently undo that controller's work. So such a field goes too, though never on save, or the fix is not preferred.
 */
export const removeServerSetFields: FixProvider = {
  id: "clean-export",
  findingCodes: ["server-set-field", "stale-resource-version"],
  propose({ snapshot, code, path }) {
    const { object, kind } = snapshot;
    const serverSetPaths = findServerSetFields(snapshot);
    const unremovablePaths = new Set(dropFields(object, serverSetPaths, kind.type).refused.map((removal) => removal.path));
    const removablePaths = serverSetPaths.filter((serverSetPath) => !unremovablePaths.has(serverSetPath));
    const resolves = [path, ...removablePaths].map((resolvedPath) => ({
      snapshot,
      code: resolvedPath === path ? code : "server-set-field",
      path: resolvedPath,
    }));
    const movingFields = (isExportedFromCluster(snapshot) ? findUnownedFields(snapshot) : []).filter(
      ({ path: fieldPath, owners, state }) => state !== "locked" && keepsWritingField(snapshot, { path: fieldPath, managers: owners }),
    );
    const movingPaths = movingFields.flatMap((field) => (field.state === "ticked" && field.command === undefined ? [field.path] : []));
    const count = formatCount(removablePaths.length + movingPaths.length, "field");
    return {
      title: `Remove from the file what ${movingPaths.length > 0 ? "the cluster sets" : "only the server sets"} (${count})`,
      link: isExportedFromCluster(snapshot) ? exportFixLink : `Remove ${count} from file`,
      preferred: unremovablePaths.size === 0 && movingPaths.length === movingFields.length,
      isSkippedOnSave: movingFields.some(({ lack }) => lack !== undefined),
      fieldRemovals: [...removablePaths, ...movingPaths].map((removedPath) => ({ path: removedPath })),
      resolves,
    };
  },
};
