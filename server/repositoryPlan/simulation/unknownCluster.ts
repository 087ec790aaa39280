import type { Cluster } from "../../io/cluster/ports.ts";

/** The empty cluster on which `--base` builds its simulation. It accepts any context, and has no live objects. */
export function createUnknownCluster(ref: string): Cluster {
  const problem = "no cluster was asked";
  const reach = { proxy: undefined, checksCertificate: true, runs: undefined, reads: [], kubeconfigs: [] };
  const description = {
    context: ref,
    cluster: ref,
    server: ref,
    identity: ref,
    namespaceFrom: "context",
    contexts: 1,
    reach,
  } as const;
  const doNothing = (): void => undefined;
  return {
    describe: ({ namespace = "default" }) => ({ ...description, namespace }),
    listContexts: () => [ref],
    get: async () => ({ state: "off", message: problem }),
    kind: async () => undefined,
    getCapabilities: async () => ({}),
    findReleaseObjects: async () => ({ problem }),
    hasRelease: async () => undefined,
    listReleaseRevisions: async () => undefined,
    listObjects: async (_target, { isWhole }, namespace) =>
      isWhole || namespace !== undefined ? { problem } : { objects: [] },
    findKindByName: async () => undefined,
    listHelmReleases: async () => [],
    readStoredRelease: async () => ({ problem }),
    dryRun: async () => ({ state: "off", message: "a dry run needs a cluster" }),
    watch: () => doNothing,
    prioritize: doNothing,
    refresh: doNothing,
    dispose: doNothing,
  };
}
