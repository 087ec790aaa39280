/**
 * Finds out which fields the endpoints of a real server reset before a write: each part of an object is applied alone,
 * by a dry run. If the server does not record it for the applier, it was reset.
 * Invariant: a refused part proves nothing, and a top-level field without any accepted part is an error.
 */
import type { ResetFieldsTable } from "../../../shared/apply/resetFields.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import type { ClusterClient, ClusterObject } from "../connect.ts";
import { type EveryKind, everyKind, setAt } from "../everyKind.ts";
import { jsonLines } from "./tries.ts";

/** A kind, and the name of its objects if the server accepts only certain ones. */
interface WriteKind extends EveryKind {
  readonly name?: string;
}

/** If several files have a kind, the last one counts. */
const kinds: ReadonlyMap<string, WriteKind> = new Map(
  [...everyKind, ...jsonLines<WriteKind>("writeKinds.jsonl")]
    .filter(({ apiVersion, kind }) => findBundledKind(apiVersion, kind) !== undefined)
    .map((one) => [`${one.apiVersion} ${one.kind}`, one]),
);

/** The table of fields that this server resets. */
export async function probeResets(cluster: ClusterClient): Promise<ResetFieldsTable> {
  const { gitVersion } = (await cluster.must({ path: "/version" })) as { readonly gitVersion: string };
  const rows: Record<string, Readonly<Record<string, readonly string[]>>> = {};
  for (const [title, kind] of [...kinds].sort(([a], [b]) => (a < b ? -1 : 1))) rows[title] = await rowOf(cluster, kind);
  return { version: gitVersion.replace(/^v/, ""), kinds: rows };
}

/** Endpoints that accept an apply of the object itself. */
const endpoints: readonly string[] = ["status", "approval"];

async function rowOf(cluster: ClusterClient, kind: WriteKind): Promise<Readonly<Record<string, readonly string[]>>> {
  const live = await createAndRead(cluster, kind);
  const own = findBundledKind(kind.apiVersion, kind.kind)?.subresources ?? [];
  const row: Record<string, readonly string[]> = {};
  for (const endpoint of ["", ...endpoints.filter((name) => own.includes(name))]) {
    const seen = new Map<string, boolean | undefined>();
    for (const [part, value] of partsOf(kind, live)) seen.set(part, await owns(cluster, live, endpoint, part, value));
    row[endpoint] = resets(seen, `${kind.apiVersion} ${kind.kind} ${endpoint}`);
  }
  await cluster.request({ method: "DELETE", path: await cluster.pathOf(live), query: { gracePeriodSeconds: "0" } });
  return row;
}

async function createAndRead(
  cluster: ClusterClient,
  { apiVersion, kind, base, name = `resets-${Date.now()}` }: WriteKind,
): Promise<ClusterObject> {
  const object = { ...structuredClone(base), apiVersion, kind, metadata: { name } } as ClusterObject;
  await cluster.create(object);
  return (await cluster.must({ path: await cluster.pathOf(object) })) as ClusterObject;
}

/** All parts that can be applied alone: metadata, the fields of the kind, and each field of its status. */
function partsOf({ base, status = {} }: WriteKind, live: ClusterObject): readonly (readonly [string, unknown])[] {
  const named = new Map<string, unknown>(Object.entries(base));
  const own = Object.keys(live).filter((key) => !["apiVersion", "kind", "metadata", "status"].includes(key));
  return [
    ["metadata.labels", { app: "probe" }],
    ["metadata.annotations", { probe: "1" }],
    ["metadata.finalizers", ["example.org/probe"]],
    ["metadata.ownerReferences", [{ apiVersion: "v1", kind: "Pod", name: "p", uid: "u" }]],
    ["metadata.deletionTimestamp", "2024-01-01T00:00:00Z"],
    ...own.map((key): [string, unknown] => [key, named.get(key) ?? live[key]]),
    ...Object.entries(status).map(([path, values]): [string, unknown] => [path, values[0]]),
  ];
}

/** Whether the applier of this part is recorded as its owner; undefined if the server refuses the apply. */
async function owns(
  cluster: ClusterClient,
  live: ClusterObject,
  endpoint: string,
  part: string,
  value: unknown,
): Promise<boolean | undefined> {
  const { apiVersion, kind, metadata } = live;
  const body = { apiVersion, kind, metadata: { name: metadata.name } };
  setAt(body, part.split("."), value);
  const path = `${await cluster.pathOf(live)}${endpoint === "" ? "" : `/${endpoint}`}`;
  const query = { force: "true", dryRun: "All" };
  const reply = await cluster.request({
    method: "PATCH",
    path,
    body,
    contentType: "application/apply-patch+yaml",
    manager: "probe",
    query,
  });
  if (reply.status >= 300) return undefined;
  const answer = JSON.parse(reply.text) as {
    readonly metadata: { readonly managedFields?: readonly { readonly manager: string }[] };
  };
  return answer.metadata.managedFields?.some(({ manager }) => manager === "probe") ?? false;
}

/** The parts that are not recorded, or the whole top-level field if none of its parts is. */
function resets(seen: ReadonlyMap<string, boolean | undefined>, title: string): readonly string[] {
  return [...new Set([...seen.keys()].map((part) => part.replace(/\..*/, "")))].flatMap((top) => {
    const shown = [...seen].filter(
      ([part, owned]) => owned !== undefined && (part === top || part.startsWith(`${top}.`)),
    );
    if (shown.length === 0) throw new Error(`${title} takes no ${top} of those in data/`);
    const reset = shown.filter(([, owned]) => owned === false).map(([part]) => part);
    return reset.length === shown.length ? [top] : reset;
  });
}
