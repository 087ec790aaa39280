import { findFieldOwners } from "../../../../shared/ownership/owners/owners.ts";
import { findFieldsHelm3LeavesDrifted } from "../../../../shared/ownership/prediction/fields/unpatchedFields.ts";
import { describeValueChange } from "../../../../shared/ownership/wording/changeText.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import type { Rule } from "../rule.ts";

/**
 * This field of a custom resource was changed in the cluster, and the upgrade does not put the chart's value back. Helm
 * 3 compares a custom resource only with its last release, never with the live object. So does Helm 4 for a release
 * that is applied client-side.
 *
 * Until the last release is read, only Git can show that the chart's value is new, and this is information.
 *
 * What to do: correct the live object with `kubectl edit`, or move the release to server-side apply.
 */
export const unpatchedField: Rule = {
  code: "unpatched-field",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const { live, kind, released } = snapshot;
    if (live.state !== "live" || kind.schemaSource === "deduced") return;
    for (const field of findFieldsHelm3LeavesDrifted(snapshot)) {
      const { path } = field;
      const driftText = field.live === undefined ? "removed in the cluster" : describeValueChange(snapshot, field);
      const unlessValueIsNewClause = released === undefined ? " unless the chart's value is new" : "";
      report({
        path,
        verdict: "keeps",
        detail: `restore ${formatShortFieldPath(path)} (${driftText})${unlessValueIsNewClause}: Helm 3 ignores drift in custom resources`,
        advice: "Correct it with `kubectl edit`",
        managers: findFieldOwners(live.live, path, kind.type).owners,
        ...(released === undefined && { severity: "information" }),
      });
    }
  },
};
