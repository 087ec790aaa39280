/**
 * Detects a hung server: no response for ten seconds of client run time. Counting the client's own ticks avoids false alarms
 * after sleep or on an overloaded machine. `watchServer.ts` connects this to the language client.
 */
import type { ChildProcess } from "node:child_process";

export interface WatchdogOptions {
  /** Pings the server. Resolves to whether a debugger is attached, which may pause it. */
  ask(): Promise<boolean>;
  /** Called on a hang. `uri`: the likely cause, judging by the unanswered messages. */
  hangs(uri: string | undefined): void;
}

export interface Watchdog {
  /** Records a sent message about `uri` and watches the server until it responds. Call the returned function on the response. */
  sent(uri: string | undefined): () => void;
  /** Call after the server restarts. */
  reset(): void;
}

const tickMs = 1_000;
const maxSilentTicks = 10;

export function createWatchdog({ ask, hangs }: WatchdogOptions): Watchdog {
  /** Unanswered messages, in send order. */
  const open = new Set<{ readonly uri: string | undefined }>();
  let timer: NodeJS.Timeout | undefined;
  let silentTicks = 0;
  let isAsked = false;
  let debugged = false;
  /** Counts resets, so that responses from before a restart are ignored. */
  let round = 0;

  function reset(): void {
    open.clear();
    clearInterval(timer);
    timer = undefined;
    silentTicks = 0;
    isAsked = false;
    round++;
  }

  function tick(): void {
    if (!isAsked) {
      if (open.size === 0) reset();
      else void askOnce();
    } else if (++silentTicks >= maxSilentTicks && !debugged) {
      const oldest = [...open].find(({ uri }) => uri !== undefined);
      reset();
      hangs(oldest?.uri);
    }
  }

  async function askOnce(): Promise<void> {
    const own = round;
    const before = [...open];
    isAsked = true;
    const answer = await ask().catch(() => debugged);
    if (own !== round) return;
    debugged = answer;
    for (const message of before) open.delete(message);
    isAsked = false;
    silentTicks = 0;
  }

  return {
    sent(uri) {
      const message = { uri };
      open.add(message);
      timer ??= setInterval(tick, tickMs);
      return () => {
        // Messages are processed in order, so earlier ones for the same document are complete too.
        for (const earlier of open.has(message) ? open : []) {
          if (earlier.uri === uri) open.delete(earlier);
          if (earlier === message) break;
        }
      };
    },
    reset,
  };
}

/** Sends SIGTERM, then SIGKILL, since a stopped process doesn't handle SIGTERM. */
export function endProcess(server: ChildProcess | undefined): void {
  server?.kill();
  const killing = setTimeout(() => server?.kill("SIGKILL"), 2_000);
  server?.once("exit", () => clearTimeout(killing));
}
