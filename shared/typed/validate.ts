/**
 * Validates a value against its schema type, as the API server does before it merges an applied object.
 * Invariant: a value without problems can be passed to every other function of this module; null is valid for every type.
 * Counterpart in Go: typed `validatingObjectWalker` (validate.go).
 */
import { type FieldPath, field, type PathElement } from "../fieldpath/pathElement.ts";
import { printPathElement } from "../fieldpath/printPath.ts";
import { maxNestingDepth, type Value, type ValueList, type ValueMap } from "../fieldpath/value.ts";
import type { Atom, ListType, MapType, Schema, SchemaType, TypeRef } from "../schema/model.ts";
import { findValueTypeForKey, resolveTypeRef, type ScalarListOrMapType, selectTypeMatchingValue } from "../schema/resolve.ts";
import { identifyListItems, isUnidentifiableItem } from "./listItem.ts";
import type { ValidationProblem } from "./problem.ts";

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
 * Lists a value's schema violations. Like the API server, it stops checking a map at the first undeclared key, and a list at the first item
 * that has no path element.
 */
export function validate(value: Value, type: SchemaType, { allowDuplicates }: ValidateOptions): readonly ValidationProblem[] {
  const walker = new ValidatingWalker(type.schema, allowDuplicates, false);
  walker.validateValue(value, type.type, []);
  return walker.errors.map(({ path, message }) => ({ path, message }));
}

/** All schema violations of an applied value, including those after the one at which the server stops. */
export function listValidationErrors(value: Value, type: SchemaType): readonly ValidationError[] {
  const walker = new ValidatingWalker(type.schema, false, true);
  walker.validateValue(value, type.type, []);
  return walker.errors;
}

class ValidatingWalker {
  readonly #schema: Schema;
  readonly #allowDuplicates: boolean;
  readonly #continuesAfterError: boolean;
  readonly errors: ValidationError[] = [];

  constructor(schema: Schema, allowDuplicates: boolean, continuesAfterError: boolean) {
    this.#schema = schema;
    this.#allowDuplicates = allowDuplicates;
    this.#continuesAfterError = continuesAfterError;
  }

  validateValue(value: Value, ref: TypeRef, path: FieldPath): void {
    const atom = resolveTypeRef(this.#schema, ref);
    const shape = atom && selectTypeMatchingValue(atom, value);
    if (path.length > maxNestingDepth) this.#reportError("tooDeep", path, `nested deeper than ${maxNestingDepth} levels`);
    else if (atom === undefined) this.#reportError("schema", path, `schema error: no type found matching: ${ref.named ?? "inlined"}`);
    else if (shape === undefined) this.#reportError("schema", path, `schema error: invalid atom: ${ref.named ?? "inlined"}`);
    else if (value !== null) this.#validateAsMapListOrScalar(value, shape, path);
  }

  #validateAsMapListOrScalar(value: Value, shape: ScalarListOrMapType, path: FieldPath): void {
    switch (shape.kind) {
      case "scalar":
        if (!matchesScalarType(shape.scalar, value))
          this.#reportError("wrongType", path, `expected ${scalarTypeDisplayNames[shape.scalar]}, got ${describeValueType(value)}`);
        return;
      case "list":
        if (Array.isArray(value)) this.#validateList(value, shape.list, path);
        else this.#reportError("wrongType", path, `expected list, got ${describeValueType(value)}`);
        return;
      case "map":
        if (value instanceof Map) this.#validateMap(value, shape.map, path);
        else this.#reportError("wrongType", path, `expected map, got ${describeValueType(value)}`);
    }
  }

  #validateMap(value: ValueMap, map: MapType, path: FieldPath): void {
    for (const [key, child] of value) {
      const childPath = [...path, field(key)];
      const type = findValueTypeForKey(map, key);
      if (type === undefined) {
        this.#reportError("undeclared", childPath, "field not declared in schema");
        if (this.#continuesAfterError) continue;
        return;
      }
      this.validateValue(child, type, childPath);
    }
  }

  #validateList(value: ValueList, list: ListType, path: FieldPath): void {
    const countsByItemId = new Map<string, number>();
    const elements = list.relationship === "associative" ? identifyListItems(value, list, this.#schema) : [];
    for (const [index, item] of value.entries()) {
      let element: PathElement = { kind: "index", index };
      const elementResult = elements[index];
      if (elementResult !== undefined) {
        if (isUnidentifiableItem(elementResult)) {
          this.errors.push({
            kind: "noElement",
            path,
            message: `element ${index}: ${elementResult.problem}`,
            item: { element, earlierDuplicateCount: 0 },
          });
          if (this.#continuesAfterError) continue;
          return;
        }
        element = elementResult.element;
        const earlierDuplicateCount = countsByItemId.get(elementResult.id) ?? 0;
        if (earlierDuplicateCount > 0 && !this.#allowDuplicates) {
          const message = `duplicate entries for key ${printPathElement(element)}`;
          this.errors.push({ kind: "duplicate", path, message, item: { element, earlierDuplicateCount } });
        }
        countsByItemId.set(elementResult.id, earlierDuplicateCount + 1);
      }
      this.validateValue(item, list.element, [...path, element]);
    }
  }

  #reportError(kind: ValidationError["kind"], path: FieldPath, message: string): void {
    this.errors.push({ kind, path, message });
  }
}

/** An untyped scalar takes any scalar, but no map or list. */
function matchesScalarType(scalar: NonNullable<Atom["scalar"]>, value: Value): boolean {
  if (value === null) return true;
  if (scalar === "untyped") return typeof value !== "object";
  if (scalar === "numeric") return typeof value === "number" || typeof value === "bigint";
  return typeof value === scalar;
}

const scalarTypeDisplayNames = { numeric: "numeric (int or float)", string: "string", boolean: "boolean", untyped: "any scalar" } as const;

function describeValueType(value: Value): string {
  if (value instanceof Map) return "map";
  if (Array.isArray(value)) return "list";
  return typeof value === "bigint" ? "number" : typeof value;
}
