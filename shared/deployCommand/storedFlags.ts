/** The flags of a Helm command that `.field-ownership.yaml` may hold, under `helmFlags`. */

import type { HelmDeployCommand } from "./command.ts";
import { toWords } from "./flagSyntax.ts";
import { parseDeployCommand } from "./parseCommand.ts";

/** None of these reads a file, runs a program or chooses a cluster, which a workspace must not decide. */
const storableFlagNames: ReadonlySet<string> = new Set([
  ...["set", "set-string", "set-json", "set-literal"],
  ...["reset-values", "reuse-values", "reset-then-reuse-values"],
  ...["create-namespace", "take-ownership", "skip-crds", "no-hooks", "skip-schema-validation"],
  ...["server-side", "force-conflicts", "force", "force-replace"],
  ...["atomic", "rollback-on-failure", "cleanup-on-fail"],
]);

export function isStorableFlag(name: string): boolean {
  return storableFlagNames.has(name);
}

/** Each text is one flag, as `--name` or `--name=VALUE`. Undefined if one is anything else, or may not be stored. */
export function parseStoredFlags(texts: readonly string[]): HelmDeployCommand | undefined {
  const command = parseDeployCommand(toWords(["helm", "upgrade", "RELEASE", "CHART", ...texts]));
  if (command?.action !== "upgrade" || command.problems.length > 0) return undefined;
  return command.flags.length === texts.length && command.flags.every(({ flag }) => isStorableFlag(flag.name))
    ? command
    : undefined;
}
