import { fieldPath } from "../../shared/fieldpath/pathElement.ts";
import { writeValues } from "../../shared/manifest/writeValues.ts";
import type { Fix } from "./fix.ts";

/**
 * Has Flux create the object and leave it alone from then on. Offered where it is told to merge in vain: a list or map that counts as one field
 * is replaced as a whole all the same. Never preferred: what the file changes later does not reach the cluster.
 */
export const createOnly: Fix = {
  id: "create-only",
  codes: ["replaces-list"],
  offer({ snapshot: { policy, object, kind }, preferredOnly }) {
    const option = policy?.advice?.createOnly;
    if (preferredOnly || option === undefined) return [];
    const path = fieldPath("metadata", "annotations", option.key);
    const edits = writeValues(object, [{ path, value: option.value }], kind.type);
    if (edits === undefined) return [];
    return {
      title: `Change the file to ${option.label} (${policy?.tool} only creates it)`,
      link: `Change to ${option.label}`,
      declares: true,
      edits,
    };
  },
};
