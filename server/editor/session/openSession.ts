/** Wires the disk, the catalog, the analysis and the editor's queries together. */

import { createContentStore } from "../../applyPlan/openFiles/public.ts";
import type { QueryContext } from "../../applyPlan/queries/public.ts";
import { createUnitSession } from "../../applyPlan/session/session.ts";
import type { SessionOptions } from "../../applyPlan/types/public.ts";
import { createSharedKustomizeOutputs } from "../../desiredState/render/public.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import { createKubercReader } from "../../io/cluster/config/kubercSupport.ts";
import type { RemoteSourceResolver } from "../../io/remoteSources/public.ts";
import { openOwnershipService, openWorkspace, type WorkspaceOptions } from "../../repositoryPlan/planner/public.ts";
import { withChanges } from "../background/changeSession.ts";
import { createLiveReads } from "../background/liveReads.ts";
import { withKubectlEdits } from "../kubectlEdit/editSession.ts";
import { createEditorQueries } from "../queries/queries.ts";
import { withSetupQuestions } from "../setup/setupSession.ts";
import { createEditorRemoteSources, type EditorRemoteSources } from "./editorSources.ts";
import type { Session } from "./model.ts";

interface EditorOptions extends WorkspaceOptions {
  /** Called with each host that the session needs but may not download from. */
  readonly onHostNeeded?: (host: string) => void;
  /** Plans the user's Git changes in the background, and gives open files their verdicts from that plan. */
  readonly followsChanges?: boolean;
}

/** Each plan of the user's changes builds all changed overlays, of which a keystroke may reach only one. */
const maxKeptOverlays = 64;

/** Creates a session, which analyzes open files incrementally as they are edited. */
export function openSession(options: EditorOptions): Session {
  const sources: EditorRemoteSources = createEditorRemoteSources({
    env: options.catalog?.env ?? process.env,
    getWorkspaceState: () => ({
      settings: fileSession.settings(),
      trusted: files.getWorkspaceScope().trusted,
      roots: files.getWorkspaceScope().repositoryRoots,
    }),
    onChange() {
      session.filesChanged();
      // Invalidate the whole result of Check Workspace. A finished download changes no workspace file, so it is unknown
      // which units were waiting for it.
      session.store?.check.invalidate();
    },
    onConsentNeeded: (host) => options.onHostNeeded?.(host),
  });
  const { env, backgroundResolver, blockingResolver } = sources;
  const catalogOptions = { ...options.catalog, env, sharedOutputs: createSharedKustomizeOutputs(maxKeptOverlays) };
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
    ...(liveReads && { sharedDryRuns: liveReads.dryRuns }),
    ...(options.followsChanges && { sharedNamespaceSearches: new LRUCache({ max: 256, ttl: 60_000 }) }),
    contentStore: createContentStore(),
    files,
    readKubectlDefaults: createKubercReader(() => ({ env, roots: files.getWorkspaceScope().repositoryRoots })),
    renderings: catalog,
    readsReleasesOfObjects: true,
    hidesValues: true,
    openService: (serviceOptions) => openOwnershipService(toWorkspaceOptions(serviceOptions, blockingResolver)),
  });
  const getOptions = (): WorkspaceOptions => toWorkspaceOptions(fileSession.getServiceOptions(), backgroundResolver);
  const session: Session =
    liveReads === undefined
      ? fileSession
      : withSetupQuestions(withChanges(fileSession, getOptions, liveReads), fileSession.queryContext);
  return sources.wrapSession(withKubectlEdits(session, fileSession.queryContext));
}

/** Adds the editor's queries to a unit session. */
export function createSession(options: SessionOptions): Session & { readonly queryContext: QueryContext } {
  const unitSession = createUnitSession(options);
  return { ...unitSession, ...createEditorQueries(unitSession.queryContext) };
}
