/** What `check` takes from `resolve`: the trials behind its advice, and the command with which it ends. */

import { mayHoldSecret } from "../../../shared/deployCommand/toolFlags.ts";
import { hideLogin } from "../../../shared/masking/commandValues.ts";
import { composeCommandLine } from "../../../shared/ownership/wording/kubectlCommands.ts";
import type { ResolutionRequest } from "../../applyPlan/types/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import { scopeFlags } from "../flags/ciFlags.ts";
import { applyMethodFlags, clusterFlags, inputFlags, managerFlags } from "../flags/flagGroups.ts";
import type { FlagGroup } from "../flags/flags.ts";
import { combineFlags, type ParsedFlags } from "../flags/flags.ts";
import { maskingFlags } from "../flags/maskingFlags.ts";

/** For its advice `check` tries this many disputed fields, so that a run with hundreds stays quick. */
const maxTriedDisputes = 25;

/**
 * Creates the request for the resolutions that `check` reports. A report that lists them all has no limit, so that its
 * keys do not depend on its size.
 */
export function createCheckRequest(tries: ResolutionRequest["tries"]): ResolutionRequest {
  const countsByUnit = new Map<string, number>();
  function admits(unitId: string, disputeCount: number): boolean {
    // Count per unit, so that a unit which is planned again as part of its commit counts once.
    countsByUnit.set(unitId, disputeCount);
    return [...countsByUnit.values()].reduce((sum, count) => sum + count, 0) <= maxTriedDisputes;
  }
  return {
    tries,
    choose: ({ severity }) => (severity === "error" ? "recommended" : undefined),
    ...(tries !== "all" && { admits }),
  };
}

/** `resolveCommand` is undefined if this run's inputs cannot be repeated. */
export function describeResolveStep(resolveCommand: string | undefined): string {
  return `To choose: ${resolveCommand ?? "kubectl ownership resolve, with the same inputs"}`;
}

/** The flags whose values are safe to print again. Any other, such as `--set`, may hold a secret. */
const repeatableFlags: readonly string[] = [
  "filename",
  "recursive",
  "kustomize",
  "helm",
  "release",
  "values",
  "chart-version",
  "post-renderer",
  "post-renderer-args",
  "helmfile",
  "namespace",
  "context",
  "kubeconfig",
  "use-file-context",
  "live",
  "crds",
  "field-manager",
  "server-side",
  "force-conflicts",
  "apply-with",
  "released",
  "read-release",
  "out-of-scope",
  "show-hidden",
];

/** The `resolve` command with the inputs of this command line; undefined if they cannot be repeated. */
export function composeResolveCommand(allFlags: ParsedFlags): string | undefined {
  const { command, ownFlags: parsedFlags = allFlags } = allFlags.deploy ?? {};
  const givenFlags = resolveInputFlags.flags.filter(({ name }) => parsedFlags.list(name).length > 0);
  const words = givenFlags.flatMap(({ name, short, value }) => {
    const flag = short === undefined ? `--${name}` : `-${short}`;
    if (value !== undefined) return parsedFlags.list(name).flatMap((text) => [flag, text]);
    return parsedFlags.getBoolean(name) ? flag : `--${name}=false`;
  });
  const commandWords = command === undefined ? [] : ["--", ...command.words.map(({ text }) => text)];
  const allWords = [...words, ...parsedFlags.positionals, ...commandWords];
  // The address of a chart may hold a login.
  const isRepeatable =
    givenFlags.every(({ name }) => repeatableFlags.includes(name)) &&
    !command?.flags.some(({ flag, value }) => mayHoldSecret(flag) || value.text === "-") &&
    !allWords.some((word) => word === "-" || hideLogin(word) !== word);
  return isRepeatable ? composeCommandLine(["kubectl", "ownership", "resolve", ...allWords]) : undefined;
}

export const resolveInputFlags: FlagGroup<Omit<CheckOptions, "output" | "color" | "verify" | "strict">> = combineFlags(
  inputFlags,
  clusterFlags,
  managerFlags,
  applyMethodFlags,
  scopeFlags,
  maskingFlags,
);
