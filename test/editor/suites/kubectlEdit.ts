/** The real `kubectl edit` with the editor's own `--wait`. After each save the deployer runs, and must do as announced. */
import assert from "node:assert/strict";
import * as vscode from "vscode";
import {
  agreeToConnect,
  findings,
  fixes,
  hover,
  hoverNow,
  openHover,
  pictures,
  replace,
  runInShell,
  statusItem,
} from "./editor.ts";
import { press, shows } from "./page.ts";
import { clickLens, lens } from "./preview.ts";
import { eventually, suite } from "./suite.ts";

interface Edit {
  readonly document: vscode.TextDocument;
  /** Saves and closes the file, and waits until kubectl has ended. */
  finish(): Promise<string>;
}

async function startEdit(object: string): Promise<Edit> {
  const editor = `${process.execPath} ${vscode.env.appRoot}/out/server-cli.js code 1 1 code --wait`;
  const output = runInShell(`KUBE_EDITOR="${editor}" kubectl edit ${object}`);
  const document = await eventually("the file of kubectl edit", () => {
    const shown = vscode.window.activeTextEditor?.document;
    return shown?.fileName.includes("kubectl-edit-") === true && shown;
  });
  return {
    document,
    async finish() {
      await document.save();
      await vscode.commands.executeCommand("workbench.action.closeActiveEditor");
      return output;
    },
  };
}

function expectFindings(document: vscode.TextDocument, ...messages: readonly string[]): Promise<void> {
  return eventually("the findings", () =>
    assert.deepEqual(
      findings(document).map(({ message, relatedInformation = [] }) =>
        [message, ...relatedInformation.map((remark) => remark.message)].join(". "),
      ),
      messages,
    ),
  );
}

function expectLive(deployment: string, jsonPath: string, value: string): Promise<void> {
  return eventually(`${jsonPath} of ${deployment}`, async () =>
    assert.equal(await runInShell(`kubectl get deployment ${deployment} -o 'jsonpath={${jsonPath}}'`), value),
  );
}

const image = ".spec.template.spec.containers[0].image";

export const run: () => Promise<void> = suite({
  "Helm 4: the next upgrade fails, and no apply is spoken of": async () => {
    const { document, finish } = await startEdit("deployment desk");
    await clickLens("Connect…");
    await agreeToConnect("admin");
    await shows(lens, "No change so far");
    await expectFindings(document);
    await hover(document, "memory", "kubectl set");
    await replace(document, "  replicas: 1", "  replicas: 3");
    await replace(document, "memory: 1Gi", "cpu: 500m");
    await expectFindings(
      document,
      "Saving takes replicas from Helm: the next upgrade of release desk will fail. Change it in desk/values.yaml:1 instead",
      "Saving deletes resources.limits.memory (set by kubectl set). Nothing is known to undo that",
      "Saving adds resources.limits.cpu. Nothing is known to undo that",
    );
    await shows(statusItem, "saving changes 3 fields");
    assert.deepEqual(await fixes(document, "replicas: 3"), []);
    await openHover(document, "replicas: 3", "Set by release desk");
    await pictures("kubectl-edit-helm");
    await press("Escape");
    assert.match(await finish(), /edited/);
    await expectLive("desk", ".spec.template.spec.containers[0].resources.limits", '{"cpu":"500m"}');
    await assert.rejects(runInShell("helm upgrade desk desk"), /conflict with "kubectl-edit".*\.spec\.replicas/s);
  },

  "Helm 3: the next upgrade undoes it": async () => {
    const { document, finish } = await startEdit("deployment old");
    await replace(document, "app:0.1", "app:0.2");
    await shows(lens, "Saving changes 1 field: the next upgrade of release old will undo it");
    await finish();
    await expectLive("old", image, "example.org/app:0.2");
    await runInShell("helm3 upgrade old old");
    await expectLive("old", image, "example.org/app:0.1");
  },

  "Flux undoes it at its next run": async () => {
    const { document, finish } = await startEdit("deployment fluxed");
    await replace(document, "app:1.0", "app:1.1");
    await expectFindings(
      document,
      "Saving takes image from Flux: Flux (Kustomization default/apps) will undo it within 10 minutes. Change it in apps/fluxed.yaml:16 instead",
    );
    await openHover(document, "image:", "Set by Flux");
    await pictures("kubectl-edit-flux");
    await press("Escape");
    await finish();
    await expectLive("fluxed", image, "example.org/app:1.1");
    await runInShell("kubectl annotate kustomization apps reconcile.fluxcd.io/requestedAt=now");
    await expectLive("fluxed", image, "example.org/app:1.0");
  },

  "Argo CD heals it right away": async () => {
    const { document, finish } = await startEdit("deployment healed");
    await replace(document, "image: example.org/app:1.0", "image: example.org/app:1.1");
    await shows(lens, "Argo CD (Application healed) will undo it right away");
    assert.match(await finish(), /edited/);
    await expectLive("healed", image, "example.org/app:1.0");
  },

  "the HPA writes replicas again": async () => {
    const { document, finish } = await startEdit("deployment scaled");
    await replace(document, "  replicas: 3", "  replicas: 1");
    await shows(lens, "Saving changes 1 field: the HPA will write it again");
    assert.match(await finish(), /edited/);
    await expectLive("scaled", ".spec.replicas", "3");
  },

  "a Secret's values stay masked": async () => {
    const { document, finish } = await startEdit("secret login");
    await replace(document, btoa("hunter2"), btoa("hunter3"));
    await expectFindings(document, "Saving takes data.password from kubectl create. Nothing is known to undo that");
    assert.doesNotMatch(await hoverNow(document, "password"), /hunter|aHVudGV/);
    await finish();
  },

  "an object with another uid is not judged": async () => {
    const { document, finish } = await startEdit("secret login");
    await shows(lens, "No change so far");
    await runInShell("kubectl delete secret login && kubectl create secret generic login --from-literal=password=a");
    await shows(lens, "Not checked: Secret default/login has another uid");
    await shows(statusItem, "not checked: choose the cluster");
    await pictures("kubectl-edit-other-cluster");
    await expectFindings(document);
    await finish();
  },
});
