/**
 * Caches simulated fixes across keystrokes. The editor asks for fixes after each keystroke in a conflicting value, and removing the field
 * or using the live value gives the same text every time.
 */
import { isDeepStrictEqual } from "node:util";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import type { TextEdit } from "../../shared/manifest/model.ts";
import { hasSecretValues } from "../../shared/manifest/writtenText.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { createLruCache } from "../common/lruCache.ts";
import { simulateEdits } from "../fixes/simulate.ts";

/** A finding has few fixes that edit the text. */
const maxSimulations = 4;
const maxTextLength = 50_000;

interface CachedFixSimulation {
  readonly context: unknown;
  readonly snapshotAfterEdits: Snapshot | undefined;
}

const simulationsByText = createLruCache<string, CachedFixSimulation>(maxSimulations);

/** Returns the snapshot after the edits. Its findings are memoized by identity, so a cache hit also saves running the rules. */
export function simulateEditsCached(snapshot: Snapshot, edits: readonly TextEdit[]): Snapshot | undefined {
  const { document, object, earlier, committed, ...otherInputs } = snapshot;
  // A Secret's text must not outlive its file.
  if (hasSecretValues(object) || document.objects.length > 1 || document.text.length > maxTextLength)
    return simulateEdits([snapshot], edits)?.[0];
  const text = applyEdits(document.text, edits);
  const context = [otherInputs, earlier?.(), committed?.(), object.substituted];
  const cachedSimulation = simulationsByText.get(text);
  if (cachedSimulation !== undefined && isDeepStrictEqual(cachedSimulation.context, context)) return cachedSimulation.snapshotAfterEdits;
  const result = simulateEdits([snapshot], edits)?.[0];
  simulationsByText.set(text, { context, snapshotAfterEdits: result });
  return result;
}
