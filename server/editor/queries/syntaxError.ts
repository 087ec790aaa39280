/** The syntax error that keeps an open file from being applied. */

import { createLineIndex } from "../../../shared/manifest/lineIndex.ts";
import type { FileRole } from "../../io/files/public.ts";
import type { OpenFile } from "../../unit/openFiles/public.ts";
import { createSyntaxFinding, locateSyntaxError } from "../../unit/plan/public.ts";
import type { QueryContext } from "../../unit/queries/public.ts";
import type { FileSyntaxError } from "../store/model.ts";

/**
 * The roles whose syntax errors are reported here. A failed Helm render already reports errors in a chart or values
 * file, and files of the other roles are never applied.
 */
const appliedRoles: readonly FileRole["kind"][] = ["manifest", "overlayInput", "kustomization"];

export function findSyntaxError(
  { sources: { documentCache } }: QueryContext,
  file: OpenFile,
): FileSyntaxError | undefined {
  if (!appliedRoles.includes(file.role.kind)) return undefined;
  const document = file.parts.find((part) => {
    const { kind, objects } = documentCache.summary(part);
    return kind === "broken" && (objects.length > 0 || part.text.includes("apiVersion"));
  });
  const error = document && locateSyntaxError(documentCache.parse(document), document.start);
  if (document === undefined || error === undefined) return undefined;
  const { line } = createLineIndex(file.text).positionAt(error.range.start);
  const finding = createSyntaxFinding(file.path ?? file.uri, error, line);
  return (
    finding && { finding, line, documentRange: { start: document.start, end: document.start + document.text.length } }
  );
}
