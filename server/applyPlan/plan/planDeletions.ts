import { isFailedRead } from "../../../shared/manifest/gapCause.ts";
import { collectSecrets } from "../../../shared/masking/hiddenValues.ts";
import { createPossibleLoss, toReleaseKey } from "../../../shared/ownership/model/deletion.ts";
import { decodeLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { compareByDataLoss, deletionLosesData } from "../../checks/rules/public.ts";
import type { NotCheckedReason, SourceLocation } from "../../desiredState/deployers/public.ts";
import { mayHoldClaims } from "../analysis/dataEvidence.ts";
import { createDeletionFinding } from "../analysis/deletionFinding.ts";
import type { Removals } from "../analysis/pruning.ts";
import { createRemovalFinding, type RemovedObject } from "../analysis/removalFindings.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { UnitFinding } from "../types/findings.ts";
import type { Gap } from "../types/plan.ts";
import type { PlannedObject } from "../types/plannedObject.ts";
import type { PlanOptions } from "../types/planOptions.ts";
import { getPlanFileName, type PlanContext, type PlanFragment } from "./fragment.ts";
import { planRow, planUnknownRows } from "./planRow.ts";

const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", namespace: undefined, name: "" };

/**
 * Plans the objects that the apply prunes. `appliedFile` is the analyzed manifest or rendering, and `texts` holds the
 * unit's source files by path.
 */
export function planDeletions(
  context: PlanContext,
  appliedFile: OpenFile,
  texts: ReadonlyMap<string, string>,
  options: PlanOptions,
): PlanFragment {
  const removals = context.sources.pruning.getRemovals(appliedFile);
  if (removals === undefined) return {};
  const rows = planRemovedObjects(context, appliedFile, removals, texts, options);
  const outcomes =
    removals.gaps.length === 0
      ? []
      : context.analysis.getFileAnalysis(appliedFile).flatMap((document) => document.outcomes);
  // If no object could be checked, the plan already says so, and a further gap for the deletions is not needed. An RBAC
  // denial is the exception: it concerns only one kind, which the user may have put out of scope. So is a failed read
  // if no object has one, since it decides the exit code.
  const isNothingChecked =
    outcomes.length > 0 &&
    outcomes.every((outcome) => outcome?.notChecked !== undefined && outcome.notChecked.cause !== "not-permitted");
  const isNewFailure = ({ cause }: NotCheckedReason): boolean =>
    isFailedRead(cause) && !outcomes.some((outcome) => outcome?.notChecked?.cause === cause);
  const location = appliedFile.unit?.declaredAt ?? { file: getPlanFileName(appliedFile), range: { start: 0, end: 0 } };
  const hidesClaims = ({ cause, kinds }: NotCheckedReason): boolean =>
    cause === "unlisted-kinds" && kinds?.includes(claim.kind) === true && mayHoldClaims(appliedFile);
  const gaps = removals.gaps.filter((gap) => !isNothingChecked || isNewFailure(gap) || hidesClaims(gap));
  return {
    ...rows,
    findings: reportUnreadRelease(removals, appliedFile),
    gaps: gaps.map((gap) => ({ ...toDeletionGap(gap, location), ...(hidesClaims(gap) && { hidesClaims: true }) })),
  };
}

function reportUnreadRelease({ unreadRelease }: Removals, { levels, ignores }: OpenFile): readonly UnitFinding[] {
  if (unreadRelease === undefined) return [];
  const { name, file, range = { start: 0, end: 0 } } = unreadRelease;
  const row = createPossibleLoss(toReleaseKey(unreadRelease), {
    subject: `the data of release ${name}`,
    cause: "it is uninstalled, and could not be read",
    advice: `To see all that goes, run helm get manifest ${name}`,
  });
  const finding = createDeletionFinding(row, { range, path: [] }, { levels, ignores });
  return finding === undefined ? [] : [{ ...finding, file, related: [] }];
}

export function toDeletionGap(gap: NotCheckedReason, location: SourceLocation): Gap {
  return { ...gap, reason: `deletions were not checked: ${gap.reason}`, isAboutDeletions: true, ...location };
}

/** Creates the plan entries for removed objects. Objects whose deletion loses data come first. */
export function planRemovedObjects(
  { sources: { kinds }, fileAt }: PlanContext,
  appliedFile: OpenFile,
  removals: Removals,
  texts: ReadonlyMap<string, string>,
  options: PlanOptions,
): Pick<PlanFragment, "objects" | "unknownDeletions" | "deletionGapCauses"> {
  // The status bar item names lost data, so keep data loss findings even with `objectFindings: false`.
  const reported = new Set(
    removals.objects.filter((removal) => options.objectFindings !== false || deletionLosesData(removal)),
  );
  const filesByPath = new Map<string, OpenFile>();
  const getFile = (file: string): OpenFile =>
    getOrCompute(filesByPath, file, () => fileAt(file, texts.get(file) ?? ""));

  function planRemoval(removal: RemovedObject): PlannedObject {
    const { key, live, outcome, file, successor, isAtChartValue } = removal;
    // The rule reports a renamed object at its successor.
    const hasFinding = outcome.kind === "unknown" || (reported.has(removal) && successor === undefined);
    const finding = hasFinding ? createRemovalFinding(getFile(file), removal) : undefined;
    const findings = finding === undefined ? [] : [{ ...finding, file, related: [], isAtChartValue }];
    const before = options.states && outcome.kind !== "unknown" ? decodeLiveObject(live) : undefined;
    const { type } = kinds.getKindInfo(appliedFile.target, key.apiVersion, key.kind);
    const commonStateFields = { type, names: appliedFile.names, isUnknown: () => false, locate: () => undefined };
    return {
      ...planRow(removal, { file, range: finding?.range ?? removal.range ?? { start: 0, end: 0 } }, findings),
      secrets: { written: [], live: collectSecrets(live), liveNames: [] },
      ...(before && { states: { ...commonStateFields, before, after: outcome.kind === "kept" ? before : undefined } }),
    };
  }

  return {
    objects: [...removals.objects.toSorted(compareByDataLoss), ...removals.expected].map(planRemoval),
    unknownDeletions: planUnknownRows(removals.unknown, planRemoval),
    deletionGapCauses: removals.gaps.map(({ cause }) => cause),
  };
}
