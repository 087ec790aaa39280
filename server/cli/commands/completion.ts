/** `completion SHELL`: prints the script that sets up completion. */
import { kubectlCompleterName } from "../completion/protocol.ts";
import { type Shell, scriptsByShell } from "../completion/scripts.ts";
import { type CliCommand, requireChoice, UsageError } from "../flags/flags.ts";
import { exitCodes } from "../model.ts";

const shells = Object.keys(scriptsByShell) as readonly Shell[];

export const completionCommand: CliCommand<{ readonly shell: Shell }> = {
  name: "completion",
  summary: "Print the script for shell completion",
  usage: `(${shells.join(" | ")})`,
  completion: shells,
  examples: {
    "Complete kubectl ownership in any shell; then make the file executable": `kubectl > ~/.local/bin/${kubectlCompleterName}`,
    "Complete kubectl-ownership in fish": "fish > ~/.config/fish/completions/kubectl-ownership.fish",
    "Complete it in this PowerShell": "powershell | Out-String | Invoke-Expression",
  },
  notes: [
    `kubectl's own completion covers "kubectl ownership" if ${kubectlCompleterName} is on your PATH.`,
    'The scripts of the shells cover "kubectl-ownership". In bash and zsh: eval "$(kubectl-ownership completion SHELL)"',
  ].join("\n"),
  flags: [],
  read({ positionals: [shell, ...others] }) {
    if (shell === undefined || others.length > 0) throw new UsageError(`name one of ${shells.join(", ")}`);
    return { shell: requireChoice("the shell", shell, shells) };
  },
  async run({ shell }, { stdout }) {
    stdout(scriptsByShell[shell]);
    return exitCodes.clean;
  },
};
