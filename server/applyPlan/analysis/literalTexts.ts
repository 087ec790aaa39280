/** Decides which of an object's texts a pipeline fills in, and which reach the cluster as they are written. */

import { asMap, type Value, type ValueMap } from "../../../shared/fieldpath/value.ts";
import type { ManifestObject } from "../../../shared/manifest/model.ts";
import {
  collectTexts,
  containsPlaceholder,
  listVariables,
  mayHavePlaceholder,
  readFilledTexts,
  splitAroundPlaceholders,
} from "../../../shared/manifest/placeholders.ts";
import { isSimulated, type LiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { readLastAppliedObject } from "../../../shared/ownership/owners/owners.ts";
import { findBase } from "../../../shared/ownership/prediction/history/base.ts";
import { type FilledMarkers, findFilledMarkers } from "../../../shared/ownership/prediction/history/filledMarkers.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { unknownValuePlaceholder } from "../../desiredState/render/public.ts";

interface Delivery {
  /** Whether the object is rendered exactly as its deployer sends it, so that no later step can substitute anything. */
  readonly isFinal: boolean;
  /** Whether Flux or Argo CD reads the file from Git, so that no pipeline runs envsubst on it. */
  readonly hasDeployer: boolean;
}

/** Records on the object which of its texts are filled in before the apply, and which are sent literally. */
export function resolveMarkers(
  snapshot: Snapshot,
  { isFinal, hasDeployer }: Delivery,
): { readonly object: ManifestObject; readonly traced?: FilledMarkers | undefined } {
  const { object, live: answer } = snapshot;
  if (isFinal && !object.source.text.includes(unknownValuePlaceholder))
    return { object: mayHavePlaceholder(object) ? { ...object, literalTexts: "all" } : object };
  if (!("live" in answer)) return { object };
  const isTraced = !(isFinal || hasDeployer || object.hasMaskedValues || isSimulated(answer));
  const traced = isTraced ? findFilledMarkers(snapshot, answer.live) : undefined;
  if (!mayHavePlaceholder(object) && !traced?.filled.size && !traced?.possible.size) return { object };
  const applied = collectAppliedTexts(answer.live, findBase(snapshot).revision?.manifest);
  const markers = isSimulated(answer) ? undefined : combineMarkers(snapshot, answer.live, applied, traced, hasDeployer);
  if (markers === undefined && !containsPlaceholder(object)) return { object };
  return {
    object: { ...object, literalTexts: applied, ...(markers && { markers }) },
    traced: markers?.filled.size ? traced : undefined,
  };
}

function combineMarkers(
  snapshot: Snapshot,
  live: LiveObject,
  appliedTexts: ReadonlySet<string>,
  traced: FilledMarkers | undefined,
  hasDeployer: boolean,
): ManifestObject["markers"] {
  const { object } = snapshot;
  const isUnapplied = (variable: string): boolean => !collectVariables(appliedTexts).has(variable);
  const variables = [...collectTexts([object.value])].flatMap(listVariables).filter(isUnapplied);
  // A marker that has arrived in another place is sent as it is written.
  const hasNotArrived = (marker: string): boolean => ![...appliedTexts].some((text) => text.includes(marker));
  const filled = [...(traced?.filled ?? [])].filter(hasNotArrived);
  const all = new Set([...variables, ...filled, ...[...(traced?.possible ?? [])].filter(hasNotArrived)]);
  if (all.size === 0) return undefined;
  const areVariablesFilled =
    filled.some((marker) => listVariables(marker).length > 0) ||
    (!hasDeployer && seemToBeFilled(object, new Set(variables), findBase(snapshot).record ?? live.object));
  return { all, filled: new Set([...filled, ...(areVariablesFilled ? variables : [])]) };
}

function collectAppliedTexts(live: LiveObject, revision: Value | undefined): ReadonlySet<string> {
  return revision === undefined ? collectLiveTexts(live) : collectTexts([revision], new Set(collectLiveTexts(live)));
}

const collectLiveTexts = memoize((live: LiveObject) =>
  collectTexts([live.object, readLastAppliedObject(live) ?? null]),
);

const collectVariables = memoize(
  (texts: ReadonlySet<string>): ReadonlySet<string> => new Set([...texts].flatMap(listVariables)),
);

const listLines = memoize((object: ValueMap): readonly string[] => splitLines([...collectTexts([object])]));

function splitLines(texts: readonly string[]): readonly string[] {
  return [...new Set(texts.flatMap((text) => text.split("\n")))];
}

/** Beyond this, the remaining variables stay in doubt. */
const maxLineComparisons = 100_000;

/**
 * A variable that never reached the cluster is either filled in, or new in a script. It is taken as filled in if a line
 * of `applied`, which is the record or else the live object, has other text in its place. A text in which such a
 * variable did arrive is a script, and proves nothing.
 */
function seemToBeFilled(object: ManifestObject, variables: ReadonlySet<string>, applied: Value): boolean {
  if (variables.size === 0) return false;
  const texts = [...collectTexts([object.value])];
  const textsWithVariables = texts.filter((text) => listVariables(text).length > 0);
  const filled = { ...object, markers: { all: variables, filled: variables } };
  const writtenLines = new Set(splitLines(texts));
  const writtenVariables = new Set(textsWithVariables.flatMap(listVariables));
  // A live line with a variable that the file lacks was edited, and not filled in.
  const hasOtherVariable = (line: string): boolean => listVariables(line).some((name) => !writtenVariables.has(name));
  const newLines = listLines(asMap(applied)).filter((line) => !writtenLines.has(line) && !hasOtherVariable(line));
  const isScript = (text: string): boolean => {
    const names = listVariables(text);
    // Many tools fill in only the variables with braces, and leave a script's `$VAR` alone.
    return !(names.some(hasBraces) ? names.filter(hasBraces) : names).every((name) => variables.has(name));
  };
  const templates = splitLines(textsWithVariables.filter((text) => !isScript(text)))
    .map((line) => splitAroundPlaceholders(line, filled))
    .filter((parts) => parts.length > 1);
  const fitsNewLine = (parts: readonly string[]): boolean =>
    newLines.some((line) => readFilledTexts(line, parts) !== undefined);
  const affordableCount = Math.ceil(maxLineComparisons / Math.max(newLines.length, 1));
  return templates.slice(0, affordableCount).some(fitsNewLine);
}

function hasBraces(variable: string): boolean {
  return variable.startsWith("${");
}
