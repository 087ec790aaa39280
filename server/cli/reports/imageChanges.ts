/** The images that an apply changes, which a reviewer wants to see before any diff. */
import { isList, isMap, mapValues, stringAt, type Value, valueAt, withEntry } from "../../../shared/fieldpath/value.ts";

/**
 * Lists each change as "registry/web:1.0 → 1.1". Covers pods, custom resources with an `image`, and the usual values of
 * a chart.
 */
export function listImageChanges(before: Value | undefined, after: Value | undefined): readonly string[] {
  const changes: string[] = [];
  if (after !== undefined) revertImageChanges(before, after, (change) => changes.push(change));
  return changes;
}

/** Returns `after` with the images of `before`, so that a diff of the two shows only the other changes. */
export function revertImageChanges(
  before: Value | undefined,
  after: Value,
  onChange: (change: string) => void = () => undefined,
  key = "",
): Value {
  const [oldImage, newImage] = key === "image" || key === "imageName" ? [readImage(before), readImage(after)] : [];
  if (before !== undefined && oldImage !== undefined && newImage !== undefined) {
    if (oldImage === newImage) return after;
    onChange(describeImageChange(oldImage, newImage));
    if (!isMap(before) || !isMap(after)) return isMap(before) || isMap(after) ? after : before;
    return ["repository", "tag", "digest"].reduce((image, part) => withEntry(image, part, before.get(part)), after);
  }
  if (isMap(before) && isMap(after))
    return mapValues(after, (child, name) => revertImageChanges(before.get(name), child, onChange, name));
  if (!isList(before) || !isList(after)) return after;
  const getId = (item: Value, index: number): string | number => stringAt(item, "name") ?? index;
  const itemsById = new Map(before.map((item, index) => [getId(item, index), item]));
  const ids = new Set(after.map(getId));
  const findRenamed = (index: number): Value | undefined =>
    ids.has(getId(before[index] ?? null, index)) ? undefined : before[index];
  return after.map((item, index) =>
    revertImageChanges(itemsById.get(getId(item, index)) ?? findRenamed(index), item, onChange),
  );
}

function readImage(image: Value | undefined): string | undefined {
  const tag = valueAt(image, "tag");
  const digest = stringAt(image, "digest");
  const version = `${tag ? `:${tag}` : ""}${digest ? `@${digest}` : ""}`;
  const reference = version === "" ? image : `${valueAt(image, "repository") ?? "image"}${version}`;
  return typeof reference === "string" ? shortenReference(reference) : undefined;
}

/** Cuts off most of a digest. Undefined if the text is no image reference, nor a part of one. */
export function shortenReference(text: string): string | undefined {
  return /^[\w./:@-]{1,400}$/.test(text) ? text.replace(/(\bsha256:\w{12})\w+/, "$1…") : undefined;
}

export function describeImageChange(oldImage: string, newImage: string): string {
  const getName = (image: string): string => image.replace(/@.*/, "").replace(/:[^:/]*$/, "");
  const version = getName(oldImage) === getName(newImage) ? newImage.slice(getName(newImage).length + 1) : "";
  return `${oldImage} → ${version || newImage}`;
}
