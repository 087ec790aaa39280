/**
 * The file that `save` writes: a List of live objects, with everything else that the cluster answered under the key
 * `fieldOwnership`.
 */
import { createHash } from "node:crypto";
import { parseJson, printJson } from "../../../shared/fieldpath/json.ts";
import { listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type {
  ClusterKind,
  HelmCapabilities,
  ListableCustomResource,
  ListFailure,
  ObjectReadResult,
  ReleaseObjects,
  ReleaseRevision,
} from "../../io/cluster/ports.ts";

export interface SavedCluster {
  context: string;
  /** The default namespace for objects without one. */
  namespace: string;
  capabilities: HelmCapabilities;
  /** The live objects that hold no Secret value. Other readers of the file see only these. */
  readonly items: Value[];
  /** The cluster's answer for each object, keyed by `toRequestId`. */
  readonly objects: Map<string, SavedAnswer>;
  readonly kinds: Map<string, Omit<ClusterKind, "type"> & { readonly type: ClusterKind["type"] | "bundled" }>;
  readonly releases: Map<string, ReleaseObjects>;
  /** Whether each release exists, if that was known. Absent in older files. */
  readonly releaseExistence?: Map<string, boolean>;
  /** The revisions of each release whose Secrets could be listed. Absent in older files. */
  readonly releaseRevisions?: Map<string, readonly ReleaseRevision[]>;
  /** The complete lists, keyed by `toListId`. */
  readonly lists: Map<string, readonly Value[]>;
  /** The LIST requests that failed. Absent in older files, which recorded a failed request as an empty list. */
  readonly listFailures?: Map<string, ListFailure>;
}

type LiveAnswer = Extract<ObjectReadResult, { readonly state: "live" }>;
type SavedAnswer =
  | Exclude<ObjectReadResult, LiveAnswer>
  | (Omit<LiveAnswer, "object"> & ({ readonly item: number } | { readonly masked: Value }));

export function createEmptySavedCluster(context: string): Required<SavedCluster> {
  return {
    context,
    namespace: "default",
    capabilities: {},
    items: [],
    objects: new Map(),
    kinds: new Map(),
    releases: new Map(),
    releaseExistence: new Map(),
    releaseRevisions: new Map(),
    lists: new Map(),
    listFailures: new Map(),
  };
}

const savedFilePrefix = '{"apiVersion":"v1","kind":"List","fieldOwnership":{"version":';

export function printSavedCluster({ items, ...answers }: SavedCluster): string {
  const encodedAnswers = JSON.stringify(answers, jsonReplacer);
  const itemsJson = items.map((item) => printJson(item)).join(",\n");
  return `${savedFilePrefix}1,"sha256":"${computeChecksum(encodedAnswers, items)}",\n"answers":${printJson(encodedAnswers)}},\n"items":[\n${itemsJson}\n]}\n`;
}

export function isSavedCluster(text: string): boolean {
  return text.startsWith(savedFilePrefix);
}

export function parseSavedCluster(text: string): SavedCluster | { readonly problem: string } {
  if (!text.startsWith(`${savedFilePrefix}1,`))
    return { problem: "a newer version saved it. Update kubectl-ownership" };
  const { value } = parseJson(text);
  const encodedAnswers = stringAt(value, "fieldOwnership", "answers") ?? "";
  const items = listAt(value, "items");
  if (stringAt(value, "fieldOwnership", "sha256") !== computeChecksum(encodedAnswers, items))
    return { problem: "it is cut off or was edited. Run save again" };
  return { ...JSON.parse(encodedAnswers, jsonReviver), items };
}

/** Computes the saved file's checksum. It covers the order of the items, since answers refer to them by index. */
function computeChecksum(answers: string, items: readonly Value[]): string {
  return createHash("sha256")
    .update(answers)
    .update(items.map((item) => stringAt(item, "metadata", "name")).join())
    .digest("hex");
}

function jsonReplacer(_key: string, value: unknown): unknown {
  if (value instanceof Map) return { $map: [...value] };
  return typeof value === "bigint" ? { $integer: String(value) } : value;
}

function jsonReviver(
  _key: string,
  value: { readonly $map?: [string, unknown][]; readonly $integer?: string } | null,
): unknown {
  if (value?.$map !== undefined) return new Map(value.$map);
  return value?.$integer === undefined ? value : BigInt(value.$integer);
}

export function toRequestId(...parts: readonly string[]): string {
  return parts.join(" ");
}

export function toListId({ apiVersion, kind, isWhole }: ListableCustomResource, namespace: string | undefined): string {
  const parts = isWhole ? ["whole", apiVersion, kind] : [apiVersion, kind];
  if (namespace !== undefined) parts.push(namespace);
  return toRequestId(...parts);
}
