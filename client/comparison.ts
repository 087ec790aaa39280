/** Shows a diff of a live object before and after a write or a migration to server-side apply. */
import * as vscode from "vscode";
import type { ComparedStates, MigrateFilesAnswer, VerifyParams } from "../shared/messages.ts";
import { offerNextStep } from "./liveObjects.ts";
import { askForManifest } from "./plainText.ts";
import type { DiffView } from "./preview/diffView.ts";
import { createReadOnlyTexts } from "./readOnlyTexts.ts";

const scheme = "field-ownership-script";

export interface Comparison extends vscode.Disposable {
  /** Shows one diff. `location` is the object's position, if there is an editor; `operation` appears in the title. */
  show(location: VerifyParams | undefined, compared: ComparedStates | undefined, operation: string): Promise<void>;
  /** The diffs of many objects in one editor. */
  showAll(states: readonly FileStates[], title: string): Promise<void>;
  /** Opens a script for the user to run in their own terminal. */
  showScript(text: string, name: string): Promise<void>;
}

type FileStates = Extract<MigrateFilesAnswer, { readonly states: unknown }>["states"][number];

export function createComparison(view: DiffView): Comparison {
  const texts = createReadOnlyTexts(scheme);
  return {
    async show(location, compared, operation) {
      if (location === undefined || compared === undefined) return void askForManifest();
      // Don't await the notification, or the command would run until it is dismissed.
      if ("problem" in compared) return void offerNextStep(compared, location);
      const title = `${compared.title}: before and after ${operation}`;
      await view.open({ id: `${title} ${location.uri}`, title, diffs: [{ ...compared, id: "" }] });
    },
    showAll: (states, title) =>
      view.open({
        id: title,
        title,
        diffs: states.map((compared, index) => ({ ...compared, id: String(index), title: `${compared.file}/${compared.title}` })),
      }),
    async showScript(text, name) {
      const uri = vscode.Uri.from({ scheme, path: `/${name}` });
      texts.put(uri, text);
      await vscode.window.showTextDocument(uri, { preview: false });
    },
    dispose: () => texts.dispose(),
  };
}
