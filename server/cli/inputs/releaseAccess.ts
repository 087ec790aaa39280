/** Decides which Helm releases a command reads, and whether a chart may get their stored credentials. */

import path from "node:path";
import { isAddress } from "../../../shared/util/address.ts";
import type { PlanOptions } from "../../applyPlan/types/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import { mayHoldTemplate } from "../../desiredState/render/public.ts";
import { findRepositoryRoot, isWithin } from "../../io/files/public.ts";
import { findContentCache, findRepositoryCache, getSourceCacheFolder } from "../../io/remoteSources/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import type { CliEnvironment } from "../model.ts";
import { createToolEnvironment } from "./namedProgram.ts";

/**
 * A template or a values file can print a password in any encoding, and the workspace's files may be a stranger's. So
 * they get the stored credentials only on request.
 */
export function decideReleaseAccess(
  { readRelease, released, base, chart }: Pick<CheckOptions, "readRelease" | "released" | "base" | "chart">,
  { cwd, variables }: Pick<CliEnvironment, "cwd" | "variables">,
  namedUnit: ApplyUnit | undefined,
  onProblem: (problem: string) => void,
): PlanOptions["readReleases"] {
  // The releases of `--base` are simulated from the repository, and hold nothing from a cluster.
  if (base !== undefined) return { scope: "all", passesCredentials: true };
  if (readRelease === true) return { scope: "all", passesCredentials: true, onProblem };
  if (readRelease === false || released !== undefined) return undefined;
  const isIndependent =
    isIndependentOfWorkspace(namedUnit) &&
    !mayPlantDownloads(cwd, createToolEnvironment({ chart }, { cwd, variables }));
  return { scope: "rendered", passesCredentials: isIndependent };
}

function isIndependentOfWorkspace(unit: ApplyUnit | undefined): boolean {
  if (unit?.source.kind !== "chart") return false;
  const { remote, values, flags, postRenderer, rules } = unit.source.release;
  const areValuesRemote = values.every((source) => typeof source === "string" && isAddress(source));
  // A pipeline may fill a flag from a file or a branch's name, and many charts pass values through `tpl`.
  const hasTemplate = flags.some(mayHoldTemplate);
  return remote !== undefined && areValuesRemote && !hasTemplate && postRenderer === null && rules === undefined;
}

/** A pipeline may keep a cache, or Helm's list of repositories, in the checkout, where a commit can replace a chart. */
function mayPlantDownloads(cwd: string, env: NodeJS.ProcessEnv): boolean {
  const root = findRepositoryRoot(cwd) ?? cwd;
  const helmConfig = env.HELM_REPOSITORY_CONFIG || env.HELM_CONFIG_HOME || env.XDG_CONFIG_HOME || env.HOME;
  return [getSourceCacheFolder(env), helmConfig, findRepositoryCache(env), findContentCache(env)].some(
    (one) => one && isWithin(path.resolve(cwd, one), root),
  );
}
