/**
 * Masks Secret values before other code sees them. Each value becomes a token that reveals only its length; equal bytes give equal tokens,
 * so comparisons still work. The API server treats base64 with line breaks as a different string, so its token ends with a line break. This
 * module also converts `stringData` to `data`, as the server and some deployers do.
 * Invariant: only a Secret's names and identifying metadata stay readable, however it is nested or mistyped. Anything not known to be
 * public is masked.
 */
import { lastAppliedAnnotation } from "../apply/lastApplied.ts";
import { parseJson, printJson } from "../fieldpath/json.ts";
import { type FieldPath, fieldPath } from "../fieldpath/pathElement.ts";
import { childAt, type FieldSet, iteratePaths, recursiveDifference, setOf, setOfAll, union } from "../fieldpath/set.ts";
import { isList, isMap, type Value, type ValueMap, valueAt } from "../fieldpath/value.ts";
import { type MapNode, resolveAlias } from "../yaml/node.ts";
import { bytesOfBase64 } from "../yaml/resolveScalar.ts";

/** A keyed digest of bytes, printable. Its key must not outlive the process. */
export type Digest = (bytes: Uint8Array) => string;

/**
 * Masks all Secrets in a value, including those in lists, custom resources and last-applied annotations, and those with a mistyped
 * apiVersion. Returns the same value if it has none. `isSecret`: the source text declares a Secret, even if the parsed value does not.
 */
export function maskSecret(value: Value, digest: Digest, isSecret = false): Value {
  return isMap(value) && (isSecret || isSecretKind(value.get("kind"))) ? maskObject(value, digest) : maskWithin(value, digest, false);
}

/** Whether any `kind` key, in any spelling, has the value Secret. kubectl uses only the last one, but masking must consider all. */
export function mentionsSecretKind({ entries }: MapNode): boolean {
  return entries.some(({ key, value }) => {
    const [name, kind] = [key && resolveAlias(key), resolveAlias(value)];
    return name?.kind === "scalar" && kind.kind === "scalar" && /^kind$/i.test(name.text) && isSecretKind(kind.text);
  });
}

function isSecretKind(kind: Value | undefined): boolean {
  return typeof kind === "string" && /^\s*secrets?\s*$/i.test(kind);
}

/** Whether objects of this kind hold a template from which a Secret is made: ExternalSecret, SealedSecret. */
function generatesSecrets(kind: Value | undefined): boolean {
  return typeof kind === "string" && kind.endsWith("Secret");
}

/** A Secret's public fields, each with the depth to which it stays readable. `engineVersion` and `mergePolicy` occur in templates. */
const publicFields: ReadonlyMap<string, number> = new Map(
  ["apiVersion", "kind", "type", "immutable", "engineVersion", "mergePolicy"].map((name) => [name, 0]),
);

const publicMetadata: ReadonlyMap<string, number> = new Map([
  ...["name", "namespace", "generateName", "uid", "resourceVersion", "generation", "selfLink"].map((name) => [name, 0] as const),
  ...["creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds"].map((name) => [name, 0] as const),
  ["labels", 1],
  ["finalizers", 1],
  ["ownerReferences", 2],
  ["managedFields", Number.POSITIVE_INFINITY],
]);

/** Annotations in these domains are plain metadata. Others may hold a JSON or encoded copy of the secret values. */
const knownTools = /(?:^|\.)(?:kubernetes\.io|k8s\.io|helm\.sh|fluxcd\.io|argoproj\.io|cert-manager\.io)\//;

const plainAnnotationValue = /^[\w./:,=@ -]{0,100}$/;

/** A valid Secret key. Anything else may be a misplaced secret value. */
const secretKey = /^[\w.-]{1,253}$/;

/** The length of the value that a token stands for, undefined for every other text. */
export function readMaskedLength(text: string): number | undefined {
  return text.startsWith(prefix) ? Number.parseInt(text.slice(prefix.length), 10) : undefined;
}

/** Whether a string, masked or not, is invalid base64. Placeholders that a tool may substitute are exempt. */
export function isPlainText(text: string): boolean {
  if (readMaskedLength(text) !== undefined) return text.endsWith(plain);
  return bytesOfBase64(text) === undefined && !/[<>{}[\]()$%@#:_]/.test(text);
}

/** Changes nothing, and copies nothing, where there is no Secret. */
function maskWithin(value: Value, digest: Digest, inSecretGenerator: boolean): Value {
  if (isList(value)) {
    const items = value.map((item) => maskWithin(item, digest, inSecretGenerator));
    return items.some((item, index) => item !== value[index]) ? items : value;
  }
  if (!isMap(value)) return value;
  const kind = value.get("kind");
  if (isSecretKind(kind)) return isReference(value) ? value : maskObject(value, digest);
  const isGenerator = inSecretGenerator || generatesSecrets(kind);
  let masked: Map<string, Value> | undefined;
  for (const [key, item] of value) {
    const shown = maskChild(key, item, digest, isGenerator);
    if (shown !== item) masked = (masked ?? new Map(value)).set(key, shown);
  }
  return masked ?? value;
}

/** Whether the map is only a reference to a Secret. References can have a `kind` too, though some leave it to a default. */
function isReference(value: ValueMap): boolean {
  return [...value].every(([key, part]) => referenceFields.has(key) && !isMap(part) && !isList(part));
}

const referenceFields: ReadonlySet<string> = new Set([
  ...["kind", "name", "namespace", "apiVersion", "apiGroup", "group", "key", "optional", "valuesKey", "targetPath", "sectionName"],
  ...["uid", "resourceVersion", "fieldPath", "controller", "blockOwnerDeletion"],
  // Fields of the resource list in an Argo CD Application's status.
  ...["version", "status", "hook", "syncWave", "requiresPruning", "requiresDeletionConfirmation"],
]);

function maskChild(key: string, value: Value, digest: Digest, inSecretGenerator: boolean): Value {
  if (key === lastAppliedAnnotation && typeof value === "string") return maskLastApplied(value, digest);
  if (isMap(value) && inSecretGenerator && key === "template") return maskObject(value, digest, maskText);
  // Nothing but a Secret has this field, however its kind is written.
  if (isMap(value) && /^stringdata$/i.test(key)) return maskValues(value, (text) => maskText(text, digest));
  return maskWithin(value, digest, inSecretGenerator);
}

/** `hideData` masks the values of `data`, which are base64 in a Secret and plain text in a template. */
function maskObject(secret: ValueMap, digest: Digest, hideData: typeof maskText = maskBase64): Value {
  return new Map(
    [...secret].map(([key, value]) => {
      if (key === "metadata" && isMap(value)) return [key, maskMetadata(value, digest)];
      const hide = key === "data" ? hideData : maskText;
      return [key, maskField(value, publicFields.get(key), (text) => hide(text, digest))];
    }),
  );
}

function maskMetadata(metadata: ValueMap, digest: Digest): Value {
  return new Map(
    [...metadata].map(([key, value]) => {
      if (key === "annotations" && isMap(value))
        return [key, new Map([...value].map(([name, text]) => [name, maskAnnotation(name, text, digest)]))];
      return [key, maskField(value, publicMetadata.get(key), (text) => maskText(text, digest))];
    }),
  );
}

function maskField(value: Value, levels: number | undefined, hide: (text: string) => string): Value {
  return levels !== undefined && nestsWithin(value, levels) ? value : maskValues(value, hide);
}

function nestsWithin(value: Value, levels: number): boolean {
  if (levels === Number.POSITIVE_INFINITY || (!isMap(value) && !isList(value))) return true;
  return levels > 0 && [...value.values()].every((item) => nestsWithin(item, levels - 1));
}

/** Masks a map of strings. Invalid values lose their content but keep their type, so that they cause the same schema error. */
function maskValues(values: Value, hide: (text: string) => string): Value {
  if (!isMap(values)) return maskValue(values, hide);
  return new Map([...values].map(([key, value]) => [secretKey.test(key) ? key : "…", maskValue(value, hide)]));
}

function maskValue(value: Value, hide: (text: string) => string): Value {
  // There is nothing to hide, and the server stores null as the empty text.
  if (value === null || value === "") return value;
  if (typeof value === "string") return hide(value);
  if (typeof value === "boolean") return false;
  if (isMap(value)) return new Map();
  return isList(value) ? [] : 0;
}

/** Masks Secrets in a last-applied annotation; returns it unchanged if it has none. */
function maskLastApplied(text: string, digest: Digest): string {
  if (!/"kind":\s*"[^"]*secret/i.test(text)) return text;
  const { value, problem } = parseJson(text);
  if (problem !== undefined) return maskText(text, digest);
  const masked = maskSecret(value, digest);
  return masked === value ? text : printJson(masked);
}

function maskAnnotation(name: string, text: Value, digest: Digest): Value {
  if (name === lastAppliedAnnotation && typeof text === "string") {
    const masked = maskLastApplied(text, digest);
    return masked === text ? maskText(text, digest) : masked;
  }
  const isPublic = typeof text === "string" && plainAnnotationValue.test(text) && knownTools.test(name);
  return isPublic ? text : maskValue(text, (hidden) => maskText(hidden, digest));
}

function maskText(text: string, digest: Digest): string {
  return token(encodeUtf8(text), digest);
}

/** Invalid base64 is masked as plain text, with a suffix that flags it. */
function maskBase64(text: string, digest: Digest): string {
  const bytes = bytesOfBase64(text);
  if (bytes === undefined) return `${maskText(text, digest)}${isPlainText(text) ? plain : ""}`;
  return `${token(Uint8Array.from(bytes), digest)}${/[\r\n]/.test(text) ? "\n" : ""}`;
}

function token(bytes: Uint8Array, digest: Digest): string {
  return `${prefix}${bytes.length}:${digest(bytes)}`;
}

/** UTF-8, as the server turns stringData into data. */
function encodeUtf8(text: string): Uint8Array {
  const bytes: number[] = [];
  for (const character of text) {
    const code = character.codePointAt(0) ?? 0;
    if (code < 0x80) bytes.push(code);
    else if (code < 0x800) bytes.push(0xc0 | (code >> 6), 0x80 | (code & 0x3f));
    else if (code < 0x10000) bytes.push(0xe0 | (code >> 12), 0x80 | ((code >> 6) & 0x3f), 0x80 | (code & 0x3f));
    else bytes.push(0xf0 | (code >> 18), 0x80 | ((code >> 12) & 0x3f), 0x80 | ((code >> 6) & 0x3f), 0x80 | (code & 0x3f));
  }
  return Uint8Array.from(bytes);
}

const prefix = "\u0001hidden:";

const plain = "!";

/** Replaces each mask token in a string with a description. A last-applied annotation has tokens inside its JSON. */
export function describeTokens(text: string, wordsFor: (bytes: number) => string): string {
  return text.includes("hidden:") ? text.replace(tokens, (_, bytes: string) => wordsFor(Number(bytes))) : text;
}

const tokens = new RegExp(`(?:${prefix}|\\\\u0001hidden:)(\\d+):[\\w-]*(?:${plain}|\\\\n|\\n)?`, "g");

/** Renames `stringData` to `data` in a field set. */
export function renameStringData(set: FieldSet): FieldSet {
  const strings = childAt(set, stringData);
  if (strings === undefined) return set;
  const moved = [...iteratePaths(strings)].map((path): FieldPath => [...fieldPath("data"), ...path]);
  return union(recursiveDifference(set, setOf(fieldPath("stringData"))), setOfAll(moved));
}

/** Merges a Secret's stringData into data, as the server does. Equal values have equal tokens in both. */
export function withStringData(object: Value): Value {
  if (!isMap(object) || object.get("kind") !== "Secret") return object;
  const [data, strings] = [object.get("data"), object.get("stringData")];
  if (!isMap(strings)) return object;
  return new Map(object).set("data", new Map([...(isMap(data) ? data : []), ...strings]));
}

/** Converts `stringData` to `data` only if its values are masked, because tokens need no base64 encoding. */
export function convertMaskedStringData(object: Value): Value {
  const strings = valueAt(object, "stringData");
  const hidden =
    isMap(strings) &&
    [...strings.values()].every((value) => !value || (typeof value === "string" && readMaskedLength(value) !== undefined));
  const stored = hidden ? withStringData(object) : object;
  return stored === object || !isMap(stored) ? object : new Map([...stored].filter(([key]) => key !== "stringData"));
}

const [stringData] = fieldPath("stringData") as [FieldPath[number]];

/** By the exact kind. `maskSecret` is more cautious, since it also sees half-typed objects. */
export function hasSecretKind(object: Value): boolean {
  return valueAt(object, "kind") === "Secret";
}
