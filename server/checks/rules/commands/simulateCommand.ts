/** Builds the snapshot that the deployer's next run sees after a command. */
import { normalizeAsServerStores, normalizeCustomResourceMetadata } from "../../../../shared/apply/asStored.ts";
import { withoutManagedFields } from "../../../../shared/apply/liveObject.ts";
import { encodeManagedFields } from "../../../../shared/apply/managedFields.ts";
import { predictUpdate } from "../../../../shared/apply/predictUpdate.ts";
import { applyJsonMergePatch } from "../../../../shared/clientside/jsonMerge.ts";
import { applyJsonPatch } from "../../../../shared/clientside/jsonPatch.ts";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { asMap, type Value, valueAt, withEntry } from "../../../../shared/fieldpath/value.ts";
import type { CommandEffect, LiveObjectEffect } from "../../../../shared/ownership/model/commandEffect.ts";
import { withDefaults } from "../../../../shared/ownership/model/defaults.ts";
import type { LiveObject, Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { findImmutableChangeInUpdate } from "../../../../shared/ownership/refusals/validation/immutable.ts";
import { findInvalidFieldsInUpdate } from "../../../../shared/ownership/refusals/validation/invalidFields.ts";
import { isBuiltInKind } from "../../../../shared/schema/bundled.ts";

export function isLiveObjectEffect(effect: CommandEffect): effect is LiveObjectEffect {
  return effect.kind === "jsonPatch" || effect.kind === "mergePatch" || effect.kind === "delete";
}

/**
 * Returns the snapshot after a command has patched or deleted the live object. Undefined if there is no live object, or
 * if the API server would refuse the command.
 */
export function simulateCommand(snapshot: Snapshot, effect: LiveObjectEffect): Snapshot | undefined {
  const { live } = snapshot;
  if (!("live" in live)) return undefined;
  if (effect.kind === "delete") return { ...snapshot, live: { state: "absent", source: live.source } };
  const outcome = simulatePatch(snapshot, effect);
  return outcome?.refusedPaths.length === 0 ? outcome.after : undefined;
}

export interface PatchOutcome {
  /** The snapshot with the patched object, whether or not that is valid. */
  readonly after: Snapshot;
  /** The fields for which the API server refuses the patched object: invalid ones, and immutable ones that change. */
  readonly refusedPaths: readonly FieldPath[];
}

type PatchEffect = Exclude<LiveObjectEffect, { readonly kind: "delete" }>;

/** Undefined if there is no live object, or if the patch does not apply to it. */
export function simulatePatch(snapshot: Snapshot, effect: PatchEffect): PatchOutcome | undefined {
  const { live, kind } = snapshot;
  if (!("live" in live)) return undefined;
  const sentObject = applyPatch(live.live.object, effect);
  if (sentObject === undefined) return undefined;
  const subresource = effect.kind === "mergePatch" ? (effect.subresource ?? "") : "";
  const valuesBefore = withoutManagedFields(live.live.object);
  const sentValues = withoutManagedFields(sentObject);
  const changesValues = subresource === "" && !equalValues(sentValues, valuesBefore);
  const values = changesValues ? normalizeAndDefault(snapshot, sentValues, valuesBefore) : sentValues;
  const { type, resetFields } = kind;
  const object = withManagedFields(values, valueAt(sentObject, "metadata", "managedFields"));
  const managedFields = predictUpdate({
    live: live.live,
    object,
    type,
    manager: (effect.kind === "jsonPatch" ? effect.manager : undefined) ?? "kubectl-patch",
    subresource,
    resetFields,
  });
  const patched: LiveObject = {
    object: withManagedFields(values, encodeManagedFields(managedFields)),
    managedFields,
    problems: [],
  };
  return {
    after: { ...snapshot, live: { ...live, live: patched } },
    refusedPaths: changesValues ? listRefusedPaths(snapshot, valuesBefore, values) : [],
  };
}

function normalizeAndDefault(snapshot: Snapshot, object: Value, liveObject: Value): Value {
  const normalize = isBuiltInKind(snapshot.object) ? normalizeAsServerStores : normalizeCustomResourceMetadata;
  return withDefaults(snapshot, [], normalize(object, liveObject, snapshot.kind.type), liveObject).value;
}

function withManagedFields(object: Value, managedFields: Value | undefined): Value {
  return withEntry(
    asMap(object),
    "metadata",
    withEntry(asMap(valueAt(object, "metadata")), "managedFields", managedFields),
  );
}

function listRefusedPaths(snapshot: Snapshot, liveObject: Value, objectAfter: Value): readonly FieldPath[] {
  const { object, kind } = snapshot;
  const immutableChange = findImmutableChangeInUpdate({
    object: { ...object, value: objectAfter },
    kind,
    live: liveObject,
  });
  const paths = findInvalidFieldsInUpdate(snapshot, liveObject, objectAfter).map(({ path }) => path);
  if (immutableChange) paths.push(immutableChange.path);
  return paths;
}

function applyPatch(object: Value, effect: PatchEffect): Value | undefined {
  if (effect.kind === "mergePatch") return applyJsonMergePatch(asMap(object), asMap(effect.patch));
  const result = applyJsonPatch(object, effect.operations);
  return "value" in result ? result.value : undefined;
}
