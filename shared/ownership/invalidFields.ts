import { asStored } from "../apply/asStored.ts";
import { invalidObject } from "../apply/refusals.ts";
import { withoutNulls } from "../clientside/jsonMerge.ts";
import { type FieldPath, isAtOrBelow } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";
import { isList, isMap, type Value, type ValueMap } from "../fieldpath/value.ts";
import { touchesPlaceholder } from "../manifest/placeholders.ts";
import { brokenBound } from "../schema/bounds.ts";
import { bundledKind } from "../schema/bundled.ts";
import type { SchemaType } from "../schema/model.ts";
import { fieldType, resolve } from "../schema/resolve.ts";
import { valueAtPath } from "../typed/atPath.ts";
import { withDefaults } from "./defaults.ts";
import { isPartial, objectAfter } from "./droppedFields.ts";
import { memoize } from "./memoize.ts";
import { predict, refusedPlaces, widenToItem } from "./predict.ts";
import { sentObject } from "./sentObject.ts";
import type { Snapshot } from "./snapshot.ts";
import { requiredIn, validateStruct } from "./validation/builtIn.ts";
import { validateObjectName } from "./validation/formats.ts";
import { validateMetadataKeys } from "./validation/keys.ts";
import { childOf, type InvalidField, isUnset, itemsOf, missing, type Node } from "./validation/model.ts";
import { labels } from "./validation/otherKinds.ts";

/** All fields that fail validation, in the server's order. Memoized. */
export const invalidFields: (snapshot: Snapshot) => readonly InvalidField[] = memoize((snapshot) => {
  const { object, kind, live, duplicates } = snapshot;
  const after = objectAfter(snapshot) ?? findCreatedByClient(snapshot);
  if (after === undefined || kind.schemaSource === "deduced" || duplicates !== undefined) return [];
  const before = live.state === "live" ? live.live.object : undefined;
  const custom = bundledKind(object.apiVersion, object.kind) === undefined;
  const stored = withDefaults(snapshot, [], after, before).value;
  const whole = { path: [], name: "", type: kind.type };
  const all = [
    ...(live.state === "absent" ? validateObjectName(object) : []),
    ...invalidIn({ ...whole, value: stored, live: before }, custom),
  ];
  const found = all.filter((one) => isCausedByManifest(snapshot, one));
  if (found.length === 0) return [];
  // A violation that the live object also has is evidently allowed. A new object may be a fragment, as in a tutorial.
  const allowed = before === undefined ? [] : [...invalidIn({ ...whole, value: before, live: undefined }, custom)].map(everyItem);
  const isAllowed = (one: InvalidField): boolean =>
    before === undefined
      ? ["missing", "noneOf", "unnamedPort"].includes(one.problem.kind)
      : allowed.some((name) => everyItem(one).startsWith(name));
  // Fields of the wrong type were stripped from the object validated here, so do not report them as missing.
  const unfit = predict(snapshot).verdict === "refused" ? refusedPlaces(snapshot).map(widenToItem) : [];
  const isUnfit = ({ path }: InvalidField): boolean => unfit.some((place) => isAtOrBelow(place, path) || isAtOrBelow(path, place));
  const first = new Map(found.toReversed().map((one) => [printPath(one.path), one]));
  return found
    .filter(
      (one) =>
        first.get(printPath(one.path)) === one && !isAllowed(one) && !isUnfit(one) && !touchesPlaceholder(object, one.path, kind.type),
    )
    .map((one) => seenFromFile(snapshot, one));
});

/** A client-side apply creates the manifest as it is, so its prediction has no merge result. */
function findCreatedByClient(snapshot: Snapshot): Value | undefined {
  const { object, kind } = snapshot;
  if (predict(snapshot).verdict !== "creates") return undefined;
  const sent = sentObject(snapshot);
  return bundledKind(object.apiVersion, object.kind) === undefined ? withoutNulls(sent) : asStored(sent, null, kind.type);
}

/** In a partial manifest only the written values can be judged. An excluded field that only the cluster has is reported by `exclusionsOf`. */
function isCausedByManifest(snapshot: Snapshot, { path, problem }: InvalidField): boolean {
  const isWritten = (at: FieldPath): boolean => !isUnset(valueAtPath(snapshot.object.value, at, snapshot.kind.type));
  if (problem.kind === "excluded")
    return isWritten(path) && isWritten(problem.by) && !touchesPlaceholder(snapshot.object, problem.by, snapshot.kind.type);
  return (["notAllowed", "invalidName", "noBase64"].includes(problem.kind) && isWritten(path)) || !isPartial(snapshot);
}

const rulesNotRun =
  "<nil>: Invalid value: null: some validation rules were not checked because the object was invalid; correct the existing errors to complete validation";

/** The server's field path without list indexes. */
function everyItem({ name }: InvalidField): string {
  return name.replace(/\[\d+\]/g, "[]");
}

/** The server's error message for these fields, or undefined if its exact text is unknown. */
export function invalidMessage({ object, kind }: Snapshot, found: readonly InvalidField[]): string | undefined {
  const [first] = found;
  if (first === undefined || found.some(({ answer, problem }) => answer === "" || problem.kind !== first.problem.kind)) return undefined;
  const all = [...new Set(found.map(({ name, answer }) => `${name}: ${answer}`))];
  if (kind.type.type.ruled === true) {
    // CEL rules may add errors, unless the server skips them because of structural errors.
    if (found.every(({ answer }) => answer.startsWith("Invalid value"))) return undefined;
    all.push(rulesNotRun);
  }
  return invalidObject(object.value, all.length === 1 ? all.join("") : `[${all.join(", ")}]`);
}

/** When two items clash, reports the one that is in the file. */
function seenFromFile({ object, kind }: Snapshot, found: InvalidField): InvalidField {
  const { path, problem } = found;
  const isThere = (at: FieldPath): boolean => valueAtPath(object.value, at.slice(0, -1), kind.type) !== undefined;
  if (!("other" in problem) || isThere(path) || !isThere(problem.other)) return found;
  return { ...found, path: problem.other, problem: { ...problem, other: path } };
}

function* invalidIn(place: Node, custom: boolean): Generator<InvalidField> {
  const { path, name, type, value, live } = place;
  if (value === live) return;
  const broken = type.type.bounds && brokenBound(value, type.type.bounds, name);
  // For built-in kinds, the order in which the server lists the allowed values is unknown.
  if (broken !== undefined) yield { path, name, problem: { kind: "notAllowed", ...broken }, answer: custom ? broken.answer : "" };
  if (isList(value)) for (const item of itemsOf(place, value)) yield* invalidIn(item, custom);
  if (!isMap(value)) return;
  if (!custom) yield* validateStruct(place, value);
  for (const [field, answer] of custom ? requiredByDefinition(type) : requiredIn(type)) {
    // A field that the live object also lacks is only conditionally required. Built-in kinds treat 0 as unset.
    const lacks = (map: ValueMap): boolean => (custom ? !map.has(field) : isUnset(map.get(field)) || map.get(field) === 0);
    if (lacks(value) && !(isMap(live) && lacks(live))) yield missing(place, field, answer);
  }
  for (const [key, child] of value) {
    const below = fieldType(type, key);
    if (below === undefined || (path.length === 0 && key === "status")) continue;
    if (path.length > 0 || key !== "metadata") yield* invalidIn(childOf(place, key, child, below), custom);
    else if (isMap(child)) for (const validate of [labels, validateMetadataKeys]) yield* validate(childOf(place, key, child, below), child);
  }
}

function requiredByDefinition(type: SchemaType): Iterable<readonly [field: string, answer: string]> {
  const fields = [...(resolve(type)?.map?.fields.values() ?? [])];
  return fields.filter((one) => one.required === true && one.default === undefined).map((one) => [one.name, "Required value"]);
}
