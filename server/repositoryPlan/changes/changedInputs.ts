/**
 * Follows changed files through the repository's indexes, in base and head, to the folders that they are part of.
 * Nothing is rendered.
 */

import path from "node:path";
import { listScalars } from "../../../shared/fieldpath/value.ts";
import { maxFileBytes, mebibyte } from "../../../shared/inputLimits.ts";
import { couldBeManifest } from "../../../shared/manifest/couldBeManifest.ts";
import { isLockedByGitCrypt } from "../../../shared/manifest/gitCrypt.ts";
import { isLfsPointer } from "../../../shared/manifest/gitLfs.ts";
import { kustomizationNames } from "../../../shared/manifest/kustomizationNames.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { type ApplyUnit, hasKustomization } from "../../desiredState/deployers/public.ts";
import {
  choosePostRendererFolder,
  findStats,
  isWithin,
  joinWithin,
  listDeclaredPaths,
  listFolderAndAncestors,
  pathExists,
  type Revision,
  resolveRealPath,
  toMountPath,
  toWorkingTreePath,
} from "../../io/files/public.ts";
import type { UnitTree } from "../selection/unitTree.ts";

/** The two sides of a change. Unless stated otherwise, paths are those of the working tree. */
export interface Sides {
  readonly head: UnitTree;
  readonly base: UnitTree;
  readonly revision: Revision;
}

/**
 * A set of files that is closed under inclusion: adding a file also adds every kustomization and chart that includes
 * it.
 */
export interface FileClosure {
  readonly files: ReadonlySet<string>;
  add(files: Iterable<string>): Promise<void>;
  /** Whether the path is one of the files, or a folder around one. */
  covers(target: string): boolean;
  /**
   * Whether one of the added paths is a folder, such as a submodule or a symbolic link to a folder. The indexes cannot
   * tell which kustomizations or charts include the files inside such a folder.
   */
  hasFolder(): boolean;
}

/** The working tree's YAML and JSON files, without those that no build may read. */
interface RepositoryTexts {
  readonly textsByFile: ReadonlyMap<string, string>;
  /** The files that could not be read. Each must be assumed to refer to any file or object. */
  readonly unreadableFiles: readonly string[];
}

export type LoadTexts = () => Promise<RepositoryTexts>;

/** Limits what is read besides the run's inputs. The files beyond it count as unreadable. */
const maxLoadedBytes = 256 * mebibyte;

export function createTextLoader({ head, revision: { root } }: Omit<Sides, "base">): LoadTexts {
  async function loadTexts(): Promise<RepositoryTexts> {
    const repository = await head.files.index.getRepository(path.join(root, ".git"));
    const textsByFile = new Map<string, string>();
    const unreadableFiles: string[] = [];
    let remainingBytes = maxLoadedBytes;
    for (const name of await repository.listFiles()) {
      const file = path.join(root, name);
      const inputText = head.inputTexts.get(file);
      if (inputText !== undefined) {
        textsByFile.set(file, inputText);
        continue;
      }
      const read = await repository.readText(file, Math.min(maxFileBytes.changeReach, remainingBytes));
      if (read.kind === "unreadable") unreadableFiles.push(file);
      if (read.kind !== "text") continue;
      textsByFile.set(file, read.text);
      remainingBytes -= read.text.length;
    }
    return { textsByFile, unreadableFiles };
  }
  let texts: ReturnType<LoadTexts> | undefined;
  return () => (texts ??= loadTexts());
}

/** Lists the folders of the kustomizations that include a file, in base or head. */
export function listIncludingFolders({ head, base, revision }: Sides, file: string): readonly string[] {
  const baseFolders = base.files.index.listIncludingFolders(toMountPath(revision, file));
  return [
    ...head.files.index.listIncludingFolders(file),
    ...baseFolders.map((folder) => toWorkingTreePath(revision, folder)),
  ];
}

/**
 * Creates an empty closure. `listDependents` is called for each file in the closure and each folder that contains one,
 * and the files that it returns are added too.
 */
export function createFileClosure(
  sides: Sides,
  loadTexts: LoadTexts,
  listDependents: (target: string) => readonly string[] = () => [],
): FileClosure {
  const { revision } = sides;
  const files = new Set<string>();
  const coveredPaths = new Set<string>();
  let hasFolder = false;
  const getLinks = memoize(indexLinks);
  const getDependentLister = memoize(createDependentChartLister);
  const inBothSides = (file: string): readonly string[] => [file, toMountPath(revision, file)];
  const isFolder = async (file: string): Promise<boolean> => (await findStats(file))?.isDirectory() === true;

  async function listFilesAffectedThrough(target: string): Promise<readonly string[]> {
    const chartFile = path.join(target, "Chart.yaml");
    const isChart = !files.has(target) && (await Promise.all(inBothSides(chartFile).map(pathExists))).includes(true);
    const chartFiles = isChart ? [chartFile, ...getDependentLister(await loadTexts())(target)] : [];
    const links = (await getLinks(revision)).get(target) ?? [];
    return [...chartFiles, ...links, ...listDependents(target)];
  }

  return {
    files,
    covers: (target) => coveredPaths.has(target),
    hasFolder: () => hasFolder,
    async add(newFiles) {
      const pendingFiles = [...newFiles];
      for (const file of pendingFiles) {
        if (files.has(file)) continue;
        files.add(file);
        hasFolder ||= !/\.ya?ml$/.test(file) && (await Promise.all(inBothSides(file).map(isFolder))).includes(true);
        for (const folder of listIncludingFolders(sides, file))
          pendingFiles.push(path.join(folder, "kustomization.yaml"));
        for (const target of listFolderAndAncestors(file)) {
          if (coveredPaths.has(target) || !isWithin(target, revision.root)) break;
          coveredPaths.add(target);
          pendingFiles.push(...(await listFilesAffectedThrough(target)));
        }
      }
    },
  };
}

/**
 * Git reports a change only under the file's real path, so this indexes the symbolic links by their targets. Git
 * reports a new link itself as a changed file.
 */
async function indexLinks(revision: Revision): Promise<ReadonlyMap<string, readonly string[]>> {
  const linksByTarget = new Map<string, string[]>();
  for (const link of revision.links)
    for (const file of [link, toMountPath(revision, link)]) {
      const target = await resolveRealPath(file).catch(() => undefined);
      if (target !== undefined)
        getOrCompute(linksByTarget, toWorkingTreePath(revision, toMountPath(revision, target)), () => []).push(link);
    }
  return linksByTarget;
}

/** Returns a function that lists a changed file's path, and those through which links lead to it. */
export async function createPathLister(revision: Revision): Promise<(changedFile: string) => readonly string[]> {
  const linksByTarget = await indexLinks(revision);
  return (file) => [
    file,
    ...(linksByTarget.size === 0 ? [] : listFolderAndAncestors(file)).flatMap((target) =>
      (linksByTarget.get(target) ?? []).map((link) => path.join(link, path.relative(target, file))),
    ),
  ];
}

/**
 * Returns a function that lists the chart files that may name a folder as a dependency. An unreadable one always may.
 */
function createDependentChartLister(texts: RepositoryTexts): (chartFolder: string) => readonly string[] {
  const listsDependencies = (file: string): boolean =>
    ["Chart.yaml", "requirements.yaml"].includes(path.basename(file));
  const chartsByDependency = new Map<string, string[]>();
  for (const [file, text] of texts.textsByFile)
    if (listsDependencies(file))
      for (const [, location = ""] of text.matchAll(/file:\/\/([^\s"',}]*)/g))
        getOrCompute(chartsByDependency, path.resolve(path.dirname(file), location), () => []).push(file);
  const unreadableCharts = texts.unreadableFiles.filter(listsDependencies);
  return (chartFolder) => [...(chartsByDependency.get(chartFolder) ?? []), ...unreadableCharts];
}

/** Lists the folders and files from which a unit is built. `root` is the root of the unit's own side. */
export function listUnitPaths({ source, declaration, declaredAt }: ApplyUnit, root: string): readonly string[] {
  if (declaration?.renderBlocker !== undefined) {
    // A template's inputs are unknown: a helmfile may read anything in its folder, and a generator anything below the
    // fixed parts of its paths. The repository root is left out here, and `openReaders.ts` covers it.
    if (!declaration.isManifest) return [path.dirname(declaration.file)];
    const fixedParts = (declaration.pathPatterns ?? []).map((pattern) => joinWithin(root, findFixedPart(pattern)));
    return [...listDeclaredPaths(declaration), ...fixedParts.filter((folder) => folder !== root)];
  }
  if (declaration !== undefined) return listDeclaredPaths(declaration);
  if (source.kind === "kustomization") return [source.folder];
  if (source.kind === "files") return source.files;
  if (source.kind === "chart") {
    const { chart, values, postRenderer = choosePostRendererFolder(source.release) } = source.release;
    return [chart, ...values, postRenderer].filter((input) => typeof input === "string");
  }
  return [path.basename(declaredAt.file) === "Chart.yaml" ? path.dirname(declaredAt.file) : declaredAt.file];
}

/**
 * Returns the leading folders of a path, up to its first template, variable or wildcard: `apps/{{name}}/base` gives
 * `apps/`. A path without any of those is returned unchanged.
 */
export function findFixedPart(pattern: string): string {
  const [prefix = "", variablePart] = pattern.split(/[{$*?[]/, 2);
  return variablePart === undefined ? prefix : prefix.slice(0, prefix.lastIndexOf("/") + 1);
}

/**
 * Whether a file or folder from which a unit is built has changed. If the folder has a kustomization, only the files
 * that the kustomization includes count.
 */
async function isPathChanged(changed: FileClosure, target: string): Promise<boolean> {
  if (listFolderAndAncestors(target).some((ancestor) => changed.files.has(ancestor))) return true;
  if (!changed.covers(target)) return false;
  const isIncluded = [...kustomizationNames, "Chart.yaml"].some((name) => changed.files.has(path.join(target, name)));
  return isIncluded || changed.hasFolder() || !(await hasKustomization(target));
}

/**
 * Whether a file that a unit reads has changed, as far as that shows without rendering it. `former` is the unit in the
 * base.
 */
export async function hasChangedInput(
  sides: Sides,
  changed: FileClosure,
  unit: ApplyUnit,
  former: ApplyUnit,
): Promise<boolean> {
  const { revision } = sides;
  const { source, declaration } = unit;
  const formerPaths = listUnitPaths(former, revision.folder).map((target) => toWorkingTreePath(revision, target));
  const isReadByPlugin = declaration?.sources.some(({ readMode }) => readMode === "opaque") === true;
  for (const target of new Set([...listUnitPaths(unit, revision.root), ...formerPaths])) {
    if (!path.isAbsolute(target) || (source.kind === "files" && !holdsObjects(sides, target))) continue;
    if (isReadByPlugin ? changed.covers(target) : await isPathChanged(changed, target)) return true;
  }
  if (declaration?.isManifest !== false) return false;
  // A helmfile release also depends on the helmfile's settings outside `releases`, and on every file that is named in
  // those settings or in the release's own entry.
  const [settingsBefore, settings = ""] = getInputTexts(sides, declaration.file).map((text) =>
    text?.replace(releasesPattern, ""),
  );
  const names = [...settings.split(/[^\w./-]+/), ...listScalars(declaration.value).map(String)];
  return (
    (settingsBefore ?? "") !== settings ||
    names.some((name) => changed.files.has(path.resolve(declaration.file, "..", name)))
  );
}

const releasesPattern = /^releases:.*(?:\n[ \t#-].*|\n(?=\n))*/gm;

/** Returns an input's texts in base and head. */
function getInputTexts({ head, base, revision }: Sides, file: string): readonly (string | undefined)[] {
  return [base.inputTexts.get(toMountPath(revision, file)), head.inputTexts.get(file)];
}

/** Whether a file may hold objects on either side. A recursive search also finds other YAML, such as CI workflows. */
function holdsObjects(sides: Sides, file: string): boolean {
  return getInputTexts(sides, file).some(
    (text) => text !== undefined && [couldBeManifest, isLockedByGitCrypt, isLfsPointer].some((test) => test(text)),
  );
}
