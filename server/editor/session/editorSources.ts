/**
 * Provides remote source resolvers and tool paths for an editor session, in which settings and workspace trust can
 * change at any time.
 */

import type { Settings } from "../../../shared/settings.ts";
import { toolPathEnvVariables } from "../../io/files/public.ts";
import {
  createSourceResolver,
  type FetchingSourceResolver,
  type RemoteSourceResolver,
  type SourceLookupResult,
} from "../../io/remoteSources/public.ts";
import type { Session } from "./model.ts";

export interface EditorRemoteSourcesOptions {
  readonly env: NodeJS.ProcessEnv;
  readonly getWorkspaceState: () => {
    readonly settings: Settings;
    readonly trusted: boolean;
    readonly roots: readonly string[];
  };
  /** Called when a download ends, or when a setting that affects rendering changes. */
  readonly onChange: () => void;
  readonly onConsentNeeded: (host: string) => void;
}

export interface EditorRemoteSources {
  /** The process environment plus the tool paths from the settings. It is updated in place. */
  readonly env: NodeJS.ProcessEnv;
  /** The resolver for open files. It never waits for a download. */
  readonly backgroundResolver: RemoteSourceResolver;
  /** The resolver for whole-workspace checks. It waits for downloads. */
  readonly blockingResolver: RemoteSourceResolver;
  /** Wraps a session so that these sources follow its settings and are reset when it is refreshed or disposed. */
  wrapSession(session: Session): Session;
}

const maxSourceAgeMs = 3_600_000;
const untrustedWorkspaceResult: SourceLookupResult = {
  state: "missing",
  reason: "remote sources are not read in Restricted Mode",
  nextStep: "Trust the workspace",
};

export function createEditorRemoteSources(options: EditorRemoteSourcesOptions): EditorRemoteSources {
  const { env: baseEnv, getWorkspaceState, onChange, onConsentNeeded } = options;
  const env = { ...baseEnv };
  let activeFetcher: { readonly resolver: FetchingSourceResolver; readonly controller: AbortController } | undefined;
  let configFingerprint: string | undefined;

  /** Stops running downloads and forgets failed ones. */
  function resetFetcher(): void {
    activeFetcher?.controller.abort();
    activeFetcher = undefined;
  }

  function applySettings(): void {
    const { settings, roots } = getWorkspaceState();
    for (const name of ["kubectl", "kustomize", "helm"] as const)
      env[toolPathEnvVariables[name]] = settings[`tools.${name}`] || baseEnv[toolPathEnvVariables[name]];
    const previousFingerprint = configFingerprint;
    configFingerprint = JSON.stringify([
      roots,
      Object.entries(settings).filter(([name]) => /^(?:fetch|tools)\./.test(name)),
    ]);
    if (previousFingerprint === undefined || previousFingerprint === configFingerprint) return;
    resetFetcher();
    onChange();
  }

  function createFetcher(): NonNullable<typeof activeFetcher> {
    const { settings, roots } = getWorkspaceState();
    const controller = new AbortController();
    const resolver = createSourceResolver({
      policy: { allowedHosts: settings["fetch.allowedHosts"], mirrors: settings["fetch.mirrors"] },
      roots,
      env,
      maxAgeMs: maxSourceAgeMs,
      signal: controller.signal,
      onConsentNeeded(host) {
        onConsentNeeded(host);
        return `Click the status bar and allow fetching, or add ${host} to the setting fieldOwnership.fetch.allowedHosts`;
      },
    });
    return { resolver, controller };
  }

  const createResolver = (waitsForDownload: boolean): RemoteSourceResolver => ({
    async resolve(source, signal) {
      if (!getWorkspaceState().trusted) return untrustedWorkspaceResult;
      activeFetcher ??= createFetcher();
      const { resolver, controller } = activeFetcher;
      return waitsForDownload
        ? resolver.resolve(source, signal)
        : resolver.resolveInBackground(source, () => controller.signal.aborted || onChange());
    },
  });

  return {
    env,
    backgroundResolver: createResolver(false),
    blockingResolver: createResolver(true),
    wrapSession(session) {
      applySettings();
      return {
        ...session,
        configure(settings, folders) {
          session.configure(settings, folders);
          applySettings();
        },
        setRoots(roots) {
          session.setRoots(roots);
          applySettings();
        },
        refresh() {
          resetFetcher();
          session.refresh();
        },
        dispose() {
          resetFetcher();
          session.dispose();
        },
      };
    },
  };
}
