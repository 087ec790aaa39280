/** Reads the texts of a working tree's kustomize folders, for decisions that must cost less than an index. Git supplies the file names. */
import path from "node:path";
import { collectReachable, groupBy } from "../../../../shared/fieldpath/collections.ts";
import type { Revision } from "../git/revision.ts";
import { isInputName } from "../inputNames.ts";
import { projectConfigName } from "../projectConfig.ts";
import { findInputRefusal } from "../readPolicy.ts";
import { findStats, readTextFile, readTextWithoutWaiting } from "../regularFile.ts";
import { kustomizationNames } from "./kustomization.ts";

type FileText = readonly [file: string, text: string];

/** A folder with a kustomization and none above it, with all that lies below it. */
export interface KustomizeFolder {
  readonly path: string;
  /** The number of such folders in the folder above it, if that has nothing else. */
  readonly siblingCount: number | undefined;
  readonly kustomizations: readonly FileText[];
  /** The files that a search for inputs finds in it. */
  readonly inputFiles: readonly string[];
  /** Their texts, joined. */
  readonly text: string;
  /** The inputs that have no `kind`, such as a list of patches or Helm's values. */
  readonly otherTexts: readonly FileText[];
  /** False if it holds a chart, a project config, a link, vendored files or an input that cannot be read. */
  readonly isOrdinary: boolean;
}

const maxFileBytes = 1024 * 1024;
const maxTotalLength = 64 * 1024 * 1024;

/** Returns none if any kustomization may have been missed, and reads nothing if there are fewer than `minCount`. */
export async function scanKustomizeFolders(revision: Revision, minCount: number): Promise<readonly KustomizeFolder[]> {
  const files = await listWorkingTreeFiles(revision);
  const kustomizedFolders = new Map(files.flatMap((file) => (isKustomization(file) ? [[path.dirname(file), path.dirname(file)]] : [])));
  const outermostFolders = new Map(
    [...kustomizedFolders].filter(([folder]) => !findNearestFolder(kustomizedFolders, path.dirname(folder))),
  );
  if (outermostFolders.size < minCount) return [];
  const links = new Set(revision.links);
  const folders: KustomizeFolder[] = [];
  let totalLength = 0;
  const filesByFolder = groupBy(files, (file) => findNearestFolder(outermostFolders, path.dirname(file)));
  const foldersByParent = groupBy(outermostFolders.keys(), (folder) => path.dirname(folder));
  const otherChildren = [...(filesByFolder.get(undefined) ?? []), ...foldersByParent.keys()];
  const mixedFolders = collectReachable(
    otherChildren.map((child) => path.dirname(child)),
    (folder) => [path.dirname(folder)],
  );
  for (const [folder, ownFiles] of filesByFolder) {
    if (folder === undefined) continue;
    const inputFiles = ownFiles.filter((file) => isInputName(getName(file), folder, true));
    const [kustomizations, otherTexts, texts] = [[] as FileText[], [] as FileText[], [] as string[]];
    for (const file of inputFiles) {
      const text = readTextWithoutWaiting(file, revision.isCommittedFile(file)) ?? (await readSlowly(file));
      totalLength += text?.length ?? 0;
      if ((text === undefined && isKustomization(file)) || totalLength > maxTotalLength) return [];
      if (text === undefined) continue;
      texts.push(text);
      if (isKustomization(file)) kustomizations.push([file, text]);
      else if (!/^kind:/m.test(text)) otherTexts.push([file, text]);
    }
    const isOrdinary = texts.length === inputFiles.length && !ownFiles.some((file) => links.has(file) || isUnusual(file, revision.root));
    const siblingCount = mixedFolders.has(path.dirname(folder)) ? undefined : foldersByParent.get(path.dirname(folder))?.length;
    folders.push({ path: folder, siblingCount, kustomizations, inputFiles, text: texts.join("\n---\n"), otherTexts, isOrdinary });
  }
  return folders;
}

/** Lists the files that Git does not ignore. Empty if there are others, in a submodule or in a repository that the change adds. */
async function listWorkingTreeFiles({ listFiles, changedFiles }: Revision): Promise<readonly string[]> {
  const formerFiles = listFiles();
  const changedStats = await Promise.all(changedFiles.map(findStats));
  if (formerFiles === undefined || changedStats.some((stats) => stats?.isFile() === false)) return [];
  const changed = new Set(changedFiles);
  return [...formerFiles.filter((file) => !changed.has(file)), ...changedFiles.filter((_, index) => changedStats[index] !== undefined)];
}

async function readSlowly(file: string): Promise<string | undefined> {
  try {
    const text = (await findInputRefusal(file)) ? undefined : await readTextFile(file, maxFileBytes);
    return text === undefined || /[\0\ufffd]/.test(text) ? undefined : text;
  } catch {
    return undefined;
  }
}

function isUnusual(file: string, root: string): boolean {
  const name = getName(file);
  return name === "Chart.yaml" || name === projectConfigName || name.endsWith(".gotmpl") || file.includes(vendorSegment, root.length);
}

const vendorSegment = `${path.sep}vendor${path.sep}`;

function isKustomization(file: string): boolean {
  return kustomizationNames.includes(getName(file));
}

function getName(file: string): string {
  return file.slice(file.lastIndexOf(path.sep) + 1);
}

/** Finds the entry for a path, or for the nearest folder around it. */
export function findNearestFolder<Folder>(foldersByPath: ReadonlyMap<string, Folder>, target: string): Folder | undefined {
  for (let end = target.length; end > 0; end = target.lastIndexOf(path.sep, end - 1)) {
    const folder = foldersByPath.get(target.slice(0, end));
    if (folder !== undefined) return folder;
  }
  return undefined;
}
