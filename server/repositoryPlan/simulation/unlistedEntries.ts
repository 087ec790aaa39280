/**
 * A catalog is a folder without a kustomization, from which the kustomizations of deployers list single files. An entry
 * that none lists is not deployed.
 */
import path from "node:path";
import { groupBy, memoize } from "../../../shared/util/collections.ts";
import type { PlannedObject } from "../../applyPlan/types/public.ts";
import { listUnitAndAncestors } from "../../desiredState/catalog/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import { toMountPath, toWorkingTreePath } from "../../io/files/public.ts";
import type { Sides } from "../changes/changedInputs.ts";
import type { UnitTree } from "../selection/unitTree.ts";

/** Whether an object is in such an entry, or its unit is declared in one. */
export function isUnlistedEntry(unit: ApplyUnit, planned: PlannedObject, { head, base, revision }: Sides): boolean {
  if (unit.deployer === undefined && unit.source.kind !== "files") return false;
  const { file } = unit.deployer ? unit.declaredAt : planned;
  const { files, catalog } = head;
  if (catalog.findUnitsUsing(file).length > 0 || files.getRules(file)?.manager !== undefined) return false;
  if (files.index.existsIn(path.dirname(file))) return false;
  const sideFiles = [
    { tree: head, folder: path.dirname(file) },
    { tree: base, folder: toMountPath(revision, path.dirname(file)) },
  ];
  const readers = sideFiles
    .flatMap(({ tree, folder }) =>
      (groupByFolder(tree).get(folder) ?? []).flatMap((other) => tree.catalog.findUnitsUsing(other)),
    )
    .filter(({ deployer, source }) => deployer !== undefined && source.kind === "kustomization");
  // Exclude a file that declares one of these units or an ancestor. Such a root deployer object is applied by hand, and
  // may lie beside the files that it deploys.
  const isRoot = readers
    .flatMap((reader) => listUnitAndAncestors(reader))
    .some(({ declaredAt }) => toWorkingTreePath(revision, declaredAt.file) === file);
  return readers.length > 0 && !isRoot;
}

const groupByFolder = memoize(({ inputTexts }: UnitTree) => groupBy(inputTexts.keys(), (file) => path.dirname(file)));
