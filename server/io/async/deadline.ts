/**
 * Time limits for reads of a cluster. A command has only one attempt at each read, so the minutes in which a person
 * signs in must not count against it.
 */

let pauseCount = 0;
let resumeCount = 0;
const pausedDeadlines: (() => void)[] = [];

/** Like `AbortSignal.timeout`, but starts again if it runs out during a pause, or a pause took some of its time. */
export function createDeadline(timeoutMs: number): AbortSignal {
  const controller = new AbortController();
  function start(): void {
    const resumeCountAtStart = resumeCount;
    const timeout = AbortSignal.timeout(timeoutMs);
    timeout.addEventListener("abort", () => {
      if (pauseCount > 0) pausedDeadlines.push(start);
      else if (resumeCount > resumeCountAtStart) start();
      else controller.abort(timeout.reason);
    });
  }
  start();
  return controller.signal;
}

/** Keeps all deadlines of this process from running out until `work`, which needs a limit of its own, has ended. */
export async function pauseDeadlinesDuring<T>(work: Promise<T>): Promise<T> {
  pauseCount++;
  try {
    return await work;
  } finally {
    resumeCount++;
    if (--pauseCount === 0) for (const start of pausedDeadlines.splice(0)) start();
  }
}
