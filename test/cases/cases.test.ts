/**
 * Cases that users reported, with our recorded output. `vitest run test/cases -u` updates the recordings: review the
 * diff.
 */
import path from "node:path";
import { expect, test } from "vitest";
import { withParts } from "../support/check.ts";
import { cases, pageOf, readCase } from "./page.ts";
import { sentences } from "./sentences.ts";

test.each(cases)("%s matches its recorded output", async (id) => {
  await expect(await pageOf(id)).toMatchFileSnapshot(
    path.resolve(import.meta.dirname, "../data/cases", id, "shows.txt"),
  );
});

test.each(cases)("%s prints no undefined, NaN or [object]", (id) =>
  expect(readCase(id, "shows.txt")).not.toMatch(/\[object|undefined|NaN/),
);

test.each(sentences)("%s: %s", (id, _, ...texts) => {
  const page = readCase(id, "shows.txt");
  for (const text of texts) {
    if (text.startsWith("!")) expect(page).not.toMatch(withParts(text.slice(1)));
    else expect(page).toMatch(withParts(text));
  }
});

test("every case has an assertion in sentences.ts", () => {
  expect(cases.filter((id) => !sentences.some(([of]) => of === id))).toEqual([]);
});
