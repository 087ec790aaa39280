/** The one place that wires the disk, the catalog and the analysis together, for the editor and the command line alike. */

import { withChanges } from "../../editor/background/changeSession.ts";
import { createLiveReads } from "../../editor/background/liveReads.ts";
import { createEditorRemoteSources, type EditorRemoteSources } from "../../editor/session/editorSources.ts";
import type { RemoteSourceResolver } from "../../io/remoteSources/model.ts";
import { createSharedKustomizeOutputs } from "../../repository/render/kustomize/sharedOutputs.ts";
import { createSession } from "../../unit/session/session.ts";
import type { OwnershipService } from "../../unit/types/plan.ts";
import type { Session, SessionOptions } from "../../unit/types/session.ts";
import { createOwnershipService } from "./ownershipService.ts";
import { openServiceWorkspaces, openWorkspace, type WorkspaceOptions } from "./workspaces.ts";

interface EditorOptions extends WorkspaceOptions {
  /** Called with each host that the session needs but may not download from. */
  readonly onHostNeeded?: (host: string) => void;
  /** Plans the user's Git changes in the background, and gives open files their verdicts from that plan. */
  readonly followsChanges?: boolean;
}

/** Creates a session, which analyzes open files incrementally as they are edited. */
export function openSession(options: EditorOptions): Session {
  const sources: EditorRemoteSources = createEditorRemoteSources({
    env: options.catalog?.env ?? process.env,
    getWorkspaceState: () => ({
      settings: fileSession.settings(),
      trusted: files.getWorkspaceScope().trusted,
      roots: files.getWorkspaceScope().repositoryRoots,
    }),
    onChange: () => session.filesChanged(),
    onConsentNeeded: (host) => options.onHostNeeded?.(host),
  });
  const { env, backgroundResolver, blockingResolver } = sources;
  const catalogOptions = { ...options.catalog, env, sharedOutputs: createSharedKustomizeOutputs() };
  const { files, catalog } = openWorkspace({ ...options, catalog: { sources: backgroundResolver, ...catalogOptions } });
  const toWorkspaceOptions = (serviceOptions: SessionOptions, resolver: RemoteSourceResolver): WorkspaceOptions => ({
    ...serviceOptions,
    catalog: { sources: resolver, ...catalogOptions },
    disk: { ...options.disk, roots: files.getWorkspaceScope().repositoryRoots },
  });
  const liveReads = options.followsChanges ? createLiveReads(options.now) : undefined;
  const { cluster: loadCluster } = options;
  const fileSession = createSession({
    ...options,
    ...(liveReads && loadCluster && { cluster: () => loadCluster().then(liveReads.observe) }),
    files,
    renderings: catalog,
    openService: (serviceOptions) => openOwnershipService(toWorkspaceOptions(serviceOptions, blockingResolver)),
  });
  const getOptions = (): WorkspaceOptions => toWorkspaceOptions(fileSession.getServiceOptions(), backgroundResolver);
  const session: Session = liveReads === undefined ? fileSession : withChanges(fileSession, getOptions, liveReads);
  return sources.wrapSession(session);
}

/** Creates a service, which plans whole apply units once instead of following edits. */
export function openOwnershipService(options: WorkspaceOptions): OwnershipService {
  const { head, openRevisionWorkspace } = openServiceWorkspaces(options);
  return createOwnershipService(head, { ...options, openRevisionWorkspace });
}
