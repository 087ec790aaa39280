/** The edits that deployers make to a kustomization before they build it. Each returns the fields to replace. */
import path from "node:path";
import { valueAt } from "../../shared/fieldpath/value.ts";
import { isWithin } from "../files/findFiles.ts";
import { pathExists } from "../files/repository.ts";
import type { KustomizationFields } from "../render/kustomize/layerModel.ts";
import { assembleList, assembleMap, getFields, type LocatedValue } from "../render/locatedValues.ts";
import type { SourceFolder } from "./discovery.ts";
import { isSet, itemsAt } from "./locatedFields.ts";

type Edits = readonly (readonly [string, LocatedValue])[];

export function setField(name: string, part: LocatedValue | undefined): Edits {
  return part === undefined || !isSet(part.value) ? [] : [[name, part]];
}

export function appendItems(fields: KustomizationFields, name: string, items: readonly LocatedValue[]): Edits {
  const [first] = items;
  return first === undefined ? [] : [[name, assembleList([...itemsAt(fields.get(name)), ...items], fields.get(name) ?? first)]];
}

export function addEntries(fields: KustomizationFields, name: string, entries: LocatedValue | undefined): Edits {
  if (entries === undefined) return [];
  const before = fields.get(name) ?? entries;
  return [[name, assembleMap(new Map([...getFields(before), ...getFields(entries)]), before)]];
}

/** Merges into a list whose items are identified by `name`. */
export function mergeItems(
  fields: KustomizationFields,
  name: string,
  items: readonly LocatedValue[],
  merge: (before: LocatedValue, item: LocatedValue) => LocatedValue,
): Edits {
  const merged = [...itemsAt(fields.get(name))];
  const indexes = new Map(merged.map(({ value }, index) => [valueAt(value, "name"), index]));
  for (const item of items) {
    const index = indexes.get(valueAt(item.value, "name")) ?? merged.length;
    const before = merged[index];
    merged[index] = before === undefined ? item : merge(before, item);
  }
  return items.length === 0 ? [] : appendItems(new Map(), name, merged);
}

/** An image has a tag or a digest: a new one replaces whichever was there. */
export function mergeImage(before: LocatedValue, image: LocatedValue): LocatedValue {
  const changes = [...getFields(image)].filter(([, { value }]) => isSet(value));
  const isVersion = ([name]: readonly [string, LocatedValue]): boolean => name === "newTag" || name === "digest";
  const kept = [...getFields(before)].filter((field) => !(isVersion(field) && changes.some(isVersion)));
  return assembleMap(new Map([...kept, ...changes]), before);
}

/** The `components` of a deployer's options, after `ignoreMissingComponents`. */
export async function listComponents(options: LocatedValue | undefined, { folder, top }: SourceFolder): Promise<readonly LocatedValue[]> {
  const components = itemsAt(options, "components");
  if (valueAt(options?.value, "ignoreMissingComponents") !== true) return components;
  const folders = components.map(({ value }) => path.resolve(folder, String(value)));
  const exist = await Promise.all(folders.map((component) => isWithin(component, top) && pathExists(component)));
  return components.filter((_, index) => exist[index]);
}
