/** Converts a verdict and its next steps to the code lenses of one line. */
import type { CodeLens, Command } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import { type ApplyFixParams, applyFixCommand, showStatusMenuCommand } from "../../../shared/messages.ts";
import { toSanitizedLine } from "../../../shared/ownership/words.ts";
import { type PreviewTarget, previewApplyCommand } from "../../../shared/protocol/preview.ts";
import { type ReviewScope, reviewCommand } from "../../../shared/protocol/review.ts";
import { getViewObjectId } from "../../unit/plan/public.ts";
import type { LensStep, LocatedLens } from "../../unit/types/public.ts";

/** A lens is grey text, and the icon of the quick fixes marks the one to click. */
const fixPrefix = "$(lightbulb) Fix: ";
/** A lens has no colour of its own, so a failure has the icon that the status item has for it. */
const failurePrefix = "$(error) ";

export function toCodeLenses(document: TextDocument, lens: LocatedLens): CodeLens[] {
  const { range, title, opens, unit, object, isFailure, steps = [] } = lens;
  const position = document.positionAt(range.start);
  const { uri } = document;
  const openMenu = { command: showStatusMenuCommand, arguments: [{ uri, position }] };
  const target: PreviewTarget = { uri, ...(unit !== undefined && { unit }), ...(object && { object: getViewObjectId(object) }) };
  const openPreview = { command: previewApplyCommand, tooltip: "Preview the apply", arguments: [target] };

  function toStepCommand(step: LensStep): Command {
    const stepTitle = escapeTitle(step.title);
    switch (step.runs) {
      case "menu":
        return { title: stepTitle, ...openMenu };
      case "removeUnowned": {
        const scope: ReviewScope = step.unit === undefined ? { uri } : { uri, unit: step.unit };
        return { title: fixPrefix + stepTitle, command: reviewCommand, arguments: [scope] };
      }
      case "quickFix": {
        const params: ApplyFixParams = { uri, position: document.positionAt(step.offset), title: step.fixTitle };
        return { title: fixPrefix + stepTitle, command: applyFixCommand, arguments: [params] };
      }
    }
  }

  const verdict = { title: (isFailure ? failurePrefix : "") + escapeTitle(title), ...(opens === "preview" ? openPreview : openMenu) };
  return [verdict, ...steps.map(toStepCommand)].map((command) => ({ range: { start: position, end: position }, command }));
}

/** VS Code renders `$(name)` in a title as an icon, so a hair space breaks the sequence. */
function escapeTitle(title: string): string {
  return toSanitizedLine(title).replaceAll("$(", () => "$\u200a(");
}
