import * as fc from "fast-check";
import { expect, test } from "vitest";
import { shortenDifferingValues } from "../../../../shared/ownership/wording/differingText.ts";

const long = "a".repeat(70);

test.each([
  ["an image tag", "example.org/shop/web:1.4.1", "example.org/shop/web:1.5.0", ["…:1.4.1", "…:1.5.0"]],
  ["the end of a long word", `${long}1`, `${long}2`, ["…aaaa1", "…aaaa2"]],
  [
    "a final line break",
    "first line\nsecond line",
    "first line\nsecond line\n",
    ['…"second line"', '…"second line\\n"'],
  ],
  ["a late list item", [long, "x"], [long, "y"], ['…"x"]', '…"y"]']],
])("shows %s", (_, first, second, shown) => expect(shortenDifferingValues(first, second)).toEqual(shown));

test("different strings never look the same", async () => {
  const text = fc.array(fc.constantFrom("a", "b", " ", "\n", ":", long, " ".repeat(50))).map((parts) => parts.join(""));
  const property = fc.property(
    text,
    text,
    text,
    text,
    fc.integer({ min: 10, max: 40 }),
    (prefix, one, other, suffix, max) => {
      fc.pre(one !== other);
      const [first, second] = shortenDifferingValues(prefix + one + suffix, prefix + other + suffix, max);
      expect(first).not.toBe(second);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 2_000 });
});
