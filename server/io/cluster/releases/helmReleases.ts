/**
 * Reads a release's manifest, apply method and (on request) values and chart from its release Secrets or ConfigMaps.
 * Invariant: this module returns nothing else from them, and no server message that might quote them.
 * Counterpart in Go: Helm's storage/driver.
 */
import { listAt } from "../../../../shared/fieldpath/value.ts";
import { type HelmRelease, toReleaseRevisions } from "../../../../shared/manifest/helmMetadata.ts";
import { decodeUpgradeSecrets, selectUpgradeSecrets } from "../../files/releaseSecret.ts";
import type { ApiServerConnection } from "../connection.ts";
import { type ApiAnswer, describeSecretFailure, type SizeLimit, type UnsuccessfulAnswer } from "../model.ts";
import type { ReleaseProblem, ReleaseQuery, StoredReleaseResult } from "../ports.ts";
import { metadataOnlyAccept } from "./releaseObjects.ts";
import { findReleaseStorage, type ReleaseStorage } from "./releaseStorage.ts";

export async function readStoredRelease(
  connection: Pick<ApiServerConnection, "get" | "send">,
  release: ReleaseQuery,
  sizeLimit: SizeLimit,
  signal: AbortSignal,
  env: NodeJS.ProcessEnv = {},
): Promise<StoredReleaseResult> {
  const { name, namespace } = release;
  if (!isValidRelease(release))
    return { problem: "the object is marked with a release whose name Helm does not allow" };
  const storage = findReleaseStorage(release, env);
  if (storage === undefined)
    return { problem: `HELM_DRIVER keeps release ${name} outside of the cluster`, cause: "unreadable" };
  const { kind } = storage;
  const response = await listUpgradeSecrets(connection, storage, signal);
  if (response.state !== "ok") return describeSecretListFailure(response, release, storage);
  const items = listAt(response.body, "items");
  const secrets = selectUpgradeSecrets(items);
  if (secrets === undefined)
    return {
      problem:
        items.length > 0
          ? `release ${name} is not installed in namespace ${namespace}`
          : `namespace ${namespace} has no ${kind} of a release ${name}: Helm may keep it elsewhere (HELM_DRIVER)`,
      cause: "absent",
    };
  return (
    (await decodeUpgradeSecrets(secrets, sizeLimit, release.withValues === true, kind)) ?? {
      problem: `the ${kind} of release ${name} holds nothing that Helm wrote, or too much`,
      cause: "unreadable",
    }
  );
}

/**
 * Lists the Secrets among which are those that an upgrade reads. Superseded revisions are most of a history, and one
 * matters only if it is the newest and none is deployed, as after somebody has deleted the Secret of a later one.
 */
async function listUpgradeSecrets(
  connection: Pick<ApiServerConnection, "get" | "send">,
  { toPath }: ReleaseStorage,
  signal: AbortSignal,
): Promise<ApiAnswer> {
  const response = await connection.get(toPath(",status!=superseded"), signal);
  if (response.state !== "ok") return response;
  if (toReleaseRevisions(listAt(response.body, "items")).some(({ status }) => status === "deployed")) return response;
  const history = await connection.send({ path: toPath(""), accept: metadataOnlyAccept }, signal);
  if (history.state !== "ok") return history;
  const newest = toReleaseRevisions(listAt(history.body, "items")).at(-1);
  return newest?.status === "superseded" ? connection.get(toPath(`,version=${newest.number}`), signal) : response;
}

/** Whether the release's name and namespace are safe in a request. They come from untrusted annotations and files. */
export function isValidRelease({ name, namespace }: HelmRelease): boolean {
  return [name, namespace].every((identifier) => /^[a-z0-9](?:[-.a-z0-9]{0,61}[a-z0-9])?$/.test(identifier));
}

function describeSecretListFailure(
  response: UnsuccessfulAnswer,
  { name, namespace }: HelmRelease,
  { kind }: ReleaseStorage,
): ReleaseProblem {
  if (response.state !== "denied")
    return {
      problem: `release ${name} was not read: ${describeSecretFailure(response)}`,
      cause: "unreadable",
      isUnanswered: true,
    };
  return {
    problem: `you may not list ${kind}s in namespace ${namespace}, where Helm keeps release ${name}. Let somebody who may save what "helm get manifest ${name} -n ${namespace}" prints, and run "kubectl ownership check" with --released FILE`,
    cause: "denied",
  };
}
