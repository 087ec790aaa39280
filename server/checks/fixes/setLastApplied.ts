/**
 * Builds `kubectl apply set-last-applied` for a whole file or overlay. It makes kubectl forget every field that the
 * files no longer have, so it replaces the exact commands only if the apply then ends the same.
 */

import { lastAppliedAnnotation } from "../../../shared/apply/lastApplied.ts";
import { withLastApplied } from "../../../shared/clientside/lastApplied.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { isLabelledAsHelms } from "../../../shared/manifest/helmMetadata.ts";
import { containsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { predict } from "../../../shared/ownership/prediction/predict.ts";
import { getSentObject } from "../../../shared/ownership/prediction/sentObject.ts";
import {
  composeCommandLine,
  composeKubectlCommand,
  findCommonKubectlTarget,
} from "../../../shared/ownership/wording/kubectlCommands.ts";
import { getShellSyntax } from "../../../shared/util/shellQuoting.ts";
import { toLastAppliedEffect } from "../rules/advice/lastApplied.ts";
import { simulateCommand } from "../rules/commands/simulateCommand.ts";
import type { SavedFile } from "./forcedApply.ts";

/**
 * `objects` are all objects of the edited file, as the exact commands leave them. Undefined if the short command would
 * fail or lead to another result, or if the cluster is not known.
 */
export function composeSetLastApplied({ source, objects }: SavedFile): string | undefined {
  const [flag, input = ""] = source;
  const target = objects.every(isUnaffectedByForgetting) ? findCommonKubectlTarget(objects) : undefined;
  if (target === undefined) return undefined;
  const setFrom = (file: string): string | undefined =>
    composeKubectlCommand(target, ["apply", "set-last-applied", "-f", file]);
  // `set-last-applied` has no `-k`.
  const lines = flag === "-f" ? [setFrom(input)] : [composeCommandLine(["kubectl", "kustomize", input]), setFrom("-")];
  return lines.every((line) => line !== undefined) ? getShellSyntax().joinPipeline(lines) : undefined;
}

/** Whether the next apply gives the same object if the last-applied annotation is first set to the manifest. */
function isUnaffectedByForgetting(snapshot: Snapshot): boolean {
  const { applier, policy, object, duplicates } = snapshot;
  if (!applier.decided || applier.with !== "client-side" || policy !== undefined || duplicates !== undefined)
    return false;
  // Such a file is not applied as it is: a program fills it in or prints it.
  if (containsPlaceholder(object) || isLabelledAsHelms(object.value)) return false;
  // The command fails for an object that does not exist, or that has no such annotation.
  if (readAnnotation(getUpToDateLiveObject(snapshot.live)) === undefined) return false;
  const annotation = readAnnotation(withLastApplied(getSentObject(snapshot))) ?? null;
  const forgetful = simulateCommand(snapshot, toLastAppliedEffect(annotation));
  const exact = predict(snapshot).result;
  const short = forgetful && predict(forgetful).result;
  return exact !== undefined && short !== undefined && equalValues(exact.object, short.object);
}

function readAnnotation(object: Value | undefined): string | undefined {
  return stringAt(object, "metadata", "annotations", lastAppliedAnnotation);
}
