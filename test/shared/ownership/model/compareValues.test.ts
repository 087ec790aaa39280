import { expect, test } from "vitest";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { findFirstDifference } from "../../../../shared/ownership/model/compareValues.ts";
import { typeAtPath } from "../../../../shared/typed/atPath.ts";
import { kindOf } from "../../../support/snapshots.ts";

const typesByName = {
  quantity: typeAtPath(kindOf("v1", "ResourceQuota").type, fieldPath("spec", "hard", "cpu")),
  untyped: typeAtPath(kindOf("policy/v1", "PodDisruptionBudget").type, fieldPath("spec", "minAvailable")),
};

test.each([
  ["quantity", "500m", "100m", true],
  ["quantity", "1000m", "1", false],
  ["quantity", "100500u", "101m", false],
  ["quantity", "0.9995", "1", false],
  ["quantity", "100m", "101m", true],
  ["quantity", "101500u", "101m", true],
  ["untyped", "90m", "1h30m0s", false],
  ["untyped", "5m", "10m", true],
] as const)("the %s value %s differs from the live %s: %s", (typeName, sent, live, isDifferent) => {
  const type = typesByName[typeName];
  expect(type && findFirstDifference([], sent, live, type) !== undefined).toBe(isDifferent);
});
