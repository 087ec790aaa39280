/**
 * Analyzes a set of objects that are applied together: finds duplicates, and the namespaces and kinds that the set creates. Works
 * from document summaries, so unique objects cost nothing.
 */
import { type DocumentCache, isCompared } from "../documents/documentCache.ts";
import type { ObjectSummary, OpenFile, YamlDocument } from "../documents/openFile.ts";
import { getObjectId } from "../documents/targets.ts";

export interface ApplySet {
  /** Duplicate objects, keyed by analyzed document and then by object index. */
  readonly duplicates: ReadonlyMap<YamlDocument, ReadonlyMap<number, DuplicateObject>>;
  /** The namespaces and kinds that the set creates; see `ObjectSummary.providedIds`. */
  readonly provided: ReadonlySet<string>;
}

/** The location of an object in its file. */
export interface ObjectLocation {
  readonly file: OpenFile;
  readonly part: YamlDocument;
  readonly item: number;
}

/** One occurrence of an object that is declared several times, in apply order. */
export interface DuplicateObject {
  readonly first: ObjectLocation;
  /** The previous occurrence; undefined for the first. */
  readonly before: ObjectLocation | undefined;
  /** The number of later occurrences. */
  readonly after: number;
}

export const emptyApplySet: ApplySet = { duplicates: new Map(), provided: new Set() };

/** The part of an apply set that depends only on object names, which few edits change. */
export interface ApplySetNames extends Pick<ApplySet, "provided"> {
  /** IDs of objects that are declared more than once. */
  readonly duplicateIds: ReadonlySet<string>;
}

/** `oneCommand`: a single command applies all files, except those listed in a kustomization. */
export function collectApplySetNames(files: readonly OpenFile[], documentCache: DocumentCache, oneCommand: boolean): ApplySetNames {
  const provided = new Set<string>();
  const seen = new Set<string>();
  const duplicateIds = new Set<string>();
  for (const file of files) {
    const isManifest = file.role.kind === "manifest";
    for (const summary of documentCache.listObjects(file).flat()) {
      if (isManifest) for (const id of summary.providedIds) provided.add(id);
      const id = getIdInApplySet(file, summary, oneCommand);
      if (seen.has(id) && isCompared(summary, file.role)) duplicateIds.add(id);
      seen.add(id);
    }
  }
  return { provided, duplicateIds };
}

export function isSameNames(a: ApplySetNames, b: ApplySetNames): boolean {
  return isSameSet(a.provided, b.provided) && isSameSet(a.duplicateIds, b.duplicateIds);
}

export function buildApplySet(
  { provided, duplicateIds }: ApplySetNames,
  files: readonly OpenFile[],
  documentCache: DocumentCache,
  oneCommand: boolean,
): ApplySet {
  if (duplicateIds.size === 0) return { provided, duplicates: emptyApplySet.duplicates };
  const locations = new Map<string, ObjectLocation[]>([...duplicateIds].map((id) => [id, []]));
  for (const file of files) {
    for (const part of file.parts) {
      for (const [item, summary] of documentCache.summary(part).objects.entries()) {
        if (isCompared(summary, file.role)) locations.get(getIdInApplySet(file, summary, oneCommand))?.push({ file, part, item });
      }
    }
  }
  return { provided, duplicates: indexDuplicates(locations.values(), documentCache) };
}

function indexDuplicates(all: Iterable<readonly ObjectLocation[]>, documentCache: DocumentCache): ApplySet["duplicates"] {
  const duplicates = new Map<YamlDocument, Map<number, DuplicateObject>>();
  for (const locations of all) {
    const [first] = locations;
    if (first === undefined || locations.length < 2) continue;
    for (const [index, { part, item }] of locations.entries()) {
      const analyzed = documentCache.getAnalyzed(part);
      const ofPart = duplicates.get(analyzed) ?? new Map<number, DuplicateObject>();
      duplicates.set(analyzed, ofPart.set(item, { first, before: locations[index - 1], after: locations.length - 1 - index }));
    }
  }
  return duplicates;
}

/** An ID that is equal for two declarations of one object within an apply set. */
function getIdInApplySet({ role, uri, target }: OpenFile, { id, key }: ObjectSummary, oneCommand: boolean): string {
  const isListed = role.kind === "manifest" && role.listedBy !== undefined;
  const appliedBy = isListed ? role.listedBy : oneCommand ? "" : uri;
  // An object without a namespace gets the namespace of its file's target.
  const own = key.namespace !== undefined || target.namespace === undefined ? id : getObjectId({ ...key, namespace: target.namespace });
  return `${appliedBy}\n${own}`;
}

export function isSameApplySet(a: ApplySet, b: ApplySet): boolean {
  if (a.duplicates.size !== b.duplicates.size || !isSameSet(a.provided, b.provided)) return false;
  return [...a.duplicates].every(([part, items]) => {
    const others = b.duplicates.get(part);
    return others?.size === items.size && [...items].every(([item, duplicate]) => isSameDuplicate(duplicate, others.get(item)));
  });
}

export function isSameDuplicate(a: DuplicateObject | undefined, b: DuplicateObject | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return isSameLocation(a.first, b.first) && isSameLocation(a.before, b.before) && a.after > 0 === b.after > 0;
}

function isSameLocation(a: ObjectLocation | undefined, b: ObjectLocation | undefined): boolean {
  return a?.part === b?.part && a?.item === b?.item;
}

function isSameSet(a: ReadonlySet<string>, b: ReadonlySet<string>): boolean {
  return a === b || (a.size === b.size && [...a].every((id) => b.has(id)));
}
