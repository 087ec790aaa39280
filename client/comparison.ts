/** Shows a diff of a live object before and after a write or a migration to server-side apply. */
import * as vscode from "vscode";
import type { BeforeAfterPreview, DocumentPositionParams, MigrateFilesResponse } from "../shared/messages.ts";
import { offerNextStep } from "./liveObjects.ts";
import { promptToOpenManifest } from "./plainText.ts";
import type { DiffView } from "./preview/diffView.ts";
import { createReadOnlyTextProvider } from "./readOnlyTexts.ts";

const scheme = "field-ownership-script";

export interface BeforeAfterView extends vscode.Disposable {
  /** Shows one diff. `location` is the object's position, if there is an editor; `operation` appears in the title. */
  show(location: DocumentPositionParams | undefined, states: BeforeAfterPreview | undefined, operation: string): Promise<void>;
  /** Shows the diffs of several objects in one multi-diff editor. */
  showAll(states: readonly ObjectBeforeAfter[], title: string): Promise<void>;
  /** Opens a script for the user to run in their own terminal. */
  showScript(text: string, name: string): Promise<void>;
}

type ObjectBeforeAfter = Extract<MigrateFilesResponse, { readonly states: unknown }>["states"][number];

export function createBeforeAfterView(view: DiffView): BeforeAfterView {
  const scriptProvider = createReadOnlyTextProvider(scheme);
  return {
    async show(location, states, operation) {
      if (location === undefined || states === undefined) return void promptToOpenManifest();
      // Don't await the notification, or the command would run until it is dismissed.
      if ("problem" in states) return void offerNextStep(states, location);
      const title = `${states.title}: before and after ${operation}`;
      await view.open({ id: `${title} ${location.uri}`, title, diffs: [{ ...states, id: "" }] });
    },
    showAll: (states, title) =>
      view.open({
        id: title,
        title,
        diffs: states.map((objectStates, index) => ({
          ...objectStates,
          id: String(index),
          title: `${objectStates.file}/${objectStates.title}`,
        })),
      }),
    async showScript(text, name) {
      const uri = vscode.Uri.from({ scheme, path: `/${name}` });
      scriptProvider.setText(uri, text);
      await vscode.window.showTextDocument(uri, { preview: false });
    },
    dispose: () => scriptProvider.dispose(),
  };
}
