/**
 * Runs Helm a second time to find the fields that the real apply may render differently. Random values differ between
 * the two runs, and in the second run each template line that depends on an unknown input gets a marker comment.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { appendToPointer, splitJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { isList, isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import { valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { randomInputName, type UnknownTemplateInput } from "../../../../shared/ownership/model/renderFacts.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { getFields, type LocatedValue, listItems } from "../locatedValues.ts";
import type { RenderedObject } from "../model.ts";
import { findTemplate, isManifestTemplate } from "./chart.ts";
import { type ChartFile, getChartFileText, isInChartFile } from "./chartFiles.ts";
import type { HelmInputs, HelmRunner, TemplateEdits } from "./model.ts";
import { listTemplateActions } from "./templateSyntax.ts";
import {
  findUnknownInputs,
  findValuesWithTemplateCode,
  replaceInActions,
  replaceLookupsWithFail,
  type UnknownChartInput,
} from "./unknownInputs.ts";
import { unknownValuePlaceholder } from "./values.ts";
import { type HelmObject, matchObjectsAcrossRuns, parseHelmOutput, readRestOfFieldLine } from "./yaml.ts";

export type ObjectWithUnknownInputs = Pick<
  RenderedObject,
  "value" | "unknownInputs" | "unterminatedText" | "rereadScalars" | "overriddenValues" | "keptFields"
> &
  Pick<HelmObject, "template">;

const randomCallPattern = /(?<![\w.$])(?:rand[A-Z]\w+|gen[A-Z]\w+|uuidv4|htpasswd|bcrypt|encryptAES|shuffle)\b/;
const markerCommentPattern = /[#+_]own(value|children)(\d+)/g;
export const identityPointers: ReadonlySet<string> = new Set([
  "/kind",
  "/metadata",
  "/metadata/name",
  "/metadata/namespace",
]);

/** The result of running Helm with marker comments. */
export interface MarkerRunResult {
  /** The unknown inputs that the chart reaches. A marker comment holds an index into this list. */
  readonly taintedInputs: readonly UnknownChartInput[];
  /** Undefined if no second run was needed, or if it failed. */
  readonly output: string | undefined;
  readonly areMarkersUsable: boolean;
  readonly hasRandomValues: boolean;
}

/**
 * Runs Helm on templates with marker comments, in parallel with the first run. `objects` is the result of the first
 * run, and is awaited only if it is needed to decide whether to run Helm again. `mayBeRandom` is false
 * if another run has already shown that no field is random.
 */
export async function runHelmWithMarkers(
  inputs: HelmInputs,
  candidateInputs: readonly UnknownChartInput[],
  run: HelmRunner,
  objects: Promise<readonly HelmObject[]>,
  mayBeRandom: boolean,
): Promise<MarkerRunResult> {
  const taintedInputs = await dropUnreachedLookup(inputs, candidateInputs, run);
  const hasRandomValues = mayBeRandom && usesRandomValues(inputs);
  const createMarkers = (isRendered: (template: string) => boolean): TemplateEdits => [
    ...taintedInputs.flatMap(({ bodies, variation }, index) => {
      const renderedBodies = bodies.filter(({ name, isTopLevel }) => !isTopLevel || isRendered(name));
      const markers = renderedBodies.flatMap(({ name, taintedLines }) =>
        [...taintedLines].map(([{ commentOffset }, extent]) => ({
          name,
          start: commentOffset,
          end: commentOffset,
          text: ` #own${extent}${index};`,
        })),
      );
      return variation ? [...markers, ...replaceInActions(renderedBodies, variation.pattern, variation.text)] : markers;
    }),
    ...markChartVersion(inputs, taintedInputs),
  ];
  const runWith = async (edits: TemplateEdits): Promise<string | undefined> => {
    const result = await run({ edits });
    return "output" in result ? result.output : undefined;
  };

  const earlyEdits =
    hasRandomValues || createMarkers(() => false).length > 0 ? createMarkers(isManifestTemplate) : undefined;
  const earlyOutput = earlyEdits && (await runWith(earlyEdits));
  if (earlyOutput !== undefined) return { taintedInputs, hasRandomValues, output: earlyOutput, areMarkersUsable: true };

  const renderedTemplates = new Set((await objects).map(({ template }) => findTemplate(inputs.chart, template)?.name));
  const edits = createMarkers((template) => renderedTemplates.has(template));
  const markedOutput = edits.length > 0 && edits.length !== earlyEdits?.length ? await runWith(edits) : undefined;
  const output = markedOutput ?? (hasRandomValues ? await runWith([]) : undefined);
  return {
    taintedInputs,
    hasRandomValues,
    output,
    areMarkersUsable: edits.length === 0 || markedOutput !== undefined,
  };
}

/**
 * If a `lookup` would make whole objects unknown, spends one run of Helm to check whether the chart reaches it at all.
 */
async function dropUnreachedLookup(
  inputs: HelmInputs,
  taintedInputs: readonly UnknownChartInput[],
  run: HelmRunner,
): Promise<readonly UnknownChartInput[]> {
  const lookup = taintedInputs.find(({ kind }) => kind === "lookup");
  const affectsObjects = lookup?.bodies.some(
    (body) =>
      body.isTopLevel &&
      isManifestTemplate(body.name) &&
      (body.conditionalObjectLines.size > 0 || body.topLevelTaintExtent === "value"),
  );
  const trapEdits = affectsObjects ? replaceLookupsWithFail(inputs) : undefined;
  const isUnreached = trapEdits !== undefined && "output" in (await run({ edits: trapEdits }));
  return isUnreached ? taintedInputs.filter((input) => input !== lookup) : taintedInputs;
}

/** Compares the objects with the probe's output, and returns each with its fields that depend on unknown inputs. */
export function markUnknownFields(
  objects: readonly HelmObject[],
  probe: MarkerRunResult,
  inputs: HelmInputs,
): readonly ObjectWithUnknownInputs[] {
  const { taintedInputs, output, areMarkersUsable, hasRandomValues } = probe;
  const { helm } = inputs.release;
  const topLevelBodiesPerInput = taintedInputs.map(
    ({ bodies }) => new Map(bodies.filter((body) => body.isTopLevel).map((body) => [body.name, body])),
  );
  const counterparts =
    output === undefined ? objects : matchObjectsAcrossRuns(objects, parseHelmOutput(output, objects).objects);
  const hasUnknownValueKeys = inputs.layers.some(
    (layer) => layer.unknown !== undefined && layer.unknown.paths === undefined,
  );

  const generatingLookupIndex = taintedInputs.findIndex(decidesOnRandomValues);

  return objects.map((object, index) => {
    const counterpart = counterparts[index];
    const template = findTemplate(inputs.chart, object.template);
    const bodiesPerInput = topLevelBodiesPerInput.map((bodies) => bodies.get(template?.name ?? ""));
    const dependentFieldsPerInput = taintedInputs.map(({ name, kind }, inputIndex): InputDependentFields => {
      const body = bodiesPerInput[inputIndex];
      const isUntraced = body?.hasTaintedOutput === true && (!areMarkersUsable || counterpart === undefined);
      const mayBeDisabled = kind === "values" && hasUnknownValueKeys && template?.scope.canBeDisabledByValues === true;
      const isWholeObject = isUntraced || mayBeDisabled || body?.topLevelTaintExtent === "value";
      return {
        name,
        fields: isWholeObject ? [""] : [],
        incomplete: body?.topLevelTaintExtent === "children" ? [""] : [],
      };
    });
    const randomValueFields: InputDependentFields = { name: randomInputName, fields: [], incomplete: [], isNew: true };
    const randomFields = hasRandomValues
      ? (dependentFieldsPerInput[generatingLookupIndex] ?? randomValueFields)
      : undefined;
    const value =
      counterpart === undefined || counterpart === object
        ? object.locatedValue.value
        : compareWithMarkerRun(object.locatedValue.value, counterpart, dependentFieldsPerInput, randomFields);
    const unknownInputs = [...dependentFieldsPerInput, randomValueFields]
      .map((input, inputIndex) =>
        taintedInputs[inputIndex]?.variation && areMarkersUsable && counterpart !== undefined
          ? keepDifferingFields(input, object, counterpart)
          : input,
      )
      .map((input, inputIndex): UnknownTemplateInput => {
        const { kind, nextStep } = taintedInputs[inputIndex] ?? {};
        return {
          ...input,
          ...((kind === "values" || kind === "inspection") && nextStep !== undefined && { nextStep }),
          ...(helm?.kind === "mismatch" && input.name === helm.input.name && helm.input),
          ...(input.fields.some((field) => field === "" || identityPointers.has(field)) && {
            fields: [""],
            incomplete: [],
          }),
          ...(input.fields.includes("/kind") && kind === "lookup" && { decidesExistence: true }),
          ...((kind === "lookup" || kind === "time" || kind === "inspection") && { isVolatile: true }),
        };
      })
      .filter(({ fields, incomplete }) => fields.length + incomplete.length > 0);
    return { value, template: object.template, ...(unknownInputs.length > 0 && { unknownInputs }) };
  });
}

/**
 * Whether an unanswered `lookup` decides if the chart generates a random value. A chart can hand that value to any
 * template, so none of its random values is then certain.
 */
function decidesOnRandomValues({ kind, bodies }: UnknownChartInput): boolean {
  return (
    kind === "lookup" && bodies.some(({ actions }) => [...actions].some(({ code }) => randomCallPattern.test(code)))
  );
}

function keepDifferingFields(input: UnknownTemplateInput, first: HelmObject, second: HelmObject): UnknownTemplateInput {
  function differs(pointer: string): boolean {
    const [firstValue = null, secondValue = null] = [first, second].map(({ locatedValue }) =>
      valueAtKeyPath(locatedValue.value, splitJsonPointer(pointer)),
    );
    return !equalValues(firstValue, secondValue);
  }
  return { ...input, fields: input.fields.filter(differs), incomplete: input.incomplete.filter(differs) };
}

/**
 * Appends a marker to the chart's version as SemVer build metadata, so that the fields that print the version are found
 * like those with a marker comment.
 */
function markChartVersion({ chart }: HelmInputs, taintedInputs: readonly UnknownChartInput[]): TemplateEdits {
  const index = taintedInputs.findIndex(({ kind }) => kind === "chartVersion");
  const file = index < 0 ? undefined : chart.files.get("Chart.yaml");
  const match = file && /^(version: *["']?[\w.-]+)(?:\+[\w.-]*)?/m.exec(getChartFileText(file));
  if (!match) return [];
  const end = match.index + match[0].length;
  return [{ name: "Chart.yaml", start: match.index, end, text: `${match[1]}+ownvalue${index}` }];
}

interface InputDependentFields extends UnknownTemplateInput {
  readonly fields: string[];
  readonly incomplete: string[];
}

/**
 * Compares an object from the two runs and returns it with a placeholder for each random value. Adds fields with a
 * marker comment to `dependentFieldsPerInput`, and other random fields to `randomValueFields`.
 */
function compareWithMarkerRun(
  object: Value,
  markerRunObject: HelmObject,
  dependentFieldsPerInput: readonly InputDependentFields[],
  randomValueFields: InputDependentFields | undefined,
): Value {
  function recordMarkers(text: string, pointer: string): boolean {
    const matches = [...text.matchAll(markerCommentPattern)];
    for (const [, extent, inputIndex] of matches)
      dependentFieldsPerInput[Number(inputIndex)]?.[extent === "value" ? "fields" : "incomplete"].push(pointer);
    return matches.length > 0;
  }

  function compareValue(value: Value, secondRunValue: LocatedValue | undefined, pointer: string): Value {
    if (secondRunValue === undefined) return value;
    const hasMarker =
      pointer !== "" && recordMarkers(readRestOfFieldLine(markerRunObject.text, secondRunValue), pointer);
    if (isMap(value) && isMap(secondRunValue.value)) {
      const fields = getFields(secondRunValue);
      return new Map(
        [...value].map(([key, child]) => [key, compareValue(child, fields.get(key), appendToPointer(pointer, key))]),
      );
    }
    if (isList(value) && isList(secondRunValue.value)) {
      const items = listItems(secondRunValue);
      return value.map((item, index) => compareValue(item, items[index], `${pointer}/${index}`));
    }
    if (equalValues(value, secondRunValue.value) || recordMarkers(String(secondRunValue.value), pointer)) return value;
    if (randomValueFields !== undefined) {
      if (!hasMarker) randomValueFields.fields.push(pointer);
      return unknownValuePlaceholder;
    }
    // No random value is involved, so the value differs only because a marker comment became part of a checksum or of
    // encoded text.
    dependentFieldsPerInput[0]?.fields.push(pointer);
    return value;
  }
  return compareValue(object, markerRunObject.locatedValue, "");
}

/**
 * Whether two runs of Helm on the same files give the same output, which requires that the chart uses neither random
 * values nor the time. Values, flags and non-template files are searched for random calls too, since `tpl` can evaluate
 * them.
 */
export const isRepeatable: (inputs: HelmInputs) => boolean = memoize((inputs) => {
  const { chart, layers, release } = inputs;
  const mayBeRandom =
    [...chart.files.values()].some(mayFileBeRandom) ||
    [...layers.map(({ content }) => content), ...release.flags].some(mayTextBeRandom);
  return !mayBeRandom && findUnknownInputs(inputs).every(({ kind }) => kind !== "time");
});

const mayTextBeRandom = (text: string | Buffer): boolean =>
  text.includes("{{") && randomCallPattern.test(text.toString());
const mayFileBeRandom: (file: ChartFile) => boolean = memoize(({ content }) => mayTextBeRandom(content));

export function usesRandomValues(inputs: HelmInputs): boolean {
  const hasRandomCall = (text: string): boolean => randomCallPattern.test(text);
  const isUsedInTemplates = [...inputs.templates.values()].some(
    (file) =>
      isInChartFile(file, randomCallPattern) && listTemplateActions(file).some(({ code }) => hasRandomCall(code)),
  );
  return isUsedInTemplates || findValuesWithTemplateCode(inputs, hasRandomCall).length > 0;
}
