import { expect, test } from "vitest";
import { listValueChanges } from "../../../../server/applyPlan/edits/renderedFix.ts";
import { extendMergePatch } from "../../../../server/applyPlan/edits/strategies/mergePatch.ts";
import { fromPlainJson, type Value } from "../../../../shared/fieldpath/value.ts";

function writePatch(apiVersion: string, before: object, after: object, mayMoveItems = true): Value | undefined {
  const [value, wanted] = [before, after].map((spec) => fromPlainJson({ apiVersion, kind: "Service", spec }));
  const target = {
    object: { value: value ?? null, sources: new Map() },
    hasBuiltInSchema: true,
    mayMoveItems,
    isSetEarlier: () => true,
  };
  return extendMergePatch(target, new Map(), listValueChanges(value, wanted, []));
}

const toEnv = (...names: readonly string[]) => ({ env: names.map((name) => ({ name, value: "1" })) });
const manyNames = Array.from({ length: 11 }, (_, index) => `N${index}`);

test.each([
  ["a removed item", toEnv("A", "B", "C"), toEnv("A", "C"), [{ name: "B", $patch: "delete" }]],
  ["an inserted item", toEnv("A", "C"), toEnv("A", "B", "C"), [{ name: "B", value: "1" }]],
  ["an item behind many others", toEnv(...manyNames), toEnv(...manyNames, "B"), [{ name: "B", value: "1" }]],
])("%s is said by its name alone", (_, before, after, env) => {
  expect(writePatch("v1", before, after)).toEqual(fromPlainJson({ spec: { env } }));
});

test.each([
  ["a custom resource's list, which kustomize would replace", "example.test/v1", toEnv("A"), toEnv("A", "B")],
  ["items with the same key", "v1", toEnv("A", "A"), toEnv("A", "A", "B")],
  ["another order", "v1", toEnv("A", "B", "C"), toEnv("B", "A", "C")],
  [
    "a variable that needs an earlier one",
    "v1",
    toEnv("A"),
    { env: [...toEnv("A").env, { name: "B", value: "$(A)" }] },
  ],
  ["a later container", "v1", { containers: toEnv("A").env }, { containers: toEnv("A", "B").env }],
  ["a later init container", "v1", { initContainers: toEnv("A").env }, { initContainers: toEnv("A", "B").env }],
  [
    "ports of which only some have a protocol",
    "v1",
    { ports: [{ port: 1 }, { port: 2, protocol: "UDP" }] },
    {
      ports: [
        { port: 1, name: "a" },
        { port: 2, protocol: "UDP" },
      ],
    },
  ],
])("no merge patch is written for %s", (_, apiVersion, before, after) => {
  expect(writePatch(apiVersion, before, after)).toBeUndefined();
});

test("an item moves to the front only for a caller that says so", () => {
  expect(writePatch("v1", toEnv("A"), toEnv("A", "B"), false)).toBeUndefined();
  expect(writePatch("v1", toEnv("A"), toEnv("B", "A"), false)).toEqual(fromPlainJson({ spec: toEnv("B") }));
});
