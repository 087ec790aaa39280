/**
 * Runs the commands that are printed on Windows in PowerShell 7 for Linux. Its `Legacy` mode passes arguments as
 * Windows PowerShell 5.1 does, and its `Standard` mode as PowerShell 7 on Windows does.
 */
import path from "node:path";
import { beforeAll, beforeEach, describe, expect, test } from "vitest";
import { composeCommandLine } from "../../shared/ownership/wording/kubectlCommands.ts";
import { getShellSyntax, quoteShellPath } from "../../shared/util/shellQuoting.ts";
import { type ProgramResult, runProgram } from "../cluster/runProgram.ts";
import { folderWith } from "../support/folder.ts";
import { printCommandsFor } from "../support/shell.ts";
import { installCondaPackages } from "./programs.ts";

const folder = folderWith({
  "map.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: map}\ndata: {city: Zürich}\n",
  "it's [here]/name": "inside",
});
let shells = "";

beforeAll(() => {
  // The completion tests install the same packages, so they share the download.
  shells = installCondaPackages("zsh=5.9", "fish=4.6", "powershell=7.6");
});
beforeEach(() => printCommandsFor("win32"));

function compose(...words: readonly string[]): string {
  const line = composeCommandLine(words);
  if (line === undefined) throw new Error(`no command for ${words}`);
  return line;
}

describe.each(["Legacy", "Standard"])("with %s argument passing", (mode) => {
  function run(...lines: readonly string[]): Promise<ProgramResult> {
    const script = folder.write("run.ps1", [`$PSNativeCommandArgumentPassing = '${mode}'`, ...lines].join("\n"));
    const environment = {
      HOME: folder.root,
      KUBECONFIG: path.join(folder.root, "none"),
      DOTNET_SYSTEM_GLOBALIZATION_INVARIANT: "1",
      POWERSHELL_TELEMETRY_OPTOUT: "1",
      POWERSHELL_UPDATECHECK: "Off",
    };
    return runProgram(path.join(shells, "pwsh"), ["-NoProfile", "-File", script], { environment, folder: folder.root });
  }

  test("a program gets each word as it is", async () => {
    const words = [
      "a b",
      "it's",
      "\u2018;exit;\u201b",
      "$(exit)",
      "`n",
      "@a",
      "a,b",
      "-a.b",
      "-a:b",
      "--a=b.c:d",
      "1.10",
    ];
    const paths = ["C:\\a b\\c", "0x10", "-", "#a", "a&b", "{a}"];
    expect(await run(compose("printf", "%s\\n", ...words, ...paths))).toMatchObject({
      stdout: `${[...words, ...paths].join("\n")}\n`,
      stderr: "",
    });
  });

  test("kubectl gets its patches, also in a pipe, and the session keeps its mode", async () => {
    const text = `k:{"name":"a b"} it's C:\\dir\\`;
    const addition = JSON.stringify([{ op: "add", path: "/data/a", value: text }]);
    const merge = JSON.stringify({ data: { b: text } });
    const line = getShellSyntax().joinPipeline([
      compose("kubectl", "patch", "--local", "-f", "map.yaml", "--type=json", "-p", addition, "-ojson"),
      compose("kubectl", "patch", "--local", "-f-", "--type=merge", "-p", merge, "-ojson"),
    ]);
    const { stdout, stderr } = await run(
      "$global:OutputEncoding = [Text.Encoding]::ASCII",
      line,
      "[Console]::Error.Write($PSNativeCommandArgumentPassing)",
    );
    expect(stderr).toBe(mode);
    expect(JSON.parse(stdout).data).toEqual({ city: "Zürich", a: text, b: text });
  });

  test("a step runs only after a success", async () => {
    const { joinSteps } = getShellSyntax();
    const say = (word: string): string => compose("printf", word);
    const { stdout } = await run(
      joinSteps([say("1"), compose("true", '["json"]'), say("2")]),
      joinSteps(["no-such-program", say("a")]),
      joinSteps(["false", say("b"), say("c")]),
      joinSteps([compose("false", '["json"]'), say("d")]),
    );
    expect(stdout).toBe("12");
  });

  test("a command runs in another folder, and the session stays in its own", async () => {
    const line = getShellSyntax().runInFolder(quoteShellPath("it's [here]"), "cat name");
    expect((await run(line, "ls map.yaml")).stdout).toBe("insidemap.yaml\n");
  });
});
