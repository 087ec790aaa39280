import { createSemaphore, mapConcurrently } from "../../io/async/public.ts";

/**
 * How many units are rendered or planned at once. It is far above the core count, because concurrent units share runs
 * of kustomize and LIST requests.
 */
export const maxUnitsAtOnce = 48;

/** How many results may wait for an earlier one. One slow unit would otherwise leave the other slots empty. */
const maxUnitsAhead = 8 * maxUnitsAtOnce;

/** Maps the items within these limits, and yields the results in their order. */
export async function* mapUnits<Item, Result>(
  items: Iterable<Item>,
  map: (item: Item) => Promise<Result>,
): AsyncIterable<Result> {
  const slots = createSemaphore(maxUnitsAtOnce);
  let isAbandoned = false;
  try {
    yield* mapConcurrently(items, maxUnitsAhead, (item) =>
      slots.run(() => (isAbandoned ? Promise.reject(new Error("nobody waits for this unit")) : map(item))),
    );
  } finally {
    isAbandoned = true;
  }
}

export async function flatMapUnits<Item, Result>(
  items: Iterable<Item>,
  map: (item: Item) => Promise<readonly Result[]>,
): Promise<Result[]> {
  const results: Result[] = [];
  for await (const some of mapUnits(items, map)) results.push(...some);
  return results;
}
