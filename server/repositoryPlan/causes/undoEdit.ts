/** Undoes the edit that causes a loss, together with the deleted files that it needs and nothing else. */

import path from "node:path";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { listScalarTexts, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { kustomizationNames } from "../../../shared/manifest/kustomizationNames.ts";
import { listEditedTexts, withFileText } from "../../applyPlan/edits/public.ts";
import type { FileEdits } from "../../applyPlan/types/public.ts";
import { isWithin, pathExistsSync } from "../../io/files/public.ts";
import type { FormerTexts } from "../placement/unitEvidence.ts";
import { type Edit, listEdits, parseDocuments } from "./edits.ts";
import { revertEdit } from "./revertEdit.ts";

/** The changed files of a repository, before and after. */
export interface ChangedTexts {
  readonly root: string;
  readonly formerTexts: FormerTexts;
  /** The current texts. A deleted file has no entry. */
  readonly texts: ReadonlyMap<string, string>;
  readonly edits: readonly Edit[];
}

export function undoEdit(
  edit: Edit,
  changed: ChangedTexts,
  changes: readonly FileEdits[],
): readonly FileEdits[] | undefined {
  const { file, before } = edit;
  if (!changed.texts.has(file)) return restoreFiles([file], changed, changes);
  if (changed.formerTexts.get(file) === undefined) {
    // A new file, such as a patch, takes effect only through the entries that list it, so revert those.
    const entries = listNewEntries(file, changed);
    return entries.length === 0 ? undefined : revertAll(entries, changed, changes);
  }
  const reverted = revertAll([edit], changed, changes);
  return reverted && restoreFiles(listDeletedTargets(file, before, changed), changed, reverted);
}

function revertAll(
  edits: readonly Edit[],
  { formerTexts, texts }: ChangedTexts,
  changes: readonly FileEdits[],
): readonly FileEdits[] | undefined {
  let result = changes;
  for (const edit of edits) {
    const { file } = edit;
    const formerText = formerTexts.get(file) ?? "";
    const text = texts.get(file);
    const latestText = listEditedTexts(result).get(file) ?? text ?? "";
    // An earlier revert in this file may have shifted this edit or undone it, so look the edit up again in the latest
    // text.
    const moved =
      latestText === text ? edit : listEdits(file, formerText, latestText).find((other) => isSameEdit(edit, other));
    if (moved === undefined) continue;
    const newText = revertEdit(moved, formerText, latestText);
    if (newText === undefined) return undefined;
    result = withFileText(result, { path: file, text: text ?? "" }, newText);
  }
  return result;
}

function isSameEdit(a: Edit, b: Edit): boolean {
  return equalValues(
    [[...a.formerPath], a.before ?? null, a.after ?? null],
    [[...b.formerPath], b.before ?? null, b.after ?? null],
  );
}

/** Brings back deleted files, and those that they refer to. A file that was moved is moved back with its edits. */
function restoreFiles(
  files: readonly string[],
  changed: ChangedTexts,
  changes: readonly FileEdits[],
): readonly FileEdits[] | undefined {
  let result = changes;
  const staleEntries: Edit[] = [];
  const pending = new Set(files);
  for (const file of pending) {
    const formerText = changed.formerTexts.get(file);
    if (formerText === undefined || result.some((edited) => edited.path === file)) continue;
    // A binary file, such as a packaged chart, was corrupted by being read as text, and cannot be restored.
    if (formerText.includes("\0") || formerText.includes("\uFFFD")) return undefined;
    const renamedFrom = findNewName(file, formerText, changed, result);
    const text = renamedFrom === undefined ? undefined : changed.texts.get(renamedFrom);
    result = withFileText(result, { path: file, text: text ?? "", creation: { renamedFrom } }, text ?? formerText);
    if (renamedFrom !== undefined) staleEntries.push(...listNewEntries(renamedFrom, changed));
    const documents = parseDocuments(file, formerText)?.map(({ value }) => value);
    for (const target of listDeletedTargets(file, documents, changed)) pending.add(target);
  }
  return revertAll(staleEntries, changed, result);
}

/** Finds the one new file that has the text or the objects of a deleted file. */
function findNewName(
  file: string,
  formerText: string,
  { formerTexts, texts }: ChangedTexts,
  changes: readonly FileEdits[],
): string | undefined {
  const takenFiles = new Set(changes.map(({ creation }) => creation?.renamedFrom));
  const newTexts = [...texts].filter(
    ([other]) => formerTexts.has(other) && formerTexts.get(other) === undefined && !takenFiles.has(other),
  );
  const objects = listObjectNames(file, formerText);
  const [match, otherMatch] = newTexts.filter(
    ([other, text]) => text === formerText || (objects !== undefined && listObjectNames(other, text) === objects),
  );
  return otherMatch === undefined ? match?.[0] : undefined;
}

function listObjectNames(file: string, text: string): string | undefined {
  const names = parseDocuments(file, text)?.map(({ value }) => [
    stringAt(value, "kind"),
    stringAt(value, "metadata", "name"),
  ]);
  return names === undefined || names.length === 0 || names.flat().includes(undefined) ? undefined : names.join("\n");
}

/** Lists the edits that add a reference to `newFile` to a file that already existed. */
function listNewEntries(newFile: string, { edits, formerTexts, root }: ChangedTexts): readonly Edit[] {
  return edits.filter(
    ({ file, keys, after }) =>
      keys.length > 0 && formerTexts.get(file) !== undefined && listTargets(file, after, root).has(newFile),
  );
}

/** Lists the deleted files that a value of `file` names, directly or by a folder that is gone or no longer builds. */
function listDeletedTargets(
  file: string,
  value: Value | undefined,
  { formerTexts, texts, root }: ChangedTexts,
): readonly string[] {
  const deletedFiles = new Set([...formerTexts.keys()].filter((other) => !texts.has(other)));
  const isDeletedFolder = (folder: string): boolean =>
    [...kustomizationNames, "Chart.yaml"].some((name) => deletedFiles.has(path.join(folder, name))) ||
    !pathExistsSync(folder);
  return [...listTargets(file, value, root)].flatMap((target) => {
    if (deletedFiles.has(target)) return target;
    const members = [...deletedFiles].filter((other) => isWithin(other, target));
    return members.length > 0 && isDeletedFolder(target) ? members : [];
  });
}

/**
 * Resolves the strings in a value as paths: from the file's folder in a kustomization, and otherwise from the
 * repository root. A generator's file may follow a key, as in "app.conf=prod.conf".
 */
function listTargets(file: string, value: Value | undefined, root: string): ReadonlySet<string> {
  const folder = kustomizationNames.includes(path.basename(file)) ? path.dirname(file) : root;
  const names = listScalarTexts(value).filter((name) => name !== "" && !name.includes("\n"));
  return new Set(names.map((name) => path.resolve(path.join(folder, name.slice(name.indexOf("=") + 1)))));
}
