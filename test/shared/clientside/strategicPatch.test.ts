import { describe, expect, test } from "vitest";
import type { PatchResult } from "../../../shared/clientside/patching.ts";
import { applyStrategicPatch } from "../../../shared/clientside/strategicApply.ts";
import { createStrategicPatch } from "../../../shared/clientside/strategicDiff.ts";
import { parseJson } from "../../../shared/fieldpath/json.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { ValueMap } from "../../../shared/fieldpath/value.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { createPatchWithoutOverwrite } from "../../conformance/patchConflicts.ts";

const pod = findBundledKind("v1", "Pod")?.type as SchemaType;

describe("patch errors and their paths", () => {
  test.each([
    [
      "an item without its merge key",
      '{"spec":{"containers":[{"name":"web","env":[{"name":"A"}]}]}}',
      '{"spec":{"containers":[{"name":"web","env":[{"value":"x"}]}]}}',
      '.spec.containers[name="web"].env: map: map[value:x] does not contain declared merge key: name',
    ],
    [
      "an undeclared field",
      '{"spec":{"colour":{"a":1}}}',
      '{"spec":{"colour":{"a":2}}}',
      '.spec.colour: unable to find api field in struct PodSpec for the json field "colour"',
    ],
    [
      "the server crashes",
      '{"spec":{"tolerations":[{"key":"a"}]}}',
      '{"spec":{"$setElementOrder/tolerations":[{"key":"a"}]}}',
      ".spec.tolerations: a map or a list as the key of an item (undecided)",
    ],
    [
      "the server's result is nondeterministic",
      '{"metadata":{"finalizers":["a"]}}',
      '{"metadata":{"finalizers":["b"],"$deleteFromPrimitiveList/finalizers":["b"]}}',
      ".metadata.finalizers: one list with changes and with items to delete (undecided)",
    ],
  ])("%s", (_, current, patch, problem) => {
    expect(problemOf(applyStrategicPatch(map(current), map(patch), pod))).toBe(problem);
  });
});

test("without overwrite, another writer's change is a conflict", () => {
  const [original, modified, current] = ["a", "b", "c"].map((name) => map(`{"spec":{"nodeName":"${name}"}}`)) as [
    ValueMap,
    ValueMap,
    ValueMap,
  ];
  expect(createStrategicPatch({ original, modified, current }, pod)).toEqual({
    value: map('{"spec":{"nodeName":"b"}}'),
  });
  const problem = ".spec.nodeName: the patch conflicts with changes made from original to current";
  expect(problemOf(createPatchWithoutOverwrite({ original, modified, current }, pod))).toBe(problem);
});

function map(text: string): ValueMap {
  return parseJson(text).value as ValueMap;
}

function problemOf(answer: PatchResult): string | undefined {
  if (!("problem" in answer)) return undefined;
  const { path, message, isUnpredictable } = answer.problem;
  return `${printPath(path)}: ${message}${isUnpredictable ? " (undecided)" : ""}`;
}
