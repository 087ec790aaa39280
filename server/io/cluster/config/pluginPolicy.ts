/**
 * Enforces the credential plugin policy in kuberc: a program that kubectl may not run is not run here either.
 * Counterpart in Go: kubectl pkg/kuberc, client-go exec's PluginPolicy.
 */

import { listAt, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { findProgram } from "../../files/programs/findProgram.ts";
import { readKuberc } from "./kuberc.ts";

/**
 * Returns why the program at this absolute path may not run, if so. A kuberc that we cannot read forbids all plugins.
 * kubectl takes the first document of a version that it knows, so the first of each version must allow the program.
 */
export function checkPluginPolicy(program: string, env: NodeJS.ProcessEnv): string | undefined {
  const kuberc = readKuberc(env);
  if (kuberc === undefined) return undefined;
  const { file, preferences, problem } = kuberc;
  if (problem !== undefined) return `was not run: ${file}, which may forbid it, ${problem}`;
  for (const [preference] of groupBy(preferences, (item) => stringAt(item, "apiVersion")).values()) {
    const policy = stringAt(preference, "credentialPluginPolicy") ?? "";
    if (policy === "" || policy === "AllowAll") continue;
    if (policy !== "Allowlist") return `was not run: credentialPluginPolicy in ${file} is ${policy}`;
    if (!isInAllowlist(program, preference, env))
      return `was not run: ${program} is not in credentialPluginAllowlist of ${file}`;
  }
  return undefined;
}

function isInAllowlist(program: string, preference: Value, env: NodeJS.ProcessEnv): boolean {
  return listAt(preference, "credentialPluginAllowlist").some((item) => {
    const allowedProgram = findProgram(stringAt(item, "name") || stringAt(item, "command") || "", env);
    return "value" in allowedProgram && allowedProgram.value === program;
  });
}
