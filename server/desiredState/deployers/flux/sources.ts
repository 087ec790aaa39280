/** Resolves the `sourceRef` of a Flux Kustomization or chart to a folder. */
import path from "node:path";
import { listAt, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import {
  hasSameRepositoryName,
  isWithin,
  joinWithin,
  listFolderAndAncestors,
  type Repository,
} from "../../../io/files/public.ts";
import type { LocatedValue } from "../../render/locatedValues.ts";
import { readVersionField, throwRenderErrorAt } from "../../render/refusals.ts";
import type { SourceFolder, UnitWorkspace } from "../discovery.ts";
import { fieldAt } from "../locatedFields.ts";
import { mayBeThisRepository, openGitFolder } from "../sourceFolders.ts";
import { traceArtifactPath } from "./generatedArtifacts.ts";

export function mentionsFlux(text: string): boolean {
  return /apiVersion["']?:[ \t]?["']?(?:kustomize|source|helm)\.(?:toolkit|extensions)\.fluxcd\.io\//.test(text);
}

/**
 * Resolves a path in a Flux source to a folder of this repository, using the source objects as written, without a
 * build.
 */
export async function findLocalFolder(
  sourceRef: Value | undefined,
  pathInSource: string,
  repository: Repository,
): Promise<string | undefined> {
  const { reference, path: sourcePath } = traceArtifactPath({ reference: sourceRef, path: pathInSource }, repository);
  const kind = stringAt(reference, "kind") ?? "GitRepository";
  const name = stringAt(reference, "name") ?? "";
  const url = stringAt(repository.findObjects(kind, name)[0], "spec", "url");
  if (kind === "GitRepository")
    return mayBeThisRepository(url, listOwnRepositoryUrls(repository)) ? repository.resolvePath(sourcePath) : undefined;
  const isGenerated = kind === "ExternalArtifact" && repository.findObjects("ArtifactGenerator").length > 0;
  if (kind === "HelmRepository" || isGenerated || path.posix.join("/", sourcePath) === "/") return undefined;
  // An OCI image or bucket may be built from any repository. Assume that it is this one only if the path names an
  // existing folder here.
  const isOwnRepository =
    name === "flux-system" || repository.remoteUrls.some((remote) => hasSameRepositoryName(url ?? "", remote));
  // This repository's OCI image may be built from a subfolder, so also try each folder above the declaring object as
  // the root.
  const candidateRoots = isOwnRepository
    ? listFolderAndAncestors(repository.folder).filter((folder) => isWithin(folder, repository.top))
    : [];
  for (const folder of [
    await repository.resolvePath(sourcePath),
    ...candidateRoots.reverse().map((root) => joinWithin(root, sourcePath)),
  ])
    if (folder !== undefined && (await repository.exists(folder))) return folder;
  return undefined;
}

export function findFluxSourceObject(
  reference: LocatedValue | undefined,
  namespace: string | undefined,
  workspace: UnitWorkspace,
): Promise<LocatedValue | undefined> {
  const kind = stringAt(reference?.value, "kind") ?? "";
  const name = stringAt(reference?.value, "name") ?? "";
  return workspace.findObject(kind, name, stringAt(reference?.value, "namespace") ?? namespace);
}

/**
 * Opens the folder that a Flux object points to. `referringSpec` holds the `sourceRef` and, at `pathKey`, the path.
 * `namedSource` is the object that the `sourceRef` names.
 */
export async function openSourceFolder(
  referringSpec: LocatedValue,
  pathKey: string,
  namedSource: LocatedValue | undefined,
  workspace: UnitWorkspace,
): Promise<SourceFolder> {
  const { repository } = workspace;
  const declaredPath = {
    reference: valueAt(referringSpec.value, "sourceRef"),
    path: stringAt(referringSpec.value, pathKey) ?? "",
  };
  const { reference, path: sourcePath } = traceArtifactPath(declaredPath, repository);
  const pathField = fieldAt(referringSpec, pathKey) ?? referringSpec;
  const kind = stringAt(reference, "kind") ?? "GitRepository";
  if (kind !== "GitRepository") {
    // The pipeline that builds an image or fills a bucket may add files.
    workspace.markSourceUncertain(`that the ${kind} has other files than this repository`);
    const folder = await findLocalFolder(reference, sourcePath, repository);
    if (folder !== undefined) return { folder, top: repository.top };
    throwRenderErrorAt(
      pathField,
      `its files come from the ${kind} ${stringAt(reference, "name")}, and are not one folder of this repository`,
      "Check the repository that they are built from",
      "remote",
    );
  }
  const source =
    reference === declaredPath.reference
      ? namedSource
      : await workspace.findObject(kind, stringAt(reference, "name") ?? "", stringAt(reference, "namespace"));
  const spec = valueAt(source?.value, "spec");
  const url = stringAt(spec, "url");
  const refKey = ["commit", "name", "semver", "tag", "branch"].find((name) =>
    readVersionField(fieldAt(source, "spec", "ref", name)),
  );
  const overlapsSourcePath = (include: Value): boolean => {
    const includeTarget = stringAt(include, "toPath") ?? stringAt(include, "repository", "name") ?? "";
    const includeFolder = path.posix.join("/", includeTarget, "/");
    const sourceFolder = path.posix.join("/", sourcePath, "/");
    return includeFolder.startsWith(sourceFolder) || sourceFolder.startsWith(includeFolder);
  };
  if (listAt(spec, "include").some(overlapsSourcePath))
    throwRenderErrorAt(
      pathField,
      "its GitRepository includes another repository there",
      "Check the included repository itself",
      "remote",
    );
  if (listAt(spec, "include").length > 0 || reference !== declaredPath.reference)
    workspace.markSourceUncertain("files that its source takes from another");
  const ref = refKey === undefined ? "master" : stringAt(spec, "ref", refKey);
  return openGitFolder(
    {
      url,
      ref,
      path: sourcePath,
      isParentsSource: isSourceOf(workspace.parentObject, reference),
      readBy: { tool: "Flux", form: "archive" },
      rangeOf: refKey === "semver" ? "flux" : undefined,
      isPinned: refKey === "name" ? ref?.startsWith("refs/tags/") : refKey !== undefined && refKey !== "branch",
      readsSubmodules: spec === undefined || valueAt(spec, "recurseSubmodules") === true ? "all" : undefined,
    },
    listOwnRepositoryUrls(repository),
    pathField,
    workspace,
  );
}

/**
 * Lists this repository's URLs: its Git remotes, and the URL that `flux bootstrap` writes into the GitRepository
 * flux-system.
 */
function listOwnRepositoryUrls({ remoteUrls, findObjects }: Repository): readonly string[] {
  return [
    ...remoteUrls,
    ...findObjects("GitRepository", "flux-system").flatMap((source) => stringAt(source, "spec", "url") ?? []),
  ];
}

/**
 * Whether `reference` names the same source as the parent's `sourceRef`. False if `reference` has no namespace, since
 * it may then mean a different source of that name, in the namespace of the object that holds the reference.
 */
function isSourceOf(parent: Value | undefined, reference: Value | undefined): boolean {
  const own = valueAt(parent, "spec", "sourceRef");
  const namespace = stringAt(own, "namespace") ?? stringAt(parent, "metadata", "namespace");
  const hasSameName = ["kind", "name"].every((key) => stringAt(own, key) === stringAt(reference, key));
  return hasSameName && namespace !== undefined && stringAt(reference, "namespace") === namespace;
}
