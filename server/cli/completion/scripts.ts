/**
 * The scripts that connect a shell, or kubectl, to the program's completions. The scripts contain no command or flag
 * names. Each script passes the words up to the cursor to the program, and never evaluates those words or the answer as
 * shell code.
 */
import { programName } from "../flags/help.ts";
import { completionRequest, directives } from "./protocol.ts";

/** This runs on the bash 3.2 of macOS too, which lacks `compopt`, and does not need the bash-completion package. */
const bash = `_kubectl_ownership() {
  # bash also splits words at = and :, so the pieces that no space separates are joined again.
  local rest=\${COMP_LINE:0:COMP_POINT} words=() index piece trimmed
  for ((index = 0; index <= COMP_CWORD; index++)); do
    trimmed=\${rest#"\${rest%%[![:space:]]*}"}
    piece=\${COMP_WORDS[index]}
    ((index == COMP_CWORD)) && piece=$trimmed
    [[ $index -eq 0 || $trimmed != "$rest" ]] && words+=("")
    words[\${#words[@]} - 1]+=\${piece//[\\"\\']/}
    rest=\${trimmed:\${#piece}}
  done

  # A candidate is a whole value, but bash replaces only its last piece, which is $2.
  local value=\${words[\${#words[@]} - 1]} line directive=${directives.noFiles}
  [[ $value == -*=* ]] && value=\${value#*=}
  local kept=\${value%"$2"}
  COMPREPLY=()
  while IFS= read -r line; do
    if [[ $line == :* ]]; then
      directive=\${line#:}
    elif [[ -n $line ]]; then
      line=\${line%%$'\\t'*}
      COMPREPLY+=("\${line#"$kept"}")
    fi
  done <<<"$(${programName} ${completionRequest} "\${words[@]:1}" 2>/dev/null)"

  if ((directive & ${directives.folders})); then
    compopt +o default -o dirnames 2>/dev/null
  elif ((directive & ${directives.noFiles})); then
    compopt +o default 2>/dev/null
  fi
  ((directive & ${directives.noSpace})) && compopt -o nospace 2>/dev/null
  return 0
}

complete -o default -F _kubectl_ownership ${programName}
`;

const zsh = `#compdef ${programName}

_${programName}() {
  local -a lines candidates suffix
  local line word directive
  lines=("\${(@f)$(${programName} ${completionRequest} "\${(@Q)words[2,CURRENT-1]}" "\${(Q)PREFIX}" 2>/dev/null)}")
  [[ $lines[-1] == :<-> ]] || return 1
  directive=\${lines[-1]#:}
  # The candidates for --flag=VALUE are values alone.
  [[ $PREFIX == -*=* ]] && compset -P 1 '*='

  if ((directive & ${directives.folders})); then
    _files -/
  elif ((directive & ${directives.noFiles})); then
    for line in "\${(@)lines[1,-2]}"; do
      word=\${line%%$'\\t'*}
      candidates+=("\${word//:/\\\\:}\${\${line#"$word"}/$'\\t'/:}")
    done
    ((directive & ${directives.noSpace})) && suffix=(-S '')
    _describe completions candidates "\${suffix[@]}"
  else
    _files
  fi
}

# As a file in $fpath, this script is itself the completion function.
if [[ $funcstack[1] == _${programName} ]]; then
  _${programName} "$@"
else
  compdef _${programName} ${programName}
fi
`;

/** The script for fish. It ignores `noSpace`, because fish adds no space after a slash anyway. */
const fish = `function __kubectl_ownership_complete
    set -l words (commandline --current-process --tokenize --cut-at-cursor)
    set -l word (commandline --current-token --cut-at-cursor)
    set -l lines (${programName} ${completionRequest} $words[2..-1] "$word" 2>/dev/null)
    set -q lines[1]; or return
    set -l directive $lines[-1]
    set -e lines[-1]

    # The candidates for --flag=VALUE are values alone.
    set -l flag (string match --regex -- '^-[^=]*=' "$word")
    set -l value (string replace --regex -- '^-[^=]*=' '' "$word")
    switch $directive
        case :${directives.folders}
            set lines (__fish_complete_directories "$value" '')
        case :${directives.files}
            set lines (__fish_complete_path "$value")
    end
    for line in $lines
        printf '%s%s\\n' "$flag" $line
    end
end

complete --command ${programName} --erase
complete --command ${programName} --no-files --arguments '(__kubectl_ownership_complete)'
`;

const powershell = `Register-ArgumentCompleter -Native -CommandName '${programName}' -ScriptBlock {
    param($wordToComplete, $commandAst, $cursorPosition)

    $words = @($commandAst.CommandElements | Select-Object -Skip 1 | Where-Object { $_.Extent.EndOffset -lt $cursorPosition } | ForEach-Object {
        if ($_ -is [System.Management.Automation.Language.StringConstantExpressionAst]) { $_.Value } else { $_.Extent.Text }
    })
    # Older versions of PowerShell drop an empty argument, unless it is spelled with quotes.
    $PSNativeCommandArgumentPassing = 'Legacy'
    $words += if ($wordToComplete) { $wordToComplete } else { '""' }
    $lines = @(& '${programName}' ${completionRequest} @words 2>$null)
    if ($lines.Count -eq 0) { return }

    # PowerShell completes paths if nothing is returned, and an empty text prevents that.
    $directive = [int]$lines[-1].Substring(1)
    if (-not ($directive -band ${directives.noFiles})) { return }
    if ($lines.Count -eq 1) { return '' }

    # The candidates for --flag=VALUE are values alone.
    $flag = if ($wordToComplete -match '^-[^=]*=') { $Matches[0] } else { '' }
    $lines | Select-Object -SkipLast 1 | ForEach-Object {
        $word, $description = $_ -split "\`t", 2
        if (-not $description) { $description = $word }
        [System.Management.Automation.CompletionResult]::new("$flag$word", $word, 'ParameterValue', $description)
    }
}
`;

/** The text of kubectl's completer: a batch file on Windows, and elsewhere a shell script. */
export function printKubectlCompleter(isForWindows: boolean): string {
  return isForWindows
    ? `@${programName} ${completionRequest} %*\r\n`
    : `#!/bin/sh\nexec ${programName} ${completionRequest} "$@"\n`;
}

export type Shell = "bash" | "zsh" | "fish" | "powershell" | "kubectl";

export const scriptsByShell: Readonly<Record<Shell, string>> = {
  bash,
  zsh,
  fish,
  powershell,
  kubectl: printKubectlCompleter(process.platform === "win32"),
};
