import { expect, test } from "vitest";
import { fitStatus, fitWords } from "../../../shared/protocol/fitText.ts";

test.each([
  ["prod: no change", 15, "prod: no change"],
  ["prod: 1 apply conflict · staging-eu", 30, "prod: 1 apply conflict…"],
  ["one-very-long-name", 10, "one-very-…"],
])("%s in %i columns is %s", (text, maxLength, fitted) => {
  expect(fitWords(text, maxLength)).toBe(fitted);
});

test("the tooltip of a status that was cut has its whole text", () => {
  const text = `prod: 1 apply conflict · ${"cluster-".repeat(10)}`;
  expect(fitStatus({ icon: "fails", text, tooltip: "Read-only" })).toEqual({
    icon: "fails",
    text: "prod: 1 apply conflict…",
    tooltip: `${text}\nRead-only`,
  });
});
