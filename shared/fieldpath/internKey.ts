/**
 * Shares one string among all uses of a field name. Engines compare shared strings by address, but slices of a parsed text character by
 * character, and each name is looked up in dozens of maps.
 */
const keys = new Map<string, string>();
const [maxKeys, maxLength] = [10_000, 64];

export function internKey(key: string): string {
  if (key.length > maxLength) return key;
  const interned = keys.get(key);
  if (interned !== undefined) return interned;
  if (keys.size >= maxKeys) keys.clear();
  // A property name is the engine's own shared copy, which is also that of the literals in our code.
  const [shared = key] = Object.keys({ [key]: true });
  keys.set(shared, shared);
  return shared;
}
