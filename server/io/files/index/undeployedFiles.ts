/**
 * Finds the manifests that are in or beside the folders that a GitOps controller deploys, but that no controller reads.
 * A file elsewhere in the repository is not reported, since it may be applied with kubectl.
 */
import path from "node:path";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import type { UndeployedFile } from "../../../../shared/manifest/model.ts";
import { groupByEachKey, memoize } from "../../../../shared/util/collections.ts";
import { getDisplayName, isWithin, listFolderAndAncestors, toSlashes } from "../findFiles.ts";
import type { ApplyDeclaration } from "./declarations.ts";
import type { RepositoryIndex } from "./repositoryIndex.ts";

/** Folders of these names are usually applied by hand, or never. */
const manualFolderPattern =
  /^(?:\..*|(?:.*[-_])?(?:bootstrap|install|setup|init|manual|kubectl|argo-?cd|flux-system|examples?|samples?|tests?|docs?|hack|scripts|local|dev|archived?|disabled)(?:[-_].*)?)$/i;

/**
 * Explains why no GitOps controller deploys a manifest. Returns undefined if the manifest may be applied in some other
 * way. Call it only for a manifest that no deployer applies.
 *
 * `isListed` means that a kustomization lists the file. Such a kustomization may be for a cluster without GitOps.
 */
export function explainUndeployedFile(
  file: string,
  isListed: boolean,
  index: RepositoryIndex,
  repositoryRoots: readonly string[],
): UndeployedFile | undefined {
  const root = repositoryRoots.find((candidate) => isWithin(file, candidate));
  const { hasUnknownSources, bySourceParent } = indexSources(index.listUnrenderedDeclarations());
  if (root === undefined || bySourceParent.size === 0 || hasUnknownSources) return undefined;
  const folders = listFolderAndAncestors(path.dirname(file)).filter(
    (folder) => folder !== root && isWithin(folder, root),
  );
  const declared = index.findDeclaredIn(file);
  for (const [depth, folder] of folders.entries()) {
    const name = toSlashes(getDisplayName(folder, repositoryRoots));
    const reader = index.findNaming(folder).find((declaration) => readsManifests(declaration, folder));
    if (reader !== undefined) {
      // A deployer object whose source is a folder above its own file is a bootstrap object, which is applied by hand.
      const isBootstrap = declared.some(({ sources }) => sources.some((source) => source.folder === folder));
      const hasKustomization = index.existsIn(folder);
      return isBootstrap || (depth === 0 && !hasKustomization)
        ? undefined
        : explainUnreadSubfolder(reader, name, hasKustomization);
    }
    if (manualFolderPattern.test(path.basename(folder))) return undefined;
  }
  const [folder] = folders;
  const parent = folder && path.dirname(folder);
  if (parent === undefined || parent === root || isListed || declared.length > 0) return undefined;
  const neighbour = bySourceParent.get(parent)?.[0];
  if (neighbour === undefined || folders.some((ancestor) => index.findNaming(ancestor).length > 0)) return undefined;
  const kind = stringAt(neighbour.value, "kind");
  return {
    reason: `no ${kind} has its folder as a source`,
    advice: `Add one, like ${kind} ${neighbour.name}`,
    isInSource: false,
  };
}

function explainUnreadSubfolder(
  { value, name, tool }: ApplyDeclaration,
  folderName: string,
  hasKustomization: boolean,
): UndeployedFile {
  const reader = `${stringAt(value, "kind")} ${name}`;
  if (tool === "argo" && !hasKustomization)
    return {
      reason: `${reader} reads ${folderName}, but not its subfolders`,
      advice: "Add a source for it, or set directory.recurse: true",
      isInSource: true,
    };
  return {
    reason: `${reader} builds ${folderName}, and no kustomization there lists it`,
    advice: "List it under resources",
    isInSource: true,
  };
}

function readsManifests({ deployer, sources }: ApplyDeclaration, folder: string): boolean {
  return (
    deployer !== undefined &&
    sources.some((source) => source.folder === folder && !["chart", "opaque"].includes(source.readMode))
  );
}

const indexSources = memoize((declarations: readonly ApplyDeclaration[]) => ({
  hasUnknownSources: declarations.some(
    ({ sources, isIncomplete, renderBlocker }) => isIncomplete || (renderBlocker && sources.length === 0),
  ),
  bySourceParent: groupByEachKey(declarations, (declaration) =>
    declaration.sources.flatMap(({ folder }) =>
      folder !== undefined && readsManifests(declaration, folder) ? path.dirname(folder) : [],
    ),
  ),
}));
