/** Provides read-only documents for generated text, such as a fix preview. Each is kept while it is open. */

import * as vscode from "vscode";
import type { FeatureHost } from "./feature.ts";

export interface ReadOnlyTextProvider {
  /** Sets a document's text and updates any editor that shows it. */
  setText(uri: vscode.Uri, text: string): void;
}

export function createReadOnlyTextProvider(host: FeatureHost, scheme: string): ReadOnlyTextProvider {
  const textsByUri = new Map<string, string>();
  const changeEmitter = host.register(new vscode.EventEmitter<vscode.Uri>());
  host.register(
    vscode.workspace.registerTextDocumentContentProvider(scheme, {
      onDidChange: changeEmitter.event,
      provideTextDocumentContent: (uri) => textsByUri.get(uri.toString()),
    }),
    vscode.workspace.onDidCloseTextDocument(({ uri }) => {
      if (uri.scheme === scheme) textsByUri.delete(uri.toString());
    }),
  );
  return {
    setText(uri, text) {
      textsByUri.set(uri.toString(), text);
      changeEmitter.fire(uri);
    },
  };
}
