/**
 * Lists the chart values that may switch a field off, by reading the conditions around the template lines with its key.
 * They are guesses, which the caller confirms by rendering.
 */
import { isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import type { ChartSwitch, FieldSource } from "../model.ts";
import { findChartScopesOfFile } from "./chart.ts";
import { type ChartFile, getChartFileText } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";
import { listOpenBlocks, listTemplateActions, parseTemplate, type TemplateAction } from "./templateSyntax.ts";
import { findEffectiveChartValue, toReleaseKeyPath } from "./values.ts";

type ChartInputs = Pick<HelmInputs, "chart" | "templates" | "layers">;
type Keys = readonly string[];

const maxLines = 50;
const maxConditions = 6;
const maxReferences = 200;
const maxValueKeys = 20_000;
const maxValueDepth = 8;

/**
 * Lists the switches for the template lines that print `key`, those of the innermost conditions first. If
 * `source` leads to one of these lines, the others are left out.
 */
export function listFieldSwitches(inputs: ChartInputs, key: string, source?: FieldSource): readonly ChartSwitch[] {
  const { chart, templates, layers } = inputs;
  const knownKeyPaths = listKnownKeyPaths(inputs);
  const tracedLine = source?.packedLine ?? source?.writtenBy ?? source;
  const linesWithKey = [...templates].flatMap(([name, file]) =>
    listKeyOffsets(file, key).map((offset) => ({ name, file, offset })),
  );
  const tracedLines = linesWithKey.filter(
    ({ file, offset }) => file.file === tracedLine?.file && offset === tracedLine.key?.start,
  );
  const guardedLines = (tracedLines.length > 0 ? tracedLines : linesWithKey.slice(0, maxLines)).map(
    ({ name, file, offset }) => ({ name, conditions: listConditionsAt(file, offset) }),
  );
  const references = guardedLines.flatMap(({ name, conditions }) =>
    conditions.flatMap((condition, depth) =>
      [condition, ...listIncludedActions(inputs, condition)].flatMap(({ code }) =>
        listReferences(code).map((keys) => ({ name, depth, keys })),
      ),
    ),
  );
  const keyPaths = references
    .sort((a, b) => a.depth - b.depth)
    .slice(0, maxReferences)
    .flatMap(({ name, keys }): readonly Keys[] => {
      if (keys.includes("Values"))
        return findChartScopesOfFile(chart, name).map((scope) =>
          toReleaseKeyPath(scope, keys.slice(keys.indexOf("Values") + 1)),
        );
      // Inside a `with` block or through a variable, a template names only the end of a key path, such as `.enabled`.
      // Return every known key path that ends with these keys.
      return knownKeyPaths.filter((knownKeys) =>
        keys.every((part, index) => part === knownKeys.at(index - keys.length)),
      );
    });
  return [...new Map(keyPaths.map((keys) => [JSON.stringify(keys), keys])).values()].flatMap((keys) => {
    const value = findEffectiveChartValue(layers, keys)?.locatedValue.value;
    // A null for any other map would switch much more off than the field.
    const isOwnMap = isMap(value) && value.size > 0 && key.toLowerCase().includes(String(keys.at(-1)).toLowerCase());
    return keys.length === 0 || (isMap(value) && !isOwnMap) ? [] : [{ keys, value: invertCondition(value) }];
  });
}

function invertCondition(value: Value | undefined): boolean | null {
  if (typeof value === "boolean") return !value;
  return value === undefined || value === null || value === "" ? true : null;
}

function listKeyOffsets(file: ChartFile, key: string): readonly number[] {
  return parseTemplate(file).flatMap(({ start, textWithActionsBlanked }) => {
    const column = textWithActionsBlanked.indexOf(`${key}:`);
    return column >= 0 && /^[\s-]*$/.test(textWithActionsBlanked.slice(0, column)) ? start + column : [];
  });
}

/**
 * The conditions of the blocks around an offset, innermost first. Those around the whole object are left out,
 * except for the object's `kind`, which goes only with the object.
 */
function listConditionsAt(file: ChartFile, offset: number): readonly TemplateAction[] {
  const kindStart = getChartFileText(file).lastIndexOf("\nkind:", offset);
  const objectStart = kindStart + 1 === offset ? -1 : kindStart;
  return listOpenBlocks(listTemplateActions(file).filter(({ start }) => start < offset))
    .filter(([opening]) => opening !== undefined && opening.start > objectStart)
    .slice(-maxConditions)
    .flatMap((block) => block.slice(0, maxConditions))
    .reverse();
}

/** If a condition calls `include`, returns the first few actions of the included named template. */
function listIncludedActions({ templates }: ChartInputs, { text }: TemplateAction): readonly TemplateAction[] {
  const name = /\binclude ("[^"]{1,200}")/.exec(text)?.[1];
  if (name === undefined) return [];
  for (const file of templates.values()) {
    const actions = listTemplateActions(file);
    const index = actions.findIndex((action) => action.text.includes(`define ${name}`));
    if (index >= 0) return actions.slice(index + 1, index + 1 + maxConditions);
  }
  return [];
}

/** The field chains of template code: `$ctx.autoscaling.enabled` gives autoscaling and enabled. */
function listReferences(code: string): readonly Keys[] {
  return [...code.matchAll(/\.[\w.]{1,300}/g)]
    .map(([chain]) => chain.split(".").filter((part) => part !== ""))
    .filter(({ length }) => length > 0);
}

function listKnownKeyPaths({ layers }: ChartInputs): readonly Keys[] {
  const keyPaths: Keys[] = [];
  const visit = (value: Value, keys: Keys): void => {
    if (keyPaths.length >= maxValueKeys) return;
    keyPaths.push(keys);
    if (isMap(value) && keys.length < maxValueDepth) for (const [key, child] of value) visit(child, [...keys, key]);
  };
  for (const layer of layers) for (const { value } of layer.documents()) visit(value, layer.scope?.valuesPath ?? []);
  return keyPaths;
}
