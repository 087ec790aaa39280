/** Finds the secrets of an object that the editor has opened by name, and that therefore has no release or overlay. */

import type { LiveLookupResult } from "../../../shared/ownership/model/snapshot.ts";
import { readNamespaceSecrets, type SecretsResult } from "../liveState/namespaceSecrets.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { QueryContext } from "./context.ts";

/** A file on disk or a rendering needs no read: the Secrets that are applied with it are known. */
export async function readSecretsOfNamedObject(
  { sources }: Pick<QueryContext, "sources">,
  { path, rendered, target }: OpenFile,
  live: LiveLookupResult,
): Promise<SecretsResult> {
  if (path !== undefined || rendered !== undefined || !("live" in live) || live.source.from !== "cluster")
    return { secrets: [] };
  const cluster = await sources.clusters.loadAllowed();
  const result = cluster && (await readNamespaceSecrets(cluster, target, [live.live.object]));
  return result === undefined || "problem" in result
    ? { problem: `The object is not shown: ${result?.problem ?? "no cluster is connected"}` }
    : result;
}
