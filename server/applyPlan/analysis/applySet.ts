/**
 * Analyzes a set of objects that are applied together: finds duplicates, and the namespaces and kinds that the set
 * creates. Works from document summaries, so unique objects cost nothing.
 */
import { isDeepStrictEqual } from "node:util";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isPodPolicy, type PodPolicyChange, toPodPolicyChange } from "../../../shared/ownership/model/admission.ts";
import { getOrCompute, groupBy } from "../../../shared/util/collections.ts";
import { getVersionedId } from "../../desiredState/deployers/public.ts";
import { type DocumentCache, isComparedWithLive, toNamespaceId } from "../openFiles/documentCache.ts";
import type { ObjectSummary, OpenFile, YamlDocument } from "../openFiles/openFile.ts";
import { listScalers, type Scaler } from "./scalers.ts";

export interface ApplySet {
  /** Duplicate objects, keyed by analyzed document and then by object index. */
  readonly duplicates: ReadonlyMap<YamlDocument, ReadonlyMap<number, DuplicateObject>>;
  /** The namespaces and kinds that the set creates; see `ObjectSummary.definedNamespaceAndKindIds`. */
  readonly provided: ReadonlySet<string>;
  /** The objects that are declared before their own Namespace, each identified by `getIdInFile`. */
  readonly beforeNamespace: ReadonlySet<string>;
  readonly podPolicies: readonly PodPolicyChange[];
  readonly scalers: readonly Scaler[];
}

/** The location of an object in its file. */
export interface ObjectLocation {
  readonly file: OpenFile;
  readonly document: YamlDocument;
  readonly objectIndex: number;
}

/** One occurrence of an object that is declared several times, in apply order. */
export interface DuplicateObject {
  readonly firstOccurrence: ObjectLocation;
  /** The previous occurrence; undefined for the first. */
  readonly previousOccurrence: ObjectLocation | undefined;
  /** The next occurrence; undefined for the last. */
  readonly nextOccurrence: ObjectLocation | undefined;
}

export const emptyApplySet: ApplySet = {
  duplicates: new Map(),
  provided: new Set(),
  beforeNamespace: new Set(),
  podPolicies: [],
  scalers: [],
};

/** The part of an apply set that depends only on object names, which few edits change. */
export interface ApplySetNames extends Pick<ApplySet, "provided" | "beforeNamespace"> {
  /** IDs of objects that are declared more than once. */
  readonly duplicateIds: ReadonlySet<string>;
}

/**
 * Files that are checked together. `isSingleCommand`: one command applies them all, except those listed in a
 * kustomization.
 */
interface FileGroup {
  readonly files: readonly OpenFile[];
  readonly documentCache: DocumentCache;
  readonly isSingleCommand: boolean;
}

/** Collects the duplicate object IDs, and the namespaces and kinds that the files create. */
export function collectApplySetIds({ files, documentCache, isSingleCommand }: FileGroup): ApplySetNames {
  const objects = files.flatMap((file) =>
    documentCache.listObjects(file).flatMap((summaries) => summaries.map((summary) => ({ file, summary }))),
  );
  const firstDeclarationById = new Map<string, { readonly file: OpenFile; readonly position: number }>();
  const seenIds = new Set<string>();
  const duplicateIds = new Set<string>();
  for (const [position, { file, summary }] of objects.entries()) {
    if (file.role.kind === "manifest")
      for (const id of summary.definedNamespaceAndKindIds)
        getOrCompute(firstDeclarationById, id, () => ({ file, position }));
    const id = getIdInApplySet(file, summary, isSingleCommand);
    if (seenIds.has(id) && mayBeDuplicate(summary, file)) duplicateIds.add(id);
    seenIds.add(id);
  }
  // Find the objects that precede their Namespace. That matters only for kubectl, which applies files and documents in
  // their order. Other tools sort by kind.
  const beforeNamespace = new Set<string>();
  for (const [position, { file, summary }] of objects.entries()) {
    const declaration = firstDeclarationById.get(toNamespaceId(summary.key.namespace ?? file.target.namespace ?? ""));
    if (
      declaration === undefined ||
      declaration.position <= position ||
      !(isSingleCommand || declaration.file === file)
    )
      continue;
    if (isAppliedInTextOrder(file) && isAppliedInTextOrder(declaration.file))
      beforeNamespace.add(getIdInFile(file, summary));
  }
  return { provided: new Set(firstDeclarationById.keys()), duplicateIds, beforeNamespace };
}

function isAppliedInTextOrder({ role, rendered, deployers }: OpenFile): boolean {
  return role.kind === "manifest" && role.listedBy === undefined && rendered === undefined && deployers.length === 0;
}

/** Identifies an object's declaration among the files of an apply set. */
export function getIdInFile({ uri }: OpenFile, { id }: ObjectSummary): string {
  return `${uri}\n${id}`;
}

export function buildApplySet(
  { duplicateIds, ...names }: ApplySetNames,
  { files, documentCache, isSingleCommand }: FileGroup,
): ApplySet {
  const declared = {
    ...names,
    podPolicies: listPodPolicies(files, documentCache),
    scalers: listScalers(files, documentCache),
  };
  if (duplicateIds.size === 0) return { ...declared, duplicates: emptyApplySet.duplicates };
  const locationsById = new Map<string, ObjectLocation[]>([...duplicateIds].map((id) => [id, []]));
  for (const file of files) {
    for (const document of file.parts) {
      for (const [objectIndex, summary] of documentCache.summary(document).objects.entries()) {
        if (mayBeDuplicate(summary, file))
          locationsById.get(getIdInApplySet(file, summary, isSingleCommand))?.push({ file, document, objectIndex });
      }
    }
  }
  return { ...declared, duplicates: indexDuplicates(locationsById.values(), documentCache) };
}

/**
 * Lists the pod policies (Namespaces, quotas and LimitRanges) that the files declare. If a policy is declared several
 * times with different content, its `value` is undefined, since the copies may be for different clusters.
 */
function listPodPolicies(files: readonly OpenFile[], documentCache: DocumentCache): readonly PodPolicyChange[] {
  const policies = files
    .filter(
      (file) =>
        file.role.kind === "manifest" &&
        documentCache.listObjects(file).some((part) => part.some(({ key }) => isPodPolicy(key))),
    )
    .flatMap((file) =>
      documentCache
        .findManifests(file, isPodPolicy)
        .flatMap(({ key, value }) => toPodPolicyChange(key, file.target.namespace, value)),
    );
  const copies = groupBy(policies, ({ kind, namespace, name }) => `${kind} ${namespace} ${name}`);
  return [...copies.values()].map(([first, ...others]) =>
    others.every((other) => equalValues(first.value ?? null, other.value ?? null))
      ? first
      : { ...first, value: undefined },
  );
}

/** A hook often has the name of another hook or of a regular object, because they exist at different times. */
function mayBeDuplicate(summary: ObjectSummary, { role }: OpenFile): boolean {
  return isComparedWithLive(summary, role) && summary.hook === undefined;
}

function indexDuplicates(
  locationGroups: Iterable<readonly ObjectLocation[]>,
  documentCache: DocumentCache,
): ApplySet["duplicates"] {
  const duplicates = new Map<YamlDocument, Map<number, DuplicateObject>>();
  for (const locations of locationGroups) {
    const [first] = locations;
    if (first === undefined || locations.length < 2) continue;
    for (const [index, { document, objectIndex }] of locations.entries()) {
      getOrCompute(duplicates, documentCache.getDocumentToAnalyze(document), () => new Map()).set(objectIndex, {
        firstOccurrence: first,
        previousOccurrence: locations[index - 1],
        nextOccurrence: locations[index + 1],
      });
    }
  }
  return duplicates;
}

/** An ID that is equal for two declarations of one object within an apply set. */
function getIdInApplySet(
  { role, uri, target }: OpenFile,
  { id, key }: ObjectSummary,
  isSingleCommand: boolean,
): string {
  const isInKustomization = role.kind === "manifest" && role.listedBy !== undefined;
  const applyScope = isInKustomization ? role.listedBy : isSingleCommand ? "" : uri;
  // An object without a namespace gets the namespace of its file's target.
  const namespacedId =
    key.namespace !== undefined || target.namespace === undefined
      ? id
      : getVersionedId({ ...key, namespace: target.namespace });
  return `${applyScope}\n${namespacedId}`;
}

export function isSameApplySet(a: ApplySet, b: ApplySet): boolean {
  if (!isDeepStrictEqual({ ...a, duplicates: a.duplicates.size }, { ...b, duplicates: b.duplicates.size }))
    return false;
  return [...a.duplicates].every(([document, duplicatesInA]) => {
    const duplicatesInB = b.duplicates.get(document);
    return (
      duplicatesInB?.size === duplicatesInA.size &&
      [...duplicatesInA].every(([objectIndex, duplicate]) => isSameDuplicate(duplicate, duplicatesInB.get(objectIndex)))
    );
  });
}

export function isSameDuplicate(a: DuplicateObject | undefined, b: DuplicateObject | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return (
    isSameLocation(a.firstOccurrence, b.firstOccurrence) &&
    isSameLocation(a.previousOccurrence, b.previousOccurrence) &&
    isSameLocation(a.nextOccurrence, b.nextOccurrence)
  );
}

function isSameLocation(a: ObjectLocation | undefined, b: ObjectLocation | undefined): boolean {
  return a?.document === b?.document && a?.objectIndex === b?.objectIndex;
}
