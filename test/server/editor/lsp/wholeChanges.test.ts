/** What one click may write, and what the review says of its edit. */
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { takeTheirs } from "../../../support/intentLabels.ts";
import { applyFileEdits, chooseInReview, clickResolution, requestReview } from "../../../support/review.ts";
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

test("the hover and the row show that a hidden value has replaced a secretKeyRef", async () => {
  const printPod = (variable: object) => ({
    spec: { containers: [{ name: "app", image: "app:1", env: [{ name: "API_TOKEN", ...variable }] }] },
  });
  const inContainer = (fields: object) => ({ "f:spec": { "f:containers": { 'k:{"name":"app"}': fields } } });
  const inVariable = (fields: object) => ({ "f:env": { 'k:{"name":"API_TOKEN"}': fields } });
  const toWorkload = (pod: object) => ({
    spec: { selector: { matchLabels: { app: "web" } }, template: { metadata: { labels: { app: "web" } }, ...pod } },
  });
  const inTemplate = (fields: object) => ({ "f:spec": { "f:template": inContainer(fields) } });
  const workload = createSavedObject(
    "apps/v1",
    "Deployment",
    "web",
    toWorkload(printPod({ value: "planted-Pw-4711" })),
    {
      ci: inTemplate({ ".": {}, "f:name": {}, "f:image": {}, ...inVariable({ ".": {}, "f:name": {} }) }),
      tuner: inTemplate(inVariable({ "f:value": {} })),
    },
  );
  const text = stringify({
    ...{ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web", namespace: "shop" } },
    ...toWorkload(printPod({ valueFrom: { secretKeyRef: { name: "web", key: "token" } } })),
  });
  const { editor, open } = await startWorkspace({
    ...files,
    "web.yaml": text,
    "live/web.json": JSON.stringify(workload),
  });
  const uri = await open("web.yaml");
  const [diagnostic = expect.unreachable()] = await editor.until(
    () => editor.diagnostics(uri),
    (found) => found.length > 0,
  );
  const { rows } = await requestReview(editor, { uri });
  for (const shown of [await editor.hover(uri, diagnostic.range.start), rows[0]?.diff]) {
    expect(JSON.stringify(shown)).toContain("hidden, 15 bytes");
    expect(JSON.stringify(shown)).not.toContain("planted");
  }
});
