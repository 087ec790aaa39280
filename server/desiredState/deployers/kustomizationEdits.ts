/** The edits that deployers make to a kustomization before they build it. Each returns the fields to replace. */
import path from "node:path";
import { valueAt } from "../../../shared/fieldpath/value.ts";
import { isWithin } from "../../io/files/public.ts";
import type { KustomizationFields } from "../render/kustomize/layerModel.ts";
import { assembleLocatedList, assembleLocatedMap, getFields, type LocatedValue } from "../render/locatedValues.ts";
import type { SourceFolder, UnitWorkspace } from "./discovery.ts";
import { hasNonZeroValue, itemsAt } from "./locatedFields.ts";

type KustomizationFieldUpdates = readonly (readonly [string, LocatedValue])[];

export function setKustomizationField(name: string, newValue: LocatedValue | undefined): KustomizationFieldUpdates {
  return newValue === undefined || !hasNonZeroValue(newValue.value) ? [] : [[name, newValue]];
}

export function appendToListField(
  fields: KustomizationFields,
  name: string,
  items: readonly LocatedValue[],
): KustomizationFieldUpdates {
  const [firstItem] = items;
  return firstItem === undefined
    ? []
    : [[name, assembleLocatedList([...itemsAt(fields.get(name)), ...items], fields.get(name) ?? firstItem)]];
}

export function addToMapField(
  fields: KustomizationFields,
  name: string,
  entries: LocatedValue | undefined,
): KustomizationFieldUpdates {
  if (entries === undefined) return [];
  const existingMap = fields.get(name) ?? entries;
  return [[name, assembleLocatedMap(new Map([...getFields(existingMap), ...getFields(entries)]), existingMap)]];
}

/** Merges items into the kustomization list `name`, matching existing items by their own `name` field. */
export function mergeListFieldByName(
  fields: KustomizationFields,
  name: string,
  items: readonly LocatedValue[],
  mergeItem: (existingItem: LocatedValue, item: LocatedValue) => LocatedValue,
): KustomizationFieldUpdates {
  const mergedItems = [...itemsAt(fields.get(name))];
  const indexByName = new Map(mergedItems.map(({ value }, index) => [valueAt(value, "name"), index]));
  for (const item of items) {
    const index = indexByName.get(valueAt(item.value, "name")) ?? mergedItems.length;
    const existingItem = mergedItems[index];
    mergedItems[index] = existingItem === undefined ? item : mergeItem(existingItem, item);
  }
  return items.length === 0 ? [] : appendToListField(new Map(), name, mergedItems);
}

/**
 * Merges an image override into an existing `images` entry. A new tag or digest replaces both the old tag and the old
 * digest.
 */
export function mergeImage(existingImage: LocatedValue, image: LocatedValue): LocatedValue {
  const changedFields = [...getFields(image)].filter(([, { value }]) => hasNonZeroValue(value));
  const isTagOrDigest = ([name]: readonly [string, LocatedValue]): boolean => name === "newTag" || name === "digest";
  const keptFields = [...getFields(existingImage)].filter(
    (field) => !(isTagOrDigest(field) && changedFields.some(isTagOrDigest)),
  );
  return assembleLocatedMap(new Map([...keptFields, ...changedFields]), existingImage);
}

/**
 * Lists the kustomize `components` in a deployer's options, leaving out missing folders if `ignoreMissingComponents` is
 * set.
 */
export async function listComponents(
  options: LocatedValue | undefined,
  { folder, top }: SourceFolder,
  { exists }: UnitWorkspace,
): Promise<readonly LocatedValue[]> {
  const components = itemsAt(options, "components");
  if (valueAt(options?.value, "ignoreMissingComponents") !== true) return components;
  const folders = components.map(({ value }) => path.resolve(folder, String(value)));
  const existenceFlags = await Promise.all(folders.map((component) => isWithin(component, top) && exists(component)));
  return components.filter((_, index) => existenceFlags[index]);
}
