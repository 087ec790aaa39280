import { expect, test } from "vitest";
import { simulateEditsCached } from "../../../../server/applyPlan/analysis/fileFixes.ts";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { readFixture } from "../../../support/fixture.ts";
import { applier } from "../../../support/snapshots.ts";

function readSnapshot(kind: string, value: string): Snapshot {
  const [snapshot] = readFixture(`
//- manifest  manager=ci
kind: ${kind}
data:
  size: ${value}
//- live
data:
  size: bGl2ZQ==     # @tuner
`).snapshots;
  if (snapshot === undefined) throw new Error("The fixture has no object");
  return snapshot;
}

function setSize(snapshot: Snapshot, newText: string): Snapshot | undefined {
  const { index: start, 0: oldText } = /(?<=size: )\S+/.exec(snapshot.document.text) ?? { index: 0, 0: "" };
  return simulateEditsCached(snapshot, [{ range: { start, end: start + oldText.length }, newText }]);
}

const listCodes = (snapshot: Snapshot | undefined) => snapshot && checkSnapshot(snapshot).map(({ code }) => code);

test("a fix that gives the same text after a keystroke is simulated once", () => {
  const before = readSnapshot("ConfigMap", "a");
  const { document, object } = readSnapshot("ConfigMap", "ab");
  const result = setSize(before, "other");
  expect(listCodes(result)).toEqual(["apply-conflict"]);
  expect(setSize({ ...before, document, object }, "other")).toBe(result);
});

test("the same text is simulated again when another input has changed", () => {
  const snapshot = readSnapshot("ConfigMap", "a");
  expect(listCodes(setSize(snapshot, "other"))).toEqual(["apply-conflict"]);
  expect(listCodes(setSize({ ...snapshot, applier: applier("tuner") }, "other"))).toEqual([]);
});

test("a Secret is not cached", () => {
  const snapshot = readSnapshot("Secret", "YQ==");
  expect(setSize(snapshot, "Yg==")).not.toBe(setSize(snapshot, "Yg=="));
});
