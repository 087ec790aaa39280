/**
 * Leaves a field that an install needs to its owner: the user's template reads it from the live object with `lookup`.
 * Invariant: the template's own line stays, and is printed whenever the cluster has no such value.
 */
import path from "node:path";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { type FieldPath, field, getFieldName } from "../../../../shared/fieldpath/pathElement.ts";
import { isMap, stringAt } from "../../../../shared/fieldpath/value.ts";
import { applyEdits } from "../../../../shared/manifest/applyEdits.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { findNextLineStart, startOfLine } from "../../../../shared/manifest/lineIndex.ts";
import type { TextEdit } from "../../../../shared/manifest/model.ts";
import { valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { detectNewline } from "../../../../shared/manifest/writeValues.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import { findFieldSource, ownLineCondition, type RenderedObject } from "../../../desiredState/render/public.ts";
import type { CandidateEdit } from "../candidate.ts";
import { locateEntryLines } from "./templateEntries.ts";
import { findOwnTemplateLine, type OwnTemplateLine, readTemplateValue } from "./templateLine.ts";

interface LookupTarget {
  readonly unit: RenderedUnit;
  readonly object: RenderedObject;
  readonly snapshot: Snapshot;
}

/** Lists the field if it lacks its live value. For a map, lists only the entries that do, so that the rest stay yours. */
export function listDifferingScalars(target: LookupTarget, fieldPath: FieldPath): readonly FieldPath[] {
  const { object, snapshot } = target;
  const rendered = valueAtPath(object.value, fieldPath, snapshot.kind.type) ?? null;
  const live = valueAtPath(getUpToDateLiveObject(snapshot.live), fieldPath, snapshot.kind.type) ?? null;
  if (!isMap(rendered) || !isMap(live)) return equalValues(rendered, live) ? [] : [fieldPath];
  return [...new Set([...rendered.keys(), ...live.keys()])].flatMap((key) =>
    listDifferingScalars(target, [...fieldPath, field(key)]),
  );
}

/**
 * Lists the edited texts of the template. The `lookup` stands above the field, or else below the object's name, since a
 * `range` or `with` between the two changes what the name's code refers to.
 */
export function listLookupEdits(target: LookupTarget, paths: readonly FieldPath[]): readonly CandidateEdit[] {
  const nameLine = findLine(target, [field("metadata"), field("name")]);
  const call = printLookupCall(target);
  const lines = paths.flatMap(
    (fieldPath) => findLine(target, isRendered(target, fieldPath) ? fieldPath : fieldPath.slice(0, -1)) ?? [],
  );
  const [firstLine] = lines.toSorted((a, b) => a.key.start - b.key.start);
  if (call === undefined || firstLine === undefined || lines.length < paths.length) return [];
  const { file, text } = firstLine;
  const edits = lines.flatMap((line, index) => {
    const fieldPath = paths[index] ?? [];
    return (isRendered(target, fieldPath) ? readFromLiveObject : addFromLiveObject)(target, line, fieldPath) ?? [];
  });
  if (edits.length < paths.length || lines.some((line) => line.file !== file)) return [];
  const insertCall = (line: OwnTemplateLine, offset: number): CandidateEdit => {
    const newText = `${readIndent(line)}{{- $live := ${call} }}${detectNewline(text)}`;
    const editedText = applyEdits(text, [{ range: { start: offset, end: offset }, newText }, ...edits]);
    return {
      instruction: `read it from the cluster with lookup in ${path.basename(file)}`,
      texts: new Map([[file, editedText]]),
    };
  };
  return [
    insertCall(firstLine, startOfLine(text, firstLine.key.start)),
    ...(nameLine?.file === file ? [insertCall(nameLine, findNextLineStart(text, nameLine.value.end))] : []),
  ];
}

function isRendered({ object, snapshot }: LookupTarget, fieldPath: FieldPath): boolean {
  return toKeyPath(object.value, fieldPath, snapshot.kind.type) !== undefined;
}

function findLine({ unit, object, snapshot }: LookupTarget, fieldPath: FieldPath): OwnTemplateLine | undefined {
  const source = findFieldSource(object, fieldPath, snapshot.kind.type);
  return findOwnTemplateLine(unit, object, source, formatShortFieldPath(fieldPath.slice(-1)));
}

function readIndent({ text, key }: OwnTemplateLine): string {
  return /^ */.exec(text.slice(startOfLine(text, key.start), key.start))?.[0] ?? "";
}

function printLookupCall(target: LookupTarget): string | undefined {
  const { apiVersion, kind } = target.snapshot.object;
  const name = printMetadataCode(target, "name");
  const hasOwnNamespace = stringAt(target.object.value, "metadata", "namespace") !== undefined;
  const defaultNamespace = target.snapshot.kind.namespaced === false ? '""' : "$.Release.Namespace";
  const namespace = hasOwnNamespace ? printMetadataCode(target, "namespace") : defaultNamespace;
  return name && namespace && `lookup ${JSON.stringify(apiVersion)} ${JSON.stringify(kind)} ${namespace} ${name}`;
}

/** Turns the template text of the name or namespace into an expression, so that the `lookup` suits every release. */
function printMetadataCode(target: LookupTarget, key: string): string | undefined {
  const line = findLine(target, [field("metadata"), field(key)]);
  if (line === undefined) {
    const literal = stringAt(target.object.value, "metadata", key) ?? "";
    const metadataLine = findLine(target, [field("metadata")]);
    return metadataLine && readTemplateValue(metadataLine).code.includes(`${key}: ${literal}`)
      ? JSON.stringify(literal)
      : undefined;
  }
  const [head = "", ...rest] = readTemplateValue(line).code.split("{{");
  const operands = head === "" ? [] : [JSON.stringify(head)];
  for (const part of rest) {
    const [action = "", literal = ""] = part.split("}}");
    const code = action
      .replace(/^- | -$/g, "")
      .trim()
      .replace(/\| ?quote$/, "")
      .replace(/^template /, "include ")
      .trim();
    operands.push(code.includes(" ") ? `(${code})` : code);
    if (literal !== "") operands.push(JSON.stringify(literal));
  }
  return operands.length > 1 ? `(print ${operands.join(" ")})` : operands[0];
}

/** Prints the live value in place of the line, unless the cluster has none. */
function readFromLiveObject(target: LookupTarget, line: OwnTemplateLine, fieldPath: FieldPath): TextEdit | undefined {
  const statements = printReadStatements(target, fieldPath);
  const { text, key } = line;
  const range = locateEntryLines(text, key.start);
  if (statements === undefined || range === undefined) return undefined;
  const toAction = (code: string): string => `${readIndent(line)}{{- ${code} }}`;
  const lines = [
    ...statements.map(toAction),
    toAction(ownLineCondition),
    text.slice(range.start, range.end).trimEnd(),
    toAction("else"),
    `${text.slice(range.start, key.end)}: {{ toJson $liveValue }}`,
    toAction("end"),
  ];
  return { range, newText: lines.map((code) => code + detectNewline(text)).join("") };
}

/** Adds a key that only the live map has below the line of that map, for as long as the cluster has it. */
function addFromLiveObject(target: LookupTarget, mapLine: OwnTemplateLine, fieldPath: FieldPath): TextEdit | undefined {
  const statements = printReadStatements(target, fieldPath);
  const name = getFieldName(fieldPath.at(-1));
  // The key comes from the cluster, and must never become template code.
  if (statements === undefined || name === undefined || !/^[\w./-]+$/.test(name)) return undefined;
  const { text, key } = mapLine;
  const start = findNextLineStart(text, key.end);
  const firstEntry = text.slice(start, findNextLineStart(text, start));
  const printedWidth = /indent (\d{1,2})\b/.exec(text.slice(key.end, start) + firstEntry)?.[1];
  const indent = " ".repeat(Math.max(Number(printedWidth ?? firstEntry.search(/\S/)), readIndent(mapLine).length + 2));
  const lines = [
    ...statements.map((code) => `{{- ${code} }}`),
    '{{- if not (kindIs "invalid" $liveValue) }}',
    `${name}: {{ toJson $liveValue }}`,
    "{{- end }}",
  ];
  return { range: { start, end: start }, newText: lines.map((code) => indent + code + detectNewline(text)).join("") };
}

/** Sets `$liveValue` to the field of `$live`, or to nil. The path may lead through one list whose items have names. */
function printReadStatements(target: LookupTarget, fieldPath: FieldPath): readonly string[] | undefined {
  const { object, snapshot } = target;
  const liveObject = getUpToDateLiveObject(snapshot.live) ?? null;
  const source = isRendered(target, fieldPath) ? object.value : liveObject;
  const keys = toKeyPath(source, fieldPath, snapshot.kind.type) ?? [];
  const quote = (part: typeof keys): string => part.map((key) => JSON.stringify(key)).join(" ");
  const declaration = (code: string): string => `$liveValue := ${code}`;
  const listDepth = keys.findIndex((key) => typeof key === "number");
  if (listDepth < 0) return [declaration(`dig ${quote(keys)} nil $live`)];
  const itemName = stringAt(valueAtKeyPath(source, keys.slice(0, listDepth + 1)), "name");
  if (itemName === undefined || keys.findLastIndex((key) => typeof key === "number") !== listDepth) return undefined;
  return [
    "$liveItem := dict",
    `range dig ${quote(keys.slice(0, listDepth))} list $live }}{{ if eq .name ${JSON.stringify(itemName)} }}{{ $liveItem = . }}{{ end }}{{ end`,
    declaration(`dig ${quote(keys.slice(listDepth + 1))} nil $liveItem`),
  ];
}
