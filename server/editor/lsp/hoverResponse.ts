/** Puts a hover together. Under a squiggle, it adds only what the diagnostic lacks. */

import { type Hover, MarkupKind } from "vscode-languageserver";
import { containsOffset, rangesTouch } from "../../../shared/manifest/model.ts";
import type { DocumentPositionParams } from "../../../shared/messages.ts";
import type { AdvisedCommand, Finding } from "../../../shared/ownership/model/finding.ts";
import type { FileFinding } from "../../applyPlan/types/public.ts";
import { hoverLineBreak } from "../../checks/hovers/public.ts";
import { escapeMarkdown, formatBold, formatCode } from "../../checks/printers/public.ts";
import type { Session } from "../session/model.ts";
import { insertHoverDiff } from "./conflictHover.ts";
import type { LspHandlerContext } from "./feature.ts";
import { formatHoverLinks, formatQuestion } from "./hoverLinks.ts";
import { listHoverCommands } from "./offers.ts";
import { toProtocolRange } from "./protocol.ts";
import { composeSquiggle, listAdviceWarnings } from "./squiggles.ts";

/** Findings that stand at one place, as those of a packed chart do, could otherwise fill the screen. */
const maxAdviceLines = 6;

export async function answerHover(
  { documents, contestedFields, clientAbilities: client }: LspHandlerContext,
  session: Session,
  { uri, position }: DocumentPositionParams,
  isTrusted: boolean,
): Promise<Hover | null> {
  const offset = documents.get(uri)?.offsetAt(position);
  if (offset === undefined) return null;
  const hover = await session.hoverAt(uri, offset);
  const isUnderCursor = ({ range }: FileFinding): boolean => containsOffset(range, offset);
  const squiggled = client.isOwnExtension ? [] : (await session.getDiagnostics(uri)).filter(isUnderCursor);
  const document = documents.get(uri);
  if (document === undefined) return null;
  if (hover === undefined) return toHover(formatLines(squiggled.flatMap(formatAdvice)));

  const place = { start: hover.fixLinksOffset, end: hover.fixLinksOffset };
  const contested = hover.actions.includes("resolve") ? await contestedFields.list(session, uri) : [];
  const hovered = contested.filter(({ range }) => rangesTouch(range, place));
  // Beside the squiggle, the editor does not show the diagnostic's own warnings.
  const advice = client.isOwnExtension
    ? hovered
        .filter((finding) => !isUnderCursor(finding))
        .flatMap(listAdviceWarnings)
        .map(escapeMarkdown)
    : [...squiggled, ...hovered].flatMap(formatAdvice);
  const offers = client.isOwnExtension ? listHoverCommands(uri, hovered, contestedFields) : [];
  const location = { uri, position: document.positionAt(place.start) };
  // An untrusted workspace gets only the choices, whose lens the hover covers.
  const linked = isTrusted ? hover : { actions: [], fixes: [] };
  const links = formatHoverLinks(
    linked,
    location,
    client.isOwnExtension,
    offers,
    client.getRuleDocsUrl("controlled-object"),
  );
  const question = formatQuestion(hover, uri, isTrusted && client.isOwnExtension);
  const [finding] = hovered;
  // The hover of a rendered field does not know whether the cursor is on its squiggle or on its value.
  const isUnsaid = finding !== undefined && !hover.linesAboveDiff && !hovered.some(isUnderCursor);
  const message = isUnsaid ? formatBold(escapeMarkdown(composeSquiggle(finding, true).message)) : "";
  const text = [message, hover.markdown, formatLines(advice), question, links].filter(Boolean).join(hoverLineBreak);
  const diff = finding === undefined || finding.holdsValues ? undefined : await session.getConflictDiff(uri, finding);
  const response = toHover(
    diff?.lines.length ? insertHoverDiff(text, diff, isUnsaid ? 1 : hover.linesAboveDiff) : text,
  );
  return response && hover.range ? { ...response, range: toProtocolRange(document, hover.range) } : response;
}

/** Other editors have no lens with choices and no action that copies a command. */
function formatAdvice({ advice, command }: Finding): readonly string[] {
  return [
    ...(advice === undefined ? [] : [escapeMarkdown(advice)]),
    ...(command === undefined ? [] : [formatCommand(command)]),
  ];
}

function formatCommand({ purpose, line, lacksContext }: AdvisedCommand): string {
  return `To ${escapeMarkdown(purpose)}${lacksContext ? ", in its cluster" : ""}: ${formatCode(line)}`;
}

function formatLines(lines: readonly string[]): string {
  return [...new Set(lines)].slice(0, maxAdviceLines).join(hoverLineBreak);
}

function toHover(value: string): Hover | null {
  return value === "" ? null : { contents: { kind: MarkupKind.Markdown, value } };
}
