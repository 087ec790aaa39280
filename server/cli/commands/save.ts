/** `save`: what the inputs need of the cluster, for checks without access to it. */
import { statSync } from "node:fs";
import path from "node:path";
import { formatCount } from "../../../shared/ownership/words.ts";
import { getErrorCode } from "../../files/regularFile.ts";
import { writeAtomically } from "../../files/writeAtomically.ts";
import type { CheckOptions } from "../arguments.ts";
import type { CliCommand } from "../command.ts";
import { chooseExitCode } from "../exitCode.ts";
import { applyMethodFlags, clusterFlags, inputFlags, managerFlags } from "../flagGroups.ts";
import { combineFlags, UsageError } from "../flags.ts";
import { type Environment, exitCodes, type PlanRun } from "../model.ts";
import { planInputs } from "../planInputs.ts";
import { printLine } from "../printable.ts";
import { printSavedCluster } from "../saved/format.ts";
import { createRecorder } from "../saved/record.ts";

interface SaveOptions extends CheckOptions {
  readonly file: string | undefined;
}

const shared = combineFlags(inputFlags, clusterFlags, managerFlags, applyMethodFlags);

export const saveCommand: CliCommand<SaveOptions> = {
  name: "save",
  summary: "Save the live objects and schemas that the inputs need, for --live",
  usage: "(-f PATH | -k FOLDER | --helm CHART) [--to FILE] [flags]",
  examples: { "Save what an overlay needs, then check it with --live live.json": "-k overlays/prod --to live.json" },
  notes: "Secret values are masked. Exit codes: 0 saved, 2 bad usage or input, 3 cluster unreachable, 74 the file could not be written.",
  flags: [
    ...shared.flags.filter(({ name }) => name !== "live"),
    { name: "to", value: "FILE", description: "the file to write (default: stdout)" },
  ],
  read(given) {
    if (given.boolean("read-release"))
      throw new UsageError("a release's manifest holds Secret values and is not saved: use --released FILE");
    return { ...shared.read(given), file: given.string("to"), verify: false, strict: false, output: "text", color: "never" };
  },
  run: save,
};

async function save(options: SaveOptions, environment: Environment): Promise<number> {
  const { saved, contexts, wrap } = createRecorder(options.namespace);
  const fail = (reason: string, code: number): number => {
    printLine(environment.stderr, `error: nothing was saved: ${reason}`);
    return code;
  };
  const run = await planInputs(options, { ...environment, cluster: (timeoutMs) => environment.cluster(timeoutMs).then(wrap) });
  const code = run === undefined ? exitCodes.usage : chooseExitCode(run, options, false);
  // A read-only role usually may not read Secrets. That answer is saved like any other.
  const isAnswered =
    saved.objects.size > 0 && [...saved.objects.values()].every(({ state }) => ["live", "absent", "denied", "noSuchKind"].includes(state));
  if (code === exitCodes.usage || (code !== exitCodes.clean && !isAnswered))
    return fail("some inputs or live objects could not be read", code);
  if (contexts.size > 1)
    return fail(`the inputs belong to several contexts (${[...contexts].join(", ")}). Save each by itself`, exitCodes.usage);
  if (run !== undefined && options.file !== undefined && isInput(path.resolve(environment.cwd, options.file), run))
    return fail(`${options.file} is one of the inputs. Give --to another file`, exitCodes.usage);
  try {
    if (options.file === undefined) environment.stdout(printSavedCluster(saved));
    else writeAtomically(path.resolve(environment.cwd, options.file), printSavedCluster(saved), 0o600);
  } catch (error) {
    return fail(`cannot write ${options.file} (${getErrorCode(error)})`, exitCodes.unwritten);
  }
  printLine(environment.stderr, `Saved the state of ${formatCount(saved.objects.size, "object")} in ${saved.context}`);
  return exitCodes.clean;
}

/** Compares inodes, since a link or another spelling may name the same file. */
function isInput(file: string, { plans }: PlanRun): boolean {
  const identify = (name: string): string | undefined => {
    try {
      const { dev, ino } = statSync(name, { bigint: true });
      return `${dev}/${ino}`;
    } catch {
      return undefined;
    }
  };
  const target = identify(file);
  return target !== undefined && plans.some(({ texts }) => texts.files.some((input) => identify(input) === target));
}
