/** Builds the quick fixes of contested fields: commands for the VS Code extension, and edits for other editors. */

import { type CodeAction, CodeActionKind, type CodeActionParams, CodeActionTriggerKind } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import { equalPaths } from "../../../shared/fieldpath/pathElement.ts";
import { formatOfferTitle, labelIntent, type Offer } from "../../../shared/intents.ts";
import { selectRequiredCommands } from "../../../shared/ownership/model/finding.ts";
import { nameFieldBriefly } from "../../../shared/ownership/wording/fieldNames.ts";
import type { QuickFixData } from "../../../shared/protocol/review.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import { composeResolutionTitle } from "../../applyPlan/queries/public.ts";
import type { FileFinding, Resolution } from "../../applyPlan/types/public.ts";
import type { Session } from "../session/model.ts";
import { type ContestedFinding, isContestedFinding } from "./contestedFields.ts";
import type { LspHandlerContext } from "./feature.ts";
import { selectDiagnostics } from "./fixActions.ts";
import { toOfferCommand } from "./offers.ts";
import { toRefusedAction } from "./refusedActions.ts";
import { toRefusedRemoval } from "./removalActions.ts";
import { toCodeActionEdit } from "./workspaceEdits.ts";

/** The fields per menu are limited, because simulating one field's offers may render its unit several times. */
const maxFieldsPerMenu = 10;

export interface OfferActions {
  readonly findings: readonly ContestedFinding[];
  readonly actions: readonly CodeAction[];
}

export async function listOfferActions(
  { contestedFields, clientAbilities }: LspHandlerContext,
  session: Session,
  document: TextDocument,
  params: CodeActionParams,
  findingsAtCaret: readonly FileFinding[],
): Promise<OfferActions> {
  const { uri, version } = document;
  const findings = findingsAtCaret.filter(isContestedFinding).slice(0, maxFieldsPerMenu);
  // The extension's command simulates the picked resolution anyway, so a trial only withdraws offers early. It is not
  // worth that for an automatic request, which VS Code sends after each keystroke only to show the light bulb.
  const isOptional = clientAbilities.isOwnExtension;
  const isAutomatic = params.context.triggerKind === CodeActionTriggerKind.Automatic;

  function toEffect(
    finding: ContestedFinding,
    offer: Offer,
    resolution: Resolution | undefined,
  ): Pick<CodeAction, "command" | "edit"> | undefined {
    if (clientAbilities.isOwnExtension) return { command: toOfferCommand(uri, finding, offer) };
    if (
      resolution === undefined ||
      resolution.files.length === 0 ||
      selectRequiredCommands(resolution.commands).length > 0
    )
      return undefined;
    return toCodeActionEdit(document, { files: resolution.files, version }, clientAbilities);
  }

  const actions: CodeAction[] = [];
  for (const finding of findings) {
    const skipsTrial = isOptional && (isAutomatic || contestedFields.hasPassed(finding));
    const tried = skipsTrial ? undefined : await contestedFields.tryNow(session, uri, finding, isOptional);
    const { offers, removalObstacle, takeTheirsObstacle } = contestedFields.describe(finding);
    for (const offer of offers) {
      const resolution = tried?.resolutions.find(({ intent }) => intent === offer.intent);
      const effect = toEffect(finding, offer, resolution);
      if (effect === undefined) continue;
      const text = offer.title + describeField(offer, finding, findings) + describePlace(finding, findings);
      const title = clientAbilities.isOwnExtension
        ? formatOfferTitle({ ...offer, title: text })
        : describeEdit(offer, text, resolution);
      const diagnostics = selectDiagnostics(document, [finding], params.context.diagnostics);
      const isPreferred = offer.isRecommended && !offer.needsReview;
      actions.push({
        title: toSanitizedLine(title),
        kind: CodeActionKind.QuickFix,
        diagnostics,
        isPreferred,
        data: { intent: offer.intent, dropsEdit: offer.dropsEdit || undefined } satisfies QuickFixData,
        ...effect,
      });
    }
    if (takeTheirsObstacle !== undefined && clientAbilities.supportsDisabledActions)
      actions.push(
        toRefusedAction(
          "take-theirs",
          labelIntent("take-theirs") + describePlace(finding, findings),
          takeTheirsObstacle,
        ),
      );
    if (removalObstacle !== undefined && clientAbilities.supportsDisabledActions)
      actions.push(toRefusedRemoval(finding.path, removalObstacle, describePlace(finding, findings)));
  }
  return { findings, actions };
}

/** The title of Keep mine names only what is lost, so it gets the field's name if the menu covers several. */
function describeField({ intent }: Offer, { path }: ContestedFinding, findings: readonly ContestedFinding[]): string {
  const isAmbiguous = intent === "keep-mine" && findings.some((other) => !equalPaths(other.path, path));
  return isAmbiguous ? ` (${nameFieldBriefly(path)})` : "";
}

/** Returns a title suffix that names the unit or object, if the menu covers several. */
function describePlace(finding: ContestedFinding, findings: readonly ContestedFinding[]): string {
  if (findings.some(({ unitName }) => unitName !== finding.unitName)) return ` in ${finding.unitName}`;
  return findings.some(({ object }) => object?.name !== finding.object?.name) ? ` in ${finding.object?.name}` : "";
}

/**
 * Builds the title of a quick fix that edits the file directly. Editors other than VS Code have no review step, so if
 * the edit would need a review, the title itself names the edit's side effects and prerequisites.
 */
function describeEdit(offer: Offer, text: string, resolution: Resolution | undefined): string {
  const title = offer.needsReview && resolution !== undefined ? composeResolutionTitle(resolution) : text;
  const remark = resolution?.laterEdit === "conflicts" ? "; your next edit of it will conflict" : "";
  return formatOfferTitle({ ...offer, title: title + remark, needsReview: false });
}
