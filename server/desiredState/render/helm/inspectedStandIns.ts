/**
 * Follows stand-ins through a chart's templates, to find where the chart inspects one, as by comparing or editing it.
 * There it could take another branch than with the real value, and a second rendering would not show it. Copying a
 * value, and testing whether it is there, are safe.
 */

import { memoize } from "../../../../shared/util/collections.ts";
import type { ChartFiles } from "./chartFiles.ts";
import { type Operand, type Pipeline, parseAction } from "./pipelines.ts";
import { indexTemplateBodies, type TemplateBodyInFile } from "./taint.ts";
import { readControlKeyword, type TemplateAction } from "./templateSyntax.ts";

/** Where a value of a template has a stand-in. */
interface StandInPlace {
  /** The `lookup` call that returned it, as `OFFSET TEMPLATE`. Undefined for one of the chart's values. */
  readonly lookup?: string;
  /** Leads from the value to the stand-in. Empty if it may be anywhere in the value. */
  readonly keys: readonly string[];
  /** The `include` that passed it on. Its callee serves other callers too, so an inspection counts as the caller's. */
  readonly caller?: string | undefined;
}

type Places = readonly StandInPlace[];

/** In a key path, stands for any key or index. */
export const wildcardKey = "*";

/** Calls and actions, each as `OFFSET TEMPLATE`. */
interface Inspections {
  readonly lookups: Set<string>;
  readonly inspectedLookups: Set<string>;
  readonly inspectingActions: Set<string>;
}

interface Analysis extends Inspections {
  /** What `set` has put into maps that templates share, by its key. */
  readonly placesBySharedKey: Map<string, Places>;
}

interface OpenBlock {
  readonly dot: Places;
  /** What variables held before the block assigned them. They still do if the block is skipped. */
  readonly overwritten: Map<string, Places>;
}

/** Functions whose result is the same for a stand-in as for the real value. */
const valueBlindFunctions: ReadonlySet<string> = new Set(
  "empty not hasKey keys kindIs kindOf typeIs typeOf fail".split(" "),
);

/** Functions that return their arguments, or parts of them, with each stand-in at the same keys. */
const passingFunctions: ReadonlySet<string> = new Set(
  "and or default coalesce ternary required pick omit unset concat deepCopy merge mergeOverwrite".split(" "),
);

/**
 * Functions that collect or encode their arguments. Any other counts as inspecting, also `replace` and `trunc`, which
 * may change a real value and leave its stand-in as it is.
 */
const copyingFunctions: ReadonlySet<string> = new Set(
  [
    "dig pluck values first last len list tuple append",
    "print printf cat join quote squote indent nindent toString toYaml toJson toPrettyJson b64enc b64dec",
    "sha1sum sha256sum sha512sum adler32sum htpasswd bcrypt",
  ].flatMap((names) => names.split(" ")),
);

const emptyLiterals: ReadonlySet<string> = new Set(['""', "0", "nil"]);
const maxIncludeDepth = 20;
const maxFollowedIncludes = 20_000;
/** A value with more stand-ins, or deeper ones, counts as having one anywhere. */
const maxPlaces = 1_000;
const maxKeys = 32;

/** Finds the calls that are not inspected. One that only `tpl` or a computed name leads to cannot be followed. */
export const findCopiedLookups: (templates: ChartFiles) => ReadonlySet<string> = memoize((templates) => {
  const { lookups, inspectedLookups } = findInspections(templates, () => []);
  return new Set([...lookups].filter((call) => !inspectedLookups.has(call)));
});

/** `listValuePaths` gives the keys under `.Values` at which a template gets stand-ins. */
export function findInspections(
  templates: ChartFiles,
  listValuePaths: (template: string) => readonly (readonly string[])[],
): Inspections {
  const { bodies, findBodies } = indexTemplateBodies(templates);
  const analysis: Analysis = {
    lookups: new Set(),
    inspectedLookups: new Set(),
    inspectingActions: new Set(),
    placesBySharedKey: new Map(),
  };
  const printedByCall = new Map<string, Places>();

  function follow(body: TemplateBodyInFile, argument: Places, depth: number): Places {
    const call = JSON.stringify([body.name, body.definedName, argument]);
    const knownResult = printedByCall.get(call);
    if (knownResult !== undefined) return knownResult;
    printedByCall.set(call, []);
    const printed = followBody(body, argument, analysis, (name, passed) =>
      depth > maxIncludeDepth || printedByCall.size > maxFollowedIncludes
        ? []
        : findBodies(name).map((callee) => follow(callee, passed, depth + 1)),
    );
    printedByCall.set(call, printed);
    return printed;
  }

  function followTopLevels(): void {
    printedByCall.clear();
    for (const body of bodies.filter(({ definedName }) => definedName === undefined))
      follow(body, unite([listValuePaths(body.name).map((keys) => ({ keys: ["Values", ...keys] }))]), 0);
  }

  followTopLevels();
  // A template may read what a later one stores, which takes a second pass.
  if (analysis.placesBySharedKey.size > 0) followTopLevels();
  return analysis;
}

/** Records a body's inspections, and returns the stand-ins that it prints. `followCallees` does so for an `include`. */
function followBody(
  body: TemplateBodyInFile,
  argument: Places,
  { lookups, inspectedLookups, inspectingActions, placesBySharedKey }: Analysis,
  followCallees: (name: string, argument: Places) => readonly Places[],
): Places {
  const placesByVariable = new Map<string, Places>([["$", argument]]);
  const blocks: OpenBlock[] = [{ dot: argument, overwritten: new Map() }];
  const printed: Places[] = [];
  let actionId = "";

  function inspect(places: Places): Places {
    // Whatever gets the whole context, as `tpl` does, has no need to look at a stand-in.
    for (const { lookup, caller } of places.filter((place) => !isInContext(place)))
      if (lookup === undefined) inspectingActions.add(caller ?? actionId);
      else inspectedLookups.add(lookup);
    return [];
  }

  function evaluateOperand({ text, pipeline }: Operand): Places {
    if (text.startsWith('"')) return [];
    const [variable = "", ...fields] = text.split(".");
    const referenced = variable === "" ? blocks.at(-1)?.dot : placesByVariable.get(variable);
    const places = pipeline === undefined ? (referenced ?? []) : evaluatePipeline(pipeline);
    // A Secret's metadata is real, apart from its annotations. The chart's own inputs hold only what it stores there.
    const isReal = /\.metadata\.(?!annotations)|\.(?:Values|Release|Chart|Capabilities)\b/.test(text);
    return fields
      .filter((field) => field !== "")
      .reduce(
        (parent, field) => unite([select(parent, field), placesBySharedKey.get(field)]),
        isReal ? places.filter(({ lookup }) => lookup === undefined) : places,
      );
  }

  function evaluatePipeline(pipeline: Pipeline): Places {
    let result: Places = [];
    for (const [index, [head, ...operands]] of pipeline.entries()) {
      if (head === undefined) continue;
      const placesPerArgument = [...operands.map(evaluateOperand), ...(index > 0 ? [result] : [])];
      const source = (pipeline[index - 1] ?? operands.at(-1)?.pipeline?.at(-1))?.[0]?.text ?? "";
      if (leavesValuesIntact(head, operands, source)) result = unite(placesPerArgument);
      else result = /^[a-z]/.test(head.text) ? evaluateCall(head, operands, placesPerArgument) : evaluateOperand(head);
    }
    return result;
  }

  function evaluateCall(head: Operand, operands: readonly Operand[], placesPerArgument: readonly Places[]): Places {
    const name = head.text.replace(/^must(\w)/, (_, initial: string) => initial.toLowerCase());
    const places = unite(placesPerArgument);
    const [first = [], ...others] = placesPerArgument;
    if (name === "include" || name === "template") return evaluateInclude(operands[0], places);
    if (name === "dict")
      return unite(placesPerArgument.map((value, index) => nest(value, [readKey(operands[index - 1])])));
    if (name === "index" || name === "get")
      return others.reduce((parent, _, index) => select(parent, readKey(operands[index + 1])), first);
    if (name === "set") return unite([first, recordMutation(operands[0], [readKey(operands[1])], unite(others))]);
    if (name.startsWith("merge")) recordMutation(operands[0], [], unite(others));
    if (passingFunctions.has(name)) return places;
    if (copyingFunctions.has(name))
      return unite([places.map((place) => (isInContext(place) ? place : { ...place, keys: [] }))]);
    const testsEmptiness =
      ["eq", "ne", "gt"].includes(name) && operands.length < 3 && operands.some(({ text }) => emptyLiterals.has(text));
    if (!valueBlindFunctions.has(name) && !testsEmptiness) inspect(places);
    if (name !== "lookup") return [];
    const lookup = `${head.start} ${body.name}`;
    lookups.add(lookup);
    return [{ lookup, keys: [] }];
  }

  function evaluateInclude(name: Operand | undefined, places: Places): Places {
    const passed = places.map((place) => (isInContext(place) ? place : { ...place, caller: place.caller ?? actionId }));
    const printedPerCallee = (name?.pipeline?.flat() ?? [name]).flatMap((part) =>
      part?.text.startsWith('"') ? followCallees(part.text.slice(1, -1), passed) : [],
    );
    if (printedPerCallee.length === 0) return inspect(places);
    return unite(printedPerCallee).map(({ caller, ...place }) => (caller === actionId ? place : { ...place, caller }));
  }

  /** Records that `places` were put into a map, under `keys`. Returns their places in that map. */
  function recordMutation(target: Operand | undefined, keys: readonly string[], places: Places): Places {
    const [variable = "", ...fields] = target?.text.split(".") ?? [];
    const [key] = keys;
    if (/^\$\w/.test(variable)) addPlaces(placesByVariable, variable, nest(places, [...fields, ...keys]));
    else if (key !== undefined && places.length > 0) addPlaces(placesBySharedKey, key, places);
    return nest(places, keys);
  }

  for (const { action } of body.tokens) {
    if (action === undefined) continue;
    actionId = getActionId(action, body.name);
    const keyword = readControlKeyword(action);
    if (keyword === "end" || keyword === "else")
      for (const [variable, places] of blocks.pop()?.overwritten ?? []) addPlaces(placesByVariable, variable, places);
    if (keyword === "end") continue;
    const { variables, pipeline } = parseAction(action);
    const result = evaluatePipeline(pipeline);
    const places = keyword === "range" ? select(result, wildcardKey) : result;
    if (action.hasOutput) printed.push(places.map((place) => ({ ...place, keys: [] })));
    const setsDot = /(?<![\w.$])(?:with|range)\b/.test(action.code);
    if (keyword !== undefined)
      blocks.push({ dot: setsDot ? places : (blocks.at(-1)?.dot ?? []), overwritten: new Map() });
    // The first of two variables is the key of a `range`, which is real.
    const variable = variables.at(-1);
    const block = blocks.at(-1);
    if (variable === undefined || block === undefined) continue;
    addPlaces(block.overwritten, variable, placesByVariable.get(variable) ?? []);
    placesByVariable.set(variable, places);
  }
  return unite(printed);
}

export function getActionId({ start }: TemplateAction, template: string): string {
  return `${start} ${template}`;
}

/** Whether the value is the chart's whole context, or a map that holds it. */
function isInContext({ keys }: StandInPlace): boolean {
  return keys.includes("Values");
}

function readKey(operand: Operand | undefined): string {
  return operand?.text.startsWith('"') ? operand.text.slice(1, -1) : wildcardKey;
}

/** The places within the value's child at this key. */
function select(places: Places, key: string): Places {
  return places
    .filter(({ keys: [first = wildcardKey] }) => first === key || first === wildcardKey || key === wildcardKey)
    .map((place) => ({ ...place, keys: place.keys.slice(1) }));
}

function nest(places: Places, keys: readonly string[]): Places {
  return places.map((place) => ({ ...place, keys: [...keys, ...place.keys].slice(0, maxKeys) }));
}

/** Whether a call works only on the text around values, or on their hash. `source` is the function that feeds it. */
function leavesValuesIntact({ text: name }: Operand, [operand]: readonly Operand[], source: string): boolean {
  if (name === "trimAll") return operand?.text === JSON.stringify('"') && source !== "b64dec";
  if (name === "trunc") return source.endsWith("sum");
  return (name === "fromYaml" || name === "fromJson") && source === "include";
}

function addPlaces(placesByName: Map<string, Places>, name: string, places: Places): void {
  placesByName.set(name, unite([placesByName.get(name), places]));
}

function unite(lists: readonly (Places | undefined)[]): Places {
  const all = lists.flatMap((places) => places ?? []);
  const bounded = all.length > maxPlaces ? all.map((place) => ({ ...place, keys: [] })) : all;
  return [...new Map(bounded.map((place) => [[place.lookup, place.caller, ...place.keys].join("\n"), place])).values()];
}
