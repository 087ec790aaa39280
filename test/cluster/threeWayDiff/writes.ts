/** Random writes to a live object, under well-known names, arbitrary ones and the deployer's own. */
import type { Random } from "../../world/disturbances.ts";
import type { ClusterClient, ClusterObject, ClusterRequest } from "../connect.ts";
import { diffScalars, listFields } from "./fields.ts";
import { type Change, drawChange } from "./randomChange.ts";

type Write = Omit<Change, "object">;

const otherManagers = [
  ...["argocd-controller", "Go-http-client", "keda", "kube-controller-manager", "kubectl-edit", "kubectl-patch"],
  ...["manager", "Reloader", "Terraform"],
];

export function drawManagerName(random: Random): string {
  return `${random.pick(["night", "acme", "deploy", "team", "x"])}-${random.below(36 ** 4).toString(36)}`;
}

/** Many random changes are invalid or have no effect, so several are drawn for each that is needed. */
export const maxDraws = 12;

export async function readObject(cluster: ClusterClient, path: string): Promise<ClusterObject> {
  return (await cluster.must({ path })) as ClusterObject;
}

/** Returns the stored object, or undefined if the server finds the request invalid. */
export async function sendIfValid(cluster: ClusterClient, request: ClusterRequest): Promise<ClusterObject | undefined> {
  const { status, text } = await cluster.request({
    ...request,
    query: { ...request.query, fieldValidation: "Strict" },
  });
  if (status < 300) return JSON.parse(text);
  // An apply that does not fit the schema is answered with 500.
  if (status === 400 || status === 422 || text.includes("failed to create typed patch object")) return undefined;
  throw new Error(`${request.method} ${request.path}: ${status} ${text}`);
}

/**
 * Makes up to three writes, and dates them a minute apart after `deployedAt`. The server counts whole seconds, so the
 * order of its own times would depend on the machine's speed.
 */
export async function writeAtRandom(
  cluster: ClusterClient,
  path: string,
  random: Random,
  { ownManager, deployedAt }: { readonly ownManager: string; readonly deployedAt: number },
): Promise<readonly Write[]> {
  const writes: Write[] = [];
  // Until the last write, earlier entries are dated in 1970, which tells them from those that a write has renewed.
  const dateRenewedEntries = () => changeTimes(cluster, path, (time) => Math.min(time, writes.length * 60_000));
  await dateRenewedEntries();
  const count = random.pick([0, 1, 2, 2, 3]);
  for (let draw = 0; draw < count * maxDraws && writes.length < count; draw++) {
    const before = await readObject(cluster, path);
    const otherManager = random.below(3) === 0 ? drawManagerName(random) : random.pick(otherManagers);
    const manager = random.below(5) === 0 ? ownManager : otherManager;
    const { operation, request, change } = drawWrite(before, path, random);
    const preview = await sendIfValid(cluster, { ...request, manager, query: { ...request.query, dryRun: "All" } });
    if (preview === undefined || (operation !== "scale" && diffScalars(before, preview).size === 0)) continue;
    await cluster.must({ ...request, manager });
    writes.push({ ...change, description: `${manager} (${operation}) ${change.description}` });
    await dateRenewedEntries();
  }
  await changeTimes(cluster, path, (time) => deployedAt + time);
  return writes;
}

const mergePatch = { method: "PATCH", contentType: "application/merge-patch+json" };

function drawWrite(
  live: ClusterObject,
  path: string,
  random: Random,
): { readonly operation: string; readonly request: ClusterRequest; readonly change: Write } {
  const field = listFields(live).find((candidate) => candidate.path === ".spec.replicas");
  if (field !== undefined && random.below(8) === 0) {
    const replicas = random.pick([0, 4, 7].filter((count) => count !== field.value));
    return {
      operation: "scale",
      request: { ...mergePatch, path: `${path}/scale`, body: { spec: { replicas } } },
      change: { field, description: `sets ${field.path} to ${replicas}` },
    };
  }
  const change = drawChange(live, random);
  const body = { ...change.object, metadata: { ...change.object.metadata, managedFields: undefined } };
  if (random.below(3) > 0) return { operation: "Update", request: { method: "PUT", path, body }, change };
  // Applying the whole object shares all of its fields, so that the user's later removals do not arrive.
  const request = {
    method: "PATCH",
    path,
    body,
    contentType: "application/apply-patch+yaml",
    query: { force: "true" },
  };
  return { operation: "Apply", request, change };
}

async function changeTimes(cluster: ClusterClient, path: string, change: (time: number) => number): Promise<void> {
  const { metadata } = await readObject(cluster, path);
  const entries = ((metadata.managedFields ?? []) as readonly { readonly time?: string }[]).map((entry) => ({
    ...entry,
    time: entry.time && new Date(change(Date.parse(entry.time))).toISOString(),
  }));
  if (entries.length === 0) return;
  // The server ignores a write that changes only times, so an extra entry comes and goes with them.
  for (const managedFields of [[...entries, { ...entries[0], manager: "placeholder" }], entries])
    await cluster.must({ ...mergePatch, path, body: { metadata: { managedFields } } });
}
