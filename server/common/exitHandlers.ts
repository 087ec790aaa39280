/** Cleanup that must happen even if the process is interrupted: stopping child processes and removing temporary folders. */

const handlers = new Set<() => void>();

/** Registers a synchronous handler, and returns the function that unregisters it. */
export function onExit(handler: () => void): () => void {
  if (handlers.size === 0) process.on("exit", runHandlers);
  handlers.add(handler);
  return () => {
    handlers.delete(handler);
    if (handlers.size === 0) process.off("exit", runHandlers);
  };
}

/** For entry points. Children run in process groups of their own, so the terminal's Ctrl-C does not reach them. */
export function cleanUpOnSignals(): void {
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.once(signal, () => {
      runHandlers();
      // Dying by the signal, not by an exit code, also ends a shell loop around the command.
      process.kill(process.pid, signal);
      // Process 1 of a container survives its own signal.
      process.exit(128 + { SIGHUP: 1, SIGINT: 2, SIGTERM: 15 }[signal]);
    });
  }
}

/** Newest first, so that a child stops before its folder is removed. */
function runHandlers(): void {
  for (const handler of [...handlers].reverse()) {
    try {
      handler();
    } catch {
      // The remaining handlers must still run.
    }
  }
  handlers.clear();
}
