import { normalizeAsStored } from "../apply/asStored.ts";
import { formatInvalidObjectError } from "../apply/refusals.ts";
import { withoutNulls } from "../clientside/jsonMerge.ts";
import { type FieldPath, isAtOrBelow } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";
import { isList, isMap, type Value, type ValueMap } from "../fieldpath/value.ts";
import { touchesPlaceholder } from "../manifest/placeholders.ts";
import { findViolatedBound } from "../schema/bounds.ts";
import { findBundledKind } from "../schema/bundled.ts";
import type { SchemaType } from "../schema/model.ts";
import { fieldType, resolve } from "../schema/resolve.ts";
import { valueAtPath } from "../typed/atPath.ts";
import { withDefaults } from "./defaults.ts";
import { isPartial, predictObjectAfter } from "./droppedFields.ts";
import { memoize } from "./memoize.ts";
import { listRefusedPaths, predict, widenToItem } from "./predict.ts";
import { getSentObject } from "./sentObject.ts";
import type { Snapshot } from "./snapshot.ts";
import { listRequiredFields, validateMetadata, validateStruct } from "./validation/builtIn.ts";
import { validateObjectName } from "./validation/formats.ts";
import { getChild, type InvalidField, isUnset, listItemNodes, type Node, reportMissing } from "./validation/model.ts";

/** All fields that fail validation, in the server's order. Memoized. */
export const findInvalidFields: (snapshot: Snapshot) => readonly InvalidField[] = memoize((snapshot) => {
  const { object, kind, live, duplicates } = snapshot;
  const after = predictObjectAfter(snapshot) ?? findCreatedByClient(snapshot);
  if (after === undefined || kind.schemaSource === "deduced" || duplicates !== undefined) return [];
  const before = live.state === "live" ? live.live.object : undefined;
  const custom = findBundledKind(object.apiVersion, object.kind) === undefined;
  const stored = withDefaults(snapshot, [], after, before).value;
  const root = { path: [], name: "", type: kind.type };
  const all = [
    ...(live.state === "absent" ? validateObjectName(object) : []),
    ...walkInvalidFields({ ...root, value: stored, live: before }, custom),
  ];
  const found = all.filter((one) => isCausedByManifest(snapshot, one));
  if (found.length === 0) return [];
  // A violation that the live object also has is evidently allowed. A new object may be a fragment, as in a tutorial.
  const allowed = before === undefined ? [] : [...walkInvalidFields({ ...root, value: before, live: undefined }, custom)].map(stripIndexes);
  const isAllowed = (one: InvalidField): boolean =>
    before === undefined
      ? ["missing", "noneOf", "unnamedPort"].includes(one.problem.kind)
      : allowed.some((name) => stripIndexes(one).startsWith(name));
  // Fields of the wrong type were stripped from the object validated here, so do not report them as missing.
  const refusedPaths = predict(snapshot).verdict === "refused" ? listRefusedPaths(snapshot).map(widenToItem) : [];
  const isRefused = ({ path }: InvalidField): boolean =>
    refusedPaths.some((refused) => isAtOrBelow(refused, path) || isAtOrBelow(path, refused));
  const first = new Map(found.toReversed().map((one) => [printPath(one.path), one]));
  return found
    .filter(
      (one) =>
        first.get(printPath(one.path)) === one && !isAllowed(one) && !isRefused(one) && !touchesPlaceholder(object, one.path, kind.type),
    )
    .map((one) => preferItemInFile(snapshot, one));
});

/** A client-side apply creates the manifest as it is, so its prediction has no merge result. */
function findCreatedByClient(snapshot: Snapshot): Value | undefined {
  const { object, kind } = snapshot;
  if (predict(snapshot).verdict !== "creates") return undefined;
  const sent = getSentObject(snapshot);
  return findBundledKind(object.apiVersion, object.kind) === undefined ? withoutNulls(sent) : normalizeAsStored(sent, null, kind.type);
}

/** In a partial manifest only the written values can be judged. An excluded field that only the cluster has is reported by `findExclusions`. */
function isCausedByManifest(snapshot: Snapshot, { path, problem }: InvalidField): boolean {
  const isWritten = (at: FieldPath): boolean => !isUnset(valueAtPath(snapshot.object.value, at, snapshot.kind.type));
  if (problem.kind === "excluded")
    return isWritten(path) && isWritten(problem.by) && !touchesPlaceholder(snapshot.object, problem.by, snapshot.kind.type);
  return (["notAllowed", "invalidName", "noBase64"].includes(problem.kind) && isWritten(path)) || !isPartial(snapshot);
}

const rulesNotRun =
  "<nil>: Invalid value: null: some validation rules were not checked because the object was invalid; correct the existing errors to complete validation";

/** The server's field path without list indexes. */
function stripIndexes({ name }: InvalidField): string {
  return name.replace(/\[\d+\]/g, "[]");
}

/** The server's error message for these fields, or undefined if its exact text is unknown. */
export function formatValidationError({ object, kind }: Snapshot, found: readonly InvalidField[]): string | undefined {
  const [first] = found;
  if (first === undefined || found.some(({ serverError, problem }) => serverError === "" || problem.kind !== first.problem.kind))
    return undefined;
  const all = [...new Set(found.map(({ name, serverError }) => `${name}: ${serverError}`))];
  if (kind.type.type.ruled === true) {
    // CEL rules may add errors, unless the server skips them because of structural errors.
    if (found.every(({ serverError }) => serverError.startsWith("Invalid value"))) return undefined;
    all.push(rulesNotRun);
  }
  return formatInvalidObjectError(object.value, all.length === 1 ? all.join("") : `[${all.join(", ")}]`);
}

/** When two items clash, reports the one that is in the file. */
function preferItemInFile({ object, kind }: Snapshot, found: InvalidField): InvalidField {
  const { path, problem } = found;
  const isInFile = (at: FieldPath): boolean => valueAtPath(object.value, at.slice(0, -1), kind.type) !== undefined;
  if (!("other" in problem) || isInFile(path) || !isInFile(problem.other)) return found;
  return { ...found, path: problem.other, problem: { ...problem, other: path } };
}

function* walkInvalidFields(node: Node, custom: boolean): Generator<InvalidField> {
  const { path, name, type, value, live } = node;
  if (value === live) return;
  const broken = type.type.bounds && findViolatedBound(value, type.type.bounds, name);
  // For built-in kinds, the order in which the server lists the allowed values is unknown.
  if (broken !== undefined) yield { path, name, problem: { kind: "notAllowed", ...broken }, serverError: custom ? broken.serverError : "" };
  if (isList(value)) for (const item of listItemNodes(node, value)) yield* walkInvalidFields(item, custom);
  if (!isMap(value)) return;
  if (!custom) yield* validateStruct(node, value);
  for (const [field, serverError] of custom ? listRequiredByCrd(type) : listRequiredFields(type)) {
    // A field that the live object also lacks is only conditionally required. Built-in kinds treat 0 as unset.
    const lacks = (map: ValueMap): boolean => (custom ? !map.has(field) : isUnset(map.get(field)) || map.get(field) === 0);
    if (lacks(value) && !(isMap(live) && lacks(live))) yield reportMissing(node, field, serverError);
  }
  for (const [key, child] of value) {
    const below = fieldType(type, key);
    if (below === undefined || (path.length === 0 && key === "status")) continue;
    if (path.length > 0 || key !== "metadata") yield* walkInvalidFields(getChild(node, key, child, below), custom);
    else if (isMap(child)) yield* validateMetadata(getChild(node, key, child, below), child);
  }
}

function listRequiredByCrd(type: SchemaType): Iterable<readonly [field: string, serverError: string]> {
  const fields = [...(resolve(type)?.map?.fields.values() ?? [])];
  return fields.filter((one) => one.required === true && one.default === undefined).map((one) => [one.name, "Required value"]);
}
