/**
 * Parses one YAML document into its classification, objects and problems.
 * Invariant: never throws, marks at most one line per problem, and ignores documents that are not objects to apply.
 */
import { printPath } from "../fieldpath/printPath.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../fieldpath/value.ts";
import { findBundledKind } from "../schema/bundled.ts";
import { deducedType } from "../schema/deduced.ts";
import { evaluate, type LostKey } from "../yaml/evaluate.ts";
import { type MapNode, resolveAlias, YamlError, type YamlNode } from "../yaml/node.ts";
import { isForTool } from "./couldBeManifest.ts";
import { type DocumentTrees, readTrees } from "./documents.ts";
import { checkMetadata, inheritListType } from "./kubectlValues.ts";
import { endOfLine, startOfLine } from "./lineIndex.ts";
import { locate } from "./locate.ts";
import type { Directives, ManifestDocument, ManifestObject, ManifestProblem, Range } from "./model.ts";

/** Longer texts would hold up the editor. */
const maxLength = 3 * 1024 * 1024;

/** Parses one of the documents that `splitDocuments` returns. */
export function parseDocument(text: string): ManifestDocument {
  if (text.length > maxLength) {
    const message = "documents over 3 MiB are not checked";
    return { text, kind: "tooLarge", problems: [createProblem("too-large", message, lineRange(text, 0), "warning")], objects: [] };
  }
  const read = readTrees(text);
  const wrongLine = read.error === undefined ? text.length : startOfLine(text, read.error.start);
  if (read.sawTemplate || hasTemplateLine(text.slice(wrongLine))) return createPlainDocument(text, "template");
  if (read.error !== undefined) return createPlainDocument(text, "broken", [toSyntaxProblem(text, read.error)]);
  const problems: ManifestProblem[] = [...findTextAfterEnd(text, read)];
  const roots: { readonly node: YamlNode; readonly value: Value }[] = [];
  try {
    for (const node of read.roots) {
      const { value, lostKeys } = evaluate(node);
      if (value !== null) roots.push({ node, value });
      for (const key of lostKeys) problems.push({ code: "duplicate-key", ...describeLostKey(text, key) });
    }
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
    return createPlainDocument(text, "broken", [toSyntaxProblem(text, error)]);
  }
  if (roots.length === 0) return createPlainDocument(text, "empty", problems);
  if (text.includes("ENC[") && roots.some(({ value }) => isMap(valueAt(value, "sops")))) return createPlainDocument(text, "encrypted");
  const objects = roots.flatMap(({ node, value }) => listObjects(text, node, value));
  const [lacks] = roots.flatMap(({ value }) => listMissingIdentity(value));
  if (objects.length === 0) return { ...createPlainDocument(text, "other", problems), ...(lacks && { lacks }) };
  for (const { node, value } of roots) {
    const problem = checkMetadata(value);
    const root = resolveAlias(node);
    if (problem === undefined || root.kind !== "map") continue;
    const location = locate({ source: { text, root } }, problem.path, deducedType).find(({ effective }) => effective);
    const { start, end } = location?.value ?? root;
    problems.push(
      createProblem("bad-object", `${printPath(problem.path).slice(1)} must be ${problem.wanted}`, wordRange(text, start, end)),
    );
  }
  return { text, kind: "objects", problems, objects, ...(lacks && { lacks }) };
}

function createPlainDocument(text: string, kind: ManifestDocument["kind"], problems: readonly ManifestProblem[] = []): ManifestDocument {
  return { text, kind, problems, objects: [] };
}

/** The document's object, or the items of a list; those without a name are skipped. */
function listObjects(text: string, node: YamlNode, value: Value): ManifestObject[] {
  const kind = stringAt(value, "kind") ?? "";
  const apiVersion = stringAt(value, "apiVersion") ?? "";
  const root = resolveAlias(node);
  if (root.kind !== "map" || kind === "" || apiVersion === "" || isForTool(apiVersion, kind)) return [];
  const directives = parseDirectives(text);
  const items = root.entries.findLast((entry) => entry.name === "items");
  if (items === undefined || !Array.isArray(valueAt(value, "items"))) return toManifestObject(text, root, value, directives);
  const list = resolveAlias(items.value);
  if (list.kind !== "list") return [];
  return list.entries.flatMap((entry, index) => {
    const item = inheritListType(list.value?.[index] ?? null, kind.replace(/List$/, ""), apiVersion);
    const at = resolveAlias(entry.value);
    return at.kind === "map" && item !== undefined ? toManifestObject(text, at, item, directives) : [];
  });
}

/** Other YAML may have a `kind` or `metadata` too, so only a document with most of an object's identity counts as one. */
function listMissingIdentity(value: Value): readonly NonNullable<ManifestDocument["lacks"]>[] {
  const [apiVersion = "", kind = ""] = [stringAt(value, "apiVersion"), stringAt(value, "kind")];
  if (isForTool(apiVersion, kind)) return [];
  const items = valueAt(value, "items");
  if (isList(items))
    return apiVersion === "" || kind === ""
      ? []
      : items.flatMap((item) => listMissingIdentity(inheritListType(item, kind.replace(/List$/, ""), apiVersion) ?? null));
  const hasMetadata = valueAt(value, "metadata") !== undefined;
  const isNamed = ["name", "generateName"].some((key) => (stringAt(value, "metadata", key) ?? "") !== "");
  if (apiVersion === "") return isNamed && /^[A-Z]/.test(kind) && kind !== "Kustomization" ? ["apiVersion"] : [];
  if (kind === "") return isNamed ? ["kind"] : [];
  return !isNamed && (hasMetadata || findBundledKind(apiVersion, kind) !== undefined) ? ["metadata.name"] : [];
}

function toManifestObject(text: string, root: MapNode, value: Value, directives: Directives): ManifestObject[] {
  const name = stringAt(value, "metadata", "name") || undefined;
  const generateName = stringAt(value, "metadata", "generateName") || undefined;
  if (name === undefined && generateName === undefined) return [];
  return [
    {
      apiVersion: stringAt(value, "apiVersion") ?? "",
      kind: stringAt(value, "kind") ?? "",
      name,
      generateName,
      namespace: stringAt(value, "metadata", "namespace") || undefined,
      value,
      range: { start: root.start, end: root.end },
      source: { text, root },
      directives,
    },
  ];
}

function toSyntaxProblem(text: string, error: YamlError): ManifestProblem {
  const marker = error.code === "syntax" ? /^(?:<{7}|={7}|>{7})(?:[ \r\n]|$)/m.exec(text) : null;
  if (marker !== null) return createProblem("syntax", "a merge conflict is not resolved here", lineRange(text, marker.index));
  return createProblem(error.code, error.message, wordRange(text, error.start, error.end));
}

/** kubectl reads one document between two separator lines, and drops what follows it. */
function findTextAfterEnd(text: string, { end, json }: DocumentTrees): ManifestProblem[] {
  if (json) return [];
  const rest = /(?<=^|\n)(?!(?:\.\.\.)?[ \t\r]*(?:#[^\n]*)?(?:\n|$)).+/.exec(text.slice(end).replace(/^[ \t]*#.*/, ""));
  if (rest === null) return [];
  const lost = text.slice(end).indexOf(rest[0]);
  return [createProblem("text-after-document-end", "Ignored: the document ended before this text", lineRange(text, end + lost), "warning")];
}

/**
 * Whether a line, an item or a value begins with `{{` or Jinja's `{%`: for texts that do not parse. Braces inside a value are data, such as the
 * templates of alerting rules and workflows.
 */
function hasTemplateLine(text: string): boolean {
  return /^(?:[ \t-]*|[^"'#\r\n\u2028\u2029]*:[ \t]+)\{[{%]/m.test(text);
}

/**
 * The comments at the head of a text that say who applies, `# field-manager: NAME`, `# apply-with: METHOD` and `# apply-partial: true`.
 * Those of a whole file hold for all its documents that have none of their own.
 */
export function parseDirectives(text: string): Directives {
  const directives: { manager?: string; applyWith?: string; partial?: boolean } = {};
  for (const [written] of text.slice(text.startsWith("---") ? 3 : 0).matchAll(/[^\r\n]+/g)) {
    const line = written.trim();
    if (line !== "" && !line.startsWith("#")) break;
    const [, name, value] = /^#\s*(field-manager|apply-with|apply-partial):\s*(\S+)$/.exec(line) ?? [];
    if (name === "field-manager" && value !== undefined) directives.manager ??= value;
    if (name === "apply-with" && value !== undefined) directives.applyWith ??= value;
    if (name === "apply-partial" && (value === "true" || value === "false")) directives.partial ??= value === "true";
  }
  return directives;
}

function createProblem(
  code: ManifestProblem["code"],
  message: string,
  range: Range,
  severity: ManifestProblem["severity"] = "error",
): ManifestProblem {
  return { code, severity, message, range };
}

export function describeLostKey(text: string, { entry, name }: LostKey): Omit<ManifestProblem, "code"> {
  const key = entry.key as YamlNode;
  const message = `Ignored: "${name}" is written again below`;
  return { severity: "warning", message, range: wordRange(text, key.start, key.end) };
}

/** Clips a range to its first line. An empty range becomes the next word, or the last character at the end of the text. */
export function wordRange(text: string, start: number, end: number): Range {
  if (start >= text.trimEnd().length) return lastCharacter(text);
  const word = start === end ? (/^[^\s:,]+/.exec(text.slice(start, start + 100))?.[0].length ?? 1) : end - start;
  return { start, end: Math.max(Math.min(start + word, endOfLine(text, start)), start + 1) };
}

/** The line at an offset, without the blanks around it. */
function lineRange(text: string, offset: number): Range {
  const start = offset + (/^[ \t]*/.exec(text.slice(offset, endOfLine(text, offset)))?.[0].length ?? 0);
  const end = start + text.slice(start, endOfLine(text, start)).trimEnd().length;
  return wordRange(text, start, end);
}

function lastCharacter(text: string): Range {
  const end = text.trimEnd().length;
  return { start: Math.max(end - 1, 0), end };
}
