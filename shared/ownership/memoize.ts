/** Caches a function's result per argument. The argument must be immutable; the result is garbage-collected with it. */
export function memoize<Key extends object, Answer>(compute: (key: Key) => Answer): (key: Key) => Answer {
  const answers = new WeakMap<Key, { readonly answer: Answer }>();
  return (key) => {
    const cached = answers.get(key);
    if (cached !== undefined) return cached.answer;
    const answer = compute(key);
    answers.set(key, { answer });
    return answer;
  };
}
