/** Reads the files that kustomizations reference: regular files of bounded size that the read policy allows. */

import path from "node:path";
import { isList, isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../../shared/manifest/documents.ts";
import { getOrCompute, memoize } from "../../../../shared/util/collections.ts";
import type { MapNode } from "../../../../shared/yaml/node.ts";
import { createSemaphore } from "../../../io/async/public.ts";
import { LRUCache } from "../../../io/caching/lruCache.ts";
import {
  decodeText,
  findReadRefusal,
  findStats,
  getErrorCode,
  hasInvalidBytes,
  isMissingPathError,
  isWithin,
  readRegularFile,
  resolveRealPath,
} from "../../../io/files/public.ts";
import { hasLocalCrlf, withLfLineEnds } from "../lineEnds.ts";
import {
  type LocatedValue,
  listFieldsAt,
  listItems,
  locateValueOnly,
  locateWholeFile,
  parseLocatedDocuments,
  refuseLockedFile,
} from "../locatedValues.ts";
import { type CertainFailure, RenderError, type RenderProblem } from "../model.ts";
import { throwRenderError, toReadProblem, toRenderProblem } from "../refusals.ts";
import type { KustomizeReadOptions, ReferencedFile } from "./layerModel.ts";

export interface KustomizeInputReader {
  /** The texts of all files that were read. */
  readonly texts: ReadonlyMap<string, string>;
  /**
   * Reads a file. `referrer` is the kustomization entry that references it, where errors are reported. Throws
   * `RenderError`.
   */
  read(file: string, isYaml: boolean, referrer: LocatedValue | undefined): Promise<ReferencedFile>;
  /** Adds a file that exists only in memory. */
  addInMemoryFile(file: string, text: string): ReferencedFile;
  /**
   * Resolves symlinks in the path of a folder in the repository, since kustomize resolves `..` from the real location.
   */
  resolveSymlinks(folder: string): Promise<string>;
}

const maxInputFiles = 10_000;
export const maxKustomizeInputBytes: number = 32 * 1024 * 1024;
const maxExpandedValues = 1_000_000;

/** Creates the reader for one build. `findFetchedRoot` returns the checkout that a fetched file must stay inside. */
export async function createKustomizeInputReader(
  { top, gitSource, open = new Map<string, string>() }: KustomizeReadOptions,
  findFetchedRoot: (file: string) => string | undefined,
): Promise<KustomizeInputReader> {
  const realRepositoryRoot = await resolveRealPath(top).catch(() => top);
  const texts = new Map<string, string>();
  const readCache = new Map<string, Promise<ReferencedFile>>();
  // Limits concurrent reads. Time spent waiting here does not count against the disk timeout.
  const readSemaphore = createSemaphore(8);
  let totalBytes = 0;
  let totalValues = 0;

  async function readInputFile(
    file: string,
    isYaml: boolean,
    referrer: LocatedValue | undefined,
  ): Promise<ReferencedFile> {
    const unsavedText = open.get(file);
    const scope = { root: findFetchedRoot(file) ?? top, gitSource };
    const onReadError = (error: unknown): never => throwReadError(error, referrer, file);
    const refusal = await findReadRefusal(file, scope).catch(onReadError);
    if (refusal !== undefined) throwRenderError(toReadProblem(refusal, file, referrer));
    const content =
      unsavedText === undefined
        ? await readRegularFile(file, maxKustomizeInputBytes).catch(onReadError)
        : Buffer.from(unsavedText);
    totalBytes += content.length;
    if (totalBytes > maxKustomizeInputBytes || readCache.size > maxInputFiles)
      throwInputError("tooLarge", "the files of this kustomization are too many or too large", referrer ?? file);
    const text = unsavedText ?? decodeText(content);
    texts.set(file, text);
    refuseLockedFile(file, text);
    // Unlike kubectl apply, kustomize refuses such bytes even in a comment.
    if (isYaml && hasInvalidBytes(content, text)) {
      const start = text.indexOf("\ufffd");
      const location = { file, range: { start, end: start + 1 } };
      throw new RenderError("broken", "this is not UTF-8 text", location, {
        nextStep: "Save the file as UTF-8",
        failure: {},
      });
    }
    const documents = isYaml ? parseInput(file, text) : [];
    for (const { value } of documents) totalValues += countExpandedYamlValues(value, maxExpandedValues - totalValues);
    if (totalValues >= maxExpandedValues) throwInputError("tooLarge", "with its aliases this file is too large", file);
    const isConverted = !isYaml && (await hasLocalCrlf(file, content, gitSource));
    return { file, content: isConverted ? withLfLineEnds(content) : content, text, documents };
  }

  return {
    texts,
    read: (file, isYaml, referrer) =>
      getOrCompute(readCache, `${isYaml} ${file}`, () =>
        readSemaphore.run(() => readInputFile(file, isYaml, referrer)),
      ),
    addInMemoryFile(file, text) {
      texts.set(file, text);
      return {
        file,
        content: Buffer.from(text),
        text,
        documents: parseLocatedDocuments(text, locateWholeFile(file, text)),
      };
    },
    async resolveSymlinks(folder) {
      const realPath = isWithin(folder, top) ? await resolveRealPath(folder).catch(() => undefined) : undefined;
      return realPath !== undefined && isWithin(realPath, realRepositoryRoot)
        ? path.join(top, path.relative(realRepositoryRoot, realPath))
        : folder;
    },
  };
}

const minSharedLength = 32 * 1024;
interface SharedParse {
  readonly text: string;
  readonly documents: readonly LocatedValue[];
}

/**
 * Shares the parses of large files for as long as a rendering holds one of their documents, because each cluster of a
 * repository typically builds the same CRD bundles.
 */
const sharedParses = new LRUCache<string, WeakRef<SharedParse>>({ max: 256 });
const parseByDocument = new WeakMap<LocatedValue, SharedParse>();

function parseInput(file: string, text: string): readonly LocatedValue[] {
  const earlier = sharedParses.get(file)?.deref();
  if (earlier?.text === text) return earlier.documents;
  const parse = { text, documents: parseOrFail(file, text) };
  if (text.length < minSharedLength) return parse.documents;
  for (const document of parse.documents) parseByDocument.set(document, parse);
  sharedParses.set(file, new WeakRef(parse));
  return parse.documents;
}

/** kustomize also fails on YAML that parses and has no value, such as a map as a key. */
function parseOrFail(file: string, text: string): readonly LocatedValue[] {
  try {
    return parseLocatedDocuments(text, locateWholeFile(file, text));
  } catch (error) {
    return throwRenderError({ failure: {}, ...toRenderProblem(error) });
  }
}

/**
 * Drops the syntax trees of the schemas of a CRD in a large file, which take five times the memory of their values. The
 * document is parsed again if a field in them has to be located.
 */
export function releaseSchemaTrees(document: LocatedValue): void {
  const text = parseByDocument.get(document)?.text;
  if (text === undefined) return;
  const { file, range } = locateValueOnly(document);
  const reparse = memoize(({ node: root }: LocatedValue) => {
    const source = splitDocuments(text).findLast(({ start }) => start <= range.start)?.text ?? "";
    const documents = parseLocatedDocuments(source, locateWholeFile(file, source));
    return documents.filter(({ node }) => node.start === root.start).flatMap(listSchemaNodes);
  });
  for (const [index, node] of listSchemaNodes(document).entries())
    Object.defineProperty(node, "entries", { get: () => reparse(document)[index]?.entries });
}

function listSchemaNodes(crd: LocatedValue): readonly MapNode[] {
  const schemas = listItems(listFieldsAt(crd, "spec").get("versions")).map((version) =>
    listFieldsAt(version, "schema").get("openAPIV3Schema"),
  );
  return schemas.flatMap((schema) => (schema?.node.kind === "map" ? schema.node : []));
}

/** `at` is the entry at which the error is reported, or else a file. */
export function throwInputError(
  code: RenderProblem["code"],
  reason: string,
  at: LocatedValue | string,
  failure?: CertainFailure,
): never {
  const nextStep = failure?.missingPath && "Restore it, or correct the entry";
  throw new RenderError(code, reason, typeof at === "string" ? at : locateValueOnly(at), { nextStep, failure });
}

const maxQuotedLength = 200;

export function throwReadError(error: unknown, referrer: LocatedValue | undefined, file: string): never {
  const failure = isMissingPathError(error) ? { missingPath: file } : undefined;
  // An entry that is indented too far continues the one above it, giving "a.yaml - b.yaml". Quote the whole entry then,
  // since its base name would hide the mistake.
  const entry = typeof referrer?.value === "string" ? referrer.value : "";
  const name = entry.includes(" - ") && entry.length <= maxQuotedLength ? `"${entry}"` : path.basename(file);
  throwInputError("broken", `${name} ${describeReadError(error)}`, referrer ?? file, failure);
}

/** Describes a read error, as a phrase that follows the file name. */
export function describeReadError(error: unknown): string {
  const code = getErrorCode(error);
  if (isMissingPathError(error)) return "is not there";
  return code === "EFBIG" ? "is too large" : `cannot be read (${code})`;
}

export async function isFile(file: string): Promise<boolean> {
  return (await findStats(file))?.isDirectory() === false;
}

/** Counts values with aliases expanded, stopping at `limit`. */
export function countExpandedYamlValues(value: Value, limit: number): number {
  let count = 1;
  if (isMap(value) || isList(value))
    for (const item of value.values()) if (count < limit) count += countExpandedYamlValues(item, limit - count);
  return count;
}
