/**
 * Leaving `replicas` to the autoscaler with the first quick fix, as steps of a suite that is connected and has kubectl
 * and Helm on its PATH.
 */
import assert from "node:assert/strict";
import * as vscode from "vscode";
import { open, openQuickFixes, runInShell, settle, squiggles, statusItem, writeFile } from "./editor.ts";
import { picture, press, shows } from "./page.ts";
import { acceptReviewAndCopy, showsVerdict } from "./review.ts";
import { eventually, type Tests } from "./suite.ts";

const deployment = (name: string, replicas: string): string => `apiVersion: apps/v1
kind: Deployment
metadata:
  name: ${name}
spec:
${replicas}
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: web
          image: example.org/web:1
`;

interface Setup {
  /** The name of the Deployment, and of the folder that holds its files. */
  readonly name: string;
  readonly files: Readonly<Record<string, string>>;
  readonly deployCommand: string;
  /** The file and the text at which the finding is reported. */
  readonly findingAt: readonly [file: string, text: string];
  /** Whether the fix opens the review, which copies a command to run before the next apply. */
  readonly copiesCommand?: true;
}

async function leaveReplicas({
  name,
  files,
  deployCommand,
  findingAt: [file, text],
  copiesCommand,
}: Setup): Promise<void> {
  const run = (command: string): Promise<string> => runInShell(command, name);
  const autoscale = (replicas: number): Promise<string> =>
    run(
      `kubectl patch deployment/${name} --subresource=scale --field-manager=kube-controller-manager -p '{"spec":{"replicas":${replicas}}}'`,
    );
  const deployAndCount = (): Promise<string> =>
    run(`${deployCommand} >&2 && kubectl get deployment/${name} -o jsonpath={.spec.replicas}`);

  for (const [path, content] of Object.entries(files)) await writeFile(`${name}/${path}`, content);
  await run(deployCommand);
  await autoscale(5);
  const document = await open(`${name}/${file}`);
  await eventually("the finding", () => assert.equal(squiggles(document).length, 1));
  const { version } = document;
  await openQuickFixes(document, text, "Remove replicas");
  await picture(`leave-${name}-menu`);
  await press("Enter");
  if (copiesCommand) {
    await showsVerdict("will succeed");
    await picture(`leave-${name}-review`);
    await runInShell(await acceptReviewAndCopy("and copy the command"));
    await open(`${name}/${file}`, vscode.ViewColumn.One);
  }
  await eventually("the edit", () => document.version > version);
  await settle(document);
  await picture(`leave-${name}-edited`);
  await eventually("no finding", () => assert.deepEqual(squiggles(document), []));
  await shows(statusItem, "no change");
  await vscode.workspace.saveAll();
  await vscode.commands.executeCommand("notifications.clearAll");

  assert.equal(await deployAndCount(), "5");
  await autoscale(7);
  assert.equal(await deployAndCount(), "7");
}

export const leaveToOwnerSteps: Tests = {
  "under plain kubectl apply, the first fix removes replicas and copies the command that keeps the count": () =>
    leaveReplicas({
      name: "plain",
      files: { "web.yaml": deployment("plain", "  replicas: 2") },
      deployCommand: "kubectl apply -f web.yaml",
      findingAt: ["web.yaml", "replicas"],
      copiesCommand: true,
    }),

  "in an overlay, the first fix removes its replicas entry and patches the field out of the shared base": () =>
    leaveReplicas({
      name: "overlay",
      files: {
        "base/kustomization.yaml": "resources:\n- web.yaml\n",
        "base/web.yaml": deployment("overlay", "  replicas: 1"),
        "dev/kustomization.yaml": "namespace: dev\nresources:\n- ../base\n",
        "prod/kustomization.yaml":
          "namespace: default\nresources:\n- ../base\nreplicas:\n- name: overlay\n  count: 2\n",
      },
      deployCommand: "kubectl apply --server-side --field-manager=ci -k prod",
      findingAt: ["prod/kustomization.yaml", "count"],
    }),

  "in a local chart, the first fix sets the value that switches replicas off": () =>
    leaveReplicas({
      name: "local",
      files: {
        ".field-ownership.yaml": "paths:\n- {path: '**', release: local, namespace: default}\n",
        "Chart.yaml": "apiVersion: v2\nname: local\nversion: 1.0.0\n",
        "values.yaml": "replicaCount: 2\nautoscaling:\n  enabled: false\n",
        "templates/web.yaml": deployment(
          "local",
          "  {{- if not .Values.autoscaling.enabled }}\n  replicas: {{ .Values.replicaCount }}\n  {{- end }}",
        ),
      },
      deployCommand: "helm upgrade --install local .",
      findingAt: ["values.yaml", "replicaCount"],
    }),
};
