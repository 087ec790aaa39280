/** Handles quick fixes, source actions, and the request that previews "Remove Fields I Don't Own" as a diff. */
import { type CodeAction, CodeActionKind, type CodeActionParams } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import { formatCount, formatList, toOneLine } from "../../shared/ownership/words.ts";
import {
  removeUnownedCommand,
  type UnownedFieldsPreview,
  type UnownedFieldsScope,
  unownedFieldsRequest,
} from "../../shared/protocol/fixes.ts";
import { rangesTouch } from "../analysis/locations.ts";
import { describeNewCluster } from "../fixes/unowned/summary.ts";
import type { Session } from "../model/session.ts";
import type { UnownedRemoval } from "../model/unowned.ts";
import { type FeatureContext, handleRequest } from "./feature.ts";
import {
  fromProtocolRange,
  isExplicitlyInvoked,
  readRequestedKinds,
  removeUnownedKind,
  toCodeAction,
  toEdit,
  toFixAllAction,
  toProtocolEdits,
} from "./protocol.ts";

export function handleCodeActions(context: FeatureContext): void {
  const { connection, client, documents, answer } = context;

  /**
   * Builds the action that removes unowned fields. In the VS Code extension it opens a diff; other editors get an edit that removes the
   * preselected fields.
   */
  function toUnownedActions(
    document: TextDocument,
    removal: UnownedRemoval | undefined,
    kind: string,
    scope: UnownedFieldsScope,
  ): CodeAction[] {
    if (removal === undefined || !hasRemovableField(removal)) return [];
    const title = getTitle(removal);
    if (client.supportsCopy) return [{ title: `${title}…`, kind, command: { title, command: removeUnownedCommand, arguments: [scope] } }];
    const tickedCount = removal.fields.filter(({ state }) => state === "ticked").length;
    return tickedCount === 0
      ? []
      : [{ title: `${title} (${formatCount(tickedCount, "field")})`, kind, ...toEdit(document, removal, client.supportsVersionedEdits) }];
  }

  async function findQuickFixes(session: Session, document: TextDocument, params: CodeActionParams): Promise<CodeAction[]> {
    const { uri } = document;
    const range = fromProtocolRange(document, params.range);
    const fixes = (await session.fixesAt(uri, range))
      .filter(({ copies }) => copies === undefined || client.supportsCopy)
      .map((fix) => toCodeAction(document, fix, params.context.diagnostics, client.supportsVersionedEdits));
    const removal = await session.getUnownedFields(uri, { offset: range.start });
    const fieldsInRange = removal?.fields.filter((field) => field.state !== "locked" && rangesTouch(field.range, range)) ?? [];
    if (!removal?.isExport && fieldsInRange.length === 0) return fixes;
    const unownedActions = toUnownedActions(document, removal, CodeActionKind.QuickFix, { uri, position: params.range.start });
    return [...fixes, ...unownedActions];
  }

  async function findSourceActions(session: Session, document: TextDocument, params: CodeActionParams): Promise<CodeAction[]> {
    const { uri } = document;
    const [requestedKinds, isExplicit] = [readRequestedKinds(params.context.only), isExplicitlyInvoked(params.context)];
    const combinedFix = requestedKinds.fixAll ? await session.getFixAll(uri, isExplicit) : undefined;
    // Never remove unowned fields on save: the user must first review what the file will lose.
    const removal = requestedKinds.removeUnowned && isExplicit ? await session.getUnownedFields(uri, {}) : undefined;
    return [
      ...(combinedFix === undefined
        ? []
        : [
            toFixAllAction(document, combinedFix, {
              supportsVersionedEdits: client.supportsVersionedEdits,
              showsPreview: client.supportsCopy && isExplicit,
            }),
          ]),
      ...toUnownedActions(document, removal, removeUnownedKind, { uri }),
    ];
  }

  connection.onCodeAction((params, token) =>
    answer<CodeAction[]>(token, [], async (session) => {
      const document = documents.get(params.textDocument.uri);
      if (document === undefined) return [];
      const sourceActions = await findSourceActions(session, document, params);
      return [
        ...(readRequestedKinds(params.context.only).quickFix ? await findQuickFixes(session, document, params) : []),
        ...sourceActions,
      ];
    }),
  );

  handleRequest(context, unownedFieldsRequest, { problem: "The fields could not be listed. See the log" }, async (session, params) => {
    const { uri, position, ticked } = params;
    const document = documents.get(uri);
    if (ticked === undefined) await session.settled(uri);
    const removal = document && (await session.getUnownedFields(uri, { offset: position && document.offsetAt(position), ticked }));
    if (document === undefined || removal === undefined) return { problem: "Open a manifest first" };
    return hasRemovableField(removal) ? toPreview(document, removal) : { problem: toOneLine(explainNothingToRemove(removal)) };
  });
}

function getTitle({ isExport }: UnownedRemoval): string {
  return isExport ? "Turn into a manifest" : "Remove fields I don't own";
}

function hasRemovableField({ fields }: UnownedRemoval): boolean {
  return fields.some(({ state }) => state !== "locked");
}

function explainNothingToRemove({ fields, problems: [problem] }: UnownedRemoval): string {
  if (problem !== undefined) return problem;
  if (fields.length === 0) return "Nothing to remove: no field here belongs only to another manager";
  return `Cannot remove ${formatList(fields.map(({ name, reason }) => `${name} (${reason})`))}`;
}

function toPreview(document: TextDocument, removal: UnownedRemoval): UnownedFieldsPreview {
  const { version, fields, problems } = removal;
  return {
    uri: document.uri,
    version,
    title: getTitle(removal),
    edits: toProtocolEdits(document, removal),
    summary: toOneLine(`${[describeNewCluster(fields), ...problems.slice(0, 1)].join(". ")}.`),
    fields: fields.map(({ id, cause, state, object, name, reason }) => ({
      id,
      cause,
      state,
      object: toOneLine(object),
      name: toOneLine(name),
      reason: toOneLine(reason),
    })),
  };
}
