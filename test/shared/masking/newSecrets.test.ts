import { expect, test } from "vitest";
import { hashWithProcessKey } from "../../../server/io/files/processDigest.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { listNewSecrets } from "../../../shared/masking/newSecrets.ts";

const random = ["Xq7Lp2Vw9Z", "kRt5Yb8Nc3"].join("");

test.each([
  ["one in place of a marker", ["--a=1", "#{X}#"], ["--a=2", random], [random]],
  ["an item that they inserted", ["--a=1"], ["--token=abc", "--a=2"], ["abc"]],
  ["none if the file has it", ["--a=1", random], ["--b", "--a=2", random], []],
  ["none if only the rest of its item differs", ["pg://a:abc123@old"], ["pg://a:abc123@new"], []],
  ["a number", { pin: { password: 4711 }, a: 1 }, { pin: { password: 815 }, a: 2 }, ["815"]],
  ["a new header", [{ name: "A", value: "1" }], [{ name: "X-Api-Key", value: "abc" }], ["abc"]],
  ["a line that they added", "a: 1\n", "a: 2\ntoken: abc\n", ["abc"]],
  ["a line of JSON", '{\n"a": 1\n}', '{\n"a": 2,\n"token": "abc"\n}', ["abc"]],
  ["one that the file has under another key", "a.token: abc\nb.token: x1\n", "a.token: abc\nb.token: abc\n", ["abc"]],
])("finds %s", (_, own, theirs, expected) => {
  const toSide = (plain: unknown) => ({ value: fromPlainJson(plain), search: () => [], findInArgument: () => [] });
  expect(listNewSecrets([], toSide(theirs), toSide(own), hashWithProcessKey)).toEqual(expected);
});
