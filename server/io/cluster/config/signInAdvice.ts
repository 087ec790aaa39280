/** The next steps after a sign-in that failed, with the kubectl command for each. */

import { composeCommandLine } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import type { SignInFailure } from "./signInHost.ts";

export interface SignInTarget {
  /** Set if a flag or a setting names the kubeconfig. */
  readonly kubeconfig: string | undefined;
  readonly context: string;
}

type SignInAdvice = Omit<SignInFailure, "problem">;

export function adviseSigningIn({ kubeconfig, context }: SignInTarget): SignInAdvice {
  const flags = [`--context=${context}`, ...(kubeconfig ? [`--kubeconfig=${kubeconfig}`] : [])];
  const command = composeCommandLine(["kubectl", "auth", "whoami", ...flags]);
  return { nextStep: `Sign in on a terminal, so that ${command ? `"${command}"` : "kubectl"} works`, command };
}

/**
 * In the mode Always, kubectl too refuses to run the plugin without a terminal, so signing in is not enough. `kubectl
 * config set-credentials` could change the mode, but it breaks the path of a plugin that lies beside the kubeconfig.
 */
export function adviseOnMissingTerminal(target: SignInTarget): SignInAdvice {
  const { nextStep, command } = adviseSigningIn(target);
  return { nextStep: `Set interactiveMode to IfAvailable in the kubeconfig. ${nextStep}`, command };
}
