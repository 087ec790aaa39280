/** Helpers for tests of Preview Apply and the owner decorations. */
import assert from "node:assert/strict";
import * as vscode from "vscode";
import { click, decorationTexts, shows, standsStill } from "./page.ts";
import { eventually } from "./suite.ts";

export const lens = ".codelens-decoration a:visible";
const previewLine = ".monaco-diff-editor .editor.modified .view-line:visible";

/** Waits until the right side of a diff has a line with this text. */
export const showsInPreview = (text: string): Promise<unknown> => shows(previewLine, text);

export async function clickLens(text: string, selector: string = lens): Promise<void> {
  await shows(selector, text);
  await standsStill();
  await click(selector, text);
}

/** Clicks on a verdict lens, which the preview repeats in its first line. */
export async function openPreview(verdict: string, expected: string = verdict): Promise<void> {
  await clickLens(verdict);
  await showsInPreview(expected);
}

/** For a file with a conflict, whose only lens has the choices. */
export async function previewActiveFile(expected: string): Promise<void> {
  await shows(lens, "Conflict with");
  await vscode.commands.executeCommand("fieldOwnership.previewApply");
  await showsInPreview(expected);
}

export function showsDecoration(pattern: RegExp): Promise<void> {
  return eventually(`the decoration ${pattern}`, async () => assert.match(await decorationTexts(), pattern));
}
