/** Resolves `helm.valueFiles`. Counterpart in Go: `getResolvedValueFiles` of the repo-server. */
import path from "node:path";
import { stringAt, textsAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { Repository } from "../../files/declarations.ts";
import { isWithin, toSlashes } from "../../files/findFiles.ts";
import { joinWithin } from "../../files/repository.ts";
import type { ValuesSource } from "../../render/helm/release.ts";
import { attachExpandedValues, type LocatedValue } from "../../render/locatedValues.ts";
import { refuseAt } from "../../render/refusals.ts";
import { readInlineValues } from "../chartValues.ts";
import type { SourceFolder } from "../discovery.ts";
import { parsePathGlob } from "../globs.ts";
import { itemsAt, parseObjects } from "../locatedFields.ts";
import { mayBeOwnRepository } from "../sourceFolders.ts";
import { expandBuildVariables, listSources, openRepository, type SourceRequest } from "./source.ts";

const hasScheme = /^[a-z][a-z0-9+.-]*:\/\//i;
const isGlob = (name: string): boolean => /[*?[]/.test(name);

/** The values files of a source that lie in this repository, for the index. */
export async function findLocalValueFiles(
  source: Value,
  folder: string | undefined,
  application: Value,
  repository: Repository,
): Promise<readonly string[]> {
  const found = textsAt(source, "helm", "valueFiles").map(async (entry) => {
    const { name, reference } = parseEntry(entry, source, application);
    const isLocal = reference === undefined ? folder !== undefined : mayBeOwnRepository(stringAt(reference, "repoURL"), repository.remotes);
    if (!isLocal || hasScheme.test(name)) return [];
    const file = await resolveLocal(name, folder ?? "", repository);
    return isGlob(name) ? ((await expandGlob(file, repository)) ?? []) : file;
  });
  return (await Promise.all(found)).flat();
}

export async function resolveValueFiles(request: SourceRequest, folder: SourceFolder | undefined): Promise<readonly ValuesSource[]> {
  const entries: { readonly values: readonly ValuesSource[]; readonly isPattern: boolean }[] = [];
  for (const entry of itemsAt(request.source, "helm", "valueFiles"))
    entries.push({ values: await resolveEntry(entry, request, folder), isPattern: isGlob(String(entry.value)) });
  // A file that is also listed by name keeps that position.
  const explicit = new Set(entries.flatMap(({ values, isPattern }) => (isPattern ? [] : values)));
  return [...new Set(entries.flatMap(({ values, isPattern }) => values.filter((value) => !isPattern || !explicit.has(value))))];
}

async function resolveEntry(
  entry: LocatedValue,
  request: SourceRequest,
  folder: SourceFolder | undefined,
): Promise<readonly ValuesSource[]> {
  const { source, application, workspace } = request;
  const optional = valueAt(source.value, "helm", "ignoreMissingValueFiles") === true;
  const { name } = parseEntry(String(entry.value), source.value, application.value);
  if (hasScheme.test(name) && !name.startsWith("https://")) return [{ unknown: `values from a ${name.split(":", 1)[0]}:// address` }];
  const located = await locateFile(entry, request, folder);
  const missing = (): readonly ValuesSource[] =>
    optional ? [] : refuseAt(entry, `the values file ${name} is not there`, "Correct the path, or set ignoreMissingValueFiles");
  if (isGlob(name) && !hasScheme.test(name)) {
    const files = located?.isFetched === false ? await expandGlob(located.file, workspace.repository) : undefined;
    return files === undefined ? [{ unknown: `the values files that match ${name}` }] : files.length > 0 ? files : missing();
  }
  if (located === undefined) return [{ inChart: name.replace(/^\//, ""), optional }];
  const text = await workspace.readText(located.file, located.top);
  if (text === undefined) return missing();
  if (!located.isFetched) return [located.file];
  return parseObjects(located.file, text).flatMap(({ value }) => readInlineValues(attachExpandedValues(entry, value), workspace));
}

/** Reads the file of a `fileParameters` entry; undefined if it is not available. */
export async function readFileParameter(
  entry: LocatedValue,
  request: SourceRequest,
  folder: SourceFolder | undefined,
): Promise<string | undefined> {
  const located = await locateFile(entry, request, folder);
  return located && request.workspace.readText(located.file, located.top);
}

/** Resolves a values file to its path on disk; undefined for a file inside a chart from a registry. */
async function locateFile(
  entry: LocatedValue,
  { source, application, workspace }: SourceRequest,
  folder: SourceFolder | undefined,
): Promise<{ readonly file: string; readonly top: string; readonly isFetched: boolean } | undefined> {
  const { name, reference } = parseEntry(String(entry.value), source.value, application.value);
  if (hasScheme.test(name)) {
    const file = await workspace.resolveRemote({ kind: "file", url: name }, entry);
    return { file, top: path.dirname(file), isFetched: true };
  }
  const base = reference === undefined ? folder : await openRepository(reference, "", entry, workspace);
  if (base === undefined) return undefined;
  const isFetched = base.remote !== undefined;
  const file = isFetched && name.startsWith("/") ? joinWithin(base.top, name) : await resolveLocal(name, base.folder, workspace.repository);
  if (!isWithin(file, base.top)) refuseAt(entry, `${name} lies outside of the repository`, "Move the file into the repository", "outside");
  return { file, top: base.top, isFetched };
}

/** `$values/a.yaml` is `/a.yaml` in the source whose `ref` is `values`. */
function parseEntry(entry: string, source: Value, application: Value): { readonly name: string; readonly reference: Value | undefined } {
  const [first = ""] = entry.split("/", 1);
  const reference = first.startsWith("$")
    ? listSources(application).find((candidate) => stringAt(candidate, "ref") === first.slice(1))
    : undefined;
  return { name: expandBuildVariables(reference === undefined ? entry : entry.slice(first.length), source, application), reference };
}

/** A leading slash means the repository root. */
async function resolveLocal(name: string, folder: string, repository: Repository): Promise<string> {
  return name.startsWith("/") ? ((await repository.resolve(name)) ?? "") : path.join(folder, name);
}

async function expandGlob(pattern: string, { top, listFiles }: Repository): Promise<readonly string[] | undefined> {
  const glob = parsePathGlob(toSlashes(path.relative(top, pattern)));
  return glob && (await listFiles()).filter(glob.test).map((name) => path.join(top, name));
}
