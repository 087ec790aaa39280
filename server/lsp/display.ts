/** Delivers diagnostics (pushed or pulled), code lenses and the status to the editor. Unchanged results are not resent. */
import {
  type CodeLens,
  type Connection,
  type Diagnostic,
  type DocumentDiagnosticReport,
  DocumentDiagnosticReportKind,
} from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import { type StatusParams, statusNotification } from "../../shared/messages.ts";
import { foldFindings } from "../features/foldFindings.ts";
import type { LocatedFinding, Session } from "../model/session.ts";
import type { ClientAbilities } from "./abilities.ts";
import { toCodeLens, toDiagnostic, toProblemDiagnostic } from "./protocol.ts";

export interface Display {
  show(session: Session, uri: string): Promise<void>;
  /** Answers a pull diagnostics request. */
  report(session: Session, uri: string, previousResultId: string | undefined): Promise<DocumentDiagnosticReport>;
  /** Answers a code lens request. */
  lenses(session: Session, uri: string): Promise<CodeLens[]>;
  /** Whether the editor's diagnostics are outdated. Most writes to a live object change nothing visible. */
  isOutdated(session: Session, uris: readonly string[]): Promise<boolean>;
  /** Whether the editor's code lenses are outdated. */
  areLensesOutdated(session: Session, uris: readonly string[]): Promise<boolean>;
  /** Clears the state of a closed file. */
  clear(uri: string): Promise<void>;
}

export function createDisplay(connection: Connection, client: ClientAbilities, documents: ReadonlyMap<string, TextDocument>): Display {
  const statuses = new Map<string, string>();
  const results = new Map<string, { readonly resultId: string; readonly text: string }>();
  const lensTexts = new Map<string, string>();
  let resultIds = 0;

  async function computeDiagnostics(session: Session, uri: string): Promise<Diagnostic[]> {
    const [findings, problems] = [await session.getDiagnostics(uri), await session.getRulesProblems(uri)];
    const document = documents.get(uri);
    if (document === undefined) return [];
    return [
      ...foldEach(findings).map((finding) => toDiagnostic(document, finding, client.getRuleDocsUrl(finding.code), documents)),
      ...problems.map((problem) => toProblemDiagnostic(document, problem)),
    ];
  }

  async function computeLenses(session: Session, uri: string): Promise<CodeLens[]> {
    const lenses = await session.getLenses(uri);
    const document = documents.get(uri);
    return document === undefined ? [] : lenses.map((lens) => toCodeLens(document, lens));
  }

  async function push(session: Session, uri: string): Promise<void> {
    const diagnostics = await computeDiagnostics(session, uri);
    const version = documents.get(uri)?.version;
    if (version !== undefined) await connection.sendDiagnostics({ uri, version, diagnostics });
  }

  async function sendStatus(session: Session, uri: string): Promise<void> {
    const status = await session.getStatus(uri);
    if (!documents.has(uri)) return;
    const params: StatusParams = status === undefined ? { uri } : { uri, status };
    const text = JSON.stringify(params);
    if ((statuses.get(uri) ?? JSON.stringify({ uri })) === text) return;
    statuses.set(uri, text);
    await connection.sendNotification(statusNotification, params);
  }

  return {
    async show(session, uri) {
      if (!client.pullsDiagnostics) await push(session, uri);
      await sendStatus(session, uri);
    },
    async report(session, uri, previousResultId) {
      const items = await computeDiagnostics(session, uri);
      const text = JSON.stringify(items);
      const last = results.get(uri);
      if (last !== undefined && last.resultId === previousResultId && last.text === text) {
        return { kind: DocumentDiagnosticReportKind.Unchanged, resultId: last.resultId };
      }
      const resultId = String(++resultIds);
      results.set(uri, { resultId, text });
      return { kind: DocumentDiagnosticReportKind.Full, resultId, items };
    },
    async isOutdated(session, uris) {
      for (const uri of uris) {
        if (documents.has(uri) && JSON.stringify(await computeDiagnostics(session, uri)) !== results.get(uri)?.text) return true;
      }
      return false;
    },
    async lenses(session, uri) {
      const lenses = await computeLenses(session, uri);
      lensTexts.set(uri, JSON.stringify(lenses));
      return lenses;
    },
    async areLensesOutdated(session, uris) {
      for (const uri of uris) {
        if (documents.has(uri) && JSON.stringify(await computeLenses(session, uri)) !== (lensTexts.get(uri) ?? "[]")) return true;
      }
      return false;
    },
    async clear(uri) {
      lensTexts.delete(uri);
      statuses.delete(uri);
      results.delete(uri);
      if (!client.pullsDiagnostics) await connection.sendDiagnostics({ uri, diagnostics: [] });
    },
  };
}

/** Applies `foldFindings` to each object's findings. */
function foldEach(findings: readonly LocatedFinding[]): readonly LocatedFinding[] {
  const objects = new Map<string, LocatedFinding[]>();
  for (const finding of findings) {
    const id = `${finding.document} ${finding.item}`;
    const group = objects.get(id);
    if (group === undefined) objects.set(id, [finding]);
    else group.push(finding);
  }
  return [...objects.values()].flatMap((own) => foldFindings(own));
}
