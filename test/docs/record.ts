/**
 * Carries out the guides on a real API server with kubectl and Helm 4, writes every command's output into the page, and
 * saves the live objects for guides.test.ts. Read the diff afterwards: a command that fails is recorded like any other.
 *
 * Usage: node test/docs/record.ts [GUIDE…]
 */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { stringify } from "yaml";
import { buildDeployers } from "../cluster/repositories/programs.ts";
import { startServer } from "../cluster/server.ts";
import { copyExample, docsFolder, getLiveFolder, getPageFile, listGuides, playGuide, type Step } from "./guide.ts";

const root = path.dirname(docsFolder);
const listPaths = [
  "/apis/apps/v1/namespaces/shop/deployments",
  "/api/v1/namespaces/shop/configmaps",
  "/api/v1/namespaces/shop/secrets",
];

execFileSync(process.execPath, ["esbuild.mjs"], { cwd: root });
const server = await startServer();
const programs = path.join(server.folder, "bin");
const env = {
  HOME: server.folder,
  KUBECONFIG: server.kubeconfig,
  PATH: `${programs}${path.delimiter}${process.env.PATH}`,
};
try {
  installPrograms();
  runOrThrow(
    "kubectl config rename-context admin prod && kubectl config set-context prod --namespace shop",
    server.folder,
  );
  runOrThrow("kubectl create namespace shop", server.folder);
  for (const guide of process.argv.length > 2 ? process.argv.slice(2) : listGuides()) await recordGuide(guide);
} finally {
  await server.stop();
}

function installPrograms(): void {
  mkdirSync(programs);
  symlinkSync(server.kubectlPath, path.join(programs, "kubectl"));
  symlinkSync(path.join(buildDeployers(), "helm4"), path.join(programs, "helm"));
  const script = `#!/bin/sh\nexec "${process.execPath}" "${path.join(root, "dist/cli.cjs")}" "$@"\n`;
  writeFileSync(path.join(programs, "kubectl-ownership"), script, { mode: 0o755 });
}

async function recordGuide(guide: string): Promise<void> {
  const cwd = path.join(server.folder, guide);
  copyExample(guide, cwd);
  rmSync(getLiveFolder(guide), { recursive: true, force: true });
  runOrThrow("kubectl delete deployments,configmaps,secrets --all && sh -e setup.sh", cwd);
  writeFileSync(getPageFile(guide), await playGuide(guide, cwd, (step) => recordStep(step, cwd)));
}

async function recordStep({ command, liveFile }: Step, cwd: string): Promise<string> {
  if (command.includes("--watch")) return recordWatch(command, cwd);
  if (liveFile !== undefined && !command.includes("--base")) {
    mkdirSync(path.dirname(liveFile), { recursive: true });
    writeFileSync(liveFile, await printLiveObjects());
  }
  // A file keeps stdout and stderr in the order in which a terminal shows them.
  const outputFile = path.join(server.folder, "output");
  spawnSync("sh", ["-c", `{ ${command}\n} > "${outputFile}" 2>&1`], { cwd, env });
  return readFileSync(outputFile, "utf8");
}

/**
 * Keeps the server's order of keys, which `blame` shows and kubectl would sort. Of Helm's Secrets only the metadata is
 * saved.
 */
async function printLiveObjects(): Promise<string> {
  const items: object[] = [];
  for (const listPath of listPaths) {
    const list = JSON.parse((await server.request({ path: listPath })).text);
    const type = { apiVersion: list.apiVersion, kind: list.kind.replace(/List$/, "") };
    for (const item of list.items)
      items.push(type.kind === "Secret" ? { ...type, metadata: item.metadata } : { ...type, ...item });
  }
  return stringify({ apiVersion: "v1", kind: "List", items }, { version: "1.1", lineWidth: 0 });
}

/** Runs the example's meanwhile.sh once the watch has started, and then presses Ctrl+C. */
async function recordWatch(command: string, cwd: string): Promise<string> {
  const watch = spawn("sh", ["-c", `exec ${command} 2>&1`], { cwd, env });
  let output = "";
  watch.stdout.on("data", (text) => {
    output += text;
  });
  await once(watch.stdout, "data");
  await once(spawn("sh", ["-ec", ". ./meanwhile.sh; sleep 1"], { cwd, env, stdio: "ignore" }), "exit");
  watch.kill("SIGINT");
  await once(watch, "close");
  return output;
}

function runOrThrow(command: string, cwd: string): void {
  execFileSync("sh", ["-c", command], { cwd, env });
}
