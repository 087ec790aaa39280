/**
 * Locates objects without sentinels: by their names, or by kustomize's origin annotations. A field is located only where the object's own
 * file has the same value.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isList, isMap, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { groupBy } from "../../common/groupBy.ts";
import { getFields, type LocatedValue, listItems, locateValue } from "../locatedValues.ts";
import { appendToPointer, type RenderedObject, type Source } from "../model.ts";
import { isLayer, type Layer, type NamedFile } from "./layerModel.ts";

/** `annotated`: the same objects with origin annotations, empty if that build failed too. `findOriginal` resolves a copied path. */
export function attachOrigins(
  plain: readonly Value[],
  annotated: readonly Value[],
  findOriginal: (path: string) => Layer | NamedFile | undefined,
  root: Layer,
): readonly RenderedObject[] {
  return plain.map((value, index) => {
    const text = stringAt(annotated[index], "metadata", "annotations", "config.kubernetes.io/origin") ?? "";
    const [, path = ""] = /^(?:path|configuredIn): (.*)$/m.exec(text) ?? [];
    const origin = findOriginal(path) ?? root;
    const sources = new Map<string, Source>([["", { ...unknownSource, file: origin.file }]]);
    const part = isLayer(origin) ? undefined : findSourceDocument(value, origin.documents);
    if (part !== undefined) addEqualFields(value, part, "", sources);
    return { value, sources };
  });
}

/** Finds where each object begins by its kind and name, which costs no run of kustomize. Undefined where that is ambiguous. */
export function matchOrigins(objects: readonly Value[], layers: readonly Layer[]): readonly RenderedObject[] | undefined {
  const byKind = groupBy(layers.flatMap(listDeclarations), ({ kind }) => kind);
  const used = new Set<Declaration>();
  const matched: RenderedObject[] = [];
  for (const value of objects) {
    // Prefixes, suffixes and hashes keep the declared name inside the final one.
    const name = stringAt(value, "metadata", "name") ?? "";
    const candidates = (byKind.get(stringAt(value, "kind")) ?? []).filter((one) => name.includes(one.name));
    const [best, next] = candidates.sort((a, b) => b.name.length - a.name.length);
    if (best === undefined || next?.name.length === best.name.length || used.has(best)) return undefined;
    used.add(best);
    matched.push({ value, sources: new Map([["", { ...locateValue(best.part), isText: false, around: undefined }]]) });
  }
  return matched;
}

/** A manifest or a generator's entry. */
interface Declaration {
  readonly kind: string | undefined;
  readonly name: string;
  readonly part: LocatedValue;
}

function listDeclarations({ resources, fields }: Layer): readonly Declaration[] {
  const generated = (field: string, kind: string): readonly Declaration[] =>
    [fields.get(field) ?? []]
      .flat()
      .flatMap(listItems)
      .map((part) => ({ kind, name: stringAt(part.value, "name") ?? "", part }));
  const written = resources
    .flatMap((one) => (isLayer(one) ? [] : one.documents))
    .map((part) => ({ kind: stringAt(part.value, "kind"), name: stringAt(part.value, "metadata", "name") ?? "", part }));
  return [...written, ...generated("configMapGenerator", "ConfigMap"), ...generated("secretGenerator", "Secret")];
}

/** A non-editable source, for fields that a patch may also set. */
const unknownSource = { value: { start: 0, end: 0 }, key: undefined, isText: false, around: undefined };

/** Finds an object's source document. The rendered name may have a prefix and a suffix. */
function findSourceDocument(object: Value, documents: readonly LocatedValue[]): LocatedValue | undefined {
  const name = stringAt(object, "metadata", "name") ?? "";
  const getName = ({ value }: LocatedValue): string => stringAt(value, "metadata", "name") ?? "";
  return documents
    .filter((one) => stringAt(one.value, "kind") === stringAt(object, "kind") && name.includes(getName(one)))
    .toSorted((a, b) => getName(b).length - getName(a).length)[0];
}

function addEqualFields(value: Value, part: LocatedValue, at: string, sources: Map<string, Source>): void {
  const isCollection = isMap(value) || isList(value);
  if (!isCollection && !equalValues(value, part.value)) return;
  sources.set(at, { ...locateValue(part), isText: false, around: undefined });
  if (isMap(value)) {
    for (const [name, field] of getFields(part)) {
      const below = value.get(name);
      if (below !== undefined) addEqualFields(below, field, appendToPointer(at, name), sources);
    }
  }
  if (!isList(value)) return;
  const items = listItems(part);
  if (items.length === value.length)
    for (const [index, item] of items.entries()) addEqualFields(value[index] ?? null, item, `${at}/${index}`, sources);
}
