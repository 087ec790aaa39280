import { fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { FixProvider } from "./fix.ts";

/**
 * Makes Flux create the object and never update it. Offered when Flux's merge policy cannot help because the list or
 * map is atomic. Never preferred, because later changes to the file no longer reach the cluster.
 */
export const annotateAsCreateOnly: FixProvider = {
  id: "create-only",
  findingCodes: ["replaces-list"],
  propose({ snapshot: { policy } }) {
    const createOnlyAnnotation = policy?.advice?.createOnlyAnnotation;
    if (!createOnlyAnnotation?.replacesOption) return [];
    return {
      title: `Change the file to ${createOnlyAnnotation.label} (${policy?.tool} only creates it)`,
      link: `Change to ${createOnlyAnnotation.label}`,
      isDeclarationOnly: true,
      writes: [
        { path: fieldPath("metadata", "annotations", createOnlyAnnotation.key), value: createOnlyAnnotation.value },
      ],
    };
  },
};
