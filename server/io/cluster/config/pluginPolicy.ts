/**
 * Enforces the credential plugin policy in kuberc: a program that kubectl may not run is not run here either.
 * Counterpart in Go: kubectl pkg/kuberc, client-go exec's PluginPolicy.
 */

import { isList, stringAt, valueAt } from "../../../../shared/fieldpath/value.ts";
import { findProgram } from "../../files/programs/findProgram.ts";
import { betaVersion, readKuberc } from "./kuberc.ts";

/** Returns why the program at this absolute path may not run, if so. An invalid kuberc forbids all plugins. */
export function checkPluginPolicy(program: string, env: NodeJS.ProcessEnv): string | undefined {
  const kuberc = readKuberc(env);
  if (kuberc === undefined) return undefined;
  const { file: kubercFile, preferences } = kuberc;
  if (preferences === "broken") return `was not run: ${kubercFile}, which may forbid it, cannot be read`;
  const preference = preferences.find((item) => stringAt(item, "apiVersion") === betaVersion);
  const policy = stringAt(preference, "credentialPluginPolicy") ?? "";
  if (policy === "" || policy === "AllowAll") return undefined;
  if (policy !== "Allowlist") return `was not run: credentialPluginPolicy in ${kubercFile} is ${policy}`;
  const allowlist = valueAt(preference, "credentialPluginAllowlist") ?? [];
  const isAllowed = (isList(allowlist) ? allowlist : []).some((item) => {
    const allowedProgram = findProgram(stringAt(item, "name") || stringAt(item, "command") || "", env);
    return "value" in allowedProgram && allowedProgram.value === program;
  });
  return isAllowed ? undefined : `was not run: ${program} is not in credentialPluginAllowlist of ${kubercFile}`;
}
