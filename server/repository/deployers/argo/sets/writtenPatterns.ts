/**
 * Tells from a text alone, which may be a template, whether Argo CD could come across a file without being given its name: by a pattern of
 * values files, or by one of a Git generator. It errs towards yes.
 */

const listKeyPattern = /^([ \t-]{0,99})["']?(?:directories|files)["']?:(.*)/;
/** Such a key in the middle of a line belongs to a flow mapping, whose end is not looked for. */
const flowListKeyPattern = /[{,] ?["']?(?:directories|files)["']?:/;
const pathValuePattern = /\bpath["']?: {0,9}["']?([^\s"',}]*)/g;
/** A wildcard in the name of a YAML file, or at the end of a path. */
const valuesGlobPattern = /[*?\]][\w.-]{0,99}\.ya?ml|\/\*{1,2}["']?[ \t]{0,9}(?:[,\]]|$)/;

/** `name` is the file's path in the repository. */
export function mayMatchFile(text: string, name: string): boolean {
  if (text.includes("valueFiles") && text.split("\n").some(hasValuesGlob)) return true;
  if (!text.includes("generators")) return false;
  return flowListKeyPattern.test(text) || listGeneratorLists(text).some((lines) => mayListMatch(lines, name));
}

function hasValuesGlob(line: string): boolean {
  return /^[ \t]*-|valueFiles/.test(line) && valuesGlobPattern.test(line.replace(pathValuePattern, ""));
}

/** Returns the lines of each `directories` and `files` list, without comments. */
function listGeneratorLists(text: string): readonly (readonly string[])[] {
  const lists: string[][] = [];
  let keyIndent: number | undefined;
  for (const line of text.split("\n")) {
    const content = line.trimStart();
    const indent = line.length - content.length;
    if (content === "" || content.startsWith("#")) continue;
    // A template's actions may stand at any depth.
    if (keyIndent !== undefined && (indent > keyIndent || content.startsWith("{{") || (indent === keyIndent && content.startsWith("-")))) {
      lists.at(-1)?.push(content);
      continue;
    }
    const [, beforeKey, afterKey = ""] = listKeyPattern.exec(line) ?? [];
    keyIndent = beforeKey?.length;
    if (keyIndent !== undefined) lists.push([afterKey]);
  }
  return lists;
}

/** A pattern counts by its fixed beginning. An action or an alias may add any other. */
function mayListMatch(lines: readonly string[], name: string): boolean {
  if (lines.some((line) => /\{\{|\*\w/.test(line.replace(pathValuePattern, "")))) return true;
  const patterns = [...lines.join("\n").matchAll(pathValuePattern)].map(([, pattern = ""]) => pattern.replace(/^\.?\/|^\.$/, ""));
  return patterns.some((pattern) => name.startsWith(pattern.split(/[*?[{$|>&\\]/, 1)[0] ?? ""));
}
