/** The status and the lenses that are particular to Helm releases. */

import path from "node:path";
import type { StatusBarState } from "../../shared/messages.ts";
import { formatCount, toSanitizedLine } from "../../shared/ownership/words.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { Plan } from "../model/plan.ts";
import type { LocatedLens } from "../model/session.ts";
import { countActions, listFindings } from "../plan/summary.ts";
import { listBuilds } from "../units/fileUnits.ts";
import type { QueryContext } from "./context.ts";
import { planOpenFile } from "./plans.ts";

/** Whether this is a chart's file, or looks like a values file, and no release is known for it. */
export function needsHelmReleaseChoice({ builds, sources }: QueryContext, file: OpenFile): boolean {
  if (builds.isBuildSource(file)) return false;
  if (["chart", "values", "template"].includes(file.role.kind)) return true;
  const hasValuesFileName = /values[\w.-]{0,100}\.ya?ml$/.test(path.basename(file.path ?? ""));
  return (
    hasValuesFileName &&
    file.role.kind === "manifest" &&
    file.parts.every((yamlDocument) => sources.documentCache.summary(yamlDocument).kind === "other")
  );
}

export const releaseNeededStatus: StatusBarState = {
  icon: "information",
  text: "chart: name its release",
  tooltip: "Not checked yet: click to choose the Helm release, which is saved in .field-ownership.yaml",
};

/** One lens for each release that the file is an input of. */
export function listReleaseLenses(context: QueryContext, file: OpenFile): readonly LocatedLens[] {
  const { builds } = context;
  const releaseBuilds = listBuilds(builds.listUnits(file)).filter(({ release }) => release !== undefined);
  if (releaseBuilds.length === 0) return [];
  const plans = planOpenFile(context, file);
  return releaseBuilds.flatMap(({ unit, name, release }) => {
    const plan = plans.find((candidate) => candidate.unit.id === unit.id);
    if (plan === undefined || plan.objects.some(({ live }) => live?.state === "pending")) return [];
    const isAmbiguous = releaseBuilds.filter((otherBuild) => otherBuild.name === name).length > 1;
    const targetSuffix = isAmbiguous ? ` in ${[release?.rules?.context, release?.namespace].filter(Boolean).join("/")}` : "";
    const isDeclaredHere = unit.declaredAt.file === file.path && (unit.declaration !== undefined || file.role.kind === "rules");
    const start = isDeclaredHere ? unit.declaredAt.range.start : 0;
    return {
      range: { start, end: start },
      title: toSanitizedLine(formatReleaseLensTitle(plan, name + targetSuffix)),
      opens: "preview",
      unit: unit.id,
    };
  });
}

/** Formats the title of a release's code lens, such as "Upgrade of shop will fail: 4 conflicts". */
function formatReleaseLensTitle(plan: Plan, name: string): string {
  const counts = countActions([plan]);
  const isFirstInstall = counts.create > 0 && counts.create === plan.objects.length;
  const subject = `${plan.unit.tool === "argo" ? "Sync" : isFirstInstall ? "Install" : "Upgrade"} of ${name}`;
  if (counts.fail > 0) {
    const errors = listFindings([plan]).filter(({ severity }) => severity === "error");
    const noun = errors.every(({ code }) => code === "apply-conflict" || code === "self-conflict") ? "conflict" : "error";
    return `${subject} will fail${errors.length === 0 ? "" : `: ${formatCount(errors.length, noun)}`}`;
  }
  const changes = (["create", "update", "replace", "delete"] as const).flatMap((action) =>
    counts[action] > 0 ? `${counts[action]} to ${action}` : [],
  );
  return `${subject}: ${[...changes, ...(counts.notChecked > 0 ? [`${counts.notChecked} not checked`] : [])].join(", ") || "no change"}`;
}
