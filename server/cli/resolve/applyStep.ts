/** Words the last step of `resolve` for units that Flux or Argo CD applies from Git. */

import { formatList } from "../../../shared/util/text.ts";
import type { Preview } from "../../applyPlan/types/public.ts";
import { getToolProfile } from "../../desiredState/deployers/public.ts";
import type { PlanRun } from "../model.ts";
import type { DisputedField } from "./choices.ts";

/** Returns no steps if the user runs any of the applies, or if an option of the apply is the step. */
export function listGitOpsSteps(
  { getFileName }: PlanRun,
  fields: readonly DisputedField[],
  { files, options }: Preview,
): readonly string[] {
  const units = [...new Set(fields.map(({ plan }) => plan.unit))];
  const runs = units
    .map((unit) => getToolProfile(unit))
    .filter(({ records }) => records !== undefined)
    .map(({ displayName, operation = "reconcile" }) => `${displayName} ${operation.toLowerCase()}`);
  if (options.length > 0 || units.length === 0 || runs.length < units.length) return [];
  const run = `let ${formatList([...new Set(runs)])}`;
  // A unit without a parent may still be deployed, from another repository or as a plain file of a unit outside this run.
  const declaringFiles = units
    .filter(({ parent }) => parent === undefined || parent.isBootstrap)
    .map(({ declaredAt }) => declaredAt.file);
  const names = files.filter(({ path }) => declaringFiles.includes(path)).map(({ path }) => getFileName(path));
  return [
    ...(names.length === 0
      ? []
      : [
          `Apply ${formatList(names)} yourself, unless Flux or Argo CD does: a push alone does not change the live object`,
        ]),
    `Commit and push${files.length > 0 ? "" : " any edits"}, and ${run}`,
  ];
}
