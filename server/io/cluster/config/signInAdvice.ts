/** The next steps after a sign-in that failed, with the kubectl command for each. */

import { composeCommandLine } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import type { SignInFailure } from "./signInHost.ts";

export interface SignInTarget {
  /** Set if a flag or a setting names the kubeconfig. */
  readonly kubeconfig: string | undefined;
  readonly context: string;
  readonly user: string;
}

type SignInAdvice = Omit<SignInFailure, "problem">;

export function adviseSigningIn({ kubeconfig, context }: SignInTarget): SignInAdvice {
  const command = composeKubectl(["auth", "whoami", `--context=${context}`], kubeconfig);
  return {
    nextStep: `Sign in on a terminal, so that ${command === undefined ? "kubectl" : `"${command}"`} works`,
    command,
  };
}

/** Signing in elsewhere would not help: in this mode, kubectl too refuses to run the plugin without a terminal. */
export function adviseOnMissingTerminal({ kubeconfig, user }: SignInTarget): SignInAdvice {
  const command = composeKubectl(
    ["config", "set-credentials", user, "--exec-interactive-mode=IfAvailable"],
    kubeconfig,
  );
  const change = command === undefined ? "interactiveMode IfAvailable" : `"${command}"`;
  return { nextStep: `Check with a terminal on stdin, or let the plugin run without one: ${change}`, command };
}

function composeKubectl(args: readonly string[], kubeconfig: string | undefined): string | undefined {
  return composeCommandLine(["kubectl", ...args, ...(kubeconfig ? [`--kubeconfig=${kubeconfig}`] : [])]);
}
