import { expect, test } from "vitest";
import { fixIds } from "../../../support/check.ts";

const widget = (text: string): string => `
//- manifest
apiVersion: example.dev/v1
kind: Widget
${text}
//- live state=denied
//- schema
types:
- name: root
  map:
    fields:
    - {name: apiVersion, type: {scalar: string}}
    - {name: kind, type: {scalar: string}}
    - {name: metadata, type: {namedType: any}}
    - {name: replicas, type: {scalar: numeric}}
    - {name: spec, type: {namedType: inner}}
    - {name: other, type: {namedType: inner}}
- name: inner
  map:
    fields:
    - {name: replicas, type: {scalar: numeric}}
- name: any
  scalar: untyped
  list: {elementType: {namedType: any}, elementRelationship: atomic}
  map: {elementType: {namedType: any}}
`;

test.each([
  ["preferred with the cluster's schema", "replica: 3", ["★ rename-field", "remove-field"]],
  ["a value that would not fit", "replica: three", ["remove-field"]],
  ["a map that is used elsewhere too", "other: &it\n  replica$0: 3\nspec: *it", ["rename-field"]],
])("%s", (_, text, offered) => expect(fixIds(widget(text))).toEqual(offered));

test("renaming is not preferred with a bundled schema, which may be outdated", () =>
  expect(fixIds("\n//- manifest\nkind: Deployment\nspec:\n  replica: 3\n  paused: true\n")).toEqual([
    "rename-field",
    "remove-field",
  ]));
