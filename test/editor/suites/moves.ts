/**
 * Moves between deployers on a real cluster: reading Helm's last release, migrating to server-side apply, and retiring
 * a deployer.
 */
import assert from "node:assert/strict";
import { env } from "node:process";
import * as vscode from "vscode";
import { type ClusterAddress, connect } from "../../cluster/connect.ts";
import { takeOver } from "../../support/intentLabels.ts";
import {
  agreeToConnect,
  chooseQuickFix,
  findings,
  open,
  pictures,
  row,
  showTooltip,
  squiggles,
  statusItem,
  workspaceFile,
  writeFile,
} from "./editor.ts";
import { click, shows, statusBar } from "./page.ts";
import { acceptReviewAndCopy, showsInReview, showsVerdict } from "./review.ts";
import { eventually, suite } from "./suite.ts";

const cluster = connect(JSON.parse(env.EDITOR_TEST_CLUSTER ?? "") as ClusterAddress);

export const run: () => Promise<void> = suite({
  "Helm 3's removals are known once its last release is read": async () => {
    const document = await open("chart.yaml");
    void vscode.commands.executeCommand("fieldOwnership.connect");
    await agreeToConnect("admin");
    await eventually("the answer", async () => assert.equal(await statusBar(), "1 unchanged, 1 not checked · admin"));
    await showTooltip("1 not checked", "may also cut replicas from 5 to 1");
    await click(statusItem, "admin");
    await shows(row, "Helm's last release");
    await pictures("menu-helm-release");
    await click(row, "Helm's last release");
    await eventually("the removal", async () => assert.equal(await statusBar(), "1 field would change · admin"));
    assert.match(squiggles(document).join(), /spec/);
    await pictures("helm-release");
  },

  "migrating a folder gives a diff per changed object, then the commands and an undo file": async () => {
    await open("deploy/web.yaml");
    await eventually("the answer", async () => assert.match(await statusBar(), /admin$/));
    void vscode.commands.executeCommand("fieldOwnership.previewMove");
    await shows(row, "this folder and its subfolders");
    await pictures("move-choice");
    await click(row, "this folder and its subfolders");
    await shows(".notification-toast", "The migration to server-side apply will remove fields from 1 of 3 objects");
    await pictures("move-folder");
    // The notification is soon gone, the button above the diff is not.
    await click('.title .action-label[aria-label^="Show Commands"]', "");
    const script = await eventually("the commands", () => {
      const document = vscode.window.activeTextEditor?.document;
      return document?.uri.path === "/move-to-server-side-apply.sh" && document;
    });
    await pictures("move-commands");
    assert.match(
      script.getText(),
      /^kubectl apply --server-side -f deploy\/web\.yaml --context=admin --namespace=default$/m,
    );
    assert.match(script.getText(), /^# To undo it afterwards, run: sh undo-migration\.sh$/m);
    const undo = await vscode.workspace.fs.readFile(workspaceFile("undo-migration.sh"));
    assert.match(String(undo), /^kubectl patch .*\/web /m);
    const { stdout } = await cluster.kubectl(["get", "configmap/web", "-o", "jsonpath={.data}"]);
    assert.equal(stdout, '{"gone":"x","kept":"a","more":"b","other":"c"}');
  },

  "the Explorer offers migration for a folder": async () => {
    await open("deploy/web.yaml");
    await eventually("the answer", async () => assert.match(await statusBar(), /admin$/));
    await vscode.commands.executeCommand("fieldOwnership.previewMove", workspaceFile("deploy"));
    await shows(".notification-toast", "from 1 of 3 objects");
  },

  "a former deployer is retired with a quick fix, after a review of what the next apply deletes": async () => {
    const kubectl = async (args: readonly string[], input?: string): Promise<void> => {
      const { code, stderr } = await cluster.kubectl(args, input);
      assert.equal(code, 0, stderr);
    };
    const manifest =
      "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: flags\ndata:\n  mode: fast\n  region: north\n";
    await kubectl(
      ["apply", "--server-side", "--field-manager=Terraform", "-f", "-"],
      `${manifest}  skipLogin: "yes"\n`,
    );
    await kubectl(["apply", "--server-side", "-f", "-"], manifest);
    await writeFile(".field-ownership.yaml", "paths:\n- path: flags.yaml\n  manager: kubectl\n");
    await writeFile("flags.yaml", manifest);
    const document = await open("flags.yaml");
    await eventually("the finding", async () =>
      assert.match(findings(document)[0]?.message ?? "", /won't delete data\.skipLogin/),
    );
    await chooseQuickFix(document, "data:\n  mode", `${takeOver} from Terraform`, "retire-fixes");
    await showsVerdict("will succeed");
    await pictures("retire-review");
    await showsInReview("data.skipLogin");
    await showsInReview("first make it let go");
    assert.match(await acceptReviewAndCopy("Copy the command"), /^kubectl patch configmap\/flags /);
  },
});
