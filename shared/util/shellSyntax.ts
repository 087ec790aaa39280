/** How a shell spells the commands that are printed for it. */
export interface ShellSyntax {
  readonly scriptExtension: ".sh" | ".ps1";
  /** Quotes and joins the words of one command. Undefined if the shell cannot pass one of them on unchanged. */
  composeLine(words: readonly string[]): string | undefined;
  quote(text: string): string;
  /** Sends each command's output to the next. */
  joinPipeline(lines: readonly string[]): string;
  /** Runs each command only if the one before it has succeeded. */
  joinSteps(lines: readonly string[]): string;
  /** Runs a command in another folder, whose name is already quoted, and returns to the current one. */
  runInFolder(folder: string, line: string): string;
}
