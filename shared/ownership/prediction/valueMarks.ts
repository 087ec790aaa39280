/**
 * Decides whether a value that is copied from the live object may have come from a secret, or from an input that is
 * unknown here. The mark is in the value itself, as a token or as a text that was filled in elsewhere, or it follows
 * from the place that the value is copied from.
 */

import { printJson } from "../../fieldpath/json.ts";
import { type FieldPath, getFieldName } from "../../fieldpath/pathElement.ts";
import { isCollection, listScalarTexts, someString, type Value } from "../../fieldpath/value.ts";
import { parseImageReference } from "../../manifest/imageReference.ts";
import {
  collectTexts,
  containsVariable,
  hasPlaceholderAtOrBelow,
  mayHavePlaceholder,
  nameContainsPlaceholder,
  readFilledTexts,
  splitAroundPlaceholders,
  stringHasPlaceholder,
  withFilledVariables,
} from "../../manifest/placeholders.ts";
import type { FieldValueWrite } from "../../manifest/writeValues.ts";
import { maxSearches } from "../../masking/filledValues.ts";
import { collectSecrets } from "../../masking/hiddenValues.ts";
import { containsMaskToken } from "../../masking/tokens.ts";
import { hasSecretValues } from "../../masking/writtenText.ts";
import { findExistingPathPrefix, listValueChildren, typeAtPath, valueAtPath } from "../../typed/atPath.ts";
import { findNotationDifferences } from "../model/compareValues.ts";
import { getUpToDateLiveObject, type Snapshot } from "../model/snapshot.ts";
import { isEntryOfApplier, listOwnersAtOrBelow } from "../owners/owners.ts";
import { listKnownValues, someKnownValue } from "./history/earlierVersions.ts";
import { findUnknownInputAffecting } from "./unknownInputs.ts";

/**
 * `placeholder`: the value would replace a placeholder of the file. `filled`: it may hold what was filled in for one.
 * `unknown`: the field depends on an input that is known only at apply time. `secret`: it is a Secret's.
 */
export type ValueMark =
  { readonly kind: "placeholder" | "filled" | "secret" } | { readonly kind: "unknown"; readonly input: string };

export function findValueMark(snapshot: Snapshot, write: FieldValueWrite): ValueMark | undefined {
  const input = findUnknownInputAffecting(snapshot, write.path);
  if (input !== undefined && mayFieldHoldSecret(snapshot, write)) return { kind: "unknown", input };
  if (containsMaskToken(write.value)) return { kind: hasSecretValues(snapshot.object) ? "secret" : "filled" };
  if (replacesPlaceholder(snapshot, write)) return { kind: "placeholder" };
  return mayHoldFilledText(snapshot, write) ? { kind: "filled" } : undefined;
}

/**
 * Whether a patch for the cluster must not hold the live value at this path, since the patch and its undo are written
 * to files. Unlike a manifest, it cannot have a placeholder in place of what is hidden or was filled in.
 */
export function isLiveValueMarked(snapshot: Snapshot, path: FieldPath): boolean {
  const value = valueAtPath(getUpToDateLiveObject(snapshot.live), path, snapshot.kind.type);
  return collectSecrets(value, path).length > 0 || mayComeFromSecretInput(snapshot, path);
}

/** Whether the live value at this path was filled in, or came from an input that is private or unknown. */
export function mayComeFromSecretInput(snapshot: Snapshot, path: FieldPath): boolean {
  const { object, kind, live } = snapshot;
  const value = valueAtPath(getUpToDateLiveObject(live), path, kind.type);
  if (value === undefined) return false;
  if (holdsPrivateValue(snapshot, value)) return true;
  return (
    hasPlaceholderAtOrBelow(withFilledVariables(object), path, kind.type) ||
    findValueMark(snapshot, { path, value }) !== undefined
  );
}

/** Whether the value holds one from an input that must stay out of Git, such as an ignored values file. */
export function holdsPrivateValue({ renderFacts }: Snapshot, value: Value): boolean {
  return renderFacts?.privateInputs?.some(({ isCopiedBy }) => isCopiedBy("", printJson(value))) === true;
}

/** A number, a boolean, an amount of a resource and another tag of the rendered image cannot hold a secret. */
export function mayFieldHoldSecret({ object, kind }: Snapshot, { path, value }: FieldValueWrite): boolean {
  const names = path.map(getFieldName);
  if (names.at(-3) === "resources" && ["limits", "requests"].includes(names.at(-2) ?? "")) return false;
  const written = valueAtPath(object.value, path, kind.type);
  if (names.at(-1) === "image" && typeof written === "string" && typeof value === "string")
    return parseImageReference(value).name !== parseImageReference(written).name;
  return someString(value, () => true);
}

function replacesPlaceholder({ object: written, kind }: Snapshot, { path, value }: FieldValueWrite): boolean {
  const object = withFilledVariables(written);
  // A placeholder may stand for a whole map or list around the field.
  const existingPath = findExistingPathPrefix(object.value, path, kind.type);
  const existing = valueAtPath(object.value, existingPath, kind.type);
  const replacedPath = isCollection(existing) ? path : existingPath;
  if (!hasPlaceholderAtOrBelow(object, replacedPath, kind.type)) return false;
  const placeholders = [...collectLines(valueAtPath(object.value, path, kind.type))].filter((line) =>
    object.markers === undefined ? nameContainsPlaceholder(line) : stringHasPlaceholder(object, line, undefined),
  );
  const lines = collectLines(value);
  const writtenLines = new Set(listScalarLines(valueAtPath(object.value, path, kind.type)));
  const newLines = listScalarLines(value).filter((line) => !writtenLines.has(line));
  // A deletion copies no live value.
  if (placeholders.length > 0 && newLines.length === 0) return false;
  const keepsMarkers = (line: string): boolean => {
    const markers = readFilledTexts(line, splitAroundPlaceholders(line, object)) ?? [];
    return markers.length > 0 && newLines.some((newLine) => markers.every((marker) => newLine.includes(marker)));
  };
  const lostLines = placeholders.filter((line) => !lines.has(line));
  return (
    placeholders.length === 0 || lostLines.length * newLines.length > maxSearches || !lostLines.every(keepsMarkers)
  );
}

function mayHoldFilledText(snapshot: Snapshot, write: FieldValueWrite): boolean {
  const { object, kind, filledTexts = [] } = snapshot;
  if (!someString(write.value, () => true)) return false;
  if (!snapshot.hasDeployerVariables && filledTexts.length === 0 && !hasOrHadPlaceholder(snapshot, write.path))
    return false;
  const writtenLines = collectLines(valueAtPath(object.value, write.path, kind.type));
  const newLines = [...collectLines(write.value)].filter((line) => !writtenLines.has(line));
  if (newLines.length === 0) return false;
  const newText = newLines.join("\n");
  if (filledTexts.length > maxSearches || filledTexts.some((text) => newText.includes(text))) return true;
  if (mayBeRenamedPlaceholder(snapshot, write.path)) return true;
  const earlierLines = collectLines(listKnownValues(snapshot, write.path));
  const unseenLines = newLines.filter((line) => !earlierLines.has(line));
  const formerTemplates = [...earlierLines].filter((line) => containsVariable(line) && !writtenLines.has(line));
  return fitsAnyTemplate(unseenLines, formerTemplates) || (unseenLines.length > 0 && wasSubstituted(snapshot, write));
}

function hasOrHadPlaceholder(snapshot: Snapshot, path: FieldPath): boolean {
  return (
    mayHavePlaceholder(snapshot.object) ||
    someKnownValue(snapshot, path, (value) => [...collectLines(value)].some(containsVariable))
  );
}

/** Whether only the live object has the field, and only the file has a sibling with a placeholder. */
function mayBeRenamedPlaceholder({ object: written, kind, live }: Snapshot, path: FieldPath): boolean {
  const object = withFilledVariables(written);
  const parentPath = path.slice(0, -1);
  if (valueAtPath(object.value, path, kind.type) !== undefined) return false;
  if (!hasPlaceholderAtOrBelow(object, parentPath, kind.type)) return false;
  const siblings = listValueChildren(
    valueAtPath(object.value, parentPath, kind.type),
    typeAtPath(kind.type, parentPath),
  );
  return siblings
    .map(({ element }) => [...parentPath, element])
    .filter((siblingPath) => valueAtPath(getUpToDateLiveObject(live), siblingPath, kind.type) === undefined)
    .some((siblingPath) => hasPlaceholderAtOrBelow(object, siblingPath, kind.type));
}

function fitsAnyTemplate(lines: readonly string[], templates: readonly string[]): boolean {
  if (lines.length * templates.length > maxSearches) return true;
  return templates
    .map((template) => splitAroundPlaceholders(template))
    .some((parts) => lines.some((line) => readFilledTexts(line, parts) !== undefined));
}

/**
 * Whether a deployer that substitutes variables has written the live value. It then comes from a version of the file
 * that may have had a placeholder there.
 */
function wasSubstituted(snapshot: Snapshot, { path, value }: FieldValueWrite): boolean {
  const { object, kind, live, hasDeployerVariables } = snapshot;
  if (!hasDeployerVariables || live.state !== "live") return false;
  const written = valueAtPath(object.value, path, kind.type);
  if (written !== undefined && findNotationDifferences(snapshot, path, value, written) !== undefined) return false;
  return listOwnersAtOrBelow(live.live, path, kind.type).some((owner) => isEntryOfApplier(snapshot, owner));
}

/** The lines of all strings and keys in a value. */
function collectLines(value: Value | undefined): ReadonlySet<string> {
  return new Set([...collectTexts([value ?? null])].flatMap((text) => text.split("\n")));
}

function listScalarLines(value: Value | undefined): readonly string[] {
  return listScalarTexts(value).flatMap((text) => text.split("\n"));
}
