/**
 * Decides what helm-controller starts for a HelmRelease: nothing, an upgrade, or an uninstall followed by an install.
 * Counterpart in Go: its `ReleaseTargetChanged` and `DetermineReleaseState`.
 */

import { equalValues, isSatisfiedByLive } from "../../../../shared/fieldpath/compare.ts";
import { listAt, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../../shared/manifest/objectKey.ts";
import { mayHoldData } from "../../../../shared/ownership/consequences/data/judgeDeletion.ts";
import type { ReleaseUninstall } from "../../../../shared/ownership/model/applyPolicy.ts";
import type { ReleaseRun } from "../../../../shared/ownership/model/origin.ts";
import type { DecisionRequest, UninstalledRelease, UnitDecision } from "../deployer.ts";
import { readInventory } from "./controller.ts";
import { composeReleaseName } from "./releaseName.ts";
import { decideIfSuspended, readSpecAfterApply } from "./specAfterApply.ts";

export function decideRelease(request: DecisionRequest): UnitDecision | undefined {
  const { controller, liveController, chart } = request;
  const uninstall = controller && liveController && findUninstall(controller.value, liveController, chart?.name);
  const suspension = decideIfSuspended(request);
  if (uninstall)
    return { ...(suspension ?? { action: "reinstall", cause: "target-changed", reason: uninstall.reason }), uninstall };
  if (suspension || !controller || !liveController) return suspension;
  const decision = decideUpgrade(controller.value, liveController, chart);
  return decision?.action === "upgrade" && reusesChart(controller.value, liveController, chart)
    ? { ...decision, reusesChart: true }
    : decision;
}

/**
 * Whether Flux reuses the packaged chart of the last release. source-controller packages a chart again only if its
 * name, its version or its HelmChart changes.
 */
function reusesChart(manifest: Value, live: Value, chart: DecisionRequest["chart"]): boolean {
  const lastRelease = findLatestSnapshot(live);
  const chartSpec = valueAt(manifest, "spec", "chart");
  return (
    chart?.isLocal === true &&
    chart.versionSuffix === undefined &&
    chart.name === stringAt(lastRelease, "chartName") &&
    chart.version === stringAt(lastRelease, "chartVersion") &&
    (chartSpec === undefined || isSatisfiedByLive(chartSpec, valueAt(live, "spec", "chart")))
  );
}

/**
 * Finds the change for which Flux uninstalls the last release. Without `renderedChartName`, a chart in Git is taken to
 * keep its name.
 */
function findUninstall(manifest: Value, live: Value, renderedChartName?: string): ReleaseUninstall | undefined {
  const lastRelease = findLatestSnapshot(live);
  const name = stringAt(lastRelease, "name");
  const namespace = stringAt(lastRelease, "namespace");
  if (name === undefined || namespace === undefined || !stringAt(live, "status", "storageNamespace")) return undefined;
  const readOption = (option: string): string | undefined =>
    stringAt(readSpecAfterApply(manifest, live, option)) || undefined;
  const ownName = stringAt(live, "metadata", "name") ?? "";
  const ownNamespace = stringAt(live, "metadata", "namespace");
  const chartSpec = valueAt(manifest, "spec", "chart", "spec");
  const writtenChartName =
    stringAt(chartSpec, "sourceRef", "kind") === "HelmRepository" ? stringAt(chartSpec, "chart") : undefined;
  // In an OCI repository, a chart's real name may differ from the HelmRelease's `chart` field. So compare the field
  // with the last release's chart name only if the field itself has changed.
  const isChartMoved = writtenChartName !== stringAt(live, "spec", "chart", "spec", "chart");
  const upgradesInPlace = stringAt(manifest, "spec", "upgrade", "chartNameChangeStrategy") === "InPlaceUpdate";
  const newNamespace = readOption("targetNamespace") ?? ownNamespace;
  const change = [
    {
      subject: "the storage namespace",
      keys: ["storageNamespace"],
      before: stringAt(live, "status", "storageNamespace"),
      after: readOption("storageNamespace") ?? ownNamespace,
    },
    { subject: "the target namespace", keys: ["targetNamespace"], before: namespace, after: newNamespace },
    {
      subject: "the release name",
      keys: [
        readOption("releaseName") === undefined && readOption("targetNamespace") !== undefined
          ? "targetNamespace"
          : "releaseName",
      ],
      before: name,
      after: composeReleaseName(ownName, readOption("releaseName"), readOption("targetNamespace")),
    },
    {
      subject: "the chart name",
      keys: ["chart", "spec", "chart"],
      before: upgradesInPlace ? undefined : stringAt(lastRelease, "chartName"),
      after: renderedChartName ?? (isChartMoved ? writtenChartName?.split("/").at(-1) : undefined),
      advice: "To keep the release, set upgrade.chartNameChangeStrategy: InPlaceUpdate",
    },
  ].find(
    ({ before, after }) => before !== undefined && after !== undefined && before !== after && !after.includes("${"),
  );
  if (change === undefined) return undefined;
  const { subject, keys, before, after } = change;
  const undoAdvice = subject === "the release name" ? `set releaseName: ${before}` : `keep ${keys[0]}: ${before}`;
  return {
    release: { name, namespace },
    ...(newNamespace !== namespace && !newNamespace?.includes("${") && { newNamespace }),
    keys: ["spec", ...keys],
    reason: `${subject} changes from ${before} to ${after}`,
    advice: change.advice ?? `To keep the release, ${undoAdvice}`,
  };
}

/** Decides whether helm-controller upgrades the release. Undefined if any input that it compares is unknown. */
function decideUpgrade(manifest: Value, live: Value, chart: DecisionRequest["chart"]): UnitDecision | undefined {
  const lastRelease = findLatestSnapshot(live);
  if (lastRelease === undefined || chart === undefined || valueAt(lastRelease, "chartVersion") === null)
    return undefined;
  const upgradeBecause = (reason: string): UnitDecision => ({ action: "upgrade", cause: "changed", reason });
  const isStalled = listAt(live, "status", "conditions").some(
    (condition) => stringAt(condition, "reason") === "RetriesExceeded" && stringAt(condition, "status") === "True",
  );
  const attemptedDigest = stringAt(live, "status", "lastAttemptedConfigDigest");
  const lastVersion =
    (isStalled ? stringAt(live, "status", "lastAttemptedRevision") : stringAt(lastRelease, "chartVersion")) ?? "";
  const lastDigest = isStalled ? attemptedDigest : stringAt(lastRelease, "configDigest");
  const differs = (...keys: readonly string[]): boolean =>
    !equalValues(valueAt(manifest, "spec", ...keys) ?? null, valueAt(live, "spec", ...keys) ?? null);

  if (chart.name !== stringAt(lastRelease, "chartName")) return upgradeBecause("the chart changes");
  if (
    chart.version !== lastVersion &&
    !(chart.versionSuffix !== undefined && lastVersion.startsWith(`${chart.version.split("+")[0]}+`))
  )
    return upgradeBecause(`the chart version changes from ${lastVersion} to ${chart.version}`);
  if (chart.versionSuffix === "revision") return upgradeBecause("each revision of its source is a new chart version");
  if (chart.versionSuffix === "unknown") return undefined;
  const changedOption = [["postRenderers"], ["commonMetadata"], ["chart", "spec", "valuesFiles"]].find((keys) =>
    differs(...keys),
  );
  if (changedOption !== undefined) return upgradeBecause(`${changedOption.at(-1)} changes`);
  const forcedAt = stringAt(manifest, "metadata", "annotations", "reconcile.fluxcd.io/forceAt");
  if (forcedAt !== undefined && forcedAt !== stringAt(live, "status", "lastHandledForceAt")) return undefined;
  if (valueAt(live, "status", "observedGeneration") !== valueAt(live, "metadata", "generation")) return undefined;
  // A different digest does not prove that the values changed, because Go may print the same values differently.
  if (chart.valuesDigest === undefined || chart.valuesDigest !== lastDigest) {
    // An undefined digest means that some values are encrypted or hold variables. Such values differ from the live
    // values even if they are unchanged, so the decision is unknown.
    if (differs("values")) return chart.valuesDigest === undefined ? undefined : upgradeBecause("the values change");
    if (
      [manifest, live].some((object) => listAt(object, "spec", "valuesFrom").length > 0) ||
      attemptedDigest !== lastDigest
    )
      return undefined;
  }
  if (isStalled)
    return isSatisfiedByLive(valueAt(manifest, "spec") ?? null, valueAt(live, "spec")) ? retriesExhausted : undefined;
  if (stringAt(lastRelease, "status") !== "deployed") return undefined;
  return {
    action: "nothing",
    cause: "unchanged",
    reason: "the chart version and the values are those of the last release",
    nextStep: chart.isLocal
      ? "To release changed templates, raise the version in Chart.yaml, or set reconcileStrategy: Revision"
      : "To upgrade now, run flux reconcile helmrelease with --force",
    isChartEditable: chart.isLocal,
    drift: {
      deployedObjects: readInventory(live),
      isCorrected: stringAt(manifest, "spec", "driftDetection", "mode") === "enabled",
      advice: "Set driftDetection.mode: enabled, or run flux reconcile helmrelease with --force",
    },
  };
}

const retriesExhausted: UnitDecision = {
  action: "blocked",
  cause: "retries-exhausted",
  reason: "the last release failed with this chart version and these values, and no retries are left",
  nextStep: "Change one of them, or run flux reconcile helmrelease with --reset",
};

export function readLastRun(live: Value): ReleaseRun | undefined {
  const snapshot = findLatestSnapshot(live);
  const revision = Number(valueAt(snapshot, "version"));
  const status = stringAt(snapshot, "status");
  if (!Number.isInteger(revision) || (status !== "deployed" && status !== "failed")) return undefined;
  const isRollback = listAt(live, "status", "conditions").some(
    (condition) =>
      stringAt(condition, "type") === "Remediated" && stringAt(condition, "reason")?.startsWith("Rollback"),
  );
  const laterAction = isRollback ? "rollback" : "upgrade";
  const chartVersion = stringAt(snapshot, "chartVersion");
  return { action: revision === 1 ? "install" : laterAction, revision, chartVersion, isFailed: status === "failed" };
}

/** Finds the release of a live HelmRelease, unless its inventory says all that an uninstall may lose. */
export function findUnlistedRelease(live: Value): UninstalledRelease | undefined {
  const isRemote = valueAt(live, "spec", "kubeConfig") !== undefined;
  const hasInventory = valueAt(live, "status", "inventory") !== undefined;
  if (hasInventory && !(isRemote && readInventory(live).some((key) => mayHoldData(key)))) return undefined;
  const snapshot = findLatestSnapshot(live);
  const readOption = (key: string): string | undefined => stringAt(live, "spec", key) || undefined;
  const { name, namespace = "" } = readObjectKey(live);
  return {
    name:
      stringAt(snapshot, "name") ?? composeReleaseName(name, readOption("releaseName"), readOption("targetNamespace")),
    namespace: stringAt(snapshot, "namespace") ?? readOption("targetNamespace") ?? namespace,
    storageNamespace: stringAt(live, "status", "storageNamespace") || (readOption("storageNamespace") ?? namespace),
    // The API versions before v2beta2 have no history.
    isInstalled: snapshot !== undefined || valueAt(live, "status", "lastReleaseRevision") !== undefined,
    isRemote,
  };
}

function findLatestSnapshot(live: Value): Value | undefined {
  const getRevision = (snapshot: Value): number => Number(valueAt(snapshot, "version") ?? 0);
  return listAt(live, "status", "history").toSorted((a, b) => getRevision(b) - getRevision(a))[0];
}
