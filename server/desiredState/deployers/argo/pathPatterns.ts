/**
 * Lists the paths that an Application or an ApplicationSet may read, as they are written: with templates, variables and
 * wildcards.
 */
import path from "node:path";
import { isList, isMap, listAt, stringAt, stringsAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { Repository } from "../../../io/files/public.ts";
import { mayBeThisRepository } from "../sourceFolders.ts";
import { listSources } from "./sources/source.ts";

/** The parameter in which a Git generator gives the folder that it has found. */
const generatedFolderPattern = /^\{\{ ?(?:(?:\w{1,60}\.)?path|\.(?:\w{1,60}\.)?path\.path) ?\}\}/;
const maxGeneratorPatterns = 100;

/**
 * Lists the paths that an Application may read besides its declared sources: those with templates, variables or
 * wildcards, and the files of `fileParameters` and kustomize `patches`.
 */
export function listApplicationPatterns(application: Value, repository: Repository): readonly string[] {
  const listUndeclared = (source: Value): readonly string[] => [
    ...listSourcePaths(source).filter((name) => /\{\{|\$|\*/.test(name)),
    ...resolveInSource(source, [
      ...listPathsAt(source, "helm", "fileParameters"),
      ...listPathsAt(source, "kustomize", "patches"),
    ]),
  ];
  return listLocalSources(application, repository).flatMap(listUndeclared);
}

/** Lists the path patterns that an ApplicationSet may read. Used if its Applications cannot be generated locally. */
export function listSetPatterns(applicationSet: Value, repository: Repository): readonly string[] {
  const spec = valueAt(applicationSet, "spec");
  const generators = listNested(spec, "git").filter((generator) => mayBeLocal(generator, repository));
  const directories = generators.flatMap((generator) => listPathsAt(generator, "directories"));
  const files = generators.flatMap((generator) => listPathsAt(generator, "files"));
  const folders = [...directories, ...files.map(path.posix.dirname)];
  function expandFolder(source: Value): readonly Value[] {
    const sourcePath = stringAt(source, "path") ?? "";
    if (!isMap(source) || folders.length === 0 || folders.length > maxGeneratorPatterns) return [source];
    if (!generatedFolderPattern.test(sourcePath)) return [source];
    return folders.map((folder) =>
      new Map(source).set(
        "path",
        sourcePath.replace(generatedFolderPattern, () => folder),
      ),
    );
  }
  const sources = listNested(spec, "template").flatMap((template) => listLocalSources(template, repository));
  const sourcePaths = sources
    .flatMap(expandFolder)
    .flatMap((source) => [
      ...listSourcePaths(source),
      ...resolveInSource(source, listPathsAt(source, "helm", "fileParameters")),
    ]);
  const isBelowGeneratedFolder = (name: string): boolean =>
    folders.length > 0 && generatedFolderPattern.test(name) && !name.includes("..");
  const patterns = [...directories, ...files, ...sourcePaths.filter((name) => !isBelowGeneratedFolder(name))];
  return /\bpath\b["']?:|valueFiles/.test(stringAt(spec, "templatePatch") ?? "") ? [...patterns, "*"] : patterns;
}

/**
 * Lists the sources that may be in this repository. For a remote chart, keeps only its `helm` options, and only if a
 * `ref` source may supply values from this repository.
 */
function listLocalSources(application: Value, repository: Repository): readonly Value[] {
  const sources = listSources(application);
  const hasLocalValues = sources.some(
    (source) => stringAt(source, "ref") !== undefined && mayBeLocal(source, repository),
  );
  return sources.flatMap((source) => {
    if (mayBeLocal(source, repository) && !stringAt(source, "chart")) return [source];
    return hasLocalValues ? [new Map([["helm", valueAt(source, "helm") ?? null]])] : [];
  });
}

function mayBeLocal(source: Value, { remoteUrls }: Repository): boolean {
  const url = stringAt(source, "repoURL");
  return url?.includes("{{") === true || mayBeThisRepository(url, remoteUrls);
}

function listSourcePaths(source: Value): readonly string[] {
  const names = [...stringsAt(source, "helm", "valueFiles"), ...stringsAt(source, "kustomize", "components")];
  const sourcePath = stringAt(source, "path");
  const paths = resolveInSource(source, names);
  return sourcePath ? [sourcePath, ...paths] : paths;
}

/**
 * Resolves a source's file names to paths in the repository. A name is relative to the source's `path`, unless it
 * starts with `/` or with a reference such as `$values/`, which both mean a repository's root.
 */
function resolveInSource(source: Value, names: readonly string[]): readonly string[] {
  const sourcePath = stringAt(source, "path");
  return names.flatMap((name) => {
    if (/^\$[\w-]+\//.test(name)) return name.slice(name.indexOf("/") + 1);
    if (sourcePath === undefined || name.includes("://")) return [];
    return name.startsWith("/") ? name.slice(1) : path.posix.join(sourcePath, name);
  });
}

function listPathsAt(value: Value, ...keys: readonly string[]): readonly string[] {
  return listAt(value, ...keys)
    .filter((entry) => valueAt(entry, "exclude") !== true)
    .flatMap((entry) => stringAt(entry, "path") ?? []);
}

/** Lists the values of a key at any depth, since generators nest and may bring their own template. */
function listNested(value: Value | undefined, key: string): readonly Value[] {
  if (!isMap(value) && !isList(value)) return [];
  const own = valueAt(value, key);
  const nested = [...value.values()].flatMap((child) => (child === own ? [] : listNested(child, key)));
  return own === undefined ? nested : [own, ...nested];
}
