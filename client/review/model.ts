/** The state of an open review panel, and what the panel's main button does in each phase. */

import type { Review, ReviewDifference, ReviewProgress, ReviewStep } from "../../shared/protocol/review.ts";
import { getShellSyntax } from "../../shared/util/shellQuoting.ts";
import { capitalize, formatCount } from "../../shared/util/text.ts";

export interface ReviewState {
  readonly review: Review;
  /**
   * `checking`: a choice is being simulated. `outdated`: the server could not recompute the review. `done`: the review
   * was accepted, and shows only the steps that the user must still run.
   */
  readonly phase: "open" | "checking" | "outdated" | "writing" | "done";
  /**
   * The files that the main button saves: the files that the review edits, and any files with unsaved changes that the
   * verdict depends on.
   */
  readonly fileNames: readonly string[];
  /** Set if all of these are untitled tabs, which are edited but not saved. */
  readonly isUntitled?: boolean;
  readonly notice?: string;
  /** What the main button has put on the clipboard. */
  readonly copiedText?: string;
  /** What has become of the review since it is `done`. Absent until the server has been asked. */
  readonly progress?: ReviewProgress;
  readonly differences?: readonly ReviewDifference[];
}

/** Whether the review was applied, and no step is left. */
export function isFinished({ progress }: ReviewState): boolean {
  return progress === "applied" || progress === "editedAfterApply";
}

/** Whether the review is accepted, and its verdict and commands no longer hold. */
export function isOvertaken({ progress }: ReviewState): boolean {
  return progress === "filesChanged" || progress === "clusterChanged" || progress === "unknown";
}

/** What a click in the review asks for. */
export type ReviewAction =
  | { readonly kind: "accept" }
  | { readonly kind: "diff" }
  | { readonly kind: "includeSiblings" }
  | { readonly kind: "showAllChoices" }
  | { readonly kind: "chooseApplier" }
  | { readonly kind: "choose"; readonly row: string; readonly choice: string }
  | { readonly kind: "tickAll"; readonly isTicked: boolean }
  | { readonly kind: "compare"; readonly row: string }
  | { readonly kind: "guide"; readonly row: string }
  | { readonly kind: "copy"; readonly step: number }
  | { readonly kind: "copyRestoration"; readonly row: string; readonly index: number }
  | { readonly kind: "copyRestore"; readonly difference: number };

export interface ReviewButton {
  readonly label: string;
  readonly action: "accept" | "restart" | "close" | "none";
  /** Whether the button is highlighted. It is not if the apply would fail or lose data. */
  readonly isPrimary: boolean;
}

export function describeButton(state: ReviewState): ReviewButton {
  const { review, phase, fileNames } = state;
  if (isOvertaken(state)) return { label: "Review again", action: "restart", isPrimary: true };
  const close: ReviewButton = { label: "Close", action: "close", isPrimary: false };
  if (phase === "done" || phase === "outdated") return close;
  if (phase !== "open") return { label: "Checking…", action: "none", isPrimary: false };
  const { outcome } = review.verdict;
  const parts: string[] = [];
  const { tickedCount = 0 } = review.removal ?? {};
  if (tickedCount > 0) parts.push(`remove ${formatCount(tickedCount, "field")}`);
  else if (fileNames.length > 0)
    parts.push(
      `${state.isUntitled ? "edit" : "save"} ${fileNames.length === 1 ? fileNames[0] : `${fileNames.length} files`}`,
    );
  if (review.steps.length > 0) parts.push(`copy ${nameCopiedSteps(review.steps)}`);
  if (parts.length === 0)
    return review.rows.some(({ needsChoice }) => needsChoice)
      ? { ...close, label: "Choose above", action: "none" }
      : close;
  const isHarmful = outcome === "fails" || outcome === "losesData";
  // A removal does what it says, even if another conflict is left.
  const needsWarning = tickedCount > 0 ? outcome === "losesData" : isHarmful;
  const text = `${parts.join(" and ")}${needsWarning ? " anyway" : ""}`;
  return { label: capitalize(text), action: "accept", isPrimary: !isHarmful };
}

function nameCopiedSteps(steps: readonly ReviewStep[]): string {
  if (!hasCommand(steps)) return "the option";
  const count = listCopiedSteps(steps).length;
  return count === 1 ? "the command" : `${count === 2 ? "both" : `all ${count}`} commands`;
}

function hasCommand(steps: readonly ReviewStep[]): boolean {
  return steps.some(({ kind }) => kind === "command");
}

/**
 * Lists the steps that the main button copies to the clipboard. An apply option such as `--force-conflicts` cannot be
 * chained with shell commands, so options are copied only if no step is a command.
 */
function listCopiedSteps(steps: readonly ReviewStep[]): readonly ReviewStep[] {
  const copiedKind = hasCommand(steps) ? "command" : "option";
  return steps.filter(({ kind }) => kind === copiedKind);
}

export function joinLinesToCopy(steps: readonly ReviewStep[]): string {
  return getShellSyntax().joinSteps(listCopiedSteps(steps).flatMap(({ line }) => line ?? []));
}
