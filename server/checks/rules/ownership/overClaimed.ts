import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { iteratePaths } from "../../../../shared/fieldpath/set.ts";
import { isMap } from "../../../../shared/fieldpath/value.ts";
import { findServerDefault } from "../../../../shared/ownership/model/defaults.ts";
import { adviseFieldRemoval } from "../../../../shared/ownership/model/finding.ts";
import { computeAppliedLeafFields } from "../../../../shared/ownership/owners/owners.ts";
import { findServerSetFields } from "../../../../shared/ownership/prediction/fields/exportLeftovers.ts";
import { formatShortFieldPath, formatShortValue } from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import type { Rule } from "../rule.ts";

/**
 * This field has the server's default value and came from a cluster export, so you probably did not mean to own it. If
 * another manager changes it, your next apply fails.
 *
 * Reported where the manifest has two or more other traces of an export.
 *
 * What to do: remove the field, unless you want to keep this value when the Kubernetes default changes.
 */
export const overClaimed: Rule = {
  code: "over-claimed",
  severity: "off",
  check(snapshot, _prediction, report) {
    const { object, kind } = snapshot;
    if (findServerSetFields(snapshot).length < 2) return;
    for (const path of iteratePaths(computeAppliedLeafFields([object.value], kind))) {
      const value = valueAtPath(object.value, path, kind.type);
      const siblings = valueAtPath(object.value, path.slice(0, -1), kind.type);
      if (value === undefined || !isMap(siblings)) continue;
      const serverDefault = findServerDefault(snapshot, path, siblings);
      if (serverDefault === "none" || serverDefault === "unknown" || !equalValues(serverDefault.value, value)) continue;
      const detail = `set ${formatShortFieldPath(path)} to its default ${formatShortValue(value, 40)}, which an export has put here`;
      report({ path, verdict: "changes", detail, ...adviseFieldRemoval() });
    }
  },
};
