import assert from "node:assert/strict";
import { env } from "node:process";
import * as vscode from "vscode";
import { type ClusterAddress, connect } from "../../cluster/connect.ts";
import { takeTheirs } from "../../support/intentLabels.ts";
import {
  agreeToConnect,
  hover,
  open,
  pictures,
  placeOf,
  readSavedConfig,
  row,
  settle,
  showTooltip,
  squiggles,
  statusItem,
  typeInMenu,
  workspaceFile,
  writeFile,
} from "./editor.ts";
import {
  click,
  hides,
  picture,
  press,
  serverLeaves,
  serverReturns,
  shows,
  statusBar,
  textOf,
  textsOf,
  type,
} from "./page.ts";
import { lens, openPreview, showsInPreview } from "./preview.ts";
import { eventually, suite } from "./suite.ts";

const cluster = connect(JSON.parse(env.EDITOR_TEST_CLUSTER ?? "") as ClusterAddress);
const dialog = ".monaco-dialog-box";

/** The first lens of each row in the open file, sorted, since the editor draws them in any order. */
async function lenses(): Promise<string[]> {
  const texts = await textsOf(".codelens-decoration a:visible:first-child");
  return texts.map((text) => text.trim()).sort();
}

/** The server's own count of dry runs. */
async function dryRuns(): Promise<number> {
  const { text } = await cluster.request({ path: "/metrics", accept: "text/plain" });
  const lines = text
    .split("\n")
    .filter((line) => line.startsWith("apiserver_request_total{") && line.includes('dry_run="All"'));
  return lines.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
}

const settings = (text: string): string =>
  `# field-manager: team-cd\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\n  namespace: default\n${text}`;

async function edit(document: vscode.TextDocument, from: string, to: string): Promise<void> {
  const change = new vscode.WorkspaceEdit();
  const place = placeOf(document, from);
  change.replace(document.uri, new vscode.Range(place, place.translate(0, from.length)), to);
  await vscode.workspace.applyEdit(change);
}

/** Sets the context in the workspace's settings. */
const useContext = (context: string): Thenable<void> =>
  vscode.workspace
    .getConfiguration("fieldOwnership")
    .update("cluster.context", context || undefined, vscode.ConfigurationTarget.Workspace);

const conflict = "Conflict with kubectl scale";
const confirmed = "Apply will fail (1 apply conflict) · confirmed by the cluster";

/** Asks for a dry run in the status menu. */
async function startDryRun(): Promise<void> {
  void vscode.commands.executeCommand("fieldOwnership.showMenu");
  await typeInMenu("More…");
  await typeInMenu("Try a dry run");
}

/** Asks for a dry run and agrees. */
async function agreeToCheck(): Promise<void> {
  await startDryRun();
  await shows(dialog, "Send a dry run to ");
  await click(`${dialog} .monaco-button`, "Send");
}

export const run: () => Promise<void> = suite({
  "once connected, each object that changes has one lens, in multi-document files and Lists": async () => {
    await writeFile("stack.yaml", `${settings("data:\n  currency: EUR\n")}---\n${await textOfFile("web.yaml")}`);
    await open("stack.yaml");
    await eventually("the offer", async () => assert.equal(await statusBar(), "not connected · admin"));
    assert.deepEqual(await lenses(), []);
    await click(statusItem, "not connected");
    await shows(`${row}.focused`, "Connect…");
    await pictures("menu-not-connected");
    await press("Enter");
    await shows(dialog, "Connect to admin?");
    await agreeToConnect("admin");
    await eventually("lenses", async () => assert.deepEqual(await lenses(), ["Apply would create it", conflict]));
    await shows(lens, takeTheirs);
    await pictures("lenses");
    const item = (name: string): string =>
      `- apiVersion: v1\n  kind: ConfigMap\n  metadata: {name: ${name}}\n  data: {a: b}\n`;
    await writeFile("list.yaml", `apiVersion: v1\nkind: List\nitems:\n${item("one")}${item("two")}`);
    await open("list.yaml");
    await eventually("lenses", async () =>
      assert.deepEqual(await lenses(), ["Apply would create it", "Apply would create it"]),
    );
    await picture("list");
    assert.equal(await dryRuns(), 0);
  },

  "clicking the status opens a menu that lists the errors and leads to them": async () => {
    await open("web.yaml");
    await eventually("the answer", async () => assert.equal(await statusBar(), "1 apply conflict · admin"));
    await showTooltip("1 apply conflict", "Read-only: never applies anything");
    await pictures("status-tooltip");
    await click(statusItem, "1 apply conflict");
    await shows(row, "Applied by");
    await pictures("menu");
    await press("Enter");
    await eventually("the cursor is there", () =>
      assert.equal(vscode.window.activeTextEditor?.selection.active.line, 6),
    );
  },

  "the field manager is chosen by keyboard and written into .field-ownership.yaml, which keeps its comments":
    async () => {
      await writeFile(
        ".field-ownership.yaml",
        "# who applies what\npaths:\n- path: other.yaml # not this one\n  manager: ops\n",
      );
      await open("web.yaml");
      void vscode.commands.executeCommand("fieldOwnership.showMenu");
      await typeInMenu("Applied by");
      await shows(row, "Another name…");
      await pictures("menu-applied-by");
      await typeInMenu("Another");
      await shows(".quick-input-widget", "sends as --field-manager");
      await type("ci-bot");
      await press("Enter");
      await shows(row, "Only web.yaml");
      await picture("menu-for-which-files");
      await typeInMenu("Only");
      const expected =
        "# who applies what\npaths:\n- path: other.yaml # not this one\n  manager: ops\n- path: web.yaml\n  manager: ci-bot\n  applyWith: server-side\n";
      await eventually("the rule is saved", () => assert.equal(readSavedConfig(), expected));
      await pictures("rule-written");
      await vscode.commands.executeCommand("workbench.action.closeEditorsInOtherGroups");
      await open("web.yaml");
      await showTooltip("admin", "Applied server-side as ci-bot");
      await vscode.workspace.fs.delete(workspaceFile(".field-ownership.yaml"));
      await eventually("as before", async () => assert.equal(await statusBar(), "1 apply conflict · admin"));
    },

  "a namespace can be chosen if the file has none, and is stored where the user picks": async () => {
    await writeFile("anywhere.yaml", settings("data:\n  a: b\n").replace("  namespace: default\n", ""));
    await open("anywhere.yaml");
    await eventually("the answer", async () => assert.equal(await statusBar(), "1 to create · admin"));
    await click(statusItem, "1 to create");
    await click(row, "Compared with");
    await shows(row, "Another namespace…");
    await pictures("menu-namespace");
    await click(row, "Another namespace…");
    await shows(".quick-input-widget", "Used for objects without a namespace");
    await type("kube-system");
    await press("Enter");
    await click(row, "Only anywhere.yaml");
    const expected = "paths:\n- path: anywhere.yaml\n  namespace: kube-system";
    await eventually("the rule is saved", () => assert.equal(readSavedConfig().trimEnd(), expected));
    await vscode.commands.executeCommand("workbench.action.closeEditorsInOtherGroups");
    await open("anywhere.yaml");
    await click(statusItem, "1 to create");
    await shows(row, "admin / kube-system");
    await press("Escape");
    await vscode.workspace.fs.delete(workspaceFile(".field-ownership.yaml"));
  },

  "another context is chosen for this machine, connected after consent, and reset": async () => {
    await open("web.yaml");
    await click(statusItem, "1 apply conflict · admin");
    await typeInMenu("Compared with");
    await shows(row, "nobody");
    await pictures("menu-compared-with");
    await click(row, "nobody");
    await agreeToConnect("nobody");
    await eventually("the state", async () => assert.equal(await statusBar(), "no access to nobody"));
    await click(statusItem, "no access");
    await shows(`${row}.focused`, "Compared with");
    await picture("menu-no-access");
    await press("Enter");
    await click(row, "Use the configured context");
    await eventually("as before", async () => assert.equal(await statusBar(), "1 apply conflict · admin"));
    assert.equal(vscode.workspace.getConfiguration("fieldOwnership").get("cluster.context"), "");
  },

  "a dry run asks first, naming object, context, manager and server; cancelling sends nothing": async () => {
    await open("web.yaml");
    await startDryRun();
    await shows(`${dialog} .monaco-button`, "Send");
    const question = await textOf(dialog, "Send a dry run to admin?");
    assert.match(question, /Deployment default\/web is sent to https:\/\/127\.0\.0\.1:\d+ as a dry run by team-cd\./);
    await pictures("check");
    await press("Escape");
    await hides(dialog, "Send a dry run to admin?");
    await eventually("the lens", async () => assert.deepEqual(await lenses(), [conflict]));
    assert.equal(await dryRuns(), 0);
  },

  "a confirmed dry run shows its result in place with no second prompt; a click reopens it, and an edit resets it":
    async () => {
      const document = await open("web.yaml");
      await agreeToCheck();
      await showsInPreview("As expected, the cluster would refuse");
      await open("web.yaml");
      await eventually("the lens tells it", async () =>
        assert.deepEqual(await lenses(), [confirmed, conflict, "Fix: Resolve the conflict…"]),
      );
      await openPreview(confirmed, "As expected, the cluster would refuse");
      await pictures("checked");
      assert.equal(await dryRuns(), 1);
      await open("web.yaml");
      await edit(document, "replicas: 3", "replicas: 4");
      await eventually("the lens forgets it", async () => assert.deepEqual(await lenses(), [conflict]));
      await startDryRun();
      await showsInPreview("As expected");
      await open("web.yaml");
      await eventually("the lens tells it", async () =>
        assert.deepEqual(await lenses(), [confirmed, conflict, "Fix: Resolve the conflict…"]),
      );
      assert.equal(await dryRuns(), 2);
    },

  "lens and status stay while the text is broken": async () => {
    const document = await open("web.yaml");
    await eventually("a lens", async () => assert.ok((await lenses()).includes(conflict)));
    await edit(document, "replicas: 3", "replicas: [3");
    const titles = await titlesOf(document);
    assert.ok(titles.includes(`$(error) ${conflict}`), titles.join(" | "));
    await eventually("the status", async () => assert.equal(await statusBar(), "1 apply conflict · admin · not saved"));
  },

  "the dry run's result lists what the cluster fills in": async () => {
    await writeFile(
      "new.yaml",
      (await textOfFile("web.yaml"))
        .replace("name: web\n", "name: new\n")
        .replace("apiVersion", "# field-manager: ci\napiVersion"),
    );
    await open("new.yaml");
    await eventually("a lens", async () => assert.deepEqual(await lenses(), ["Apply would create it"]));
    await startDryRun();
    await showsInPreview("as the dry run");
    await showsInPreview("Apply would create it");
    await showsInPreview("progressDeadlineSeconds: 600");
    await pictures("checked-new");
    assert.equal((await cluster.kubectl(["get", "deployment/new"])).code, 1);
  },

  "a value that was changed on its way in is no change, and its hover says why": async () => {
    const text = [
      "apiVersion: v1",
      "kind: ConfigMap",
      "metadata: {name: mirrored, namespace: default}",
      "data:",
      "  image: web:1\n",
    ].join("\n");
    await cluster.kubectl(["apply", "-f", "-"], text);
    // A write under the applier's name leaves the same object as a webhook would.
    const patch = ["--field-manager=kubectl-client-side-apply", "-p", '{"data":{"image":"cache.test/web:1"}}'];
    assert.equal((await cluster.kubectl(["patch", "configmap/mirrored", ...patch])).code, 0);
    await writeFile("mirrored.yaml", text);
    const document = await open("mirrored.yaml");
    await hover(document, "image:", "probably by an admission policy");
    assert.deepEqual(squiggles(document), []);
    await pictures("admission");
  },

  "a refusal that only the dry run finds gets a squiggle": async () => {
    const text = "apiVersion: v1\nkind: Service\nmetadata: {name: far, namespace: default}\n";
    await writeFile("far.yaml", `# field-manager: ci\n${text}spec: {externalIPs: [127.0.0.1], ports: [{port: 80}]}\n`);
    const document = await open("far.yaml");
    await eventually("a lens", async () => assert.deepEqual(await lenses(), ["Apply would create it"]));
    await startDryRun();
    await showsInPreview("loopback");
    await open("far.yaml");
    await eventually("the error", () => assert.equal(squiggles(document).length, 1));
    await hover(document, "kind:", "loopback");
    await pictures("refused");
  },

  "a dry run is sent on each save when enabled": async () => {
    const configuration = vscode.workspace.getConfiguration("fieldOwnership");
    await writeFile("saved.yaml", settings("data:\n  currency: EUR\n"));
    const document = await open("saved.yaml");
    await eventually("a lens", async () => assert.deepEqual(await lenses(), ["Apply would create it"]));
    const before = await dryRuns();
    await edit(document, "EUR", "CHF");
    await document.save();
    await configuration.update("verify.onSave", true, vscode.ConfigurationTarget.Global);
    assert.equal(await dryRuns(), before);
    // The server fetches the setting after it is told of the change. Two round trips later, it has it.
    for (let trip = 0; trip < 2; trip++) await settle(document);
    await edit(document, "CHF", "CHF1");
    await document.save();
    await eventually("the lens tells it", async () =>
      assert.deepEqual(await lenses(), ["Apply would create it · confirmed by the cluster"]),
    );
    assert.equal(await dryRuns(), before + 1);
    await configuration.update("verify.onSave", undefined, vscode.ConfigurationTarget.Global);
  },

  "a change of the live object appears without user action": async () => {
    const document = await open("web.yaml");
    await eventually("one conflict", () => assert.deepEqual(squiggles(document), ["7: replicas"]));
    await cluster.kubectl(["scale", "deployment/web", "--replicas=3"]);
    await eventually("none", () => assert.deepEqual(squiggles(document), []));
    await cluster.kubectl(["scale", "deployment/web", "--replicas=5"]);
    await eventually("one conflict", () => assert.deepEqual(squiggles(document), ["7: replicas"]));
  },

  "missing patch permission is reported, and nothing is sent": async () => {
    await useContext("reader");
    await open("web.yaml");
    await eventually("the offer", async () => assert.equal(await statusBar(), "not connected · reader"));
    void vscode.commands.executeCommand("fieldOwnership.connect");
    assert.match(await agreeToConnect("reader"), /This workspace chose the context/);
    const before = await dryRuns();
    await eventually("the answer", async () => assert.equal(await statusBar(), "1 apply conflict · reader"));
    await agreeToCheck();
    await shows(
      ".notification-toast",
      'needs the right to patch deployments "web" in namespace default: nothing was sent',
    );
    await pictures("not-checked");
    assert.equal(await dryRuns(), before);
    await vscode.commands.executeCommand("notifications.clearAll");
    await open("web.yaml");
    await useContext("");
    await eventually("the state", async () => assert.equal(await statusBar(), "1 apply conflict · admin"));
  },

  "an outage is reported without a diagnostic, the menu opens at the remedy, and results recover": async () => {
    const document = await open("web.yaml");
    await eventually("one conflict", () => assert.deepEqual(squiggles(document), ["7: replicas"]));
    await serverLeaves();
    try {
      await vscode.commands.executeCommand("fieldOwnership.refresh");
      await eventually("the state", async () => assert.equal(await statusBar(), "admin unreachable"));
      await eventually("no squiggle", () => assert.deepEqual(squiggles(document), []));
      assert.match(await hover(document, "replicas:", "Possibly outdated, last read "), /Live 5, file 3/);
      await showTooltip("unreachable", "stale, read");
      await pictures("unreachable");
      await click(statusItem, "unreachable");
      await shows(`${row}.focused`, "Compared with");
      await press("Escape");
    } finally {
      await serverReturns();
    }
    await vscode.commands.executeCommand("fieldOwnership.refresh");
    await eventually("as before", async () => assert.equal(await statusBar(), "1 apply conflict · admin"));
    await eventually("one conflict", () => assert.deepEqual(squiggles(document), ["7: replicas"]));
  },
});

async function textOfFile(name: string): Promise<string> {
  return new TextDecoder().decode(await vscode.workspace.fs.readFile(workspaceFile(name)));
}

/** The lenses that the editor is given for a document. */
async function titlesOf(document: vscode.TextDocument): Promise<string[]> {
  const found = await vscode.commands.executeCommand<vscode.CodeLens[]>(
    "vscode.executeCodeLensProvider",
    document.uri,
    100,
  );
  return found.map(({ command }) => command?.title ?? "");
}
