/**
 * Builds the command line as a standalone executable for this platform, from the bundles in dist/ and the Node.js that
 * runs this script, and packs it as krew expects. `npm run package:executable -- FOLDER` writes the archive into
 * FOLDER, by default dist/release.
 */
import { execFileSync } from "node:child_process";
import { copyFileSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { kubectlCompleterName } from "../server/cli/completion/protocol.ts";
import { withTemporaryFolder } from "../server/io/files/temporaryFolder.ts";
import { copyPackagedFiles } from "./packagedFiles.ts";
import {
  getArchiveName,
  getExecutableName,
  listManualPages,
  type Platform,
  packageInfo,
  releaseTag,
} from "./releaseFiles.ts";
import { findRepository } from "./repository.ts";

const root = path.resolve(import.meta.dirname, "..");
const platform: Platform = {
  os: process.platform === "win32" ? "windows" : process.platform,
  arch: process.arch === "x64" ? "amd64" : process.arch,
};

function run(folder: string, program: string, ...args: readonly string[]): string {
  return execFileSync(program, args, { cwd: folder, encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] });
}

function buildExecutable(folder: string, name: string): void {
  writeFileSync(path.join(folder, "version"), packageInfo.version);
  copyFileSync(path.join(root, "dist/commands.cjs"), path.join(folder, "commands.cjs"));
  const config = {
    main: "commands.cjs",
    output: name,
    // `server/cli/process/installation.ts` reads these.
    assets: { version: "version", "server.cjs": path.join(root, "dist/server.cjs") },
    useCodeCache: true,
    disableExperimentalSEAWarning: true,
    // NODE_OPTIONS is meant for the user's own Node programs.
    execArgvExtension: "none",
  };
  writeFileSync(path.join(folder, "sea.json"), JSON.stringify(config));
  run(folder, process.execPath, "--build-sea", "sea.json");
  if (platform.os === "darwin") run(folder, "codesign", "--force", "--sign", "-", name);
  const answer = run(folder, path.join(folder, name), "--version").trim();
  if (answer !== `kubectl-ownership ${packageInfo.version}`)
    throw new Error(`the executable answers --version with "${answer}"`);
}

/** kubectl's completer is a script and no link, since krew refuses an archive with links. */
function writeKubectlCompleter(folder: string, executableName: string): string {
  const name = platform.os === "windows" ? `${kubectlCompleterName}.cmd` : kubectlCompleterName;
  writeFileSync(path.join(folder, name), run(folder, path.join(folder, executableName), "completion", "kubectl"), {
    mode: 0o755,
  });
  return name;
}

/** The licence lies beside Node's executable or its folder. */
function readNodeLicense(): string {
  const binFolder = path.dirname(process.execPath);
  const files = globSync(["LICENSE", "../LICENSE"], { cwd: binFolder });
  const text = files
    .map((file) => readFileSync(path.resolve(binFolder, file), "utf8"))
    .find((license) => license.startsWith("Node.js is"));
  if (text === undefined)
    throw new Error(`the licence of Node.js was not found near ${binFolder}: use npm run package:executable`);
  return text;
}

await withTemporaryFolder(async (folder) => {
  const name = getExecutableName(platform);
  const archiveName = getArchiveName(platform);
  buildExecutable(folder, name);
  const completerName = writeKubectlCompleter(folder, name);
  copyFileSync(path.join(root, "LICENSE"), path.join(folder, "LICENSE"));
  const notices = readFileSync(path.join(root, "dist/ThirdPartyNotices.txt"), "utf8");
  writeFileSync(
    path.join(folder, "ThirdPartyNotices.txt"),
    `${notices}\n${"-".repeat(80)}\n\nNode.js ${process.version}\n\n${readNodeLicense()}`,
  );
  copyPackagedFiles(folder, listManualPages(), findRepository(releaseTag));
  // The paths are relative, since GNU tar takes a Windows drive letter for a host.
  run(folder, "tar", "-czf", archiveName, name, completerName, "LICENSE", "ThirdPartyNotices.txt", "docs");
  const outputFolder = path.resolve(root, process.argv[2] ?? "dist/release");
  mkdirSync(outputFolder, { recursive: true });
  copyFileSync(path.join(folder, archiveName), path.join(outputFolder, archiveName));
});
