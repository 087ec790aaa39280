/**
 * This folder decides what is secret and how it is hidden. Other code only calls it. This file has the first step.
 *
 * Objects are masked as they enter, from a file, a rendering, Git or a cluster, so predictions, rules and printers
 * never hold a Secret value:
 * - `maskSecret` replaces each value with a token of `tokens.ts`: its length and a keyed hash. The key is random and
 *   stays in the process (`server/io/files/processDigest.ts`). `save` writes tokens without a hash.
 * - `requests.ts` does the same for a patch that the user gives, and for the answer to a dry run.
 * - `storedValues.ts` hides the values of Helm's last release that a chart now renders outside a Secret.
 * - `filledValues.ts` takes what was filled in for a placeholder out of a live value that differs in another part.
 * - A token is printed as "(hidden, 7 bytes)". `objectDiffs.ts` adds "changed" in a diff, and shortens ciphertext.
 *
 * A password outside a Secret is needed whole, to validate and to edit. `hiddenValues.ts` decides once for a plan which
 * of those are hidden, and `server/applyPlan/masking` applies that before any printer:
 * - `likelySecrets.ts` finds them by their names and forms, and `secretSearch.ts` wherever else they, or a Secret's
 *   value, occur. `spellings.ts` extends each search to escaped and encoded text.
 * - `secretNames.ts` is the one judge of names. `chartSecrets.ts` adds a chart's values, and `formerSecrets.ts` what a
 *   field had before it got a secret.
 * - `quotedValues.ts` takes them out of a sentence, and `sourceValues.ts` out of a file's lines and an edit's diff.
 * - `maskedParts.ts` finds what a file has in their place, for `newSecrets.ts` and `savedValues.ts`.
 *
 * Text cannot be masked as it enters, since edits and tools need it whole. It is redacted where it leaves:
 * - `writtenText.ts`: what a rule may quote of a manifest.
 * - `redactSource.ts`: a manifest's text, with dots for whatever `maskSecret` would mask.
 * - `chartValues.ts`: the values in a file that a template may put into a Secret, whatever their names.
 * - `outlines.ts`: the diff of an input that was not rendered, such as values, an env file or a SOPS file.
 * - `toolErrors.ts`: the error of a tool. `helmErrors.ts` and `kustomizeErrors.ts` say which inputs are secret.
 * - `pluginOutput.ts`: what a kubeconfig's credential plugin prints.
 *
 * Two guards lie elsewhere: `describeSecretFailure` in `server/io/cluster` drops the server's text if a request for a
 * Secret fails, and `server/checks/resolutions/editGate.ts` refuses to write a secret or unknown value into a file.
 * `privateInputs.ts` lets that gate recognize the values of an ignored file.
 * `test/server/secretValues.test.ts` plants values and searches the outputs for them.
 *
 * Invariant: only a Secret's names and identifying metadata stay readable, however it is nested or mistyped. Anything
 * not known to be public is masked.
 */

import { lastAppliedAnnotation } from "../apply/lastApplied.ts";
import { parseJson, printJson } from "../fieldpath/json.ts";
import { isList, isMap, mapItems, mapValues, type Value, type ValueMap, valueAt } from "../fieldpath/value.ts";
import { type MapNode, resolveAlias } from "../yaml/node.ts";
import { type KeyedHashFunction, maskBase64, maskText } from "./tokens.ts";

/**
 * Masks all Secrets in a value, including those in lists, custom resources and last-applied annotations, and those with
 * a mistyped apiVersion. Returns the same value if it has none. `isSecret`: the source text declares a Secret, even if
 * the parsed value does not.
 */
export function maskSecret(value: Value, digest: KeyedHashFunction, isSecret = false): Value {
  return isMap(value) && (isSecret || isSecretKind(value.get("kind")))
    ? maskSecretObject(value, digest)
    : maskNestedSecrets(value, digest, false);
}

/**
 * Whether any `kind` key, in any spelling, has the value Secret. kubectl uses only the last one, but masking must
 * consider all.
 */
export function mentionsSecretKind({ entries }: MapNode): boolean {
  return entries.some(({ key, value }) => {
    const keyNode = key && resolveAlias(key);
    const valueNode = resolveAlias(value);
    return (
      keyNode?.kind === "scalar" &&
      valueNode.kind === "scalar" &&
      /^kind$/i.test(keyNode.text) &&
      isSecretKind(valueNode.text)
    );
  });
}

/** Like `mentionsSecretKind`, but searches the text, for a document without a syntax tree. */
export function hasSecretKindLine(documentText: string): boolean {
  return /^["']?kind["']?[ \t]*:[ \t]*["']?secrets?\b/im.test(documentText);
}

function isSecretKind(kind: Value | undefined): boolean {
  return typeof kind === "string" && /^\s*secrets?\s*$/i.test(kind);
}

/** Whether objects of this kind hold a template from which a Secret is made: ExternalSecret, SealedSecret. */
function isSecretGeneratorKind(kind: Value | undefined): boolean {
  return typeof kind === "string" && kind.endsWith("Secret");
}

/**
 * The top-level fields of a Secret that are not masked, each with the nesting depth that its value may have (0 for a
 * scalar). `engineVersion` and `mergePolicy` occur in the templates from which Secrets are generated.
 */
const readableDepthByField: ReadonlyMap<string, number> = new Map(
  ["apiVersion", "kind", "type", "immutable", "engineVersion", "mergePolicy"].map((name) => [name, 0]),
);

const readableDepthByMetadataKey: ReadonlyMap<string, number> = new Map([
  ...["name", "namespace", "generateName", "uid", "resourceVersion", "generation", "selfLink"].map(
    (name) => [name, 0] as const,
  ),
  ...["creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds"].map((name) => [name, 0] as const),
  ["labels", 1],
  ["finalizers", 1],
  ["ownerReferences", 2],
  ["managedFields", Number.POSITIVE_INFINITY],
]);

/** Annotations in these domains are plain metadata. Others may hold a JSON or encoded copy of the secret values. */
const publicAnnotationDomains =
  /(?:^|\.)(?:kubernetes\.io|k8s\.io|helm\.sh|fluxcd\.io|argoproj\.io|cert-manager\.io)\//;

const publicAnnotationValuePattern = /^[\w./:,=@ -]{0,100}$/;

/** A valid Secret key. Anything else may be a misplaced secret value. */
const secretKeyPattern = /^[\w.-]{1,253}$/;

/** Masks the Secrets nested anywhere in a value. Returns the same instance if there are none. */
function maskNestedSecrets(value: Value, digest: KeyedHashFunction, inSecretGenerator: boolean): Value {
  if (isList(value)) return mapItems(value, (item) => maskNestedSecrets(item, digest, inSecretGenerator));
  if (!isMap(value)) return value;
  const kind = value.get("kind");
  if (isSecretKind(kind)) return isSecretReference(value) ? value : maskSecretObject(value, digest);
  const isGenerator = inSecretGenerator || isSecretGeneratorKind(kind);
  return mapValues(value, (item, key) => maskSecretsInMapEntry(key, item, digest, isGenerator));
}

/**
 * Whether the map is only a reference to a Secret. References can have a `kind` too, though some leave it to a default.
 */
function isSecretReference(value: ValueMap): boolean {
  return [...value].every(
    ([key, fieldValue]) => secretReferenceFieldNames.has(key) && !isMap(fieldValue) && !isList(fieldValue),
  );
}

const secretReferenceFieldNames: ReadonlySet<string> = new Set([
  "kind",
  "name",
  "namespace",
  "apiVersion",
  "apiGroup",
  "group",
  "key",
  "optional",
  "valuesKey",
  "targetPath",
  "sectionName",
  "uid",
  "resourceVersion",
  "fieldPath",
  "controller",
  "blockOwnerDeletion",
  // Fields of the resource list in an Argo CD Application's status.
  "version",
  "status",
  "hook",
  "syncWave",
  "requiresPruning",
  "requiresDeletionConfirmation",
]);

function maskSecretsInMapEntry(
  key: string,
  value: Value,
  digest: KeyedHashFunction,
  inSecretGenerator: boolean,
): Value {
  if (key === lastAppliedAnnotation && typeof value === "string") return maskLastApplied(value, digest);
  if (isMap(value) && inSecretGenerator && key === "template") return maskSecretObject(value, digest, maskText);
  // Only Secrets have a stringData field, so mask it even if the object's kind is misspelled.
  if (isMap(value) && key.length === "stringData".length && /^stringdata$/i.test(key))
    return maskValues(value, (text) => maskText(text, digest));
  return maskNestedSecrets(value, digest, inSecretGenerator);
}

/**
 * Masks every field of a Secret that is not known to be public. `maskData` masks the values of `data`, which are base64
 * in a Secret and plain text in a template.
 */
function maskSecretObject(secret: ValueMap, digest: KeyedHashFunction, maskData: typeof maskText = maskBase64): Value {
  return new Map(
    [...secret].map(([key, value]) => {
      if (key === "metadata" && isMap(value)) return [key, maskMetadata(value, digest)];
      const maskString = key === "data" ? maskData : maskText;
      return [key, maskUnlessPublic(value, readableDepthByField.get(key), (text) => maskString(text, digest))];
    }),
  );
}

function maskMetadata(metadata: ValueMap, digest: KeyedHashFunction): Value {
  return new Map(
    [...metadata].map(([key, value]) => {
      if (key === "annotations" && isMap(value))
        return [key, new Map([...value].map(([name, text]) => [name, maskAnnotation(name, text, digest)]))];
      return [key, maskUnlessPublic(value, readableDepthByMetadataKey.get(key), (text) => maskText(text, digest))];
    }),
  );
}

function maskUnlessPublic(
  value: Value,
  readableDepth: number | undefined,
  maskString: (text: string) => string,
): Value {
  return readableDepth !== undefined && isWithinDepth(value, readableDepth) ? value : maskValues(value, maskString);
}

function isWithinDepth(value: Value, maxLevels: number): boolean {
  if (maxLevels === Number.POSITIVE_INFINITY || (!isMap(value) && !isList(value))) return true;
  return maxLevels > 0 && [...value.values()].every((item) => isWithinDepth(item, maxLevels - 1));
}

/**
 * Masks a map of strings. Invalid values lose their content but keep their type, so that they cause the same schema
 * error.
 */
function maskValues(values: Value, maskString: (text: string) => string): Value {
  if (!isMap(values)) return maskValue(values, maskString);
  return new Map(
    [...values].map(([key, value]) => [secretKeyPattern.test(key) ? key : "…", maskValue(value, maskString)]),
  );
}

function maskValue(value: Value, maskString: (text: string) => string): Value {
  // Null and the empty string reveal nothing, and the server stores null as an empty string.
  if (value === null || value === "") return value;
  if (typeof value === "string") return maskString(value);
  if (typeof value === "boolean") return false;
  if (isMap(value)) return new Map();
  return isList(value) ? [] : 0;
}

/** Masks Secrets in a last-applied annotation; returns it unchanged if it has none. */
function maskLastApplied(text: string, digest: KeyedHashFunction): string {
  if (!/"kind":\s*"[^"]*secret/i.test(text)) return text;
  const { value, problem } = parseJson(text);
  if (problem !== undefined) return maskText(text, digest);
  const maskedObject = maskSecret(value, digest);
  return maskedObject === value ? text : printJson(maskedObject);
}

function maskAnnotation(name: string, text: Value, digest: KeyedHashFunction): Value {
  if (name === lastAppliedAnnotation && typeof text === "string") {
    const maskedAnnotation = maskLastApplied(text, digest);
    return maskedAnnotation === text ? maskText(text, digest) : maskedAnnotation;
  }
  const isPublic =
    typeof text === "string" && publicAnnotationValuePattern.test(text) && publicAnnotationDomains.test(name);
  return isPublic ? text : maskValue(text, (secretText) => maskText(secretText, digest));
}

/**
 * Whether the object's kind is exactly "Secret". `maskSecret` matches more loosely, because it also sees objects that
 * are still being typed.
 */
export function hasSecretKind(object: Value): boolean {
  return valueAt(object, "kind") === "Secret";
}
