/**
 * Resolves a file's project config: only the nearest `.field-ownership.yaml` up to the workspace folder applies. All matching
 * rules are merged key by key, later ones winning. A rule that names a manager resets the apply options; severities, ignores and
 * names accumulate.
 */
import path from "node:path";
import { type Glob, parseGlob } from "../../shared/manifest/glob.ts";
import { createLineIndex } from "../../shared/manifest/lineIndex.ts";
import { type PathRule, type PathRules, type RulesProblem, readPathRules } from "../../shared/manifest/pathRules.ts";
import { listReleaseEntries, type ReleaseEntry, selectReleases } from "./configuredReleases.ts";
import { getDisplayName, listFolderAndAncestors, toSlashes } from "./findFiles.ts";
import { createParsedFiles } from "./parsedFiles.ts";
import type { OnUnread } from "./regularFile.ts";

export const projectConfigName = ".field-ownership.yaml";

/** The project config resolved for one file. */
export interface FileRules extends Omit<PathRule, "path"> {
  /** The path of the `.field-ownership.yaml`. */
  readonly file: string;
  /** The pattern that names the manager. */
  readonly managerPath?: string;
  /** Why the config is unusable, such as "clusters/.field-ownership.yaml, line 3: paths must be a list". */
  readonly error?: string;
  /** Messages about ignored entries, in the same format as `error`. */
  readonly warnings: readonly string[];
}

export interface ProjectConfigs {
  /** Loads the configs in these folders and their ancestors. */
  refresh(folders: Iterable<string>, repositoryRoots: readonly string[], within: readonly string[] | undefined): Promise<unknown>;
  /** `repositoryRoots`: the folders above which nothing is looked for; files outside of them have no rules. */
  getRules(file: string, repositoryRoots: readonly string[]): FileRules | undefined;
  /** The releases that a file of a chart, or a values file, is a part of, in the order of their entries. */
  listReleasesOf(file: string, repositoryRoots: readonly string[]): readonly ConfiguredRelease[];
  /** The releases whose chart and version this `.field-ownership.yaml` sets; none for any other file. */
  listRemoteReleasesIn(file: string, repositoryRoots: readonly string[]): readonly ConfiguredRelease[];
}

export interface ConfiguredRelease extends ReleaseEntry {
  readonly rules: FileRules;
  /** The text of the `.field-ownership.yaml`. */
  readonly text: string;
}

interface ProjectConfig extends PathRules {
  readonly patterns: readonly Glob[];
  readonly text: string;
}

const [maxBytes, maxTotalBytes] = [1024 * 1024, 64 * 1024 * 1024];

export function createProjectConfigs(onUnread: OnUnread): ProjectConfigs {
  const read = createParsedFiles({ parse: parseProjectConfig, maxBytes, maxTotalBytes, onUnread, unreadable: createUnreadableConfig });
  const releases = new WeakMap<ProjectConfig, readonly ConfiguredRelease[]>();

  function findNearest(file: string, repositoryRoots: readonly string[]): readonly [file: string, ProjectConfig] | readonly [] {
    if (read.isEmpty()) return [];
    for (const name of listCandidatePaths(path.dirname(file), getRootSet(repositoryRoots))) {
      const config = read.get(name);
      if (config !== undefined) return [name, config];
    }
    return [];
  }

  function listNearestReleases(file: string, repositoryRoots: readonly string[]): readonly ConfiguredRelease[] {
    const [configFile, config] = findNearest(file, repositoryRoots);
    if (configFile === undefined || config === undefined) return [];
    const all = releases.get(config) ?? listReleases(config, configFile, repositoryRoots);
    releases.set(config, all);
    return all;
  }

  const listReleasesOf: ProjectConfigs["listReleasesOf"] = (file, repositoryRoots) =>
    selectReleases(listNearestReleases(file, repositoryRoots), file);

  return {
    refresh(folders, repositoryRoots, within) {
      const files = new Set([...folders].flatMap((folder) => listCandidatePaths(folder, getRootSet(repositoryRoots))));
      return read.refresh(files, within);
    },
    getRules(file, repositoryRoots) {
      const [configFile, config] = findNearest(file, repositoryRoots);
      if (configFile === undefined || config === undefined) return undefined;
      // A values file belongs to the cluster and namespace of its release.
      const release = listReleasesOf(file, repositoryRoots).findLast(({ values }) => values.includes(file));
      const problems = listConfigProblems(config, getDisplayName(configFile, repositoryRoots));
      return release?.rules ?? { file: configFile, ...problems, ...mergeRules(config, matchEntries(config, configFile, file)) };
    },
    listReleasesOf,
    listRemoteReleasesIn: (file, repositoryRoots) =>
      listNearestReleases(file, repositoryRoots).filter(({ remote, rules }) => remote !== undefined && rules.file === file),
  };
}

function matchEntries({ patterns }: ProjectConfig, configFile: string, file: string): (index: number) => boolean {
  const name = toSlashes(path.relative(path.dirname(configFile), file));
  return (index) => patterns[index]?.test(name) === true;
}

function listReleases(config: ProjectConfig, file: string, repositoryRoots: readonly string[]): readonly ConfiguredRelease[] {
  const entries = listReleaseEntries(config.rules, path.dirname(file));
  const indexes = new Set(entries.map(({ index }) => index));
  const problems = listConfigProblems(config, getDisplayName(file, repositoryRoots));
  const byIdentity = new Map<string, ConfiguredRelease>();
  for (const entry of entries) {
    const matches = matchEntries(config, file, entry.anchor);
    // The entries of later releases of the same chart match too, but configure only those.
    const applies = (index: number): boolean => index === entry.index || (!(index > entry.index && indexes.has(index)) && matches(index));
    const rules = { file, ...problems, ...mergeRules(config, applies) };
    // A later entry for the same release replaces the earlier one.
    const identity = JSON.stringify([entry.anchor, entry.name, rules.namespace, rules.context]);
    byIdentity.delete(identity);
    byIdentity.set(identity, { ...entry, rules, text: config.text });
  }
  return [...byIdentity.values()];
}

/** Lists the candidate config paths for a folder, nearest first. */
function listCandidatePaths(folder: string, repositoryRoots: ReadonlySet<string>): readonly string[] {
  const folders = listFolderAndAncestors(folder);
  const highest = folders.findLastIndex((one) => repositoryRoots.has(normalizeCase(one)));
  return folders.slice(0, highest + 1).map((one) => path.join(one, projectConfigName));
}

/** Cached per array: the CLI can have thousands of repository roots, and every file looks them up. */
const rootSets = new WeakMap<readonly string[], ReadonlySet<string>>();

function getRootSet(repositoryRoots: readonly string[]): ReadonlySet<string> {
  const set = rootSets.get(repositoryRoots) ?? new Set(repositoryRoots.map((top) => normalizeCase(path.resolve(top))));
  rootSets.set(repositoryRoots, set);
  return set;
}

/** Normalizes case on Windows, where paths are case-insensitive and editors vary the drive letter. */
function normalizeCase(folder: string): string {
  return path.sep === "/" ? folder : folder.toLowerCase();
}

function parseProjectConfig(text: string): ProjectConfig {
  const { rules, problems } = readPathRules(text);
  return {
    text,
    rules,
    problems,
    patterns: rules.map((rule) => parseGlob(rule.path.replace(/^\.?\//, "").replace(/\/$/, "/**"))),
  };
}

/** An unreadable config could name any cluster, so its files are compared with none. */
function createUnreadableConfig(code: string): ProjectConfig {
  const message = `it cannot be read (${code})`;
  return { text: "", rules: [], patterns: [], problems: [{ severity: "error", message, range: { start: 0, end: 0 } }] };
}

function listConfigProblems({ text, problems }: ProjectConfig, name: string): Pick<FileRules, "error" | "warnings"> {
  const lines = createLineIndex(problems.length === 0 ? "" : text);
  const texts = (wanted: RulesProblem["severity"]): string[] =>
    problems
      .filter(({ severity }) => severity === wanted)
      .map(({ message, range }) => `${name}, line ${lines.positionAt(range.start).line + 1}: ${message}`);
  const [error] = texts("error");
  return { ...(error !== undefined && { error }), warnings: texts("warning") };
}

function mergeRules({ rules }: ProjectConfig, applies: (index: number) => boolean): Partial<FileRules> {
  let merged: Partial<FileRules> = {};
  for (const [index, { path: pattern, ...rule }] of rules.entries()) {
    if (!applies(index)) continue;
    const { applyWith: _with, force: _force, ...rest } = merged;
    const both = {
      ...((merged.severities || rule.severities) && { severities: { ...merged.severities, ...rule.severities } }),
      ...((merged.ignores || rule.ignores) && { ignores: [...(merged.ignores ?? []), ...(rule.ignores ?? [])] }),
      ...((merged.aliases || rule.aliases) && { aliases: { ...merged.aliases, ...rule.aliases } }),
      ...((merged.us || rule.us) && { us: [...(merged.us ?? []), ...(rule.us ?? [])] }),
    };
    merged = rule.manager === undefined ? { ...merged, ...rule, ...both } : { ...rest, ...rule, ...both, managerPath: pattern };
  }
  return merged;
}
