/** The remote entries of a kustomization. They are looked up in the source cache, so kustomize itself never sees one. */
import { isWithin } from "../../files/findFiles.ts";
import { joinWithin } from "../../files/repository.ts";
import type { RemoteSource } from "../../sources/model.ts";
import { type LocatedValue, locateValue } from "../locatedValues.ts";
import { type Refusal, Refused, type Rendering, type Source } from "../model.ts";
import { refuseAt } from "../refusals.ts";
import type { RenderContext } from "../renderer.ts";

export interface RemoteEntries {
  /** The cached file or folder. Throws `Refused`. */
  resolve(address: string, at: LocatedValue): Promise<string>;
  /** The fetched checkout or file that a path lies in; undefined for the user's own. */
  findRoot(file: string): string | undefined;
  /** Moves all locations in fetched files to the entries that name them. */
  relocate(rendering: Rendering): Rendering;
}

export function createRemoteEntries({ sources, signal }: RenderContext): RemoteEntries {
  const entries = new Map<string, LocatedValue>();
  const notes = new Set<string>();
  return {
    async resolve(address, at) {
      const { source, folder } = parseRemoteEntry(address);
      const found = await sources?.resolve(source, signal);
      if (found === undefined) {
        const { file, value } = locateValue(at);
        throw new Refused("remote", `${address} is elsewhere, and nothing is fetched. Copy it into the repository`, file, value);
      }
      if (found.state === "missing") refuseAt(at, found.reason, found.nextStep, "remote");
      if (found.note !== undefined) notes.add(found.note);
      if (!entries.has(found.path)) entries.set(found.path, at);
      return joinWithin(found.path, folder);
    },
    findRoot: (file) => [...entries.keys()].find((root) => isWithin(file, root)),
    relocate(rendering) {
      // Relocate later entries first: one may be inside an earlier checkout.
      const moved = [...entries].reduceRight((one, [root, at]) => relocateInto(one, root, at, true), rendering);
      return notes.size === 0 ? moved : { ...moved, notes: [...(moved.notes ?? []), ...notes] };
    },
  };
}

/**
 * Moves locations below a fetched path to the line that names it, so that no finding or fix points into the cache. `isBase`: a
 * kustomization names the path, and can therefore patch its objects.
 */
export function relocateInto(rendering: Rendering, root: string, at: LocatedValue, isBase = false): Rendering {
  const location = locateValue(at);
  const fetched = new Set([...rendering.files.keys()].filter((file) => isWithin(file, root)));
  const moveSource = (source: Source): Source =>
    fetched.has(source.file)
      ? {
          ...location,
          isText: false,
          around: undefined,
          isDeclaration: true,
          writtenBy: source.writtenBy ?? source,
          ...(isBase && { inRemoteBase: source.inRemoteBase ?? source }),
        }
      : source;
  const moveRefusal = (refusal: Refusal): Refusal =>
    isWithin(refusal.file, root) ? { ...refusal, file: location.file, range: location.value } : refusal;
  const { objects, refusal, leftOut } = rendering;
  return {
    ...rendering,
    objects: objects.map((object) => ({
      ...object,
      ...(object.chartEntry && fetched.has(object.chartEntry.file) && { chartEntry: { ...object.chartEntry, isFetched: true } }),
      sources: new Map([...object.sources].map(([field, source]) => [field, moveSource(source)])),
    })),
    ...(refusal && { refusal: moveRefusal(refusal) }),
    ...(leftOut && { leftOut: leftOut.map(moveRefusal) }),
  };
}

/** Counterpart in Go: `NewRepoSpecFromURL`. kustomize tries an address as a file and then as a repository; here its form decides. */
export function parseRemoteEntry(address: string): { readonly source: RemoteSource; readonly folder: string } {
  const [base = "", query] = address.replace(/^git::/i, "").split("?", 2);
  const parameters = new URLSearchParams(query);
  const ref = parameters.get("ref") || parameters.get("version");
  const url = base.replace(/^(?:www\.)?github\.com[/:]/i, "https://github.com/");
  const [host = ""] = /^(?:[a-z]+:\/\/[^/]*\/|[\w.-]+@[^:/]*[:/])/i.exec(url) ?? [];
  const rest = url.slice(host.length);
  const marker = /_git\/[^/]+/.exec(rest) ?? /(?=\/\/)/.exec(rest) ?? /\.git(?=\/|$)/.exec(rest);
  if (/^https?:/.test(base) && marker === null && !parameters.has("ref") && /\.(?:ya?ml|json)$/.test(rest))
    return { source: { kind: "file", url: address }, folder: "" };
  const end = marker === null ? rest.split("/", 2).join("/").length : marker.index + marker[0].length;
  return { source: { kind: "git", url: host + rest.slice(0, end), ...(ref && { ref }) }, folder: rest.slice(end).replace(/^\/+/, "") };
}
