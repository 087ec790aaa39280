/** Adds to the objects of `blame` who deploys them. */

import type { DeployingUnit } from "../../../shared/ownership/model/origin.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import type { LiveObjectWithSchema } from "../../checks/printers/public.ts";
import type { ClusterFlags } from "../flags/arguments.ts";
import type { CliEnvironment } from "../model.ts";
import { openSessionForNamedObjects, type ReleaseReadFlags, stubManifestUri } from "./namedObjects.ts";

/** Manifests may name several clusters, and each has its own records. */
export async function withDeployingUnits(
  objects: readonly LiveObjectWithSchema[],
  options: ClusterFlags & ReleaseReadFlags,
  environment: CliEnvironment,
): Promise<readonly LiveObjectWithSchema[]> {
  const unitsByObject = new Map<LiveObjectWithSchema, readonly DeployingUnit[]>();
  const objectsByContext = groupBy(objects, ({ live: { source } }) =>
    source.from === "cluster" ? source.context : undefined,
  );
  for (const [context, group] of objectsByContext) {
    const sessionOptions = { ...options, context, isOffline: context === undefined };
    const session = await openSessionForNamedObjects({ objects: [] }, sessionOptions, environment);
    if ("problem" in session) continue;
    const reads = group.map(async (object) =>
      unitsByObject.set(object, await session.readDeployingUnits(stubManifestUri, object)),
    );
    await Promise.all(reads).finally(() => session.dispose());
  }
  return objects.map((object) => ({ ...object, units: unitsByObject.get(object) }));
}
