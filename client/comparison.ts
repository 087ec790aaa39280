/** Shows a diff of a live object before and after a write or a migration to server-side apply. */
import * as vscode from "vscode";
import type { ComparedStates, MigrateFilesAnswer, VerifyParams } from "../shared/messages.ts";
import { offerNextStep } from "./liveObjects.ts";
import { askForManifest } from "./plainText.ts";
import type { DiffView } from "./preview/diffView.ts";
import { readOnlyTexts } from "./readOnlyTexts.ts";

const scheme = "field-ownership-script";

export interface Comparison extends vscode.Disposable {
  /** `place`: the object's position, if there is an editor. `what` names the operation in the title. */
  show(place: VerifyParams | undefined, found: ComparedStates | undefined, what: string): Promise<void>;
  /** The diffs of many objects in one editor. */
  showAll(states: readonly FileStates[], title: string): Promise<void>;
  /** Opens a script for the user to run in their own terminal. */
  showScript(text: string, name: string): Promise<void>;
}

type FileStates = Extract<MigrateFilesAnswer, { readonly states: unknown }>["states"][number];

export function createComparison(view: DiffView): Comparison {
  const texts = readOnlyTexts(scheme);
  return {
    async show(place, found, what) {
      if (place === undefined || found === undefined) return void askForManifest();
      // Don't await the notification, or the command would run until it is dismissed.
      if ("problem" in found) return void offerNextStep(found, place);
      const title = `${found.title}: before and after ${what}`;
      await view.open({ id: `${title} ${place.uri}`, title, diffs: [{ ...found, id: "" }] });
    },
    showAll: (states, title) =>
      view.open({
        id: title,
        title,
        diffs: states.map((found, index) => ({ ...found, id: String(index), title: `${found.file}/${found.title}` })),
      }),
    async showScript(text, name) {
      const uri = vscode.Uri.from({ scheme, path: `/${name}` });
      texts.put(uri, text);
      await vscode.window.showTextDocument(uri, { preview: false });
    },
    dispose: () => texts.dispose(),
  };
}
