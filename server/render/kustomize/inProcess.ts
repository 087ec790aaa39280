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
import { imageName } from "./sentinels.ts";
import { toValueSource } from "./sources.ts";

/** Fields that change no object. */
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

/** Thrown where kustomize is needed. */
const needsKustomize = new Error("kustomize is needed");

/** The objects, or undefined where kustomize is needed. */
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
  const entries = ["patches", "patchesJson6902"].flatMap((name) => listAt(fields, name));
  const texts = [...listAt(fields, "patchesStrategicMerge"), ...entries.map((entry) => valueAt(entry, "patch"))];
  const replacements = [...listAt(fields, "replacements"), ...documents.flat()];
  const targets = replacements.flatMap((one) => {
    const listed = valueAt(one, "targets");
    return isList(listed) ? listed.map((target) => valueAt(target, "select")) : [];
  });
  return (
    documents.some(isCrd) ||
    texts.some((text) => typeof text === "string" && text.includes("CustomResourceDefinition")) ||
    entries.some((entry) => isMap(valueAt(entry, "target")) && mayMatchCrd(valueAt(entry, "target"))) ||
    targets.some(mayMatchCrd)
  );
}

function listAt(fields: ReadonlyMap<string, LocatedValue>, name: string): readonly Value[] {
  const value = fields.get(name)?.value;
  return isList(value) ? value : [];
}

function tryRender(work: () => readonly TransformedObject[]): readonly RenderedObject[] | undefined {
  try {
    const objects = work();
    refuseDuplicates(objects);
    return objects;
  } catch (error) {
    if (error === needsKustomize) return undefined;
    throw error;
  }
}

/** Rejects duplicate objects here, since kustomize's own error would name our temporary copies. */
function refuseDuplicates(objects: readonly TransformedObject[]): void {
  const files = new Map<string, string>();
  for (const { value, sources } of objects) {
    const { file = "" } = sources.get("") ?? {};
    const [id, name] = [getId(value), `${stringAt(value, "kind")} ${stringAt(value, "metadata", "name")}`];
    const other = files.get(id);
    if (other !== undefined) {
      const where = other === file ? `twice in ${path.basename(file)}` : `in ${path.basename(other)} and ${path.basename(file)}`;
      throw new Refused("failed", `${name} stands ${where}, which kustomize refuses`, file);
    }
    files.set(id, file);
  }
}

function getId(object: Value): string {
  const group = stringAt(object, "apiVersion")?.replace(/\/?[^/]*$/, "");
  return [group, stringAt(object, "kind"), stringAt(object, "metadata", "namespace"), stringAt(object, "metadata", "name")].join(" ");
}

/** Renders a layer. `before`: for a component, the including layer's objects, which it also modifies. */
function renderLayer(layer: Layer, before: readonly TransformedObject[], onlyCrds: boolean): readonly TransformedObject[] {
  const hasNoEffect = (name: string): boolean => nonModifyingFields.has(name) || (onlyCrds && fieldsNotAffectingCrds.has(name));
  const changes = [...layer.fields].filter(([name, { value }]) => !hasNoEffect(name) && !isEmpty(value));
  if (changes.some(([name]) => !implementedFields.has(name))) throw needsKustomize;
  const own = layer.resources.flatMap((one) => {
    if (isLayer(one)) return renderLayer(one, [], onlyCrds);
    return onlyCrds && !containsOnlyCrds(one.documents) ? [] : one.documents.map(toTransformedObject);
  });
  let objects: readonly TransformedObject[] = [...before, ...own];
  for (const component of layer.components) objects = renderLayer(component, objects, onlyCrds);
  for (const [name, part] of changes) {
    if (name === "namespace") for (const object of objects) setNamespace(object, part);
    if (name === "labels") for (const entry of listItems(part)) setLabels(objects, entry, onlyCrds);
    if (name === "images") for (const entry of listItems(part)) for (const object of objects) setImage(object, entry);
  }
  return objects;
}

function isEmpty(value: Value): boolean {
  return value === null || value === "" || (isList(value) && value.length === 0) || (isMap(value) && value.size === 0);
}

function toTransformedObject(part: LocatedValue): TransformedObject {
  const { value } = part;
  const [kind, name] = [stringAt(value, "kind") ?? "", stringAt(value, "metadata", "name") ?? ""];
  // kustomize flattens Lists, which is not implemented here.
  if (name === "" || kind === "" || (stringAt(value, "apiVersion") ?? "") === "" || kind.endsWith("List")) throw needsKustomize;
  const annotations = valueAt(value, "metadata", "annotations");
  // These annotations have special meaning to kustomize.
  if (isMap(annotations) && [...annotations.keys()].some((one) => /(?:kustomize\.config\.k8s|config\.kubernetes)\.io\//.test(one)))
    throw needsKustomize;
  const sources = new Map<string, Source>();
  addSources(part, "", sources);
  return { value, sources };
}

function addSources(part: LocatedValue, at: string, sources: Map<string, Source>): void {
  const node = resolveAlias(part.node);
  // kustomize parses some scalars differently: `yes` is a string, a date is a timestamp, and folded text gains line breaks.
  if (node.kind === "scalar" && node.style === "plain" && /^(?:y|n|yes|no|on|off|[\d-]+-\d+.*|0\d.*)$/i.test(node.text))
    throw needsKustomize;
  if (node.kind === "scalar" && node.style === "folded" && /\n\s/.test(node.text)) throw needsKustomize;
  sources.set(at, toValueSource(part, part.value));
  for (const [name, field] of getFields(part)) addSources(field, appendToPointer(at, name), sources);
  for (const [index, item] of listItems(part).entries()) {
    if (item.value === null) throw needsKustomize;
    addSources(item, `${at}/${index}`, sources);
  }
}

/** Kinds with namespace references that kustomize also rewrites. */
const kindsWithNamespaceReferences =
  /^(?:(?:Cluster)?RoleBinding|\w+WebhookConfiguration|APIService|CustomResourceDefinition|PersistentVolume)$/;

function setNamespace(object: TransformedObject, part: LocatedValue): void {
  const [apiVersion, kind] = [stringAt(object.value, "apiVersion") ?? "", stringAt(object.value, "kind") ?? ""];
  const namespace = part.value;
  if (apiVersion === "v1" && kind === "Namespace") setAt(object, ["metadata", "name"], namespace, toValueSource(part, namespace));
  if (kindsWithNamespaceReferences.test(kind) && refersToOtherNamespace(object.value, namespace)) throw needsKustomize;
  if (findBundledKind(apiVersion, kind)?.namespaced !== false)
    setAt(object, ["metadata", "namespace"], namespace, toValueSource(part, namespace));
}

/** Whether a value references an object in another or an unspecified namespace. `name`: the value's key. */
function refersToOtherNamespace(value: Value, namespace: Value, name = ""): boolean {
  if (isList(value)) return value.some((item) => refersToOtherNamespace(item, namespace, name));
  if (!isMap(value) || name === "schema") return false;
  const refers = name === "service" || name === "claimRef" || (name === "subjects" && value.get("kind") === "ServiceAccount");
  if (refers && value.get("namespace") !== namespace) return true;
  return [...value].some(([key, below]) => refersToOtherNamespace(below, namespace, key));
}

function setLabels(objects: readonly TransformedObject[], entry: LocatedValue, onlyCrds: boolean): void {
  const fields = getFields(entry);
  const isPlain = [...fields].every(([name, { value }]) => name === "pairs" || isEmpty(value) || value === false);
  if (!isPlain && !(onlyCrds && !fields.has("fields"))) throw needsKustomize;
  const pairs = fields.get("pairs");
  if (pairs === undefined) return;
  for (const [name, label] of getFields(pairs))
    for (const object of objects) setAt(object, ["metadata", "labels", name], label.value, toValueSource(label, label.value));
}

function setImage(object: TransformedObject, entry: LocatedValue): void {
  if (isCrd(object.value)) return;
  const fields = getFields(entry);
  const text = (name: string): string => {
    const value = fields.get(name)?.value ?? "";
    if (typeof value !== "string") throw needsKustomize;
    return value;
  };
  const [name, newName, newTag, digest] = [text("name"), text("newName"), text("newTag"), text("digest")];
  // kustomize treats the image name as a regular expression.
  if (fields.has("tagSuffix") || name === "" || !/^[\w./:-]+$/.test(name)) throw needsKustomize;
  for (const { path, image } of listImages(object.value, [], "")) {
    const own = imageName(image);
    if (own !== name) continue;
    const version = newTag + digest === "" ? image.slice(own.length) : `${newTag && ":"}${newTag}${digest && "@"}${digest}`;
    const renamed = newName || own;
    const part = fields.get(newTag !== "" ? "newTag" : digest !== "" ? "digest" : "newName");
    const value = renamed + version;
    if (part !== undefined && value !== image) setAt(object, path, value, toValueSource(part, value));
  }
}

/** Yields the images of all containers at any depth. `name`: the value's key. */
function* listImages(
  value: Value,
  path: readonly string[],
  name: string,
): Generator<{ readonly path: readonly string[]; readonly image: string }> {
  const isContainers = isList(value) && (name === "containers" || name === "initContainers");
  if (!isMap(value) && !isList(value)) return;
  for (const [key, below] of value.entries()) {
    const image = isContainers ? valueAt(below, "image") : undefined;
    if (isContainers && isMap(below) && typeof image !== "string") throw needsKustomize;
    if (typeof image === "string") yield { path: [...path, String(key), "image"], image };
    // A volume can be an image too.
    if (key === "reference" && name === "image") throw needsKustomize;
    yield* listImages(below, [...path, String(key)], typeof key === "string" ? key : "");
  }
}

/** Sets a value, creating missing parent maps. */
export function setAt(object: TransformedObject, path: readonly string[], value: Value, source: Source): void {
  const write = (at: Value | undefined, depth: number, above: string): Value => {
    const name = path[depth];
    if (!object.sources.has(above)) object.sources.set(above, source);
    if (name === undefined) return value;
    const below = appendToPointer(above, name);
    if (isList(at)) return at.map((item, index) => (String(index) === name ? write(item, depth + 1, below) : item));
    if (at !== undefined && at !== null && !isMap(at)) throw needsKustomize;
    return new Map([...(at ?? []), [name, write(at?.get(name), depth + 1, below)]]);
  };
  object.value = write(object.value, 0, "");
  object.sources.set(path.reduce(appendToPointer, ""), source);
}
