/**
 * Finds the value that stops a chart from rendering an object, by reading the conditions around the templates of its
 * kind. The result never decides whether the object is deleted. There is no result if two values are equally likely.
 */

import path from "node:path";
import { isTruthy, listAt, stringAt } from "../../../../shared/fieldpath/value.ts";
import { type LocatedValue, listFieldsAt, locateKey, parseDocumentsIfValid } from "../locatedValues.ts";
import type { FileRange } from "../model.ts";
import type { Release } from "./release.ts";

type TextsByFile = ReadonlyMap<string, string>;

export interface DisablingChartValue extends FileRange {
  /** The value itself is not recorded, since it may be secret: for `if not .Values.password`, it is the password. */
  readonly isAtChartValue: true;
}

/**
 * A chart value that a template block tests. `requiredTruthiness` is what the value must be for the block to render;
 * undefined for a comparison or a loop.
 */
interface TemplateCondition {
  readonly keys: readonly string[];
  readonly requiredTruthiness: boolean | undefined;
}

/** A template or subchart that may have rendered the object, with the conditions under which it renders. */
interface ConditionalTemplate {
  /** The kind that the template renders; undefined for a subchart, which may render any kind. */
  readonly kind: string | undefined;
  /** Words that are likely to be in the object's name. */
  readonly nameWords: readonly string[];
  readonly conditions: readonly TemplateCondition[];
}

export function createDisablingValueFinder(
  release: Pick<Release, "chart" | "values" | "flags">,
  files: TextsByFile,
): (object: { readonly kind: string; readonly name: string }) => DisablingChartValue | undefined {
  const defaults = readYaml(files, path.join(release.chart, "values.yaml"));
  const overrides = release.values.flatMap((source) =>
    typeof source === "string" ? readYaml(files, source) : "part" in source ? source.part : [],
  );

  function locateDisablingValue({ keys, requiredTruthiness }: TemplateCondition) {
    const override = findEffectiveValue(overrides, keys);
    const effectiveValue = override ?? findEffectiveValue(defaults, keys);
    const isSetByFlag = release.flags.some((flag) => flag.includes(`${keys.join(".")}=`));
    const isOverride = isSetByFlag || override !== undefined;
    if (
      effectiveValue === undefined ||
      (requiredTruthiness === undefined || isSetByFlag
        ? !isOverride
        : isTruthy(effectiveValue.value) === requiredTruthiness)
    )
      return undefined;
    return {
      ...locateKey(effectiveValue),
      isOverride,
    } as const;
  }

  const templateGuards = [...files].flatMap(([file, text]) =>
    readConditionalTemplates(path.relative(release.chart, file), text),
  );
  const guards = [...readConditionalSubcharts(files, release.chart), ...templateGuards].slice(0, maxGuards);
  const disabledGuards = guards.flatMap((guard) => {
    const causes = guard.conditions.flatMap((condition) => locateDisablingValue(condition) ?? []);
    const cause = causes.find(({ isOverride }) => isOverride) ?? causes[0];
    return cause === undefined ? [] : { ...guard, cause };
  });

  return ({ kind, name }) => {
    // A word that many templates have, such as the chart's name, gets a low weight.
    const sameKindGuards = guards.filter((guard) => (guard.kind ?? kind) === kind);
    const weights = [...new Set(splitWords(name))].map((word) => ({
      word,
      weight: 1 / sameKindGuards.filter(({ nameWords }) => nameWords.includes(word)).length,
    }));
    const scoredCauses = disabledGuards.flatMap((guard) => {
      const nameScore = weights.reduce(
        (sum, { word, weight }) => (guard.nameWords.includes(word) ? sum + weight : sum),
        0,
      );
      const isMatch = guard.kind === undefined ? nameScore > 0 : guard.kind === kind;
      return isMatch ? { ...guard.cause, score: 2 * nameScore + Number(guard.cause.isOverride) } : [];
    });
    const [bestCause, ...otherCauses] = scoredCauses.sort((a, b) => b.score - a.score);
    const isTied = otherCauses.some(
      ({ score, file, range }) =>
        score === bestCause?.score && (file !== bestCause.file || range.start !== bestCause.range.start),
    );
    return bestCause === undefined || isTied
      ? undefined
      : { file: bestCause.file, range: bestCause.range, isAtChartValue: true };
  };
}

const maxGuards = 1_000;
const maxDepth = 10;

function readConditionalTemplates(file: string, text: string): readonly ConditionalTemplate[] {
  const folders = file.split(path.sep);
  if (!folders.includes("templates")) return [];
  const subcharts = folders.filter((_, index) => folders[index - 1] === "charts");
  const openBlockConditions: (readonly TemplateCondition[])[] = [];
  const guards: ConditionalTemplate[] = [];
  for (const match of text.matchAll(
    /^kind: "?(\w{1,63})|\{\{-? {0,9}(if|with|range|define|block|else|end)\b([^{}]{0,500})/gm,
  )) {
    const [, kind, keyword, expression = ""] = match;
    if (kind !== undefined) {
      const name = /name:(.{0,200})/.exec(text.slice(match.index, match.index + 500))?.[1] ?? "";
      guards.push({
        kind,
        nameWords: splitWords(`${file} ${name}`),
        conditions: openBlockConditions.slice(0, maxDepth).flat(),
      });
      if (guards.length === maxGuards) break;
    } else if (keyword === "end") openBlockConditions.pop();
    else {
      const negatedConditions =
        keyword === "else" ? (openBlockConditions.pop() ?? []).slice(-maxDepth).map(negateCondition) : [];
      openBlockConditions.push([...negatedConditions, ...readConditions(expression, subcharts, keyword === "range")]);
    }
  }
  return guards;
}

function readConditions(
  expression: string,
  subchartKeys: readonly string[],
  isLoop: boolean,
): readonly TemplateCondition[] {
  return [...expression.matchAll(/\.Values\.([\w.]+)/g)].map(({ 1: name = "", index }) => {
    const [lastWord = "", previousWord] = splitWords(expression.slice(0, index)).toReversed();
    const isCompared = isLoop || ["eq", "ne", "gt", "lt", "int"].includes(lastWord);
    const isNegated = lastWord === "not" || (lastWord === "empty" && previousWord !== "not");
    return {
      keys: [...(name.startsWith("global.") ? [] : subchartKeys), ...name.split(".")],
      requiredTruthiness: isCompared ? undefined : !isNegated,
    };
  });
}

function negateCondition({ keys, requiredTruthiness }: TemplateCondition): TemplateCondition {
  return { keys, requiredTruthiness: requiredTruthiness === undefined ? undefined : !requiredTruthiness };
}

function readConditionalSubcharts(files: TextsByFile, chart: string): readonly ConditionalTemplate[] {
  const [chartYaml] = readYaml(files, path.join(chart, "Chart.yaml"));
  return listAt(chartYaml?.value, "dependencies").map((dependency) => ({
    kind: undefined,
    nameWords: splitWords(stringAt(dependency, "alias") ?? stringAt(dependency, "name") ?? ""),
    conditions: (stringAt(dependency, "condition")?.split(",", maxDepth) ?? []).map((name) => ({
      keys: name.trim().split("."),
      requiredTruthiness: true,
    })),
  }));
}

function findEffectiveValue(layers: readonly LocatedValue[], keys: readonly string[]): LocatedValue | undefined {
  return layers.flatMap((layer) => listFieldsAt(layer, ...keys.slice(0, -1)).get(keys.at(-1) ?? "") ?? []).at(-1);
}

function splitWords(text: string): readonly string[] {
  return text.toLowerCase().match(/[a-z0-9]+/g) ?? [];
}

function readYaml(files: TextsByFile, file: string): readonly LocatedValue[] {
  return parseDocumentsIfValid(file, files.get(file) ?? "");
}
