/** The objects of one apply with their disputes, across the files and the rendering that it sends. */

import { equalPaths } from "../../../shared/fieldpath/pathElement.ts";
import type { Intent } from "../../../shared/intents.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { isSimulated } from "../../../shared/ownership/model/snapshot.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import type { Dispute, DisputeChoice, Proposal } from "../../checks/resolutions/public.ts";
import { findDispute, listProposals } from "../../checks/resolutions/public.ts";
import { findOpenConflict, type OpenConflict } from "../../checks/rules/public.ts";
import { getObjectId } from "../../desiredState/deployers/public.ts";
import { listObjectsOfFile } from "../analysis/fileObjects.ts";
import type { LocatedObject } from "../openFiles/openFile.ts";
import type { EditPolicy } from "../types/change.ts";
import type { ObjectFinding, PlanFinding } from "../types/findings.ts";
import type { PlannedObject } from "../types/plannedObject.ts";
import type { FixScope } from "./scope.ts";

/** The planned objects of one plain file or rendering. `scope.file` is the applied manifest or rendering. */
export interface PlannedScope {
  readonly scope: FixScope;
  readonly objects: readonly PlannedObject[];
}

export interface UnitObject {
  readonly scope: FixScope;
  readonly located: LocatedObject;
  readonly planned: PlannedObject;
}

export interface UnitDispute {
  readonly object: UnitObject;
  readonly finding: ObjectFinding<PlanFinding>;
  readonly dispute: Dispute;
}

/** A choice for an object of a unit. */
export interface Choice extends DisputeChoice {
  readonly object: UnitObject;
  readonly policy: EditPolicy;
  /** Leaves out the optional command that frees a kept field. */
  readonly skipsFreeing?: boolean;
}

/** Whether a choice also decides the field of another dispute. */
export function decidesToo(
  { object, proposal }: Pick<Choice, "object" | "proposal">,
  other: Omit<UnitDispute, "finding">,
): boolean {
  return (
    other.object === object && proposal.coupled?.some((path) => equalPaths(path, other.dispute.field.path)) === true
  );
}

/** The intent that a proposal carries out for its coupled fields. */
export function getCoupledIntent({ intent }: Proposal): Intent {
  return intent === "leave" ? intent : "take-theirs";
}

/** Finds a conflict that force would harm, and that none of the `choices` decides. */
export function findUndecidedConflict(
  objects: readonly UnitObject[],
  choices: readonly Choice[] = [],
): OpenConflict | undefined {
  const choicesByObject = groupBy(choices, ({ object }) => object.planned);
  return findOpenConflict(
    objects.map(({ planned }) => planned),
    (planned, path) =>
      choicesByObject.get(planned)?.some(({ dispute }) => equalPaths(dispute.field.path, path)) === true,
  );
}

/** Whether a take-over also deletes the fields of another dispute, whose own take-over would retire the same entries. */
export function deletesToo({ object, dispute, proposal: { liveChange } }: Choice, other: UnitDispute): boolean {
  if (liveChange?.kind !== "retire" || other.object !== object) return false;
  if (other.dispute === dispute || other.dispute.leftovers.length === 0) return false;
  const otherChange = listProposals(other.dispute, "take-over")[0]?.liveChange;
  return otherChange?.kind === "retire" && otherChange.entries.every((entry) => liveChange.entries.includes(entry));
}

/** Leaves out the objects that the unit no longer sends. */
export function listUnitObjects(scopes: readonly PlannedScope[]): readonly UnitObject[] {
  return scopes.flatMap(({ scope, objects }) => {
    const locatedById = new Map(
      listObjectsOfFile(scope.context.analysis, scope.file).map((located) => [
        getObjectId(located.summary.key),
        located,
      ]),
    );
    return objects.flatMap((planned) => {
      const located = planned.removal === undefined ? locatedById.get(getObjectId(planned.object)) : undefined;
      return located === undefined ? [] : { scope, located, planned };
    });
  });
}

export function getSnapshot({ scope, located }: UnitObject): Snapshot | undefined {
  return scope.context.analysis.getSnapshot(located);
}

export function listDisputes(object: UnitObject): readonly UnitDispute[] {
  const findings = object.planned.findings.filter(({ isDisputed }) => isDisputed);
  const snapshot = findings.length === 0 ? undefined : getSnapshot(object);
  // Report no dispute against a simulated base (`--base`): its managedFields are made up, not read from a cluster.
  if (snapshot === undefined || isSimulated(snapshot.live)) return [];
  return findings.flatMap((finding) => {
    const dispute = findDispute(snapshot, finding);
    return dispute === undefined ? [] : { object, finding, dispute };
  });
}
