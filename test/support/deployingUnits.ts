import { type DeployerRecords, listDeployingUnits } from "../../server/desiredState/deployers/deployingUnits.ts";
import type { DeployingUnit } from "../../shared/ownership/model/origin.ts";
import type { Snapshot } from "../../shared/ownership/model/snapshot.ts";

/** Who deploys a fixture's live object. */
export function listUnitsOf(
  { live, names, now }: Snapshot,
  records: Partial<DeployerRecords> = {},
): readonly DeployingUnit[] {
  return "live" in live ? listDeployingUnits(live.live, { names, now, ...records }) : [];
}
