/** The empty keys of a Secret that an operator fills in, as with a webhook's certificate. They are left together. */

import { equalPaths, type FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isTruthy } from "../../../shared/fieldpath/value.ts";
import { resourcePolicyAnnotation } from "../../../shared/manifest/helmMetadata.ts";
import type { AdvisedCommand } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { listContestedFields } from "../../../shared/ownership/prediction/contestedFields.ts";
import type { FieldConflict } from "../../../shared/ownership/prediction/predict.ts";
import { buildKeepCommand, toKubectlObjectTarget } from "../../../shared/ownership/wording/kubectlCommands.ts";
import { isRuntimePlaceholder } from "../rules/advice/filledFields.ts";
import { isSecretData } from "../rules/advice/secrets.ts";
import type { Dispute } from "./model.ts";

/** Lists the other placeholders that the same managers have filled in. Undefined if the disputed field is none. */
export function listFellowPlaceholders({ snapshot, field, behavior }: Dispute): readonly FieldPath[] | undefined {
  const isPlaceholder = (conflict: FieldConflict): boolean =>
    isSecretData(snapshot, conflict.path) && isRuntimePlaceholder(snapshot, conflict);
  if (behavior !== "rewrites" || !isPlaceholder(field)) return undefined;
  return listContestedFields(snapshot)
    .filter((other) => isPlaceholder(other) && !equalPaths(other.path, field.path))
    .filter(({ managers }) => managers.length > 0 && managers.every((owner) => field.managers.includes(owner)))
    .map(({ path }) => path);
}

/** Builds the command after which Helm keeps the live object, although the chart no longer renders it. */
export function planKeepingObject(snapshot: Snapshot): AdvisedCommand | undefined {
  const target = toKubectlObjectTarget(snapshot);
  if (target === undefined) return undefined;
  const purpose = `stop Helm from deleting the ${snapshot.object.kind}`;
  return buildKeepCommand(target, `${resourcePolicyAnnotation}=keep`, purpose, true);
}

export const keepPolicyInstruction = 'annotate the live object with "helm.sh/resource-policy: keep"';

/** A new cluster gets a Secret without a key that was left to others, and only one that rewrites it will fill it in. */
export function needsSecretKeyInFile({ snapshot, field, behavior }: Dispute): boolean {
  return behavior !== "rewrites" && isSecretData(snapshot, field.path) && isTruthy(field.sent);
}
