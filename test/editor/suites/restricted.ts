import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { env, kill, pid } from "node:process";
import * as vscode from "vscode";
import {
  agreeToConnect,
  chooseInMenu,
  extensionId,
  findings,
  hover,
  open,
  row,
  statusItem,
  writeFile,
} from "./editor.ts";
import { click, clusterRequests, hoverOver, note, picture, shows, statusBar } from "./page.ts";
import { eventually, sleep, suite } from "./suite.ts";

const trace = env.EDITOR_TEST_TRACE ?? "";

export const run: () => Promise<void> = suite({
  "files of other tools start no server": async () => {
    for (const [file, text] of Object.entries(filesOfOthers)) {
      await writeFile(file, text);
      await open(file);
    }
    await eventually("the extension is active", () => vscode.extensions.getExtension(extensionId)?.isActive === true);
    await sleep(500);
    assert.deepEqual(servers(), []);
  },

  "a manifest starts it, once": async () => {
    await writeFile("some.json", '{ "apiVersion": "v1", "kind": "ConfigMap" }\n');
    await open("some.json");
    const [server] = await eventually("a server", () => servers().length > 0 && servers());
    await open("shop/settings.yaml");
    await eventually("a status", async () => (await statusBar()) !== "");
    assert.equal(servers().length, 1);
    await note(`memory: server ${residentMegabytes(server)} MB, extension host ${residentMegabytes(pid)} MB`);
  },

  "an untrusted workspace is compared with its own saved live objects": async () => {
    const document = await open("shop/storefront.yaml");
    await eventually("its conflicts", () => findings(document).length === 4);
    assert.match(await hover(document, "replicas:", "kube-controller-manager"), /\[Compare\]\(command:/);
    assert.doesNotMatch(await hover(document, "kind: Deployment", "Apply will fail"), /command:/);
  },

  "an untrusted workspace fetches no credentials and contacts no cluster": async () => {
    assert.equal(vscode.workspace.isTrusted, false);
    await open("shop/settings.yaml");
    await eventually("the status says so", async () => assert.match(await statusBar(), /not trusted/));
    await sleep(1500); // longer than the debounce delay of cluster requests
    assert.deepEqual(await clusterRequests(), []);
    assert.equal(existsSync(trace), false);
  },

  "connecting from the menu offers to trust the workspace": async () => {
    void vscode.commands.executeCommand("fieldOwnership.showMenu");
    await click(row, "Connect…");
    await click(".notifications-toasts .monaco-button", "Manage Workspace Trust");
    await shows(".workspace-trust-editor", "Trust");
  },

  "once trusted, the command resumes with its question, and a workspace setting does not answer it": async () => {
    await open("shop/settings.yaml");
    await click(".statusbar-item", "Restricted Mode");
    await shows(".workspace-trust-editor", "Trust");
    await click(".workspace-trust-editor .monaco-button", "Trust");
    await eventually("trust", () => vscode.workspace.isTrusted);
    await shows(".monaco-dialog-box", "Connect to shop?");
    await click(".monaco-dialog-box .monaco-button", "Cancel");
    await open("shop/settings.yaml");
    await eventually("the offer", async () => assert.equal(await statusBar(), "not connected · shop"));
    await sleep(1500); // longer than the debounce delay of cluster requests
    assert.deepEqual([await clusterRequests(), existsSync(trace)], [[], false]);
    await hoverOver(statusItem, "not connected · shop");
    await picture("connect");
    await chooseInMenu("not connected · shop", "Connect…");
    assert.match(await agreeToConnect("shop"), /To sign in this is run: /);
    await eventually("a request", async () => (await clusterRequests()).length > 0);
    assert.equal(existsSync(trace), true);
    await eventually("the cluster's answer in the status bar", async () =>
      assert.match(await statusBar(), /^(?!not connected).* · shop$/),
    );
  },

  "a crashed server restarts with its state": async () => {
    const document = await open("shop/storefront.yaml");
    // Other findings say that the fake cluster has no Service.
    const conflicts = () => findings(document).filter(({ message }) => !message.includes("has no kind"));
    await eventually("its conflicts", () => assert.equal(conflicts().length, 4));
    await open("shop/settings.yaml");
    const [crashed] = servers();
    if (crashed !== undefined) kill(crashed, "SIGKILL");
    const asked = (await clusterRequests()).length; // before the next server can ask
    await eventually("another server", () => servers().length === 1 && servers()[0] !== crashed);
    await eventually("it asks the cluster", async () => (await clusterRequests()).length > asked);
    await eventually("its status", async () => assert.match(await statusBar(), /^(?!not connected).* · shop$/));
  },
});

const filesOfOthers = {
  "package.json": '{ "name": "x" }\n',
  "skaffold.yaml": "apiVersion: skaffold/v4beta13\nkind: Config\nmetadata:\n  name: shop\n",
  "docker-compose.yaml": "services:\n  web:\n    image: web\n",
  ".github/workflows/ci.yaml": "on: push\njobs:\n  test:\n    runs-on: ubuntu-latest\n",
  "settings.yaml": "extraObjects:\n  - apiVersion: v1\n    kind: ConfigMap\n",
  "overlay/kustomization.yaml":
    "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources: [../shop/settings.yaml]\n",
};

/** Process ids of our language servers below this extension host. */
function servers(): number[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .filter((name) => read(name, "stat").includes(`) S ${pid} `) || read(name, "stat").includes(`) R ${pid} `))
    .filter((name) => read(name, "cmdline").includes("dist/server.cjs"))
    .map(Number);
}

function residentMegabytes(process = 0): number {
  return Math.round(Number(/VmRSS:\s+(\d+)/.exec(read(String(process), "status"))?.[1]) / 1024);
}

function read(process: string, file: string): string {
  try {
    return readFileSync(`/proc/${process}/${file}`, "utf8");
  } catch {
    return ""; // the process has ended meanwhile
  }
}
