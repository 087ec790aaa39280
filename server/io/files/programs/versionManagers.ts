/**
 * Finds the binary behind a mise or asdf shim. The configuration of mise and asdf can run commands, so neither tool is
 * ever started in the workspace. Instead, the version that a workspace pins is read as text, and only selects among the
 * versions that the user has installed.
 */

import { readdir } from "node:fs/promises";
import path from "node:path";
import { maxFileBytes } from "../../../../shared/inputLimits.ts";
import { readRegularFile } from "../regularFile.ts";
import { findProgramOutsideRoots } from "./findProgram.ts";
import { hasSucceeded, runProgram } from "./runProgram.ts";

interface InstalledToolVersion {
  readonly version: string;
  readonly program: string;
}

const versionPinFileNames = [
  "mise.local.toml",
  ".mise.local.toml",
  "mise.toml",
  ".mise.toml",
  ".config/mise.toml",
  ".config/mise/config.toml",
  ".mise/config.toml",
  ".tool-versions",
];

export interface ShimContext {
  /** The folder where the upward search for a pinned version starts. */
  readonly projectFolder: string | undefined;
  readonly roots: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

/**
 * Returns the real binary behind a shim: the pinned version, else the user's default, else the newest. Undefined if
 * `shim` is not a mise or asdf shim.
 */
export async function resolveShim(shim: string, context: ShimContext): Promise<string | undefined> {
  const { dir, name } = path.parse(shim);
  if (path.basename(dir) !== "shims") return undefined;
  const dataFolder = path.dirname(dir);
  const installations = await listInstallations(path.join(dataFolder, "installs"), name, context);
  const { env, projectFolder } = context;
  const versionVariable = `${name.toUpperCase()}_VERSION`;
  const pinnedVersion =
    env[`MISE_${versionVariable}`] ||
    env[`ASDF_${versionVariable}`] ||
    (projectFolder && (await findPinnedVersion(projectFolder, name)));
  const pinnedInstallation = installations.find(
    ({ version }) => pinnedVersion === "latest" || `${version}.`.startsWith(`${pinnedVersion}.`),
  );
  return (
    pinnedInstallation?.program ?? (await findDefaultProgram(dataFolder, name, context)) ?? installations[0]?.program
  );
}

/**
 * Lists a tool's installed versions, newest first. mise may prefix the tool's folder with its backend, as in
 * `aqua-helm-helm`.
 */
async function listInstallations(
  installsFolder: string,
  name: string,
  { roots, env }: ShimContext,
): Promise<readonly InstalledToolVersion[]> {
  const installations: InstalledToolVersion[] = [];
  const toolFolders = (await listFolders(installsFolder)).filter(
    (folder) => path.basename(folder).split("-").at(-1) === name,
  );
  for (const folder of (await Promise.all(toolFolders.map(listFolders))).flat()) {
    const PATH = [folder, ...(await listFolders(folder))].join(path.delimiter);
    const program = findProgramOutsideRoots(name, roots, { ...env, PATH });
    if (program !== undefined) installations.push({ version: path.basename(folder).replace(/^v/, ""), program });
  }
  return installations.sort((a, b) => b.version.localeCompare(a.version, "en", { numeric: true }));
}

async function listFolders(parent: string): Promise<readonly string[]> {
  const entries = await readdir(parent, { withFileTypes: true }).catch(() => []);
  return entries.filter((entry) => !entry.isFile()).map((entry) => path.join(parent, entry.name));
}

/**
 * Reads a tool's pinned version from the nearest config file that has one. Accepts `helm 3.16.2`, `helm = "3.16"` and
 * `"aqua:helm/helm" = { version = "3" }`.
 */
async function findPinnedVersion(folder: string, name: string): Promise<string | undefined> {
  for (const file of versionPinFileNames) {
    const text = await readRegularFile(path.join(folder, file), maxFileBytes.versionPin).then(String, () => undefined);
    // Skip an unreadable file instead of failing, since the upward search also visits other users' folders.
    if (text === undefined) continue;
    for (const line of text.split("\n")) {
      const [tool, version = ""] = line.split(/[\s"'=,{}[\]]/).filter((word) => word !== "" && word !== "version");
      if (tool?.split(/[:/]/).at(-1) === name && /^(?:v?\d|latest$)/.test(version)) return version.replace(/^v/, "");
    }
  }
  return folder === path.dirname(folder) ? undefined : findPinnedVersion(path.dirname(folder), name);
}

async function findDefaultProgram(
  dataFolder: string,
  name: string,
  { roots, env }: ShimContext,
): Promise<string | undefined> {
  const versionManager = findProgramOutsideRoots(
    path.basename(dataFolder).includes("asdf") || dataFolder === env.ASDF_DATA_DIR ? "asdf" : "mise",
    roots,
    env,
  );
  if (versionManager === undefined) return undefined;
  const options = {
    cwd: dataFolder,
    env: { ...env, PWD: dataFolder, MISE_OFFLINE: "1" },
    maxMs: 10_000,
    maxBytes: 64 * 1024,
  };
  const result = await runProgram(versionManager, ["which", name], options);
  const program = result.output.toString().trim();
  return hasSucceeded(result) && path.isAbsolute(program) ? findProgramOutsideRoots(program, roots, env) : undefined;
}
