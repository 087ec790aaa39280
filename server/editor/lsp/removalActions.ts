/** The quick fixes on a field that another manager owns: remove that field, or all such fields. */

import { type CodeAction, CodeActionKind } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { removalLabel } from "../../../shared/intents.ts";
import { rangesTouch } from "../../../shared/manifest/model.ts";
import { nameFieldBriefly } from "../../../shared/ownership/wording/fieldNames.ts";
import {
  keepChoice,
  noChoice,
  type QuickFixData,
  type ReviewScope,
  removeChoice,
  reviewCommand,
} from "../../../shared/protocol/review.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import type { LocatedUnownedField, UnownedFieldRemoval } from "../../applyPlan/types/public.ts";
import { composeRemovalTitle } from "../../checks/resolutions/public.ts";
import type { Session } from "../session/model.ts";
import { getRemoveUnownedTitle } from "../views/review.ts";
import type { ContestedFinding } from "./contestedFields.ts";
import type { LspHandlerContext } from "./feature.ts";
import { toRefusedAction } from "./refusedActions.ts";
import { toCodeActionEdit } from "./workspaceEdits.ts";

interface ClickedFields {
  readonly document: TextDocument;
  readonly offset: number;
  /** The unowned fields of the object at the offset, and those of them that are under the cursor. */
  readonly removal: UnownedFieldRemoval;
  readonly fields: readonly LocatedUnownedField[];
  /** All contested fields of the file. */
  readonly findings: readonly ContestedFinding[];
}

export const removeUnownedData: QuickFixData = { fix: "remove-unowned" };

function findFinding({ findings }: ClickedFields, field: LocatedUnownedField): ContestedFinding | undefined {
  return findings.find(({ range, path }) => rangesTouch(range, field.range) && path.length <= field.path.length);
}

/** Builds the disabled quick fix that says why a field cannot be removed. */
export function toRefusedRemoval(path: FieldPath, obstacle: string, place = ""): CodeAction {
  return toRefusedAction("leave", `${removalLabel} ${nameFieldBriefly(path)}${place}`, obstacle);
}

/**
 * Removes one field. A contested field's offers have its removal or its obstacle, unless they leave the field in another
 * way, such as by an ignore rule.
 */
export async function listSingleRemovalActions(
  { clientAbilities, contestedFields }: LspHandlerContext,
  session: Session,
  clicked: ClickedFields,
): Promise<readonly CodeAction[]> {
  const { document, offset, removal } = clicked;
  const [field] = clicked.fields;
  if (field?.otherManagers === undefined) return [];
  const finding = findFinding(clicked, field);
  const offered = finding && contestedFields.describe(finding);
  if (offered?.removalObstacle !== undefined || offered?.offers.some(({ isRemoval }) => isRemoval)) return [];
  if (field.state === "locked" || field.changesLiveValue)
    return clientAbilities.supportsDisabledActions ? [toRefusedRemoval(field.path, field.reason)] : [];
  const { keeper, cost } = field.otherManagers;
  const dropsEdit = offered?.offers.some((offer) => offer.dropsEdit) === true;
  const title = toSanitizedLine(
    composeRemovalTitle(field.path, { keeper, cost, dropsEdit, outcome: { kind: "stays", noun: "value" } }),
  );
  const data: QuickFixData = { intent: "leave", dropsEdit: dropsEdit || undefined };
  const choices = new Map(removal.fields.map(({ id }) => [id, id === field.id ? removeChoice : keepChoice]));
  const needsReview =
    field.command !== undefined ||
    (field.otherManagers.needsReview && clientAbilities.isOwnExtension) ||
    // In an overlay or a chart, an unticked field may need another edit, or serve other units.
    (removal.unitName !== undefined && field.state !== "ticked");
  if (needsReview) {
    // The review asks for a contested field's choice, which is not this removal.
    if (!clientAbilities.isOwnExtension || finding !== undefined) return [];
    const openChoices = clicked.findings.map(({ contested }) => [contested.id, noChoice] as const);
    return [{ ...toReviewAction(title, clicked, new Map([...choices, ...openChoices])), data }];
  }
  const single = await session.getUnownedFields(document.uri, { offset, skipsRendering: true, review: { choices } });
  if (single === undefined || single.files.length === 0) return [];
  return [{ title, kind: CodeActionKind.QuickFix, data, ...toCodeActionEdit(document, single, clientAbilities) }];
}

/** Opens the review of all fields that can be removed, with the clicked ones first. It counts those that start ticked. */
export function listRemoveAllActions(
  { contestedFields }: LspHandlerContext,
  clicked: ClickedFields,
): readonly CodeAction[] {
  const { removal, fields } = clicked;
  const toRowIds = (field: LocatedUnownedField): readonly string[] => {
    const finding = findFinding(clicked, field);
    if (finding === undefined) return field.state === "locked" ? [] : [field.id];
    return contestedFields.getOffers(finding).some(({ intent }) => intent === "leave") ? [finding.contested.id] : [];
  };
  const startsTicked = (field: LocatedUnownedField): boolean => {
    const finding = findFinding(clicked, field);
    if (finding !== undefined) return contestedFields.getOffers(finding).some((offer) => offer.startsTicked);
    return field.state !== "locked" && (field.isSafeToRemove || field.otherManagers?.isPlainlyRemovable === true);
  };
  const count = removal.fields.filter(startsTicked).length;
  if (count === 0) return [];
  // The other files of an overlay or a release are searched only once the review opens.
  const title = getRemoveUnownedTitle(removal) + (removal.unitName === undefined ? ` (${count})` : "");
  return [{ ...toReviewAction(title, clicked, new Map(), fields.flatMap(toRowIds)), data: removeUnownedData }];
}

/** The review covers a whole overlay or release, since a single unresolved conflict still fails its apply. */
function toReviewAction(
  title: string,
  { document, offset, removal }: ClickedFields,
  choices: ReadonlyMap<string, string>,
  clickedIds: readonly string[] = [...choices].flatMap(([id, choice]) => (choice === removeChoice ? id : [])),
): CodeAction {
  const scope: ReviewScope = {
    uri: document.uri,
    ...(removal.unitName === undefined ? { position: document.positionAt(offset) } : { unit: removal.unit }),
    removal: { clickedIds },
    choices: Object.fromEntries(choices),
  };
  return {
    title: `${title}…`,
    kind: CodeActionKind.QuickFix,
    command: { title, command: reviewCommand, arguments: [scope] },
  };
}
