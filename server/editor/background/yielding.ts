/** Makes a background plan yield to the event loop, so that a plan of many units does not delay keystrokes. */
import { setImmediate, setTimeout } from "node:timers/promises";
import type { InputFileText, OwnershipService, Plan } from "../../applyPlan/types/public.ts";
import type { Workspace } from "../../desiredState/catalog/public.ts";

const sliceMs = 1;
const keystrokeMs = 15;

/**
 * Wraps a workspace so that it yields to the event loop after each build and each scan.
 *
 * A cancelled plan keeps running until its current stage ends. After a cancellation, the wrapper therefore also sleeps
 * briefly after each build and scan, so that the server first answers the keystroke that cancelled the plan.
 */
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

/**
 * Plans the units one by one, and applies the user's scope to each plan. It yields to the event loop after each unit,
 * so that the server can handle editor requests and cancellation.
 */
export async function* analyzeInSlices(
  service: OwnershipService,
  ...request: Parameters<OwnershipService["analyze"]>
): AsyncIterable<Plan> {
  for await (const plan of service.analyze(...request)) {
    yield service.applyScope(plan);
    await setImmediate();
  }
}

/**
 * Classifies the inputs in short time slices. Each edit empties these caches, and selecting the units would otherwise
 * refill them without yielding, which delays keystrokes.
 */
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
