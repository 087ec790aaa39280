/**
 * Finds schema violations, which the API server rejects regardless of ownership, and suggests the intended field.
 * Invariant: nothing is reported for a deduced schema, at or above a placeholder, or for strategic merge directives (`$patch`) and test
 * assertion keys (`(replicas > 1)`).
 */
import { findUnreadableValues } from "../apply/goValues.ts";
import { withoutNulls } from "../clientside/jsonMerge.ts";
import { type FieldPath, field } from "../fieldpath/pathElement.ts";
import { isMap } from "../fieldpath/value.ts";
import { touchesPlaceholder } from "../manifest/placeholders.ts";
import { bundledVersion, findBundledKind } from "../schema/bundled.ts";
import { resolve } from "../schema/resolve.ts";
import { typeAtPath, valueAtPath } from "../typed/atPath.ts";
import type { Problem } from "../typed/problem.ts";
import { type ValidationError, validationErrors } from "../typed/validate.ts";
import type { Finding } from "./finding.ts";
import { memoize } from "./memoize.ts";
import { findNearestName } from "./nearestName.ts";
import type { Snapshot } from "./snapshot.ts";

/** A schema violation, or a value that a built-in type cannot parse, such as the quantity `1GiB`. */
export type SchemaProblem = ValidationError | (Problem & { readonly kind: "unreadable"; readonly item?: undefined });

/** All schema violations up to a limit, including those after the one at which the server stops. Memoized. */
export const findValidationErrors: (snapshot: Snapshot) => readonly SchemaProblem[] = memoize((snapshot) =>
  validateAsWritten(snapshot).filter((validationError) => !isAtPlaceholder(snapshot, validationError)),
);

/** The fields that fit their type only once they are substituted, like `replicas: ${COUNT}`. */
export function findMistypedPlaceholders(snapshot: Snapshot): readonly FieldPath[] {
  return validateAsWritten(snapshot)
    .filter((validationError) => isAtPlaceholder(snapshot, validationError))
    .map(getValidationErrorPath);
}

function isAtPlaceholder({ object, kind }: Snapshot, validationError: SchemaProblem): boolean {
  return touchesPlaceholder(object, getValidationErrorPath(validationError), kind.type);
}

const validateAsWritten = memoize((snapshot: Snapshot): readonly SchemaProblem[] => {
  const { object, kind } = snapshot;
  if (kind.schemaSource === "deduced") return [];
  // In a patch null only removes.
  const sent = isServerSide(snapshot) ? object.value : withoutNulls(object.value);
  const isBuiltIn = findBundledKind(object.apiVersion, object.kind) !== undefined;
  const unreadable = isBuiltIn ? findUnreadableValues(sent, kind.type) : [];
  const all = [
    ...validationErrors(sent, kind.type),
    ...unreadable.map(({ path, reason }): SchemaProblem => ({ kind: "unreadable", path, message: reason })),
  ];
  return all.slice(0, maxValidationErrors).filter((validationError) => !isDirectiveKey(validationError.path));
});

/** The violations that make the apply fail. A patch may contain duplicate items, and unknown fields from Helm 3 are dropped. */
export function findFatalValidationErrors(snapshot: Snapshot): readonly SchemaProblem[] {
  const all = findValidationErrors(snapshot);
  if (isServerSide(snapshot)) return all;
  return all.filter(
    ({ kind }) => kind === "wrongType" || kind === "unreadable" || (kind === "undeclared" && !dropsUnknownFields(snapshot)),
  );
}

/**
 * Whether the server drops unknown fields with a warning, because Helm 3 and some deployers don't request strict
 * validation.
 */
export function dropsUnknownFields({ applier, policy }: Pick<Snapshot, "applier" | "policy">): boolean {
  return applier.decided && (applier.with === "helm3" || (applier.with !== "server-side" && policy?.dropsUnknownFields === true));
}

/** Limited because locating each error takes time linear in the size of its map or list. */
const maxValidationErrors = 100;

function isDirectiveKey(path: FieldPath): boolean {
  return path.some((element) => element.kind === "field" && /^[$(]/.test(element.name));
}

/** The path of a validation error, including the list item if it refers to one. */
export function getValidationErrorPath({ path, item }: SchemaProblem): FieldPath {
  return item === undefined ? path : [...path, item.element];
}

/**
 * The severity and certainty of a schema violation. The target cluster's schema is authoritative. Any other schema may lack fields that the
 * cluster has, so an unknown field is only a warning; types and merge keys do not change in newer versions.
 */
export function getSchemaCertainty(
  { kind }: Snapshot,
  validationError: SchemaProblem["kind"] = "undeclared",
): Pick<Finding, "severity" | "certainty"> {
  const source = nameSchemaSource(kind.schemaSource);
  if (source === undefined || (validationError !== "undeclared" && kind.schemaSource === "bundled"))
    return { severity: "error", certainty: { kind: "certain" } };
  return {
    severity: validationError === "undeclared" ? "warning" : "error",
    certainty: { kind: "serverDecides", reason: `judged by ${source}` },
  };
}

/** A message suffix that names the schema's source if it may differ from the server's. */
export function describeSchemaSource(snapshot: Snapshot, validationError?: SchemaProblem["kind"]): string {
  return getSchemaCertainty(snapshot, validationError).certainty.kind === "certain"
    ? ""
    : ` (by ${nameSchemaSource(snapshot.kind.schemaSource)})`;
}

function nameSchemaSource(source: Snapshot["kind"]["schemaSource"]): string | undefined {
  if (source === "server") return undefined;
  return source === "workspace" ? "the CRD in this workspace" : `Kubernetes ${bundledVersion}`;
}

/** Whether the server checks the whole object as it is sent: kubectl apply and Helm 3 send patches, in which it accepts duplicate items. */
export function isServerSide({ applier }: Snapshot): boolean {
  return !applier.decided || applier.with === "server-side";
}

/** Suggests a similar field name that the map does not have yet, if any. */
export function suggestFieldName({ object, kind }: Snapshot, path: FieldPath): string | undefined {
  const last = path.at(-1);
  const parent = path.slice(0, -1);
  const type = typeAtPath(kind.type, parent);
  const fields = type === undefined ? undefined : resolve(type)?.map?.fields;
  if (last?.kind !== "field" || fields === undefined) return undefined;
  const beside = valueAtPath(object.value, parent, kind.type);
  const free = [...fields.keys()].filter((name) => !isMap(beside) || !beside.has(name));
  return findNearestName(last.name, free);
}

/** The intended paths of misspelled fields, so that they are not reported as removed. */
export function listMisspelledFields(snapshot: Snapshot): readonly FieldPath[] {
  return findValidationErrors(snapshot).flatMap(({ kind, path }) => {
    const meant = kind === "undeclared" ? suggestFieldName(snapshot, path) : undefined;
    return meant === undefined ? [] : [[...path.slice(0, -1), field(meant)]];
  });
}
