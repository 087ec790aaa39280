/** Decodes the Secrets in which Helm stores a release, whether they were read from the cluster or saved to a file. */

import { promisify } from "node:util";
import { gunzip } from "node:zlib";
import { parseJson } from "../../../shared/fieldpath/json.ts";
import { asMap, listAt, stringAt, type Value, type ValueMap, valueAt } from "../../../shared/fieldpath/value.ts";
import { collectChartSecrets } from "../../../shared/masking/chartSecrets.ts";
import type { Secrets } from "../../../shared/masking/hiddenValues.ts";
import type { ReleaseRun } from "../../../shared/ownership/model/origin.ts";
import { hashWithProcessKey } from "./processDigest.ts";
import { readStoredChart, type StoredChart } from "./storedChart.ts";

/** What Helm stores of a revision, including Secret values. */
export interface StoredRelease {
  readonly manifest: string;
  /** Set if the release's `apply_method` is `ssa` (server-side apply). Helm 3 doesn't record an apply method. */
  readonly isServerSide?: true;
  readonly run?: ReleaseRun | undefined;
  /** The tokens of the values whose name suggests a secret. */
  readonly secrets?: Secrets | undefined;
  /** The newest revision, if that is a later one. It gives the next upgrade its method and its number. */
  readonly laterRevision?: { readonly number: number; readonly isServerSide: boolean };
  /** The release's Helm values, which may contain secrets. Present only if the query set `withValues`. */
  readonly values?: {
    readonly supplied: ValueMap;
    readonly chartDefaults: ValueMap;
    /** What the hooks made of them, which `manifest` lacks. */
    readonly hookManifests?: readonly string[];
    /** The texts of the chart's own templates. Helm stores none of a subchart. */
    readonly templates?: readonly string[];
  };
  /** Present if `values` are, and as private as they. */
  readonly chart?: StoredChart;
  /** When the revision was deployed, in milliseconds since the epoch. Present only with `values`. */
  readonly deployedAt?: number | undefined;
}

/** With `HELM_DRIVER=configmap`, a ConfigMap takes the place of each Secret. */
type RecordKind = "Secret" | "ConfigMap";

interface DecodingLimit {
  readonly bytes: number;
  readonly values: number;
}

/** The two revisions that an upgrade reads. They are one, unless an upgrade or a rollback has not succeeded. */
interface UpgradeSecrets {
  /** The deployed revision, or else the last failed or superseded one. */
  readonly current: Value;
  readonly newest: Value;
}

/** Undefined if the release is not installed. Counterpart in Go: `Upgrade.prepareUpgrade`. */
export function selectUpgradeSecrets(secrets: readonly Value[]): UpgradeSecrets | undefined {
  const ordered = secrets.toSorted((a, b) => readRevisionNumber(a) - readRevisionNumber(b));
  const newest = ordered.at(-1);
  if (newest === undefined || readStatus(newest) === "uninstalled") return undefined;
  const current =
    ordered.findLast((secret) => readStatus(secret) === "deployed") ??
    ordered.findLast((secret) => ["failed", "superseded"].includes(readStatus(secret) ?? ""));
  return current === undefined ? undefined : { current, newest };
}

function readRevisionNumber(secret: Value): number {
  return Number.parseInt(stringAt(secret, "metadata", "labels", "version") ?? "", 10) || 0;
}

function readStatus(secret: Value): string | undefined {
  return stringAt(secret, "metadata", "labels", "status");
}

/** Undefined if either Secret cannot be decoded. */
export async function decodeUpgradeSecrets(
  { current, newest }: UpgradeSecrets,
  limit: DecodingLimit,
  withValues: boolean,
  kind: RecordKind = "Secret",
): Promise<StoredRelease | undefined> {
  const release = await decodeReleaseSecret(current, limit, withValues, kind);
  if (release === undefined || newest === current) return release;
  const laterRelease = await decodeReleaseSecret(newest, limit, false, kind);
  if (laterRelease === undefined) return undefined;
  const laterRevision = { number: readRevisionNumber(newest), isServerSide: laterRelease.isServerSide === true };
  return { ...release, laterRevision };
}

/**
 * Decodes Kubernetes' base64, Helm's base64, gzip, then JSON. The size is bounded, since a few KB can expand to
 * gigabytes.
 */
export async function decodeReleaseSecret(
  secret: Value,
  limit: DecodingLimit,
  withValues: boolean,
  kind: RecordKind = "Secret",
): Promise<StoredRelease | undefined> {
  const data = stringAt(secret, "data", "release") ?? "";
  const gzippedRelease = Buffer.from(
    kind === "Secret" ? Buffer.from(data, "base64").toString("latin1") : data,
    "base64",
  );
  const jsonBytes = await promisify(gunzip)(gzippedRelease, { maxOutputLength: limit.bytes }).catch(() => undefined);
  const release = jsonBytes && parseJson(jsonBytes.toString(), "copies", limit.values).value;
  // Helm omits the manifest of a release that has only hooks or crds/.
  const isEmpty = valueAt(release, "manifest") === undefined && stringAt(release, "name") !== undefined;
  const manifest = isEmpty ? "" : stringAt(release, "manifest");
  if (manifest === undefined) return undefined;
  const secrets = collectChartSecrets([valueAt(release, "config") ?? null], hashWithProcessKey);
  return {
    manifest,
    ...(secrets.length > 0 && { secrets }),
    run: readRun(release),
    ...(stringAt(release, "apply_method") === "ssa" && { isServerSide: true }),
    ...(withValues && {
      chart: readStoredChart(release),
      deployedAt: Date.parse(stringAt(release, "info", "last_deployed") ?? "") || undefined,
      values: {
        supplied: asMap(valueAt(release, "config")),
        chartDefaults: asMap(valueAt(release, "chart", "values")),
        hookManifests: listAt(release, "hooks").flatMap((hook) => stringAt(hook, "manifest") ?? []),
        templates: listAt(release, "chart", "templates").map((template) =>
          Buffer.from(stringAt(template, "data") ?? "", "base64").toString(),
        ),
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
