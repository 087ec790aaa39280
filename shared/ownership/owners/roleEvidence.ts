/**
 * Reads from a managedFields entry what its manager does, whatever its name. It needs no values, so metadata alone is
 * enough.
 */

import type { ManagedFieldsEntry } from "../../apply/model.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import { fieldPath, isAtOrBelow } from "../../fieldpath/pathElement.ts";
import type { FieldSet } from "../../fieldpath/set.ts";
import {
  createFieldSet,
  emptySet,
  has,
  hasAtOrBelow,
  isEmpty,
  iteratePaths,
  leaves,
  recursiveDifference,
  size,
  subsetAt,
} from "../../fieldpath/set.ts";
import { stringAt } from "../../fieldpath/value.ts";
import { releaseNameAnnotation } from "../../manifest/helmMetadata.ts";
import { groupBy, memoize } from "../../util/collections.ts";
import type { LiveObject } from "../model/snapshot.ts";
import { namesDeployerUnit } from "./deployers.ts";
import { findKnownManager, getTypicalKind } from "./managers.ts";
import type { ManagerKind } from "./managerTable.ts";
import { ownsLastAppliedAnnotation } from "./owners.ts";

export interface RoleEvidence {
  readonly role: "deployer" | "controller";
  /** A few words about the manager: "holds a finalizer". */
  readonly text: string;
  /** The manager's category, if the evidence is more specific than the role. */
  readonly kind?: ManagerKind;
  /** Set if the evidence is not conclusive, because a manager with another role could own the same fields. */
  readonly isGuess?: true;
}

/**
 * Looks for evidence that an entry belongs to a controller, in fields that only controllers write. A manifest may also
 * contain a finalizer or a caBundle, so these two count only if the entry did not write the whole object.
 */
export function findControllerEvidence(
  entry: ManagedFieldsEntry,
  live: LiveObject | undefined,
): RoleEvidence | undefined {
  const { manager, subresource, fields } = entry;
  const toEvidence = (text: string): RoleEvidence => ({ role: "controller", text });
  if (subresource !== "") return subresource === "status" ? toEvidence("writes status") : undefined;
  if (hasAtOrBelow(fields, fieldPath("metadata", "ownerReferences"))) return toEvidence("sets an owner reference");
  if (live !== undefined && findStatusWriters(live).has(manager)) return toEvidence("writes status");
  if (has(fields, fieldPath("metadata", "annotations", provisionerAnnotation)))
    return toEvidence("provisioned the volume");
  if (holdsLock(entry)) return toEvidence("holds a lock");
  if (hasCreatedObject(entry, live) || (entry.operation === "Apply" && holdsMostFields(entry, live))) return undefined;
  if (listFieldNames(fields).has("caBundle")) return { ...toEvidence("writes a caBundle"), kind: "injector" };
  if (hasAtOrBelow(fields, fieldPath("metadata", "finalizers"))) return toEvidence("holds a finalizer");
  return hasAtOrBelow(fields, fieldPath("status")) ? toEvidence("writes status") : undefined;
}

/** Memoized, because each of the object's entries asks. */
const findStatusWriters = memoize(
  ({ managedFields }: LiveObject): ReadonlySet<string> =>
    new Set(managedFields.filter(({ subresource }) => subresource === "status").map(({ manager }) => manager)),
);

export const provisionerAnnotation = "pv.kubernetes.io/provisioned-by";

export function holdsLock({ operation, apiVersion, fields }: ManagedFieldsEntry): boolean {
  const isRenewed = apiVersion.startsWith("coordination.k8s.io/") && has(fields, fieldPath("spec", "renewTime"));
  return (
    operation === "Update" &&
    (isRenewed || has(fields, fieldPath("metadata", "annotations", "control-plane.alpha.kubernetes.io/leader")))
  );
}

/** A tool writes a last-applied annotation or tracking labels when it deploys the whole object. */
export function findDeploymentRecord(
  entry: Pick<ManagedFieldsEntry, "operation" | "fields">,
): RoleEvidence | undefined {
  if (ownsLastAppliedAnnotation(entry)) return { role: "deployer", text: "holds the last-applied annotation" };
  return holdsTrackingLabel(entry.fields)
    ? { role: "deployer", text: "holds tracking labels or annotations" }
    : undefined;
}

/**
 * Whether the entry comes from a Helm install that created the object. An operator with Helm's library inside writes
 * under the name of its own binary, such as `manager`.
 */
export function hasInstalledWithHelm(entry: ManagedFieldsEntry, live: LiveObject | undefined): boolean {
  return (
    has(entry.fields, fieldPath("metadata", "annotations", releaseNameAnnotation)) && hasCreatedObject(entry, live)
  );
}

const holdsTrackingLabel = memoize((fields: FieldSet): boolean =>
  [...iteratePaths(subsetAt(fields, metadataPath) ?? emptySet, metadataPath)].some(namesDeployerUnit),
);

/** Guesses a manager's role from weak signs in its entry. This is the fallback when there is no better evidence. */
export function guessRole(entry: ManagedFieldsEntry, live: LiveObject | undefined): RoleEvidence | undefined {
  const { operation, subresource, fields } = entry;
  if (subresource !== "") return undefined;
  if (hasCreatedObject(entry, live)) return { role: "deployer", text: "created the object", isGuess: true };
  if (operation !== "Update") return undefined;
  if (has(fields, fieldPath("data", "tls.crt")))
    return { role: "controller", text: "writes a certificate", isGuess: true };
  const holdsOnlyAnnotations = [...iteratePaths(leaves(fields))].every((path) =>
    isAtOrBelow(path, fieldPath("metadata", "annotations")),
  );
  return holdsOnlyAnnotations && !isEmpty(fields)
    ? { role: "controller", text: "only annotates", isGuess: true }
    : undefined;
}

/** By API group: fields that an object cannot be created without, and that nobody changes afterwards. */
const creationPathsByGroup: ReadonlyMap<string, readonly FieldPath[]> = new Map([
  [
    "v1",
    [
      fieldPath("type"),
      fieldPath("spec", "sessionAffinity"),
      fieldPath("spec", "accessModes"),
      fieldPath("spec", "restartPolicy"),
    ],
  ],
  ["apps", [fieldPath("spec", "selector")]],
  [
    "batch",
    [
      fieldPath("spec", "template", "spec", "restartPolicy"),
      fieldPath("spec", "jobTemplate", "spec", "template", "spec", "restartPolicy"),
    ],
  ],
  ["rbac.authorization.k8s.io", [fieldPath("roleRef")]],
  ["apiextensions.k8s.io", [fieldPath("spec", "group")]],
  ["apiregistration.k8s.io", [fieldPath("spec", "group")]],
]);

/**
 * Whether the entry's manager created the object. That is so if the entry owns a field that only the first write sets,
 * or if it has the object's creation time and owns the most fields.
 */
export function hasCreatedObject(entry: ManagedFieldsEntry, live: LiveObject | undefined): boolean {
  const { apiVersion, operation, subresource, time, fields } = entry;
  const [group = ""] = apiVersion.split("/");
  if (subresource !== "") return false;
  if (creationPathsByGroup.get(group)?.some((path) => hasAtOrBelow(fields, path))) return true;
  if (group === "admissionregistration.k8s.io" && listFieldNames(fields).has("sideEffects")) return true;
  // An Update entry owns `spec` itself, and not only its fields, only if its request created `spec`.
  if (
    operation === "Update" &&
    has(fields, fieldPath("spec")) &&
    (subsetAt(fields, fieldPath("spec")) ?? emptySet) !== emptySet
  )
    return true;
  return (
    time !== undefined &&
    time === stringAt(live?.object, "metadata", "creationTimestamp") &&
    holdsMostFields(entry, live)
  );
}

export function holdsMostFields(entry: ManagedFieldsEntry, live: LiveObject | undefined): boolean {
  const count = countBodyFields(entry);
  if (count === 0 || live === undefined) return count > 0;
  const { maxCount, entriesByTime } = findLargestEntries(live);
  if (count !== maxCount) return count > maxCount;
  // A tie with an entry from another time is allowed, since another manager may have applied the same fields later.
  return (entriesByTime.get(entry.time) ?? []).every((other) => other.fields === entry.fields);
}

/** Memoized, because each of the object's entries is compared with them. */
const findLargestEntries = memoize(({ managedFields }: LiveObject) => {
  const maxCount = managedFields.reduce((max, entry) => Math.max(max, countBodyFields(entry)), 0);
  const largestEntries = managedFields.filter((entry) => countBodyFields(entry) === maxCount);
  return { maxCount, entriesByTime: groupBy(largestEntries, ({ time }) => time) };
});

function countBodyFields({ fields }: ManagedFieldsEntry): number {
  return size(toBodyFields(fields));
}

const metadataPath = fieldPath("metadata");

/**
 * Returns the leaf fields outside `metadata`, `status` and `type`. The `type` is left out because every writer of a
 * Secret sends it.
 */
export const toBodyFields: (fields: FieldSet) => FieldSet = memoize((fields) =>
  leaves(recursiveDifference(fields, boilerplateFields)),
);

const boilerplateFields = createFieldSet(metadataPath, fieldPath("type"), fieldPath("status"));

const listFieldNames = memoize(
  (fields: FieldSet): ReadonlySet<string> =>
    new Set(
      [...iteratePaths(fields)].flatMap((path) =>
        path.slice(-1).flatMap((element) => (element.kind === "field" ? element.name : [])),
      ),
    ),
);

/**
 * Lists the unknown manager names whose entries in this object show them to be controllers. Default names of HTTP
 * libraries are excluded, since many programs share them.
 */
export function listEvidentControllers(live: LiveObject): readonly string[] {
  return live.managedFields
    .filter((entry) => getTypicalKind(entry) === "program" && findKnownManager(entry) === undefined)
    .filter((entry) => findControllerEvidence(entry, live) !== undefined)
    .map(({ manager }) => manager);
}
