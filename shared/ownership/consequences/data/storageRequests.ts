/**
 * Finds the places where the spec of a custom resource asks for persistent storage, by the names that operators
 * commonly give them.
 */

import { hasChildren, isList, isMap, type Value, type ValueMap, valueAt } from "../../../fieldpath/value.ts";
import { type Retention, readObjectRetention, readRetention } from "./retention.ts";

export interface StorageRequest {
  /**
   * The nearest retention setting at or above the storage request. A setting elsewhere in the spec, such as in the
   * backup section, does not apply to it.
   */
  readonly retention: Retention | undefined;
}

const storageKeyPattern = /storage|volume|disk|persist|pvc/i;
const claimTemplateKeyPattern = /(?:volumeClaim|pvc)(?:Templates?|Spec)?$/i;
const sizeKeyPattern = /^(?:size|capacity|quantity|requests?)(?:G[Bb]|Gi[Bb]?)?$/;
const numericSizeKeyPattern = /(?:storage|(?:storage|disk|volume)(?:Size|Capacity))(?:In)?(?:[GM]i?B)?$/i;
const quantityPattern = /^\d{1,15}(?:\.\d{1,9})? ?[KMGTP]i?B?$/i;
/**
 * Matches the keys that are not searched for storage requests: scratch space, limits, and pod settings such as volume
 * mounts, which only refer to storage that other objects hold.
 */
const skippedKeyPattern = /ephemeral|emptyDir|^(?:cache|te?mp(?!late)|scratch|max)|^(?:limits|hard|volumeMounts|env)$/i;

export function isStorageKey(key: string): boolean {
  return storageKeyPattern.test(key);
}

export function isSkippedKey(key: string): boolean {
  return skippedKeyPattern.test(key);
}

export function isClaimTemplateKey(key: string): boolean {
  return claimTemplateKeyPattern.test(key);
}

export function listStorageRequests(object: Value): readonly StorageRequest[] {
  const requests: StorageRequest[] = [];
  function visit(value: Value, parentKey: string, retention: Retention | undefined): void {
    if (isList(value)) for (const item of value) visitChild(item, parentKey, retention);
    if (!isMap(value) || isSwitchedOff(value)) return;
    if (asksForStorage(value, parentKey)) requests.push({ retention });
    for (const [key, child] of value) if (!skippedKeyPattern.test(key)) visitChild(child, key, retention);
  }
  function visitChild(value: Value, key: string, inherited: Retention | undefined): void {
    visit(value, key, (isMap(value) ? readRetention(value) : undefined) ?? inherited);
  }
  visit(valueAt(object, "spec") ?? null, "spec", readObjectRetention(object));
  return requests;
}

export function isSwitchedOff(fields: ValueMap): boolean {
  return fields.get("enabled") === false || fields.get("ephemeral") === true || fields.get("type") === "ephemeral";
}

export function asksForStorage(fields: ValueMap, parentKey: string): boolean {
  if (["claimName", "existingClaim"].some((key) => fields.get(key))) return false;
  if (claimTemplateKeyPattern.test(parentKey) && hasChildren(fields)) return true;
  if (parentKey === "persistence" && fields.get("enabled") === true) return true;
  return [...fields].some(([key, value]) => {
    if (skippedKeyPattern.test(key)) return false;
    if (/^storageClass(?:Name)?$/.test(key)) return typeof value === "string" && value !== "";
    if (isStorageKey(parentKey) && sizeKeyPattern.test(key)) return isSize(value) || isPositiveNumber(value);
    return (isStorageKey(key) && isSize(value)) || (numericSizeKeyPattern.test(key) && isPositiveNumber(value));
  });
}

/** A variable counts as a size, since the deployer may substitute one. */
export function isSize(value: Value): boolean {
  return (
    typeof value === "string" &&
    (value.startsWith("${") || (quantityPattern.test(value) && Number.parseFloat(value) > 0))
  );
}

function isPositiveNumber(value: Value): boolean {
  return typeof value === "number" && value > 0;
}
