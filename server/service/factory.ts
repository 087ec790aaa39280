/** The one place that wires the disk, the catalog and the analysis together, for the editor and the command line alike. */

import { type CatalogOptions, createCatalog } from "../catalog/catalog.ts";
import { createWorkspaceFiles, type WorkspaceFilesOptions } from "../files/files.ts";
import { removeWorkspaceFromPath } from "../files/findProgram.ts";
import { toMountPath } from "../files/mounts.ts";
import type { Revision } from "../files/revision.ts";
import type { OwnershipService } from "../model/plan.ts";
import type { Session, SessionOptions } from "../model/session.ts";
import { createSharedKustomizeOutputs } from "../render/kustomize/sharedOutputs.ts";
import { createEditorRemoteSources, type EditorRemoteSources } from "./editorSources.ts";
import { createOwnershipService } from "./ownershipService.ts";
import type { Workspace } from "./selectUnits.ts";
import { createSession } from "./session.ts";

export interface WorkspaceOptions extends Omit<SessionOptions, "files" | "renderings" | "openService"> {
  readonly disk: WorkspaceFilesOptions;
  readonly catalog?: CatalogOptions;
  /** Called with each host that a session needs but may not download from. */
  readonly onHostNeeded?: (host: string) => void;
}

/** Creates a session, which analyzes open files incrementally as they are edited. */
export function openSession(options: WorkspaceOptions): Session {
  const sources: EditorRemoteSources = createEditorRemoteSources({
    env: options.catalog?.env ?? process.env,
    getWorkspaceState: () => ({
      settings: session.settings(),
      trusted: files.getWorkspaceScope().trusted,
      roots: files.getWorkspaceScope().repositoryRoots,
    }),
    onChange: () => session.filesChanged(),
    onConsentNeeded: (host) => options.onHostNeeded?.(host),
  });
  const { env, backgroundResolver, blockingResolver } = sources;
  const { files, catalog } = openWorkspace({ ...options, catalog: { sources: backgroundResolver, ...options.catalog, env } });
  const session: Session = createSession({
    ...options,
    files,
    renderings: catalog,
    openService: (serviceOptions) =>
      openOwnershipService({
        ...serviceOptions,
        catalog: { sources: blockingResolver, ...options.catalog, env },
        disk: { ...options.disk, roots: files.getWorkspaceScope().repositoryRoots },
      }),
  });
  return sources.wrapSession(session);
}

/** Creates a service, which plans whole apply units once instead of following edits. */
export function openOwnershipService(options: WorkspaceOptions): OwnershipService {
  const disk = { ...options.disk, assumesUnchangingDisk: true };
  const catalog = { ...options.catalog, sharedOutputs: createSharedKustomizeOutputs() };
  function openRevisionWorkspace(revision: Revision): Workspace {
    const { roots, repositoryRoots = roots } = disk;
    const toRevisionPath = (folder: string): string => toMountPath(revision, folder);
    // The revision's roots are elsewhere, so they would not keep a program in the working tree from being run.
    const env = options.catalog?.env ?? process.env;
    return openWorkspace({
      ...options,
      disk: { ...disk, roots: roots.map(toRevisionPath), repositoryRoots: repositoryRoots.map(toRevisionPath) },
      catalog: { ...catalog, env: { ...env, PATH: removeWorkspaceFromPath(repositoryRoots, env) } },
    });
  }
  return createOwnershipService(openWorkspace({ ...options, disk, catalog }), { ...options, openRevisionWorkspace });
}

function openWorkspace({ disk, catalog, settings, trusted }: WorkspaceOptions) {
  const files = createWorkspaceFiles({ ...disk, liveGlobs: settings["live.files"], trusted });
  return { files, catalog: createCatalog(files, catalog) };
}
