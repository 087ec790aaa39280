/**
 * Finds out whether the user's Git changes touch a deployment file, at a fraction of the cost of starting the language
 * server.
 *
 * Invariant: if a limit prevents reading a file that may be a manifest, the file counts as a manifest.
 */

import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import path from "node:path";
import { text as readText } from "node:stream/consumers";
import { findChangeBase } from "../../shared/changeBase.ts";
import { maxFileBytes } from "../../shared/inputLimits.ts";
import { couldBeManifest } from "../../shared/manifest/couldBeManifest.ts";
import { isKustomizationPath, isValuesPath } from "../fileNames.ts";
import type { VersionedFolder } from "./git.ts";

const maxFilesRead = 2_000;
/** How many files of the base revision one `git grep` reads, so that their names fit on a command line. */
const formerFilesPerRead = 100;
/** With these options, `git grep` looks for the files that have both keys of a manifest. */
const typeMetaSearch = ["-z", "-I", "--fixed-strings", "--all-match", "-e", "apiVersion", "-e", "kind"];
const dataFilePatterns = ["*.yaml", "*.yml", "*.json"];

/** Whether the Git changes touch a deployment file. If `chosenBase` is empty, the base branch is detected. */
export async function changesDeploymentFiles(repository: VersionedFolder, chosenBase: string): Promise<boolean> {
  const { git, folder } = repository;
  const listNames = async (...args: readonly string[]): Promise<readonly string[]> =>
    (await git(args))?.split("\0").filter(Boolean) ?? [];
  const ref = chosenBase || (await findChangeBase(git))?.ref;
  if (ref === undefined) return false;
  // Fall back to HEAD if the base is missing, so that uncommitted changes still start the server, which reports the
  // error.
  const commit = (await git(["merge-base", "--end-of-options", ref, "HEAD"]))?.trim() ?? "HEAD";
  const [trackedNames, untrackedNames] = await Promise.all([
    listNames(
      "diff-index",
      "--ignore-submodules=dirty",
      "--name-only",
      "--no-renames",
      "--relative",
      "-z",
      commit,
      "--",
    ),
    listNames("ls-files", "--others", "--exclude-standard", "-z"),
  ]);
  const names = [...trackedNames, ...untrackedNames].filter(
    (name) => !/(?:^|\/)(?:node_modules|\.vscode)\//.test(name),
  );
  if (names.length === 0) return false;

  // Templates, patches and the inputs of generators cannot be recognized by their content. So any changed file counts
  // if it lies below the folder of a chart or a kustomization.
  const markerNames = [
    ...names,
    ...(await listNames("ls-files", "-z", "--", "*Chart.yaml", "*[Kk]ustomization*")),
  ].filter(isUnitMarker);
  const unitFolders = new Set(markerNames.map((name) => path.posix.dirname(name)));
  if (names.some((name) => isBelowAny(name, unitFolders))) return true;

  const dataNames = names.filter((name) => /\.(?:ya?ml|json)$/.test(name));
  if (dataNames.length === 0) return false;
  // `git grep -L` lists the files without `apiVersion`, so if Git fails, no file is wrongly ruled out.
  const ruledOutNames = new Set(
    dataNames.length > maxFilesRead
      ? await listNames("grep", "-L", "--untracked", "-z", "-I", "-e", "apiVersion", "--", ...dataFilePatterns)
      : [],
  );
  const currentNames = dataNames.filter((name) => !ruledOutNames.has(name));
  if (currentNames.length > maxFilesRead) return true;
  for (const name of currentNames) if (await mayBeManifestFile(path.join(folder, name))) return true;

  // Search the base revision too, since a deleted or emptied file may have been a manifest. A changed values file
  // counts only if the repository has a chart, a kustomization or a manifest.
  const hits = await listNames("grep", "-l", ...typeMetaSearch, commit, "--", ...dataFilePatterns);
  const changedNames = new Set(dataNames);
  const hasChangedValues = dataNames.some(isValuesPath);
  if (hasChangedValues && markerNames.length > 0) return true;
  const formerNames = hits
    .map((hit) => hit.slice(commit.length + 1))
    .filter((name) => hasChangedValues || changedNames.has(name));
  return formerNames.length > maxFilesRead || mayHaveHadManifest(repository, commit, formerNames);
}

async function mayHaveHadManifest(
  { git }: VersionedFolder,
  commit: string,
  names: readonly string[],
): Promise<boolean> {
  for (let start = 0; start < names.length; start += formerFilesPerRead) {
    const paths = names.slice(start, start + formerFilesPerRead).map((name) => `:(literal)${name}`);
    // The empty pattern matches every line, so `git grep` prints the whole files, each line as "NAME\0LINE". The
    // `--no-…` options turn off colours and line or column numbers, which the user's Git configuration may enable.
    const output = await git([
      "grep",
      "-z",
      "--no-color",
      "--no-line-number",
      "--no-column",
      "-e",
      "",
      commit,
      "--",
      ...paths,
    ]);
    if (output === undefined) return true;
    const textsByName = new Map<string, string>();
    for (const line of output.split("\n")) {
      const [name = "", content = ""] = line.split("\0");
      textsByName.set(name, `${textsByName.get(name) ?? ""}${content}\n`);
    }
    if ([...textsByName.values()].some(couldBeManifest)) return true;
  }
  return false;
}

function isUnitMarker(name: string): boolean {
  return isKustomizationPath(name) || path.posix.basename(name) === "Chart.yaml";
}

function isBelowAny(name: string, folders: ReadonlySet<string>): boolean {
  const parent = path.posix.dirname(name);
  return folders.has(parent) || (parent !== "." && isBelowAny(parent, folders));
}

/** Whether the first bytes of a file look like a manifest. True for a file that exists but cannot be read. */
async function mayBeManifestFile(file: string): Promise<boolean> {
  const stats = await stat(file).catch(() => undefined);
  if (!stats?.isFile()) return false;
  return readText(createReadStream(file, { end: maxFileBytes.manifestDetection })).then(couldBeManifest, () => true);
}
