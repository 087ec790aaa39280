import { dropFields } from "../../shared/manifest/dropFields.ts";
import { findServerSetFields } from "../../shared/ownership/exportLeftovers.ts";
import { formatCount } from "../../shared/ownership/words.ts";
import type { Fix } from "./fix.ts";

/** Removes all server-set fields that an export from a cluster left in the manifest. */
export const removeServerSetFields: Fix = {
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
    return {
      title: `Remove from the file what only the server sets (${formatCount(removablePaths.length, "field")})`,
      link: `Remove ${formatCount(removablePaths.length, "field")} from file`,
      preferred: unremovablePaths.size === 0,
      fieldRemovals: removablePaths.map((serverSetPath) => ({ path: serverSetPath })),
      resolves,
    };
  },
};
