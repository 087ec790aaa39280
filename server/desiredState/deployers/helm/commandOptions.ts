/** Turns the flags of a Helm command into a release's options, for the command line and for `helmFlags` alike. */

import type { GivenFlag, HelmFields } from "../../../../shared/deployCommand/command.ts";
import { findWord, isOn } from "../../../../shared/deployCommand/fields.ts";
import { parseFlagBoolean } from "../../../../shared/deployCommand/flagSyntax.ts";
import type { Release, UpgradeFlags } from "../../render/public.ts";

export type SkipOptions = Pick<Release, "skipsCrds" | "skipsHooksOn" | "skipSchemaValidation">;

export function toSkipOptions({ skipsCrds, skipsHooks, skipsSchemaValidation }: HelmFields): SkipOptions {
  return {
    ...(skipsCrds && { skipsCrds }),
    ...(skipsHooks && { skipsHooksOn: ["install", "upgrade"] }),
    ...(skipsSchemaValidation && { skipSchemaValidation: true }),
  };
}

/** Leaves out `--set-file`, whose files are not read. */
export function listSetFlags({ setValues }: HelmFields): readonly string[] {
  return setValues.flatMap(({ flag, assignments }) => (flag === "set-file" ? [] : `--${flag}=${assignments.text}`));
}

/** Reads the flags that say what Helm does around its writes. Those that are off are left out. */
export function readRunFlags(flags: readonly GivenFlag[]): UpgradeFlags {
  const waitStrategy = flags.findLast(({ flag }) => flag.name === "wait")?.value.text ?? "hookOnly";
  return {
    ...((isOn(flags, "atomic") || isOn(flags, "rollback-on-failure")) && { rollsBackOnFailure: true }),
    ...(isOn(flags, "cleanup-on-fail") && { cleansUpOnFailure: true }),
    ...(waitStrategy !== "hookOnly" && parseFlagBoolean(waitStrategy) !== false && { waits: true }),
    ...(isOn(flags, "verify") && { verifiesChart: true }),
    ...(isOn(flags, "recreate-pods") && { recreatesPods: true }),
  };
}

/** Lists the passed flags that Helm may refuse, depending on its version or on the other flags. */
export function listRefusableFlags(flags: readonly GivenFlag[]): readonly string[] {
  const names = ["force", "force-replace", "force-conflicts", "server-side", "rollback-on-failure", "recreate-pods"];
  const passedFlags = names.filter((name) => isOn(flags, name)).map((name) => `--${name}`);
  if (findWord(flags, "server-side")?.text === "false") passedFlags.push("--server-side=false");
  if (!/^(?:|true|false)$/.test(findWord(flags, "wait")?.text ?? "")) passedFlags.push("--wait=STRATEGY");
  if (findWord(flags, "server-side")?.text === "auto") passedFlags.push("--server-side=auto");
  const valueNames = ["color", "colour", "content-cache"].filter((name) => findWord(flags, name) !== undefined);
  return [...passedFlags, ...valueNames.map((name) => `--${name}`)];
}

interface HelmInvocation {
  readonly upgradeFlags?: Release["upgradeFlags"] | undefined;
  /** The major version of the Helm that rendered the chart. */
  readonly helmMajor?: number | undefined;
}

/** Undefined unless a deploy command names the Helm that will run. */
export function findProgramMajor({ upgradeFlags, helmMajor }: HelmInvocation): number | undefined {
  return upgradeFlags?.program && (upgradeFlags.program.majorInName ?? helmMajor);
}

/** Undefined if the last release decides. Helm 3 patches client-side, whatever that records. */
export function isServerSideRequested(invocation: HelmInvocation): boolean | undefined {
  return findProgramMajor(invocation) === 3 ? false : invocation.upgradeFlags?.serverSide;
}
