/**
 * Renders simple kustomizations without running kustomize: those that only list resources or set a namespace, labels or images.
 * Everything else, including special cases of these fields, falls back to kustomize.
 * Models a subset of kustomize's namespace, label and image filters.
 */
import path from "node:path";
import { isList, isMap, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import { resolveAlias } from "../../../shared/yaml/node.ts";
import { getFields, type LocatedValue, listItems } from "../locatedValues.ts";
import { appendToPointer, Refused, type RenderedObject, type Source } from "../model.ts";
import { isLayer, type Layer } from "./layerModel.ts";
import { getImageName } from "./sentinels.ts";
import { toValueSource } from "./sources.ts";

/** Kustomization fields that do not modify any object. */
const nonModifyingFields: ReadonlySet<string> = new Set([
  ...["apiVersion", "kind", "metadata", "resources", "bases", "components", "sortOptions", "crds", "openapi", "generatorOptions"],
]);

/** Fields that modify objects and are implemented here. */
const implementedFields: ReadonlySet<string> = new Set(["namespace", "labels", "images"]);

/** Fields that don't affect CRDs unless they target one. */
const fieldsNotAffectingCrds: ReadonlySet<string> = new Set([
  ...["namePrefix", "nameSuffix", "replicas", "vars", "configMapGenerator", "secretGenerator"],
  ...["patches", "patchesStrategicMerge", "patchesJson6902", "replacements"],
]);

/** An object that is being transformed. */
export interface TransformedObject {
  value: Value;
  readonly sources: Map<string, Source>;
}

/** Thrown to abandon in-process rendering and fall back to running kustomize. */
const needsKustomizeError = new Error("kustomize is needed");

/** Renders the objects without running kustomize; undefined if the kustomization needs kustomize. */
export function renderInProcess(root: Layer): readonly RenderedObject[] | undefined {
  return tryRender(() => renderLayer(root, [], false));
}

/**
 * Renders only the files that hold nothing but CRDs. They are large and rarely modified, and kustomize is several times faster
 * without them. Returns undefined if one needs kustomize.
 */
export function renderCrdFiles(root: Layer, layers: readonly Layer[]): readonly RenderedObject[] | undefined {
  return layers.some(mayTargetCrds) ? undefined : tryRender(() => renderLayer(root, [], true));
}

/** Whether a file contains only CRDs. */
export function containsOnlyCrds(documents: readonly LocatedValue[]): boolean {
  return documents.length > 0 && documents.every(({ value }) => isCrd(value));
}

function isCrd(object: Value): boolean {
  return stringAt(object, "kind") === "CustomResourceDefinition";
}

/** Whether a patch or replacement may target a CRD: it names that kind, or no kind. */
function mayTargetCrds({ fields, inputs }: Layer): boolean {
  const mayMatchCrd = (target: Value | undefined): boolean => /^$|Custom|[^A-Za-z]/.test(stringAt(target, "kind") ?? "");
  const documents = [...inputs.values()].flatMap((file) => file.documents.map(({ value }) => value));
  const patchEntries = ["patches", "patchesJson6902"].flatMap((name) => listAt(fields, name));
  const inlinePatches = [...listAt(fields, "patchesStrategicMerge"), ...patchEntries.map((entry) => valueAt(entry, "patch"))];
  const replacements = [...listAt(fields, "replacements"), ...documents.flat()];
  const targets = replacements.flatMap((replacement) => {
    const replacementTargets = valueAt(replacement, "targets");
    return isList(replacementTargets) ? replacementTargets.map((target) => valueAt(target, "select")) : [];
  });
  return (
    documents.some(isCrd) ||
    inlinePatches.some((text) => typeof text === "string" && text.includes("CustomResourceDefinition")) ||
    patchEntries.some((entry) => isMap(valueAt(entry, "target")) && mayMatchCrd(valueAt(entry, "target"))) ||
    targets.some(mayMatchCrd)
  );
}

function listAt(fields: ReadonlyMap<string, LocatedValue>, name: string): readonly Value[] {
  const value = fields.get(name)?.value;
  return isList(value) ? value : [];
}

function tryRender(renderObjects: () => readonly TransformedObject[]): readonly RenderedObject[] | undefined {
  try {
    const objects = renderObjects();
    refuseDuplicates(objects);
    return objects;
  } catch (error) {
    if (error === needsKustomizeError) return undefined;
    throw error;
  }
}

/** Rejects duplicate objects here, since kustomize's own error would name our temporary copies. */
function refuseDuplicates(objects: readonly TransformedObject[]): void {
  const filesByObjectId = new Map<string, string>();
  for (const { value, sources } of objects) {
    const { file = "" } = sources.get("") ?? {};
    const [id, name] = [getObjectId(value), `${stringAt(value, "kind")} ${stringAt(value, "metadata", "name")}`];
    const earlierFile = filesByObjectId.get(id);
    if (earlierFile !== undefined) {
      const locationText =
        earlierFile === file ? `twice in ${path.basename(file)}` : `in ${path.basename(earlierFile)} and ${path.basename(file)}`;
      throw new Refused("failed", `${name} stands ${locationText}, which kustomize refuses`, file);
    }
    filesByObjectId.set(id, file);
  }
}

function getObjectId(object: Value): string {
  const group = stringAt(object, "apiVersion")?.replace(/\/?[^/]*$/, "");
  return [group, stringAt(object, "kind"), stringAt(object, "metadata", "namespace"), stringAt(object, "metadata", "name")].join(" ");
}

/** Renders one kustomization. For a component, `parentObjects` are the including layer's objects, which the component also modifies. */
function renderLayer(layer: Layer, parentObjects: readonly TransformedObject[], onlyCrds: boolean): readonly TransformedObject[] {
  const hasNoEffect = (name: string): boolean => nonModifyingFields.has(name) || (onlyCrds && fieldsNotAffectingCrds.has(name));
  const modifyingFields = [...layer.fields].filter(([name, { value }]) => !hasNoEffect(name) && !isEmpty(value));
  if (modifyingFields.some(([name]) => !implementedFields.has(name))) throw needsKustomizeError;
  const ownObjects = layer.resources.flatMap((resource) => {
    if (isLayer(resource)) return renderLayer(resource, [], onlyCrds);
    return onlyCrds && !containsOnlyCrds(resource.documents) ? [] : resource.documents.map(toTransformedObject);
  });
  let objects: readonly TransformedObject[] = [...parentObjects, ...ownObjects];
  for (const component of layer.components) objects = renderLayer(component, objects, onlyCrds);
  for (const [name, field] of modifyingFields) {
    if (name === "namespace") for (const object of objects) setNamespace(object, field);
    if (name === "labels") for (const entry of listItems(field)) setLabels(objects, entry, onlyCrds);
    if (name === "images") for (const entry of listItems(field)) for (const object of objects) setImage(object, entry);
  }
  return objects;
}

function isEmpty(value: Value): boolean {
  return value === null || value === "" || (isList(value) && value.length === 0) || (isMap(value) && value.size === 0);
}

function toTransformedObject(document: LocatedValue): TransformedObject {
  const { value } = document;
  const [kind, name] = [stringAt(value, "kind") ?? "", stringAt(value, "metadata", "name") ?? ""];
  // kustomize flattens Lists, which is not implemented here.
  if (name === "" || kind === "" || (stringAt(value, "apiVersion") ?? "") === "" || kind.endsWith("List")) throw needsKustomizeError;
  const annotations = valueAt(value, "metadata", "annotations");
  // These annotations have special meaning to kustomize.
  if (
    isMap(annotations) &&
    [...annotations.keys()].some((annotationKey) => /(?:kustomize\.config\.k8s|config\.kubernetes)\.io\//.test(annotationKey))
  )
    throw needsKustomizeError;
  const sources = new Map<string, Source>();
  addSources(document, "", sources);
  return { value, sources };
}

function addSources(locatedValue: LocatedValue, pointer: string, sources: Map<string, Source>): void {
  const node = resolveAlias(locatedValue.node);
  // kustomize parses some scalars differently: `yes` is a string, a date is a timestamp, and folded text gains line breaks.
  if (node.kind === "scalar" && node.style === "plain" && /^(?:y|n|yes|no|on|off|[\d-]+-\d+.*|0\d.*)$/i.test(node.text))
    throw needsKustomizeError;
  if (node.kind === "scalar" && node.style === "folded" && /\n\s/.test(node.text)) throw needsKustomizeError;
  sources.set(pointer, toValueSource(locatedValue, locatedValue.value));
  for (const [name, field] of getFields(locatedValue)) addSources(field, appendToPointer(pointer, name), sources);
  for (const [index, item] of listItems(locatedValue).entries()) {
    if (item.value === null) throw needsKustomizeError;
    addSources(item, `${pointer}/${index}`, sources);
  }
}

/** Kinds with namespace references that kustomize also rewrites. */
const kindsWithNamespaceReferences =
  /^(?:(?:Cluster)?RoleBinding|\w+WebhookConfiguration|APIService|CustomResourceDefinition|PersistentVolume)$/;

function setNamespace(object: TransformedObject, namespaceField: LocatedValue): void {
  const [apiVersion, kind] = [stringAt(object.value, "apiVersion") ?? "", stringAt(object.value, "kind") ?? ""];
  const namespace = namespaceField.value;
  if (apiVersion === "v1" && kind === "Namespace") setAt(object, ["metadata", "name"], namespace, toValueSource(namespaceField, namespace));
  if (kindsWithNamespaceReferences.test(kind) && refersToOtherNamespace(object.value, namespace)) throw needsKustomizeError;
  if (findBundledKind(apiVersion, kind)?.namespaced !== false)
    setAt(object, ["metadata", "namespace"], namespace, toValueSource(namespaceField, namespace));
}

/** Whether a value references an object in another or an unspecified namespace. `name` is the value's key in its parent map. */
function refersToOtherNamespace(value: Value, namespace: Value, name = ""): boolean {
  if (isList(value)) return value.some((item) => refersToOtherNamespace(item, namespace, name));
  if (!isMap(value) || name === "schema") return false;
  const isReference = name === "service" || name === "claimRef" || (name === "subjects" && value.get("kind") === "ServiceAccount");
  if (isReference && value.get("namespace") !== namespace) return true;
  return [...value].some(([key, child]) => refersToOtherNamespace(child, namespace, key));
}

function setLabels(objects: readonly TransformedObject[], entry: LocatedValue, onlyCrds: boolean): void {
  const fields = getFields(entry);
  const setsOnlyPairs = [...fields].every(([name, { value }]) => name === "pairs" || isEmpty(value) || value === false);
  if (!setsOnlyPairs && !(onlyCrds && !fields.has("fields"))) throw needsKustomizeError;
  const pairs = fields.get("pairs");
  if (pairs === undefined) return;
  for (const [name, label] of getFields(pairs))
    for (const object of objects) setAt(object, ["metadata", "labels", name], label.value, toValueSource(label, label.value));
}

function setImage(object: TransformedObject, entry: LocatedValue): void {
  if (isCrd(object.value)) return;
  const fields = getFields(entry);
  const readStringField = (name: string): string => {
    const value = fields.get(name)?.value ?? "";
    if (typeof value !== "string") throw needsKustomizeError;
    return value;
  };
  const [name, newName, newTag, digest] = [
    readStringField("name"),
    readStringField("newName"),
    readStringField("newTag"),
    readStringField("digest"),
  ];
  // kustomize treats the image name as a regular expression.
  if (fields.has("tagSuffix") || name === "" || !/^[\w./:-]+$/.test(name)) throw needsKustomizeError;
  for (const { path, image } of listImages(object.value, [], "")) {
    const currentName = getImageName(image);
    if (currentName !== name) continue;
    const version = newTag + digest === "" ? image.slice(currentName.length) : `${newTag && ":"}${newTag}${digest && "@"}${digest}`;
    const finalName = newName || currentName;
    const sourceField = fields.get(newTag !== "" ? "newTag" : digest !== "" ? "digest" : "newName");
    const value = finalName + version;
    if (sourceField !== undefined && value !== image) setAt(object, path, value, toValueSource(sourceField, value));
  }
}

/** Yields the images of all containers at any depth. `name` is the value's key in its parent map. */
function* listImages(
  value: Value,
  path: readonly string[],
  name: string,
): Generator<{ readonly path: readonly string[]; readonly image: string }> {
  const isContainers = isList(value) && (name === "containers" || name === "initContainers");
  if (!isMap(value) && !isList(value)) return;
  for (const [key, child] of value.entries()) {
    const image = isContainers ? valueAt(child, "image") : undefined;
    if (isContainers && isMap(child) && typeof image !== "string") throw needsKustomizeError;
    if (typeof image === "string") yield { path: [...path, String(key), "image"], image };
    // kustomize also rewrites the `reference` of an image volume, which is not implemented here.
    if (key === "reference" && name === "image") throw needsKustomizeError;
    yield* listImages(child, [...path, String(key)], typeof key === "string" ? key : "");
  }
}

/** Sets a value, creating missing parent maps. */
export function setAt(object: TransformedObject, path: readonly string[], value: Value, source: Source): void {
  const writeInto = (parentValue: Value | undefined, depth: number, pointer: string): Value => {
    const name = path[depth];
    if (!object.sources.has(pointer)) object.sources.set(pointer, source);
    if (name === undefined) return value;
    const childPointer = appendToPointer(pointer, name);
    if (isList(parentValue))
      return parentValue.map((item, index) => (String(index) === name ? writeInto(item, depth + 1, childPointer) : item));
    if (parentValue !== undefined && parentValue !== null && !isMap(parentValue)) throw needsKustomizeError;
    return new Map([...(parentValue ?? []), [name, writeInto(parentValue?.get(name), depth + 1, childPointer)]]);
  };
  object.value = writeInto(object.value, 0, "");
  object.sources.set(path.reduce(appendToPointer, ""), source);
}
