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
  { readRelease, released, base }: Pick<CheckOptions, "readRelease" | "released" | "base">,
  { ask, variables }: Pick<CliEnvironment, "ask" | "variables">,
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
  const { remote, values, flags, postRenderer, rules } = unit.source.release;
  const areValuesRemote = values.every((source) => typeof source === "string" && isAddress(source));
  // A pipeline may fill a flag from a file or a branch's name, and many charts pass values through `tpl`.
  const hasTemplate = flags.some((flag) => /\{\\?\{|\\u007b/i.test(flag));
  return remote !== undefined && areValuesRemote && !hasTemplate && postRenderer === null && rules === undefined;
}
