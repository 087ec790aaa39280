/**
 * The requests that the extension sends for its views. An empty answer is an error, since timing it would prove
 * nothing.
 */
import { lineOwnersRequest } from "../../shared/protocol/owners.ts";
import { previewApplyRequest } from "../../shared/protocol/preview.ts";
import { applyUnitTreeRequest, unitProblemsRequest } from "../../shared/protocol/units.ts";
import type { LspClient } from "../support/lspClient.ts";

export async function requestPreview({ connection }: LspClient, uri: string): Promise<void> {
  const answer = await connection.sendRequest<object>(previewApplyRequest, { uri });
  if (!("diffs" in answer)) throw new Error(`no preview: ${JSON.stringify(answer)}`);
}

/** `line`: the first line of the viewport. */
export async function refreshViews(client: LspClient, uri: string, line: number): Promise<void> {
  const { connection } = client;
  const open = { tabs: [uri], previewed: [uri] };
  const [owners, units] = await Promise.all([
    connection.sendRequest<unknown[]>(lineOwnersRequest, { uri, firstLine: line - 200, lastLine: line + 240 }),
    connection.sendRequest<unknown[]>(applyUnitTreeRequest, open),
    connection.sendRequest(unitProblemsRequest, open),
    requestPreview(client, uri),
  ]);
  if (owners.length === 0 || units.length === 0) throw new Error("no owners or no units");
}
