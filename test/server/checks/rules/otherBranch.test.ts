/** A hotfix that was kept and applied from one branch, seen from a branch that never had its value. */

import { describe, expect, test } from "vitest";
import { requestHistory } from "../../../../server/applyPlan/analysis/historyRequests.ts";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { toEarlierVersions } from "../../../../shared/ownership/model/history.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { historyOf } from "../../../support/commitHistory.ts";
import { now } from "../../../support/snapshots.ts";
import { check, read, record, settings, withCommits } from "./threeWayDiffFixtures.ts";

const recordedLive = `${record({ data: { a: "fix" } })}data:\n  a: fix # @kubectl-edit=Update`;
const sharedLive = "data:\n  a: fix # @ci @kubectl-edit=Update";
const toManifest = (data: string) => read("", settings(data), sharedLive).object.value;
const listRecommended = (snapshot: Snapshot) =>
  checkSnapshot(snapshot).flatMap(({ contested }) => contested?.offers.filter((offer) => offer.isRecommended) ?? []);

describe.each([
  ["a client-side apply", "with=client-side", recordedLive, "warning edited-by-hand .data.a"],
  ["a forced apply", "force=on", sharedLive, "warning takes-over .data.a"],
])("%s", (_, options, live, warning) => {
  const readWith = (data: string) => read(options, settings(data), live);

  test.each(["a: old", "a: new"])("of %s undoes it", (data) =>
    expect(check(withCommits(readWith(data), settings("a: old")))).toEqual([warning]),
  );

  test("undoes it although the editor has shown the other branch's text", () => {
    const snapshot = withCommits(readWith("a: old"), settings("a: old"));
    expect(check({ ...snapshot, earlier: toEarlierVersions(() => [toManifest("a: fix")]) })).toEqual([warning]);
  });

  test("undoes it although the tool reports the other branch's commit", () => {
    const findVersion = (id: string) => ({
      manifest: toManifest(id === "other" ? "a: fix" : "a: old"),
      isExact: true,
    });
    const snapshot: Snapshot = {
      ...readWith("a: old"),
      committed: historyOf([{ manifest: null }], { findVersion }),
      appliedRevisions: { tool: "Argo CD", commitIds: ["other"] },
    };
    expect(check(snapshot)).toEqual([warning]);
  });

  test("undoes it although the default branch is not known", () => {
    const committed = historyOf([{ manifest: toManifest("a: old"), isMerged: false }]);
    expect(check({ ...readWith("a: old"), committed })).toEqual([warning]);
  });

  test("makes the user's own edit on a branch that had the value", () =>
    expect(check(withCommits(readWith("a: old"), settings("a: fix"), settings("a: old")))).toEqual([]));

  test("is not judged by commits that are newer than the hotfix", () => {
    const committed = historyOf([{ manifest: toManifest("a: old"), committedAt: now }], { isComplete: false });
    expect(check({ ...readWith("a: old"), committed })).toEqual([]);
  });

  test("asks for a commit that has not been read, and blames nobody until then", () => {
    const committed = historyOf([{ manifest: null }], { findVersion: () => undefined });
    const snapshot = { ...readWith("a: old"), committed };
    expect(requestHistory([snapshot])?.versions).toEqual(["commit0"]);
    expect(check(snapshot)).toEqual([]);
  });
});

test("a conflict names their change, and recommends neither force nor the command that frees the field", () => {
  const snapshot = withCommits(read("", settings("a: old"), sharedLive), settings("a: old"));
  expect(checkSnapshot(snapshot)).toMatchObject([
    { code: "apply-conflict", message: expect.stringContaining("kubectl edit changed"), command: undefined },
  ]);
  expect(listRecommended(snapshot)).toEqual([]);
});

test("a key that the hotfix added is not the user's removal", () => {
  const live = `${record({ data: { a: "x", b: "fix" } })}data:\n  a: x # @ci=Update\n  b: fix # @kubectl-edit=Update`;
  const snapshot = withCommits(read("with=client-side", settings("a: x"), live), settings("a: x"));
  expect(check(snapshot)).toEqual(["warning removes-field .data.b"]);
});
