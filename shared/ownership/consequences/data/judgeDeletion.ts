/**
 * Decides whether deleting an object, or deleting and creating it again, loses stored data. Nothing else keeps a list
 * of such kinds.
 */

import { asMap, isMap, listAt, stringAt, type Value, valueAt, withEntry } from "../../../fieldpath/value.ts";
import type { ObjectKey } from "../../../manifest/model.ts";
import { readObjectKey } from "../../../manifest/objectKey.ts";
import type { DataKindSettings } from "../../../manifest/pathRules.ts";
import { getOwnProperty, isBuiltInKind } from "../../../schema/bundled.ts";
import { getApiGroup } from "../../../schema/kindNames.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { getFieldType, resolveSchemaType } from "../../../schema/resolve.ts";
import { formatList, pluralize } from "../../../util/text.ts";
import type { DataEvidence, DataImpact, DeletedClaim } from "../../model/data.ts";
import { isK3sChart, listK3sStorage } from "./k3sCharts.ts";
import { isAuxiliaryKind, nameDataStore } from "./kindNames.ts";
import { findOperatorModel } from "./operators.ts";
import { readObjectRetention } from "./retention.ts";
import { listStorageRequests } from "./storageRequests.ts";

const noData: DataImpact = { kind: "none", isCertain: true };

export function judgeDeletion(object: Value, evidence: DataEvidence = {}): DataImpact {
  const impact = judgeByEvidence(object, evidence);
  const holdsData = findConfiguredAnswer(readObjectKey(object), evidence);
  if (holdsData === undefined || holdsData === isDataLoss(impact)) return impact;
  return holdsData ? { kind: "lost", suffix: " (.field-ownership.yaml says that it holds data)" } : { kind: "exempt" };
}

export function isDataLoss(impact: DataImpact): boolean {
  return impact.kind === "lost" || impact.kind === "atRisk";
}

/** Whether the object may be judged to hold data once it is read, so that reading it is worth a request. */
export function mayHoldData(key: ObjectKey, evidence: DataEvidence = {}): boolean {
  return findConfiguredAnswer(key, evidence) ?? (builtInModels.has(key.kind) || isCustomKind(key));
}

/** Builds a stub for an object that could not be read, so that it is judged by its kind alone. */
export function toUnreadObject({ apiVersion, kind }: ObjectKey): Value {
  return new Map([
    ["apiVersion", apiVersion],
    ["kind", kind],
  ]);
}

/** Whether the verdict on deleting this object depends on the PersistentVolumeClaims that name it as their owner. */
export function dependsOnOwnedClaims(object: Value): boolean {
  const key = readObjectKey(object);
  const knownImpact = findOperatorModel(getApiGroup(key.apiVersion), key.kind)?.(object);
  return isCustomKind(key) && knownImpact?.kind !== "none";
}

/**
 * Whether the kind counts as custom. A CRD's group has a dot, which rules out removed built-in versions such as
 * `extensions/v1beta1` that the bundled schemas lack.
 */
function isCustomKind(key: ObjectKey): boolean {
  return !isBuiltInKind(key) && getApiGroup(key.apiVersion).includes(".") && key.kind !== "CustomResourceDefinition";
}

function findConfiguredAnswer({ apiVersion, kind }: ObjectKey, { dataKinds = {} }: DataEvidence): boolean | undefined {
  return getOwnProperty(dataKinds, `${kind}.${getApiGroup(apiVersion)}`) ?? getOwnProperty(dataKinds, kind);
}

/** Combines the settings of two revisions: a kind is added if either adds it, and exempt only if both exempt it. */
export function combineDataKinds(base: DataKindSettings = {}, head: DataKindSettings = {}): DataKindSettings {
  const entries: [string, boolean][] = [];
  for (const name of Object.keys({ ...base, ...head })) {
    const [kind = ""] = name.split(".");
    const answers = [base, head].map((settings) => getOwnProperty(settings, name) ?? getOwnProperty(settings, kind));
    if (answers.includes(true)) entries.push([name, true]);
    else if (!answers.includes(undefined)) entries.push([name, false]);
  }
  return Object.fromEntries(entries);
}

function judgeByEvidence(writtenObject: Value, { type, claims = [] }: DataEvidence): DataImpact {
  const key = readObjectKey(writtenObject);
  if (!isCustomKind(key)) return judgeRetainedVolumes(claims) ?? builtInModels.get(key.kind)?.(writtenObject) ?? noData;
  // The garbage collector deletes an owned claim, whatever the spec says.
  if (claims.length > 0 && dependsOnOwnedClaims(writtenObject)) {
    const names = formatList(claims.map(({ name }) => name));
    return (
      judgeRetainedVolumes(claims) ?? {
        kind: "lost",
        suffix: ` with its ${pluralize(claims.length, "PVC", "PVCs")} ${names}`,
      }
    );
  }
  const object = withDefaultSpec(writtenObject, type);
  return findOperatorModel(getApiGroup(key.apiVersion), key.kind)?.(object) ?? judgeUnknownKind(object);
}

function judgeRetainedVolumes(claims: readonly DeletedClaim[]): DataImpact | undefined {
  const volumes = claims.flatMap(({ retainedVolume }) => retainedVolume ?? []);
  if (claims.length === 0 || volumes.length < claims.length) return undefined;
  const reason = pluralize(
    volumes.length,
    `its volume ${volumes[0]} is retained`,
    `its volumes ${formatList(volumes)} are retained`,
  );
  return { kind: "retained", reason, isInVolumes: true };
}

function judgeUnknownKind(object: Value): DataImpact {
  if (isK3sChart(object) && listK3sStorage(object).length > 0)
    return { kind: "atRisk", reason: "its values ask for storage" };
  if (isAuxiliaryKind(object)) return noData;
  const requests = listStorageRequests(object);
  const store = nameDataStore(object);
  if (requests.length === 0 && store === undefined) return { kind: "none", isCertain: false };
  const retentions = requests.length === 0 ? [readObjectRetention(object)] : requests.map(({ retention }) => retention);
  if (!retentions.every((retention) => retention?.keepsData))
    return { kind: "atRisk", reason: requests.length === 0 ? `it stands for ${store}` : "it asks for storage" };
  const isInVolumes = requests.length > 0 && readObjectRetention(object) === undefined;
  return { kind: "retained", reason: `its data is retained by ${retentions[0]?.setting}`, isInVolumes };
}

const builtInModels: ReadonlyMap<string, (object: Value) => DataImpact> = new Map<
  string,
  (object: Value) => DataImpact
>([
  ["PersistentVolumeClaim", () => ({ kind: "lost", suffix: " (its data may go too)" })],
  [
    "PersistentVolume",
    (volume) =>
      stringAt(volume, "spec", "persistentVolumeReclaimPolicy") === "Delete"
        ? { kind: "lost", suffix: " with its storage" }
        : { kind: "retained", reason: "its storage is retained", isInVolumes: false },
  ],
  [
    "StatefulSet",
    (statefulSet) => (deletesClaims(statefulSet, "whenDeleted") ? { kind: "lost", suffix: " with its PVCs" } : noData),
  ],
  ["Namespace", () => ({ kind: "lost", suffix: " with all that is in it" })],
  ["CustomResourceDefinition", () => ({ kind: "lost", suffix: " with all objects of its kind" })],
]);

export function deletesClaims(statefulSet: Value | undefined, occasion: "whenDeleted" | "whenScaled"): boolean {
  return (
    stringAt(statefulSet, "spec", "persistentVolumeClaimRetentionPolicy", occasion) === "Delete" &&
    listClaimTemplateNames(statefulSet).length > 0
  );
}

export function listClaimTemplateNames(statefulSet: Value | undefined): readonly string[] {
  if (stringAt(statefulSet, "kind") !== "StatefulSet") return [];
  return listAt(statefulSet, "spec", "volumeClaimTemplates").flatMap(
    (template) => stringAt(template, "metadata", "name") ?? [],
  );
}

/**
 * Adds the schema's defaults to the object's spec. A live object already has them, but an object from the base revision
 * of a change may be just the manifest as it was written.
 */
function withDefaultSpec(object: Value, type: SchemaType | undefined): Value {
  const specType = type && getFieldType(type, "spec");
  return specType === undefined
    ? object
    : withEntry(asMap(object), "spec", withDefaults(asMap(valueAt(object, "spec")), specType));
}

function withDefaults(value: Value, type: SchemaType): Value {
  if (!isMap(value)) return value;
  const fields = new Map(value);
  for (const [name, field] of resolveSchemaType(type)?.map?.fields ?? []) {
    const child = value.get(name) ?? field.default;
    if (child !== undefined) fields.set(name, withDefaults(child, { schema: type.schema, type: field.type }));
  }
  return fields;
}
