/** Assembles a plan from fragments. Each file or rendering of a unit contributes one fragment. */
import { findForceDamage } from "../../checks/rules/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import type { FileAnalyzer } from "../analysis/analysis.ts";
import type { SnapshotDependencies } from "../analysis/snapshots.ts";
import type { LocatedObject, OpenFile } from "../openFiles/openFile.ts";
import type { Plan, PredictedUnit } from "../types/plan.ts";
import type { DryRunReport } from "../types/plannedObject.ts";
import { createSourceTexts } from "./sourceTexts.ts";

export interface PlanFragment
  extends Partial<
      Pick<Plan, "objects" | "findings" | "gaps" | "leftOut" | "warnings" | "rewrites" | "notes" | "chart">
    >,
    Pick<PredictedUnit, "afterFailure" | "successConditions" | "unknownDeletions" | "deletionGapCauses"> {
  /** The texts that the fragment's locations refer to, by file. */
  readonly texts?: ReadonlyMap<string, string>;
}

/** The session state and queries that planning needs. */
export interface PlanContext {
  readonly analysis: FileAnalyzer;
  readonly sources: SnapshotDependencies;
  /** Returns the open file with this path and text, or else creates a detached file that is not part of the session. */
  fileAt(path: string, text: string): OpenFile;
  getDryRun(object: LocatedObject): DryRunReport | undefined;
}

export function assemblePlan(unit: ApplyUnit, fragments: readonly PlanFragment[]): PredictedUnit {
  const objects = fragments.flatMap(({ objects = [] }) => objects);
  return {
    unit,
    objects,
    chart: fragments.find(({ chart }) => chart !== undefined)?.chart,
    afterFailure: fragments.find(({ afterFailure }) => afterFailure !== undefined)?.afterFailure,
    successConditions: fragments.flatMap(({ successConditions = [] }) => successConditions),
    forceDamage: findForceDamage(objects.flatMap(({ findings }) => findings)),
    rewrites: fragments.flatMap(({ rewrites = [] }) => rewrites),
    findings: fragments.flatMap(({ findings = [] }) => findings),
    unknownDeletions: fragments.flatMap(({ unknownDeletions = [] }) => unknownDeletions),
    deletionGapCauses: fragments.flatMap(({ deletionGapCauses = [] }) => deletionGapCauses),
    outOfScope: [],
    gaps: fragments.flatMap(({ gaps = [] }) => gaps),
    leftOut: fragments.flatMap(({ leftOut = [] }) => leftOut),
    warnings: [...new Set(fragments.flatMap(({ warnings = [] }) => warnings))],
    notes: fragments.flatMap(({ notes = [] }) => notes),
    texts: createSourceTexts(new Map(fragments.flatMap(({ texts = [] }) => [...texts]))),
  };
}

/** The name by which a plan refers to a file. */
export function getPlanFileName({ path, uri }: Pick<OpenFile, "path" | "uri">): string {
  return path ?? uri;
}
