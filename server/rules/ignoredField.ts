import { findListsWithLostEdits } from "../../shared/ownership/ignoredFields.ts";
import { failsOnMissingIgnoredFields, findMissingIgnoredFields } from "../../shared/ownership/missingIgnoredFields.ts";
import { formatShortFieldPath, formatShortValue } from "../../shared/ownership/words.ts";
import type { Rule } from "./rule.ts";

/**
 * The Flux Kustomization lists this field under `ignore`, but the file lacks it. Flux keeps the live value by writing it over the file's,
 * so the whole apply fails if the field is missing.
 *
 * This happens when `replicas` is removed from the file before the autoscaler has written it, and with parts of an atomic map, such as one
 * key of a Service's `selector`. As long as nothing else of the object changes, Flux applies nothing: then this is a warning.
 *
 * What to do: write the field into the file, or have Flux ignore the map as a whole.
 *
 * Argo CD with `RespectIgnoreDifferences=true` has a related limit, which is a warning. When it ignores a field inside a list without a merge key,
 * as any list of a custom resource is, it sends the whole live list, and your other edits of that list are not applied.
 */
export const ignoredField: Rule = {
  code: "ignored-field",
  severity: "error",
  check(snapshot, _prediction, report) {
    const failsNow = failsOnMissingIgnoredFields(snapshot);
    const verdict = failsNow ? "fails" : "failsLater";
    for (const { path, live, atomicAncestor } of findMissingIgnoredFields(snapshot)) {
      const advice =
        atomicAncestor === undefined
          ? `Add it (live ${formatShortValue(live, 40)})`
          : `Have it ignore all of ${formatShortFieldPath(atomicAncestor)}`;
      report({
        path,
        verdict,
        detail: `${snapshot.policy?.tool} can't ignore ${formatShortFieldPath(path)} where the file lacks it`,
        advice,
        ...(!failsNow && { severity: "warning" as const }),
      });
    }
    for (const { path, hasIgnoredField } of findListsWithLostEdits(snapshot)) {
      const versionNote = hasIgnoredField ? "" : " (newer versions apply it and drop the ignored field)";
      report({
        path,
        severity: "warning",
        verdict: "keeps",
        detail: `change ${formatShortFieldPath(path)}: ${snapshot.policy?.tool} keeps the whole live list when it ignores a field in it${versionNote}`,
        advice: "Sync once without the ignore rule, which also resets the ignored field",
      });
    }
  },
};
