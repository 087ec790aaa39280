/**
 * Computes the status bar state of an open file. The state covers the unit that applies the file (or each overlay that
 * may apply it), and the units that the file configures, such as the release of a HelmRelease.
 */

import path from "node:path";
import type { StatusBarState } from "../../../shared/messages.ts";
import { formatCount, toSanitizedLine } from "../../../shared/util/text.ts";
import { listObjectsOfFile } from "../../applyPlan/analysis/public.ts";
import { findUnitProblem, isOwnUnit } from "../../applyPlan/builds/public.ts";
import { isLiveDumpWithoutFindings } from "../../applyPlan/liveState/public.ts";
import type { OpenFile } from "../../applyPlan/openFiles/public.ts";
import {
  estimatedRemovalsNote,
  formatNotChecked,
  getUnitName,
  getVerdict,
  isForOtherCluster,
  listSkippedDocuments,
  prefixUnitName,
} from "../../applyPlan/plan/public.ts";
import {
  countRemainingSteps,
  getUnitId,
  listScopes,
  outlineFileUnits,
  type PlannedFileUnit,
  planEnclosingUnit,
  type QueryContext,
} from "../../applyPlan/queries/public.ts";
import { getUnitLabel } from "../../desiredState/deployers/public.ts";
import { isChartRole } from "../../io/files/public.ts";
import { describePlanStatus, iconsByUrgency, needsUnitName, type PlanStatus, rankIcon } from "./statusItem.ts";

interface UnitStatus extends PlanStatus, PlannedFileUnit {
  /** The text, prefixed with the unit's name. */
  readonly label: string;
}

const maxOverlaysInText = 2;

export function describeFileStatus(context: QueryContext, file: OpenFile): StatusBarState | undefined {
  if (needsHelmReleaseChoice(context, file)) return releaseNeededStatus;
  const units = widenToEnclosingUnit(context, file, outlineFileUnits(context, file));
  const fileStatus = combineUnitStatuses(context, file, units);
  if (fileStatus === undefined) return undefined;
  const { icon, text, tooltip, canMove, verdict } = fileStatus;
  const isIndexIncomplete =
    verdict !== undefined && context.builds.listUnits(file).some(({ relation }) => relation === "unindexed");
  const notes =
    context.builds.getBuild(file)?.release === undefined ? [] : units.flatMap(({ plan }) => plan.notes ?? []);
  // Skip the note on estimated removals: the tooltip already says that Helm's last release is not read.
  const note = notes.find((text) => text !== estimatedRemovalsNote);
  // The steps of an apply that fails or loses data come after its choices.
  const steps = verdict === undefined || icon === "fails" || icon === "dataLoss" ? undefined : findSteps(context, file);
  const remarks = [steps && `${formatCount(steps.count, "step")} left`, isIndexIncomplete && "overlays may be missing"];
  return {
    icon,
    text: [text, ...remarks].filter(Boolean).join(" · "),
    ...(steps && { unitWithSteps: steps.unit }),
    tooltip: note === undefined ? tooltip : `${tooltip}\nNote: ${toSanitizedLine(note)}`,
    ...(canMove && { canMove }),
  };
}

/** Finds the first of the file's units that has steps left before its apply. */
function findSteps(
  context: QueryContext,
  file: OpenFile,
): { readonly unit: string; readonly count: number } | undefined {
  const { analysis } = context;
  for (const scope of listScopes(context, file)) {
    const objects = listObjectsOfFile(analysis, scope.build?.file ?? file);
    const count = countRemainingSteps(objects.flatMap((object) => analysis.getSnapshot(object) ?? []));
    if (count > 0) return { unit: getUnitId(scope), count };
  }
  return undefined;
}

/**
 * Replaces a plain manifest by the unit that applies it with others. The manifest stays if it has no verdict, or a
 * worse one, since only it knows of its dry runs and of what keeps it from being checked.
 */
function widenToEnclosingUnit(
  context: QueryContext,
  file: OpenFile,
  units: readonly PlannedFileUnit[],
): readonly PlannedFileUnit[] {
  const [manifest, ...others] = units;
  const enclosing = planEnclosingUnit(context, file);
  if (manifest === undefined || enclosing === undefined) return units;
  const own = describePlanStatus([manifest.plan]);
  if (own.verdict === undefined || rankIcon(own) < rankIcon(describePlanStatus([enclosing.plan]))) return units;
  return [{ ...enclosing, relation: "applies" }, ...others];
}

/**
 * Whether the user must choose a Helm release before the file can be checked. That is so if no known release uses the
 * file, and the file either belongs to a chart or looks like a values file.
 */
export function needsHelmReleaseChoice({ builds, sources }: QueryContext, file: OpenFile): boolean {
  if (builds.isBuildSource(file)) return false;
  if (isChartRole(file.role)) return true;
  const hasValuesFileName = /values[\w.-]{0,100}\.ya?ml$/.test(path.basename(file.path ?? ""));
  return (
    hasValuesFileName &&
    file.role.kind === "manifest" &&
    file.parts.every((yamlDocument) => sources.documentCache.summary(yamlDocument).kind === "other")
  );
}

const releaseNeededStatus: StatusBarState = {
  icon: "information",
  text: "not checked: choose a Helm release",
  tooltip: "Not checked yet: click to choose the Helm release, which is saved in .field-ownership.yaml",
  needsChoice: true,
};

/** Lists the status of each unit, most urgent first. */
export function listUnitStatuses(
  context: QueryContext,
  file: OpenFile,
  units: readonly PlannedFileUnit[],
): readonly UnitStatus[] {
  const statuses = units.map((unit) => {
    const status = describePlanStatus([unit.plan], context.sources.pruning.describeDeletions(unit.build?.file ?? file));
    return { ...unit, ...status, label: toSanitizedLine(prefixUnitName(getUnitName(unit.plan), status.text)) };
  });
  return statuses.sort((a, b) => rankIcon(a) - rankIcon(b));
}

function combineUnitStatuses(
  context: QueryContext,
  file: OpenFile,
  units: readonly PlannedFileUnit[],
): PlanStatus | undefined {
  const ownUnits = units.filter(isOwnUnit);
  const otherUnits = units.filter((unit) => !isOwnUnit(unit));
  const otherStatuses = listUnitStatuses(context, file, otherUnits);
  const affectedUnits = otherStatuses.filter(
    ({ icon }) => icon === "dataLoss" || icon === "fails" || icon === "changes",
  );
  const unaffectedUnits = otherUnits.filter(({ plan }) => !affectedUnits.some((unit) => unit.plan === plan));
  const ownStatus =
    ownUnits.length > 1
      ? combineOverlayStatuses(context, file, ownUnits, otherStatuses)
      : describeOwnUnit(context, file, [...ownUnits, ...unaffectedUnits]);
  // The effect on the objects that a HelmRelease or Application deploys matters more than the change to the HelmRelease
  // or Application itself.
  const [urgentUnit, ...furtherUnits] = affectedUnits;
  const isOwnFirst =
    ownStatus !== undefined && ownStatus.icon !== "changes" && rankIcon(ownStatus) <= rankIcon(urgentUnit ?? ownStatus);
  if (urgentUnit === undefined) return ownStatus;
  if (isOwnFirst) {
    const harmedUnits = affectedUnits.filter(({ icon }) => icon !== "changes");
    const textParts = harmedUnits.length === 0 ? [ownStatus.text] : [ownStatus.text, `${harmedUnits.length} more`];
    const tooltipLines = [ownStatus.tooltip, ...harmedUnits.map(({ label }) => label)];
    return { ...ownStatus, text: textParts.join(" · "), tooltip: tooltipLines.join("\n") };
  }
  const otherPlans = units.map(({ plan }) => plan).filter((plan) => plan !== urgentUnit.plan);
  const { notChecked } = getVerdict(otherPlans).counts;
  const textParts = [urgentUnit.label];
  const ownFailures = ownStatus?.icon === "fails" ? [ownStatus.text] : [];
  const furtherLabels = [...ownFailures, ...furtherUnits.map(({ label }) => label)];
  if (furtherLabels.length > 0) textParts.push(`${furtherLabels.length} more`);
  if (notChecked > 0) textParts.push(`${notChecked} not checked`);
  return {
    ...ownStatus,
    ...urgentUnit,
    text: textParts.join(" · "),
    tooltip: furtherLabels.length === 0 ? urgentUnit.tooltip : [urgentUnit.label, ...furtherLabels].join("\n"),
  };
}

/**
 * Builds the status of the unit that applies the file, which is the first of `units`. The remaining units neither fail
 * nor change. They are included so that the status has no success icon if one of them was not checked.
 */
function describeOwnUnit(
  context: QueryContext,
  file: OpenFile,
  units: readonly PlannedFileUnit[],
): PlanStatus | undefined {
  const [ownUnit] = units;
  if (ownUnit === undefined) return undefined;
  const { plan, build } = ownUnit;
  if (
    plan.objects.every(({ notChecked }) => notChecked?.cause === "invalid-input") &&
    getVerdict([plan]).outcome !== "fail"
  ) {
    const skipStatus = explainSkippedFile(context, build?.file ?? file);
    // Most YAML files have nothing to do with Kubernetes, and get no status.
    if (skipStatus !== undefined || (build === undefined && units.length === 1 && plan.objects.length === 0))
      return skipStatus;
  }
  const plans = units.map((unit) => unit.plan);
  const status = describePlanStatus(plans, context.sources.pruning.describeDeletions(build?.file ?? file));
  if (status.verdict === undefined || !needsUnitName(status, plans)) return status;
  // Prefix the unit's name, because the counts cover the whole unit and not only this file.
  return { ...status, text: toSanitizedLine(prefixUnitName(getUnitName(plan), status.text)) };
}

function combineOverlayStatuses(
  context: QueryContext,
  file: OpenFile,
  candidates: readonly PlannedFileUnit[],
  otherStatuses: readonly UnitStatus[],
): PlanStatus | undefined {
  const overlays = listUnitStatuses(context, file, candidates);
  if (overlays.every(({ plan }) => isForOtherCluster(plan)))
    return describePlanStatus(overlays.map(({ plan }) => plan));
  if (overlays.every(({ verdict }) => verdict === undefined)) return explainSkippedFile(context, file);
  const statuses = [...overlays, ...otherStatuses.filter(({ plan }) => getVerdict([plan]).outcome === "notChecked")];
  const labels = statuses
    .slice(0, maxOverlaysInText)
    .map(({ plan, verdict = "not checked" }) => `${getUnitLabel(plan.unit)}: ${verdict}`);
  if (statuses.length > maxOverlaysInText) labels.push(`${statuses.length - maxOverlaysInText} more`);
  const text = toSanitizedLine(labels.join(" · "));
  return {
    icon: iconsByUrgency.find((icon) => statuses.some((status) => status.icon === icon)) ?? "information",
    text,
    verdict: text,
    ...(overlays.some(({ canMove, relation }) => canMove && relation === "applies") && { canMove: true }),
    tooltip: statuses.map(({ label }) => label).join("\n"),
  };
}

/** Explains why a file that looks like Kubernetes manifests is not checked. */
function explainSkippedFile(
  { sources: { documentCache, live }, builds }: QueryContext,
  file: OpenFile,
): StatusBarState | undefined {
  const problem = findUnitProblem(builds.listUnits(file));
  const needsOverlayChoice = problem !== undefined && builds.listOverlayPaths(file).length > 1;
  for (const yamlDocument of file.parts) {
    const { kind, objects } = documentCache.summary(yamlDocument);
    if (kind === "other" || kind === "empty") continue;
    if (kind === "objects" && objects.some((object) => isLiveDumpWithoutFindings(live, file, object)))
      return { icon: "information", text: "live object", tooltip: "A live object: hovers show who set its fields" };
    const [skippedDocument] = listSkippedDocuments({ documentCache, live }, file, yamlDocument, problem);
    if (needsOverlayChoice && skippedDocument !== undefined)
      return {
        icon: "question",
        text: "choose an overlay",
        tooltip: toSanitizedLine(formatNotChecked(skippedDocument.reason)),
      };
    if (skippedDocument === undefined || !yamlDocument.text.includes("apiVersion")) continue;
    const tooltip = toSanitizedLine(formatNotChecked(skippedDocument.reason));
    if (file.role.kind === "misconfigured") return { icon: "fails", text: ".field-ownership.yaml is broken", tooltip };
    const text = kind === "objects" || file.role.kind === "template" ? "not checked" : labelByDocumentKind[kind];
    return { icon: "information", text, tooltip };
  }
  // A values file contains no objects, so the loop above cannot report why it was not rendered.
  const isUnexplained = problem !== undefined && file.role.kind !== "kustomization";
  return isUnexplained
    ? { icon: "information", text: "not checked", tooltip: toSanitizedLine(formatNotChecked(problem)) }
    : undefined;
}

/** Short labels for the status bar. */
const labelByDocumentKind = {
  template: "template: render first",
  encrypted: "encrypted",
  broken: "does not parse",
  tooLarge: "too large to check",
} as const;
