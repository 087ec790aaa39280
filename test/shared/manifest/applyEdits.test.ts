import { expect, test } from "vitest";
import { applyEdits } from "../../../shared/manifest/applyEdits.ts";

test("edits apply in any order, as an overlay's fixes follow the order of its rendered objects", () => {
  const edits = [
    { range: { start: 4, end: 5 }, newText: "C" },
    { range: { start: 0, end: 2 }, newText: "" },
    { range: { start: 4, end: 4 }, newText: "+" },
  ];
  expect(applyEdits("a b c d", edits)).toBe("b +C d");
});
