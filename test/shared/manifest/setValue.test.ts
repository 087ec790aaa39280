import { expect, test } from "vitest";
import { type KeyPath, setValueInYamlText } from "../../../shared/manifest/setValue.ts";

test.each<[name: string, before: string, keys: KeyPath, after: string | undefined]>([
  ["a scalar, with its comment", "a: 1 # why\nb: 2\n", ["a"], "a: 5 # why\nb: 2\n"],
  ["new maps", "a:\n    b: 1\n", ["a", "c", "d"], "a:\n    b: 1\n    c:\n        d: 5\n"],
  ["an empty map", "a: {} # none\nb: 2\n", ["a", "c"], "a: # none\n  c: 5\nb: 2\n"],
  ["a key without a value", "a:\nb: 2\n", ["a", "c"], "a:\n  c: 5\nb: 2\n"],
  ["an empty file", "", ["a"], "a: 5\n"],
  ["a file of comments", "# none", ["a"], "# none\na: 5\n"],
  ["JSON", '{"a": 1}', ["b", "c"], '{"a": 1, "b": {"c":5}}'],
  ["a new item after a block scalar", "a:\n- p: |\n    x\nb: 1\n", ["a", 1, "q"], "a:\n- p: |\n    x\n- q: 5\nb: 1\n"],
  ["YAML in a string", "a: |\n  # why\n  b: 1\nc: 2\n", ["a", "d"], "a: |\n  # why\n  b: 1\n  d: 5\nc: 2\n"],
  ["CRLF", "a: 1\r\n", ["b", "c"], "a: 1\r\nb:\r\n  c: 5\r\n"],
  ["only the document at the offset", "a: 1\n---\na: 1\n", ["a"], "a: 5\n---\na: 1\n"],
  [
    "inside an anchor, whose use keeps its value",
    "a: &x {b: 1}\nc: *x\n",
    ["a", "b"],
    "a: &x {b: 5}\nc:\n  <<: *x\n  b: 1\n",
  ],
  ["not in a broken text", "a: [\n", ["a"], undefined],
])("%s", (_, before, keys, after) => expect(setValueInYamlText(before, 0, keys, 5)).toBe(after));

test.each([
  ["a:\n- 1\n# - 2\n\n# later\n", ["b"], "a:\n- 1\n# - 2\n\n# later\nb: 1\n"],
  ["a:\r\n- 1\r\n# - 2", ["b"], "a:\r\n- 1\r\n# - 2\r\nb: 1"],
  ["x:\n  a:\n  - 1\n  # - 2\n# about y\ny: 2\n", ["x", "b"], "x:\n  a:\n  - 1\n  # - 2\n  b: 1\n# about y\ny: 2\n"],
  ["x:\n  a:\n    c: 1\n  #   d: 2\n", ["x", "b"], "x:\n  a:\n    c: 1\n  #   d: 2\n  b: 1\n"],
  ["metadata: {}\n# The next object\n", ["b"], "metadata: {}\nb: 1\n# The next object\n"],
])("a new key of %j goes below the comments that belong to the entries above it", (text, keys, expected) => {
  expect(setValueInYamlText(text, 0, keys, 1)).toBe(expected);
});

test("a later object of a JSON stream is edited alone", () => {
  const first = '{"name": "first", "level": "info"}\n';
  const text = `${first}{"name": "second", "level": "info"}\n${first}`;
  expect(setValueInYamlText(text, first.length, ["level"], "debug")).toBe(
    `${first}{"name": "second", "level": "debug"}\n${first}`,
  );
});
