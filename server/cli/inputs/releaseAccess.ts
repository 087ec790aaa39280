/** Decides which Helm releases a command reads, and whether a chart may get their stored values. */

import type { ApplyUnit } from "../../repository/deployers/public.ts";
import type { PlanOptions } from "../../unit/types/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import type { CliEnvironment } from "../model.ts";
import { isAddress } from "./pathArguments.ts";

/**
 * Stored values may hold passwords, and a template or a values file can print them in any encoding. A pipeline may check
 * a stranger's files, so there the values reach the workspace's files only on request.
 */
export function decideReleaseAccess(
  { readRelease, released, base }: CheckOptions,
  { ask, variables }: CliEnvironment,
  namedUnit: ApplyUnit | undefined,
  onProblem: (problem: string) => void,
): PlanOptions["readReleases"] {
  // The releases of `--base` are simulated from the repository, and hold nothing from a cluster.
  if (base !== undefined) return { scope: "all", rendersValues: true };
  if (readRelease === true) return { scope: "all", rendersValues: true, onProblem };
  if (readRelease === false || released !== undefined) return undefined;
  const isOnTerminal = ask !== undefined && !variables.CI;
  return { scope: "rendered", rendersValues: isOnTerminal || isIndependentOfWorkspace(namedUnit) };
}

function isIndependentOfWorkspace(unit: ApplyUnit | undefined): boolean {
  if (unit?.source.kind !== "chart") return false;
  const { remote, values, postRenderer, rules } = unit.source.release;
  const areValuesRemote = values.every((source) => typeof source === "string" && isAddress(source));
  return remote !== undefined && areValuesRemote && postRenderer === null && rules === undefined;
}
