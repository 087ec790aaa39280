/**
 * Reads the API server's version and the API versions that it serves, which Helm passes to a chart as `.Capabilities`.
 * Counterpart in Go: Helm's action.GetVersionSet.
 */
import { stringAt } from "../../../shared/fieldpath/value.ts";
import type { ApiServerConnection } from "./connection.ts";
import type { HelmCapabilities } from "./ports.ts";
import type { DiscoveryClient } from "./schemas/discovery.ts";
import { createSingleFlightCache } from "./singleFlightCache.ts";

const ttlMs = 600_000;
const failureTtlMs = 5_000;

export function createCapabilityReader(
  connection: ApiServerConnection,
  discovery: DiscoveryClient,
): (signal: AbortSignal) => Promise<HelmCapabilities> {
  const versionCache = createSingleFlightCache<HelmCapabilities>(
    ({ kubeVersion }) => (kubeVersion === undefined ? failureTtlMs : ttlMs),
    1,
  );

  async function readVersion(signal: AbortSignal): Promise<HelmCapabilities> {
    const response = await connection.get("/version", signal);
    const kubeVersion = response.state === "ok" ? stringAt(response.body, "gitVersion") : undefined;
    return kubeVersion !== undefined && /^v?\d[\w.+-]{2,100}$/.test(kubeVersion) ? { kubeVersion } : {};
  }

  return async (signal) => {
    const [version, apiVersions] = await Promise.all([
      versionCache.get("", signal, readVersion),
      discovery.listApiVersions(signal),
    ]);
    return { ...version, ...(apiVersions !== undefined && { apiVersions }) };
  };
}
