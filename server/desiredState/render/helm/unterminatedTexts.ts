/**
 * Finds the blocks of text whose last line break comes from Helm, and not from their template. Invariant: a block is
 * returned only if Helm's output proves that.
 */

import { readHookEvents } from "../../../../shared/manifest/helmMetadata.ts";
import type { KeyPath } from "../../../../shared/manifest/setValue.ts";
import { getFields, type LocatedValue, listItems } from "../locatedValues.ts";
import type { HelmObject } from "./yaml.ts";

/**
 * `helm template` prints each document as the template rendered it, and a line break. It trims the release's last
 * document, and older versions trim every one, so those prove nothing.
 */
export function findUnterminatedTexts(objects: readonly HelmObject[]): readonly (KeyPath | undefined)[] {
  const lastText = objects.findLast(({ locatedValue }) => readHookEvents(locatedValue.value) === undefined)?.text;
  if (!objects.some((object) => object.text !== lastText && countFinalBreaks(object.text) > 1)) return [];
  return objects.map((object) =>
    object.text === lastText ? undefined : findFinalBlock(object.locatedValue, object.text),
  );
}

function countFinalBreaks(text: string): number {
  return text.slice(text.trimEnd().length).split("\n").length - 1;
}

/** Finds the block that holds the document's last line break: one with `|+`, or one that no blank line follows. */
function findFinalBlock(located: LocatedValue, documentText: string): KeyPath | undefined {
  const { node } = located;
  if (node.kind === "scalar") {
    const isBlock = node.style === "literal" || node.style === "folded";
    const hasAllBreaks = node.text.endsWith("\n") && countFinalBreaks(node.text) === countFinalBreaks(documentText);
    return isBlock && hasAllBreaks && documentText.slice(node.end).trim() === "" ? [] : undefined;
  }
  const [key, child] = [...getFields(located), ...listItems(located).entries()].at(-1) ?? [];
  const keys = child && findFinalBlock(child, documentText);
  return key === undefined || keys === undefined ? undefined : [key, ...keys];
}
