import { expect, test } from "vitest";
import { describeDifference } from "../../../../server/checks/rules/consequences/differenceText.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import { maskText } from "../../../../shared/masking/tokens.ts";

test("a deleted Secret key has its size in one pair of parentheses", () => {
  const before = maskText("old", () => "digest");
  expect(describeDifference({ path: fieldPath("data", "token"), before, after: undefined })).toBe(
    "deletes data.token (hidden, 3 bytes)",
  );
});

test("of many changes deep in a schema, two are shown, a removal first, and no shallow one gives way to them", () => {
  const createVersion = (description: string, more: object, served: boolean) => {
    const fields = Object.fromEntries([..."abcdefgh"].map((name) => [name, { description }]));
    const properties = { ["settings".repeat(8)]: { properties: { ...fields, ...more } } };
    return fromPlainJson({ schema: { properties }, served });
  };
  const text = describeDifference({
    path: [{ kind: "field", name: "version" }],
    before: createVersion("old", { zone: { type: "string" } }, true),
    after: createVersion("new", {}, false),
  });
  expect(text).toMatch(/^changes version: served from true to false; removes …\S+zone; …[^;]+; and 7 more$/);
});
