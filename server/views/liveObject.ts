/** A live object as the editor shows it: whole with its owners, or as a manifest of one manager's fields. */
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import type { LiveObjectAnswer } from "../../shared/messages.ts";
import { toOneLine } from "../../shared/ownership/words.ts";
import { extractManifest, listExtractableManagers } from "../features/extractManifest.ts";
import { type DescribedLiveObject, printLiveDocument } from "../features/liveObject.ts";

/** Prints the live object or, with `manager`, extracts that manager's fields. `manager` is the one-line name from an earlier answer. */
export function presentLiveObject(
  subject: DescribedLiveObject,
  id: string,
  path: FieldPath,
  manager: string | undefined,
): LiveObjectAnswer {
  const title = toOneLine(`${subject.object.kind} ${subject.object.name}`);
  const names = listExtractableManagers(subject);
  const shown =
    manager === undefined
      ? printLiveDocument(subject, path)
      : extractManifest(subject, names.find((name) => toOneLine(name) === manager) ?? manager);
  if (shown === undefined) return { problem: `${title} is too large to show: read it with kubectl get` };
  return "problem" in shown ? shown : { id, title, managers: names.map(toOneLine), line: 0, folded: [], ...shown };
}
