import { isFilledAnyway } from "../../shared/ownership/injectedFields.ts";
import { findOwners } from "../../shared/ownership/owners.ts";
import type { Fix } from "./fix.ts";
import { fitFieldIntoTitle } from "./titles.ts";

/**
 * Removes a field that the API server would reject, ignore or set itself, and any emptied parent. Preferred if the manifest creates the
 * same object without it.
 */
export const removeField: Fix = {
  id: "remove-field",
  codes: ["unknown-field", "status-ignored", "injected-placeholder", "null-value", "over-claimed"],
  offer({ snapshot, code, path }) {
    const { live, kind } = snapshot;
    const owners = live.state === "live" ? findOwners(live.live, path, kind.type).owners.map(({ entry }) => entry) : [];
    const preferred = code === "status-ignored" || (code === "injected-placeholder" && isFilledAnyway(snapshot, path, owners));
    return {
      title: fitFieldIntoTitle(path, (name) => `Remove ${name} from the file`),
      link: "Remove from file",
      preferred,
      removes: [{ path }],
    };
  },
};
