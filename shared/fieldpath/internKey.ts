/**
 * Interns field names. JavaScript engines compare interned strings by address, but slices of a parsed text character by
 * character, and each name is looked up in dozens of maps.
 */
const internedKeys = new Map<string, string>();
const maxInternedKeys = 10_000;
const maxKeyLength = 64;

export function internKey(key: string): string {
  if (key.length > maxKeyLength) return key;
  const cachedKey = internedKeys.get(key);
  if (cachedKey !== undefined) return cachedKey;
  if (internedKeys.size >= maxInternedKeys) internedKeys.clear();
  // Using the string as a property name makes the engine intern it, which yields the same instance as an equal string
  // literal.
  const [internedKey = key] = Object.keys({ [key]: true });
  internedKeys.set(internedKey, internedKey);
  return internedKey;
}
