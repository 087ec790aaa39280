import { normalizeAsServerStores } from "../../../apply/asStored.ts";
import { formatInvalidObjectError } from "../../../apply/refusals.ts";
import { withoutNulls } from "../../../clientside/jsonMerge.ts";
import { type FieldPath, pathsOverlap } from "../../../fieldpath/pathElement.ts";
import { printPath } from "../../../fieldpath/printPath.ts";
import { isList, isMap, type Value, type ValueMap } from "../../../fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../manifest/placeholders.ts";
import { findViolatedConstraint } from "../../../schema/bounds.ts";
import { isBuiltInKind } from "../../../schema/bundled.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { getFieldType, resolveSchemaType } from "../../../schema/resolve.ts";
import { valueAtPath } from "../../../typed/atPath.ts";
import { groupBy, memoize } from "../../../util/collections.ts";
import { withDefaults } from "../../model/defaults.ts";
import { listRequiredFields } from "../../model/recordedValidation.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { isPartialManifest } from "../../prediction/completeness.ts";
import { listAdmittedRows, predictWithFileValues } from "../../prediction/fields/admittedFields.ts";
import {
  dropRefusedFields,
  listRefusedPaths,
  predict,
  predictObjectAfterApply,
  widenMergeKeyToListItem,
} from "../../prediction/predict.ts";
import { selectTypedPart } from "../../prediction/schemaProblems.ts";
import { getSentObject } from "../../prediction/sentObject.ts";
import type { DiffRow } from "../../prediction/threeWayDiff/rows.ts";
import { listValidatorsOfStruct, validateMetadata } from "./builtIn.ts";
import { validateObjectName } from "./formats.ts";
import {
  createChildField,
  createMissingFieldError,
  type FieldUnderValidation,
  type InvalidField,
  isUnset,
  listItemsToValidate,
} from "./model.ts";

/** The fields that fail validation whatever admission does, in the server's order. Memoized. */
export const findInvalidFields: (snapshot: Snapshot) => readonly InvalidField[] = memoize((snapshot) => {
  const doubtfulFields = new Set(findClashesWithAdmission(snapshot).map(({ invalidField }) => invalidField));
  return validateResult(snapshot).filter((invalidField) => !doubtfulFields.has(invalidField));
});

/** A value of the file that is invalid only beside one that admission set, and may set anew before the validation. */
interface ClashWithAdmission {
  readonly invalidField: InvalidField;
  /** Whether admission's value is a copy of this field's live value, and so will probably follow the new one. */
  readonly isFollowed: boolean;
}

export const findClashesWithAdmission: (snapshot: Snapshot) => readonly ClashWithAdmission[] = memoize((snapshot) => {
  const { object, kind, live } = snapshot;
  const read = (version: Value, path: FieldPath): Value | undefined => valueAtPath(version, path, kind.type);
  const invalidFields = validateResult(snapshot).filter(({ path }) => read(object.value, path) !== undefined);
  if (invalidFields.length === 0 || live.state !== "live") return [];
  const liveObject = live.live.object;
  const admittedRows = listAdmittedRows(snapshot);
  const listCuredBy = (rows: readonly DiffRow[]): readonly InvalidField[] => {
    if (rows.length === 0) return [];
    const remaining = findInvalidFieldsInUpdate(snapshot, liveObject, predictWithFileValues(snapshot, rows));
    const remainingNames = new Set(remaining.map(getPathWithoutIndexes));
    return invalidFields.filter((invalidField) => !remainingNames.has(getPathWithoutIndexes(invalidField)));
  };
  const clashes = listCuredBy(admittedRows);
  const liveValues = new Set(clashes.map(({ path }) => read(liveObject, path)));
  const followed = new Set(listCuredBy(admittedRows.filter(({ theirs }) => liveValues.has(theirs))));
  return clashes.map((invalidField) => ({ invalidField, isFollowed: followed.has(invalidField) }));
});

const validateResult = memoize((snapshot: Snapshot): readonly InvalidField[] => {
  const { object, kind, live, duplicates } = snapshot;
  const objectAfter = predictObjectAfterApply(snapshot) ?? predictClientSideCreation(snapshot);
  if (objectAfter === undefined || duplicates !== undefined) return [];
  const liveObject = live.state === "live" ? live.live.object : undefined;
  const isCustomKind = !isBuiltInKind(object);
  const { value: storedObject, type } = selectTypedPart(
    snapshot,
    withDefaults(snapshot, [], objectAfter, liveObject).value,
  );
  const root = { path: [], name: "", type };
  const allInvalidFields = [
    ...(live.state === "absent" ? validateObjectName(object) : []),
    ...listInvalidFieldsBelow({ ...root, value: storedObject, live: liveObject }, isCustomKind),
  ];
  const invalidInManifest = allInvalidFields.filter((invalidField) => isCausedByManifest(snapshot, invalidField));
  if (invalidInManifest.length === 0) return [];
  // If the live object has the same violation, the server evidently allows it.
  const namesInvalidInLive =
    liveObject === undefined
      ? []
      : listInvalidFieldsBelow(
          { ...root, value: selectTypedPart(snapshot, liveObject).value, live: undefined },
          isCustomKind,
        ).map(getPathWithoutIndexes);
  const isAllowed = (invalidField: InvalidField): boolean =>
    namesInvalidInLive.some((name) => getPathWithoutIndexes(invalidField).startsWith(name));
  // Fields of the wrong type were stripped from the object validated here, so do not report them as missing.
  const refusedPaths =
    predict(snapshot).verdict === "refused" ? listRefusedPaths(snapshot).map(widenMergeKeyToListItem) : [];
  const isRefused = ({ path }: InvalidField): boolean =>
    refusedPaths.some((refusedPath) => pathsOverlap(refusedPath, path));
  return [...groupBy(invalidInManifest, ({ path }) => printPath(path)).values()]
    .map(([firstAtPath]) => firstAtPath)
    .filter(
      (field) => !isAllowed(field) && !isRefused(field) && !hasPlaceholderAtOrBelow(object, field.path, kind.type),
    )
    .map((invalidField) => moveErrorToItemInManifest(snapshot, invalidField));
});

/**
 * Whether an edit of the snapshot's manifest passes validation. Only the parts that the edit changed are checked, and
 * they are checked as written, without the server's defaults.
 */
export function isValidEdit(snapshot: Snapshot, editedManifest: Value): boolean {
  const { value, type } = selectTypedPart(snapshot, editedManifest);
  const root = { path: [], name: "", type, value, live: selectTypedPart(snapshot, snapshot.object.value).value };
  return listInvalidFieldsBelow(root, !isBuiltInKind(snapshot.object)).length === 0;
}

/**
 * Lists the invalid fields for which the server refuses to update `liveObject` to `objectAfter`. `objectAfter` must
 * already include the server's defaults.
 */
export function findInvalidFieldsInUpdate(
  snapshot: Snapshot,
  liveObject: Value,
  objectAfter: Value,
): readonly InvalidField[] {
  const validate = (object: Value, live: Value | undefined): readonly InvalidField[] => {
    const { value, type } = selectTypedPart(snapshot, object);
    return listInvalidFieldsBelow({ path: [], name: "", type, value, live }, !isBuiltInKind(snapshot.object));
  };
  const invalidFields = validate(objectAfter, liveObject);
  if (invalidFields.length === 0) return [];
  // If the live object has the same violation, the server evidently allows it.
  const allowedNames = validate(liveObject, undefined).map(getPathWithoutIndexes);
  return invalidFields.filter(
    (invalidField) => !allowedNames.some((name) => getPathWithoutIndexes(invalidField).startsWith(name)),
  );
}

/**
 * The object that a client-side apply would create; undefined if it creates none. It is derived from the manifest,
 * because such a prediction has no merge result.
 */
function predictClientSideCreation(snapshot: Snapshot): Value | undefined {
  const { object, kind, applier } = snapshot;
  // One refused field must not hide the other problems.
  const acceptedSnapshot = predict(snapshot).verdict === "refused" ? dropRefusedFields(snapshot) : snapshot;
  if (acceptedSnapshot === undefined || predict(acceptedSnapshot).verdict !== "creates") return undefined;
  const sentObject = getSentObject(acceptedSnapshot);
  if (!isBuiltInKind(object)) return withoutNulls(sentObject);
  // kubectl drops nulls before it creates an object. Helm sends them, and in a map of strings they become "".
  const dropsNulls = applier.decided && applier.with === "client-side";
  return normalizeAsServerStores(dropsNulls ? withoutNulls(sentObject) : sentObject, null, kind.type);
}

/**
 * Whether the manifest is responsible for a validation error. In a partial manifest, only the values that it sets can
 * be judged. `findExclusiveFieldPairs` reports mutually exclusive fields of which one is only in the live object.
 */
function isCausedByManifest(snapshot: Snapshot, { path, problem }: InvalidField): boolean {
  const isWritten = (candidatePath: FieldPath): boolean =>
    !isUnset(valueAtPath(snapshot.object.value, candidatePath, snapshot.kind.type));
  if (problem.kind === "excluded")
    return (
      isWritten(path) &&
      isWritten(problem.by) &&
      !hasPlaceholderAtOrBelow(snapshot.object, problem.by, snapshot.kind.type)
    );
  return (
    (["notAllowed", "invalidName", "noBase64", "tooLarge"].includes(problem.kind) && isWritten(path)) ||
    !isPartialManifest(snapshot)
  );
}

const skippedCelRulesMessage =
  "<nil>: Invalid value: null: some validation rules were not checked because the object was invalid; correct the existing errors to complete validation";

/** The server's field path without list indexes. */
function getPathWithoutIndexes({ name }: InvalidField): string {
  return name.replace(/\[\d+\]/g, "[]");
}

/** The server's error message for these fields, or undefined if its exact text is unknown. */
export function formatValidationError(
  { object, kind }: Snapshot,
  invalidFields: readonly InvalidField[],
): string | undefined {
  const [firstInvalidField] = invalidFields;
  if (
    firstInvalidField === undefined ||
    invalidFields.some(
      ({ serverError, problem }) => serverError === "" || problem.kind !== firstInvalidField.problem.kind,
    )
  )
    return undefined;
  const errorMessages = [...new Set(invalidFields.map(({ name, serverError }) => `${name}: ${serverError}`))];
  if (kind.type.type.ruled === true) {
    // The CRD's CEL rules may add errors that cannot be predicted. The exact message is therefore known only if
    // structural errors make the server skip those rules.
    if (invalidFields.every(({ serverError }) => serverError.startsWith("Invalid value"))) return undefined;
    errorMessages.push(skippedCelRulesMessage);
  }
  return formatInvalidObjectError(
    object.value,
    errorMessages.length === 1 ? errorMessages.join("") : `[${errorMessages.join(", ")}]`,
  );
}

/** If an error involves two list items and only the other item is in the manifest, reports the error at that item. */
function moveErrorToItemInManifest({ object, kind }: Snapshot, invalidField: InvalidField): InvalidField {
  const { path, problem } = invalidField;
  const isInFile = (candidatePath: FieldPath): boolean =>
    valueAtPath(object.value, candidatePath.slice(0, -1), kind.type) !== undefined;
  if (!("other" in problem) || isInFile(path) || !isInFile(problem.other)) return invalidField;
  return { ...invalidField, path: problem.other, problem: { ...problem, other: path } };
}

function listInvalidFieldsBelow(node: FieldUnderValidation, isCustomKind: boolean): readonly InvalidField[] {
  const invalidFields: InvalidField[] = [];
  collectInvalidFields(node, isCustomKind, invalidFields);
  return invalidFields;
}

/** This runs several times per keystroke, and a generator for each field would cost as much as the checks. */
function collectInvalidFields(node: FieldUnderValidation, isCustomKind: boolean, found: InvalidField[]): void {
  const { path, name, type, value, live } = node;
  if (value === live) return;
  const violatedBound = type.type.bounds && findViolatedConstraint(value, type.type.bounds, name);
  // For built-in kinds, the order in which the server lists the allowed values is unknown.
  if (violatedBound !== undefined)
    found.push({
      path,
      name,
      problem: { kind: "notAllowed", ...violatedBound },
      serverError: isCustomKind ? violatedBound.serverError : "",
    });
  if (isList(value))
    for (const item of listItemsToValidate(node, value)) {
      // Go reads an item that a template left empty as "".
      const isEmptyText = !isCustomKind && item.value === null && resolveSchemaType(item.type)?.scalar === "string";
      collectInvalidFields(isEmptyText ? { ...item, value: "" } : item, isCustomKind, found);
    }
  if (!isMap(value)) return;
  if (!isCustomKind) for (const validate of listValidatorsOfStruct(type)) appendAll(found, validate(node, value));
  for (const [field, serverError] of isCustomKind ? listFieldsRequiredByCrd(type) : listRequiredFields(type)) {
    // If the live object lacks the field too, the field is evidently not required in this case, so it is not reported.
    // In a built-in kind, a value of 0 counts as missing.
    const lacksField = (map: ValueMap): boolean =>
      isCustomKind ? !map.has(field) : isUnset(map.get(field)) || map.get(field) === 0;
    if (lacksField(value) && !(isMap(live) && lacksField(live)))
      found.push(createMissingFieldError(node, field, serverError));
  }
  for (const [key, child] of value) {
    if (path.length > 0 && isMap(live) && live.get(key) === child) continue;
    const childType = getFieldType(type, key);
    if (childType === undefined || (path.length === 0 && key === "status")) continue;
    if (typeof child !== "object" && childType.type.bounds === undefined) continue;
    const childNode = createChildField(node, key, child, childType);
    if (key === "openAPIV3Schema" && !isCustomKind && live === undefined && isMap(child))
      appendAll(found, validateNewSchema(childNode, child));
    else if (path.length > 0 || key !== "metadata") collectInvalidFields(childNode, isCustomKind, found);
    else if (isMap(child)) appendAll(found, validateMetadata(childNode, child));
  }
}

function appendAll(found: InvalidField[], invalidFields: Iterable<InvalidField>): void {
  for (const invalidField of invalidFields) found.push(invalidField);
}

/**
 * Caches the schemas of new CRDs that passed validation. They can have megabytes, and are checked once for each cluster
 * of a repository.
 */
const validSchemas = new WeakSet<ValueMap>();

function validateNewSchema(node: FieldUnderValidation, schema: ValueMap): readonly InvalidField[] {
  const invalidFields = validSchemas.has(schema) ? [] : listInvalidFieldsBelow(node, false);
  if (invalidFields.length === 0) validSchemas.add(schema);
  return invalidFields;
}

function listFieldsRequiredByCrd(type: SchemaType): Iterable<readonly [field: string, serverError: string]> {
  const fields = [...(resolveSchemaType(type)?.map?.fields.values() ?? [])];
  return fields
    .filter((schemaField) => schemaField.required === true && schemaField.default === undefined)
    .map((schemaField) => [schemaField.name, "Required value"]);
}
