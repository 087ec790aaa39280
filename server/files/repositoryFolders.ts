/**
 * Which folder the objects of Flux and Argo CD mean by a path: it starts at the top of a repository, which may be another one than that in which they
 * stand, or of an artifact that Flux puts together from folders.
 */
import { stat } from "node:fs/promises";
import path from "node:path";
import { listAt, stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { foldersFrom, isWithin, levelsBetween } from "./findFiles.ts";
import { inTime, readRegularFile } from "./regularFile.ts";

export interface RepositoryFolders {
  /** The top of the repository in which a file lies. */
  topOf(file: string): Promise<string>;
  /** The folder that an object in a file means; empty where that is not here. `settings`: what the object says of it. */
  find(named: string, settings: Value, file: string): Promise<string>;
}

/** A Flux `GitRepository` or `ArtifactGenerator`. */
interface FluxSource {
  readonly file: string;
  readonly value: Value;
}

export function createRepositoryFolders(repositoryRoots: readonly string[], sources: readonly FluxSource[]): RepositoryFolders {
  const known = new Map<string, Promise<boolean>>();
  const isThere = (place: string): Promise<boolean> => {
    const found = known.get(place) ?? inTime(() => stat(place)).then(Boolean, () => false);
    known.set(place, found);
    return found;
  };
  const firstThere = async (places: readonly string[]): Promise<number> => {
    for (const [index, place] of places.entries()) if (await isThere(place)) return index;
    return -1;
  };
  const remotes = new Map<string, Promise<readonly string[]>>();
  const remotesOf = (repository: string): Promise<readonly string[]> => {
    const found = remotes.get(repository) ?? remotesIn(path.join(repository, ".git", "config"));
    remotes.set(repository, found);
    return found;
  };

  /** Where paths may start. Who opened only a part of a repository has no hint where its top is: it may be any folder above. */
  async function startsFor(
    file: string,
  ): Promise<{ readonly starts: readonly string[]; readonly within: string; readonly isTop: boolean }> {
    const around = foldersFrom(path.dirname(file));
    const open = around.findIndex((folder) => repositoryRoots.includes(folder));
    const within = around[Math.max(0, open)] ?? "";
    const repository = around[await firstThere(around.slice(0, Math.max(0, open) + 1).map((folder) => path.join(folder, ".git")))];
    return { starts: repository === undefined ? around.slice(Math.max(0, open)) : [repository], within, isTop: repository !== undefined };
  }

  return {
    topOf: async (file) => (await startsFor(file)).starts[0] ?? "",
    async find(named, settings, file) {
      const { starts, within, isTop } = await startsFor(file);
      const [top = ""] = starts;
      const url = stringAt(settings, "repoURL") ?? repositoryOf(settings, sources);
      const own = url === undefined || !isTop ? [] : await remotesOf(top);
      if (url !== undefined && own.length > 0 && !own.includes(nameOf(url))) return "";
      const here = copiedFrom(named, settings, file, sources);
      // Images and buckets hold a part of some repository, of which the path tells something only if it names a folder.
      const kind = stringAt(settings, "sourceRef", "kind") ?? "";
      if (["OCIRepository", "Bucket"].includes(kind) && path.posix.join("/", here) === "/") return "";
      // Whatever leads out of the repository leads nowhere.
      const folders = starts.map((start) => path.resolve(start, `.${path.join(path.sep, here)}`));
      const inside = folders.filter((folder) => isWithin(folder, within));
      return inside[Math.max(0, await firstThere(inside))] ?? "";
    },
  };
}

/** The names of the repositories from which this one is cloned: a fork keeps its name. */
async function remotesIn(config: string): Promise<readonly string[]> {
  const text = await readRegularFile(config, 64 * 1024).then(
    (content) => content.toString("utf8"),
    () => "",
  );
  return [...text.matchAll(/^[ \t]*url[ \t]*=(.*)$/gm)].map(([, url = ""]) => nameOf(url.trim()));
}

function nameOf(url: string): string {
  const name = url.split(/[/:]/).findLast((part) => part !== "") ?? "";
  return name.replace(/\.git$/, "").toLowerCase();
}

/** The address of the repository that a Flux Kustomization names. */
function repositoryOf(settings: Value, sources: readonly FluxSource[]): string | undefined {
  const [kind, name] = [stringAt(settings, "sourceRef", "kind"), stringAt(settings, "sourceRef", "name")];
  const found = sources.find(({ value }) => kind === stringAt(value, "kind") && name === stringAt(value, "metadata", "name"));
  return found && stringAt(found.value, "spec", "url");
}

/** The path in the repository of what lies at a path in an artifact; the path itself where there is no artifact. */
function copiedFrom(named: string, settings: Value, file: string, sources: readonly FluxSource[]): string {
  if (stringAt(settings, "sourceRef", "kind") !== "ExternalArtifact") return named;
  const generators = sources.filter(({ value }) => stringAt(value, "kind") === "ArtifactGenerator");
  const nearest = generators.toSorted((a, b) => levelsBetween(file, a.file) - levelsBetween(file, b.file));
  const artifacts = nearest.flatMap(({ value }) => listAt(value, "spec", "artifacts"));
  const artifact = artifacts.find((one) => stringAt(one, "name") === stringAt(settings, "sourceRef", "name"));
  const wanted = path.posix.join("/", named);
  for (const copy of listAt(artifact, "copy")) {
    const [from, to] = [stringAt(copy, "from"), stringAt(copy, "to")].map((text = "") => path.posix.join("/", text.replace(/^@[^/]*/, "")));
    const rest = path.posix.relative(to ?? "", wanted);
    if (from?.endsWith("/**") === true && !rest.startsWith("..")) return path.posix.join(from.slice(0, -2), rest);
  }
  return named;
}
