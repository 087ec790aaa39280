import type { Disposable } from "vscode";

export interface Debounced extends Disposable {
  schedule(): void;
}

/**
 * Runs `work` once calls have paused for `delayMs`. `isCurrent` turns false when a newer run is scheduled, so that a late answer
 * is not shown.
 */
export function debounce(delayMs: number, work: (isCurrent: () => boolean) => Promise<void>, onError: (error: unknown) => void): Debounced {
  let timer: ReturnType<typeof setTimeout> | undefined;
  return {
    schedule() {
      clearTimeout(timer);
      const scheduled = setTimeout(() => work(() => timer === scheduled).catch(onError), delayMs);
      timer = scheduled;
    },
    dispose() {
      clearTimeout(timer);
      timer = undefined;
    },
  };
}
