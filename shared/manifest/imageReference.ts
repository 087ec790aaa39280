/** Splits a container image reference into name, tag and digest. */

export interface ImageReference {
  /** The registry and the repository. */
  readonly name: string;
  readonly tag: string | undefined;
  readonly digest: string | undefined;
}

export function parseImageReference(image: string): ImageReference {
  const [tagged = "", digest] = image.split("@");
  const colon = tagged.lastIndexOf(":");
  // A colon before the last slash belongs to the registry's port.
  const hasTag = colon > tagged.lastIndexOf("/");
  return { name: hasTag ? tagged.slice(0, colon) : tagged, tag: hasTag ? tagged.slice(colon + 1) : undefined, digest };
}
