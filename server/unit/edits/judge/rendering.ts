/**
 * Lists what an edit of a chart or its values changes besides its field. One value or template line often sets many
 * fields, which is no reason to refuse the edit. Invariant: an edit that removes an object, fails an apply or loses data
 * has an `obstacle`.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { formatCount } from "../../../../shared/util/text.ts";
import { causesNewError } from "../../../checks/resolutions/public.ts";
import { formatKindAndName } from "../../../io/files/public.ts";
import type { RenderedUnit } from "../../../repository/catalog/public.ts";
import type { FileAnalyzer } from "../../analysis/analysis.ts";
import type { UnitBuild } from "../../builds/builds.ts";
import type { AffectedField } from "../compareRenderings.ts";
import { compareRenderings, isDerivedField } from "../compareRenderings.ts";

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
  const { changed, removed, added } = compareRenderings(before, after, snapshots);
  const fields: AffectedField[] = [];
  let obstacle = removed[0] && `remove ${formatKindAndName(removed[0].value)}`;
  for (const { fields: allFields, edited, isRenamed } of changed) {
    const otherFields = allFields.filter((field) => !isIntended(field) && !getsLiveValue(field));
    fields.push(...otherFields);
    if (!isRenamed) obstacle ??= findHarm(otherFields, edited);
  }
  const addedObjects = added.map(({ value }) => value);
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
