/**
 * A catalog is a folder without a kustomization, from which the kustomizations of deployers list single files. An entry
 * that none lists is not deployed, so its edit is put out of scope, with its diff. Its deletions still count.
 */
import path from "node:path";
import { groupBy, memoize } from "../../../shared/util/collections.ts";
import { losesData } from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import { listUnitAndAncestors } from "../../desiredState/catalog/public.ts";
import { toMountPath, toWorkingTreePath } from "../../io/files/public.ts";
import type { UnitChanges } from "../changes/affectedUnits.ts";
import type { Sides } from "../changes/changedInputs.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import { explainDoubt } from "./undeployedChanges.ts";

export function settleUnlistedEntries(plan: Plan, sides: Sides, { uses }: UnitChanges): Plan {
  const { unit, objects } = plan;
  const use = uses.get(unit);
  if (use === "applied" || (unit.deployer === undefined && unit.source.kind !== "files")) return plan;
  function settle(planned: PlannedObject): PlannedObject {
    const isPlainEdit = planned.action === "update" && !planned.findings.some(losesData);
    if (!isPlainEdit || !isUnlistedEntry(sides, unit.deployer ? unit.declaredAt.file : planned.file)) return planned;
    const { restartsPods: _, ...rest } = planned;
    return { ...rest, action: "outOfScope", notChecked: explainDoubt(unit, use), differsFromBase: true };
  }
  return { ...plan, objects: objects.map(settle) };
}

function isUnlistedEntry({ head, base, revision }: Sides, file: string): boolean {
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
