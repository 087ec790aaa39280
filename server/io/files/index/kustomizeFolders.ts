/** Reads the texts of a working tree's kustomize folders, for decisions that must cost less than an index. Git supplies the file names. */
import path from "node:path";
import { collectReachable, getOrCompute, groupBy } from "../../../../shared/fieldpath/collections.ts";
import { readSmallTextSync } from "../fileCalls.ts";
import type { Revision } from "../git/revision.ts";
import { isInputName } from "../inputNames.ts";
import { projectConfigName } from "../projectConfig.ts";
import { findInputRefusal } from "../readPolicy.ts";
import { allowsBlocking, findStats, readTextFile } from "../regularFile.ts";
import { kustomizationNames } from "./kustomization.ts";

type FileText = readonly [file: string, text: string];

/** A folder with a kustomization and none above it, with all that lies below it. */
export interface KustomizeFolder {
  readonly path: string;
  /** The folder itself, and those below it that have files. */
  readonly folders: readonly string[];
  /** The number of such folders in the folder above it, if that has nothing else. */
  readonly siblingCount: number | undefined;
  readonly kustomizations: readonly FileText[];
  /** The number of files that a search for inputs finds in it. */
  readonly inputCount: number;
  /** Their texts, joined. */
  readonly text: string;
  /** The inputs that have no `kind`, such as a list of patches or Helm's values. */
  readonly otherTexts: readonly FileText[];
  /** False if it holds a chart, a project config, a link, vendored files or an input that cannot be read. */
  readonly isOrdinary: boolean;
}

/** The names of each folder's own files. */
type NamesByFolder = ReadonlyMap<string, readonly string[]>;

const maxFileBytes = 1024 * 1024;
const maxTotalLength = 64 * 1024 * 1024;
const vendorSegment = `${path.sep}vendor${path.sep}`;

/**
 * Returns none if any kustomization may have been missed. Reads nothing and returns none if there are fewer than `minCount`, or if one of
 * `requiredFiles` lies outside of them.
 */
export async function scanKustomizeFolders(
  revision: Revision,
  minCount: number,
  requiredFiles: readonly string[],
): Promise<readonly KustomizeFolder[]> {
  const namesByFolder = await listWorkingTree(revision);
  const foldersByTop = groupByOutermostKustomization(namesByFolder);
  const tops = [...foldersByTop.keys()].filter((top) => top !== undefined);
  const otherFolders = new Set(foldersByTop.get(undefined));
  if (tops.length < minCount || requiredFiles.some((file) => otherFolders.has(path.dirname(file)))) return [];
  const topsByParent = groupBy(tops, path.dirname);
  const parentsOfParents = [...topsByParent.keys()].map(path.dirname);
  const mixedFolders = collectReachable([...otherFolders, ...parentsOfParents], (folder) => [path.dirname(folder)]);
  const foldersWithLinks = new Set(revision.links.map(path.dirname));
  const results: KustomizeFolder[] = [];
  let totalLength = 0;
  for (const top of tops) {
    const folders = foldersByTop.get(top) ?? [];
    const [texts, kustomizations, otherTexts] = [[] as string[], [] as FileText[], [] as FileText[]];
    let isOrdinary = !folders.some(
      (folder) => foldersWithLinks.has(folder) || (folder + path.sep).includes(vendorSegment, revision.root.length),
    );
    for (const folder of folders)
      for (const name of namesByFolder.get(folder) ?? []) {
        if (name === "Chart.yaml" || name === projectConfigName || name.endsWith(".gotmpl")) isOrdinary = false;
        if (!isInputName(name, folder, true)) continue;
        const file = folder + path.sep + name;
        // Git has just asked the disk about a file that it finds unchanged.
        const text = (allowsBlocking() && revision.isCommittedFile(file) ? readSmallTextSync(file) : undefined) ?? (await readSlowly(file));
        const isKustomization = kustomizationNames.includes(name);
        totalLength += text?.length ?? 0;
        if ((text === undefined && isKustomization) || totalLength > maxTotalLength) return [];
        if (text === undefined) isOrdinary = false;
        else if (isKustomization) kustomizations.push([file, text]);
        else if (!/^kind:/m.test(text)) otherTexts.push([file, text]);
        texts.push(text ?? "");
      }
    const siblingCount = mixedFolders.has(path.dirname(top)) ? undefined : topsByParent.get(path.dirname(top))?.length;
    results.push({
      path: top,
      folders,
      siblingCount,
      kustomizations,
      inputCount: texts.length,
      text: texts.join("\n---\n"),
      otherTexts,
      isOrdinary,
    });
  }
  return results;
}

/** Lists the files that Git does not ignore. Empty if there are others, in a submodule or in a repository that the change adds. */
async function listWorkingTree({ root, listNames, changedFiles }: Revision): Promise<NamesByFolder> {
  const formerNames = listNames();
  const changedStats = await Promise.all(changedFiles.map(findStats));
  if (formerNames === undefined || changedStats.some((stats) => stats?.isFile() === false)) return new Map();
  const namesByKey = new Map<string, string[]>();
  for (const name of formerNames) {
    const slash = name.lastIndexOf("/");
    getOrCompute(namesByKey, name.slice(0, Math.max(0, slash)), () => []).push(name.slice(slash + 1));
  }
  const namesByFolder = new Map(
    [...namesByKey].map(([key, names]) => [key === "" ? root : root + path.sep + key.replaceAll("/", path.sep), names]),
  );
  for (const [index, file] of changedFiles.entries()) {
    const otherNames = namesByFolder.get(path.dirname(file))?.filter((name) => name !== path.basename(file)) ?? [];
    namesByFolder.set(path.dirname(file), changedStats[index] === undefined ? otherNames : [...otherNames, path.basename(file)]);
  }
  return namesByFolder;
}

/** The folders outside of all kustomize folders are listed under `undefined`. */
function groupByOutermostKustomization(namesByFolder: NamesByFolder): ReadonlyMap<string | undefined, readonly string[]> {
  const topsByFolder = new Map<string, { readonly top: string | undefined }>();
  const findTop = (folder: string): string | undefined =>
    getOrCompute(topsByFolder, folder, () => {
      const outer = path.dirname(folder) === folder ? undefined : findTop(path.dirname(folder));
      return { top: outer ?? (namesByFolder.get(folder)?.some((name) => kustomizationNames.includes(name)) ? folder : undefined) };
    }).top;
  return groupBy(namesByFolder.keys(), findTop);
}

async function readSlowly(file: string): Promise<string | undefined> {
  try {
    const text = (await findInputRefusal(file)) ? undefined : await readTextFile(file, maxFileBytes);
    return text === undefined || /[\0\ufffd]/.test(text) ? undefined : text;
  } catch {
    return undefined;
  }
}
