/**
 * Applies units of the base to an empty cluster, in memory. Each unit is planned as a first install, and the predicted
 * objects are kept. Invariant: they come from snapshots, in which Secret values are already masked.
 */

import { encodeManagedFields } from "../../../shared/apply/managedFields.ts";
import { predictUpdate } from "../../../shared/apply/predictUpdate.ts";
import { printJson } from "../../../shared/fieldpath/json.ts";
import {
  asMap,
  fromPlainJson,
  isMap,
  mergeValues,
  stringAt,
  type Value,
  valueAt,
  withEntry,
} from "../../../shared/fieldpath/value.ts";
import { hookAnnotation } from "../../../shared/manifest/helmMetadata.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { maskSecret } from "../../../shared/masking/maskSecret.ts";
import { predictStoredObject } from "../../../shared/ownership/consequences/comparison/storedObject.ts";
import { isExternalSecret } from "../../../shared/ownership/consequences/externalSecrets.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { inferApplierForFirstApply } from "../../../shared/ownership/owners/appliers/inferApplier.ts";
import { listRenderProblems } from "../../applyPlan/builds/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import {
  type ApplyUnit,
  getToolProfile,
  isSyncHook,
  listTrackingMetadata,
  storesRelease,
  type TrackingMetadata,
} from "../../desiredState/deployers/public.ts";
import type { LastReleaseRead } from "../../desiredState/render/public.ts";
import type { ObjectKey, StoredRelease } from "../../io/cluster/ports.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import type { BaseGap } from "../changes/unreadableInputs.ts";
import { planSelectedUnit } from "../planner/planSelection.ts";
import type { UnitSelection } from "../selection/selectUnits.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import { describeUnrendered, listMissingObjects } from "./baseGaps.ts";
import { type AppliedObject, type AppliedUnit, emptyClusterView, withSimulatedCluster } from "./simulatedCluster.ts";

/**
 * A placeholder in a removed unit's inventory for the objects that are not known. Reading the placeholder fails, so the
 * cascading deletion is reported as incomplete.
 */
export const unknownObjectKey: ObjectKey = { apiVersion: "v1", kind: "Unknown", namespace: undefined, name: "unknown" };
const noValues: NonNullable<StoredRelease["values"]> = { supplied: new Map(), chartDefaults: new Map() };

/**
 * `inputGap` says why the files may differ from those that the deployer read. `isRemoved`: the change removes the unit.
 */
export async function applyUnit(
  base: UnitTree,
  selection: UnitSelection,
  inputGap: BaseGap | undefined,
  isRemoved: boolean,
): Promise<{ readonly applied: AppliedUnit; readonly children: readonly ApplyUnit[] }> {
  let rendered: RenderedUnit | undefined;
  // Give Helm an empty last release. With unknown stored values, a failed render would count as uncertain, since those
  // values might prevent the failure.
  const readLastRelease = async (): Promise<LastReleaseRead> => ({
    answer: { manifest: "", values: noValues },
    credentials: "real",
  });
  const planner = withSimulatedCluster(base, selection, emptyClusterView);
  const { plan, childUnits } = await planSelectedUnit(
    {
      ...planner,
      render: async (unit, context) => (rendered = await planner.render(unit, { ...context, readLastRelease })),
    },
    { ...selection, isWhole: true },
    { snapshots: true, objectFindings: false },
  );
  const { unit = selection.unit, release, rendering } = rendered ?? {};
  const readableObjects = plan.objects.flatMap(({ object: key, snapshot, hook }): readonly AppliedObject[] => {
    // An object whose name is not known yet is never looked up.
    if (snapshot?.live.state !== "absent" || hook !== undefined || isSyncHook(unit, snapshot.object.value)) return [];
    const { source } = snapshot.live;
    const isNamespaced = snapshot.kind.namespaced && !isTakenForClusterScoped(unit, key, snapshot);
    const storedKey = { ...key, namespace: isNamespaced && source.from === "cluster" ? source.namespace : undefined };
    return [
      { key: storedKey, value: storeObject(snapshot, storedKey, listTrackingMetadata(unit, release, storedKey)) },
    ];
  });
  const encryptedObjects = (rendering?.objects ?? []).flatMap(({ value }) =>
    isMap(valueAt(value, "sops")) ? storeMetadata(unit, value) : [],
  );
  const problems = rendered === undefined ? [] : listRenderProblems(rendered);
  const hasFailure = problems.some(({ failure }) => failure !== undefined) || (rendering?.errors ?? []).length > 0;
  const isRendered = unit.source.kind === "files" || (rendering !== undefined && rendering.refusal === undefined);
  const isPlanned =
    !plan.leftOut.some(({ broken }) => broken) && !plan.gaps.some(({ cause }) => cause === "internal-error");
  const isComplete = isRendered && isPlanned && !hasFailure;
  const outcome = isComplete ? "built" : hasFailure && inputGap === undefined ? "fails" : "unknown";
  const planGaps = plan.gaps.flatMap(({ cause }) =>
    cause === "too-large" ? describeUnrendered(unit, "tooLarge") : [],
  );
  const partialGaps = [...(rendered === undefined || hasFailure ? [] : listMissingObjects(rendered)), ...planGaps];
  const renderGaps = isComplete || partialGaps.length > 0 ? partialGaps : [describeUnrendered(unit)];
  const gaps = inputGap ? [inputGap] : renderGaps;
  const objects = hasFailure ? [] : [...readableObjects, ...encryptedObjects];
  const chartCrds = (rendering?.crds ?? [])
    .flatMap((text) => readDocumentsAsKubectl(text).documents)
    .map(storeAsWritten);
  const { deployer } = unit;
  const keys = objects.map(({ key }) => key);
  if (isRemoved && gaps.length > 0) keys.push(unknownObjectKey);
  const { records } = getToolProfile(unit);
  const isOnlyUnrendered = outcome === "unknown" && inputGap === undefined;
  const partialStatus = deployer && isOnlyUnrendered ? records?.createUnrenderedStatus?.(deployer) : undefined;
  const applied: AppliedUnit = {
    unit,
    objects: [...objects, ...chartCrds],
    outcome,
    gaps,
    hooks: new Set(rendering?.objects.flatMap(({ value }) => (isSyncHook(unit, value) ? printJson(value) : []))),
    controller: deployer && {
      ...storeController(deployer),
      status: isComplete || isRemoved ? records?.createStatus(deployer, keys, release) : partialStatus,
    },
    release:
      rendered && isComplete && storesRelease(unit, release)
        ? { name: release.name, ...storeRelease(rendered, plan.objects) }
        : undefined,
  };
  return { applied, children: childUnits };
}

/** An unknown kind is cluster-scoped if a tool that has no default namespace applies it without one. */
function isTakenForClusterScoped(unit: ApplyUnit, key: ObjectKey, { kind }: Snapshot): boolean {
  const { lacksDefaultNamespace = false } = getToolProfile(unit).folders;
  return (
    lacksDefaultNamespace &&
    unit.source.kind === "kustomization" &&
    key.namespace === undefined &&
    kind.schemaSource === "deduced"
  );
}

/**
 * Predicts the object that the API server stores; undefined if it would refuse the object, or if that cannot be known.
 */
function storeObject(snapshot: Snapshot, key: ObjectKey, tracking: TrackingMetadata): Value | undefined {
  // An object that the deployer is configured to ignore has no applier, but may still exist, so assume a default one.
  const applier = snapshot.applier.decided ? snapshot.applier : inferApplierForFirstApply(undefined);
  const sentValue = withTracking(snapshot.object.value, tracking);
  // Keep the fields that a controller removes after the apply, or every later plan would seem to add them.
  const policy = snapshot.policy?.comparison
    ? { ...snapshot.policy, comparison: { ...snapshot.policy.comparison, discardedFields: [] } }
    : snapshot.policy;
  const stored = predictStoredObject({
    ...snapshot,
    ...(policy && { policy }),
    applier,
    object: { ...snapshot.object, value: sentValue },
  });
  if (stored === undefined || !applier.decided) return undefined;
  const { type, resetFields } = snapshot.kind;
  const entries =
    applier.with === "server-side"
      ? stored.managedFields
      : predictUpdate({
          live: undefined,
          object: stored.object,
          type,
          manager: applier.manager,
          subresource: "",
          resetFields,
        });
  const metadata = withEntry(asMap(valueAt(stored.object, "metadata")), "namespace", key.namespace);
  const object = withMetadata(withEntry(asMap(stored.object), "metadata", metadata), {
    managedFields: encodeManagedFields(entries),
    resourceVersion: "1",
  });
  const status = assumeStatus(key, object);
  return status === undefined ? object : withEntry(asMap(object), "status", status);
}

/** Returns the status that a controller would have written by now, for the kinds whose prediction depends on it. */
function assumeStatus(key: ObjectKey, object: Value): Value | undefined {
  // Assume that the ExternalSecret has refreshed, so that its existing Secret is not reported as newly replaced.
  if (isExternalSecret(key)) return fromPlainJson({ refreshTime: "1970-01-01T00:00:00Z" });
  if (key.kind !== "PersistentVolumeClaim") return undefined;
  // A claim in use is bound, and only then may it grow.
  return new Map<string, Value>()
    .set("phase", "Bound")
    .set("capacity", valueAt(object, "spec", "resources", "requests") ?? null);
}

/**
 * Stores an object that no planned unit applies, and that is only read: a deployer object, or a CRD of a chart's
 * `crds/`.
 */
function storeAsWritten(object: Value): { readonly key: ObjectKey; readonly value: Value } {
  return { key: readObjectKey(object), value: maskSecret(object, hashWithProcessKey) };
}

export function storeController(deployer: NonNullable<ApplyUnit["deployer"]>): ReturnType<typeof storeAsWritten> {
  return storeAsWritten(withMetadata(deployer.value, describeGenerated(deployer)));
}

/** Of an encrypted object only the metadata is known, which is enough to predict its deletion. */
function storeMetadata(unit: ApplyUnit, object: Value): AppliedObject {
  const stub = new Map(["apiVersion", "kind", "metadata"].map((field) => [field, valueAt(object, field) ?? null]));
  return storeAsWritten(withTracking(stub, listTrackingMetadata(unit, undefined, readObjectKey(stub))));
}

function describeGenerated({
  generatedBy,
  namespace,
}: NonNullable<ApplyUnit["deployer"]>): Readonly<Record<string, Value | undefined>> {
  if (generatedBy === undefined) return { namespace };
  const { apiVersion, kind, name } = readObjectKey(generatedBy);
  return { namespace, ownerReferences: fromPlainJson([{ apiVersion, kind, name, controller: true }]) };
}

function storeRelease(
  { rendering }: RenderedUnit,
  objects: readonly { readonly snapshot?: Snapshot }[],
): StoredRelease {
  const manifests = rendering.objects.filter(
    ({ value }) => stringAt(value, "metadata", "annotations", hookAnnotation) === undefined,
  );
  const isServerSide = objects.some(
    ({ snapshot }) => snapshot?.applier.decided && snapshot.applier.with === "server-side",
  );
  return {
    manifest: manifests.map(({ value }) => `---\n${printJson(value)}\n`).join(""),
    ...(isServerSide && { isServerSide }),
    secrets: rendering.chartSecrets,
    values: noValues,
  };
}

export function withTracking(object: Value, tracking: TrackingMetadata): Value {
  const sections = Object.entries(tracking).filter(([, entries]) => Object.keys(entries).length > 0);
  return withMetadata(
    object,
    Object.fromEntries(sections.map(([section, entries]) => [section, fromPlainJson(entries)])),
  );
}

function withMetadata(object: Value, fields: Readonly<Record<string, Value | undefined>>): Value {
  if (!isMap(valueAt(object, "metadata"))) return object;
  const definedFields = Object.entries(fields).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value] as const],
  );
  return mergeValues(object, new Map([["metadata", new Map(definedFields)]]));
}
