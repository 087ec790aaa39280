import type { TextEdit } from "../../../shared/manifest/model.ts";
import { isJsonText } from "../../../shared/manifest/printYaml.ts";
import { listRemovalsInDoubt } from "../../../shared/ownership/prediction/fields/droppedFields.ts";
import { fitTextIntoTitle } from "../resolutions/titles.ts";
import type { FixProvider } from "./fix.ts";

/** Declares the document's applier in a comment at its top. Offers the most likely managers, and kubectl. */
export const declareFieldManager: FixProvider = {
  id: "apply-as",
  findingCodes: ["who-applies"],
  propose({ snapshot }) {
    const { applier, document } = snapshot;
    const offset = findCommentOffset(document.text);
    if (offset === undefined) return [];
    const likelyManagers = (applier.decided ? [applier] : applier.candidates)
      .map(({ manager }) => manager)
      .filter((manager) => /^[!-~]+$/.test(manager));
    return [...new Set([...likelyManagers.slice(0, 3), "kubectl"])].map((manager) => ({
      title: fitTextIntoTitle(manager, (name) => `Applied by ${name} (adds a comment to the file)`),
      link: `Applied by ${manager}`,
      isDeclarationOnly: true,
      edits: [insertComment(document.text, offset, `field-manager: ${manager}`)],
    }));
  },
};

/**
 * Adds an `apply-partial` comment at the top of the document, which declares whether the file is the complete object or
 * only a part of it. Offered for a `removes-field` finding that depends on that answer.
 */
export const declarePartialOrComplete: FixProvider = {
  id: "record-partial",
  findingCodes: ["removes-field"],
  propose({ snapshot }) {
    const { text } = snapshot.document;
    const offset = findCommentOffset(text);
    if (offset === undefined || snapshot.rendered !== undefined || listRemovalsInDoubt(snapshot).length === 0)
      return [];
    return [
      {
        title: "Mark the file as partial (adds a comment)",
        link: "Mark as partial",
        isDeclarationOnly: true,
        edits: [insertComment(text, offset, "apply-partial: true")],
      },
      {
        title: "Mark the file as the complete object (adds a comment)",
        isDeclarationOnly: true,
        edits: [insertComment(text, offset, "apply-partial: false")],
      },
    ];
  },
};

function insertComment(text: string, offset: number, comment: string): TextEdit {
  return { range: { start: offset, end: offset }, newText: `# ${comment}${text.includes("\r\n") ? "\r\n" : "\n"}` };
}

/**
 * The insertion offset, after a byte order mark and the `---` that starts the document; undefined in JSON, which has no
 * comments.
 */
function findCommentOffset(text: string): number | undefined {
  if (isJsonText(text)) return undefined;
  return /^\uFEFF?(?:---[^\n]*\n)?/.exec(text)?.[0].length ?? 0;
}
