/**
 * Cleanup that must happen even if the process is interrupted: stopping child processes, removing temporary folders and
 * restoring the terminal.
 *
 * Node delivers a caught signal only when its event loop turns, so a long computation would hold it back. Signals are
 * therefore caught only while there is something to clean up. At all other times the system ends the process at once.
 */
import { constants } from "node:os";
import { setImmediate } from "node:timers/promises";

const stopSignals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
type StopSignal = (typeof stopSignals)[number];

/** How recently the event loop must have polled for its signals to count as delivered. */
const maxPollAgeMs = 1;
const maxPolls = 5;

const exitHandlers = new Set<() => void>();
let ownsSignals = false;
let isCatching = false;

/** Registers a synchronous handler, and returns the function that unregisters it. */
export function onExit(handler: () => void): () => void {
  if (exitHandlers.size === 0) process.on("exit", runHandlers);
  exitHandlers.add(handler);
  catchSignals();
  return () => {
    exitHandlers.delete(handler);
    if (exitHandlers.size > 0) return;
    process.off("exit", runHandlers);
    void receiveSignals();
  };
}

/**
 * Runs the exit handlers on SIGINT, SIGTERM and SIGHUP; for entry points to call. Child processes have their own
 * process groups, so Ctrl-C does not reach them.
 */
export function cleanUpOnSignals(): void {
  ownsSignals = true;
  if (isInitProcess()) catchSignals();
  // Other listeners of "exit" write files, such as the compile cache.
  process.prependListener("exit", catchSignals);
}

/**
 * Runs `work`, which no signal interrupts as long as it is synchronous. It can thus replace several files, or create
 * something and register its cleanup.
 */
export async function withSignalsCaught<T>(work: () => T | Promise<T>): Promise<T> {
  const unregister = onExit(() => undefined);
  try {
    return await work();
  } finally {
    unregister();
    // The caller may compute for a long time next.
    if (exitHandlers.size === 0) await receiveSignals();
  }
}

/**
 * Acts on a signal that has been caught, and stops catching if nothing is left to clean up. A long computation calls
 * this between its steps, since a child process may be running beside it.
 */
export async function receiveSignals(): Promise<void> {
  for (let poll = 0; isCatching && poll < maxPolls; poll++) {
    // The event loop polls between two immediates.
    await setImmediate();
    const polledAfter = performance.now();
    await setImmediate();
    if (exitHandlers.size > 0 || isInitProcess()) return;
    // Node drops an undelivered signal with its last listener, so poll again if other work has run since.
    if (performance.now() - polledAfter < maxPollAgeMs) releaseSignals();
  }
}

/** PID 1 of a container gets only the signals that it catches. */
function isInitProcess(): boolean {
  return process.pid === 1;
}

function catchSignals(): void {
  if (!ownsSignals || isCatching) return;
  isCatching = true;
  for (const signal of stopSignals) process.on(signal, stop);
}

function releaseSignals(): void {
  isCatching = false;
  for (const signal of stopSignals) process.off(signal, stop);
}

function stop(signal: StopSignal): void {
  runHandlers();
  releaseSignals();
  // Re-raise the signal rather than exit with a code, so that a shell loop around the command stops too.
  process.kill(process.pid, signal);
  // PID 1 is not killed by its own signal.
  process.exit(128 + constants.signals[signal]);
}

/** Runs the exit handlers newest first, so that a child process is stopped before its temporary folder is removed. */
function runHandlers(): void {
  for (const handler of [...exitHandlers].reverse()) {
    try {
      handler();
    } catch {
      // The remaining handlers must still run.
    }
  }
  exitHandlers.clear();
}
