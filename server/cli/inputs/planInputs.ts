/** Turns the input flags into plans. Every command that takes `-f`, `-k` or `--helm` starts here. */

import path from "node:path";
import { hideLogin } from "../../../shared/masking/commandValues.ts";
import { formatNextStep } from "../../../shared/ownership/model/nextStep.ts";
import { type Hidden, hidePlan } from "../../applyPlan/masking/public.ts";
import {
  countActions,
  formatUnitCounts,
  listFindings,
  listSentObjects,
  splitPreexisting,
} from "../../applyPlan/plan/public.ts";
import type { ChangedFile, Plan, PlanFinding, PlanOptions } from "../../applyPlan/types/public.ts";
import { buildFails } from "../../checks/rules/public.ts";
import type { RenderCaches } from "../../desiredState/catalog/public.ts";
import { describeOnlyRelease, getRepositoryRelativeName } from "../../desiredState/deployers/public.ts";
import { allowsBlocking, getDisplayName, listCrdsLazily, rememberDiskReads } from "../../io/files/public.ts";
import { getSourceCacheFolder } from "../../io/remoteSources/public.ts";
import { openOwnershipService } from "../../repositoryPlan/planner/public.ts";
import { isInShard } from "../../repositoryPlan/selection/shards.ts";
import { createUnknownCluster } from "../../repositoryPlan/simulation/unknownCluster.ts";
import { failsOnLoss } from "../exitCode.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import type { CliEnvironment, PlanRun } from "../model.ts";
import { listInputProblems, listStderrNotes, noteConflictOfDryRun } from "../reports/notes.ts";
import { isSavedCluster, parseSavedCluster } from "../saved/format.ts";
import { createMaskedSecretFilter, createReplayCluster } from "../saved/replay.ts";
import { printLine } from "../terminal/printable.ts";
import { createProgressLine } from "../terminal/progress.ts";
import { describeSimulation, mergeSubmoduleRoots, openBase } from "./baseInputs.ts";
import { correctGuessedRelease, findOtherOnlyRelease, hintIfReleaseNotInCluster } from "./chart.ts";
import { isOwnDump } from "./exportInputs.ts";
import { describeUnreadable, type InputReadResult, readCrdFiles, readInputs } from "./inputs.ts";
import { addKubectlConditions } from "./kubectlConditions.ts";
import { createKubercGapAdder, noteKubercDefaults } from "./kubercGaps.ts";
import { addNewerFlagsGap } from "./newerFlags.ts";
import { listLinkedRootProblems, planRefusedInputs, screenInputs } from "./refusedInputs.ts";
import { decideReleaseAccess } from "./releaseAccess.ts";
import { describeSkippedDocuments, describeSyntaxErrors, parseLiveFiles } from "./savedContents.ts";
import {
  describeSkippedFolders,
  liveSubfolderAdvice,
  readSavedInputs,
  toSavedLiveFilesOptions,
} from "./savedInputs.ts";
import { readCheckInputs } from "./subject.ts";
import { respellTypedPaths } from "./typedPaths.ts";
import { findRepositoryRoots, listReleaseRoots, readKubercForRun, toWorkspaceOptions } from "./workspaceOptions.ts";

export interface PlanRequest extends PlanOptions {
  /** If true, all objects of an apply unit are planned even if the inputs name only one of its manifests. */
  readonly whole?: boolean;
  /** Set by a command that plans the same inputs several times. */
  readonly renderCaches?: RenderCaches;
  /**
   * Set if the plans are printed as a report. Unchecked objects that the user has accepted are then marked as out of
   * scope. A chart or kustomization that the user named also gets a plan even if it fails to render.
   */
  readonly isForReport?: boolean;
  /**
   * Receives each note that is produced when planning finishes. If absent, the notes are printed to stderr immediately.
   */
  readonly onNote?: (line: string) => void;
  /** Receives each error about an input. If absent, the errors are printed to stderr immediately. */
  readonly onError?: (line: string) => void;
  /**
   * Called with each plan as it arrives. The returned plan is stored instead, so that large parts can be dropped early.
   */
  readonly transformPlan?: (plan: Hidden<Plan>, getFileName: PlanRun["getFileName"]) => Plan;
}

/** These print the plan, which has the assumptions and the gaps itself. */
const formatsWithPlan: readonly CheckOptions["output"][] = ["plan", "github", "gitlab", "sarif"];

const largeRunFileCount = 2_000;
const largeRunLength = 8_000_000;

/**
 * Plans the inputs, and prints on stderr how they are applied and what was not checked. Undefined where they cannot be
 * read.
 */
export async function planInputs(
  typedOptions: CheckOptions,
  typedEnvironment: CliEnvironment,
  request: PlanRequest = {},
): Promise<PlanRun | undefined> {
  const { options, environment } = await respellTypedPaths({ options: typedOptions, environment: typedEnvironment });
  // Cache disk reads only if the process does nothing else, since that cache is process-wide. Exempt the source cache
  // folder, which downloads change during the plan.
  const cacheFolder = getSourceCacheFolder({ ...process.env, ...environment.variables });
  const forgetDiskReads = allowsBlocking() ? rememberDiskReads(cacheFolder) : undefined;
  return planAgainstLiveSource(options, environment, request).finally(forgetDiskReads);
}

/** Chooses the source of live objects: the base revision, saved objects, a saved cluster or the real cluster. */
async function planAgainstLiveSource(
  options: CheckOptions,
  environment: CliEnvironment,
  request: PlanRequest,
): Promise<PlanRun | undefined> {
  const planWithoutCluster = (name: string, offlineOptions: CheckOptions): Promise<PlanRun | undefined> =>
    planWithSavedLiveFiles(
      { inputs: [], problems: [] },
      { ...offlineOptions, allowsProjectConfigContext: true },
      { ...environment, cluster: async () => createUnknownCluster(name) },
      request,
    );
  const { base, live } = options;
  if (base !== undefined) return planWithoutCluster(base, options);
  const savedLiveFiles = await readSavedInputs(options, environment);
  if (live !== undefined && isOwnDump(options, savedLiveFiles.inputs, environment.cwd))
    return planWithoutCluster(live, { ...options, live: undefined });
  const savedClusterFile = savedLiveFiles.inputs.find(({ text }) => isSavedCluster(text));
  if (savedClusterFile === undefined) return planWithSavedLiveFiles(savedLiveFiles, options, environment, request);
  const savedCluster =
    savedLiveFiles.inputs.length === 1
      ? parseSavedCluster(savedClusterFile.text)
      : { problem: "save wrote it, so give it to --live by itself" };
  if ("problem" in savedCluster)
    return void printLine(
      environment.stderr,
      `error: ${describeUnreadable(savedClusterFile.name, savedCluster.problem)}`,
    );
  const filterMaskedObjects = createMaskedSecretFilter(savedCluster);
  const { transformPlan = (plan) => plan } = request;
  return planWithSavedLiveFiles(
    { inputs: [], problems: savedLiveFiles.problems },
    { ...options, live: undefined, allowsProjectConfigContext: true },
    { ...environment, cluster: async () => createReplayCluster(savedCluster, savedClusterFile.name) },
    {
      ...request,
      transformPlan: (plan, getFileName) => transformPlan({ ...plan, ...filterMaskedObjects(plan) }, getFileName),
    },
  );
}

/** Does the work of `planInputs`. `savedLiveFiles` are the files given with `--live`, already read. */
async function planWithSavedLiveFiles(
  savedLiveFiles: InputReadResult,
  options: CheckOptions,
  environment: CliEnvironment,
  request: PlanRequest,
): Promise<PlanRun | undefined> {
  const { cwd } = environment;
  const progress = createProgressLine(environment);
  const printNote = (line: string): void => {
    progress.clear();
    printLine(environment.stderr, line);
  };
  const readOptions = { ...environment, recursive: options.recursive };
  const subject = await readCheckInputs(options, environment);
  const crds = await readCrdFiles(options.crds, readOptions);
  const releaseManifests = await readInputs(options.released === undefined ? [] : [options.released], readOptions);
  const fatalProblems = [...savedLiveFiles.problems, ...crds.problems, ...releaseManifests.problems];
  const printErrors = (problems: readonly string[]): undefined => {
    for (const problem of problems) (request.onError ?? printNote)(`error: ${problem}`);
  };
  for (const warning of listFlagWarnings(options)) (request.onNote ?? printNote)(`warning: ${warning}`);
  const { unit } = subject;
  const candidateInputs = subject.inputs.filter(({ text }) => subject.inputs.length === 1 || !isSavedCluster(text));
  if (fatalProblems.length > 0 || (candidateInputs.length === 0 && unit === undefined))
    return printErrors([...subject.problems, ...fatalProblems]);

  const inputRoots = findRepositoryRoots(
    unit && unit.source.kind !== "files"
      ? [path.resolve(cwd, unit.declaredAt.file)]
      : candidateInputs.map((input) => input.path ?? subject.anchor),
    cwd,
  );
  const repositoryRoots =
    (options.base ?? options.changedSince) === undefined
      ? [...new Set([...inputRoots, ...listReleaseRoots(options, candidateInputs, inputRoots, cwd)])]
      : await mergeSubmoduleRoots(inputRoots, cwd);
  const base = await openBase(options, repositoryRoots, environment);
  if (base !== undefined && "problem" in base) return printErrors([...subject.problems, base.problem]);
  const { inputs, refused, ...screened } = await screenInputs(candidateInputs);
  // With -k, skip the refused inputs: they are the files that the build reads, and the build reports them itself.
  const refusalProblems = [
    ...(base === undefined ? [] : await listLinkedRootProblems(base.revision, environment)),
    ...(options.kustomize === undefined ? screened.problems : []),
    ...(await screenInputs([...savedLiveFiles.inputs, ...releaseManifests.inputs], true)).problems,
  ];
  if (refusalProblems.length > 0) {
    base?.close();
    return printErrors([...subject.problems, ...refusalProblems]);
  }
  const inputProblems = subject.problems.filter((problem) => !base?.hadProblem(problem));
  printErrors(inputProblems);
  for (const problem of subject.problems)
    if (base?.hadProblem(problem)) printNote(`not counted, as on the base branch: ${problem}`);
  // Collect the CRDs among the inputs, so that a custom resource applied together with its CRD is checked against that
  // schema.
  const inputCrds = inputs.flatMap(({ text, name, path = name }) =>
    listCrdsLazily(text, getDisplayName(path, repositoryRoots)),
  );
  const filesOptions = {
    ...(await toSavedLiveFilesOptions(options, cwd)),
    repositoryRoots,
    definitions: [...crds.definitions, ...inputCrds],
  };
  const kuberc = readKubercForRun(environment);
  for (const note of noteKubercDefaults(options, kuberc)) (request.onNote ?? printNote)(note);
  const workspaceOptions = toWorkspaceOptions(options, filesOptions, environment, kuberc, subject);
  const service = openOwnershipService({
    ...workspaceOptions,
    catalog: { ...workspaceOptions.catalog, ...request.renderCaches },
    released: releaseManifests.inputs.map(({ text }) => text).join("\n---\n"),
  });
  const displayNamesByPath = new Map(inputs.map(({ name, path = name }) => [path, name]));
  const getFileName = (file: string): string =>
    displayNamesByPath.get(file) ?? (path.isAbsolute(file) ? path.relative(cwd, file) || "." : file);

  const isLargeRun =
    inputs.length > largeRunFileCount || inputs.reduce((sum, { text }) => sum + text.length, 0) > largeRunLength;
  if (isLargeRun && options.changedSince === undefined) environment.prepareForLargeRun?.();
  const addKubercGap = createKubercGapAdder(options, kuberc);
  const applyScope = (analyzedPlan: Plan): Plan => {
    const { deployCommand } = options;
    const plan = addKubectlConditions(addNewerFlagsGap(addKubercGap(analyzedPlan), deployCommand), deployCommand);
    return request.isForReport ? service.applyScope(plan, options.outOfScope) : plan;
  };
  const plans: Hidden<Plan>[] = [];
  const unaffectedPlans: Hidden<Plan>[] = [];
  const plansOfOldFindings: Hidden<Plan>[] = [];
  let changedFiles: readonly ChangedFile[] = [];
  const caveat = base?.isSimulated ? { caveat: describeSimulation(base.name) } : {};
  try {
    progress.start(inputs.length);
    const units = await service.findUnits(inputs, {
      only: unit,
      whole: request.whole === true,
      base: base && { ...base, inputs: (await screenInputs(base.inputs)).inputs },
      shard: options.shard,
      accepted: options.outOfScope,
    });
    if (options.changedSince !== undefined)
      printNote(`the changes since ${base?.name} affect ${formatUnitCounts(units)}`);
    const planOptions = {
      ...request,
      ...toDryRunOptions(options, printNote),
      readReleases: decideReleaseAccess(options, environment, unit, (problem) => printNote(`warning: ${problem}`)),
      ignoresHints: request.isForReport === true && options.output !== "json" && options.failOn !== "hint",
      onProgress: progress.show,
      ...(request.resolutions && { resolutions: { ...request.resolutions, onChartSearch: progress.showChartSearch } }),
    };
    for await (const analyzedPlan of service.analyze(units, {
      ...planOptions,
      ...(subject.isReleaseGuessed && { states: true }),
    })) {
      const plan = hidePlan(analyzedPlan, options);
      if (plan.isUnaffected) {
        unaffectedPlans.push({ ...plan, ...applyScope(plan) });
        continue;
      }
      const isRequestedUnit =
        plan.unit.id === unit?.id && (options.chart !== undefined || subject.needsRenderToValidate === true);
      const unreadableReason = isRequestedUnit ? explainUnrenderable(applyScope(plan)) : undefined;
      if (unreadableReason !== undefined) {
        printErrors([
          describeUnreadable(hideLogin(options.chart?.folder ?? options.kustomize ?? ""), unreadableReason),
        ]);
        if (!request.isForReport) return undefined;
        return {
          plans: [plan],
          getFileName,
          repositoryRoots,
          fileCount: Math.max(1, inputs.length),
          isComplete: false,
          ...caveat,
        };
      }
      const guessedChart =
        isRequestedUnit && subject.isReleaseGuessed && options.base === undefined ? options.chart : undefined;
      const onlyRelease = guessedChart && unit && (await findOtherOnlyRelease(service, unit, analyzedPlan));
      if (guessedChart !== undefined && onlyRelease !== undefined) {
        printNote(`${describeOnlyRelease(onlyRelease)}; for another, pass --release NAME`);
        const releaseOptions = {
          ...options,
          namespace: onlyRelease.namespace,
          chart: { ...guessedChart, release: onlyRelease.name },
        };
        return await planWithSavedLiveFiles(savedLiveFiles, releaseOptions, environment, request);
      }
      const correctedChartFlags = guessedChart && correctGuessedRelease(guessedChart, analyzedPlan);
      if (correctedChartFlags !== undefined && correctedChartFlags.release === undefined)
        printNote(
          "no Helm release owns these objects, so they are checked as applied from helm template; to check helm upgrade, pass --release NAME",
        );
      if (correctedChartFlags !== undefined)
        return await planWithSavedLiveFiles(
          savedLiveFiles,
          { ...options, chart: correctedChartFlags },
          environment,
          request,
        );
      if (isRequestedUnit && subject.isReleaseGuessed && options.base === undefined)
        hintIfReleaseNotInCluster(plan).forEach(printNote);
      const [changePlan, oldFindings] = splitPreexisting(
        applyScope(request.transformPlan?.(plan, getFileName) ?? plan),
      );
      plans.push({ ...plan, ...changePlan });
      if (oldFindings !== undefined) plansOfOldFindings.push({ ...plan, ...oldFindings });
    }
    for (const plan of planRefusedInputs(refused, plans, repositoryRoots, base?.revision))
      if (isInShard(plan.unit, options.shard) && (!plan.isUnaffected || base?.keepsUnaffected))
        (plan.isUnaffected ? unaffectedPlans : plans).push(hidePlan(applyScope(plan)));
    if (base !== undefined && request.isForReport) {
      const { outOfScope: accepted, shard } = options;
      const allFiles = await service.accountForFiles({
        plans,
        isInScope: base.isInScope,
        accepted,
        isShard: shard !== undefined,
      });
      const isOwn = ({ file, isCountedInPlan }: ChangedFile): boolean =>
        isCountedInPlan === true || isInShard({ id: getRepositoryRelativeName(file, repositoryRoots) }, shard);
      changedFiles = allFiles.filter(isOwn);
    }
  } finally {
    progress.clear();
    service.dispose();
    base?.close();
  }
  // What the `--live` files hold besides matters only if some object was not found in them.
  const savedContents = lacksSavedObject(plans) ? parseLiveFiles(savedLiveFiles.inputs, options.recursive) : [];
  const savedFileErrors = describeSyntaxErrors(savedContents, "error");
  const objectFiles = plans.flatMap(({ objects }) => objects.map(({ file }) => file));
  const fileCount = new Set([...displayNamesByPath.keys(), ...objectFiles]).size;
  const planRun = {
    plans,
    getFileName,
    repositoryRoots,
    fileCount,
    hasOnlyAffectedUnits: options.changedSince !== undefined,
    failsOnLoss: failsOnLoss(options),
    lossPassedBy: failsOnLoss(options) || options.isFailOnImplied ? undefined : options.failOn,
    isComplete: inputProblems.length + savedFileErrors.length === 0,
    ...(base && { preexisting: [...plansOfOldFindings, ...unaffectedPlans.filter(hasProblems)], changedFiles }),
    ...caveat,
  };
  const folderWarnings = lacksSavedObject(plans) ? describeSkippedFolders(savedLiveFiles, liveSubfolderAdvice) : [];
  for (const line of [
    ...savedFileErrors,
    ...folderWarnings,
    ...(options.deployCommand?.isDryRun ? noteConflictOfDryRun(plans) : []),
    ...describeSkippedDocuments(savedContents),
    ...(formatsWithPlan.includes(options.output) ? listInputProblems(planRun) : listStderrNotes(planRun, options.live)),
  ])
    (request.onNote ?? printNote)(line);
  return planRun;
}

/** Words the flags that are accepted, and not followed. */
function listFlagWarnings({ deployCommand }: CheckOptions): readonly string[] {
  return (deployCommand?.lenientFlags ?? []).map(
    (flag) => `${flag} is not followed, so an unknown field may be reported that your command lets through`,
  );
}

/**
 * Explains why an overlay or chart that the user named rendered no objects. Returns undefined if the cause is an
 * encrypted file: that is not an error in the input, so it is only reported as not checked.
 */
function explainUnrenderable({ objects, findings, gaps }: Plan): string | undefined {
  if (objects.length > 0) return undefined;
  const failure = findings.find(({ code }) => code === buildFails.code);
  // An input that only the real apply has is no fault of the unit's.
  const gap = gaps.find(({ cause }) => !["encrypted", "stale", "unknown-input"].includes(cause));
  if (failure !== undefined) return failure.detail;
  if (gap === undefined) return undefined;
  return gap.nextStep === undefined ? gap.reason : `${gap.reason}. ${formatNextStep(gap.nextStep)}`;
}

function hasProblems(plan: Plan): boolean {
  const isProblem = ({ severity }: PlanFinding): boolean => severity === "error" || severity === "warning";
  return countActions([plan]).notChecked > 0 || listFindings([plan]).some(isProblem);
}

/** Builds the plan options for `--verify`, which prints a note before each request that it sends. */
function toDryRunOptions({ verify }: CheckOptions, printNote: (line: string) => void): PlanOptions {
  if (!verify) return {};
  return {
    onDryRun: ({ object, context, server, as }) =>
      printNote(`dry run: sending ${object} to context ${context} (${server}), as ${as}`),
  };
}

function lacksSavedObject(plans: readonly Plan[]): boolean {
  return listSentObjects(plans).some(({ live }) => live.state === "off");
}
