/**
 * Finds the `lookup` calls whose values a chart inspects, as by comparing or parsing them. With a stand-in, such a chart
 * could take another branch than with the real value, and a second rendering would not show it. Copying a value, and
 * testing whether it is there, are safe.
 */

import { memoize } from "../../../../shared/util/collections.ts";
import type { ChartFiles } from "./chartFiles.ts";
import { type Operand, type Pipeline, parseAction } from "./pipelines.ts";
import { indexTemplateBodies, type TemplateBodyInFile } from "./taint.ts";
import { readControlKeyword } from "./templateSyntax.ts";

/** Where a value may come from: `lookup` calls, each as `OFFSET TEMPLATE`, or `argumentOrigin`. */
type Origins = readonly string[];

/** Stands for whatever a named template's caller passes. */
const argumentOrigin = "argument";

interface BodySummary {
  readonly printed: Set<string>;
  readonly inspected: Set<string>;
}

/** Functions whose result is the same for a stand-in as for the real value. */
const valueBlindFunctions: ReadonlySet<string> = new Set(
  "empty not hasKey keys kindIs kindOf typeIs typeOf fail".split(" "),
);

/** Functions that select, collect or reformat their arguments. Any function that is not listed counts as inspecting. */
const copyingFunctions: ReadonlySet<string> = new Set(
  [
    "and or default coalesce ternary required index get dig pluck pick omit values first last len",
    "dict list tuple append concat deepCopy set unset merge mergeOverwrite",
    "print printf cat join quote squote indent nindent toString toYaml toJson b64enc b64dec urlquery",
    "trim trimAll trimPrefix trimSuffix trunc substr replace regexReplaceAllLiteral upper lower shuffle",
    "sha1sum sha256sum sha512sum adler32sum htpasswd bcrypt",
  ].flatMap((names) => names.split(" ")),
);

const mutatingFunctions: ReadonlySet<string> = new Set(["set", "merge", "mergeOverwrite"]);
const emptyLiterals: ReadonlySet<string> = new Set(['""', "0", "nil"]);
const maxIncludeDepth = 20;

export const findInspectedLookups: (templates: ChartFiles) => ReadonlySet<string> = memoize((templates) => {
  const { bodies, findBodies } = indexTemplateBodies(templates);
  const summaries = new Map<TemplateBodyInFile, BodySummary>();
  const storedOrigins = new Map<string, Origins>();

  function summarize(body: TemplateBodyInFile, depth: number): BodySummary {
    const knownSummary = summaries.get(body);
    if (knownSummary !== undefined) return knownSummary;
    const summary: BodySummary = { printed: new Set(), inspected: new Set() };
    summaries.set(body, summary);
    followValues(body, summary, storedOrigins, (name) =>
      depth > maxIncludeDepth ? [] : findBodies(name).map((callee) => summarize(callee, depth + 1)),
    );
    return summary;
  }

  for (const body of bodies) summarize(body, 0);
  // A template may read what a later one stores, which takes a second pass.
  if (storedOrigins.size > 0) summaries.clear();
  return new Set(bodies.flatMap((body) => [...summarize(body, 0).inspected]));
});

/** Fills in a body's summary. `storedOrigins` has what `set` has put into maps that templates share, by its key. */
function followValues(
  body: TemplateBodyInFile,
  { printed, inspected }: BodySummary,
  storedOrigins: Map<string, Origins>,
  summarizeCallees: (name: string) => readonly BodySummary[],
): void {
  const originsByVariable = new Map<string, Origins>([["$", [argumentOrigin]]]);
  /** The origins of the dot in each open block. */
  const dots: Origins[] = [[argumentOrigin]];

  function evaluateOperand({ text, pipeline }: Operand): Origins {
    const [variable = "", ...fields] = text.split(".");
    const referencedOrigins = variable === "" ? dots.at(-1) : originsByVariable.get(variable);
    const origins = pipeline === undefined ? referencedOrigins : evaluatePipeline(pipeline);
    // A Secret's metadata is real, apart from its annotations. The chart's own inputs hold only what it stores there.
    const isReal = /\.metadata\.(?!annotations)|\.(?:Values|Release|Chart|Capabilities)\b/.test(text);
    return unite([isReal ? [] : origins, ...fields.map((field) => storedOrigins.get(field))]);
  }

  function evaluatePipeline(pipeline: Pipeline): Origins {
    let result: Origins = [];
    for (const [index, [head, ...operands]] of pipeline.entries()) {
      if (head === undefined) continue;
      const origins = unite([result, ...operands.map(evaluateOperand)]);
      // Parsing a template's own output only restores the structure around the values.
      const parsesOutput =
        /^from(?:Yaml|Json)$/.test(head.text) &&
        (pipeline[index - 1] ?? operands[0]?.pipeline?.at(-1))?.[0]?.text === "include";
      if (parsesOutput) result = origins;
      else result = /^[a-z]/.test(head.text) ? evaluateCall(head, operands, origins) : evaluateOperand(head);
    }
    return result;
  }

  function evaluateCall({ text: name, start }: Operand, operands: readonly Operand[], origins: Origins): Origins {
    if (name === "include" || name === "template") return evaluateInclude(operands[0], origins);
    if (mutatingFunctions.has(name)) recordMutation(operands, origins);
    if (copyingFunctions.has(name)) return origins;
    const testsEmptiness =
      ["eq", "ne", "gt"].includes(name) && operands.length < 3 && operands.some(({ text }) => emptyLiterals.has(text));
    if (!valueBlindFunctions.has(name) && !testsEmptiness) for (const origin of origins) inspected.add(origin);
    return name === "lookup" ? [`${start} ${body.name}`] : [];
  }

  function evaluateInclude(name: Operand | undefined, argument: Origins): Origins {
    const callees = (name?.pipeline?.flat() ?? [name]).flatMap((part) =>
      part?.text.startsWith('"') ? summarizeCallees(part.text.slice(1, -1)) : [],
    );
    if (callees.length === 0 || callees.some((callee) => callee.inspected.has(argumentOrigin)))
      for (const origin of argument) inspected.add(origin);
    const printedOrigins = unite(callees.map((callee) => [...callee.printed]));
    return unite(printedOrigins.map((origin) => (origin === argumentOrigin ? argument : [origin])));
  }

  function recordMutation([target, key]: readonly Operand[], origins: Origins): void {
    const variable = /^\$\w+/.exec(target?.text ?? "")?.[0];
    const lookups = origins.filter((origin) => origin !== argumentOrigin);
    if (variable !== undefined) addOrigins(originsByVariable, variable, origins);
    else if (key !== undefined && lookups.length > 0) addOrigins(storedOrigins, key.text.slice(1, -1), lookups);
  }

  for (const { action } of body.tokens) {
    if (action === undefined) continue;
    const keyword = readControlKeyword(action);
    if (keyword === "end" || keyword === "else") dots.pop();
    if (keyword === "end") continue;
    const { variables, pipeline } = parseAction(action);
    const origins = evaluatePipeline(pipeline);
    // The first of two variables is the key of a `range`, which is real.
    for (const variable of variables.slice(-1)) addOrigins(originsByVariable, variable, origins);
    if (action.hasOutput) for (const origin of origins) printed.add(origin);
    const setsDot = /(?<![\w.$])(?:with|range)\b/.test(action.code);
    if (keyword !== undefined) dots.push(setsDot ? origins : (dots.at(-1) ?? []));
  }
}

function addOrigins(originsByName: Map<string, Origins>, name: string, origins: Origins): void {
  originsByName.set(name, unite([originsByName.get(name), origins]));
}

function unite(lists: readonly (Origins | undefined)[]): Origins {
  return [...new Set(lists.flatMap((origins) => origins ?? []))];
}
