/** Plans a rendered unit: the rendering is analyzed like a file, and its source map leads back to the user's files. */

import { formatCount } from "../../../shared/util/text.ts";
import { buildFails, releaseBlocked } from "../../checks/rules/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import {
  type ApplyUnit,
  describeOnlyRelease,
  getObjectId,
  type UnitDecision,
} from "../../desiredState/deployers/public.ts";
import { findFieldSource, gapCauseByRefusalCode, type RenderProblem } from "../../desiredState/render/public.ts";
import { toolPathEnvVariables } from "../../io/files/public.ts";
import { toSourceLocation } from "../analysis/chartLines.ts";
import { listBuildFailures, listReportedProblems, locateRenderProblem } from "../builds/buildFailures.ts";
import type { UnitBuild } from "../builds/builds.ts";
import { withClusterProblems } from "../builds/clusterProblems.ts";
import { listPreflightGaps } from "../builds/preflight.ts";
import { predictReleaseHooks } from "../builds/releaseHooks.ts";
import { locateObjectSource, mapFindingToSource } from "../builds/sourceLocations.ts";
import { createUnitFinding, listUnitFindings } from "../builds/unitFindings.ts";
import type { UnitFinding } from "../types/findings.ts";
import type { Gap, Plan, RuleSettings } from "../types/plan.ts";
import type { PlannedObject } from "../types/plannedObject.ts";
import type { PlanOptions } from "../types/planOptions.ts";
import type { PlanContext, PlanFragment } from "./fragment.ts";
import { identifyChart, reportLastRelease } from "./lastRelease.ts";
import { planChartCrds } from "./planChartCrds.ts";
import { planFile } from "./planFile.ts";
import { planReleaseOutcome } from "./releaseOutcome.ts";

export function planUnitRendering(context: PlanContext, build: UnitBuild, options: PlanOptions): PlanFragment {
  const { objects, files } = build.rendering;
  const fragment = planFile(context, build.file, options, {
    texts: files,
    locateObject: (document) => locateObjectSource(build, document),
    locateField(document, { kind }, path) {
      const object = objects[document];
      const source = object && findFieldSource(object, path, kind.type);
      return source && toSourceLocation(source);
    },
    locateFinding: (finding) => mapFindingToSource(context.analysis, build, finding),
  });
  const plannedObjects = withHookActions(context, build, fragment.objects ?? []);
  const members = plannedObjects.filter(({ hook }) => hook === undefined);
  const releaseReport = reportLastRelease(context, build, members);
  const isFirstInstall = members.every(({ live }) => live === undefined || live.state === "absent");
  const { rendering } = withClusterProblems(build, context.sources);
  const leftOut = rendering.leftOut?.filter(({ isUpgradeOnly }) => !(isUpgradeOnly && isFirstInstall)) ?? [];
  const findings = listUnitFindings(context.sources, build);
  const renderGaps = listRenderGaps({ ...build, rendering: { ...build.rendering, leftOut } }, findings);
  const outcome = planReleaseOutcome(context, build, members);
  return {
    ...fragment,
    ...outcome,
    objects: [...planChartCrds(context, build, members, options), ...plannedObjects],
    findings,
    chart: identifyChart(context, build),
    notes: [
      ...noteOnlyRelease(build),
      ...(rendering.notes ?? []),
      ...releaseReport.notes,
      ...(context.sources.options.isApplyGiven ? [] : noteOtherHelmMajor(build, members)),
      ...(fragment.notes ?? []),
    ],
    gaps: [
      ...(fragment.gaps ?? []),
      ...renderGaps,
      ...listPreflightGaps(build, context.sources),
      ...listOmittedObjectGaps(build),
      ...releaseReport.gaps,
      ...(outcome.gaps ?? []),
    ],
  };
}

/**
 * Marks the objects that are Helm hooks. Each hook gets the action that the deployer takes, which depends on what the
 * deployer does to an existing object with the same name.
 */
function withHookActions(
  { sources }: PlanContext,
  build: UnitBuild,
  objects: readonly PlannedObject[],
): readonly PlannedObject[] {
  const hooksByKey = new Map(predictReleaseHooks(build, sources).map((hook) => [getObjectId(hook.key), hook]));
  if (hooksByKey.size === 0) return objects;
  return objects.map((object) => {
    const hook = object.unnamed === undefined ? undefined : hooksByKey.get(getObjectId(object.object));
    if (hook === undefined) return object;
    if (object.action !== "create") return { ...object, hook: { isCounted: true } };
    // A hook that fails is already counted through its finding, which fails the whole unit.
    return {
      ...object,
      action: hook.action,
      hook: { isCounted: hook.finding !== undefined && hook.action !== "fail" },
    };
  });
}

function noteOnlyRelease({ release }: UnitBuild): readonly string[] {
  return release?.isOnlyInCluster
    ? [`${describeOnlyRelease(release)}. To use another, or values, name it in .field-ownership.yaml`]
    : [];
}

/**
 * Returns a note if the chart was rendered by a different major version of Helm than the release was applied with,
 * since that alone can cause differences. A release that was last applied client-side is assumed to come from Helm 3.
 */
function noteOtherHelmMajor(
  { rendering: { helmMajor }, release }: UnitBuild,
  objects: readonly PlannedObject[],
): readonly string[] {
  const changedObject = objects.find(
    ({ action, readableRelease }) => action === "update" && readableRelease !== undefined,
  );
  const { applier } = changedObject ?? {};
  if (helmMajor === undefined || !applier?.decided || release?.upgradeFlags?.serverSide !== undefined) return [];
  const releaseMajor = applier.with === "server-side" ? 4 : 3;
  if (releaseMajor === helmMajor) return [];
  return [
    `Helm ${helmMajor} rendered the chart, but release ${release?.name} looks like Helm ${releaseMajor}'s, and the two can render differently. If Helm ${releaseMajor} upgrades it, name that program in ${toolPathEnvVariables.helm}`,
  ];
}

export function listOmittedObjectGaps({ unit, omittedObjectCount = 0 }: RenderedUnit): Plan["gaps"] {
  if (omittedObjectCount === 0) return [];
  return [
    {
      cause: "other-files",
      reason: `${unit.name} also applies ${formatCount(omittedObjectCount, "object")} from other files`,
      isOutsideOpenFile: true,
      nextStep: "Open them, or run Check Workspace",
      ...unit.declaredAt,
    },
  ];
}

/**
 * Returns the findings and gaps of a unit that has no build, such as one that failed to render. `isNamed` is true if
 * the user asked for this unit. `isNamed` and `decision` are passed on to `listBuildFailures`.
 */
export function planRenderProblems(
  renderedUnit: RenderedUnit,
  config: RuleSettings,
  isNamed = true,
  decision?: UnitDecision,
): Pick<Plan, "findings" | "gaps"> {
  const { files } = renderedUnit.rendering;
  const findings = listBuildFailures(renderedUnit, isNamed, decision).flatMap(
    (draft) => createUnitFinding(draft, config, files.get(draft.file)) ?? [],
  );
  return { findings, gaps: listRenderGaps(renderedUnit, findings) };
}

/**
 * Lists a gap for whatever is missing from a unit's rendering: the whole unit, or the inputs that could not be
 * rendered. A problem gets no gap if `findings` already report it as an error.
 */
function listRenderGaps(renderedUnit: RenderedUnit, findings: readonly UnitFinding[]): Plan["gaps"] {
  const { unit, rendering } = renderedUnit;
  if (unit.source.kind === "unavailable") return [createUnrenderedGap(unit)];
  const hasBuildError = findings.some(
    ({ code, severity }) => [buildFails.code, releaseBlocked.code].includes(code) && severity === "error",
  );
  const problems = listReportedProblems(renderedUnit).filter(({ failure }) => failure === undefined || !hasBuildError);
  const problemGaps = problems.map((refusal) => ({
    cause: gapCauseByRefusalCode[refusal.code],
    ...(refusal.isSecretDenied && { cause: "unlisted-kinds" as const, kinds: ["Secret"] }),
    reason: refusal.message,
    ...(refusal.shortMessage !== undefined && { shortReason: refusal.shortMessage }),
    ...(refusal.refusedFile !== undefined && { refusedFile: refusal.refusedFile }),
    nextStep: refusal.nextStep ?? nextStepByRefusalCode[refusal.code],
    ...locateRenderProblem(unit, refusal),
  }));
  return [
    ...problemGaps,
    ...(rendering.staleSources ?? []).map((source): Gap => ({ cause: "stale", ...source, ...unit.declaredAt })),
  ];
}

/** Creates the gap for a unit that is declared but was not rendered. */
export function createUnrenderedGap({ source, declaredAt, name }: ApplyUnit): Gap {
  if (source.kind !== "unavailable")
    return {
      cause: "other-files",
      reason: `only ${name} itself was checked, not what it deploys`,
      nextStep: "Run Check Workspace",
      ...declaredAt,
    };
  return {
    cause: source.cause,
    reason: source.reason,
    nextStep: source.nextStep ?? renderYourselfAdvice,
    ...declaredAt,
  };
}

const renderYourselfAdvice = "Render it yourself and pipe the result into: kubectl ownership check -f -";
const correctInputAdvice = "Correct this and check again";

const nextStepByRefusalCode: Readonly<Record<RenderProblem["code"], string>> = {
  remote: renderYourselfAdvice,
  plugin: renderYourselfAdvice,
  helm: renderYourselfAdvice,
  outside: renderYourselfAdvice,
  tooLarge: renderYourselfAdvice,
  kubectl: "Make the program available and check again",
  unread: "Make sure that the file is there when you apply",
  encrypted: "Unlock it, or put encrypted files out of scope",
  broken: correctInputAdvice,
  failed: correctInputAdvice,
};
