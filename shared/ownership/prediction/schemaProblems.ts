/**
 * Finds schema violations, which the API server rejects regardless of ownership, and suggests the intended field.
 *
 * Invariant: for a kind without a schema, only the metadata is checked. Nothing is reported at or above a placeholder,
 * for strategic merge directives (`$patch`), or for test assertion keys (`(replicas > 1)`).
 */

import { findUnparsableValues } from "../../apply/goValues.ts";
import { withoutNulls } from "../../clientside/jsonMerge.ts";
import { type FieldPath, field } from "../../fieldpath/pathElement.ts";
import { isMap, type Value, valueAt } from "../../fieldpath/value.ts";
import { findMetadataTypeError } from "../../manifest/kubectlValues.ts";
import { hasPlaceholderAtOrBelow } from "../../manifest/placeholders.ts";
import { bundledKubernetesVersion, findBundledKind, isBuiltInKind } from "../../schema/bundled.ts";
import type { SchemaType } from "../../schema/model.ts";
import { resolveSchemaType } from "../../schema/resolve.ts";
import { typeAtPath, valueAtPath } from "../../typed/atPath.ts";
import { listValidationErrors, type ValidationError, type ValidationProblem } from "../../typed/validate.ts";
import { memoize } from "../../util/collections.ts";
import type { Finding } from "../model/finding.ts";
import type { Snapshot } from "../model/snapshot.ts";
import { findMostSimilarName } from "../wording/nearestName.ts";

/** A schema violation, or a value that a built-in type cannot parse, such as the quantity `1GiB`. */
export type SchemaProblem =
  ValidationError | (ValidationProblem & { readonly kind: "unreadable"; readonly item?: undefined });

/** All schema violations up to a limit, including those after the one at which the server stops. Memoized. */
export const findValidationErrors: (snapshot: Snapshot) => readonly SchemaProblem[] = memoize((snapshot) =>
  validateWithPlaceholders(snapshot).filter((validationError) => !isAtPlaceholder(snapshot, validationError)),
);

/** The fields that fit their type only once they are substituted, like `replicas: ${COUNT}`. */
export function findMistypedPlaceholders(snapshot: Snapshot): readonly FieldPath[] {
  return validateWithPlaceholders(snapshot)
    .filter((validationError) => isAtPlaceholder(snapshot, validationError))
    .map(getValidationErrorPath);
}

function isAtPlaceholder({ object, kind }: Snapshot, validationError: SchemaProblem): boolean {
  return hasPlaceholderAtOrBelow(object, getValidationErrorPath(validationError), kind.type);
}

const validateWithPlaceholders = memoize((snapshot: Snapshot): readonly SchemaProblem[] => {
  const { object, kind } = snapshot;
  // kubectl refuses mistyped metadata before it sends the object, and the rule `yaml-problem` already reports that.
  if (kind.schemaSource === "deduced" && findMetadataTypeError(object.value) !== undefined) return [];
  // In a client-side patch, null only deletes a field, so nulls are not validated.
  const { value: sentObject, type } = selectTypedPart(
    snapshot,
    isServerSideOrUnknownApplier(snapshot) ? object.value : withoutNulls(object.value),
  );
  const unparsableValues = isBuiltInKind(object) ? findUnparsableValues(sentObject, type) : [];
  const problems = [
    ...listValidationErrors(sentObject, type),
    ...unparsableValues.map(({ path, reason }): SchemaProblem => ({ kind: "unreadable", path, message: reason })),
  ];
  return problems
    .slice(0, maxValidationErrors)
    .filter((validationError) => !isUnderPatchDirective(validationError.path));
});

/** Without a schema, only an object's metadata has a known type: the same as in any built-in kind. */
export function selectTypedPart(
  { kind }: Pick<Snapshot, "kind">,
  value: Value,
): { readonly value: Value; readonly type: SchemaType } {
  if (kind.schemaSource !== "deduced") return { value, type: kind.type };
  return {
    value: new Map([["metadata", valueAt(value, "metadata") ?? null]]),
    type: findBundledKind("v1", "ServiceAccount")?.type ?? kind.type,
  };
}

/**
 * The violations that make the apply fail. A patch may contain duplicate items, and unknown fields from Helm 3 are
 * dropped.
 */
export function findFatalValidationErrors(snapshot: Snapshot): readonly SchemaProblem[] {
  const problems = findValidationErrors(snapshot);
  if (isServerSideOrUnknownApplier(snapshot))
    return problems.filter((problem) => !isDroppedByGoType(snapshot, problem));
  return problems.filter(
    ({ kind }) =>
      kind === "wrongType" || kind === "unreadable" || (kind === "undeclared" && !dropsUnknownFields(snapshot)),
  );
}

/**
 * Whether the server drops unknown fields with a warning, because Helm 3 and some deployers don't request strict
 * validation.
 */
export function dropsUnknownFields({ applier, policy }: Pick<Snapshot, "applier" | "policy">): boolean {
  return (
    applier.decided &&
    (applier.with === "helm3" || (applier.with !== "server-side" && policy?.dropsUnknownFields === true))
  );
}

/**
 * Whether an unknown field never reaches the server, because the deployer first converts the object to its Go type. An
 * object that cannot be converted is sent as it is. Counterpart in Go: `UnstructuredListWithScheme` of Flux's pkg/ssa.
 */
export function isDroppedByGoType(snapshot: Snapshot, { kind, path }: SchemaProblem): boolean {
  const { policy, object } = snapshot;
  if (kind !== "undeclared" || policy?.roundTripsThroughGoTypes !== true || kindsSentAsWritten.includes(object.kind))
    return false;
  const bundledType = findBundledKind(object.apiVersion, object.kind)?.type;
  // A field in the bundled schema is assumed to be in the deployer's Go type too, so it is sent, and an older server
  // refuses it.
  if (bundledType === undefined || typeAtPath(bundledType, path) !== undefined) return false;
  return findValidationErrors(snapshot).every(
    (problem) => problem.kind !== "wrongType" && problem.kind !== "unreadable",
  );
}

const kindsSentAsWritten: readonly string[] = ["Role", "ClusterRole", "CustomResourceDefinition", "APIService"];

/** The number of errors is limited because locating each one takes time linear in the size of its map or list. */
const maxValidationErrors = 100;

/**
 * Whether a path contains a patch directive such as `$patch`, or a test assertion key such as `(replicas > 1)`. A file
 * with such keys is rarely applied as it is.
 */
export function isUnderPatchDirective(path: FieldPath): boolean {
  return path.some((element) => element.kind === "field" && /^[$(]/.test(element.name));
}

/** The path of a validation error, including the list item if it refers to one. */
export function getValidationErrorPath({ path, item }: SchemaProblem): FieldPath {
  return item === undefined ? path : [...path, item.element];
}

/**
 * The severity and certainty of a schema violation. The target cluster's schema is authoritative. Any other schema may
 * lack fields that the cluster has, so an unknown field is only a warning; types and merge keys do not change in newer
 * versions.
 */
export function getSchemaErrorCertainty(
  { kind }: Snapshot,
  errorKind: SchemaProblem["kind"] = "undeclared",
): Pick<Finding, "severity" | "certainty"> {
  if (kind.schemaSource === "server" || (errorKind !== "undeclared" && kind.schemaSource === "bundled"))
    return { severity: "error", certainty: { kind: "certain" } };
  return {
    severity: errorKind === "undeclared" ? "warning" : "error",
    certainty: { kind: "serverDecides", reason: `judged by ${nameSchemaSource({ kind })}` },
  };
}

/**
 * Words a schema violation with its severity and certainty. The detail names the schema's source if it may differ from
 * the server's.
 */
export function qualifyBySchema(
  snapshot: Snapshot,
  errorKind: SchemaProblem["kind"],
  detail: string,
): Pick<Finding, "severity" | "certainty" | "detail"> {
  const { severity, certainty } = getSchemaErrorCertainty(snapshot, errorKind);
  return {
    severity,
    certainty,
    detail: certainty.kind === "certain" ? detail : `${detail} (by ${nameSchemaSource(snapshot)})`,
  };
}

function nameSchemaSource({ kind }: Pick<Snapshot, "kind">): string {
  return kind.schemaSource === "workspace" ? "the CRD in this workspace" : `Kubernetes ${bundledKubernetesVersion}`;
}

/**
 * Whether the applier is server-side or unknown, so that the server validates the whole object as sent. Client-side
 * kubectl and Helm 3 send patches instead, in which the server accepts duplicate items.
 */
export function isServerSideOrUnknownApplier({ applier }: Snapshot): boolean {
  return !applier.decided || applier.with === "server-side";
}

/** Suggests a similar field name that the map does not have yet, if any. */
export function suggestFieldName({ object, kind }: Snapshot, path: FieldPath): string | undefined {
  const lastElement = path.at(-1);
  const parentPath = path.slice(0, -1);
  const type = typeAtPath(selectTypedPart({ kind }, null).type, parentPath);
  const fields = type === undefined ? undefined : resolveSchemaType(type)?.map?.fields;
  if (lastElement?.kind !== "field" || fields === undefined) return undefined;
  const parentValue = valueAtPath(object.value, parentPath, kind.type);
  const unusedFieldNames = [...fields.keys()].filter((name) => !isMap(parentValue) || !parentValue.has(name));
  return findMostSimilarName(lastElement.name, unusedFieldNames);
}

/** The intended paths of misspelled fields, so that they are not reported as removed. */
export function listIntendedPathsOfTypos(snapshot: Snapshot): readonly FieldPath[] {
  return findValidationErrors(snapshot).flatMap((problem) => {
    const { kind, path } = problem;
    const intendedName =
      kind === "undeclared" && !isDroppedByGoType(snapshot, problem) ? suggestFieldName(snapshot, path) : undefined;
    return intendedName === undefined ? [] : [[...path.slice(0, -1), field(intendedName)]];
  });
}
