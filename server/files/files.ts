/** Reads a manifest's context from disk: saved live objects, CRDs, and whether the file is applied directly. */

import { realpath } from "node:fs/promises";
import path from "node:path";
import type { CustomKind } from "../../shared/schema/fromCrd.ts";
import { type AppliedFolder, findAppliedFolders, findChartDeclarations } from "./appliedFolders.ts";
import { type Crd, createCustomKinds, findKindInCrds } from "./customKinds.ts";
import type { Declaration, DeclarationReader } from "./declarations.ts";
import { findGlobProblem, getDisplayName, listFolderAndAncestors, matchesAny } from "./findFiles.ts";
import { createKustomizations, kustomizationNames } from "./kustomization.ts";
import { createParsedFiles } from "./parsedFiles.ts";
import { type ConfiguredRelease, createProjectConfigs, type FileRules, projectConfigName } from "./projectConfig.ts";
import { type OnUnread, readRegularFile, tooManyCode, withDiskTimeout } from "./regularFile.ts";
import { createRepositoryIndex, type RepositoryIndex } from "./repositoryIndex.ts";
import { createSavedObjects, type SavedObject, type SavedObjects, type SavedQuery } from "./savedObjects.ts";
import { decodeText } from "./textEncoding.ts";

/** How a file is used, which decides whether it is compared directly with live objects. */
export type FileRole =
  /** `listedBy`: the kustomization that lists the file without modifying it. */
  | { readonly kind: "manifest"; readonly listedBy?: string }
  /** `of`: the root-relative path of the kustomization, or of the Flux or Argo CD object, that consumes the file. */
  | { readonly kind: "overlayInput"; readonly of: string }
  /** The file's `.field-ownership.yaml` is invalid, so its target cluster is unknown. */
  | { readonly kind: "misconfigured"; readonly problem: string }
  /** The surrounding files have not been scanned yet. */
  | { readonly kind: "unread" }
  /** `rules`: a `.field-ownership.yaml`. `template`: a Helm chart template. `expectation`: a KUTTL or Chainsaw test assertion. */
  | { readonly kind: "kustomization" | "values" | "chart" | "template" | "expectation" | "savedLive" | "rules" };

export interface FilesOptions {
  /** Folders that relative globs start from. */
  readonly roots: readonly string[];
  readonly liveGlobs: readonly string[];
  /** The upward search for `.field-ownership.yaml` stops at these folders. Defaults to `roots`. */
  readonly repositoryRoots?: readonly string[];
  /** Explicit CRDs. If set, the workspace is not searched for CRDs. */
  readonly definitions?: readonly Crd[];
  /** For a single run, during which the disk is taken not to change. */
  readonly isDiskFixed?: boolean;
  /** The deployers whose objects are indexed. */
  readonly deployers?: readonly DeclarationReader[];
  /** Default true. In an untrusted workspace nothing outside the roots is read. */
  readonly trusted?: boolean;
  /** Called once for each of the first hundred unreadable files. */
  readonly onUnread?: OnUnread;
  /** How long a menu waits for a disk, in ms; default 250. */
  readonly menuWaitMs?: number;
}

export interface Files {
  configure(options: Partial<FilesOptions>): void;
  /** Loads saved objects and these files' context, so that later lookups need no I/O. Returns true if a saved object changed. */
  refresh(around?: readonly string[]): Promise<boolean>;
  findSaved(query: SavedQuery): SavedObject | undefined;
  readonly findSavedMentioning: SavedObjects["findMentioning"];
  /** Scans the workspace (slow if it is large), or only `changed`, for CRDs. Returns true if any changed. */
  refreshCustomKinds(changed?: readonly string[]): Promise<boolean>;
  findCustomKind(apiVersion: string, kind: string): Promise<CustomKind | undefined>;
  /** Looks up a kind in the explicitly passed CRDs. */
  findGivenKind(apiVersion: string, kind: string): CustomKind | undefined;
  /** Scans for Flux and Argo CD objects (slow in a large workspace). Returns true if they may have changed. */
  refreshGitOps(changed?: readonly string[]): Promise<boolean>;
  /** Whether a deployer substitutes the variables of a file; true too before the first search. */
  hasVariables(file: string): boolean;
  /** Whether the workspace scan found a Namespace with this name. */
  hasNamespace(name: string): boolean;
  getRole(file: string): FileRole;
  /** The folders that are read, and whether the workspace is trusted. */
  getScope(): { readonly repositoryRoots: readonly string[]; readonly trusted: boolean };
  readonly index: Omit<RepositoryIndex, "refresh" | "setBuilt">;
  readonly setBuiltDeclarations: RepositoryIndex["setBuilt"];
  /** A new object whenever the index or the configuration may have changed, as a key for caches. */
  revision(): object;
  /** Whether a kustomization or a deployer changes the file's objects, or takes the file as an input. */
  isChanged(file: string): boolean;
  /** The path at which indexing stopped at a limit, if it did. */
  listTruncated(): readonly string[];
  /** Lists the applied folders that may include a file. */
  listAppliedFolders(file: string): readonly AppliedFolder[];
  /** Whether the file on disk has exactly this text. False if the disk is slow to respond. */
  isSaved(file: string, text: string): Promise<boolean>;
  /** One message for each configured saved-object glob that is not searched, with the reason. */
  listGlobProblems(): readonly string[];
  /** Returns the `.field-ownership.yaml` settings for a file. */
  getRules(file: string): FileRules | undefined;
  /** The releases in `.field-ownership.yaml` that a file of a chart, or a values file, is a part of. */
  listConfiguredReleases(file: string): readonly ConfiguredRelease[];
  /** The releases whose chart and version this `.field-ownership.yaml` sets. */
  listRemoteReleasesIn(file: string): readonly ConfiguredRelease[];
}

/** A generous cap on saved-object globs. */
const maxGlobs = 100;
const maxUnread = 100;

export function createFiles(initial: FilesOptions): Files {
  let options = initial;
  const unread = new Set<string>();
  const onUnread: OnUnread = (file, code) => {
    if (unread.has(file) || unread.size >= maxUnread) return;
    unread.add(file);
    options.onUnread?.(file, code);
  };
  const saved = createSavedObjects(onUnread);
  let revision = {};
  let truncated: readonly string[] = [];
  const onUnindexed: OnUnread = (file, code) => {
    if (code === tooManyCode && truncated.length === 0) truncated = [file];
    onUnread(file, code);
  };
  const kustomizations = createKustomizations(onUnindexed, initial.isDiskFixed === true);
  const customKinds = createCustomKinds(onUnread);
  const givenKinds = new Map<string, CustomKind | undefined>();
  const isSavedLive = (file: string): boolean => matchesAny(file, options.liveGlobs.slice(0, maxGlobs), options.roots, within());
  const index = createRepositoryIndex({ readers: () => options.deployers ?? [], kustomizations, isSavedLive, onUnread: onUnindexed });
  const projectConfigs = createProjectConfigs(onUnread);
  const charts = createParsedFiles({ parse: () => true, maxBytes: 1024 * 1024, maxTotalBytes: 64 * 1024 * 1024, onUnread });
  /** The folders whose context has been loaded. */
  let readFolders: ReadonlySet<string> = new Set();
  const repositoryRoots = (): readonly string[] => options.repositoryRoots ?? options.roots;
  const within = (): readonly string[] | undefined => (options.trusted === false ? options.roots : undefined);
  /** The allowed folders, including their symlink-resolved paths. */
  const resolveAllowedRoots = async (): Promise<readonly string[] | undefined> => {
    const real = within()?.map((root) => withDiskTimeout(() => realpath(root)).catch(() => root));
    return real && [...options.roots, ...(await Promise.all(real))];
  };
  const getRules = (file: string): FileRules | undefined => projectConfigs.getRules(path.resolve(file), repositoryRoots());
  const findApplied = (file: string): readonly AppliedFolder[] => findAppliedFolders(file, kustomizations, index);
  const listDeclarations = (file: string): readonly Declaration[] => findApplied(file).flatMap(({ declaration }) => declaration ?? []);
  /** The file that changes this one before it is applied, or takes it as input. An object that is itself changed may change anything. */
  const findModifyingFile = (file: string, seen = new Set<Declaration>()): string | undefined => {
    const usage = kustomizations.findUsage(file);
    if (usage?.changes === true) return usage.kustomization;
    for (const declaration of listDeclarations(file)) {
      if (seen.has(declaration)) continue;
      seen.add(declaration);
      if (declaration.changes !== "nothing" || findModifyingFile(declaration.file, seen) !== undefined) return declaration.file;
    }
    return undefined;
  };
  return {
    configure(changes) {
      options = { ...options, ...changes };
      givenKinds.clear();
      revision = {};
    },
    async refresh(around = []) {
      const files = new Set(around.map((file) => path.resolve(file)));
      const inside = await resolveAllowedRoots();
      const changed = await saved.refresh(options.liveGlobs.slice(0, maxGlobs), options.roots, inside);
      const collectFolders = (): ReadonlySet<string> => new Set([...files].map((file) => path.dirname(file)));
      const hasDeployers = index.listWritten().length > 0;
      await kustomizations.refresh(collectFolders(), repositoryRoots(), inside, hasDeployers);
      // The objects that apply a file have their own configuration, and so have those that apply them.
      for (const file of index.listIndirectFiles()) files.add(file);
      for (const file of hasDeployers ? files : [])
        for (const declaration of [...listDeclarations(file), ...findChartDeclarations(file, index)]) files.add(declaration.file);
      const folders = collectFolders();
      await charts.refresh([...folders].flatMap(listPossibleChartFiles), inside);
      await projectConfigs.refresh(folders, repositoryRoots(), inside);
      [readFolders, revision] = [folders, {}];
      return changed;
    },
    findSavedMentioning: saved.findMentioning,
    findSaved: (query) => saved.find(query),
    refreshCustomKinds: async (changed) =>
      options.definitions === undefined && customKinds.refresh(options.roots, await resolveAllowedRoots(), changed),
    findCustomKind: (apiVersion, kind) => customKinds.find(apiVersion, kind),
    findGivenKind(apiVersion, kind) {
      if (options.definitions === undefined) return undefined;
      const id = `${apiVersion} ${kind}`;
      if (!givenKinds.has(id)) givenKinds.set(id, findKindInCrds(options.definitions, apiVersion, kind));
      return givenKinds.get(id);
    },
    async refreshGitOps(changed) {
      const hasChanged = await index.refresh(repositoryRoots(), await resolveAllowedRoots(), changed);
      revision = {};
      return hasChanged;
    },
    hasVariables: (file) =>
      !index.isSearched() ||
      listFolderAndAncestors(path.resolve(file))
        .flatMap(index.findNaming)
        .some(({ substitutes }) => substitutes),
    hasNamespace: (name) => customKinds.hasNamespace(name),
    index,
    setBuiltDeclarations(built, replaced) {
      index.setBuilt(built, replaced);
      revision = {};
    },
    revision: () => revision,
    isChanged: (file) => findModifyingFile(file) !== undefined,
    listTruncated: () => truncated,
    getScope: () => ({ repositoryRoots: repositoryRoots(), trusted: options.trusted !== false }),
    listAppliedFolders: (file) => findApplied(path.resolve(file)),
    getRole(file) {
      const absolute = path.resolve(file);
      if (isSavedLive(absolute)) return { kind: "savedLive" };
      if (path.basename(absolute) === projectConfigName) return { kind: "rules" };
      if (kustomizationNames.includes(path.basename(absolute))) return { kind: "kustomization" };
      if (/^(?:\d+-errors?|(?:\d+-)?assert(?:-.*)?)\.ya?ml$/.test(path.basename(absolute))) return { kind: "expectation" };
      if (!readFolders.has(path.dirname(absolute))) return { kind: "unread" };
      const helm = findRoleInChart(absolute, (folder) => charts.get(getChartFile(folder)) === true);
      if (helm !== undefined) return { kind: helm };
      const overlay = findModifyingFile(absolute);
      if (overlay !== undefined) return { kind: "overlayInput", of: getDisplayName(overlay, options.roots) };
      const problem = getRules(absolute)?.error;
      if (problem !== undefined) return { kind: "misconfigured", problem };
      const usage = kustomizations.findUsage(absolute);
      return { kind: "manifest", ...(usage !== undefined && { listedBy: usage.kustomization }) };
    },
    async isSaved(file, text) {
      const content = readRegularFile(path.resolve(file), 4 * text.length + 3).then(decodeText);
      const timeout = new Promise<undefined>((resolve) => setTimeout(() => resolve(undefined), options.menuWaitMs ?? 250));
      return (await Promise.race([content.catch(() => undefined), timeout])) === text;
    },
    listGlobProblems: () =>
      options.liveGlobs.slice(0, maxGlobs).flatMap((glob) => {
        const reason = findGlobProblem(glob, options.roots, within());
        return reason === undefined ? [] : `fieldOwnership.live.files: ${glob.length > 60 ? `${glob.slice(0, 60)}…` : glob} ${reason}`;
      }),
    getRules,
    listConfiguredReleases: (file) => projectConfigs.listReleasesOf(path.resolve(file), repositoryRoots()),
    listRemoteReleasesIn: (file) => projectConfigs.listRemoteReleasesIn(path.resolve(file), repositoryRoots()),
  };
}

function findRoleInChart(file: string, isChart: (folder: string) => boolean): "values" | "chart" | "template" | undefined {
  const folder = path.dirname(file);
  const name = path.basename(file);
  if (name === "Chart.yaml") return "chart";
  if (/^values\b.*\.ya?ml$/.test(name) && isChart(folder)) return "values";
  return listTemplateFoldersAbove(folder).some((templates) => isChart(path.dirname(templates))) ? "template" : undefined;
}

/** Lists the possible locations of the Chart.yaml for a file in this folder. */
function listPossibleChartFiles(folder: string): readonly string[] {
  return [folder, ...listTemplateFoldersAbove(folder).map((templates) => path.dirname(templates))].map(getChartFile);
}

function listTemplateFoldersAbove(folder: string): readonly string[] {
  return listFolderAndAncestors(folder).filter((one) => path.basename(one) === "templates");
}

function getChartFile(folder: string): string {
  return path.join(folder, "Chart.yaml");
}
