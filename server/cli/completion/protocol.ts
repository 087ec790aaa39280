/**
 * The constants of the completion protocol between this program and the shell scripts. Counterpart in Go: cobra's
 * `ShellCompRequestCmd` and `ShellCompDirective`.
 */

/**
 * The first argument of a completion request. It is not a regular subcommand, since the words after it need not form a
 * valid command line.
 */
export const completionRequest = "__complete";

/** The bit flags that tell the shell how to complete. They are printed on the last line of a completion answer. */
export const directives = {
  /** The shell completes file names. */
  files: 0,
  /** The shell adds no space after the candidate, because the candidate is only the start of a word. */
  noSpace: 2,
  noFiles: 4,
  folders: 16,
} as const;

/** The executable that kubectl looks for on PATH to complete `kubectl ownership`. */
export const kubectlCompleterName = "kubectl_complete-ownership";
