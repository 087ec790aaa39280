/** What Flux's controllers record when they have applied a unit. */
import { fromPlainJson, someString, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import type { ObjectKey } from "../../../io/cluster/ports.ts";
import type { Release } from "../../render/helm/release.ts";
import type { ControllerObject } from "../deployer.ts";
import { composeReleaseName } from "./releaseName.ts";

export function listFluxOwnerLabels({
  value,
  name,
  namespace = "",
}: ControllerObject): Readonly<Record<string, string>> {
  const [group] = (stringAt(value, "apiVersion") ?? "").split("/");
  return { [`${group}/name`]: name, [`${group}/namespace`]: namespace };
}

export function createFluxStatus(
  { value, namespace }: ControllerObject,
  keys: readonly ObjectKey[],
  release: Release | undefined,
): Value {
  const entries = keys.map(({ apiVersion, kind, namespace: objectNamespace = "", name }) => {
    const [version = "", group = ""] = apiVersion.split("/").reverse();
    return { id: [objectNamespace, name.replaceAll(":", "__"), group, kind].join("_"), v: version };
  });
  const {
    name: chartName = null,
    version: chartVersion = null,
    valuesDigest: configDigest = null,
  } = release?.identity ?? {};
  return fromPlainJson({
    inventory: { entries },
    ...(release && {
      storageNamespace: stringAt(value, "spec", "storageNamespace") ?? namespace ?? null,
      lastAttemptedConfigDigest: configDigest,
      history: [
        {
          name: release.name,
          namespace: release.namespace,
          chartName,
          chartVersion,
          configDigest,
          version: 1,
          status: "deployed",
        },
      ],
    }),
  });
}

/**
 * Creates the status of a HelmRelease whose chart is unknown. It has no inventory, but names the release, which is
 * enough to predict a reinstall.
 */
export function createUnrenderedFluxStatus({ value, name, namespace }: ControllerObject): Value | undefined {
  const readOption = (...keys: readonly string[]): string | undefined => stringAt(value, "spec", ...keys) || undefined;
  if (stringAt(value, "kind") !== "HelmRelease" || namespace === undefined) return undefined;
  const isFromHelmRepository = readOption("chart", "spec", "sourceRef", "kind") === "HelmRepository";
  const status = fromPlainJson({
    storageNamespace: readOption("storageNamespace") ?? namespace,
    history: [
      {
        name: composeReleaseName(name, readOption("releaseName"), readOption("targetNamespace")),
        namespace: readOption("targetNamespace") ?? namespace,
        chartName: (isFromHelmRepository && readOption("chart", "spec", "chart")?.split("/").at(-1)) || null,
        chartVersion: null,
        version: 1,
        status: "deployed",
      },
    ],
  });
  return someString(status, (text) => text.includes("${")) ? undefined : status;
}
