/** The images that an apply changes, which a reviewer wants to see before any diff. */
import { isList, isMap, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";

/** Lists each change as "registry/web:1.0 → 1.1". Covers pods, custom resources with an `image`, and the usual values of a chart. */
export function listImageChanges(before: Value | undefined, after: Value | undefined, key = ""): readonly string[] {
  const [oldImage, newImage] = key === "image" || key === "imageName" ? [before, after].map(readImage) : [];
  if (oldImage !== undefined && newImage !== undefined) return oldImage === newImage ? [] : [describeChange(oldImage, newImage)];
  if (isMap(before) && isMap(after)) return [...after].flatMap(([name, child]) => listImageChanges(before.get(name), child, name));
  if (!isList(before) || !isList(after)) return [];
  const getId = (item: Value, index: number): string | number => stringAt(item, "name") ?? index;
  const itemsById = new Map(before.map((item, index) => [getId(item, index), item]));
  return after.flatMap((item, index) => listImageChanges(itemsById.get(getId(item, index)), item));
}

function readImage(image: Value | undefined): string | undefined {
  const tag = stringAt(image, "tag");
  const reference = tag === undefined ? image : [valueAt(image, "repository") ?? "image", tag].join(":");
  return typeof reference === "string" && /^[\w./:@-]{1,400}$/.test(reference)
    ? reference.replace(/(@sha256:\w{12})\w+/, "$1…")
    : undefined;
}

function describeChange(oldImage: string, newImage: string): string {
  const getName = (image: string): string => image.replace(/@.*/, "").replace(/:[^:/]*$/, "");
  const version = getName(oldImage) === getName(newImage) ? newImage.slice(getName(newImage).length + 1) : "";
  return `${oldImage} → ${version || newImage}`;
}
