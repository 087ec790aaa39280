/**
 * Indexes the workspace's CRDs and Namespaces. Files are only searched for kind names; a CRD is parsed on demand and no text is
 * cached.
 * If several CRDs define a kind, their fields are merged, so that an old copy or a stub cannot reject what the real one allows.
 * CRDs among tests and examples are a last resort and never reject a field.
 * Invariant: results don't depend on directory order.
 */

import { isList, isMap, maxDepth, stringAt, type Value, type ValueMap, valueAt } from "../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../shared/manifest/documents.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { type CustomKind, readCrdKindNames, readCrdKinds } from "../../shared/schema/fromCrd.ts";
import { getDisplayName } from "./findFiles.ts";
import { createParsedFiles } from "./parsedFiles.ts";
import { type OnUnread, readRegularFile } from "./regularFile.ts";
import { decodeText } from "./textEncoding.ts";

export interface CustomKinds {
  /** Rescans all files, or only `changed`. Returns true if a CRD may have changed. */
  refresh(roots: readonly string[], within?: readonly string[], changed?: readonly string[]): Promise<boolean>;
  find(apiVersion: string, kind: string): Promise<CustomKind | undefined>;
  /** Whether some file holds a Namespace of this name. */
  hasNamespace(name: string): boolean;
}

/** A CustomResourceDefinition. */
export interface Crd {
  readonly crd: Value;
  /** The CRD's file relative to its root; undefined if the CRD was passed explicitly. */
  readonly file: string | undefined;
}

/** Parses the CRDs in a text, and reports why kubectl would reject one of its documents, if it would. */
export function parseCrds(
  text: string,
  file: string | undefined,
): { readonly definitions: readonly Crd[]; readonly problem: string | undefined } {
  const read = selectDocuments(text, crdPattern).map(readDocumentsAsKubectl);
  const definitions = read.flatMap(({ documents }) => documents.filter(isDefinition).map((crd) => ({ crd, file })));
  return { definitions, problem: read.find(({ error }) => error !== undefined)?.error };
}

/** Merges the CRDs' schemas for one kind. */
export function findKindInCrds(definitions: readonly Crd[], apiVersion: string, kind: string): CustomKind | undefined {
  const own = definitions.flatMap(({ crd, file }) => {
    const version = readCrdKindNames(crd).find((found) => found.apiVersion === apiVersion && found.kind === kind)?.version;
    return isMap(crd) && isMap(version) ? [{ crd, version, rank: rankCrdFile(file) }] : [];
  });
  const best = own.reduce((min, { rank }) => Math.min(min, rank), lowestRank);
  const [first, ...others] = own.filter(({ rank }) => rank === best).slice(0, maxDefinitions);
  if (first === undefined) return undefined;
  const mergedSchema = others.reduce(
    (all, { version }) => uniteSchemas(all, valueAt(version, "schema", schemaKey), 0),
    valueAt(first.version, "schema", schemaKey),
  );
  const schema = best === lowestRank ? relaxSchema(mergedSchema, 0) : mergedSchema;
  const version = schema === undefined ? first.version : new Map(first.version).set("schema", new Map([[schemaKey, schema]]));
  const [described] = readCrdKinds(new Map(first.crd).set("spec", new Map(first.crd.get("spec") as ValueMap).set("versions", [version])));
  return described;
}

const schemaKey = "openAPIV3Schema";
/** The maximum number of CRD copies merged for one kind. */
const maxDefinitions = 16;

const lowestRank = 2;

/** Ranks a CRD by its location. Lower ranks take precedence. */
function rankCrdFile(file: string | undefined): number {
  if (file === undefined) return 0;
  return /(?:^|[\\/])(?:testdata|tests?|e2e|fixtures|examples?|samples?|demos?|vendor|third_party)[\\/]/i.test(file) ? lowestRank : 1;
}

/** Returns the union of two schemas' fields. A field is required only if both require it. */
function uniteSchemas(schema: Value | undefined, other: Value | undefined, depth: number): Value | undefined {
  if (!isMap(schema) || !isMap(other) || depth > maxDepth) return schema ?? other;
  const merged = new Map(schema);
  for (const key of ["items", "additionalProperties"]) {
    const below = uniteSchemas(schema.get(key), other.get(key), depth + 1);
    if (below !== undefined) merged.set(key, below);
  }
  const [own, more] = [schema.get("properties"), other.get("properties")];
  if (isMap(more)) {
    const properties = new Map(isMap(own) ? own : []);
    for (const [name, field] of more) properties.set(name, uniteSchemas(properties.get(name), field, depth + 1) ?? field);
    merged.set("properties", properties);
  }
  const [required, alsoRequired] = [schema.get("required"), other.get("required")];
  if (isList(required)) {
    const both = new Set(isList(alsoRequired) ? alsoRequired : []);
    merged.set(
      "required",
      required.filter((name) => both.has(name)),
    );
  }
  if (other.get(preserveUnknown) === true) merged.set(preserveUnknown, true);
  return merged;
}

/** Relaxes a schema to allow unknown fields and require none. */
function relaxSchema(schema: Value | undefined, depth: number): Value | undefined {
  if (!isMap(schema) || depth > maxDepth) return schema;
  const opened = new Map([...schema].filter(([key]) => key !== "required"));
  for (const key of ["items", "additionalProperties"]) {
    const below = relaxSchema(schema.get(key), depth + 1);
    if (below !== undefined) opened.set(key, below);
  }
  const properties = schema.get("properties");
  if (!isMap(properties)) return opened;
  opened.set("properties", new Map([...properties].map(([name, field]) => [name, relaxSchema(field, depth + 1) ?? field])));
  return opened.set(preserveUnknown, true);
}

const preserveUnknown = "x-kubernetes-preserve-unknown-fields";

/** The scan result for one file. */
interface FileScan {
  /** The kinds that the file's CRDs mention. */
  readonly mentions: ReadonlySet<string>;
  readonly namespaces: ReadonlySet<string>;
}

/** CRD bundles shipped by operators reach about 5 MB. */
const maxBytes = 8 * 1024 * 1024;
const maxTotalBytes = 512 * 1024 * 1024;
const maxFiles = 10_000;
const crdKind = "CustomResourceDefinition";
const crdPattern = new RegExp(crdKind);

export function createCustomKinds(onUnread: OnUnread): CustomKinds {
  const files = createParsedFiles({ parse: scanFile, maxBytes, maxTotalBytes, onUnread });
  let roots: readonly string[] = [];

  return {
    refresh(nextRoots, within, changed) {
      roots = nextRoots;
      return files.search({ globs: ["**/*.{yaml,yml,json}"], roots, within, max: maxFiles }, changed);
    },
    async find(apiVersion, kind) {
      const holders = [...files.all()].flatMap(([file, { parsed }]) =>
        parsed?.mentions.has(kind) === true ? [{ file, name: getDisplayName(file, roots) }] : [],
      );
      // Skip the lowest-ranked CRDs if better ones define the kind.
      for (const rank of [1, lowestRank]) {
        const definitions: Crd[] = [];
        for (const { file, name } of holders.filter((holder) => rankCrdFile(holder.name) === rank).slice(0, maxDefinitions)) {
          // If the file was deleted meanwhile, the next scan will notice.
          const text = await readRegularFile(file, maxBytes).then(decodeText, () => "");
          const chunks = selectDocuments(text, crdPattern).filter((chunk) => findMentionedNames(chunk).has(kind));
          definitions.push(...chunks.flatMap((chunk) => parseCrds(chunk, name).definitions));
        }
        const found = findKindInCrds(definitions, apiVersion, kind);
        if (found !== undefined) return found;
      }
      return undefined;
    },
    hasNamespace: (name) => [...files.all()].some(([, { parsed }]) => parsed?.namespaces.has(name) === true),
  };
}

function scanFile(text: string): FileScan | undefined {
  const mentions: ReadonlySet<string> = text.includes(crdKind) ? findMentionedNames(text) : new Set();
  const namespaces = findNamespaceNames(text);
  return mentions.size + namespaces.size === 0 ? undefined : { mentions, namespaces };
}

function findMentionedNames(text: string): ReadonlySet<string> {
  return new Set([...text.matchAll(/\bkind["']?\s*:\s*["']?(\w+)/g)].map((match) => match[1] ?? ""));
}

function findNamespaceNames(text: string): ReadonlySet<string> {
  if (!namespacePattern.test(text)) return new Set();
  const objects = selectDocuments(text, namespacePattern).flatMap((chunk) => readDocumentsAsKubectl(chunk).documents);
  const own = objects.filter((object) => stringAt(object, "kind") === "Namespace" && stringAt(object, "apiVersion") === "v1");
  return new Set(own.map((object) => stringAt(object, "metadata", "name") ?? ""));
}

const namespacePattern = /\bkind["']?\s*:\s*["']?Namespace\b/;

/** Selects the documents that match `mention`, so that the others need no parsing. */
function selectDocuments(text: string, mention: RegExp): readonly string[] {
  const chunks = /^\s*[{[]/.test(text) ? [text] : splitDocuments(text).map((document) => document.text);
  return chunks.filter((chunk) => mention.test(chunk));
}

function isDefinition(object: Value): boolean {
  return stringAt(object, "kind") === crdKind && stringAt(object, "apiVersion") === "apiextensions.k8s.io/v1";
}
