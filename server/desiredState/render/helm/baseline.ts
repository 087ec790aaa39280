/**
 * What the rendering of a release's real files has shown. The trial of an edit mostly repeats that rendering, so it need
 * not spend runs of Helm to find the same again.
 */

import type { HelmInputs } from "./model.ts";

export interface RenderingBaseline {
  readonly output: string;
  readonly hasUnknownFields: boolean;
  readonly lookupAnswers: readonly { readonly key: string; readonly callIndexes: readonly number[] }[];
}

/**
 * Whether the baseline can stand in for the second run that shows random values. A line that both runs print is not
 * random, and neither is a line whose words all come from the lines that it replaces or from the user's values.
 */
export function rulesOutRandomValues(
  baseline: RenderingBaseline,
  output: string,
  { layers, release }: HelmInputs,
): boolean {
  if (baseline.hasUnknownFields) return false;
  const linesBefore = new Set(baseline.output.split("\n"));
  const linesAfter = new Set(output.split("\n"));
  const knownWords = new Set(
    [
      ...[...linesBefore].filter((line) => !linesAfter.has(line)),
      ...layers.filter(({ name }) => !name.startsWith("chart/")).map(({ content }) => content),
      ...release.flags,
    ].flatMap(listWords),
  );
  return [...linesAfter].every(
    (line) => linesBefore.has(line) || listWords(line).every((word) => knownWords.has(word)),
  );
}

function listWords(text: string): readonly string[] {
  return text.match(/\w+/g) ?? [];
}
