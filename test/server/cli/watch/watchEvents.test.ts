/**
 * The events of `blame --watch` for a field that comes and goes. test/cluster/blameWatch.test.ts watches a real API
 * server.
 */
import { expect, test } from "vitest";
import { createHiddenComparison } from "../../../../server/applyPlan/masking/public.ts";
import { attributeChanges } from "../../../../server/cli/watch/attribution.ts";
import { describeWatchEvent } from "../../../../server/cli/watch/eventText.ts";
import { createFightTracker } from "../../../../server/cli/watch/fights.ts";
import { readFixture } from "../../../support/fixture.ts";

/** The lines for a ConfigMap that alternates between two contents. */
function watchAlternation(...contents: readonly string[]): readonly string[] {
  const versions = [...contents, ...contents, ...contents].map((data) => {
    const [snapshot] = readFixture(
      `//- manifest\nkind: ConfigMap\nmetadata: {name: web}\n//- live\ndata:\n${data}\n`,
    ).snapshots;
    if (snapshot?.live.state !== "live") throw new Error("The fixture has no live object");
    return { live: snapshot.live.live, type: snapshot.kind.type };
  });
  const trackFights = createFightTracker();
  const compareHidden = createHiddenComparison();
  return versions.flatMap(({ live, type }, index) => {
    const before = versions[index - 1]?.live;
    if (before === undefined) return [];
    return compareHidden([before, live], (...hidden) => {
      const changes = attributeChanges(...hidden, type).filter((change) => change.type === "change");
      return [...changes, ...trackFights(...hidden, changes)];
    }).map(describeWatchEvent);
  });
}

test("two applies under one name remove each other's field", () => {
  const lines = watchAlternation("  a: x  # @sync", "  b: x  # @sync");
  expect(lines).toContain('.data.a: "x" → (none), removed by "sync" (Apply)');
  expect(lines.filter((line) => line.startsWith("fight:"))).toEqual(
    ["b", "a"].map((key) =>
      expect.stringMatching(`data.${key} goes back and forth under the one name "sync".*its own field manager$`),
    ),
  );
});

test("a field that only disappears may have been removed by anybody", () => {
  const lines = watchAlternation("  a: x  # @sync\n  b: x  # @sync", "  b: x  # @sync");
  expect(lines).toContain('.data.a: "x" → (none), removed from "sync" (Apply) by unknown');
  expect(lines).toContain('fight: .data.a keeps being set by "sync" (Apply) and removed by unknown (4 times so far)');
});
