/**
 * Locates an executable: an absolute path is used as given, and a bare name is searched on PATH. Counterpart in Go:
 * os/exec.LookPath.
 */
import { accessSync, constants, existsSync, statSync } from "node:fs";
import path from "node:path";
import { isWithin } from "../findFiles.ts";

/** The operating system, injected so that the Windows rules can be tested anywhere. */
export interface HostPlatform {
  readonly platform: NodeJS.Platform;
  isExecutable(file: string): boolean;
}

const currentHost: HostPlatform = { platform: process.platform, isExecutable };

export function findProgram(
  command: string,
  env: NodeJS.ProcessEnv,
  host: HostPlatform = currentHost,
): { readonly value: string } | { readonly problem: string } {
  const platformPath = host.platform === "win32" ? path.win32 : path.posix;
  const candidateNames = host.platform === "win32" ? addPathextExtensions(command, env) : [command];
  if (platformPath.isAbsolute(command)) {
    const value = candidateNames.find(host.isExecutable);
    if (value !== undefined) return { value };
    return {
      problem: existsSync(command)
        ? "is not executable"
        : "does not exist: install it, or correct exec.command in the kubeconfig",
    };
  }
  const folders = listSearchPath(env, host.platform);
  const value = folders
    .flatMap((folder) => candidateNames.map((name) => platformPath.join(folder, name)))
    .find(host.isExecutable);
  if (value !== undefined) return { value };
  const searchPathText = folders.join(platformPath.delimiter);
  return {
    problem: `was not found in PATH (${searchPathText.length > 300 ? `${searchPathText.slice(0, 300)}…` : searchPathText}): install it, or give its full path in the kubeconfig; an editor that was not started from a terminal may lack the shell's PATH`,
  };
}

/** Like `findProgram`, but never returns an executable inside the workspace `roots`. */
export function findProgramOutsideRoots(
  command: string,
  roots: readonly string[],
  env: NodeJS.ProcessEnv,
): string | undefined {
  const lookup = findProgram(command, { ...env, PATH: removeWorkspaceFromPath(roots, env) });
  return "problem" in lookup || roots.some((root) => isWithin(lookup.value, root)) ? undefined : lookup.value;
}

/** Returns PATH without the folders inside the workspace, except `keptFolder`. */
export function removeWorkspaceFromPath(roots: readonly string[], env: NodeJS.ProcessEnv, keptFolder?: string): string {
  const folders = listSearchPath(env, process.platform);
  return folders
    .filter(
      (folder) => path.resolve(folder) === keptFolder || !roots.some((root) => isWithin(path.resolve(folder), root)),
    )
    .join(path.delimiter);
}

/**
 * Lists the folders of PATH. As in Go, relative entries are ignored, because they would search the working directory.
 */
function listSearchPath(env: NodeJS.ProcessEnv, platform: NodeJS.Platform): readonly string[] {
  const pathVariable = env.PATH ?? env.Path ?? "";
  return platform === "win32"
    ? pathVariable.replaceAll('"', "").split(";").filter(path.win32.isAbsolute)
    : pathVariable.split(":").filter(path.posix.isAbsolute);
}

/**
 * Lists the command with each PATHEXT extension. A name without an extension is left out, as it cannot run on Windows:
 * `az` and `gcloud` install such a shell script beside their `.cmd`.
 */
function addPathextExtensions(command: string, env: NodeJS.ProcessEnv): readonly string[] {
  const extensions = (env.PATHEXT || ".com;.exe;.bat;.cmd").toLowerCase().split(";");
  const namesWithExtension = extensions.filter((extension) => extension !== "").map((extension) => command + extension);
  return path.win32.extname(command) === "" ? namesWithExtension : [command, ...namesWithExtension];
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}
