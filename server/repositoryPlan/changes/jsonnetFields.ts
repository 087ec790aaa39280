/** Splits Jsonnet into its fields and locals as they are written, without evaluating it. */

import { getOrCompute } from "../../../shared/util/collections.ts";

/** An open bracket, or the whole file. */
interface Scope {
  readonly bracket: string;
  readonly path: string;
  /** The path of the field, local or list item that is being read. */
  memberPath: string;
  itemIndex: number;
}

const maxPathLength = 300;
const maxDepth = 100;
const topLevelKey = "(top level)";
/**
 * Matches a comment, a text block, a string, a word, a field's colon or any other character. What is not closed runs to
 * the end.
 */
const tokenPattern =
  /(?:\/\/|#).*|\/\*[\s\S]*?(?:\*\/|$)|\|\|\|[\s\S]*?(?:\n[ \t]*\|\|\||$)|@"[^"]*"?|@'[^']*'?|"(?:\\[\s\S]|[^"\\])*"?|'(?:\\[\s\S]|[^'\\])*'?|[\w.]+|\+?:{1,3}|\S/g;
const namePattern = /^["']?([\w./-]{1,100})["']?$/;

/**
 * Maps dotted paths to the code that is written there. A lone string or number is given as its value, and other code in
 * parentheses. Undefined if the file is nested too deeply.
 */
export function readJsonnetFields(text: string): ReadonlyMap<string, string> | undefined {
  const tokens = (text.match(tokenPattern) ?? []).filter((token) => !/^(?:\/\/|\/\*|#)/.test(token));
  const tokensByPath = new Map<string, string[]>();
  const outerScopes: Scope[] = [];
  let scope = openScope("", "");
  for (let index = 0; index < tokens.length; index++) {
    const token = tokens[index] ?? "";
    const name = readMemberName(scope, tokens, index);
    if (name !== undefined) {
      scope.memberPath = scope.path === "" ? name : `${scope.path}.${name}`;
      // Skip a local's "=" and a field's plain colon. Keep "+:" and "::", since they change the field's meaning.
      if (["=", ":"].includes(tokens[index + 1] ?? "")) index++;
    } else if (["{", "[", "("].includes(token)) {
      outerScopes.push(scope);
      scope = openScope(token, scope.memberPath);
    } else if (["}", "]", ")"].includes(token)) scope = outerScopes.pop() ?? scope;
    else if (token === "," || token === ";") {
      if (token === ",") scope.itemIndex++;
      scope.memberPath = getItemPath(scope);
    } else if (token !== "local") getOrCompute(tokensByPath, scope.memberPath || topLevelKey, () => []).push(token);
    if (scope.memberPath.length > maxPathLength || outerScopes.length > maxDepth) return undefined;
  }
  return new Map(Array.from(tokensByPath, ([path, code]) => [path, printCode(code)]));
}

function openScope(bracket: string, path: string): Scope {
  const scope = { bracket, path, itemIndex: 0 };
  return { ...scope, memberPath: getItemPath(scope) };
}

function getItemPath({ bracket, path, itemIndex }: Omit<Scope, "memberPath">): string {
  return bracket === "[" ? `${path}[${itemIndex}]` : path;
}

/** Undefined unless the token at `index` names a field or a local. */
function readMemberName({ bracket }: Scope, tokens: readonly string[], index: number): string | undefined {
  const previous = tokens[index - 1] ?? "";
  const token = tokens[index] ?? "";
  const next = tokens[index + 1] ?? "";
  const isField = bracket === "{" && ["{", ","].includes(previous) && /^\+?:/.test(next);
  return isField || (previous === "local" && next === "=") ? namePattern.exec(token)?.[1] : undefined;
}

function printCode(tokens: readonly string[]): string {
  const code = tokens.join(" ");
  const [, string, number] = /^(?:["']([^"']*)["']|(\d[\d.]*))$/.exec(code) ?? [];
  return string ?? number ?? `(${code})`;
}
