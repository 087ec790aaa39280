/**
 * Finds the fields that the real apply may render differently, with a second run of Helm. Random values differ between the two runs, and
 * the template lines that depend on an unknown input carry a comment in the second.
 */
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { UnknownInput } from "../../../shared/ownership/renderFacts.ts";
import { getFields, type LocatedValue, listItems } from "../locatedValues.ts";
import { appendToPointer, type RenderedObject } from "../model.ts";
import { findTemplate } from "./chart.ts";
import { getText } from "./chartFiles.ts";
import type { HelmInputs, HelmRun, TemplateEdits } from "./model.ts";
import { listActions } from "./templateSyntax.ts";
import { findDemandingBodies, findTemplatedValues, type TaintedInput } from "./unknownInputs.ts";
import { unknownValue } from "./values.ts";
import { type HelmObject, matchObjects, parseOutput, readLineEnd } from "./yaml.ts";

export type ProbedObject = Pick<RenderedObject, "value" | "unknownInputs">;

const randomCall = /(?<![\w.$])(?:rand[A-Z]\w+|gen[A-Z]\w+|uuidv4|htpasswd|bcrypt|encryptAES|shuffle)\b/;
const markerComment = /[#+_]own(value|children)(\d+)/g;
const identityPointers: ReadonlySet<string> = new Set(["/kind", "/metadata", "/metadata/name", "/metadata/namespace"]);

export async function probeObjects(
  objects: readonly HelmObject[],
  unknown: readonly TaintedInput[],
  inputs: HelmInputs,
  run: HelmRun,
): Promise<readonly ProbedObject[]> {
  const templates = objects.map(({ template }) => findTemplate(inputs.chart, template));
  const topLevels = unknown.map(({ bodies }) => new Map(bodies.filter((body) => body.isTopLevel).map((body) => [body.name, body])));
  const edits = unknown.flatMap(({ bodies }, index) =>
    bodies.flatMap(({ name, lines, isTopLevel }) =>
      isTopLevel && !templates.some((one) => one?.name === name)
        ? []
        : [...lines].map(([{ commentAt }, extent]) => ({ name, start: commentAt, end: commentAt, text: ` #own${extent}${index};` })),
    ),
  );
  edits.push(...markChartVersion(inputs, unknown));
  const isRandom = usesRandomValues(inputs);
  const instrumented = edits.length > 0 ? await run({ edits }) : undefined;
  const hasComments = instrumented === undefined || "output" in instrumented;
  const second = isRandom && (instrumented === undefined || !hasComments) ? await run({}) : instrumented;
  const counterparts =
    second !== undefined && "output" in second ? matchObjects(objects, parseOutput(second.output, objects).objects) : objects;
  const hasOpaqueValues = inputs.layers.some((layer) => layer.unknown !== undefined && layer.unknown.paths === undefined);

  const demanding = findDemandingBodies(unknown);

  return objects.map((object, index) => {
    const [counterpart, template] = [counterparts[index], templates[index]];
    const found = unknown.map(({ name, kind }, input): Dependents => {
      const body = topLevels[input]?.get(template?.name ?? "");
      const isUntraced = body?.prints === true && (!hasComments || counterpart === undefined);
      const mayBeDisabled = kind === "values" && hasOpaqueValues && template?.scope.isOptional === true;
      const isWholeObject = isUntraced || mayBeDisabled || body?.outside === "value";
      return { name, fields: isWholeObject ? [""] : [], incomplete: body?.outside === "children" ? [""] : [] };
    });
    const random: Dependents = { name: "a random value", fields: [], incomplete: [] };
    const value =
      counterpart === undefined || counterpart === object
        ? object.part.value
        : compareRuns(object.part.value, counterpart, found, isRandom ? random : undefined);
    const unknownInputs = [...found, random]
      .map((input, at): UnknownInput => {
        const body = topLevels[at]?.get(template?.name ?? "");
        const demandedKeys = body && demanding.has(body) ? listSecretKeys(value, input.fields) : [];
        return {
          ...input,
          ...(input.fields.some((field) => field === "" || identityPointers.has(field)) && { fields: [""], incomplete: [] }),
          ...(input.fields.includes("/kind") && unknown[at]?.kind === "lookup" && { decidesExistence: true }),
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
        ? { key, isGenerated: value === unknownValue || value === btoa(unknownValue) }
        : [],
    ),
  );
}

/** Appends build metadata to the chart's version, which is found again like a comment. */
function markChartVersion({ chart }: HelmInputs, unknown: readonly TaintedInput[]): TemplateEdits {
  const index = unknown.findIndex(({ kind }) => kind === "chartVersion");
  const file = index < 0 ? undefined : chart.files.get("Chart.yaml");
  const match = file && /^(version: *["']?[\w.-]+)(?:\+[\w.-]*)?/m.exec(getText(file));
  return match
    ? [{ name: "Chart.yaml", start: match.index, end: match.index + match[0].length, text: `${match[1]}+ownvalue${index}` }]
    : [];
}

interface Dependents extends UnknownInput {
  readonly fields: string[];
  readonly incomplete: string[];
}

/** Returns the value with a placeholder for each random part, and adds the commented fields to `found` and the other random ones to `random`. */
function compareRuns(object: Value, counterpart: HelmObject, found: readonly Dependents[], random: Dependents | undefined): Value {
  function collect(text: string, at: string): boolean {
    const matches = [...text.matchAll(markerComment)];
    for (const [, extent, input] of matches) found[Number(input)]?.[extent === "value" ? "fields" : "incomplete"].push(at);
    return matches.length > 0;
  }

  function visit(value: Value, other: LocatedValue | undefined, at: string): Value {
    if (other === undefined) return value;
    const isCommented = at !== "" && collect(readLineEnd(counterpart.text, other), at);
    if (isMap(value) && isMap(other.value)) {
      const fields = getFields(other);
      return new Map([...value].map(([key, child]) => [key, visit(child, fields.get(key), appendToPointer(at, key))]));
    }
    if (isList(value) && isList(other.value)) {
      const items = listItems(other);
      return value.map((item, index) => visit(item, items[index], `${at}/${index}`));
    }
    if (equalValues(value, other.value) || collect(String(other.value), at)) return value;
    if (random !== undefined) {
      if (!isCommented) random.fields.push(at);
      return unknownValue;
    }
    // The value differs because a marker comment went into a checksum or an encoding.
    found[0]?.fields.push(at);
    return value;
  }
  return visit(object, counterpart.part, "");
}

function usesRandomValues(inputs: HelmInputs): boolean {
  const matches = (text: string): boolean => randomCall.test(text);
  const inTemplates = [...inputs.templates.values()].some(
    (file) => matches(getText(file)) && listActions(file).some(({ code }) => matches(code)),
  );
  return inTemplates || findTemplatedValues(inputs, matches).length > 0;
}
