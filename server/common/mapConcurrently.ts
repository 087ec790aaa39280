/** Maps items with at most `limit` in flight, and yields the results in the order of the items. */
export async function* mapConcurrently<Item, Result>(
  items: Iterable<Item>,
  limit: number,
  map: (item: Item) => Promise<Result>,
): AsyncIterable<Result> {
  const running: Promise<Result>[] = [];
  for (const item of items) {
    const result = map(item);
    // A rejection is thrown when its turn comes; until then it must not count as unhandled.
    result.catch(() => undefined);
    running.push(result);
    if (running.length >= limit) yield* running.splice(0, 1);
  }
  yield* running;
}
