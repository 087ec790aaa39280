/**
 * Lists the commands of shell texts, as words. Nothing is run or evaluated: a variable is replaced only if the texts give
 * it one plain value, under no condition.
 */

import path from "node:path";
import { type Assignment, type Command, forEachChild, parse, type SyntaxNode, type WordPart } from "unbash";
import type { Word } from "../../../../shared/deployCommand/flagSyntax.ts";
import { getOrCompute } from "../../../../shared/util/collections.ts";
import {
  type Blocks,
  createVariables,
  enterBlock,
  unknownMark,
  type VariableReader,
  type Variables,
} from "./variables.ts";

export interface ShellText {
  readonly text: string;
  /** The folder in which it starts, relative to that of its file. */
  readonly folder?: string | undefined;
  readonly blocks?: Blocks;
  readonly isConditional?: boolean;
}

export interface ShellCommand {
  readonly words: readonly Word[];
  /** Where a literal `cd` has led, relative to the folder in which the file runs. */
  readonly folder: string;
  /** Whether a condition decides if it runs. */
  readonly isConditional: boolean;
  /** Reads a variable of the command's environment. Undefined if the file does not set it. */
  readEnvironment(name: string): Word | undefined;
}

/** A variable that the file puts into the environment of the shell texts in these blocks. */
export interface GivenVariable {
  readonly name: string;
  readonly value: string;
  readonly blocks: Blocks;
}

type Place = Required<Pick<ShellText, "blocks" | "isConditional">>;

type ShellWord = Extract<SyntaxNode, { readonly type: "Word" }>;

export function listShellCommands(
  texts: readonly ShellText[],
  givenVariables: readonly GivenVariable[] = [],
): readonly ShellCommand[] {
  const variables = createVariables();
  for (const { name, value, blocks } of givenVariables) variables.assign(name, blocks, () => value);
  const scripts = texts.flatMap(({ text, folder = ".", blocks = [], isConditional = false }) => {
    const script = parse(text);
    // The parser recovers from errors with a tree that may say something else than the text.
    return script.errors?.length ? [] : { script, folder, place: { blocks, isConditional } };
  });
  for (const { script, place } of scripts) collectAssignments(script, place, variables);
  const commands: ShellCommand[] = [];
  /** The index of the first command that has the variable in its environment. */
  const exportIndexesByName = new Map(givenVariables.map(({ name }) => [name, 0]));

  function addCommand(node: Command, { blocks, isConditional }: Place, shell: { folder: string }): void {
    const read = variables.readIn(blocks);
    const words = listWords(node, read);
    const [program, target] = words;
    const index = commands.length;
    function readEnvironment(name: string): Word | undefined {
      const own = node.prefix.findLast((prefix) => prefix.type === "Assignment" && prefix.name === name);
      if (own?.type === "Assignment") return toWord(readValue(own, read));
      const value = read(name);
      // The caller of the script may have exported a variable that the script only sets.
      const isExported = (exportIndexesByName.get(name) ?? Number.POSITIVE_INFINITY) <= index;
      return value === undefined ? undefined : toWord(isExported ? value : unknownMark);
    }
    if (program?.text === "export")
      for (const argument of node.args)
        getOrCompute(exportIndexesByName, argument.type === "Word" ? argument.value : argument.name, () => index);
    if (!folderPrograms.includes(program?.text ?? ""))
      commands.push({ words, folder: shell.folder, isConditional, readEnvironment });
    // After `cd "$DIR"` with an unknown DIR, paths are taken as they are written. Such a variable usually names the
    // folder of the script or the top of the repository, and relative paths are looked up from both.
    else shell.folder = target === undefined || target.isUnknown ? "." : path.posix.join(shell.folder, target.text);
  }

  function collectCommands(node: SyntaxNode, place: Place, shell: { folder: string }): void {
    const innerShell = node.type === "Subshell" || node.type === "Function" ? { ...shell } : shell;
    if (node.type === "Command") addCommand(node, place, shell);
    else visitChildren(node, place, (child, childPlace) => collectCommands(child, childPlace, innerShell));
  }

  for (const { script, place, folder } of scripts) collectCommands(script, place, { folder });
  return commands;
}

const folderPrograms: readonly string[] = ["cd", "pushd", "popd"];
const branchingTypes: readonly SyntaxNode["type"][] = ["If", "Case", "While"];
const enclosingTypes: readonly SyntaxNode["type"][] = ["Function", "Subshell", "For", "ArithmeticFor", "Select"];

function visitChildren(node: SyntaxNode, place: Place, visit: (child: SyntaxNode, place: Place) => void): void {
  let isBranch = branchingTypes.includes(node.type);
  forEachChild(node, (child) => {
    const blocks = isBranch || enclosingTypes.includes(node.type) ? enterBlock(place.blocks, child) : place.blocks;
    visit(child, { blocks, isConditional: place.isConditional || isBranch });
    if (node.type === "AndOr") isBranch ||= !isPreparation(child);
  });
}

/** Whether the command before `&&` tests nothing, as in `cd chart && helm upgrade`. */
function isPreparation(node: SyntaxNode): boolean {
  return node.type === "Command" && [...folderPrograms, "export"].includes(node.name?.value ?? "");
}

function collectAssignments(node: SyntaxNode, place: Place, variables: Variables): void {
  const { blocks } = place;
  const assignUnknown = ({ value }: ShellWord): void => variables.assign(value, blocks, () => unknownMark);
  if (node.type === "For" || node.type === "Select") assignUnknown(node.name);
  if (node.type === "Command") {
    const program = node.name?.value;
    if (program === "read" || program === "unset")
      for (const word of node.args) if (word.type === "Word") assignUnknown(word);
    // An assignment before a command's name holds for that command alone, and not in its arguments.
    for (const assignment of program === undefined ? node.prefix : node.args)
      if (assignment.type === "Assignment")
        variables.assign(assignment.name, blocks, () => readValue(assignment, variables.readIn(blocks)));
  }
  visitChildren(node, place, (child, childPlace) => collectAssignments(child, childPlace, variables));
}

function readValue({ value, append, index }: Assignment, read: VariableReader): string {
  return value.type === "Word" && !append && index === undefined ? expandWord(value, read) : unknownMark;
}

function listWords({ name, args }: Command, read: VariableReader): readonly Word[] {
  const shellWords = [name, ...args].filter((word) => word?.type === "Word");
  return shellWords.flatMap((word) => {
    const text = expandWord(word, read);
    // The shell splits a variable without quotes into words, as in `helm upgrade $FLAGS`.
    const isSplit = word.parts?.every(({ type }) => type === "SimpleExpansion" || type === "ParameterExpansion");
    return (isSplit ? text.split(/\s+/).filter(Boolean) : [text]).map(toWord);
  });
}

function toWord(text: string): Word {
  return text.includes(unknownMark) ? { text, isUnknown: true } : { text };
}

function expandWord({ parts, value }: ShellWord, read: VariableReader): string {
  return parts === undefined ? value : expandParts(parts, read);
}

function expandParts(parts: readonly WordPart[], read: VariableReader): string {
  return parts.map((part) => expandPart(part, read)).join("");
}

function expandPart(part: WordPart, read: VariableReader): string {
  switch (part.type) {
    case "Literal":
    case "SingleQuoted":
    case "AnsiCQuoted":
      return part.value;
    case "DoubleQuoted":
      return expandParts(part.parts, read);
    case "SimpleExpansion":
      return read(part.text.slice(1)) ?? unknownMark;
    case "ParameterExpansion": {
      const { parameter, prefix, index, operation } = part;
      if (prefix !== undefined || index !== undefined) return unknownMark;
      if (operation === undefined) return read(parameter) ?? unknownMark;
      const hasDefault = operation.type === "Default" && /^:?[-=]$/.test(operation.operator);
      return hasDefault ? read(parameter) || expandWord(operation.operand, read) : unknownMark;
    }
    // A value such as `hosts[0]=a` matches no file, so the shell leaves it as it is.
    case "Glob":
      return part.kind === "bracket" ? `[${expandParts(part.parts, read)}]` : unknownMark;
    default:
      return unknownMark;
  }
}
