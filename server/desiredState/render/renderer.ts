/** The interface that kustomize and Helm rendering share. */

import type { HelmRelease } from "../../../shared/manifest/helmMetadata.ts";
import type { HelmCapabilities, StoredReleaseResult } from "../../io/cluster/ports.ts";
import type { GitSource } from "../../io/files/public.ts";
import type { RemoteSourceResolver } from "../../io/remoteSources/public.ts";
import type { SharedHelmRuns } from "./helm/sharedRuns.ts";
import type { SharedKustomizeOutputs } from "./kustomize/sharedOutputs.ts";
import type { Rendering } from "./model.ts";

/**
 * The name under which a trial's `open` texts hold values that are to be passed as `--set` flags. It is no file, but an
 * edit can treat it as a values file.
 */
export const flagValuesName = "--set";

export interface Renderer<Source, Options extends RenderContext> {
  /** Reads the source's files on each call, and reuses the last result while they are unchanged. Runs offline. */
  render(source: Source, options: Options): Promise<Rendering>;
}

/** The options that may differ between two renders of the same unit. */
export interface RenderContext {
  /** The texts of unsaved files by absolute path. They take precedence over the files on disk. */
  readonly open?: ReadonlyMap<string, string>;
  /**
   * Which source locations to compute; by default all. With `fields`, the fields in CRD schemas may be left for
   * `locateInSchema` to locate on demand. With `objects`, only the start of each object (the pointer "") and possibly
   * its `kind` are located, which takes just one run of the tool.
   */
  readonly trace?: "objects" | "fields";
  /**
   * Limits a chart's tracing to the values that occur in this text. Other fields may then be located at their template
   * line only. A chart can refuse each value's sentinel, which costs a run of Helm.
   */
  readonly tracedText?: string | undefined;
  /** Set if a deployer gets the files from Git, which limits what may be read. */
  readonly gitSource?: GitSource | undefined;
  /** Set if the user's command is `kubectl apply -k`, which has none of kustomize's flags for plugins and charts. */
  readonly isBuiltByKubectl?: boolean;
  /** Set if `open` holds an edit that is only being tried. */
  readonly isTrial?: true;
  /** The files of `open` that count even if the disk lacks them, as those of an earlier commit do. */
  readonly restoredFiles?: readonly string[] | undefined;
  /** Set for the trials of an upgrade that reuses its stored values, so that an edit's first value does not drop them. */
  readonly keepsStoredValues?: true;
  /** The variables of the user's tools. Defaults to the process's. */
  readonly env?: NodeJS.ProcessEnv;
  /** Aborting stops the child processes. */
  readonly signal?: AbortSignal;
  /** Resolves remote charts and bases. If absent, they are not checked. */
  readonly sources?: RemoteSourceResolver;
  /** The results of kustomize that the renderers of several revisions share. */
  readonly sharedOutputs?: SharedKustomizeOutputs;
  /** The results of Helm that the renderers of several revisions share. */
  readonly sharedHelmRuns?: SharedHelmRuns;
  /**
   * Fetches the target cluster's version and API versions. Called only for a chart that depends on them, or that a
   * controller may render.
   */
  readonly capabilities?: () => Promise<HelmCapabilities>;
  /**
   * Reads the last Helm release with its values. Resolves to undefined if the release is not saved and there is no
   * cluster to ask.
   */
  readonly readLastRelease?: (release: HelmRelease) => Promise<LastReleaseRead | undefined>;
}

export interface LastReleaseRead {
  /** Undefined if reading the release was not allowed. */
  readonly answer: StoredReleaseResult | undefined;
  /**
   * Whether the chart gets the real credentials among the stored values. Otherwise it gets stand-ins, and `onRequest`
   * says that `--read-release` would change that.
   */
  readonly credentials: "real" | "onRequest" | "withheld";
}
