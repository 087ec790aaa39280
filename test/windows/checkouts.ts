/** One repository, checked out as on Linux and as by Git for Windows, and a way to run Node.js in both. */
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { buildDeployers } from "../cluster/repositories/programs.ts";
import { type ProgramResult, runProgram } from "../cluster/runProgram.ts";
import { folderWith } from "../support/folder.ts";
import { installCondaPackages } from "./programs.ts";

export interface Checkouts {
  readonly linux: string;
  readonly windows: string;
}

export const projectRoot: string = path.resolve(import.meta.dirname, "../..");

const windowsSettings = ["core.autocrlf=true", "core.symlinks=false", "core.ignorecase=true", "core.filemode=false"];

export function runGit(folder: string, ...args: readonly string[]): void {
  const identity = ["-c", "user.name=Test", "-c", "user.email=test@example.com"];
  const date = "2026-01-01T00:00:00Z";
  const env = { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: "1", GIT_AUTHOR_DATE: date, GIT_COMMITTER_DATE: date };
  execFileSync("git", [...identity, ...args], { cwd: folder, env, stdio: "pipe" });
}

export function commitFolder(folder: string): void {
  runGit(folder, "init", "--initial-branch=main");
  runGit(folder, "add", ".");
  runGit(folder, "commit", "--message=Start");
}

interface CheckoutOptions {
  /** Changes the files before they are committed. */
  readonly prepare?: (folder: string) => void;
  /** Changes each working tree afterwards. */
  readonly edit?: (folder: string) => void;
}

/** `source` is relative to this folder. */
export function checkOut(source: string, { prepare, edit }: CheckoutOptions = {}): Checkouts {
  const origin = folderWith().root;
  cpSync(path.join(import.meta.dirname, source), origin, { recursive: true });
  prepare?.(origin);
  commitFolder(origin);
  const clone = (settings: readonly string[]): string => {
    const folder = path.join(folderWith().root, "my repo");
    runGit(origin, "clone", ...settings.flatMap((setting) => ["--config", setting]), ".", folder);
    runGit(folder, "remote", "set-url", "origin", "https://git.example.com/org/repo.git");
    edit?.(folder);
    return folder;
  };
  return { linux: clone([]), windows: clone(windowsSettings) };
}

export function replaceInFile(file: string, from: string | RegExp, to: string): void {
  writeFileSync(file, readFileSync(file, "utf8").replace(from, to));
}

/** Edits of `data/flux`. */
export function dropClaim(folder: string): void {
  rmSync(path.join(folder, "apps/shop/claim.yaml"));
  replaceInFile(path.join(folder, "apps/shop/kustomization.yaml"), / {2}- claim\.yaml\r?\n/, "");
}

export function misspellReference(folder: string): void {
  replaceInFile(path.join(folder, "apps/shop/kustomization.yaml"), "config.yaml", "Config.yaml");
}

/** Edits of `data/fleet`. */
export function scaleOverlay(folder: string): void {
  replaceInFile(path.join(folder, "web/prod/patches/replicas.yaml"), "replicas: 2", "replicas: 3");
}

export function disablePersistence(folder: string): void {
  replaceInFile(path.join(folder, "clusters/prod/db.yaml"), "enabled: true", "enabled: false");
}

/** Its PATH has only Git, and the versions of Helm and kustomize that Windows has. There is no kubeconfig. */
export function runLinuxNode(args: readonly string[], folder: string): Promise<ProgramResult> {
  const home = folderWith().root;
  const git = execFileSync("sh", ["-c", "command -v git"], { encoding: "utf8" }).trim();
  symlinkSync(git, path.join(home, "git"));
  symlinkSync(path.join(buildDeployers(), "helm4"), path.join(home, "helm"));
  const programs = [home, installCondaPackages("kustomize=5.8.1")].join(path.delimiter);
  return runProgram("env", ["-i", `PATH=${programs}`, `HOME=${home}`, process.execPath, ...args], { folder });
}

/** What rightly differs between two runs, and what stands for it. */
const differences: readonly (readonly [string | RegExp, string])[] = [
  // A command with JSON is wrapped and escaped for PowerShell. powerShell.test.ts runs that form.
  [/^& \{ \$PSNativeCommandArgumentPassing = 'Legacy'; \$input \| (.*) \}$/g, "$1"],
  [/(?<=^kubectl patch .*)\\"/g, '"'],
  // A hover names the file of saved objects in Markdown, which escapes the separator.
  ["live\\\\", "live/"],
  ["\\", "/"],
  [/ on [\d-]+ [\d:]+ UTC/g, " on DATE"],
  [/No kubeconfig: .* does not exist/g, "No kubeconfig"],
  // For `misspellReference`. Only a disk that finds the file makes the longer explanation necessary.
  [
    "apps/shop/Config.yaml is spelled apps/shop/config.yaml in Git, so Flux does not find it",
    "Config.yaml is not there",
  ],
  ["Correct the letter case, or rename the file with git mv", "Restore it, or correct the entry"],
];

/** Parses an answer in JSON, without `differences`, and with `ROOT` for the checkout's path or URI. */
export function normalizeAnswer({ stdout, stderr }: ProgramResult, root: string): unknown {
  if (stdout === "") throw new Error(`no answer: ${stderr}`);
  const drives = ["/Z:", "/z:", "/z%3A", "Z:", "z:", ""];
  const spellings = [root, encodeURI(root)].flatMap((spelling) => drives.map((drive) => drive + spelling));
  // The arguments of a command link are encoded once more.
  const roots = [...spellings, ...spellings.map(encodeURIComponent)].map((spelling) => [spelling, "ROOT"] as const);
  return JSON.parse(stdout, (key, value: unknown) => {
    if (typeof value !== "string") return value;
    // An edit has the line ends of its file. Anywhere else, a carriage return is a difference.
    if (key === "newText") return value.replaceAll("\r\n", "\n");
    return [...differences, ...roots].reduce((text, [from, to]) => text.replaceAll(from, to), value);
  });
}
