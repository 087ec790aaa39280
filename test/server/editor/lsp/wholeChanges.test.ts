/** What one click may write, and what the review says of its edit. */
import { expect, test } from "vitest";
import { takeTheirs } from "../../../support/intentLabels.ts";
import { applyFileEdits, chooseInReview, clickResolution } from "../../../support/review.ts";
import { createSavedObject } from "../../../support/savedObjects.ts";
import { startWorkspace } from "../../../support/workspace.ts";

const printManifest = (password: string, pool: number): string => `apiVersion: v1
kind: ConfigMap
metadata: {name: conf, namespace: shop}
data:
  mode: plain
  app.properties: |
    db.password=${password}
    pool=${pool}
`;

const live = createSavedObject(
  "v1",
  "ConfigMap",
  "conf",
  { data: { mode: "plain", "app.properties": "db.password=planted-Pw-4711\npool=40\n" } },
  { ci: { "f:data": { "f:mode": {} } }, tuner: { "f:data": { "f:app.properties": {} } } },
);

const files = {
  ".field-ownership.yaml": "paths:\n- {path: '**/*.yaml', manager: ci}\n",
  "conf.yaml": printManifest("changeme", 10),
  "live/conf.json": JSON.stringify(live),
};

test("Take theirs on a text with a password opens the review, which writes the whole text", async () => {
  const { editor, open } = await startWorkspace(files);
  const uri = await open("conf.yaml");
  const diagnostics = await editor.until(
    () => editor.diagnostics(uri),
    (found) => found.length > 0,
  );
  const caret = { line: 5, character: 3 };
  const fixes = await editor.fixes(uri, { start: caret, end: caret }, diagnostics);
  const fix = fixes.find(({ title }) => title.startsWith(takeTheirs));
  expect(fix?.title).toContain("possible credential");
  expect(await clickResolution(editor, fix)).toBeNull();

  const review = await chooseInReview(editor, { uri }, { "data.app.properties": "take-theirs" });
  expect(review.rows[0]).toMatchObject({ hasHiddenValue: true });
  expect(review.rows[0]?.warnings.join()).toContain("may be a credential");
  expect(JSON.stringify(review.rows)).not.toContain("planted");
  expect(review.files.map(applyFileEdits)).toEqual([printManifest("planted-Pw-4711", 40)]);
  expect(review.verdict.outcome).toBe("succeeds");
});
