/** Saves the server's proposals of how a file is deployed, and the deploy command that the user pastes. */

import { isDeepStrictEqual } from "node:util";
import * as vscode from "vscode";
import {
  type DocumentPositionParams,
  type ProposedEntry,
  pastedCommandRequest,
  type StatusMenu,
  statusMenuRequest,
  type UseProposalParams,
} from "../shared/messages.ts";
import type { FeatureHost } from "./feature.ts";
import { escapeUiText, notify } from "./plainText.ts";
import { saveInProjectConfig } from "./projectConfig.ts";
import type { QuickPickRow } from "./quickPick.ts";

const savedNote = "saved in .field-ownership.yaml";

/** Handles the link of a lens or hover. Only an entry that the server still proposes is saved. */
export async function useProposal(host: FeatureHost, { uri, entry }: UseProposalParams): Promise<void> {
  const menu = await host.request(statusMenuRequest, { uri, position: { line: 0, character: 0 } });
  const proposal = menu?.proposals?.find((candidate) => isDeepStrictEqual(candidate.entry, entry));
  if (proposal === undefined)
    return void notify("The files or the cluster have changed, so this is no longer offered.");
  await saveEntry(host, proposal.entry);
}

export function listProposalRows(host: FeatureHost, { proposals = [] }: StatusMenu): readonly QuickPickRow[] {
  return proposals.map(({ title, entry }) => ({
    label: escapeUiText(title),
    description: escapeUiText([...(entry.chosen.helmFlags ?? []), savedNote].join(" ")),
    run: () => saveEntry(host, entry),
  }));
}

export function createPasteRow(host: FeatureHost, { uri }: DocumentPositionParams): QuickPickRow {
  async function askForCommand(): Promise<void> {
    const text = await vscode.window.showInputBox({
      title: `How is this file deployed? (${savedNote})`,
      prompt: "The command is read, and never run. Values that look secret are not saved",
      placeHolder: "helm upgrade --install …  or  kubectl apply …",
      ignoreFocusOut: true,
    });
    if (text === undefined) return;
    const response = await host.request(pastedCommandRequest, { uri, text });
    if ("problem" in response) void notify(`This command can't be used: ${response.problem}.`, { isWarning: true });
    else await saveEntry(host, response);
  }
  return { label: "Paste the deploy command…", description: "helm upgrade or kubectl apply", run: askForCommand };
}

export function saveEntry(host: FeatureHost, { configFile, path, chosen }: ProposedEntry): Promise<void> {
  return saveInProjectConfig(host, vscode.Uri.file(configFile), path, chosen);
}
