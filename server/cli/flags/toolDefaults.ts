/** Finds the flags that Helm and kubectl take from the user's environment where a command leaves them out. */

import type { DeployCommand } from "../../../shared/deployCommand/command.ts";
import { readKubercApplyFlags } from "../../io/cluster/config/kuberc.ts";

/** Counterpart in Go: `cli.New` of Helm. */
export const helmFlagsByVariable: Readonly<Record<string, string>> = {
  HELM_NAMESPACE: "namespace",
  HELM_KUBECONTEXT: "kube-context",
  HELM_KUBEASUSER: "kube-as-user",
  HELM_KUBEASGROUPS: "kube-as-group",
  HELM_KUBEAPISERVER: "kube-apiserver",
  HELM_KUBETOKEN: "kube-token",
  HELM_KUBECAFILE: "kube-ca-file",
  HELM_KUBETLS_SERVER_NAME: "kube-tls-server-name",
  HELM_KUBEINSECURE_SKIP_TLS_VERIFY: "kube-insecure-skip-tls-verify",
};

/** These flags name Helm's own files. The Helm that downloads gets them as variables, as do we. */
export const helmPathVariablesByFlag: ReadonlyMap<string, string> = new Map([
  ["repository-cache", "HELM_REPOSITORY_CACHE"],
  ["content-cache", "HELM_CONTENT_CACHE"],
  ["repository-config", "HELM_REPOSITORY_CONFIG"],
  ["registry-config", "HELM_REGISTRY_CONFIG"],
]);

interface ToolDefaults {
  /** Each has the form `--name=VALUE`. */
  readonly flags: readonly string[];
  /** Follows "the defaults of". */
  readonly source: string;
}

export function listToolDefaults({ action, flags }: DeployCommand, env: NodeJS.ProcessEnv): ToolDefaults {
  const defaults = action === "apply" ? [...(readKubercApplyFlags(env)?.flags ?? [])] : listHelmDefaults(env);
  return {
    flags: defaults.flatMap(([name, value]) =>
      flags.some(({ flag }) => flag.name === name) ? [] : `--${name}=${value}`,
    ),
    source: action === "apply" ? "your kuberc" : "your HELM_ variables",
  };
}

export function listHelmDefaults(env: NodeJS.ProcessEnv): readonly (readonly [name: string, value: string])[] {
  return Object.entries(helmFlagsByVariable).flatMap(([variable, name]) => {
    const text = env[variable] ?? "";
    return (name === "kube-as-group" ? text.split(",") : [text]).filter(Boolean).map((value) => [name, value] as const);
  });
}
