/** A Secret with planted values and a manager with a hostile name, through every request of the views. */
import { expect, test } from "vitest";
import { InlayHintRequest } from "vscode-languageserver";
import { explainErrorRequest, liveObjectByNameRequest } from "../../../../shared/protocol/explain.ts";
import { lineOwnersRequest } from "../../../../shared/protocol/owners.ts";
import { previewApplyRequest } from "../../../../shared/protocol/preview.ts";
import {
  applyUnitTreeRequest,
  checkWorkspaceRequest,
  fieldManagerTreeRequest,
  treeNodeLiveObjectRequest,
  unitProblemsRequest,
} from "../../../../shared/protocol/units.ts";
import { startWorkspace } from "../../../support/workspace.ts";

const manager = "evil\u202e\u0007\ninjected: 1";
const inCluster = "planted-live";
const inFile = "planted-file";
const secret = { apiVersion: "v1", kind: "Secret", metadata: { name: "s", namespace: "shop" } };
const entry = {
  manager,
  operation: "Update",
  apiVersion: "v1",
  fieldsType: "FieldsV1",
  fieldsV1: { "f:data": { "f:a": {}, "f:b": {} } },
};
const live = {
  ...secret,
  metadata: { ...secret.metadata, managedFields: [entry] },
  data: { a: btoa(inCluster), b: btoa(inCluster) },
};

test("no view shows a Secret value, a control character or an injected line", async () => {
  const files = {
    "live/s.json": JSON.stringify(live),
    "s.json": JSON.stringify({ ...secret, data: { a: btoa(inFile) } }, undefined, 2),
  };
  const settings = { apply: { manager: "ci", with: "server-side" } };
  const { editor, open, request, uriOf } = await startWorkspace(files, { settings });
  await request(checkWorkspaceRequest, { uris: [uriOf("s.json")] });
  const closed = { tabs: [], previewed: [] };
  const units = await request(applyUnitTreeRequest, closed);
  const uri = await open("s.json");
  const target = units[0]?.children?.[0]?.target ?? { uri };
  const range = { start: { line: 0, character: 0 }, end: { line: 99, character: 0 } };
  const answers = [
    units,
    await request(unitProblemsRequest, closed),
    await request(previewApplyRequest, target),
    await request(fieldManagerTreeRequest, target),
    await request(treeNodeLiveObjectRequest, target),
    await request(liveObjectByNameRequest, { uri: "object:s", type: "secrets", name: "s", namespace: "shop" }),
    await request(treeNodeLiveObjectRequest, { ...target, manager }),
    await request(explainErrorRequest, { text: `conflict with "${manager}": .data.a`, uris: [uri] }),
    await request(lineOwnersRequest, { uri, firstLine: 0, lastLine: 99 }),
    await editor.connection.sendRequest(InlayHintRequest.type, { textDocument: { uri }, range }),
  ].map((answer) => JSON.stringify(answer));
  for (const answer of answers) {
    expect(answer).toContain("evil");
    expect(answer).not.toMatch(/\u202e|\\u000|\\ninjected|hidden:/);
    for (const value of [inCluster, inFile]) expect(answer).not.toMatch(new RegExp(`${value}|${btoa(value)}`));
  }
  expect(answers[2]).toContain("a: (hidden, 12 bytes, changed)");
});
