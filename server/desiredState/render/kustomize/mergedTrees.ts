/**
 * Merges the copies of several kustomizations into one, so that one run of kustomize builds them all. Starting
 * kustomize and loading its schemas costs ten times as much as building a usual application.
 *
 * Invariant: each member gets the objects, in the order, that a run of its own gives. After a member is built, a last
 * transformer prefixes its namespaces with its number. What kustomize still does at the top (name hashes, name
 * references, sorting) works within one namespace and ignores the namespace's name. `countMergeableObjects` excludes
 * whatever reaches across namespaces.
 */

import { printJson } from "../../../../shared/fieldpath/json.ts";
import { isMap, someString, stringAt, type Value, valueAt, withEntry } from "../../../../shared/fieldpath/value.ts";
import { getOrCompute } from "../../../../shared/util/collections.ts";
import type { LocatedValue } from "../locatedValues.ts";
import type { KustomizeFiles } from "./copies.ts";
import { isClusterScoped } from "./inProcess.ts";
import { isSafeText } from "./knownShapes.ts";
import { isLayer, type KustomizeLayer, listEntries, type ReferencedFile } from "./layerModel.ts";

const marker = "ownmember";
const markedNamespace = new RegExp(`^${marker}(\\d+)-(.*)$`, "s");

/** The kustomization fields that take effect only in the root kustomization, or that affect the whole build. */
const buildWideFields: readonly string[] = [
  "sortOptions",
  "buildMetadata",
  "openapi",
  "vars",
  "configurations",
  "crds",
];

/**
 * Counts the objects of a kustomization tree. Returns undefined if the tree cannot share a run of kustomize with other
 * trees. `layers` begins with the root.
 */
export function countMergeableObjects(
  layers: readonly KustomizeLayer[],
  isOmittedFromCopy: (documents: ReferencedFile["documents"]) => boolean,
): number | undefined {
  const objects = layers
    .flatMap(({ resources }) => resources)
    .flatMap((resource) => (isLayer(resource) || isOmittedFromCopy(resource.documents) ? [] : resource.documents))
    .map(({ value }) => value);
  const hasPlainNamespace = (object: Value): boolean =>
    valueAt(object, "metadata", "namespace") === undefined || Boolean(stringAt(object, "metadata", "namespace"));
  if (layers[0]?.isComponent || !layers.every(isMergeableLayer)) return undefined;
  if (!objects.every((object) => staysInNamespace(object) && hasPlainNamespace(object))) return undefined;
  return (
    objects.length + layers.flatMap(({ fields }) => listEntries(fields, "configMapGenerator", "secretGenerator")).length
  );
}

/**
 * Whether a layer can share a run. It cannot if it has a build-wide field, or if a patch touches `metadata.namespace`:
 * an empty namespace could not be told from a missing one once it has the member's prefix.
 */
function isMergeableLayer({ fields, inputs }: KustomizeLayer): boolean {
  const patchTexts = [
    ...["patches", "patchesJson6902", "replacements"].map((name) => printJson(fields.get(name)?.value ?? null)),
    ...[...inputs.values()].filter(({ documents }) => documents.some(isPatchList)).map(({ text }) => text),
  ];
  return (
    !buildWideFields.some((name) => fields.has(name)) && !patchTexts.some((text) => /metadata[./]namespace/.test(text))
  );
}

function isPatchList({ value }: LocatedValue): boolean {
  return stringAt(value, "kind") === undefined;
}

/**
 * Whether an object can neither refer to objects of another namespace nor be referred to by them. False for a
 * `local-config` object: `splitObjects` repeats this check on the output, from which kustomize omits such objects.
 */
function staysInNamespace(object: Value): boolean {
  return (
    !isClusterScoped(object) &&
    !/(?:Binding|List|WebhookConfiguration|^Node|^Namespace)$/.test(stringAt(object, "kind") ?? "List") &&
    valueAt(object, "metadata", "annotations", "config.kubernetes.io/local-config") === undefined
  );
}

export function mergeTrees(members: readonly KustomizeFiles[]): KustomizeFiles {
  const files = new Map<string, string | Buffer>();
  const folders = members.map((member, index) => {
    const folder = `${marker}${index}`;
    const transformer = {
      apiVersion: "builtin",
      kind: "PrefixTransformer",
      metadata: { name: marker },
      prefix: `${folder}-`,
      fieldSpecs: [{ path: "metadata/namespace", create: true }],
    };
    files.set(
      `${folder}/kustomization.yaml`,
      JSON.stringify({ resources: [member.folder], transformers: [JSON.stringify(transformer)] }),
    );
    for (const [name, content] of member.files) files.set(`${folder}/${name}`, content);
    return folder;
  });
  return { folder: ".", files: files.set("kustomization.yaml", JSON.stringify({ resources: folders })) };
}

/** Returns the index of the merged tree that kustomize's error message names. */
export function findFailingMember(stderr: string): number | undefined {
  const [, index] = new RegExp(`${marker}(\\d+)`).exec(stderr) ?? [];
  return index === undefined ? undefined : Number(index);
}

/**
 * Splits the output of a merged build by member. A member whose result may differ from that of its own run is left out.
 */
export function splitObjects(objects: readonly Value[]): ReadonlyMap<number, readonly Value[]> {
  const objectsByMember = new Map<number, Value[]>();
  for (const object of objects) {
    const metadata = valueAt(object, "metadata");
    const [, member, namespace = ""] = markedNamespace.exec(stringAt(metadata, "namespace") ?? "") ?? [];
    // Discard the whole run if an object is no longer confined to its namespace, as after a patch that changes its
    // kind. The members may then have affected each other.
    if (member === undefined || !isMap(object) || !isMap(metadata) || !staysInNamespace(object)) return new Map();
    const restoredMetadata = withEntry(metadata, "namespace", namespace || undefined);
    getOrCompute(objectsByMember, Number(member), (): Value[] => []).push(
      new Map(object).set("metadata", restoredMetadata),
    );
  }
  return new Map([...objectsByMember].filter(([, memberObjects]) => isUnaffectedByPrefix(memberObjects)));
}

function isUnaffectedByPrefix(objects: readonly Value[]): boolean {
  const namespaces = new Set(objects.map((object) => stringAt(object, "metadata", "namespace")));
  return (
    // kustomize treats a missing namespace as equal to `default`, but the two are no longer equal once the merged run
    // has prefixed them.
    !(namespaces.has(undefined) && namespaces.has("default")) &&
    // Each namespace must be an ordinary name. Prefixing would turn a number or a boolean into a string, and a name
    // with an unusual first character would sort differently.
    [...namespaces].every(
      (namespace) => namespace === undefined || (/^[a-z$]/.test(namespace) && isSafeText(namespace)),
    ) &&
    // No other string may contain the prefix, as happens if a field is a YAML alias of the namespace.
    !someString(objects, (text) => text.includes(marker))
  );
}
