/**
 * Reads a release's manifest, apply method and (on request) values and chart from its release Secret.
 * Invariant: this module returns nothing else from that Secret, and no server message that might quote it.
 * Counterpart in Go: Helm's storage/driver.
 */
import { listAt } from "../../../../shared/fieldpath/value.ts";
import type { HelmRelease } from "../../../../shared/manifest/helmMetadata.ts";
import { decodeReleaseSecret, findNewestRevision, releaseStatuses } from "../../files/releaseSecret.ts";
import type { ApiServerConnection } from "../connection.ts";
import { describeSecretFailure, type SizeLimit, type UnsuccessfulAnswer } from "../model.ts";
import type { ReleaseProblem, ReleaseQuery, StoredReleaseResult } from "../ports.ts";

export async function readStoredRelease(
  connection: Pick<ApiServerConnection, "get">,
  release: ReleaseQuery,
  sizeLimit: SizeLimit,
  signal: AbortSignal,
): Promise<StoredReleaseResult> {
  const { name, namespace } = release;
  if (!isValidRelease(release))
    return { problem: "the object is marked with a release whose name Helm does not allow" };
  for (const status of releaseStatuses) {
    const labelSelector = encodeURIComponent(`owner=helm,name=${name},status=${status}`);
    const response = await connection.get(
      `/api/v1/namespaces/${namespace}/secrets?labelSelector=${labelSelector}`,
      signal,
    );
    if (response.state !== "ok") return describeSecretListFailure(response, release);
    const newestSecret = findNewestRevision(listAt(response.body, "items"));
    if (newestSecret === undefined) continue;
    return (
      (await decodeReleaseSecret(newestSecret, sizeLimit, release.withValues === true)) ?? {
        problem: `the Secret of release ${name} holds nothing that Helm wrote, or too much`,
        cause: "unreadable",
      }
    );
  }
  return {
    problem: `namespace ${namespace} has no Secret of a release ${name}: Helm may keep it elsewhere (HELM_DRIVER)`,
    cause: "absent",
  };
}

/** Whether the release's name and namespace are safe in a request. They come from untrusted annotations and files. */
export function isValidRelease({ name, namespace }: HelmRelease): boolean {
  return [name, namespace].every((identifier) => /^[a-z0-9](?:[-.a-z0-9]{0,61}[a-z0-9])?$/.test(identifier));
}

function describeSecretListFailure(response: UnsuccessfulAnswer, { name, namespace }: HelmRelease): ReleaseProblem {
  if (response.state !== "denied")
    return { problem: `release ${name} was not read: ${describeSecretFailure(response)}`, cause: "unreadable" };
  return {
    problem: `you may not list Secrets in namespace ${namespace}, where Helm keeps release ${name}. Let somebody who may save what "helm get manifest ${name} -n ${namespace}" prints, and run "kubectl ownership check" with --released FILE`,
    cause: "denied",
  };
}
