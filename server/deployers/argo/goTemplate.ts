/**
 * Evaluates the part of Go's text/template that ApplicationSets commonly use: fields, variables, pipelines, `if`, `with` and `range`.
 * Invariant: anything else gives "unknown", never a guess.
 */
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { isTruthy, templateFunctions } from "./templateFunctions.ts";

export interface TemplateData {
  readonly parameters: Value;
  /** A generator that cannot be evaluated here adds more parameters, so a missing one is unknown instead of empty. */
  readonly isPartial: boolean;
}

/** The remaining work allowance. It is shared by all templates of one set, because loops and generators multiply each other. */
export interface Budget {
  left: number;
}

type TemplateNode = string | Action;

interface Action {
  readonly keyword: string;
  readonly tokens: readonly string[];
  readonly body: TemplateNode[];
  readonly otherwise: TemplateNode[];
}

/** Variables by name; "." is the dot. */
type Scope = Map<string, Value>;

const unsupported = new Error("the template cannot be evaluated");
const [maxDepth, maxActionLength] = [32, 1_000];

/** Renders a template; undefined if the result cannot be determined. */
export function renderGoTemplate(text: string, { parameters, isPartial }: TemplateData, budget: Budget): string | undefined {
  function spend<T extends Value>(value: T): T {
    budget.left -= typeof value === "string" ? value.length + 10 : 10;
    return budget.left < 0 ? fail() : value;
  }

  function readOperand(tokens: string[], scope: Scope): Value {
    const token = spend(tokens.shift() ?? fail());
    if (token === "(") {
      const value = evaluate(tokens, scope);
      return tokens.shift() === ")" ? value : fail();
    }
    if (/^["`]/.test(token)) return token.length < 2 || token.includes("\\") ? fail() : token.slice(1, -1);
    if (/^-?\d+$/.test(token)) return Number(token);
    if (token === "true" || token === "false") return token === "true";
    const [variable, ...fields] = token === "." ? [""] : token.split(".");
    const start = scope.get(variable || ".");
    if (start === undefined) fail();
    // Functions such as `hasKey` would take an unknown parameter for a missing one.
    if (isPartial && fields.length === 0 && start === parameters) fail();
    return fields.reduce<Value>((value, field) => (isMap(value) ? value.get(field) : undefined) ?? (isPartial ? fail() : null), start);
  }

  /** Consumes one pipeline. */
  function evaluate(tokens: string[], scope: Scope, piped: readonly Value[] = []): Value {
    const call = templateFunctions.get(tokens[0] ?? "");
    if (call !== undefined) tokens.shift();
    const operands: Value[] = [];
    while (tokens.length > 0 && tokens[0] !== "|" && tokens[0] !== ")") operands.push(readOperand(tokens, scope));
    operands.push(...piped);
    const result = call === undefined ? (operands.length === 1 ? operands[0] : undefined) : call(operands);
    if (result === undefined) fail();
    if (tokens[0] !== "|") return spend(result);
    tokens.shift();
    return evaluate(tokens, scope, [spend(result)]);
  }

  function runAction({ keyword, tokens, body, otherwise }: Action, scope: Scope): string {
    const assignment = tokens.indexOf(":=");
    const [valueName = "", keyName = ""] = tokens.slice(0, Math.max(0, assignment)).reverse();
    const value = evaluate(tokens.slice(assignment + 1), scope);
    const createScope = (dot: Value, key: Value): Scope => new Map([...scope, [".", dot], [valueName, dot], [keyName, key]]);
    budget.left -= scope.size;
    if (keyword === "" && assignment < 0) return value === null || isMap(value) || isList(value) ? fail() : String(value);
    if (keyword === "") {
      scope.set(valueName, value);
      return "";
    }
    if (!isTruthy(value)) return run(otherwise, new Map(scope));
    if (keyword === "if") return run(body, new Map([...scope, [valueName, value]]));
    if (keyword === "with") return run(body, createScope(value, null));
    const entries = isMap(value) ? [...value].sort(([a], [b]) => (a < b ? -1 : 1)) : isList(value) ? [...value.entries()] : fail();
    return entries.map(([key, item]) => run(body, createScope(item, key))).join("");
  }

  function run(nodes: readonly TemplateNode[], scope: Scope): string {
    return nodes.map((node) => spend(typeof node === "string" ? node : runAction(node, scope))).join("");
  }

  try {
    return run(
      parse(spend(text)),
      new Map([
        [".", parameters],
        ["$", parameters],
      ]),
    );
  } catch (error) {
    if (error === unsupported) return undefined;
    throw error;
  }
}

function parse(text: string): readonly TemplateNode[] {
  const root: TemplateNode[] = [];
  const open: { readonly action: Action; readonly outer: TemplateNode[]; readonly depth: number }[] = [];
  let nodes = root;
  let position = 0;
  let trimsNext = false;
  const addText = (end: number, trimsEnd: boolean): void => {
    const literal = trimsNext ? text.slice(position, end).trimStart() : text.slice(position, end);
    nodes.push(trimsEnd ? literal.trimEnd() : literal);
  };
  for (let start = text.indexOf("{{"); start >= 0; start = text.indexOf("{{", position)) {
    const end = text.indexOf("}}", start);
    if (end < 0 || end - start > maxActionLength) fail();
    const inner = text.slice(start + 2, end);
    addText(start, /^-\s/.test(inner));
    [position, trimsNext] = [end + 2, /\s-$/.test(inner)];
    const tokens: string[] = inner.replace(/^-\s|\s-$/g, "").match(/"[^"]*"|`[^`]*`|[()|]|[^\s()|,]+/g) ?? [];
    if (tokens[0]?.startsWith("/*")) continue;
    if (tokens[0] === "end") {
      nodes = (open.pop() ?? fail()).outer;
      continue;
    }
    const depth = (open.at(-1)?.depth ?? 0) + 1;
    let outer = nodes;
    if (tokens[0] === "else") {
      tokens.shift();
      nodes = (open.at(-1) ?? fail()).action.otherwise;
      if (tokens.length === 0) continue;
      // `else if` shares its `end` with the block that it continues.
      outer = (open.pop() ?? fail()).outer;
    }
    const keyword = ["if", "with", "range"].includes(tokens[0] ?? "") ? (tokens.shift() ?? "") : "";
    const action: Action = { keyword, tokens, body: [], otherwise: [] };
    nodes.push(action);
    if (keyword === "") continue;
    if (depth > maxDepth) fail();
    open.push({ action, outer, depth });
    nodes = action.body;
  }
  addText(text.length, false);
  return open.length === 0 ? root : fail();
}

function fail(): never {
  throw unsupported;
}
