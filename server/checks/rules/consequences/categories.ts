/**
 * Categorizes the fields that a resolution changes (data, permissions, traffic and so on), to sort its consequences by
 * severity.
 */

import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { fieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { judgeDeletion } from "../../../../shared/ownership/consequences/data/judgeDeletion.ts";
import { isRetentionKey } from "../../../../shared/ownership/consequences/data/retention.ts";
import { isStorageKey } from "../../../../shared/ownership/consequences/data/storageRequests.ts";
import { findAccessTopic } from "../../../../shared/ownership/model/accessRules.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import {
  isBookkeepingField,
  isDeletionProtection,
  isDeployerMetadata,
} from "../../../../shared/ownership/owners/deployers.ts";
import type { DifferingField } from "../../../../shared/ownership/prediction/fields/valueDifferences.ts";
import { isBuiltInKind } from "../../../../shared/schema/bundled.ts";
import { isSecretData } from "../advice/secrets.ts";

/**
 * The categories of a changed field, most severe first. `permissions` includes service accounts and cloud identities.
 * `bookkeeping` is the labels and annotations that tools keep for themselves.
 */
const consequenceCategories = ["data", "permissions", "traffic", "restart", "value", "bookkeeping"] as const;

export type ConsequenceCategory = (typeof consequenceCategories)[number];

export function compareByCategory(
  a: { readonly category: ConsequenceCategory },
  b: { readonly category: ConsequenceCategory },
): number {
  return consequenceCategories.indexOf(a.category) - consequenceCategories.indexOf(b.category);
}

interface CategoryRule {
  readonly category: ConsequenceCategory;
  /** The kinds whose every field outside `metadata` is in this category. */
  readonly kinds: RegExp;
  /** A field of any kind is in this category if its path contains one of these keys. */
  readonly keys: readonly string[];
}

const categoryRules: readonly CategoryRule[] = [
  {
    category: "data",
    kinds: /^(?:Secret|PersistentVolume|PersistentVolumeClaim|CustomResourceDefinition)$/,
    keys: [
      "finalizers",
      "ownerReferences",
      "volumeClaimTemplates",
      "persistentVolumeClaimRetentionPolicy",
      "persistentVolumeClaim",
    ],
  },
  {
    category: "permissions",
    kinds: /^(?:Role|ClusterRole|RoleBinding|ClusterRoleBinding|ServiceAccount)$/,
    keys: [
      ...[
        "serviceAccountName",
        "serviceAccount",
        "automountServiceAccountToken",
        "securityContext",
        "imagePullSecrets",
        "caBundle",
      ],
      ...["eks.amazonaws.com/role-arn", "iam.gke.io/gcp-service-account", "azure.workload.identity/client-id"],
    ],
  },
  {
    category: "traffic",
    kinds:
      /^(?:Service|Ingress|NetworkPolicy|Endpoints|EndpointSlice|APIService|Gateway|VirtualService)$|(?:Route|WebhookConfiguration)$/,
    keys: ["replicas", "ports", "selector"],
  },
];

type DataSubject = Pick<Snapshot, "object" | "dataKinds">;

/**
 * Whether the path has a key that `isSettingKey` accepts, in a custom resource that holds data, such as a database
 * cluster. Built-in kinds are covered by `categoryRules`.
 */
function isDataSetting(
  { object, dataKinds }: DataSubject,
  path: FieldPath,
  isSettingKey: (key: string) => boolean,
): boolean {
  if (isBuiltInKind(object) || !path.some((step) => step.kind === "field" && isSettingKey(step.name))) return false;
  return !["none", "exempt"].includes(judgeDeletion(object.value, { dataKinds }).kind);
}

export function categorizeField(snapshot: DataSubject, path: FieldPath): ConsequenceCategory {
  const { object } = snapshot;
  if (isDeletionProtection(path) || isDataSetting(snapshot, path, (key) => isStorageKey(key) || isRetentionKey(key)))
    return "data";
  const isMetadata = isAtOrBelow(path, fieldPath("metadata"));
  if (isMetadata && (isDeployerMetadata(path) || isBookkeepingField(path))) return "bookkeeping";
  const rule = categoryRules.find(
    ({ kinds, keys }) =>
      (!isMetadata && kinds.test(object.kind)) ||
      path.some((step) => step.kind === "field" && keys.includes(step.name)),
  );
  return rule?.category ?? (isMetadata ? undefined : findAccessTopic(object.value)) ?? "value";
}

/**
 * Whether a change destroys something that may have no other copy, such as a Secret's value, or removes a protection
 * against deletion, such as a finalizer.
 */
export function destroysValue(snapshot: DataSubject, { path, after }: DifferingField): boolean {
  if (isSecretData(snapshot, path) || isDeletionProtection(path) || isDataSetting(snapshot, path, isRetentionKey))
    return true;
  if (
    snapshot.object.kind === "PersistentVolume" &&
    /^\.spec\.(?:claimRef|persistentVolumeReclaimPolicy)/.test(printPath(path))
  )
    return true;
  return (
    after === undefined &&
    ["finalizers", "ownerReferences"].some((key) => isAtOrBelow(path, fieldPath("metadata", key)))
  );
}
