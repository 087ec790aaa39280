/** Names the data that plans lose, for the places that have room for a few words only. */

import type { ObjectKey } from "../../io/cluster/ports.ts";
import { getObjectId } from "../../repository/deployers/objectId.ts";
import type { Plan, PlanFinding, PlannedObject } from "../types/plan.ts";
import { getStoredKey, listFindings } from "./summary.ts";

export function losesData({ verdict, severity }: Pick<PlanFinding, "verdict" | "severity">): boolean {
  return severity !== "hint" && (verdict === "losesData" || verdict === "mayLoseData");
}

/** Such as "claim wiki/data" or "claim wiki/data and 2 more". `isCertain`: some of it is lost at once, rather than perhaps or later. */
export interface DataLoss {
  readonly subject: string;
  readonly isCertain: boolean;
}

/** Describes what these findings of the plans lose; undefined if nothing. */
export function findDataLoss(plans: readonly Plan[], findings: readonly PlanFinding[] = listFindings(plans)): DataLoss | undefined {
  const losses = new Set(findings.filter(losesData));
  if (losses.size === 0) return undefined;
  const objects = plans.flatMap((plan) => plan.objects);
  const keys = objects
    .filter((planned) => planned.findings.some((finding) => losses.has(finding)))
    .flatMap((planned) => planned.uninstalledKeys ?? findLostObject(planned, objects));
  const isClaim = ({ kind }: ObjectKey): boolean => kind === "PersistentVolumeClaim";
  const names = [...keys.filter(isClaim), ...keys].map(
    (key) => `${isClaim(key) ? "claim" : key.kind} ${[key.namespace, key.name].filter(Boolean).join("/")}`,
  );
  const unitNames = plans.flatMap((plan) => (plan.findings.some((finding) => losses.has(finding)) ? `the data of ${plan.unit.name}` : []));
  const [first = "data", ...others] = new Set([...names, ...unitNames]);
  return {
    subject: others.length === 0 ? first : `${first} and ${others.length} more`,
    isCertain: [...losses].some(({ verdict, isDeferred }) => verdict === "losesData" && !isDeferred),
  };
}

/** The loss of a renamed object is reported at the object that takes its place. */
function findLostObject(planned: PlannedObject, objects: readonly PlannedObject[]): ObjectKey {
  const id = getObjectId(planned.object);
  const predecessor = planned.removal
    ? undefined
    : objects.find(({ removal }) => removal?.successor && getObjectId(removal.successor) === id);
  return getStoredKey(predecessor ?? planned);
}

/** Such as "Data loss: claim wiki/data". */
export function describeDataLoss({ subject, isCertain }: DataLoss): string {
  return `${isCertain ? "Data loss" : "Possible data loss"}: ${subject}`;
}
