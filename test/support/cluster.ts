/** A fake cluster: its kubeconfig description, the requests it received, and its responses. */
import type {
  Cluster,
  ClusterKind,
  ClusterTarget,
  ObjectKey,
  TargetDescription,
} from "../../server/io/cluster/ports.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import type { LiveSource } from "../../shared/ownership/model/snapshot.ts";

const record: Value = new Map<string, Value>([
  ["manager", "ci"],
  ["operation", "Apply"],
  ["apiVersion", "v1"],
  ["fieldsType", "FieldsV1"],
  ["fieldsV1", new Map()],
]);

function namespaceObject(name: string, phase: string): Value {
  return new Map<string, Value>([
    ["apiVersion", "v1"],
    ["kind", "Namespace"],
    [
      "metadata",
      new Map<string, Value>([
        ["name", name],
        ["managedFields", [record]],
      ]),
    ],
    ["status", new Map([["phase", phase]])],
  ]);
}

/** The description of a kubeconfig with one context. */
export const description: Exclude<TargetDescription, { readonly problem: string }> = {
  context: "test",
  cluster: "test",
  server: "https://test.example:6443",
  namespace: "shop",
  namespaceFrom: "context",
  contexts: 1,
  reach: {
    proxy: undefined,
    checksCertificate: true,
    runs: undefined,
    reads: [],
    kubeconfigs: ["/home/user/.kube/config"],
  },
  identity: "digest",
};

export interface PlayedCluster {
  readonly cluster: Cluster;
  /** "prod: web", in order. */
  readonly asked: readonly string[];
  /** How often the kubeconfig was read. */
  described(): number;
  /** Sets the kubeconfig description of every context. */
  describeAs(next: Partial<typeof description>): void;
}

/** Returns 404 for everything but namespaces, which all exist except those named here. */
export function createFakeCluster(namespaces: Readonly<Record<string, "missing" | "terminating">> = {}): PlayedCluster {
  const asked: string[] = [];
  let said = description;
  let described = 0;
  const sourceOf = (target: ClusterTarget, key: ObjectKey): LiveSource => ({
    from: "cluster",
    context: target.context ?? said.context,
    namespace: key.namespace ?? target.namespace ?? said.namespace,
    namespaceAssumed: key.namespace === undefined,
  });
  const cluster: Cluster = {
    describe: (target) => {
      described++;
      return { ...said, context: target.context ?? said.context };
    },
    listContexts: () => [said.context, "staging"],
    get: async (target, key) => {
      asked.push(`${target.context ?? said.context}: ${key.name}`);
      const source = sourceOf(target, key);
      if (key.kind !== "Namespace" || namespaces[key.name] === "missing") return { state: "absent", source };
      const phase = namespaces[key.name] === "terminating" ? "Terminating" : "Active";
      return { state: "live", object: namespaceObject(key.name, phase), source, readAt: 0 };
    },
    kind: async (target, _apiVersion, kind) => {
      asked.push(`${target.context ?? said.context}: kind ${kind}`);
      return undefined;
    },
    findKindByName: async () => undefined,
    getCapabilities: async () => ({}),
    prioritize: () => undefined,
    watch: () => () => undefined,
    dryRun: async () => ({ state: "off", message: "not played" }),
    listObjects: async () => ({ objects: [] }),
    listHelmReleases: async () => [],
    findReleaseObjects: async () => ({ objects: [], unlistedKinds: [] }),
    hasRelease: async () => undefined,
    listReleaseRevisions: async () => [],
    readStoredRelease: async () => ({ problem: "not played" }),
    refresh: () => undefined,
    dispose: () => undefined,
  };
  return {
    cluster,
    asked,
    described: () => described,
    describeAs(next) {
      said = { ...said, ...next };
    },
  };
}

/** A fake cluster with these live objects, read at the given time, and these kinds. */
export function liveCluster(
  live: (key: ObjectKey) => Value | undefined,
  kind: (apiVersion: string, kind: string) => ClusterKind | undefined,
  readAt: number,
): PlayedCluster {
  const played = createFakeCluster();
  const cluster: Cluster = {
    ...played.cluster,
    get: async (target, key, signal) => {
      const answer = await played.cluster.get(target, key, signal);
      const object = live(key);
      return object === undefined || answer.state !== "absent"
        ? answer
        : { state: "live", object, source: answer.source, readAt };
    },
    kind: async (_target, apiVersion, name) => kind(apiVersion, name),
  };
  return { ...played, cluster };
}
