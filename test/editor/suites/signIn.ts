import assert from "node:assert/strict";
import path from "node:path";
import { env } from "node:process";
import * as vscode from "vscode";
import {
  approveSignIn,
  deviceAddress,
  deviceCode,
  deviceLogin,
  mfaPrompt,
  writeSignInPlugin,
} from "../../support/signInPlugins.ts";
import { agreeToConnect, open, squiggles } from "./editor.ts";
import { click, hides, picture, shows, statusBar } from "./page.ts";
import { eventually, suite } from "./suite.ts";

const pluginFolder = path.dirname(env.KUBECONFIG ?? "");
const toast = ".notification-toast";

const showsStatus = (text: string): Promise<void> =>
  eventually("the status", async () => assert.equal(await statusBar(), text));

async function expectCopied(selector: string, label: string, text: string): Promise<void> {
  await click(`${toast} ${selector}`, label);
  await eventually("the copy", async () => assert.equal(await vscode.env.clipboard.readText(), text));
}

export const run: () => Promise<void> = suite({
  "a plugin that needs a terminal gets the command to run there": async () => {
    writeSignInPlugin(pluginFolder, mfaPrompt);
    await open("web.yaml");
    await showsStatus("not connected · admin");
    void vscode.commands.executeCommand("fieldOwnership.connect");
    await agreeToConnect("admin");
    await shows(toast, "no valid MFA code was given");
    await showsStatus("signed out of admin");
    await picture("sign-in-needs-terminal");
    await expectCopied(".monaco-button", "Copy Command", "kubectl auth whoami --context=admin");
  },

  "a device login can be cancelled, and its text makes no link": async () => {
    writeSignInPlugin(pluginFolder, `echo "[Help](command:workbench.action.quickOpen)" >&2\n${deviceLogin}`);
    await open("web.yaml");
    await vscode.commands.executeCommand("fieldOwnership.refresh");
    await shows(toast, deviceCode);
    await shows(toast, "command:workbench.action.quickOpen");
    await click(`${toast} .monaco-button`, "Cancel");
    await hides(toast, deviceCode);
    await showsStatus("signed out of admin");
  },

  "a device login shows its address and code, and the findings follow by themselves": async () => {
    writeSignInPlugin(pluginFolder, deviceLogin);
    const document = await open("web.yaml");
    await vscode.commands.executeCommand("fieldOwnership.refresh");
    await shows(toast, `Sign in to admin: To sign in, open ${deviceAddress} and enter the code ${deviceCode}`);
    await picture("sign-in-device-login");
    await expectCopied("a", "Copy Code", deviceCode);
    await expectCopied("a", "Copy Address", deviceAddress);
    approveSignIn(pluginFolder);
    await hides(toast, deviceCode);
    await eventually("one conflict", () => assert.deepEqual(squiggles(document), ["7: replicas"]));
  },
});
