/** Guards a copy of the live value against markers that look like any other word. */

import { listScalarTexts, type Value } from "../../../fieldpath/value.ts";
import { withDefaults } from "../../model/defaults.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import type { FieldValueChange } from "../../wording/changeText.ts";
import { listKnownValues } from "./earlierVersions.ts";
import { findFieldBase } from "./fieldBase.ts";

/**
 * Whether the live value has a word that the last apply left and that the files never had, in place of one that the
 * files always had. Nobody else changed that word, so it is either an edit that Git does not show, or was filled in.
 */
export function mayReplaceMarker(snapshot: Snapshot, { path, live, sent }: FieldValueChange): boolean {
  const base = findFieldBase(snapshot, path);
  if (base.kind !== "proven" || !base.isRecorded || live === undefined || sent === undefined) return false;
  const applied = collectWords(base.value);
  const liveWords = collectWords(live);
  const versions = [withDefaults(snapshot, path, sent).value, ...listKnownValues(snapshot, path)].map(collectWords);
  const isCopied = (word: string): boolean => liveWords.has(word) && !versions.some((words) => words.has(word));
  const isReplaced = (word: string): boolean =>
    /[a-z]{3}/i.test(word) && !applied.has(word) && !liveWords.has(word) && versions.every((words) => words.has(word));
  return [...applied].some(isCopied) && [...collectWords(sent)].some(isReplaced);
}

function collectWords(value: Value): ReadonlySet<string> {
  return new Set(listScalarTexts(value).flatMap((text) => text.match(/[\w.-]+/g) ?? []));
}
