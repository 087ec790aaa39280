/** "Remove Fields I Don't Own" from start to end, as steps of a suite that is connected to a real server. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { env } from "node:process";
import * as vscode from "vscode";
import type { ClusterClient } from "../../cluster/connect.ts";
import { remove, takeTheirs } from "../../support/intentLabels.ts";
import {
  chooseQuickFix,
  findings,
  hover,
  open,
  openHover,
  openQuickFixes,
  pictures,
  readFromDisk,
  readSavedConfig,
  row,
  typeInMenu,
  workspaceFile,
  writeFile,
} from "./editor.ts";
import { createInEmptyCluster, hides, picture, press, shows, statusBar } from "./page.ts";
import {
  acceptReview,
  chooseInReview,
  clickReviewLink,
  closeReview,
  openWholeReview,
  readProposedText,
  showsChosen,
  showsInReview,
  showsVerdict,
  takeChoiceBack,
  toggleRemoval,
} from "./review.ts";
import { eventually } from "./suite.ts";

const manifest = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: api
spec:
  replicas: 2
  selector:
    matchLabels:
      app: api
  template:
    metadata:
      labels:
        app: api
    spec:
      containers:
        - name: app
          image: registry.example.test/api:1.0
          args: [--port=8080, --log=info]
          resources:
            limits:
              memory: 256Mi
`;

const overlayFiles = {
  "pay/base/deployment.yaml": manifest.replaceAll(" api\n", " pay\n"),
  "pay/base/kustomization.yaml": "resources:\n  - deployment.yaml\n",
  "pay/prod/placement.yaml": `apiVersion: apps/v1
kind: Deployment
metadata:
  name: pay
spec:
  template:
    spec:
      tolerations:
      - {key: dedicated, operator: Equal, value: payments}
`,
  "pay/prod/kustomization.yaml": "resources:\n  - ../base\npatches:\n  - path: placement.yaml\n",
};

export function removeUnownedSteps(cluster: ClusterClient): Readonly<Record<string, () => Promise<void>>> {
  async function kubectl(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await cluster.kubectl(args);
    assert.equal(code, 0, stderr);
    return stdout;
  }
  const apply = (file: string): Promise<string> => kubectl("apply", "--server-side", "-f", workspaceFile(file).fsPath);
  const readSpec = async (): Promise<object> => JSON.parse(await kubectl("get", "deployment/api", "-o", "json")).spec;
  const autoscale = (replicas: number, name = "api"): Promise<string> =>
    kubectl(
      ...[
        "patch",
        `deployment/${name}`,
        "--subresource=scale",
        "--type=merge",
        "--field-manager=kube-controller-manager",
      ],
      `--patch={"spec":{"replicas":${replicas}}}`,
    );

  return {
    "the diff of unowned fields follows the choices, and closing the review leaves the file alone": async () => {
      await writeFile("api.yaml", manifest);
      await apply("api.yaml");
      await autoscale(4);
      const editor = { ...env, KUBE_EDITOR: "sed -i -e s/log=info/log=debug/ -e s/256Mi/512Mi/" };
      execFileSync(cluster.kubectlPath, ["edit", "deployment/api"], { env: editor, cwd: cluster.folder });
      const document = await open("api.yaml");
      await eventually("three conflicts", () => assert.deepEqual(listErrors(document), ["replicas", "args", "memory"]));
      await chooseQuickFix(document, "replicas:", "Remove replicas", "remove-menu");
      await eventually("the removal", () => assert.doesNotMatch(document.getText(), /replicas/));
      await vscode.commands.executeCommand("undo");
      await eventually("the undo", () => assert.equal(document.getText(), manifest));
      await chooseQuickFix(document, "memory:", "Remove all fields I don't own (2)", "remove-all-menu");
      await showsInReview("Remove 2 fields");
      await showsInReview("a new cluster lacks your 2 items");
      await pictures("remove-all");
      await clickReviewLink("All");
      await showsInReview("Remove 3 fields");
      await clickReviewLink("None");
      await showsInReview("Choose above");
      await toggleRemoval("replicas", "Remove 1 field");
      await clickReviewLink("Show the other choices");
      await showsChosen("replicas", remove);
      await showsVerdict("will fail until you choose");
      await showsInReview("A new cluster starts with 1");
      await pictures("remove-unowned");
      await clickReviewLink("Show the edits");
      await eventually("the diff", () => assert.equal(readProposedText(), manifest.replace("  replicas: 2\n", "")));
      await chooseInReview("limits.memory", remove);
      await eventually("a diff without the limit", () => assert.match(readProposedText() ?? "", /--log=info\]\n$/));
      await picture("remove-unowned-edits");
      await closeReview();
      await hides(".tab", "Proposed edits");
      assert.equal(document.getText(), manifest);
    },

    "an overlay is fixed from its base, the verdict follows the choices, and one button ends in an apply that works":
      async () => {
        const applyOverlay = (): Promise<string> =>
          kubectl("apply", "--server-side", "-k", workspaceFile("pay/prod").fsPath);
        for (const [name, text] of Object.entries(overlayFiles)) await writeFile(name, text);
        await applyOverlay();
        await autoscale(5, "pay");
        const addSpot = {
          op: "add",
          path: "/spec/template/spec/tolerations/-",
          value: { key: "spot", operator: "Exists" },
        };
        await kubectl(
          "patch",
          "deployment/pay",
          "--field-manager=spot-scheduler",
          "--type=json",
          `--patch=${JSON.stringify([addSpot])}`,
        );
        await open("pay/base/deployment.yaml");
        await eventually("the conflicts", async () => assert.match(await statusBar(), /2 apply conflicts/));
        await openWholeReview();
        await showsChosen("replicas", remove);
        await picture("remove-unowned-overlay-open");
        await chooseInReview("tolerations", takeTheirs);
        await showsVerdict("the apply of pay/prod will succeed");
        await takeChoiceBack("tolerations");
        await showsVerdict("will fail until you choose");
        await chooseInReview("tolerations", takeTheirs);
        await showsVerdict("will succeed");
        await picture("remove-unowned-overlay");
        await acceptReview("Save");
        await applyOverlay();
        await vscode.commands.executeCommand("workbench.action.closeAllEditors");
        await vscode.workspace.fs.delete(workspaceFile("pay"), { recursive: true });
      },

    "an export has hovers and squiggles, and becomes a manifest for this cluster and an empty one": async () => {
      await writeFile("export.yaml", await kubectl("get", "deployment/api", "-o", "yaml"));
      await autoscale(5);
      const before = await readSpec();
      const document = await open("export.yaml");
      await eventually("two errors", () => assert.deepEqual(listErrors(document), ["resourceVersion", "replicas"]));
      assert.match(await hover(document, "args:", "kubectl edit"), /atomic list, owned as a whole/);
      await openHover(document, "replicas:", "kube-controller-manager");
      await picture("export-hover");
      await press("Escape");
      await openQuickFixes(document, "kind:", "Turn into a manifest");
      await press("Enter");
      await showsInReview("Defaults");
      await showsVerdict("will succeed");
      await pictures("turn-into-manifest");
      await press("Control+Enter");
      await showsInReview("Left for you");
      await showsInReview("Make 2 kept fields yours again: Deployment api");
      await closeReview("Turn into a manifest");
      assert.doesNotMatch(readFromDisk("export.yaml"), /uid:/);
      await eventually("no error", () => assert.deepEqual(listErrors(document), []));
      await picture("export-as-manifest");
      assert.doesNotMatch(document.getText(), /status|replicas|dnsPolicy|strategy/);

      await apply("export.yaml");
      assert.deepEqual(await readSpec(), before);
      assert.deepEqual(JSON.parse(await createInEmptyCluster(document.uri.fsPath)).spec, { ...before, replicas: 1 });
    },

    "the review of an export asks whose fields to keep, and follows the answer": async () => {
      await kubectl("create", "configmap", "dns", "--from-literal=Corefile=cache", "--field-manager=installer");
      await kubectl("patch", "configmap/dns", '--patch={"data":{"NodeHosts":"node-a"}}', "--field-manager=supervisor");
      await writeFile("dns/export.yaml", await kubectl("get", "configmap/dns", "-o", "yaml"));
      await open("dns/export.yaml");
      await vscode.commands.executeCommand("fieldOwnership.removeUnownedFields");
      await showsInReview("It is not known who applies ConfigMap default/dns");
      await clickReviewLink("Choose whose fields to keep");
      await shows(row, "installer");
      await typeInMenu("installer");
      await shows(row, "Only export.yaml");
      await typeInMenu("Only");
      await eventually("the saved answer", () => assert.match(readSavedConfig(), /installer/));
      await showsInReview("A new cluster would lack data.NodeHosts");
      await vscode.commands.executeCommand("workbench.action.closeAllEditors");
      await vscode.workspace.fs.delete(workspaceFile(".field-ownership.yaml"));
      await vscode.workspace.fs.delete(workspaceFile("dns"), { recursive: true });
    },
  };
}

function listErrors(document: vscode.TextDocument): readonly string[] {
  return findings(document).flatMap(({ severity, range }) =>
    severity === vscode.DiagnosticSeverity.Error ? [document.getText(range)] : [],
  );
}
