/** The one place that wires the disk, the catalog and the analysis together, for the editor and the command line alike. */

import { type CatalogOptions, createCatalog } from "../catalog/catalog.ts";
import { createFiles, type FilesOptions } from "../files/files.ts";
import type { OwnershipService } from "../model/plan.ts";
import type { Session, SessionOptions } from "../model/session.ts";
import { createEditorSources, type EditorSources } from "./editorSources.ts";
import { createOwnershipService } from "./ownershipService.ts";
import { createSession } from "./session.ts";

export interface WorkspaceOptions extends Omit<SessionOptions, "files" | "renderings" | "openService"> {
  readonly disk: FilesOptions;
  readonly catalog?: CatalogOptions;
  /** Called with each host that a session needs but may not download from. */
  readonly onHostNeeded?: (host: string) => void;
}

/** Creates a session, which analyzes open files incrementally as they are edited. */
export function openSession(options: WorkspaceOptions): Session {
  const sources: EditorSources = createEditorSources({
    env: options.catalog?.env ?? process.env,
    getWorkspaceState: () => ({ settings: session.settings(), trusted: files.getScope().trusted, roots: files.getScope().repositoryRoots }),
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
      openService({
        ...serviceOptions,
        catalog: { sources: blockingResolver, ...options.catalog, env },
        disk: { ...options.disk, roots: files.getScope().repositoryRoots },
      }),
  });
  return sources.attach(session);
}

/** Creates a service, which plans whole apply units once instead of following edits. */
export function openService(options: WorkspaceOptions): OwnershipService {
  return createOwnershipService(openWorkspace({ ...options, disk: { ...options.disk, isDiskFixed: true } }), options);
}

function openWorkspace({ disk, catalog, settings, trusted }: WorkspaceOptions) {
  const files = createFiles({ ...disk, liveGlobs: settings["live.files"], trusted });
  return { files, catalog: createCatalog(files, catalog) };
}
