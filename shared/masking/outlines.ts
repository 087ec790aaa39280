/**
 * Builds a redacted diff of a changed input, such as a values file, whose effect could not be rendered. Invariant:
 * whatever may end up in a Secret is hidden.
 */
import { isList, isMap, listAt, stringAt, type Value, withEntry } from "../fieldpath/value.ts";
import { redactSecrets } from "./redactSource.ts";

/** The two sides of a diff. */
export type Outline = Readonly<Record<"before" | "after", string>>;
type Scalars = ReadonlyMap<string, Value>;

const maxValues = 10_000;

const maxTemplateLength = 256 * 1024;

/** Any value may end up in a Secret, so only booleans and the values of these keys are shown. */
const publicKeyPattern =
  /(?:^|[.[])(?:version|(?:app|chart|default)Version|tag|image|repository|chart|replicas|replicaCount|cpu|memory|size|port|storageClass(?:Name)?)(?:\]\.value)?$/;

/** Further keys whose values are shown: those that identify an object or a patch, and a kustomization's settings. */
const structuralKeyPattern =
  /^(?:\[\d+\]\.)?(?:apiVersion|kind|metadata\.name(?:space)?|namespace|name(?:Prefix|Suffix)|op|path)$|^(?:images|replicas|patches)\[[^\]]*\]\.(?:name|newName|newTag|digest|count|path)$/;

/** The lists whose items are printed by name instead of by index. These names are never secret. */
const namedListPattern = /^(?:dependencies|helmCharts|helm\.parameters|images|replicas)$|(?:^|\.)(?:env|containers)$/;

const pathListKeys = ["resources", "bases", "components"];

/** A path, or an address without credentials. */
const publicPathPattern = /^[\w.:/-]{1,300}(?:\?ref=[\w./-]{1,100})?$/;

/** Prints the scalars of both sides as lines of "key: value". */
export function outlineValues(
  documentsBefore: readonly Value[],
  documentsAfter: readonly Value[],
  isStructural: boolean,
): Outline {
  const hasPublicKey = (key: string): boolean =>
    publicKeyPattern.test(key) || (isStructural && structuralKeyPattern.test(key));
  return outlineScalars(listScalars(documentsBefore), listScalars(documentsAfter), hasPublicKey);
}

/** Prints the keys of both sides, and none of their values but booleans. */
export function outlineKeys(before: Scalars, after: Scalars): Outline {
  return outlineScalars(before, after, () => false);
}

/**
 * Prints the fields of a Jsonnet file as "key: value" lines, like `outlineValues`. `source` is the file's text before
 * and after the change. If it contains the word "secret", only the keys are shown, because a Jsonnet function can put
 * any field into a Secret.
 */
export function outlineJsonnetFields(before: Scalars, after: Scalars, source: string): Outline {
  const mayHoldSecret = /secret/i.test(source);
  return outlineScalars(before, after, (key) => !mayHoldSecret && publicKeyPattern.test(key));
}

function outlineScalars(before: Scalars, after: Scalars, hasPublicKey: (key: string) => boolean): Outline {
  // Both sides print their shared keys in the new order, so that a key that only moved does not show in the diff.
  const sharedKeys = [...after.keys()].filter((key) => before.has(key));
  const print = (scalars: Scalars, order = sharedKeys.values()): string =>
    Array.from(scalars.keys(), (writtenKey) => {
      const key = before.has(writtenKey) && after.has(writtenKey) ? (order.next().value ?? writtenKey) : writtenKey;
      const value = scalars.get(key);
      const isPublic =
        typeof value === "boolean" ||
        (hasPublicKey(key) && /^[\w.:/+^~*<>= -]{0,200}(?:@sha256:\w+)?$/.test(String(value)));
      const isChanged = scalars === after && before.has(key) && before.get(key) !== value;
      return `${key}: ${isPublic ? value : isChanged ? "(hidden, changed)" : "(hidden)"}\n`;
    }).join("");
  return { before: print(before), after: print(after) };
}

/**
 * Prints a kustomization before and after a change, in redacted form. Of the entries in `resources`, `bases` and
 * `components`, only those that pass `isRelevant` are printed, and without their indexes.
 */
export function outlineKustomization(
  before: Value | undefined,
  after: Value | undefined,
  isRelevant: (entry: string) => boolean,
): Outline {
  const listEntries = (kustomization: Value | undefined, key: string): readonly string[] =>
    listAt(kustomization, key).map(String).filter(isRelevant);
  const printEntries = (kustomization: Value | undefined): string =>
    pathListKeys
      .flatMap((key) =>
        listEntries(kustomization, key).map((entry) => {
          const placeholder = listEntries(before, key).includes(entry) ? "(hidden)" : "(hidden, changed)";
          return `${key}: ${publicPathPattern.test(entry) ? entry : placeholder}\n`;
        }),
      )
      .join("");
  const listSettings = (kustomization: Value | undefined): readonly Value[] =>
    isMap(kustomization) ? [pathListKeys.reduce((rest, key) => withEntry(rest, key, undefined), kustomization)] : [];
  const settings = outlineValues(listSettings(before), listSettings(after), true);
  return { before: printEntries(before) + settings.before, after: printEntries(after) + settings.after };
}

/** A template is shown as it is written, but only if its text proves that it renders no Secret. */
export function outlineTemplate(before: string, after: string): Outline {
  function isPublic(text: string): boolean {
    if (text.length > maxTemplateLength) return false;
    const kindLines = text.match(/^kind:.*/gm) ?? [];
    return (
      text === "" ||
      (kindLines.length > 0 && kindLines.every((line) => /^kind: \w+\r?$/.test(line)) && redactSecrets(text) === text)
    );
  }
  if (isPublic(before) && isPublic(after)) return { before, after };
  return { before: before && "(hidden)\n", after: after && (before === "" ? "(hidden)\n" : "(hidden, changed)\n") };
}

/** Prints the keys of a SOPS file. No value is shown, since one that SOPS has left readable may be a secret too. */
export function outlineEncryptedValues(before: Scalars, after: Scalars): Outline {
  const describe = (value: Value): string => (String(value).startsWith("ENC[") ? "(encrypted)" : "(hidden)");
  const describeNew = (value: Value, key: string): string => {
    if (!before.has(key) || before.get(key) === value) return describe(value);
    return describe(value) === "(hidden)" ? "(hidden, changed)" : "(changed)";
  };
  return { before: printKeys(before, describe), after: printKeys(after, describeNew) };
}

function printKeys(values: ReadonlyMap<string, Value>, describe: (value: Value, key: string) => string): string {
  return Array.from(values, ([key, value]) => `${key}: ${describe(value, key)}\n`)
    .sort()
    .join("");
}

/** Lists the scalars by their dotted paths. */
function listScalars(documents: readonly Value[]): Scalars {
  const scalars = new Map<string, Value>();
  let visitCount = 0;
  function visit(value: Value, path: string): void {
    if (++visitCount > maxValues) return;
    // An empty map or list can override a default.
    if (path !== "" && (isMap(value) ? value.size === 0 : isList(value) && value.length === 0))
      scalars.set(path, isMap(value) ? "{}" : "[]");
    else if (isMap(value)) for (const [key, child] of value) visit(child, path === "" ? key : `${path}.${key}`);
    else if (isList(value)) {
      const names = namedListPattern.test(path) ? value.map((item) => stringAt(item, "name")) : [];
      const areUnique = new Set(names).size === value.length;
      for (const [index, item] of value.entries()) visit(item, `${path}[${(areUnique && names[index]) || index}]`);
    } else scalars.set(path, value);
  }
  for (const [index, document] of documents.entries()) visit(document, index === 0 ? "" : `[${index}]`);
  return scalars;
}
