/** What the tests do in the review, which is a web view. */
import assert from "node:assert/strict";
import * as vscode from "vscode";
import { click, clickInWebView, showsInWebView, standsStill, textsInWebView } from "./page.ts";
import { eventually } from "./suite.ts";

const mainButton = "footer button.main";

const toRowSelector = (field: string): string => `section.row[aria-label*=${JSON.stringify(field)}]`;

const isReviewOpen = (): boolean =>
  vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs).some(({ input }) => input instanceof vscode.TabInputWebview);

/** Waits until the verdict in the review's footer says this. */
export const showsVerdict = (text: string): Promise<unknown> => showsInWebView("footer .verdict", text);

/** Waits until the review says this anywhere. */
export const showsInReview = (text: string): Promise<unknown> => showsInWebView("main", text);

/** Waits until the row of a field has this choice, and the review has been made again with it. */
export async function showsChosen(field: string, label: string): Promise<void> {
  await showsInWebView(
    `main:not(:has(${mainButton}:text("Checking"))) ${toRowSelector(field)} [aria-pressed="true"]`,
    label,
  );
}

/** Clicks on a choice that the field does not have yet. */
export async function chooseInReview(field: string, label: string): Promise<void> {
  await clickInWebView(`${toRowSelector(field)} [aria-pressed="false"]`, label);
  await showsChosen(field, label);
}

/** Clicks on the field's choice a second time. */
export async function takeChoiceBack(field: string): Promise<void> {
  await clickInWebView(`${toRowSelector(field)} [aria-pressed="true"]`, "");
  await showsInWebView(toRowSelector(field), "choose one");
}

export const listReviewedFields = (): Promise<string[]> => textsInWebView("section.row h3");

/** Clicks on a link such as "Compare" or "Show the edits". */
export const clickReviewLink = (text: string): Promise<unknown> => clickInWebView("button.link", text);

/** Clicks on the review's button once it reads `label`, and waits until the review has saved its files and closed. */
export async function acceptReview(label: string): Promise<void> {
  await clickMainButton(label);
  await waitForReviewToClose();
}

/** Like `acceptReview`, for a review that stays open with the steps that are left. Returns what it has copied. */
export async function acceptReviewAndCopy(label: string): Promise<string> {
  await vscode.env.clipboard.writeText("");
  await clickMainButton(label);
  await showsInReview("Left for you");
  const copied = await vscode.env.clipboard.readText();
  assert.notEqual(copied, "");
  // The review's own edits must not overtake it.
  await standsStill();
  await showsInReview("Left for you");
  return copied;
}

async function clickMainButton(label: string): Promise<void> {
  await showsInWebView(mainButton, label);
  await standsStill();
  await clickInWebView(mainButton, label);
}

/** Closes the review's tab by mouse. */
export async function closeReview(title = "Review"): Promise<void> {
  await click(`.tab[aria-label^="${title}"] .tab-actions a`, "");
  await waitForReviewToClose();
}

async function waitForReviewToClose(): Promise<void> {
  await eventually("the review to close", () => !isReviewOpen());
}

/** The edited side of "Show the edits", if it is on screen. */
export function readProposedText(): string | undefined {
  return vscode.window.visibleTextEditors
    .find(({ document }) => document.uri.scheme === "field-ownership-fixed")
    ?.document.getText();
}

/** Opens the review with all choices for the active file, as its lens does. */
export async function openWholeReview(): Promise<void> {
  const uri = vscode.window.activeTextEditor?.document.uri.toString();
  await vscode.commands.executeCommand("fieldOwnership.removeUnownedFields", { uri });
}

/** Clicks on a field's checkbox in the list of removals, and waits until the button reads `label`. */
export async function toggleRemoval(field: string, label: string): Promise<void> {
  await clickInWebView(`${toRowSelector(field)} [role="checkbox"]`, "");
  await showsInWebView(mainButton, label);
}
