/** What running a commit needs from its caller, who owns the rendering and the cluster. */
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { Plan, PredictedUnit, RuleSettings } from "../../applyPlan/types/public.ts";
import type { ApplyUnit, UnitHistory } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { CommitView } from "../../io/files/public.ts";
import type { Prerequisite } from "./prerequisites.ts";

/** A unit that was predicted by itself, against the cluster as it is. */
export interface CommitUnit {
  readonly prediction: PredictedUnit;
  readonly prerequisites: readonly Prerequisite[];
  predictAgain(view: CommitView): Promise<PredictedUnit>;
}

export interface CommitContext {
  getSettings(file: string): RuleSettings;
  getHistory(plan: Plan): Promise<UnitHistory>;
  /** Reads the spec that the unit's object has in the cluster. */
  fetchLiveSpec(unit: PredictedUnit): Promise<Value | undefined>;
  /** Reads the live objects for `keys` from the unit's cluster, and omits the objects that do not exist. */
  fetchLiveObjects(unit: ApplyUnit, keys: readonly ObjectKey[]): Promise<readonly Value[]>;
  /**
   * Finds the commit that has the unit's old files: the deployed one if the clone has it, or else the base of the
   * change.
   */
  findFormerCommit(plan: Plan, deployed: string | undefined): Promise<string | undefined>;
  /** Whether it is certain that neither the file's repository nor its cluster has the object. */
  isMissing(file: string, key: ObjectKey): Promise<boolean>;
}

export type PredictAgain = (unit: PredictedUnit, view: CommitView) => Promise<PredictedUnit>;

/** Predicts a unit with the spec that its object has in the cluster; undefined if that is not known. */
export type PredictWithLiveSpec = (
  unit: PredictedUnit,
  options?: Pick<CommitView, "isProbe">,
) => Promise<PredictedUnit | undefined>;

export function withNote<P extends Plan>(plan: P, note: string | undefined): P {
  return note === undefined ? plan : { ...plan, notes: [...(plan.notes ?? []), note] };
}
