/** Helpers for tests of Preview Apply and the owner decorations. */
import assert from "node:assert/strict";
import { click, decorationTexts, hides, shows, standsStill } from "./page.ts";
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

/**
 * Clicks on the choice whose tooltip contains this text, and waits for its result. The label would be ambiguous: VS Code redraws lenses at
 * least 250 ms after the text, and until then still shows the choices of a conflict that is resolved.
 */
export async function chooseInPreview(tooltip: string, result: string): Promise<void> {
  const choice = `${lens}[title*=${JSON.stringify(tooltip)}]`;
  await clickLens("", choice);
  await showsInPreview(result);
  await hides(choice, "");
}

export function showsDecoration(pattern: RegExp): Promise<void> {
  return eventually(`the decoration ${pattern}`, async () => assert.match(await decorationTexts(), pattern));
}
