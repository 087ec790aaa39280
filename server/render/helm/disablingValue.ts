/**
 * Finds the value that keeps a chart from rendering an object, by reading the conditions around the templates of its kind.
 * It only chooses the location of a finding, and answers nothing where two values are equally likely.
 */
import path from "node:path";
import { isList, isMap, listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import { type LocatedValue, listFieldsAt, locateValue, locateWholeFile, parseLocatedDocuments } from "../locatedValues.ts";
import { Refused } from "../model.ts";
import type { Release } from "./release.ts";

type Texts = ReadonlyMap<string, string>;

interface ValueLocation {
  readonly file: string;
  readonly range: Range;
}

/** A value that a block tests. `needs`: the truthiness under which the block renders; undefined for a comparison or a loop. */
interface Condition {
  readonly keys: readonly string[];
  readonly needs: boolean | undefined;
}

/** A part of the chart that may have rendered the object. */
interface Guard {
  /** Undefined for a subchart, which may render any kind. */
  readonly kind: string | undefined;
  /** Words that are likely to be in the object's name. */
  readonly words: readonly string[];
  readonly conditions: readonly Condition[];
}

export function createDisablingValueFinder(
  release: Pick<Release, "chart" | "values" | "flags">,
  files: Texts,
): (object: { readonly kind: string; readonly name: string }) => ValueLocation | undefined {
  const defaults = readYaml(files, path.join(release.chart, "values.yaml"));
  const overrides = release.values.flatMap((source) =>
    typeof source === "string" ? readYaml(files, source) : "part" in source ? source.part : [],
  );

  function locate({ keys, needs }: Condition): (ValueLocation & { readonly isOverride: boolean }) | undefined {
    const override = findValue(overrides, keys);
    const found = override ?? findValue(defaults, keys);
    const isFlag = release.flags.some((flag) => flag.includes(`${keys.join(".")}=`));
    const isOverride = isFlag || override !== undefined;
    if (found === undefined || (needs === undefined || isFlag ? !isOverride : isTruthy(found.value) === needs)) return undefined;
    const { file, key, value } = locateValue(found);
    return { file, range: key ?? value, isOverride };
  }

  const templates = [...files].flatMap(([file, text]) => readTemplateGuards(path.relative(release.chart, file), text));
  const guards = [...readSubchartGuards(files, release.chart), ...templates].slice(0, maxGuards);
  const disabled = guards.flatMap((guard) => {
    const causes = guard.conditions.flatMap((condition) => locate(condition) ?? []);
    const cause = causes.find(({ isOverride }) => isOverride) ?? causes[0];
    return cause === undefined ? [] : { ...guard, cause };
  });

  return ({ kind, name }) => {
    // A word that many templates have, such as the chart's name, gets a low weight.
    const sameKind = guards.filter((guard) => (guard.kind ?? kind) === kind);
    const weights = [...new Set(splitWords(name))].map((word) => ({
      word,
      weight: 1 / sameKind.filter(({ words }) => words.includes(word)).length,
    }));
    const ranked = disabled.flatMap((guard) => {
      const matches = weights.reduce((sum, { word, weight }) => (guard.words.includes(word) ? sum + weight : sum), 0);
      const isMatch = guard.kind === undefined ? matches > 0 : guard.kind === kind;
      return isMatch ? { ...guard.cause, score: 2 * matches + Number(guard.cause.isOverride) } : [];
    });
    const [best, ...rest] = ranked.sort((a, b) => b.score - a.score);
    const isTied = rest.some(({ score, file, range }) => score === best?.score && (file !== best.file || range.start !== best.range.start));
    return best === undefined || isTied ? undefined : { file: best.file, range: best.range };
  };
}

const [maxGuards, maxDepth] = [1_000, 10];

function readTemplateGuards(file: string, text: string): readonly Guard[] {
  const folders = file.split(path.sep);
  if (!folders.includes("templates")) return [];
  const subcharts = folders.filter((_, index) => folders[index - 1] === "charts");
  const open: (readonly Condition[])[] = [];
  const guards: Guard[] = [];
  for (const match of text.matchAll(/^kind: "?(\w{1,63})|\{\{-? {0,9}(if|with|range|define|block|else|end)\b([^{}]{0,500})/gm)) {
    const [, kind, keyword, expression = ""] = match;
    if (kind !== undefined) {
      const name = /name:(.{0,200})/.exec(text.slice(match.index, match.index + 500))?.[1] ?? "";
      guards.push({ kind, words: splitWords(`${file} ${name}`), conditions: open.slice(0, maxDepth).flat() });
      if (guards.length === maxGuards) break;
    } else if (keyword === "end") open.pop();
    else {
      const skipped = keyword === "else" ? (open.pop() ?? []).slice(-maxDepth).map(negate) : [];
      open.push([...skipped, ...readConditions(expression, subcharts, keyword === "range")]);
    }
  }
  return guards;
}

function readConditions(expression: string, prefix: readonly string[], isLoop: boolean): readonly Condition[] {
  return [...expression.matchAll(/\.Values\.([\w.]+)/g)].map(({ 1: name = "", index }) => {
    const [last = "", previous] = splitWords(expression.slice(0, index)).toReversed();
    const isCompared = isLoop || ["eq", "ne", "gt", "lt", "int"].includes(last);
    const isNegated = last === "not" || (last === "empty" && previous !== "not");
    return { keys: [...(name.startsWith("global.") ? [] : prefix), ...name.split(".")], needs: isCompared ? undefined : !isNegated };
  });
}

function negate({ keys, needs }: Condition): Condition {
  return { keys, needs: needs === undefined ? undefined : !needs };
}

function readSubchartGuards(files: Texts, chart: string): readonly Guard[] {
  const [description] = readYaml(files, path.join(chart, "Chart.yaml"));
  return listAt(description?.value, "dependencies").map((dependency) => ({
    kind: undefined,
    words: splitWords(stringAt(dependency, "alias") ?? stringAt(dependency, "name") ?? ""),
    conditions: (stringAt(dependency, "condition")?.split(",", maxDepth) ?? []).map((name) => ({
      keys: name.trim().split("."),
      needs: true,
    })),
  }));
}

function findValue(layers: readonly LocatedValue[], keys: readonly string[]): LocatedValue | undefined {
  return layers.flatMap((layer) => listFieldsAt(layer, ...keys.slice(0, -1)).get(keys.at(-1) ?? "") ?? []).at(-1);
}

/** A file that is being typed may not parse; it has no values then. */
function readYaml(files: Texts, file: string): readonly LocatedValue[] {
  const text = files.get(file) ?? "";
  try {
    return parseLocatedDocuments(text, locateWholeFile(file, text));
  } catch (error) {
    if (error instanceof Refused) return [];
    throw error;
  }
}

function isTruthy(value: Value): boolean {
  if (isMap(value)) return value.size > 0;
  return isList(value) ? value.length > 0 : Boolean(value);
}

function splitWords(text: string): readonly string[] {
  return text.toLowerCase().match(/[a-z0-9]+/g) ?? [];
}
