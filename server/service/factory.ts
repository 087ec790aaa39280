/** The one place that wires the disk, the catalog and the analysis together, for the editor and the command line alike. */
import { type CatalogOptions, createCatalog } from "../catalog/catalog.ts";
import { createFiles, type FilesOptions } from "../files/files.ts";
import type { OwnershipService } from "../model/plan.ts";
import type { Session, SessionOptions } from "../model/session.ts";
import { createOwnershipService } from "./ownershipService.ts";
import { createSession } from "./session.ts";

export interface WorkspaceOptions extends Omit<SessionOptions, "files" | "renderings" | "openService"> {
  readonly disk: FilesOptions;
  readonly catalog?: CatalogOptions;
}

/** A session follows open files as they are edited. */
export function openSession(options: WorkspaceOptions): Session {
  const { files, catalog } = openWorkspace(options);
  return createSession({
    ...options,
    files,
    renderings: catalog,
    openService: (current) =>
      openService({ ...current, catalog: options.catalog ?? {}, disk: { ...options.disk, roots: files.reach().repositoryRoots } }),
  });
}

/** A service plans whole units once. */
export function openService(options: WorkspaceOptions): OwnershipService {
  return createOwnershipService(openWorkspace(options), options);
}

function openWorkspace({ disk, catalog, settings, trusted }: WorkspaceOptions) {
  const files = createFiles({ ...disk, liveGlobs: settings["live.files"], trusted });
  return { files, catalog: createCatalog(files, catalog) };
}
