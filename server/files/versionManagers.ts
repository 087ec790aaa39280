/**
 * Finds the binary behind a mise or asdf shim. Their configuration can run commands, so neither is ever started in the workspace:
 * a workspace's pinned version is read as text, and only chooses among the versions that the user has installed.
 */
import { readdir } from "node:fs/promises";
import path from "node:path";
import { findProgramOutside } from "./findProgram.ts";
import { readRegularFile } from "./regularFile.ts";
import { hasSucceeded, runProgram } from "./runProgram.ts";

interface Installation {
  readonly version: string;
  readonly program: string;
}

const configFiles = [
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
  /** Where the search for a pinned version starts. */
  readonly project: string | undefined;
  readonly roots: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

/** The pinned version, else the user's default, else the newest. Undefined if `shim` is not a shim of either manager. */
export async function resolveShim(shim: string, context: ShimContext): Promise<string | undefined> {
  const { dir, name } = path.parse(shim);
  if (path.basename(dir) !== "shims") return undefined;
  const dataFolder = path.dirname(dir);
  const installations = await listInstallations(path.join(dataFolder, "installs"), name, context);
  const { env, project } = context;
  const variable = `${name.toUpperCase()}_VERSION`;
  const pin = env[`MISE_${variable}`] || env[`ASDF_${variable}`] || (project && (await findPin(project, name)));
  const pinned = installations.find(({ version }) => pin === "latest" || `${version}.`.startsWith(`${pin}.`));
  return pinned?.program ?? (await findDefault(dataFolder, name, context)) ?? installations[0]?.program;
}

/** Newest first. mise names a tool's folder after its backend, as in `aqua-helm-helm`. */
async function listInstallations(installs: string, name: string, { roots, env }: ShimContext): Promise<readonly Installation[]> {
  const found: Installation[] = [];
  const tools = (await listFolders(installs)).filter((folder) => path.basename(folder).split("-").at(-1) === name);
  for (const folder of (await Promise.all(tools.map(listFolders))).flat()) {
    const PATH = [folder, ...(await listFolders(folder))].join(path.delimiter);
    const program = findProgramOutside(name, roots, { ...env, PATH });
    if (program !== undefined) found.push({ version: path.basename(folder).replace(/^v/, ""), program });
  }
  return found.sort((a, b) => b.version.localeCompare(a.version, "en", { numeric: true }));
}

async function listFolders(parent: string): Promise<readonly string[]> {
  const entries = await readdir(parent, { withFileTypes: true }).catch(() => []);
  return entries.filter((entry) => !entry.isFile()).map((entry) => path.join(parent, entry.name));
}

/** Reads `helm 3.16.2`, `helm = "3.16"` and `"aqua:helm/helm" = { version = "3" }`, from the nearest file that has one. */
async function findPin(folder: string, name: string): Promise<string | undefined> {
  for (const file of configFiles) {
    const text = await readRegularFile(path.join(folder, file), 256 * 1024).then(String, () => "");
    for (const line of text.split("\n")) {
      const [tool, version = ""] = line.split(/[\s"'=,{}[\]]/).filter((word) => word !== "" && word !== "version");
      if (tool?.split(/[:/]/).at(-1) === name && /^(?:v?\d|latest$)/.test(version)) return version.replace(/^v/, "");
    }
  }
  return folder === path.dirname(folder) ? undefined : findPin(path.dirname(folder), name);
}

async function findDefault(dataFolder: string, name: string, { roots, env }: ShimContext): Promise<string | undefined> {
  const manager = findProgramOutside(
    path.basename(dataFolder).includes("asdf") || dataFolder === env.ASDF_DATA_DIR ? "asdf" : "mise",
    roots,
    env,
  );
  if (manager === undefined) return undefined;
  const options = { cwd: dataFolder, env: { ...env, PWD: dataFolder, MISE_OFFLINE: "1" }, maxMs: 10_000, maxBytes: 64 * 1024 };
  const result = await runProgram(manager, ["which", name], options);
  const program = result.output.toString().trim();
  return hasSucceeded(result) && path.isAbsolute(program) ? findProgramOutside(program, roots, env) : undefined;
}
