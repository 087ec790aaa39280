/** Adds to the objects of `blame` and `extract` what other objects record of them: who deploys them, and their rollouts. */

import { findRevisionKind } from "../../../shared/ownership/owners/rollouts/rollouts.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import type { LiveObjectWithSchema } from "../../checks/printers/public.ts";
import type { ClusterFlags } from "../flags/arguments.ts";
import type { CliEnvironment } from "../model.ts";
import { printLine } from "../terminal/printable.ts";
import { openSessionForNamedObjects, type ReleaseReadFlags, stubManifestUri } from "./namedObjects.ts";

/** Each workload costs a list request, which is too much for a whole repository or cluster. */
const maxWorkloadsWithRollouts = 20;

/** Manifests may name several clusters, and each has its own records. */
export async function withClusterRecords(
  objects: readonly LiveObjectWithSchema[],
  options: ClusterFlags & ReleaseReadFlags & { readonly readsRollouts: boolean },
  environment: CliEnvironment,
): Promise<readonly LiveObjectWithSchema[]> {
  const recordsByObject = new Map<LiveObjectWithSchema, Pick<LiveObjectWithSchema, "units" | "rollouts">>();
  const workloads = objects.filter(({ live }) => live.source.from === "cluster" && findRevisionKind(live.live.object));
  const readsRollouts = options.readsRollouts && workloads.length <= maxWorkloadsWithRollouts;
  if (options.readsRollouts && !readsRollouts)
    printLine(environment.stderr, `note: to see former values, select at most ${maxWorkloadsWithRollouts} workloads`);
  const objectsByContext = groupBy(objects, ({ live: { source } }) =>
    source.from === "cluster" ? source.context : undefined,
  );
  for (const [context, group] of objectsByContext) {
    const sessionOptions = { ...options, context, isOffline: context === undefined };
    const session = await openSessionForNamedObjects({ objects: [] }, sessionOptions, environment);
    if ("problem" in session) continue;
    const reads = group.map(async (object) => {
      const [units, rollouts] = await Promise.all([
        session.readDeployingUnits(stubManifestUri, object),
        readsRollouts ? session.readRollouts(stubManifestUri, object) : [],
      ]);
      recordsByObject.set(object, { units, rollouts });
    });
    await Promise.all(reads).finally(() => session.dispose());
  }
  return objects.map((object) => ({ ...object, ...recordsByObject.get(object) }));
}
