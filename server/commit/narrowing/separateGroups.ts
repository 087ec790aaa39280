/**
 * Finds the kustomize folders that a change seems to have nothing to do with, before anything is indexed. In a repository of thousands of
 * applications, indexing them for base and head costs several times as much as checking the changed one.
 *
 * Invariant: no kustomization outside a group refers to a path in it, and none in it to a path outside. So leaving it out of the indexes
 * changes nothing that they say of other paths. Relations by name are left to `relatedGroups.ts`.
 */
import path from "node:path";
import { collectReachable, getOrCompute, groupBy } from "../../../shared/fieldpath/collections.ts";
import {
  hasDocumentationName,
  isWithin,
  type KustomizeFolder,
  kustomizationNames,
  listKustomizationReferences,
  type Revision,
  readTextFile,
  scanKustomizeFolders,
  toMountPath,
} from "../../io/files/public.ts";
import { getRepositoryRelativeName, unitDiscoveries } from "../../repository/deployers/public.ts";

/** Kustomize folders that refer to each other. */
export type FolderGroup = readonly KustomizeFolder[];

/** A unit looks for these in the whole repository, also under names that no text has. */
const sharedObjectPattern = /\bkind["']?\s*:\s*["']?(?:Namespace|LimitRange|CustomResourceDefinition)\b|allowVolumeExpansion/;
const maxChangedFiles = 100;
const maxFileBytes = 1024 * 1024;

/**
 * Lists the groups of plain applications that hold neither a changed file nor one of `namedPaths`. Lists none unless the change stays within
 * such applications and documentation, since any other may concern them all, and none if they have fewer than `minFolders`.
 */
export async function findSeparateGroups(
  revision: Revision,
  namedPaths: readonly string[],
  minFolders: number,
): Promise<readonly FolderGroup[]> {
  const { changedFiles } = revision;
  if (changedFiles.length > maxChangedFiles || !revision.isComplete) return [];
  const changedInputs = changedFiles.filter((file) => !hasDocumentationName(getRepositoryRelativeName(file, [revision.root])));
  if (changedInputs.length === 0) return [];
  const foldersByPath = new Map((await scanKustomizeFolders(revision, minFolders, changedInputs)).map((folder) => [folder.path, folder]));
  const findFolder = (target: string): KustomizeFolder | undefined =>
    foldersByPath.get(target) ?? (path.dirname(target) === target ? undefined : findFolder(path.dirname(target)));
  const neighboursByFolder = new Map<KustomizeFolder, KustomizeFolder[]>();
  const listNeighbours = (folder: KustomizeFolder): KustomizeFolder[] => getOrCompute(neighboursByFolder, folder, () => []);
  const keptFolders = new Set(namedPaths.flatMap((named) => findFolder(named) ?? []));

  function connect(folder: KustomizeFolder, kustomization: string, text: string): void {
    for (const target of listKustomizationReferences(text, kustomization)) {
      const other = target.startsWith(folder.path + path.sep) ? folder : findFolder(target);
      if (other === undefined) keptFolders.add(folder);
      if (other === undefined || other === folder) continue;
      listNeighbours(folder).push(other);
      listNeighbours(other).push(folder);
    }
  }

  const changedFolders = new Set<KustomizeFolder>();
  for (const file of changedFiles) {
    const folder = findFolder(file);
    if (folder === undefined) continue;
    const formerText = await readTextFile(toMountPath(revision, file), maxFileBytes).catch(() => "");
    if (mayDeclareUnits(formerText, file)) return [];
    changedFolders.add(folder);
    if (kustomizationNames.includes(path.basename(file))) connect(folder, file, formerText);
  }
  // Without an input, the repository would not be indexed at all.
  const isSearched = (folder: KustomizeFolder): boolean =>
    namedPaths.some((named) => isWithin(folder.path, named) || isWithin(named, folder.path));
  if (![...changedFolders].some(isSearched)) return [];
  for (const folder of foldersByPath.values()) for (const [file, text] of folder.kustomizations) connect(folder, file, text);

  const groupedFolders = new Set<KustomizeFolder>();
  const groups: FolderGroup[] = [];
  for (const first of foldersByPath.values()) {
    if (groupedFolders.has(first)) continue;
    const group = [...collectReachable([first], listNeighbours)];
    for (const folder of group) groupedFolders.add(folder);
    const [isChanged, isPlain] = [group.some((folder) => changedFolders.has(folder)), group.every(isPlainApplication)];
    if (isChanged && !isPlain) return [];
    if (!isChanged && isPlain && !group.some((folder) => keptFolders.has(folder) || sharedObjectPattern.test(folder.text)))
      groups.push(group);
  }
  return groups.flat().length < minFolders ? [] : groups;
}

/** Lists the folders that a search does not enter: those of the groups, and a parent that holds nothing else, such as an application's. */
export function listGroupFolders(groups: readonly FolderGroup[]): ReadonlySet<string> {
  const foldersByParent = groupBy(groups.flat(), (folder) => path.dirname(folder.path));
  const wholeParents = [...foldersByParent].flatMap(([parent, folders]) => (folders.length === folders[0].siblingCount ? parent : []));
  return new Set([...groups.flat().map((folder) => folder.path), ...wholeParents]);
}

function isPlainApplication({ isOrdinary, text, otherTexts }: KustomizeFolder): boolean {
  return isOrdinary && !mayDeclareUnits(text, "") && !otherTexts.some(([file, other]) => mayDeclareUnits(other, file));
}

function mayDeclareUnits(text: string, file: string): boolean {
  return unitDiscoveries.some(
    (discovery) => discovery.mayDeclareApplies(text, file) || discovery.needsBuild?.(text) || discovery.readSettings?.(text).length,
  );
}
