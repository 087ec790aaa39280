/** The labels and annotations that Flux adds to what it renders. */
import { type LocatedValue, listFieldsAt } from "../../render/locatedValues.ts";
import type { FieldEdit } from "../locatedFields.ts";

export function listCommonMetadataEdits(spec: LocatedValue): readonly FieldEdit[] {
  return ["labels", "annotations"].flatMap((name) =>
    [...listFieldsAt(spec, "commonMetadata", name)].map(([key, part]) => ({
      path: ["metadata", name, key],
      newValue: part,
    })),
  );
}
