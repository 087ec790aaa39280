/** The status of everything that is applied with an open file: its unit, or each overlay that may apply it. */

import type { StatusBarState, StatusIcon } from "../../shared/messages.ts";
import { toSanitizedLine } from "../../shared/ownership/words.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { OpenFile } from "../documents/openFile.ts";
import { countActions, listReasonsNotChecked } from "../plan/summary.ts";
import type { UnitBuild } from "../units/builds.ts";
import { listBuilds } from "../units/fileUnits.ts";
import type { QueryContext } from "./context.ts";
import { planOpenFile } from "./plans.ts";
import { needsHelmReleaseChoice, releaseNeededStatus } from "./releaseStatus.ts";
import type { FileStatus, StatusBarItems } from "./statusItem.ts";

export interface UnitStatuses {
  getStatus(file: OpenFile): StatusBarState | undefined;
  /** Returns the file's verdict, such as "2 apply conflicts"; undefined if nothing was checked. */
  getApplyVerdict(file: OpenFile): string | undefined;
  /** Lists the status of each candidate overlay, most urgent first, for a file whose overlay has not been chosen. */
  listOverlayStatuses(file: OpenFile): readonly OverlayStatus[];
}

interface OverlayStatus extends FileStatus {
  readonly build: UnitBuild;
}

const iconsByUrgency: readonly StatusIcon[] = ["fails", "question", "changes", "unreachable", "notConnected", "information", "unchanged"];
const maxOverlaysInText = 2;

export function createUnitStatuses(context: QueryContext, statusItems: StatusBarItems): UnitStatuses {
  const { builds } = context;

  const listOverlayStatuses = (file: OpenFile): readonly OverlayStatus[] =>
    listStatusesByUrgency(listBuilds(builds.listUnits(file), "candidate"));

  function listStatusesByUrgency(unitBuilds: readonly UnitBuild[]): readonly OverlayStatus[] {
    const overlays = unitBuilds.flatMap((build) => {
      const status = statusItems.getStatus(build.file);
      return status === undefined ? [] : { ...status, build };
    });
    return overlays.sort((a, b) => iconsByUrgency.indexOf(a.icon) - iconsByUrgency.indexOf(b.icon));
  }

  function computeStatus(file: OpenFile): FileStatus | undefined {
    const status = mergeConfiguredUnitStatuses(
      computeOwnUnitStatus(file),
      listStatusesByUrgency(listBuilds(builds.listUnits(file), "configures")),
    );
    const configuresUnits = builds.listUnits(file).some(({ relation }) => relation === "configures" || relation === "declares");
    // Looking for gaps assembles a plan, which must not happen on each keystroke in a plain file, so it is limited to these cases.
    return status?.icon === "unchanged" || (status?.icon === "changes" && configuresUnits) ? addNotCheckedToStatus(status, file) : status;
  }

  function computeOwnUnitStatus(file: OpenFile): FileStatus | undefined {
    const build = builds.getBuild(file);
    const status =
      combineOverlayStatuses(listOverlayStatuses(file), builds.listOverlayPaths(file).length) ?? statusItems.getStatus(build?.file ?? file);
    if (status?.icon === "unchanged") return status;
    // Prefix the unit's name, since the counts cover the whole unit and not only this file.
    return build && status?.verdict !== undefined ? { ...status, text: toSanitizedLine(`${build.name}: ${status.text}`) } : status;
  }

  /** Adds what was not checked to a status. The "unchanged" check mark is shown only if everything was checked. */
  function addNotCheckedToStatus(status: FileStatus, file: OpenFile): FileStatus {
    const plans = planOpenFile(context, file);
    const { notChecked, fail } = countActions(plans);
    if (fail > 0 && status.icon === "unchanged") return { ...status, icon: "fails", text: "apply will fail", verdict: "apply will fail" };
    if (notChecked === 0) return status;
    const [reason = "a document does not parse"] = listReasonsNotChecked(plans);
    const tooltip = `${status.tooltip}\nNot checked: ${toSanitizedLine(reason)}`;
    if (status.icon === "changes") return { ...status, text: `${status.text} · ${notChecked} not checked`, tooltip };
    const verdict = `${notChecked} not checked, no other change`;
    return { ...status, icon: "information", verdict, text: verdict, tooltip };
  }

  return {
    listOverlayStatuses,
    getApplyVerdict: (file) => computeStatus(file)?.verdict,
    getStatus(file) {
      if (needsHelmReleaseChoice(context, file)) return releaseNeededStatus;
      const fileStatus = computeStatus(file);
      if (fileStatus === undefined) return undefined;
      const { verdict: _, ...status } = addIncompleteIndexWarning(
        fileStatus,
        builds.listUnits(file).find(({ relation }) => relation === "unindexed")?.unit,
      );
      const [note] = builds.getBuild(file)?.release === undefined ? [] : planOpenFile(context, file).flatMap(({ notes = [] }) => notes);
      return note === undefined ? status : { ...status, tooltip: `${status.tooltip}\nNote: ${toSanitizedLine(note)}` };
    },
  };
}

/** Qualifies a verdict while the index is incomplete, since an overlay or a deployer that changes the file may be unknown. */
function addIncompleteIndexWarning(status: FileStatus, unindexedUnit: ApplyUnit | undefined): FileStatus {
  const hasVerdict = status.verdict !== undefined || status.icon === "unchanged" || status.icon === "changes";
  if (unindexedUnit?.source.kind !== "unavailable" || !hasVerdict) return status;
  return {
    ...status,
    icon: status.icon === "unchanged" ? "information" : status.icon,
    text: `${status.text} · overlays may be missing`,
    tooltip: `${status.tooltip}\n${toSanitizedLine(`${unindexedUnit.name}: ${unindexedUnit.source.reason}`)}`,
  };
}

/**
 * Shows the status of the units that a HelmRelease or Application configures in preference to that of the resource itself. `units` is
 * sorted most urgent first.
 */
function mergeConfiguredUnitStatuses(ownStatus: FileStatus | undefined, units: readonly OverlayStatus[]): FileStatus | undefined {
  const affectedUnits = units.filter(({ icon }) => icon === "fails" || icon === "changes");
  const [mostUrgentUnit, ...otherUnits] = affectedUnits;
  if (mostUrgentUnit === undefined || ownStatus?.icon === "fails" || (ownStatus?.icon === "question" && mostUrgentUnit.icon !== "fails"))
    return ownStatus;
  const formatLabel = ({ build, text }: OverlayStatus): string => toSanitizedLine(`${build.name}: ${text}`);
  return {
    ...ownStatus,
    icon: mostUrgentUnit.icon,
    verdict: mostUrgentUnit.verdict ?? mostUrgentUnit.text,
    text: otherUnits.length === 0 ? formatLabel(mostUrgentUnit) : `${formatLabel(mostUrgentUnit)} · ${otherUnits.length} more`,
    tooltip: otherUnits.length === 0 ? mostUrgentUnit.tooltip : affectedUnits.map(formatLabel).join("\n"),
  };
}

/** Combines the overlays' statuses into one. `overlayCount` includes overlays that could not be rendered. */
function combineOverlayStatuses(overlays: readonly OverlayStatus[], overlayCount: number): FileStatus | undefined {
  const [mostUrgentOverlay] = overlays;
  if (mostUrgentOverlay === undefined || overlays.every(({ verdict }) => verdict === undefined)) return undefined;
  const overlayLabels = overlays.slice(0, maxOverlaysInText).map(({ build, verdict = "not checked" }) => `${build.name}: ${verdict}`);
  const unrenderedCount = overlayCount - overlays.length;
  return {
    icon: mostUrgentOverlay.icon === "unchanged" && unrenderedCount > 0 ? "information" : mostUrgentOverlay.icon,
    text: toSanitizedLine(
      [...overlayLabels, ...(overlayCount > overlayLabels.length ? [`${overlayCount - overlayLabels.length} more`] : [])].join(" · "),
    ),
    tooltip: [
      ...overlays.map(({ build, text }) => toSanitizedLine(`${build.name}: ${text}`)),
      ...(unrenderedCount > 0 ? [`${unrenderedCount} more: not checked`] : []),
    ].join("\n"),
  };
}
