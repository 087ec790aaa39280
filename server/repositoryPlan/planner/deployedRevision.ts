/**
 * Tells without a base revision whether a unit's files have changed. An edit of what was not rendered, such as the
 * version of a remote base, shows in no object, so the files are compared with the commit that the controller applied.
 */

import path from "node:path";
import type { Plan } from "../../applyPlan/types/public.ts";
import { findDeployer, getControllerKey } from "../../desiredState/deployers/public.ts";
import type { CommitContext } from "../ordering/model.ts";

/** Undefined for a unit whose controller records no commits. `unknown` if it names none that the clone has. */
export async function compareWithDeployedRevision(
  plan: Plan,
  { getHistory, fetchLiveObjects }: CommitContext,
): Promise<"same" | "differs" | "unknown" | undefined> {
  const { deployer: controller } = plan.unit;
  const readRevisions = findDeployer({ controller })?.readAppliedRevisions;
  const key = controller && getControllerKey(controller);
  if (readRevisions === undefined || key === undefined) return undefined;
  const { inputFiles, listChangedFiles } = await getHistory(plan);
  const [liveController] = await fetchLiveObjects(plan.unit, [key]);
  const commitIds = liveController === undefined ? [] : readRevisions(liveController).commitIds;
  const comparisons = await Promise.all(commitIds.map(listChangedFiles));
  if (comparisons.every((changedFiles) => changedFiles === undefined)) return "unknown";
  // A deleted file is no input any more, so all that is in the folder of an input counts.
  const folders = [...new Set(inputFiles.map((file) => path.posix.join("/", path.posix.dirname(file), "/")))];
  const isInput = (file: string): boolean => folders.some((folder) => `/${file}`.startsWith(folder));
  return comparisons.some((changedFiles) => changedFiles?.some(isInput)) ? "differs" : "same";
}
