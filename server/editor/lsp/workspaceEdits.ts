/** The only place that turns the edits of a fix or a resolution into those of the protocol. */

import { pathToFileURL } from "node:url";
import type { CodeAction, CreateFile, RenameFile, TextDocumentEdit, TextEdit } from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import type { EditedFile } from "../../../shared/protocol/review.ts";
import { toUri } from "../../applyPlan/plan/public.ts";
import type { Approved, FileEdits, FileFix } from "../../applyPlan/types/public.ts";
import type { ClientAbilities } from "./abilities.ts";
import { toFilePath } from "./editorSettings.ts";
import { toProtocolRange } from "./protocol.ts";

/** `version` is that of the document for which the edits were requested. */
type RequestedEdits = Pick<FileFix, "files" | "version">;

export function toCodeActionEdit(
  document: TextDocument,
  fix: RequestedEdits,
  client: ClientAbilities,
): Pick<CodeAction, "edit"> {
  const operations = fix.files.flatMap(listResourceOperations);
  const documentEdits = listDocumentEdits(document, fix);
  if (client.supportsVersionedEdits || operations.length > 0)
    return { edit: { documentChanges: [...operations, ...documentEdits] } };
  return {
    edit: { changes: Object.fromEntries(documentEdits.map(({ textDocument, edits }) => [textDocument.uri, edits])) },
  };
}

/** Lists the edits by document, starting with the requested one. */
export function listDocumentEdits(
  document: TextDocument,
  { files, version }: RequestedEdits,
): readonly (Pick<TextDocumentEdit, "textDocument"> & { readonly edits: TextEdit[] })[] {
  const ownPath = toFilePath(document.uri) ?? document.uri;
  const isOwn = ({ uri, path }: FileEdits): boolean => uri === document.uri || path === ownPath;
  return files
    .filter(({ edits }) => edits.length > 0)
    .sort((a, b) => Number(isOwn(b)) - Number(isOwn(a)))
    .map((file) => {
      const edited = isOwn(file) ? document : toEditedDocument(file);
      return {
        textDocument: { uri: edited.uri, version: isOwn(file) ? version : null },
        edits: toProtocolEdits(edited, file),
      };
    });
}

export function toEditedFiles(files: Approved): readonly EditedFile[] {
  return files.map((file) => {
    const document = toEditedDocument(file);
    return { uri: document.uri, text: file.text, edits: toProtocolEdits(document, file) };
  });
}

function toProtocolEdits(document: TextDocument, { edits }: FileEdits): TextEdit[] {
  return edits.map(({ range, newText }) => ({ range: toProtocolRange(document, range), newText }));
}

function listResourceOperations({ path, creation }: FileEdits): readonly (CreateFile | RenameFile)[] {
  if (creation === undefined) return [];
  const uri = pathToFileURL(path).href;
  const { renamedFrom } = creation;
  return renamedFrom === undefined
    ? [{ kind: "create", uri }]
    : [{ kind: "rename", oldUri: pathToFileURL(renamedFrom).href, newUri: uri }];
}

/** The document of a file that a fix edits, with the text that the edits apply to. */
function toEditedDocument({ uri, path, text }: FileEdits): TextDocument {
  return TextDocument.create(uri ?? toUri(path), "yaml", 0, text);
}
