/**
 * Cleanup that must happen even if the process is interrupted: stopping child processes and removing temporary folders.
 */

const exitHandlers = new Set<() => void>();

/** Registers a synchronous handler, and returns the function that unregisters it. */
export function onExit(handler: () => void): () => void {
  if (exitHandlers.size === 0) process.on("exit", runHandlers);
  exitHandlers.add(handler);
  return () => {
    exitHandlers.delete(handler);
    if (exitHandlers.size === 0) process.off("exit", runHandlers);
  };
}

/**
 * Runs the exit handlers on SIGINT, SIGTERM and SIGHUP; for entry points to call. Child processes have their own
 * process groups, so Ctrl-C does not reach them.
 */
export function cleanUpOnSignals(): void {
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.once(signal, () => {
      runHandlers();
      // Re-raise the signal rather than exit with a code, so that a shell loop around the command stops too.
      process.kill(process.pid, signal);
      // PID 1 in a container is not killed by its own signal, so exit explicitly.
      process.exit(128 + { SIGHUP: 1, SIGINT: 2, SIGTERM: 15 }[signal]);
    });
  }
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
