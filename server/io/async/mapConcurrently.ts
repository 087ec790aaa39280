/** Maps items with at most `limit` in flight, and yields the results in the order of the items. */
export async function* mapConcurrently<Item, Result>(
  items: Iterable<Item>,
  limit: number,
  mapItem: (item: Item) => Promise<Result>,
): AsyncIterable<Result> {
  const pendingResults: Promise<Result>[] = [];
  for (const item of items) {
    const result = mapItem(item);
    // A rejection is rethrown when this result is yielded. Until then, keep Node from reporting it as unhandled.
    result.catch(() => undefined);
    pendingResults.push(result);
    if (pendingResults.length >= limit) yield* pendingResults.splice(0, 1);
  }
  yield* pendingResults;
}
