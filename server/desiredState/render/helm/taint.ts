/**
 * Taint analysis of templates: finds the lines that depend on an input that is unknown offline, such as the result of
 * `lookup`. It follows variables, blocks and named templates, and treats a line as tainted when in doubt.
 */

import { groupBy, memoize } from "../../../../shared/util/collections.ts";
import type { ChartFile, ChartFiles } from "./chartFiles.ts";
import { findYamlKeyLines, type YamlKeyLine } from "./templateLines.ts";
import { type ParsedTemplateLine, parseTemplate, readControlKeyword, type TemplateAction } from "./templateSyntax.ts";

/**
 * How much of a field is tainted. `value`: the field and everything below it is unknown. `children`: it may have more
 * keys or items than were rendered.
 */
export type TaintExtent = "value" | "children";

/** The taint analysis result for a template file's top level, or for one of its named templates. */
export interface TaintedTemplateBody {
  /** The file's name in the chart. */
  readonly name: string;
  readonly isTopLevel: boolean;
  /** The name after `define`; undefined for a file's top level. */
  readonly definedName: string | undefined;
  /** Whether the body has literal text outside of template actions. */
  readonly hasLiteralText: boolean;
  readonly taintedLines: Map<YamlKeyLine, TaintExtent>;
  /** How much is tainted by output that is not nested under any YAML key that this template body writes. */
  readonly actions: Set<TemplateAction>;
  /** The named templates that the tainted `actions` include. */
  readonly includedTemplates: Set<TaintedTemplateBody>;
  readonly allActions: () => readonly TemplateAction[];
  /** The extent of tainted output that is not nested under any YAML key line of this body. */
  topLevelTaintExtent?: TaintExtent;
  /** The lines on which the unknown input may decide whether an object is rendered at all. */
  readonly conditionalObjectLines: Set<ParsedTemplateLine>;
  /** Whether any output depends on the unknown input, including the output of included templates. */
  hasTaintedOutput: boolean;
}

export type TemplateActionPredicate = (action: TemplateAction, fileName: string) => boolean;

interface TemplateBody {
  /** The name after `define`. */
  readonly definedName: string | undefined;
  /** The body's actions and literal text, in order. A token without an action is literal text. */
  readonly tokens: { readonly line: ParsedTemplateLine; readonly action?: TemplateAction }[];
}

export interface TemplateBodyInFile extends TemplateBody {
  readonly name: string;
  readonly file: ChartFile;
}

const maxIncludeDepth = 100;

/**
 * Finds what depends on an unknown input in each template. `isTaintSource` recognizes actions that read the input.
 * Blocks for which `isConditionFalse` holds are skipped, since the known values rule them out.
 */
export function analyzeTaint(
  templates: ChartFiles,
  isTaintSource: TemplateActionPredicate,
  isConditionFalse: TemplateActionPredicate = () => false,
): readonly TaintedTemplateBody[] {
  const { bodies, findBodies } = indexTemplateBodies(templates);
  const taintByBody = new Map<TemplateBodyInFile, TaintedTemplateBody>();

  function analyzeBody(body: TemplateBodyInFile, depth: number): TaintedTemplateBody {
    const cachedTaint = taintByBody.get(body);
    if (cachedTaint !== undefined) return cachedTaint;
    const taintedBody: TaintedTemplateBody = {
      name: body.name,
      isTopLevel: body.definedName === undefined,
      definedName: body.definedName,
      hasLiteralText: body.tokens.some(({ action }) => action === undefined),
      taintedLines: new Map(),
      actions: new Set(),
      includedTemplates: new Set(),
      conditionalObjectLines: new Set(),
      allActions: () => body.tokens.flatMap(({ action }) => action ?? []),
      hasTaintedOutput: false,
    };
    taintByBody.set(body, taintedBody);
    const findIncludedBodies = ({ code, text }: TemplateAction): readonly TaintedTemplateBody[] => {
      if (depth > maxIncludeDepth || !/\b(?:include|template)\b/.test(code)) return [];
      const literals = text.split('"').filter((_, index) => index % 2 === 1);
      return literals.flatMap(findBodies).map((includedBody) => analyzeBody(includedBody, depth + 1));
    };
    propagateTaint(body, taintedBody, isTaintSource, isConditionFalse, findIncludedBodies);
    return taintedBody;
  }

  // Analyze every named template too, since an `include` with a computed name cannot be followed.
  return bodies.map((body) => analyzeBody(body, 0));
}

interface TemplateBodyIndex {
  readonly bodies: readonly TemplateBodyInFile[];
  /** Finds the bodies that an `include` may mean by a template's name, or by the end of a file's path. */
  readonly findBodies: (name: string) => readonly TemplateBodyInFile[];
}

export function indexTemplateBodies(templates: ChartFiles): TemplateBodyIndex {
  const bodies = [...templates].flatMap(([name, file]) =>
    splitTemplateBodies(file).map((body) => ({ ...body, name, file })),
  );
  const bodiesByName = groupBy(bodies, ({ definedName, name }) => definedName ?? getBaseName(name));
  return { bodies, findBodies: (name) => bodiesByName.get(name) ?? bodiesByName.get(getBaseName(name)) ?? [] };
}

function getBaseName(name: string): string {
  return name.slice(name.lastIndexOf("/") + 1);
}

const splitTemplateBodies: (file: ChartFile) => readonly TemplateBody[] = memoize((file) => {
  const topLevel: TemplateBody = { definedName: undefined, tokens: [] };
  const bodies = [topLevel];
  let currentBody = topLevel;
  let depth = 0;
  for (const line of parseTemplate(file)) {
    let offset = 0;
    for (const action of line.actions) {
      if (line.textWithActionsBlanked.slice(offset, action.start - line.start).trim() !== "")
        currentBody.tokens.push({ line });
      offset = action.end - line.start;
      const keyword = readControlKeyword(action);
      if (keyword !== undefined && keyword !== "else") depth += keyword === "end" ? -1 : 1;
      if (keyword === "define") {
        currentBody = { definedName: action.text.split('"')[1] ?? "", tokens: [] };
        bodies.push(currentBody);
      } else if (depth === 0 && currentBody !== topLevel) currentBody = topLevel;
      else currentBody.tokens.push({ line, action });
    }
    if (line.textWithActionsBlanked.slice(offset).trim() !== "") currentBody.tokens.push({ line });
  }
  return bodies;
});

/** A template line that writes a YAML key, linked to the key lines that enclose it. */
interface EnclosingKeyLine {
  readonly keyLine: YamlKeyLine;
  readonly column: number;
  readonly parent: EnclosingKeyLine | undefined;
}

interface ControlBlock {
  readonly isTainted: boolean;
  readonly isSkipped: boolean;
  /**
   * The innermost key line when the block began. It is restored when the block ends, since key lines inside the block
   * may not be printed.
   */
  readonly parent: EnclosingKeyLine | undefined;
}

/**
 * Matches an `include` whose output is printed unchanged apart from indentation, so that the marker comments in the
 * included template reach Helm's output.
 */
const verbatimIncludePattern = /^\{\{-?\s*(?:include|template) [^|]*(?:\| *(?:n?indent \d+|trim) *){0,3}-?\}\}$/;

function propagateTaint(
  { tokens, file, name: fileName }: TemplateBodyInFile,
  taintedBody: TaintedTemplateBody,
  isTaintSource: TemplateActionPredicate,
  isConditionFalse: TemplateActionPredicate,
  findIncludedBodies: (action: TemplateAction) => readonly TaintedTemplateBody[],
): void {
  const readsInput = (action: TemplateAction): boolean =>
    isTaintSource(action, fileName) || findIncludedBodies(action).some(({ hasTaintedOutput }) => hasTaintedOutput);
  if (!tokens.some(({ action }) => action && readsInput(action))) return;
  const keyLines = findYamlKeyLines(file);
  const taintedVariables = new Set<string>();
  const openBlocks: ControlBlock[] = [];
  let innermostKeyLine: EnclosingKeyLine | undefined;

  function markTainted(keyLine: YamlKeyLine | undefined, extent: TaintExtent): void {
    taintedBody.hasTaintedOutput = true;
    if (keyLine === undefined)
      taintedBody.topLevelTaintExtent = taintedBody.topLevelTaintExtent === "value" ? "value" : extent;
    else if (taintedBody.taintedLines.get(keyLine) !== "value") taintedBody.taintedLines.set(keyLine, extent);
  }

  function visitOutput(line: ParsedTemplateLine, extent: TaintExtent | undefined): void {
    if (/^\s*(?:#|---)/.test(line.textWithActionsBlanked)) return;
    const keyLine = keyLines.get(line);
    const column = findOutputIndent(line, keyLine !== undefined);
    let parent = innermostKeyLine;
    while (parent !== undefined && parent.column >= column) parent = parent.parent;
    if (keyLine !== undefined) innermostKeyLine = { keyLine, column, parent };
    if (extent === undefined) return;
    markTainted(keyLine ?? parent?.keyLine, extent);
    const isConditional = openBlocks.at(-1)?.isTainted === true;
    if (keyLine !== undefined && isConditional) markTainted(parent?.keyLine, "children");
    if (
      isConditional &&
      (line.textWithActionsBlanked.startsWith("kind:") || (taintedBody.isTopLevel && !keyLine && !parent))
    )
      taintedBody.conditionalObjectLines.add(line);
  }

  for (const { line, action } of tokens) {
    const inTaintedBlock = openBlocks.at(-1)?.isTainted === true;
    if (action === undefined) {
      if (!openBlocks.at(-1)?.isSkipped) visitOutput(line, inTaintedBlock ? "value" : undefined);
      continue;
    }
    const keyword = readControlKeyword(action);
    if (keyword === "end" || keyword === "else") innermostKeyLine = openBlocks.pop()?.parent;
    if (keyword === "end") continue;
    if (openBlocks.at(-1)?.isSkipped || isConditionFalse(action, fileName)) {
      if (keyword !== undefined)
        openBlocks.push({ isTainted: inTaintedBlock, isSkipped: true, parent: innermostKeyLine });
      continue;
    }
    const taintedIncludes = findIncludedBodies(action).filter(({ hasTaintedOutput }) => hasTaintedOutput);
    const isDirectlyTainted =
      inTaintedBlock ||
      isTaintSource(action, fileName) ||
      (action.code.match(/\$\w+|\.Values[.\w]*/g) ?? []).some((name) => taintedVariables.has(name));
    const isTainted = isDirectlyTainted || taintedIncludes.length > 0;
    if (isTainted) {
      taintedBody.actions.add(action);
      for (const callee of findIncludedBodies(action)) taintedBody.includedTemplates.add(callee);
      for (const name of findAssignedNames(action)) taintedVariables.add(name);
    }
    if (keyword !== undefined) openBlocks.push({ isTainted, isSkipped: false, parent: innermostKeyLine });
    if (!action.hasOutput || /\bfail\b/.test(action.code)) continue;
    taintedBody.hasTaintedOutput ||= isTainted;
    if (taintedIncludes.some(({ conditionalObjectLines }) => conditionalObjectLines.size > 0) && !keyLines.has(line))
      taintedBody.conditionalObjectLines.add(line);
    const isWholeOutputTainted =
      isDirectlyTainted ||
      (isTainted && !verbatimIncludePattern.test(action.code)) ||
      taintedIncludes.some(({ topLevelTaintExtent }) => topLevelTaintExtent === "value");
    const includedExtent = taintedIncludes.find(
      ({ topLevelTaintExtent }) => topLevelTaintExtent !== undefined,
    )?.topLevelTaintExtent;
    visitOutput(line, isWholeOutputTainted ? "value" : includedExtent);
  }
}

/** The variables and values that an action assigns or modifies in place. */
function findAssignedNames({ code, text }: TemplateAction): readonly string[] {
  const assignedVariables = code.slice(0, Math.max(code.indexOf("="), 0)).match(/\$\w+/g) ?? [];
  const modifiedVariable = /\b(?:set|unset|merge|mergeOverwrite|mustMerge|mustMergeOverwrite) +(\$\w+)/.exec(code)?.[1];
  const [, map, key] = /\bset +\$?(\.Values[.\w]*) +"(\w+)"/.exec(text) ?? [];
  return [...assignedVariables, modifiedVariable, map && `${map}.${key}`].filter((name) => name !== undefined);
}

/**
 * The indentation of a line's output. A list item counts as deeper than a key in the same column, which is its parent.
 */
function findOutputIndent({ textWithActionsBlanked, actions }: ParsedTemplateLine, isKeyLine: boolean): number {
  const indent = isKeyLine ? undefined : /\bn?indent (\d+)/.exec(actions.map(({ code }) => code).join(""))?.[1];
  return indent === undefined
    ? textWithActionsBlanked.search(/\S|$/) + (textWithActionsBlanked.trimStart().startsWith("-") ? 1 : 0)
    : Number(indent);
}
