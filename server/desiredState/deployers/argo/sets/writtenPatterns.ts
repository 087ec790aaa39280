/**
 * Tells from a file's text alone whether an Argo CD object in it could read another file without naming that file. This
 * happens through a glob or template in `valueFiles`, or through a Git generator's pattern. The text may itself be a
 * template. In doubt, the answer is yes.
 */

const listKeyPattern = /^([ \t-]{0,99})["']?(?:directories|files)["']?:(.*)/;
const helmListKeyPattern = /^([^#]{0,999}?)["']?\b(?:valueFiles|fileParameters)["']?:(.*)/;
const parameterListKeyPattern = /^([^#]{0,999}?)["']?\bfileParameters["']?:(.*)/;
const controlActionPattern = /^\{\{-? ?(?:if|else|end|range|with)\b[^{}]*\}\}$/;
/** A `directories` or `files` key inside a flow mapping. Its list is not parsed, and is assumed to match any file. */
const flowListKeyPattern = /[{,] ?["']?(?:directories|files)["']?:/;
const pathValuePattern = /\bpath["']?: {0,9}["']?([^\s"',}]*)/g;
/** A wildcard in the name of a YAML file, or at the end of a path. */
const valuesGlobPattern = /[*?\]][\w.-]{0,99}\.ya?ml|\/\*{1,2}["']?[ \t]{0,9}(?:[,\]]|$)/;

/** `name` is the file's path in the repository. */
export function mayMatchFile(text: string, name: string): boolean {
  const isYaml = /\.ya?ml$/.test(name);
  const helmLists = /valueFiles|fileParameters/.test(text)
    ? listLists(text, isYaml ? helmListKeyPattern : parameterListKeyPattern)
    : [];
  if (helmLists.flat().some((line) => mayAssembleName(line, name))) return true;
  if (!isYaml) return false;
  if (text.includes("valueFiles") && text.split("\n").some(hasValuesGlob)) return true;
  if (!text.includes("generators")) return false;
  return flowListKeyPattern.test(text) || listLists(text, listKeyPattern).some((lines) => mayListMatch(lines, name));
}

function hasValuesGlob(line: string): boolean {
  return /^[ \t]*-|valueFiles/.test(line) && valuesGlobPattern.test(line.replace(pathValuePattern, ""));
}

/**
 * Whether an entry with a template or variable, such as `values-{{env}}.yaml`, may expand to the file's name. Only the
 * fixed text before and after the template is compared.
 */
function mayAssembleName(line: string, name: string): boolean {
  if (controlActionPattern.test(line.trimEnd())) return false;
  const fileName = name.slice(name.lastIndexOf("/") + 1);
  return line.split(",").some((entry) => {
    const start = entry.search(/\{\{|\$\{|\$[A-Z]/);
    if (start < 0) return false;
    const rest = entry.slice(start);
    const wordsBefore = entry.slice(0, start).split(/[^\w.-]/);
    const beginning = rest.includes("/") ? "" : (wordsBefore.at(-1) ?? "");
    const textsAfterBraces = rest.split(/\}\}?(?=[\w./-])/).slice(1);
    const afterTemplate = textsAfterBraces.at(-1) ?? "";
    const [fixedEnd = ""] = /[{$]/.test(afterTemplate) ? [] : afterTemplate.split(/[^\w./-]/, 1);
    const ending = fixedEnd.slice(fixedEnd.lastIndexOf("/") + 1);
    return fileName.startsWith(beginning) && fileName.endsWith(ending);
  });
}

/** Returns the lines of each list whose key matches `keyPattern`, without comments. */
function listLists(text: string, keyPattern: RegExp): readonly (readonly string[])[] {
  const lists: string[][] = [];
  let keyIndent: number | undefined;
  for (const line of text.split("\n")) {
    const content = line.trimStart();
    const indent = line.length - content.length;
    if (content === "" || content.startsWith("#")) continue;
    // A `{{ }}` action continues the list, whatever its indentation.
    if (
      keyIndent !== undefined &&
      (indent > keyIndent || content.startsWith("{{") || (indent === keyIndent && content.startsWith("-")))
    ) {
      lists.at(-1)?.push(content);
      continue;
    }
    const [, beforeKey, afterKey = ""] = keyPattern.exec(line) ?? [];
    keyIndent = beforeKey?.length;
    if (keyIndent !== undefined) lists.push([afterKey]);
  }
  return lists;
}

/**
 * Whether a Git generator's list may match the file. Each pattern is compared up to its first wildcard. A template
 * action or YAML alias in the list could add any pattern, and so matches.
 */
function mayListMatch(lines: readonly string[], name: string): boolean {
  if (lines.some((line) => /\{\{|\*\w/.test(line.replace(pathValuePattern, "")))) return true;
  const patterns = [...lines.join("\n").matchAll(pathValuePattern)].map(([, pattern = ""]) =>
    pattern.replace(/^\.?\/|^\.$/, ""),
  );
  return patterns.some((pattern) => name.startsWith(pattern.split(/[*?[{$|>&\\]/, 1)[0] ?? ""));
}
