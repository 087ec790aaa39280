/**
 * Says which objects a set of findings loses. Every surface that names a loss asks here, so that they all name the same
 * objects, once.
 */

import { reportsLoss } from "../../../shared/ownership/consequences/data/acceptedLoss.ts";
import type { ObjectName } from "../../../shared/ownership/model/finding.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { reinstallsRelease, removesObject } from "../../checks/rules/public.ts";
import type { PlanFinding } from "../types/findings.ts";
import type { Plan } from "../types/plan.ts";
import { getStoredKey, listFindings } from "./summary.ts";

export function losesData(finding: Pick<PlanFinding, "verdict" | "severity">): boolean {
  return finding.severity !== "hint" && reportsLoss(finding);
}

/**
 * A summary of the data that is lost. `subject` names the objects, as in "claim wiki/data" or "claim wiki/data and 2
 * more". `isCertain` is true if some of the data is lost at once, rather than possibly or by a later apply.
 */
export interface DataLoss {
  readonly subject: string;
  /** All that `subject` stands for, for an output with room. */
  readonly names: readonly string[];
  readonly isCertain: boolean;
}

/** Describes what these findings of the plans lose; undefined if nothing. */
export function findDataLoss(
  plans: readonly Plan[],
  findings: readonly PlanFinding[] = listFindings(plans),
): DataLoss | undefined {
  const losses = new Set(findings.filter(losesData));
  if (losses.size === 0) return undefined;
  const names = listLostObjects(plans, [...losses])
    .toSorted((a, b) => Number(isClaim(b)) - Number(isClaim(a)))
    .map(formatLostObject);
  const isUnnamedLoss = (finding: PlanFinding): boolean => losses.has(finding) && finding.lostObjects === undefined;
  const unitNames = plans
    .filter((plan) => plan.findings.some(isUnnamedLoss))
    .map(({ unit }) => `the data of ${unit.name}`);
  const [first = "data", ...others] = [...names, ...new Set(unitNames)];
  return {
    names: [first, ...others],
    subject: others.length === 0 ? first : `${first} and ${others.length} more`,
    isCertain: [...losses].some(isCertainLoss),
  };
}

function isClaim({ kind }: ObjectName): boolean {
  return kind === "PersistentVolumeClaim";
}

export function formatLostObject(object: ObjectName): string {
  return formatObjectKey(isClaim(object) ? { ...object, kind: "PVC" } : object);
}

export function isCertainLoss({ verdict, isDeferred }: PlanFinding): boolean {
  return verdict === "losesData" && !isDeferred;
}

/** Lists the distinct objects that these findings of the plans destroy, in the order of the findings. */
export function listLostObjects(plans: readonly Plan[], findings: readonly PlanFinding[]): readonly ObjectName[] {
  const objects = findings.flatMap((finding) => finding.lostObjects ?? findOwnObject(plans, finding) ?? []);
  // Two findings may name the same object with and without its namespace: a chart may omit the namespace, while the
  // live object has it. Merge such names.
  return [...groupBy(objects, ({ kind, name }) => `${kind} ${name}`).values()].flatMap((namesakes) => {
    const namespaces = new Set(namesakes.flatMap(({ namespace }) => namespace || []));
    const [{ kind, name }] = namesakes;
    return (namespaces.size === 0 ? [undefined] : [...namespaces]).map((namespace) => ({ kind, namespace, name }));
  });
}

function findOwnObject(plans: readonly Plan[], finding: PlanFinding): ObjectName | undefined {
  if (finding.object === undefined || finding.object.namespace !== undefined) return finding.object;
  for (const { objects } of plans) {
    const planned = objects.find(({ findings }) => findings.some((other) => other === finding));
    if (planned !== undefined) return getStoredKey(planned);
  }
  return finding.object;
}

/**
 * Returns the object that a report names beside a finding. If an object is renamed, the finding about its loss is
 * attached to the new object. The new object loses nothing, so the old object is returned.
 */
export function getSubject({ code, lostObjects, object }: PlanFinding): ObjectName | undefined {
  return (code === removesObject.code ? lostObjects?.[0] : undefined) ?? object;
}

/**
 * Finds the redundant warnings about reinstalling a Helm release. A warning is redundant if every object that it
 * reports as lost has its own finding in the same file. This happens because the HelmRelease and the objects of its
 * release are in different plans, and both plans report the loss.
 */
export function findRestatedLosses(plans: readonly Plan[]): ReadonlySet<PlanFinding> {
  const losses = listFindings(plans).filter(losesData);
  const ownLossesByFile = groupBy(
    losses.filter(({ code }) => code !== reinstallsRelease.code),
    ({ file }) => file,
  );
  function isRestated(reinstall: PlanFinding): boolean {
    const ownLosses =
      ownLossesByFile.get(reinstall.file)?.filter((loss) => isCertainLoss(loss) || !isCertainLoss(reinstall)) ?? [];
    const names = new Set(listLostObjects(plans, ownLosses).map(formatObjectKey));
    return reinstall.lostObjects?.every((object) => names.has(formatObjectKey(object))) === true;
  }
  return new Set(losses.filter((loss) => loss.code === reinstallsRelease.code && isRestated(loss)));
}

/** Such as "Data loss: PVC wiki/data". */
export function describeDataLoss({ subject, isCertain }: Omit<DataLoss, "names">): string {
  return `${isCertain ? "Data loss" : "Possible data loss"}: ${subject}`;
}
