/** Resolves `helm.valueFiles`. Counterpart in Go: `getResolvedValueFiles` of the repo-server. */
import path from "node:path";
import { stringAt, stringsAt, type Value, valueAt } from "../../../../../shared/fieldpath/value.ts";
import { isSameRepository, joinWithin, type Repository, toSlashes } from "../../../../io/files/public.ts";
import type { ValuesSource } from "../../../render/helm/release.ts";
import { attachTemplateLocations, type LocatedValue } from "../../../render/locatedValues.ts";
import {
  createRenderProblemAt,
  isMissedForBackslash,
  refuseBackslash,
  throwFailureAt,
} from "../../../render/refusals.ts";
import { readInlineValues } from "../../chartValues.ts";
import type { SourceFolder, UnitWorkspace } from "../../discovery.ts";
import { parsePathGlob } from "../../globs.ts";
import { itemsAt, parseLocatedObjects } from "../../locatedFields.ts";
import { isDefaultBranch, mayBeThisRepository } from "../../sourceFolders.ts";
import { expandBuildVariables, listSources, openArgoSourceFolder, type SourceRenderRequest } from "./source.ts";

const urlSchemePattern = /^[a-z][a-z0-9+.-]*:\/\//i;
/** A `${NAME}` that is not part of Argo CD's build environment. */
const foreignVariablePattern = /(?<!\$)\$\{(?!ARGOCD_|KUBE_)\w/;
export const isGlob = (name: string): boolean => /[*?[]/.test(name) && !urlSchemePattern.test(name);

/** Lists a source's Helm values files that are in this repository, for the repository index. */
export async function findLocalValueFiles(
  source: Value,
  folder: string | undefined,
  application: Value,
  repository: Repository,
): Promise<readonly string[]> {
  const filesPerEntry = stringsAt(source, "helm", "valueFiles").map(async (entry) => {
    const { name, refSource } = parseValueFileEntry(entry, source, application);
    const isLocal =
      refSource === undefined
        ? folder !== undefined
        : mayBeThisRepository(stringAt(refSource, "repoURL"), repository.remoteUrls);
    if (!isLocal || urlSchemePattern.test(name)) return [];
    const file = await resolveLocalPath(name, folder ?? "", repository);
    return isGlob(name) ? ((await expandGlob(file, repository)) ?? []) : file;
  });
  return (await Promise.all(filesPerEntry)).flat();
}

export async function resolveValueFiles(
  request: SourceRenderRequest,
  folder: SourceFolder | undefined,
): Promise<readonly ValuesSource[]> {
  const entries: { readonly values: readonly ValuesSource[]; readonly isPattern: boolean }[] = [];
  for (const entry of itemsAt(request.source, "helm", "valueFiles"))
    entries.push({
      values: await resolveValueFileEntry(entry, request, folder),
      isPattern: isGlob(String(entry.value)),
    });
  // A values file that matches a glob and is also listed by name takes the position of the named entry.
  const explicitlyListedFiles = new Set(entries.flatMap(({ values, isPattern }) => (isPattern ? [] : values)));
  return [
    ...new Set(
      entries.flatMap(({ values, isPattern }) =>
        values.filter((value) => !isPattern || !explicitlyListedFiles.has(value)),
      ),
    ),
  ];
}

async function resolveValueFileEntry(
  entry: LocatedValue,
  request: SourceRenderRequest,
  folder: SourceFolder | undefined,
): Promise<readonly ValuesSource[]> {
  const { source, application, workspace } = request;
  const isOptional = valueAt(source.value, "helm", "ignoreMissingValueFiles") === true;
  const { name } = parseValueFileEntry(String(entry.value), source.value, application.value);
  if (urlSchemePattern.test(name) && !name.startsWith("https://"))
    return [{ unknown: `values from a ${name.split(":", 1)[0]}:// address` }];
  if (isFilledInBeforeApply(String(entry.value), workspace)) return [{ unknown: String(entry.value) }];
  const fileLocation = await locateValuesFile(entry, request, folder);
  const handleMissingFile = (): readonly ValuesSource[] =>
    isOptional
      ? []
      : throwFailureAt(
          entry,
          `the values file ${name} is not there`,
          "Correct the path, or set ignoreMissingValueFiles",
          {
            missingPath: fileLocation?.file ?? name,
          },
        );
  if (isGlob(name)) {
    const files =
      fileLocation?.isFetched === false ? await expandGlob(fileLocation.file, workspace.repository) : undefined;
    if (files === undefined) return [{ unknown: `the values files that match ${name}` }];
    return files.length > 0 ? files : handleMissingFile();
  }
  if (fileLocation === undefined) return [{ inChart: name.replace(/^\//, ""), optional: isOptional }];
  if (isOptional && (await isMissedForBackslash(name, fileLocation.file))) return [];
  await refuseBackslash(name, fileLocation.file, entry);
  const text = await workspace.readText(fileLocation.file, fileLocation.top, isOptional ? undefined : entry);
  if (text === undefined) return handleMissingFile();
  if (!fileLocation.isFetched) return [fileLocation.file];
  return parseLocatedObjects(fileLocation.file, text).flatMap(({ value }) =>
    readInlineValues(attachTemplateLocations(entry, value), workspace),
  );
}

/**
 * Whether a path has a `${NAME}` that another tool, such as envsubst or Flux, may replace before Argo CD sees it. Argo
 * CD itself would expand it to nothing. False if a parent unit is known to apply the Application without substitution.
 */
function isFilledInBeforeApply(name: string, { parentObject, hasUnknownVariables }: UnitWorkspace): boolean {
  return foreignVariablePattern.test(name) && (parentObject === undefined || hasUnknownVariables);
}

/** Resolves a values file to its path on disk; undefined for a file inside a chart from a registry. */
export async function locateValuesFile(
  entry: LocatedValue,
  request: SourceRenderRequest,
  folder: SourceFolder | undefined,
): Promise<{ readonly file: string; readonly top: string; readonly isFetched: boolean } | undefined> {
  const { source, application, workspace } = request;
  const { name, refSource } = parseValueFileEntry(String(entry.value), source.value, application.value);
  checkReference(entry, refSource, request);
  if (urlSchemePattern.test(name)) {
    const file = await workspace.resolveRemote({ kind: "file", url: name }, entry);
    return { file, top: path.dirname(file), isFetched: true };
  }
  const baseFolder = refSource === undefined ? folder : await openArgoSourceFolder(refSource, "", entry, workspace);
  if (baseFolder === undefined) return undefined;
  const isFetched = baseFolder.remote !== undefined;
  const file =
    isFetched && name.startsWith("/")
      ? joinWithin(baseFolder.top, name)
      : await resolveLocalPath(name, baseFolder.folder, workspace.repository);
  await workspace.assertReadable(file, baseFolder.top, entry, true);
  return { file, top: baseFolder.top, isFetched };
}

/**
 * Checks a `valueFiles` entry such as `$values/a.yaml` in an Application with several sources. The entry must name the
 * `ref` of a Git source, even if `ignoreMissingValueFiles` is set.
 */
function checkReference(
  entry: LocatedValue,
  refSource: Value | undefined,
  { source, application, workspace }: SourceRenderRequest,
): void {
  if (!/^\$[\w-]+\//.test(String(entry.value)) || itemsAt(application, "spec", "sources").length === 0) return;
  if (refSource === undefined)
    throwFailureAt(entry, "none of its sources has this ref", "Correct the name, or add a source with that ref");
  if (stringAt(refSource, "chart"))
    throwFailureAt(entry, "this ref names a chart, not a Git source", "Move the ref to a Git source");
  const url = stringAt(source.value, "repoURL") ?? "";
  const refUrl = stringAt(refSource, "repoURL") ?? "";
  const revisions = [source.value, refSource].map((one) => stringAt(one, "targetRevision"));
  if (
    !isSameRepository(url, refUrl) ||
    revisions[0] === revisions[1] ||
    revisions.every((name) => isDefaultBranch(name))
  )
    return;
  const reason = "Argo CD fails unless the chart and these values, which are in one repository, are at the same commit";
  workspace.reportOmission(createRenderProblemAt(entry, reason, "Give both sources the same targetRevision"));
}

/** Parses a `valueFiles` entry. For example, `$values/a.yaml` means `/a.yaml` in the source whose `ref` is `values`. */
function parseValueFileEntry(
  entry: string,
  source: Value,
  application: Value,
): { readonly name: string; readonly refSource: Value | undefined } {
  const [firstSegment = ""] = entry.split("/", 1);
  const refSource = firstSegment.startsWith("$")
    ? listSources(application).find((candidate) => stringAt(candidate, "ref") === firstSegment.slice(1))
    : undefined;
  return {
    name: expandBuildVariables(refSource === undefined ? entry : entry.slice(firstSegment.length), source, application),
    refSource,
  };
}

/** Resolves a values file path against `folder`, or against the repository root if it starts with a slash. */
async function resolveLocalPath(name: string, folder: string, repository: Repository): Promise<string> {
  return name.startsWith("/") ? ((await repository.resolvePath(name)) ?? "") : path.join(folder, name);
}

async function expandGlob(pattern: string, { top, listAllFiles }: Repository): Promise<readonly string[] | undefined> {
  const glob = parsePathGlob(toSlashes(path.relative(top, pattern)));
  return glob && (await listAllFiles()).filter(glob.test).map((name) => path.join(top, name));
}
