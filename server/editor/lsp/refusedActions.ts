/** Builds the disabled quick fix that stands in for a choice, and says why it is not offered. */

import { type CodeAction, CodeActionKind } from "vscode-languageserver";
import type { Intent } from "../../../shared/intents.ts";
import type { RefusedFixData } from "../../../shared/protocol/review.ts";
import { capitalize, lowerFirst, toSanitizedLine, truncate } from "../../../shared/util/text.ts";

const maxTitleLength = 90;
/** A long name is not cut, and leaves the reason this much room. */
const minObstacleLength = 20;

/** `action` is an imperative, such as "Remove replicas". `obstacle` is phrased to follow it after a colon. */
export function toRefusedAction(intent: Intent, action: string, obstacle: string): CodeAction {
  const lead = `Can't ${lowerFirst(action)}: `;
  const title = truncate(toSanitizedLine(lead + obstacle), Math.max(maxTitleLength, lead.length + minObstacleLength));
  return {
    title,
    data: { intent, refusal: title } satisfies RefusedFixData,
    kind: CodeActionKind.QuickFix,
    disabled: { reason: toSanitizedLine(capitalize(obstacle)) },
  };
}
