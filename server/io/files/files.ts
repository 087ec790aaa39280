/** Reads a manifest's context from disk: saved live objects, CRDs, and whether the file is applied directly. */

import path from "node:path";
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { kustomizationNames } from "../../../shared/manifest/kustomizationNames.ts";
import type { UndeployedFile } from "../../../shared/manifest/model.ts";
import type { CustomKind } from "../../../shared/schema/fromCrd.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { isSameJson } from "../caching/graph.ts";
import {
  findGlobProblem,
  type GlobScope,
  getDisplayName,
  isWithin,
  listFolderAndAncestors,
  matchesAnyGlob,
} from "./findFiles.ts";
import { followGitCheckout } from "./git/checkout.ts";
import { type AppliedFolder, createAppliedFolderFinder, findChartDeclarations } from "./index/appliedFolders.ts";
import { type CrdWithFile, createWorkspaceCrdIndex, findKindInCrds } from "./index/customKinds.ts";
import type { ApplyDeclaration, ApplyDeclarationReader } from "./index/declarations.ts";
import { createKustomizationIndex } from "./index/kustomization.ts";
import { createRepositoryIndex, type RepositoryIndex } from "./index/repositoryIndex.ts";
import { explainUndeployedFile } from "./index/undeployedFiles.ts";
import { createUnindexedPaths, type UnindexedPath, type UnindexedPaths } from "./index/unindexedPaths.ts";
import { createParsedFileCache } from "./parsedFiles.ts";
import { toAbsolutePath } from "./paths.ts";
import { createProjectConfigs, type ProjectConfigs, projectConfigName } from "./projectConfig.ts";
import { limitExceededCode, listPossiblePaths, resolveRealPath, type UnreadableFileHandler } from "./regularFile.ts";
import {
  createSavedLiveObjectIndex,
  type SavedLiveObject,
  type SavedLiveObjectIndex,
  type SavedLiveObjectQuery,
} from "./savedObjects.ts";

/** How a file is used, which decides whether it is compared directly with live objects. */
export type FileRole =
  /** `listedBy`: the kustomization that lists the file without modifying it. */
  | { readonly kind: "manifest"; readonly listedBy?: string; readonly undeployed?: UndeployedFile }
  /**
   * `consumedBy` is the root-relative path of the file that consumes this one: a kustomization, or the manifest of a
   * Flux or Argo CD object.
   */
  | { readonly kind: "overlayInput"; readonly consumedBy: string }
  /** The file's `.field-ownership.yaml` is invalid, so its target cluster is unknown. */
  | { readonly kind: "misconfigured"; readonly problem: string }
  /**
   * The entry for the file is commented out in the kustomization `disabledIn`. Only open files of the editor have this
   * role.
   */
  | { readonly kind: "disabled"; readonly disabledIn: string }
  /** The surrounding files have not been scanned yet. */
  | { readonly kind: "unread" }
  /**
   * `rules`: a `.field-ownership.yaml`. `template`: a Helm chart template. `expectation`: a KUTTL or Chainsaw test
   * assertion.
   */
  | { readonly kind: "kustomization" | "values" | "chart" | "template" | "expectation" | "savedLive" | "rules" };

/** Whether the file is a chart's Chart.yaml, values file or template. */
export function isChartRole({ kind }: FileRole): boolean {
  return kind === "chart" || kind === "values" || kind === "template";
}

export interface WorkspaceFilesOptions {
  /** Folders that relative globs start from. */
  readonly roots: readonly string[];
  readonly liveGlobs: readonly string[];
  /** If true, an object in a subfolder of `roots` is a saved one only if it has metadata that a server sets. */
  readonly skipsNestedManifests?: boolean;
  /** The upward search for `.field-ownership.yaml` stops at these folders. Defaults to `roots`. */
  readonly repositoryRoots?: readonly string[];
  /** Explicit CRDs. If set, the workspace is not searched for CRDs. */
  readonly definitions?: readonly CrdWithFile[];
  /** Set for a one-off run, in which files are assumed not to change on disk. */
  readonly assumesUnchangingDisk?: boolean;
  /** The deployers whose objects are indexed. */
  readonly deployers?: readonly ApplyDeclarationReader[];
  /** Default true. In an untrusted workspace nothing outside the roots is read. */
  readonly trusted?: boolean;
  /** Called once for each of the first hundred unreadable files. */
  readonly onUnread?: UnreadableFileHandler;
}

export interface WorkspaceFiles extends Omit<ProjectConfigs, "refresh"> {
  configure(options: Partial<WorkspaceFilesOptions>): void;
  /**
   * Makes later refreshes use these unsaved editor texts instead of the files on disk. If `touchedFiles` has a
   * kustomization, the next refresh rereads the kustomizations even with `assumesUnchangingDisk`.
   */
  setUnsavedTexts(texts: ReadonlyMap<string, string>, touchedFiles: readonly string[]): void;
  /**
   * Loads saved objects and these files' context, so that later lookups need no I/O. Returns true if a saved object
   * changed.
   */
  refresh(manifestFiles?: readonly string[]): Promise<boolean>;
  /** Whether the last `refresh` loaded the context of this folder's files. */
  hasLoaded(folder: string): boolean;
  findSavedLiveObject(query: SavedLiveObjectQuery): SavedLiveObject | undefined;
  hasSavedLiveObjects(): boolean;
  readonly findSavedMentioning: SavedLiveObjectIndex["findObjectsContaining"];
  /** Scans the workspace (slow if it is large), or only `changedFiles`, for CRDs. Returns true if any changed. */
  refreshCustomKinds(changedFiles?: readonly string[]): Promise<boolean>;
  /** Whether `refreshCustomKinds` scans the repository roots. */
  scansRepositoryForCrds(): boolean;
  findCustomKind(apiVersion: string, kind: string): Promise<CustomKind | undefined>;
  /** Looks up a kind in the explicitly passed CRDs. */
  findKindInExplicitCrds(apiVersion: string, kind: string): CustomKind | undefined;
  /**
   * Scans for Flux and Argo CD objects (slow in a large workspace). Returns true if they, or `findFirstUnindexedPath`,
   * may have changed.
   */
  refreshRepositoryIndex(changedFiles?: readonly string[]): Promise<boolean>;
  /** Whether a deployer substitutes `${…}` variables in the file. Also true until the repository has been indexed. */
  mayHaveSubstitutedVariables(file: string): boolean;
  /** Whether the workspace scan found a Namespace with this name. */
  hasNamespace(name: string): boolean;
  /**
   * Returns the Namespace manifest of this name from the workspace scan. Returns undefined if its labels are uncertain,
   * for example because several copies have different labels.
   */
  findNamespace(name: string): Value | undefined;
  /** Lists the names that builds give to a Namespace in this file, since kustomize's `namespace` renames it. */
  listNewNamespaceNames(file: string): readonly string[];
  getRole(file: string): FileRole;
  /** Returns the repository roots that are read, and whether the workspace is trusted. */
  getWorkspaceScope(): { readonly repositoryRoots: readonly string[]; readonly trusted: boolean };
  readonly index: Omit<RepositoryIndex, "refresh" | "setBuilt">;
  readonly setRenderedDeclarations: RepositoryIndex["setBuilt"];
  /** Returns a cache key: an object whose identity changes whenever the index or the configuration may have changed. */
  getRevisionToken(): object;
  /** Whether a kustomization or a deployer changes the file's objects, or takes the file as an input. */
  isTransformedBeforeApply(file: string): boolean;
  /** Returns the first path that indexing had to leave out, with the error code. */
  findFirstUnindexedPath(): UnindexedPath | undefined;
  /** Lists the folders that are applied as a whole, by kubectl or by a deployer, and that may include a file. */
  listAppliedFolders(file: string): readonly AppliedFolder[];
  /** One message for each configured saved-object glob that is not searched, with the reason. */
  listGlobProblems(): readonly string[];
}

/** The maximum number of globs for saved live objects that are searched. */
const maxSavedObjectGlobs = 100;
const maxReportedUnreadableFiles = 100;

export function createWorkspaceFiles(initialOptions: WorkspaceFilesOptions): WorkspaceFiles {
  let options = initialOptions;
  const unreadableFiles = new Set<string>();
  const onUnread: UnreadableFileHandler = (file, code) => {
    if (unreadableFiles.has(file) || unreadableFiles.size >= maxReportedUnreadableFiles) return;
    unreadableFiles.add(file);
    options.onUnread?.(file, code);
  };
  const savedObjects = createSavedLiveObjectIndex(onUnread, options.skipsNestedManifests);
  const kustomizationGaps = createUnindexedPaths();
  const indexGaps = createUnindexedPaths();
  const createUnreadableRecorder =
    (gaps: UnindexedPaths): UnreadableFileHandler =>
    (file, code) => {
      if (mayHideDeclarations(file, code)) gaps.add(file, code);
      onUnread(file, code);
    };
  /**
   * Whether a path that could not be read may contain an overlay or a deployer object. A folder that we lack permission
   * to read is assumed to contain neither, since it is typically a container's volume.
   */
  const mayHideDeclarations = (file: string, code: string): boolean => {
    if (code === limitExceededCode) return true;
    if (isSavedLive(file) || !getRepositoryRoots().some((root) => isWithin(file, root))) return false;
    return isIndexedFileName(file) || !["EACCES", "EPERM", "ENOTDIR"].includes(code);
  };
  const isDiskFixed = initialOptions.assumesUnchangingDisk === true;
  let unsavedTexts = new Map<string, string>() as ReadonlyMap<string, string>;
  let areKustomizationsCurrent = true;
  const getUnsavedText = (file: string): string | undefined => unsavedTexts.get(file);
  const isDiskUnchanged = (): boolean => isDiskFixed && areKustomizationsCurrent;
  const kustomizations = createKustomizationIndex(
    createUnreadableRecorder(kustomizationGaps),
    isDiskUnchanged,
    getUnsavedText,
  );
  const customKinds = createWorkspaceCrdIndex(onUnread, getUnsavedText);
  const explicitKindCache = new Map<string, CustomKind | undefined>();
  const listLiveGlobs = (): readonly string[] => options.liveGlobs.slice(0, maxSavedObjectGlobs);
  let savedLiveScope: GlobScope | undefined;
  const getSavedLiveScope = (): GlobScope =>
    (savedLiveScope ??= { globs: listLiveGlobs(), roots: options.roots, allowedRoots: getConfiningRoots() });
  const isSavedLive = (file: string): boolean => matchesAnyGlob(file, getSavedLiveScope());
  const index = createRepositoryIndex({
    getDeclarationReaders: () => options.deployers ?? [],
    kustomizations,
    holdsSavedLiveObjects: isSavedLive,
    initialRoots: options.trusted === false ? undefined : options.repositoryRoots,
    onUnread: createUnreadableRecorder(indexGaps),
    getUnsavedText,
  });
  const projectConfigs = createProjectConfigs(onUnread, () => getRepositoryRoots());
  const chartFiles = createParsedFileCache({
    parse: () => true,
    maxBytes: maxFileBytes.chartDescription,
    maxTotalBytes: 64 * 1024 * 1024,
    onUnread,
  });
  /** The folders whose context has been loaded. */
  let loadedFolders: ReadonlySet<string> = new Set();
  const getRepositoryRoots = (): readonly string[] => options.repositoryRoots ?? options.roots;
  const getConfiningRoots = (): readonly string[] | undefined =>
    options.trusted === false ? options.roots : undefined;
  /** The allowed folders, including their symlink-resolved paths. */
  const resolveAllowedRoots = async (): Promise<readonly string[] | undefined> => {
    const realRoots = getConfiningRoots()?.map((root) => resolveRealPath(root).catch(() => root));
    return realRoots && [...options.roots, ...(await Promise.all(realRoots))];
  };
  /** Caches lookups by file, since hundreds of units may include one kustomize component and ask about its files. */
  const createCaches = (findAppliedFolders = createAppliedFolderFinder(index)) => ({
    findAppliedFolders,
    roles: new Map<string, FileRole>(),
  });
  let caches = createCaches();
  const findAppliedFoldersOf = (file: string): readonly AppliedFolder[] => caches.findAppliedFolders(file);
  const listDeclarations = (file: string): readonly ApplyDeclaration[] =>
    findAppliedFoldersOf(file).flatMap(({ declaration }) => declaration ?? []);
  const listNewNamespaceNames = (file: string): readonly string[] => [
    ...kustomizations.listImposedNamespaces(file),
    ...listDeclarations(file).flatMap(
      ({ value }) =>
        stringAt(value, "spec", "targetNamespace") ?? stringAt(value, "spec", "source", "kustomize", "namespace") ?? [],
    ),
  ];
  /**
   * Finds the kustomization or deployer file that modifies `file` before it is applied, or that takes `file` as input.
   * A deployer object that modifies nothing still counts if its own manifest is modified, since a patch could make it
   * change anything.
   */
  const findModifyingFile = (file: string, seenDeclarations = new Set<ApplyDeclaration>()): string | undefined => {
    const usage = kustomizations.findUsage(file);
    if (usage?.changes === true) return usage.kustomization;
    for (const declaration of listDeclarations(file)) {
      if (seenDeclarations.has(declaration)) continue;
      seenDeclarations.add(declaration);
      if (declaration.changes !== "nothing" || findModifyingFile(declaration.file, seenDeclarations) !== undefined)
        return declaration.file;
    }
    return undefined;
  };

  function findRole(file: string): FileRole {
    const absolutePath = toAbsolutePath(file);
    if (isSavedLive(absolutePath)) return { kind: "savedLive" };
    if (path.basename(absolutePath) === projectConfigName) return { kind: "rules" };
    if (kustomizationNames.includes(path.basename(absolutePath))) return { kind: "kustomization" };
    if (/^(?:\d+-errors?|(?:\d+-)?assert(?:-.*)?)\.ya?ml$/.test(path.basename(absolutePath)))
      return { kind: "expectation" };
    if (!loadedFolders.has(path.dirname(absolutePath))) return { kind: "unread" };
    const chartRole = findRoleInChart(absolutePath, (folder) => chartFiles.get(getChartFile(folder)) === true);
    if (chartRole !== undefined) return { kind: chartRole };
    const modifyingFile = findModifyingFile(absolutePath);
    if (modifyingFile !== undefined)
      return { kind: "overlayInput", consumedBy: getDisplayName(modifyingFile, options.roots) };
    const problem = projectConfigs.getRules(absolutePath)?.error;
    if (problem !== undefined) return { kind: "misconfigured", problem };
    const usage = kustomizations.findUsage(absolutePath);
    // A one-off run detects disabled files later, during unit selection, which knows whether the user named the file.
    const disabler =
      isDiskFixed || usage !== undefined ? undefined : kustomizations.findDisablingKustomization(absolutePath);
    if (disabler !== undefined) return { kind: "disabled", disabledIn: getDisplayName(disabler, options.roots) };
    const undeployed =
      listDeclarations(absolutePath).length === 0 &&
      explainUndeployedFile(absolutePath, usage !== undefined, index, getRepositoryRoots());
    return {
      kind: "manifest",
      ...(usage !== undefined && { listedBy: usage.kustomization }),
      ...(undeployed && { undeployed }),
    };
  }

  return {
    ...projectConfigs,
    configure(changes) {
      options = { ...options, ...changes };
      savedLiveScope = undefined;
      explicitKindCache.clear();
      caches = createCaches();
    },
    setUnsavedTexts(texts, touchedFiles) {
      unsavedTexts = texts;
      if (touchedFiles.some((file) => kustomizationNames.includes(path.basename(file))))
        areKustomizationsCurrent = false;
    },
    async refresh(manifestFiles = []) {
      const files = new Set(manifestFiles.map(toAbsolutePath));
      const allowedRoots = await resolveAllowedRoots();
      const hasSavedChanged = await savedObjects.refresh({
        globs: listLiveGlobs(),
        roots: options.roots,
        allowedRoots,
      });
      const collectFolders = (): ReadonlySet<string> => new Set([...files].map((file) => path.dirname(file)));
      const hasDeployers = index.listUnrenderedDeclarations().length > 0;
      const hasReadKustomizations = await kustomizationGaps.rescan(
        () => kustomizations.refresh(collectFolders(), getRepositoryRoots(), allowedRoots, hasDeployers),
        () => !isDiskUnchanged(),
      );
      areKustomizationsCurrent = true;
      if (hasReadKustomizations) caches = createCaches();
      // Add the files that declare the deployer objects which apply these files, so that their configuration is loaded
      // too. The loop also visits the files that it adds, so it follows chains of deployers.
      for (const file of index.listFilesNeedingRendering()) files.add(file);
      for (const file of hasDeployers ? files : [])
        for (const declaration of [...listDeclarations(file), ...findChartDeclarations(file, index)])
          files.add(declaration.file);
      const folders = collectFolders();
      await chartFiles.refresh([...folders].flatMap(listPossibleChartFiles), allowedRoots);
      await projectConfigs.refresh(folders, allowedRoots);
      loadedFolders = folders;
      caches = createCaches(caches.findAppliedFolders);
      return hasSavedChanged;
    },
    hasLoaded: (folder) => loadedFolders.has(folder),
    hasSavedLiveObjects: () => !savedObjects.isEmpty(),
    findSavedMentioning: savedObjects.findObjectsContaining,
    findSavedLiveObject: (query) => savedObjects.find(query),
    refreshCustomKinds: async (changedFiles) =>
      options.definitions === undefined &&
      customKinds.refresh(options.roots, await resolveAllowedRoots(), changedFiles),
    scansRepositoryForCrds: () => options.definitions === undefined && options.repositoryRoots === undefined,
    findCustomKind: (apiVersion, kind) => customKinds.findCustomKind(apiVersion, kind),
    findKindInExplicitCrds(apiVersion, kind) {
      if (options.definitions === undefined) return undefined;
      const kindKey = `${apiVersion} ${kind}`;
      if (!explicitKindCache.has(kindKey))
        explicitKindCache.set(kindKey, findKindInCrds(options.definitions, apiVersion, kind));
      return explicitKindCache.get(kindKey);
    },
    async refreshRepositoryIndex(changedFiles) {
      const allowedRoots = await resolveAllowedRoots();
      const roots = getRepositoryRoots();
      if (allowedRoots === undefined)
        for (const root of roots) await followGitCheckout(root, { roots, env: process.env });
      const earlierGap = indexGaps.findFirst();
      let declaringFiles: ReadonlySet<string> | undefined;
      const hasChanged = await indexGaps.rescan(
        () => index.refresh(getRepositoryRoots(), allowedRoots, changedFiles),
        (gap, hasCollected) => {
          declaringFiles ??= new Set(index.listUnrenderedObjects().map(({ file }) => file));
          // A file that exceeded the limit on declarations is reported again only if the refresh collected the
          // declarations again. Keep the file's gap if the refresh did not.
          if (gap.code === limitExceededCode && declaringFiles.has(gap.path)) return hasCollected;
          if (changedFiles === undefined) return true;
          return gap.code !== limitExceededCode && isIndexedFileName(gap.path) && changedFiles.includes(gap.path);
        },
      );
      caches = createCaches();
      return hasChanged || !isSameJson(earlierGap, indexGaps.findFirst());
    },
    mayHaveSubstitutedVariables: (file) =>
      !index.hasCompletedFirstScan() ||
      listFolderAndAncestors(toAbsolutePath(file))
        .flatMap(index.findNaming)
        .some(({ substitutesVariables }) => substitutesVariables),
    hasNamespace: (name) => customKinds.hasNamespace(name, listNewNamespaceNames),
    findNamespace: (name) => customKinds.findNamespace(name, listNewNamespaceNames),
    listNewNamespaceNames,
    index,
    setRenderedDeclarations(builtDeclarations, replaced) {
      index.setBuilt(builtDeclarations, replaced);
      caches = createCaches();
    },
    getRevisionToken: () => caches,
    isTransformedBeforeApply: (file) => findModifyingFile(file) !== undefined,
    findFirstUnindexedPath: () => indexGaps.findFirst() ?? kustomizationGaps.findFirst(),
    getWorkspaceScope: () => ({ repositoryRoots: getRepositoryRoots(), trusted: options.trusted !== false }),
    listAppliedFolders: (file) => findAppliedFoldersOf(toAbsolutePath(file)),
    getRole: (file) => getOrCompute(caches.roles, file, () => findRole(file)),
    listGlobProblems: () => listGlobProblems(getSavedLiveScope()),
  };
}

/**
 * Lists a message for each saved-object glob that is not searched. Memoized, because the configuration of each of
 * thousands of files includes these messages.
 */
const listGlobProblems = memoize(({ globs, roots, allowedRoots }: GlobScope): readonly string[] =>
  globs.flatMap((glob) => {
    const reason = findGlobProblem(glob, roots, allowedRoots);
    return reason === undefined
      ? []
      : `fieldOwnership.live.files: ${glob.length > 60 ? `${glob.slice(0, 60)}…` : glob} ${reason}`;
  }),
);

function isIndexedFileName(file: string): boolean {
  return /\.(?:ya?ml|gotmpl)$/.test(file) || kustomizationNames.includes(path.basename(file));
}

function findRoleInChart(
  file: string,
  isChart: (folder: string) => boolean,
): "values" | "chart" | "template" | undefined {
  const folder = path.dirname(file);
  const name = path.basename(file);
  if (name === "Chart.yaml") return "chart";
  if (/^values\b.*\.ya?ml$/.test(name) && isChart(folder)) return "values";
  return listTemplateFoldersAbove(folder).some((templatesFolder) => isChart(path.dirname(templatesFolder)))
    ? "template"
    : undefined;
}

/** Lists the possible locations of the Chart.yaml for a file in this folder. */
function listPossibleChartFiles(folder: string): readonly string[] {
  return [folder, ...listTemplateFoldersAbove(folder).map((templatesFolder) => path.dirname(templatesFolder))].flatMap(
    (chartFolder) => listPossiblePaths(chartFolder, ["Chart.yaml"]),
  );
}

function listTemplateFoldersAbove(folder: string): readonly string[] {
  return folder.includes("templates")
    ? listFolderAndAncestors(folder).filter((ancestor) => path.basename(ancestor) === "templates")
    : [];
}

function getChartFile(folder: string): string {
  return path.join(folder, "Chart.yaml");
}
