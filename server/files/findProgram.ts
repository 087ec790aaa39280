/** Finds a program: a path as it is, a bare name on PATH. Counterpart in Go: os/exec.LookPath. */
import { accessSync, constants, existsSync, statSync } from "node:fs";
import path from "node:path";
import { isWithin } from "./findFiles.ts";

/** The operating system, injected so that the Windows rules can be tested anywhere. */
export interface Host {
  readonly platform: NodeJS.Platform;
  isExecutable(file: string): boolean;
}

const currentHost: Host = { platform: process.platform, isExecutable };

export function findProgram(
  command: string,
  env: NodeJS.ProcessEnv,
  host: Host = currentHost,
): { readonly value: string } | { readonly problem: string } {
  const paths = host.platform === "win32" ? path.win32 : path.posix;
  const names = host.platform === "win32" ? addExtensions(command, env) : [command];
  if (paths.isAbsolute(command)) {
    const value = names.find(host.isExecutable);
    if (value !== undefined) return { value };
    return { problem: existsSync(command) ? "is not executable" : "does not exist: install it, or correct exec.command in the kubeconfig" };
  }
  const folders = listSearchPath(env, host.platform);
  const value = folders.flatMap((folder) => names.map((name) => paths.join(folder, name))).find(host.isExecutable);
  if (value !== undefined) return { value };
  const list = folders.join(paths.delimiter);
  return {
    problem: `was not found in PATH (${list.length > 300 ? `${list.slice(0, 300)}…` : list}): install it, or give its full path in the kubeconfig; an editor that was not started from a terminal may lack the shell's PATH`,
  };
}

/** Finds a program of this machine, never one of the workspace. */
export function findProgramOutside(command: string, roots: readonly string[], env: NodeJS.ProcessEnv): string | undefined {
  const found = findProgram(command, { ...env, PATH: filterSearchPath(roots, env) });
  return "problem" in found || roots.some((root) => isWithin(found.value, root)) ? undefined : found.value;
}

/** PATH without the folders of the workspace, except `kept`. */
export function filterSearchPath(roots: readonly string[], env: NodeJS.ProcessEnv, kept?: string): string {
  const folders = listSearchPath(env, process.platform);
  return folders
    .filter((folder) => path.resolve(folder) === kept || !roots.some((root) => isWithin(path.resolve(folder), root)))
    .join(path.delimiter);
}

/** As in Go, relative entries are ignored: they would search the working directory. */
function listSearchPath(env: NodeJS.ProcessEnv, platform: NodeJS.Platform): readonly string[] {
  const list = env.PATH ?? env.Path ?? "";
  return platform === "win32"
    ? list.replaceAll('"', "").split(";").filter(path.win32.isAbsolute)
    : list.split(":").filter(path.posix.isAbsolute);
}

/** A file without an extension does not run on Windows: `az` and `gcloud` install a shell script beside their `.cmd`. */
function addExtensions(command: string, env: NodeJS.ProcessEnv): readonly string[] {
  const extensions = (env.PATHEXT || ".com;.exe;.bat;.cmd").toLowerCase().split(";");
  const extended = extensions.filter((extension) => extension !== "").map((extension) => command + extension);
  return path.win32.extname(command) === "" ? extended : [command, ...extended];
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}
