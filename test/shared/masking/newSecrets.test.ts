import { expect, test } from "vitest";
import { hashWithProcessKey } from "../../../server/io/files/processDigest.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { replaceNewSecrets } from "../../../shared/masking/newSecrets.ts";

const random = ["Xq7Lp2Vw9Z", "kRt5Yb8Nc3"].join("");

test.each([
  ["a marker after a changed item", ["--a=1", "#{X}#"], ["--a=2", random], ["--a=2", "#{X}#"]],
  ["an item that they inserted", ["--a=1"], ["--token=abc", "--a=2"], ["--a=2"]],
  ["a secret that the file has", ["--a=1", random], ["--b", "--a=2", random], ["--b", "--a=2", random]],
  ["a number", { pin: { password: 4711 }, a: 1 }, { pin: { password: 815 }, a: 2 }, { pin: { password: 4711 }, a: 2 }],
  [
    "a new header",
    [{ name: "A", value: "1" }],
    [
      { name: "X-Api-Key", value: "abc" },
      { name: "A", value: "2" },
    ],
    [{ name: "A", value: "2" }],
  ],
  ["a line that they added", "a: 1\n", "a: 2\ntoken: abc\n", "a: 2\n"],
  ["a line that JSON needs", '{\n"a": 1\n}', '{\n"a": 2,\n"token": "abc"\n}', '{\n"a": 1\n}'],
  [
    "a marker for a whole block",
    "a: 1\nk: |\n  %KEY%\n",
    `a: 2\nk: |\n  ${random}\n  ${random}A\n`,
    "a: 2\nk: |\n  %KEY%\n",
  ],
])("%s", (_, own, theirs, expected) => {
  const toSide = (plain: unknown) => ({ value: fromPlainJson(plain), search: () => [] });
  expect(replaceNewSecrets([], toSide(theirs), toSide(own), hashWithProcessKey)).toEqual(fromPlainJson(expected));
});
