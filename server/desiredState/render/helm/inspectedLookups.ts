/**
 * Finds the `lookup` calls whose values a chart inspects, as by comparing or editing them. With a stand-in, such a chart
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
  readonly lookups: string[];
  readonly printed: Set<string>;
  readonly inspected: Set<string>;
}

interface OpenBlock {
  readonly dot: Origins;
  /** What variables held before the block assigned them. They still do if the block is skipped. */
  readonly overwritten: Map<string, Origins>;
}

/** Functions whose result is the same for a stand-in as for the real value. */
const valueBlindFunctions: ReadonlySet<string> = new Set(
  "empty not hasKey keys kindIs kindOf typeIs typeOf fail".split(" "),
);

/**
 * Functions that select, collect or encode their arguments. Any other counts as inspecting, also `replace` and `trunc`,
 * which may change a real value and leave its stand-in as it is.
 */
const copyingFunctions: ReadonlySet<string> = new Set(
  [
    "and or default coalesce ternary required index get dig pluck pick omit values first last len",
    "dict list tuple append concat deepCopy set unset merge mergeOverwrite",
    "print printf cat join quote squote indent nindent toString toYaml toJson b64enc b64dec",
    "sha1sum sha256sum sha512sum adler32sum htpasswd bcrypt",
  ].flatMap((names) => names.split(" ")),
);

const mutatingFunctions: ReadonlySet<string> = new Set(["set", "merge", "mergeOverwrite"]);
const emptyLiterals: ReadonlySet<string> = new Set(['""', "0", "nil"]);
const maxIncludeDepth = 20;

/** Finds the calls that are not inspected. One that only `tpl` or a computed name leads to cannot be followed. */
export const findCopiedLookups: (templates: ChartFiles) => ReadonlySet<string> = memoize((templates) => {
  const { bodies, findBodies } = indexTemplateBodies(templates);
  const summaries = new Map<TemplateBodyInFile, BodySummary>();
  const storedOrigins = new Map<string, Origins>();

  function summarize(body: TemplateBodyInFile, depth: number): BodySummary {
    const knownSummary = summaries.get(body);
    if (knownSummary !== undefined) return knownSummary;
    const summary: BodySummary = { lookups: [], printed: new Set(), inspected: new Set() };
    summaries.set(body, summary);
    followValues(body, summary, storedOrigins, (name) =>
      depth > maxIncludeDepth ? [] : findBodies(name).map((callee) => summarize(callee, depth + 1)),
    );
    return summary;
  }

  const topLevels = bodies.filter(({ definedName }) => definedName === undefined);
  for (const body of topLevels) summarize(body, 0);
  // A template may read what a later one stores, which takes a second pass.
  if (storedOrigins.size > 0) summaries.clear();
  for (const body of topLevels) summarize(body, 0);
  const inspected = new Set([...summaries.values()].flatMap((summary) => [...summary.inspected]));
  return new Set([...summaries.values()].flatMap(({ lookups }) => lookups.filter((call) => !inspected.has(call))));
});

/** Fills in a body's summary. `storedOrigins` has what `set` has put into maps that templates share, by its key. */
function followValues(
  body: TemplateBodyInFile,
  { lookups, printed, inspected }: BodySummary,
  storedOrigins: Map<string, Origins>,
  summarizeCallees: (name: string) => readonly BodySummary[],
): void {
  const originsByVariable = new Map<string, Origins>([["$", [argumentOrigin]]]);
  const blocks: OpenBlock[] = [{ dot: [argumentOrigin], overwritten: new Map() }];

  function evaluateOperand({ text, pipeline }: Operand): Origins {
    const [variable = "", ...fields] = text.split(".");
    const referencedOrigins = variable === "" ? blocks.at(-1)?.dot : originsByVariable.get(variable);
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
      const source = (pipeline[index - 1] ?? operands.at(-1)?.pipeline?.at(-1))?.[0]?.text ?? "";
      if (leavesValuesIntact(head, operands, source)) result = origins;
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
    if (name !== "lookup") return [];
    const call = `${start} ${body.name}`;
    lookups.push(call);
    return [call];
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
    const calls = origins.filter((origin) => origin !== argumentOrigin);
    if (variable !== undefined) addOrigins(originsByVariable, variable, origins);
    else if (key !== undefined && calls.length > 0) addOrigins(storedOrigins, key.text.slice(1, -1), calls);
  }

  for (const { action } of body.tokens) {
    if (action === undefined) continue;
    const keyword = readControlKeyword(action);
    if (keyword === "end" || keyword === "else")
      for (const [variable, origins] of blocks.pop()?.overwritten ?? [])
        addOrigins(originsByVariable, variable, origins);
    if (keyword === "end") continue;
    const { variables, pipeline } = parseAction(action);
    const origins = evaluatePipeline(pipeline);
    if (action.hasOutput) for (const origin of origins) printed.add(origin);
    const setsDot = /(?<![\w.$])(?:with|range)\b/.test(action.code);
    if (keyword !== undefined)
      blocks.push({ dot: setsDot ? origins : (blocks.at(-1)?.dot ?? []), overwritten: new Map() });
    // The first of two variables is the key of a `range`, which is real.
    const variable = variables.at(-1);
    const block = blocks.at(-1);
    if (variable === undefined || block === undefined) continue;
    addOrigins(block.overwritten, variable, originsByVariable.get(variable) ?? []);
    originsByVariable.set(variable, origins);
  }
}

/** Whether a call works only on the text around values, or on their hash. `source` is the function that feeds it. */
function leavesValuesIntact({ text: name }: Operand, [operand]: readonly Operand[], source: string): boolean {
  if (name === "trimAll") return operand?.text === JSON.stringify('"') && source !== "b64dec";
  if (name === "trunc") return source.endsWith("sum");
  return (name === "fromYaml" || name === "fromJson") && source === "include";
}

function addOrigins(originsByName: Map<string, Origins>, name: string, origins: Origins): void {
  originsByName.set(name, unite([originsByName.get(name), origins]));
}

function unite(lists: readonly (Origins | undefined)[]): Origins {
  return [...new Set(lists.flatMap((origins) => origins ?? []))];
}
