/**
 * Lists what an edit of a chart or its values changes besides its field. One value or template line often sets many
 * fields, which is no reason to refuse the edit. Invariant: an edit that removes an object, fails an apply or loses data
 * has an `obstacle`.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { equalPaths, type FieldPath, fieldPath, getFieldName } from "../../../../shared/fieldpath/pathElement.ts";
import { isMap, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { timeInputName } from "../../../../shared/ownership/model/renderFacts.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import {
  type DifferingField,
  splitDifference,
} from "../../../../shared/ownership/prediction/fields/valueDifferences.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { deducedType } from "../../../../shared/schema/deduced.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { formatCount } from "../../../../shared/util/text.ts";
import { causesNewError } from "../../../checks/resolutions/public.ts";
import { formatKindAndName } from "../../../io/files/public.ts";
import type { RenderedUnit } from "../../../repository/catalog/public.ts";
import type { RenderedObject } from "../../../repository/render/public.ts";
import type { FileAnalyzer } from "../../analysis/analysis.ts";
import type { UnitBuild } from "../../builds/builds.ts";
import { findSameValue } from "../../builds/sameObject.ts";

/** A field that differs between two renderings. */
export interface AffectedField extends DifferingField {
  /** The object before the edit. */
  readonly object: RenderedObject;
  /** Undefined if the object was not analyzed. */
  readonly snapshot: Snapshot | undefined;
}

/** Something else that an edit changes. */
export interface SideEffect {
  /** Phrased to follow "changes". */
  readonly name: string;
  /** Set for a digest of other content, such as the checksum that restarts pods. */
  readonly isDerived?: boolean;
}

export interface ChartSideEffects {
  readonly fields: readonly AffectedField[];
  /** The objects that only the edited unit renders. */
  readonly addedObjects: readonly Value[];
  /** The fields and the added objects. */
  readonly sideEffects: readonly SideEffect[];
  /** Why the edit must not be made, phrased to follow "would". */
  readonly obstacle: string | undefined;
}

export function listBuildSnapshots(analysis: FileAnalyzer, build: UnitBuild | undefined): readonly Snapshot[] {
  return (
    build?.file.parts
      .flatMap((document) => analysis.getSnapshots(build.file, document))
      .filter((snapshot) => snapshot !== undefined) ?? []
  );
}

/** Compares two renderings. A field that gets its live value is no side effect, since the apply does not change it. */
export function findChartSideEffects(
  before: RenderedUnit,
  after: RenderedUnit,
  snapshots: readonly Snapshot[],
  isIntended: (field: AffectedField) => boolean,
): ChartSideEffects {
  const editedValues = after.rendering.objects.map(({ value }) => value);
  const snapshotsByValue = new Map(snapshots.map((snapshot) => [snapshot.object.value, snapshot]));
  const fields: AffectedField[] = [];
  const counterparts = new Set<Value>();
  let obstacle: string | undefined;
  for (const [index, object] of before.rendering.objects.entries()) {
    const atSameIndex = editedValues[index] ?? null;
    const edited = equalValues(atSameIndex, object.value) ? atSameIndex : findSameValue(editedValues, object.value);
    if (edited === undefined) {
      obstacle ??= `remove ${formatKindAndName(object.value)}`;
      continue;
    }
    counterparts.add(edited);
    if (edited === atSameIndex && equalValues(edited, object.value)) continue;
    const snapshot = snapshotsByValue.get(findSameValue([...snapshotsByValue.keys()], object.value) ?? null);
    const type = snapshot?.kind.type ?? deducedType;
    const changedFields = [...splitDifference({ path: [], before: object.value, after: edited }, type, () => true)]
      .map((difference) => ({ ...difference, object, snapshot }))
      .filter(
        (field) => !isIntended(field) && !getsLiveValue(field) && !isVolatile(field) && !dropsEmptyMetadata(field),
      );
    fields.push(...changedFields);
    obstacle ??= findHarm(changedFields, edited);
  }
  const addedObjects = editedValues.filter((value) => !counterparts.has(value));
  const sideEffects = [
    ...nameFields(fields),
    ...addedObjects.map((value) => ({ name: `the release by adding ${formatKindAndName(value)}` })),
  ];
  return { fields, addedObjects, sideEffects, obstacle };
}

function getsLiveValue({ path, after, snapshot }: AffectedField): boolean {
  const live = snapshot && valueAtPath(getUpToDateLiveObject(snapshot.live), path, snapshot.kind.type);
  return after !== undefined && live !== undefined && equalValues(after, live);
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

function findHarm(fields: readonly AffectedField[], edited: Value): string | undefined {
  const [{ object, snapshot } = {}] = fields;
  if (object === undefined) return undefined;
  // The snapshot of a Secret has masked values, so it cannot take the rendered ones.
  if (stringAt(edited, "kind") === "Secret" || snapshot?.object.hasMaskedValues)
    return fields.some(({ after }) => after === undefined)
      ? `remove data from ${formatKindAndName(edited)}`
      : undefined;
  if (snapshot === undefined) return undefined;
  const withValue = (value: Value): Snapshot => ({ ...snapshot, object: { ...snapshot.object, value } });
  return causesNewError(withValue(object.value), withValue(edited))
    ? `make the apply of ${formatKindAndName(edited)} fail or lose data`
    : undefined;
}

/** Names a field once for all objects that have it, such as a label with the version. */
function nameFields(fields: readonly AffectedField[]): readonly SideEffect[] {
  return [...groupBy(fields, ({ path }) => formatShortFieldPath(path))].map(([name, namesakes]) => {
    const [{ path, object: firstObject }] = namesakes;
    const objects = new Set(namesakes.map(({ object }) => object));
    const holder = objects.size > 1 ? formatCount(objects.size, "object") : formatKindAndName(firstObject.value);
    return { name: `${name} of ${holder}`, isDerived: isDerivedField(path) };
  });
}

/** Names the side effects that the user must accept, which are all but the digests. */
export function nameNotableEffects(sideEffects: readonly SideEffect[]): readonly string[] {
  return sideEffects.filter(({ isDerived }) => !isDerived).map(({ name }) => name);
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
