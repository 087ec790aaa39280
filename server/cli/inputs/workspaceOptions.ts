/** Translates the flags into the options of a session or service. */

import path from "node:path";
import { defaultSettings, settings } from "../../../shared/settings.ts";
import type { InputFileText } from "../../applyPlan/types/public.ts";
import { type KubercApplyFlags, readKubercApplyFlags, toKubectlDefaults } from "../../io/cluster/config/kuberc.ts";
import type { Cluster } from "../../io/cluster/ports.ts";
import { createRepositoryRootFinder, isWithin, type WorkspaceFilesOptions } from "../../io/files/public.ts";
import type { WorkspaceOptions } from "../../repositoryPlan/planner/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import type { CheckInputs, CliEnvironment } from "../model.ts";
import { createCliSourceResolver, type DownloadEnvironment } from "./downloads.ts";
import { createToolEnvironment } from "./namedProgram.ts";

/**
 * Builds session or service options from the flags. With `--live`, no cluster is contacted; without it, `filesOptions`
 * has no globs for saved live objects.
 */
export function toWorkspaceOptions(
  options: Omit<CheckOptions, "inputs">,
  filesOptions: WorkspaceFilesOptions,
  environment: DownloadEnvironment & Pick<CliEnvironment, "cluster" | "now">,
  kuberc: KubercApplyFlags | undefined,
  { remoteChart: typedChart, unit }: Pick<CheckInputs, "remoteChart" | "unit"> = {},
): WorkspaceOptions {
  // Helm's variables say where a release without a context or namespace goes.
  const env = { ...process.env, ...environment.variables };
  const helmVariables = (options.helmfile ?? options.chart) === undefined ? {} : env;
  const configured = unit?.source.kind === "chart" ? unit.source.release.rules : undefined;
  const helmContext = configured?.context === undefined ? helmVariables.HELM_KUBECONTEXT : undefined;
  const helmNamespace = configured?.namespace === undefined ? helmVariables.HELM_NAMESPACE : undefined;
  const context = options.context ?? ((options.helmfile && env.HELMFILE_KUBE_CONTEXT) || helmContext || undefined);
  const loadCluster = async (): Promise<Cluster> => {
    const client = await environment.cluster(options.requestTimeoutMs, options.impersonation);
    return options.allowsProjectConfigContext ? client : refuseProjectConfigContexts(client, context);
  };
  const roots = filesOptions.repositoryRoots ?? filesOptions.roots;
  return {
    settings: {
      ...defaultSettings,
      "apply.manager": options.fieldManager ?? settings["apply.manager"].default,
      "apply.with": options.applyWith ?? settings["apply.with"].default,
      "apply.force": options.forceConflicts ? "on" : options.isForceOff ? "off" : settings["apply.force"].default,
      "live.files": filesOptions.liveGlobs,
      // Running the CLI counts as consent to contact the cluster.
      "cluster.connect": options.live === undefined ? "auto" : "off",
      "cluster.kubeconfig": options.kubeconfig ?? "",
      "cluster.context": context ?? "",
      "cluster.namespace": options.namespace ?? helmNamespace ?? "",
      "owners.inline": "off",
    },
    flags: true,
    isApplyGiven: options.deployCommand !== undefined,
    isOverlayGiven: options.kustomize !== undefined,
    readKubectlDefaults: () => toKubectlDefaults(kuberc),
    upgradeFlags: options.upgradeFlags,
    splitsAddedKeys: options.splitsAddedKeys,
    capabilities: options.capabilities,
    applySetMode: options.recursive ? "found" : "applied",
    trusted: true,
    disk: filesOptions,
    catalog: {
      env: createToolEnvironment(options, environment),
      isBuiltByKubectl: options.deployCommand !== undefined && options.kustomize !== undefined,
      sources: createCliSourceResolver(options, environment, roots, typedChart),
    },
    ...(options.live === undefined ? { cluster: loadCluster } : {}),
    now: environment.now,
    debounceMs: 0,
    objectsPerFile: Number.POSITIVE_INFINITY,
  };
}

/** Reads the kuberc's defaults, which all sessions of a run then share. */
export function readKubercForRun({ variables }: Pick<CliEnvironment, "variables">): KubercApplyFlags | undefined {
  return readKubercApplyFlags({ ...process.env, ...variables });
}

/** Refuses contexts chosen by the repository, so that credentials are sent there only with the user's consent. */
function refuseProjectConfigContexts(cluster: Cluster, ownContext: string | undefined): Cluster {
  const describe: Cluster["describe"] = (target) => {
    const { context = "", chosenBy } = target;
    if (chosenBy?.of !== "context") return cluster.describe(target);
    // The context that the command uses anyway needs no consent.
    const own = cluster.describe({ kubeconfig: target.kubeconfig, context: ownContext, namespace: undefined });
    return "problem" in own || own.context !== context
      ? { problem: `belongs to ${context}; add --context ${context}`, nextStep: `Check it with --context ${context}` }
      : cluster.describe(target);
  };
  return { ...cluster, describe };
}

/**
 * Finds where the upward search for `.field-ownership.yaml` stops: the repository root, so that the working directory
 * doesn't matter. Outside a repository it stops at the working directory for files below it, otherwise at the file's
 * folder.
 */
export function findRepositoryRoots(files: readonly (string | undefined)[], cwd: string): readonly string[] {
  const folders = new Set(files.flatMap((file) => (file === undefined ? [] : [path.dirname(file)])));
  const findRoot = createRepositoryRootFinder();
  return [...new Set([...folders].map((folder) => findRoot(folder) ?? (isWithin(folder, cwd) ? cwd : folder)))];
}

/**
 * Lists the repositories of a release's values files and post-renderer. They may differ from the chart's, as when that
 * was pulled into a temporary folder.
 */
export function listReleaseRoots(
  { chart }: CheckOptions,
  valuesFiles: readonly InputFileText[],
  chartRoots: readonly string[],
  cwd: string,
): readonly string[] {
  if (chart === undefined) return [];
  const findRoot = createRepositoryRootFinder();
  const isElsewhere = (target: string): boolean => !chartRoots.some((root) => isWithin(target, root));
  const valuesFolders = valuesFiles.flatMap(({ path: file }) => (file === undefined ? [] : path.dirname(file)));
  const postRendererFolders = chart.postRenderer === undefined ? [] : [path.resolve(cwd, chart.postRenderer)];
  return [
    ...valuesFolders.filter(isElsewhere).flatMap((folder) => findRoot(folder) ?? []),
    ...postRendererFolders.filter(isElsewhere).map((folder) => findRoot(folder) ?? folder),
  ];
}
