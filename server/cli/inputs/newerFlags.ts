/** Accepts the flags of a deploy command that only the user's own, newer tool knows, and reports them as a gap. */

import os from "node:os";
import path from "node:path";
import type { DeployCommand, ToolFlag } from "../../../shared/deployCommand/command.ts";
import { listFlagsWithEffect } from "../../../shared/deployCommand/fields.ts";
import { toWords } from "../../../shared/deployCommand/flagSyntax.ts";
import { listHelpCommands, parseHelpFlags } from "../../../shared/deployCommand/helpFlags.ts";
import { parseDeployCommand } from "../../../shared/deployCommand/parseCommand.ts";
import { flagsByAction } from "../../../shared/deployCommand/toolFlags.ts";
import { mebibyte } from "../../../shared/inputLimits.ts";
import { formatList, pluralize } from "../../../shared/util/text.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import { findTool, runProgram, type ToolSearchOptions } from "../../io/files/public.ts";

/** The tool is asked for its help only if `words` have a flag that we do not know. It gets none of those words. */
export async function findNewerFlags(
  words: readonly string[],
  options: ToolSearchOptions,
): Promise<readonly ToolFlag[]> {
  const command = parseDeployCommand(toWords(words));
  if (command === undefined || command.unknownFlags.length === 0) return [];
  const tool = await findTool(command.tool, options);
  if ("problem" in tool) return [];
  // Without a kubeconfig, a wrapper that chooses kubectl by the server's version contacts no cluster.
  const env = { ...tool.env, KUBERC: "off", KUBECONFIG: os.devNull };
  const results = await Promise.all(
    listHelpCommands(command).map((args) =>
      runProgram(tool.path, args, { cwd: path.dirname(tool.path), env, maxMs: 10_000, maxBytes: mebibyte }),
    ),
  );
  const knownNames = new Set(flagsByAction[command.action].map(({ name }) => name));
  const help = results.map(({ output }) => output.toString()).join("\n");
  return parseHelpFlags(command.tool, help).filter(({ name }) => name !== "help" && !knownNames.has(name));
}

export function addNewerFlagsGap(plan: Plan, command: DeployCommand | undefined): Plan {
  const names = command === undefined ? [] : listFlagsWithEffect(command.flags, "unknown");
  if (names.length === 0) return plan;
  const gap = {
    cause: "unsupported",
    reason: `the effect of ${formatList(names)} is not known to this version`,
    nextStep: `Update kubectl-ownership, or leave ${pluralize(names.length, "the flag", "the flags")} out of the check`,
    ...plan.unit.declaredAt,
  } as const;
  return { ...plan, gaps: [...plan.gaps, gap] };
}
