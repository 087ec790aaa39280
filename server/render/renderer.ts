/** The interface that kustomize and Helm rendering share. */
import type { Capabilities, HelmRelease, StoredRelease } from "../cluster/ports.ts";
import type { SourceResolver } from "../sources/model.ts";
import type { Rendering } from "./model.ts";

export interface Renderer<Source, Options extends RenderContext> {
  /** Reads the source's files on each call, and reuses the last result while they are unchanged. Runs offline. */
  render(source: Source, options: Options): Promise<Rendering>;
}

/** What may differ between two renders of one unit. */
export interface RenderContext {
  /** Unsaved texts by absolute path; they win over the disk. */
  readonly open?: ReadonlyMap<string, string>;
  /** `objects` locates only where each object begins (the source of pointer ""), which takes one run of the tool. Default `fields`. */
  readonly trace?: "objects" | "fields";
  /** Aborting stops the child processes. */
  readonly signal?: AbortSignal;
  /** Finds remote charts and bases. Without it they are not checked. */
  readonly sources?: SourceResolver;
  /** Asks the target cluster. It is called only for a chart that depends on the answer. */
  readonly capabilities?: () => Promise<Capabilities>;
  /** Reads the last release with its values, where the user allows it. It is called only for an upgrade that reuses them. */
  readonly readLastRelease?: (release: HelmRelease) => Promise<StoredRelease | undefined>;
}
