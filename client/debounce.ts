import type { TextDocument } from "vscode";
import { isSyncedWithServer } from "./documents.ts";
import type { FeatureHost } from "./feature.ts";

export interface DebouncedTask {
  schedule(): void;
  /** Schedules the work if the language server knows the document. */
  scheduleFor(document: TextDocument): void;
}

/**
 * Runs `work` once `schedule` has not been called for `delayMs`. `isCurrent` turns false when a newer run is scheduled,
 * so that `work` can discard a stale result.
 */
export function debounce(
  host: FeatureHost,
  delayMs: number,
  work: (isCurrent: () => boolean) => Promise<void>,
): DebouncedTask {
  let timer: ReturnType<typeof setTimeout> | undefined;
  function schedule(): void {
    clearTimeout(timer);
    const scheduledTimer = setTimeout(() => work(() => timer === scheduledTimer).catch(host.logError), delayMs);
    timer = scheduledTimer;
  }
  return host.register({
    schedule,
    scheduleFor: (document: TextDocument) => (isSyncedWithServer(document) ? schedule() : undefined),
    dispose() {
      clearTimeout(timer);
      timer = undefined;
    },
  });
}
