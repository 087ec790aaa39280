/** Splits a container image reference into name, tag and digest. */

import { type FieldPath, getFieldName } from "../fieldpath/pathElement.ts";
import type { Value } from "../fieldpath/value.ts";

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

/** The tags of two values of an image field, if those are the same repository with another tag. */
export function findDifferingTags(path: FieldPath, value: Value, other: Value): readonly [string, string] | undefined {
  if (!isImageField(path) || typeof value !== "string" || typeof other !== "string") return undefined;
  const { name, tag } = parseImageReference(value);
  const { name: otherName, tag: otherTag } = parseImageReference(other);
  return name === otherName && tag && otherTag && tag !== otherTag ? [tag, otherTag] : undefined;
}

export function isImageField(path: FieldPath): boolean {
  return ["image", "imageName"].includes(getFieldName(path.at(-1)) ?? "");
}
