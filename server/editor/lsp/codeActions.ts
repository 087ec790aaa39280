/** Handles quick fixes, source actions, and the request that previews "Remove Fields I Don't Own" as a diff. */
import { basename } from "node:path";
import { type CodeAction, CodeActionKind, type CodeActionParams, CodeActionTriggerKind } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import { rangesTouch } from "../../../shared/manifest/model.ts";
import { formatCount, formatList, toSanitizedLine } from "../../../shared/ownership/words.ts";
import {
  removeUnownedFieldsCommand,
  type UnownedFieldsPreview,
  type UnownedFieldsScope,
  unownedFieldsRequest,
} from "../../../shared/protocol/fixes.ts";
import { describeWhatNewClusterLacks } from "../../checks/fixes/unowned/unownedFields.ts";
import { maxExportLength } from "../../unit/queries/exportFix.ts";
import type { UnownedFieldRemoval } from "../../unit/types/unowned.ts";
import type { Session } from "../session/model.ts";
import { handleRequest, type LspHandlerContext } from "./feature.ts";
import {
  fromProtocolRange,
  readRequestedActionKinds,
  removeUnownedActionKind,
  toCodeAction,
  toCodeActionEdit,
  toEditedDocument,
  toFixAllAction,
  toProtocolEdits,
} from "./protocol.ts";

export function handleCodeActions(context: LspHandlerContext): void {
  const { connection, clientAbilities, documents, answer } = context;
  const skipsCommands = !clientAbilities.isOwnExtension;

  /**
   * Builds the action that removes unowned fields. In the VS Code extension it opens a diff; other editors get an edit that removes the
   * preselected fields.
   */
  function toRemoveUnownedActions(
    document: TextDocument,
    removal: UnownedFieldRemoval | undefined,
    kind: string,
    scope: UnownedFieldsScope,
  ): CodeAction[] {
    if (removal === undefined || !hasRemovableField(removal)) return [];
    const title = getRemoveUnownedTitle(removal);
    if (clientAbilities.isOwnExtension)
      return [{ title: `${title}…`, kind, command: { title, command: removeUnownedFieldsCommand, arguments: [scope] } }];
    const tickedCount = removal.fields.filter(({ state }) => state === "ticked").length;
    if (tickedCount === 0) return [];
    const edit = toCodeActionEdit(document, removal, clientAbilities);
    return [{ title: `${title} (${formatCount(tickedCount, "field")})`, kind, ...edit }];
  }

  async function findQuickFixes(session: Session, document: TextDocument, params: CodeActionParams): Promise<CodeAction[]> {
    const { uri } = document;
    const range = fromProtocolRange(document, params.range);
    const fixes = (await session.fixesAt(uri, range))
      .filter(({ copies, refusal }) => (copies ?? refusal) === undefined || clientAbilities.isOwnExtension)
      .filter(({ fileOperations }) => fileOperations === undefined || clientAbilities.supportsFileOperations)
      .map((fix) => toCodeAction(document, fix, params.context.diagnostics, clientAbilities));
    const removal = await session.getUnownedFields(uri, { offset: range.start, skipsRendering: true, skipsCommands });
    const fieldsInRange = removal?.fields.filter((field) => field.state !== "locked" && rangesTouch(field.range, range)) ?? [];
    if (!removal?.isExportedLiveObject && fieldsInRange.length === 0) return fixes;
    if (!removal?.isExportedLiveObject)
      return [...fixes, ...toRemoveUnownedActions(document, removal, CodeActionKind.QuickFix, { uri, position: params.range.start })];
    // An export is cleaned as a whole. The extension computes that edit only when its diff opens.
    const fileRemoval = skipsCommands ? await session.getUnownedFields(uri, { skipsRendering: true, skipsCommands }) : removal;
    const fileActions = toRemoveUnownedActions(document, fileRemoval, CodeActionKind.QuickFix, { uri });
    return document.getText().length > maxExportLength
      ? [...fileActions, ...fixes.map((fix) => ({ ...fix, isPreferred: false }))]
      : [...fixes, ...fileActions];
  }

  async function findActions(session: Session, params: CodeActionParams): Promise<CodeAction[]> {
    const { uri } = params.textDocument;
    const document = documents.get(uri);
    if (document === undefined) return [];
    const requestedKinds = readRequestedActionKinds(params.context.only);
    // A request without a trigger kind may be an automatic one on save.
    const isExplicit = params.context.triggerKind === CodeActionTriggerKind.Invoked;
    const combinedFix = requestedKinds.fixAll ? await session.getFixAll(uri, isExplicit) : undefined;
    // Never remove unowned fields on save: the user must first review what the file will lose.
    const removal = requestedKinds.removeUnowned && isExplicit ? await session.getUnownedFields(uri, { skipsCommands }) : undefined;
    const sourceActions = [
      ...(combinedFix === undefined ? [] : [toFixAllAction(document, combinedFix, clientAbilities, isExplicit)]),
      ...toRemoveUnownedActions(document, removal, removeUnownedActionKind, { uri }),
    ];
    return [...(requestedKinds.quickFix ? await findQuickFixes(session, document, params) : []), ...sourceActions];
  }

  connection.onCodeAction((params, token) => answer(token, [], (session) => findActions(session, params)));

  handleRequest(context, unownedFieldsRequest, { problem: "The fields could not be listed. See the log" }, async (session, params) => {
    const { uri, position, ticked } = params;
    const document = documents.get(uri);
    if (ticked === undefined) await session.waitForLiveReads(uri);
    const removal = document && (await session.getUnownedFields(uri, { offset: position && document.offsetAt(position), ticked }));
    if (document === undefined || removal === undefined) return { problem: "Open a manifest first" };
    return hasRemovableField(removal)
      ? toUnownedFieldsPreview(document, removal)
      : { problem: toSanitizedLine(explainNothingToRemove(removal)) };
  });
}

function getRemoveUnownedTitle({ isExportedLiveObject }: UnownedFieldRemoval): string {
  return isExportedLiveObject ? "Turn into a manifest" : "Remove fields I don't own";
}

function hasRemovableField({ fields }: UnownedFieldRemoval): boolean {
  return fields.some(({ state }) => state !== "locked");
}

function explainNothingToRemove({ fields, problems: [problem] }: UnownedFieldRemoval): string {
  if (problem !== undefined) return problem;
  if (fields.length === 0) return "Nothing to remove: no field here belongs only to another manager";
  return `Cannot remove ${formatList(fields.map(({ name, reason }) => `${name} (${reason})`))}`;
}

function toUnownedFieldsPreview(document: TextDocument, removal: UnownedFieldRemoval): UnownedFieldsPreview {
  const { version, fields, problems, furtherFiles = [], copies } = removal;
  const notes = [
    describeWhatNewClusterLacks(fields),
    ...(furtherFiles.length > 0 ? [`This edits ${formatList(furtherFiles.map(({ path }) => basename(path)))}`] : []),
    ...(copies !== undefined ? ["A command is copied, which you must run before the next apply"] : []),
    ...problems.slice(0, 1),
  ];
  return {
    uri: document.uri,
    version,
    title: getRemoveUnownedTitle(removal),
    edits: toProtocolEdits(document, removal),
    furtherFiles: furtherFiles.map((file) => {
      const furtherDocument = toEditedDocument(file);
      return { uri: furtherDocument.uri, text: file.text, edits: toProtocolEdits(furtherDocument, file) };
    }),
    ...(copies !== undefined && { copies }),
    summary: toSanitizedLine(`${notes.join(". ")}.`),
    fields: fields.map(({ id, cause, state, object, name, reason }) => ({
      id,
      cause,
      state,
      object: toSanitizedLine(object),
      name: toSanitizedLine(name),
      reason: toSanitizedLine(reason),
    })),
  };
}
