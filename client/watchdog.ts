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
  const unanswered = new Set<{ readonly uri: string | undefined }>();
  let timer: NodeJS.Timeout | undefined;
  let silentTicks = 0;
  let isPingPending = false;
  let isDebugged = false;
  /** Counts resets, so that responses from before a restart are ignored. */
  let round = 0;

  function reset(): void {
    unanswered.clear();
    clearInterval(timer);
    timer = undefined;
    silentTicks = 0;
    isPingPending = false;
    round++;
  }

  function tick(): void {
    if (!isPingPending) {
      if (unanswered.size === 0) reset();
      else void pingOnce();
    } else if (++silentTicks >= maxSilentTicks && !isDebugged) {
      const oldest = [...unanswered].find(({ uri }) => uri !== undefined);
      reset();
      hangs(oldest?.uri);
    }
  }

  async function pingOnce(): Promise<void> {
    const startRound = round;
    const before = [...unanswered];
    isPingPending = true;
    const answer = await ask().catch(() => isDebugged);
    if (startRound !== round) return;
    isDebugged = answer;
    for (const message of before) unanswered.delete(message);
    isPingPending = false;
    silentTicks = 0;
  }

  return {
    sent(uri) {
      const message = { uri };
      unanswered.add(message);
      timer ??= setInterval(tick, tickMs);
      return () => {
        // Messages are processed in order, so earlier ones for the same document are complete too.
        for (const earlier of unanswered.has(message) ? unanswered : []) {
          if (earlier.uri === uri) unanswered.delete(earlier);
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
  const killTimer = setTimeout(() => server?.kill("SIGKILL"), 2_000);
  server?.once("exit", () => clearTimeout(killTimer));
}
