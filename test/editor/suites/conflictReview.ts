/**
 * The review's layout, keyboard and post-renderer, as steps of a suite that is connected and has kubectl and Helm 4 on
 * its PATH.
 */

import assert from "node:assert/strict";
import * as vscode from "vscode";
import { keepMine, mergeBoth, remove, takeTheirs } from "../../support/intentLabels.ts";
import {
  chooseQuickFix,
  findings,
  git,
  inTheme,
  open,
  openHover,
  readFromDisk,
  runInShell,
  statusItem,
  workspaceFile,
  writeFile,
} from "./editor.ts";
import { hides, measureInWebView, picture, press, shows, showsInWebView, sizeWindow, textsInWebView } from "./page.ts";
import { lens } from "./preview.ts";
import {
  acceptReviewAndCopy,
  chooseInReview,
  listReviewedFields,
  openWholeReview,
  showsChosen,
  showsInReview,
  showsVerdict,
} from "./review.ts";
import { eventually, type Tests } from "./suite.ts";

const { executeCommand } = vscode.commands;

const orders = `apiVersion: v1
kind: ConfigMap
metadata:
  name: orders-config
data:
  app.properties: |
    server.port=8080
    db.pool.size=10
    db.pool.timeout=30s
    tracing.sample=0.01
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders-api
spec:
  replicas: 2
  selector:
    matchLabels: {app: orders}
  template:
    metadata:
      labels: {app: orders}
    spec:
      tolerations:
        - {key: arch, operator: Exists}
      containers:
        - name: api
          image: registry.example.com/orders:1
          resources:
            requests: {memory: 256Mi}
            limits: {memory: 512Mi}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: orders
spec:
  rules:
    - host: shop.example.com
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: {service: {name: orders, port: {number: 80}}}
`;

function patch(object: string, manager: string, operation: object): Promise<string> {
  return runInShell(
    `kubectl patch ${object} --field-manager=${manager} --type=json -p '${JSON.stringify([operation])}'`,
  );
}

/** Others change five things in the cluster, one of them with two fields, and the user edits two of them too. */
async function provokeConflicts(): Promise<void> {
  await writeFile("orders/orders.yaml", orders);
  await runInShell("git init -q", "orders");
  git("-C", "orders", "add", ".");
  git("-C", "orders", "commit", "-qm", "Add the orders");
  await runInShell("kubectl apply --server-side -f orders/orders.yaml");
  await patch("configmap/orders-config", "kubectl-edit", {
    op: "replace",
    path: "/data/app.properties",
    value: "server.port=8080\ndb.pool.size=40\ndb.pool.timeout=30s\ntracing.sample=0.01\n",
  });
  const deployment = "deployment/orders-api";
  const replicas = { op: "replace", path: "/spec/replicas", value: 4 };
  await patch(`${deployment} --subresource=scale`, "kube-controller-manager", replicas);
  const spot = { op: "add", path: "/spec/template/spec/tolerations/-", value: { key: "spot", operator: "Exists" } };
  await patch(deployment, "node-pool-operator", spot);
  await runInShell(`kubectl set resources ${deployment} --requests=memory=1Gi --limits=memory=2Gi`);
  await patch("ingress/orders", "kubectl-patch", {
    op: "add",
    path: "/spec/rules/0/http/paths/-",
    value: { path: "/webhooks", pathType: "Prefix", backend: { service: { name: "hooks", port: { number: 8080 } } } },
  });
  const tolerations = ["spot", "gpu"].map((key) => `        - {key: ${key}, operator: Exists}\n`).join("");
  const edited = orders.replace("0.01", "0.10").replace("      containers:\n", `${tolerations}$&`);
  await writeFile("orders/orders.yaml", edited);
}

async function openOrdersReview(): Promise<void> {
  await executeCommand("workbench.action.editorLayoutSingle");
  await open("orders/orders.yaml");
  await shows(statusItem, "6 ");
  await openWholeReview();
  await showsChosen("app.properties", mergeBoth);
}

async function assertNoScrolling(): Promise<void> {
  const { height, scrollHeight } = await measureInWebView(".content");
  assert.ok(scrollHeight <= height, `the rows need ${scrollHeight} px, and have ${height}`);
}

const showsFocus = (selector: string, text: string): Promise<unknown> => showsInWebView(`${selector}:focus`, text);

const queueTemplates = {
  "secret.yaml": 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: queue-serving\ndata:\n  server.crt: ""\n',
  "settings.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: queue-settings\ndata:\n  mode: fixed\n",
};

export const conflictReviewSteps: Tests = {
  "the review fits five changes into a window of 800 pixels, and strikes through what a choice loses": async () => {
    await provokeConflicts();
    await inTheme("light");
    await openOrdersReview();
    assert.deepEqual(await listReviewedFields(), [
      "data.app.properties",
      "replicas",
      "tolerations",
      "containers[api].resources",
      "rules",
    ]);
    await showsInWebView("header", "3 of 6 conflicts are open");
    await showsInWebView(".count", "2 conflicts");
    await shows(lens, "Conflict with kubectl edit");
    await hides(lens, takeTheirs);
    await picture("five-conflicts-open");
    await assertNoScrolling();
    await chooseInReview("rules", keepMine);
    await showsInWebView(".theirs del", "/webhooks");
    await showsInWebView(".harm", "/webhooks");
    for (const shade of ["light", "dark", "contrast"] as const) {
      await inTheme(shade);
      await showsInWebView(`body.vscode-${shade === "contrast" ? "high-contrast" : shade}`, "");
      await picture(`five-conflicts-${shade}`);
    }
    await inTheme("light");
    await assertNoScrolling();
    await chooseInReview("resources", takeTheirs);
    await showsVerdict("will succeed");
    await showsInWebView("footer pre", "kubectl apply --server-side --force-conflicts");
    await picture("five-conflicts-decided");
  },

  "the review needs no scrolling sideways at 400 pixels' width": async () => {
    await openOrdersReview();
    await chooseInReview("rules", keepMine);
    await chooseInReview("resources", keepMine);
    try {
      const { width } = await measureInWebView("main");
      // The file and the review share the change of the window's width.
      await sizeWindow(1280 - 2 * Math.ceil(width - 398), 800);
      await eventually("400 pixels", async () => (await measureInWebView("main")).width <= 400);
      await picture("five-conflicts-narrow");
      for (const selector of ["main", ".content", ".outlook"]) {
        const size = await measureInWebView(selector);
        assert.ok(size.scrollWidth <= size.width, `${selector} needs ${size.scrollWidth} px, and has ${size.width}`);
      }
    } finally {
      await sizeWindow(1280, 800);
    }
  },

  "the review is answered by keyboard alone, announces its verdict, and its command applies": async () => {
    await openOrdersReview();
    await showsFocus(".row.open", "resources");
    await press("ArrowRight");
    await showsFocus('[aria-label*="resources"] .choice', takeTheirs);
    await press("ArrowRight");
    await showsFocus('[aria-label*="resources"] .choice', remove);
    await press("ArrowLeft", "Space");
    await showsChosen("resources", takeTheirs);
    await showsFocus('[aria-label*="resources"] .choice', takeTheirs);
    await press("ArrowDown", "Tab");
    await showsFocus('[aria-label*="rules"] .choice', keepMine);
    await press("Shift+Tab", "Enter");
    await showsChosen("rules", takeTheirs);
    await showsInWebView('[role="status"]', "will succeed");
    await picture("five-conflicts-keyboard");
    await vscode.env.clipboard.writeText("");
    await press("Control+Enter");
    await showsInReview("Left for you");
    await runInShell(await vscode.env.clipboard.readText());
    const live = await runInShell("kubectl get -f orders/orders.yaml -o yaml");
    for (const text of ["size=40", "sample=0.10", "replicas: 4", "key: gpu", "memory: 1Gi", "path: /webhooks"])
      assert.ok(live.includes(text), `the cluster lacks ${text}`);
    await executeCommand("workbench.action.closeAllEditors");
    await vscode.workspace.fs.delete(workspaceFile("orders"), { recursive: true });
  },

  "saving the review creates a post-renderer, and the copied Helm command keeps the other's value": async () => {
    await writeFile("queue/chart/Chart.yaml", "apiVersion: v2\nname: queue\nversion: 1.0.0\n");
    for (const [name, text] of Object.entries(queueTemplates)) await writeFile(`queue/chart/templates/${name}`, text);
    await writeFile("queue/prod.yaml", "team: books\n");
    await runInShell("helm package chart && rm -r chart && helm install queue queue-1.0.0.tgz -f prod.yaml", "queue");
    await writeFile(
      "queue/.field-ownership.yaml",
      "paths:\n- {path: prod.yaml, release: queue, namespace: default, chart: queue-1.0.0.tgz, values: prod.yaml}\n",
    );
    await patch("secret/queue-serving", "queue", { op: "add", path: "/data/server.crt", value: "Y2VydA==" });
    await patch("configmap/queue-settings", "kubectl-edit", { op: "add", path: "/data/mode", value: "edited" });
    await open("queue/prod.yaml");
    await shows(statusItem, "2 ");
    await openWholeReview();
    await showsVerdict("will fail until you choose");
    await showsChosen("server.crt", remove);
    await showsInReview("in queue-prod-post-renderer/, for you to commit");
    await showsInWebView("footer pre", "--post-renderer=sh");
    await picture("post-renderer-open");
    assert.doesNotMatch((await textsInWebView("main")).join(), /--force-conflicts|Y2VydA/);
    await chooseInReview("mode", keepMine);
    await picture("post-renderer-decided");
    const command = await acceptReviewAndCopy("and copy");
    await picture("post-renderer-steps");
    assert.match(readFromDisk("queue/queue-prod-post-renderer/patches.yaml"), /server\.crt/);
    await runInShell(`export HELM_DATA_HOME="$PWD/queue/.helm"; ${command}`);
    const values = "jsonpath={.items[*].data}";
    const live = await runInShell(`kubectl get secret/queue-serving configmap/queue-settings -o '${values}'`);
    assert.equal(live, '{"server.crt":"Y2VydA=="} {"mode":"fixed"}');
    await executeCommand("workbench.action.closeAllEditors");
    await vscode.workspace.fs.delete(workspaceFile("queue"), { recursive: true });
  },

  "a patch that hides an edit of the values is reported at its line, and a quick fix drops it": async () => {
    async function packChart(size: string): Promise<void> {
      await writeFile("cache/chart/Chart.yaml", "apiVersion: v2\nname: cache\nversion: 1.0.0\n");
      await writeFile(
        "cache/chart/templates/settings.yaml",
        `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: cache\ndata:\n  conf: |\n    mode fixed\n    size ${size}\n`,
      );
      await runInShell("helm package chart && rm -r chart", "cache");
    }
    // Only a text that no value feeds is pinned, so the chart gets its value later.
    await packChart("1");
    await writeFile("cache/prod.yaml", "size: 1\n");
    await runInShell("helm install cache cache-1.0.0.tgz -f prod.yaml", "cache");
    await writeFile(
      "cache/.field-ownership.yaml",
      "paths:\n- {path: prod.yaml, release: cache, namespace: default, chart: cache-1.0.0.tgz, values: prod.yaml}\n",
    );
    await patch("configmap/cache", "kubectl-edit", { op: "add", path: "/data/conf", value: "mode edited\nsize 1\n" });
    await open("cache/prod.yaml");
    await shows(statusItem, "1 ");
    await openWholeReview();
    await chooseInReview("conf", takeTheirs);
    await showsInReview("override the chart and your values from now on");
    await picture("post-renderer-pins");
    await runInShell(`export HELM_DATA_HOME="$PWD/cache/.helm"; ${await acceptReviewAndCopy("and copy")}`);
    await executeCommand("workbench.action.closeAllEditors");
    await packChart("{{ .Values.size }}");
    await writeFile("cache/prod.yaml", "size: 2\n");
    const document = await open("cache/cache-prod-post-renderer/patches.yaml");
    await eventually("the finding", () =>
      findings(document).some(({ message }) => message.includes("does not arrive")),
    );
    await openHover(document, "target", "does not arrive");
    await picture("post-renderer-stale");
    await chooseQuickFix(document, "target", "Drop the patch", "post-renderer-fixes");
    await eventually("the patch to go", () => !document.getText().includes("mode edited"));
    await executeCommand("workbench.action.revertAndCloseActiveEditor");
    await vscode.workspace.fs.delete(workspaceFile("cache"), { recursive: true });
  },
};
