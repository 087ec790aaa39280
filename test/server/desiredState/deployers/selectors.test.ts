import { expect, test } from "vitest";
import { toControllerObject } from "../../../../server/desiredState/deployers/deployer.ts";
import { parseJqPath } from "../../../../server/desiredState/deployers/fieldSelectors.ts";
import { selectIgnoredFields } from "../../../../server/desiredState/deployers/flux/ignoreRules.ts";
import { parseJson } from "../../../../shared/fieldpath/json.ts";
import { objectOf } from "../../../support/snapshots.ts";

test.each([
  ['.data."ca.crt"', ["data", "ca.crt"]],
  ['. | .a.["b/c"][0]', ["a", "b/c", "0"]],
  [
    '.a[]? | select(.name == "x" or .name == "y").b',
    ["a", { kind: "wildcard" }, { kind: "filter", where: ["name"], values: ["x", "y"], isNegated: false }, "b"],
  ],
  ['select(.a."b.c" != "x") | .d', [{ kind: "filter", where: ["a", "b.c"], values: ["x"], isNegated: true }, "d"]],
  ['.a[] | select(.name == "x" or .id == "y")', undefined],
  ['.a[] | select(.name | test("x"))', undefined],
  [".a, .b", undefined],
])("the jq expression %s is parsed into steps, if it is supported", (expression, steps) =>
  expect(parseJqPath(expression)).toEqual(steps),
);

test.each([
  ["tier=web", 1, true],
  ["tier!=web", 0, true],
  ["tier in (db, web),!canary", 1, true],
  ["tier notin (db, web)", 0, true],
  ["canary", 0, true],
  ["tier>1", 1, false],
])("Flux's label selector %s is evaluated, or marked as not evaluated", (labelSelector, length, isComplete) => {
  const manifest = objectOf("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, labels: {tier: web}}");
  const rule = parseJson(JSON.stringify({ paths: ["/data"], target: { labelSelector } })).value ?? null;
  const selected = selectIgnoredFields({ controller: toControllerObject([rule]), manifest, live: undefined });
  expect([selected.selectors.length, selected.areAllRulesEvaluated]).toEqual([length, isComplete]);
});

test.each([
  ["tier=web", { ignoresWholeObject: true }],
  ["tier>1", { ignoresWholeObject: false, areAllRulesEvaluated: false }],
])("a rule ignores a whole object only if its selector is known to match: %s", (labelSelector, expected) => {
  const manifest = objectOf("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, labels: {tier: web}}");
  const rule = parseJson(JSON.stringify({ paths: [""], target: { labelSelector } })).value ?? null;
  expect(selectIgnoredFields({ controller: toControllerObject([rule]), manifest, live: undefined })).toMatchObject(
    expected,
  );
});
