/**
 * Extracts the type name from an OpenAPI `$ref`.
 * Invariant: a fragment is percent-decoded and re-encoded, so the name `a b` is looked up as `a%20b`, as on the server.
 * Counterpart in Go: jsonreference `Ref.String`, of which schemaconv takes the last segment.
 */

/** The last path segment of a `$ref`; undefined if it is empty. */
export function getTypeNameFromRef(reference: string): string | undefined {
  const [baseUri = "", fragment = ""] = reference.split(/#(.*)/s);
  const normalizedReference = (fragment || baseUri).replace(
    escapeOrUnsafePattern,
    (matchedText: string, hexCode: string | undefined) => {
      if (hexCode === undefined) return encodeURIComponent(matchedText).replace("'", "%27");
      const character = String.fromCharCode(Number.parseInt(hexCode, 16));
      return unescapedCharacterPattern.test(character) ? character : matchedText.toUpperCase();
    },
  );
  return normalizedReference.slice(normalizedReference.lastIndexOf("/") + 1) || undefined;
}

/** Whether the reference has an invalid percent escape. */
export function isMalformedReference(reference: string): boolean {
  return /%(?![\da-f]{2})/i.test(reference);
}

const unescapedCharacterPattern = /^[\w\-.~$&+,/:;=?@!()*]$/;
const escapeOrUnsafePattern = /%([\da-f]{2})|[^\w\-.~$&+,/:;=?@!()*]/giu;
