/**
 * A working day in one repository: losses of data without a cluster, old conflicts with one, and fixes that end in a
 * real apply.
 */

import assert from "node:assert/strict";
import * as vscode from "vscode";
import { mergeBoth, remove, takeTheirs } from "../../support/intentLabels.ts";
import {
  agreeToConnect,
  chooseQuickFix,
  findings,
  git,
  hoverNow,
  open,
  openHover,
  readFromDisk,
  replace,
  runInShell,
  settle,
  squiggles,
  statusItem,
  workspaceFile,
  writeFile,
} from "./editor.ts";
import { click, hides, picture, press, serverLeaves, serverReturns, shows, statusBar } from "./page.ts";
import { clickLens, lens } from "./preview.ts";
import {
  acceptReview,
  chooseInReview,
  clickReviewLink,
  closeReview,
  listReviewedFields,
  openWholeReview,
  readProposedText,
  showsChosen,
  showsVerdict,
} from "./review.ts";
import { eventually, suite } from "./suite.ts";

const { executeCommand } = vscode.commands;
const treeRow = ".sidebar .monaco-list-row";
const badge = '.activitybar .action-item:has([aria-label^="Field Ownership"]) .badge-content';

const showsStatus = (pattern: RegExp): Promise<void> =>
  eventually("the status", async () => assert.match(await statusBar(), pattern));

function listConflicts(file: string): readonly string[] {
  const errors = vscode.languages
    .getDiagnostics(workspaceFile(file))
    .filter(({ severity }) => severity === vscode.DiagnosticSeverity.Error);
  return errors.map(({ message }) => message).sort();
}

interface Job {
  /** The name of the Deployment. */
  readonly name: string;
  /** The file and the text that set `replicas`. */
  readonly replicasAt: readonly [file: string, text: string];
  /** The file from which the edits are written. If it is another one, the command is run there. */
  readonly fixedFrom: string;
  readonly deployCommand: string;
}

async function showsAllConflicts(): Promise<void> {
  await showsChosen("replicas", remove);
  await showsChosen("tolerations", takeTheirs);
  assert.equal((await listReviewedFields()).length, 3);
}

async function hoverFixAndApply({ name, replicasAt: [file, text], fixedFrom, deployCommand }: Job): Promise<void> {
  const document = await open(file);
  await showsStatus(/3 apply conflicts/);
  await eventually("the squiggle", () => findings(document).some(({ range }) => document.getText(range) === text));
  await openHover(document, text, "kube-controller-manager");
  await picture(`day-${name}-hover`);
  await press("Escape");
  await assert.rejects(runInShell(deployCommand), /3 conflicts/);

  await clickLens("Conflict with");
  await showsAllConflicts();
  if (fixedFrom !== file) {
    await closeReview();
    await open(fixedFrom);
    await openWholeReview();
    await showsAllConflicts();
  }
  await picture(`day-${name}-review`);
  await chooseInReview("cpu", remove);
  await showsVerdict("will succeed");
  await clickReviewLink("Show the edits");
  await shows(".editor.modified .view-line", "spot");
  await picture(`day-${name}-remove`);
  for (const [uri] of vscode.languages.getDiagnostics()) {
    const conflicts = listConflicts(vscode.workspace.asRelativePath(uri));
    assert.deepEqual(conflicts, [...new Set(conflicts)]);
  }
  await acceptReview("Save");
  await showsStatus(/no change/);
  await picture(`day-${name}-fixed`);

  await runInShell(deployCommand);
  const fields =
    "{.spec.replicas} {.spec.template.spec.containers[0].resources.requests.cpu} {.spec.template.spec.tolerations[*].key}";
  assert.equal(
    await runInShell(`kubectl get deployment/${name} -n shop -o 'jsonpath=${fields}'`),
    "5 250m dedicated spot",
  );
}

export const run: () => Promise<void> = suite({
  "the first Show Changes shows a loss while no file is open, and its row leads to the undo": async () => {
    await executeCommand("fieldOwnership.showChanges");
    await vscode.workspace
      .getConfiguration()
      .update("workbench.activityBar.location", "default", vscode.ConfigurationTarget.Global);
    await shows(treeRow, "Data loss: PVC ledger/ledger-backups");
    await shows(badge, "1");
    await picture("day-show-changes");
    await click(treeRow, "Data loss");
    await shows(lens, "Data loss");
    const document = await open("flux/apps/ledger/prod/kustomization.yaml");
    const { range } = await eventually("the squiggle", () => findings(document)[0] ?? false);
    await chooseQuickFix(document, document.getText(range), "Undo this change", "day-entry-undo");
    await eventually("the entry", () => document.getText().includes("- backups.yaml"));
    await document.save();
    await shows(treeRow, "No changes");
  },

  "a renamed release loses its old claim, once, and a link in the hover undoes that": async () => {
    const document = await open("flux/apps/queue/release.yaml");
    await replace(document, "releaseName: queue", "releaseName: broker");
    await showsStatus(/^data loss: PVC queue\/queue-spool ·/);
    await shows(lens, "Data loss: PVC queue/queue-spool · Preview");
    await shows(treeRow, "Data loss: PVC queue/queue-spool");
    await openHover(document, "releaseName", "Undo this change");
    await picture("day-release-hover");
    assert.doesNotMatch(await hoverNow(document, "releaseName"), /Not checked/);
    await click(".monaco-hover a", "Undo this change");
    await shows(treeRow, "No changes");
    assert.equal(document.getText(), readFromDisk("flux/apps/queue/release.yaml"));
  },

  "a pushed branch is compared with the branch that it came from": async () => {
    const file = "argo/apps/forum.yaml";
    git("update-ref", "refs/remotes/origin/develop", "HEAD");
    git("update-ref", "-d", "refs/remotes/origin/main");
    git("branch", "--move", "develop");
    git("switch", "--quiet", "--create", "work");
    git("config", "branch.work.vscode-merge-base", "origin/develop");
    await writeFile(file, readFromDisk(file).replace("namespace: forum", "namespace: boards"));
    git("commit", "--quiet", "--all", "--message=Move the forum");
    git("update-ref", "refs/remotes/origin/work", "HEAD");
    git("branch", "--quiet", "--set-upstream-to=origin/work");
    const document = await open(file);
    await shows(".sidebar .message", "since origin/develop");
    await shows(treeRow, "Data loss: PVC forum/uploads");
    await shows(lens, "Data loss: PVC forum/uploads");
    await shows(lens, "Fix: Undo this change (line 16)");
    await settle(document);
    await picture("day-pushed-branch");
    git("switch", "--quiet", "develop");
    await shows(treeRow, "No changes");
  },

  "solving one old conflict counts none of the others as mine": async () => {
    const document = await open("plain/policy.yaml");
    const original = document.getText();
    await shows(statusItem, "not connected");
    void executeCommand("fieldOwnership.connect");
    await agreeToConnect("admin");
    await showsStatus(/1 apply conflict/);
    await chooseQuickFix(document, "ingress", takeTheirs, "day-old-conflict");
    // Their rule may allow more access, so the review asks first.
    await showsChosen("ingress", takeTheirs);
    await acceptReview("Save");
    await shows(treeRow, "3 existing problems in cart.yaml");
    await showsStatus(/no change/);
    await hides(badge, "");
    await settle(document);
    await picture("day-old-conflict-solved");
    await writeFile("plain/policy.yaml", original);
    await showsStatus(/1 apply conflict/);
  },

  "merged items follow the style of their neighbours": async () => {
    const policy = await open("plain/policy.yaml");
    await replace(policy, "ledger", "refunds");
    await shows(lens, "Conflict with");
    await chooseQuickFix(policy, "ingress", mergeBoth, "day-merge");
    await showsChosen("ingress", mergeBoth);
    await clickReviewLink("Show the edits");
    await eventually("the item", () =>
      assert.match(readProposedText() ?? "", /^ {4}- from: \[\{podSelector: \{matchLabels: \{app: scraper\}\}\}\]$/m),
    );
    await picture("day-merge-review");
    await closeReview();
    const placement = await open("pay/prod/placement.yaml");
    await chooseQuickFix(placement, "tolerations", takeTheirs, "day-patch-live-value");
    await eventually("the item", () =>
      assert.match(placement.getText(), /^ {6}- \{key: spot, operator: Exists, effect: NoSchedule\}$/m),
    );
  },

  "opening a file neither changes its advice nor doubles a squiggle, even after a discarded edit": async () => {
    const file = "plain/cart.yaml";
    const original = readFromDisk("plain/cart.yaml");
    await writeFile(file, original.replace("value: shop", "value: post"));
    const edited = await open(file);
    await eventually("the edit", () => edited.getText().includes("value: post") && findings(edited).length > 0);
    await settle(edited);
    await executeCommand("workbench.action.closeAllEditors");
    await writeFile(file, original.replace("cart:1.0.0", "cart:1.0.1"));
    await shows(treeRow, "Blocked by 3 existing problems");
    await eventually("the problems", () =>
      assert.deepEqual([listConflicts(file).length, listConflicts("plain/policy.yaml").length], [3, 1]),
    );
    for (const name of ["plain/policy.yaml", file]) {
      const whileClosed = listConflicts(name);
      const whileOpen = [] as (readonly string[])[];
      const listener = vscode.languages.onDidChangeDiagnostics(({ uris }) => {
        if (uris.some(({ path }) => path.endsWith(name))) whileOpen.push(listConflicts(name));
      });
      await settle(await open(name));
      await eventually("the file's own diagnostics", () => whileOpen.length > 0);
      listener.dispose();
      for (const messages of whileOpen) assert.deepEqual(messages, whileClosed);
    }
    await shows(lens, "Conflict with");
    await picture("day-blocked");
    await writeFile(file, original);
    await shows(treeRow, "No changes");
  },

  "undoing the deletion of a template restores it on disk, and Helm renders its claim": async () => {
    const file = "app/templates/claim.yaml";
    const original = readFromDisk(file);
    await vscode.workspace.fs.delete(workspaceFile(file));
    await click(treeRow, "Data loss: PVC default/app-data");
    await shows(lens, "claim.yaml");
    await picture("day-deleted-template");
    await clickLens("Fix: Undo this change");
    await eventually("the saved template", () => assert.equal(readFromDisk(file), original));
    assert.match(await runInShell("helm template app app"), /kind: PersistentVolumeClaim/);
    await shows(treeRow, "No changes");
  },

  "a value that renames a claim is underlined once": async () => {
    const document = await open("app/values.yaml");
    await replace(document, "claim: data", "claim: store");
    await shows(treeRow, "Data loss: PVC default/app-data");
    await settle(document);
    await eventually("one squiggle", () => assert.match(squiggles(document).join("\n"), /^2: .*$/));
  },

  "switching the context in a terminal replaces the verdict of a changed file": async () => {
    await replace(await open("app/values.yaml"), "level: info", "level: debug");
    await showsStatus(/1 field would change.* · admin/);
    await runInShell("kubectl config use-context reader");
    try {
      await showsStatus(/not connected/);
      await shows(lens, "not connected to reader");
      await picture("day-other-context");
    } finally {
      await runInShell("kubectl config use-context admin");
    }
    await showsStatus(/1 field would change.* · admin/);
  },

  "a plain file: from the hover to kubectl apply": () =>
    hoverFixAndApply({
      name: "cart",
      replicasAt: ["plain/cart.yaml", "replicas"],
      fixedFrom: "plain/cart.yaml",
      deployCommand: "kubectl apply --server-side -f plain/cart.yaml",
    }),

  "an overlay, fixed from its base: from the hover to kubectl apply": () =>
    hoverFixAndApply({
      name: "pay",
      replicasAt: ["pay/prod/kustomization.yaml", "count"],
      fixedFrom: "pay/base/deployment.yaml",
      deployCommand: "kubectl apply --server-side -k pay/prod",
    }),

  "a chart: from the hover to helm upgrade": async () => {
    await hoverFixAndApply({
      name: "web",
      replicasAt: ["web/values-prod.yaml", "replicaCount"],
      fixedFrom: "web/values-prod.yaml",
      deployCommand: "helm upgrade web web -n shop -f web/values-prod.yaml",
    });
    assert.match(readFromDisk("web/values-prod.yaml"), /- key: spot\n +operator: Exists\n +effect: NoSchedule\n/);
  },

  "a cluster that has stopped hides no loss": async () => {
    await settle(await open("flux/apps/ledger/base/deployment.yaml"));
    await serverLeaves();
    try {
      const document = await open("flux/apps/ledger/base/kustomization.yaml");
      await replace(document, "  - claim.yaml\n", "");
      await showsStatus(/^data loss: PVC ledger\/ledger-data .*no cluster/);
      await shows(treeRow, "Data loss: PVC ledger/ledger-data");
      await shows(".sidebar .message", "no cluster");
      await eventually("the squiggle", () => findings(document).length > 0);
      await settle(document);
      await picture("day-unreachable");
      await clickLens("Fix: Undo this change (claim.yaml was removed next to line 4)");
      await eventually("the entry", () => document.getText().includes("- claim.yaml"));
    } finally {
      await serverReturns();
    }
  },
});
