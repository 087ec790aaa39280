/**
 * Whether the path is a webhook's `failurePolicy`. A chart may install a webhook with `Ignore`, so that the cluster
 * works before the webhook's server runs, and that server then sets `Fail`. So an install needs the field, but an
 * upgrade must not send it.
 */

import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { classifyManager } from "../../../../shared/ownership/owners/roles.ts";
import { isEditedByUser } from "../../../../shared/ownership/prediction/history/mergeBase.ts";
import type { FieldConflict } from "../../../../shared/ownership/prediction/predict.ts";
import { isFromChart } from "./charts.ts";

export function isWebhookFailurePolicy({ object }: Snapshot, path: FieldPath): boolean {
  return (
    object.kind.endsWith("WebhookConfiguration") && path.length === 3 && printPath(path.slice(-1)) === ".failurePolicy"
  );
}

/** Whether a program has switched the policy of a release's webhook from the chart's `Ignore` to `Fail`. */
export function isTightenedAfterInstall(snapshot: Snapshot, { path, managers, live, sent }: FieldConflict): boolean {
  if (!isFromChart(snapshot) || !isWebhookFailurePolicy(snapshot, path) || live !== "Fail" || sent !== "Ignore")
    return false;
  if (isEditedByUser(snapshot, path)) return false;
  return managers.every((owner) =>
    ["program", "platform", "controller", "injector"].includes(classifyManager(snapshot, owner).kind),
  );
}
