import * as fc from "fast-check";
import { expect, test } from "vitest";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import {
  printFlowStyleYaml,
  printYaml,
  printYamlWithLibrary,
  type YamlLayout,
} from "../../../shared/manifest/printYaml.ts";
import { evaluateYaml } from "../../../shared/yaml/evaluate.ts";
import { parseYaml } from "../../../shared/yaml/parseYaml.ts";

/** Strings that YAML 1.1, YAML 1.2 or the package read as another type, and line breaks. */
const pitfalls = [
  ...[
    "0o17",
    "0X1F",
    "<<",
    "=",
    "~",
    "y",
    "No",
    "0b1",
    "1_000",
    "1e3",
    ".5",
    "+.inf",
    "12:30:45",
    "2026-01-01",
    "-",
    "?",
    ":",
    "---",
    "...",
  ],
  ...[
    "a: b",
    "a #b",
    "#",
    "&a",
    "*a",
    "!a",
    "%a",
    "@a",
    "`a",
    "[a",
    "a]",
    "{",
    "a,b",
    "|",
    ">",
    "'",
    '"',
    "\\",
    " a",
    "a ",
    "a:",
    "\t",
  ],
  ...[
    "\n",
    "a\n",
    "a\nb",
    "a\n\n",
    "a\n b\n",
    " a\nb",
    "a \nb",
    "\na",
    "\r\n",
    "a\r\nb",
    "--- a\nb\n",
    "%a\nb\n",
    "\ta\nb\n",
  ],
  ...["\u0000", "\u007f", "\u0085", "\u00a0", "\u2028", "\ufeff", "\uffff", "\ud83d\ude00", "__proto__"],
];
const text = fc.oneof(
  fc.constantFrom(...pitfalls),
  fc.string({ unit: "binary", maxLength: 12 }),
  fc.array(fc.constantFrom(...pitfalls, "a", " ", "word"), { maxLength: 5 }).map((parts) => parts.join("")),
);
const { value } = fc.letrec<{ value: Value }>((tie) => ({
  value: fc.oneof(
    { depthSize: "small", withCrossShrink: true },
    text,
    fc.constantFrom<Value>(null, true, false, 0, -1, 1e21, -0.5, 1e-7, 9007199254740993n, -(2n ** 63n)),
    fc.double({ noNaN: true, noDefaultInfinity: true }),
    fc.array(tie("value"), { maxLength: 4 }),
    fc
      .uniqueArray(fc.tuple(text, tie("value")), { selector: ([key]) => key, maxLength: 4 })
      .map((entries) => new Map(entries)),
  ),
}));
const layout: fc.Arbitrary<YamlLayout> = fc.record(
  {
    indent: fc.integer({ min: 1, max: 8 }),
    indentSeq: fc.boolean(),
    longestBesideKey: fc.integer({ min: 0, max: 10 }),
  },
  { requiredKeys: ["indent", "indentSeq"] },
);

test("printed YAML parses back to the same value, in every layout", async () => {
  const law = fc.property(value, layout, (written, how) => {
    const object = new Map([["x", written]]);
    const inLine = printFlowStyleYaml(object);
    for (const printed of [printYaml(object, how), inLine]) {
      const { root, error } = parseYaml(printed, 0);
      if (printed === inLine) expect(printed).not.toContain("\n");
      expect(error?.message, printed).toBeUndefined();
      expect(root !== undefined && equalValues(evaluateYaml(root).value, object), printed).toBe(true);
    }
  });
  await fc.assert(law, { numRuns: 3_000 });
});

test("the fast path prints what the library prints", async () => {
  const law = fc.property(text, value, fc.boolean(), (key, written, indentSeq) => {
    const object = new Map([[key, written]]);
    expect(printYaml(object, { indent: 2, indentSeq })).toBe(printYamlWithLibrary(object, { indent: 2, indentSeq }));
  });
  await fc.assert(law, { numRuns: 5_000 });
});

test("the fast path quotes the words that the library quotes", async () => {
  const parts = [
    "e",
    "E",
    "-",
    "1",
    "0",
    "x",
    "_",
    ".",
    ":",
    "/",
    "y",
    "es",
    "on",
    "off",
    "true",
    "FALSE",
    "Null",
    "inf",
    "NaN",
    "inity",
  ];
  const law = fc.property(fc.array(fc.constantFrom(...parts), { minLength: 1, maxLength: 4 }), (word) => {
    const object = new Map([[word.join(""), word.join("")]]);
    expect(printYaml(object, { indent: 2, indentSeq: true })).toBe(
      printYamlWithLibrary(object, { indent: 2, indentSeq: true }),
    );
  });
  await fc.assert(law, { numRuns: 5_000 });
});

test("a string is quoted only when necessary", () => {
  const object = new Map<string, Value>([
    ["image", "registry.example/shop/web:1.5.0"],
    ["args", ["--level=info", "0o17", "0X1F", "on"]],
    ["<<", "a key"],
    ["script", "set -e\nrun\n"],
    ["note", "two words, and a comma"],
    ["nothing", new Map()],
  ]);
  expect(printYaml(object, { indent: 2, indentSeq: false })).toBe(
    `image: registry.example/shop/web:1.5.0
args:
- --level=info
- "0o17"
- "0X1F"
- "on"
"<<": a key
script: |
  set -e
  run
note: two words, and a comma
nothing: {}
`,
  );
});
