/** Tells the quick fixes that drop a field whether a built-in kind requires it. */

import { endsInMergeKey, type FieldPath } from "../../fieldpath/pathElement.ts";
import type { ManifestObject } from "../../manifest/model.ts";
import { findBundledKind } from "../../schema/bundled.ts";
import { typeAtPath } from "../../typed/atPath.ts";
import { listRequiredFields } from "../model/recordedValidation.ts";

/** Whether the object needs this field to be valid on its own. */
export function isRequiredField({ apiVersion, kind }: ManifestObject, path: FieldPath): boolean {
  const lastElement = path.at(-1);
  const rootType = findBundledKind(apiVersion, kind)?.type;
  const parentType = rootType && typeAtPath(rootType, path.slice(0, -1));
  if (endsInMergeKey(path)) return true;
  if (lastElement?.kind !== "field" || parentType === undefined) return false;
  const pattern = path.map((element) => (element.kind === "field" ? `.${element.name}` : "*")).join("");
  return (
    [...listRequiredFields(parentType)].some(([name]) => name === lastElement.name) ||
    extraRequiredPathsByKind.some(({ kinds, paths }) => kinds.test(kind) && paths.includes(pattern))
  );
}

/** Paths, by kind, that are conditionally required or that the server reports under a different name. */
const extraRequiredPathsByKind: readonly { readonly kinds: RegExp; readonly paths: readonly string[] }[] = [
  { kinds: /^CustomResourceDefinition$/, paths: [".spec.group", ".spec.names", ".spec.scope", ".spec.versions"] },
  { kinds: /^DaemonSet$/, paths: [".spec.selector"] },
  { kinds: /^Service$/, paths: [".spec.ports"] },
  { kinds: /^NetworkPolicy$/, paths: [".spec.podSelector"] },
  { kinds: /^PersistentVolumeClaim$/, paths: [".spec.resources.requests.storage"] },
];
