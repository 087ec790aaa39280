import { expect, test } from "vitest";
import { applyOffsetEdits } from "../../client/fixes/fixedText.ts";

test("edits apply in any order, as an overlay's fixes follow the order of its rendered objects", () => {
  const edits = [
    { start: 4, end: 5, newText: "C" },
    { start: 0, end: 2, newText: "" },
    { start: 4, end: 4, newText: "+" },
  ];
  expect(applyOffsetEdits("a b c d", edits)).toBe("b +C d");
});
