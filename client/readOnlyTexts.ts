/** Provides read-only documents for generated text, such as a fix preview. Each is kept while it is open. */
import * as vscode from "vscode";

export interface ReadOnlyTextProvider extends vscode.Disposable {
  /** Sets a document's text and updates any editor that shows it. */
  setText(uri: vscode.Uri, text: string): void;
}

export function createReadOnlyTextProvider(scheme: string): ReadOnlyTextProvider {
  const textsByUri = new Map<string, string>();
  const changeEmitter = new vscode.EventEmitter<vscode.Uri>();
  const subscriptions = vscode.Disposable.from(
    changeEmitter,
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
    dispose: () => subscriptions.dispose(),
  };
}
