/**
 * From a contested field's lens to an apply of what is on disk, as steps of a suite that is connected and has kubectl
 * and Helm on its PATH.
 */
import assert from "node:assert/strict";
import * as vscode from "vscode";
import { keepMine, remove, takeOver, takeTheirs } from "../../support/intentLabels.ts";
import {
  chooseQuickFix,
  findings,
  inTheme,
  listHandOverNotes,
  open,
  readFromDisk,
  replace,
  runInShell,
  settle,
  squiggles,
  statusItem,
  workspaceFile,
  writeFile,
} from "./editor.ts";
import { click, clickInWebView, hides, picture, press, shows, textsInWebView, textsOf } from "./page.ts";
import { clickLens, lens, showsDecoration } from "./preview.ts";
import {
  acceptReview,
  acceptReviewAndCopy,
  chooseInReview,
  clickReviewLink,
  closeReview,
  openWholeReview,
  showsChosen,
  showsInReview,
  showsVerdict,
} from "./review.ts";
import { eventually, sleep, type Tests } from "./suite.ts";

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: moved
spec:
  replicas: 2
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: web
          image: registry.example.com/web:1
`;

const configMap = (name: string, level: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\ndata:\n  level: ${level}\n`;

async function writeChart(name: string, files: Readonly<Record<string, string>>): Promise<void> {
  await writeFile(`${name}/Chart.yaml`, `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n`);
  for (const [file, text] of Object.entries(files)) await writeFile(`${name}/${file}`, text);
}

async function pictureInBothThemes(name: string): Promise<void> {
  for (const shade of ["dark", "light"] as const) {
    await inTheme(shade);
    await picture(`${name}-${shade}`);
  }
}

/** The clipboard is cleared first, since it holds the review's own command, which may match the pattern too. */
async function copyAndRunRemedy(pattern: RegExp): Promise<void> {
  await vscode.env.clipboard.writeText("");
  await clickReviewLink("Copy");
  await eventually("the command", async () => assert.match(await vscode.env.clipboard.readText(), pattern));
  await runInShell(await vscode.env.clipboard.readText());
}

export const contestedFieldSteps: Tests = {
  "a Deployment that has moved from Helm 3 is taken over by clicks, and the apply of its new image works": async () => {
    const apply = "kubectl apply --server-side -f moved/web.yaml";
    await writeChart("former", { "templates/web.yaml": deployment });
    await writeFile("moved/web.yaml", deployment);
    await runInShell("helm3 install former former");
    // managedFields count whole seconds, and only a later apply shows that Helm is the former deployer.
    await sleep(1_000);
    await runInShell(apply);
    await vscode.workspace.fs.delete(workspaceFile("former"), { recursive: true });
    const document = await open("moved/web.yaml");
    await replace(document, "web:1", "web:2");
    await document.save();
    await assert.rejects(runInShell(apply), /conflict with "helm"/);
    await shows(statusItem, "1 apply conflict");
    await settle(document);
    await picture("take-over-lens");

    await clickLens(takeOver);
    await showsChosen("image", takeOver);
    await showsVerdict("will succeed");
    await picture("take-over-review");
    const command = await acceptReviewAndCopy("Copy the command");
    await picture("take-over-steps");
    await runInShell(command);
    // The image, and Helm's label and two annotations.
    await shows(lens, "Apply would change 4 fields");
    assert.match(await runInShell(`${apply} -o 'jsonpath={.spec.template.spec.containers[0].image}'`), /web:2$/);
  },

  "an accepted review says when it is applied, and withdraws its command after a hotfix": async () => {
    await writeFile("hotfixed/web.yaml", deployment.replace("moved", "hotfixed"));
    await runInShell("kubectl apply --server-side -f hotfixed && kubectl scale deployment/hotfixed --replicas=4");
    await runInShell("kubectl set image deployment/hotfixed web=registry.example.com/web:0.9");
    await open("hotfixed/web.yaml");
    await showsDecoration(/live: 4/);
    await shows(lens, keepMine);
    await pictureInBothThemes("live-values");
    await clickLens(keepMine);
    await showsChosen("replicas", keepMine);
    await chooseInReview("image", keepMine);
    const command = await acceptReviewAndCopy("Copy the command");
    assert.match(command, / -f hotfixed\/web\.yaml /);
    await picture("review-accepted");
    await runInShell(command);
    await showsVerdict("The cluster has what you chose");
    await picture("review-applied");

    await runInShell("kubectl set image deployment/hotfixed web=registry.example.com/web:1-hotfix");
    await showsVerdict("The cluster has changed since this review");
    await shows(lens, takeTheirs);
    assert.doesNotMatch((await textsInWebView("main")).join(), /--force-conflicts|✓/);
    await pictureInBothThemes("review-overtaken");
    await clickInWebView("footer button.main", "Review again");
    await showsVerdict("will fail until you choose for containers[web].image");
    await closeReview();
    await vscode.workspace.fs.delete(workspaceFile("hotfixed"), { recursive: true });
  },

  "skip a printed step once, and see no tick": async () => {
    await writeFile("skipped/web.yaml", deployment.replace("moved", "skipped"));
    await runInShell("kubectl apply -f skipped && kubectl scale deployment/skipped --replicas=6");
    await open("skipped/web.yaml");
    await showsDecoration(/live: 6/);
    await openWholeReview();
    await chooseInReview("replicas", remove);
    await acceptReviewAndCopy("copy the command");
    await runInShell("kubectl apply -f skipped");
    await showsVerdict("replicas is 1, and you chose to keep 6");
    assert.doesNotMatch((await textsInWebView("main")).join(), /✓/);
    await pictureInBothThemes("review-step-skipped");

    await copyAndRunRemedy(/^kubectl scale/);
    await showsVerdict("The cluster has what you chose");
    await closeReview();
    await vscode.workspace.fs.delete(workspaceFile("skipped"), { recursive: true });
  },

  "a hotfix that is still shared after the apply keeps its step": async () => {
    await writeFile("unfreed/web.yaml", deployment.replace("moved", "unfreed"));
    const apply = "kubectl apply --server-side -f unfreed";
    await runInShell(`${apply} && kubectl set image deployment/unfreed web=registry.example.com/web:0.9`);
    await open("unfreed/web.yaml");
    await shows(lens, takeTheirs);
    await openWholeReview();
    await chooseInReview("image", takeTheirs);
    const command = await acceptReviewAndCopy("copy the command");
    await runInShell(apply);
    await eventually("only the command", async () => assert.equal((await textsInWebView(".steps li")).length, 1));
    await showsInReview("Make 1 kept field yours again: Deployment unfreed");
    await picture("review-still-shared");

    // That apply has changed no value, so the copied patch still fits.
    await runInShell(command);
    await showsVerdict("The cluster has what you chose");
    await closeReview();
    await vscode.workspace.fs.delete(workspaceFile("unfreed"), { recursive: true });
  },

  "Keep mine for an added variable shows its step until that has run": async () => {
    await writeFile("added/web.yaml", deployment.replace("moved", "added"));
    await runInShell("kubectl apply --server-side -f added && kubectl set env deployment/added DEBUG=1");
    const document = await open("added/web.yaml");
    await chooseQuickFix(document, "name: web", keepMine, "added-variable");
    const command = await acceptReviewAndCopy("Copy the command");
    await picture("added-variable-steps");
    await runInShell(command);
    await showsVerdict("The cluster has what you chose");
    await closeReview();
    await vscode.workspace.fs.delete(workspaceFile("added"), { recursive: true });
  },

  "a choice that edits an overlay shows that file at the edit, where Undo takes it back": async () => {
    const overlay = "nameSuffix: -prod\nresources:\n  - ../base\n";
    await writeFile("shared/base/kustomization.yaml", "resources: [settings.yaml]\n");
    await writeFile("shared/base/settings.yaml", `${configMap("shared", "info")}  mode: fast\n`);
    await writeFile("shared/prod/kustomization.yaml", overlay);
    await writeFile("shared/stage/kustomization.yaml", overlay.replace("prod", "stage"));
    await runInShell("kubectl apply --server-side -k prod && kubectl apply --server-side -k stage", "shared");
    await runInShell(`kubectl patch configmap/shared-prod -p '{"data":{"level":"debug"}}'`);
    await open("shared/base/settings.yaml");
    await clickLens(takeTheirs);
    await eventually("the saved patch", () => assert.match(readFromDisk("shared/prod/kustomization.yaml"), /debug/));
    const { document, selection } = vscode.window.activeTextEditor ?? assert.fail("no editor is active");
    assert.equal(vscode.workspace.asRelativePath(document.uri), "shared/prod/kustomization.yaml");
    assert.ok(selection.active.line > 1);
    await hides(lens, takeTheirs);
    await picture("edit-of-another-file");
    await vscode.commands.executeCommand("notifications.clearAll");
    await press("Control+z");
    await eventually("the undo", () => assert.equal(document.getText(), overlay));
    await document.save();
    await vscode.workspace.fs.delete(workspaceFile("shared"), { recursive: true });
  },

  "a conflict in a packed chart names its field and its object": async () => {
    await writeChart("sealed", { "templates/settings.yaml": configMap("sealed", "info") });
    await writeFile("packed/values.yaml", "replicas: 2\ntag: latest\n");
    await runInShell("helm package ../sealed && rm -r ../sealed && helm install sealed *.tgz -f values.yaml", "packed");
    await writeFile(
      "packed/.field-ownership.yaml",
      "paths:\n- {path: values.yaml, release: sealed, namespace: default, chart: ./sealed-1.0.0.tgz}\n",
    );
    await runInShell(`kubectl patch configmap/sealed -p '{"data":{"level":"debug"}}'`);
    const document = await open("packed/values.yaml");
    await shows(lens, "Conflict with kubectl patch · data.level of ConfigMap sealed");
    await settle(document);
    await picture("packed-chart-lens");
    await vscode.workspace.fs.delete(workspaceFile("packed"), { recursive: true });
  },

  "a template has one lens, and the choice in it is saved to the closed values file": async () => {
    await writeChart("levels", {
      ".field-ownership.yaml": "paths:\n- {path: '**', release: levels, namespace: default}\n",
      "values.yaml": "level: info\n",
      "templates/settings.yaml": configMap("levels", "{{ .Values.level }}"),
    });
    await runInShell("helm install levels levels");
    await runInShell(`kubectl patch configmap/levels -p '{"data":{"level":"debug"}}'`);
    const template = await open("levels/templates/settings.yaml");
    await shows(lens, takeTheirs);
    await settle(template);
    await picture("template-lens");
    assert.equal((await textsOf(".codelens-decoration:visible")).length, 1);
    await clickLens(takeTheirs);
    await eventually("the saved value", () => assert.equal(readFromDisk("levels/values.yaml"), "level: debug\n"));
    await eventually("no finding", () => assert.deepEqual(findings(template), []));
    await shows(statusItem, "1 step left");
    await hides(statusItem, "not saved");
    await picture("kept-hotfix");
    await click(statusItem, "1 step left");
    await showsInReview("Make 1 kept field yours again: ConfigMap levels");
    await runInShell(await acceptReviewAndCopy("Copy the command"));
    await closeReview();
    assert.equal(
      await runInShell("helm upgrade levels levels >&2 && kubectl get configmap/levels -o 'jsonpath={.data.level}'"),
      "debug",
    );
    await runInShell("helm upgrade levels levels --set level=warn");
  },

  "Remove of a rotated password names the value that it deletes, and saves the values and the template": async () => {
    await writeChart("rotated", {
      ".field-ownership.yaml": "paths:\n- {path: '**', release: rotated, namespace: default, values: prod.yaml}\n",
      "values.yaml": "db: {}\n",
      "prod.yaml": "db:\n  password: Tr0ub4dor-prod-9x\n  conn: bluewhale42\n",
      "templates/secret.yaml": `apiVersion: v1
kind: Secret
metadata:
  name: rotated
data:
  password: {{ .Values.db.password | b64enc | quote }}
  conn: {{ .Values.db.conn | b64enc | quote }}
`,
    });
    await runInShell("helm install rotated rotated -f rotated/prod.yaml");
    await runInShell(`kubectl patch secret/rotated -p '{"stringData":{"password":"rotated-1234"}}'`);
    await chooseQuickFix(await open("rotated/prod.yaml"), "password:", remove, "rotated-password-menu");
    await showsInReview("db.password");
    await picture("rotated-password-review");
    await acceptReview("Save");
    assert.doesNotMatch(readFromDisk("rotated/prod.yaml"), /Tr0ub4dor/);
    await runInShell("helm upgrade rotated rotated -f rotated/prod.yaml");
    assert.equal(atob(await runInShell("kubectl get secret/rotated -o 'jsonpath={.data.password}'")), "rotated-1234");
  },

  "the review of a release that has no values is conclusive, since the release is read": async () => {
    await writeChart("bare", {
      ".field-ownership.yaml": "paths:\n- {path: '**', release: bare, namespace: default}\n",
      "templates/settings.yaml": configMap("bare", "info"),
    });
    await runInShell("helm install bare bare");
    await runInShell(`kubectl patch configmap/bare -p '{"data":{"level":"debug"}}'`);
    await open("bare/templates/settings.yaml");
    await clickLens("Conflict with");
    await chooseInReview("level", takeTheirs);
    await showsVerdict("will succeed");
    await closeReview();
  },

  "a write under our own name and a removal that stays are shown, also in the review": async () => {
    const secret = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: ledger\nstringData:\n  user: web\n  token: old\n";
    await writeFile("ledger/all.yaml", `${configMap("ledger", "info")}---\n${secret}`);
    await runInShell("kubectl apply -f ledger");
    await runInShell(
      `kubectl patch configmap/ledger --field-manager kubectl-client-side-apply -p '{"data":{"level":"debug"}}'`,
    );
    const document = await open("ledger/all.yaml");
    await replace(document, "  token: old\n", "");
    await document.save();
    await eventually("both findings", () => assert.deepEqual(squiggles(document), ["6: level", "12: stringData"]));
    await settle(document);
    await picture("ledger-lens");
    await clickLens("may overwrite");
    await showsInReview("won't delete token");
    await picture("ledger-review");
    await clickReviewLink("Open the guide");
    await shows(".tab", "Preview write-only-field.md");
    await picture("ledger-guide");
    await click('.tab[aria-label^="Preview"] .tab-actions a', "");
    await closeReview();
    await vscode.workspace.fs.delete(workspaceFile("ledger"), { recursive: true });
  },

  "a field that was left to another manager gets a note": async () => {
    await writeFile("left/settings.yaml", `${configMap("left", "info")}  mode: fast\n`);
    await runInShell("kubectl apply --server-side -f left");
    await runInShell(`kubectl patch configmap/left --field-manager tuner -p '{"data":{"mode":"slow"}}'`);
    const document = await open("left/settings.yaml");
    await eventually("the conflict", () => assert.deepEqual(squiggles(document), ["7: mode"]));
    await replace(document, "  mode: fast\n", "");
    await document.save();
    await eventually("the note", () => assert.match(listHandOverNotes(document).join(), /won't delete data.mode/));
    await vscode.workspace.fs.delete(workspaceFile("left"), { recursive: true });
  },

  "a saved syntax error replaces the verdict, and is underlined": async () => {
    await writeFile("pasted/settings.yaml", `${configMap("pasted", "info")}  mode: fast\n`);
    await runInShell("kubectl apply --server-side -f pasted");
    const document = await open("pasted/settings.yaml");
    await shows(statusItem, "no change");
    await replace(document, "  mode: fast", " mode: slow");
    await document.save();
    await shows(statusItem, "does not parse");
    await shows(lens, "does not parse");
    await eventually("the squiggle", () => assert.equal(squiggles(document).length, 1));
    await picture("syntax-error");
    await vscode.workspace.fs.delete(workspaceFile("pasted"), { recursive: true });
  },
};
