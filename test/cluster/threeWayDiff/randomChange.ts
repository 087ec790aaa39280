/** Changes an object at a random path. It knows no schema: the server decides whether the result is valid. */
import type { Random } from "../../world/disturbances.ts";
import type { ClusterObject } from "../connect.ts";
import { type Field, isCollection, listFields, toStoredPath } from "./fields.ts";

export interface Change {
  readonly object: ClusterObject;
  readonly field: Field;
  readonly description: string;
}

/** A change of these makes it another object, or another deployer's. */
const identityPaths = [
  /^\.(?:apiVersion|kind|spec|metadata\.name|metadata\.namespace)$/,
  /meta\.helm\.sh\/|\/managed-by$|fluxcd\.io\/name/,
];

/** Mostly keys that tools give a meaning, since those are the likeliest to be passed over as bookkeeping. */
const annotationKeys = [
  "argocd.argoproj.io/sync-options",
  "example.test/ticket",
  "helm.sh/resource-policy",
  "kubectl.kubernetes.io/restartedAt",
  "kustomize.toolkit.fluxcd.io/prune",
];

/** Prefers the fields in `contested` and their parents, because independent changes would rarely meet. */
export function drawChange(original: ClusterObject, random: Random, contested: readonly Field[] = []): Change {
  const object = structuredClone(original);
  const fields = listFields(object).filter(({ path }) => !identityPaths.some((pattern) => pattern.test(path)));
  const contestedPaths = new Set(contested.flatMap(({ path, ancestors }) => [path, ancestors[0]]));
  const nearby = fields.filter(({ path }) => contestedPaths.has(toStoredPath(path)));
  const field = random.pick(nearby.length > 0 && random.below(3) > 0 ? nearby : fields);
  const { path, innerPath, container, key, value } = field;
  const holdsIdentity = /^\.metadata(?:\.\w+)?$/.test(path);
  if (!holdsIdentity && random.below(5) < (nearby.includes(field) ? 3 : 2)) {
    if (Array.isArray(container)) container.splice(Number(key), 1);
    else Reflect.deleteProperty(container, key);
    return { object, field, description: `removes ${path}${innerPath}, which was ${JSON.stringify(value)}` };
  }
  // Eight letters and digits are valid as a name, as a label and as base64.
  const word = `word${1000 + random.below(9000)}`;
  if (key === "metadata" && isCollection(value)) {
    const annotation = random.pick(annotationKeys);
    Object.assign(value, { annotations: { ...Reflect.get(value, "annotations"), [annotation]: word } });
    return { object, field, description: `sets ${path}${innerPath}.annotations.${annotation} to "${word}"` };
  }
  const newValue = drawValue(value, word, random);
  Reflect.set(container, key, newValue);
  return { object, field, description: `sets ${path}${innerPath} to ${JSON.stringify(newValue)}` };
}

function drawValue(value: unknown, word: string, random: Random): unknown {
  if (Array.isArray(value)) return [...value, renameItem(random.pick(value), word)];
  if (isCollection(value)) return { ...value, [word]: word };
  if (typeof value === "boolean") return !value;
  if (typeof value === "number") return random.below(4) === 0 ? 0 : value + 1 + random.below(4);
  const isQuantity = /^\d+(?:m|Mi|Gi|%)?$/.test(String(value));
  return isQuantity ? String(value).replace(/^\d+/, (digits) => String(Number(digits) + 1)) : word;
}

function renameItem(item: unknown, word: string): unknown {
  if (!isCollection(item)) return word;
  const entries = Object.entries(structuredClone(item));
  return Object.fromEntries(
    entries.map(([key, value]) => [key, /^(?:host|key|mountPath|name)$/.test(key) ? word : value]),
  );
}
