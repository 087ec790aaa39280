/** Installs the command line as users do, outside the checkout, and runs it against a real API server. */
import { execFileSync } from "node:child_process";
import { globSync, readFileSync, symlinkSync } from "node:fs";
import path from "node:path";
import { minVersion } from "semver";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { runProgram } from "../cluster/runProgram.ts";
import { startServer, type TestServer } from "../cluster/server.ts";
import { findKubernetes, runInstallScript } from "../controllers/processes.ts";
import { findHelmPrograms } from "../controllers/tools/helm.ts";
import { folderWith } from "../support/folder.ts";
import { startGithub } from "../support/github.ts";
import { isShortRun } from "../support/shortRun.ts";
import {
  type ShellOpener,
  testEveryCommand,
  testInstalledFiles,
  testLazyCode,
  testResolveDialogue,
} from "./commandTests.ts";
import { installExecutable } from "./executable.ts";
import {
  checkout,
  type Installer,
  installAction,
  installAsGitlabJob,
  installFromGit,
  installTarball,
  readActionSteps,
  runScript,
  userPath,
} from "./installations.ts";
import { testLanguageServer } from "./languageServerTests.ts";
import { testManyKinds } from "./manyKindsTests.ts";
import { testPlantedPasswords } from "./plantedPasswords.ts";
import { createProject, deployProject } from "./project.ts";
import { testSignals } from "./signalTests.ts";
import { testSignIn } from "./signInTests.ts";

/** The Node.js of VS Code 1.105. The extension runs on it, and shares its code with the command line. */
const oldestNodeVersion = "22.19.0";

function findOldestNode(): string {
  return path.join(runInstallScript("cluster/condaPrograms.sh", `nodejs=${oldestNodeVersion}`), "node");
}

let server: TestServer;

beforeAll(async () => {
  execFileSync(process.execPath, ["esbuild.mjs"], { cwd: checkout });
  server = await startServer(findKubernetes());
  await deployProject(server);
});

afterAll(() => server?.stop());

async function findUserProgram(name: string): Promise<string> {
  return (await runScript(checkout, 'type -P "$1"', name)).trim();
}

/**
 * Installs before the tests of the enclosing `describe`. Their PATH has only the installation, the tools that it runs,
 * those of the terminal, and the Node.js that `findNode` returns.
 */
function useInstallation(
  install: Installer,
  findNode?: () => string | Promise<string>,
  variables: Readonly<Record<string, string>> = {},
): { readonly folder: string; readonly openShell: ShellOpener } {
  const [folder, tools, home] = [folderWith().root, folderWith().root, folderWith().root];
  let bin = "";
  beforeAll(async () => {
    bin = await install(folder);
    const link = (name: string, program: string): void => symlinkSync(program, path.join(tools, name));
    for (const name of ["git", "script", "sh", "stty"]) link(name, await findUserProgram(name));
    link("kubectl", server.kubectlPath);
    link("helm", findHelmPrograms().helm4 ?? "");
    if (findNode !== undefined) link("node", await findNode());
  });
  return {
    folder,
    openShell: () => ({
      cwd: createProject().root,
      env: { PATH: [bin, tools].join(path.delimiter), HOME: home, KUBECONFIG: server.kubeconfig, ...variables },
    }),
  };
}

function testAllUses(openShell: ShellOpener): void {
  testEveryCommand(openShell);
  testResolveDialogue(openShell);
  testLazyCode(openShell);
  testSignIn(openShell);
  describe("a signal", () => testSignals(openShell));
}

describe("the tarball", () => {
  const { folder, openShell } = useInstallation(installTarball, () => process.execPath);
  testInstalledFiles(openShell);
  testAllUses(openShell);
  testPlantedPasswords(openShell);

  describe.skipIf(isShortRun)("with 400 CRDs", () => testManyKinds(openShell));

  test("compiled code is cached in the installation", () => {
    execFileSync("kubectl", ["ownership", "--help"], openShell());
    expect(globSync("lib/node_modules/*/dist/commands.cjs.compiled/*", { cwd: folder })).not.toEqual([]);
  });
});

describe.skipIf(isShortRun)("the oldest Node.js", () => {
  const { openShell } = useInstallation(installTarball, findOldestNode);
  testInstalledFiles(openShell);
  testAllUses(openShell);

  test("it is that of the oldest VS Code that the extension asks for", () => {
    const { engines } = JSON.parse(readFileSync(path.join(checkout, "package.json"), "utf8"));
    const version = execFileSync("node", ["--print", "process.versions.node"], openShell());
    expect([minVersion(engines.vscode)?.version, String(version).trim()]).toEqual(["1.105.0", oldestNodeVersion]);
  });
});

// The types are those of a newer Node.js, so only a run shows a function that this one lacks.
describe("the packaged language server on the oldest Node.js", () => testLanguageServer(findOldestNode, () => server));

describe("the executable", () => {
  // It needs no Node.js, and ignores the options for the user's own.
  const { openShell } = useInstallation(installExecutable, undefined, { NODE_OPTIONS: "--require=./missing.cjs" });
  testInstalledFiles(openShell);
  describe.skipIf(isShortRun)("in every use", () => testAllUses(openShell));
});

describe("GitLab's recipe", () => {
  testInstalledFiles(useInstallation(installAsGitlabJob, () => findUserProgram("node")).openShell);
});

// GitLab's recipe builds from a Git URL too.
describe.skipIf(isShortRun)("npm install git+URL", () => {
  testInstalledFiles(useInstallation(installFromGit, () => findUserProgram("node")).openShell);
});

describe("the Action", () => {
  const { folder, openShell } = useInstallation(installAction);

  test("it installs only what it needs to build", async () => {
    const megabytes = Number.parseInt(await runScript(folder, "du -sm node_modules"), 10);
    expect(megabytes).toBeLessThan(40);
  });

  test("its step annotates the conflict, and comments on the pull request", async () => {
    const { cwd, env } = openShell();
    const github = await startGithub();
    const runner = folderWith().root;
    const environment = {
      ...env,
      ...github.variables,
      PATH: userPath,
      RUNNER_TEMP: runner,
      GITHUB_ACTION_PATH: folder,
      GITHUB_STEP_SUMMARY: path.join(runner, "summary"),
      GITHUB_OUTPUT: path.join(runner, "output"),
      INPUT_PATH: "web.yaml",
      INPUT_FAIL_ON: "error",
      INPUT_TOKEN: "workflow",
      PULL_REQUEST: "7",
    };
    const step = readActionSteps()[1]?.run ?? "";
    const { code, stdout, stderr } = await runProgram("bash", ["-c", step], { folder: cwd, environment });
    expect(stdout, stderr).toMatch(/^::error file=web\.yaml,line=14/m);
    expect(code).toBe(1);
    expect(github.comments.map(({ body }) => body)).toEqual([expect.stringContaining("web.yaml")]);
  });
});
