/**
 * The allowlist of kustomizations and manifests that are rendered in process. kustomize rejects much that is not listed
 * here, and reads some of it differently from kubectl, so only kustomize itself can say what it means.
 */
import { isList, isMap, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { resolveAlias, type YamlNode } from "../../../../shared/yaml/node.ts";
import type { LocatedValue } from "../locatedValues.ts";
import { listFieldNames } from "./kustomizationFields.ts";
import { isLayer, type KustomizeLayer } from "./layerModel.ts";

type Shape = (value: Value) => boolean;

/**
 * kustomize converts its output from JSON to YAML, which loses these characters and fails if the first of several lines
 * begins with a tab.
 */
const unpreservedText = /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]|^\t.*\n/;

const isString: Shape = (value) => typeof value === "string" && !unpreservedText.test(value);
const isBoolean: Shape = (value) => typeof value === "boolean";
const isStringMap: Shape = (value) => isMap(value) && [...value.values()].every(isString);

function oneOf(...choices: readonly Value[]): Shape {
  return (value) => choices.includes(value);
}

function listOf(itemShape: Shape): Shape {
  return (value) => isList(value) && value.every(itemShape);
}

/** A map with no other keys than these. Each may be absent or null. */
function mapOf(shapes: Readonly<Record<string, Shape>>): Shape {
  return (value) =>
    isMap(value) &&
    [...value].every(([name, child]) => Object.hasOwn(shapes, name) && (child === null || shapes[name]?.(child)));
}

const isEmptyList = listOf(() => false);
const isSortOptions = mapOf({ order: isString });
const hasKnownFields = mapOf({
  ...Object.fromEntries(listFieldNames.map((name) => [name, isEmptyList])),
  apiVersion: isString,
  kind: oneOf("Kustomization", "Component"),
  metadata: mapOf({ name: isString, namespace: isString, labels: isStringMap, annotations: isStringMap }),
  resources: listOf(isString),
  bases: listOf(isString),
  components: listOf(isString),
  namespace: (value) => typeof value === "string" && (value === "" || isSafeText(value)),
  patches: listOf(isMap),
  labels: listOf(
    mapOf({
      pairs: (value) => isMap(value) && [...value].every(([name, label]) => isSafeText(name) && isString(label)),
      includeSelectors: isBoolean,
      includeTemplates: isBoolean,
    }),
  ),
  images: listOf(mapOf({ name: isString, newName: isString, newTag: isString, digest: isString })),
  generatorOptions: mapOf({
    labels: isStringMap,
    annotations: isStringMap,
    disableNameSuffixHash: isBoolean,
    immutable: isBoolean,
  }),
  sortOptions: (value) => isSortOptions(value) && oneOf("fifo", "legacy")(valueAt(value, "order") ?? null),
  namePrefix: oneOf(""),
  nameSuffix: oneOf(""),
  commonLabels: mapOf({}),
  commonAnnotations: mapOf({}),
});

/**
 * Whether a kustomization can be rendered in process. Its fields, apart from `ignoredFields`, must have known shapes.
 * It must list only Components under `components`, and no Component under `resources`.
 */
export function isKnownKustomization(layer: KustomizeLayer, ignoredFields: ReadonlySet<string>): boolean {
  const fields = new Map<string, Value>();
  for (const [name, { value }] of layer.fields) if (!ignoredFields.has(name)) fields.set(name, value);
  const apiVersion = `kustomize.config.k8s.io/${layer.isComponent ? "v1alpha1" : "v1beta1"}`;
  return (
    hasKnownFields(fields) &&
    (fields.get("apiVersion") ?? apiVersion) === apiVersion &&
    layer.components.every(({ isComponent }) => isComponent) &&
    !layer.resources.some((resource) => isLayer(resource) && resource.isComponent)
  );
}

/** The kinds in which kustomize looks for references to other objects. It matches most of them in any API group. */
const referringKindPattern =
  /^(?:(?:Cron)?Job|(?:Daemon|Replica|Stateful)Set|Deployment|ReplicationController|Pod(?:Template)?|HorizontalPodAutoscaler|Ingress|(?:API)?Service|ServiceAccount|Node|PersistentVolume(?:Claim)?|StorageClass|(?:Cluster)?Role(?:Binding)?|\w+WebhookConfiguration|ValidatingAdmissionPolicyBinding)$/;
/** The keys through which that search leads. */
const keysToReferences: ReadonlySet<string> = new Set([
  ...["spec", "template", "jobTemplate", "containers", "initContainers", "imagePullSecrets", "scaleTargetRef"],
  ...["env", "envFrom", "valueFrom", "configMapRef", "configMapKeyRef", "secretRef", "secretKeyRef"],
  ...["volumes", "volumeClaimTemplates", "persistentVolumeClaim", "projected", "sources", "configMap", "secret"],
  ...["rules", "roleRef", "http", "paths", "backend", "defaultBackend", "service", "tls", "webhooks", "clientConfig"],
  ...["parameters", "azureFile", "configSource"],
]);

/** Whether the search for references meets only maps and lists. kustomize fails on a scalar, even with nothing to rename. */
function canSearchReferences(value: Value): boolean {
  if (isList(value)) return value.every(canSearchReferences);
  if (!isMap(value)) return value === null;
  return [...value].every(([key, child]) => !keysToReferences.has(key) || canSearchReferences(child));
}

/** Whether kustomize passes a manifest on as kubectl would read it. */
export function isKnownManifest({ value, node }: LocatedValue): boolean {
  const apiVersion = stringAt(value, "apiVersion");
  const kind = stringAt(value, "kind");
  const name = stringAt(value, "metadata", "name");
  const getMetadata = (field: string): Value => valueAt(value, "metadata", field) ?? null;
  const namespace = getMetadata("namespace");
  const labels = getMetadata("labels");
  const annotations = getMetadata("annotations");
  // kustomize flattens Lists.
  if (!apiVersion || !kind || !name || kind.endsWith("List")) return false;
  if (referringKindPattern.test(kind) && !canSearchReferences(value)) return false;
  // kustomize turns the values of annotations into strings, and some annotations have a meaning to it.
  const isOrdinaryAnnotation = ([key, annotation]: readonly [string, Value]): boolean =>
    isString(annotation) && !/(?:kustomize\.config\.k8s|config\.kubernetes|config\.k8s)\.io\//.test(key);
  return (
    (namespace === null || isString(namespace)) &&
    (labels === null || isMap(labels)) &&
    (annotations === null || (isMap(annotations) && [...annotations].every(isOrdinaryAnnotation))) &&
    isKnownYaml(node, false)
  );
}

/** Whether kustomize reads a value as kubectl would. */
export function isKnownYamlValue({ node }: LocatedValue): boolean {
  return isKnownYaml(node, false);
}

/**
 * kustomize reads YAML 1.2 and kubectl YAML 1.1. They differ on `yes`, dates, numbers in other notations, and keys that
 * are not strings.
 */
function isKnownYaml(nodeOrAlias: YamlNode, isKey: boolean): boolean {
  const node = resolveAlias(nodeOrAlias);
  if (node.tag !== undefined || (isKey && nodeOrAlias.kind !== "scalar")) return false;
  // kustomize turns an omitted value in a flow mapping, as in `{a: }`, into an empty string, where kubectl reads null.
  if (
    node.kind === "map" &&
    node.flow &&
    node.entries.some(({ value }) => value.kind === "scalar" && value.style === "absent")
  )
    return false;
  if (node.kind === "map")
    return node.entries.every(({ key, value }) => key && isKnownYaml(key, true) && isKnownYaml(value, false));
  if (node.kind === "list") return node.entries.every(({ value }) => !isNull(value) && isKnownYaml(value, false));
  if (unpreservedText.test(node.text)) return false;
  // kustomize adds line breaks to a folded block scalar that has indented lines.
  if (node.style === "folded") return !/\n\s/.test(node.text);
  if (node.style === "absent") return !isKey;
  if (node.style !== "plain" && node.style !== "json") return node.text !== "<<";
  return (
    isSafeText(node.text) ||
    (!isKey && /^(?:true|false|null|~|0|-?[1-9]\d{0,14}|-?(?:0|[1-9]\d{0,5})\.\d{0,5}[1-9])$/.test(node.text))
  );
}

function isNull(nodeOrAlias: YamlNode): boolean {
  const node = resolveAlias(nodeOrAlias);
  return (
    node.kind === "scalar" && (node.style === "absent" || (node.style === "plain" && /^(?:null|~)$/.test(node.text)))
  );
}

/** Whether every YAML version reads this text as a string if it is not quoted. */
export function isSafeText(text: string): boolean {
  if (unpreservedText.test(text) || /^(?:|y|n|yes|no|on|off|true|false|null|~|<<|[-+]?\.(?:inf|nan))$/i.test(text))
    return false;
  const mayBeNumberOrDate = /^[-+.]{0,2}\d/.test(text) && /^[-+.\d_:eEtTzZ ]*$|^[-+]?0[xob]/i.test(text);
  // Text with several dots, such as an IP address or a version, is not a number.
  return !mayBeNumberOrDate || /^\d+\.\d+\.\d/.test(text);
}
