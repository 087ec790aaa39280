/** Resolves the `sourceRef` of a Flux Kustomization or chart to a folder. */
import path from "node:path";
import { listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { Repository } from "../../files/declarations.ts";
import { isWithin, listFolderAndAncestors } from "../../files/findFiles.ts";
import { isSameRepository, joinWithin } from "../../files/repository.ts";
import type { LocatedValue } from "../../render/locatedValues.ts";
import { refuseAt } from "../../render/refusals.ts";
import { readVersionField } from "../../render/versionFields.ts";
import type { SourceFolder, UnitWorkspace } from "../discovery.ts";
import { fieldAt } from "../locatedFields.ts";
import { mayBeOwnRepository, openGitFolder } from "../sourceFolders.ts";
import { traceArtifactPath } from "./generatedArtifacts.ts";

export function mentionsFlux(text: string): boolean {
  return /apiVersion["']?:[ \t]?["']?(?:kustomize|source|helm)\.(?:toolkit|extensions)\.fluxcd\.io\//.test(text);
}

/** Resolves a path in a Flux source to a folder of this repository, using the source objects as written, without a build. */
export async function findLocalFolder(written: Value | undefined, inSource: string, repository: Repository): Promise<string | undefined> {
  const { reference, path: sourcePath } = traceArtifactPath({ reference: written, path: inSource }, repository);
  const [kind = "GitRepository", name = ""] = [stringAt(reference, "kind"), stringAt(reference, "name")];
  const url = stringAt(repository.findObjects(kind, name)[0], "spec", "url");
  if (kind === "GitRepository") return mayBeOwnRepository(url, listOwnUrls(repository)) ? repository.resolve(sourcePath) : undefined;
  const isGenerated = kind === "ExternalArtifact" && repository.findObjects("ArtifactGenerator").length > 0;
  if (kind === "HelmRepository" || isGenerated || path.posix.join("/", sourcePath) === "/") return undefined;
  // An image or bucket is built from some repository. Only a path that names a folder here suggests that it is this one.
  const isOwn = name === "flux-system" || repository.remotes.some((remote) => isSameRepository(url ?? "", remote));
  // The repository's own image may be built from a subfolder, which then holds the declaring object too.
  const roots = isOwn ? listFolderAndAncestors(repository.folder).filter((folder) => isWithin(folder, repository.top)) : [];
  for (const folder of [await repository.resolve(sourcePath), ...roots.reverse().map((root) => joinWithin(root, sourcePath))])
    if (folder !== undefined && (await repository.exists(folder))) return folder;
  return undefined;
}

export function findSource(
  reference: LocatedValue | undefined,
  namespace: string | undefined,
  workspace: UnitWorkspace,
): Promise<LocatedValue | undefined> {
  const field = (name: string): string | undefined => stringAt(reference?.value, name);
  return workspace.findObject(field("kind") ?? "", field("name") ?? "", field("namespace") ?? namespace);
}

/** `settings` holds the `sourceRef`, and the path at `pathKey`. `namedSource`: the object that the `sourceRef` names. */
export async function openSourceFolder(
  settings: LocatedValue,
  pathKey: string,
  namedSource: LocatedValue | undefined,
  workspace: UnitWorkspace,
): Promise<SourceFolder> {
  const { repository } = workspace;
  const written = { reference: valueAt(settings.value, "sourceRef"), path: stringAt(settings.value, pathKey) ?? "" };
  const { reference, path: sourcePath } = traceArtifactPath(written, repository);
  const at = fieldAt(settings, pathKey) ?? settings;
  const kind = stringAt(reference, "kind") ?? "GitRepository";
  if (kind !== "GitRepository") {
    const folder = await findLocalFolder(reference, sourcePath, repository);
    if (folder !== undefined) return { folder, top: repository.top };
    refuseAt(
      at,
      `its files come from the ${kind} ${stringAt(reference, "name")}, and are not one folder of this repository`,
      "Check the repository that they are built from",
      "remote",
    );
  }
  const source =
    reference === written.reference
      ? namedSource
      : await workspace.findObject(kind, stringAt(reference, "name") ?? "", stringAt(reference, "namespace"));
  const spec = valueAt(source?.value, "spec");
  const url = stringAt(spec, "url");
  const selector = ["commit", "name", "semver", "tag", "branch"].find((name) => readVersionField(fieldAt(source, "spec", "ref", name)));
  const overlaps = (include: Value): boolean => {
    const target = stringAt(include, "toPath") ?? stringAt(include, "repository", "name") ?? "";
    const [a = "", b = ""] = [target, sourcePath].map((folderPath) => path.posix.join("/", folderPath, "/"));
    return a.startsWith(b) || b.startsWith(a);
  };
  if (listAt(spec, "include").some(overlaps))
    refuseAt(at, "its GitRepository includes another repository there", "Check the included repository itself", "remote");
  const ref = selector === undefined ? "master" : stringAt(spec, "ref", selector);
  return openGitFolder(
    { url, ref, rangeOf: selector === "semver" ? "flux" : undefined, path: sourcePath },
    listOwnUrls(repository),
    at,
    workspace,
  );
}

/** `flux bootstrap` writes the repository's own address into the GitRepository flux-system. */
function listOwnUrls({ remotes, findObjects }: Repository): readonly string[] {
  return [...remotes, ...findObjects("GitRepository", "flux-system").flatMap((source) => stringAt(source, "spec", "url") ?? [])];
}
