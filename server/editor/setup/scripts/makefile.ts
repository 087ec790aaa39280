/** Turns the recipes of a Makefile into shell texts. Make's functions and conditions are not evaluated. */

import { listShellCommands, type ShellCommand } from "./shell.ts";
import { createVariables, unknownMark, type Variables } from "./variables.ts";

/** Also matches a target's own variable, as in `prod: NAMESPACE = shop`. */
const assignmentPattern = /^(?:[^:=#]{1,200}: )?(?:export |override )?([\w.-]{1,99}) {0,99}(:{0,2}|[?+!])=/;

export function listMakefileCommands(text: string): readonly ShellCommand[] {
  const variables = createVariables();
  variables.assign("CURDIR", () => ".");
  const recipeLines: string[] = [];
  for (const line of joinContinuedLines(text)) {
    if (line.startsWith("\t")) recipeLines.push(line.trimStart().replace(/^[@+-]{1,3}/, ""));
    else readAssignment(line.trim().replaceAll("\t", " "), variables);
  }
  // Make starts a new shell for each line.
  return listShellCommands(recipeLines.map((line) => ({ text: expandReferences(line, variables) })));
}

function joinContinuedLines(text: string): readonly string[] {
  return text.replace(/\\\r?\n/g, " ").split(/\r?\n/);
}

function readAssignment(line: string, variables: Variables): void {
  const [head, name, operator] = assignmentPattern.exec(line) ?? [];
  if (head === undefined || name === undefined) return;
  const [value = ""] = line.slice(head.length).split("#", 1);
  const isPlain = operator !== "+" && operator !== "!";
  variables.assign(name, () => (isPlain ? expandReferences(value.trim(), variables) : unknownMark));
}

/** A line that grows beyond this is no command that a person wrote. */
const maxExpandedLength = 20_000;

function expandReferences(text: string, variables: Variables): string {
  let expanded = "";
  let index = 0;
  for (let start = text.indexOf("$"); start >= 0; start = text.indexOf("$", index)) {
    const end = findReferenceEnd(text, start);
    const name = end - start > 2 ? text.slice(start + 2, end - 1) : text.slice(start + 1, end);
    expanded += text.slice(index, start) + (name === "$" ? "$" : (variables.read(name) ?? unknownMark));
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
