/**
 * Gives a deployer object without a namespace its tool's usual namespace in the simulated cluster. Without a namespace,
 * neither the object nor its inventory could be looked up.
 */
import { memoize } from "../../../shared/util/collections.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import { findDeployer } from "../../desiredState/deployers/public.ts";
import type { GitOpsObject, WorkspaceFiles } from "../../io/files/public.ts";

/** Memoized, because a session tells deployer objects apart by identity. */
export const placeDeployer: (deployer: GitOpsObject) => GitOpsObject = memoize(
  (deployer: GitOpsObject): GitOpsObject => {
    const namespace =
      deployer.namespace ?? findDeployer({ controller: deployer })?.getControllerKey?.(deployer).namespace;
    return namespace === deployer.namespace ? deployer : { ...deployer, namespace };
  },
);

export function withUsualNamespace(rendered: RenderedUnit): RenderedUnit {
  const { unit, deployer } = rendered;
  if (unit.deployer === undefined || deployer === undefined || deployer.namespace !== undefined) return rendered;
  const { namespace } = placeDeployer(unit.deployer);
  return {
    ...rendered,
    deployer: { ...deployer, namespace },
    unit: { ...unit, deployer: { ...unit.deployer, namespace } },
  };
}

/** Like `withUsualNamespace`, for manifests that are analyzed as written and take their deployer from the index. */
export function withUsualNamespaces(files: WorkspaceFiles): WorkspaceFiles {
  return {
    ...files,
    listAppliedFolders: (file) =>
      files
        .listAppliedFolders(file)
        .map((folder) => (folder.deployer ? { ...folder, deployer: placeDeployer(folder.deployer) } : folder)),
  };
}
