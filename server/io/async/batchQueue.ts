import { setImmediate } from "node:timers/promises";

/**
 * Runs several requests as one batch, and returns the results in the order of the requests. Returns undefined if the
 * requests cannot be run together.
 */
type BatchRunner<Request, Result> = (requests: readonly Request[]) => Promise<readonly Result[] | undefined>;

interface BatchOptions<Request, Result> {
  readonly runAlone: (request: Request) => Promise<Result>;
  readonly runTogether: BatchRunner<Request, Result>;
  readonly maxBatchSize: number;
}

interface WaitingRequest<Request, Result> {
  readonly request: Request;
  readonly resolve: (result: Result | Promise<Result>) => void;
}

/**
 * Runs one batch at a time, and collects the requests that arrive meanwhile into the next. If a batch fails, its
 * requests run separately, so that each gets the answer or error that it would get alone.
 */
export function createBatchQueue<Request, Result>(
  options: BatchOptions<Request, Result>,
): (request: Request) => Promise<Result> {
  const { runAlone, runTogether, maxBatchSize } = options;
  const waiting: WaitingRequest<Request, Result>[] = [];
  let isRunning = false;

  async function runBatches(): Promise<void> {
    isRunning = true;
    while (waiting.length > 0) {
      await setImmediate();
      const batch = waiting.splice(0, maxBatchSize);
      const results =
        batch.length > 1 ? await runTogether(batch.map(({ request }) => request)).catch(() => undefined) : undefined;
      const answers = batch.map(({ request, resolve }, index) => {
        const answer = results === undefined ? runAlone(request) : (results[index] as Result);
        resolve(answer);
        return answer;
      });
      await Promise.allSettled(answers);
    }
    isRunning = false;
  }

  return (request) =>
    new Promise((resolve) => {
      waiting.push({ request, resolve });
      if (!isRunning) void runBatches();
    });
}
