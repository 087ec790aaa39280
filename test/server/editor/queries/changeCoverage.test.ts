/** The view and the status item say what the plan of the user's changes does not cover. */
import { expect, test } from "vitest";
import type { Changes, RepositoryComparison } from "../../../../server/editor/background/model.ts";
import { describeShownStatus } from "../../../../server/editor/queries/changeStatus.ts";
import { buildChangesTree } from "../../../../server/editor/views/changes/tree.ts";

function createChanges(comparison: Partial<RepositoryComparison>): Changes {
  return {
    comparisons: [{ ref: "origin/main", isSimulated: false, changedFiles: [], plans: [], ...comparison }],
    isOutdated: false,
  };
}

test("a cluster that does not answer is in the header, with one link", () => {
  const tree = buildChangesTree(createChanges({ isSimulated: true, clusterProblem: "connection refused" }));
  expect(tree?.header).toBe("since origin/main · no cluster");
  expect(tree?.nodes.filter(({ icon }) => icon === "connect")).toMatchObject([
    { description: "connection refused", runs: "refresh" },
  ]);
});

test("a base that leaves out pushed commits never reads as no changes", () => {
  const changes = createChanges({ ref: "origin/bump", coversOnlyUnpushed: true });
  expect(buildChangesTree(changes)?.nodes.slice(0, 2)).toMatchObject([
    { label: "No unpushed changes", outcome: "notChecked" },
    { description: "pushed commits are not covered", runs: "chooseBase" },
  ]);
  const status = describeShownStatus(
    "web.yaml",
    { source: "own", plans: [] },
    { icon: "unchanged", text: "no change", tooltip: "" },
    changes,
  );
  expect(status?.tooltip).toContain("Pushed commits are not covered");
});

test("no changes get no tick, since the open file may have problems of its own", () => {
  expect(buildChangesTree(createChanges({}))?.nodes[0]).toEqual({
    id: "verdict",
    kind: "note",
    label: "No changes in Git",
    description: "so nothing is compared with the cluster",
  });
});
