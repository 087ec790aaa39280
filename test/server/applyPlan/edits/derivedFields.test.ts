/** A side effect goes unmentioned only if its own key says that it is a digest. */
import { expect, test } from "vitest";
import { isDerivedField } from "../../../../server/applyPlan/edits/compareRenderings.ts";
import { type FieldPath, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";

const inItem = (list: string, name: string, key: string): FieldPath => [
  ...fieldPath(list),
  { kind: "key", keys: [{ name: "name", value: name }] },
  ...fieldPath(key),
];

test.each<[string, boolean, FieldPath]>([
  ["a checksum annotation", true, fieldPath("metadata", "annotations", "checksum/config")],
  ["a hash label", true, fieldPath("metadata", "labels", "configHash")],
  ["a hash variable", true, inItem("env", "CONFIG_HASH", "value")],
  ["a HashiCorp annotation", false, fieldPath("metadata", "annotations", "vault.hashicorp.com/role")],
  ["the image of a container named hash", false, inItem("containers", "hash", "image")],
])("%s is derived: %s", (_, isDerived, path) => expect(isDerivedField(path)).toBe(isDerived));
