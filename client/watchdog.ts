/**
 * Detects a hung server: no response for ten seconds of client run time. Counting the client's own ticks avoids false
 * alarms after sleep or on an overloaded machine. `watchServer.ts` connects this to the language client.
 */
import type { ChildProcess } from "node:child_process";

export interface WatchdogOptions {
  /** Pings the server. Resolves to whether a debugger is attached, which may pause it. */
  ping(): Promise<boolean>;
  /** Called when the server hangs. `uri` is the likely cause: the document of the oldest unanswered message. */
  onHang(uri: string | undefined): void;
}

export interface Watchdog {
  /**
   * Records a sent message about `uri` and watches the server until it responds. Call the returned function on the
   * response.
   */
  trackMessage(uri: string | undefined): () => void;
  /** Call after the server restarts. */
  reset(): void;
}

const tickMs = 1_000;
const maxSilentTicks = 10;

export function createWatchdog({ ping, onHang }: WatchdogOptions): Watchdog {
  /** Unanswered messages, in send order. */
  const unansweredMessages = new Set<{ readonly uri: string | undefined }>();
  let timer: NodeJS.Timeout | undefined;
  let silentTicks = 0;
  let isPingPending = false;
  let isDebuggerAttached = false;
  /** Counts resets, so that responses from before a restart are ignored. */
  let resetCount = 0;

  function reset(): void {
    unansweredMessages.clear();
    clearInterval(timer);
    timer = undefined;
    silentTicks = 0;
    isPingPending = false;
    resetCount++;
  }

  function tick(): void {
    if (!isPingPending) {
      if (unansweredMessages.size === 0) reset();
      else void pingOnce();
    } else if (++silentTicks >= maxSilentTicks && !isDebuggerAttached) {
      const oldestMessage = [...unansweredMessages].find(({ uri }) => uri !== undefined);
      reset();
      onHang(oldestMessage?.uri);
    }
  }

  async function pingOnce(): Promise<void> {
    const resetCountAtStart = resetCount;
    const messagesBeforePing = [...unansweredMessages];
    isPingPending = true;
    const hasDebugger = await ping().catch(() => isDebuggerAttached);
    if (resetCountAtStart !== resetCount) return;
    isDebuggerAttached = hasDebugger;
    for (const message of messagesBeforePing) unansweredMessages.delete(message);
    isPingPending = false;
    silentTicks = 0;
  }

  return {
    trackMessage(uri) {
      const message = { uri };
      unansweredMessages.add(message);
      timer ??= setInterval(tick, tickMs);
      return () => {
        if (!unansweredMessages.has(message)) return;
        // The server handles messages in order, so earlier messages about the same document are complete too.
        for (const earlierMessage of unansweredMessages) {
          if (earlierMessage.uri === uri) unansweredMessages.delete(earlierMessage);
          if (earlierMessage === message) break;
        }
      };
    },
    reset,
  };
}

/** Sends SIGTERM, then SIGKILL, since a stopped process doesn't handle SIGTERM. */
export function terminateProcess(serverProcess: ChildProcess | undefined): void {
  serverProcess?.kill();
  const killTimer = setTimeout(() => serverProcess?.kill("SIGKILL"), 2_000);
  serverProcess?.once("exit", () => clearTimeout(killTimer));
}
