/** Handles quick fixes and source actions. */

import { type CodeAction, CodeActionKind, type CodeActionParams, CodeActionTriggerKind } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import { type Range, rangesTouch } from "../../../shared/manifest/model.ts";
import type { ChooseRoleParams, DocumentPositionParams } from "../../../shared/messages.ts";
import { chooseRoleCommand } from "../../../shared/messages.ts";
import { type ReviewScope, reviewCommand } from "../../../shared/protocol/review.ts";
import { formatCount, toSanitizedLine } from "../../../shared/util/text.ts";
import { comesBeforeChoices, maxExportLength } from "../../applyPlan/queries/public.ts";
import type { FileFinding, FileFix, FixRefusalHandler, UnownedFieldRemoval } from "../../applyPlan/types/public.ts";
import { fitTextIntoTitle } from "../../checks/resolutions/public.ts";
import type { Session } from "../session/model.ts";
import { getRemoveUnownedTitle, hasRows } from "../views/review.ts";
import { selectFieldsAt, selectFindingsAt } from "./caretFields.ts";
import type { LspHandlerContext } from "./feature.ts";
import { toCodeAction, toFixAllAction } from "./fixActions.ts";
import { listOfferActions } from "./offerActions.ts";
import { fixAllActionKind, fromProtocolRange, readRequestedActionKinds, removeUnownedActionKind } from "./protocol.ts";
import { listRemoveAllActions, listSingleRemovalActions, removeUnownedData } from "./removalActions.ts";
import { toCodeActionEdit } from "./workspaceEdits.ts";

export function handleCodeActions(context: LspHandlerContext): void {
  const { connection, clientAbilities, documents, answer } = context;
  const skipsCommands = !clientAbilities.isOwnExtension;

  /**
   * Builds the action that removes unowned fields. In the VS Code extension it opens the review; other editors get an
   * edit that removes the preselected fields.
   */
  function toRemoveUnownedActions(
    document: TextDocument,
    removal: UnownedFieldRemoval | undefined,
    kind: string,
    scope: ReviewScope,
  ): CodeAction[] {
    if (removal === undefined || (!hasRows(removal) && removal.choices === undefined)) return [];
    const title = getRemoveUnownedTitle(removal);
    if (clientAbilities.isOwnExtension)
      return [
        {
          title: removal.isExportedLiveObject ? `${title}, and choose what stays…` : `${title}…`,
          kind,
          data: removeUnownedData,
          command: { title, command: reviewCommand, arguments: [scope] },
        },
      ];
    const tickedCount = new Set([
      ...removal.fields.filter(({ state }) => state === "ticked").map(({ id }) => id),
      ...removal.disputes.filter(({ finding }) => finding.dispute.chosen !== undefined).map(({ fieldId }) => fieldId),
    ]).size;
    if (tickedCount === 0) return [];
    const edit = toCodeActionEdit(document, removal, clientAbilities);
    const place =
      scope.unit === undefined || removal.unitName === undefined ? "" : ` in ${toSanitizedLine(removal.unitName)}`;
    return [
      { title: `${title}${place} (${formatCount(tickedCount, "field")})`, kind, data: removeUnownedData, ...edit },
    ];
  }

  /** A refusal comes after everything that can be picked. */
  async function findQuickFixes(...request: Parameters<typeof listQuickFixes>): Promise<CodeAction[]> {
    const actions = await listQuickFixes(...request);
    return actions.sort((a, b) => Number(a.disabled !== undefined) - Number(b.disabled !== undefined));
  }

  async function listQuickFixes(
    session: Session,
    document: TextDocument,
    params: CodeActionParams,
    onRefusal: FixRefusalHandler,
  ): Promise<CodeAction[]> {
    const { uri } = document;
    // Other editors get the choices as edits, and those need the rendering of the latest text.
    if (!clientAbilities.isOwnExtension && params.context.triggerKind !== CodeActionTriggerKind.Automatic)
      await session.whenFilesAreRead();
    const range = fromProtocolRange(document, params.range);
    const findingsAtCaret = selectFindingsAt(document, await session.getDiagnostics(uri), range);
    const keyRanges = findingsAtCaret.map((finding) => finding.range).filter((key) => !rangesTouch(key, range));
    // A line's indentation or comment belongs to no object of a chart, and the field's key does.
    const offset = keyRanges[0]?.start ?? range.start;
    const offered = await listOfferActions(context, session, document, params, findingsAtCaret);
    const roleActions = clientAbilities.isOwnExtension
      ? toRoleActions(offered.findings, { uri, position: document.positionAt(offset) })
      : [];
    const otherFixes = (await listFixesInRanges(session, uri, [range, ...keyRanges], onRefusal))
      .filter(({ copies }) => copies === undefined || clientAbilities.isOwnExtension)
      .filter(
        ({ files }) => files.every(({ creation }) => creation === undefined) || clientAbilities.supportsFileOperations,
      );
    const toActions = (selected: readonly FileFix[]): readonly CodeAction[] =>
      selected.map((fix) => toCodeAction(document, fix, params.context.diagnostics, clientAbilities));
    const fixes = [
      ...toActions(otherFixes.filter(comesBeforeChoices)),
      ...offered.actions,
      ...toActions(otherFixes.filter((fix) => !comesBeforeChoices(fix))),
    ];
    const removal = await session.getUnownedFields(uri, { offset, skipsRendering: true, skipsCommands });
    const fieldsInRange = selectFieldsAt(document, removal?.fields ?? [], range, () => true);
    if (!removal?.isExportedLiveObject && fieldsInRange.length === 0) return [...fixes, ...roleActions];
    if (removal?.isExportedLiveObject === false) {
      const findings = await context.contestedFields.list(session, uri);
      const clicked = { document, offset, removal, fields: fieldsInRange, findings };
      const allFieldsActions = clientAbilities.isOwnExtension
        ? listRemoveAllActions(context, clicked)
        : toRemoveUnownedActions(document, removal, CodeActionKind.QuickFix, { uri });
      return [
        ...fixes,
        ...(await listSingleRemovalActions(context, session, clicked)),
        ...allFieldsActions,
        ...roleActions,
      ];
    }
    // For a file that was exported from a cluster, the action cleans up the whole file and not only the selected range.
    // The VS Code extension computes that edit only when the user opens the review.
    const fileRemoval = skipsCommands
      ? await session.getUnownedFields(uri, { skipsRendering: true, skipsCommands })
      : removal;
    const fileActions = toRemoveUnownedActions(document, fileRemoval, CodeActionKind.QuickFix, { uri });
    return document.getText().length > maxExportLength
      ? [...fileActions, ...fixes.map((fix) => ({ ...fix, isPreferred: false }))]
      : [...fixes, ...fileActions, ...roleActions];
  }

  /**
   * Lists the source actions that remove unowned fields. If several units use the file, the VS Code extension prompts
   * for one, and other editors get one action per unit.
   */
  async function findRemovalActions(session: Session, document: TextDocument): Promise<CodeAction[]> {
    const { uri } = document;
    const removal = await session.getUnownedFields(uri, { skipsCommands });
    if (removal?.choices === undefined || clientAbilities.isOwnExtension)
      return toRemoveUnownedActions(document, removal, removeUnownedActionKind, { uri, removal: { clickedIds: [] } });
    const actions: CodeAction[] = [];
    for (const { unit } of removal.choices) {
      const unitRemoval = await session.getUnownedFields(uri, { unit, skipsCommands });
      actions.push(...toRemoveUnownedActions(document, unitRemoval, removeUnownedActionKind, { uri, unit }));
    }
    return actions;
  }

  async function findActions(session: Session, params: CodeActionParams): Promise<CodeAction[]> {
    const { uri } = params.textDocument;
    const document = documents.get(uri);
    if (document === undefined) return [];
    const requestedKinds = readRequestedActionKinds(params.context.only);
    // A request without a trigger kind may be an automatic one on save.
    const isExplicit = params.context.triggerKind === CodeActionTriggerKind.Invoked;
    const refusedActions = new Map<string, CodeAction>();
    const collectRefusals =
      (kind: string): FixRefusalHandler =>
      (title, reason) => {
        const disabled = { reason: toSanitizedLine(`The fix is left out: ${reason}`) };
        if (isExplicit && clientAbilities.supportsDisabledActions)
          refusedActions.set(`${kind} ${title}`, { title: toSanitizedLine(title), kind, disabled });
      };
    const combinedFix = requestedKinds.fixAll
      ? await session.getFixAll(uri, isExplicit, collectRefusals(fixAllActionKind))
      : undefined;
    // Never remove unowned fields on save: the user must first review what the file will lose.
    const removalActions =
      requestedKinds.removeUnowned && isExplicit ? await findRemovalActions(session, document) : [];
    const fixAllAction = combinedFix && toFixAllAction(document, combinedFix, clientAbilities, isExplicit);
    const actions = requestedKinds.quickFix
      ? await findQuickFixes(session, document, params, collectRefusals(CodeActionKind.QuickFix))
      : [];
    if (fixAllAction !== undefined) actions.push(fixAllAction);
    return [...actions, ...removalActions, ...refusedActions.values()];
  }

  connection.onCodeAction((params, token) => answer(token, [], (session) => findActions(session, params)));
}

/** Two ranges may share a fix, such as the one that cleans a whole export. */
async function listFixesInRanges(
  session: Session,
  uri: string,
  ranges: readonly Range[],
  onRefusal: FixRefusalHandler,
): Promise<readonly FileFix[]> {
  const fixes: FileFix[] = [];
  for (const range of new Map(ranges.map((one) => [`${one.start} ${one.end}`, one])).values()) {
    const earlierTitles = new Set(fixes.map(({ title }) => title));
    fixes.push(...(await session.fixesAt(uri, range, onRefusal)).filter(({ title }) => !earlierTitles.has(title)));
  }
  return fixes;
}

/**
 * Builds one quick fix for each unrecognized field manager in the findings. The fix asks the user what kind of manager
 * it is (its role), such as a controller or another deployer.
 */
function toRoleActions(findings: readonly FileFinding[], location: DocumentPositionParams): CodeAction[] {
  const managers = new Set(findings.flatMap(({ unknownManagers = [] }) => unknownManagers));
  return [...managers].map((manager) => {
    const title = toSanitizedLine(fitTextIntoTitle(manager, (name) => `Say what "${name}" is…`));
    const params: ChooseRoleParams = { ...location, manager };
    return {
      title,
      kind: CodeActionKind.QuickFix,
      command: { title, command: chooseRoleCommand, arguments: [params] },
    };
  });
}
