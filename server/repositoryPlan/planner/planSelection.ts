/**
 * Renders and plans one unit in a session of its own, so that a broken unit cannot affect another and its memory is
 * freed at once.
 */

import { dirname } from "node:path";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { couldBeManifest } from "../../../shared/manifest/couldBeManifest.ts";
import { isGeneratedFile } from "../../../shared/manifest/generatedFiles.ts";
import { isLockedByGitCrypt } from "../../../shared/manifest/gitCrypt.ts";
import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import type { LastReleaseReader, ReleasePrefetcher } from "../../applyPlan/liveState/public.ts";
import { listRenderedSettings } from "../../applyPlan/masking/public.ts";
import {
  createSourceTexts,
  listFindings,
  locateSyntaxError,
  mayBreakOwnReference,
  planRenderProblems,
} from "../../applyPlan/plan/public.ts";
import type {
  InputFileText,
  Plan,
  PlanFinding,
  PlanningSession,
  PlanOptions,
  PredictedUnit,
  RuleSettings,
  SessionOptions,
} from "../../applyPlan/types/public.ts";
import { buildFails } from "../../checks/rules/public.ts";
import { isFullyTraced, type RenderedUnit, type Workspace } from "../../desiredState/catalog/public.ts";
import {
  type ApplyUnit,
  findDeployer,
  getToolProfile,
  type UnitDecision,
} from "../../desiredState/deployers/public.ts";
import {
  type CertainFailure,
  hasFieldSetInFile,
  type RenderContext,
  type RenderedObject,
} from "../../desiredState/render/public.ts";
import type { Cluster } from "../../io/cluster/ports.ts";
import { isWithin, readTextFile, type WorkspaceFiles } from "../../io/files/public.ts";
import { listPrerequisites, type Prerequisite } from "../ordering/prerequisites.ts";
import type { UnitSelection } from "../selection/selectUnits.ts";
import {
  createConfigErrorPlan,
  createCrashPlan,
  createUnusedFilePlan,
  isUnusedComponent,
  withRefusedDocuments,
  withUnusedInputs,
} from "../selection/unplannedInputs.ts";
import { type KeptSessions, withSession } from "./keptSessions.ts";
import { fetchLiveController } from "./liveController.ts";
import { createHelmReleaseReader, findReleaseAccess, type HelmReleaseReader } from "./releaseReads.ts";
import { withSharedTrials } from "./sharedTrials.ts";
import { collectTracedText } from "./tracedText.ts";

export interface Planner extends Workspace, LastReleaseReader, ReleasePrefetcher {
  render(
    unit: ApplyUnit,
    context: Pick<RenderContext, "trace" | "tracedText" | "signal" | "readLastRelease">,
  ): Promise<RenderedUnit>;
  readonly keptSessions?: KeptSessions | undefined;
  /** The rule severities and ignores for a file. */
  getRuleConfig(file: string): RuleSettings;
  /** `views` give the session another view of the cluster and the files. */
  openSession(
    rendered: RenderedUnit | undefined,
    options?: PlanOptions & Pick<SessionOptions, "onEarlyFinding">,
    views?: SessionViews,
  ): PlanningSession;
}

interface SessionViews {
  wrapCluster(cluster: Cluster): Cluster;
  wrapFiles(files: WorkspaceFiles): WorkspaceFiles;
}

export interface PlannedSelection {
  readonly plan: PredictedUnit;
  /** The units that the planned unit's objects declare. */
  readonly childUnits: readonly ApplyUnit[];
  readonly prerequisites?: readonly Prerequisite[];
}

export async function planSelectedUnit(
  planner: Planner,
  selection: UnitSelection,
  options: PlanOptions,
): Promise<PlannedSelection> {
  const skippedPlan =
    createConfigErrorPlan(planner.files, selection) ?? (selection.isUnused && createUnusedFilePlan(selection, planner));
  if (skippedPlan) return { plan: skippedPlan, childUnits: [] };
  const stopPrefetch = startHelmReleasePrefetch(planner, selection, options);
  return renderAndPlan(planner, selection, selection.runsHere ? { ...options, runsHere: true } : options)
    .then((planned) => ({ ...planned, plan: withUnknownDeployerGap(planned.plan, selection) }))
    .catch((error: unknown) => ({ plan: createCrashPlan(selection, error), childUnits: [] }))
    .finally(stopPrefetch);
}

/** A plan in which nothing was checked needs no second reason. */
function withUnknownDeployerGap(plan: PredictedUnit, { unknownDeployer }: UnitSelection): PredictedUnit {
  const checked = unknownDeployer && plan.objects.find(({ action }) => action !== "notChecked");
  if (unknownDeployer === undefined || checked === undefined) return plan;
  return { ...plan, gaps: [...plan.gaps, { ...unknownDeployer, file: checked.file, range: checked.range }] };
}

/** Sends the requests that need no rendering while Helm runs. Returns a function that stops them. */
function startHelmReleasePrefetch(
  planner: Planner,
  { unit, isWhole }: UnitSelection,
  options: PlanOptions,
): () => void {
  const controller = new AbortController();
  // Ignore errors: the later search for the release's objects repeats a failed request, and reports it.
  if (isWhole && getToolProfile(unit).charts.isStandaloneRelease && unit.source.kind === "chart")
    planner
      .prefetchRelease(
        unit,
        { name: unit.source.release.name, searchesObjects: findReleaseAccess(planner, options) === undefined },
        controller.signal,
      )
      .catch(() => undefined);
  return () => controller.abort();
}

async function renderAndPlan(
  planner: Planner,
  selection: UnitSelection,
  options: PlanOptions,
): Promise<PlannedSelection> {
  const { unit, inputs, isWhole } = selection;
  if (unit.source.kind === "files") {
    const { plan, childUnits } = await planPlainManifests(planner, selection, options);
    const namedManifests = inputs.filter(
      ({ path, isNamed }) =>
        isNamed && (selection.isRequested || path === undefined || planner.files.getRole(path).kind === "manifest"),
    );
    return { plan: withRefusedDocuments(plan, namedManifests, planner.getRuleConfig), childUnits };
  }

  // Manifests that the unit passes on unchanged are analyzed as written: a rendering has lost their comments and
  // spelling.
  const writtenInputs = (unit.source.kind === "kustomization" ? inputs : [])
    .filter((input) => isManifestAppliedAsWritten(planner, input))
    // A generated manifest is patched in the overlay, which only its rendering or its deployer leads to.
    .filter(({ text }) => unit.deployer !== undefined || !isGeneratedFile(text));
  const releaseReads = createHelmReleaseReader(planner, unit, options);
  const render = (trace: "objects" | "fields", tracedText?: string): Promise<RenderedUnit> =>
    planner
      .render(unit, {
        trace,
        tracedText,
        ...releaseReads.renderContext,
        ...(options.signal && { signal: options.signal }),
      })
      .then(withSharedTrials);
  const needsFieldTracing = options.locations === true || (!isWhole && writtenInputs.length < inputs.length);
  const renderedUnit = await render(needsFieldTracing ? "fields" : "objects");
  // A kustomize component may not work when it is built alone: its patches fail without the objects of a kustomization
  // that uses it, and its variables have no values.
  const needsIncluder = ({ refusal, objects }: RenderedUnit["rendering"]): boolean =>
    refusal?.code === "failed" || objects.some(({ value }) => printJson(value).includes("${"));
  if (isUnusedComponent(selection) && needsIncluder(renderedUnit.rendering))
    return { plan: createUnusedFilePlan(selection, planner), childUnits: [] };
  if (renderedUnit.rendering.refusal !== undefined)
    return planUnrenderableUnit(planner, selection, renderedUnit, options);

  const unchangedInputs = renderedUnit.isPinned ? [] : writtenInputs;
  const isSetByInputs = (object: RenderedObject): boolean =>
    inputs.some(({ path = "" }) => hasFieldSetInFile(object, path));
  // Select all objects if no rendered field comes from the inputs. An input may be a patch that only deletes fields,
  // which cannot be traced and so may affect any object.
  const selectsAllObjects =
    isWhole || (unchangedInputs.length === 0 && !renderedUnit.rendering.objects.some(isSetByInputs));
  const isSelectedObject = (object: RenderedObject): boolean => selectsAllObjects || isSetByInputs(object);
  const unchangedPaths = new Set(unchangedInputs.map(({ path }) => path));
  const needsRenderedCheck = (object: RenderedObject): boolean =>
    isSelectedObject(object) && !unchangedPaths.has(object.sources.get("")?.file);

  // Trials of edits and the states of objects need the sources of all fields.
  const tracesOnlyFindings =
    options.ignoresHints === true &&
    !(options.resolutions || options.states || options.snapshots) &&
    renderedUnit.release !== undefined &&
    unit.deployer === undefined;

  // A conflict always needs its location. So Helm traces a chart while the remaining objects are analyzed.
  let tracing: Promise<RenderedUnit> | undefined;
  const onEarlyFinding: SessionOptions["onEarlyFinding"] = (finding) => {
    if (tracing !== undefined || finding.severity !== "error" || !finding.isDisputed) return;
    tracing = Promise.resolve().then(() => render("fields"));
    tracing.catch(() => undefined);
  };
  // A kept session would call the listener of an earlier plan.
  const tracesEarly = !needsFieldTracing && !tracesOnlyFindings && renderedUnit.release && !options.keepsSessions;

  const sessionPlan = await withSession(
    planner.keptSessions,
    {
      unit,
      options,
      inputs: unchangedInputs,
      build: { rendered: renderedUnit, isWanted: needsRenderedCheck },
      open: () => planner.openSession(renderedUnit, tracesEarly ? { ...options, onEarlyFinding } : options),
    },
    async (session, hasNewObjects) => {
      const uris = unchangedInputs.map(({ name }) => name);
      const planRenderedUnit = (unitToPlan: RenderedUnit, planOptions: PlanOptions): Promise<PredictedUnit> =>
        planAfterClusterReads(
          session,
          unit,
          [...uris, session.openRenderedUnit(unitToPlan, needsRenderedCheck)],
          planOptions,
          hasNewObjects ? releaseReads : undefined,
          unitToPlan.release,
        );
      if (needsFieldTracing || isFullyTraced(renderedUnit)) return planRenderedUnit(renderedUnit, options);
      // Dry runs and trials of resolutions are costly, so they are left out of this first plan, which may be discarded.
      const { onDryRun, resolutions, ...firstOptions } = options;
      const untracedPlan = await planRenderedUnit(renderedUnit, firstOptions);
      // Tracing each field to its source takes extra kustomize or Helm runs, so do it only if there are findings to
      // locate.
      const isAtKind = createKindFindingTest(renderedUnit, options);
      const isLocated = (finding: PlanFinding): boolean =>
        unchangedPaths.has(finding.file) || isAtKind(finding) || isAboutRelease(finding, renderedUnit);
      const isIgnored = ({ severity, isDisputed }: PlanFinding): boolean =>
        options.ignoresHints === true && renderedUnit.release !== undefined && severity === "hint" && !isDisputed;
      const findings = listFindings([untracedPlan]).filter((finding) => !isIgnored(finding));
      const needsTrials =
        resolutions !== undefined && (resolutions.listsAllSteps || findings.some(({ isDisputed }) => isDisputed));
      const { links } = untracedPlan;
      // Most upgrades drop a key of a ConfigMap. If another unit needs it, the plan points at the ConfigMap's template.
      const hasLinksToLocate =
        links?.isOpen && hasOwnSources(renderedUnit) && (!tracesOnlyFindings || mayBreakOwnReference(links));
      if (!hasLinksToLocate && findings.every(isLocated))
        return onDryRun || needsTrials ? planRenderedUnit(renderedUnit, options) : untracedPlan;
      const tracedText =
        tracesOnlyFindings && !hasLinksToLocate
          ? collectTracedText(
              findings.filter((finding) => !isLocated(finding)),
              renderedUnit.rendering.objects,
            )
          : undefined;
      const tracedUnit = await (tracing ?? render("fields", tracedText));
      return planRenderedUnit(tracedUnit.rendering.refusal === undefined ? tracedUnit : renderedUnit, options);
    },
  );
  // No run of Helm outlasts its unit, even if the finding that started it has vanished.
  await tracing;
  // Give the plan the deployer object as built, since other units refer to this unit by that object. A parent's build
  // may set the object's namespace and dependencies.
  const { deployer, source } = renderedUnit.unit;
  const unitPlan = withUnusedInputs(
    deployer === undefined ? sessionPlan : { ...sessionPlan, unit: { ...sessionPlan.unit, deployer, source } },
    renderedUnit,
    inputs.filter(({ path }) => !unchangedPaths.has(path)),
  );
  const plan = { ...unitPlan, listRenderedSettings: () => listRenderedSettings(renderedUnit) };
  const unitWithSelectedObjects = {
    ...renderedUnit,
    rendering: { ...renderedUnit.rendering, objects: renderedUnit.rendering.objects.filter(isSelectedObject) },
  };
  return {
    plan: options.snapshots && renderedUnit.release !== undefined ? { ...plan, release: renderedUnit.release } : plan,
    prerequisites: plan.unit.deployer === undefined ? [] : listPrerequisites(plan, renderedUnit),
    childUnits: await planner.catalog.findChildUnits(selectsAllObjects ? renderedUnit : unitWithSelectedObjects),
  };
}

/** Whether a finding concerns a whole release and stands in none of its templates, so that tracing would not move it. */
function isAboutRelease(finding: PlanFinding, { release, rendering }: RenderedUnit): boolean {
  const isInTemplateOf = ({ sources }: RenderedObject): boolean =>
    sources.get("")?.file === finding.file && !sources.get("")?.isDeclaration;
  return release !== undefined && finding.object === undefined && !rendering.objects.some(isInTemplateOf);
}

/** False for a packed or fetched chart without values or patches. All its fields are located at its declaration. */
function hasOwnSources({ release, rendering }: RenderedUnit): boolean {
  if (release === undefined || release.deployer !== undefined || release.postRenderer) return true;
  return release.values.length > 0 || rendering.objects.some(({ sources }) => !sources.get("")?.isDeclaration);
}

/**
 * Returns a test for whether a finding is already at its object's `kind`, so that tracing fields would not move it. On
 * a cluster without their CRDs, most units have no other finding. With `states`, all fields must be traced anyway.
 */
function createKindFindingTest(
  { rendering }: RenderedUnit,
  { states }: PlanOptions,
): (finding: PlanFinding) => boolean {
  if (states) return () => false;
  const kindPositions = new Set(
    rendering.objects.flatMap(({ sources }) => {
      const source = sources.get("/kind");
      return source?.key === undefined || source.isDeclaration ? [] : `${source.key.start} ${source.file}`;
    }),
  );
  return ({ file, range, path }) => kindPositions.has(`${range.start} ${file}`) && printPath(path) === ".kind";
}

function isManifestAppliedAsWritten({ catalog, files }: Planner, { path = "", text }: InputFileText): boolean {
  return (
    !isLockedByGitCrypt(text) && files.getRole(path).kind === "manifest" && catalog.findUnitsUsing(path).length <= 1
  );
}

async function planPlainManifests(
  planner: Planner,
  { unit, inputs }: UnitSelection,
  options: PlanOptions,
): Promise<PlannedSelection> {
  const uris = inputs.map(({ name }) => name);
  const releaseReads = createHelmReleaseReader(planner, unit, options);
  const plan = await withSession(
    planner.keptSessions,
    { unit, options, inputs, open: () => planner.openSession(undefined, options) },
    (session, hasNewObjects) =>
      planAfterClusterReads(session, unit, uris, options, hasNewObjects ? releaseReads : undefined),
  );
  const manifests = inputs.filter(({ path }) => path === undefined || planner.files.getRole(path).kind === "manifest");
  const declaredUnits = await Promise.all(
    manifests.map(({ name, path = name, text }) => planner.catalog.findUnitsDeclaredIn(path, text)),
  );
  return { plan: markSyntaxErrors(plan, inputs), childUnits: declaredUnits.flat() };
}

/** Marks skipped documents that have YAML syntax errors as broken, because kubectl then rejects the whole file. */
function markSyntaxErrors(plan: Plan, inputs: readonly InputFileText[]): Plan {
  const filesWithObjects = new Set(
    [...plan.objects, ...plan.leftOut.filter(({ broken }) => broken)].map(({ file }) => file),
  );
  const appliedTextsByPath = new Map(
    inputs.flatMap(({ name, path = name, text, isNamed }) =>
      isNamed || filesWithObjects.has(path) ? [[path, text]] : [],
    ),
  );
  const leftOut = plan.leftOut.map((document) => {
    const { file, range, broken, isObject } = document;
    if (isObject) return document;
    const parsed = parseDocument(appliedTextsByPath.get(file)?.slice(range.start, range.end) ?? "");
    const [firstProblem] = parsed.problems;
    const syntaxError = locateSyntaxError(parsed, range.start);
    if (syntaxError === undefined || firstProblem === undefined) return document;
    const start = range.start + firstProblem.range.start;
    const reason = broken
      ? document.reason
      : `line ${plan.texts.positionAt(file, start).line + 1}: ${firstProblem.message}`;
    return { ...document, broken: true, reason, syntaxError, range: { start, end: range.end } };
  });
  return { ...plan, leftOut };
}

/**
 * Plans a unit that cannot be rendered and reports it as a failure or a gap. Its plain manifests are still checked, and
 * its syntax errors reported.
 */
async function planUnrenderableUnit(
  planner: Planner,
  selection: UnitSelection,
  renderedUnit: RenderedUnit,
  options: PlanOptions,
): Promise<PlannedSelection> {
  const inputs = renderedUnit.isPinned ? [] : withoutChartContent(planner, selection);
  const { plan, childUnits } = await planPlainManifests(planner, { ...selection, inputs }, options);
  const { refusal } = renderedUnit.rendering;
  const config = planner.getRuleConfig(refusal?.file ?? "");
  const decision = refusal?.failure && (await decideOnFailedBuild(planner, renderedUnit.unit, refusal.failure));
  const planProblems = (levels = config.levels) =>
    planRenderProblems(renderedUnit, { ...config, levels }, isNamedUnit(selection), decision);
  const problems = planProblems();
  // A syntax error is reported once: as the failure of the build if that is certain, and otherwise as a broken input.
  const isFailure = problems.findings.some(({ severity }) => severity === "error");
  const leftOut = plan.leftOut.filter(({ broken, file }) => broken && !(isFailure && file === refusal?.file));
  const { findings, gaps } = leftOut.some(({ file }) => file === refusal?.file)
    ? planProblems({ [buildFails.code]: "off" })
    : problems;
  const textsByPath = new Map([
    ...renderedUnit.rendering.files,
    ...selection.inputs.map(({ name, path = name, text }) => [path, text] as const),
  ]);
  for (const { file, range } of gaps) {
    if (range.end === 0 || textsByPath.has(file)) continue;
    const text = await readTextFile(file, maxFileBytes.gapLocation).catch(() => undefined);
    if (text !== undefined) textsByPath.set(file, text);
  }
  return {
    plan: {
      ...plan,
      findings,
      gaps,
      leftOut,
      unrenderedUnit: renderedUnit.unit,
      texts: createSourceTexts(textsByPath),
    },
    childUnits,
  };
}

/** A chart's objects come only from its rendering, whatever manifests lie in its folder. */
function withoutChartContent({ files }: Planner, { unit, inputs }: UnitSelection): readonly InputFileText[] {
  const isChartFile = ({ path = "" }: InputFileText): boolean =>
    unit.source.kind === "chart" && files.getRole(path).kind === "chart";
  const chartFolders = inputs.filter(isChartFile).map(({ path = "" }) => dirname(path));
  return inputs.filter(({ path = "", text, isNamed }) => {
    const isStrayManifest = !isNamed && chartFolders.some((folder) => isWithin(path, folder)) && couldBeManifest(text);
    return files.getRole(path).kind !== "template" && !isStrayManifest;
  });
}

async function decideOnFailedBuild(
  planner: Planner,
  { deployer: controller, declaredAt }: ApplyUnit,
  { chart }: CertainFailure,
): Promise<UnitDecision | undefined> {
  const decide = findDeployer({ controller })?.decide;
  if (controller === undefined || decide === undefined) return undefined;
  const liveController = await fetchLiveController(planner.openSession(undefined), controller, declaredAt.file);
  return decide({ controller, liveController, chart });
}

/** Whether the user named the unit, its folder or a file in that folder. */
function isNamedUnit({ unit: { source }, inputs, isRequested }: UnitSelection): boolean {
  const isNamedEntry = ({ path: file = "", isNamed, isInNamedFolder }: InputFileText): boolean =>
    Boolean(isNamed || isInNamedFolder) && source.kind === "kustomization" && dirname(file) === source.folder;
  return isRequested === true || inputs.some(isNamedEntry);
}

/** `releaseReads` is undefined if the session has its releases already. */
export async function planAfterClusterReads(
  session: PlanningSession,
  unit: ApplyUnit,
  uris: readonly string[],
  options: PlanOptions,
  releaseReads: HelmReleaseReader | undefined,
  release?: RenderedUnit["release"],
): Promise<PredictedUnit> {
  await releaseReads?.loadLastReleases(session, uris, release);
  await session.waitForAllLiveReads(uris);
  // The field managers found in the first round may require further reads.
  await session.waitForAllLiveReads(uris);
  return session.planUnit(unit, uris, options);
}
