/** The quick fixes on a field that another manager owns: remove that field, or all such fields. */

import { type CodeAction, CodeActionKind } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import { rangesTouch } from "../../../shared/manifest/model.ts";
import { keepChoice, type ReviewScope, removeChoice, reviewCommand } from "../../../shared/protocol/review.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import { describeRemovalForOwner, fitFieldIntoTitle } from "../../checks/resolutions/public.ts";
import type { LocatedUnownedField, UnownedFieldRemoval } from "../../unit/types/public.ts";
import type { Session } from "../session/model.ts";
import { getRemoveUnownedTitle } from "../views/review.ts";
import type { ContestedFinding } from "./contestedFields.ts";
import type { LspHandlerContext } from "./feature.ts";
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

function findFinding({ findings }: ClickedFields, field: LocatedUnownedField): ContestedFinding | undefined {
  return findings.find(({ range, path }) => rangesTouch(range, field.range) && path.length <= field.path.length);
}

/** Removes one field that nobody contests. A contested field's offers have its removal. */
export async function listSingleRemovalActions(
  { clientAbilities }: LspHandlerContext,
  session: Session,
  clicked: ClickedFields,
): Promise<readonly CodeAction[]> {
  const { document, offset, removal } = clicked;
  const [field] = clicked.fields;
  if (field?.cause !== "otherManager" || field.changesLiveValue || findFinding(clicked, field) !== undefined) return [];
  const title = toSanitizedLine(fitFieldIntoTitle(field.path, (name) => describeRemovalForOwner(name, field.writer)));
  const choices = new Map(removal.fields.map(({ id }) => [id, id === field.id ? removeChoice : keepChoice]));
  // In an overlay or a chart, an unticked field may need another edit, or serve other units.
  if (field.command !== undefined || (removal.unitName !== undefined && field.state !== "ticked"))
    return clientAbilities.isOwnExtension ? [toReviewAction(title, clicked, choices)] : [];
  const single = await session.getUnownedFields(document.uri, { offset, skipsRendering: true, review: { choices } });
  if (single === undefined || single.files.length === 0) return [];
  return [{ title, kind: CodeActionKind.QuickFix, ...toCodeActionEdit(document, single, clientAbilities) }];
}

/** Opens the review of all fields that can be removed, with the clicked ones ticked. */
export function listRemoveAllActions(
  { contestedFields }: LspHandlerContext,
  clicked: ClickedFields,
): readonly CodeAction[] {
  const { removal, fields } = clicked;
  const toChoices = (field: LocatedUnownedField): readonly (readonly [string, string])[] => {
    const finding = findFinding(clicked, field);
    if (finding === undefined) return field.state === "locked" ? [] : [[field.id, removeChoice]];
    return contestedFields
      .getOffers(finding)
      .flatMap(({ intent }) => (intent === "leave" ? [[finding.contested.id, intent]] : []));
  };
  const count = removal.fields.flatMap(toChoices).length;
  if (count === 0) return [];
  // The other files of an overlay or a release are searched only once the review opens.
  const title = getRemoveUnownedTitle(removal) + (removal.unitName === undefined ? ` (${count})` : "");
  return [toReviewAction(title, clicked, new Map(fields.flatMap(toChoices)))];
}

/** The review covers a whole overlay or release, since a single unresolved conflict still fails its apply. */
function toReviewAction(
  title: string,
  { document, offset, removal }: ClickedFields,
  choices: ReadonlyMap<string, string>,
): CodeAction {
  const scope: ReviewScope = {
    uri: document.uri,
    ...(removal.unitName === undefined ? { position: document.positionAt(offset) } : { unit: removal.unit }),
    removal: { clickedIds: [...choices].flatMap(([id, choice]) => (choice === keepChoice ? [] : id)) },
    choices: Object.fromEntries(choices),
  };
  return {
    title: `${title}…`,
    kind: CodeActionKind.QuickFix,
    command: { title, command: reviewCommand, arguments: [scope] },
  };
}
