import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../../shared/manifest/placeholders.ts";
import { findFieldOwners, isApplyEntryOf } from "../../../../shared/ownership/owners/owners.ts";
import {
  isRestoredByDefaulting,
  listChangedFields,
} from "../../../../shared/ownership/prediction/fields/changedFields.ts";
import { explainEquivalentValues } from "../../../../shared/ownership/wording/changeText.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import type { Rule } from "../rule.ts";

/**
 * The live value is equivalent but written differently. Examples are quantities (`1Gi` and `1073741824`), durations
 * (`1m` and `60s`), and a number and the same number as a string. Each apply writes the value again and changes nothing
 * else.
 *
 * Reported for fields that only this file sets. Where others set them too, the conflict names the spelling as its
 * cause. Not reported where the server normalizes the file's value to the live one (`1000m` is stored as `1`, and
 * defaults are filled in), since such an apply changes nothing at all.
 *
 * What to do: write the value as the live object has it.
 */
export const spelling: Rule = {
  code: "spelling",
  severity: "hint",
  check(snapshot, _prediction, report) {
    const { object, kind, live, applier } = snapshot;
    if (live.state !== "live" || !applier.decided || object.kind === "Secret") return;
    for (const change of listChangedFields(snapshot)) {
      const { path, before, isLeaf } = change;
      const manifestValue = isLeaf ? valueAtPath(object.value, path, kind.type) : undefined;
      if (manifestValue === undefined || isRestoredByDefaulting(snapshot, change)) continue;
      const equivalence = explainEquivalentValues(snapshot, { path, live: before, sent: manifestValue });
      if (equivalence === undefined || hasPlaceholderAtOrBelow(object, path, kind.type)) continue;
      const { owners } = findFieldOwners(live.live, path, kind.type);
      // In another API version, the same path may mean a different field.
      const liveVersion = stringAt(live.live.object, "apiVersion");
      if (
        owners.length === 0 ||
        owners.some((entry) => entry.apiVersion !== liveVersion || !isApplyEntryOf(applier.manager, entry))
      )
        continue;
      report({
        path,
        verdict: "changes",
        detail: `change only the spelling: ${equivalence.detail}`,
        advice: equivalence.advice,
      });
    }
  },
};
