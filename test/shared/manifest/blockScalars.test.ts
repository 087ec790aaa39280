import { expect, test } from "vitest";
import { parse } from "yaml";
import { setValueInYamlText } from "../../../shared/manifest/setValue.ts";

test.each([
  [
    "its comment and indentation",
    "a: | # why\n      x\n      y\n\n# next\nb: 1\n",
    "x\nz\n",
    "a: | # why\n      x\n      z\n\n# next\nb: 1\n",
  ],
  ["stripping", "a: |-\n  x\n  y\nb: 1\n", "x\n\n  z", "a: |-\n  x\n\n    z\nb: 1\n"],
  ["kept line breaks", "a: |+\n  x\n\nb: 1\n", "y\n\n", "a: |+\n  y\n\nb: 1\n"],
  ["an indentation indicator", "a: |4\n    x\n    y\n", "x\nz\n", "a: |4\n    x\n    z\n"],
  ["folding", "a: >\n  x\n\n  y\n", "x\nz\n  w\n", "a: >\n  x\n\n  z\n    w\n"],
  ["its line endings", "a: |\r\n  x\r\n  y\r\nb: 1\r\n", "x\nz\n", "a: |\r\n  x\r\n  z\r\nb: 1\r\n"],
  ["spaces at the end of a line", "a: |\n  x\n  y  \n", "z \ny  \n", "a: |\n  z \n  y  \n"],
])("an edited block scalar keeps %s", (_, before, value, after) => {
  expect(setValueInYamlText(before, 0, ["a"], value)).toBe(after);
});

test.each(["x\ny", " x\ny\n", "x\r\ny\n", "x\n \n", ""])(
  "a text that the header does not fit is written too: %j",
  (value) => {
    const edited = setValueInYamlText("a: |\n  x\n  z\nb: 1\n", 0, ["a"], value);
    expect(parse(edited ?? "")).toEqual({ a: value, b: 1 });
  },
);
