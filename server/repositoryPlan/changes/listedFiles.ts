/**
 * Prevents false deletions and creations when a change adds a manifest to a unit's file list, or removes it. A manifest
 * that no unit lists is grouped with its neighbours into a unit of plain manifests. That group would seem to lose or
 * gain the manifest's objects, although only the listing unit does.
 */
import path from "node:path";
import type { InputFileText } from "../../applyPlan/types/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import { toMountPath, toWorkingTreePath } from "../../io/files/public.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import type { Sides } from "./changedInputs.ts";

/** Removes a file from the head's units of plain manifests if a unit of the base lists that file, and vice versa. */
export function dropFilesListedOnOtherSide({ head, base, revision }: Sides): void {
  dropFiles(head, base, (file) => toMountPath(revision, file));
  dropFiles(base, head, (file) => toWorkingTreePath(revision, file));
}

function dropFiles(tree: UnitTree, other: UnitTree, toOtherPath: (file: string) => string): void {
  function isListedOnOtherSide({ path: file, isNamed }: InputFileText): boolean {
    if (file === undefined || isNamed || tree.files.getRules(file)?.manager !== undefined) return false;
    const otherFile = toOtherPath(file);
    const isListed = other.catalog
      .findUnitsUsing(otherFile)
      .some((unit) => !isFolderItself(unit, path.dirname(otherFile)));
    return isListed && other.inputTexts.has(otherFile) && tree.catalog.findUnitsUsing(file).length === 0;
  }
  for (const [id, selection] of tree.selections) {
    if (selection.unit.source.kind !== "files" || selection.isUnused || selection.isRequested) continue;
    const inputs = selection.inputs.filter((input) => !isListedOnOtherSide(input));
    if (inputs.length === selection.inputs.length) continue;
    if (inputs.length === 0) tree.selections.delete(id);
    else tree.selections.set(id, { ...selection, inputs });
  }
}

/**
 * Whether the unit is the folder's own kustomization, with no deployer. Adding or removing such a kustomization beside
 * plain manifests does not make them a different unit.
 */
function isFolderItself({ deployer, source }: ApplyUnit, folder: string): boolean {
  return deployer === undefined && source.kind === "kustomization" && source.folder === folder;
}
