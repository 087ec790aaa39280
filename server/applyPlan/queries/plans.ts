/**
 * Queries for the plans of open files. Plans are assembled from cached per-document results, so a keystroke reanalyzes
 * only one YAML document.
 */

import { type ApplyUnit, getUnitLabel, type SourceLocation } from "../../desiredState/deployers/public.ts";
import { listObjectsOfFile } from "../analysis/fileObjects.ts";
import type { UnitBuild } from "../builds/builds.ts";
import { createSingleFileUnit, type FileUnit, isOwnUnit } from "../builds/fileUnits.ts";
import { findSourceFile } from "../edits/sourceFiles.ts";
import type { PlannedScope } from "../edits/unitObjects.ts";
import type { LocatedObject, OpenFile } from "../openFiles/openFile.ts";
import { assemblePlan, getPlanFileName, type PlanContext, type PlanFragment } from "../plan/fragment.ts";
import { type LinkedObject, linkObjects } from "../plan/linkedObjects.ts";
import {
  createUnrenderedGap,
  listOmittedObjectGaps,
  planRenderProblems,
  planUnitRendering,
} from "../plan/planBuild.ts";
import { planDeletions } from "../plan/planDeletions.ts";
import { planFile } from "../plan/planFile.ts";
import { relateObjects } from "../plan/relateObjects.ts";
import { runUnit } from "../plan/runUnit.ts";
import { applyScope } from "../plan/scope.ts";
import { summarize } from "../plan/summary.ts";
import { toPlan } from "../plan/toPlan.ts";
import type { Gap, Plan, PredictedUnit } from "../types/plan.ts";
import type { DryRunReport } from "../types/plannedObject.ts";
import type { PlanOptions } from "../types/planOptions.ts";
import type { QueryContext } from "./context.ts";
import { findMissingObjects, listNamespaceGaps } from "./otherNamespaces.ts";
import { placeAndDecide } from "./placeAndDecide.ts";
import { resolveUnit } from "./resolutions/resolveUnit.ts";
import { planRewrite } from "./rewrites.ts";

/** See `UnitPlanner.planUnit`. */
export async function planUnit(
  context: QueryContext,
  unit: ApplyUnit,
  uris: readonly string[],
  options: PlanOptions,
): Promise<PredictedUnit> {
  const { builds } = context;
  const fragments: PlanFragment[] = [];
  const linked: LinkedObject[][] = [];
  const plannedScopes: PlannedScope[] = [];
  let builtFile: OpenFile | undefined;
  // The same change in several of a unit's files is a sign of admission, so all are analyzed before any is planned.
  if (uris.length > 1) context.sources.commonChanges.join(await listUpToDateFiles(context, uris));
  const dryRuns = await runDryRuns(context, uris, options);
  for (const uri of uris) {
    const file = await context.getUpToDateFile(uri, true);
    if (file === undefined) continue;
    const planContext = {
      ...createPlanContext(context),
      getDryRun: (object: LocatedObject) => dryRuns.get(identifyByPosition(object)),
    };
    const build = builds.findBuild(file);
    builtFile ??= build?.file;
    if (options.rewrite !== undefined)
      fragments.push({
        rewrites: [
          await planRewrite({ context, file, build }, options.rewrite, planContext.fileAt, options.commandFolder),
        ],
      });
    for (const fragment of build === undefined
      ? [planFile(planContext, file, options)]
      : planBuildWithDeletions(planContext, build, options)) {
      const scope = { context, file, build };
      const { objects = [] } = fragment;
      fragments.push(fragment);
      plannedScopes.push({ scope, objects });
      if (options.links) linked.push(linkObjects(planContext, build?.file ?? file, build, objects));
    }
  }
  const plannedFiles = plannedScopes.map(({ scope, objects }) => ({ file: scope.build?.file ?? scope.file, objects }));
  const namespaceGaps = await listNamespaceGaps(context, plannedFiles);
  const assembled = assemblePlan(unit, [...fragments, { gaps: namespaceGaps }]);
  // An object that seems to be in another namespace would miss everything that it refers to.
  const settled = plannedFiles.map(({ file }) => namespaceGaps.length === 0 || !findMissingObjects(context, file));
  const related = options.links
    ? await relateObjects(
        assembled,
        linked.filter((_, index) => settled[index]).flat(),
        context,
        options.links === "unaffected",
      )
    : assembled;
  const resolved =
    options.resolutions && (await resolveUnit(unit.id, plannedScopes, options.resolutions, options.onDryRun));
  const plan =
    resolved === undefined
      ? related
      : {
          ...related,
          objects: related.objects.map(resolved.complete),
          ...(resolved.recipe && { recipe: resolved.recipe }),
        };
  const wholeUnit = builtFile && (await builds.appliedBy(builtFile, undefined));
  const sentCount = plan.objects.filter(({ removal }) => removal === undefined).length;
  const rendering = typeof wholeUnit === "object" ? wholeUnit.rendering : undefined;
  const hasAllObjects = rendering !== undefined && sentCount >= rendering.objects.length;
  const { assumesHelmEnabled = false, editedHooks } = rendering ?? {};
  return placeAndDecide(context, plan, builtFile, { hasAllObjects, assumesHelmEnabled, editedHooks });
}

async function listUpToDateFiles(context: QueryContext, uris: readonly string[]): Promise<readonly OpenFile[]> {
  const files: OpenFile[] = [];
  for (const uri of uris) {
    const file = await context.getUpToDateFile(uri, true);
    if (file !== undefined) files.push(file);
  }
  return files;
}

/** One of an open file's units, with its plan. */
export interface PlannedFileUnit extends FileUnit {
  readonly plan: Plan;
}

/**
 * Plans an up-to-date file: first its own unit, or one unit per candidate overlay, then the units that it configures or
 * declares.
 */
export function planOpenFile(context: QueryContext, file: OpenFile, options: PlanOptions = {}): readonly Plan[] {
  return planFileUnits(context, file, options).map(({ plan }) => plan);
}

/** Like `planOpenFile`, but cheap enough for each keystroke, since unchanged documents are not planned again. */
export function outlineFileUnits(context: QueryContext, file: OpenFile): readonly PlannedFileUnit[] {
  const units = planFileUnits(context, file, { objectFindings: false });
  return units.map((unit) =>
    unit.plan.unit.source.kind === "files" ? { ...unit, plan: keepLastAnswer(unit.plan, file) } : unit,
  );
}

/**
 * Removes the gaps of half-typed documents from a plan, since their objects are planned from the last valid parse. The
 * gaps are kept if the plan would otherwise report that nothing changes.
 */
function keepLastAnswer(plan: Plan, { parts }: OpenFile): Plan {
  if (plan.gaps.length + plan.leftOut.length === 0) return plan;
  const halfTypedOffsets = new Set(
    parts.filter(({ lastValidParse }) => lastValidParse != null).map(({ start }) => start),
  );
  const isKept = ({ range, file }: SourceLocation): boolean =>
    file !== plan.unit.declaredAt.file || !halfTypedOffsets.has(range.start);
  const lastAnswer = { ...plan, gaps: plan.gaps.filter(isKept), leftOut: plan.leftOut.filter(isKept) };
  return summarize([lastAnswer]).outcome === "unchanged" ? plan : lastAnswer;
}

/** Plans the unit that applies a plain manifest with others, if there is one. By default the plan is an outline. */
export function planEnclosingUnit(
  context: QueryContext,
  file: OpenFile,
  options: PlanOptions = { objectFindings: false },
): PlannedFileUnit | undefined {
  const unit = context.builds.getEnclosingUnit(file);
  return unit && planUnits(context, file, [unit], options)[0];
}

function planFileUnits(context: QueryContext, file: OpenFile, options: PlanOptions): readonly PlannedFileUnit[] {
  const units = context.builds.listUnits(file);
  const plainManifest: FileUnit = { relation: "applies", unit: createSingleFileUnit(getPlanFileName(file)) };
  return planUnits(context, file, units.some(isOwnUnit) ? units : [plainManifest, ...units], options, plainManifest);
}

function planUnits(
  context: QueryContext,
  file: OpenFile,
  units: readonly FileUnit[],
  options: PlanOptions,
  plainManifest?: FileUnit,
): readonly PlannedFileUnit[] {
  const planContext = createPlanContext(context);
  const texts = new Map([[getPlanFileName(file), file.text]]);
  const indexGaps = units.flatMap(({ relation, unit }): Gap | readonly never[] => {
    if (relation !== "unindexed") return [];
    const gap = createUnrenderedGap(unit);
    return { ...gap, reason: `${unit.name}: ${gap.reason}`, isOutsideOpenFile: true };
  });

  function listFragments({ unit, relation, build, failed, problem }: FileUnit): readonly PlanFragment[] {
    if (build !== undefined) return planBuildWithDeletions(planContext, build, options);
    if (failed !== undefined)
      return [
        planRenderProblems(failed, file),
        { gaps: listOmittedObjectGaps(failed), texts: failed.rendering.files },
        { texts },
      ];
    if (problem !== undefined)
      return [{ gaps: [{ cause: "unknown-applier", reason: problem, ...unit.declaredAt }], texts }];
    if (relation === "declares") return [{ gaps: [createUnrenderedGap(unit)], texts }];
    return [planFile(planContext, file, options), planDeletions(planContext, file, texts, options)];
  }

  return units.flatMap((fileUnit): PlannedFileUnit | readonly never[] => {
    const { unit, relation, build, failed } = fileUnit;
    if (relation === "unindexed") return [];
    const fragments = listFragments(fileUnit);
    // The repository index skipped some paths. One of them may hold an overlay that changes this file, so add their
    // gaps.
    const gaps = isOwnUnit(fileUnit) && fragments.some(({ objects = [] }) => objects.length > 0) ? indexGaps : [];
    // A build's name already tells it from its namesakes.
    const name = (build ?? failed)?.name ?? getUnitLabel(unit);
    const namedUnit = name === getUnitLabel(unit) ? unit : { ...unit, name, place: undefined };
    const assembledPlan = assemblePlan(namedUnit, [...fragments, { gaps }]);
    const isExcerpt = Boolean(build?.omittedObjectCount);
    const hasAllObjects =
      build !== undefined && !isExcerpt && build.rendering.leftOut === undefined && !build.rendering.mayBeIncomplete;
    const prediction = placeAndDecide(
      context,
      assembledPlan,
      build?.file ?? (fileUnit === plainManifest ? file : undefined),
      {
        hasAllObjects,
        assumesHelmEnabled: build?.rendering.assumesHelmEnabled === true,
      },
    );
    const decidedPlan = toPlan(runUnit(prediction));
    const accepted = [...file.outOfScope, ...(build?.file.outOfScope ?? [])];
    const plan = accepted.length === 0 ? decidedPlan : applyScope(decidedPlan, () => accepted);
    return { ...fileUnit, plan: build === undefined ? plan : { ...plan, isPartial: isExcerpt } };
  });
}

function planBuildWithDeletions(
  planContext: PlanContext,
  build: UnitBuild,
  options: PlanOptions,
): readonly PlanFragment[] {
  return [
    planUnitRendering(planContext, build, options),
    planDeletions(planContext, build.file, build.rendering.files, options),
  ];
}

export function createPlanContext(context: QueryContext): PlanContext {
  const { analysis, sources, verifications } = context;
  return {
    analysis,
    sources,
    fileAt: (path, text) => findSourceFile(context, path, text),
    getDryRun: verifications.getReport,
  };
}

/** Sends the dry runs of all files together if `onDryRun` is set, and returns the reports by `identifyByPosition`. */
async function runDryRuns(
  context: QueryContext,
  uris: readonly string[],
  { onDryRun }: PlanOptions,
): Promise<ReadonlyMap<string, DryRunReport>> {
  if (onDryRun === undefined) return new Map();
  const { analysis, verifications } = context;
  const entries = (await listUpToDateFiles(context, uris))
    .flatMap((file) => listObjectsOfFile(analysis, file))
    .filter((object) => analysis.getSnapshot(object) !== undefined)
    .map(async (object) => [identifyByPosition(object), await verifications.verify(object, onDryRun)] as const);
  return new Map(await Promise.all(entries));
}

function identifyByPosition({ file, yamlDocument, objectIndex }: LocatedObject): string {
  return `${yamlDocument.start}/${objectIndex}/${file.uri}`;
}
