/** The one comparison of two renderings of a unit. It says what differs, and leaves to the judge what that means. */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { toJsonPointer } from "../../../shared/fieldpath/jsonPointer.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { equalPaths, fieldPath, getFieldName } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { isMap } from "../../../shared/fieldpath/value.ts";
import { withoutKustomizeHash } from "../../../shared/manifest/generatedNames.ts";
import { toKeyPath } from "../../../shared/manifest/keyPaths.ts";
import type { ObjectKey } from "../../../shared/manifest/model.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { timeInputName } from "../../../shared/ownership/model/renderFacts.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { DifferingField } from "../../../shared/ownership/prediction/fields/valueDifferences.ts";
import { splitDifference } from "../../../shared/ownership/prediction/fields/valueDifferences.ts";
import { deducedType } from "../../../shared/schema/deduced.ts";
import { getGroupKind } from "../../../shared/schema/kindNames.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import type { RenderedObject } from "../../desiredState/render/public.ts";
import { findSameValue } from "../builds/sameObject.ts";

export interface RenderingDiff {
  /** The objects that differ in any way, be it only the order of a list. */
  readonly changed: readonly RenderedObjectDiff[];
  readonly removed: readonly RenderedObject[];
  readonly added: readonly RenderedObject[];
}

export interface RenderedObjectDiff {
  /** The object before the edit. */
  readonly object: RenderedObject;
  readonly edited: Value;
  /** Set for a generated object whose name changes with its content. */
  readonly isRenamed: boolean;
  /** Undefined if the object was not analyzed. */
  readonly snapshot: Snapshot | undefined;
  /** Without those that differ between any two renderings. */
  readonly fields: readonly AffectedField[];
}

export interface AffectedField extends DifferingField, Pick<RenderedObjectDiff, "object" | "edited" | "snapshot"> {}

/** `snapshots` give the schemas of the objects, by which list items are matched. */
export function compareRenderings(
  before: RenderedUnit,
  after: RenderedUnit,
  snapshots: readonly Snapshot[] = [],
): RenderingDiff {
  const { counterparts, renamed, added } = pairRenderedObjects(before, after);
  const snapshotsByValue = new Map(snapshots.map((snapshot) => [snapshot.object.value, snapshot]));
  const changed = before.rendering.objects.flatMap((object): RenderedObjectDiff | readonly never[] => {
    const edited = counterparts.get(object)?.value;
    if (edited === undefined || equalValues(object.value, edited)) return [];
    const snapshot = snapshotsByValue.get(findSameValue([...snapshotsByValue.keys()], object.value) ?? null);
    const fields = listDifferingValues(object.value, edited, snapshot)
      .map((difference) => ({ ...difference, object, edited, snapshot }))
      .filter((field) => !isVolatile(field) && !dropsEmptyMetadata(field));
    return { object, edited, isRenamed: renamed.has(object), snapshot, fields };
  });
  return { changed, removed: before.rendering.objects.filter((object) => !counterparts.has(object)), added };
}

export function listDifferingValues(
  before: Value,
  after: Value,
  snapshot: Snapshot | undefined,
): readonly DifferingField[] {
  return [...splitDifference({ path: [], before, after }, snapshot?.kind.type ?? deducedType, () => true)];
}

/** Whether no object comes or goes, and each that differs is expected to. */
export function changesOnly(
  { changed, removed, added }: RenderingDiff,
  isExpected: (diff: RenderedObjectDiff) => boolean,
): boolean {
  return removed.length + added.length === 0 && changed.every(isExpected);
}

interface ObjectPairs<Before, After> {
  readonly counterparts: ReadonlyMap<Before, After>;
  /** The generated objects whose counterpart has another hash in its name. */
  readonly renamed: ReadonlySet<Before>;
  readonly added: readonly After[];
}

/** The ways to match an object, strictest first. A plain manifest may lack the namespace that its deployer adds. */
const objectMatchers: readonly ((key: ObjectKey) => string)[] = [
  (key) => `${getGroupKind(key)} ${key.namespace} ${key.name}`,
  (key) => `${getGroupKind(key)} ${key.name}`,
  (key) => `${getGroupKind(key)} ${key.namespace} ${withoutKustomizeHash(key.name)}`,
];

export function pairByKey<Before, After>(
  before: ReadonlyMap<Before, ObjectKey>,
  after: ReadonlyMap<After, ObjectKey>,
): ObjectPairs<Before, After> {
  const counterparts = new Map<Before, After>();
  const renamed = new Set<Before>();
  const unpaired = new Map(after);
  for (const identify of objectMatchers) {
    const candidates = groupBy([...unpaired], ([, key]) => identify(key));
    for (const [object, key] of before) {
      const match = counterparts.has(object)
        ? undefined
        : candidates.get(identify(key))?.find(([other]) => unpaired.has(other));
      if (match === undefined) continue;
      const [counterpart, { name }] = match;
      counterparts.set(object, counterpart);
      unpaired.delete(counterpart);
      if (name !== key.name) renamed.add(object);
    }
  }
  return { counterparts, renamed, added: [...unpaired.keys()] };
}

export function pairRenderedObjects(
  before: RenderedUnit,
  after: RenderedUnit,
): ObjectPairs<RenderedObject, RenderedObject> {
  const readKeys = ({ rendering }: RenderedUnit): ReadonlyMap<RenderedObject, ObjectKey> =>
    new Map(rendering.objects.map((object) => [object, readObjectKey(object.value)]));
  return pairByKey(readKeys(before), readKeys(after));
}

/** Kustomize drops `annotations` that hold nothing from every object that passes through a post-renderer. */
function dropsEmptyMetadata({ path, before = null, after }: AffectedField): boolean {
  const isEmpty = before === null || (isMap(before) && before.size === 0);
  return after === undefined && isEmpty && equalPaths(path.slice(-2), fieldPath("metadata", "annotations"));
}

/** Whether the field differs between any two renderings, because it prints the time. */
function isVolatile({ object, path, snapshot, after }: AffectedField): boolean {
  const pointer = toJsonPointer(toKeyPath(object.value, path, snapshot?.kind.type ?? deducedType) ?? []);
  const inputs = after === undefined ? [] : (object.unknownInputs ?? []);
  return inputs.some(({ name, fields }) => name === timeInputName && fields.includes(pointer));
}

/** Whether a field holds only a digest of other content, by its key or by the name of its environment variable. */
export function isDerivedField(path: FieldPath): boolean {
  const key = getFieldName(path.at(-1));
  const item = path.at(key === "value" ? -2 : -1);
  const names = item?.kind === "key" ? item.keys.map(({ value }) => value) : [key];
  return names.some((name) => typeof name === "string" && digestKeyPattern.test(name));
}

/** Matches `checksum/config`, `configHash` and `CONFIG_HASH`, but not `vault.hashicorp.com/role`. */
const digestKeyPattern = /[Cc]hecksum|CHECKSUM|[Hh]ash(?![a-z])|HASH(?![A-Z])/;

/** Whether a side effect follows from the field itself: a checksum, or a label that repeats the image's version. */
export function isMinorSideEffect({ path, after }: AffectedField): boolean {
  const isVersionLabel = getFieldName(path.at(-2)) === "labels" && getFieldName(path.at(-1))?.endsWith("version");
  return after !== undefined && (isDerivedField(path) || isVersionLabel === true);
}
