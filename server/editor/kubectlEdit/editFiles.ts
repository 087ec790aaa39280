/** Recognizes the temporary file of `kubectl edit`, and parses its text. */

import path from "node:path";
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../shared/manifest/documents.ts";
import type { ManifestDocument } from "../../../shared/manifest/model.ts";
import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import { maskDocumentSecrets } from "../../applyPlan/openFiles/public.ts";
import type { SourceFile } from "../../applyPlan/types/public.ts";

const headerStart = "# Please edit the object below.";
const headerLineCount = 4;

/**
 * The name starts with that of the program, which may also be `oc` or `k3s`. JSON has no header. The files of `kubectl
 * create --edit` and `kubectl apply edit-last-applied` have no uid, and are manifests.
 */
export function isKubectlEditFile({ path: file = "", text }: SourceFile): boolean {
  const extension = /-edit-[a-z\d]{1,32}\.(yaml|json)$/.exec(path.basename(file))?.[1];
  if (extension === undefined) return false;
  const isKubectls = extension === "yaml" ? text.startsWith(headerStart) : path.basename(file).startsWith("kubectl");
  return isKubectls && /^ {1,16}"?uid"?: /m.test(text);
}

/** After an error, kubectl opens the user's edited text again, and lists the errors below the header. */
export function isReopened(text: string): boolean {
  const lines = text.split("\n", headerLineCount + 1);
  return text.startsWith(headerStart) && lines.every((line) => line.startsWith("#"));
}

export interface ParsedPart {
  /** The document's offset in the file. */
  readonly start: number;
  readonly document: ManifestDocument;
}

export function parseEditFile(text: string): readonly ParsedPart[] {
  return splitDocuments(text).map((part) => ({
    start: part.start,
    document: maskDocumentSecrets(parseDocument(part.text)),
  }));
}

export function readUid(object: Value): string | undefined {
  return stringAt(object, "metadata", "uid");
}

export function readResourceVersion(object: Value): string | undefined {
  return stringAt(object, "metadata", "resourceVersion");
}
