/**
 * Our plans, compared with what the real Helm, Flux and Argo CD did to recorded commits. A difference fails unless
 * data/knownDifferences.json lists it, and so does a listed one that is gone.
 */
import { describe, expect, test } from "vitest";
import { readKnownDifferences, readRecordings, toRecordingFile } from "./replay/recordings.ts";
import { replayWithRenderings } from "./replay/replay.ts";
import { listDeviations, nameCase } from "./report.ts";
import { tools } from "./tools/index.ts";

const known = readKnownDifferences();
const recordings = tools.flatMap(({ name }) => readRecordings(toRecordingFile(name)));

describe.concurrent("recorded commits", () => {
  for (const recording of recordings) {
    test(`${nameCase(recording)}: ${recording.recipe.steps.join(", ")}`, async () => {
      const { comparison } = await replayWithRenderings(recording, recording.renderings ?? {});
      expect(listDeviations(comparison)).toEqual(known[nameCase(recording)] ?? []);
      expect(comparison.applications.unexplained).toEqual([]);
    });
  }
});

test("each known difference belongs to a recorded commit", () => {
  expect(recordings.map(nameCase)).toEqual(expect.arrayContaining(Object.keys(known)));
});
