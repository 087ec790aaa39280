/** Works out what a patch and the apply after it do to an object, from the whole difference that each makes. */

import { equalPaths, type FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { hasAtOrBelow } from "../../../../shared/fieldpath/set.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { predictStateAfter } from "../../../../shared/ownership/consequences/stateAfter.ts";
import { findDefaultOfLiveField } from "../../../../shared/ownership/model/defaults.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { mergeStringDataIntoData } from "../../../../shared/ownership/model/stringData.ts";
import type { RemovedField } from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { findDeprecatedAlias, isCurrentEntry } from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import { dropRefusedFields, predict, withoutFields } from "../../../../shared/ownership/prediction/predict.ts";
import { templateGenerationPath } from "../../../../shared/ownership/prediction/threeWayDiff/storedForm.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { type Consequence, listConsequences } from "../consequences/consequences.ts";

export interface StepEffects {
  /** What the patch itself changes. */
  readonly immediate: readonly Consequence[];
  /** What the next apply then changes, apart from the fields that still conflict. Undefined if that is not known. */
  readonly ofNextApply: readonly Consequence[] | undefined;
  /** The fields for which the next apply still fails, unless it is forced. */
  readonly conflictPaths: readonly FieldPath[];
  /**
   * The consequences that the patch causes: `immediate`, and those of `ofNextApply` that would not occur without the
   * patch.
   */
  readonly caused: readonly Consequence[];
  /** Those of `caused` that delete or reset a field which the file lacks. */
  readonly removed: readonly RemovedField[];
}

export function predictStepEffects(before: Snapshot, after: Snapshot): StepEffects {
  const immediate = listDifferences(before, getUpToDateLiveObject(after.live)) ?? [];
  const ofNextApply = listDifferences(after, predictStateAfter(withoutFailures(after))?.object);
  const knownKeys = getKeysWithoutPatch(before);
  const caused = [...immediate, ...(ofNextApply ?? []).filter((consequence) => !knownKeys.has(toKey(consequence)))];
  const conflictPaths = listBlockingConflicts(after).map(({ path }) => path);
  return { immediate, ofNextApply, conflictPaths, caused, removed: listRemovals(before, after, caused) };
}

/**
 * Lists the consequences, except for deprecated aliases such as `serviceAccount`, which only repeat the change of their
 * field.
 */
function listDifferences(snapshot: Snapshot, objectAfter: Value | undefined): readonly Consequence[] | undefined {
  if (objectAfter === undefined) return undefined;
  const consequences = listConsequences(snapshot, objectAfter);
  const aliases = new Set(
    consequences
      .map(({ path }) => findDeprecatedAlias(snapshot, path))
      .flatMap((path) => (path ? printPath(path) : [])),
  );
  return consequences.filter(({ path }) => !aliases.has(printPath(path)));
}

const getKeysWithoutPatch = memoize(
  (snapshot: Snapshot) =>
    new Set(listDifferences(snapshot, predictStateAfter(withoutFailures(snapshot))?.object)?.map(toKey)),
);

function toKey({ path, text }: Consequence): string {
  return `${printPath(path)} ${text}`;
}

function listBlockingConflicts(snapshot: Snapshot): ReturnType<typeof predict>["conflicts"] {
  const { verdict, conflicts } = predict(snapshot);
  return verdict === "conflict" ? conflicts : [];
}

/**
 * Changes the manifest so that its apply succeeds: drops the fields that the server refuses, and gives each conflicting
 * field its live value.
 */
function withoutFailures(givenSnapshot: Snapshot): Snapshot {
  const snapshot =
    (predict(givenSnapshot).verdict === "refused" ? dropRefusedFields(givenSnapshot) : undefined) ?? givenSnapshot;
  const { object, kind } = snapshot;
  const conflicts = listBlockingConflicts(snapshot);
  if (conflicts.length === 0) return snapshot;
  const value = conflicts.reduce<Value>((manifest, { path }) => {
    const keys = toKeyPath(manifest, path, kind.type);
    const liveValue = valueAtPath(getUpToDateLiveObject(snapshot.live), path, kind.type);
    return keys === undefined || liveValue === undefined
      ? withoutFields(manifest, [path], kind.type)
      : withValueAtKeyPath(manifest, keys, liveValue);
  }, object.value);
  return { ...snapshot, object: { ...object, value } };
}

function listRemovals(
  before: Snapshot,
  { applier, live }: Snapshot,
  consequences: readonly Consequence[],
): readonly RemovedField[] {
  const manifest = mergeStringDataIntoData(before.object.value);
  const otherEntries =
    live.state === "live" && applier.decided
      ? live.live.managedFields.filter((entry) => !isCurrentEntry(applier, entry))
      : [];
  return consequences.flatMap(({ path, change }): readonly RemovedField[] => {
    if (change?.before === undefined || valueAtPath(manifest, path, before.kind.type) !== undefined) return [];
    // The API server counts this annotation up. It is neither deleted nor reset.
    if (equalPaths(path, templateGenerationPath)) return [];
    if (change.after !== undefined)
      return [{ path, live: change.before, becomes: { value: change.after }, others: [] }];
    const becomes =
      path.at(-1)?.kind === "field" && findDefaultOfLiveField(before, path) === "unknown" ? "unknown" : "none";
    return [
      { path, live: change.before, becomes, others: otherEntries.filter(({ fields }) => hasAtOrBelow(fields, path)) },
    ];
  });
}
