import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { has, iteratePaths } from "../../../../shared/fieldpath/set.ts";
import { hasPlaceholderAtOrBelow } from "../../../../shared/manifest/placeholders.ts";
import { computeAppliedLeafFields, isApplyEntryOf } from "../../../../shared/ownership/owners/owners.ts";
import { formatOwnerNames, formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import type { Rule } from "../rule.ts";
import { conjugateSetForManagers } from "./conflictMessages.ts";

/**
 * Another field manager sets this field to the same value, so both own it. This is normal and causes no conflict.
 *
 * The first apply that changes the value fails or, with force, overwrites it. If one manager removes the field from its
 * file, the other still sets it.
 *
 * What to do: nothing.
 */
export const sharedField: Rule = {
  code: "shared-field",
  severity: "off",
  check(snapshot, _prediction, report) {
    const { object, kind, live, applier } = snapshot;
    if (live.state !== "live" || live.stale !== undefined || kind.schemaSource === "deduced") return;
    if (!applier.decided || applier.with !== "server-side") return;
    // Entries of other API versions are skipped, since their paths may differ.
    const others = live.live.managedFields.filter(
      (entry) => !isApplyEntryOf(applier.manager, entry) && entry.apiVersion === object.apiVersion,
    );
    for (const path of iteratePaths(computeAppliedLeafFields([object.value], kind))) {
      const managers = others.filter(({ fields }) => has(fields, path));
      if (managers.length === 0) continue;
      const manifestValue = valueAtPath(object.value, path, kind.type);
      const liveValue = valueAtPath(live.live.object, path, kind.type);
      if (manifestValue === undefined || liveValue === undefined || !equalValues(manifestValue, liveValue)) continue;
      if (hasPlaceholderAtOrBelow(object, path, kind.type)) continue;
      const detail = `Works until you change it: ${formatOwnerNames(snapshot, managers)} ${conjugateSetForManagers(snapshot, managers)} ${formatShortFieldPath(path)} to the same value`;
      report({ path, verdict: "note", detail, managers });
    }
  },
};
