/** The plans of open files. They are assembled from cached per-document results, so a keystroke still costs one document. */

import { listFixesInRange } from "../analysis/fileFixes.ts";
import { listObjects } from "../analysis/fileObjects.ts";
import { createFilesUnit } from "../deployers/applyUnit.ts";
import type { LocatedObject, OpenFile } from "../documents/openFile.ts";
import type { Plan, PlanOptions, VerifyReport } from "../model/plan.ts";
import type { Session } from "../model/session.ts";
import { assemblePlan, getPlanFileName, type PlanContext, type PlanFragment } from "../plan/fragment.ts";
import { describeUnrendered, listOmitted, listRenderGaps, planBuild } from "../plan/planBuild.ts";
import { planDeletions } from "../plan/planDeletions.ts";
import { planFile } from "../plan/planFile.ts";
import type { Build } from "../units/builds.ts";
import type { QueryContext } from "./context.ts";
import { isUnitSaved, listRenderedFixes } from "./fixes.ts";
import { planRewrites } from "./rewrites.ts";
import { createFailedReport } from "./verifications.ts";

export type PlanQueries = Pick<Session, "getPlans" | "objectKeyAt" | "planUnit">;

export function createPlanQueries(context: QueryContext): PlanQueries {
  const { builds, withFile, withObjectAt, getUpToDate } = context;
  return {
    getPlans: (uri, options = {}) =>
      withFile(uri, [], async (file) => {
        const saved = options.fixes === true && (await isUnitSaved(context, file));
        return planOpenFile(context, file, options, saved);
      }),
    objectKeyAt: (uri, offset) => withObjectAt(uri, offset, undefined, ({ summary }) => summary.key),
    async planUnit(unit, uris, options) {
      const fragments: PlanFragment[] = [];
      for (const uri of uris) {
        const file = await getUpToDate(uri, true);
        if (file === undefined) continue;
        const reports = await runDryRuns(context, file, options);
        const planContext = {
          ...createPlanContext(context),
          getDryRun: ({ part, item }: LocatedObject) => reports.get(`${part.start}/${item}`),
        };
        const build = builds.getPinned(file);
        if (options.rewrite !== undefined)
          fragments.push({ rewrites: planRewrites({ ...context, fileAt: planContext.fileAt }, file, build, options.rewrite) });
        fragments.push(...(build === undefined ? [planFile(planContext, file, options)] : planRendered(planContext, build, options)));
      }
      return assemblePlan(unit, fragments);
    },
  };
}

/** The plans of an up-to-date file: its own unit, or one per overlay that may be meant; then the units that it declares. */
export function planOpenFile(context: QueryContext, file: OpenFile, options: PlanOptions = {}, isSaved = false): readonly Plan[] {
  const { builds } = context;
  const planContext = createPlanContext(context, isSaved);
  const texts = new Map([[getPlanFileName(file), file.text]]);
  const planUnitBuild = (build: Build): Plan => ({
    ...assemblePlan(build.unit, planRendered(planContext, build, options)),
    isPartial: builds.isPartial(build.file),
  });

  function planAsWritten(): Plan {
    const unit = createFilesUnit([getPlanFileName(file)], getPlanFileName(file).replace(/^.*[\\/]/, ""));
    const reason = builds.getProblem(file);
    if (reason !== undefined) return assemblePlan(unit, [{ gaps: [{ reason, ...unit.declaredAt }], texts }]);
    return assemblePlan(unit, [planFile(planContext, file, options), planDeletions(planContext, file, texts, options)]);
  }

  const own = [builds.getBuild(file) ?? builds.listCandidates(file)].flat().map(planUnitBuild);
  const refused = builds
    .listRefused(file)
    .map((one) => assemblePlan(one.unit, [{ gaps: [...listRenderGaps(one), ...listOmitted(one)], texts: one.rendering.files }, { texts }]));
  const plans = [...(own.length > 0 ? own : [planAsWritten()]), ...builds.listConfiguredBy(file).map(planUnitBuild), ...refused];
  const unrendered = builds.listDeclaredUnits(file).filter(({ id }) => !plans.some(({ unit }) => unit.id === id));
  return [...plans, ...unrendered.map((unit) => assemblePlan(unit, [{ gaps: [describeUnrendered(unit)], texts }]))];
}

function planRendered(planContext: PlanContext, build: Build, options: PlanOptions): readonly PlanFragment[] {
  return [planBuild(planContext, build, options), planDeletions(planContext, build.file, build.rendering.files, options)];
}

/** `isSaved`: the texts are those on disk, so a fix may be a command that names them. */
export function createPlanContext(context: QueryContext, isSaved = false): PlanContext {
  const { analysis, sources, open, verifications } = context;
  return {
    analysis,
    sources,
    fileAt: (path, text) => open.all().find((file) => file.path === path && file.text === text) ?? open.createDetached(path, text),
    getFileName: (uri) => open.get(uri)?.path ?? uri,
    fixesAt: (file, range, build) =>
      build
        ? listRenderedFixes(context, build, file, range, isSaved && !context.builds.isPartial(build.file))
        : listFixesInRange(analysis, file, range, isSaved ? ["-f", getPlanFileName(file)] : undefined),
    getDryRun: verifications.getReport,
  };
}

/** The server's answers by the position of each object; none unless the caller asks for dry runs. */
async function runDryRuns(
  { analysis, verifications }: QueryContext,
  file: OpenFile,
  { onDryRun }: PlanOptions,
): Promise<ReadonlyMap<string, VerifyReport>> {
  const reports = new Map<string, VerifyReport>();
  if (onDryRun === undefined) return reports;
  for (const object of listObjects(analysis, file)) {
    if (analysis.snapshot(object) === undefined) continue;
    const request = await verifications.plan(object);
    if (!("problem" in request)) onDryRun(request);
    reports.set(
      `${object.part.start}/${object.item}`,
      "problem" in request ? createFailedReport(request.problem) : await verifications.run(object, request),
    );
  }
  return reports;
}
