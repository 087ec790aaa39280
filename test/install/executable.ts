/** Builds the standalone executable, installs it as the release's files say, and uses it with no Node.js on PATH. */
import assert from "node:assert/strict";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { packageInfo } from "../../scripts/releaseFiles.ts";
import { writeFiles } from "../../server/io/files/temporaryFolder.ts";
import { buildKubernetes } from "../cluster/server.ts";

const root = path.resolve(import.meta.dirname, "../..");
const repositoryUrl = "https://example.org/field-ownership";

/**
 * Installs into `folder`, and returns a folder that holds only the executable, its completer, kubectl and Helm. The
 * bundles must be built.
 */
export function installExecutable(folder: string): string {
  const release = path.join(folder, "release");
  const bin = path.join(folder, "bin");
  execFileSync(process.execPath, [path.join(root, "scripts/executable.ts"), release], { stdio: "inherit" });
  execFileSync(process.execPath, [path.join(root, "scripts/releaseIndex.ts"), release, repositoryUrl], {
    stdio: "inherit",
  });
  execFileSync("sha256sum", ["--check", "--strict", "checksums.txt"], { cwd: release });
  const { metadata, spec } = parse(readFileSync(path.join(release, "ownership.yaml"), "utf8"));
  const [{ uri, sha256, bin: executableName }] = spec.platforms;
  const archiveName = path.posix.basename(uri);
  assert.equal(uri, `${repositoryUrl}/releases/download/v${packageInfo.version}/${archiveName}`);
  assert.ok(readFileSync(path.join(release, "checksums.txt"), "utf8").includes(`${sha256}  ${archiveName}\n`));
  execFileSync("tar", ["-xzf", archiveName], { cwd: release });
  assert.match(readFileSync(path.join(release, "ThirdPartyNotices.txt"), "utf8"), /^Node\.js is licensed/m);
  const deployers = execFileSync("sh", [path.join(root, "test/cluster/deployers/build.sh")], {
    encoding: "utf8",
  }).trim();
  mkdirSync(bin);
  // krew links a plugin into its own folder.
  symlinkSync(path.join(release, executableName), path.join(bin, `kubectl-${metadata.name}`));
  symlinkSync(path.join(release, "kubectl_complete-ownership"), path.join(bin, "kubectl_complete-ownership"));
  symlinkSync(path.join(buildKubernetes(), "kubectl"), path.join(bin, "kubectl"));
  symlinkSync(path.join(deployers, "helm4"), path.join(bin, "helm"));
  return bin;
}

/**
 * Runs what needs another program or the executable's assets. `cwd` holds web.json, and live.json with a conflict on
 * `data.a`.
 */
export async function assertStandsAlone(bin: string, cwd: string): Promise<void> {
  const env = { PATH: bin, HOME: cwd, NODE_OPTIONS: "--require=./missing.cjs" };
  const manifest = readFileSync(path.join(cwd, "web.json"), "utf8");
  const files = {
    "overlay/web.json": manifest,
    // Only the real kustomize renders a JSON patch.
    "overlay/kustomization.yaml": `resources: [web.json]\npatches: [{target: {name: web}, patch: '[{"op": "add", "path": "/data/a", "value": "patched"}]'}]\n`,
    "chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
    "chart/values.yaml": "word: rendered\n",
    "chart/templates/web.yaml":
      "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web, namespace: shop}\ndata:\n  a: {{ .Values.word }}\n",
  };
  await writeFiles(new Map(Object.entries(files)), cwd);
  const runPlugin = (line: string): string => {
    const { stdout, stderr } = spawnSync(path.join(bin, "kubectl"), ["ownership", ...line.split(" ")], {
      cwd,
      env,
      encoding: "utf8",
    });
    return stdout + stderr;
  };
  assert.equal(runPlugin("--version"), `kubectl-ownership ${packageInfo.version}\n`);
  assert.match(
    runPlugin("check -k overlay --live live.json --server-side --field-manager ci"),
    /file "patched".*apply-conflict/,
  );
  assert.match(
    runPlugin("diff --helm chart --release web -n shop --live live.json --server-side"),
    /^\+ {2}a: rendered$/m,
  );

  const server = spawn(path.join(bin, "kubectl-ownership"), ["lsp", "--stdio"], {
    cwd,
    env,
    stdio: ["pipe", "pipe", "inherit"],
    timeout: 60_000,
  });
  const request = JSON.stringify({
    jsonrpc: "2.0",
    id: 1,
    method: "initialize",
    params: { processId: null, rootUri: null, capabilities: {} },
  });
  let answer = "";
  server.stdout.on("data", (chunk: Buffer) => {
    answer += chunk;
    if (answer.includes('"id":1')) server.stdin.end();
  });
  server.stdin.write(`Content-Length: ${request.length}\r\n\r\n${request}`);
  await once(server, "close");
  assert.match(answer, /"hoverProvider"/);
}
