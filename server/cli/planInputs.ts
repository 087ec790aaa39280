/** From the flags that name inputs to their plans. Every command that takes `-f`, `-k` or `--helm` starts here. */

import path from "node:path";
import { splitDocuments } from "../../shared/manifest/documents.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import { formatCount } from "../../shared/ownership/words.ts";
import { parseCrds } from "../files/customKinds.ts";
import { getDisplayName } from "../files/findFiles.ts";
import { type Changes, listChangedFiles } from "../files/gitChanges.ts";
import type { Plan, PlanOptions } from "../model/plan.ts";
import { listSentObjects } from "../plan/summary.ts";
import { openService } from "../service/factory.ts";
import type { CheckOptions } from "./arguments.ts";
import { correctGuessedRelease, noteMissingRelease } from "./chart.ts";
import { describePartlyUnreadable, describeUnreadable, type Input, type Inputs, readCrdFiles, readInputs } from "./inputs.ts";
import type { Environment, PlanRun } from "./model.ts";
import { listNotes } from "./notes.ts";
import { printLine } from "./printable.ts";
import { createProgress } from "./progress.ts";
import { isSavedCluster, parseSavedCluster } from "./saved/format.ts";
import { createMaskedValueFilter, replayCluster } from "./saved/replay.ts";
import { readSubject } from "./subject.ts";
import { findRepositoryRoots, toSavedFilesOptions, toWorkspaceOptions } from "./workspaceOptions.ts";

export interface PlanRequest extends PlanOptions {
  /** Plans all objects of a unit even where only one of its manifests is named. */
  readonly whole?: boolean;
  /** Sees each plan as it arrives, and returns what is to be kept of it. */
  readonly reduce?: (plan: Plan, getFileName: PlanRun["getFileName"]) => Plan;
}

const manyFiles = 2_000;

/** Plans the inputs, and prints on stderr how they are applied and what was not checked. Undefined where they cannot be read. */
export async function planInputs(options: CheckOptions, environment: Environment, request: PlanRequest = {}): Promise<PlanRun | undefined> {
  const saved = await readInputs(options.live === undefined ? [] : [options.live], { ...environment, recursive: options.recursive });
  const recording = saved.inputs.find(({ text }) => isSavedCluster(text));
  if (recording === undefined) return planWith(saved, options, environment, request);
  const cluster =
    saved.inputs.length === 1 ? parseSavedCluster(recording.text) : { problem: "save wrote it, so give it to --live by itself" };
  if ("problem" in cluster) return void printLine(environment.stderr, `error: ${describeUnreadable(recording.name, cluster.problem)}`);
  const withoutMasked = createMaskedValueFilter(cluster);
  const { reduce = (plan) => plan } = request;
  return planWith(
    { inputs: [], problems: saved.problems },
    { ...options, live: undefined, useFileContext: true },
    { ...environment, cluster: async () => replayCluster(cluster, recording.name) },
    { ...request, reduce: (plan, getFileName) => reduce(withoutMasked(plan), getFileName) },
  );
}

/** `saved`: the files of `--live`. */
async function planWith(
  saved: Inputs,
  options: CheckOptions,
  environment: Environment,
  request: PlanRequest,
): Promise<PlanRun | undefined> {
  const { cwd } = environment;
  const progress = createProgress(environment);
  const printNote = (line: string): void => {
    progress.clear();
    printLine(environment.stderr, line);
  };
  const reading = { ...environment, recursive: options.recursive };
  const subject = await readSubject(options, environment);
  const crds = await readCrdFiles(options.crds, reading);
  const released = await readInputs(options.released === undefined ? [] : [options.released], reading);
  const fatal = [...saved.problems, ...crds.problems, ...released.problems];
  for (const problem of [...subject.problems, ...fatal]) printNote(`error: ${problem}`);
  const { unit } = subject;
  const inputs = subject.inputs.filter(({ text }) => subject.inputs.length === 1 || !isSavedCluster(text));
  if (fatal.length > 0 || (inputs.length === 0 && unit === undefined)) return undefined;

  const repositoryRoots = findRepositoryRoots(
    unit ? [path.resolve(cwd, unit.declaredAt.file)] : inputs.map((input) => input.path ?? subject.anchor),
    cwd,
  );
  const changed = await findChanges(options, repositoryRoots, environment);
  if ("problem" in changed) return void printNote(`error: --changed-since: ${changed.problem}`);
  // A custom resource that is applied together with its CRD is judged by it.
  const own = inputs.flatMap(({ text, name, path = name }) => parseCrds(text, getDisplayName(path, repositoryRoots)).definitions);
  const disk = { ...(await toSavedFilesOptions(options, cwd)), repositoryRoots, definitions: [...crds.definitions, ...own] };
  const service = openService({
    ...toWorkspaceOptions(options, disk, environment),
    released: released.inputs.map(({ text }) => text).join("\n---\n"),
  });
  const names = new Map(inputs.map(({ name, path = name }) => [path, name]));
  const getFileName = (file: string): string => names.get(file) ?? (path.isAbsolute(file) ? path.relative(cwd, file) || "." : file);

  if (inputs.length > manyFiles && options.changedSince === undefined) environment.limitHeapGrowth?.();
  const plans: Plan[] = [];
  try {
    const units = await service.findUnits(inputs, {
      only: unit,
      whole: request.whole === true,
      changed: changed.changes,
      shard: options.shard,
    });
    if (changed.changes !== undefined)
      printNote(`the changes since ${options.changedSince} affect ${formatCount(units.length, "apply unit")}`);
    const planOptions = { ...request, ...toClusterOptions(options, printNote), onProgress: progress.show };
    for await (const plan of service.analyze(units, { ...planOptions, ...(subject.isReleaseGuessed && { states: true }) })) {
      const isSubject = plan.unit.id === unit?.id && (options.chart !== undefined || subject.mustRender === true);
      const [gap] = isSubject && plan.objects.length === 0 ? plan.gaps : [];
      if (gap !== undefined)
        return void printNote(
          `error: ${describeUnreadable(options.chart?.folder ?? options.kustomize ?? "", [gap.reason, gap.nextStep ?? []].flat().join(". "))}`,
        );
      const chart =
        isSubject && subject.isReleaseGuessed && options.chart !== undefined ? correctGuessedRelease(options.chart, plan) : undefined;
      if (chart !== undefined && chart.release === undefined)
        printNote(
          "no Helm release owns these objects, so they are checked as applied from helm template; to check helm upgrade, pass --release NAME",
        );
      if (chart !== undefined) return await planWith(saved, { ...options, chart }, environment, request);
      if (isSubject && subject.isReleaseGuessed) noteMissingRelease(plan).forEach(printNote);
      plans.push(request.reduce?.(plan, getFileName) ?? plan);
    }
  } finally {
    progress.clear();
    service.dispose();
  }
  const malformed = findMalformedSaved(plans, saved.inputs);
  const fileCount = new Set([...names.keys(), ...plans.flatMap(({ objects }) => objects.map(({ file }) => file))]).size;
  const run = { plans, getFileName, repositoryRoots, fileCount, isComplete: subject.problems.length + malformed.length === 0 };
  for (const line of [...malformed, ...listNotes(run, options.live)]) printNote(line);
  return run;
}

async function findChanges(
  { changedSince }: CheckOptions,
  repositoryRoots: readonly string[],
  { variables }: Environment,
): Promise<{ readonly changes?: Changes } | { readonly problem: string }> {
  if (changedSince === undefined) return {};
  const [root, ...others] = repositoryRoots;
  if (root === undefined || others.length > 0) return { problem: "the inputs must be files of one Git repository" };
  return listChangedFiles(root, changedSince, { ...process.env, ...variables });
}

/** `--verify` and `--read-release` announce each request before it is sent. */
function toClusterOptions({ verify, readRelease }: CheckOptions, printNote: (line: string) => void): PlanOptions {
  return {
    ...(verify && {
      onDryRun: ({ object, context, server, as }) => printNote(`dry run: sending ${object} to context ${context} (${server}), as ${as}`),
    }),
    ...(readRelease && {
      readReleases: {
        onRead: (release, parts) =>
          printNote(`reading the Secret of Helm's ${release}: only its ${parts} ${parts === "manifest" ? "is" : "are"} used`),
        onProblem: (problem) => printNote(`warning: ${problem}`),
      },
    }),
  };
}

/** Whether all saved objects parse matters only where an object was not found among them. */
function findMalformedSaved(plans: readonly Plan[], saved: readonly Input[]): readonly string[] {
  if (!listSentObjects(plans).some(({ live }) => live.state === "off")) return [];
  return saved.flatMap(({ name, text }) =>
    splitDocuments(text)
      .map((document) => parseDocument(document.text))
      .filter(({ kind }) => kind === "broken")
      .map(({ problems }) => `error: ${describePartlyUnreadable(name, problems[0]?.message ?? "it does not parse")}`),
  );
}
