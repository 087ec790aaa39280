/**
 * Resolves the remote entries of a kustomization from the download cache, so that kustomize itself never sees a remote
 * address.
 */
import { isWithin, joinWithin } from "../../../io/files/public.ts";
import type { RemoteSource } from "../../../io/remoteSources/public.ts";
import { type LocatedValue, locateValue } from "../locatedValues.ts";
import type { FieldSource, Rendering, RenderProblem } from "../model.ts";
import { throwRenderErrorAt } from "../refusals.ts";
import type { RenderContext } from "../renderer.ts";
import { throwInputError } from "./inputFiles.ts";

export interface RemoteResourceResolver {
  /** Returns the path of a remote address's file or folder in the download cache. Throws `RenderError`. */
  resolve(address: string, entry: LocatedValue): Promise<string>;
  /** Returns the fetched checkout or file that contains a path; undefined for the user's own files. */
  findFetchedRoot(file: string): string | undefined;
  /** Moves all locations in fetched files to the entries that name them. */
  relocateFetchedSources(rendering: Rendering): Rendering;
}

export function createRemoteResourceResolver({ sources, signal }: RenderContext): RemoteResourceResolver {
  const entriesByFetchedPath = new Map<string, LocatedValue>();
  const notes = new Set<string>();
  return {
    async resolve(address, entry) {
      const { source, folder } = parseRemoteResourceUrl(address);
      const resolvedSource = await sources?.resolve(source, signal);
      if (resolvedSource === undefined)
        throwInputError(
          "remote",
          `${address} is elsewhere, and nothing is fetched. Copy it into the repository`,
          entry,
        );
      if (resolvedSource.state === "missing")
        throwRenderErrorAt(entry, resolvedSource.reason, resolvedSource.nextStep, "remote");
      if (resolvedSource.note !== undefined) notes.add(resolvedSource.note);
      if (!entriesByFetchedPath.has(resolvedSource.path)) entriesByFetchedPath.set(resolvedSource.path, entry);
      return joinWithin(resolvedSource.path, folder);
    },
    findFetchedRoot: (file) => [...entriesByFetchedPath.keys()].find((root) => isWithin(file, root)),
    relocateFetchedSources(rendering) {
      // Relocate in reverse order. A remote entry may itself be written in a checkout that was fetched earlier, so that
      // its location has to be relocated again.
      const relocatedRendering = [...entriesByFetchedPath].reduceRight(
        (partlyRelocated, [root, entry]) => relocateSourcesToEntry(partlyRelocated, root, entry, true),
        rendering,
      );
      return notes.size === 0
        ? relocatedRendering
        : { ...relocatedRendering, notes: [...(relocatedRendering.notes ?? []), ...notes] };
    },
  };
}

/**
 * Moves locations below a fetched path to the line that names it, so that no finding or fix points into the cache.
 * `isBase`: a kustomization names the path, and can therefore patch its objects.
 */
export function relocateSourcesToEntry(
  rendering: Rendering,
  root: string,
  entry: LocatedValue,
  isBase = false,
): Rendering {
  const location = locateValue(entry);
  const fetchedFiles = new Set([...rendering.files.keys()].filter((file) => isWithin(file, root)));
  const declaration = { ...location, isText: false, around: undefined, isDeclaration: true } as const;
  const moveSource = (source: FieldSource): FieldSource => {
    const { file, writtenBy = source, remoteBaseSource = source } = source;
    return fetchedFiles.has(file) ? { ...declaration, writtenBy, ...(isBase && { remoteBaseSource }) } : source;
  };
  const moveRefusal = (refusal: RenderProblem): RenderProblem =>
    isWithin(refusal.file, root) ? { ...refusal, file: location.file, range: location.value } : refusal;
  const { objects, refusal, leftOut } = rendering;
  return {
    ...rendering,
    objects: objects.map((object) => ({
      ...object,
      ...(object.chartEntry &&
        fetchedFiles.has(object.chartEntry.file) && { chartEntry: { ...object.chartEntry, isFetched: true } }),
      sources: new Map([...object.sources].map(([field, source]) => [field, moveSource(source)])),
    })),
    ...(refusal && { refusal: moveRefusal(refusal) }),
    ...(leftOut && { leftOut: leftOut.map(moveRefusal) }),
  };
}

/**
 * Parses a remote address into its source and subfolder. kustomize tries an address as a file and then as a repository,
 * whereas this decides by its syntax. Counterpart in Go: `NewRepoSpecFromURL`.
 */
export function parseRemoteResourceUrl(address: string): { readonly source: RemoteSource; readonly folder: string } {
  const [base = "", query] = address.replace(/^git::/i, "").split("?", 2);
  const parameters = new URLSearchParams(query);
  const ref = parameters.get("ref") || parameters.get("version");
  const url = base.replace(/^(?:www\.)?github\.com[/:]/i, "https://github.com/");
  const [host = ""] = /^(?:[a-z]+:\/\/[^/]*\/|[\w.-]+@[^:/]*[:/])/i.exec(url) ?? [];
  const urlPath = url.slice(host.length);
  const repositoryEndMatch = /_git\/[^/]+/.exec(urlPath) ?? /(?=\/\/)/.exec(urlPath) ?? /\.git(?=\/|$)/.exec(urlPath);
  if (
    /^https?:/.test(base) &&
    repositoryEndMatch === null &&
    !parameters.has("ref") &&
    /\.(?:ya?ml|json)$/.test(urlPath)
  )
    return { source: { kind: "file", url: address }, folder: "" };
  const repositoryEnd =
    repositoryEndMatch === null
      ? urlPath.split("/", 2).join("/").length
      : repositoryEndMatch.index + repositoryEndMatch[0].length;
  return {
    source: { kind: "git", url: host + urlPath.slice(0, repositoryEnd), ...(ref && { ref }) },
    folder: urlPath.slice(repositoryEnd).replace(/^\/+/, ""),
  };
}
