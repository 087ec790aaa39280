import { expect, test } from "vitest";
import { haveSameStructure } from "../../../../server/applyPlan/edits/strategies/textStructure.ts";

test.each([
  ["YAML with other indentation and a comment", "a: [1]\nb: 2\n", "# why\nb: 2\na:\n  - 1\n", true],
  ["YAML that ends in a text", "a: 1\nb: |\n  x\n  y\n", "b: |\n  x\n  y\na: 1 # last\n# end\n", true],
  ["another value below the same first section", "[a]\nx = 1\n", "[a]\nx = 2\n", false],
  ["JSON", '{"a":1,"b":2}', '{\n  "b": 2,\n  "a": 1\n}\n', true],
  ["sections in another order", "[a]\nx = 1\n[b]\ny = 2\n", "[b]\ny=2\n\n[a]\nx = 1\n", true],
  ["list items in another order", "a: [1, 2]\n", "a: [2, 1]\n", false],
  ["a number that becomes a text", "a: 1\n", 'a: "1"\n', false],
  ["an integer that becomes a float", "port = 80\n", "port = 80.0\n", false],
  ["a key in another section", "[a]\nx = 1\n[b]\n", "[a]\n[b]\nx = 1\n", false],
  ["a repeated key, whose order counts", "a = 1\na = 2\n", "a = 2\na = 1\n", false],
  ["directives, whose order counts", "deny all;\nallow 10.0.0.1;\n", "allow 10.0.0.1;\ndeny all;\n", false],
  ["a version that loses its zero", "version: 1.10\n", "version: 1.1\n", false],
  ["a country that becomes a switch", "country: NO\n", "country: false\n", false],
  ["a value that loses its tag", "password: !secret db\n", "password: db\n", false],
  ["a comment whose action was run", "a: 1 # use hunter2\n", "a: 1 # use {{ .Values.password }}\n", false],
  ["an action that stays in its value", "b: 1\na: '{{ $labels.pod }}'\n", 'a: "{{ $labels.pod }}"\nb: 1\n', true],
  ["a second document", "a: 1\n---\nb: 2\n", "a: 1\n---\nb: 3\n", false],
])("the structure of %s", (_, text, other, isSame) => {
  expect(haveSameStructure(text, other)).toBe(isSame);
});
