/** VS Code's diff of a live object as it is and as something would leave it: the move to server-side apply, or a write. */
import * as vscode from "vscode";
import type { ComparedStates, MigrateFilesAnswer, VerifyParams } from "../shared/messages.ts";
import { offerNextStep } from "./liveObjects.ts";
import { askForManifest } from "./plainText.ts";
import type { DiffView } from "./preview/diffView.ts";
import { readOnlyTexts } from "./readOnlyTexts.ts";

const scheme = "field-ownership-script";

export interface Comparison extends vscode.Disposable {
  /** `place`: of the manifest's object; undefined where there is no editor. `what`: "the move to server-side apply". */
  show(place: VerifyParams | undefined, found: ComparedStates | undefined, what: string): Promise<void>;
  /** The diffs of many objects in one editor. */
  showAll(states: readonly FileStates[], title: string): Promise<void>;
  /** Commands for the user's own terminal. */
  showScript(text: string, name: string): Promise<void>;
}

type FileStates = Extract<MigrateFilesAnswer, { readonly states: unknown }>["states"][number];

export function createComparison(view: DiffView): Comparison {
  const texts = readOnlyTexts(scheme);
  return {
    async show(place, found, what) {
      if (place === undefined || found === undefined) return void askForManifest();
      // The command is done, however long the notification stays.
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
