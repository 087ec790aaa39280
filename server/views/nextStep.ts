/** Rewords a gap's next step for the editor, where the flags of the command line do not exist. */

const editorStepsByFlag: ReadonlyMap<string, string> = new Map([
  ["--read-release", `Open a file of the release, click the status bar and choose "Helm's last release"`],
  ["--fetch", "Open that repository in this workspace"],
  ["--helm", "Open the chart's values, click the status bar and choose its release"],
  ["--kube-version", "Connect to the cluster"],
  ["--api-versions", "Connect to the cluster"],
  ["--context", 'Click the status bar and choose that context under "Compared with"'],
]);

/** Replaces a next step that asks for one of our flags. A whole command to run in a terminal stays as it is. */
export function toEditorNextStep(nextStep: string | undefined): string | undefined {
  if (nextStep === undefined || nextStep.includes("kubectl ownership ")) return nextStep;
  return nextStep.split(/[ ,]/).flatMap((word) => editorStepsByFlag.get(word) ?? [])[0] ?? nextStep;
}
