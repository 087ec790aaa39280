/** An installed command line signs in through plugins that deal with a person. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { folderWith } from "../support/folder.ts";
import {
  approveSignIn,
  deviceAddress,
  deviceCode,
  deviceLogin,
  issuedToken,
  mfaCode,
  mfaPrompt,
  mfaPromptOnTty,
  writeSignInKubeconfig,
} from "../support/signInPlugins.ts";
import type { ShellOpener } from "./commandTests.ts";
import { keys, startInTerminal, startWithPipes } from "./session.ts";

const conflictCheck = ["check", "-f", "web.yaml", "--server-side", "-o", "text"];
const deviceMessage = new RegExp(`open ${deviceAddress} and enter the code ${deviceCode}\n`);
const starters = [
  ["on a terminal", startInTerminal],
  ["with pipes", startWithPipes],
] as const;

export function testSignIn(openShell: ShellOpener): void {
  function openWithPlugin(script: string, interactiveMode?: string) {
    const { cwd, env } = openShell();
    const folder = folderWith().root;
    const kubeconfig = writeSignInKubeconfig(folder, env.KUBECONFIG ?? "", script, interactiveMode);
    const listRuns = (): readonly number[] =>
      readFileSync(path.join(folder, "runs"), "utf8").trim().split("\n").map(Number);
    return { folder, listRuns, shell: { cwd, env: { ...env, KUBECONFIG: kubeconfig } } };
  }

  describe("signing in", () => {
    test.each(starters)("a device login shows its code while it waits, %s", async (_, start) => {
      const { folder, shell, listRuns } = openWithPlugin(deviceLogin);
      const session = await start(conflictCheck, shell);
      await session.waitFor(deviceMessage);
      approveSignIn(folder);
      const { output, exitCode } = await session.finish();
      expect(output).toContain("conflicts with");
      expect(output).not.toContain(issuedToken);
      expect([exitCode, listRuns().length]).toEqual([1, 1]);
    });

    test.each([
      ["stdin", mfaPrompt, "IfAvailable"],
      ["stdin, and needs it", mfaPrompt, "Always"],
      ["the terminal itself", mfaPromptOnTty, "Never"],
    ])("an MFA prompt reads %s, and asks once for all plans of a command", async (_, script, interactiveMode) => {
      const { shell, listRuns } = openWithPlugin(script, interactiveMode);
      const session = await startInTerminal(
        "resolve -f web.yaml --server-side --yes --choose image=take-theirs --write".split(" "),
        shell,
      );
      await session.waitFor(/Enter MFA code: /);
      session.type(mfaCode + keys.enter);
      expect((await session.finish()).output).toContain("web:1.1");
      expect(listRuns()).toHaveLength(1);
    });

    test("a wrong MFA code is the reason in the plan", async () => {
      const session = await startInTerminal(["check", "-f", "web.yaml"], openWithPlugin(mfaPrompt).shell);
      await session.waitFor(/Enter MFA code: /);
      session.type(`0${keys.enter}`);
      const { output, exitCode } = await session.finish();
      expect(output.replace(/\s+/g, " ")).toMatch(/not checked: .*no valid MFA code.*kubectl auth whoami/);
      expect(exitCode).toBe(3);
    });

    test("a plugin that always needs a terminal is not run without one", async () => {
      const { shell } = openWithPlugin(mfaPrompt, "Always");
      const { output, exitCode } = await (await startWithPipes(conflictCheck, shell)).finish();
      expect(output).toContain("Set interactiveMode to IfAvailable");
      expect(output).not.toContain("Enter MFA code");
      expect(exitCode).toBe(3);
    });

    test.each(starters)("an interrupt ends a waiting plugin, %s", async (_, start) => {
      const { shell, listRuns } = openWithPlugin(`trap "" INT HUP\n${deviceLogin}`);
      const session = await start(conflictCheck, shell);
      await session.waitFor(deviceMessage);
      session.interrupt();
      expect((await session.finish()).exitCode).toBe(130);
      await eventually(() => expect(() => process.kill(listRuns()[0] ?? Number.NaN, 0)).toThrow("ESRCH"));
    });
  });
}
