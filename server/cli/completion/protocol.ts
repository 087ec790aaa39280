/**
 * What the program and the shells' scripts agree on. Counterpart in Go: cobra's `ShellCompRequestCmd` and
 * `ShellCompDirective`.
 */

/** The first argument of a request for completions. It is no command, since the words after it need not parse. */
export const completionRequest = "__complete";

/** The bits of an answer's last line. */
export const directives = {
  /** The shell completes file names. */
  files: 0,
  /** The candidate is the start of a word. */
  noSpace: 2,
  noFiles: 4,
  folders: 16,
} as const;

/** The executable that kubectl looks for on PATH to complete `kubectl ownership`. */
export const kubectlCompleterName = "kubectl_complete-ownership";
