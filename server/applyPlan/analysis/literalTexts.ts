/** Decides which strings that look like template placeholders, such as `${VAR}`, are sent to the cluster literally. */

import type { ManifestObject } from "../../../shared/manifest/model.ts";
import {
  collectTexts,
  containsPlaceholder,
  listVariables,
  mayHavePlaceholder,
  readFilledTexts,
  splitAroundPlaceholders,
  withFilledVariables,
} from "../../../shared/manifest/placeholders.ts";
import { isSimulated, type LiveLookupResult, type LiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { readLastAppliedObject } from "../../../shared/ownership/owners/owners.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { unknownValuePlaceholder } from "../../desiredState/render/public.ts";

interface Delivery {
  /** Whether the object is rendered exactly as its deployer sends it, so that no later step can substitute anything. */
  readonly isFinal: boolean;
  /** Whether Flux or Argo CD reads the file from Git, so that no pipeline runs envsubst on it. */
  readonly hasDeployer: boolean;
}

/** Records on the object which of its placeholder-like strings are sent literally. */
export function withLiteralTexts(
  object: ManifestObject,
  answer: LiveLookupResult,
  { isFinal, hasDeployer }: Delivery,
): ManifestObject {
  if (!mayHavePlaceholder(object)) return object;
  if (isFinal && !object.source.text.includes(unknownValuePlaceholder)) return { ...object, literalTexts: "all" };
  if (!("live" in answer)) return object;
  const compared = isSimulated(answer) ? object : withUnappliedVariables(object, answer.live, hasDeployer);
  return compared !== object || containsPlaceholder(object)
    ? { ...compared, literalTexts: collectAppliedTexts(answer.live) }
    : object;
}

const collectAppliedTexts = memoize((live: LiveObject) =>
  collectTexts([live.object, readLastAppliedObject(live) ?? null]),
);

const collectAppliedVariables = memoize(
  (live: LiveObject): ReadonlySet<string> => new Set([...collectAppliedTexts(live)].flatMap(listVariables)),
);

const listLiveLines = memoize(({ object }: LiveObject): readonly string[] => splitLines([...collectTexts([object])]));

function splitLines(texts: readonly string[]): readonly string[] {
  return [...new Set(texts.flatMap((text) => text.split("\n")))];
}

/** Beyond this, the remaining variables stay in doubt. */
const maxLineComparisons = 100_000;

/**
 * A variable that never reached the cluster is either filled in, or new in a script. It is taken as filled in if a
 * live line has other text in its place. A text in which such a variable did arrive is a script, and proves nothing.
 */
function withUnappliedVariables(object: ManifestObject, live: LiveObject, hasDeployer: boolean): ManifestObject {
  const texts = [...collectTexts([object.value])];
  const textsWithVariables = texts.filter((text) => listVariables(text).length > 0);
  if (textsWithVariables.length === 0) return object;
  const isUnapplied = (variable: string): boolean => !collectAppliedVariables(live).has(variable);
  const names = new Set(textsWithVariables.flatMap(listVariables).filter(isUnapplied));
  if (names.size === 0) return object;
  const doubted = { ...object, unappliedVariables: { names, areFilled: false } };
  if (hasDeployer) return doubted;
  const filled = withFilledVariables(doubted);
  const writtenLines = new Set(splitLines(texts));
  const writtenVariables = new Set(textsWithVariables.flatMap(listVariables));
  // A live line with a variable that the file lacks was edited, and not filled in.
  const hasOtherVariable = (line: string): boolean => listVariables(line).some((name) => !writtenVariables.has(name));
  const newLines = listLiveLines(live).filter((line) => !writtenLines.has(line) && !hasOtherVariable(line));
  const isScript = (text: string): boolean => {
    const variables = listVariables(text);
    // Many tools fill in only the variables with braces, and leave a script's `$VAR` alone.
    return !(variables.some(hasBraces) ? variables.filter(hasBraces) : variables).every(isUnapplied);
  };
  const templates = splitLines(textsWithVariables.filter((text) => !isScript(text)))
    .map((line) => splitAroundPlaceholders(line, filled))
    .filter((parts) => parts.length > 1);
  const fitsNewLine = (parts: readonly string[]): boolean =>
    newLines.some((line) => readFilledTexts(line, parts) !== undefined);
  const affordableCount = Math.ceil(maxLineComparisons / Math.max(newLines.length, 1));
  return templates.slice(0, affordableCount).some(fitsNewLine) ? filled : doubted;
}

function hasBraces(variable: string): boolean {
  return variable.startsWith("${");
}
