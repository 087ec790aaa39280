import { expect, test } from "vitest";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { findTextDamage } from "../../../shared/manifest/editCheck.ts";
import { setValueInYamlText } from "../../../shared/manifest/setValue.ts";

test.each([
  ["a: 1 # why\nb: 1\n", "a: 2\nb: 1\n", "drop a comment"],
  ["- name: a\n  # why\n  port: 1\n", "- name: b\n  port: 1\n", "drop a comment"],
  ["a: | # why\n  x\n", "a: |\n  y\n", "drop a comment"],
  ["a: 1\n# on b\nb: 1\nc: 1\n", "a: 1\nc: 1\n", undefined],
  ["a: 1\nb: 1\n# on c\nc: 1\n", "b: 1\nc: 1\n", "drop a comment"],
  ["a: &x 1\nb: *x\nc: 1\n", "a: &x 1\nb: 1\nc: 2\n", "replace the alias *x"],
  ["a: &x 1\n", "a: 2\n", "drop the anchor &x"],
  ["a: &x {k: 1}\nb: {<<: *x, l: 1}\n", "a: &x {k: 1}\nb: {k: 1, l: 2}\n", "drop a merge key (<<)"],
  ["a: |+\n  x\n\nb: 1\n\nc: 1\n", "a: |+\n  x\n\n\nc: 1\n", "change the blank lines at the end of a text"],
  ["a: [x, w]\n", "a:\n- x\n- z\n", "change the style of other lines"],
  ["a: 'x'\nb: 1\n", 'a: "x"\nb: 2\n', "change the style of other lines"],
  ["a: ['x', 'y']\n", "a: [x, z]\n", "change the style of other lines"],
  ["a: 0x10\nb: 1\n", "a: 16\nb: 2\n", "change the style of other lines"],
  ['[{\n  "a": 1,\n  "b": 2,\n  "c": 3\n}]\n', '[{"a":9,"b":2,"c":3}]\n', "change the style of other lines"],
  ["a: 1\nb: 1\nc: 1\n", "b: 1\na: 1\nc: 2\n", "reorder other keys"],
  ['a: ["-n={{ .Release.Name }}"]\n', 'a: ["-n=web"]\n', "replace a template action"],
  ["{{- if .a }}\nb: {{ .b }}\n{{- end }}\n", "{{- if .a }}\nb: text\n{{- end }}\n", "replace a template action"],
  ["{{- if .a }}\nb: 1 # why\n{{- end }}\n", "{{- if .a }}\nb: 2\n{{- end }}\n", "drop a comment"],
  ["{{- if .a }}\nb: {{ .b }} # why\nc: 1\n{{- end }}\n", "{{- if .a }}\nc: 1\n{{- end }}\n", undefined],
  ["# field-manager: a\nb: 1\n", "# field-manager: b\nb: 1\n", undefined],
  ["a: 1\n", 'a: "1"\n', undefined],
])("from %j to %j, the edit would: %s", (text, editedText, damage) => {
  expect(findTextDamage(text, editedText)).toBe(damage);
});

test.each([
  [
    "a renamed item",
    "a:\n- name: x # one\n  # why\n  port: 1 # two\n",
    [{ name: "z", port: 1 }],
    "a:\n- name: z # one\n  # why\n  port: 1 # two\n",
  ],
  [
    "a renamed item in JSON",
    '{"a": [\n  {\n    "name": "x",\n    "port": 1\n  }\n]}\n',
    [{ name: "z", port: 1 }],
    '{"a": [\n  {\n    "name": "z",\n    "port": 1\n  }\n]}\n',
  ],
  ["an item in the middle", "a:\n- p # 1\n# 2\n- r\n", ["p", "q", "r"], "a:\n- p # 1\n- q\n# 2\n- r\n"],
  ["an item in front, in a nested list", "a:\n- - q # 1\n", [["p", "q"]], "a:\n- - p\n  - q # 1\n"],
  [
    "items of a flow list with comments",
    "a: [\n  p, # 1\n  r # 2\n]\n",
    ["p", "q", "r", "s"],
    "a: [\n  p, # 1\n  q,\n  r, # 2\n  s\n]\n",
  ],
  ["moved items", "a:\n- p # 1\n- q # 2\n", ["q", "p"], "a:\n- q # 2\n- p # 1\n"],
  ["an anchor that nothing uses, and alignment", "a:   &x 'p' # 1\n", "q", "a:   &x 'q' # 1\n"],
  ["a text that becomes one line", "a: | # why\n  p\n  q\nb: 1\n", "p", "a: p # why\nb: 1\n"],
  ["a line that becomes a text", '"a": p # why\n', "p\nq\n", '"a": | # why\n  p\n  q\n'],
  ["a list that is emptied", "a: # why\n- p\nb: 1\n", [], "a: [] # why\nb: 1\n"],
  ["an item beside an alias", "z: &z p\na: [*z, q]\n", ["p", "r"], "z: &z p\na: [*z, r]\n"],
  ["all uses of an anchor", "a: [&x p, *x]\n", ["q", "q"], "a: [&x q, *x]\n"],
  ["a merged key", "z: &z {k: 1}\na:\n  <<: *z\n", { k: 2 }, "z: &z {k: 1}\na:\n  <<: *z\n  k: 2\n"],
])("the writer edits only the leaves that differ: %s", (_, text, value, expected) => {
  const editedText = setValueInYamlText(text, 0, ["a"], fromPlainJson(value));
  expect(editedText).toBe(expected);
  expect(findTextDamage(text, editedText ?? text)).toBeUndefined();
});

test.each([
  ["a scalar", "z: &z p\na: *z\n", "q", "z: &z p\na: q\n"],
  ["a list", "z: &z [p]\na: *z\n", ["p", "q"], "z: &z [p]\na:\n- p\n- q\n"],
  ["a map", "z: &z {k: 1, l: 1}\na: *z # own\n", { k: 2, l: 1 }, "z: &z {k: 1, l: 1}\na: # own\n  <<: *z\n  k: 2\n"],
  ["a map with CRLF", "z: &z {k: 1}\r\na: *z\r\n", { k: 2 }, "z: &z {k: 1}\r\na:\r\n  <<: *z\r\n  k: 2\r\n"],
  ["a map that loses a key", "z: &z {k: 1, l: 1}\na: *z\n", { l: 1 }, "z: &z {k: 1, l: 1}\na:\n  l: 1\n"],
  [
    "an item",
    "z: &z {name: x, k: 1}\na:\n- *z\n",
    [{ name: "x", k: 2 }],
    "z: &z {name: x, k: 1}\na:\n- <<: *z\n  k: 2\n",
  ],
  ["a flow entry", "z: &z {k: 1}\na: {b: *z}\n", { b: { k: 2 } }, "z: &z {k: 1}\na: {b: {<<: *z, k: 2}}\n"],
  [
    "a merged map",
    "z: &z {k: {l: 1}}\na:\n  <<: *z\n",
    { k: { l: 2 } },
    "z: &z {k: {l: 1}}\na:\n  <<: *z\n  k:\n    l: 2\n",
  ],
])("one use of an anchor gets its own value, which the check reports: %s", (_, text, value, expected) => {
  expect(setValueInYamlText(text, 0, ["a"], fromPlainJson(value))).toBe(expected);
  expect(findTextDamage(text, expected)).toBeDefined();
  expect(findTextDamage(text, expected, true)).toBeUndefined();
});
