/**
 * Parses one YAML document into its classification, objects and problems.
 * Invariant: never throws, marks at most one line per problem, and ignores documents that are not objects to apply.
 */

import { printPath } from "../fieldpath/printPath.ts";
import { isList, isMap, listAt, stringAt, type Value, valueAt } from "../fieldpath/value.ts";
import { findBundledKind } from "../schema/bundled.ts";
import { deducedType } from "../schema/deduced.ts";
import type { OverriddenDuplicateKey } from "../yaml/evaluate.ts";
import { type MapNode, resolveAlias, YamlError, type YamlNode } from "../yaml/node.ts";
import { isLocalToolConfig } from "./couldBeManifest.ts";
import { type DocumentSyntaxTrees, evaluateTrees, parseDocumentTrees } from "./documents.ts";
import { isLockedByGitCrypt } from "./gitCrypt.ts";
import { findMetadataTypeError, inheritTypeMetaFromList } from "./kubectlValues.ts";
import { endOfLine, startOfLine } from "./lineIndex.ts";
import { findFieldLocations } from "./locate.ts";
import type { ApplyDirectiveComments, ManifestDocument, ManifestObject, ManifestProblem, Range } from "./model.ts";

/** Longer YAML documents are not parsed, because that would block the editor. The API server takes no larger request. */
export const maxDocumentLength: number = 3 * 1024 * 1024;
/** kubectl sends each item of a List by itself. */
const maxListLength = 32 * 1024 * 1024;

/** Whether a document is too long to be parsed. */
export function isDocumentTooLarge(text: string): boolean {
  return text.length > maxDocumentLength && (text.length > maxListLength || !/^items:|"items" ?: ?\[/m.test(text));
}

export const tooLargeReason = "larger than 3 MiB for an object, or 32 MiB for a List";

/** Parses one of the documents that `splitDocuments` returns. */
export function parseDocument(text: string): ManifestDocument {
  if (isLockedByGitCrypt(text)) return createObjectlessDocument(text, "encrypted");
  if (isDocumentTooLarge(text)) return createOversizedDocument(text);
  const parseResult = parseDocumentTrees(text);
  const errorLineStart = parseResult.error === undefined ? text.length : startOfLine(text, parseResult.error.start);
  if (parseResult.hasTemplateSyntax || hasTemplateLine(text.slice(errorLineStart)))
    return createObjectlessDocument(text, "template");
  const trees = evaluateTrees(parseResult);
  if (trees instanceof YamlError) return createObjectlessDocument(text, "broken", [toSyntaxProblem(text, trees)]);
  const problems = findTextAfterDocumentEnd(text, parseResult);
  for (const key of trees.flatMap(({ overriddenKeys }) => overriddenKeys))
    problems.push({ code: "duplicate-key", ...describeDuplicateKey(text, key) });
  const roots = trees.filter(({ value }) => value !== null);
  if (roots.length === 0) return createObjectlessDocument(text, "empty", problems);
  if (text.includes("ENC[") && roots.some(({ value }) => isMap(valueAt(value, "sops"))))
    return createObjectlessDocument(text, "encrypted");
  const objects = roots.flatMap(({ node, value }) => listObjects(text, node, value));
  if (objects.some(({ range }) => range.end - range.start > maxDocumentLength)) return createOversizedDocument(text);
  const [missingIdentityField] = roots.flatMap(({ value }) => listMissingIdentityFields(value));
  const defects = {
    ...(missingIdentityField && { lacks: missingIdentityField }),
    ...(roots.some(({ value }) => isObjectList(value) && listAt(value, "items").some(isObjectList)) && {
      hasNestedList: true as const,
    }),
  };
  if (objects.length === 0) return { ...createObjectlessDocument(text, "other", problems), ...defects };
  for (const { node, value } of roots) {
    const problem = findMetadataTypeError(value);
    const root = resolveAlias(node);
    if (problem === undefined || root.kind !== "map") continue;
    const location = findFieldLocations({ source: { text, root } }, problem.path, deducedType).find(
      ({ effective }) => effective,
    );
    const { start, end } = location?.value ?? root;
    const message = `${printPath(problem.path).slice(1)} must be ${problem.expectedType}`;
    problems.push(createProblem("bad-object", message, toDiagnosticRange(text, start, end)));
  }
  return { text, kind: "objects", problems, objects, ...defects };
}

function isObjectList(value: Value): boolean {
  return (
    stringAt(value, "apiVersion") !== undefined &&
    stringAt(value, "kind")?.endsWith("List") === true &&
    isList(valueAt(value, "items"))
  );
}

function createOversizedDocument(text: string): ManifestDocument {
  const problem = createProblem("too-large", `Not checked: ${tooLargeReason}`, getTrimmedLineRange(text, 0), "warning");
  return createObjectlessDocument(text, "tooLarge", [problem]);
}

function createObjectlessDocument(
  text: string,
  kind: ManifestDocument["kind"],
  problems: readonly ManifestProblem[] = [],
): ManifestDocument {
  return { text, kind, problems, objects: [] };
}

/** The document's object, or the items of a list; those without a name are skipped. */
function listObjects(text: string, node: YamlNode, value: Value): ManifestObject[] {
  const kind = stringAt(value, "kind") ?? "";
  const apiVersion = stringAt(value, "apiVersion") ?? "";
  const root = resolveAlias(node);
  if (root.kind !== "map" || kind === "" || apiVersion === "" || isLocalToolConfig(apiVersion, kind)) return [];
  const directives = parseDirectiveComments(text);
  const itemsEntry = root.entries.findLast((entry) => entry.name === "items");
  if (itemsEntry === undefined || !Array.isArray(valueAt(value, "items")))
    return toManifestObject(text, root, value, directives);
  const list = resolveAlias(itemsEntry.value);
  if (list.kind !== "list") return [];
  return list.entries.flatMap((entry, index) => {
    const itemValue = list.value?.[index] ?? null;
    if (isObjectList(itemValue)) return listObjects(text, entry.value, itemValue);
    const item = inheritTypeMetaFromList(itemValue, kind.replace(/List$/, ""), apiVersion);
    const itemNode = resolveAlias(entry.value);
    return itemNode.kind === "map" && item !== undefined ? toManifestObject(text, itemNode, item, directives) : [];
  });
}

/**
 * Lists the identifying fields (apiVersion, kind or name) that a document's objects lack. Other YAML may have a `kind`
 * or `metadata` too, so a document counts as an object only if it has most of its identity.
 */
function listMissingIdentityFields(value: Value): readonly NonNullable<ManifestDocument["lacks"]>[] {
  const apiVersion = stringAt(value, "apiVersion") ?? "";
  const kind = stringAt(value, "kind") ?? "";
  if (isLocalToolConfig(apiVersion, kind)) return [];
  const items = valueAt(value, "items");
  if (isList(items)) {
    if (apiVersion === "" || kind === "") return [];
    const toObject = (item: Value): Value =>
      inheritTypeMetaFromList(item, kind.replace(/List$/, ""), apiVersion) ?? item;
    return items.map(toObject).flatMap(listMissingIdentityFields);
  }
  const hasMetadata = valueAt(value, "metadata") !== undefined;
  const isNamed = ["name", "generateName"].some((key) => (stringAt(value, "metadata", key) ?? "") !== "");
  if (apiVersion === "") return isNamed && /^[A-Z]/.test(kind) && kind !== "Kustomization" ? ["apiVersion"] : [];
  if (kind === "") return isNamed ? ["kind"] : [];
  return !isNamed && (hasMetadata || findBundledKind(apiVersion, kind) !== undefined) ? ["metadata.name"] : [];
}

function toManifestObject(
  text: string,
  root: MapNode,
  value: Value,
  directives: ApplyDirectiveComments,
): ManifestObject[] {
  const identity = readObjectIdentity(value);
  return identity === undefined
    ? []
    : [{ ...identity, value, range: { start: root.start, end: root.end }, source: { text, root }, directives }];
}

/** Undefined for an object without a name. */
export function readObjectIdentity(
  value: Value,
): Pick<ManifestObject, "apiVersion" | "kind" | "name" | "generateName" | "namespace"> | undefined {
  const name = stringAt(value, "metadata", "name") || undefined;
  const generateName = stringAt(value, "metadata", "generateName") || undefined;
  if (name === undefined && generateName === undefined) return undefined;
  return {
    apiVersion: stringAt(value, "apiVersion") ?? "",
    kind: stringAt(value, "kind") ?? "",
    name,
    generateName,
    namespace: stringAt(value, "metadata", "namespace") || undefined,
  };
}

function toSyntaxProblem(text: string, error: YamlError): ManifestProblem {
  const conflictMarker = error.code === "syntax" ? /^(?:<{7}|={7}|>{7})(?:[ \r\n]|$)/m.exec(text) : null;
  if (conflictMarker !== null)
    return createProblem(
      "syntax",
      "a merge conflict is not resolved here",
      getTrimmedLineRange(text, conflictMarker.index),
    );
  return createProblem(error.code, error.message, toDiagnosticRange(text, error.start, error.end));
}

/**
 * Warns about text after the end of the YAML document. kubectl reads only one document between two `---` lines, and
 * ignores the rest.
 */
function findTextAfterDocumentEnd(text: string, { parseEndOffset, isJson }: DocumentSyntaxTrees): ManifestProblem[] {
  if (isJson) return [];
  const trailingTextMatch = /(?<=^|\n)(?!(?:\.\.\.)?[ \t\r]*(?:#[^\n]*)?(?:\n|$)).+/.exec(
    text.slice(parseEndOffset).replace(/^[ \t]*#.*/, ""),
  );
  if (trailingTextMatch === null) return [];
  const trailingTextOffset = text.slice(parseEndOffset).indexOf(trailingTextMatch[0]);
  const range = getTrimmedLineRange(text, parseEndOffset + trailingTextOffset);
  return [createProblem("text-after-document-end", "Ignored: the document ended before this text", range, "warning")];
}

/**
 * Whether a line, list item or value begins with `{{` or Jinja's `{%`. Used on text that does not parse, to recognize
 * templates. Braces later in a value are data, as in alerting rules and workflows.
 */
function hasTemplateLine(text: string): boolean {
  return /^(?:[ \t-]*|[^"'#\r\n\u2028\u2029]*:[ \t]+)\{[{%]/m.test(text);
}

/**
 * Parses the leading comments that declare how a manifest is applied: `# field-manager: NAME`, `# apply-with: METHOD`
 * and `# apply-partial: true`. Those at the top of a file apply to every document that has none of its own.
 */
export function parseDirectiveComments(text: string): ApplyDirectiveComments {
  const directives: { manager?: string; applyWith?: string; partial?: boolean } = {};
  for (const [rawLine] of text.slice(text.startsWith("---") ? 3 : 0).matchAll(/[^\r\n]+/g)) {
    const line = rawLine.trim();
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

export function describeDuplicateKey(
  text: string,
  { entry, name }: OverriddenDuplicateKey,
): Omit<ManifestProblem, "code"> {
  const key = entry.key as YamlNode;
  const message = `Ignored: "${name}" is written again below`;
  return { severity: "warning", message, range: toDiagnosticRange(text, key.start, key.end) };
}

/**
 * Clips a range to its first line. An empty range becomes the next word, or the last character at the end of the text.
 */
export function toDiagnosticRange(text: string, start: number, end: number): Range {
  if (start >= text.trimEnd().length) return getLastCharacterRange(text);
  const rangeLength = start === end ? (/^[^\s:,]+/.exec(text.slice(start, start + 100))?.[0].length ?? 1) : end - start;
  return { start, end: Math.max(Math.min(start + rangeLength, endOfLine(text, start)), start + 1) };
}

/** The range of the line that starts at `offset`, without leading and trailing whitespace. */
function getTrimmedLineRange(text: string, offset: number): Range {
  const start = offset + (/^[ \t]*/.exec(text.slice(offset, endOfLine(text, offset)))?.[0].length ?? 0);
  const end = start + text.slice(start, endOfLine(text, start)).trimEnd().length;
  return toDiagnosticRange(text, start, end);
}

function getLastCharacterRange(text: string): Range {
  const end = text.trimEnd().length;
  return { start: Math.max(end - 1, 0), end };
}
