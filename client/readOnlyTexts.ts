/** Provides read-only documents for generated text, such as a fix preview. Each is kept while it is open. */
import * as vscode from "vscode";

export interface ReadOnlyTexts extends vscode.Disposable {
  /** Sets a document's text and updates any editor that shows it. */
  put(uri: vscode.Uri, text: string): void;
}

export function createReadOnlyTexts(scheme: string): ReadOnlyTexts {
  const texts = new Map<string, string>();
  const changed = new vscode.EventEmitter<vscode.Uri>();
  const subscriptions = vscode.Disposable.from(
    changed,
    vscode.workspace.registerTextDocumentContentProvider(scheme, {
      onDidChange: changed.event,
      provideTextDocumentContent: (uri) => texts.get(uri.toString()),
    }),
    vscode.workspace.onDidCloseTextDocument(({ uri }) => {
      if (uri.scheme === scheme) texts.delete(uri.toString());
    }),
  );
  return {
    put(uri, text) {
      texts.set(uri.toString(), text);
      changed.fire(uri);
    },
    dispose: () => subscriptions.dispose(),
  };
}
