/** States what a plan takes for granted and the user has not said, since the verdict holds only if that is true. */

import { findGuess, isDeployerDeclared } from "../../../shared/ownership/model/confidence.ts";
import type { Applier } from "../../../shared/ownership/model/snapshot.ts";
import { isHelmManager } from "../../../shared/ownership/owners/managers.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { capitalize, formatCount } from "../../../shared/util/text.ts";
import { isForOtherCluster, listSentObjects, type SentObject } from "../../applyPlan/plan/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import { describeApplier, nameObjects } from "../../checks/printers/public.ts";
import { getToolProfile } from "../../desiredState/deployers/public.ts";
import type { PlanRun } from "../model.ts";
import { withoutUnappliedNotes } from "../reports/changedFiles.ts";
import { describeWrongCluster } from "../reports/wrongCluster.ts";
import { formatProse, type Layout } from "./layout.ts";
import { createObjectNamer } from "./objectNames.ts";

/** A repository has notes for each of its releases. */
const maxListedNotes = 10;

export function formatAssumptions(run: PlanRun, layout: Layout): readonly string[] {
  const plans = withoutUnappliedNotes(run).plans.filter((plan) => !isForOtherCluster(plan));
  const notes = [...new Set(plans.flatMap((plan) => plan.notes ?? []))];
  const listedNotes = layout.isVerbose ? notes : notes.slice(0, maxListedNotes);
  const omittedCount = notes.length - listedNotes.length;
  const wrongCluster = describeWrongCluster(run.plans);
  const texts = [
    ...(run.caveat === undefined ? describeInferredAppliers(plans, layout) : []),
    ...listedNotes,
    ...(omittedCount === 0 ? [] : [`Add --verbose for ${formatCount(omittedCount, "more note")}`]),
  ];
  return [
    ...texts.flatMap((text) => formatProse("i ", text, layout)),
    ...(wrongCluster === undefined ? [] : formatProse("! ", capitalize(wrongCluster), layout)),
  ];
}

/** An object that stays as it is, without a finding, does so under any manager. */
function describeInferredAppliers(plans: readonly Plan[], { isVerbose }: Layout): readonly string[] {
  const inferred = plans.flatMap((plan) =>
    listObjectsWithInferredApplier(plan).flatMap((planned) => {
      const { applier } = planned;
      const isRelevant = isVerbose || planned.action !== "unchanged" || hasFinding(planned);
      return applier.decided && isRelevant ? { plan, planned, applier } : [];
    }),
  );
  const nameObject = createObjectNamer(inferred.length === 0 ? [] : plans);
  return [...groupBy(inferred, ({ applier }) => describeApplier(applier))].map(([method, group]) => {
    const objects = group.map(({ plan, planned }) => nameObject(plan, planned));
    const reason = group[0].applier.evidence + (group.length > 1 ? `, for ${nameObjects(objects.slice(0, 1))}` : "");
    return `${nameObjects(objects)}: assumed to be applied ${method} (${reason})`;
  });
}

/** Lists the live objects whose result depends on an applier that no flag, setting or deployer has named. */
export function listObjectsWithInferredApplier(plan: Plan): readonly SentObject[] {
  return listSentObjects([plan])
    .filter((sent) => sent.action !== "outOfScope" && sent.live.state === "live" && dependsOnApplier(sent))
    .filter(({ applier }) => !isDeclared(applier) && !followsFromUnit(applier, plan));
}

/** A client-side apply is the same under any manager. */
function isDeclared(applier: Applier): boolean {
  if (!applier.decided) return false;
  return isDeployerDeclared(applier) || (applier.with === "client-side" && applier.confidence.method === "declared");
}

/**
 * Whether a flag, a deploy command or a deployer's object has named this applier. A release's method is no assumption if
 * the cluster shows it and the plan's heading names it.
 */
function followsFromUnit(applier: Applier, { unit, chart }: Plan): boolean {
  const { isAssumed, records } = getToolProfile(unit);
  if (!applier.decided || isAssumed) return false;
  if (records !== undefined) return true;
  const isMethodKnown = chart?.helmMajor !== undefined && findGuess(applier.confidence.method) === undefined;
  return isHelmManager(applier.manager) && (applier.with === "server-side" || isMethodKnown);
}

/** Whether the inferred applier deserves a note. An uneventful client-side apply does not: it is kubectl's default. */
function dependsOnApplier(planned: SentObject): boolean {
  const { applier, action } = planned;
  const isUneventful = (action === "unchanged" || action === "update") && !hasFinding(planned);
  return !(applier.decided && applier.with === "client-side" && isUneventful);
}

function hasFinding({ findings }: SentObject): boolean {
  return findings.some(({ severity }) => severity !== "hint");
}
