import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { env } from "node:process";
import * as vscode from "vscode";
import { type ClusterAddress, connect } from "../../cluster/connect.ts";
import { keepMine, takeTheirs } from "../../support/intentLabels.ts";
import {
  agreeToConnect,
  applyFix,
  findings,
  hover,
  open,
  openHover,
  openLiveObject,
  row,
  settle,
  squiggles,
  typeInMenu,
  workspaceFile,
  writeFile,
} from "./editor.ts";
import { picture, shows, statusBar } from "./page.ts";
import { clickLens, lens, showsInPreview } from "./preview.ts";
import { removeUnownedSteps } from "./removeUnowned.ts";
import { acceptReviewAndCopy, closeReview, showsChosen, showsInReview, showsVerdict } from "./review.ts";
import { eventually, suite } from "./suite.ts";

const cluster = connect(JSON.parse(env.EDITOR_TEST_CLUSTER ?? "") as ClusterAddress);
const apply = ["apply", "--server-side", "--field-manager=team-cd", "-f", workspaceFile("web.yaml").fsPath];

export const run: () => Promise<void> = suite({
  "nothing is read before the user connects, and results appear afterwards": async () => {
    const document = await open("web.yaml");
    await eventually("the offer", async () => assert.equal(await statusBar(), "not connected · admin"));
    await hover(document, "replicas:", 'not connected to context admin: run "Field Ownership: Connect to Cluster"');
    assert.deepEqual(squiggles(document), []);
    void vscode.commands.executeCommand("fieldOwnership.connect");
    assert.match(
      await agreeToConnect("admin"),
      /Live objects are read from https:\/\/127\.0\.0\.1:\d+\. Nothing is changed there\./,
    );
    await eventually("one conflict", () => assert.deepEqual(squiggles(document), ["7: replicas"]));
  },

  "the conflict that fails kubectl has a diagnostic": async () => {
    const refused = await cluster.kubectl(apply);
    assert.equal(refused.code, 1);
    assert.match(refused.stderr, /conflict with "kubectl" with subresource "scale".*\.spec\.replicas/s);
    const document = await open("web.yaml");
    await eventually("one conflict", () => assert.deepEqual(squiggles(document), ["7: replicas"]));
  },

  "a hover shows the owner and live value from the cluster": async () => {
    const document = await open("web.yaml");
    await hover(document, "replicas:", "by scaling");
    assert.match(findings(document)[0]?.message ?? "", /replicas to 5$/);
  },

  "the live object is shown with its owners, and follows the cluster": async () => {
    const document = await openLiveObject("web.yaml", "replicas:");
    assert.match(document.getText(), /^ {2}replicas: 5 +# kubectl scale$/m);
    for (const replicas of [6, 5]) {
      await cluster.kubectl(["scale", "deployment/web", `--replicas=${replicas}`]);
      await eventually(`${replicas} replicas`, () => document.getText().includes(`\n  replicas: ${replicas} `));
    }
  },

  "the status bar shows the verdict and the cluster": async () => {
    await open("web.yaml");
    await eventually("a status", async () => assert.equal(await statusBar(), "1 apply conflict · admin"));
  },

  "the log names the cluster that was queried": async () => {
    await vscode.commands.executeCommand("fieldOwnership.showLog");
    const logs = () => vscode.workspace.textDocuments.filter(({ uri }) => uri.scheme === "output");
    await eventually("the line", () =>
      logs().some((log) => log.getText().includes("Context admin is read from 127.0.0.1")),
    );
    await vscode.commands.executeCommand("workbench.action.closePanel");
  },

  "Compare shows the file with theirs beside mine, with the choices and the file's status": async () => {
    await openHover(await open("web.yaml"), "replicas:", "Compare", "Compare");
    await shows(".editor.original .view-line", "replicas: 5");
    await showsInPreview("replicas: 3");
    await shows(`.editor.modified ${lens}`, takeTheirs);
    assert.equal(await statusBar(), "1 apply conflict · admin");
    await picture("compare");
  },

  "after the fix the apply succeeds, and the field keeps its owner": async () => {
    const document = await open("web.yaml");
    await eventually("one conflict", () => findings(document).length === 1);
    // The cursor is restored on the squiggle, so VS Code looks for code actions itself, which can cancel our request.
    await shows(lens, "Conflict with");
    await settle(document);
    await applyFix(document, "replicas:", "Remove replicas");
    await document.save();
    const applied = await cluster.kubectl(apply);
    assert.equal(applied.code, 0, applied.stderr);
    const replicas = await cluster.kubectl(["get", "deployment/web", "-o", "jsonpath={.spec.replicas}"]);
    assert.equal(replicas.stdout, "5");
  },

  "Keep mine ends in a copied command that force-applies the file": async () => {
    await writeFile("forced.yaml", (await open("web.yaml")).getText().replace("spec:\n", "spec:\n  replicas: 4\n"));
    const document = await open("forced.yaml");
    await eventually("one conflict", () => findings(document).length === 1);
    await clickLens(keepMine);
    await showsChosen("replicas", keepMine);
    await showsVerdict("will succeed if you apply once with --force-conflicts");
    await showsInReview("replicas: 5 → 4");
    await picture("force-review");
    const copied = await acceptReviewAndCopy("Copy the command");
    await picture("force-steps");
    assert.match(
      copied,
      /^kubectl apply --server-side --force-conflicts --field-manager=team-cd -f forced\.yaml --context=admin /,
    );
    await closeReview();
    // `kubectl` is not on PATH here, so a function of that name calls ours.
    execFileSync("sh", {
      input: `kubectl() { "${cluster.kubectlPath}" "$@"; }\n${copied}`,
      cwd: workspaceFile("").fsPath,
    });
    const applied = await cluster.kubectl([...apply.slice(0, -1), workspaceFile("forced.yaml").fsPath]);
    assert.equal(applied.code, 0, applied.stderr);
    const live = await cluster.kubectl([
      "get",
      "deployment/web",
      "-o",
      "jsonpath={.spec.replicas} {.spec.template.spec.containers[0].image}",
    ]);
    assert.equal(live.stdout, "4 registry.example.test/web:1.0.0");
    await vscode.workspace.fs.delete(workspaceFile("forced.yaml"));
  },

  ...removeUnownedSteps(cluster),

  "a path rule can select another context, which needs its own consent": async () => {
    await writeFile(".field-ownership.yaml", "paths:\n- path: web.yaml\n  context: elsewhere\n");
    await open("web.yaml");
    await eventually("its status", async () => assert.equal(await statusBar(), "not checked"));
    await vscode.workspace.fs.delete(workspaceFile(".field-ownership.yaml"));
    await eventually("its status", async () => assert.match(await statusBar(), /· admin$/));
  },

  "disconnecting stops the checks": async () => {
    await open("web.yaml");
    await eventually("a status", async () => assert.match(await statusBar(), /· admin$/));
    void vscode.commands.executeCommand("fieldOwnership.disconnect");
    await shows(row, "admin");
    await picture("disconnect");
    await typeInMenu("admin");
    await eventually("the offer", async () => assert.equal(await statusBar(), "not connected · admin"));
  },
});
