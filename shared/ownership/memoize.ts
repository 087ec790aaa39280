/** Caches a function's result per argument. The argument must be immutable; the result is garbage-collected with it. */
export function memoize<Key extends object, Answer>(compute: (key: Key) => Answer): (key: Key) => Answer {
  const resultsByKey = new WeakMap<Key, { readonly result: Answer }>();
  return (key) => {
    const cached = resultsByKey.get(key);
    if (cached !== undefined) return cached.result;
    const result = compute(key);
    resultsByKey.set(key, { result });
    return result;
  };
}
