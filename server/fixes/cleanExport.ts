import { dropFields } from "../../shared/manifest/dropFields.ts";
import { findServerSetFields } from "../../shared/ownership/exportLeftovers.ts";
import { formatCount } from "../../shared/ownership/words.ts";
import type { Fix } from "./fix.ts";

/** Removes all server-set fields that an export from a cluster left in the manifest. */
export const cleanExport: Fix = {
  id: "clean-export",
  codes: ["server-set-field", "stale-resource-version"],
  offer({ snapshot, code, path }) {
    const { object, kind } = snapshot;
    const leftovers = findServerSetFields(snapshot);
    const refused = new Set(dropFields(object, leftovers, kind.type).refused.map((removal) => removal.path));
    const removable = leftovers.filter((leftover) => !refused.has(leftover));
    const resolves = [path, ...removable].map((resolvedPath) => ({
      snapshot,
      code: resolvedPath === path ? code : "server-set-field",
      path: resolvedPath,
    }));
    return {
      title: `Remove from the file what only the server sets (${formatCount(removable.length, "field")})`,
      link: `Remove ${formatCount(removable.length, "field")} from file`,
      preferred: refused.size === 0,
      removes: removable.map((leftover) => ({ path: leftover })),
      resolves,
    };
  },
};
