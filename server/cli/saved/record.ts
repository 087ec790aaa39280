/** Records what a cluster answers while a plan is made. Secret values are masked before they are kept, and their digests left out. */
import type { Value } from "../../../shared/fieldpath/value.ts";
import { maskSecret } from "../../../shared/ownership/secrets.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import type { Atom, SchemaType, TypeRef } from "../../../shared/schema/model.ts";
import type { Cluster, ClusterTarget } from "../../cluster/ports.ts";
import { requestId, type SavedCluster } from "./format.ts";

export interface Recorder {
  readonly saved: SavedCluster;
  /** All contexts that were asked; one file can hold only one. */
  readonly contexts: ReadonlySet<string>;
  wrap(cluster: Cluster): Cluster;
}

const mask = (object: Value): Value => maskSecret(object, () => "");

/** `namespace`: that of the command line's flag. */
export function createRecorder(namespace: string | undefined): Recorder {
  const saved: SavedCluster = {
    context: "",
    namespace: "default",
    capabilities: {},
    items: [],
    objects: new Map(),
    kinds: new Map(),
    releases: new Map(),
    lists: new Map(),
  };
  const contexts = new Set<string>();

  function noteContext(cluster: Cluster, target: ClusterTarget): void {
    const described = cluster.describe({ ...target, namespace });
    if ("problem" in described) return;
    contexts.add(described.context);
    Object.assign(saved, { context: described.context, namespace: described.namespace });
  }

  const wrap = (cluster: Cluster): Cluster => ({
    ...cluster,
    async get(target, key, signal) {
      noteContext(cluster, target);
      const answer = await cluster.get(target, key, signal);
      const id = requestId(key.apiVersion, key.kind, key.namespace ?? target.namespace ?? saved.namespace, key.name);
      if (signal.aborted || saved.objects.has(id)) return answer;
      if (answer.state === "live") {
        const { object, ...rest } = answer;
        const masked = mask(object);
        saved.objects.set(id, masked === object ? { ...rest, item: saved.items.push(object) - 1 } : { ...rest, masked });
      } else saved.objects.set(id, answer);
      return answer;
    },
    async kind(target, apiVersion, kind, signal) {
      const found = await cluster.kind(target, apiVersion, kind, signal);
      const id = requestId(apiVersion, kind);
      if (found === undefined || saved.kinds.has(id)) return found;
      const type = found.type && (found.type === findBundledKind(apiVersion, kind)?.type ? "bundled" : withoutOtherTypes(found.type));
      saved.kinds.set(id, { ...found, type });
      return found;
    },
    async capabilities(target, signal) {
      saved.capabilities = await cluster.capabilities(target, signal);
      return saved.capabilities;
    },
    async releaseObjects(target, release, namespaces, signal) {
      const found = await cluster.releaseObjects(target, release, namespaces, signal);
      saved.releases.set(requestId(release.namespace, release.name), found);
      return found;
    },
    async listObjects(target, resource, signal) {
      const found = await cluster.listObjects(target, resource, signal);
      saved.lists.set(requestId(resource.apiVersion, resource.kind), found.map(mask));
      return found;
    },
  });
  return { saved, contexts, wrap };
}

/** A kind's schema holds all types of its API group; only those that it refers to are saved. */
function withoutOtherTypes({ schema, type }: SchemaType): SchemaType {
  const types = new Map<string, Atom>();
  const pending: (TypeRef | undefined)[] = [type];
  for (const reference of pending) {
    const { named, inlined } = reference ?? {};
    const atom = named === undefined ? inlined : types.has(named) ? undefined : schema.types.get(named);
    if (atom === undefined) continue;
    if (named !== undefined) types.set(named, atom);
    pending.push(atom.list?.element, atom.map?.element, ...Array.from(atom.map?.fields.values() ?? [], (field) => field.type));
  }
  return { schema: { types }, type };
}
