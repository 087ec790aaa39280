/** The edits of Flux's objects that leave a field to another manager. */
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { fromPlainJson, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { type FieldHandover, type FieldOfObject, toObjectSelector } from "../fieldHandover.ts";

/**
 * Offers a post-renderer patch but no `ignore` edit: `driftDetection.ignore` affects only drift correction, and an
 * upgrade would still apply the field.
 */
export function handOverFromHelmRelease(helmRelease: Value, field: FieldOfObject): FieldHandover {
  const postRenderer = new Map([["kustomize", new Map([["patches", [createPatch(field)]]])]]);
  const detectsDrift = ["enabled", "warn"].includes(stringAt(helmRelease, "spec", "driftDetection", "mode") ?? "");
  return {
    patch: { name: "a post-renderer", additions: [{ keys: ["spec", "postRenderers"], item: postRenderer }] },
    withRemoval: detectsDrift ? [{ keys: ["spec", "driftDetection", "ignore"], item: createIgnoreRule(field) }] : [],
  };
}

export function handOverFromKustomization(_kustomization: Value, field: FieldOfObject): FieldHandover {
  return {
    patch: { name: "a patch", additions: [{ keys: ["spec", "patches"], item: createPatch(field) }] },
    ignore: [{ keys: ["spec", "ignore"], item: createIgnoreRule(field) }],
  };
}

function createPatch({ removalPatch = "", patchTarget }: FieldOfObject): Value {
  return fromPlainJson({ target: patchTarget, patch: removalPatch });
}

function createIgnoreRule({ keys, identity, unitObjects }: FieldOfObject): Value {
  return fromPlainJson({ paths: [toJsonPointer(keys)], target: toObjectSelector(identity, unitObjects) });
}
