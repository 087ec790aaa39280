import type { InitializeParams } from "vscode-languageserver";
import type { InitializationOptions } from "../../shared/messages.ts";

/** The client capabilities that affect what the server sends. */
export interface ClientAbilities {
  /** The client supports pull diagnostics with refresh; otherwise diagnostics are pushed. */
  readonly pullsDiagnostics: boolean;
  readonly supportsVersionedEdits: boolean;
  /** The client supports `workspace/configuration`. */
  readonly supportsConfiguration: boolean;
  readonly watchesFiles: boolean;
  /** The client supports code lens refresh. */
  readonly supportsCodeLensRefresh: boolean;
  readonly supportsInlayHintRefresh: boolean;
  /** The workspace was trusted from the start. */
  readonly trusted: boolean;
  /** The URIs of documents on which a previous server process hung. They are skipped until edited. */
  readonly skippedUris: readonly string[];
  /** The client implements our copy-to-clipboard command. */
  readonly supportsCopyCommand: boolean;
  /** Returns a rule's documentation URL; undefined if the client can't show it. */
  readonly getRuleDocsUrl: (code: string) => string | undefined;
}

/**
 * Whether the client is this project's VS Code extension, recognized by the `connected` initialization option. Other clients implement none
 * of its commands.
 */
export function isOwnVsCodeExtension(initializationOptions: unknown): boolean {
  return (initializationOptions as Partial<InitializationOptions> | undefined)?.connected !== undefined;
}

export function readClientAbilities({
  capabilities: { textDocument, workspace },
  initializationOptions,
}: InitializeParams): ClientAbilities {
  const { ruleDocs, trusted, leftAlone = [] } = (initializationOptions ?? {}) as Partial<InitializationOptions>;
  const supportsDocLinks =
    textDocument?.publishDiagnostics?.codeDescriptionSupport === true || textDocument?.diagnostic?.codeDescriptionSupport === true;
  return {
    // Without refresh support, pulled diagnostics would not update when the live object arrives.
    pullsDiagnostics: textDocument?.diagnostic !== undefined && workspace?.diagnostics?.refreshSupport === true,
    supportsVersionedEdits: workspace?.workspaceEdit?.documentChanges === true,
    supportsConfiguration: workspace?.configuration === true,
    watchesFiles: workspace?.didChangeWatchedFiles?.dynamicRegistration === true,
    trusted: trusted === true,
    skippedUris: leftAlone,
    supportsCopyCommand: isOwnVsCodeExtension(initializationOptions),
    supportsCodeLensRefresh: workspace?.codeLens?.refreshSupport === true,
    supportsInlayHintRefresh: !isOwnVsCodeExtension(initializationOptions) && workspace?.inlayHint?.refreshSupport === true,
    getRuleDocsUrl: (code) => (supportsDocLinks && ruleDocs !== undefined ? `${ruleDocs}/${code}.md` : undefined),
  };
}
