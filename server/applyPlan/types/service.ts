/** The service that plans whole units, and its requests. `repositoryPlan/planner` implements it. */

import type { HelmRelease } from "../../../shared/manifest/helmMetadata.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import type { Revision } from "../../io/files/public.ts";
import type { ChangedFile } from "./changedFiles.ts";
import type { Plan, PredictedUnit } from "./plan.ts";
import type { PlanOptions } from "./planOptions.ts";

/** A file to check. */
export interface InputFileText {
  /** The name that messages use. */
  readonly name: string;
  /** Absolute; undefined for stdin. */
  readonly path: string | undefined;
  /** True if the user named this file explicitly, false if it was found in a folder. */
  readonly isNamed?: boolean;
  /** True if the file lies directly in a folder that the user named. */
  readonly isInNamedFolder?: boolean;
  readonly text: string;
}

/** The revision that a change starts from, with the same inputs as they were then. */
export interface BaseOfChange {
  readonly revision: Revision;
  readonly inputs: readonly InputFileText[];
  readonly only: ApplyUnit | undefined;
  /**
   * If true, the plan is made against a simulated cluster instead of a real one. The simulated cluster holds what the
   * base revision would deploy to an empty cluster.
   */
  readonly isSimulated: boolean;
  /** Plans the units that the change does not affect too, to find the problems that they already had. */
  readonly keepsUnaffected: boolean;
}

export interface UnitFilter {
  /** The causes that are out of scope, besides those of `.field-ownership.yaml`. */
  readonly accepted?: readonly string[] | undefined;
  /** If set, only the units that differ from this base revision are selected. */
  readonly base?: BaseOfChange | undefined;
  /** Selects one of `count` shards of the units. `index` counts from 1. */
  readonly shard?: { readonly index: number; readonly count: number } | undefined;
}

export interface FileAccountRequest {
  /** The plans of the change, with their scope applied. */
  readonly plans: readonly Plan[];
  /** Whether the run reports on this changed file even if none of its units reads it. */
  isInScope(file: string): boolean;
  /** The causes that are out of scope, besides those of `.field-ownership.yaml`. */
  readonly accepted?: readonly string[] | undefined;
  /** Set if other shards have some of the plans. */
  readonly isShard?: boolean;
}

export interface PredictionCache {
  /**
   * Returns the unit's cached prediction, or else calls `predict`. `view` is the data from the rest of the commit that
   * the prediction depends on.
   */
  getOrPredict<Result extends { readonly plan: PredictedUnit }>(
    unitId: string,
    view: unknown,
    predict: () => Promise<Result>,
  ): Promise<Result>;
  /** Forgets the units that these files reach. Returns whether there are any. */
  invalidate(files: readonly string[]): boolean;
}

/** Plans whole units, whether their files are open or not. */
export interface OwnershipService {
  /**
   * Finds the distinct units that use these files, in file order. `only` assigns all files to the given unit. `whole`
   * plans all objects of a unit even if only one of its manifests is named.
   */
  findUnits(
    files: readonly InputFileText[],
    options?: UnitFilter & { readonly only?: ApplyUnit | undefined; readonly whole?: boolean },
  ): Promise<readonly ApplyUnit[]>;
  /**
   * Plans the units concurrently, and the units that they declare in turn. `cache` supplies and keeps their
   * predictions. With `onlyUnitId`, only that unit gets the options and is reported, and the others are predicted only
   * for their effect on it.
   */
  analyze(
    units: readonly ApplyUnit[],
    options?: PlanOptions,
    reuse?: { readonly cache?: PredictionCache; readonly onlyUnitId?: string },
  ): AsyncIterable<Plan>;
  /** Finds the cluster's only release of the unit's chart. Call it after `findUnits`. */
  findOnlyRelease(unit: ApplyUnit): Promise<HelmRelease | undefined>;
  /** Says what became of each changed file that is or could be deployment input. Empty without a base. */
  accountForFiles(request: FileAccountRequest): Promise<readonly ChangedFile[]>;
  /** Plans a unit as the base has it, against the same cluster. Undefined without a base, or if the unit is new. */
  planFormerUnit(unit: ApplyUnit): Promise<Plan | undefined>;
  /** Lists the ids of a unit's objects that differ from the base. Undefined if that is not known. */
  listEditedObjects(unit: ApplyUnit): Promise<ReadonlySet<string> | undefined>;
  /**
   * Marks as out of scope the gaps whose cause or kind is accepted, either in `.field-ownership.yaml` or in `accepted`.
   */
  applyScope(plan: Plan, accepted?: readonly string[]): Plan;
  dispose(): void;
}
