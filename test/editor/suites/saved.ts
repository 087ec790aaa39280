import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import path from "node:path";
import { performance } from "node:perf_hooks";
import * as vscode from "vscode";
import { remove, takeTheirs } from "../../support/intentLabels.ts";
import {
  appliedAs,
  applyFix,
  extensionId,
  findings,
  fixes,
  hover,
  hoverNow,
  inTheme,
  open,
  openHover,
  putCaret,
  readSavedConfig,
  row,
  settle,
  squiggles,
  statusItem,
  workspaceFile,
  writeFile,
} from "./editor.ts";
import { click, note, picture, press, shows, statusBar } from "./page.ts";
import { eventually, suite } from "./suite.ts";

const conflicts = ["11: replicas", "23: tolerations", "30: image", "33: value"];

const database = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: shop}
spec:
  replicas: 2
  persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {containers: [{name: db, image: db}]}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`;

const scaleEntry = `{manager: kubectl, operation: Update, subresource: scale, apiVersion: apps/v1,
  fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:replicas": {}}}}`;

export const run: () => Promise<void> = suite({
  "the installed extension is loaded at once": async () => {
    const bundle = path.join(vscode.extensions.getExtension(extensionId)?.extensionPath ?? "", "dist/client.cjs");
    delete require.cache[bundle];
    const start = performance.now();
    require(bundle);
    const milliseconds = Math.round(performance.now() - start);
    await note(`loading the client takes ${milliseconds} ms`);
    // On an idle machine it takes less than 100 ms.
    assert.ok(milliseconds < 1_000, `${milliseconds} ms`);
  },

  "each conflicting field has a diagnostic on its key": async () => {
    const document = await open("shop/storefront.yaml");
    await eventually("the conflicts", () => assert.deepEqual(squiggles(document), conflicts));
    const [replicas] = findings(document);
    assert.equal(codeOf(replicas?.code), "apply-conflict");
    assert.equal(replicas?.severity, vscode.DiagnosticSeverity.Error);
    assert.equal(replicas?.message, "Apply will fail: the HPA sets replicas to 5");
  },

  "a hover names the exact manager, and does not repeat the diagnostic": async () => {
    const places: readonly (readonly [name: string, file: string, at: string, said: string])[] = [
      ["conflict", "shop/storefront.yaml", "replicas:", "kube-controller-manager"],
      ["plain", "shop/storefront.yaml", "runAsNonRoot:", "Set by this file"],
      ["shared", "shop/settings.yaml", "FEATURED:", "Also set by"],
      ["object", "shop/storefront.yaml", "kind: Deployment", "Apply will fail"],
    ];
    for (const [name, file, at, said] of places) {
      const document = await open(file);
      const ours = await hover(document, at, said);
      assert.ok(ours.split("\n").length <= 4, ours);
      assert.doesNotMatch(ours, /^ {4}theirs|sets replicas/m);
      for (const shade of ["light", "dark"] as const) {
        await inTheme(shade);
        await openHover(document, at, said);
        await picture(`hover-${name}-${shade}`);
      }
    }
  },

  "a link in a hover makes its edit": async () => {
    const document = await open("shop/storefront.yaml");
    const before = document.getText();
    assert.match(before, /^ {2}replicas: 2 .*\n/m);
    await eventually("the conflicts", () => assert.deepEqual(squiggles(document), conflicts));
    await openHover(document, "replicas:", "kube-controller-manager", remove);
    await eventually("the edit", () => assert.equal(document.getText(), before.replace(/^ {2}replicas: 2 .*\n/m, "")));
    await vscode.commands.executeCommand("workbench.action.files.revert");
    await eventually("the text as it was", () => document.getText() === before);
  },

  "the status bar shows the live object's source and the field manager": async () => {
    await open("shop/storefront.yaml");
    await eventually("a status", async () =>
      assert.equal(await statusBar(), "4 apply conflicts · live/deployment.yaml"),
    );
  },

  "YAML that is no Kubernetes object shows nothing": async () => {
    await writeFile("notes.yaml", "replicas: 3\nimage: web\n");
    await open("shop/storefront.yaml");
    await eventually("a status", async () => (await statusBar()) !== "");
    const document = await open("notes.yaml");
    await eventually("no status", async () => (await statusBar()) === "");
    assert.equal(await hoverNow(document, "replicas"), "");
    assert.deepEqual(findings(document), []);
  },

  "the quick fix drops one field and clears its diagnostic": async () => {
    const document = await open("shop/storefront.yaml");
    await eventually("the conflicts", () => findings(document).length === conflicts.length);
    const before = document.getText();
    await applyFix(document, "replicas:", "Remove replicas");
    assert.equal(document.getText(), before.replace("  replicas: 2 # before the HPA came\n", ""));
    await eventually("three conflicts", () =>
      assert.deepEqual(squiggles(document), ["22: tolerations", "29: image", "32: value"]),
    );
  },

  "a squiggle warns against a forced apply that would delete claims": async () => {
    const scaled = database
      .replace("replicas: 2", "replicas: 5")
      .replace("namespace: shop", `namespace: shop, uid: "1", managedFields: [${scaleEntry}]`);
    await writeFile("live/database.yaml", scaled);
    await writeFile("shop/database.yaml", `# field-manager: team-cd\n${database}`);
    const document = await open("shop/database.yaml");
    await eventually("the warning", () =>
      assert.equal(
        findings(document)[0]?.relatedInformation?.[0]?.message,
        "Don't force it: that would cut replicas and delete PVCs",
      ),
    );
    await openHover(document, "replicas:", "Don't force it");
    await picture("force-warning");
    await vscode.commands.executeCommand("workbench.action.closeActiveEditor");
    for (const file of ["shop/database.yaml", "live/database.yaml"])
      await vscode.workspace.fs.delete(workspaceFile(file));
  },

  "a base is checked as rendered by its overlay, and a fix edits the base": async () => {
    const whole = (await open("shop/storefront.yaml")).getText();
    const base = `# field-manager: team-cd\n${whole.replace("  namespace: shop\n", "")}`;
    await writeFile("delivery/base/kustomization.yaml", "resources: [storefront.yaml]\n");
    await writeFile("delivery/prod/kustomization.yaml", "resources: [../base]\nnamespace: shop\n");
    await writeFile("delivery/base/storefront.yaml", base);
    const document = await open("delivery/base/storefront.yaml");
    await eventually("the conflicts", () => assert.deepEqual(squiggles(document), conflicts));
    assert.equal(findings(document)[0]?.message, "Apply will fail: the HPA sets replicas to 5");
    await hover(document, "replicas:", "kube-controller-manager");
    await picture("overlay");
    await applyFix(document, "replicas:", "Remove replicas");
    await eventually("the edit", () =>
      assert.equal(document.getText(), base.replace("  replicas: 2 # before the HPA came\n", "")),
    );
    await vscode.commands.executeCommand("workbench.action.files.revert");
  },

  "the menu selects one of several overlays": async () => {
    await writeFile("delivery/staging/kustomization.yaml", "resources: [../base]\nnamespace: staging\n");
    const document = await open("delivery/base/storefront.yaml");
    await eventually("both verdicts", async () =>
      assert.equal(await statusBar(), "delivery/prod: 4 apply conflicts · delivery/staging: not checked"),
    );
    await click(statusItem, "delivery/staging");
    await click(row, "Part of");
    await shows(row, "delivery/staging");
    await picture("overlays");
    await click(row, "delivery/prod");
    await click(row, "All files in delivery/base");
    await eventually("one verdict", async () =>
      assert.equal(await statusBar(), "delivery/prod: 4 apply conflicts · live/deployment.yaml"),
    );
    await eventually("the conflicts", () => assert.deepEqual(squiggles(document), conflicts));
    await eventually("the saved choice", readSavedConfig);
    await vscode.workspace.fs.delete(workspaceFile(".field-ownership.yaml"));
    await vscode.workspace.fs.delete(workspaceFile("delivery"), { recursive: true });
    await vscode.commands.executeCommand("workbench.action.closeAllEditors");
  },

  "the release of a chart is named in the menu": async () => {
    const whole = (await open("shop/storefront.yaml")).getText();
    await writeFile("delivery/Chart.yaml", "apiVersion: v2\nname: delivery\nversion: 1.0.0\n");
    await writeFile("delivery/values.yaml", "replicas: 2\n");
    await writeFile("delivery/templates/web.yaml", whole.replace("replicas: 2", "replicas: {{ .Values.replicas }}"));
    const document = await open("delivery/templates/web.yaml");
    await eventually("the status", async () => assert.equal(await statusBar(), "not checked: choose a Helm release"));
    assert.deepEqual(squiggles(document), []);
    await click(statusItem, "not checked: choose a Helm release");
    await picture("chart");
    await click(row, "Release");
    await click(row, "Another name");
    await shows(".quick-input-widget", "Its name, as helm list shows it");
    await press("Enter");
    await click(row, "Only the chart's own");
    await eventually("the release", () =>
      assert.equal(readSavedConfig(), "paths:\n- path: delivery/**\n  release: delivery\n"),
    );
    await vscode.workspace.fs.delete(workspaceFile(".field-ownership.yaml"));
    await vscode.workspace.fs.delete(workspaceFile("delivery"), { recursive: true });
    await vscode.commands.executeCommand("workbench.action.closeAllEditors");
  },

  "a list gets the item that it lacks": async () => {
    const document = await open("shop/storefront.yaml");
    await eventually("the conflicts", () => findings(document).length === conflicts.length);
    await applyFix(document, "tolerations:", takeTheirs);
    await eventually("the others' conflicts", () =>
      assert.deepEqual(squiggles(document).map(nameOnly), ["replicas", "image", "value"]),
    );
    assert.match(document.getText(), /# spot nodes are fine for the web tier\n {8}- key: example.dev\/spot/);
  },

  "safe fixes run on save when enabled": async () => {
    const text = (await open("shop/storefront.yaml")).getText();
    await writeFile("shop/fixed.yaml", text.replace("  replicas:", '  minReadySeconds: "5"\n  replicas:'));
    const document = await open("shop/fixed.yaml");
    await eventually("the conflicts", () => findings(document).length === conflicts.length + 1);
    const settings = vscode.workspace.getConfiguration("editor", document);
    await settings.update(
      "codeActionsOnSave",
      { "source.fixAll.fieldOwnership": "explicit" },
      vscode.ConfigurationTarget.Workspace,
    );
    try {
      putCaret(document, "replicas:");
      await vscode.commands.executeCommand("editor.action.insertLineBefore");
      await settle(document);
      await vscode.commands.executeCommand("workbench.action.files.save");
      const saved = document.getText();
      assert.match(saved, /minReadySeconds: 5\n/);
      assert.equal(document.isDirty, false);
      // Fields of other owners stay in the file, because it must still create the object in a new cluster.
      for (const theirs of ["replicas: 2", "tolerations:", "storefront:1.5.0", "value: info"])
        assert.ok(saved.includes(theirs), theirs);
    } finally {
      await settings.update("codeActionsOnSave", undefined, vscode.ConfigurationTarget.Workspace);
      await vscode.workspace.fs.delete(workspaceFile("shop/fixed.yaml"));
    }
  },

  "fix all previews its changes, and a button applies them": async () => {
    const text = (await open("shop/storefront.yaml")).getText();
    await writeFile("shop/shown.yaml", text.replace("  replicas:", '  minReadySeconds: "5"\n  replicas:'));
    const document = await open("shop/shown.yaml");
    const before = document.getText();
    await eventually("the conflicts", () => findings(document).length === conflicts.length + 1);
    const tabs = (): number => vscode.window.tabGroups.activeTabGroup.tabs.length;
    const opened = tabs();
    const button = '.title .action-label[aria-label^="Write to File"]';
    /**
     * VS Code looks for code actions by itself after the diagnostics arrive, which cancels a request that still waits
     * for its answer.
     */
    const fixAll = async (): Promise<void> => {
      await fixes(document, "replicas:");
      await settle(document);
      await vscode.commands.executeCommand("editor.action.fixAll");
      await shows(button, "");
    };
    try {
      await fixAll();
      await picture("fix-all");
      assert.equal(document.getText(), before);
      await vscode.commands.executeCommand("workbench.action.closeActiveEditor");
      await eventually("nothing left behind", () => tabs() === opened);
      assert.equal(document.getText(), before);

      await vscode.window.showTextDocument(document);
      await fixAll();
      // As from the command palette, without a mouse.
      await vscode.commands.executeCommand("fieldOwnership.writeFixes");
      await eventually("the fixed text", () => /\n {2}minReadySeconds: 5\n {2}selector/.test(document.getText()));
      await eventually("the file alone", () => tabs() === opened);
      assert.equal(document.isDirty, true);
      await document.save();
    } finally {
      await vscode.workspace.fs.delete(workspaceFile("shop/shown.yaml"));
    }
  },

  "a JSON manifest works like a YAML one": async () => {
    const manifest = {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "storefront", namespace: "shop", labels: { "app.kubernetes.io/part-of": "shop" } },
      data: { CURRENCY: "EUR", FEATURED: "winter", PAGE_SIZE: "20", "checkout.properties": "retries=3" },
    };
    await writeFile("shop/storefront.json", JSON.stringify(manifest, null, 2));
    const document = await open("shop/storefront.json");
    await eventually("one conflict", () => assert.deepEqual(squiggles(document), ['13: "FEATURED"']));
    await applyFix(document, '"FEATURED"', "Remove data.FEATURED");
    const { FEATURED: _, ...data } = manifest.data;
    assert.equal(document.getText(), JSON.stringify({ ...manifest, data }, null, 2));
  },

  "a saved live object shows its owners, and no finding": async () => {
    const document = await open("live/deployment.yaml");
    await hover(document, "replicas: 5", "kube-controller-manager");
    assert.deepEqual(findings(document), []);
  },

  ".field-ownership.yaml sets the field manager by path, and shows its own problems": async () => {
    await writeFile(".field-ownership.yaml", "paths:\n- path: shop/**\n  manger: catalog-team\n");
    const rules = await open(".field-ownership.yaml");
    await eventually("a problem", () => assert.deepEqual(squiggles(rules), ["3: manger"]));
    await writeFile(".field-ownership.yaml", "paths:\n- path: shop/**\n  manager: catalog-team\n");
    await eventually("no problem", () => assert.deepEqual(squiggles(rules), []));
    await open("shop/storefront.yaml");
    await appliedAs("catalog-team");
    await vscode.workspace.fs.delete(workspaceFile(".field-ownership.yaml"));
    await eventually("a status", async () =>
      assert.equal(await statusBar(), "4 apply conflicts · live/deployment.yaml"),
    );
  },

  "a hung server is restarted, and its file is skipped until it is edited": async () => {
    const document = await open("shop/storefront.yaml");
    await eventually("the conflicts", () => assert.deepEqual(squiggles(document), conflicts));
    const hung = serverProcess();
    // A stopped process is as unresponsive as one in an endless loop.
    process.kill(hung, "SIGSTOP");
    hoverNow(document, "replicas:").catch(() => undefined);
    await eventually("another server", () => serverProcess() !== hung);
    await eventually("its word", async () => assert.equal(await statusBar(), "not checked: this file took too long"));
    assert.deepEqual(squiggles(document), []);
    const edit = new vscode.WorkspaceEdit();
    edit.insert(document.uri, new vscode.Position(document.lineCount, 0), "# edited\n");
    await vscode.workspace.applyEdit(edit);
    await eventually("the conflicts again", () => assert.deepEqual(squiggles(document), conflicts));
  },

  "Show Log shows the log": async () => {
    await open("shop/storefront.yaml");
    await vscode.commands.executeCommand("fieldOwnership.showLog");
    await shows(".panel .monaco-select-box, .panel .select-container", "Field Ownership");
    await vscode.commands.executeCommand("workbench.action.closePanel");
  },
});

/** The process id of the language server, a child of this extension host. */
function serverProcess(): number {
  return Number(execFileSync("pgrep", ["-P", String(process.pid), "-f", "dist/server.cjs"], { encoding: "utf8" }));
}

/** Without its line. */
function nameOnly(squiggle: string): string {
  return squiggle.replace(/^\d+: /, "");
}

/** The code of a finding, which may come with the address of its page. */
function codeOf(code: vscode.Diagnostic["code"]): unknown {
  return typeof code === "object" ? code.value : code;
}
