/** Provides remote source resolvers and tool paths for an editor session, in which settings and workspace trust can change at any time. */

import type { Settings } from "../../shared/settings.ts";
import { toolVariables } from "../files/findTool.ts";
import type { Session } from "../model/session.ts";
import type { SourceLookup, SourceResolver } from "../sources/model.ts";
import { createSourceResolver, type FetchingResolver } from "../sources/resolver.ts";

export interface EditorSourcesOptions {
  readonly env: NodeJS.ProcessEnv;
  readonly getWorkspaceState: () => { readonly settings: Settings; readonly trusted: boolean; readonly roots: readonly string[] };
  /** Called when a download ends, or when a setting that affects rendering changes. */
  readonly onChange: () => void;
  readonly onConsentNeeded: (host: string) => void;
}

export interface EditorSources {
  /** The process environment plus the tool paths from the settings. It is updated in place. */
  readonly env: NodeJS.ProcessEnv;
  /** The resolver for open files. It never waits for a download. */
  readonly backgroundResolver: SourceResolver;
  /** The resolver for whole-workspace checks. It waits for downloads. */
  readonly blockingResolver: SourceResolver;
  /** Wraps a session so that these sources follow its settings and are reset when it is refreshed or disposed. */
  attach(session: Session): Session;
}

const maxSourceAgeMs = 3_600_000;
const untrustedLookup: SourceLookup = {
  state: "missing",
  reason: "remote sources are not read in Restricted Mode",
  nextStep: "Trust the workspace",
};

export function createEditorSources({ env: baseEnv, getWorkspaceState, onChange, onConsentNeeded }: EditorSourcesOptions): EditorSources {
  const env = { ...baseEnv };
  let activeFetcher: { readonly resolver: FetchingResolver; readonly controller: AbortController } | undefined;
  let configFingerprint: string | undefined;

  /** Stops running downloads and forgets failed ones. */
  function resetFetcher(): void {
    activeFetcher?.controller.abort();
    activeFetcher = undefined;
  }

  function applySettings(): void {
    const { settings, roots } = getWorkspaceState();
    for (const name of ["kubectl", "kustomize", "helm"] as const)
      env[toolVariables[name]] = settings[`tools.${name}`] || baseEnv[toolVariables[name]];
    const previousFingerprint = configFingerprint;
    configFingerprint = JSON.stringify([roots, Object.entries(settings).filter(([name]) => /^(?:fetch|tools)\./.test(name))]);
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
        return `Run "Field Ownership: Allow Fetching", or add ${host} to the setting fieldOwnership.fetch.allowedHosts`;
      },
    });
    return { resolver, controller };
  }

  const createResolver = (waitsForDownload: boolean): SourceResolver => ({
    async resolve(source, signal) {
      if (!getWorkspaceState().trusted) return untrustedLookup;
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
    attach(session) {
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
