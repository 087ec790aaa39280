/**
 * Evaluates the part of Go's text/template that ApplicationSets commonly use: fields, variables, pipelines, `if`,
 * `with` and `range`. Invariant: anything else gives "unknown", never a guess.
 */
import { isList, isMap, isTruthy, type Value } from "../../../../../shared/fieldpath/value.ts";
import { GenerationError, quoteBriefly } from "./setRejection.ts";
import { templateFunctions } from "./templateFunctions.ts";

export interface TemplateData {
  readonly parameters: Value;
  /**
   * True if a generator that cannot be evaluated locally adds more parameters. A missing parameter is then unknown
   * instead of empty.
   */
  readonly isPartial: boolean;
}

/**
 * The remaining work allowance. All templates of one ApplicationSet share it, because loops and generators multiply
 * each other's cost.
 */
export interface WorkBudget {
  remaining: number;
}

type TemplateNode = string | TemplateAction;

interface TemplateAction {
  readonly keyword: string;
  readonly tokens: readonly string[];
  readonly body: TemplateNode[];
  readonly elseBody: TemplateNode[];
}

/** Template variables by name. The key "." holds Go's dot, the current value. */
type VariableScope = Map<string, Value>;

const unsupportedTemplateError = new Error("the template cannot be evaluated");
const maxBlockDepth = 32;
const maxActionLength = 1_000;

/** The words that are valid as a whole action: keywords, and the functions of Go and Sprig that need no argument. */
const bareWords: ReadonlySet<string> = new Set([
  ...[
    "end",
    "else",
    "break",
    "continue",
    "nil",
    "true",
    "false",
    "print",
    "println",
    "html",
    "js",
    "urlquery",
    "now",
    "uuidv4",
    "hello",
  ],
  ...[
    "list",
    "tuple",
    "dict",
    "cat",
    "concat",
    "coalesce",
    "all",
    "any",
    "add",
    "addf",
    "seq",
    "keys",
    "quote",
    "squote",
  ],
]);

/**
 * Renders a template; undefined if the result cannot be determined. Throws `GenerationError` if Go fails too.
 * `failsOnMissingKey` is Go's option missingkey=error.
 */
export function renderGoTemplate(
  text: string,
  { parameters, isPartial }: TemplateData,
  budget: WorkBudget,
  failsOnMissingKey = false,
): string | undefined {
  /** Above zero while reading an operand that `and` or `or` would not evaluate. */
  let skippedOperandDepth = 0;

  function readMissingField(parent: Value, field: string): Value {
    if (isPartial) throwUnsupported();
    if (!failsOnMissingKey || skippedOperandDepth > 0 || !isMap(parent) || parent.has(field)) return null;
    throw new GenerationError({
      reason: `reads .${quoteBriefly(field)}, which one of its elements lacks, and has missingkey=error`,
      nextStep: `Give each element that key, or read it with dig "${quoteBriefly(field)}" and a default`,
      cause: text,
    });
  }

  function chargeBudget<T extends Value>(value: T): T {
    budget.remaining -= typeof value === "string" ? value.length + 10 : 10;
    return budget.remaining < 0 ? throwUnsupported() : value;
  }

  function readOperand(tokens: string[], scope: VariableScope): Value {
    const token = chargeBudget(tokens.shift() ?? throwUnsupported());
    if (token === "(") {
      const value = evaluatePipeline(tokens, scope);
      return tokens.shift() === ")" ? value : throwUnsupported();
    }
    if (/^["`]/.test(token)) return token.length < 2 || token.includes("\\") ? throwUnsupported() : token.slice(1, -1);
    if (/^-?\d+$/.test(token)) return Number(token);
    if (token === "true" || token === "false") return token === "true";
    const [variable, ...fields] = token === "." ? [""] : token.split(".");
    const variableValue = scope.get(variable || ".");
    if (variableValue === undefined) throwUnsupported();
    // Don't pass on an incomplete parameter map as a whole: functions such as `hasKey` would treat an unknown parameter
    // as missing.
    if (isPartial && fields.length === 0 && variableValue === parameters) throwUnsupported();
    return fields.reduce<Value>(
      (value, field) => (isMap(value) ? value.get(field) : undefined) ?? readMissingField(value, field),
      variableValue,
    );
  }

  /** Evaluates one template pipeline, removing its tokens from `tokens`. */
  function evaluatePipeline(tokens: string[], scope: VariableScope, pipedValues: readonly Value[] = []): Value {
    const [name = ""] = tokens;
    const templateFunction = templateFunctions.get(name);
    if (templateFunction !== undefined) tokens.shift();
    const operands: Value[] = [];
    while (tokens.length > 0 && tokens[0] !== "|" && tokens[0] !== ")") {
      const skipCount = Number(
        (name === "and" && !operands.every(isTruthy)) || (name === "or" && operands.some(isTruthy)),
      );
      skippedOperandDepth += skipCount;
      operands.push(readOperand(tokens, scope));
      skippedOperandDepth -= skipCount;
    }
    operands.push(...pipedValues);
    const result =
      templateFunction === undefined ? (operands.length === 1 ? operands[0] : undefined) : templateFunction(operands);
    if (result === undefined) throwUnsupported();
    if (tokens[0] !== "|") return chargeBudget(result);
    tokens.shift();
    return evaluatePipeline(tokens, scope, [chargeBudget(result)]);
  }

  function renderAction({ keyword, tokens, body, elseBody }: TemplateAction, scope: VariableScope): string {
    const assignmentIndex = tokens.indexOf(":=");
    const [valueName = "", keyName = ""] = tokens.slice(0, Math.max(0, assignmentIndex)).reverse();
    const value = evaluatePipeline(tokens.slice(assignmentIndex + 1), scope);
    const createScope = (dot: Value, key: Value): VariableScope =>
      new Map([...scope, [".", dot], [valueName, dot], [keyName, key]]);
    budget.remaining -= scope.size;
    if (keyword === "" && assignmentIndex < 0)
      return value === null || isMap(value) || isList(value) ? throwUnsupported() : String(value);
    if (keyword === "") {
      scope.set(valueName, value);
      return "";
    }
    if (!isTruthy(value)) return renderNodes(elseBody, new Map(scope));
    if (keyword === "if") return renderNodes(body, new Map([...scope, [valueName, value]]));
    if (keyword === "with") return renderNodes(body, createScope(value, null));
    const entries = isMap(value)
      ? [...value].sort(([a], [b]) => (a < b ? -1 : 1))
      : isList(value)
        ? [...value.entries()]
        : throwUnsupported();
    return entries.map(([key, item]) => renderNodes(body, createScope(item, key))).join("");
  }

  function renderNodes(nodes: readonly TemplateNode[], scope: VariableScope): string {
    return nodes.map((node) => chargeBudget(typeof node === "string" ? node : renderAction(node, scope))).join("");
  }

  try {
    return renderNodes(
      parseTemplate(chargeBudget(text)),
      new Map([
        [".", parameters],
        ["$", parameters],
      ]),
    );
  } catch (error) {
    if (error === unsupportedTemplateError) return undefined;
    throw error;
  }
}

function parseTemplate(text: string): readonly TemplateNode[] {
  const rootNodes: TemplateNode[] = [];
  const openBlocks: {
    readonly action: TemplateAction;
    readonly parentNodes: TemplateNode[];
    readonly depth: number;
  }[] = [];
  let currentNodes = rootNodes;
  let position = 0;
  let trimsNextText = false;
  const addText = (end: number, trimsEnd: boolean): void => {
    const literal = trimsNextText ? text.slice(position, end).trimStart() : text.slice(position, end);
    currentNodes.push(trimsEnd ? literal.trimEnd() : literal);
  };
  for (let start = text.indexOf("{{"); start >= 0; start = text.indexOf("{{", position)) {
    const end = text.indexOf("}}", start);
    if (end < 0 || end - start > maxActionLength) throwUnsupported();
    const actionText = text.slice(start + 2, end);
    addText(start, /^-\s/.test(actionText));
    position = end + 2;
    trimsNextText = /\s-$/.test(actionText);
    const tokens: string[] = actionText.replace(/^-\s|\s-$/g, "").match(/"[^"]*"|`[^`]*`|[()|]|[^\s()|,]+/g) ?? [];
    if (tokens[0]?.startsWith("/*")) {
      // If the comment does not end here, it contains "}}". That is not supported, since the rest of the comment could
      // be mistaken for actions.
      if (!tokens.at(-1)?.endsWith("*/")) throwUnsupported();
      continue;
    }
    // An unclosed quote means a string that contains "}}", which is not supported either.
    if (/["`]/.test(actionText.replace(/"[^"]*"|`[^`]*`/g, ""))) throwUnsupported();
    if (tokens.length === 1) refuseOldSyntax(tokens[0] ?? "", text);
    if (tokens[0] === "end") {
      currentNodes = (openBlocks.pop() ?? throwUnsupported()).parentNodes;
      continue;
    }
    const depth = (openBlocks.at(-1)?.depth ?? 0) + 1;
    let parentNodes = currentNodes;
    if (tokens[0] === "else") {
      tokens.shift();
      currentNodes = (openBlocks.at(-1) ?? throwUnsupported()).action.elseBody;
      if (tokens.length === 0) continue;
      // `else if` shares its `end` with the block that it continues.
      parentNodes = (openBlocks.pop() ?? throwUnsupported()).parentNodes;
    }
    const keyword = ["if", "with", "range"].includes(tokens[0] ?? "") ? (tokens.shift() ?? "") : "";
    const action: TemplateAction = { keyword, tokens, body: [], elseBody: [] };
    currentNodes.push(action);
    if (keyword === "") continue;
    if (depth > maxBlockDepth) throwUnsupported();
    openBlocks.push({ action, parentNodes, depth });
    currentNodes = action.body;
  }
  addText(text.length, false);
  return openBlocks.length === 0 ? rootNodes : throwUnsupported();
}

/**
 * Rejects `{{ name }}` under `goTemplate: true`. Without the dot, Go takes the word for a function, which is undefined
 * or lacks its arguments.
 */
function refuseOldSyntax(token: string, text: string): void {
  const [word] = /^[a-zA-Z]\w*/.exec(token) ?? [];
  if (word === undefined || bareWords.has(word)) return;
  throw new GenerationError({
    reason: `has goTemplate: true, where {{ ${quoteBriefly(token)} }} is no parameter`,
    nextStep: `Write {{ .${token === "path" ? "path.path" : quoteBriefly(token)} }}`,
    cause: text,
  });
}

function throwUnsupported(): never {
  throw unsupportedTemplateError;
}
