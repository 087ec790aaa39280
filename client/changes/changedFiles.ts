/** Finds out whether the user's Git changes touch a deployment file, at a fraction of the cost of starting the language server. */
import { readFile, stat } from "node:fs/promises";
import path from "node:path";
import { findChangeBase } from "../../shared/changeBase.ts";
import { couldBeManifest } from "../../shared/manifest/couldBeManifest.ts";
import { isKustomizationPath, isValuesPath } from "../documents.ts";
import type { Repository } from "./git.ts";
import { getChangesSettings, listRepositories } from "./repositories.ts";

const maxFileBytes = 4 * 1024 * 1024;
const maxFilesRead = 2_000;
/** Each former version costs a process. */
const maxFormerFilesRead = 20;
const dataFilePatterns = ["*.yaml", "*.yml", "*.json"];

export async function hasChangedDeploymentFiles(): Promise<boolean> {
  const chosenBase = getChangesSettings().get("base", "");
  for (const repository of listRepositories()) if (await changesDeploymentFiles(repository, chosenBase)) return true;
  return false;
}

/** `chosenBase` is empty if the base is to be found. */
export async function changesDeploymentFiles(repository: Repository, chosenBase: string): Promise<boolean> {
  const { git, folder } = repository;
  const listNames = async (...args: readonly string[]): Promise<readonly string[]> => (await git(args))?.split("\0").filter(Boolean) ?? [];
  const ref = chosenBase || (await findChangeBase(git))?.ref;
  if (ref === undefined) return false;
  // A base that Git lacks must not hide the uncommitted changes. The server then says what is wrong with it.
  const commit = (await git(["merge-base", "--end-of-options", ref, "HEAD"]))?.trim() ?? "HEAD";
  const [trackedNames, untrackedNames] = await Promise.all([
    listNames("diff-index", "--ignore-submodules=dirty", "--name-only", "--no-renames", "--relative", "-z", commit, "--"),
    listNames("ls-files", "--others", "--exclude-standard", "-z"),
  ]);
  const names = [...trackedNames, ...untrackedNames].filter((name) => !/(?:^|\/)(?:node_modules|\.vscode)\//.test(name));
  if (names.length === 0) return false;

  // Templates, patches and the inputs of generators look like any other file, but lie below a chart or a kustomization.
  const markerNames = [...names, ...(await listNames("ls-files", "-z", "--", "*Chart.yaml", "*[Kk]ustomization*"))].filter(isUnitMarker);
  const unitFolders = new Set(markerNames.map((name) => path.posix.dirname(name)));
  if (names.some((name) => isBelowAny(name, unitFolders))) return true;

  const dataNames = names.filter((name) => /\.(?:ya?ml|json)$/.test(name));
  if (dataNames.length === 0) return false;
  for (const name of dataNames.slice(0, maxFilesRead)) if (couldBeManifest(await readSmallFile(path.join(folder, name)))) return true;

  // A file that was deleted or emptied shows only in the base what it was. Values matter only if the base has something to deploy.
  const hits = await listNames("grep", "-l", "-z", "-I", "--fixed-strings", "apiVersion", commit, "--", ...dataFilePatterns);
  const changedNames = new Set(dataNames);
  const hasChangedValues = dataNames.some(isValuesPath);
  if (hasChangedValues && markerNames.length > 0) return true;
  const formerNames = hits.map((hit) => hit.slice(commit.length + 1)).filter((name) => hasChangedValues || changedNames.has(name));
  for (const name of formerNames.slice(0, maxFormerFilesRead))
    if (couldBeManifest((await git(["cat-file", "blob", `${commit}:./${name}`])) ?? "")) return true;
  return false;
}

function isUnitMarker(name: string): boolean {
  return isKustomizationPath(name) || path.posix.basename(name) === "Chart.yaml";
}

function isBelowAny(name: string, folders: ReadonlySet<string>): boolean {
  const parent = path.posix.dirname(name);
  return folders.has(parent) || (parent !== "." && isBelowAny(parent, folders));
}

/** Empty for a file that is missing, too large, or no regular file. */
async function readSmallFile(file: string): Promise<string> {
  const stats = await stat(file).catch(() => undefined);
  return stats?.isFile() && stats.size <= maxFileBytes ? readFile(file, "utf8").catch(() => "") : "";
}
