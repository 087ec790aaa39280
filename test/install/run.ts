/**
 * Installs the committed state of this repository as users do, outside the checkout, and runs the installed command.
 */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { parse } from "yaml";
import { withTemporaryFolder } from "../../server/io/files/temporaryFolder.ts";
import { findDocumentedBlock } from "../cluster/documentedRole.ts";
import { isShortRun } from "../support/shortRun.ts";
import { assertStandsAlone, installExecutable } from "./executable.ts";

const root = path.resolve(import.meta.dirname, "../..");
// `npm run` puts the checkout's own Node and tools on PATH, which a user does not have.
const PATH = (process.env.PATH ?? "")
  .split(path.delimiter)
  .filter((folder) => !folder.startsWith(root))
  .join(path.delimiter);
const env = { ...process.env, PATH };

function npm(cwd: string, ...args: readonly string[]): void {
  execFileSync("npm", ["--no-audit", "--no-fund", "--prefer-offline", ...args], { cwd, env, stdio: "inherit" });
}

/** Each installs into a folder, and returns the folder of the command. */
const installers: Readonly<Record<string, (folder: string) => string>> = {
  git(folder) {
    npm(folder, "install", "--prefix", folder, `git+${pathToFileURL(root)}`);
    return path.join(folder, "node_modules/.bin");
  },
  gitlab(folder) {
    const [command] = parse(findDocumentedBlock("codequality:"))["apply-plan"].before_script;
    const jobEnv = { ...env, npm_config_prefix: folder, npm_config_prefer_offline: "true" };
    execFileSync("bash", ["-c", command.replace("URL", pathToFileURL(root).href)], {
      cwd: folder,
      env: jobEnv,
      stdio: "inherit",
    });
    return path.join(folder, "bin");
  },
  tarball(folder) {
    npm(root, "run", "package:npm", "--", "--pack-destination", folder);
    npm(folder, "install", "--global", "--prefix", folder, ...readdirSync(folder).map((file) => `./${file}`));
    return path.join(folder, "bin");
  },
  executable: installExecutable,
  action(folder) {
    execFileSync("bash", ["-eo", "pipefail", "-c", 'git -C "$0" archive HEAD | tar -x', root], { cwd: folder });
    const [buildStep] = parse(readFileSync(path.join(root, "action.yml"), "utf8")).runs.steps;
    execFileSync("bash", ["-c", buildStep.run], {
      cwd: folder,
      env: { ...env, npm_config_prefer_offline: "true" },
      stdio: "inherit",
    });
    const megabytes = Number.parseInt(
      execFileSync("du", ["-sm", "node_modules"], { cwd: folder, encoding: "utf8" }),
      10,
    );
    console.log(`The Action installs ${megabytes} MB`);
    assert.ok(megabytes < 40, "the Action installs more than it needs to build");
    writeFileSync(path.join(folder, "kubectl-ownership"), `#!/bin/sh\nexec node "${folder}/dist/cli.cjs" "$@"\n`, {
      mode: 0o755,
    });
    return folder;
  },
};

function assertReportsConflict(bin: string, cwd: string, commandEnv: NodeJS.ProcessEnv): void {
  const manifest = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "web", namespace: "shop" },
    data: { a: "new" },
  };
  const entry = {
    manager: "other",
    operation: "Apply",
    apiVersion: "v1",
    fieldsType: "FieldsV1",
    fieldsV1: { "f:data": { "f:a": {} } },
  };
  const live = { ...manifest, metadata: { ...manifest.metadata, managedFields: [entry] }, data: { a: "old" } };
  mkdirSync(cwd);
  writeFileSync(path.join(cwd, "web.json"), JSON.stringify(manifest));
  writeFileSync(path.join(cwd, "live.json"), JSON.stringify(live));
  const args = ["check", "-f", "web.json", "--live", "live.json", "--server-side", "--field-manager", "ci"];
  const { error, status, stdout, stderr } = spawnSync(path.join(bin, "kubectl-ownership"), args, {
    cwd,
    env: commandEnv,
    encoding: "utf8",
  });
  assert.ifError(error);
  assert.equal(status, 1, stderr);
  assert.match(stdout, /apply-conflict/);
}

function assertCompletes(bin: string, cwd: string, commandEnv: NodeJS.ProcessEnv): void {
  const answer = execFileSync(path.join(bin, "kubectl_complete-ownership"), ["blame", "-o", ""], {
    cwd,
    env: commandEnv,
    encoding: "utf8",
  });
  assert.equal(answer, "text\njson\n:4\n");
}

async function installAndRun(name: string, install: (folder: string) => string, folder: string): Promise<void> {
  const bin = install(folder);
  const cwd = path.join(folder, "work");
  const commandEnv = name === "executable" ? { PATH: bin, HOME: cwd } : env;
  assertReportsConflict(bin, cwd, commandEnv);
  // The Action installs nothing for a shell.
  if (name !== "action") assertCompletes(bin, cwd, commandEnv);
  if (name === "executable") await assertStandsAlone(bin, cwd);
}

// Arguments select installers by name. The short run leaves out "git", since GitLab's recipe builds from a Git URL too.
const isSelected = (name: string): boolean =>
  process.argv.length > 2 ? process.argv.includes(name) : !isShortRun || name !== "git";
const selectedInstallers = Object.entries(installers).filter(([name]) => isSelected(name));
npm(root, "run", "build");
let failed = 0;
for (const [name, install] of selectedInstallers) {
  await withTemporaryFolder((folder) => installAndRun(name, install, folder)).catch((error: unknown) => {
    failed++;
    console.error(`FAILED ${name}:`, error);
  });
}
console.log(`${selectedInstallers.length - failed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
