/** Compares our plan of a commit with what the real tool did. */

import { willUnitFail } from "../../server/applyPlan/plan/summary.ts";
import { isDeferred, isUncertain } from "../../server/applyPlan/plan/timing.ts";
import type { Plan } from "../../server/applyPlan/types/plan.ts";
import type { PlannedObject } from "../../server/applyPlan/types/plannedObject.ts";
import { exitCodes } from "../../server/cli/model.ts";
import { type ApplicationComparison, compareApplications, hidesObjects } from "./compareApplications.ts";
import { compareFields, hasChanged } from "./compareFields.ts";
import { clusterWideKinds, getAt, identify, listAt, type Manifest } from "./manifest.ts";
import type { Commit, Outcome } from "./model.ts";
import type { Prediction } from "./predict.ts";
import { bootstrapFolder } from "./tools/argoRepository.ts";
import { isArgoObject } from "./tools/argoStatus.ts";

export interface Difference {
  /**
   * `loss`: a claim, Namespace or CRD was deleted or replaced, and the plan does not say so. `noise`: a change in an
   * untouched Application.
   */
  readonly kind: "verdict" | "loss" | "noise" | "object" | "value" | "owner";
  readonly text: string;
}

export interface Comparison {
  /** `notChecked`: no failure is predicted, and the plan admits a gap. */
  readonly verdict: "agrees" | "differs" | "notChecked";
  readonly gaps: readonly string[];
  readonly differences: readonly Difference[];
  readonly counts: { readonly objects: number; readonly values: number; readonly losses: number };
  readonly applications: ApplicationComparison;
}

type Effect = "created" | "replaced" | "deleted" | "changed" | "untouched";

/**
 * An object in one plan. `isOpen`: the plan does not say what becomes of it, since it was not checked or its unit fails
 * half-way.
 */
interface Entry {
  readonly planned: PlannedObject;
  readonly isOpen: boolean;
}

const preciousKinds = new Set(["PersistentVolumeClaim", "Namespace", "CustomResourceDefinition"]);

/** The tools' own records, which no plan lists. */
function isBookkeeping({ kind, type }: Manifest): boolean {
  return kind === "HelmChart" || type === "helm.sh/release.v1";
}

/**
 * What Argo CD writes without syncing it: the Application of an ApplicationSet, and the Namespace of
 * `CreateNamespace=true` or `managedNamespaceMetadata`.
 */
function isImplied({ kind, metadata }: Manifest, effect: Effect): boolean {
  if (kind === "Application") return metadata.ownerReferences !== undefined;
  const isByArgo = listAt(metadata, "managedFields").some(({ manager }) => manager === "argocd-controller");
  return (
    kind === "Namespace" &&
    effect !== "untouched" &&
    isByArgo &&
    !JSON.stringify(metadata.annotations ?? {}).includes("tracking-id")
  );
}

export function compareOutcome(outcome: Outcome, prediction: Prediction): Comparison {
  const predictsFailure = [exitCodes.findings, exitCodes.usage].some((code) => code === prediction.exitCode);
  const hasFailed = outcome.errors.length > 0;
  const applications = compareApplications(outcome, prediction.plans);
  const gaps = [...listGaps(prediction), ...applications.doubts];
  const differences: Difference[] = [
    ...applications.verdicts.map((text) => ({ kind: "verdict" as const, text })),
    ...applications.noise.map((text) => ({ kind: "noise" as const, text })),
  ];
  // An Application can be blocked without an error, as while it waits for a confirmation.
  const isRight =
    applications.verdicts.length === 0 &&
    (predictsFailure ? hasFailed : !hasFailed || applications.judged.includes("blocked"));
  const isUnchecked = !predictsFailure && gaps.length > 0 && applications.verdicts.length === 0;
  const verdict = isUnchecked ? "notChecked" : isRight ? "agrees" : "differs";
  if (verdict === "differs" && applications.verdicts.length === 0) {
    const text = hasFailed
      ? `failed, predicted to succeed: ${outcome.errors[0]}`
      : `succeeded, predicted to fail: ${describeFailure(prediction)}`;
    differences.push({ kind: "verdict", text });
  }
  const index = (objects: readonly Manifest[]): ReadonlyMap<string, Manifest> =>
    new Map(
      objects
        .filter((object) => !isBookkeeping(object))
        .map((object) => [identify(object.kind, object.metadata), object]),
    );
  const before = index(outcome.before.objects);
  const after = index(outcome.after);
  const entries = indexEntries(prediction.plans, outcome.commit);
  // After a wrong verdict everything else differs too, and a unit that was not checked has no objects. Only losses
  // count then.
  const comparesAll = isRight && prediction.plans.length > 0;
  const hasUnplannedUnit = prediction.plans.some((plan) => plan.gaps.some(hidesObjects) || willUnitFail(plan));
  const counts = { objects: 0, values: 0, losses: 0 };
  for (const name of new Set([...before.keys(), ...after.keys(), ...entries.keys()])) {
    const old = before.get(name);
    const real = after.get(name);
    const own = entries.get(name) ?? [];
    const effect = findEffect(old, real);
    const isLost = old !== undefined && (effect === "deleted" || effect === "replaced");
    if (isLost && preciousKinds.has(old.kind)) counts.losses++;
    if (["created", "replaced", "deleted"].includes(effect)) counts.objects++;
    if (isLost && listContainers(old, before).some((container) => entries.get(container)?.some(announcesLoss)))
      continue;
    if (own.length === 0 && !isLost && real !== undefined && isImplied(real, effect)) continue;
    // A hook that is deleted when it has succeeded leaves no trace.
    if (
      old === undefined &&
      real === undefined &&
      outcome.commit.repository?.url &&
      own.some(({ planned }) => planned.hook)
    )
      continue;
    // An object with generateName has no name in the plan.
    if (name.endsWith("/") || (old === undefined && real?.metadata.generateName !== undefined)) continue;
    const expected = listExpectedEffects(own, old !== undefined);
    const text = `${name} was ${effect}, predicted ${own.map(describeEntry).join(" and ") || "nothing"}`;
    if (isLost && preciousKinds.has(old.kind) && !own.some(announcesLoss)) differences.push({ kind: "loss", text });
    else if (!comparesAll || own.some(({ isOpen }) => isOpen) || (own.length === 0 && hasUnplannedUnit)) continue;
    else if (!expected.includes(effect)) differences.push({ kind: "object", text });
    else {
      const [entry, ...others] = own.filter(({ planned }) => !isDeferred(planned) && planned.action !== "delete");
      const states = entry?.planned.states;
      if (
        states?.after === undefined ||
        others.length > 0 ||
        real === undefined ||
        (isLost && states.before !== undefined)
      )
        continue;
      // Argo CD normalizes the spec of its own objects after each apply.
      if (isArgoObject(real) || (entry?.planned.removal !== undefined && isImplied(real, effect))) continue;
      const { changedValues, values, owners } = compareFields(states, states.after, isLost ? undefined : old, real);
      counts.values += changedValues;
      differences.push(...values.map((difference) => ({ kind: "value" as const, text: `${name} ${difference}` })));
      differences.push(...owners.map((difference) => ({ kind: "owner" as const, text: `${name} ${difference}` })));
    }
  }
  return { verdict, gaps, differences, counts, applications };
}

function listGaps({ plans, exitCode }: Prediction): readonly string[] {
  const reasons = plans.flatMap(({ gaps, objects }) => [
    ...gaps.filter(hidesObjects),
    ...objects.flatMap(({ action, notChecked }) => (action !== "outOfScope" && notChecked) || []),
  ]);
  return [
    ...new Set(reasons.map(({ reason }) => reason)),
    ...(exitCode === exitCodes.unreachable ? ["the cluster did not answer"] : []),
  ];
}

function describeFailure({ plans, stderr }: Prediction): string {
  const findings = plans.flatMap((plan) => [
    ...(plan.findings ?? []),
    ...plan.objects.flatMap((object) => object.findings),
  ]);
  const error = findings.find(({ severity }) => severity === "error");
  return error === undefined ? stderr.trim() : `${error.code}: ${error.message}`;
}

function indexEntries(
  plans: readonly Plan[],
  { namespace: defaultNamespace, repository }: Commit,
): ReadonlyMap<string, readonly Entry[]> {
  const entries = new Map<string, Entry[]>();
  for (const plan of plans) {
    const { objects } = plan;
    const fails = willUnitFail(plan) || objects.some(({ action }) => action === "fail");
    for (const planned of objects) {
      // Files that no Application deploys are planned as kubectl would apply them, which nobody does.
      if (repository?.url && plan.unit.tool !== "argo" && !planned.file.includes(`/${bootstrapFolder}/`)) continue;
      const { kind, namespace = clusterWideKinds.has(kind) ? undefined : defaultNamespace } = planned.object;
      const name = identify(kind, { ...planned.object, namespace });
      // Of a failing sync, the plan says which objects are applied all the same.
      const isOpen =
        !isDeferred(planned) &&
        ((plan.unit.tool === "argo" ? planned.action === "fail" : fails) || planned.action === "notChecked");
      entries.set(name, [...(entries.get(name) ?? []), { planned, isOpen }]);
    }
  }
  return entries;
}

function describeEntry({ planned }: Entry): string {
  return `${isUncertain(planned) ? "maybe " : ""}${planned.action}${isDeferred(planned) ? " later" : ""}`;
}

function findEffect(before: Manifest | undefined, after: Manifest | undefined): Effect {
  if (before === undefined || after === undefined)
    return after !== undefined ? "created" : before !== undefined ? "deleted" : "untouched";
  if (before.metadata.uid !== after.metadata.uid) return "replaced";
  return hasChanged(before, after) ? "changed" : "untouched";
}

function announcesLoss({ planned }: Entry): boolean {
  return (
    !isDeferred(planned) &&
    (planned.action === "delete" || planned.action === "replace" || planned.isDeletedFirst === true)
  );
}

/** The Namespace and the CRD whose deletion takes an object along. */
function listContainers({ kind, metadata }: Manifest, objects: ReadonlyMap<string, Manifest>): readonly string[] {
  const definitions = [...objects]
    .filter(([, object]) => getAt(object, "spec.names.kind") === kind)
    .map(([name]) => name);
  return [`Namespace ${metadata.namespace}`, ...definitions];
}

/**
 * The effects that agree with all that the plans say of one object. Whether an update changes anything is left to its
 * values.
 */
function listExpectedEffects(entries: readonly Entry[], exists: boolean): readonly Effect[] {
  const acting = entries.filter(({ planned }) => !isDeferred(planned));
  const actions = new Set(acting.map(({ planned }) => planned.action));
  if (acting.length === 0) return ["untouched"];
  if (acting.some(({ planned }) => isUncertain(planned))) return ["replaced", "deleted", "changed", "untouched"];
  // If one unit deletes what another applies, the object is lost either way, and only their timing decides whether it
  // comes back.
  if (actions.has("delete")) return actions.size > 1 ? ["replaced", "deleted"] : [exists ? "deleted" : "untouched"];
  if (actions.has("replace"))
    return acting[0]?.planned.object.kind === "Namespace" ? ["replaced", "deleted"] : ["replaced"];
  if (actions.has("create")) return ["created"];
  const hasValues = acting.some(({ planned }) => planned.states?.after !== undefined);
  return actions.has("update") || hasValues ? ["changed", "untouched"] : ["untouched"];
}
