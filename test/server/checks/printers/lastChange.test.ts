/** What is said of a field's last change. test/cluster/rollouts.test.ts has the common histories, with real controllers. */
import { describe, expect, test } from "vitest";
import { describeLastChange } from "../../../../server/checks/printers/lastChange.ts";
import { hashWithProcessKey } from "../../../../server/io/files/processDigest.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import { decideLiveMasking } from "../../../../shared/masking/hiddenValues.ts";
import { decodeLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { findLastChange } from "../../../../shared/ownership/owners/rollouts/lastChange.ts";
import { listRollouts } from "../../../../shared/ownership/owners/rollouts/rollouts.ts";
import { findBundledKind } from "../../../../shared/schema/bundled.ts";
import { jsonPointerToFieldPath } from "../../../../shared/typed/atPath.ts";
import { createControllerRevision, createReplicaSet, createWorkload } from "../../../support/revisions.ts";

function tell(
  workload: { readonly kind: string },
  revisions: readonly object[],
  { pointer = "image", isPartial = false } = {},
): string | undefined {
  const versions = [workload, ...revisions].map(fromPlainJson);
  const { mask } = decideLiveMasking(versions, hashWithProcessKey);
  const [object = null, ...shownRevisions] = versions.map((version) => mask(version, []));
  const type = findBundledKind("apps/v1", workload.kind)?.type;
  if (type === undefined) throw new Error(`no schema for ${workload.kind}`);
  const path = jsonPointerToFieldPath(object, `/spec/template/spec/containers/0/${pointer}`, type);
  const rollouts = listRollouts(object, shownRevisions, isPartial);
  const change = findLastChange(decodeLiveObject(object), rollouts, path, type);
  return change && describeLastChange(change, (time) => time.slice(11, 16));
}

const v1 = { image: "app:1" };
const v2 = { image: "app:2" };
const v2Again = { ...v2, args: ["serve"] };

describe("a Deployment", () => {
  const set = createReplicaSet;
  const deployment = createWorkload("Deployment", v2);

  test.each<[string, readonly object[], string | undefined]>([
    ["an edit before another", [set("1", 1, v1), set("2", 2, v2Again), set("3", 3, v2)], "was 1 until 02:00"],
    ["a rollback", [set("1,3", 1, v2), set("2", 2, v1)], "was 1 before a rollback"],
    ["an edit before a rollback", [set("1", 1, v1), set("2,4", 2, v2), set("3", 3, v2Again)], "was 1 until 02:00"],
    ["a gap", [set("1", 1, v1), set("3", 3, v2)], undefined],
    ["a pruned start", [set("5", 5, v2Again), set("6", 6, v2)], undefined],
    ["two revisions with one number", [set("1", 1, v1), set("1", 1, v2Again), set("2", 2, v2)], undefined],
    ["a revision of another owner", [set("1", 1, v1, "other"), set("2", 2, v2)], undefined],
    ["an edit that is not rolled out", [set("1", 1, v2), set("2", 2, v1)], undefined],
    ["restored revisions", [set("1", 0, v1), set("2", 0, v2)], "was 1 before"],
    ["numbers that are none", [set("x", 1, v1), set("1e99", 2, v2), {}], undefined],
    ["a full history", [set(`${"100,".repeat(499)}900`, 1, v2), set("899", 2, v1)], "was 1 before a rollback"],
  ])("%s", (_, revisions, expected) => {
    expect(tell(deployment, revisions)).toBe(expected);
  });

  test("a rollout long after the owner's last write does not date the field", () => {
    const paused = createWorkload("Deployment", v2, { writeHour: 2 });
    expect(tell(paused, [set("1", 1, v1), set("2", 3, v2)])).toBe("was 1 before");
  });

  test("a partial list counts only if it has the current revision", () => {
    expect(tell(deployment, [set("1", 1, v1), set("2", 2, v2)], { isPartial: true })).toBe("was 1 until 02:00");
    expect(tell(deployment, [set("1", 1, v1), set("2", 2, v2Again)], { isPartial: true })).toBeUndefined();
  });
});

describe("a StatefulSet", () => {
  const revision = createControllerRevision;

  test.each<[string, readonly object[], string | undefined]>([
    ["a rollback", [revision(2, [2], v1), revision(3, [1, 3], v2)], "was 1 before a rollback"],
    ["a rollback of a rollback", [revision(3, [1, 3], v1), revision(4, [2, 4], v2)], "was 1 before"],
    [
      "an edit before a rollback",
      [revision(1, [1], v1), revision(3, [3], v2Again), revision(4, [2, 4], v2)],
      "was 1 until 02:00",
    ],
    [
      "a gap that a rollback does not fill",
      [revision(1, [1], v1), revision(4, [4], v2Again), revision(5, [2, 5], v2)],
      undefined,
    ],
    ["adopted revisions", [revision(1, [0, 1], v1), revision(2, [0, 1], v2)], "was 1 before"],
  ])("%s", (_, revisions, expected) => {
    expect(tell(createWorkload("StatefulSet", v2), revisions)).toBe(expected);
  });
});

const env = (name: string, ...values: readonly string[]): object => ({ env: values.map((value) => ({ name, value })) });
const args = (...items: readonly string[]): object => ({ args: items });

test.each<[string, object, object, string | undefined]>([
  ["image", { image: "old.test/app:1" }, v2, "was old.test/app:1 until 02:00"],
  ["env/0/value", {}, env("LOG", "info"), "added 02:00"],
  ["env/0/value", env("LOG", "warn"), env("LOG", "info"), 'was "warn" until 02:00'],
  ["env/0/value", env("LOG", "warn", "info"), env("LOG", "info"), undefined],
  ["env", env("LOG", "warn"), env("LOG", "info"), undefined],
  ["args/1", args("serve", "--workers=1"), args("serve", "--workers=2"), "had --workers=1 until 02:00"],
  ["args", args("serve"), args("serve", "--debug"), 'lacked "--debug" until 02:00'],
  ["args", args("x".repeat(60)), args("y".repeat(60), "z"), "had another value until 02:00"],
  ["args", args("a", "b"), args("b", "a"), "had another order until 02:00"],
  ["env/0/value", env("DB_PASSWORD", "planted"), env("DB_PASSWORD", "other"), "had another value until 02:00"],
  ["env/0/value", env("DB", "pg://app:planted@db"), env("DB", "pg://db"), "had another value until 02:00"],
  ["args", args("--password", "planted"), args("--password", "other"), "had another value until 02:00"],
])("%s from %j to %j, with secrets hidden", (pointer, former, live, expected) => {
  const revisions = [createReplicaSet("1", 1, former), createReplicaSet("2", 2, live)];
  expect(tell(createWorkload("Deployment", live), revisions, { pointer })).toBe(expected);
});
