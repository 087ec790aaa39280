import { findFieldOwners } from "../../../shared/ownership/owners/owners.ts";
import { isFilledByClusterIfOmitted } from "../../../shared/ownership/prediction/fields/injectedFields.ts";
import { fitFieldIntoTitle } from "../resolutions/titles.ts";
import type { FixProvider } from "./fix.ts";

/**
 * Removes a field that the API server would reject, ignore or set itself, and any emptied parent. Preferred if the
 * manifest creates the same object without it.
 */
export const removeField: FixProvider = {
  id: "remove-field",
  findingCodes: ["unknown-field", "status-ignored", "injected-placeholder", "null-value", "over-claimed"],
  propose({ snapshot, code, path }) {
    const { live, kind } = snapshot;
    const owners = live.state === "live" ? findFieldOwners(live.live, path, kind.type).owners : [];
    const preferred =
      code === "status-ignored" ||
      (code === "injected-placeholder" && isFilledByClusterIfOmitted(snapshot, path, owners));
    return {
      title: fitFieldIntoTitle(path, (name) => `Remove ${name} from the file`),
      link: "Remove from file",
      preferred,
      fieldRemovals: [{ path }],
    };
  },
};
