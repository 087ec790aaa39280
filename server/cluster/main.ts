/** The module's entry point. It is imported at the first trusted request, so TLS and HTTP cost nothing until then. */
import { createCluster as createWith } from "./cluster.ts";
import { createBatchLimits } from "./model.ts";
import type { Cluster, Log } from "./ports.ts";
import { createSchemaFiles, findSchemaCacheFolder } from "./schemaFiles.ts";

/** The editor's client, with the schemas of earlier runs. */
export function createCluster(log?: Log): Cluster {
  return createWith({ schemas: createSchemaFiles({ folder: findSchemaCacheFolder(), log }), log });
}

/** The command line's client. */
export function createBatchCluster(requestTimeoutMs: number | undefined): Cluster {
  return createWith({ schemas: createSchemaFiles({ folder: findSchemaCacheFolder() }), limits: createBatchLimits(requestTimeoutMs) });
}
