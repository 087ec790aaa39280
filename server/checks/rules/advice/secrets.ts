/**
 * Finds the values of a Secret that exist only in the cluster. Invariant: no advice puts a Secret's value into a file.
 */

import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { type FieldPath, fieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../../shared/fieldpath/set.ts";
import { isMap, listAt, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { hasSecretKind } from "../../../../shared/masking/maskSecret.ts";
import { readMaskedByteLength } from "../../../../shared/masking/tokens.ts";
import { decodeLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { mergeStringDataIntoData } from "../../../../shared/ownership/model/stringData.ts";
import {
  findKnownManager,
  hasManagerTrait,
  isBackupTool,
  writesWholeObjects,
} from "../../../../shared/ownership/owners/managers.ts";
import { readLastAppliedObject } from "../../../../shared/ownership/owners/owners.ts";
import { getManagerRole, type RoleContext } from "../../../../shared/ownership/owners/roles.ts";

export interface FilledSecretKey {
  readonly key: string;
  readonly value: string;
  readonly owners: readonly ManagedFieldsEntry[];
}

/**
 * Lists the keys of a live Secret whose value may have no other copy: a program or a person wrote it in the cluster, no
 * manifest has it, and no controller is known to write it again.
 */
export function listFilledSecretKeys(secret: Value | undefined): readonly FilledSecretKey[] {
  const data = valueAt(secret, "data");
  if (secret === undefined || !hasSecretKind(secret) || !isMap(data)) return [];
  // A Secret with a controller ownerReference can be regenerated from its owner.
  if (listAt(secret, "metadata", "ownerReferences").some((owner) => valueAt(owner, "controller") === true)) return [];
  const live = decodeLiveObject(secret);
  const lastApplied = mergeStringDataIntoData(readLastAppliedObject(live) ?? null);
  return [...data].flatMap(([key, value]) => {
    if (typeof value !== "string" || isEmptySecretValue(value) || stringAt(lastApplied, "data", key) === value)
      return [];
    const owners = live.managedFields.filter(({ fields }) => has(fields, fieldPath("data", key)));
    return owners.length === 0 || owners.some(hasOtherCopy) ? [] : { key, value, owners };
  });
}

/**
 * Whether all owners of a Secret's key are manual edits or creations of the object, as opposed to a program that may
 * have generated the value and kept no copy.
 */
export function wasWrittenByPerson(context: RoleContext, owners: readonly ManagedFieldsEntry[]): boolean {
  return owners.every((owner) => getManagerRole(context, owner) === "hand" || writesWholeObjects(owner.manager));
}

function hasOtherCopy(owner: ManagedFieldsEntry): boolean {
  const { kind = "program", revertsChanges } = findKnownManager(owner) ?? {};
  const copiesSecrets = hasManagerTrait(owner.manager, "copies-secrets") || isBackupTool(owner.manager);
  return copiesSecrets || revertsChanges === "yes" || ["release", "clientSide", "nobody"].includes(kind);
}

export function isEmptySecretValue(value: Value | undefined): boolean {
  return !value || (typeof value === "string" && readMaskedByteLength(value) === 0);
}

export function isSecretData({ object }: Pick<Snapshot, "object">, path: FieldPath): boolean {
  return object.kind === "Secret" && ["data", "stringData"].some((name) => isAtOrBelow(path, fieldPath(name)));
}
