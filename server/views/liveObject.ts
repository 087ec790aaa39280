/** A live object as the editor shows it: whole with its owners, or as a manifest of one manager's fields. */
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import type { LiveObjectAnswer } from "../../shared/messages.ts";
import { toOneLine } from "../../shared/ownership/words.ts";
import { extractManifest, listExtractableManagers } from "../features/extractManifest.ts";
import { type KnownLiveObject, printLiveDocument } from "../features/liveObject.ts";

/** `manager` is a name as an earlier answer listed it. */
export function presentLiveObject(known: KnownLiveObject, id: string, path: FieldPath, manager: string | undefined): LiveObjectAnswer {
  const title = toOneLine(`${known.object.kind} ${known.object.name}`);
  const names = listExtractableManagers(known);
  const shown =
    manager === undefined
      ? printLiveDocument(known, path)
      : extractManifest(known, names.find((name) => toOneLine(name) === manager) ?? manager);
  if (shown === undefined) return { problem: `${title} is too large to show: read it with kubectl get` };
  return "problem" in shown ? shown : { id, title, managers: names.map(toOneLine), line: 0, folded: [], ...shown };
}
