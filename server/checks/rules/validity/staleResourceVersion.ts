import { isZeroResourceVersion, requiresResourceVersion } from "../../../../shared/apply/unconditionalUpdate.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../../shared/manifest/placeholders.ts";
import { adviseFieldRemoval } from "../../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import {
  lastAppliedPinsResourceVersion,
  patchClearsResourceVersion,
} from "../../../../shared/ownership/refusals/validation/stateRefusals.ts";
import { buildLastAppliedRemoval, buildOverdueRemoval, lastAppliedRemovalInstruction } from "../advice/lastApplied.ts";
import type { Rule } from "../rule.ts";

/**
 * The manifest has an outdated `resourceVersion`, so the API server refuses it with "the object has been modified".
 * Force does not help, although kubectl advises it.
 *
 * After a client-side apply of an export, the last-applied annotation has a `resourceVersion` too. Without it in the
 * file, the next patch clears it, and custom resources and some built-in kinds fail with "must be specified for an
 * update".
 *
 * What to do: remove `resourceVersion` from the file, and from the annotation if the message says so.
 */
export const staleResourceVersion: Rule = {
  code: "stale-resource-version",
  severity: "error",
  check(snapshot, _prediction, report) {
    const { live, object, kind } = snapshot;
    const path = fieldPath("metadata", "resourceVersion");
    if (patchClearsResourceVersion(snapshot)) {
      report({
        path,
        verdict: "fails",
        detail:
          "the last apply sent a resourceVersion, so this one clears it, and this kind can't be updated without one",
        advice: `First ${lastAppliedRemovalInstruction}`,
        command: buildOverdueRemoval(snapshot),
      });
    }
    const manifestVersion = stringAt(object.value, "metadata", "resourceVersion") ?? "";
    const liveVersion = stringAt(getUpToDateLiveObject(live), "metadata", "resourceVersion");
    const isZero = isZeroResourceVersion(manifestVersion);
    if (
      manifestVersion === "" ||
      (isZero && !requiresResourceVersion(object.apiVersion, object.kind)) ||
      liveVersion === undefined ||
      manifestVersion === liveVersion ||
      hasPlaceholderAtOrBelow(object, path, kind.type)
    )
      return;
    report({
      path,
      verdict: "failsEvenForced",
      detail: isZero
        ? "resourceVersion 0 counts as none, and this kind can't be updated without one"
        : "resourceVersion is out of date",
      ...(lastAppliedPinsResourceVersion(snapshot)
        ? {
            ...adviseFieldRemoval(`, and ${lastAppliedRemovalInstruction}`),
            command: buildLastAppliedRemoval(snapshot, path),
          }
        : adviseFieldRemoval()),
    });
  },
};
