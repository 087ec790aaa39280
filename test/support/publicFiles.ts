/**
 * The files of each server group that other groups may import. A folder's `public.ts` names what they may use of it. A
 * file is listed by itself if its folder offers little else, or if it must load without the rest. The front ends,
 * `editor` and `cli`, have none.
 */
const filesByGroup: Readonly<Record<string, readonly string[]>> = {
  io: [
    "async/public.ts",
    "caching/graph.ts",
    "caching/lruCache.ts",
    "cluster/config/impersonation.ts",
    "cluster/config/kuberc.ts",
    "cluster/config/kubercSupport.ts",
    "cluster/main.ts",
    "cluster/ports.ts",
    "files/processDigest.ts",
    "files/public.ts",
    "files/writeAtomically.ts",
    "process/exitHandlers.ts",
    "process/safeStack.ts",
    "remoteSources/public.ts",
  ],
  checks: ["fixes/public.ts", "hovers/public.ts", "printers/public.ts", "resolutions/public.ts", "rules/public.ts"],
  desiredState: ["catalog/public.ts", "deployers/public.ts", "render/public.ts"],
  applyPlan: [
    "analysis/public.ts",
    "builds/public.ts",
    "edits/public.ts",
    "masking/public.ts",
    "liveState/public.ts",
    "openFiles/public.ts",
    "plan/public.ts",
    "queries/public.ts",
    "session/podPolicyReads.ts",
    "session/session.ts",
    "types/public.ts",
  ],
  repositoryPlan: [
    "explain/explainErrors.ts",
    "migrate/public.ts",
    "planner/public.ts",
    "selection/shards.ts",
    "simulation/unknownCluster.ts",
  ],
};

export const publicFiles: ReadonlySet<string> = new Set(
  Object.entries(filesByGroup).flatMap(([group, files]) => files.map((file) => `server/${group}/${file}`)),
);
