import { describe, test } from "vitest";
import { checkDiagnostics, checkFix } from "../../../support/check.ts";

const schema = `//- schema
types:
- name: root
  map:
    fields:
    - {name: apiVersion, type: {scalar: string}}
    - {name: kind, type: {scalar: string}}
    - {name: metadata, type: {namedType: any}}
    - {name: values, type: {namedType: any}}
    - {name: mode, type: {scalar: numeric}}
    - {name: flag, type: {scalar: boolean}}
- name: any
  scalar: untyped
  list: {elementType: {namedType: any}, elementRelationship: atomic}
  map: {elementType: {namedType: any}}
`;
const widget = (body: string): string => `\n//- manifest\napiVersion: example.dev/v1\nkind: Widget\n${body}${schema}`;

test("YAML 1.1 coercions in an untyped field get a hint", () =>
  checkDiagnostics(
    widget(`values:
  country: no
  ^^^^^^^ hint yaml-1.1-value 💡 Apply will set values.country to false
  codes:
    - 010
      ^^^ hint yaml-1.1-value 💡 Apply will set codes[0] to 8
  date: 2026-01-01
  port: 8080
  on: "yes"
`),
  ));

test("the fix quotes the value", () =>
  checkFix(
    widget("values:\n  country: no # Norway\n"),
    "retype-value",
    'apiVersion: example.dev/v1\nkind: Widget\nvalues:\n  country: "no" # Norway\n',
  ));

describe("no finding", () => {
  test.each([
    ["a mode is meant as octal", widget("mode: 0644\n")],
    ["a boolean", widget("flag: yes\n")],
    ["a kind without schema", "\n//- manifest\napiVersion: example.dev/v1\nkind: Widget\nvalues: {a: no}\n"],
    ["text that does not parse", widget("values: {a: no\n")],
  ])("%s", (_, fixture) => checkDiagnostics(fixture));
});

test("a misleading value is found after any number of ordinary ones", () =>
  checkDiagnostics(
    widget(`values:
  flags: [${"true, ".repeat(200)}1]
  country: no
  ^^^^^^^ hint yaml-1.1-value 💡 Apply will set values.country to false
`),
  ));

test("of merged values, only the one that takes effect counts", () =>
  checkDiagnostics(
    widget(`values:
  <<: [{ a: false }, { a: no, b: no }]
  b: false
`),
  ));
