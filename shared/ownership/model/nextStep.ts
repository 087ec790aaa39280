/** What the user can do about something that was not checked. */

export type NextStep = string | FlagStep;

/** A step that needs a flag of our command line. The editor has no flags, and so words it in its own way. */
export interface FlagStep {
  readonly text: string;
  readonly flag: "read-release" | "fetch" | "helm" | "kube-version" | "api-versions" | "context";
  /** The hosts that `--fetch` must allow. */
  readonly hosts?: readonly string[];
}

export const kubeVersionStep: FlagStep = {
  text: "Connect to the cluster, or pass --kube-version",
  flag: "kube-version",
};

/** Says how to get the manifest of Helm's last release. `isUnreadable` is true if reading it has already failed. */
export function adviseOnLastManifest(isUnreadable: boolean): NextStep {
  return isUnreadable
    ? 'Give the output of "helm get manifest" with --released FILE'
    : { text: "Read the release with --read-release", flag: "read-release" };
}

/** Words the flag that accepts these kinds or causes, with its cost: no `--fail-on` sees what was not read. */
export function describeScopeFlag(...names: readonly string[]): string {
  return `--out-of-scope ${names.join(",")}, which can let even data loss pass the check`;
}

export function formatNextStep(step: NextStep): string {
  return typeof step === "string" ? step : step.text;
}

/** Whether the step is to read Helm's last release. */
export function needsRelease(step: NextStep | undefined): boolean {
  return typeof step === "object" && step.flag === "read-release";
}

/** Continues a step's text with `suffix`, and keeps its flag. */
export function extendNextStep(step: NextStep, suffix: string): NextStep {
  return typeof step === "string" ? step + suffix : { ...step, text: step.text + suffix };
}
