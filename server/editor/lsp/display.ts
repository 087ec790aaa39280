/**
 * Delivers diagnostics (pushed or pulled), code lenses and the status to the editor. Unchanged results are not resent.
 */

import {
  type CodeLens,
  type Connection,
  type Diagnostic,
  DiagnosticSeverity,
  type DocumentDiagnosticReport,
  DocumentDiagnosticReportKind,
  Range,
} from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import { type StatusBarParams, type StatusBarState, statusNotification } from "../../../shared/messages.ts";
import { fitStatus } from "../../../shared/protocol/fitText.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import type { FileFinding } from "../../applyPlan/types/public.ts";
import { limitInformationFindings } from "../../checks/printers/public.ts";
import { describeUnexpectedError } from "../../desiredState/render/public.ts";
import { formatStackWithoutMessage } from "../../io/process/safeStack.ts";
import type { Session } from "../session/model.ts";
import type { ClientAbilities } from "./abilities.ts";
import { type ContestedFields, isContestedFinding } from "./contestedFields.ts";
import { findForcedApply, toDocumentLenses } from "./documentLenses.ts";
import { createConnectionLog } from "./log.ts";
import { diagnosticSource, toDiagnostic, toRulesFileDiagnostic } from "./protocol.ts";
import { composeSquiggle, hasChoices } from "./squiggles.ts";
import { createTurns } from "./turns.ts";

export interface EditorResultPublisher {
  show(session: Session, uri: string): Promise<void>;
  /** Answers a pull diagnostics request. */
  getDiagnosticReport(
    session: Session,
    uri: string,
    previousResultId: string | undefined,
  ): Promise<DocumentDiagnosticReport>;
  /** Answers a code lens request. */
  getCodeLenses(session: Session, uri: string): Promise<CodeLens[]>;
  /**
   * Whether the editor's diagnostics are outdated. Most writes to a live object change no diagnostic, so they need no
   * refresh.
   */
  areDiagnosticsOutdated(session: Session, uris: readonly string[]): Promise<boolean>;
  /** Whether the editor's code lenses are outdated. */
  areLensesOutdated(session: Session, uris: readonly string[]): Promise<boolean>;
  /** Clears the state of a closed file. */
  clear(uri: string): Promise<void>;
}

export function createEditorResultPublisher(
  connection: Connection,
  client: ClientAbilities,
  documents: ReadonlyMap<string, TextDocument>,
  contestedFields: ContestedFields,
): EditorResultPublisher {
  const statusJsonByUri = new Map<string, string | undefined>();
  const lastReportsByUri = new Map<string, { readonly resultId: string; readonly text: string }>();
  const lensJsonByUri = new Map<string, string>();
  const statusTurns = createTurns();
  const diagnosticTurns = createTurns();
  let lastResultId = 0;
  const log = createConnectionLog(connection);

  /**
   * Logs an exception and returns a "Not checked" message. An empty or outdated result would look like an all-clear.
   */
  function reportCrash(error: unknown): string {
    log("error", formatStackWithoutMessage(error));
    const { message } = describeUnexpectedError(error, { file: "", range: { start: 0, end: 0 } });
    return `Not checked: ${message}. Run "Field Ownership: Show Log" for details`;
  }

  function computeDiagnostics(session: Session, uri: string): Promise<Diagnostic[]> {
    return listDiagnostics(session, uri).catch((error: unknown) => [
      {
        range: Range.create(0, 0, 0, 0),
        severity: DiagnosticSeverity.Warning,
        source: diagnosticSource,
        message: reportCrash(error),
      },
    ]);
  }

  async function listDiagnostics(session: Session, uri: string): Promise<Diagnostic[]> {
    const findings = await session.getDiagnostics(uri);
    const problems = await session.getRulesProblems(uri);
    const document = documents.get(uri);
    if (document === undefined) return [];
    return [
      ...foldFindingsPerObject(findings)
        .map(wordForClient)
        .map((finding) => toDiagnostic(document, finding, client.getRuleDocsUrl(finding.code), documents)),
      ...problems.map((problem) => toRulesFileDiagnostic(document, problem)),
    ];
  }

  /** Other editors have no lens with choices, and get the advice in the hover. */
  function wordForClient(finding: FileFinding): FileFinding {
    const isAdvisedElsewhere = !client.isOwnExtension || hasChoices(finding, contestedFields.getOffers(finding));
    const { message, remarks, guide } = composeSquiggle(finding, isAdvisedElsewhere);
    const guideUrl = client.getGuideUrl(guide);
    const related = remarks.map((remark, index) => ({
      message: remark,
      range: finding.range,
      ...(index === 0 && guideUrl !== undefined && { uri: guideUrl, positionAt: () => ({ line: 0, column: 0 }) }),
    }));
    return { ...finding, message, related: [...related, ...finding.related] };
  }

  async function computeLenses(session: Session, uri: string): Promise<CodeLens[]> {
    const lenses = await session
      .getLenses(uri)
      .catch((error: unknown) => [{ range: { start: 0, end: 0 }, title: reportCrash(error), opens: "menu" } as const]);
    // An exception can be ignored here, because the lenses computed above and the diagnostics already report it.
    const findings = client.isOwnExtension ? await session.getDiagnostics(uri).catch(() => []) : [];
    const forcedApply = await findForcedApply(session, uri, findings);
    const document = documents.get(uri);
    if (document === undefined) return [];
    contestedFields.tryLater(uri, findings.filter(isContestedFinding));
    return toDocumentLenses(document, { lenses, findings, forcedApply }, contestedFields);
  }

  async function pushDiagnostics(session: Session, uri: string): Promise<void> {
    const claim = diagnosticTurns.take(uri);
    const diagnostics = await computeDiagnostics(session, uri);
    const version = documents.get(uri)?.version;
    if (version !== undefined && claim()) await connection.sendDiagnostics({ uri, version, diagnostics });
  }

  async function sendStatus(session: Session, uri: string): Promise<void> {
    const claim = statusTurns.take(uri);
    const status = await session
      .getStatus(uri)
      .then((wholeStatus) => wholeStatus && fitStatus(wholeStatus))
      .catch(
        (error: unknown): StatusBarState => ({ icon: "information", text: "not checked", tooltip: reportCrash(error) }),
      );
    if (!documents.has(uri) || !claim()) return;
    const statusJson = status && JSON.stringify(status);
    if (statusJsonByUri.get(uri) === statusJson) return;
    statusJsonByUri.set(uri, statusJson);
    await connection.sendNotification(statusNotification, { uri, ...(status && { status }) } satisfies StatusBarParams);
  }

  return {
    async show(session, uri) {
      if (!client.pullsDiagnostics) await pushDiagnostics(session, uri);
      await sendStatus(session, uri);
    },
    async getDiagnosticReport(session, uri, previousResultId) {
      const items = await computeDiagnostics(session, uri);
      const text = JSON.stringify(items);
      const lastReport = lastReportsByUri.get(uri);
      if (lastReport !== undefined && lastReport.resultId === previousResultId && lastReport.text === text) {
        return { kind: DocumentDiagnosticReportKind.Unchanged, resultId: lastReport.resultId };
      }
      const resultId = String(++lastResultId);
      lastReportsByUri.set(uri, { resultId, text });
      return { kind: DocumentDiagnosticReportKind.Full, resultId, items };
    },
    async areDiagnosticsOutdated(session, uris) {
      for (const uri of uris) {
        if (
          documents.has(uri) &&
          JSON.stringify(await computeDiagnostics(session, uri)) !== lastReportsByUri.get(uri)?.text
        )
          return true;
      }
      return false;
    },
    async getCodeLenses(session, uri) {
      const lenses = await computeLenses(session, uri);
      lensJsonByUri.set(uri, JSON.stringify(lenses));
      return lenses;
    },
    async areLensesOutdated(session, uris) {
      for (const uri of uris) {
        if (
          documents.has(uri) &&
          JSON.stringify(await computeLenses(session, uri)) !== (lensJsonByUri.get(uri) ?? "[]")
        )
          return true;
      }
      return false;
    },
    async clear(uri) {
      lensJsonByUri.delete(uri);
      statusJsonByUri.delete(uri);
      lastReportsByUri.delete(uri);
      statusTurns.forget(uri);
      diagnosticTurns.forget(uri);
      if (!client.pullsDiagnostics) await connection.sendDiagnostics({ uri, diagnostics: [] });
    },
  };
}

/** Applies `limitInformationFindings` to each object's findings. */
function foldFindingsPerObject(findings: readonly FileFinding[]): readonly FileFinding[] {
  const findingsByObject = groupBy(findings, (finding) => finding.object && `${finding.document} ${finding.item}`);
  return [...findingsByObject.values()].flatMap((objectFindings) => limitInformationFindings(objectFindings));
}
