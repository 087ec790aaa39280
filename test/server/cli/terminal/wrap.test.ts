import { expect, test } from "vitest";
import { wrapAfter } from "../../../../server/cli/terminal/wrap.ts";

test("breaks between words, and indents below the lead", () => {
  expect(wrapAfter("  1) ", "Keep mine: overwrite the live value", 24)).toEqual([
    "  1) Keep mine:",
    "     overwrite the live",
    "     value",
  ]);
});

test("keeps a word whole that is wider than the terminal", () => {
  expect(wrapAfter("", "use registry.example/app:1 now", 3)).toEqual(["use", "registry.example/app:1", "now"]);
});

test("leaves output for a pipe on one line", () => {
  expect(wrapAfter("  ", "a b c", undefined)).toEqual(["  a b c"]);
});

test("a wide character takes two columns", () => {
  expect(wrapAfter("", "設定 設定 ab", 8)).toEqual(["設定", "設定 ab"]);
});
