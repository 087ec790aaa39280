/**
 * Runs Helm a second time to find the fields that the real apply may render differently. Random values differ between the two runs, and in
 * the second run each template line that depends on an unknown input gets a marker comment.
 */
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { UnknownInput } from "../../../shared/ownership/renderFacts.ts";
import { getFields, type LocatedValue, listItems } from "../locatedValues.ts";
import { appendToPointer, type RenderedObject } from "../model.ts";
import { findTemplate, isManifestTemplate } from "./chart.ts";
import { getText } from "./chartFiles.ts";
import type { HelmInputs, HelmRun, TemplateEdits } from "./model.ts";
import { listActions } from "./templateSyntax.ts";
import { findBodiesWithLookupChecks, findTemplatedValues, type TaintedInput, trapLookups } from "./unknownInputs.ts";
import { unknownValuePlaceholder } from "./values.ts";
import { type HelmObject, matchObjects, parseOutput, readLineEnd } from "./yaml.ts";

export type ProbedObject = Pick<RenderedObject, "value" | "unknownInputs">;

const randomCallPattern = /(?<![\w.$])(?:rand[A-Z]\w+|gen[A-Z]\w+|uuidv4|htpasswd|bcrypt|encryptAES|shuffle)\b/;
const markerCommentPattern = /[#+_]own(value|children)(\d+)/g;
const identityPointers: ReadonlySet<string> = new Set(["/kind", "/metadata", "/metadata/name", "/metadata/namespace"]);

/** The result of running Helm with marker comments. */
export interface Probe {
  /** The unknown inputs that the chart reaches. A marker comment holds an index into this list. */
  readonly taintedInputs: readonly TaintedInput[];
  /** Undefined if no second run was needed, or if it failed. */
  readonly output: string | undefined;
  readonly areMarkersUsable: boolean;
  readonly isRandom: boolean;
}

/** Runs beside the first run of Helm, and waits for its `objects` only if they decide whether another run is needed. */
export async function runProbe(
  inputs: HelmInputs,
  candidateInputs: readonly TaintedInput[],
  run: HelmRun,
  objects: Promise<readonly HelmObject[]>,
): Promise<Probe> {
  const taintedInputs = await dropUnreachedLookup(inputs, candidateInputs, run);
  const isRandom = usesRandomValues(inputs);
  const createMarkers = (isRendered: (template: string) => boolean): TemplateEdits => [
    ...taintedInputs.flatMap(({ bodies }, index) =>
      bodies
        .filter(({ name, isTopLevel }) => !isTopLevel || isRendered(name))
        .flatMap(({ name, taintedLines }) =>
          [...taintedLines].map(([{ commentAt }, extent]) => ({ name, start: commentAt, end: commentAt, text: ` #own${extent}${index};` })),
        ),
    ),
    ...markChartVersion(inputs, taintedInputs),
  ];
  const runWith = async (edits: TemplateEdits): Promise<string | undefined> => {
    const result = await run({ edits });
    return "output" in result ? result.output : undefined;
  };

  const earlyEdits = isRandom || createMarkers(() => false).length > 0 ? createMarkers(isManifestTemplate) : undefined;
  const earlyOutput = earlyEdits && (await runWith(earlyEdits));
  if (earlyOutput !== undefined) return { taintedInputs, isRandom, output: earlyOutput, areMarkersUsable: true };

  const renderedTemplates = new Set((await objects).map(({ template }) => findTemplate(inputs.chart, template)?.name));
  const edits = createMarkers((template) => renderedTemplates.has(template));
  const markedOutput = edits.length > 0 && edits.length !== earlyEdits?.length ? await runWith(edits) : undefined;
  const output = markedOutput ?? (isRandom ? await runWith([]) : undefined);
  return { taintedInputs, isRandom, output, areMarkersUsable: edits.length === 0 || markedOutput !== undefined };
}

/** If a `lookup` would make whole objects unknown, spends one run of Helm to check whether the chart reaches it at all. */
async function dropUnreachedLookup(
  inputs: HelmInputs,
  taintedInputs: readonly TaintedInput[],
  run: HelmRun,
): Promise<readonly TaintedInput[]> {
  const lookup = taintedInputs.find(({ kind }) => kind === "lookup");
  const affectsObjects = lookup?.bodies.some(
    (body) => body.isTopLevel && isManifestTemplate(body.name) && (body.objectLines.size > 0 || body.outerExtent === "value"),
  );
  const trapEdits = affectsObjects ? trapLookups(inputs) : undefined;
  const isUnreached = trapEdits !== undefined && "output" in (await run({ edits: trapEdits }));
  return isUnreached ? taintedInputs.filter((input) => input !== lookup) : taintedInputs;
}

/** Compares the objects with the probe's output, and returns each with its fields that depend on unknown inputs. */
export function markUnknownFields(objects: readonly HelmObject[], probe: Probe, inputs: HelmInputs): readonly ProbedObject[] {
  const { taintedInputs, output, areMarkersUsable, isRandom } = probe;
  const templates = objects.map(({ template }) => findTemplate(inputs.chart, template));
  const topLevelBodiesPerInput = taintedInputs.map(
    ({ bodies }) => new Map(bodies.filter((body) => body.isTopLevel).map((body) => [body.name, body])),
  );
  const counterparts = output === undefined ? objects : matchObjects(objects, parseOutput(output, objects).objects);
  const hasOpaqueValues = inputs.layers.some((layer) => layer.unknown !== undefined && layer.unknown.paths === undefined);

  const bodiesWithLookupChecks = findBodiesWithLookupChecks(taintedInputs);

  return objects.map((object, index) => {
    const [counterpart, template] = [counterparts[index], templates[index]];
    const dependentsPerInput = taintedInputs.map(({ name, kind }, inputIndex): DependentFields => {
      const body = topLevelBodiesPerInput[inputIndex]?.get(template?.name ?? "");
      const isUntraced = body?.hasTaintedOutput === true && (!areMarkersUsable || counterpart === undefined);
      const mayBeDisabled = kind === "values" && hasOpaqueValues && template?.scope.isOptional === true;
      const isWholeObject = isUntraced || mayBeDisabled || body?.outerExtent === "value";
      return { name, fields: isWholeObject ? [""] : [], incomplete: body?.outerExtent === "children" ? [""] : [] };
    });
    const randomDependents: DependentFields = { name: "a random value", fields: [], incomplete: [] };
    const value =
      counterpart === undefined || counterpart === object
        ? object.locatedValue.value
        : compareRuns(object.locatedValue.value, counterpart, dependentsPerInput, isRandom ? randomDependents : undefined);
    const unknownInputs = [...dependentsPerInput, randomDependents]
      .map((input, inputIndex): UnknownInput => {
        const body = topLevelBodiesPerInput[inputIndex]?.get(template?.name ?? "");
        const kind = taintedInputs[inputIndex]?.kind;
        const demandedKeys = body && bodiesWithLookupChecks.has(body) ? listSecretKeys(value, input.fields) : [];
        return {
          ...input,
          ...(input.fields.some((field) => field === "" || identityPointers.has(field)) && { fields: [""], incomplete: [] }),
          ...(input.fields.includes("/kind") && kind === "lookup" && { decidesExistence: true }),
          ...((kind === "lookup" || kind === "time") && { isVolatile: true }),
          ...(demandedKeys.length > 0 && { demandedKeys }),
        };
      })
      .filter(({ fields, incomplete }) => fields.length + incomplete.length > 0);
    return { value, ...(unknownInputs.length > 0 && { unknownInputs }) };
  });
}

function listSecretKeys(object: Value, fields: readonly string[]): NonNullable<UnknownInput["demandedKeys"]> {
  if (stringAt(object, "kind") !== "Secret") return [];
  return ["data", "stringData"].flatMap((section) =>
    [...([valueAt(object, section)].find(isMap) ?? [])].flatMap(([key, value]) =>
      fields.includes(appendToPointer(`/${section}`, key))
        ? { key, isGenerated: value === unknownValuePlaceholder || value === btoa(unknownValuePlaceholder) }
        : [],
    ),
  );
}

/**
 * Appends a marker to the chart's version as SemVer build metadata, so that the fields that print the version are found like those with a
 * marker comment.
 */
function markChartVersion({ chart }: HelmInputs, taintedInputs: readonly TaintedInput[]): TemplateEdits {
  const index = taintedInputs.findIndex(({ kind }) => kind === "chartVersion");
  const file = index < 0 ? undefined : chart.files.get("Chart.yaml");
  const match = file && /^(version: *["']?[\w.-]+)(?:\+[\w.-]*)?/m.exec(getText(file));
  return match
    ? [{ name: "Chart.yaml", start: match.index, end: match.index + match[0].length, text: `${match[1]}+ownvalue${index}` }]
    : [];
}

interface DependentFields extends UnknownInput {
  readonly fields: string[];
  readonly incomplete: string[];
}

/**
 * Compares an object from the two runs and returns it with a placeholder for each random value. Adds fields with a marker comment to
 * `dependentsPerInput`, and other random fields to `randomDependents`.
 */
function compareRuns(
  object: Value,
  counterpart: HelmObject,
  dependentsPerInput: readonly DependentFields[],
  randomDependents: DependentFields | undefined,
): Value {
  function recordMarkers(text: string, pointer: string): boolean {
    const matches = [...text.matchAll(markerCommentPattern)];
    for (const [, extent, inputIndex] of matches)
      dependentsPerInput[Number(inputIndex)]?.[extent === "value" ? "fields" : "incomplete"].push(pointer);
    return matches.length > 0;
  }

  function compareValue(value: Value, secondRunValue: LocatedValue | undefined, pointer: string): Value {
    if (secondRunValue === undefined) return value;
    const hasMarker = pointer !== "" && recordMarkers(readLineEnd(counterpart.text, secondRunValue), pointer);
    if (isMap(value) && isMap(secondRunValue.value)) {
      const fields = getFields(secondRunValue);
      return new Map([...value].map(([key, child]) => [key, compareValue(child, fields.get(key), appendToPointer(pointer, key))]));
    }
    if (isList(value) && isList(secondRunValue.value)) {
      const items = listItems(secondRunValue);
      return value.map((item, index) => compareValue(item, items[index], `${pointer}/${index}`));
    }
    if (equalValues(value, secondRunValue.value) || recordMarkers(String(secondRunValue.value), pointer)) return value;
    if (randomDependents !== undefined) {
      if (!hasMarker) randomDependents.fields.push(pointer);
      return unknownValuePlaceholder;
    }
    // The value differs because a marker comment went into a checksum or an encoding.
    dependentsPerInput[0]?.fields.push(pointer);
    return value;
  }
  return compareValue(object, counterpart.locatedValue, "");
}

function usesRandomValues(inputs: HelmInputs): boolean {
  const hasRandomCall = (text: string): boolean => randomCallPattern.test(text);
  const isUsedInTemplates = [...inputs.templates.values()].some(
    (file) => hasRandomCall(getText(file)) && listActions(file).some(({ code }) => hasRandomCall(code)),
  );
  return isUsedInTemplates || findTemplatedValues(inputs, hasRandomCall).length > 0;
}
