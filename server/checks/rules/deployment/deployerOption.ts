import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { isRecreatedByDeployer } from "../../../../shared/ownership/refusals/outcome.ts";
import { findImmutableFieldChanges } from "../../../../shared/ownership/refusals/validation/immutable.ts";
import { describeDataLostByRecreation, listExemptRecreation } from "../advice/dataLoss.ts";
import type { Rule } from "../rule.ts";

/**
 * An option of your deployment tool has a consequence for the whole object that is easy to miss.
 *
 * With Argo CD, `Force=true,Replace=true` deletes the object and creates it again at each sync; for a Job, where that
 * is the purpose, this is information. `Force=true` cannot be combined with server-side apply. `Replace=true` on the
 * live object counts even after you remove it from the file. `FailOnSharedResource=true` fails the sync if another
 * Application tracks the object. An object whose hook annotation names no known phase is never applied, and is pruned
 * if it exists.
 *
 * Argo CD 3.1 to 3.3.1 migrate an object to `ServerSideApply=true` with a client-side apply, which fails if the object
 * is too large for the last-applied annotation. `ClientSideApplyMigration=false` skips that step.
 *
 * A sync option that Argo CD does not know, such as one in the wrong letter case, has no effect. That is information.
 *
 * What to do: remove the option, from the live object too, unless you mean it.
 */
export const deployerOption: Rule = {
  code: "deployer-option",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const { applier, policy, live, object } = snapshot;
    if (!applier.decided || !(live.state === "absent" || (live.state === "live" && live.stale === undefined))) return;
    const path = fieldPath("kind");
    for (const warning of policy?.warnings ?? []) report({ path, ...warning });
    // If an immutable field changes, the immutable-field rule reports the recreation instead.
    if (!isRecreatedByDeployer(snapshot) || findImmutableFieldChanges(snapshot).length > 0) return;
    const lostData = describeDataLostByRecreation(snapshot);
    const detail = `delete the object${lostData ?? ""} and create it again: ${policy?.recreation?.because}`;
    const verdict = lostData === undefined ? "changesRepeatedly" : "losesData";
    const finding = { path, verdict, detail, acceptedLosses: listExemptRecreation(snapshot) } as const;
    report(
      object.kind === "Job"
        ? { ...finding, severity: "information" }
        : { ...finding, advice: "To keep it, remove the option from the file and the live object" },
    );
  },
};
