import type { CheckOptions } from "../arguments.ts";
import type { CliCommand } from "../command.ts";
import { applyMethodFlags, clusterFlags, colorFlags, createOutputFlags, inputFlags, managerFlags, strictFlags } from "../flagGroups.ts";
import { combineFlags, UsageError } from "../flags.ts";
import { check } from "./check.ts";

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
