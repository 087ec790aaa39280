/**
 * Validates a value against its schema type, as the API server does before it merges an applied object.
 * Invariant: a value without problems can be passed to every other function of this module; null is valid for every
 * type. Counterpart in Go: typed `validatingObjectWalker` (validate.go).
 */
import { type FieldPath, field, type PathElement } from "../fieldpath/pathElement.ts";
import { printPath, printPathElement } from "../fieldpath/printPath.ts";
import { isList, isMap, maxNestingDepth, type Value, type ValueList, type ValueMap } from "../fieldpath/value.ts";
import type { Atom, ListType, MapType, SchemaType, TypeRef } from "../schema/model.ts";
import { findValueTypeForKey, resolveTypeRef, selectTypeMatchingValue } from "../schema/resolve.ts";
import { identifyListItems, isUnidentifiableItem } from "./listItem.ts";

export interface ValidateOptions {
  /** Allows duplicate set values and merge keys, which are valid in live objects but not in applied ones. */
  readonly allowDuplicates: boolean;
}

/** A schema violation at one path. */
export interface ValidationError extends ValidationProblem {
  readonly kind: "undeclared" | "wrongType" | "duplicate" | "noElement" | "tooDeep" | "schema";
  /** If `path` is a list: the offending item, and the number of equal items before it. */
  readonly item?: { readonly element: PathElement; readonly earlierDuplicateCount: number };
}

/**
 * Lists a value's schema violations. Like the API server, it stops checking a map at the first undeclared key, and a
 * list at the first item that has no path element.
 */
export function validate(
  value: Value,
  type: SchemaType,
  { allowDuplicates }: ValidateOptions,
): readonly ValidationProblem[] {
  return collectErrors(value, type, allowDuplicates, false).map(({ path, message }) => ({ path, message }));
}

/** All schema violations of an applied value, including those after the one at which the server stops. */
export function listValidationErrors(value: Value, type: SchemaType): readonly ValidationError[] {
  return collectErrors(value, type, false, true);
}

function collectErrors(
  root: Value,
  { schema, type }: SchemaType,
  allowDuplicates: boolean,
  continuesAfterError: boolean,
): ValidationError[] {
  const errors: ValidationError[] = [];
  /**
   * The path of the value that is being validated. It is copied only for an error, since a CRD has thousands of deep
   * fields.
   */
  const path: PathElement[] = [];
  const reportError = (kind: ValidationError["kind"], message: string): void =>
    void errors.push({ kind, path: [...path], message });

  function validateChild(element: PathElement, value: Value, ref: TypeRef): void {
    path.push(element);
    validateValue(value, ref);
    path.pop();
  }

  function validateValue(value: Value, ref: TypeRef): void {
    const atom = resolveTypeRef(schema, ref);
    const shape = atom && selectTypeMatchingValue(atom, value);
    if (path.length > maxNestingDepth) reportError("tooDeep", `nested deeper than ${maxNestingDepth} levels`);
    else if (atom === undefined)
      reportError("schema", `schema error: no type found matching: ${ref.named ?? "inlined"}`);
    else if (shape === undefined) reportError("schema", `schema error: invalid atom: ${ref.named ?? "inlined"}`);
    else if (shape.kind === "map" && isMap(value)) validateMap(value, shape.map);
    else if (shape.kind === "list" && isList(value)) validateList(value, shape.list);
    else if (value !== null && (shape.kind !== "scalar" || !matchesScalarType(shape.scalar, value))) {
      const expectedType = shape.kind === "scalar" ? scalarTypeDisplayNames[shape.scalar] : shape.kind;
      reportError("wrongType", `expected ${expectedType}, got ${describeValueType(value)}`);
    }
  }

  function validateMap(value: ValueMap, map: MapType): void {
    for (const [key, child] of value) {
      const childType = findValueTypeForKey(map, key);
      if (childType === undefined) {
        errors.push({ kind: "undeclared", path: [...path, field(key)], message: "field not declared in schema" });
        if (continuesAfterError) continue;
        return;
      }
      validateChild(field(key), child, childType);
    }
  }

  function validateList(value: ValueList, list: ListType): void {
    const countsByItemId = new Map<string, number>();
    const elements = list.relationship === "associative" ? identifyListItems(value, list, schema) : [];
    for (const [index, item] of value.entries()) {
      let element: PathElement = { kind: "index", index };
      const elementResult = elements[index];
      if (elementResult !== undefined) {
        if (isUnidentifiableItem(elementResult)) {
          errors.push({
            kind: "noElement",
            path: [...path],
            message: `element ${index}: ${elementResult.problem}`,
            item: { element, earlierDuplicateCount: 0 },
          });
          if (continuesAfterError) continue;
          return;
        }
        element = elementResult.element;
        const earlierDuplicateCount = countsByItemId.get(elementResult.id) ?? 0;
        if (earlierDuplicateCount > 0 && !allowDuplicates) {
          const message = `duplicate entries for key ${printPathElement(element)}`;
          errors.push({ kind: "duplicate", path: [...path], message, item: { element, earlierDuplicateCount } });
        }
        countsByItemId.set(elementResult.id, earlierDuplicateCount + 1);
      }
      validateChild(element, item, list.element);
    }
  }

  validateValue(root, type);
  return errors;
}

/** An untyped scalar takes any scalar, but no map or list. */
function matchesScalarType(scalar: NonNullable<Atom["scalar"]>, value: Value): boolean {
  if (scalar === "untyped") return typeof value !== "object";
  if (scalar === "numeric") return typeof value === "number" || typeof value === "bigint";
  return typeof value === scalar;
}

const scalarTypeDisplayNames = {
  numeric: "numeric (int or float)",
  string: "string",
  boolean: "boolean",
  untyped: "any scalar",
} as const;

function describeValueType(value: Value): string {
  if (value instanceof Map) return "map";
  if (Array.isArray(value)) return "list";
  return typeof value === "bigint" ? "number" : typeof value;
}

/** A validation problem and its path. Counterpart in Go: typed `ValidationErrors`. */
export interface ValidationProblem {
  readonly path: FieldPath;
  readonly message: string;
}

/**
 * Formats problems as the API server does: a single problem on one line, or several on indented lines below `errors:`.
 */
export function printValidationProblems(problems: readonly ValidationProblem[]): string {
  const lines = problems.map(({ path, message }) => (path.length === 0 ? message : `${printPath(path)}: ${message}`));
  return lines.length < 2 ? lines.join("") : ["errors:", ...lines.map((line) => `  ${line}`)].join("\n");
}
