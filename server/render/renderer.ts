/** The interface that kustomize and Helm rendering share. */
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
}
