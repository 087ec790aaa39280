/** `check`: what an apply of these files would be refused for, and where. */

import type { CheckOptions } from "../arguments.ts";
import { chooseExitCode } from "../exitCode.ts";
import { jsonReport } from "../jsonReport.ts";
import { type Environment, exitCodes } from "../model.ts";
import { planInputs } from "../planInputs.ts";
import { printableJson } from "../printable.ts";
import { textReport } from "../textReport.ts";

/** Checks, prints and returns the exit code. */
export async function check(options: CheckOptions, environment: Environment): Promise<number> {
  const run = await planInputs(options, environment);
  if (run === undefined) return exitCodes.usage;
  environment.stdout(options.output === "json" ? `${printableJson(jsonReport(run))}\n` : textReport(run, isColored(options, environment)));
  return chooseExitCode(run, options);
}

function isColored({ color }: CheckOptions, { terminal, variables }: Environment): boolean {
  if (color !== "auto") return color === "always";
  return terminal && !variables.NO_COLOR && variables.TERM !== "dumb";
}
