/**
 * What an export from a cluster (`kubectl get -o yaml`) leaves in a manifest: fields that only the server sets.
 * Invariant: returns only fields that the manifest has, in the order listed in this file.
 */
import { lastAppliedAnnotation } from "../apply/lastApplied.ts";
import { type FieldPath, fieldPath } from "../fieldpath/pathElement.ts";
import { has } from "../fieldpath/set.ts";
import { isMap, type Value, valueAt } from "../fieldpath/value.ts";
import type { Snapshot } from "./snapshot.ts";

/** Finds all server-set fields, including harmless ones, because they are cleaned up together. */
export function findServerSetFields({ object, kind }: Pick<Snapshot, "object" | "kind">): readonly FieldPath[] {
  const status = has(kind.resetFields, fieldPath("status")) || isEmptyMap(valueAt(object.value, "status")) ? [["status"]] : [];
  const names = [...metadataFields.map((name) => ["metadata", name]), ...annotations, ...templateTimes, ...status];
  return names.filter((path) => valueAt(object.value, ...path) !== undefined).map((path) => fieldPath(...path));
}

/** Finds `creationTimestamp: null` in templates. Generators emit it, and the applier then owns the field. */
export function findNullTemplateTimestamps({ object }: Pick<Snapshot, "object">): readonly FieldPath[] {
  return templateTimes.filter((path) => valueAt(object.value, ...path) === null).map((path) => fieldPath(...path));
}

const metadataFields = ["managedFields", "uid", "resourceVersion", "creationTimestamp", "generation", "selfLink"];
const annotations = [lastAppliedAnnotation, "deployment.kubernetes.io/revision"].map((key) => ["metadata", "annotations", key]);
const templateTimes = [["template"], ["spec", "template"], ["spec", "jobTemplate"], ["spec", "jobTemplate", "spec", "template"]].map(
  (template) => [...template, "metadata", "creationTimestamp"],
);

function isEmptyMap(value: Value | undefined): boolean {
  return isMap(value) && value.size === 0;
}
