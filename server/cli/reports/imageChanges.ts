/** The images that an apply changes, which a reviewer wants to see before any diff. */
import { isList, isMap, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { formatKindNamespaceName } from "../../io/files/public.ts";
import type { InputChange } from "../../unit/types/public.ts";

/**
 * Lists each change as "registry/web:1.0 → 1.1". Covers pods, custom resources with an `image`, and the usual values of
 * a chart.
 */
export function listImageChanges(before: Value | undefined, after: Value | undefined, key = ""): readonly string[] {
  if (key === "image" || key === "imageName") {
    const oldImage = readImage(before);
    const newImage = readImage(after);
    if (oldImage !== undefined && newImage !== undefined)
      return oldImage === newImage ? [] : [describeChange(oldImage, newImage)];
  }
  if (isMap(before) && isMap(after))
    return [...after].flatMap(([name, child]) => listImageChanges(before.get(name), child, name));
  if (!isList(before) || !isList(after)) return [];
  const getId = (item: Value, index: number): string | number => stringAt(item, "name") ?? index;
  const itemsById = new Map(before.map((item, index) => [getId(item, index), item]));
  const ids = new Set(after.map(getId));
  const findRenamed = (index: number): Value | undefined =>
    ids.has(getId(before[index] ?? null, index)) ? undefined : before[index];
  return after.flatMap((item, index) =>
    listImageChanges(itemsById.get(getId(item, index)) ?? findRenamed(index), item),
  );
}

/** Like `listImageChanges`, for an input that was not rendered. A chart value reads "app.image.tag: 1.0 → 1.1". */
export function listImageValueChanges({ before, after }: InputChange): readonly string[] {
  const formerObjects = indexObjects(before);
  if (formerObjects.size > 0)
    return [...indexObjects(after)].flatMap(([name, object]) => listImageChanges(formerObjects.get(name), object));
  const readImages = (text: string) =>
    text
      .split("\n")
      .map((line) => line.split(": "))
      .filter(([key = "", value = "("]) => /\bimage(?:\.tag(?:\]\.value)?)?$/.test(key) && !value.startsWith("("));
  const oldValues = new Map(readImages(before).map(([key, value]) => [key, value]));
  return readImages(after).flatMap(([key, value]) =>
    (oldValues.get(key) ?? value) === value ? [] : `${key}: ${oldValues.get(key)} → ${value}`,
  );
}

function indexObjects(text: string): ReadonlyMap<string, Value> {
  const objects = /^apiVersion: /m.test(text) ? readDocumentsAsKubectl(text).documents : [];
  const isPublic = (object: Value): boolean =>
    stringAt(object, "metadata", "name") !== undefined && stringAt(object, "kind") !== "Secret";
  return new Map(objects.filter(isPublic).map((object) => [formatKindNamespaceName(object), object]));
}

function readImage(image: Value | undefined): string | undefined {
  const tag = valueAt(image, "tag");
  const digest = stringAt(image, "digest");
  const version = `${tag ? `:${tag}` : ""}${digest ? `@${digest}` : ""}`;
  const reference = version === "" ? image : `${valueAt(image, "repository") ?? "image"}${version}`;
  return typeof reference === "string" && /^[\w./:@-]{1,400}$/.test(reference)
    ? reference.replace(/(@sha256:\w{12})\w+/, "$1…")
    : undefined;
}

function describeChange(oldImage: string, newImage: string): string {
  const getName = (image: string): string => image.replace(/@.*/, "").replace(/:[^:/]*$/, "");
  const version = getName(oldImage) === getName(newImage) ? newImage.slice(getName(newImage).length + 1) : "";
  return `${oldImage} → ${version || newImage}`;
}
