/** The file that `save` writes: a List of live objects, with everything else that the cluster answered under the key `fieldOwnership`. */
import { createHash } from "node:crypto";
import { parseJson, printJson } from "../../../shared/fieldpath/json.ts";
import { listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { Capabilities, ClusterAnswer, ClusterKind, ReleaseObjects } from "../../cluster/ports.ts";

export interface SavedCluster {
  context: string;
  /** The default namespace for objects without one. */
  namespace: string;
  capabilities: Capabilities;
  /** The live objects that hold no Secret value. Other readers of the file see only these. */
  readonly items: Value[];
  /** By request. */
  readonly objects: Map<string, SavedAnswer>;
  readonly kinds: Map<string, Omit<ClusterKind, "type"> & { readonly type: ClusterKind["type"] | "bundled" }>;
  readonly releases: Map<string, ReleaseObjects>;
  readonly lists: Map<string, readonly Value[]>;
}

type LiveAnswer = Extract<ClusterAnswer, { readonly state: "live" }>;
type SavedAnswer =
  | Exclude<ClusterAnswer, LiveAnswer>
  | (Omit<LiveAnswer, "object"> & ({ readonly item: number } | { readonly masked: Value }));

const head = '{"apiVersion":"v1","kind":"List","fieldOwnership":{"version":';

export function printSavedCluster({ items, ...answers }: SavedCluster): string {
  const encoded = JSON.stringify(answers, encode);
  const list = items.map((item) => printJson(item)).join(",\n");
  return `${head}1,"sha256":"${digest(encoded, items)}",\n"answers":${printJson(encoded)}},\n"items":[\n${list}\n]}\n`;
}

export function isSavedCluster(text: string): boolean {
  return text.startsWith(head);
}

export function parseSavedCluster(text: string): SavedCluster | { readonly problem: string } {
  if (!text.startsWith(`${head}1,`)) return { problem: "a newer version saved it. Update kubectl-ownership" };
  const { value } = parseJson(text);
  const [encoded = "", items] = [stringAt(value, "fieldOwnership", "answers"), listAt(value, "items")];
  if (stringAt(value, "fieldOwnership", "sha256") !== digest(encoded, items))
    return { problem: "it is cut off or was edited. Run save again" };
  return { ...JSON.parse(encoded, decode), items };
}

/** Covers the order of the items, since answers refer to them by index. */
function digest(answers: string, items: readonly Value[]): string {
  return createHash("sha256")
    .update(answers)
    .update(items.map((item) => stringAt(item, "metadata", "name")).join())
    .digest("hex");
}

function encode(_key: string, value: unknown): unknown {
  if (value instanceof Map) return { $map: [...value] };
  return typeof value === "bigint" ? { $integer: String(value) } : value;
}

function decode(_key: string, value: { readonly $map?: [string, unknown][]; readonly $integer?: string } | null): unknown {
  if (value?.$map !== undefined) return new Map(value.$map);
  return value?.$integer === undefined ? value : BigInt(value.$integer);
}

export function requestId(...parts: readonly string[]): string {
  return parts.join(" ");
}
