/** VS Code's diff of a live object as it is and as something would leave it: the move to server-side apply, or a write. */
import * as vscode from "vscode";
import type { ComparedStates, MigrateFilesAnswer, VerifyParams } from "../shared/messages.ts";
import { offerNextStep } from "./liveObjects.ts";
import { askForManifest, plainText } from "./plainText.ts";
import { readOnlyTexts } from "./readOnlyTexts.ts";

const scheme = "field-ownership-after";

export interface Comparison extends vscode.Disposable {
  /** `place`: of the manifest's object; undefined where there is no editor. `what`: "the move to server-side apply". */
  show(place: VerifyParams | undefined, found: ComparedStates | undefined, what: string): Promise<void>;
  /** The diffs of many objects in one editor. */
  showAll(states: readonly FileStates[], title: string): Promise<void>;
  /** Commands for the user's own terminal. */
  showScript(text: string, name: string): Promise<void>;
}

type FileStates = Extract<MigrateFilesAnswer, { readonly states: unknown }>["states"][number];

export function createComparison(): Comparison {
  const texts = readOnlyTexts(scheme);

  /** `id`: tells them from others of the same title. Both have one path: else VS Code takes it for a file that was renamed. */
  function documentsOf(found: Pick<FileStates, "title" | "before" | "after">, id: string): readonly [vscode.Uri, vscode.Uri] {
    const documentOf = (state: "before" | "after"): vscode.Uri => {
      // The ending has it shown as YAML.
      const uri = vscode.Uri.from({ scheme, path: `/${found.title}.yaml`, query: `${state} ${id}` });
      texts.put(uri, found[state]);
      return uri;
    };
    return [documentOf("before"), documentOf("after")];
  }

  return {
    async show(place, found, what) {
      if (place === undefined || found === undefined) return void askForManifest();
      // The command is done, however long the notification stays.
      if ("problem" in found) return void offerNextStep(found, place);
      const [before, after] = documentsOf(found, place.uri);
      await vscode.commands.executeCommand("vscode.diff", before, after, plainText(`${found.title}: now, and after ${what}`), {
        preview: true,
      });
    },
    async showAll(states, title) {
      const resources = states.map((found, index) => {
        // Objects of several namespaces may have one name.
        const [before, after] = documentsOf({ ...found, title: `${found.file}/${found.title}` }, String(index));
        return [after, before, after];
      });
      await vscode.commands.executeCommand("vscode.changes", plainText(title), resources);
    },
    async showScript(text, name) {
      const uri = vscode.Uri.from({ scheme, path: `/${name}` });
      texts.put(uri, text);
      await vscode.window.showTextDocument(uri, { preview: false });
    },
    dispose: () => texts.dispose(),
  };
}
