/**
 * Resolves a file's project config: only the nearest `.field-ownership.yaml` up to the workspace folder applies. All
 * matching rules are merged key by key, later ones winning. A rule that names a manager resets the apply options;
 * severities, ignores, names, `outOfScope` and `dataKinds` accumulate.
 */

import path from "node:path";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { type Glob, parseGlob } from "../../../shared/manifest/glob.ts";
import { createLineIndex } from "../../../shared/manifest/lineIndex.ts";
import {
  type ParsedPathRules,
  type PathRule,
  type ProjectConfigProblem,
  parsePathRules,
} from "../../../shared/manifest/pathRules.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { listReleaseEntries, type ReleaseEntry, selectReleasesUsingFile } from "./configuredReleases.ts";
import { getDisplayName, listFolderAndAncestors, toSlashes } from "./findFiles.ts";
import { createParsedFileCache } from "./parsedFiles.ts";
import { joinName, toAbsolutePath } from "./paths.ts";
import type { UnreadableFileHandler } from "./regularFile.ts";
import { listPossiblePaths } from "./regularFile.ts";

export const projectConfigName = ".field-ownership.yaml";

/** The project config resolved for one file. */
export interface ResolvedProjectConfig extends Omit<PathRule, "path"> {
  /** The path of the `.field-ownership.yaml`. */
  readonly file: string;
  /** The helmfile that names `context`, if one does. That is where the release is deployed, whatever a setting says. */
  readonly contextFile?: string;
  /** The path pattern of the entry that sets the field manager. */
  readonly managerPath?: string;
  /** Why the config is unusable, such as "clusters/.field-ownership.yaml, line 3: paths must be a list". */
  readonly error?: string;
  /** Messages about ignored entries, in the same format as `error`. */
  readonly warnings: readonly string[];
}

export interface ProjectConfigs {
  /** Loads the configs in these folders and their ancestors. */
  refresh(folders: Iterable<string>, allowedRoots: readonly string[] | undefined): Promise<unknown>;
  /**
   * Returns the `.field-ownership.yaml` settings for a file. The search stops at the repository roots; a file outside
   * them has no rules.
   */
  getRules(file: string): ResolvedProjectConfig | undefined;
  /**
   * Lists the releases in `.field-ownership.yaml` that use this chart file or values file, in the order of their
   * entries.
   */
  listConfiguredReleases(file: string): readonly ConfiguredRelease[];
  /** Lists all releases of the `.field-ownership.yaml` that applies to this file, or that it is. */
  listReleasesOfConfig(file: string): readonly ConfiguredRelease[];
  /**
   * Lists the releases of remote charts whose chart and version are set in this `.field-ownership.yaml`. Empty for any
   * other file.
   */
  listRemoteReleasesIn(file: string): readonly ConfiguredRelease[];
}

export interface ConfiguredRelease extends ReleaseEntry {
  readonly rules: ResolvedProjectConfig;
  /** The text of the `.field-ownership.yaml`. */
  readonly text: string;
}

interface ProjectConfig extends ParsedPathRules {
  readonly file: string;
  readonly pathGlobs: readonly Glob[];
  readonly text: string;
}

const maxBytes = maxFileBytes.projectConfig;
const maxTotalBytes = 64 * 1024 * 1024;

export function createProjectConfigs(
  onUnread: UnreadableFileHandler,
  getRepositoryRoots: () => readonly string[],
): ProjectConfigs {
  const configFiles = createParsedFileCache({
    parse: parseProjectConfig,
    maxBytes,
    maxTotalBytes,
    onUnread,
    createUnreadableValue: createUnreadableConfig,
  });
  const getReleases = memoize((config: ProjectConfig) => listReleases(config, getRepositoryRoots()));

  function findNearestConfig(file: string): ProjectConfig | undefined {
    if (configFiles.isEmpty()) return undefined;
    const folders = listCandidateFolders(path.dirname(file), getRootSet(getRepositoryRoots()));
    return folders.map((folder) => configFiles.get(joinName(folder, projectConfigName))).find(Boolean);
  }

  function listNearestConfigReleases(file: string): readonly ConfiguredRelease[] {
    const config = findNearestConfig(toAbsolutePath(file));
    return config === undefined ? [] : getReleases(config);
  }

  const listConfiguredReleases = (file: string): readonly ConfiguredRelease[] =>
    selectReleasesUsingFile(listNearestConfigReleases(file), toAbsolutePath(file));

  return {
    refresh(folders, allowedRoots) {
      const candidateFolders = new Set(
        [...folders].flatMap((folder) => listCandidateFolders(folder, getRootSet(getRepositoryRoots()))),
      );
      const files = [...candidateFolders].flatMap((folder) => listPossiblePaths(folder, [projectConfigName]));
      return configFiles.refresh(files, allowedRoots);
    },
    getRules(givenFile) {
      const file = toAbsolutePath(givenFile);
      const config = findNearestConfig(file);
      if (config === undefined) return undefined;
      // A values file takes the rules of its release, including the cluster and namespace.
      const release = listConfiguredReleases(file).findLast(({ values }) => values.includes(file));
      if (release !== undefined) return release.rules;
      return {
        ...describeConfig(config, getRepositoryRoots()),
        ...mergeConfigEntries(config, createEntryMatcher(config, file)),
      };
    },
    listConfiguredReleases,
    listReleasesOfConfig: listNearestConfigReleases,
    listRemoteReleasesIn: (file) =>
      listNearestConfigReleases(file).filter(
        ({ remote, rules }) => remote !== undefined && rules.file === path.resolve(file),
      ),
  };
}

function createEntryMatcher({ pathGlobs, file: configFile }: ProjectConfig, file: string): (index: number) => boolean {
  const relativePath = toSlashes(path.relative(path.dirname(configFile), file));
  return (index) => pathGlobs[index]?.test(relativePath) === true;
}

function listReleases(config: ProjectConfig, repositoryRoots: readonly string[]): readonly ConfiguredRelease[] {
  const entries = listReleaseEntries(config.rules, path.dirname(config.file));
  const releaseIndexes = new Set(entries.map(({ index }) => index));
  const description = describeConfig(config, repositoryRoots);
  const releasesByIdentity = new Map<string, ConfiguredRelease>();
  for (const entry of entries) {
    const matchesAnchor = createEntryMatcher(config, entry.anchor);
    // Skip later entries that define other releases of the same chart: their paths match too, but they configure only
    // their own release.
    const appliesToRelease = (index: number): boolean =>
      index === entry.index || (!(index > entry.index && releaseIndexes.has(index)) && matchesAnchor(index));
    // Several releases may share a chart, so an entry that names an object can pick one by its values file.
    const valuesMatchers = entry.values.map((file) => createEntryMatcher(config, file));
    const namedIgnores = config.rules.flatMap(({ ignores = [] }, index) =>
      valuesMatchers.some((matches) => matches(index)) ? ignores.filter(({ object }) => object !== undefined) : [],
    );
    const merged = mergeConfigEntries(config, appliesToRelease);
    const ignores = [...(merged.ignores ?? []), ...namedIgnores];
    const rules = { ...description, ...merged, ...(ignores.length > 0 && { ignores }) };
    // A later entry for the same release replaces the earlier one.
    const identity = JSON.stringify([entry.anchor, entry.name, rules.namespace, rules.context]);
    releasesByIdentity.delete(identity);
    releasesByIdentity.set(identity, { ...entry, rules, text: config.text });
  }
  return [...releasesByIdentity.values()];
}

/** Lists the folders whose config may apply to a folder, nearest first. */
function listCandidateFolders(folder: string, repositoryRoots: ReadonlySet<string>): readonly string[] {
  const folders = listFolderAndAncestors(folder);
  const outermostRootIndex = folders.findLastIndex((ancestor) => repositoryRoots.has(normalizeCase(ancestor)));
  return folders.slice(0, outermostRootIndex + 1);
}

/** Cached per array: the CLI can have thousands of repository roots, and every file looks them up. */
const getRootSet = memoize(
  (roots: readonly string[]): ReadonlySet<string> => new Set(roots.map((root) => normalizeCase(path.resolve(root)))),
);

/** Normalizes case on Windows, where paths are case-insensitive and editors vary the drive letter. */
function normalizeCase(folder: string): string {
  return path.sep === "/" ? folder : folder.toLowerCase();
}

function parseProjectConfig(text: string, file: string): ProjectConfig {
  const { rules, problems } = parsePathRules(text);
  const pathGlobs = rules.map((rule) => parseGlob(rule.path.replace(/^\.?\//, "").replace(/\/$/, "/**")));
  return { file, text, rules, problems, pathGlobs };
}

/**
 * An unreadable config could name any cluster, so it is reported as an error and the files that it covers are not
 * compared with a cluster.
 */
function createUnreadableConfig(reason: string, file: string): ProjectConfig {
  const message = `it cannot be read (${reason})`;
  return {
    file,
    text: "",
    rules: [],
    pathGlobs: [],
    problems: [{ severity: "error", message, range: { start: 0, end: 0 } }],
  };
}

function describeConfig(
  { file, text, problems }: ProjectConfig,
  repositoryRoots: readonly string[],
): ResolvedProjectConfig {
  const displayName = getDisplayName(file, repositoryRoots);
  const lineIndex = createLineIndex(problems.length === 0 ? "" : text);
  const formatProblems = (wantedSeverity: ProjectConfigProblem["severity"]): string[] =>
    problems
      .filter(({ severity }) => severity === wantedSeverity)
      .map(({ message, range }) => `${displayName}, line ${lineIndex.positionAt(range.start).line + 1}: ${message}`);
  const [error] = formatProblems("error");
  return { file, ...(error !== undefined && { error }), warnings: formatProblems("warning") };
}

function mergeConfigEntries(
  { rules }: ProjectConfig,
  isEntryApplicable: (index: number) => boolean,
): Partial<ResolvedProjectConfig> {
  let mergedRules: Partial<ResolvedProjectConfig> = {};
  for (const [index, { path: pattern, ...rule }] of rules.entries()) {
    if (!isEntryApplicable(index)) continue;
    const { applyWith: _with, force: _force, ...withoutApplyOptions } = mergedRules;
    const accumulatedFields = {
      ...((mergedRules.severities || rule.severities) && {
        severities: { ...mergedRules.severities, ...rule.severities },
      }),
      ...((mergedRules.ignores || rule.ignores) && {
        ignores: [...(mergedRules.ignores ?? []), ...(rule.ignores ?? [])],
      }),
      ...((mergedRules.aliases || rule.aliases) && { aliases: { ...mergedRules.aliases, ...rule.aliases } }),
      ...((mergedRules.outOfScope || rule.outOfScope) && {
        outOfScope: [...(mergedRules.outOfScope ?? []), ...(rule.outOfScope ?? [])],
      }),
      ...((mergedRules.dataKinds || rule.dataKinds) && { dataKinds: { ...mergedRules.dataKinds, ...rule.dataKinds } }),
      ...((mergedRules.roles || rule.roles) && { roles: { ...mergedRules.roles, ...rule.roles } }),
      ...((mergedRules.us || rule.us) && { us: [...(mergedRules.us ?? []), ...(rule.us ?? [])] }),
    };
    mergedRules =
      rule.manager === undefined
        ? { ...mergedRules, ...rule, ...accumulatedFields }
        : { ...withoutApplyOptions, ...rule, ...accumulatedFields, managerPath: pattern };
  }
  return mergedRules;
}
