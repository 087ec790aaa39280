/** A plan of many units shares its thread with the open files, and must let their keystrokes through. */
import { setImmediate, setTimeout } from "node:timers/promises";
import type { Workspace } from "../../repository/catalog/public.ts";
import type { InputFileText, OwnershipService, Plan } from "../../unit/types/public.ts";

const [sliceMs, keystrokeMs] = [1, 15];

/** A cancelled plan runs on to the end of its stage. Its builds and scans then wait, so that the keystroke is answered first. */
export function yieldToTyping({ files, catalog }: Workspace, signal: AbortSignal): Workspace {
  async function thenYield<Result>(work: Promise<Result>): Promise<Result> {
    const result = await work;
    await setImmediate();
    if (signal.aborted) await setTimeout(keystrokeMs);
    return result;
  }
  return {
    files: { ...files, refresh: (paths) => thenYield(files.refresh(paths)) },
    catalog: {
      ...catalog,
      discover: (context) => thenYield(catalog.discover(context)),
      render: (unit, context) => thenYield(catalog.render(unit, context)),
    },
  };
}

/** Plans units within the user's scope, and lets the editor's requests and a cancellation through after each. */
export async function* analyzeInSlices(
  service: OwnershipService,
  ...request: Parameters<OwnershipService["analyze"]>
): AsyncIterable<Plan> {
  for await (const plan of service.analyze(...request)) {
    yield service.applyScope(plan);
    await setImmediate();
  }
}

/** Fills the caches that selecting units reads without a pause, and that each edit empties. A keystroke would wait for that. */
export async function classifyInSlices(
  { files, catalog }: Workspace,
  inputs: readonly InputFileText[],
  signal: AbortSignal,
): Promise<void> {
  let deadline = 0;
  for (const { name } of inputs) {
    if (performance.now() >= deadline) {
      await setImmediate();
      signal.throwIfAborted();
      deadline = performance.now() + sliceMs;
    }
    files.getRole(name);
    catalog.findUnitsUsing(name);
  }
}
