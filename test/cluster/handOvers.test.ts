/**
 * Moves between deploy tools, with the real kubectl, Helm and Flux's library. `TEST_ALL_HAND_OVERS=1` adds every other
 * pair of tools.
 */
import { randomUUID } from "node:crypto";
import { afterAll, expect, inject, test } from "vitest";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { sampleInShortRun } from "../support/shortRun.ts";
import { playHandOver } from "./handOvers/play.ts";
import { deployTools, handOverMatrix, type ToolId } from "./handOvers/tools.ts";
import { sharedServer } from "./sharedServer.ts";

const stage = { cluster: sharedServer(), connection: createCluster(), deployers: inject("deployers") };
afterAll(() => stage.connection.dispose());

const matrixCases = handOverMatrix.flatMap(([from, to, staysLater, staysAtOnce]) => [
  { from, to, timing: "later" as const, stays: staysLater as boolean | undefined },
  { from, to, timing: "at once" as const, stays: staysAtOnce },
]);

const toolIds = Object.keys(deployTools) as ToolId[];
const otherCases = toolIds
  .flatMap((from) => toolIds.map((to) => ({ from, to, timing: "at once" as const, stays: undefined })))
  .filter(({ from, to }) => from !== to && !handOverMatrix.some((pair) => pair[0] === from && pair[1] === to))
  // The real Pulumi takes over what kubectl set, which its imitation does not.
  .filter(({ from, to }) => to !== "pulumi" || !from.startsWith("kubectl"));

const cases = [
  ...sampleInShortRun("hand-overs", matrixCases, 5),
  ...(process.env.TEST_ALL_HAND_OVERS === "1" ? otherCases : []),
];

test.each(cases)("$from to $to, with the edit $timing", async ({ from, to, timing, stays }) => {
  const namespace = `move-${randomUUID().slice(0, 8)}`;
  const outcome = await playHandOver(stage, { from: deployTools[from], to: deployTools[to], timing, namespace });
  expect(outcome.stays).toBe(stays ?? outcome.stays);
});
