/** Fixes on the wire: what an editor gets for which kind of code action. */
import { afterEach, expect, test } from "vitest";
import { type CodeAction, CodeActionRequest, CodeActionTriggerKind } from "vscode-languageserver";
import { type PreviewFixesParams, previewFixesCommand } from "../../../../shared/messages.ts";
import { startApiServer } from "../../../support/apiServer.ts";
import type { LspClient } from "../../../support/lspClient.ts";
import { liveObject, manifest, objectPath, uri } from "../../../support/shop.ts";
import { startWire, type WireOptions } from "../../../support/wire.ts";

const toClose: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of toClose.splice(0).reverse()) await close();
});

const two = `${manifest}---\n${manifest.replace("name: web\n", "name: api\n")}`;
const whole = { start: { line: 0, character: 0 }, end: { line: two.split("\n").length, character: 0 } };

async function start(options: WireOptions = {}): Promise<LspClient> {
  const server = await startApiServer();
  toClose.push(() => server.close());
  for (const name of ["web", "api"]) server.answer(objectPath(name), { body: liveObject(name) });
  const editor = await startWire({
    settings: { cluster: { connect: "auto", kubeconfig: server.kubeconfig() } },
    ...options,
  });
  toClose.push(() => editor.stop());
  await editor.open(uri, two);
  await editor.until(
    () => editor.diagnostics(uri),
    (found) => found.length === 2,
  );
  return editor;
}

async function actions(
  editor: LspClient,
  only?: readonly string[],
  triggerKind: CodeActionTriggerKind = CodeActionTriggerKind.Invoked,
): Promise<readonly CodeAction[]> {
  const context = { diagnostics: [], ...(only && { only: [...only] }), triggerKind };
  const found = await editor.connection.sendRequest(CodeActionRequest.type, {
    textDocument: { uri },
    range: whole,
    context,
  });
  return (found ?? []).filter((action): action is CodeAction => "kind" in action);
}

const fixAll = "source.fixAll.fieldOwnership";
const removeUnowned = "source.removeUnowned.fieldOwnership";

test("all code action kinds are advertised", async () => {
  const { initialized } = await start();
  expect(initialized.capabilities.codeActionProvider).toEqual({ codeActionKinds: ["quickfix", fixAll, removeUnowned] });
});

test.each([["source.fixAll.fieldOwnership"], ["source.fixAll"], ["source"]])(
  "fix all applies the safe fixes in the whole file: %s",
  async (only) => {
    const editor = await start();
    const [all, ...more] = await actions(editor, [only]);
    expect(more.map(({ kind }) => kind)).toEqual(only === "source" ? [removeUnowned] : []);
    expect(all).toMatchObject({ title: "Fix all that is safe (2 findings)", kind: fixAll });
    expect(editor.edited(uri, all as CodeAction)).toBe(two.replaceAll("  replicas: 3\n", ""));
  },
);

test("the VS Code client previews several changes first, except on save", async () => {
  const editor = await start({ connected: [] });
  const [all] = await actions(editor, [fixAll]);
  expect(all?.edit).toBeUndefined();
  expect(all?.command).toMatchObject({ command: previewFixesCommand, arguments: [{ uri, version: 1 }] });
  const [shown] = (all?.command?.arguments ?? []) as readonly PreviewFixesParams[];
  expect(editor.edited(uri, { title: "", edit: { changes: { [uri]: [...(shown?.edits ?? [])] } } })).toBe(
    two.replaceAll("  replicas: 3\n", ""),
  );
  await editor.change(uri, two.replaceAll("app: web}", "app: 12}"));
  await editor.until(
    () => editor.diagnostics(uri),
    (found) => found.some(({ code }) => code === "wrong-type"),
  );
  expect((await actions(editor, [fixAll], CodeActionTriggerKind.Automatic))[0]?.edit).toBeDefined();
});

test("fix all on save keeps the autoscaler's replicas and applies the rest", async () => {
  const editor = await start();
  const typed = two.replace("spec:\n", 'spec:\n  minReadySeconds: "12"\n');
  await editor.change(uri, typed);
  // Text that is being typed is checked after the debounce delay.
  await editor.until(
    () => editor.diagnostics(uri),
    (found) => found.some(({ code }) => code === "wrong-type"),
  );
  const [saved] = await actions(editor, [fixAll], CodeActionTriggerKind.Automatic);
  expect(editor.edited(uri, saved as CodeAction)).toBe(typed.replace('"12"', "12"));
  // A request without a trigger kind may come from a save.
  const context = { diagnostics: [], only: [fixAll] };
  expect(
    await editor.connection.sendRequest(CodeActionRequest.type, { textDocument: { uri }, range: whole, context }),
  ).toEqual([saved]);
});

test("no fix-all action if there is nothing to fix", async () => {
  const editor = await start();
  await editor.change(uri, two.replaceAll("  replicas: 3\n", ""));
  expect(await actions(editor, [fixAll])).toEqual([]);
});

test.each([
  ["unasked", undefined, ["quickfix"]],
  ["quick fixes", ["quickfix"], ["quickfix"]],
  ["both", ["quickfix", "source"], ["quickfix", fixAll, removeUnowned]],
  ["another's", ["source.organizeImports", "source.fixAll.eslint", "refactor"], []],
] as const)("only the requested kinds are returned: %s", async (_, only, kinds) => {
  const editor = await start();
  expect([...new Set((await actions(editor, only)).map(({ kind }) => kind))]).toEqual(kinds);
});
