/** `AbortSignal.any` for Node before 20.3. Every request to a cluster uses it. */
import { setMaxListeners } from "node:events";

export function provideAbortSignalAny(): void {
  AbortSignal.any ??= combineSignals;
}

export function combineSignals(signals: readonly AbortSignal[]): AbortSignal {
  const aborted = signals.find((signal) => signal.aborted);
  if (aborted !== undefined) return AbortSignal.abort(aborted.reason);
  const controller = new AbortController();
  const abort = (event: Event): void => {
    for (const signal of signals) signal.removeEventListener("abort", abort);
    controller.abort((event.target as AbortSignal).reason);
  };
  for (const signal of signals) {
    // One signal may stop hundreds of requests.
    setMaxListeners(0, signal);
    signal.addEventListener("abort", abort);
  }
  return controller.signal;
}
