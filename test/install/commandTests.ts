/** The tests of an installed command line. They only read the cluster, and each has its own repository. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { describe, expect, test } from "vitest";
import { StreamMessageReader, StreamMessageWriter } from "vscode-languageserver/node";
import { packageInfo } from "../../scripts/releaseFiles.ts";
import { commands } from "../../server/cli/commands/index.ts";
import { runProgram } from "../cluster/runProgram.ts";
import { folderWith } from "../support/folder.ts";
import { hideTools } from "../support/hideTools.ts";
import { takeTheirs } from "../support/intentLabels.ts";
import { startLspClient } from "../support/lspClient.ts";
import { startSocksProxy } from "../support/proxies.ts";
import { startHttpServer } from "../support/remoteSources.ts";
import { casesByCommand } from "./commandCases.ts";
import { deployment, deploymentWithHotfix } from "./project.ts";
import { keys, type Outcome, type Session, type Shell, startInTerminal, startWithPipes } from "./session.ts";

/** Returns a shell in a new copy of the repository, with the installation on its PATH. */
export type ShellOpener = () => Shell;

const conflictCheck = ["check", "-f", "web.yaml", "--server-side"];

const readFile = ({ cwd }: Shell, name: string): string => readFileSync(path.join(cwd, name), "utf8");

async function run(args: readonly string[], shell: Shell): Promise<Outcome> {
  return (await startWithPipes(args, shell)).finish();
}

function expectOutcome({ exitCode, output }: Outcome, expectedExitCode: number, pattern: RegExp): void {
  expect(output).toMatch(pattern);
  // Node prefixes its own warnings with the process id.
  expect(output).not.toMatch(/this is a bug|\(node:\d+\)/);
  expect(exitCode, output).toBe(expectedExitCode);
}

/** What shows that an installation is complete: each of its files is used once. */
export function testInstalledFiles(openShell: ShellOpener): void {
  test("--version names the package's version", async () => {
    expect((await run(["--version"], openShell())).output).toBe(`kubectl-ownership ${packageInfo.version}\n`);
  });

  test("check finds the conflict, as a plan in colour only on a terminal", async () => {
    const piped = await run(conflictCheck, openShell());
    const shown = await (await startInTerminal(conflictCheck, openShell())).finish();
    expectOutcome(piped, 1, /✗ image .* conflicts with kubectl set/);
    expectOutcome(shown, 1, /✗ image +1\.1 → 1\.0 +conflicts with kubectl set/);
    expect([piped.hasColor, shown.hasColor]).toEqual([false, true]);
  });

  test("without kubectl, check finds the conflict, and says which overlay it cannot build", async () => {
    const { cwd, env } = openShell();
    const options = { folder: cwd, environment: { ...env, PATH: hideTools(env.PATH ?? "") } };
    const args = [...conflictCheck, "-f", "overlay"];
    const { code, stdout, stderr } = await runProgram("kubectl-ownership", args, options);
    expect(stdout, stderr).toMatch(/conflicts with .*web\.yaml:14/);
    expect(stdout + stderr).toMatch(/overlay.*: not checked: .*neither kubectl nor kustomize was found/);
    expect(code).toBe(1);
  });

  test("kubectl completes a name from the cluster", async () => {
    const args = ["__complete", "ownership", "blame", "deployment/w"];
    const { stdout } = await promisify(execFile)("kubectl", args, openShell());
    expect(stdout).toMatch(/^deployment\/web\n/);
  });

  test("the language server reads the cluster and finds the conflict", async () => {
    const shell = openShell();
    const server = spawn("kubectl", ["ownership", "lsp", "--stdio"], { ...shell, stdio: ["pipe", "pipe", "inherit"] });
    const closed = once(server, "close");
    try {
      const client = await startLspClient(
        new StreamMessageReader(server.stdout),
        new StreamMessageWriter(server.stdin),
        {
          folderUri: pathToFileURL(shell.cwd).href,
          settings: { cluster: { connect: "auto" } },
        },
      );
      const uri = pathToFileURL(path.join(shell.cwd, "web.yaml")).href;
      await client.open(uri, deployment);
      await client.until(
        () => client.diagnostics(uri),
        (diagnostics) => diagnostics.some(({ code }) => code === "apply-conflict"),
      );
      expect(JSON.stringify(await client.hover(uri, { line: 13, character: 12 }))).toContain("last write");
      await client.stop();
      expect(await closed).toEqual([0, null]);
    } finally {
      server.kill();
    }
  });
}

export function testEveryCommand(openShell: ShellOpener): void {
  describe.each([
    ["with pipes", startWithPipes],
    ["in a terminal", startInTerminal],
  ])("%s", (_, start) => {
    test.each(commands.map(({ name }) => name))("%s", async (name) => {
      const cases = casesByCommand[name] ?? [];
      expect(cases, `add a case of ${name} to commandCases.ts`).not.toEqual([]);
      for (const { args, interact, exitCode, output, files = {} } of cases) {
        const shell = openShell();
        const session = await start([name, ...args.split(" ")], shell);
        await interact?.(session);
        expectOutcome(await session.finish(), exitCode, output);
        for (const [file, pattern] of Object.entries(files)) expect(readFile(shell, file)).toMatch(pattern);
      }
    });
  });
}

/** The bundle loads this code only when it is needed. */
export function testLazyCode(openShell: ShellOpener): void {
  test("the cluster is reached through a SOCKS proxy", async () => {
    const shell = openShell();
    const proxy = await startSocksProxy();
    try {
      const config = JSON.parse(readFileSync(shell.env.KUBECONFIG ?? "", "utf8"));
      config.clusters[0].cluster["proxy-url"] = `socks5://${proxy.host}`;
      const kubeconfig = folderWith().write("config", JSON.stringify(config));
      expectOutcome(
        await run([...conflictCheck, "--kubeconfig", kubeconfig], shell),
        1,
        /✗ image .* conflicts with kubectl set/,
      );
      expect(proxy.tunnels).not.toEqual([]);
    } finally {
      await proxy.close();
    }
  });

  test("--fetch downloads a remote resource", async () => {
    const { url } = await startHttpServer((_, response) => response.end(deployment));
    // Only a mirror may speak plain HTTP.
    const origin = url.replace("http:", "https:");
    const overlay = folderWith({ "kustomization.yaml": `resources: [${origin}/web.yaml]\n` });
    const args = ["check", "-k", ".", "--server-side", "--fetch=127.0.0.1", "--mirror", `${origin}=${url}`];
    expectOutcome(await run(args, { ...openShell(), cwd: overlay.root }), 1, /✗ image .* conflicts with kubectl set/);
  });
}

export function testResolveDialogue(openShell: ShellOpener): void {
  const resolveArgs = ["resolve", "-f", "web.yaml", "--server-side"];
  const choicePrompt = /Choose \[.*: $/;
  const writePrompt = /\[y\/N\]: $/;

  /** Waits for the first question, whose first choice is Take theirs. */
  async function startResolve(): Promise<{ shell: Shell; session: Session }> {
    const shell = openShell();
    const session = await startInTerminal(resolveArgs, shell);
    await session.waitFor(new RegExp(`t  ${takeTheirs}`));
    await session.waitFor(choicePrompt);
    return { shell, session };
  }

  test("resolve asks again after a wrong answer, and writes after a valid one", async () => {
    const { shell, session } = await startResolve();
    for (const wrongAnswer of ["1", "what?"]) {
      session.type(wrongAnswer + keys.enter);
      await session.waitFor(/That is not one of the choices\.\nChoose \[.*: $/);
    }
    session.type(`x${keys.backspace}t${keys.enter}`);
    await session.waitFor(writePrompt);
    session.type(`yse${keys.enter}`);
    await session.waitFor(/Type y or n\.\n.*\[y\/N\]: $/);
    expect(readFile(shell, "web.yaml")).toBe(deployment);
    session.type(`y${keys.enter}`);
    expectOutcome(await session.finish(), 0, /web\.yaml/);
    expect(readFile(shell, "web.yaml")).toBe(deploymentWithHotfix);
  });

  test("resolve takes the choice that the arrow keys select", async () => {
    const { shell, session } = await startResolve();
    session.type(keys.down.repeat(2) + keys.up);
    await session.waitFor(new RegExp(`❯ t  ${takeTheirs}`));
    session.type(keys.enter);
    await session.waitFor(writePrompt);
    session.type(`y${keys.enter}`);
    expectOutcome(await session.finish(), 0, /web\.yaml/);
    expect(readFile(shell, "web.yaml")).toBe(deploymentWithHotfix);
  });

  test("resolve keeps an answer that is typed ahead", async () => {
    const { shell, session } = await startResolve();
    session.type(`t${keys.enter}y${keys.enter}`);
    expectOutcome(await session.finish(), 0, /\[y\/N\]/);
    expect(readFile(shell, "web.yaml")).toBe(deploymentWithHotfix);
  });

  test.each([
    { what: "Ctrl+C", pressed: keys.ctrlC, exitCode: 130, ending: /quit: \n+$/ },
    { what: "the end of input", pressed: keys.ctrlD, exitCode: 1, ending: /: \nerror: nothing was written/ },
  ])("resolve writes nothing after $what at a choice", async ({ pressed, exitCode, ending }) => {
    const { shell, session } = await startResolve();
    session.type(pressed);
    expectOutcome(await session.finish(), exitCode, ending);
    expect(readFile(shell, "web.yaml")).toBe(deployment);
  });

  /** Presses keys at the question whether to write, and checks that nothing was written. */
  async function refuseToWrite(pressed: string): Promise<Outcome> {
    const { shell, session } = await startResolve();
    session.type(`t${keys.enter}`);
    await session.waitFor(writePrompt);
    session.type(pressed);
    const outcome = await session.finish();
    expect(readFile(shell, "web.yaml")).toBe(deployment);
    return outcome;
  }

  test("resolve writes nothing after Ctrl+C at the last question", async () => {
    expectOutcome(await refuseToWrite(`y${keys.ctrlC}`), 130, /\^C\n?$/);
  });

  test("resolve leaves the steps after a no at the last question, and quits at the end of input", async () => {
    expectOutcome(await refuseToWrite(`n${keys.enter}`), 0, /Add --write/);
    expectOutcome(await refuseToWrite(`y${keys.ctrlD}${keys.ctrlD}`), 1, /\[y\/N\]: y\nerror: nothing was written/);
  });

  test("resolve asks nothing through a pipe, and takes no answer from it", async () => {
    const shell = openShell();
    const session = await startWithPipes(resolveArgs, shell);
    session.send("2\ny\n");
    const outcome = await session.finish();
    expectOutcome(outcome, 1, /take-theirs/);
    expect(outcome.output).not.toContain("Choose [");
    expect(readFile(shell, "web.yaml")).toBe(deployment);
  });
}
