/** Turns the recipes of a Makefile into shell texts. Make's functions and conditions are not evaluated. */

import { getOrCompute } from "../../../../shared/util/collections.ts";
import { listShellCommands, type ShellCommand } from "./shell.ts";
import { type Blocks, createVariables, enterBlock, unknownMark, type VariableReader } from "./variables.ts";

/** Also matches a target's own variable, as in `prod: NAMESPACE = shop`. */
const assignmentPattern = /^(?:([^:=#]{1,200}): )?(export |override )?([\w.-]{1,99}) {0,99}(:{0,2}|[?+!])=/;

export function listMakefileCommands(text: string): readonly ShellCommand[] {
  const variables = createVariables();
  variables.assign("CURDIR", [], () => ".");
  const recipeLines: { readonly text: string; readonly blocks: Blocks; readonly isConditional: boolean }[] = [];
  const assignments: { readonly name: string; readonly blocks: Blocks }[] = [];
  const exportedNames = new Set<string>();
  let exportsAll = false;
  /** The blocks inside each open `ifdef` or `ifeq`. */
  const branches: Blocks[] = [];
  const blocksByTarget = new Map<string, object>();
  let currentTarget = "";

  function listBlocks(target: string | undefined): Blocks {
    const branch = branches.at(-1) ?? [];
    return target === undefined ? branch : [getOrCompute(blocksByTarget, target.trim(), () => ({})), ...branch];
  }

  function readDirective(line: string): void {
    const [keyword = "", ...names] = line.split(/[ (#]/);
    if (keyword === "else" || keyword === "endif") branches.pop();
    if (/^(?:ifn?def|ifn?eq|else)$/.test(keyword)) branches.push(enterBlock(listBlocks(undefined), {}));
    else if (line === "export" || keyword === ".EXPORT_ALL_VARIABLES:") exportsAll = true;
    else if (keyword === "export") for (const name of names) exportedNames.add(name);
    else if (keyword !== "" && line.includes(":")) currentTarget = line.slice(0, line.indexOf(":"));
  }

  function readAssignment(line: string, [head, target, modifier, name = "", operator]: RegExpExecArray): void {
    const [value = ""] = line.slice(head.length).split("#", 1);
    const isPlain = operator !== "+" && operator !== "!";
    const blocks = listBlocks(target);
    variables.assign(name, blocks, () =>
      isPlain ? expandReferences(value.trim(), variables.readIn(blocks)) : unknownMark,
    );
    assignments.push({ name, blocks });
    if (modifier === "export ") exportedNames.add(name);
  }

  for (const writtenLine of joinContinuedLines(text)) {
    const line = writtenLine.trim().replaceAll("\t", " ");
    const assignment = assignmentPattern.exec(line);
    if (writtenLine.startsWith("\t") && currentTarget !== "") {
      // Make starts a new shell for each line.
      const blocks = enterBlock(listBlocks(currentTarget), {});
      recipeLines.push({ text: line.replace(/^[@+-]{1,3}/, ""), blocks, isConditional: branches.length > 0 });
    } else if (assignment === null) readDirective(line);
    else readAssignment(line, assignment);
  }
  return listShellCommands(
    recipeLines.map((line) => ({ ...line, text: expandReferences(line.text, variables.readIn(line.blocks)) })),
    assignments
      .filter(({ name }) => exportsAll || exportedNames.has(name))
      .map(({ name, blocks }) => ({ name, blocks, value: variables.readIn(blocks)(name) ?? unknownMark })),
  );
}

function joinContinuedLines(text: string): readonly string[] {
  return text.replace(/\\\r?\n/g, " ").split(/\r?\n/);
}

/** A line that grows beyond this is no command that a person wrote. */
const maxExpandedLength = 20_000;

function expandReferences(text: string, read: VariableReader): string {
  let expanded = "";
  let index = 0;
  for (let start = text.indexOf("$"); start >= 0; start = text.indexOf("$", index)) {
    const end = findReferenceEnd(text, start);
    const name = end - start > 2 ? text.slice(start + 2, end - 1) : text.slice(start + 1, end);
    expanded += text.slice(index, start) + (name === "$" ? "$" : (read(name) ?? unknownMark));
    if (expanded.length > maxExpandedLength) return unknownMark;
    index = end;
  }
  return expanded + text.slice(index);
}

/** Finds the end of `$X`, `$(…)` or `${…}`. As in Make, only brackets of the same kind nest. */
function findReferenceEnd(text: string, start: number): number {
  const opening = text[start + 1];
  if (opening !== "(" && opening !== "{") return start + 2;
  const closing = opening === "(" ? ")" : "}";
  let depth = 0;
  for (let index = start + 1; index < text.length; index++) {
    if (text[index] === opening) depth++;
    else if (text[index] === closing && --depth === 0) return index + 1;
  }
  return text.length;
}
