/** Builds the snapshot that the deployer's next run sees after a command. */
import { encodeManagedFields } from "../../../../shared/apply/managedFields.ts";
import { predictUpdate } from "../../../../shared/apply/predictUpdate.ts";
import { applyJsonMergePatch } from "../../../../shared/clientside/jsonMerge.ts";
import { applyJsonPatch } from "../../../../shared/clientside/jsonPatch.ts";
import { asMap, type Value, valueAt, withEntry } from "../../../../shared/fieldpath/value.ts";
import type { CommandEffect, LiveObjectEffect } from "../../../../shared/ownership/commandEffect.ts";
import type { LiveObject, Snapshot } from "../../../../shared/ownership/snapshot.ts";

export function isLiveObjectEffect(effect: CommandEffect): effect is LiveObjectEffect {
  return effect.kind === "jsonPatch" || effect.kind === "mergePatch" || effect.kind === "delete";
}

/** Undefined if there is no live object, or if the API server would refuse the command's patch. */
export function simulateCommand(snapshot: Snapshot, effect: LiveObjectEffect): Snapshot | undefined {
  const { live, kind } = snapshot;
  if (!("live" in live)) return undefined;
  if (effect.kind === "delete") return { ...snapshot, live: { state: "absent", source: live.source } };
  const object = applyPatch(live.live.object, effect);
  if (object === undefined) return undefined;
  const subresource = effect.kind === "mergePatch" ? (effect.subresource ?? "") : "";
  const { type, resetFields } = kind;
  const managedFields = predictUpdate({ live: live.live, object, type, manager: "kubectl-patch", subresource, resetFields });
  const metadata = withEntry(asMap(valueAt(object, "metadata")), "managedFields", encodeManagedFields(managedFields));
  const patched: LiveObject = { object: withEntry(asMap(object), "metadata", metadata), managedFields, problems: [] };
  return { ...snapshot, live: { ...live, live: patched } };
}

function applyPatch(object: Value, effect: Exclude<LiveObjectEffect, { readonly kind: "delete" }>): Value | undefined {
  if (effect.kind === "mergePatch") return applyJsonMergePatch(asMap(object), asMap(effect.patch));
  const result = applyJsonPatch(object, effect.operations);
  return "value" in result ? result.value : undefined;
}
