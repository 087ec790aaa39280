import { expect, test } from "vitest";
import { printFieldsV1 } from "../../../shared/fieldpath/fieldsV1.ts";
import { type FieldPathPattern, filterByPatterns } from "../../../shared/fieldpath/filter.ts";
import { field, fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { parseFieldsV1 } from "../../support/fieldsV1.ts";

const set =
  '{"f:metadata":{},"f:spec":{".":{},"f:x":{".":{},"f:deep":{}},"f:y":{},"f:z":{"k:{\\"n\\":1}":{".":{},"f:r":{},"f:s":{}}}}}';

test.each<[string, readonly FieldPathPattern[], string]>([
  [
    "a path with its ancestors and descendants",
    [fieldPath("spec", "x")],
    '{"f:spec":{".":{},"f:x":{".":{},"f:deep":{}}}}',
  ],
  [
    "any item",
    [[field("spec"), field("z"), "*", field("r")]],
    '{"f:spec":{".":{},"f:z":{"k:{\\"n\\":1}":{".":{},"f:r":{}}}}}',
  ],
  ["several", [fieldPath("spec", "y"), fieldPath("metadata")], '{"f:metadata":{},"f:spec":{".":{},"f:y":{}}}'],
  [
    "a wildcard is tried before names",
    [["*", field("y")], fieldPath("spec", "x")],
    '{"f:metadata":{},"f:spec":{".":{},"f:y":{}}}',
  ],
  ["no match", [fieldPath("status")], "{}"],
])("%s", (_, patterns, kept) => {
  expect(printFieldsV1(filterByPatterns(parseFieldsV1(set).set, patterns))).toBe(kept);
});
