/** Fixes are tried before they are offered, and ordered by what the user most likely wants. */

import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { applyEdits } from "../../../../shared/manifest/applyEdits.ts";
import { checkFixAll, fixIds } from "../../../support/check.ts";
import { editsOf, listMenu } from "../../../support/menu.ts";
import { startSession } from "../../../support/session.ts";

const read = (name: string): string => readFileSync(path.resolve(import.meta.dirname, "../../../data", name), "utf8");
const manifest = read("fixes/editedArgs/manifest.yaml");
const live = read("changedFiles/export/live.yaml");

/** Opens the first text, and saves the second over it. */
async function askAt(word: string, opened: string, text = opened, settings = {}) {
  const saved = { "live/api.yaml": live, "live/claim.yaml": read("fixes/grownClaim/live.yaml") };
  const { session, open } = startSession({ ...saved, "app.yaml": text }, { settings, debounceMs: 0 });
  onTestFinished(() => session.dispose());
  open("app.yaml", opened);
  session.change("app.yaml", text, 2);
  session.save("app.yaml");
  await session.waitForLiveReads("app.yaml");
  const start = text.indexOf(word);
  const fixes = await listMenu(session, "app.yaml", { start, end: start });
  return { fixes, ids: fixes.map(({ id }) => id), hover: (await session.hoverAt("app.yaml", start))?.markdown };
}

test("a flag with another value is one changed item", async () => {
  const { fixes, ids } = await askAt("args:", manifest);
  expect(ids).toContain("take-theirs");
  expect(fixes[0]?.findings[0]?.message).toContain("args, an atomic list that differs in --log=info");
  expect(applyEdits(manifest, editsOf(fixes.find(({ id }) => id === "take-theirs")))).toBe(
    manifest.replace("--log=info", "--log=debug"),
  );
});

test.each(["--port", "key: pool"])("the hover at %s says that the list is atomic", async (word) => {
  expect((await askAt(word, manifest)).hover).toMatch(/an atomic list/);
});

const unscaled = manifest.replace(/ {2}replicas.*\n/, "").replace(/ {6}tolerations:.*NoSchedule\n/s, "");

test("force is not recommended for a value that the user has not changed, and comes last if both have changed it", async () => {
  const raised = unscaled.replace("256Mi", "1Gi");
  const recommendsForce = async (word: string, text: string): Promise<boolean> =>
    (await askAt(word, unscaled, text)).fixes.some(
      ({ id, resolution }) => id === "keep-mine" && resolution?.isRecommended,
    );
  expect(await recommendsForce("memory:", unscaled)).toBe(false);
  expect(await recommendsForce("args:", raised)).toBe(false);
  expect((await askAt("memory:", unscaled, raised)).ids.slice(0, 3)).toEqual(["take-theirs", "leave", "keep-mine"]);
});

test("force is not offered for a grown volume claim, nor for what is applied with it", async () => {
  const claim = read("fixes/grownClaim/manifest.yaml");
  expect((await askAt("storage:", claim)).ids).toEqual(["take-theirs"]);
  const byHelm = { apply: { manager: "helm", with: "server-side" } };
  const both = `${unscaled}---\n${claim}`;
  expect((await askAt("memory:", unscaled, unscaled, byHelm)).ids).toContain("keep-mine");
  expect((await askAt("memory:", both, both, byHelm)).ids.toSorted()).toEqual(["leave", "take-theirs"]);
});

test("a fix that would cause another error is neither offered nor part of fix all", () => {
  const source = `
//- manifest
kind: Deployment
spec:
  $0replicas: "3"
  minReadySeconds: "4"
//- live
spec:
  replicas: 5   # @ops
`;
  expect(fixIds(source)).toEqual([]);
  checkFixAll(source, 'kind: Deployment\nspec:\n  replicas: "3"\n  minReadySeconds: 4\n');
});
