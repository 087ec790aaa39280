import { mapConcurrently } from "../../io/async/public.ts";

/**
 * How many units are rendered or planned at once. It is far above the core count, because concurrent units share runs
 * of kustomize and LIST requests.
 */
export const maxUnitsAtOnce = 48;

/** Maps the items within that limit, and keeps their order. */
export async function flatMapUnits<Item, Result>(
  items: Iterable<Item>,
  map: (item: Item) => Promise<readonly Result[]>,
): Promise<Result[]> {
  const results: Result[] = [];
  for await (const some of mapConcurrently(items, maxUnitsAtOnce, map)) results.push(...some);
  return results;
}
