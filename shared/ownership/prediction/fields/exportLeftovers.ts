/**
 * What an export from a cluster (`kubectl get -o yaml`) leaves in a manifest: fields that only the server sets.
 * Invariant: returns only fields that the manifest has, in the order listed in this file.
 */
import { lastAppliedAnnotation } from "../../../apply/lastApplied.ts";
import { templateGenerationAnnotation } from "../../../apply/serverFields.ts";
import { type FieldPath, fieldPath } from "../../../fieldpath/pathElement.ts";
import { has } from "../../../fieldpath/set.ts";
import { isMap, type Value, valueAt } from "../../../fieldpath/value.ts";
import type { Snapshot } from "../../model/snapshot.ts";

/** Finds all server-set fields, including harmless ones, because they are cleaned up together. */
export function findServerSetFields({ object, kind }: Pick<Snapshot, "object" | "kind">): readonly FieldPath[] {
  const candidatePaths = [
    ...serverSetMetadataFields.map((name) => ["metadata", name]),
    ...exportedAnnotationPaths,
    ...templateTimestampPaths,
  ];
  if (has(kind.resetFields, fieldPath("status")) || isEmptyMap(valueAt(object.value, "status")))
    candidatePaths.push(["status"]);
  return candidatePaths
    .filter((path) => valueAt(object.value, ...path) !== undefined)
    .map((path) => fieldPath(...path));
}

/** Finds `creationTimestamp: null` in templates. Generators emit it, and the applier then owns the field. */
export function findNullTemplateTimestamps({ object }: Pick<Snapshot, "object">): readonly FieldPath[] {
  return templateTimestampPaths
    .filter((path) => valueAt(object.value, ...path) === null)
    .map((path) => fieldPath(...path));
}

export const serverSetMetadataFields: readonly string[] = [
  "managedFields",
  "uid",
  "resourceVersion",
  "creationTimestamp",
  "generation",
  "selfLink",
];
const exportedAnnotationPaths = [
  lastAppliedAnnotation,
  "deployment.kubernetes.io/revision",
  templateGenerationAnnotation,
].map((key) => ["metadata", "annotations", key]);
const templateTimestampPaths = [
  ["template"],
  ["spec", "template"],
  ["spec", "jobTemplate"],
  ["spec", "jobTemplate", "spec", "template"],
].map((templatePath) => [...templatePath, "metadata", "creationTimestamp"]);

function isEmptyMap(value: Value | undefined): boolean {
  return isMap(value) && value.size === 0;
}
