/** Reads the review and the resolutions of a language server, as the extension would. */
import path from "node:path";
import { fileURLToPath } from "node:url";
import { expect } from "vitest";
import type { CodeAction } from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import type { ResolvedField } from "../../shared/protocol/review.ts";
import {
  type EditedFile,
  type Review,
  type ReviewScope,
  resolveFieldRequest,
  reviewRequest,
} from "../../shared/protocol/review.ts";
import type { LspClient } from "./lspClient.ts";

export function requestReview(editor: LspClient, scope: ReviewScope): Promise<Review> {
  return editor.connection.sendRequest(reviewRequest, scope);
}

/** The review after the rows with these names have got these choices. */
export async function chooseInReview(
  editor: LspClient,
  scope: ReviewScope,
  choicesByName: Readonly<Record<string, string>>,
): Promise<Review> {
  const { rows } = await requestReview(editor, scope);
  const findId = (name: string): string =>
    rows.find((row) => row.name === name)?.id ?? expect.unreachable(`no row ${name}`);
  const choices = Object.fromEntries(Object.entries(choicesByName).map(([name, choice]) => [findId(name), choice]));
  return requestReview(editor, { ...scope, choices });
}

/** Each row as its name and its choices, with the chosen one in brackets. */
export function listRows({ rows }: Review): readonly string[] {
  return rows.map(
    ({ name, choices, chosen }) => `${name}: ${choices.map(({ id }) => (id === chosen ? `[${id}]` : id)).join(" ")}`,
  );
}

export function applyFileEdits({ uri, text, edits }: EditedFile): string {
  return TextDocument.applyEdits(TextDocument.create(uri, "yaml", 0, text), [...edits]);
}

/** The new text of each file, by its path from the root. */
export function readEditedFiles(root: string, files: readonly EditedFile[] | null): Readonly<Record<string, string>> {
  const toName = (uri: string): string => path.relative(root, fileURLToPath(uri)).replaceAll(path.sep, "/");
  return Object.fromEntries((files ?? []).map((file) => [toName(file.uri), applyFileEdits(file)]));
}

/** The edits that a click on a resolution makes. Null if it opens the review instead. */
export async function clickResolution(
  editor: LspClient,
  action: Pick<CodeAction, "command"> | undefined,
): Promise<readonly EditedFile[] | null> {
  const resolved: ResolvedField | null = await editor.connection.sendRequest(
    resolveFieldRequest,
    action?.command?.arguments?.[0],
  );
  return resolved?.files ?? null;
}
