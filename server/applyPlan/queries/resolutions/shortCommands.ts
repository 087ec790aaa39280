/** Replaces the pipelines that edit last-applied annotations by one readable command for each file or overlay. */

import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { composeSetLastApplied, describeForgetting } from "../../../checks/fixes/public.ts";
import { withCommands } from "../../../checks/resolutions/public.ts";
import { describeFileForCommand } from "../../analysis/fileFixes.ts";
import type { EditedObjects } from "../../edits/judge/objects.ts";
import type { Trial } from "../../edits/judge/trial.ts";
import type { FixScope } from "../../edits/scope.ts";
import { getSnapshot, type UnitObject } from "../../edits/unitObjects.ts";
import type { Change } from "../../types/change.ts";
import type { Preview } from "../../types/resolutions.ts";
import { findKubectlSource } from "./applyLine.ts";

/** `trial` must cover the whole apply. `folder` is where the commands are run, once the edits are saved. */
export function shortenCommands(
  objects: readonly UnitObject[],
  { preview, steps, edited }: Trial,
  folder: string | undefined,
): Preview {
  if (steps.options.length > 0 || !preview.commands.some(isForgetting)) return preview;
  if (edited.created.length > 0) return preview;
  let { commands } = preview;
  for (const [scope, scopeObjects] of groupBy(objects, (object) => object.scope)) {
    const pipelines = scopeObjects.flatMap((object) => listCommands(object, steps)).filter(isForgetting);
    const [first] = pipelines;
    const line = first && composeShortLine(scope, scopeObjects, { edited, steps, folder });
    if (first === undefined || line === undefined) continue;
    const replacedLines = new Set(pipelines.map((pipeline) => pipeline.line));
    const forgottenPaths = pipelines.flatMap((pipeline) => pipeline.forgottenPaths ?? []);
    const purpose = describeForgetting(forgottenPaths);
    const changedObjects = commands.flatMap((command) => (replacedLines.has(command.line) && command.objects) || []);
    // The short command writes to every object of the file, so the patches that test a `generation` come first.
    commands = [
      ...commands.filter((command) => !replacedLines.has(command.line)),
      { ...first, line, forgottenPaths, objects: changedObjects, readsFiles: true, purpose },
    ];
  }
  return { ...preview, commands };
}

function isForgetting({ forgottenPaths }: AdvisedCommand): boolean {
  return forgottenPaths !== undefined;
}

function listCommands({ located }: UnitObject, steps: Change): readonly AdvisedCommand[] {
  return steps.commands.get(located.summary.id) ?? [];
}

interface EditedApply {
  readonly edited: EditedObjects;
  readonly steps: Change;
  readonly folder: string | undefined;
}

function composeShortLine(
  scope: FixScope,
  objects: readonly UnitObject[],
  { edited, steps, folder }: EditedApply,
): string | undefined {
  const file = describeFileForCommand(scope.context.analysis, scope.file, findKubectlSource(scope, folder));
  const snapshots = objects.flatMap((object) => {
    const snapshot = edited.snapshots.get(object) ?? getSnapshot(object);
    return typeof snapshot === "object" ? (withCommands(snapshot, listCommands(object, steps)) ?? []) : [];
  });
  return file?.objects.length === snapshots.length ? composeSetLastApplied({ ...file, objects: snapshots }) : undefined;
}
