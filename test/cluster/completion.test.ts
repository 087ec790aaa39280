/**
 * Completion in the real shells, with the program's own scripts and through kubectl's, against a real server.
 *
 * @module-tag nightly
 */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, symlinkSync } from "node:fs";
import path from "node:path";
import { beforeAll, expect, test } from "vitest";
import { printKubectlCompleter } from "../../server/cli/completion/scripts.ts";
import { folderWith } from "../support/folder.ts";
import { runProgram } from "./runProgram.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const namespace = "completion-shop";
const home = folderWith({ "overlays/prod.yaml": "", "overview.yaml": "" });
const bin = folderWith();
let shells = "";

beforeAll(async () => {
  const packages = ["zsh=5.9", "fish=4.6", "powershell=7.6"];
  shells = execFileSync("sh", [path.join(import.meta.dirname, "condaPrograms.sh"), ...packages], {
    encoding: "utf8",
  }).trim();
  const program = path.join(import.meta.dirname, "../../dist/cli.cjs");
  bin.write("kubectl-ownership", `#!/bin/sh\nexec "${process.execPath}" "${program}" "$@"\n`, 0o755);
  bin.write("kubectl_complete-ownership", printKubectlCompleter(false), 0o755);
  symlinkSync(cluster.kubectlPath, path.join(bin.root, "kubectl"));
  const roles = ["shop:viewer", "shop:$(touch planted)"].map((name) => ({
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "Role",
    metadata: { name, namespace },
  }));
  const items = [{ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }, ...roles];
  expect(
    await cluster.kubectl(["apply", "-f", "-"], JSON.stringify({ apiVersion: "v1", kind: "List", items })),
  ).toMatchObject({ code: 0 });
});

async function run(program: string, args: readonly string[]): Promise<string> {
  const environment = {
    PATH: [bin.root, process.env.PATH, shells].join(path.delimiter),
    HOME: home.root,
    KUBECONFIG: cluster.kubeconfig,
    TERM: "xterm",
    DOTNET_SYSTEM_GLOBALIZATION_INVARIANT: "1",
    POWERSHELL_TELEMETRY_OPTOUT: "1",
    POWERSHELL_UPDATECHECK: "Off",
  };
  const { code, stdout, stderr } = await runProgram(program, args, { environment, folder: home.root });
  expect(code, stderr).toBe(0);
  return stdout;
}

/**
 * Presses Tab after each line in a terminal. Each line then goes on with a "+", which shows whether a space was added.
 */
async function typeInTerminal(
  shellCommand: string,
  setup: string,
  lines: readonly string[],
): Promise<readonly string[]> {
  const results = folderWith().write("lines", "");
  const keys = [setup, ...lines.map((line) => `${line}\t+\u0001echo >>${results} `), "exit"];
  // The prompt is computed, so that the echo of the typed keys cannot pass for it.
  const driver = `zmodload zsh/zpty
    zpty shell "PS1=ready-\\$((6 * 7)) $1"
    shift
    for keys; do zpty -r shell output '*ready-42*'; zpty -w shell "$keys"; done
    while zpty -r shell output; do :; done`;
  await run(path.join(shells, "zsh"), ["-f", "-c", driver, "driver", shellCommand, ...keys]);
  return readFileSync(results, "utf8").trimEnd().split("\n");
}

const replaceLastWord = (line: string, word: string): string => line.slice(0, line.lastIndexOf(" ") + 1) + word;

/** Each loads the completion of `program`, and returns the lines as they are after a Tab. */
const completers: Readonly<Record<string, (program: string, lines: readonly string[]) => Promise<readonly string[]>>> =
  {
    bash: (program, lines) => typeInTerminal("bash --norc --noprofile", `eval "$(${program} completion bash)"`, lines),
    zsh: (program, lines) =>
      typeInTerminal(
        `${shells}/zsh -f`,
        `bindkey -e; autoload -U compinit; compinit -u -D; eval "$(${program} completion zsh)"`,
        lines,
      ),
    async fish(program, lines) {
      const script = `${program} completion fish | source; for line in $argv; echo (complete --do-complete $line | string split --fields 1 \\t); end`;
      const words = (await run(path.join(shells, "fish"), ["--no-config", "-c", script, ...lines])).split("\n");
      return lines.map((line, index) => (words[index] ? replaceLastWord(line, words[index]) : line));
    },
    async powershell(program, lines) {
      const script = `${program} completion powershell | Out-String | Invoke-Expression
      foreach ($line in $args) { "$((TabExpansion2 $line $line.Length).CompletionMatches.CompletionText)".Trim() }`;
      const words = (
        await run(path.join(shells, "pwsh"), ["-NoProfile", "-File", bin.write("complete.ps1", script), ...lines])
      ).split("\n");
      return lines.map((line, index) =>
        words[index] ? replaceLastWord(line, words[index].replace(/^\.\//, "")) : line,
      );
    },
  };

/** The usual three seconds may be too few on a busy machine. */
const patientBlame = "blame --request-timeout 2m";

/** What is typed, and the last word after a Tab. */
const cases: readonly (readonly [typed: string, completed: string])[] = [
  ["bla", "blame"],
  ["blame --show-s", "--show-status"],
  ["check --fail-on=da", "--fail-on=data-loss"],
  ["check --context wat", "watcher"],
  ["check -f overv", "overview.yaml"],
  [`${patientBlame} -n completion-s`, namespace],
  [`${patientBlame} --namespace=${namespace} role `, "shop:viewer"],
  [`${patientBlame} -n ${namespace} role/shop:`, "role/shop:viewer"],
];

async function expectCompletions(shell: string, command: string, ownCases: typeof cases): Promise<void> {
  const lines = ownCases.map(([typed]) => `${command} ${typed}`);
  const [program = ""] = command.split(" ");
  const completedLines = await completers[shell]?.(program, lines);
  expect(completedLines?.map((line) => line.replace(/ ?\+$/, ""))).toEqual(
    ownCases.map(([typed, completed]) => replaceLastWord(`${command} ${typed}`, completed)),
  );
  expect(existsSync(path.join(home.root, "planted"))).toBe(false);
}

test.each(Object.keys(completers))("%s completes kubectl-ownership", (shell) =>
  expectCompletions(shell, "kubectl-ownership", [...cases, ["check --field-manager overv", "overv"]]),
);

// kubectl's script for bash needs the bash-completion package.
test.each(["zsh", "fish", "powershell"])("%s completes kubectl ownership through kubectl", (shell) =>
  expectCompletions(shell, "kubectl ownership", cases),
);

test.each(["bash", "zsh"])("%s adds a space only after a whole word, and offers only folders for -k", async (shell) => {
  const lines = ["bla", "blame role/a configm", "check -k over"].map((typed) => `kubectl-ownership ${typed}`);
  expect(await completers[shell]?.("kubectl-ownership", lines)).toEqual(
    ["blame +", "blame role/a configmap/+", "check -k overlays/+"].map((completed) => `kubectl-ownership ${completed}`),
  );
});

test.each(["closed", "nobody"])("the context %s offers no names, and prints no error", async (context) => {
  const args = ["__complete", "blame", "--context", context, "-n", namespace, "role", ""];
  const environment = { KUBECONFIG: cluster.kubeconfig };
  expect(await runProgram(path.join(bin.root, "kubectl-ownership"), args, { environment })).toEqual({
    code: 0,
    stdout: ":4\n",
    stderr: "",
  });
});
