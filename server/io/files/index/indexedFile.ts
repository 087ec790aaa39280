/** Extracts the data that the repository index stores for one file. */
import path from "node:path";
import { stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { copyText, splitDocuments } from "../../../../shared/manifest/documents.ts";
import { readDocumentsAsKubectl } from "../../../../shared/manifest/kubectlValues.ts";
import { kustomizationNames } from "../../../../shared/manifest/kustomizationNames.ts";
import type { Range } from "../../../../shared/manifest/model.ts";
import { createNameDeduplicator } from "../../../../shared/util/collections.ts";
import { LRUCache } from "../../caching/lruCache.ts";
import { findWorkingTree } from "../mounts.ts";
import type { ApplyDeclarationReader, DeployerSetting } from "./declarations.ts";
import { findProvidedNames } from "./providedNames.ts";

export interface IndexedFile {
  readonly objects: readonly IndexedObject[];
  /**
   * The kind and name, such as "ConfigMap cluster-settings", of each object that a deployer may refer to. The index
   * keeps no values of ConfigMaps and Secrets.
   */
  readonly objectKindsAndNames: readonly string[];
  readonly needsBuild: boolean;
  readonly settings: readonly DeployerSetting[];
  readonly readsOtherFiles?: boolean;
  /** Set if the file has too much text about deployers to parse. Nothing of it is indexed then. */
  readonly isTooLarge?: true;
}

/** An object, as written in a file, that a deployer's `ApplyDeclarationReader` may need. */
export interface IndexedObject {
  /** The parsed object; null if the document is not valid YAML, as in a template. */
  readonly value: Value;
  readonly key: string;
  /** The offset of the object's YAML document in the file. */
  readonly start: number;
  /** The range of the object's `kind` line. */
  readonly range: Range;
}

/**
 * The index entry for a Chart.yaml or kustomization file with nothing else to index. Its existence alone decides how
 * its folder is read.
 */
const emptyIndexedFile: IndexedFile = { objects: [], objectKindsAndNames: [], needsBuild: false, settings: [] };
/**
 * Finds ConfigMaps and Secrets without parsing, because ConfigMaps are numerous and large. A file is parsed later, when
 * one of these objects is actually used.
 */
const configMapOrSecretPattern = /^kind:[ \t]*["']?(ConfigMap|Secret)\b/m;
/**
 * Limits the text that is parsed for one file, because parsing blocks the server. Other documents are only searched.
 */
const maxParsedLength = 2 * 1024 * 1024;

export function indexFile(
  text: string,
  file: string,
  readers: readonly ApplyDeclarationReader[],
): IndexedFile | undefined {
  if (file.endsWith(".jsonnet")) return { ...emptyIndexedFile, readsOtherFiles: true };
  const sumParsedLengths = (): number =>
    listDeployerDocuments(text, file, readers).reduce((sum, { text }) => sum + text.length, 0);
  if (text.length > maxParsedLength && sumParsedLengths() > maxParsedLength)
    return { ...emptyIndexedFile, isTooLarge: true };
  const objects = findIndexedObjects(text, file, readers);
  const names = [
    ...objects.map(({ value }) => formatKindAndName(value)),
    ...(configMapOrSecretPattern.test(text) ? searchObjectNames(text, configMapOrSecretPattern) : []),
    ...findProvidedNames(text),
  ];
  const needsBuild = readers.some((reader) => reader.needsBuild?.(text));
  // Reading settings parses every document that mentions one, so large files are left out.
  const settings = text.length > maxParsedLength ? [] : readers.flatMap((reader) => reader.readSettings?.(text) ?? []);
  const readsOtherFiles = readers.some((reader) => reader.readsOtherFiles?.(text, file));
  if (names.length > 0 || needsBuild || settings.length > 0 || readsOtherFiles)
    return { objects, objectKindsAndNames: names.map(copyText), needsBuild, settings, readsOtherFiles };
  return ["Chart.yaml", ...kustomizationNames].includes(path.basename(file)) ? emptyIndexedFile : undefined;
}

/** Lists the documents that indexing parses. */
function listDeployerDocuments(
  text: string,
  file: string,
  readers: readonly ApplyDeclarationReader[],
): ReturnType<typeof splitDocuments> {
  const matchingReaders = readers.filter((reader) => reader.mayDeclareApplies(text, file));
  const documents = matchingReaders.length === 0 ? [] : splitDocuments(text);
  return documents.filter((document) =>
    matchingReaders.some((reader) => reader.mayDeclareApplies(document.text, file)),
  );
}

interface Parse {
  readonly text: string;
  readonly readers: readonly ApplyDeclarationReader[];
  readonly objects: readonly IndexedObject[];
}

/** The last parse of each file. The working tree and its base have mostly the same texts, and each has an index. */
const parsesByFile = new LRUCache<string, Parse>({
  maxSize: maxParsedLength,
  sizeCalculation: ({ text }) => text.length || 1,
});

export function findIndexedObjects(
  text: string,
  file: string,
  readers: readonly ApplyDeclarationReader[],
): readonly IndexedObject[] {
  const last = parsesByFile.get(findWorkingTree(file));
  if (last?.text === text && last.readers === readers) return last.objects;
  const objects = parseIndexedObjects(text, file, readers);
  if (objects.length > 0) parsesByFile.set(findWorkingTree(file), { text, readers, objects });
  return objects;
}

function parseIndexedObjects(
  text: string,
  file: string,
  readers: readonly ApplyDeclarationReader[],
): readonly IndexedObject[] {
  const makeUnique = createNameDeduplicator();
  return listDeployerDocuments(text, file, readers).flatMap(({ text: document, start }) => {
    const { documents } = readDocumentsAsKubectl(copyText(document));
    const kindLine = /^kind:.*/m.exec(document);
    const offset = start + (kindLine?.index ?? 0);
    const range = { start: offset, end: offset + (kindLine?.[0].length ?? 0) };
    return (documents.length > 0 ? documents : [null]).map((value) => ({
      value,
      key: makeUnique(formatKindNamespaceName(value)),
      start,
      range,
    }));
  });
}

export function formatKindAndName(object: Value | undefined): string {
  return `${stringAt(object, "kind")} ${stringAt(object, "metadata", "name")}`;
}

export function formatKindNamespaceName(object: Value): string {
  return [stringAt(object, "kind"), stringAt(object, "metadata", "namespace"), stringAt(object, "metadata", "name")]
    .filter(Boolean)
    .join("/");
}

/**
 * Lists "Deployment web" for each document whose kind `kindPattern` captures. It searches by regex, because parsing is
 * slow. A false match must be harmless to the caller.
 */
export function searchObjectNames(text: string, kindPattern: RegExp): readonly string[] {
  return splitDocuments(text).flatMap(({ text: document }) => {
    const kind = kindPattern.exec(document)?.[1];
    const metadataOffset = document.search(/^metadata:/m);
    if (kind === undefined || metadataOffset < 0) return [];
    const [metadata = ""] = document.slice(metadataOffset).split(/\n\w/, 1);
    return [...metadata.matchAll(/[\s{,]name:[ \t]*["']?([\w.:-]+)/g)].map(([, name]) => `${kind} ${name}`);
  });
}
