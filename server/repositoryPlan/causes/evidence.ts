/**
 * Scores how likely an edit is to cause a deletion or a failure. 0 means unrelated, and closer evidence scores higher.
 */

import path from "node:path";
import { listScalarTexts, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { kustomizationNames } from "../../../shared/manifest/kustomizationNames.ts";
import type { ProjectRule } from "../../../shared/ownership/model/finding.ts";
import type { PlanFinding } from "../../applyPlan/types/public.ts";
import { isProjectKind } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { Edit } from "./edits.ts";

export interface Deletion {
  readonly object: ObjectKey;
  /** The objects of the same kind as the deleted object that the unit applies for the first time. */
  readonly newObjects: readonly ObjectKey[];
  /**
   * The file that defined the deleted object before the change, followed by the folders that include that file. Empty
   * if the file is unknown.
   */
  readonly origins: readonly string[];
  readonly repositoryRoot: string | undefined;
}

/** Returns the edit with the highest weight. Undefined for a tie, since no location is better than a wrong one. */
export function findHeaviest(edits: readonly Edit[], weigh: (edit: Edit) => number): Edit | undefined {
  const [first, second] = edits.map((edit) => ({ edit, weight: weigh(edit) })).sort((a, b) => b.weight - a.weight);
  return first !== undefined && first.weight > (second?.weight ?? 0) ? first.edit : undefined;
}

export function weighForDeletion(edit: Edit, deletion: Deletion): number {
  const { object, newObjects, origins } = deletion;
  const { keys, before, after } = edit;
  const isOwnDocument = isDocumentOf(edit, object) && (origins[0] ?? edit.file) === edit.file;
  const movedObject = newObjects.find(({ name }) => name === object.name);
  // If the base revision had the object, one of the unit's edits must have removed it. So every edit gets at least a
  // low weight.
  const fallback = origins.length > 0 ? 1 : 0;
  if (movedObject !== undefined) {
    const isMove =
      (before ?? object.namespace) === object.namespace && (after ?? movedObject.namespace) === movedObject.namespace;
    return isMove && /namespace$/i.test(keys.at(-1) ?? "")
      ? 4 + Number(isOwnDocument) + Number(after !== undefined)
      : fallback;
  }
  if (isOwnDocument && dropsDocument(edit) && edit.range !== undefined)
    return 7 + getShare(getDocumentName(edit), object.name);
  if (origins.some((origin) => dropsPath(edit, origin, deletion.repositoryRoot))) return 6;
  if (edit.file === origins[0] && keys.length === 0 && (edit.document === undefined || isOwnDocument)) return 5;
  // Flux refers to an overlay by its folder, so an overlay can be deleted without an edit to any reference. The overlay
  // that is nearest to the object's file gets the highest weight.
  const isDeletedOverlay =
    dropsDocument(edit) && edit.range === undefined && kustomizationNames.includes(path.basename(edit.file));
  if (isDeletedOverlay && origins.includes(path.dirname(edit.file)))
    return 4 + 1 / (1 + origins.indexOf(path.dirname(edit.file)));
  if (newObjects.some(({ name }) => renames(edit, object.name, name))) return 4;
  if (keys[1] === "generators" && before !== undefined) {
    const keptValues = listScalarTexts(after);
    return (
      2 +
      listScalarTexts(before).reduce(
        (sum, text) => sum + (keptValues.includes(text) ? 0 : getShare(text, object.name)),
        0,
      )
    );
  }
  if (before === object.namespace && /^spec\.(?:targetNamespace|destination\.namespace)$/.test(keys.join(".")))
    return 3;
  const isNewPatch = isDocumentOf(edit, object) && valueAt(after, "$patch") === "delete";
  return isNewPatch || (origins.length === 0 && isSourcePath(keys) && after !== undefined) ? 2 : fallback;
}

/** Weighs an edit by whether it is below the failing field, or has names and values that the failure is about. */
export function createFailureWeigher(
  { object, path: field, causeTexts = [], causeKeys, projectRule }: PlanFinding,
  canReach: (edit: Edit) => boolean,
): (edit: Edit) => number {
  const texts = [...causeTexts, object?.name, object?.namespace, projectRule?.project, projectRule?.namespace];
  const words = new Set(texts.flatMap((text) => text?.toLowerCase().match(/[\w@-]+(?:[.:][\w@-]+)*/g) ?? []));
  const isWord = (word: string): boolean => words.has(word);
  const isQuoted = (value: Value | undefined): boolean =>
    value !== undefined && typeof value !== "object" && String(value).toLowerCase().split("/").every(isWord);
  const fieldKeys = field.flatMap((element) => (element.kind === "field" ? element.name : []));
  return (edit) => {
    const isOwnDocument = object !== undefined && isDocumentOf(edit, object);
    // A removed object that the failure names, such as a Namespace, counts even if it belonged to another unit.
    if (
      !isOwnDocument &&
      dropsDocument(edit) &&
      isQuoted(stringAt(edit.document, "kind")) &&
      isQuoted(getDocumentName(edit))
    )
      return 2;
    if (isProjectEdit(edit) && projectRule !== undefined && getDocumentName(edit) === projectRule.project)
      return isEditOfRule(edit, projectRule) ? 0.5 : 0;
    if (!canReach(edit)) return 0;
    if (causeKeys !== undefined) return weighForValue(edit, causeKeys);
    if (isOwnDocument && fieldKeys.length > 1 && fieldKeys.every((key, index) => key === edit.keys[index])) return 4;
    if (isQuoted(edit.before) && isQuoted(edit.after)) return 3;
    // A match of only the new value is weak evidence. Ignore it if the finding is about a field outside `metadata`,
    // since such a finding already points at that field's source.
    return typeof edit.after === "string" && isQuoted(edit.after) && (fieldKeys[0] ?? "metadata") === "metadata"
      ? 1
      : 0;
  };
}

/** Whether an edit of an AppProject is in the field that refuses the sync, and not about another namespace. */
function isEditOfRule({ keys, before }: Edit, rule: ProjectRule): boolean {
  const namespace = keys.at(-1) === "namespace" ? before : valueAt(before, "namespace");
  const wasForOtherNamespace =
    typeof namespace === "string" && /^[a-z0-9-]+$/.test(namespace) && namespace !== rule.namespace;
  return rule.field !== undefined && keys[1] === rule.field && !wasForOtherNamespace;
}

/** Weighs an edit of a release's values by whether it is at, below or above the value at `valueKeys`. */
function weighForValue({ keys, after }: Edit, valueKeys: readonly string[]): number {
  const editKeys = keys.slice(keys.findLastIndex((key) => /^values(?:Object|Inline)?$/.test(key)) + 1);
  const mapKeys = editKeys.at(-1) === "enabled" ? editKeys.slice(0, -1) : editKeys;
  const overlaps = mapKeys.every((key, index) => key === (valueKeys[index] ?? key));
  return overlaps ? 1 + Number(mapKeys.length > 0) + Number(after === false) : 0;
}

/**
 * Whether the edit is in an object's manifest, or in a patch of it. An overlay may put a prefix or suffix around the
 * name.
 */
export function isDocumentOf(edit: Edit, { kind, name }: Pick<ObjectKey, "kind" | "name">): boolean {
  return stringAt(edit.document, "kind") === kind && getShare(getDocumentName(edit), name) > 0;
}

export function getDocumentName({ document }: Edit): string | undefined {
  return stringAt(document, "metadata", "name");
}

/**
 * Whether the edit removes a reference to a file or folder. A deployer's source path is relative to the repository
 * root, and any other path to the edited file's folder.
 */
export function dropsPath({ file, keys, before }: Edit, target: string, repositoryRoot: string | undefined): boolean {
  const folder = isSourcePath(keys) ? repositoryRoot : path.dirname(file);
  return (
    folder !== undefined &&
    keys.length > 0 &&
    listScalarTexts(before).some((name) => path.resolve(path.join(folder, name)) === target)
  );
}

function isSourcePath(keys: readonly string[]): boolean {
  return /^spec\.(?:.*\.)?(?:path|sources)$/.test(keys.join("."));
}

/** Whether the edit is in an AppProject, which restricts its Applications although it is not among their inputs. */
export function isProjectEdit({ document }: Edit): boolean {
  return isProjectKind(stringAt(document, "kind"));
}

export function dropsDocument({ keys, before }: Edit): boolean {
  return before !== undefined && (keys.length === 0 || keys.join(".") === "metadata.name");
}

function renames({ keys, before, after }: Edit, oldName: string, newName: string): boolean {
  if (typeof before === "string" && typeof after === "string" && oldName.replace(before, () => after) === newName)
    return true;
  const isOnlyIn = (value: Value | undefined, name: string, otherName: string): boolean =>
    value === undefined || (typeof value === "string" && name.includes(value) && !otherName.includes(value));
  return (
    /name(?!space)/i.test(keys.at(-1) ?? "") && isOnlyIn(before, oldName, newName) && isOnlyIn(after, newName, oldName)
  );
}

/** Returns the fraction of `name` that the substring `part` covers, or 0 if `name` does not contain it. */
function getShare(part: string | undefined, name: string): number {
  return part !== undefined && name.includes(part) ? part.length / name.length : 0;
}
