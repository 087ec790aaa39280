/** What the text of `blame --watch` leaves out. test/cluster/blameWatch.test.ts has the flag and the JSON. */
import { expect, test } from "vitest";
import { createHiddenComparison } from "../../../../server/applyPlan/masking/public.ts";
import { attributeChanges } from "../../../../server/cli/watch/attribution.ts";
import { describeWatchEvent } from "../../../../server/cli/watch/eventText.ts";
import { createFightTracker } from "../../../../server/cli/watch/fights.ts";
import { createStatusFolder } from "../../../../server/cli/watch/statusFolding.ts";
import { readFixture } from "../../../support/fixture.ts";

/** The lines for these consecutive versions of a Deployment. */
function watchVersions(...contents: readonly string[]): readonly string[] {
  const versions = contents.map((content) => {
    const [snapshot] = readFixture(
      `//- manifest\nkind: Deployment\nmetadata: {name: web}\n//- live\n${content}\n`,
    ).snapshots;
    if (snapshot?.live.state !== "live") throw new Error("The fixture has no live object");
    return { live: snapshot.live.live, type: snapshot.kind.type };
  });
  const trackFights = createFightTracker();
  const compareHidden = createHiddenComparison();
  const foldStatus = createStatusFolder();
  return versions.flatMap(({ live, type }, index) => {
    const before = versions[index - 1]?.live;
    if (before === undefined) return [];
    const hiddenEvents = compareHidden([before, live], (...hidden) => {
      const events = attributeChanges(...hidden, type);
      const changes = events.filter((event) => event.type === "change");
      return [...events, ...trackFights(...hidden, changes)];
    });
    return foldStatus(hiddenEvents).map(describeWatchEvent);
  });
}

const describeFold = (writer: string): string =>
  `the status was updated by ${writer}; add --show-status to see each update`;
const withStatus = (replicas: number, manager: string): string =>
  `status:\n  replicas: ${replicas}  # @${manager}=Update/status`;
const withRevision = (revision: number, owner: string): string =>
  `metadata:\n  annotations:\n    revision: "${revision}"  # @${owner}`;

test("the updates of one controller are one line, and the edits between them stay", () => {
  const version = (wanted: number, actual: number): string =>
    `spec:\n  replicas: ${wanted}  # @ci\n${withStatus(actual, "controller")}`;
  expect(
    watchVersions(version(1, 1), version(3, 1), version(3, 2), version(3, 3), version(2, 3), version(2, 2)),
  ).toEqual([
    '.spec.replicas: 1 → 3, set by "ci" (Apply)',
    describeFold('"controller" (status update)'),
    '.spec.replicas: 3 → 2, set by "ci" (Apply)',
  ]);
});

test("a second writer of the status is named, and so is their fight", () => {
  expect(watchVersions(withStatus(0, "one"), withStatus(1, "one"), withStatus(2, "two"), withStatus(1, "one"))).toEqual(
    [
      describeFold('"one" (status update)'),
      describeFold('"two" (status update)'),
      expect.stringMatching(/^fight: .* keep overwriting each other's \.status\.replicas/),
    ],
  );
});

test("a removal from the status is folded, although its writer is unknown", () => {
  const status = withStatus(1, "controller");
  expect(watchVersions(`${status}\n  readyReplicas: 1  # @controller=Update/status`, status)).toEqual([
    describeFold("unknown"),
  ]);
});

test("metadata that comes with the status is folded, unless it is taken from another writer", () => {
  const controller = "controller=Update/status";
  expect(watchVersions(withRevision(1, "ci"), withRevision(2, controller), withRevision(3, controller))).toEqual([
    '.metadata.annotations.revision: "1" → "2", "controller" (status update) took it from "ci" (Apply)',
    describeFold('"controller" (status update)'),
  ]);
});
