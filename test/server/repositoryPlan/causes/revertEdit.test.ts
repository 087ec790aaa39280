/** Reverting one edit restores its lines as they were written, and keeps the other edits. */
import { expect, test } from "vitest";
import { listEdits } from "../../../../server/repositoryPlan/causes/edits.ts";
import { revertEdit } from "../../../../server/repositoryPlan/causes/revertEdit.ts";

function revert(formerText: string, text: string, index = 0, file = "a.yaml"): string | undefined {
  const edit = listEdits(file, formerText, text)[index];
  return edit && revertEdit(edit, formerText, text);
}

const a = "kind: A\nv: 1\n";
const b = "# The data\nkind: B\nv: 2\n";
const c = "kind: C\nv: 3\n";

test.each([
  ["a changed value", "a: 'x' # why\n", "a: z # why\n"],
  ["a removed item with its comment", "l:\n  - a\n  # data\n  - b # here\n  - c\n", "l:\n  - a\n  - c\n"],
  ["an item that is commented out", "l:\n- a\n- b\n", "l:\n- a\n# - b\n"],
  ["the first item", "l:\n- a\n- b\n", "l:\n- b\n"],
  ["the only item", "l:\n- a\nk: 1\n", "l:\nk: 1\n"],
  ["the only item, with brackets left", "l:\n- a\nk: 1\n", "l: []\nk: 1\n"],
  ["an item in flow style", "l: [a, b, c]\n", "l: [a, c]\n"],
  ["a removed map", "a: 1\nm:\n  x: |\n    text\n  z: 2\nk: 1\n", "a: 1\nk: 1\n"],
  ["the first key of an item", "l:\n- x: 1\n  name: a\n", "l:\n- name: a\n"],
  ["an added key", "a: 1\n", "a: 1\nb: 2\n"],
  ["an added key with its new parents", "a: 1\n", "a: 1\nhelm:\n  options:\n    name: b\n"],
  ["an added item", "l:\n- a\n", "l:\n- a\n- name: b\n  v: 1\n"],
  ["the first document", `${b}---\n${c}`, c],
  ["a document in the middle", `${a}---\n${b}---\n${c}`, `${a}---\n${c}`],
  ["a document whose separators are left", `${a}---\n${b}---\n${c}`, `${a}---\n---\n${c}`],
  ["the last document", `${a}---\n${b}`, a.trimEnd()],
  ["the only document", b, ""],
  ["a line of a block of text", "v: |\n  a: 1\n  b: 2\n", "v: |\n  a: 1\n  b: 3\n"],
])("%s comes back exactly", (_, formerText, text) => {
  expect(revert(formerText, text)).toBe(formerText);
});

test.each([
  ["the next line", "a: 1\nb: 2\n", "a: 5\nb: 6\n", "a: 1\nb: 6\n"],
  ["a new comment in the gap", "l:\n- a\n- b\n", "l:\n- a\n# later\n", "l:\n- a\n- b\n# later\n"],
  ["another removed item", "l:\n- a\n- b\n- c\n", "l:\n- a\n", "l:\n- a\n- b\n"],
  ["an item that is added elsewhere", "l:\n- b\n- a\n", "l:\n- a\n- z\n", "l:\n- b\n- a\n- z\n"],
  ["a new indentation", "l:\n- a\n- b\n", "l:\n    - a\n", "l:\n    - a\n    - b\n"],
  ["a new document", `${a}---\n${c}`, `${a}---\n${b}`, `${a}---\n${c}---\n${b}`],
  ["a value in flow style", "m: {a: 1, b: 2}\n", "m: {b: 3}\n", "m: {b: 3, a: 1}\n"],
  ["the line breaks of Windows", "l:\n- a\n- b\n", "l:\r\n- a\r\n", "l:\r\n- a\r\n- b\r\n"],
])("an edit of %s stays", (_, formerText, text, expected) => {
  expect(revert(formerText, text)).toBe(expected);
});

test("a template is restored only if it has one change", () => {
  const template = "name: {{ .Values.a }}\nsize: 1\nclass: a\n";
  const renamed = template.replace(".a", ".b");
  expect(revert(template, renamed, 0, "/chart/templates/a.yaml")).toBe(template);
  expect(revert(template, renamed.replace("class: a", "class: b"), 0, "/chart/templates/a.yaml")).toBeUndefined();
});

test("a block of text with two changes is left alone", () => {
  expect(revert("v: |\n  a: 1\n  b: 2\n", "v: |\n  a: 5\n  b: 6\n")).toBeUndefined();
});
