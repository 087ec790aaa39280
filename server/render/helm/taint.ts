/**
 * Taint analysis of templates: which lines depend on an input that is unknown here, such as the result of `lookup`.
 * It follows variables, blocks and named templates, and errs towards "depends".
 */
import { memoize } from "../../../shared/ownership/memoize.ts";
import { groupBy } from "../../common/groupBy.ts";
import type { ChartFile, ChartFiles } from "./chartFiles.ts";
import { findKeyLines, type KeyLine } from "./templateLines.ts";
import { type Action, type Line, parseTemplate, readKeyword } from "./templateSyntax.ts";

/** `value`: the field and everything below it is unknown. `children`: it may have more keys or items than were rendered. */
export type Extent = "value" | "children";

/** The result for a template file's top level, or for one of its named templates. */
export interface TaintedBody {
  /** The file's name in the chart. */
  readonly name: string;
  readonly isTopLevel: boolean;
  /** The name of a named template. */
  readonly defines: string | undefined;
  /** Whether it has literal text. */
  readonly hasText: boolean;
  readonly lines: Map<KeyLine, Extent>;
  /** Actions that read the input, or run only under a condition that does. */
  readonly actions: Set<Action>;
  /** The named templates that those actions include. */
  readonly callees: Set<TaintedBody>;
  readonly allActions: () => readonly Action[];
  /** The taint of output that has no key line around it in this body. */
  outside?: Extent;
  /** The lines on which the input may decide whether an object exists. */
  readonly objectLines: Set<Line>;
  /** Whether any output depends on the input, that of included templates too. */
  prints: boolean;
}

export type ActionTest = (action: Action, fileName: string) => boolean;

interface Body {
  /** The name after `define`. */
  readonly defines: string | undefined;
  /** A token without an action is literal text. */
  readonly tokens: { readonly line: Line; readonly action?: Action }[];
}

interface NamedBody extends Body {
  readonly name: string;
  readonly file: ChartFile;
}

const maxIncludeDepth = 100;

/** `isFalse` recognizes conditions that the known values rule out, so that their blocks are skipped. */
export function analyzeTaint(templates: ChartFiles, isSource: ActionTest, isFalse?: ActionTest): readonly TaintedBody[] {
  const bodies = [...templates].flatMap(([name, file]) => splitBodies(file).map((body) => ({ ...body, name, file })));
  const byName = groupBy(bodies, ({ defines, name }) => defines ?? baseName(name));
  const results = new Map<NamedBody, TaintedBody>();

  function analyze(body: NamedBody, depth: number): TaintedBody {
    const cached = results.get(body);
    if (cached !== undefined) return cached;
    const result: TaintedBody = {
      name: body.name,
      isTopLevel: body.defines === undefined,
      defines: body.defines,
      hasText: body.tokens.some(({ action }) => action === undefined),
      lines: new Map(),
      actions: new Set(),
      callees: new Set(),
      objectLines: new Set(),
      allActions: () => body.tokens.flatMap(({ action }) => action ?? []),
      prints: false,
    };
    results.set(body, result);
    const findIncluded = ({ code, text }: Action): readonly TaintedBody[] => {
      if (depth > maxIncludeDepth || !/\b(?:include|template)\b/.test(code)) return [];
      const literals = text.split('"').filter((_, index) => index % 2 === 1);
      return literals.flatMap((one) => byName.get(one) ?? byName.get(baseName(one)) ?? []).map((one) => analyze(one, depth + 1));
    };
    propagate(
      body,
      result,
      (action) => isSource(action, body.name),
      (action) => isFalse?.(action, body.name) === true,
      findIncluded,
    );
    return result;
  }

  // Analyze named templates too: one whose name is computed is reached by no literal.
  return bodies.map((body) => analyze(body, 0));
}

function baseName(name: string): string {
  return name.slice(name.lastIndexOf("/") + 1);
}

const splitBodies: (file: ChartFile) => readonly Body[] = memoize((file) => {
  const topLevel: Body = { defines: undefined, tokens: [] };
  const bodies = [topLevel];
  let [current, depth] = [topLevel, 0];
  for (const line of parseTemplate(file)) {
    let offset = 0;
    for (const action of line.actions) {
      if (line.written.slice(offset, action.start - line.start).trim() !== "") current.tokens.push({ line });
      offset = action.end - line.start;
      const keyword = readKeyword(action);
      if (keyword !== undefined && keyword !== "else") depth += keyword === "end" ? -1 : 1;
      if (keyword === "define") {
        current = { defines: action.text.split('"')[1] ?? "", tokens: [] };
        bodies.push(current);
      } else if (depth === 0 && current !== topLevel) current = topLevel;
      else current.tokens.push({ line, action });
    }
    if (line.written.slice(offset).trim() !== "") current.tokens.push({ line });
  }
  return bodies;
});

/** A key line and the key lines around it. */
interface Parent {
  readonly keyLine: KeyLine;
  readonly column: number;
  readonly parent: Parent | undefined;
}

interface Block {
  readonly isTainted: boolean;
  readonly isSkipped: boolean;
  /** The innermost key line when the block began: those within it may not be printed. */
  readonly parent: Parent | undefined;
}

/** An include whose lines are printed unchanged, so that the comments on them survive. */
const verbatimInclude = /^\{\{-?\s*(?:include|template) [^|]*(?:\| *(?:n?indent \d+|trim) *){0,3}-?\}\}$/;

function propagate(
  { tokens, file }: NamedBody,
  result: TaintedBody,
  isSource: (action: Action) => boolean,
  isFalse: (action: Action) => boolean,
  findIncluded: (action: Action) => readonly TaintedBody[],
): void {
  if (!tokens.some(({ action }) => action && (isSource(action) || findIncluded(action).some(({ prints }) => prints)))) return;
  const keyLines = findKeyLines(file);
  const variables = new Set<string>();
  const blocks: Block[] = [];
  let innermost: Parent | undefined;

  function taint(keyLine: KeyLine | undefined, extent: Extent): void {
    result.prints = true;
    if (keyLine === undefined) result.outside = result.outside === "value" ? "value" : extent;
    else if (result.lines.get(keyLine) !== "value") result.lines.set(keyLine, extent);
  }

  function visitOutput(line: Line, extent: Extent | undefined): void {
    if (/^\s*(?:#|---)/.test(line.written)) return;
    const keyLine = keyLines.get(line);
    const column = findColumn(line, keyLine !== undefined);
    let parent = innermost;
    while (parent !== undefined && parent.column >= column) parent = parent.parent;
    if (keyLine !== undefined) innermost = { keyLine, column, parent };
    if (extent === undefined) return;
    taint(keyLine ?? parent?.keyLine, extent);
    const isConditional = blocks.at(-1)?.isTainted === true;
    if (keyLine !== undefined && isConditional) taint(parent?.keyLine, "children");
    if (isConditional && (line.written.startsWith("kind:") || (result.isTopLevel && !keyLine && !parent))) result.objectLines.add(line);
  }

  for (const { line, action } of tokens) {
    const inTaintedBlock = blocks.at(-1)?.isTainted === true;
    if (action === undefined) {
      if (!blocks.at(-1)?.isSkipped) visitOutput(line, inTaintedBlock ? "value" : undefined);
      continue;
    }
    const keyword = readKeyword(action);
    if (keyword === "end" || keyword === "else") innermost = blocks.pop()?.parent;
    if (keyword === "end") continue;
    if (blocks.at(-1)?.isSkipped || isFalse(action)) {
      if (keyword !== undefined) blocks.push({ isTainted: inTaintedBlock, isSkipped: true, parent: innermost });
      continue;
    }
    const included = findIncluded(action).filter(({ prints }) => prints);
    const isDirect =
      inTaintedBlock || isSource(action) || (action.code.match(/\$\w+|\.Values[.\w]*/g) ?? []).some((name) => variables.has(name));
    const isTainted = isDirect || included.length > 0;
    if (isTainted) {
      result.actions.add(action);
      for (const callee of findIncluded(action)) result.callees.add(callee);
      for (const name of findAssigned(action)) variables.add(name);
    }
    if (keyword !== undefined) blocks.push({ isTainted, isSkipped: false, parent: innermost });
    if (!action.prints || /\bfail\b/.test(action.code)) continue;
    result.prints ||= isTainted;
    if (included.some(({ objectLines }) => objectLines.size > 0) && !keyLines.has(line)) result.objectLines.add(line);
    const isOpaque = isDirect || (isTainted && !verbatimInclude.test(action.code)) || included.some(({ outside }) => outside === "value");
    visitOutput(line, isOpaque ? "value" : included.find(({ outside }) => outside !== undefined)?.outside);
  }
}

/** The variables and values that an action assigns or modifies in place. */
function findAssigned({ code, text }: Action): readonly string[] {
  const assigned = code.slice(0, Math.max(code.indexOf("="), 0)).match(/\$\w+/g) ?? [];
  const modified = /\b(?:set|unset|merge|mergeOverwrite|mustMerge|mustMergeOverwrite) +(\$\w+)/.exec(code)?.[1];
  const [, map, key] = /\bset +\$?(\.Values[.\w]*) +"(\w+)"/.exec(text) ?? [];
  return [...assigned, ...(modified === undefined ? [] : [modified]), ...(map === undefined ? [] : [`${map}.${key}`])];
}

/** The indentation of a line's output. A list item counts as deeper than a key in the same column, which is its parent. */
function findColumn({ written, actions }: Line, isKeyLine: boolean): number {
  const indent = isKeyLine ? undefined : /\bn?indent (\d+)/.exec(actions.map(({ code }) => code).join(""))?.[1];
  return indent === undefined ? written.search(/\S|$/) + (written.trimStart().startsWith("-") ? 1 : 0) : Number(indent);
}
