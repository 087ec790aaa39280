/**
 * Compares the verdict that we give each Argo CD Application, and each ApplicationSet, with what the controllers did.
 */

import { listFindings, willUnitFail } from "../../server/applyPlan/plan/summary.ts";
import type { PlanFinding } from "../../server/applyPlan/types/findings.ts";
import type { Plan } from "../../server/applyPlan/types/plan.ts";
import type { UnitDecision } from "../../server/desiredState/deployers/deployer.ts";
import { getAt, listAt, type Manifest } from "./manifest.ts";
import type { Outcome } from "./model.ts";
import { baseFolder } from "./tools/argoRepository.ts";
import { deploysElsewhere, findError, hasStartedSync, isOutOfSync, isSynced } from "./tools/argoStatus.ts";

type Verdict = "no-sync" | "syncs" | "blocked" | "stays-out-of-sync";

export interface ApplicationComparison {
  /** The predicted verdicts, other than "syncs" and "no sync", for which no finding gives a reason. */
  readonly unexplained: readonly string[];
  /** One sentence per wrong verdict. */
  readonly verdicts: readonly string[];
  /** Those without a verdict whose plan admits a gap. Without a gap, a missing verdict is a wrong one. */
  readonly unjudged: readonly string[];
  /** One sentence per verdict that only says "may". Like a gap, it counts as not checked. */
  readonly doubts: readonly string[];
  /** One sentence per untouched, Synced Application in whose plan something changes. */
  readonly noise: readonly string[];
  /** The real verdict of each Application that we judged. */
  readonly judged: readonly Verdict[];
  readonly untouched: number;
}

function readVerdict({ unsettled = [] }: Outcome, before: Manifest | undefined, after: Manifest): Verdict {
  if (findError(after) !== undefined) return "blocked";
  if (isOutOfSync(after) || unsettled.includes(after.metadata.name)) return "stays-out-of-sync";
  return hasStartedSync(before, after) ? "syncs" : "no-sync";
}

function fails(plan: Plan): boolean {
  return (
    willUnitFail(plan) || plan.objects.some(({ action, isFailureWaived }) => action === "fail" && !isFailureWaived)
  );
}

/** A setting that is not predicted hides no object, so its gap excuses no difference. */
export function hidesObjects({ cause }: Plan["gaps"][number]): boolean {
  return cause !== "not-predicted";
}

function hasGap({ gaps, objects }: Plan): boolean {
  return gaps.some(hidesObjects) || objects.some(({ action }) => action === "notChecked");
}

function readPlannedVerdict(plan: Plan): UnitDecision["verdict"] {
  return plan.decision?.verdict ?? (fails(plan) ? "blocked" : undefined);
}

/**
 * Whether neither the commit nor anybody else has touched an Application that was Synced, and Argo CD left it alone.
 */
function isUntouched({ commit, isDisturbed }: Outcome, before: Manifest | undefined, after: Manifest): boolean {
  if (isDisturbed || !isSynced(before) || !isSynced(after) || hasStartedSync(before, after)) return false;
  const sources = [getAt(after, "spec.source") ?? [], listAt(after, "spec.sources")].flat();
  const folders = [baseFolder, ...sources.map((source) => getAt(source, "path") ?? getAt(source, "ref"))].map(
    (folder) => `${folder}/`,
  );
  const { parent = {} } = commit.repository ?? {};
  const changed = Object.keys({ ...parent, ...commit.files }).filter((name) => parent[name] !== commit.files[name]);
  const hasSameSpec = JSON.stringify(before?.spec) === JSON.stringify(after.spec);
  return hasSameSpec && !changed.some((name) => folders.some((folder) => name.startsWith(folder)));
}

export function compareApplications(outcome: Outcome, plans: readonly Plan[]): ApplicationComparison {
  const verdicts: string[] = [];
  const unjudged: string[] = [];
  const doubts: string[] = [];
  const noise: string[] = [];
  const judged: Verdict[] = [];
  let untouched = 0;
  const sets = outcome.after.filter(({ kind }) => kind === "ApplicationSet");
  for (const set of sets) {
    const error = findError(set);
    const isPredicted = listFindings(plans).some(
      ({ severity, file }) => severity === "error" && file.includes("applicationset-"),
    );
    if (error !== undefined && !isPredicted && plans.some(hasGap)) unjudged.push(set.metadata.name);
    else if (error !== undefined && !isPredicted)
      verdicts.push(`ApplicationSet ${set.metadata.name} was rejected, unpredicted: ${error}`);
  }
  const hasRejectedSet = sets.some((set) => findError(set) !== undefined);
  for (const after of outcome.after.filter(({ kind }) => kind === "Application")) {
    const { name, uid, ownerReferences } = after.metadata;
    const before = outcome.before.objects.find(({ metadata }) => metadata.uid === uid);
    const plan = plans.find(({ unit }) => unit.tool === "argo" && (unit.deployer?.name ?? unit.name) === name);
    // A rejected set leaves its Applications as they were, and the files no longer describe them.
    if (hasRejectedSet && ownerReferences !== undefined) continue;
    if (deploysElsewhere(after)) {
      if (plan?.objects.some(({ action }) => action !== "notChecked" && action !== "outOfScope"))
        verdicts.push(`Application ${name} deploys to another cluster, and was compared with this one`);
      continue;
    }
    const real = readVerdict(outcome, before, after);
    const predicted = plan && readPlannedVerdict(plan);
    if (predicted === undefined && (plan ? hasGap(plan) : plans.some(hasGap))) {
      unjudged.push(name);
      continue;
    }
    if (predicted === "may-stay-out-of-sync" && (real === "syncs" || real === "stays-out-of-sync")) {
      unjudged.push(name);
      doubts.push(`Application ${name} may stay OutOfSync: ${plan?.decision?.reason}`);
      continue;
    }
    judged.push(real);
    if (real !== predicted)
      verdicts.push(`Application ${name}: ${real}, predicted ${predicted ?? "nothing"}${explain(after, plan)}`);
    if (!isUntouched(outcome, before, after)) continue;
    untouched++;
    const changes =
      plan?.objects.filter(({ action, hook }) => action !== "unchanged" && hook?.isCounted !== false) ?? [];
    if (changes.length > 0)
      noise.push(
        `Application ${name} is untouched, predicted ${changes.map(({ action, object }) => `${action} ${object.kind}`).join(", ")}`,
      );
  }
  return {
    verdicts,
    unjudged,
    doubts,
    noise,
    judged,
    untouched,
    unexplained: plans.flatMap((plan) => findUnexplainedVerdict(plan) ?? []),
  };
}

function findUnexplainedVerdict(plan: Plan): string | undefined {
  const { verdict = "syncs", reason = "" } = plan.decision ?? {};
  if (verdict === "syncs" || verdict === "no-sync") return undefined;
  const givesReason = ({ severity, verdict: findingVerdict, code, message }: PlanFinding): boolean =>
    message.includes(reason) ||
    (verdict === "blocked"
      ? severity === "error" || findingVerdict === "fails"
      : message.includes("OutOfSync") || code === "random-value");
  return listFindings([plan]).some(givesReason) ? undefined : `${plan.unit.name}: ${verdict} (${reason})`;
}

function explain(application: Manifest, plan: Plan | undefined): string {
  const outOfSync = listAt(application, "status.resources").filter(({ status }) => status === "OutOfSync");
  const real = findError(application) ?? outOfSync.map(({ kind, name }) => `${kind} ${name} is OutOfSync`).join(", ");
  return [plan?.decision?.reason && ` (${plan.decision.reason})`, real && `: ${real}`].filter(Boolean).join("");
}
