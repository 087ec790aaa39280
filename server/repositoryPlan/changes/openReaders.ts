/**
 * Finds the files and declarations whose inputs no index lists, such as plugins and Jsonnet, and the changed files that
 * each may read. No file is ruled out by its name alone: a plugin may read a README. Only the head is searched, since a
 * reader that the change edits is affected anyway.
 */

import path from "node:path";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { kustomizationNames } from "../../../shared/manifest/kustomizationNames.ts";
import { getOrCompute, groupBy, groupByEachKey, memoize } from "../../../shared/util/collections.ts";
import { getRepositoryRelativeName } from "../../desiredState/deployers/public.ts";
import {
  type ApplyDeclaration,
  findMatchingFiles,
  findStats,
  hasDocumentationName,
  isUnusablePathError,
  isWithin,
  joinWithin,
  listDeclaredPaths,
  listFolderAndAncestors,
  pathExists,
  type Revision,
  readTextWithin,
  toMountPath,
  toSlashes,
} from "../../io/files/public.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import { createPathLister, findFixedPart } from "./changedInputs.ts";

/**
 * A reader of files that no index lists. It is either a file that makes its build read further files, such as a
 * kustomization with a plugin, or a declaration whose input paths are not all known.
 */
export type OpenReader =
  | { readonly kind: "file"; readonly file: string; readonly changesInReach: readonly string[] }
  | { readonly kind: "declaration"; readonly declaration: ApplyDeclaration };

export interface ReachSearch {
  /** Lists the readers that have a changed file within their reach. */
  listReaders(): Promise<readonly OpenReader[]>;
  /**
   * Lists the changed files that a declaration may read. The declaration need not be in the index: it may come from a
   * build's output.
   */
  listChanges(declaration: ApplyDeclaration): Promise<readonly string[]>;
}

const workflowPattern = /^\.github\/workflows\/[^/]+\.ya?ml$/;
const jsonnetImportPattern = /\bimport(?:str|bin)?\s{0,99}@?["']([^"'\n]{1,500})["']/g;
const wordSeparator = /[^\w./@+-]+/;
/** A reader that names more files than this reaches the whole repository. */
const maxFollowedFiles = 5_000;

/**
 * Creates the search for changed files that plugins and Jsonnet may read. `documentation` holds the changed
 * documentation files that no kustomization includes and no chart reads. Only a program, such as a plugin, could read
 * those.
 */
export function createReachSearch(head: UnitTree, revision: Revision, documentation: ReadonlySet<string>): ReachSearch {
  const { root } = revision;
  const { index } = head.files;
  const getName = (file: string): string => getRepositoryRelativeName(file, [root]);
  const changedFiles = revision.changedFiles.filter((file) => head.files.getRules(file)?.deploymentInput !== false);
  const textsByFile = new Map<string, Promise<string | undefined>>();
  /**
   * Reads a file that may name further paths. Returns an empty string if the path is not a file that a build may read.
   * Returns undefined if the read fails, and the file must then be assumed to name any path.
   */
  const readText = (file: string): Promise<string | undefined> =>
    getOrCompute(textsByFile, file, async () => {
      const inputText = head.inputTexts.get(file);
      if (inputText !== undefined) return inputText;
      const read = await readTextWithin(file, root);
      if (read.kind === "text") return read.text;
      // Every word of a script is tried as a path, so an unusable path, such as an overlong one, is no failed read.
      return read.kind === "unreadable" && !isUnusablePathError(read.error) ? undefined : "";
    });

  const groupChanges = memoize(async (_: Revision) => {
    const listPaths = await createPathLister(revision);
    return groupByEachKey(changedFiles, (file) => [...new Set(listPaths(file).flatMap(listFolderAndAncestors))]);
  });
  async function listChangesBelow(targets: Iterable<string>): Promise<readonly string[]> {
    const changesByPath = await groupChanges(revision);
    return [...new Set([...targets].flatMap((target) => (isWithin(target, root) && changesByPath.get(target)) || []))];
  }

  const groupFilesByBasename = memoize(async (_: Revision) => {
    const names = await (await index.getRepository(path.join(root, ".git"))).listAllFiles();
    return groupBy([...new Set([...names.map((name) => path.join(root, name)), ...changedFiles])], (file) =>
      path.basename(file),
    );
  });

  /**
   * The search path of libraries is not known, so a Jsonnet import matches every file whose path ends with the imported
   * name.
   */
  const importsByFile = new Map<string, Promise<readonly string[]>>();
  async function listImports(file: string): Promise<readonly string[]> {
    const text = await readText(file);
    if (text === undefined) return [root];
    const names = [...text.matchAll(jsonnetImportPattern)].map(([, name = ""]) => path.posix.normalize(name));
    if (names.length === 0) return [];
    const filesByBasename = await groupFilesByBasename(revision);
    return names.flatMap((name) => {
      const candidates: readonly string[] = filesByBasename.get(path.posix.basename(name)) ?? [];
      const neighbour = path.resolve(path.dirname(file), name);
      const ending = path.posix.join("/", name);
      const isNeighbour = candidates.includes(neighbour) && !revision.changedFiles.includes(neighbour);
      return isNeighbour ? neighbour : candidates.filter((candidate) => toSlashes(candidate).endsWith(ending));
    });
  }

  /** Collects the paths that files name, and those that the named files name in turn. */
  async function follow(
    files: readonly string[],
    listNamed: (file: string) => Promise<readonly string[]>,
  ): Promise<ReadonlySet<string>> {
    const targets = new Set(files.filter((file) => isWithin(file, root)));
    for (const target of targets) {
      if (target === root || targets.size > maxFollowedFiles) return new Set([root]);
      for (const named of await listNamed(target)) if (isWithin(named, root)) targets.add(named);
    }
    return targets;
  }

  /** Lists the files below a folder. If some cannot be listed, returns the root, since they may refer to any file. */
  async function listFolderFiles(folder: string): Promise<readonly string[]> {
    let hasUnreadFile = false;
    const files = await findMatchingFiles({ globs: ["**/*"], roots: [folder], allowedRoots: [root] }, () => {
      hasUnreadFile = true;
    });
    return hasUnreadFile ? [root] : files;
  }

  /** A program may read all of the folder in which it runs, and whatever its settings name outside of that. */
  async function listReachOfProgram(folder: string, settings: readonly string[]): Promise<readonly string[]> {
    async function listNamed(target: string): Promise<readonly string[]> {
      if (hasDocumentationName(getName(target))) return [];
      if (/\.(?:jsonnet|libsonnet)$/.test(target))
        return getOrCompute(importsByFile, target, () => listImports(target));
      if (!head.inputTexts.has(target) && (await findStats(target))?.isDirectory()) return listFolderFiles(target);
      const text = await readText(target);
      return text === undefined ? [root] : listOuterPaths(text, [folder, path.dirname(target)]);
    }
    return [folder, ...(await follow(settings, listNamed))];
  }

  async function listReachOfFile(file: string): Promise<Iterable<string>> {
    const folder = path.dirname(file);
    if (file.endsWith(".jsonnet"))
      return follow([file], (one) => getOrCompute(importsByFile, one, () => listImports(one)));
    if (file.endsWith(".gotmpl")) return listReachOfProgram(folder, [file]);
    const text = await readText(file);
    if (text === undefined) return [root];
    if (!kustomizationNames.includes(path.basename(file))) return listNamedPaths(text, folder);
    return [...(await listReachOfProgram(folder, index.listPluginConfigs(folder))), ...listOuterPaths(text, [folder])];
  }

  /** Lists the paths in a deployer's settings, which may be relative to `folder` or to the repository root. */
  function listNamedPaths(text: string, folder: string): readonly string[] {
    const words = text.split(wordSeparator).filter((word) => word.includes("/") && /\w/.test(word));
    return [...listOuterPaths(text, [folder]), ...words.map((word) => joinWithin(root, word))];
  }

  const reachesByFolder = new Map<string, Promise<readonly string[]>>();
  const listReachOfPlugin = (folder: string): Promise<readonly string[]> =>
    getOrCompute(reachesByFolder, folder, () => listReachOfProgram(folder, [folder]));

  const listChanges = memoize(async (declaration: ApplyDeclaration): Promise<readonly string[]> => {
    const { sources, pathPatterns = [], renderBlocker, isManifest, file } = declaration;
    const programReach: string[] = [];
    for (const { readMode, folder } of sources)
      if (readMode === "opaque" && folder !== undefined)
        programReach.push(
          ...(await listReachOfPlugin(folder)),
          ...listNamedPaths(printJson(declaration.value), folder),
        );
    if (renderBlocker !== undefined && !isManifest)
      programReach.push(...(await listReachOfProgram(path.dirname(file), [file])));
    const templatedPaths = listDeclaredPaths(declaration)
      .filter((target) => target.includes("{", root.length))
      .map(getName);
    const fixedParts = [...pathPatterns, ...templatedPaths].map((pattern) => joinWithin(root, findFixedPart(pattern)));
    if (programReach.length + fixedParts.length === 0) return [];
    const changes = new Set(await listChangesBelow(programReach));
    for (const changed of await listChangesBelow(fixedParts)) {
      const isUnrelated = workflowPattern.test(getName(changed)) || documentation.has(changed);
      if (!isUnrelated || fixedParts.includes(changed) || (await changesFolders(head, revision, changed)))
        changes.add(changed);
    }
    return [...changes];
  });

  return {
    listChanges,
    async listReaders() {
      const readers: OpenReader[] = [];
      for (const declaration of index.listDeclarations())
        if ((await listChanges(declaration)).length > 0) readers.push({ kind: "declaration", declaration });
      for (const file of [...index.listOpenKustomizations(), ...index.listFilesReadingOthers()]) {
        const isKustomization = kustomizationNames.includes(path.basename(file));
        const isListed = (changed: string): boolean =>
          isKustomization && index.listIncludingFolders(changed).includes(path.dirname(file));
        const changesInReach = (await listChangesBelow(await listReachOfFile(file))).filter(
          (changed) => !isListed(changed),
        );
        if (changesInReach.length > 0) readers.push({ kind: "file", file, changesInReach });
      }
      return readers;
    },
  };
}

/** Lists the paths that lead out of a folder with `..`, as seen from each of the folders. */
function listOuterPaths(text: string, folders: readonly string[]): readonly string[] {
  if (!text.includes("../")) return [];
  const words = text.split(wordSeparator).filter((word) => word.includes("../"));
  // Prefix "./" to keep the word relative. In `$PWD/../shared`, for example, the part after the variable starts with a
  // slash.
  return words.flatMap((word) => folders.map((folder) => path.resolve(folder, `./${word}`)));
}

const listFolders = memoize(
  (names: readonly string[]): ReadonlySet<string> =>
    new Set(names.flatMap((name) => listFolderAndAncestors(path.dirname(name)))),
);

/**
 * Whether adding or deleting the file also adds or deletes its folder. Git has no empty folders, whatever the working
 * tree keeps.
 */
async function changesFolders({ files }: UnitTree, revision: Revision, file: string): Promise<boolean> {
  const { root } = revision;
  if (await pathExists(file)) return !(await pathExists(toMountPath(revision, path.dirname(file))));
  const names = await (await files.index.getRepository(path.join(root, ".git"))).listAllFiles();
  return !listFolders(names).has(path.dirname(getRepositoryRelativeName(file, [root])));
}
