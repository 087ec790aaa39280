import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createWatchdog, type Watchdog } from "../../client/watchdog.ts";

interface Server {
  /** The server's reply from now on; undefined for no reply. */
  debugged: boolean | undefined;
  readonly asked: () => number;
  readonly hung: (string | undefined)[];
  readonly watchdog: Watchdog;
}

function server(): Server {
  let asked = 0;
  const hung: (string | undefined)[] = [];
  const watchdog = createWatchdog({
    ping: () => {
      asked++;
      const answer = state.debugged;
      return answer === undefined ? new Promise(() => undefined) : Promise.resolve(answer);
    },
    onHang: (uri) => hung.push(uri),
  });
  const state: Server = { debugged: false, asked: () => asked, hung, watchdog };
  return state;
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Seconds in which the client runs. */
const run = (seconds: number): Promise<unknown> => vi.advanceTimersByTimeAsync(seconds * 1_000);

test("a responsive server gets one ping per burst of messages, and no timer remains", async () => {
  const { watchdog, hung, asked } = server();
  watchdog.trackMessage("a");
  watchdog.trackMessage("b");
  await run(60);
  expect(hung).toEqual([]);
  expect(asked()).toBe(1);
  expect(vi.getTimerCount()).toBe(0);
});

test("ten seconds of silence report a hang on the oldest unanswered document", async () => {
  const state = server();
  state.watchdog.trackMessage(undefined);
  const answered = state.watchdog.trackMessage("a");
  state.watchdog.trackMessage("b");
  answered();
  state.debugged = undefined;
  state.watchdog.trackMessage("b");
  await run(10);
  expect(state.hung).toEqual([]);
  await run(2);
  expect(state.hung).toEqual(["b"]);
  await run(60);
  expect(state.hung).toEqual(["b"]);
});

test("a response acknowledges the earlier messages about the same document", async () => {
  const state = server();
  state.debugged = undefined;
  state.watchdog.trackMessage("a");
  state.watchdog.trackMessage("b");
  state.watchdog.trackMessage("a")();
  await run(12);
  expect(state.hung).toEqual(["b"]);
});

test("time while the client is suspended does not count", async () => {
  const state = server();
  state.debugged = undefined;
  state.watchdog.trackMessage("a");
  await run(5);
  // A suspended laptop: the clock advances, and one late tick follows.
  vi.setSystemTime(Date.now() + 3_600_000);
  await run(5);
  expect(state.hung).toEqual([]);
});

test("a server under a debugger is never reported as hung", async () => {
  const state = server();
  state.debugged = true;
  state.watchdog.trackMessage("a");
  await run(2);
  state.debugged = undefined;
  state.watchdog.trackMessage("a");
  await run(60);
  expect(state.hung).toEqual([]);
});

test("reset restarts the timeout for a new server", async () => {
  const state = server();
  state.debugged = undefined;
  state.watchdog.trackMessage("a");
  await run(9);
  state.watchdog.reset();
  state.watchdog.trackMessage("a");
  await run(9);
  expect(state.hung).toEqual([]);
});
