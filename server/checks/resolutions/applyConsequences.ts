/**
 * Lists the consequences of a simulated apply. Some consequences occur only if the chart's value has changed since
 * Helm's last release. If that release was not read, these consequences are included and marked as uncertain.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { equalPaths } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { mayResolveToLiveValue } from "../../../shared/manifest/placeholders.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getUpToDateLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { predict } from "../../../shared/ownership/prediction/predict.ts";
import { findUnknownInputAffecting, getsNewValue } from "../../../shared/ownership/prediction/unknownInputs.ts";
import { assumeChartValuesAreNew } from "../../../shared/ownership/prediction/unreadRelease.ts";
import { groupBy, memoize } from "../../../shared/util/collections.ts";
import { compareByCategory } from "../rules/consequences/categories.ts";
import type { Consequence } from "../rules/consequences/consequences.ts";
import { listConsequences } from "../rules/consequences/consequences.ts";
import { nameField } from "../rules/consequences/differenceText.ts";
import { predictResolvedState, setConflictsAside } from "./simulation.ts";
import { withApplyOptions } from "./steps.ts";

/**
 * Lists how the live object of `snapshot` changes when `applied` is applied. `applied` is the same snapshot after a
 * resolution's edits, commands and options.
 */
export function listConsequencesOfApply(snapshot: Snapshot, applied: Snapshot): readonly Consequence[] {
  const objectAfterCommands = getUpToDateLiveObject(applied.live);
  const listFor = (state: Snapshot | undefined): readonly Consequence[] => {
    const objectAfter = state && predictResolvedState(state)?.object;
    const consequences = objectAfter === undefined ? [] : listConsequences(snapshot, objectAfter, objectAfterCommands);
    return consequences.map((consequence) => withoutPlaceholder(applied, consequence));
  };
  const certain = listFor(applied);
  const uncertain = listFor(assumeChartValuesAreNew(applied))
    .filter(({ path }) => !certain.some((other) => equalPaths(other.path, path)))
    .map(
      (consequence): Consequence => ({
        ...consequence,
        text: `${consequence.text}, if the chart's value is new`,
        isUncertain: true,
      }),
    );
  return [...certain, ...uncertain].sort(compareByCategory);
}

/**
 * Selects the consequences that the apply has without any resolution, and those of forcing its conflicts, each of which
 * has a choice of its own. What force destroys is never incidental, since one force reaches all conflicts.
 */
export function selectIncidentalConsequences(
  snapshot: Snapshot,
  consequences: readonly Consequence[],
): ReadonlySet<Consequence> {
  const isIncidental = (consequence: Consequence): boolean =>
    indexIncidentalConsequences(snapshot)
      .get(printPath(consequence.path))
      ?.some((other) => haveSameResult(consequence, other)) === true;
  return new Set(consequences.filter(isIncidental));
}

const indexIncidentalConsequences: (snapshot: Snapshot) => ReadonlyMap<string, readonly Consequence[]> = memoize(
  (snapshot) => {
    const unforced = listConsequencesOfApply(snapshot, setConflictsAside(snapshot));
    const hasConflicts = predict(snapshot).conflicts.length > 0;
    const forced = hasConflicts
      ? listConsequencesOfApply(snapshot, withApplyOptions(snapshot, [{ kind: "force" }]))
      : [];
    return groupBy([...unforced, ...forced.filter(({ isDestructive }) => !isDestructive)], ({ path }) =>
      printPath(path),
    );
  },
);

function haveSameResult(a: Consequence, b: Consequence): boolean {
  return (
    a.category === b.category &&
    a.isUncertain === b.isUncertain &&
    equalValues(a.change?.after ?? null, b.change?.after ?? null)
  );
}

/**
 * Lists the fields of an unchecked object that the apply may change, because they depend on an input that only the real
 * rendering has. An example is a certificate that a chart generates unless a `lookup` finds one.
 */
export function listPossibleConsequences(snapshot: Snapshot): readonly Consequence[] {
  if (snapshot.renderFacts?.unknownInputs === undefined) return [];
  return listConsequencesOfApply(snapshot, snapshot).flatMap(({ category, path }): readonly Consequence[] => {
    const input = findUnknownInputAffecting(snapshot, path);
    if (input === undefined || category === "restart") return [];
    return [{ category, path, text: `may change ${nameField(path)}, which depends on ${input}`, isUncertain: true }];
  });
}

/** A placeholder is not what will be sent. The real value may well be the live one, as after a chart's `lookup`. */
function withoutPlaceholder(snapshot: Snapshot, consequence: Consequence): Consequence {
  const { object, kind } = snapshot;
  const { category, path, change } = consequence;
  if (typeof change?.after !== "string" || !mayResolveToLiveValue(object, path, kind.type, change.before))
    return consequence;
  if (getsNewValue(snapshot, path)) {
    const { change: _, ...withoutValues } = consequence;
    return { ...withoutValues, text: `gives ${nameField(path)} a new value` };
  }
  const text = `may change ${nameField(path)}, whose value is known only at apply time`;
  return { category, path, text };
}
