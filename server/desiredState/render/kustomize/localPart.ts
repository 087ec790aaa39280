/**
 * Extracts the part of a kustomization tree that can be rendered without its unavailable remote resources.
 * Invariant: each remaining object renders exactly as in the full tree. If that is uncertain, the object or the whole
 * result is dropped.
 */

import { appendToPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { isBlank, isList, isMap, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { collectReachable, memoize } from "../../../../shared/util/collections.ts";
import { formatKindAndName } from "../../../io/files/public.ts";
import {
  assembleLocatedList,
  getFields,
  type LocatedValue,
  listItems,
  locateValueOnly,
  parseInlineDocuments,
} from "../locatedValues.ts";
import type { RenderProblem } from "../model.ts";
import { isInlinePatch } from "./kustomizationFields.ts";
import { isLayer, type KustomizeLayer, listDocuments, listEntries, listKustomizeLayers } from "./layerModel.ts";

interface TreeWithoutRemotes {
  readonly root: KustomizeLayer;
  /** Patches that were dropped because their targets are not local. */
  readonly leftOut: readonly RenderProblem[];
}

/**
 * Kustomization fields that can rename, or copy values from, any object that their layer has, including remote ones.
 */
const treeWideFieldNames: readonly string[] = [
  "namePrefix",
  "nameSuffix",
  "replacements",
  "vars",
  "configurations",
  "openapi",
  "transformers",
];

/**
 * Extracts the part of the tree that needs no remote resource. Returns undefined if every local object may depend on a
 * remote one.
 */
export function extractTreeWithoutRemotes(root: KustomizeLayer): TreeWithoutRemotes | undefined {
  const layers = [...listKustomizeLayers(root)];
  // Collect the layers that can act on remote objects: those with a missing resource, and their components. A component
  // transforms the objects of the layer that lists it.
  const exposedLayers = collectReachable(
    layers.filter(({ isIncomplete }) => isIncomplete),
    ({ components }) => components,
  );
  const renamingLayers = layers.filter(({ fields }) =>
    treeWideFieldNames.some((name) => !isBlank(fields.get(name)?.value)),
  );
  if (renamingLayers.some((layer) => exposedLayers.has(layer))) return undefined;
  const localNames = new Set(layers.flatMap(listLocalObjectNames));
  const namesWithoutKind = new Set([...localNames].map((kindAndName) => kindAndName.replace(/^\S* /, "")));
  const isLocalName = (name: Value | undefined): boolean => namesWithoutKind.has(String(name));
  const leftOut: RenderProblem[] = [];
  let hasLocalAndRemotePatch = false;

  /**
   * Whether a patch, `replicas` or generator entry can stay once the remote objects are gone. An entry stays unless it
   * needs a remote object. A patch with a `target` always stays, since kustomize allows a `target` to match nothing.
   */
  function shouldKeepEntry(layer: KustomizeLayer, name: string, entry: LocatedValue): boolean {
    if (name === "replicas") return isLocalName(valueAt(entry.value, "name"));
    if (name.endsWith("Generator"))
      return isBlank(valueAt(entry.value, "behavior")) || isLocalName(valueAt(entry.value, "name"));
    if (isMap(valueAt(entry.value, "target"))) return true;
    const patchLocalFlags = listPatches(layer, entry).map(({ value }) => localNames.has(formatKindAndName(value)));
    if (patchLocalFlags.includes(true) && patchLocalFlags.includes(false)) hasLocalAndRemotePatch = true;
    return !patchLocalFlags.includes(false);
  }

  function dropEntriesForRemoteObjects(layer: KustomizeLayer): KustomizeLayer["fields"] {
    return new Map(
      [...layer.fields].map(([name, field]) => {
        if (!objectTargetingFields.includes(name)) return [name, field];
        const keptEntries = listItems(field).filter((entry) => {
          const isKept = shouldKeepEntry(layer, name, entry);
          if (!isKept)
            leftOut.push({
              code: "remote",
              message: "it is for an object that lies elsewhere, which is not read",
              ...locateValueOnly(entry),
            });
          return isKept;
        });
        return [name, assembleLocatedList(keptEntries, field)];
      }),
    );
  }

  const toLocalLayer: (layer: KustomizeLayer) => KustomizeLayer = memoize((layer) => ({
    ...layer,
    fields: exposedLayers.has(layer) ? dropEntriesForRemoteObjects(layer) : layer.fields,
    resources: layer.resources.map((resource) => (isLayer(resource) ? toLocalLayer(resource) : resource)),
    components: layer.components.map(toLocalLayer),
  }));
  const localRoot = toLocalLayer(root);
  // If a layer renames objects, an entry that was dropped as remote may in fact have targeted a local object by its new
  // name. The result is then uncertain.
  return hasLocalAndRemotePatch || (renamingLayers.length > 0 && leftOut.length > 0)
    ? undefined
    : { root: localRoot, leftOut };
}

const objectTargetingFields: readonly string[] = [
  "patches",
  "patchesStrategicMerge",
  "replicas",
  "configMapGenerator",
  "secretGenerator",
];

function listPatches({ inputs }: KustomizeLayer, entry: LocatedValue): readonly LocatedValue[] {
  const inlinePatch = isMap(entry.value)
    ? getFields(entry).get("patch")
    : isInlinePatch(entry.value)
      ? entry
      : undefined;
  if (inlinePatch !== undefined) return parseInlineDocuments(inlinePatch);
  const file = isMap(entry.value) ? stringAt(entry.value, "path") : entry.value;
  return (typeof file === "string" && inputs.get(file)?.documents) || [];
}

/** Names the objects that a layer itself lists or generates, such as "ConfigMap settings". */
function listLocalObjectNames({ resources, fields }: KustomizeLayer): readonly string[] {
  const listGeneratedNames = (name: string, kind: string): readonly string[] =>
    listEntries(fields, name)
      .filter(({ value }) => isBlank(valueAt(value, "behavior")))
      .map(({ value }) => `${kind} ${stringAt(value, "name")}`);
  return [
    ...listDocuments(resources).map(({ value }) => formatKindAndName(value)),
    ...listGeneratedNames("configMapGenerator", "ConfigMap"),
    ...listGeneratedNames("secretGenerator", "Secret"),
  ];
}

/** The kind that each reference key points to. Generated ConfigMaps and Secrets get a hash suffix. */
const kindByReferenceKey: ReadonlyMap<string, string> = new Map([
  ...["configMap", "configMapRef", "configMapKeyRef"].map((key) => [key, "ConfigMap"] as const),
  ...["secret", "secretRef", "secretKeyRef", "imagePullSecrets", "secrets"].map((key) => [key, "Secret"] as const),
  // These references include a namespace, which kustomize rewrites along with the target's.
  ...[
    ["service", "Service"] as const,
    ["claimRef", "PersistentVolumeClaim"] as const,
    ["subjects", "ServiceAccount"] as const,
  ],
]);

/**
 * Lists the references to objects that are not local, as in "Secret db", with their JSON pointers. `key` is the value's
 * key in its parent.
 */
export function listExternalReferences(
  value: Value,
  localNames: ReadonlySet<string>,
  key = "",
  pointer = "",
): readonly { readonly name: string; readonly pointer: string }[] {
  if (isList(value))
    return value.flatMap((item, index) => listExternalReferences(item, localNames, key, `${pointer}/${index}`));
  if (!isMap(value)) return [];
  const kind = kindByReferenceKey.get(key);
  const name = stringAt(value, "name");
  const secretName = stringAt(value, "secretName");
  // kustomize does not rewrite every reference under these keys. It skips an Ingress's `service`, which has no
  // namespace, and any RBAC subject that is not a ServiceAccount.
  const isReference =
    key === "service" ? value.has("namespace") : key !== "subjects" || stringAt(value, "kind") === "ServiceAccount";
  const references: { readonly name: string; readonly pointer: string }[] = [];
  if (kind !== undefined && name !== undefined && isReference)
    references.push({ name: `${kind} ${name}`, pointer: `${pointer}/name` });
  if (secretName !== undefined) references.push({ name: `Secret ${secretName}`, pointer: `${pointer}/secretName` });
  return [
    ...references.filter((reference) => !localNames.has(reference.name)),
    ...[...value].flatMap(([fieldKey, field]) =>
      listExternalReferences(field, localNames, fieldKey, appendToPointer(pointer, fieldKey)),
    ),
  ];
}
