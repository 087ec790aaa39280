/**
 * Locates objects without sentinels: by their names, or by kustomize's origin annotations. A field is located only
 * where the object's own file has the same value.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { appendToPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { isCollection, isList, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { getFields, type LocatedValue, listItems, locateValue } from "../locatedValues.ts";
import type { FieldSource, RenderedObject } from "../model.ts";
import { type KustomizeLayer, listDocuments, listEntries, type ReferencedFile } from "./layerModel.ts";
import { toValueSource } from "./sources.ts";

/**
 * Locates objects by kustomize's origin annotations. `annotatedObjects` are the same objects built with those
 * annotations; empty if that build failed too. `findOriginal` maps a path in the copy to its original.
 */
export function locateByOriginAnnotation(
  plainObjects: readonly Value[],
  annotatedObjects: readonly Value[],
  findOriginal: (path: string) => KustomizeLayer | ReferencedFile | undefined,
  root: KustomizeLayer,
): readonly RenderedObject[] {
  return plainObjects.map((value, index) => {
    const originAnnotation =
      stringAt(annotatedObjects[index], "metadata", "annotations", "config.kubernetes.io/origin") ?? "";
    const [, path = ""] = /^(?:path|configuredIn): (.*)$/m.exec(originAnnotation) ?? [];
    const origin = findOriginal(path) ?? root;
    const sources = new Map<string, FieldSource>([["", { ...unknownSource, file: origin.file }]]);
    const [declaration] = rankDeclarations(value, listDocuments([origin]).map(toDeclaration));
    if (declaration !== undefined) recordUnchangedFieldSources(value, declaration.locatedValue, "", sources);
    return { value, sources };
  });
}

/**
 * Finds where each object begins and where its `kind` is written, by matching its kind and name, without another run of
 * kustomize. Undefined if a match is missing or ambiguous.
 */
export function locateObjectsByKindAndName(
  objects: readonly Value[],
  layers: readonly KustomizeLayer[],
): readonly RenderedObject[] | undefined {
  const declarationsByKind = groupBy(layers.flatMap(listObjectDeclarations), ({ kind }) => kind);
  const usedDeclarations = new Set<ObjectDeclaration>();
  const matchedObjects: RenderedObject[] = [];
  for (const value of objects) {
    const [bestMatch, secondBestMatch] = rankDeclarations(value, declarationsByKind.get(stringAt(value, "kind")) ?? []);
    if (
      bestMatch === undefined ||
      secondBestMatch?.name.length === bestMatch.name.length ||
      usedDeclarations.has(bestMatch)
    )
      return undefined;
    usedDeclarations.add(bestMatch);
    const sources = new Map<string, FieldSource>([
      ["", { ...locateValue(bestMatch.locatedValue), isText: false, around: undefined }],
    ]);
    const kindField = getFields(bestMatch.locatedValue).get("kind");
    if (kindField !== undefined) sources.set("/kind", toValueSource(kindField, kindField.value));
    matchedObjects.push({ value, sources });
  }
  return matchedObjects;
}

/** The place that declares an object: a manifest, or an entry of a ConfigMap or Secret generator. */
interface ObjectDeclaration {
  readonly kind: string | undefined;
  readonly name: string;
  readonly locatedValue: LocatedValue;
}

function listObjectDeclarations({ resources, fields }: KustomizeLayer): readonly ObjectDeclaration[] {
  const listGeneratorDeclarations = (field: string, kind: string): readonly ObjectDeclaration[] =>
    listEntries(fields, field).map((entry) => ({
      kind,
      name: stringAt(entry.value, "name") ?? "",
      locatedValue: entry,
    }));
  return [
    ...listDocuments(resources).map(toDeclaration),
    ...listGeneratorDeclarations("configMapGenerator", "ConfigMap"),
    ...listGeneratorDeclarations("secretGenerator", "Secret"),
  ];
}

/** The source for a field whose exact location is unknown, since a patch may also set the field. No fix can edit it. */
const unknownSource = { value: { start: 0, end: 0 }, key: undefined, isText: false, around: undefined };

function toDeclaration(document: LocatedValue): ObjectDeclaration {
  return {
    kind: stringAt(document.value, "kind"),
    name: stringAt(document.value, "metadata", "name") ?? "",
    locatedValue: document,
  };
}

/**
 * Lists the declarations that may have produced the object, the longest name first. A declaration matches if the
 * object's name contains its name, since kustomize may add a prefix, a suffix or a hash.
 */
function rankDeclarations(object: Value, declarations: readonly ObjectDeclaration[]): readonly ObjectDeclaration[] {
  const objectKind = stringAt(object, "kind");
  const objectName = stringAt(object, "metadata", "name") ?? "";
  return declarations
    .filter(({ kind, name }) => kind === objectKind && objectName.includes(name))
    .sort((a, b) => b.name.length - a.name.length);
}

function recordUnchangedFieldSources(
  value: Value,
  locatedValue: LocatedValue,
  pointer: string,
  sources: Map<string, FieldSource>,
): void {
  if (!isCollection(value) && !equalValues(value, locatedValue.value)) return;
  sources.set(pointer, { ...locateValue(locatedValue), isText: false, around: undefined });
  for (const [name, field] of getFields(locatedValue)) {
    const childValue = valueAt(value, name);
    if (childValue !== undefined)
      recordUnchangedFieldSources(childValue, field, appendToPointer(pointer, name), sources);
  }
  const items = listItems(locatedValue);
  if (isList(value) && items.length === value.length)
    for (const [index, item] of items.entries())
      recordUnchangedFieldSources(value[index] ?? null, item, `${pointer}/${index}`, sources);
}
