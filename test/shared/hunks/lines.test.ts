import * as fc from "fast-check";
import { expect, test } from "vitest";
import { listLineChanges, mergeLines } from "../../../shared/hunks/lines.ts";
import { expectLinearGrowth } from "../../support/cpuTime.ts";

const toText = (letters: string): string => [...letters].map((letter) => `${letter}\n`).join("");

test.each([
  ["different lines", "abcde", "Abcde", "abcdE", "AbcdE"],
  ["an insertion and a removal", "abcde", "axbcde", "abce", "axbce"],
  ["one change that both made", "abcde", "AbcdE", "Abcde", "AbcdE"],
  ["lines that repeat", "aaxaa", "baaxaa", "aaxaab", "baaxaab"],
])("merges %s", (_, base, file, live, merged) => {
  expect(mergeLines(toText(base), toText(file), toText(live))).toEqual({ text: toText(merged) });
});

test.each([
  ["one line", "abc", "aXc", "aYc"],
  ["adjacent lines", "abc", "Abc", "aBc"],
  ["two additions at one place", "ab", "abx", "aby"],
])("does not merge changes of %s", (_, base, file, live) => {
  expect(mergeLines(toText(base), toText(file), toText(live))).toEqual({ obstacle: "overlaps" });
});

test("line endings and a missing final line break are kept", () => {
  expect(mergeLines("a\r\nb\r\nc", "A\r\nb\r\nc", "a\r\nb\r\nC")).toEqual({ text: "A\r\nb\r\nC" });
});

const text = fc.array(fc.constantFrom(..."abcdefgh"), { maxLength: 10 }).map((letters) => toText(letters.join("")));

test("the changes of a diff turn one text into the other", async () => {
  await fc.assert(
    fc.property(text, text, (before, after) => {
      const lines = before.match(/.*\n/g)?.map(String) ?? [];
      for (const change of listLineChanges(before, after).toReversed())
        lines.splice(change.before.start, change.before.lines.length, ...change.after.lines);
      expect(lines.join("")).toBe(after);
    }),
  );
});

test("changes on either side of an unchanged line are both kept", async () => {
  await fc.assert(
    fc.property(text, text, text, text, (top, bottom, newTop, newBottom) => {
      const join = (first: string, second: string): string => `${first}-\n${second.toUpperCase()}`;
      const merged = mergeLines(join(top, bottom), join(newTop, bottom), join(top, newBottom));
      expect(merged).toEqual({ text: join(newTop, newBottom) });
    }),
  );
});

test("a text in which both sides changed many lines merges in linear time", { tags: "cpu-ratio" }, () => {
  expectLinearGrowth(40_000, (length) => {
    const print = (changed: number): string =>
      Array.from({ length }, (_, index) => (index % 2 ? "},\n" : `${index}: ${index % 8 === changed}\n`)).join("");
    const versions = [print(-1), print(0), print(4)] as const;
    return () => expect(mergeLines(...versions)).toHaveProperty("text");
  });
});

test("a long text of repeated lines is too large to merge", () => {
  const base = "a\nb\n".repeat(5_000);
  expect(mergeLines(base, `x\n${base}`, `${base}x\n`)).toEqual({ obstacle: "tooLarge" });
});
