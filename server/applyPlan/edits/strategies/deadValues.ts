/**
 * Removes the chart value that fed a field, once an edit has stopped the chart from printing that field.
 * Invariant: a value goes only if the release renders the same objects with another value and without it. A file that
 * other releases may read loses it only if no template names it any more.
 */
import { basename } from "node:path";
import { isCollection, type Value } from "../../../../shared/fieldpath/value.ts";
import { findKeyPathAtOffset, removeValueFromYamlText } from "../../../../shared/manifest/keyPaths.ts";
import { parseYamlDocumentAt, setValueInYamlText, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { GivenValue } from "../../../desiredState/render/public.ts";
import { isWithin } from "../../../io/files/public.ts";
import { type CandidateTexts, editFile, type RenderedField } from "../candidate.ts";
import type { YamlLocation } from "./valuesLocation.ts";

/** Limits the values files that are cleaned up, since each one takes two runs of Helm. */
const maxValuesFiles = 4;

/**
 * Extends `texts`, the edit that leaves the field out, so that it also removes the chart values that are now unused.
 * `rendersTheSame` tests whether the release renders the same objects with other texts as with `texts`. `names` has
 * each removed value with its file.
 */
export async function removeDeadValues(
  field: RenderedField,
  texts: CandidateTexts,
  rendersTheSame: (texts: CandidateTexts) => Promise<boolean>,
): Promise<{ readonly texts: CandidateTexts; readonly names: readonly string[] }> {
  const { unit } = field;
  let result = texts;
  const names: string[] = [];
  for (const { file, offset, keys } of listValueLocations(field, texts).slice(0, maxValuesFiles)) {
    const readValue = (text: string | undefined): Value | undefined =>
      valueAtKeyPath(parseYamlDocumentAt(text ?? "", offset)?.value, keys);
    const value = readValue(unit.rendering.files.get(file));
    // If the edit itself changed this value, it is the switch that turns the field off, and must stay.
    if (value === undefined || isCollection(value) || (result.has(file) && readValue(result.get(file)) !== value))
      continue;
    const withOtherValue = editFile(unit, result, file, (text) =>
      setValueInYamlText(text, offset, keys, alterScalar(value)),
    );
    const withoutValue = editFile(unit, result, file, (text) => removeValueFromYamlText(text, offset, keys));
    if (
      withOtherValue &&
      withoutValue &&
      (await rendersTheSame(withOtherValue)) &&
      (await rendersTheSame(withoutValue))
    ) {
      result = withoutValue;
      names.push(`${field.source?.chartValue?.path.join(".")} from ${basename(file)}`);
    }
  }
  return { texts: result, names };
}

/** Lists where the user's files set the field's value, the highest precedence first. */
function listValueLocations({ unit, source }: RenderedField, texts: CandidateTexts): readonly YamlLocation[] {
  const { release, rendering } = unit;
  const keys = source?.chartValue?.path;
  const probe = keys && rendering.probeValues?.();
  if (release === undefined || keys === undefined || probe === undefined) return [];
  const isInChart = (file: string): boolean => release.remote === undefined && isWithin(file, release.chart);
  const templates = [...rendering.files].filter(([file]) => isInChart(file) && /[\\/]templates[\\/]/.test(file));
  const isStillNamed =
    !templates.some(([file]) => texts.has(file)) ||
    templates.some(([file, text]) => namesValue(texts.get(file) ?? text, keys));
  const givenValues = probe.given.filter((given) => given.keys.join("\n") === keys.join("\n")).toReversed();
  const chartDefault = probe.defaults.get(keys.join("\n"));
  const removableValues = isStillNamed
    ? givenValues.filter(({ file }) => unit.listOtherUnitNamesUsing(file).length === 0)
    : [...givenValues, ...(chartDefault !== undefined && isInChart(chartDefault.file) ? [chartDefault] : [])];
  return removableValues.flatMap((value) => locateGivenValue(rendering.files, value) ?? []);
}

/** Whether a template may read the value: as a field, by `index`, or as part of its parent map. */
function namesValue(template: string, keys: readonly string[]): boolean {
  const name = keys.at(-1);
  const parentName = keys.at(-2);
  const parentUses = parentName === undefined ? [] : [" ", ")", "}"].map((end) => `.${parentName}${end}`);
  return [`.${name}`, `"${name}"`, ...parentUses].some((use) => template.includes(use));
}

/**
 * Finds the YAML document and key path at which a chart value is written. Undefined if the value is not a key in the
 * file's own YAML, for example because it is embedded in a string.
 */
function locateGivenValue(files: CandidateTexts, { file, range, keys }: GivenValue): YamlLocation | undefined {
  const yamlDocument = parseYamlDocumentAt(files.get(file) ?? "", range.start);
  if (yamlDocument?.root === undefined) return undefined;
  const keysInFile = [...findKeyPathAtOffset(yamlDocument.root, range.start - yamlDocument.start), ...keys.slice(-1)];
  return valueAtKeyPath(yamlDocument.value, keysInFile) === undefined
    ? undefined
    : { file, offset: yamlDocument.start, keys: keysInFile };
}

function alterScalar(value: Value): Value {
  if (typeof value === "boolean") return !value;
  return typeof value === "number" ? value + 1 : `${String(value ?? "")}0`;
}
