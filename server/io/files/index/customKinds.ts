/**
 * Indexes the workspace's CRDs and Namespaces. Files are only searched for kind names; a CRD is parsed on demand and no
 * text is cached.
 * If several CRDs define a kind, their fields are merged, so that an old copy or a stub cannot reject what the real one
 * allows. CRDs among tests and examples are a last resort and never reject a field.
 * Invariant: results don't depend on directory order.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import {
  isList,
  isMap,
  listAt,
  maxNestingDepth,
  stringAt,
  type Value,
  type ValueMap,
  valueAt,
} from "../../../../shared/fieldpath/value.ts";
import { maxFileBytes } from "../../../../shared/inputLimits.ts";
import { copyText, splitDocuments } from "../../../../shared/manifest/documents.ts";
import { readDocumentsAsKubectl } from "../../../../shared/manifest/kubectlValues.ts";
import { type CustomKind, readCrdKindNames, readCrdKinds } from "../../../../shared/schema/fromCrd.ts";
import { getOrCompute } from "../../../../shared/util/collections.ts";
import { LRUCache } from "../../caching/lruCache.ts";
import { getDisplayName } from "../findFiles.ts";
import { createParsedFileCache, type GetUnsavedText } from "../parsedFiles.ts";
import { readTextFile, type UnreadableFileHandler } from "../regularFile.ts";

type ListNewNames = (file: string) => readonly string[];

export interface WorkspaceCrdIndex {
  /** Rescans all files, or only `changedFiles`. Returns true if a CRD may have changed. */
  refresh(
    roots: readonly string[],
    allowedRoots?: readonly string[],
    changedFiles?: readonly string[],
  ): Promise<boolean>;
  findCustomKind(apiVersion: string, kind: string): Promise<CustomKind | undefined>;
  /**
   * Whether any scanned file defines a Namespace with this name. The name may be the one in the file, or one that a
   * build renames the Namespace to, as reported by `listNewNames`.
   */
  hasNamespace(name: string, listNewNames: ListNewNames): boolean;
  /**
   * Returns the Namespace manifest with this name. Returns undefined if its labels are uncertain: its copies have
   * different labels, or a patch may change its Pod Security level.
   */
  findNamespace(name: string, listNewNames: ListNewNames, isElsewhere?: (file: string) => boolean): Value | undefined;
}

/** A CustomResourceDefinition. */
export interface CrdWithFile {
  readonly crd: Value;
  /** The CRD's file relative to its root; undefined if the CRD was passed explicitly. */
  readonly file: string | undefined;
  /**
   * The kind names that occur in the CRD's text. If set, a lookup of any other kind can skip this CRD without parsing
   * it.
   */
  readonly mentionedKinds?: ReadonlySet<string>;
}

/** Parses the CRDs in a text. `problem` is set if kubectl would reject one of the documents that mention a CRD. */
export function parseCrds(
  text: string,
  file: string | undefined,
): { readonly definitions: readonly CrdWithFile[]; readonly problem: string | undefined } {
  const parseResults = selectMatchingDocuments(text, crdPattern).map(readDocumentsAsKubectl);
  const definitions = parseResults.flatMap(({ documents }) => documents.filter(isCrd).map((crd) => ({ crd, file })));
  return { definitions, problem: parseResults.find(({ error }) => error !== undefined)?.error };
}

/**
 * Like `parseCrds`, but a document that holds a single CRD is parsed only when its `crd` property is read. Most of a
 * repository's CRDs are never needed.
 */
export function listCrdsLazily(text: string, file: string): readonly CrdWithFile[] {
  return selectMatchingDocuments(text, crdPattern).flatMap((document) => {
    if (!/^kind: CustomResourceDefinition\r?$/m.test(document)) return parseCrds(document, file).definitions;
    return {
      file,
      mentionedKinds: findMentionedKinds(document),
      get crd(): Value {
        return parseCrds(document, file).definitions[0]?.crd ?? null;
      },
    };
  });
}

/** Merges the CRDs' schemas for one kind. */
export function findKindInCrds(
  definitions: readonly CrdWithFile[],
  apiVersion: string,
  kind: string,
): CustomKind | undefined {
  const candidates = definitions.filter(({ mentionedKinds }) => mentionedKinds?.has(kind) ?? true);
  const matchingCrds = candidates.flatMap(({ crd, file }) => {
    const version = readCrdKindNames(crd).find(
      (kindName) => kindName.apiVersion === apiVersion && kindName.kind === kind,
    )?.version;
    return isMap(crd) && isMap(version) ? [{ crd, version, rank: rankCrdFile(file) }] : [];
  });
  const bestRank = matchingCrds.reduce((min, { rank }) => Math.min(min, rank), exampleCrdRank);
  const [firstCrd, ...otherCrds] = matchingCrds.filter(({ rank }) => rank === bestRank).slice(0, maxMergedCrds);
  if (firstCrd === undefined) return undefined;
  const mergedSchema = otherCrds.reduce(
    (schemaSoFar, { version }) => mergeSchemas(schemaSoFar, valueAt(version, "schema", schemaKey), 0),
    valueAt(firstCrd.version, "schema", schemaKey),
  );
  const schema = bestRank === exampleCrdRank ? relaxSchema(mergedSchema, 0) : mergedSchema;
  const version =
    schema === undefined ? firstCrd.version : new Map(firstCrd.version).set("schema", new Map([[schemaKey, schema]]));
  const [customKind] = readCrdKinds(
    new Map(firstCrd.crd).set("spec", new Map(firstCrd.crd.get("spec") as ValueMap).set("versions", [version])),
  );
  return customKind && bestRank === exampleCrdRank ? { ...customKind, isExample: true } : customKind;
}

const schemaKey = "openAPIV3Schema";
/** The maximum number of CRD copies merged for one kind. */
const maxMergedCrds = 16;

const exampleCrdRank = 2;

/** Ranks a CRD by its location. Lower ranks take precedence. */
function rankCrdFile(file: string | undefined): number {
  if (file === undefined) return 0;
  return /(?:^|[\\/])(?:testdata|tests?|e2e|fixtures|examples?|samples?|demos?|vendor|third_party)[\\/]/i.test(file)
    ? exampleCrdRank
    : 1;
}

/** Returns the union of two schemas' fields. A field is required only if both require it. */
function mergeSchemas(schema: Value | undefined, otherSchema: Value | undefined, depth: number): Value | undefined {
  if (!isMap(schema) || !isMap(otherSchema) || depth > maxNestingDepth) return schema ?? otherSchema;
  const mergedSchema = new Map(schema);
  for (const key of ["items", "additionalProperties"]) {
    const childSchema = mergeSchemas(schema.get(key), otherSchema.get(key), depth + 1);
    if (childSchema !== undefined) mergedSchema.set(key, childSchema);
  }
  const baseProperties = schema.get("properties");
  const otherProperties = otherSchema.get("properties");
  if (isMap(otherProperties)) {
    const properties = new Map(isMap(baseProperties) ? baseProperties : []);
    for (const [name, field] of otherProperties)
      properties.set(name, mergeSchemas(properties.get(name), field, depth + 1) ?? field);
    mergedSchema.set("properties", properties);
  }
  const otherRequiredNames = new Set(listAt(otherSchema, "required"));
  const requiredNames = listAt(schema, "required").filter((name) => otherRequiredNames.has(name));
  if (isList(schema.get("required"))) mergedSchema.set("required", requiredNames);
  if (otherSchema.get(preserveUnknownFieldsKey) === true) mergedSchema.set(preserveUnknownFieldsKey, true);
  return mergedSchema;
}

/** Relaxes a schema to allow unknown fields and require none. */
function relaxSchema(schema: Value | undefined, depth: number): Value | undefined {
  if (!isMap(schema) || depth > maxNestingDepth) return schema;
  const relaxedSchema = new Map([...schema].filter(([key]) => key !== "required"));
  for (const key of ["items", "additionalProperties"]) {
    const childSchema = relaxSchema(schema.get(key), depth + 1);
    if (childSchema !== undefined) relaxedSchema.set(key, childSchema);
  }
  const properties = schema.get("properties");
  if (!isMap(properties)) return relaxedSchema;
  relaxedSchema.set(
    "properties",
    new Map([...properties].map(([name, field]) => [name, relaxSchema(field, depth + 1) ?? field])),
  );
  return relaxedSchema.set(preserveUnknownFieldsKey, true);
}

const preserveUnknownFieldsKey = "x-kubernetes-preserve-unknown-fields";

/** The scan result for one file. */
interface CrdFileScan {
  /** The kinds that the file's CRDs mention. */
  readonly mentionedKinds: ReadonlySet<string>;
  readonly namespaces: readonly Value[];
  readonly patchesPodSecurity: boolean;
}

/** The size limit per file. CRD bundles shipped by operators reach about 5 MB. */
const maxBytes = maxFileBytes.crdIndex;
const maxTotalBytes = 512 * 1024 * 1024;
const maxFiles = 10_000;
const crdKind = "CustomResourceDefinition";
const crdPattern = new RegExp(crdKind);
const maxCachedKinds = 64;

export function createWorkspaceCrdIndex(
  onUnread: UnreadableFileHandler,
  getUnsavedText?: GetUnsavedText,
): WorkspaceCrdIndex {
  const scannedFiles = createParsedFileCache({ parse: scanFile, maxBytes, maxTotalBytes, onUnread, getUnsavedText });
  let roots: readonly string[] = [];

  /**
   * Caches the lookups by apiVersion and kind. Each unit of a run looks up the same kinds, and an uncached lookup goes
   * through all scanned files and parses a CRD.
   */
  const kindsById = new LRUCache<string, Promise<CustomKind | undefined>>({ max: maxCachedKinds });

  async function readCustomKind(apiVersion: string, kind: string): Promise<CustomKind | undefined> {
    const candidateFiles = [...scannedFiles.all()].flatMap(([file, { parsedContent }]) =>
      parsedContent?.mentionedKinds.has(kind) === true ? [{ file, name: getDisplayName(file, roots) }] : [],
    );
    // Skip the lowest-ranked CRDs if better ones define the kind.
    for (const rank of [1, exampleCrdRank]) {
      const definitions: CrdWithFile[] = [];
      for (const { file, name } of candidateFiles
        .filter((candidate) => rankCrdFile(candidate.name) === rank)
        .slice(0, maxMergedCrds)) {
        // If the file was deleted meanwhile, the next scan will notice.
        const text = getUnsavedText?.(file) ?? (await readTextFile(file, maxBytes).catch(() => undefined));
        if (text !== undefined) definitions.push(...listCrdsLazily(text, name));
      }
      const customKind = findKindInCrds(definitions, apiVersion, kind);
      if (customKind !== undefined) return customKind;
    }
    return undefined;
  }

  const listNamespaces = (name: string, listNewNames: ListNewNames) =>
    [...scannedFiles.all()].flatMap(([file, { parsedContent }]) =>
      (parsedContent?.namespaces ?? [])
        .filter((one) => stringAt(one, "metadata", "name") === name || listNewNames(file).includes(name))
        .map((value) => ({ file, value })),
    );

  return {
    async refresh(nextRoots, allowedRoots, changedFiles) {
      roots = nextRoots;
      const scope = { globs: ["**/*.{yaml,yml,json}"], roots, allowedRoots };
      const hasChanged = await scannedFiles.refreshByGlobs(scope, maxFiles, changedFiles);
      if (hasChanged || changedFiles === undefined) kindsById.clear();
      return hasChanged;
    },
    findCustomKind: (apiVersion, kind) =>
      getOrCompute(kindsById, `${apiVersion} ${kind}`, () => readCustomKind(apiVersion, kind)),
    hasNamespace: (name, listNewNames) => listNamespaces(name, listNewNames).length > 0,
    findNamespace(name, listNewNames, isElsewhere) {
      const [first, ...others] = listNamespaces(name, listNewNames).flatMap(({ file, value }) =>
        isElsewhere?.(file) ? [] : [value],
      );
      const getLabels = (namespace: Value | undefined): Value => valueAt(namespace, "metadata", "labels") ?? null;
      if (getLabels(first) === null || others.some((other) => !equalValues(getLabels(other), getLabels(first))))
        return undefined;
      return [...scannedFiles.all()].some(([, { parsedContent }]) => parsedContent?.patchesPodSecurity)
        ? undefined
        : first;
    },
  };
}

function scanFile(text: string): CrdFileScan | undefined {
  const mentions: ReadonlySet<string> = text.includes(crdKind) ? findMentionedKinds(text) : new Set();
  const namespaces = findNamespaces(text);
  const patchesPodSecurity =
    text.includes("pod-security.kubernetes.io") && /\bpatch:|^(?:labels|commonLabels):/m.test(text);
  return mentions.size + namespaces.length > 0 || patchesPodSecurity
    ? { mentionedKinds: mentions, namespaces, patchesPodSecurity }
    : undefined;
}

function findMentionedKinds(text: string): ReadonlySet<string> {
  return new Set([...text.matchAll(/\bkind["']?\s*:\s*["']?(\w+)/g)].map((match) => copyText(match[1] ?? "")));
}

function findNamespaces(text: string): readonly Value[] {
  if (!namespacePattern.test(text)) return [];
  const objects = selectMatchingDocuments(text, namespacePattern).flatMap(
    (documentText) => readDocumentsAsKubectl(documentText).documents,
  );
  return objects.filter(
    (object) => stringAt(object, "kind") === "Namespace" && stringAt(object, "apiVersion") === "v1",
  );
}

export const namespacePattern: RegExp = /\bkind["']?\s*:\s*["']?Namespace\b/;

/** Returns the text of the YAML documents that match `pattern`, so that the other documents need not be parsed. */
function selectMatchingDocuments(text: string, pattern: RegExp): readonly string[] {
  const documentTexts = /^\s*[{[]/.test(text) ? [text] : splitDocuments(text).map((document) => document.text);
  return documentTexts.filter((documentText) => pattern.test(documentText));
}

export function isCrd(object: Value): boolean {
  return stringAt(object, "kind") === crdKind && stringAt(object, "apiVersion") === "apiextensions.k8s.io/v1";
}
