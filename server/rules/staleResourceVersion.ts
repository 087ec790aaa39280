import { fieldPath } from "../../shared/fieldpath/pathElement.ts";
import { stringAt } from "../../shared/fieldpath/value.ts";
import { touchesPlaceholder } from "../../shared/manifest/placeholders.ts";
import { adviseRemoval } from "../../shared/ownership/finding.ts";
import { currentObject } from "../../shared/ownership/snapshot.ts";
import type { Rule } from "./rule.ts";

/**
 * The manifest has the `resourceVersion` of another state of the live object, so the API server refuses it with "the object has been
 * modified". Force does not help, although kubectl advises it.
 *
 * What to do: remove `resourceVersion`, which an export left.
 */
export const staleResourceVersion: Rule = {
  code: "stale-resource-version",
  severity: "error",
  check(snapshot, _prediction, report) {
    const { live, object, kind } = snapshot;
    const path = fieldPath("metadata", "resourceVersion");
    const pinned = stringAt(object.value, "metadata", "resourceVersion") ?? "";
    const current = stringAt(currentObject(live), "metadata", "resourceVersion");
    if (pinned === "" || current === undefined || pinned === current || touchesPlaceholder(object, path, kind.type)) return;
    report({
      path,
      verdict: "failsEvenForced",
      detail: "resourceVersion is out of date",
      ...adviseRemoval(),
    });
  },
};
