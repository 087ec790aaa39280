/** Answers the editor's question about how a file is deployed, as a click does. */

import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { CodeLensRequest, FileChangeType } from "vscode-languageserver";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import { computeEditsToAddPathRule } from "../../shared/manifest/pathRules.ts";
import { type ProposedEntry, useProposalCommand } from "../../shared/messages.ts";
import type { EditedRepository } from "./changes.ts";

/** Clicks the lens that accepts the proposal, and returns the text of the config. */
export async function acceptProposal(edited: EditedRepository, name: string): Promise<string> {
  const textDocument = { uri: edited.uriOf(name) };
  const lenses = await edited.editor.connection.sendRequest(CodeLensRequest.type, { textDocument });
  const command = lenses?.find((lens) => lens.command?.command === useProposalCommand)?.command;
  if (command === undefined) throw new Error(`${name} has no proposal: ${await edited.getLenses(name)}`);
  return saveEntry(edited, command.arguments?.[0].entry);
}

export async function saveEntry(edited: EditedRepository, entry: ProposedEntry): Promise<string> {
  const before = existsSync(entry.configFile) ? readFileSync(entry.configFile, "utf8") : "";
  const edits = computeEditsToAddPathRule(before, { path: entry.path, ...entry.chosen });
  if (edits === undefined) throw new Error(`The entry cannot be saved: ${JSON.stringify(entry)}`);
  const text = applyEdits(before, edits);
  edited.write(path.basename(entry.configFile), text);
  await edited.notify(path.basename(entry.configFile), FileChangeType.Created);
  return text;
}
