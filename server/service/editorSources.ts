/** Remote sources and tool locations in an editor, where settings and trust change while the session runs. */

import type { Settings } from "../../shared/settings.ts";
import { toolVariables } from "../files/findTool.ts";
import type { Session } from "../model/session.ts";
import type { SourceLookup, SourceResolver } from "../sources/model.ts";
import { createSourceResolver, type FetchingResolver } from "../sources/resolver.ts";

export interface EditorSourcesOptions {
  readonly env: NodeJS.ProcessEnv;
  readonly current: () => { readonly settings: Settings; readonly trusted: boolean; readonly roots: readonly string[] };
  /** A download ended, or a setting that renders depend on changed. */
  readonly onChange: () => void;
  readonly onConsentNeeded: (host: string) => void;
}

export interface EditorSources {
  /** The environment with the programs that the settings name. It is updated in place. */
  readonly env: NodeJS.ProcessEnv;
  /** For open files, whose answers must never wait for a download. */
  readonly background: SourceResolver;
  /** For checks of the whole workspace. */
  readonly waiting: SourceResolver;
  /** Returns the session with these sources following its settings and its life cycle. */
  attach(session: Session): Session;
}

const maxAgeMs = 3_600_000;
const untrusted: SourceLookup = {
  state: "missing",
  reason: "remote sources are not read in Restricted Mode",
  nextStep: "Trust the workspace",
};

export function createEditorSources({ env: baseEnv, current, onChange, onConsentNeeded }: EditorSourcesOptions): EditorSources {
  const env = { ...baseEnv };
  let active: { readonly resolver: FetchingResolver; readonly controller: AbortController } | undefined;
  let configuration: string | undefined;

  /** Stops running downloads and forgets failed ones. */
  function reset(): void {
    active?.controller.abort();
    active = undefined;
  }

  function update(): void {
    const { settings, roots } = current();
    for (const name of ["kubectl", "kustomize", "helm"] as const)
      env[toolVariables[name]] = settings[`tools.${name}`] || baseEnv[toolVariables[name]];
    const previous = configuration;
    configuration = JSON.stringify([roots, Object.entries(settings).filter(([name]) => /^(?:fetch|tools)\./.test(name))]);
    if (previous === undefined || previous === configuration) return;
    reset();
    onChange();
  }

  function activate(): NonNullable<typeof active> {
    const { settings, roots } = current();
    const controller = new AbortController();
    const resolver = createSourceResolver({
      policy: { allowedHosts: settings["fetch.allowedHosts"], mirrors: settings["fetch.mirrors"] },
      roots,
      env,
      maxAgeMs,
      signal: controller.signal,
      onConsentNeeded(host) {
        onConsentNeeded(host);
        return `Run "Field Ownership: Allow Fetching", or add ${host} to the setting fieldOwnership.fetch.allowedHosts`;
      },
    });
    return { resolver, controller };
  }

  const createResolver = (waits: boolean): SourceResolver => ({
    async resolve(source, signal) {
      if (!current().trusted) return untrusted;
      active ??= activate();
      const { resolver, controller } = active;
      return waits ? resolver.resolve(source, signal) : resolver.resolveInBackground(source, () => controller.signal.aborted || onChange());
    },
  });

  return {
    env,
    background: createResolver(false),
    waiting: createResolver(true),
    attach(session) {
      update();
      return {
        ...session,
        configure(settings, folders) {
          session.configure(settings, folders);
          update();
        },
        setRoots(roots) {
          session.setRoots(roots);
          update();
        },
        refresh() {
          reset();
          session.refresh();
        },
        dispose() {
          reset();
          session.dispose();
        },
      };
    },
  };
}
