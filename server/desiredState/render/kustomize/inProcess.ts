/**
 * Renders simple kustomizations without running kustomize: those that only list resources, set a namespace, labels or
 * images, or have the patches of `inProcessPatches.ts`.
 * Whatever `knownShapes.ts` does not list, and special cases of these fields, fall back to kustomize.
 * Models a subset of kustomize's namespace, label and image filters.
 */

import path from "node:path";
import { appendToPointer, splitJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import {
  hasChildren,
  isList,
  isMap,
  listAt,
  stringAt,
  type Value,
  valueAt,
} from "../../../../shared/fieldpath/value.ts";
import { removeSelectedFields } from "../../../../shared/ownership/consequences/comparison/normalize.ts";
import { groupBy, memoize } from "../../../../shared/util/collections.ts";
import { getFields, type LocatedValue, listItems } from "../locatedValues.ts";
import { type FieldSource, RenderError, type RenderedObject, type RenderProblem } from "../model.ts";
import { throwRenderError } from "../refusals.ts";
import { listDuplicateKeys } from "./duplicateKeys.ts";
import { applyPatches } from "./inProcessPatches.ts";
import { releaseSchemaTrees } from "./inputFiles.ts";
import { isKnownKustomization, isKnownManifest } from "./knownShapes.ts";
import { isLayer, type KustomizeLayer, listDocuments, listEntries, listKustomizeLayers } from "./layerModel.ts";
import { getImageName } from "./sentinels.ts";
import { mapFieldSourcesAsWritten, toValueSource } from "./sources.ts";

/** The kustomization fields that leave a CRD unchanged, unless one of their entries targets the CRD. */
const fieldsNotAffectingCrds: ReadonlySet<string> = new Set([
  ...["namePrefix", "nameSuffix", "replicas", "vars", "configMapGenerator", "secretGenerator"],
  ...["patches", "patchesStrategicMerge", "patchesJson6902", "replacements"],
]);

/** An object that is being transformed. */
export interface TransformedObject extends Pick<RenderedObject, "locateInSchema"> {
  value: Value;
  readonly sources: Map<string, FieldSource>;
  /**
   * True once a kustomization has set the object's namespace. kustomize then also rewrites references to the object.
   */
  isMoved?: boolean;
  /** Why kustomize fails when it prints the object. */
  readonly problem?: RenderProblem | undefined;
}

interface RenderScope {
  readonly root: KustomizeLayer;
  readonly onlyCrds: boolean;
  readonly tracesSchemas: boolean;
}

/** Thrown to abandon in-process rendering and fall back to running kustomize. */
const needsKustomizeError = new Error("kustomize is needed");

/**
 * Renders the objects without running kustomize. Returns undefined if the kustomization needs kustomize. If
 * `tracesSchemas` is false, the source of a field in a CRD's schema is computed only on demand.
 */
export function renderWithoutKustomize(
  root: KustomizeLayer,
  tracesSchemas = true,
): readonly RenderedObject[] | undefined {
  return tryRender({ root, onlyCrds: false, tracesSchemas });
}

/**
 * Renders, without kustomize, the files that contain only CRDs. Such files are large and rarely modified, and kustomize
 * is several times faster without them. Returns undefined if any of them needs kustomize.
 */
export function renderCrdFiles(root: KustomizeLayer, tracesSchemas: boolean): readonly RenderedObject[] | undefined {
  return [...listKustomizeLayers(root)].some(mayTargetCrds)
    ? undefined
    : tryRender({ root, onlyCrds: true, tracesSchemas });
}

/** Whether a file contains only CRDs. */
export function containsOnlyCrds(documents: readonly LocatedValue[]): boolean {
  return documents.length > 0 && documents.every(({ value }) => hasCrdKind(value));
}

function hasCrdKind(object: Value): boolean {
  return stringAt(object, "kind") === "CustomResourceDefinition";
}

/** Whether a patch, replacement or variable may select a CRD: it names that kind, or no kind. */
function mayTargetCrds({ fields, inputs }: KustomizeLayer): boolean {
  const mayMatchCrd = (target: Value | undefined): boolean =>
    /^$|Custom|[^A-Za-z]/.test(stringAt(target, "kind") ?? "");
  const listValues = (...names: readonly string[]): readonly Value[] =>
    listEntries(fields, ...names).map(({ value }) => value);
  const documents = listDocuments(inputs.values()).map(({ value }) => value);
  const patchEntries = listValues("patches", "patchesJson6902");
  const inlinePatches = [
    ...listValues("patchesStrategicMerge"),
    ...patchEntries.map((entry) => valueAt(entry, "patch")),
  ];
  const selectors = [...listValues("replacements", "vars"), ...documents.flat()].flatMap((entry) => [
    ...["source", "objref"].flatMap((key) => valueAt(entry, key) ?? []),
    ...listAt(entry, "targets").map((target) => valueAt(target, "select")),
  ]);
  return (
    documents.some(hasCrdKind) ||
    inlinePatches.some((text) => typeof text === "string" && text.includes("CustomResourceDefinition")) ||
    patchEntries.some((entry) => isMap(valueAt(entry, "target")) && mayMatchCrd(valueAt(entry, "target"))) ||
    selectors.some(mayMatchCrd)
  );
}

function tryRender(scope: RenderScope): readonly RenderedObject[] | undefined {
  try {
    const objects = renderLayer(scope.root, [], scope);
    assertNoDuplicateObjects(objects);
    for (const { problem } of objects) if (problem !== undefined) throwRenderError(problem);
    if (hasReferenceToRewrite(objects)) throw needsKustomizeError;
    return objects.map(({ value, sources, locateInSchema }) => ({
      value,
      sources,
      ...(locateInSchema && { locateInSchema }),
    }));
  } catch (error) {
    if (error === needsKustomizeError) return undefined;
    throw error;
  }
}

/** Rejects duplicate objects here, since kustomize's own error would name our temporary copies. */
function assertNoDuplicateObjects(objects: readonly TransformedObject[]): void {
  const filesByObjectId = new Map<string, string>();
  for (const { value, sources } of objects) {
    const { file = "" } = sources.get("") ?? {};
    const id = getResourceId(value);
    const name = `${stringAt(value, "kind")} ${stringAt(value, "metadata", "name")}`;
    const earlierFile = filesByObjectId.get(id);
    if (earlierFile !== undefined) {
      const locationText =
        earlierFile === file
          ? `twice in ${path.basename(file)}`
          : `in ${path.basename(earlierFile)} and ${path.basename(file)}`;
      const message = `${name} is defined ${locationText}, which kustomize refuses`;
      const nameSource = sources.get("/metadata/name");
      const range = nameSource?.file === file ? (nameSource.key ?? nameSource.value) : { start: 0, end: 0 };
      throw new RenderError(
        "failed",
        message,
        { file, range },
        { nextStep: "Remove or rename one of them", failure: {} },
      );
    }
    filesByObjectId.set(id, file);
  }
}

/**
 * Returns the identity by which kustomize tells objects apart. It includes the API version, and treats a missing
 * namespace as `default`.
 */
function getResourceId(object: Value): string {
  const namespace = isClusterScoped(object) ? "" : stringAt(object, "metadata", "namespace") || "default";
  return [
    stringAt(object, "apiVersion"),
    stringAt(object, "kind"),
    namespace,
    stringAt(object, "metadata", "name"),
  ].join(" ");
}

/**
 * Renders one kustomization. For a component, `parentObjects` are the including layer's objects, which the component
 * also modifies.
 */
function renderLayer(
  layer: KustomizeLayer,
  parentObjects: readonly TransformedObject[],
  scope: RenderScope,
): readonly TransformedObject[] {
  const { onlyCrds, tracesSchemas } = scope;
  if (!isKnownKustomization(layer, onlyCrds ? fieldsNotAffectingCrds : new Set())) throw needsKustomizeError;
  const ownObjects = layer.resources.flatMap((resource) => {
    if (isLayer(resource)) return renderLayer(resource, [], scope);
    return onlyCrds && !containsOnlyCrds(resource.documents)
      ? []
      : resource.documents.map((document) => toTransformedObject(document, tracesSchemas));
  });
  let objects: readonly TransformedObject[] = [...parentObjects, ...ownObjects];
  for (const component of layer.components) objects = renderLayer(component, objects, scope);
  if (!onlyCrds && !applyPatches(layer, objects, scope.root)) throw needsKustomizeError;
  for (const [name, field] of layer.fields) {
    if (name === "namespace" && field.value) for (const object of objects) setNamespace(object, field);
    if (name === "labels") for (const entry of listItems(field)) setLabels(objects, entry, onlyCrds);
    if (name === "images") for (const entry of listItems(field)) for (const object of objects) setImage(object, entry);
  }
  return objects;
}

/** Memoized, because the documents of a large file serve several builds. */
const isKnownDocument = memoize(isKnownManifest);
const releaseSchemaTreesOnce = memoize(releaseSchemaTrees);

function toTransformedObject(document: LocatedValue, tracesSchemas: boolean): TransformedObject {
  const duplicateKeys = listDuplicateKeys(document);
  const problem = duplicateKeys.find(({ isRefused }) => isRefused)?.problem;
  if (!isKnownDocument(document) || (duplicateKeys.length > 0 && problem === undefined)) throw needsKustomizeError;
  const skipsSchemas = !tracesSchemas && hasCrdKind(document.value);
  if (skipsSchemas) releaseSchemaTreesOnce(document);
  const sources = mapFieldSourcesAsWritten(document, skipsSchemas ? "openAPIV3Schema" : undefined);
  const locateInSchema = (pointer: string): FieldSource | undefined => locatePointer(document, pointer);
  return { value: dropEmptyAnnotations(document.value), sources, problem, ...(skipsSchemas && { locateInSchema }) };
}

function locatePointer(document: LocatedValue, pointer: string): FieldSource | undefined {
  let field: LocatedValue | undefined = document;
  for (const segment of splitJsonPointer(pointer))
    field = getFields(field).get(segment) ?? listItems(field)[Number(segment)];
  return field && toValueSource(field, field.value);
}

function dropEmptyAnnotations(object: Value): Value {
  return hasChildren(valueAt(object, "metadata", "annotations"))
    ? object
    : removeSelectedFields(object, ["metadata", "annotations"]);
}

/**
 * The kinds that kustomize knows to be cluster-scoped. kustomize sets a namespace on every other kind. If such a kind
 * is in fact cluster-scoped, the API server ignores that namespace.
 */
const clusterScopedKinds: readonly RegExp[] = [
  /^v1 (?:Namespace|Node|PersistentVolume|ComponentStatus)$/,
  /^rbac\.authorization\.k8s\.io\/v1(?:beta1)? ClusterRole(?:Binding)?$/,
  /^admissionregistration\.k8s\.io\/v1(?:beta1)? (?:Mutating|Validating)WebhookConfiguration$/,
  /^admissionregistration\.k8s\.io\/v1 ValidatingAdmissionPolicy(?:Binding)?$/,
  /^api(?:extensions|registration)\.k8s\.io\/v1(?:beta1)? (?:CustomResourceDefinition|APIService)$/,
  /^(?:networking|node|scheduling)\.k8s\.io\/v1(?:beta1)? (?:Ingress|Runtime|Priority)Class$/,
  /^storage\.k8s\.io\/v1(?:beta1)? (?:CSIDriver|CSINode|StorageClass|VolumeAttachment)$/,
  /^certificates\.k8s\.io\/v1(?:beta1)? CertificateSigningRequest$/,
  /^(?:policy|flowcontrol\.apiserver\.k8s\.io)\/v1beta1 (?:PodSecurityPolicy|FlowSchema|PriorityLevelConfiguration)$/,
];

export function isClusterScoped(object: Value): boolean {
  const type = `${stringAt(object, "apiVersion")} ${stringAt(object, "kind")}`;
  return clusterScopedKinds.some((pattern) => pattern.test(type));
}

function setNamespace(object: TransformedObject, namespaceField: LocatedValue): void {
  const apiVersion = stringAt(object.value, "apiVersion") ?? "";
  const kind = stringAt(object.value, "kind") ?? "";
  const namespace = namespaceField.value;
  if (apiVersion === "v1" && kind === "Namespace")
    setFieldWithSource(object, ["metadata", "name"], namespace, toValueSource(namespaceField, namespace));
  // kustomize sets the namespace of any RBAC subject named `default`, even if the subject is a User or a Group.
  const isRewritten = (reference: Value): boolean =>
    valueAt(reference, "namespace") !== namespace &&
    (!/^(?:User|Group)$/.test(stringAt(reference, "kind") ?? "") || stringAt(reference, "name") === "default");
  if (listReferences(object.value).some(isRewritten)) throw needsKustomizeError;
  if (kind === "APIService" && !isMap(valueAt(object.value, "spec", "service"))) throw needsKustomizeError;
  if (!isClusterScoped(object.value))
    setFieldWithSource(object, ["metadata", "namespace"], namespace, toValueSource(namespaceField, namespace));
  object.isMoved = true;
}

/** Lists an object's references whose namespace kustomize may rewrite. */
function listReferences(object: Value): readonly Value[] {
  const kind = stringAt(object, "kind") ?? "";
  const referenceAt = (parent: Value, ...names: readonly string[]): readonly Value[] =>
    [valueAt(parent, ...names) ?? []].flat();
  if (kind.endsWith("RoleBinding")) return referenceAt(object, "subjects");
  if (kind.endsWith("WebhookConfiguration"))
    return referenceAt(object, "webhooks").flatMap((hook) => referenceAt(hook, "clientConfig", "service"));
  if (kind === "CustomResourceDefinition")
    return referenceAt(object, "spec", "conversion", "webhook", "clientConfig", "service");
  if (kind === "Node") return referenceAt(object, "spec", "configSource", "configMap");
  return kind === "APIService" ? referenceAt(object, "spec", "service") : [];
}

/**
 * Whether kustomize would rewrite the namespace in a reference. It does so if a kustomization has set the namespace of
 * the referenced object, and the reference names a different namespace. The referring object may belong to a
 * kustomization that sets no namespace itself.
 */
function hasReferenceToRewrite(objects: readonly TransformedObject[]): boolean {
  const movedObjects = objects.filter(
    ({ isMoved, value }) => isMoved && /^(?:Service|ServiceAccount|ConfigMap)$/.test(stringAt(value, "kind") ?? ""),
  );
  const movedByName = groupBy(movedObjects, ({ value }) => stringAt(value, "metadata", "name"));
  return objects
    .flatMap(({ value }) => listReferences(value))
    .some((reference) =>
      movedByName
        .get(stringAt(reference, "name"))
        ?.some(({ value }) => stringAt(value, "metadata", "namespace") !== stringAt(reference, "namespace")),
    );
}

function setLabels(objects: readonly TransformedObject[], entry: LocatedValue, onlyCrds: boolean): void {
  const fields = getFields(entry);
  if (!onlyCrds && [...fields.values()].some(({ value }) => value === true)) throw needsKustomizeError;
  for (const [name, label] of getFields(fields.get("pairs")))
    for (const object of objects)
      setFieldWithSource(object, ["metadata", "labels", name], label.value, toValueSource(label, label.value));
}

function setImage(object: TransformedObject, entry: LocatedValue): void {
  if (hasCrdKind(object.value)) return;
  const fields = getFields(entry);
  const name = stringAt(entry.value, "name") ?? "";
  const newName = stringAt(entry.value, "newName") ?? "";
  const newTag = stringAt(entry.value, "newTag") ?? "";
  const digest = stringAt(entry.value, "digest") ?? "";
  // kustomize treats the name as a regular expression, which may also match a tag.
  if (!/^[\w./:-]+$/.test(name) || getImageName(name) !== name) throw needsKustomizeError;
  const namePattern = new RegExp(`^${name}(?:[:@]|$)`);
  for (const { path, image } of listImages(object.value, [], "")) {
    if (!namePattern.test(image)) continue;
    const oldVersion = image.slice(name.length);
    if (getImageName(image) !== name || !/^(?::[\w.-]+)?(?:@sha256:\w+)?$/.test(oldVersion)) throw needsKustomizeError;
    const version = newTag + digest === "" ? oldVersion : `${newTag && ":"}${newTag}${digest && "@"}${digest}`;
    const sourceField = fields.get(newTag !== "" ? "newTag" : digest !== "" ? "digest" : "newName");
    const value = (newName || name) + version;
    if (sourceField !== undefined && value !== image)
      setFieldWithSource(object, path, value, toValueSource(sourceField, value));
  }
}

/** Yields the images of all containers at any depth. `name` is the value's key in its parent map. */
function* listImages(
  value: Value,
  path: readonly string[],
  name: string,
): Generator<{ path: readonly string[]; image: string }> {
  const isContainers = isList(value) && (name === "containers" || name === "initContainers");
  // kustomize fills in a null field on the path to an image, which is not implemented here.
  if (value === null && /^(?:spec|template|containers|initContainers|volumes)$/.test(name)) throw needsKustomizeError;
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
export function setFieldWithSource(
  object: TransformedObject,
  path: readonly string[],
  value: Value,
  source: FieldSource,
): void {
  const writeInto = (parentValue: Value | undefined, depth: number, pointer: string): Value => {
    const name = path[depth];
    if (!object.sources.has(pointer)) object.sources.set(pointer, source);
    if (name === undefined) return value;
    const childPointer = appendToPointer(pointer, name);
    if (isList(parentValue))
      return parentValue.map((item, index) =>
        String(index) === name ? writeInto(item, depth + 1, childPointer) : item,
      );
    if (parentValue !== undefined && parentValue !== null && !isMap(parentValue)) throw needsKustomizeError;
    return new Map([...(parentValue ?? []), [name, writeInto(parentValue?.get(name), depth + 1, childPointer)]]);
  };
  object.value = writeInto(object.value, 0, "");
  object.sources.set(path.reduce(appendToPointer, ""), source);
}
