/** Decodes the Secret in which Helm stores a release, whether it was read from the cluster or saved to a file. */
import { promisify } from "node:util";
import { gunzip } from "node:zlib";
import { parseJson } from "../../../shared/fieldpath/json.ts";
import { asMap, stringAt, type Value, type ValueMap, valueAt } from "../../../shared/fieldpath/value.ts";
import type { ReleaseRun } from "../../../shared/ownership/model/origin.ts";
import { readStoredChart, type StoredChart } from "./storedChart.ts";

/** What Helm stores of a revision, including Secret values. */
export interface StoredRelease {
  readonly manifest: string;
  /** Set if the release's `apply_method` is `ssa` (server-side apply). Helm 3 doesn't record an apply method. */
  readonly isServerSide?: true;
  readonly run?: ReleaseRun | undefined;
  /** The release's Helm values, which may contain secrets. Present only if the query set `withValues`. */
  readonly values?: { readonly supplied: ValueMap; readonly chartDefaults: ValueMap };
  /** Present if `values` are, and as private as they. */
  readonly chart?: StoredChart;
  /** When the revision was deployed, in milliseconds since the epoch. Present only with `values`. */
  readonly deployedAt?: number | undefined;
}

/**
 * The revision statuses to look for, in order. If no revision was deployed, Helm compares an upgrade with the failed
 * one.
 */
export const releaseStatuses: readonly string[] = ["deployed", "failed"];

export function findNewestRevision(secrets: readonly Value[]): Value | undefined {
  const getRevision = (secret: Value): number => Number(stringAt(secret, "metadata", "labels", "version") ?? 0);
  return secrets.toSorted((a, b) => getRevision(b) - getRevision(a))[0];
}

/**
 * Decodes Kubernetes' base64, Helm's base64, gzip, then JSON. The size is bounded, since a few KB can expand to
 * gigabytes.
 */
export async function decodeReleaseSecret(
  secret: Value,
  limit: { readonly bytes: number; readonly values: number },
  withValues: boolean,
): Promise<StoredRelease | undefined> {
  const gzippedRelease = Buffer.from(
    Buffer.from(stringAt(secret, "data", "release") ?? "", "base64").toString("latin1"),
    "base64",
  );
  const jsonBytes = await promisify(gunzip)(gzippedRelease, { maxOutputLength: limit.bytes }).catch(() => undefined);
  const release = jsonBytes && parseJson(jsonBytes.toString(), "copies", limit.values).value;
  // Helm omits the manifest of a release that has only hooks or crds/.
  const isEmpty = valueAt(release, "manifest") === undefined && stringAt(release, "name") !== undefined;
  const manifest = isEmpty ? "" : stringAt(release, "manifest");
  if (manifest === undefined) return undefined;
  return {
    manifest,
    run: readRun(release),
    ...(stringAt(release, "apply_method") === "ssa" && { isServerSide: true }),
    ...(withValues && {
      chart: readStoredChart(release),
      deployedAt: Date.parse(stringAt(release, "info", "last_deployed") ?? "") || undefined,
      values: {
        supplied: asMap(valueAt(release, "config")),
        chartDefaults: asMap(valueAt(release, "chart", "values")),
      },
    }),
  };
}

function readRun(release: Value | undefined): ReleaseRun | undefined {
  const revision = Number(valueAt(release, "version"));
  if (!Number.isInteger(revision)) return undefined;
  // Only its description tells a rollback from an upgrade.
  const laterAction = stringAt(release, "info", "description")?.startsWith("Rollback ") ? "rollback" : "upgrade";
  return {
    action: revision === 1 ? "install" : laterAction,
    revision,
    chartVersion: stringAt(release, "chart", "metadata", "version"),
    isFailed: stringAt(release, "info", "status") === "failed",
  };
}
