/** Decides which findings are overruled: by an accepted dry run, or by a later declaration. */

import { findMetadataTypeError } from "../../../shared/manifest/kubectlValues.ts";
import { verdictsOfFailures } from "../../../shared/ownership/model/finding.ts";
import { isAcceptedByServer } from "../../../shared/ownership/model/serverAnswer.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { isLeftToLaterCopy } from "../../../shared/ownership/prediction/threeWayDiff/doubt.ts";
import { excludedField } from "./deployment/excludedField.ts";
import { annotationTooLarge } from "./ownership/lastAppliedAnnotation.ts";
import { unreadableOwners } from "./ownership/unreadableOwners.ts";
import type { Rule, RuleFinding } from "./rule.ts";
import { beingDeleted } from "./validity/beingDeleted.ts";
import { claimCannotGrow } from "./validity/claimCannotGrow.ts";
import { immutableField } from "./validity/immutableField.ts";
import { invalidField } from "./validity/invalidField.ts";
import { namespaceMissing, namespaceTerminating } from "./validity/namespaces.ts";
import { podResources, podSecurity } from "./validity/podAdmission.ts";
import { serverSetField } from "./validity/serverSetField.ts";
import { staleResourceVersion } from "./validity/staleResourceVersion.ts";
import { unknownField } from "./validity/unknownField.ts";
import { wrongType } from "./validity/wrongType.ts";

/** The rules whose failures are the API server's. The others tell of the deployer, which a dry run does not ask. */
const serverRules: ReadonlySet<Rule> = new Set([
  annotationTooLarge,
  beingDeleted,
  claimCannotGrow,
  excludedField,
  invalidField,
  namespaceMissing,
  namespaceTerminating,
  podResources,
  podSecurity,
  serverSetField,
  staleResourceVersion,
  unknownField,
  unreadableOwners,
  wrongType,
]);

/** These speak of another apply than the one that was tried. */
const conditionalVerdicts: readonly RuleFinding["verdict"][] = ["failsServerSide", "failsIf", "failsLater"];

export function isOverruledByServer(snapshot: Snapshot, rule: Rule, { verdict }: RuleFinding): boolean {
  if (!isAcceptedByServer(snapshot) || conditionalVerdicts.includes(verdict)) return false;
  // Without the refusal, no deployer recreates the object either.
  if (rule === immutableField) return true;
  // The client reads the metadata itself.
  if (rule === wrongType && findMetadataTypeError(snapshot.object.value) !== undefined) return false;
  return serverRules.has(rule) && verdictsOfFailures.includes(verdict);
}

/** Whether a later declaration of the object gets this finding. A conflict fails the earlier one too. */
export function belongsToLaterCopy(snapshot: Snapshot, { rows = [], verdict }: RuleFinding): boolean {
  return (
    rows.length > 0 && !verdictsOfFailures.includes(verdict) && rows.every((row) => isLeftToLaterCopy(snapshot, row))
  );
}
