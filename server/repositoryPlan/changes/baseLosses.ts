/** Selects, from a cascade in the base, the rows that lose data. */

import { judgeDeletion } from "../../../shared/ownership/consequences/data/judgeDeletion.ts";
import type { DeletionRow } from "../../../shared/ownership/model/deletion.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import type { ChangedFile } from "../../applyPlan/types/public.ts";
import { deletionLosesData } from "../../checks/rules/public.ts";
import { type ApplyUnit, getObjectId, hasCascadingDeletion } from "../../desiredState/deployers/public.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import { type BaseCascade, type BaseOwner, followBaseCascade, isDeletedWith } from "./baseInventories.ts";
import { readDataKinds } from "./dataKinds.ts";
import { toUninstallRow } from "./unknownCharts.ts";

export type Loss = DeletionRow & { readonly deployedBy: Pick<BaseOwner, "unit"> };

/** Lists the objects with data, and a row for each release that asks for storage and whose chart is unknown. */
export function listLosses({ rows, owners }: BaseCascade): readonly Loss[] {
  const releaseRows = owners.flatMap(({ unit, key, inventory }) =>
    (inventory?.unknownReleases ?? []).map((release) => ({
      ...inventory?.cascade.policy,
      ...toUninstallRow(release, `they go with ${formatObjectKey(key)}`),
      owner: key,
      deployedBy: { unit },
    })),
  );
  return [...rows, ...releaseRows].filter(deletionLosesData);
}

/** Lists what would be deleted if someone deleted these units' deployer objects. Undefined if that is nothing. */
export async function findPossibleCascade(
  base: UnitTree,
  removedUnits: readonly ApplyUnit[],
): Promise<ChangedFile["cascade"]> {
  const units = removedUnits.filter(
    ({ deployer }) => deployer && (!deployer.generatedBy || hasCascadingDeletion(deployer.generatedBy)),
  );
  const cascade = await followBaseCascade(base, units, (object, paths) =>
    judgeDeletion(object, { dataKinds: readDataKinds(base, paths) }),
  );
  const rowsById = new Map([...cascade.rows, ...listLosses(cascade)].map((row) => [getObjectId(row.key), row]));
  // A unit may apply its own deployer object, which must not be listed as part of its own cascade.
  const rows = [...rowsById.values()].filter(({ key }) => !units.some((unit) => isDeletedWith(unit, key)));
  const generatedKeys = cascade.owners.flatMap(({ unit, key }) => (unit.deployer?.generatedBy ? key : []));
  const isIncomplete = cascade.owners.some(({ inventory }) => inventory?.isComplete === false);
  if (rows.length + generatedKeys.length === 0 && !isIncomplete) return undefined;
  const listKeys = (losesData: boolean) => rows.flatMap((row) => (deletionLosesData(row) === losesData ? row.key : []));
  return {
    withData: listKeys(true),
    others: [...listKeys(false), ...generatedKeys],
    ...(isIncomplete && { isIncomplete }),
  };
}
