/**
 * Looks up the names that completion offers. Somebody waits at the prompt, so a slow or failed lookup just finds
 * nothing.
 */
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { isBuiltInKind, listBundledKinds } from "../../../shared/schema/bundled.ts";
import { getApiGroup } from "../../../shared/schema/kindNames.ts";
import type { ApiVersionKind } from "../../io/cluster/ports.ts";
import type { ClusterFlags } from "../flags/arguments.ts";
import type { CliEnvironment } from "../model.ts";
import { withClusterSurvey } from "../objects/clusterSurvey.ts";
import { listObjectsOfTypes } from "../objects/objectsOfType.ts";
import { readOfflineObjects } from "../objects/offlineObjects.ts";

const defaultTimeoutMs = 3_000;

function startDeadline({ requestTimeoutMs = defaultTimeoutMs }: ClusterFlags): AbortSignal {
  return AbortSignal.timeout(requestTimeoutMs);
}

export async function listContextNames(options: ClusterFlags, environment: CliEnvironment): Promise<readonly string[]> {
  return (await environment.cluster()).listContexts(options.kubeconfig);
}

export async function listObjectNames(
  type: string,
  options: ClusterFlags,
  environment: CliEnvironment,
): Promise<readonly string[]> {
  const query = { types: type.split(","), selector: undefined };
  const { objects } = await listObjectsOfTypes(query, options, environment, startDeadline(options));
  return objects.map((object) => readObjectKey(object).name);
}

/**
 * Lists kinds in lower case, and custom ones with their groups. If the cluster does not answer, the built-in kinds are
 * left.
 */
export async function listTypeNames(options: ClusterFlags, environment: CliEnvironment): Promise<readonly string[]> {
  const knownKinds = await (options.live === undefined ? listServedKinds : listSavedKinds)(options, environment);
  return knownKinds.map(toTypeName).sort();
}

function toTypeName(key: ApiVersionKind): string {
  const group = isBuiltInKind(key) ? "" : getApiGroup(key.apiVersion);
  return `${key.kind.toLowerCase()}${group && `.${group}`}`;
}

async function listServedKinds(options: ClusterFlags, environment: CliEnvironment): Promise<readonly ApiVersionKind[]> {
  const servedKinds = await withClusterSurvey(options, environment, startDeadline(options), async ({ kinds }) => kinds);
  return "problem" in servedKinds ? listBundledKinds() : servedKinds;
}

async function listSavedKinds(options: ClusterFlags, environment: CliEnvironment): Promise<readonly ApiVersionKind[]> {
  const offlineObjects = await readOfflineObjects(options, environment);
  return "problem" in offlineObjects ? [] : offlineObjects.savedObjects.map(readObjectKey);
}
