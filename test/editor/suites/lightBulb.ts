/** The main job by keyboard: a squiggle, Ctrl+. on the value, a choice, and an apply that works. */

import assert from "node:assert/strict";
import * as vscode from "vscode";
import { remove, takeTheirs } from "../../support/intentLabels.ts";
import {
  agreeToConnect,
  chooseQuickFix,
  open,
  openHover,
  openQuickFixes,
  readFromDisk,
  runInShell,
  statusItem,
} from "./editor.ts";
import { picture, press, shows, statusBar, textsOf } from "./page.ts";
import { acceptReviewAndCopy, closeReview, showsInReview } from "./review.ts";
import { eventually, suite } from "./suite.ts";

/** A file, and a part of a field's value in it. */
type Place = readonly [file: string, text: string];

interface Job {
  /** The name of the Deployment. */
  readonly name: string;
  readonly image: Place;
  readonly tolerations: Place;
  /** Absent if the list's removal opens the review, which saves the recommended removal of replicas with it. */
  readonly replicas?: Place;
  readonly deployCommand: string;
}

const menuRow = ".action-widget .monaco-list-row.action";

const showsStatus = (pattern: RegExp): Promise<void> =>
  eventually("the status", async () => assert.match(await statusBar(), pattern));

/** A title with an ellipsis opens the review, whose button saves. Any other edits the files at once. */
async function choose([file, text]: Place, title: string, pictureName: string): Promise<void> {
  const document = await open(file);
  await openQuickFixes(document, text, "");
  await shows(menuRow, title);
  const opensReview = (await textsOf(menuRow)).some(
    (row) => row.includes(title) && /…(?: \(recommended\))?$/.test(row.trim()),
  );
  await press("Escape");
  const listTexts = (): string => vscode.workspace.textDocuments.map((each) => each.getText()).join();
  const textsBefore = listTexts();
  await chooseQuickFix(document, text, title, pictureName);
  if (opensReview) {
    await showsInReview("Save");
    await picture(`${pictureName}-review`);
    // Each review after the hotfix was kept ends with the step that makes the image the user's again.
    assert.match(await acceptReviewAndCopy("Save"), /^kubectl patch /);
    await closeReview();
  } else {
    await eventually("the edit", () => listTexts() !== textsBefore);
  }
  await vscode.workspace.saveAll();
}

async function chooseAndApply({ name, image, tolerations, replicas, deployCommand }: Job): Promise<void> {
  await assert.rejects(runInShell(deployCommand), /3 conflicts/);
  const document = await open(image[0]);
  await showsStatus(/3 apply conflicts/);
  await openQuickFixes(document, image[1], "");
  await shows(menuRow, "Can't remove image: a container needs one");
  await press("Escape");
  await choose(image, takeTheirs, `bulb-${name}-hotfix`);
  await showsStatus(/2 apply conflicts|by 2 problems/);
  // The list goes first: the review of replicas would also save the list's recommended choice, which is not Remove.
  await choose(
    tolerations,
    `${remove} tolerations: the live list stays, and a new cluster gets none`,
    `bulb-${name}-list`,
  );
  if (replicas !== undefined) {
    await showsStatus(/1 apply conflict|by a problem/);
    await choose(replicas, `${remove} replicas`, `bulb-${name}-replicas`);
  }
  await showsStatus(/no change/);

  await runInShell(deployCommand);
  const fields = "{.spec.replicas} {.spec.template.spec.containers[0].image} {.spec.template.spec.tolerations[*].key}";
  assert.equal(
    await runInShell(`kubectl get deployment/${name} -n shop -o 'jsonpath=${fields}'`),
    `5 registry.example.com/${name}:1.0.1 dedicated spot`,
  );
  await vscode.commands.executeCommand("fieldOwnership.refresh");
  // The user's toleration stays in the removed list. That remains a note if the apply has left no trace.
  const listOthers = (): readonly string[] =>
    listProblems().filter((message) => !/tolerations.* stays too/.test(message));
  await eventually("no other problem", () => assert.deepEqual(listOthers(), []));
  await picture(`bulb-${name}-applied`);
}

/** The Problems panel lists no hints. */
function listProblems(): readonly string[] {
  const shown = vscode.window.visibleTextEditors.flatMap(({ document }) =>
    vscode.languages.getDiagnostics(document.uri),
  );
  return shown.filter(({ severity }) => severity !== vscode.DiagnosticSeverity.Hint).map(({ message }) => message);
}

export const run: () => Promise<void> = suite({
  "Remove all starts without the user's own items, and names what must stay": async () => {
    const document = await open("plain/cart.yaml");
    await shows(statusItem, "not connected");
    void vscode.commands.executeCommand("fieldOwnership.connect");
    await agreeToConnect("admin");
    await showsStatus(/3 apply conflicts/);
    await openHover(document, "tolerations", remove);
    await picture("bulb-hover");
    await press("Escape");
    await chooseQuickFix(document, "dedicated", "Remove all fields I don't own (1)", "bulb-remove-all-menu");
    await showsInReview("Remove 1 field");
    await showsInReview("image must stay in the file");
    await picture("bulb-remove-all");
    await closeReview("Remove fields");
  },

  "a plain file": () =>
    chooseAndApply({
      name: "cart",
      image: ["plain/cart.yaml", "cart:1.0.0"],
      tolerations: ["plain/cart.yaml", "NoSchedule"],
      replicas: ["plain/cart.yaml", "sized for launch"],
      deployCommand: "kubectl apply --server-side -f plain/cart.yaml",
    }),

  "an overlay": async () => {
    const base = readFromDisk("pay/base/deployment.yaml");
    await chooseAndApply({
      name: "pay",
      image: ["pay/base/deployment.yaml", "pay:1.0.0"],
      tolerations: ["pay/prod/placement.yaml", "payments"],
      replicas: ["pay/prod/kustomization.yaml", "3"],
      deployCommand: "kubectl apply --server-side -k pay/prod",
    });
    assert.equal(readFromDisk("pay/base/deployment.yaml"), base, "another overlay uses the base");
  },

  "a chart": () =>
    chooseAndApply({
      name: "web",
      image: ["web/values-prod.yaml", "web:1.0.0"],
      tolerations: ["web/values-prod.yaml", "storefront"],
      deployCommand: "helm upgrade web web -n shop -f web/values-prod.yaml",
    }),
});
