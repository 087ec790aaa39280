/**
 * Finds out which defaults a real server fills in, by dry runs: of each kind's smallest object, of that with one more
 * field, and of the server's answer with one field removed, as when an apply no longer sets it.
 */
import { parseJson } from "../../../shared/fieldpath/json.ts";
import type { RecordedServerDefaults } from "../../../shared/ownership/model/defaults.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import type { ClusterClient, ClusterObject } from "../connect.ts";
import { learn, type Observation, observe } from "./learnDefaults.ts";
import { tries } from "./tries.ts";

/** The table of this server's defaults. */
export async function probeDefaults(cluster: ClusterClient): Promise<RecordedServerDefaults> {
  const { gitVersion } = (await cluster.must({ path: "/version" })) as { readonly gitVersion: string };
  const observations: Observation[] = [];
  for (const { object, type, below } of tries) {
    const got = await tryOut(cluster, type, object, observations);
    if (got === undefined) continue;
    for (const path of fieldsOf(got, below)) await tryOut(cluster, type, without(got, path), observations);
  }
  return learn(gitVersion.replace(/^v/, ""), observations);
}

/**
 * Observes how the server defaults an object, and returns the result in a form that can be sent again; undefined if it
 * is rejected.
 */
async function tryOut(
  cluster: ClusterClient,
  type: SchemaType,
  object: ClusterObject,
  observations: Observation[],
): Promise<ClusterObject | undefined> {
  const path = await cluster.pathOf(object);
  const asked = { method: "POST", path: path.slice(0, path.lastIndexOf("/")), body: object, query: { dryRun: "All" } };
  const [reply, again] = await Promise.all([cluster.request(asked), cluster.request(asked)]);
  if (reply.status >= 300 || again.status >= 300) return undefined;
  const sent = parseJson(JSON.stringify(object)).value;
  observations.push(
    ...observe(
      `${object.apiVersion} ${object.kind}`,
      type,
      sent,
      parseJson(reply.text).value,
      parseJson(again.text).value,
    ),
  );
  const { status: _, ...got } = JSON.parse(reply.text) as ClusterObject & { readonly status?: unknown };
  return { ...got, metadata: object.metadata };
}

/** The paths of all map keys below a path. List items go by their index. */
function* fieldsOf(
  value: unknown,
  below: readonly string[] | undefined,
  at: readonly string[] = [],
): Generator<readonly string[]> {
  if (typeof value !== "object" || value === null) return;
  for (const [key, child] of Object.entries(value)) {
    const path = [...at, key];
    if (at.length === 0 && ["apiVersion", "kind", "metadata"].includes(key)) continue;
    const inside = (below ?? []).every((name, i) => path[i] === undefined || path[i] === name);
    if (!inside) continue;
    if (!Array.isArray(value) && path.length >= (below?.length ?? 0)) yield path;
    yield* fieldsOf(child, below, path);
  }
}

function without(object: ClusterObject, path: readonly string[]): ClusterObject {
  const copy = structuredClone(object);
  let at = copy as Record<string, unknown>;
  for (const name of path.slice(0, -1)) at = at[name] as Record<string, unknown>;
  delete at[path.at(-1) ?? ""];
  return copy;
}
