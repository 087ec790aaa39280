/**
 * Serves the field managers and live values shown beside each line: as data for the VS Code extension's decorations,
 * and as inlay hints for other editors.
 */
import type { InlayHint } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import { endOfLine } from "../../../shared/manifest/lineIndex.ts";
import {
  type LineOwners,
  type LineOwnersParams,
  type LiveValue,
  lineOwnersRequest,
  liveValuesRequest,
} from "../../../shared/protocol/owners.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import type { Session } from "../session/model.ts";
import { type ContestedFinding, isContestedFinding } from "./contestedFields.ts";
import { findForcedApply } from "./documentLenses.ts";
import { handleRequest, type LspHandlerContext } from "./feature.ts";
import { isSilentLoss } from "./fieldLenses.ts";

/** Limits the lines per request, because some editors request the hints of a whole file after each keystroke. */
const maxLinesPerRequest = 2_000;
const maxFieldsWithLiveValues = 300;

export function registerFieldOwnerHandlers(context: LspHandlerContext): void {
  const { connection, clientAbilities, documents, answer, subscribeToLiveChanges } = context;

  async function findLineOwners(
    session: Session,
    { uri, firstLine, lastLine }: LineOwnersParams,
  ): Promise<readonly LineOwners[]> {
    const document = documents.get(uri);
    if (document === undefined) return [];
    const start = document.offsetAt({ line: firstLine, character: 0 });
    const end = document.offsetAt({ line: Math.min(lastLine, firstLine + maxLinesPerRequest) + 1, character: 0 });
    const locatedOwners = await session.ownersIn(uri, { start, end });
    return locatedOwners.map(({ offset, note, ...owners }) => ({
      ...owners,
      ...(note !== undefined && { note: toSanitizedLine(note) }),
      line: document.positionAt(offset).line,
    }));
  }

  handleRequest(context, lineOwnersRequest, [], (session, params) => {
    subscribeToLiveChanges(params.uri);
    return findLineOwners(session, params);
  });

  handleRequest(context, liveValuesRequest, [], async (session, { uri, firstLine, lastLine }) => {
    const findings = await context.contestedFields.list(session, uri);
    const document = documents.get(uri);
    if (document === undefined || findings.length === 0) return [];
    subscribeToLiveChanges(uri);
    // A field that starts above the range may reach into it, as a long text does.
    const end = document.offsetAt({ line: lastLine + 1, character: 0 });
    const nearest = findings
      .filter(({ range, hasNoOwnLine }) => range.start <= end && !hasNoOwnLine)
      .toSorted((a, b) => a.range.start - b.range.start)
      .slice(-maxFieldsWithLiveValues);
    const values = (await session.listLiveValues(uri, nearest)).map(({ offset, text, findings: causes }) => ({
      line: document.positionAt(offset).line,
      text,
      ...(causes.filter(isContestedFinding).some(isSilentLoss) && { isLost: true as const }),
    }));
    const notes = (await listMergedNotes(session, document, nearest)).filter((note) =>
      values.every(({ line }) => line !== note.line),
    );
    return [...values, ...notes].filter(({ line }) => line >= firstLine && line <= lastLine);
  });

  /** A merged field has no live value that the file lacks. Its note says so, since that makes force harmless. */
  async function listMergedNotes(
    session: Session,
    document: TextDocument,
    findings: readonly ContestedFinding[],
  ): Promise<readonly LiveValue[]> {
    const merged = findings.filter(({ contested }) => contested.isMerged);
    if (merged.length === 0) return [];
    const { uri } = document;
    const forcedApply = await findForcedApply(session, uri, await session.getDiagnostics(uri));
    const text = `your file has all their changes${forcedApply === undefined ? "" : ", so force keeps them"}`;
    return merged.map(({ range }) => ({ line: document.positionAt(range.start).line, text }));
  }

  connection.languages.inlayHint.on(({ textDocument: { uri }, range }, token) =>
    answer<InlayHint[]>(token, [], async (session) => {
      const document = documents.get(uri);
      if (document === undefined || session.settings()["owners.inline"] === "off") return [];
      const lineOwners = await findLineOwners(session, { uri, firstLine: range.start.line, lastLine: range.end.line });
      return lineOwners.flatMap(({ line, note, isRepeated }) => {
        if (note === undefined || isRepeated) return [];
        const lineEndOffset = endOfLine(document.getText(), document.offsetAt({ line, character: 0 }));
        return [{ position: document.positionAt(lineEndOffset), label: note, paddingLeft: true }];
      });
    }),
  );

  const refreshHints = (): void => context.enqueue(() => connection.languages.inlayHint.refresh());
  if (clientAbilities.supportsInlayHintRefresh) context.enqueue((session) => session.onRefresh(refreshHints));
}
