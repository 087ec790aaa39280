/** Opens the indexes and the catalog of a working tree and of its revisions. */

import type { SessionOptions } from "../../applyPlan/types/public.ts";
import { type CatalogOptions, createCatalog, type Workspace } from "../../desiredState/catalog/public.ts";
import { createSharedHelmRuns, createSharedKustomizeOutputs } from "../../desiredState/render/public.ts";
import {
  createWorkspaceFiles,
  type Revision,
  removeWorkspaceFromPath,
  toMountPath,
  type WorkspaceFilesOptions,
} from "../../io/files/public.ts";
import type { ServiceOptions } from "../selection/openUnitTree.ts";

export interface WorkspaceOptions extends Omit<SessionOptions, "files" | "renderings" | "openService"> {
  readonly disk: WorkspaceFilesOptions;
  readonly catalog?: CatalogOptions;
}

export interface ServiceWorkspaces extends Pick<ServiceOptions, "openRevisionWorkspace"> {
  readonly head: Workspace;
}

export function openWorkspace({ disk, catalog, settings, trusted }: WorkspaceOptions): Workspace & {
  readonly catalog: ReturnType<typeof createCatalog>;
} {
  const files = createWorkspaceFiles({ ...disk, liveGlobs: settings["live.files"], trusted });
  return { files, catalog: createCatalog(files, catalog) };
}

export function openServiceWorkspaces(options: WorkspaceOptions): ServiceWorkspaces {
  const disk = { ...options.disk, assumesUnchangingDisk: true };
  const catalog = {
    sharedOutputs: createSharedKustomizeOutputs(),
    sharedHelmRuns: createSharedHelmRuns(),
    ...options.catalog,
  };
  function openRevisionWorkspace(revision: Revision): Workspace {
    const { roots, repositoryRoots = roots } = disk;
    const toRevisionPath = (folder: string): string => toMountPath(revision, folder);
    // Remove the working tree's folders from PATH here. The revision's workspace removes only its own roots, which are
    // in a mount, so it would still allow a program from the working tree to run.
    const env = options.catalog?.env ?? process.env;
    return openWorkspace({
      ...options,
      disk: {
        ...disk,
        roots: roots.map(toRevisionPath),
        ...(disk.repositoryRoots && { repositoryRoots: repositoryRoots.map(toRevisionPath) }),
      },
      catalog: { ...catalog, env: { ...env, PATH: removeWorkspaceFromPath(repositoryRoots, env) } },
    });
  }
  return { head: openWorkspace({ ...options, disk, catalog }), openRevisionWorkspace };
}
