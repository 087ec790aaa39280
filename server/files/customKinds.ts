/**
 * Kinds that CustomResourceDefinition manifests of the workspace describe, and the Namespaces that it holds. Files are only searched for the
 * names of kinds; a definition is parsed when its kind is asked for, and no text is kept.
 * Where several define a kind, a field counts that one of them has: an old copy or a stub must not refuse what the real one allows. Those among
 * tests and examples count only where there is no other, and refuse no field even then. Invariant: answers don't depend on the order of the disk.
 */

import { isList, isMap, maxDepth, stringAt, type Value, type ValueMap, valueAt } from "../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../shared/manifest/documents.ts";
import { documentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { type CustomKind, kindNamesOf, kindsOfCrd } from "../../shared/schema/fromCrd.ts";
import { nameWithin } from "./findFiles.ts";
import { createParsedFiles } from "./parsedFiles.ts";
import { type OnUnread, readRegularFile } from "./regularFile.ts";
import { decodeText } from "./textEncoding.ts";

export interface CustomKinds {
  /** Searches what changed on disk, all of it or only these files; true where a definition may be another than before. */
  refresh(roots: readonly string[], within?: readonly string[], changed?: readonly string[]): Promise<boolean>;
  find(apiVersion: string, kind: string): Promise<CustomKind | undefined>;
  /** Whether some file holds a Namespace of this name. */
  hasNamespace(name: string): boolean;
}

/** A CustomResourceDefinition. */
export interface Definition {
  readonly crd: Value;
  /** Where it stands, relative to its root; undefined where it was given to judge by. */
  readonly file: string | undefined;
}

/** The definitions in a text, and why kubectl would refuse one of these documents, if so. */
export function definitionsIn(
  text: string,
  file: string | undefined,
): { readonly definitions: readonly Definition[]; readonly problem: string | undefined } {
  const read = chunksOf(text, definitionMark).map(documentsAsKubectl);
  const definitions = read.flatMap(({ documents }) => documents.filter(isDefinition).map((crd) => ({ crd, file })));
  return { definitions, problem: read.find(({ error }) => error !== undefined)?.error };
}

/** A kind as these definitions describe it together. */
export function kindIn(definitions: readonly Definition[], apiVersion: string, kind: string): CustomKind | undefined {
  const own = definitions.flatMap(({ crd, file }) => {
    const version = kindNamesOf(crd).find((found) => found.apiVersion === apiVersion && found.kind === kind)?.version;
    return isMap(crd) && isMap(version) ? [{ crd, version, rank: rankOf(file) }] : [];
  });
  const best = own.reduce((min, { rank }) => Math.min(min, rank), lowestRank);
  const [first, ...others] = own.filter(({ rank }) => rank === best).slice(0, maxDefinitions);
  if (first === undefined) return undefined;
  const together = others.reduce(
    (all, { version }) => withFieldsOf(all, valueAt(version, "schema", schemaKey), 0),
    valueAt(first.version, "schema", schemaKey),
  );
  const schema = best === lowestRank ? openTo(together, 0) : together;
  const version = schema === undefined ? first.version : new Map(first.version).set("schema", new Map([[schemaKey, schema]]));
  const [described] = kindsOfCrd(new Map(first.crd).set("spec", new Map(first.crd.get("spec") as ValueMap).set("versions", [version])));
  return described;
}

const schemaKey = "openAPIV3Schema";
/** Nobody has more copies of one that differ. */
const maxDefinitions = 16;

const lowestRank = 2;

/** The lower, the more a definition counts. */
function rankOf(file: string | undefined): number {
  if (file === undefined) return 0;
  return /(?:^|[\\/])(?:testdata|tests?|e2e|fixtures|examples?|samples?|demos?|vendor|third_party)[\\/]/i.test(file) ? lowestRank : 1;
}

/** The schema with the fields that only the other one has; required is what both require. */
function withFieldsOf(schema: Value | undefined, other: Value | undefined, depth: number): Value | undefined {
  if (!isMap(schema) || !isMap(other) || depth > maxDepth) return schema ?? other;
  const merged = new Map(schema);
  for (const key of ["items", "additionalProperties"]) {
    const below = withFieldsOf(schema.get(key), other.get(key), depth + 1);
    if (below !== undefined) merged.set(key, below);
  }
  const [own, more] = [schema.get("properties"), other.get("properties")];
  if (isMap(more)) {
    const properties = new Map(isMap(own) ? own : []);
    for (const [name, field] of more) properties.set(name, withFieldsOf(properties.get(name), field, depth + 1) ?? field);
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

/** The schema where any field may be added, and none is required. */
function openTo(schema: Value | undefined, depth: number): Value | undefined {
  if (!isMap(schema) || depth > maxDepth) return schema;
  const opened = new Map([...schema].filter(([key]) => key !== "required"));
  for (const key of ["items", "additionalProperties"]) {
    const below = openTo(schema.get(key), depth + 1);
    if (below !== undefined) opened.set(key, below);
  }
  const properties = schema.get("properties");
  if (!isMap(properties)) return opened;
  opened.set("properties", new Map([...properties].map(([name, field]) => [name, openTo(field, depth + 1) ?? field])));
  return opened.set(preserveUnknown, true);
}

const preserveUnknown = "x-kubernetes-preserve-unknown-fields";

/** What a file holds of interest. */
interface Searched {
  /** Kinds that its definitions mention. */
  readonly mentions: ReadonlySet<string>;
  readonly namespaces: ReadonlySet<string>;
}

/** Bundles of definitions, as operators ship them, have up to 5 MB. */
const maxBytes = 8 * 1024 * 1024;
const maxInAll = 512 * 1024 * 1024;
const maxFiles = 10_000;
const mark = "CustomResourceDefinition";
const definitionMark = new RegExp(mark);

export function createCustomKinds(onUnread: OnUnread): CustomKinds {
  const files = createParsedFiles({ parse: search, maxBytes, maxInAll, onUnread });
  let roots: readonly string[] = [];

  return {
    refresh(nextRoots, within, changed) {
      roots = nextRoots;
      return files.search({ globs: ["**/*.{yaml,yml,json}"], roots, within, max: maxFiles }, changed);
    },
    async find(apiVersion, kind) {
      const holders = [...files.all()].flatMap(([file, { parsed }]) =>
        parsed?.mentions.has(kind) === true ? [{ file, name: nameWithin(file, roots) }] : [],
      );
      // Those that count least are not even read where others describe the kind.
      for (const rank of [1, lowestRank]) {
        const definitions: Definition[] = [];
        for (const { file, name } of holders.filter((holder) => rankOf(holder.name) === rank).slice(0, maxDefinitions)) {
          // Where the file went away since, the next search will notice.
          const text = await readRegularFile(file, maxBytes).then(decodeText, () => "");
          const chunks = chunksOf(text, definitionMark).filter((chunk) => mentionsIn(chunk).has(kind));
          definitions.push(...chunks.flatMap((chunk) => definitionsIn(chunk, name).definitions));
        }
        const found = kindIn(definitions, apiVersion, kind);
        if (found !== undefined) return found;
      }
      return undefined;
    },
    hasNamespace: (name) => [...files.all()].some(([, { parsed }]) => parsed?.namespaces.has(name) === true),
  };
}

function search(text: string): Searched | undefined {
  const mentions: ReadonlySet<string> = text.includes(mark) ? mentionsIn(text) : new Set();
  const namespaces = namespacesIn(text);
  return mentions.size + namespaces.size === 0 ? undefined : { mentions, namespaces };
}

function mentionsIn(text: string): ReadonlySet<string> {
  return new Set([...text.matchAll(/\bkind["']?\s*:\s*["']?(\w+)/g)].map((match) => match[1] ?? ""));
}

function namespacesIn(text: string): ReadonlySet<string> {
  if (!namespaceMark.test(text)) return new Set();
  const objects = chunksOf(text, namespaceMark).flatMap((chunk) => documentsAsKubectl(chunk).documents);
  const own = objects.filter((object) => stringAt(object, "kind") === "Namespace" && stringAt(object, "apiVersion") === "v1");
  return new Set(own.map((object) => stringAt(object, "metadata", "name") ?? ""));
}

const namespaceMark = /\bkind["']?\s*:\s*["']?Namespace\b/;

/** The documents that may hold such an object: others need not be parsed. */
function chunksOf(text: string, mention: RegExp): readonly string[] {
  const chunks = /^\s*[{[]/.test(text) ? [text] : splitDocuments(text).map((document) => document.text);
  return chunks.filter((chunk) => mention.test(chunk));
}

function isDefinition(object: Value): boolean {
  return stringAt(object, "kind") === mark && stringAt(object, "apiVersion") === "apiextensions.k8s.io/v1";
}
