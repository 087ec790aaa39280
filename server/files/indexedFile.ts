/** What the repository index keeps of one file's text. */
import path from "node:path";
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../shared/manifest/documents.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import type { Range } from "../../shared/manifest/model.ts";
import { createUniqueNames } from "../common/maps.ts";
import type { DeclarationReader, DeployerSetting } from "./declarations.ts";
import { kustomizationNames } from "./kustomization.ts";

export interface IndexedFile {
  readonly objects: readonly WrittenObject[];
  /** "ConfigMap cluster-settings" for each object that a deployer may refer to. The values of ConfigMaps and Secrets are not kept. */
  readonly names: readonly string[];
  readonly needsBuild: boolean;
  readonly settings: readonly DeployerSetting[];
}

/** A document that a deployer's reader is interested in. */
export interface WrittenObject {
  /** Null where the document is no valid YAML, as in a template. */
  readonly value: Value;
  readonly key: string;
  /** Where its document starts. */
  readonly start: number;
  /** Its `kind` line. */
  readonly range: Range;
}

/** Represents a file that matters only by existing: it decides how its folder is read. */
const marker: IndexedFile = { objects: [], names: [], needsBuild: false, settings: [] };
const configKind = /^kind:[ \t]*["']?(ConfigMap|Secret)\b/m;

export function indexFile(text: string, file: string, readers: readonly DeclarationReader[]): IndexedFile | undefined {
  const objects = findWrittenObjects(text, file, readers);
  const names = [
    ...objects.map(({ value }) => kindAndName(value)),
    ...(configKind.test(text) ? splitDocuments(text).flatMap((document) => configNamesIn(document.text)) : []),
  ];
  const needsBuild = readers.some((reader) => reader.needsBuild?.(text));
  const settings = readers.flatMap((reader) => reader.readSettings?.(text) ?? []);
  if (names.length > 0 || needsBuild || settings.length > 0) return { objects, names, needsBuild, settings };
  return ["Chart.yaml", ...kustomizationNames].includes(path.basename(file)) ? marker : undefined;
}

export function findWrittenObjects(text: string, file: string, readers: readonly DeclarationReader[]): readonly WrittenObject[] {
  const interested = readers.filter((reader) => reader.mentions(text, file));
  if (interested.length === 0) return [];
  const unique = createUniqueNames();
  return splitDocuments(text).flatMap(({ text: document, start }) => {
    if (!interested.some((reader) => reader.mentions(document, file))) return [];
    const { documents } = readDocumentsAsKubectl(document);
    const line = /^kind:.*/m.exec(document);
    const offset = start + (line?.index ?? 0);
    const range = { start: offset, end: offset + (line?.[0].length ?? 0) };
    return (documents.length > 0 ? documents : [null]).map((value) => ({ value, key: unique(getIndexKey(value)), start, range }));
  });
}

export function kindAndName(object: Value | undefined): string {
  return `${stringAt(object, "kind")} ${stringAt(object, "metadata", "name")}`;
}

export function getIndexKey(object: Value): string {
  return [stringAt(object, "kind"), stringAt(object, "metadata", "namespace"), stringAt(object, "metadata", "name")]
    .filter(Boolean)
    .join("/");
}

/**
 * Finds the names without parsing, since ConfigMaps are many and large. A false match is harmless: the file is parsed
 * before it is used.
 */
function configNamesIn(document: string): readonly string[] {
  const kind = configKind.exec(document)?.[1];
  const start = document.search(/^metadata:/m);
  if (kind === undefined || start < 0) return [];
  const [metadata = ""] = document.slice(start).split(/\n\w/, 1);
  return [...metadata.matchAll(/[\s{,]name:[ \t]*["']?([\w.-]+)/g)].map(([, name]) => `${kind} ${name}`);
}
