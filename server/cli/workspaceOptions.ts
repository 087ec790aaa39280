/** Translates the flags into the options of a session or service. */

import { existsSync } from "node:fs";
import { stat } from "node:fs/promises";
import path from "node:path";
import { defaultSettings, settings } from "../../shared/settings.ts";
import type { Cluster } from "../cluster/ports.ts";
import type { FilesOptions } from "../files/files.ts";
import { isWithin } from "../files/findFiles.ts";
import { findProgramOutside } from "../files/findProgram.ts";
import { toolVariables } from "../files/findTool.ts";
import type { WorkspaceOptions } from "../service/factory.ts";
import type { CheckOptions } from "./arguments.ts";
import { createCliResolver } from "./fetchFlags.ts";
import { extensions } from "./inputs.ts";
import type { Environment } from "./model.ts";

/** With saved live objects no cluster is asked; without, `saved` holds no globs. */
export function toWorkspaceOptions(
  options: Omit<
    CheckOptions,
    "inputs" | "kustomize" | "chart" | "output" | "color" | "crds" | "verify" | "strict" | "released" | "readRelease"
  > &
    Partial<Pick<CheckOptions, "chart">>,
  saved: FilesOptions,
  environment: Pick<Environment, "cluster" | "now" | "variables">,
): WorkspaceOptions {
  const cluster = async (): Promise<Cluster> => {
    const client = await environment.cluster(options.requestTimeoutMs);
    return options.useFileContext ? client : refuseRepositoryContexts(client);
  };
  const env = { ...process.env, ...environment.variables };
  // `--helm` asks for the user's helm, wherever their PATH has it. A chart that is merely found never runs one from the repository.
  if (options.chart !== undefined) env[toolVariables.helm] ||= findProgramOutside("helm", [], env);
  return {
    settings: {
      ...defaultSettings,
      "apply.manager": options.fieldManager ?? settings["apply.manager"].default,
      "apply.with": options.applyWith ?? settings["apply.with"].default,
      "apply.force": options.forceConflicts ? "on" : settings["apply.force"].default,
      "live.files": saved.liveGlobs,
      // Running the CLI counts as consent to contact the cluster.
      "cluster.connect": options.live === undefined ? "auto" : "off",
      "cluster.kubeconfig": options.kubeconfig ?? "",
      "cluster.context": options.context ?? "",
      "cluster.namespace": options.namespace ?? "",
      "owners.inline": "off",
    },
    flags: true,
    upgradeFlags: options.upgradeFlags,
    capabilities: options.capabilities,
    together: options.recursive ? "found" : "applied",
    trusted: true,
    disk: saved,
    catalog: { env, sources: createCliResolver(options.fetch, saved.repositoryRoots ?? saved.roots, env) },
    ...(options.live === undefined ? { cluster } : {}),
    now: environment.now,
    debounceMs: 0,
    objectsPerFile: Number.POSITIVE_INFINITY,
  };
}

/** Refuses contexts chosen by the repository, so that credentials are sent there only with the user's consent. */
function refuseRepositoryContexts(cluster: Cluster): Cluster {
  const describe: Cluster["describe"] = (target) => {
    const { context = "", chosenBy } = target;
    return chosenBy?.of === "context" ? { problem: `belongs to ${context}; add --context ${context}` } : cluster.describe(target);
  };
  return { ...cluster, describe };
}

/** `--live` as globs: a file, or the manifests' extensions in a folder. */
export async function toSavedFilesOptions(
  { live, recursive }: Pick<CheckOptions, "live" | "recursive">,
  cwd: string,
): Promise<FilesOptions> {
  if (live === undefined) return { roots: [cwd], liveGlobs: [] };
  const given = path.resolve(cwd, live);
  const isFolder = await stat(given).then(
    (stats) => stats.isDirectory(),
    () => false,
  );
  if (!isFolder) return { roots: [path.dirname(given)], liveGlobs: [path.basename(given)] };
  return { roots: [given], liveGlobs: extensions.map((extension) => `${recursive ? "**/" : ""}*${extension}`) };
}

/**
 * Finds where the upward search for `.field-ownership.yaml` stops: the repository root, so that the working directory doesn't
 * matter. Outside a repository it stops at the working directory for files below it, otherwise at the file's folder.
 */
export function findRepositoryRoots(files: readonly (string | undefined)[], cwd: string): readonly string[] {
  const folders = new Set(files.flatMap((file) => (file === undefined ? [] : [path.dirname(file)])));
  return [...new Set([...folders].map((folder) => findRepositoryRoot(folder) ?? (isWithin(folder, cwd) ? cwd : folder)))];
}

function findRepositoryRoot(folder: string): string | undefined {
  for (let at = folder; ; at = path.dirname(at)) {
    if (existsSync(path.join(at, ".git"))) return at;
    if (at === path.dirname(at)) return undefined;
  }
}
