/**
 * Lists the commands of shell texts, as words. Nothing is run or evaluated: a variable is replaced only if the texts give
 * it one plain value.
 */

import path from "node:path";
import { type Assignment, type Command, forEachChild, parse, type SyntaxNode, type WordPart } from "unbash";
import type { Word } from "../../../../shared/deployCommand/flagSyntax.ts";
import { createVariables, unknownMark, type Variables } from "./variables.ts";

export interface ShellText {
  readonly text: string;
  /** The folder in which it starts, relative to that of its file. */
  readonly folder?: string | undefined;
}

export interface ShellCommand {
  readonly words: readonly Word[];
  /** Where a literal `cd` has led, relative to the folder in which the file runs. */
  readonly folder: string;
}

type ShellWord = Extract<SyntaxNode, { readonly type: "Word" }>;

/** `givenValues` are the variables that the file sets outside its shell texts. */
export function listShellCommands(
  texts: readonly ShellText[],
  givenValues: Iterable<readonly [name: string, value: string]> = [],
): readonly ShellCommand[] {
  const variables = createVariables();
  for (const [name, value] of givenValues) variables.assign(name, () => value);
  const scripts = texts.flatMap(({ text, folder = "." }) => {
    const script = parse(text);
    // The parser recovers from errors with a tree that may say something else than the text.
    return script.errors?.length ? [] : { script, folder };
  });
  for (const { script } of scripts) collectAssignments(script, variables);
  const commands: ShellCommand[] = [];
  for (const { script, folder } of scripts) collectCommands(script, { folder }, variables, commands);
  return commands;
}

function collectAssignments(node: SyntaxNode, variables: Variables): void {
  const assignUnknown = ({ value }: ShellWord): void => variables.assign(value, () => unknownMark);
  if (node.type === "For" || node.type === "Select") assignUnknown(node.name);
  if (node.type === "Command") {
    if (node.name?.value === "read") for (const word of node.args) if (word.type === "Word") assignUnknown(word);
    // An assignment before a command's name holds for that command alone, and not in its arguments.
    for (const assignment of node.name === undefined ? node.prefix : node.args)
      if (assignment.type === "Assignment") variables.assign(assignment.name, () => readValue(assignment, variables));
  }
  forEachChild(node, (child) => collectAssignments(child, variables));
}

function readValue({ value, append, index }: Assignment, variables: Variables): string {
  return value.type === "Word" && !append && index === undefined ? expandWord(value, variables) : unknownMark;
}

function collectCommands(
  node: SyntaxNode,
  shell: { folder: string },
  variables: Variables,
  commands: ShellCommand[],
): void {
  if (node.type !== "Command") {
    const innerShell = node.type === "Subshell" || node.type === "Function" ? { ...shell } : shell;
    forEachChild(node, (child) => collectCommands(child, innerShell, variables, commands));
    return;
  }
  const words = listWords(node, variables);
  const [program, target] = words;
  if (!["cd", "pushd", "popd"].includes(program?.text ?? "")) commands.push({ words, folder: shell.folder });
  // An unknown folder is mostly the script's own or the repository's, which are tried anyway.
  else shell.folder = target === undefined || target.isUnknown ? "." : path.posix.join(shell.folder, target.text);
}

function listWords({ name, args }: Command, variables: Variables): readonly Word[] {
  const shellWords = [name, ...args].filter((word) => word?.type === "Word");
  return shellWords.flatMap((word) => {
    const text = expandWord(word, variables);
    // The shell splits a variable without quotes into words, as in `helm upgrade $FLAGS`.
    const isSplit = word.parts?.every(({ type }) => type === "SimpleExpansion" || type === "ParameterExpansion");
    return (isSplit ? text.split(/\s+/).filter(Boolean) : [text]).map(toWord);
  });
}

function toWord(text: string): Word {
  return text.includes(unknownMark) ? { text, isUnknown: true } : { text };
}

function expandWord({ parts, value }: ShellWord, variables: Variables): string {
  return parts === undefined ? value : expandParts(parts, variables);
}

function expandParts(parts: readonly WordPart[], variables: Variables): string {
  return parts.map((part) => expandPart(part, variables)).join("");
}

function expandPart(part: WordPart, variables: Variables): string {
  switch (part.type) {
    case "Literal":
    case "SingleQuoted":
    case "AnsiCQuoted":
      return part.value;
    case "DoubleQuoted":
      return expandParts(part.parts, variables);
    case "SimpleExpansion":
      return variables.read(part.text.slice(1)) ?? unknownMark;
    case "ParameterExpansion": {
      const { parameter, prefix, index, operation } = part;
      if (prefix !== undefined || index !== undefined) return unknownMark;
      if (operation === undefined) return variables.read(parameter) ?? unknownMark;
      const hasDefault = operation.type === "Default" && /^:?[-=]$/.test(operation.operator);
      return hasDefault ? variables.read(parameter) || expandWord(operation.operand, variables) : unknownMark;
    }
    // A value such as `hosts[0]=a` matches no file, so the shell leaves it as it is.
    case "Glob":
      return part.kind === "bracket" ? `[${expandParts(part.parts, variables)}]` : unknownMark;
    default:
      return unknownMark;
  }
}
