/** Helpers for tests of Preview Apply and the owner decorations. */
import assert from "node:assert/strict";
import * as vscode from "vscode";
import { click, decorationTexts, insist, shows, textsOf } from "./page.ts";
import { eventually } from "./suite.ts";

export const lens = ".codelens-decoration a:visible";
const previewLine = ".monaco-diff-editor .editor.modified .view-line:visible";

/** Waits until the right side of a diff has a line with this text. */
export const showsInPreview = (text: string): Promise<unknown> => shows(previewLine, text);

/** Clicks on a verdict lens, which the preview repeats in its first line. */
export function openPreview(verdict: string, expected: string = verdict): Promise<void> {
  return insist(async () => {
    if (!vscode.window.tabGroups.activeTabGroup.activeTab?.label.startsWith("Preview Apply")) await click(lens, verdict);
    await showsInPreview(expected);
  });
}

/** Clicks on a choice until the preview shows its result. VS Code loses a click on a lens that it is moving or replacing. */
export function chooseInPreview(choice: string, result: string): Promise<void> {
  return insist(async () => {
    if (!(await textsOf(previewLine)).some((line) => line.replaceAll("\u00a0", " ").includes(result))) await click(lens, choice);
    await showsInPreview(result);
  });
}

export function showsDecoration(pattern: RegExp): Promise<void> {
  return eventually(`the decoration ${pattern}`, async () => assert.match(await decorationTexts(), pattern));
}
