/** `check`: what an apply of these files would be refused for, and where. */

import type { CheckOptions } from "../arguments.ts";
import { isColored } from "../color.ts";
import type { CliCommand } from "../command.ts";
import { chooseExitCode } from "../exitCode.ts";
import { applyMethodFlags, clusterFlags, colorFlags, createOutputFlags, inputFlags, managerFlags, strictFlags } from "../flagGroups.ts";
import { combineFlags, UsageError } from "../flags.ts";
import { jsonReport } from "../jsonReport.ts";
import { type Environment, exitCodes } from "../model.ts";
import { planInputs } from "../planInputs.ts";
import { printableJson } from "../printable.ts";
import { textReport } from "../textReport.ts";

const shared = combineFlags(
  inputFlags,
  clusterFlags,
  managerFlags,
  applyMethodFlags,
  createOutputFlags("text", "json"),
  colorFlags,
  strictFlags,
);

export const checkCommand: CliCommand<CheckOptions> = {
  name: "check",
  summary: "Report conflicts, removals and other problems before you apply",
  usage: "(-f PATH | -k FOLDER | --helm CHART) [flags]",
  examples: {
    "Check a repository against the current context": "-R -f .",
    "Check an overlay that CI applies server-side": "-k overlays/prod --server-side --field-manager ci",
    "Check a Helm upgrade": "--helm charts/web --release web --values prod.yaml -n shop",
  },
  notes: "Exit codes: 0 no errors, 1 an apply will fail or a finding is an error, 2 bad usage or input, 3 cluster unreachable.",
  flags: [...shared.flags, { name: "verify", description: "also run a server-side dry run (needs the patch permission)" }],
  read(given) {
    const verify = given.boolean("verify");
    if (verify && given.string("live") !== undefined)
      throw new UsageError("--verify asks the cluster, --live compares with saved objects: say one of them");
    return { ...shared.read(given), verify };
  },
  run: check,
};

/** Checks, prints and returns the exit code. */
async function check(options: CheckOptions, environment: Environment): Promise<number> {
  const run = await planInputs(options, environment);
  if (run === undefined) return exitCodes.usage;
  environment.stdout(options.output === "json" ? `${printableJson(jsonReport(run))}\n` : textReport(run, isColored(options, environment)));
  return chooseExitCode(run, options);
}
