/**
 * Enforces the credential plugin policy in kuberc: a program that kubectl may not run is not run here either.
 * Counterpart in Go: kubectl pkg/kuberc, client-go exec's PluginPolicy.
 */

import path from "node:path";
import { isList, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../../shared/manifest/kubectlValues.ts";
import { findProgram } from "../../files/programs/findProgram.ts";
import { readTextSync } from "./fileContents.ts";
import { findHomeFolder } from "./homeFolder.ts";

/** Returns why the program at this absolute path may not run, if so. An invalid kuberc forbids all plugins. */
export function checkPluginPolicy(program: string, env: NodeJS.ProcessEnv): string | undefined {
  const kubercFile = env.KUBERC || path.join(findHomeFolder(env), ".kube", "kuberc");
  if (env.KUBERC === "off" || env.KUBECTL_KUBERC === "false") return undefined;
  const preference = readKubercPreference(kubercFile);
  if (preference === "broken") return `was not run: ${kubercFile}, which may forbid it, cannot be read`;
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

/**
 * Reads the Preference document of a kuberc file. Returns undefined if there is none, and "broken" if the file is
 * unreadable or invalid.
 */
function readKubercPreference(file: string): Value | undefined | "broken" {
  const text = readTextSync(file);
  if ("problem" in text) return "broken";
  const { documents, error } = readDocumentsAsKubectl(text.value ?? "");
  const version = "kubectl.config.k8s.io/v1beta1";
  const preference = documents.find(
    (item) => stringAt(item, "kind") === "Preference" && stringAt(item, "apiVersion") === version,
  );
  return preference === undefined && error !== undefined ? "broken" : preference;
}
