import { expect, test } from "vitest";
import { InlayHintRequest } from "vscode-languageserver";
import { lineOwnersRequest } from "../../../../shared/protocol/owners.ts";
import { manifest } from "../../../support/shop.ts";
import { overlayFiles, plainFiles, startWorkspace } from "../../../support/workspace.ts";

const note = "set by the HPA · live 5";

test.each([
  ["web.yaml", plainFiles],
  ["base/web.yaml", overlayFiles],
])("each line of %s lists its managers, with a note only for other managers", async (name, files) => {
  const { editor, open, request } = await startWorkspace(files);
  const uri = await open(name);
  const owners = await editor.until(
    () => request(lineOwnersRequest, { uri, firstLine: 0, lastLine: 99 }),
    (found) => found.length > 0,
  );
  expect(owners.filter(({ isOwn }) => !isOwn)).toEqual([
    { line: 6, others: ["the HPA"], isOwn: false, isRepeated: false, note },
  ]);
  expect(owners.filter((line) => line.isOwn && line.note === undefined).map(({ line }) => line)).toEqual([
    7, 8, 9, 10, 11, 12, 13, 14, 15,
  ]);
  expect(await request(lineOwnersRequest, { uri, firstLine: 6, lastLine: 6 })).toEqual(owners.slice(0, 1));

  await editor.change(uri, `# moved down\n${manifest}`);
  expect(await request(lineOwnersRequest, { uri, firstLine: 7, lastLine: 7 })).toMatchObject([{ line: 7, note }]);
});

test.each([
  ["currentLine", [{ position: { line: 6, character: 13 }, label: note, paddingLeft: true }]],
  ["off", []],
])("other editors get the notes as inlay hints: %s", async (inline, expected) => {
  const { editor, open } = await startWorkspace(plainFiles, { settings: { owners: { inline } } });
  const uri = await open("web.yaml");
  await editor.until(
    () => editor.diagnostics(uri),
    (found) => found.length > 0,
  );
  const range = { start: { line: 0, character: 0 }, end: { line: 99, character: 0 } };
  expect(editor.initialized.capabilities.inlayHintProvider).toBe(true);
  expect(await editor.connection.sendRequest(InlayHintRequest.type, { textDocument: { uri }, range })).toEqual(
    expected,
  );
});
