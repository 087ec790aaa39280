/** Opens the indexes and the catalog of a working tree and of its revisions. */

import { createWorkspaceFiles, type WorkspaceFilesOptions } from "../../io/files/files.ts";
import type { Revision } from "../../io/files/git/revision.ts";
import { toMountPath } from "../../io/files/mounts.ts";
import { removeWorkspaceFromPath } from "../../io/files/programs/findProgram.ts";
import { type CatalogOptions, createCatalog } from "../../repository/catalog/catalog.ts";
import type { Workspace } from "../../repository/catalog/model.ts";
import { createSharedHelmRuns } from "../../repository/render/helm/sharedRuns.ts";
import { createSharedKustomizeOutputs } from "../../repository/render/kustomize/sharedOutputs.ts";
import type { SessionOptions } from "../../unit/types/session.ts";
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
  const catalog = { sharedOutputs: createSharedKustomizeOutputs(), sharedHelmRuns: createSharedHelmRuns(), ...options.catalog };
  function openRevisionWorkspace(revision: Revision): Workspace {
    const { roots, repositoryRoots = roots } = disk;
    const toRevisionPath = (folder: string): string => toMountPath(revision, folder);
    // The revision's roots are elsewhere, so they would not keep a program in the working tree from being run.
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
