/** The findings of a plan that the editor lists. They match the diagnostics that its files have when they are open. */
import { foldFindings } from "../features/foldFindings.ts";
import type { Plan, PlannedFinding } from "../model/plan.ts";
import { namespaceMissing } from "../rules/namespaces.ts";

export function listShownFindings({ unit, objects }: Plan): readonly PlannedFinding[] {
  // An overlay of which nothing exists is probably meant for another cluster, so its missing namespace is no error in its files.
  const isElsewhere = unit.source.kind !== "files" && objects.every(({ live }) => live?.state === "absent");
  return objects.flatMap(({ findings }) => foldFindings(findings)).filter(({ code }) => !isElsewhere || code !== namespaceMissing.code);
}
