import type { Disposable } from "vscode";

export interface DebouncedTask extends Disposable {
  schedule(): void;
}

/**
 * Runs `work` once `schedule` has not been called for `delayMs`. `isCurrent` turns false when a newer run is scheduled, so that `work` can
 * discard a stale result.
 */
export function debounce(
  delayMs: number,
  work: (isCurrent: () => boolean) => Promise<void>,
  onError: (error: unknown) => void,
): DebouncedTask {
  let timer: ReturnType<typeof setTimeout> | undefined;
  return {
    schedule() {
      clearTimeout(timer);
      const scheduledTimer = setTimeout(() => work(() => timer === scheduledTimer).catch(onError), delayMs);
      timer = scheduledTimer;
    },
    dispose() {
      clearTimeout(timer);
      timer = undefined;
    },
  };
}
