/** How Argo CD decides whether an object is Synced. Counterpart in Go: its `CompareAppState`. */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import {
  isMap,
  listAt,
  stringAt,
  stringsAt,
  type Value,
  type ValueList,
  valueAt,
} from "../../../../shared/fieldpath/value.ts";
import type { ComparisonPolicy } from "../../../../shared/ownership/model/comparison.ts";
import type { FieldSelector } from "../../../../shared/ownership/model/fieldSelector.ts";
import { argoManager } from "../../../../shared/ownership/owners/managerTable.ts";
import { findBundledType } from "../../../../shared/schema/bundled.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import {
  type ApplyRequest,
  type DeployerConfig,
  describeController,
  identifyObject,
  toControllerObject,
} from "../deployer.ts";
import { readApplicationAnnotation } from "./annotations.ts";
import { listIgnoreRuleSets } from "./ignoreDifferences.ts";
import { listDiscardedFields } from "./sets/discardedFields.ts";
import { parseYamlSetting } from "./settings.ts";
import { hasSyncOption, readAppSyncOptions, splitOptions } from "./sync/syncOptions.ts";
import { listOverlookedTrackingFields } from "./tracking.ts";
import { isVersionAtLeast } from "./version.ts";

export const compareOptionsKey = "argocd.argoproj.io/compare-options";

/** Undefined if the Application is not known, since it holds most of the options. */
export function getArgoComparison(request: ApplyRequest): ComparisonPolicy | undefined {
  const { controller } = request;
  if (controller === undefined) return undefined;
  const ruleSets = listIgnoreRuleSets(request);
  const incompleteSource = ruleSets.find(({ isComplete }) => !isComplete)?.source;
  const typedFields = listKnownTypeFields(request);
  const reportedState = readReportedState(request);
  return {
    method: chooseMethod(request),
    manager: argoManager,
    consequence: `${describeController(controller)} will stay OutOfSync`,
    possibleConsequence: `${describeController(controller)} may stay OutOfSync`,
    ignoredFields: [
      ...ruleSets.flatMap(({ selectors }) => selectors),
      ...listFieldsIgnoredByOptions(request),
      ...listOverlookedTrackingFields(request),
    ],
    ignoredManagers: ruleSets.flatMap(({ managers }) => managers),
    typedFields,
    unmodelled:
      incompleteSource !== undefined
        ? `an expression in ignoreDifferences of ${incompleteSource} is not modelled`
        : typedFields.some(({ typeName }) => typeName === "")
          ? "a type in knownTypeFields of argocd-cm is not modelled"
          : undefined,
    decidesApply: true,
    skipsEqualObjects: readAppSyncOptions(request).includes("ApplyOutOfSyncOnly=true"),
    hasAllIgnoreRules: request.settings !== undefined,
    discardedFields: listDiscardedFields(request, reportedState === "differs"),
    reportedState,
    wasJustCorrected: wasHealedLast(request),
    dryRunOption: "server-side diff",
    unsettledApply: readLiveStatus(request) === "OutOfSync" ? findUnsettledSync(request) : undefined,
    admissionAdvice: `annotate the Application with ${compareOptionsKey}: ServerSideDiff=true,IncludeMutationWebhook=true`,
  };
}

function chooseMethod(request: ApplyRequest): ComparisonPolicy["method"] {
  if (usesServerSideDiff(request)) return "dry-run";
  return hasStructuredMergeDiff(request) && hasSyncOption(request, "ServerSideApply=true")
    ? "structured-merge"
    : "three-way";
}

/** Argo CD 3.6 replaced the structured merge diff with server-side diff. An unknown version counts as an earlier one. */
export function hasStructuredMergeDiff(config: DeployerConfig): boolean {
  return isVersionAtLeast(config, 3, 6) !== true;
}

export function usesServerSideDiff(config: DeployerConfig): boolean {
  const options = splitOptions(readApplicationAnnotation(config, compareOptionsKey));
  if (options.includes("ServerSideDiff=false")) return false;
  return (
    options.includes("ServerSideDiff=true") ||
    stringAt(config.parameters, "data", "controller.diff.server.side")?.toLowerCase() === "true" ||
    (!hasStructuredMergeDiff(config) && readAppSyncOptions(config).includes("ServerSideApply=true"))
  );
}

/**
 * The object's sync status as the live Application reports it. Undefined if the commit changes the ignore rules or the
 * diff method, which makes that status outdated.
 */
function readReportedState(request: ApplyRequest): ComparisonPolicy["reportedState"] {
  const { controller, liveController, live } = request;
  if (liveController === undefined || live === undefined) return undefined;
  const rules = valueAt(controller?.value, "spec", "ignoreDifferences") ?? null;
  const liveRules = valueAt(liveController, "spec", "ignoreDifferences") ?? null;
  const liveMethod = chooseMethod({
    ...request,
    controller: toControllerObject(liveController),
    manifest: live.object,
  });
  if (!equalValues(rules, liveRules) || liveMethod !== chooseMethod(request)) return undefined;
  const status = readLiveStatus(request);
  return status === "Synced" ? "same" : status === "OutOfSync" ? "differs" : undefined;
}

function readLiveStatus(request: ApplyRequest): string | undefined {
  if (request.liveController === undefined || request.live === undefined) return undefined;
  const { group, kind, namespace, name } = identifyObject(request);
  return indexResourceStatuses(listAt(request.liveController, "status", "resources")).get(
    [group, kind, namespace, name].join("/"),
  );
}

/**
 * Returns what the last sync recorded about the object. Undefined unless that sync succeeded, applied the object, and
 * used the sources and revisions that the Application is still compared with.
 */
function findUnsettledSync(request: ApplyRequest): ComparisonPolicy["unsettledApply"] {
  const status = valueAt(request.liveController, "status");
  const result = valueAt(status, "operationState", "syncResult");
  const isSame = (key: string, ...parents: readonly string[]): boolean =>
    equalValues(valueAt(result, key) ?? null, valueAt(status, "sync", ...parents, key) ?? null);
  const hasSameInputs =
    isSame("revision") && isSame("revisions") && isSame("source", "comparedTo") && isSame("sources", "comparedTo");
  if (stringAt(status, "operationState", "phase") !== "Succeeded" || !hasSameInputs) return undefined;
  const identity = identifyObject(request);
  const resource = listAt(result, "resources").find((one) =>
    (["group", "kind", "namespace", "name"] as const).every(
      (key) => (stringAt(one, key) ?? "") === (identity[key] ?? ""),
    ),
  );
  return resource === undefined ? undefined : { images: stringsAt(resource, "images") };
}

/**
 * Whether the last sync was a successful self-heal of this object. The operation lists its objects without namespaces.
 */
function wasHealedLast(request: ApplyRequest): boolean {
  const state = valueAt(request.liveController, "status", "operationState");
  const sync = valueAt(state, "operation", "sync");
  if (stringAt(state, "phase") !== "Succeeded" || !valueAt(sync, "autoHealAttemptsCount")) return false;
  const { group, kind, name } = identifyObject(request);
  return indexResourceStatuses(listAt(sync, "resources")).has([group, kind, "", name].join("/"));
}

const indexResourceStatuses = memoize(
  (resources: ValueList): ReadonlyMap<string, string | undefined> =>
    new Map(
      resources.map((resource) => [
        ["group", "kind", "namespace", "name"].map((key) => stringAt(resource, key) ?? "").join("/"),
        stringAt(resource, "status"),
      ]),
    ),
);

export function readCompareOptions(object: Value | undefined): readonly string[] {
  return splitOptions(stringAt(object, "metadata", "annotations", compareOptionsKey));
}

/**
 * The fields that `resource.compareoptions` of argocd-cm hides. Its default changed in 3.0, from the status of CRDs to
 * every status.
 */
function listFieldsIgnoredByOptions(request: ApplyRequest): readonly FieldSelector[] {
  const options = parseYamlSetting(valueAt(request.settings, "data", "resource.compareoptions"));
  const isBefore3 = isVersionAtLeast(request, 3, 0) === false;
  const isCrd = identifyObject(request).kind === "CustomResourceDefinition";
  const statusOption = valueAt(options, "ignoreResourceStatusField") ?? (isBefore3 ? "crd" : "all");
  const comparesStatus =
    statusOption === "crd" ? !isCrd : ["none", "off", "false", false].some((value) => value === statusOption);
  const ignoresRules =
    valueAt(options, "ignoreAggregatedRoles") === true && isMap(valueAt(request.manifest, "aggregationRule"));
  const fields: FieldSelector[] = [];
  if (!comparesStatus) fields.push(["status"]);
  if (ignoresRules) fields.push(["rules"]);
  if (isBefore3 && isCrd && statusOption === "crd") fields.push(["spec", "preserveUnknownFields"]);
  return fields;
}

/** The `knownTypeFields` of argocd-cm for the object's kind. `typeName` is empty for a type with no bundled schema. */
function listKnownTypeFields(request: ApplyRequest): NonNullable<ComparisonPolicy["typedFields"]> {
  const { group, kind } = identifyObject(request);
  const data = valueAt(request.settings, "data");
  const configured =
    parseYamlSetting(valueAt(data, `resource.customizations.knownTypeFields.${group}_${kind}`)) ??
    valueAt(parseYamlSetting(valueAt(data, "resource.customizations")), `${group}/${kind}`, "knownTypeFields");
  const fields = listAt(configured).map(
    (entry) => [stringAt(entry, "field") ?? "", stringAt(entry, "type") ?? ""] as const,
  );
  const isRollout = group === "argoproj.io" && kind === "Rollout";
  if (fields.length === 0 && isRollout) fields.push(["spec.template.spec", "core/v1/PodSpec"]);
  return fields
    .slice(0, maxKnownTypeFields)
    .map(([field, type]) => ({ keys: field.split("."), typeName: toSchemaTypeName(type) }));
}

const maxKnownTypeFields = 50;

function toSchemaTypeName(knownType: string): string {
  if (knownType === "core/Quantity") return "io.k8s.apimachinery.pkg.api.resource.Quantity";
  const typeName = `io.k8s.api.${knownType.replaceAll("/", ".")}`;
  return knownType.startsWith("core/v1/") && findBundledType(typeName) !== undefined ? typeName : "";
}
