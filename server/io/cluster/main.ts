/** The module's entry point. It is imported at the first trusted request, so TLS and HTTP cost nothing until then. */
import path from "node:path";
import { findCacheFolder } from "../files/cacheFolder.ts";
import { createCluster as createWith } from "./cluster.ts";
import type { Impersonation } from "./config/impersonation.ts";
import { createCliRequestLimits } from "./model.ts";
import type { Cluster, Log, SignInHost } from "./ports.ts";
import { createSchemaDiskCache } from "./schemas/schemaFiles.ts";

/** Creates the cluster client for the editor, using the on-disk schema cache from earlier runs. */
export function createEditorCluster(log?: Log, signInHost?: SignInHost): Cluster {
  return createWith({ schemas: createSchemaDiskCache({ folder: findSchemaCacheFolder(), log }), log, signInHost });
}

/** Creates the cluster client for the CLI, which waits longer for sign-ins and throttling. */
export function createCliCluster(
  requestTimeoutMs: number | undefined,
  impersonation?: Impersonation,
  signInHost?: SignInHost,
): Cluster {
  return createWith({
    schemas: createSchemaDiskCache({ folder: findSchemaCacheFolder() }),
    limits: createCliRequestLimits(requestTimeoutMs),
    impersonation,
    signInHost,
    // A run reads hundreds of objects at once. Without this interval, each read would check the kubeconfig files for
    // changes three times.
    recheckIntervalMs: 100,
  });
}

function findSchemaCacheFolder(): string {
  return path.join(findCacheFolder(process.env), "schemas");
}
