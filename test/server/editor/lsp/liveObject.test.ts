/** The live object document: requested at a position, and again whenever the server reports a change. */
import path from "node:path";
import { pathToFileURL } from "node:url";
import { afterEach, expect, test } from "vitest";
import { FileChangeType } from "vscode-languageserver";
import {
  type BeforeAfterPreview,
  type ExplainWriteParams,
  explainWriteRequest,
  type LiveObjectParams,
  type LiveObjectResponse,
  liveObjectRequest,
  liveObjectsStaleNotification,
  migrationRequest,
} from "../../../../shared/messages.ts";
import { folderWith } from "../../../support/folder.ts";
import { liveObject, manifest } from "../../../support/shop.ts";
import { startWire } from "../../../support/wire.ts";

const toClose: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of toClose.splice(0).reverse()) await close();
});

async function start() {
  const folder = folderWith({ "live/web.json": JSON.stringify(liveObject()) });
  const settings = { live: { files: ["live/**"] }, cluster: { connect: "off" } };
  const editor = await startWire({ settings, folderUri: pathToFileURL(folder.root).href, connected: [] });
  toClose.push(() => editor.stop());
  const uri = pathToFileURL(path.join(folder.root, "web.yaml")).href;
  await editor.open(uri, manifest);
  const ask = (params: LiveObjectParams): Promise<LiveObjectResponse> =>
    editor.connection.sendRequest(liveObjectRequest, params);
  return { folder, editor, uri, ask };
}

test("the live object opens at the cursor's field, and follows changes", async () => {
  const { folder, editor, uri, ask } = await start();
  const told = new Promise<{ readonly uris: readonly string[] }>(
    (resolve) => void editor.connection.onNotification(liveObjectsStaleNotification, resolve),
  );
  const first = await ask({ uri, position: { line: 6, character: 3 } });
  if ("problem" in first) throw new Error(first.problem);
  expect(first.title).toBe("Deployment web");
  expect(first.text.split("\n")[first.line]).toMatch(/^ {2}replicas: 5 +# the HPA$/);

  folder.write("live/web.json", JSON.stringify(liveObject("web", 7)));
  const changes = [{ uri: pathToFileURL(path.join(folder.root, "live/web.json")).href, type: FileChangeType.Changed }];
  await editor.connection.sendNotification("workspace/didChangeWatchedFiles", { changes });
  expect(await told).toEqual({ uris: [uri] });
  const second = await ask({ uri, id: first.id });
  expect("text" in second && second.text).toMatch(/^ {2}replicas: 7 /m);
});

test("the migration preview says when there is nothing to migrate", async () => {
  const { editor, uri } = await start();
  const ask = (): Promise<BeforeAfterPreview> =>
    editor.connection.sendRequest(migrationRequest, { uri, position: { line: 6, character: 3 } });
  expect(await ask()).toEqual({ problem: "Deployment web: nothing to migrate, it was not applied client-side" });
});

test("explains the result of a write, or why it fails", async () => {
  const { editor, uri } = await start();
  const ask = (write: Pick<ExplainWriteParams, "how" | "subresource" | "text">): Promise<BeforeAfterPreview> =>
    editor.connection.sendRequest(explainWriteRequest, {
      uri,
      position: { line: 6, character: 3 },
      manager: "operator",
      force: false,
      ...write,
    });
  const scaled = await ask({ how: "merge", subresource: "scale", text: "spec: {replicas: 2}" });
  if ("problem" in scaled) throw new Error(scaled.problem);
  expect(scaled.before).toMatch(/^ {2}replicas: 5$/m);
  expect(scaled.after).toMatch(/set by "operator" \(before: the HPA\)\n {2}replicas: 2$/m);
  expect(await ask({ how: "merge", subresource: "", text: "metadata: {resourceVersion: '1'}" })).toMatchObject({
    problem: /^Patch will fail for Deployment shop\/web: Operation cannot be fulfilled/,
  });
  expect(await ask({ how: "merge", subresource: "", text: "{" })).toMatchObject({
    problem: /^The request body can't be read: /,
  });
  // The object as the manifest has it.
  expect(await ask({ how: "apply", subresource: "" })).toMatchObject({
    problem: /^Apply will fail for Deployment shop\/web: Apply failed with 1 conflict/,
  });
});

test("a missing live object gives a reason", async () => {
  const { editor, uri, ask } = await start();
  await editor.change(uri, manifest.replace("name: web\n  namespace", "name: api\n  namespace"));
  const found = await ask({ uri, position: { line: 0, character: 0 } });
  expect("problem" in found && found.problem).toMatch(/it was not found in the dump/);
  expect(await ask({ uri: "file:///elsewhere.yaml", position: { line: 0, character: 0 } })).toMatchObject({
    problem: /^Open a manifest first/,
  });
});
