/** First fixes that must finish their job, as steps of a suite that is connected and has kubectl on its PATH. */
import assert from "node:assert/strict";
import * as vscode from "vscode";
import { remove, takeTheirs } from "../../support/intentLabels.ts";
import {
  findings,
  fixes,
  open,
  openQuickFixes,
  runInShell,
  settle,
  statusItem,
  workspaceFile,
  writeFile,
} from "./editor.ts";
import { picture, press, shows } from "./page.ts";
import { acceptReviewAndCopy, showsChosen, showsVerdict } from "./review.ts";
import { eventually, type Tests } from "./suite.ts";

const run = (command: string): Promise<string> => runInShell(command, "first");

function patch(resource: string, manager: string, path: string, value: unknown): Promise<string> {
  return run(
    `kubectl patch ${resource} --field-manager=${manager} --type=json -p '${JSON.stringify([{ op: "add", path, value }])}'`,
  );
}

const webhook = (name: string): string => `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: ${name}
webhooks:
  - name: ${name}.example.test
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig:
      caBundle: Cg==
      service: {name: web, namespace: default}
`;

async function takeFirstFix(document: vscode.TextDocument, text: string, title: string, name: string): Promise<void> {
  const { version } = document;
  await eventually("a finding", () => findings(document).length > 0);
  await openQuickFixes(document, text, title);
  await picture(`first-${name}-menu`);
  await press("Enter");
  await eventually("the edit", () => document.version > version);
  await document.save();
  await settle(document);
  await picture(`first-${name}-edited`);
  await vscode.commands.executeCommand("notifications.clearAll");
}

const expectNoFinding = (document: vscode.TextDocument): Promise<void> =>
  eventually("no finding", () => assert.deepEqual(findings(document), []));

export const firstFixSteps: Tests = {
  "the first fix of an export cleans both objects, and the second apply keeps the autoscaler's count": async () => {
    await writeFile("first/portal.yaml", "");
    const autoscale = (count: number) =>
      patch("deployment/portal --subresource=scale", "kube-controller-manager", "/spec/replicas", count);
    await run(
      "kubectl create deployment portal --image=example.org/portal:3 --port 8080 && kubectl expose deployment portal --port 80",
    );
    await autoscale(7);
    await writeFile("first/portal.yaml", await run("kubectl get deployment,service portal -o yaml"));
    const document = await open("first/portal.yaml");
    // The hints come before the live objects, whose arrival would cancel the request for the menu.
    await shows(statusItem, "no change");
    await takeFirstFix(document, "creationTimestamp", "Turn into a manifest", "export");
    await run("kubectl apply -f portal.yaml");
    await autoscale(11);
    assert.equal(
      await run("kubectl apply -f portal.yaml >&2 && kubectl get deployment/portal -o jsonpath={.spec.replicas}"),
      "11",
    );
  },

  "after one review of two objects, the command on the clipboard keeps both certificate authorities": async () => {
    const names = ["one", "two"];
    await writeFile("first/hooks.yaml", names.map(webhook).join("---\n"));
    await run("kubectl apply -f hooks.yaml");
    for (const name of names)
      await patch(
        `validatingwebhookconfiguration/${name}`,
        "cert-manager-cainjector",
        "/webhooks/0/clientConfig/caBundle",
        "Y2E=",
      );
    const document = await open("first/hooks.yaml");
    await eventually("both findings", () => assert.equal(findings(document).length, 2));
    await openQuickFixes(document, "caBundle", "the live value stays, left to cert-manager");
    await press("Enter");
    for (const name of names) await showsChosen(name, remove);
    await showsVerdict("will succeed");
    await picture("first-command-review");
    await runInShell(await acceptReviewAndCopy("Save hooks.yaml and copy the command"));
    await expectNoFinding(document);
    assert.equal(
      await run("kubectl apply -f hooks.yaml -o 'jsonpath={.items[*].webhooks[0].clientConfig.caBundle}'"),
      "Y2E= Y2E=",
    );
  },

  "a conflict with an unknown manager offers to save its role, and then asks no more": async () => {
    const configFile = workspaceFile(".field-ownership.yaml");
    const configBefore = await vscode.workspace.fs.readFile(configFile).then(undefined, () => undefined);
    await writeFile(
      "first/tuned.yaml",
      "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: tuned\ndata:\n  size: small\n  mode: mine\n",
    );
    await run("kubectl apply --server-side -f tuned.yaml");
    await patch("configmap/tuned", "tuner", "/data/mode", "theirs");
    const document = await open("first/tuned.yaml");
    try {
      await eventually("a finding", () => findings(document).length > 0);
      await openQuickFixes(document, "mode", "");
      await picture("first-role-menu");
      await press("Escape");
      const offer = (await fixes(document, "mode")).find(({ title }) => title === 'Say what "tuner" is…')?.command;
      assert.ok(offer);
      const choosing = vscode.commands.executeCommand(offer.command, ...(offer.arguments ?? []));
      await shows(".quick-input-list .monaco-list-row.focused", "A controller");
      await picture("first-role-choice");
      await press("Enter");
      await choosing;
      await eventually("the role to count", async () => {
        const titles = (await fixes(document, "mode")).map(({ title }) => title);
        assert.ok(titles.some((title) => title.startsWith(takeTheirs) && !title.includes("for now")));
        assert.ok(!titles.includes('Say what "tuner" is…'));
      });
    } finally {
      await vscode.commands.executeCommand("workbench.action.closeAllEditors");
      await (configBefore === undefined
        ? vscode.workspace.fs.delete(configFile)
        : vscode.workspace.fs.writeFile(configFile, configBefore));
    }
  },
};
