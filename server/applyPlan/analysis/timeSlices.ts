/** Decides when the analysis of a file runs, so that requests and keystrokes are served in between. */

import { getOrCompute } from "../../../shared/util/collections.ts";
import type { OpenFile } from "../openFiles/openFile.ts";

export interface TimeSlices {
  /** Runs the steps in time slices. Returns false if an edit made the work obsolete. */
  runInTimeSlices(file: OpenFile, steps: Iterable<void>): Promise<boolean>;
  /** Lets other requests be served if the time slice is used up. For a caller that goes through a file's documents. */
  yieldIfDue(file: OpenFile): Promise<void> | undefined;
}

/** How long a slice of work may keep other requests waiting. */
const timeSliceMs = 10;

export function createTimeSlices(): TimeSlices {
  const nextSliceByFile = new Map<OpenFile, Promise<void>>();
  let sliceDeadline = 0;

  /**
   * Yields to the event loop. All callers for one file share the next time slice; with one slice each, N callers would
   * delay a response by N slices.
   */
  function waitForNextSlice(file: OpenFile): Promise<void> {
    return getOrCompute(nextSliceByFile, file, async () => {
      await new Promise((resolve) => setImmediate(resolve));
      nextSliceByFile.delete(file);
      sliceDeadline = performance.now() + timeSliceMs;
    });
  }

  return {
    async runInTimeSlices(file, steps) {
      const { version } = file;
      for (const _ of steps) {
        if (performance.now() < sliceDeadline) continue;
        await waitForNextSlice(file);
        if (!Object.is(file.version, version)) return false;
      }
      return true;
    },
    yieldIfDue: (file) => (performance.now() < sliceDeadline ? undefined : waitForNextSlice(file)),
  };
}

/** Resolves once the file has not been edited for `debounceMs`. */
export async function waitForDebounce(file: OpenFile, debounceMs: number): Promise<void> {
  for (;;) {
    const remainingMs = file.editedAt + debounceMs - performance.now();
    if (remainingMs <= 0) return;
    await new Promise((resolve) => setTimeout(resolve, remainingMs));
  }
}
