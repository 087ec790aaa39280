import { expect, onTestFinished, test } from "vitest";
import { createLiveReads } from "../../../../server/editor/background/liveReads.ts";
import { createChangeTracker } from "../../../../server/editor/background/tracker.ts";
import { defaultSettings } from "../../../../shared/settings.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { manifest } from "../../../support/shop.ts";

test("an edit that cancels a plan before it has started is planned all the same", async () => {
  const { root } = repositoryWith({ "web.yaml": manifest });
  const tracker = createChangeTracker({
    getOptions: () => ({
      trusted: true,
      settings: defaultSettings,
      disk: { roots: [root], liveGlobs: [] },
      now: Date.now,
    }),
    listOpenTexts: () => new Map(),
    isHalfTyped: () => false,
    hasLiveObjects: async () => false,
    liveReads: createLiveReads(Date.now),
  });
  onTestFinished(tracker.dispose);
  await tracker.whenCurrent();
  const editAndAsk = () => {
    tracker.invalidate("edit");
    return tracker.whenCurrent(true);
  };
  const answers = await Promise.all([editAndAsk(), editAndAsk()]);
  expect(answers.map(({ isOutdated }) => isOutdated)).toEqual([false, false]);
});
