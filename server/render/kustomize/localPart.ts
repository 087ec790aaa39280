/**
 * Extracts the part of a kustomization tree that can be rendered without its unavailable remote resources.
 * Invariant: each remaining object renders exactly as in the full tree. If that is uncertain, the object or the whole result is
 * dropped.
 */
import { isList, isMap, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import {
  assembleList,
  extractEmbeddedText,
  getFields,
  type LocatedValue,
  listItems,
  locateValue,
  parseLocatedDocuments,
} from "../locatedValues.ts";
import type { Refusal } from "../model.ts";
import { isInline } from "./kustomizationFields.ts";
import { isLayer, type Layer } from "./layerModel.ts";

export interface LocalPart {
  readonly root: Layer;
  /** Patches that were dropped because their targets are not local. */
  readonly leftOut: readonly Refusal[];
  /** Returns a reference in the object whose target a remote base might rename, if there is one. */
  findExternalReference(object: Value): string | undefined;
}

/** Fields that can rename any object or copy values from anywhere. */
const globalFields: readonly string[] = ["namePrefix", "nameSuffix", "replacements", "vars", "configurations", "openapi", "transformers"];

/** Returns undefined if all local objects may depend on remote ones. */
export function extractLocalPart(root: Layer, layers: readonly Layer[]): LocalPart | undefined {
  if (layers.some(({ fields }) => globalFields.some((name) => !isUnset(fields.get(name)?.value)))) return undefined;
  const localNames = new Set(layers.flatMap(listLocalNames));
  const isLocal = (object: Value): boolean => localNames.has(`${stringAt(object, "kind")} ${stringAt(object, "metadata", "name")}`);
  const names = new Set([...localNames].map((one) => one.replace(/^\S* /, "")));
  const hasName = (name: Value | undefined): boolean => names.has(String(name));
  const leftOut: Refusal[] = [];
  let isMixed = false;

  /** Whether to keep a patch: it matches a local object, or has a `target`, which may match nothing. */
  function isWanted(layer: Layer, name: string, entry: LocatedValue): boolean {
    if (name === "replicas") return hasName(valueAt(entry.value, "name"));
    if (name.endsWith("Generator")) return isUnset(valueAt(entry.value, "behavior")) || hasName(valueAt(entry.value, "name"));
    if (isMap(valueAt(entry.value, "target"))) return true;
    const patches = listPatches(layer, entry).map(({ value }) => isLocal(value));
    if (patches.includes(true) && patches.includes(false)) isMixed = true;
    return !patches.includes(false);
  }

  function filterFields(layer: Layer): Layer["fields"] {
    return new Map(
      [...layer.fields].map(([name, part]) => {
        if (!targetedFields.includes(name)) return [name, part];
        const wanted = listItems(part).filter((entry) => {
          const isKept = isWanted(layer, name, entry);
          if (!isKept) leftOut.push(describeRemoteParts(entry, "it is for an object that lies elsewhere, which is not read"));
          return isKept;
        });
        return [name, assembleList(wanted, part)];
      }),
    );
  }

  const cache = new Map<Layer, Layer>();
  const toLocalLayer = (layer: Layer): Layer => {
    const result = cache.get(layer) ?? {
      ...layer,
      fields: filterFields(layer),
      resources: layer.resources.map((one) => (isLayer(one) ? toLocalLayer(one) : one)),
      components: layer.components.map(toLocalLayer),
    };
    cache.set(layer, result);
    return result;
  };
  const local = toLocalLayer(root);
  return isMixed ? undefined : { root: local, leftOut, findExternalReference: (object) => findRemoteReference(object, "", localNames) };
}

const targetedFields: readonly string[] = ["patches", "patchesStrategicMerge", "replicas", "configMapGenerator", "secretGenerator"];

export function describeRemoteParts(part: LocatedValue, reason: string): Refusal {
  const { file, value } = locateValue(part);
  return { code: "remote", message: reason, file, range: value };
}

function isUnset(value: Value | undefined): boolean {
  return value === undefined || value === null || value === "" || (isList(value) && value.length === 0);
}

function listPatches({ inputs }: Layer, entry: LocatedValue): readonly LocatedValue[] {
  const inline = isMap(entry.value) ? getFields(entry).get("patch") : isInline(entry.value) ? entry : undefined;
  if (inline !== undefined) {
    const { text, location } = extractEmbeddedText(inline);
    return parseLocatedDocuments(text, location);
  }
  const file = isMap(entry.value) ? stringAt(entry.value, "path") : entry.value;
  return (typeof file === "string" && inputs.get(file)?.documents) || [];
}

/** Names the objects that a layer itself lists or generates, such as "ConfigMap settings". */
function listLocalNames({ resources, fields }: Layer): readonly string[] {
  const listed = resources.flatMap((one) => (isLayer(one) ? [] : one.documents));
  const generated = (name: string, kind: string): readonly string[] => {
    const part = fields.get(name);
    const entries = part === undefined ? [] : listItems(part).filter(({ value }) => isUnset(valueAt(value, "behavior")));
    return entries.map(({ value }) => `${kind} ${stringAt(value, "name")}`);
  };
  return [
    ...listed.map(({ value }) => `${stringAt(value, "kind")} ${stringAt(value, "metadata", "name")}`),
    ...generated("configMapGenerator", "ConfigMap"),
    ...generated("secretGenerator", "Secret"),
  ];
}

/** The kind that each reference key points to. Generated ConfigMaps and Secrets get a hash suffix. */
const kindsByKey: ReadonlyMap<string, string> = new Map([
  ...["configMap", "configMapRef", "configMapKeyRef"].map((key) => [key, "ConfigMap"] as const),
  ...["secret", "secretRef", "secretKeyRef", "imagePullSecrets", "secrets"].map((key) => [key, "Secret"] as const),
  // These references include a namespace, which kustomize rewrites along with the target's.
  ...[["service", "Service"] as const, ["claimRef", "PersistentVolumeClaim"] as const, ["subjects", "ServiceAccount"] as const],
]);

/** Finds a reference to a non-local object. `key`: the value's key. */
function findRemoteReference(value: Value, key: string, localNames: ReadonlySet<string>): string | undefined {
  if (isList(value)) return findFirst(value, (item) => findRemoteReference(item, key, localNames));
  if (!isMap(value)) return undefined;
  const [kind, name, secret] = [kindsByKey.get(key), stringAt(value, "name"), stringAt(value, "secretName")];
  // An Ingress references a Service in its own namespace, and a subject may be a user.
  const isReference = key === "service" ? value.has("namespace") : key !== "subjects" || stringAt(value, "kind") === "ServiceAccount";
  const named = [
    ...(kind === undefined || name === undefined || !isReference ? [] : [`${kind} ${name}`]),
    ...(secret === undefined ? [] : [`Secret ${secret}`]),
  ];
  return (
    named.find((one) => !localNames.has(one)) ?? findFirst([...value], ([below, field]) => findRemoteReference(field, below, localNames))
  );
}

function findFirst<T>(all: readonly T[], find: (one: T) => string | undefined): string | undefined {
  for (const one of all) {
    const found = find(one);
    if (found !== undefined) return found;
  }
  return undefined;
}
