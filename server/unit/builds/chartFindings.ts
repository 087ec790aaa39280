/** Rewords or drops the findings at the line that names a remote or packed chart, since the user has no file with their field. */

import { stringAt } from "../../../shared/fieldpath/value.ts";
import type { Advice, Finding, FindingStatement } from "../../../shared/ownership/finding.ts";
import { type FieldConflict, findContestedField, predict } from "../../../shared/ownership/predict.ts";
import { classifyManager } from "../../../shared/ownership/roles.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { compareCollections, explainEquivalentValues } from "../../../shared/ownership/text/changeText.ts";
import { shortenDifferingValues } from "../../../shared/ownership/text/differingText.ts";
import { findUnknownInputAffecting } from "../../../shared/ownership/unknownInputs.ts";
import { formatOwnerNames, formatShortFieldPath } from "../../../shared/ownership/words.ts";
import {
  adviseApplyingChartCrds,
  adviseForce,
  adviseLeavingToController,
  adviseOnIgnoreRule,
  advisePlatformOptOut,
  adviseSafeResolution,
  applyConflict,
  describeConflict,
  editedByHand,
  getForceOptionUnlessAutoscaled,
  isSecretData,
  nullValue,
  removesField,
  replacesList,
  takesOver,
  unknownField,
} from "../../checks/rules/public.ts";
import { getToolProfile } from "../../repository/deployers/public.ts";
import type { FieldSource, RenderedObject } from "../../repository/render/public.ts";
import type { UnitBuild } from "./builds.ts";

/** A finding of a rendered object, with the source of its field. */
interface TracedFinding {
  readonly build: UnitBuild;
  readonly object: RenderedObject;
  readonly source: FieldSource;
  readonly snapshot: Snapshot;
  readonly finding: Finding;
}

/** The rules that only tell a chart's author how to write it, unless the apply fails or other managers are affected. */
const authoringRuleCodes: ReadonlySet<string> = new Set([
  ...["null-value", "unknown-field", "duplicate-item", "yaml-duplicate-key", "partial-key", "generate-name", "reorders-list"],
]);

/** The rules whose advice is to correct the text of the manifest. */
const correctionRuleCodes: ReadonlySet<string> = new Set([
  ...authoringRuleCodes,
  ...["wrong-type", "missing-merge-key", "yaml-problem", "same-object-twice", "server-set-field"],
]);

/** Whether a finding is about the inside of a remote or packed chart, and gives its user nothing to do or to fear. */
export function isChartNoise(traced: TracedFinding): boolean {
  const { object, snapshot, finding } = traced;
  const { code, severity, managers } = finding;
  // Until the fields are traced, every source is the chart's line, even that of the user's own values.
  if (severity === "error" || object.sources.size === 1 || !isSetByRemoteOrPackedChart(traced)) return false;
  // A new chart version drops fields as a matter of course. Within one version, only the user's values can be the cause.
  if (code === removesField.code) return severity === "information" && !keepsChartVersion(snapshot);
  if (severity === "hint") return true;
  return authoringRuleCodes.has(code) && managers.length === 0 && isHardCodedInChart(traced) && predict(snapshot).verdict !== "refused";
}

function keepsChartVersion({ object, live }: Snapshot): boolean {
  return ["helm.sh/chart", "chart"].some((label) => {
    const chartLabel = stringAt(object.value, "metadata", "labels", label);
    return chartLabel !== undefined && "live" in live && stringAt(live.live.object, "metadata", "labels", label) === chartLabel;
  });
}

/** Returns the parts of a finding's statement to replace; none unless its source is the chart's line. */
export function rewordChartFinding(traced: TracedFinding): Partial<FindingStatement> {
  const { snapshot, finding } = traced;
  if (!isSetByRemoteOrPackedChart(traced)) return {};
  const conflict = findContestedField(snapshot, finding.path)?.conflict;
  const detail = conflict && describeChartConflict(snapshot, finding, conflict);
  return {
    ...(detail !== undefined && { detail }),
    ...(adviseOnOthersAdditions(traced, conflict) ?? (isHardCodedInChart(traced) && adviseOnHardCodedField(traced, conflict))),
  };
}

/**
 * Advises on what others added to a list or map that the chart replaces. Charts often extend those from a value that is empty by default,
 * such as `extraArgs`, which tracing cannot see.
 */
function adviseOnOthersAdditions({ build, object, snapshot, finding }: TracedFinding, conflict?: FieldConflict): Advice | undefined {
  const { code, path, managers, removalResult, verdict } = finding;
  const losesItems = code === replacesList.code && conflict !== undefined && advisesWritingLiveValue(snapshot, code, conflict);
  if (removalResult !== undefined || !(losesItems || (code === nullValue.code && verdict === "changes" && managers.length > 0)))
    return undefined;
  const method = describeHowToPatchChart(build, object);
  const ignoreAdvice = method === undefined ? adviseOnIgnoreRule(snapshot, path) : undefined;
  if (ignoreAdvice !== undefined) return { advice: ignoreAdvice };
  return { advice: `To keep that, set it in your values if the chart allows it, or else ${method ?? "in a local copy of the chart"}` };
}

/** Whether the template of a remote or packed chart sets a field, and no chart value is known to set any part of it. */
export function isHardCodedInChart(traced: TracedFinding): boolean {
  const { object, source } = traced;
  if (!isSetByRemoteOrPackedChart(traced)) return false;
  const sources = [...object.sources];
  const [fieldPointer = ""] = sources.find(([, candidate]) => candidate === source) ?? [];
  return sources.every(
    ([pointer, { isDeclaration, chartValue }]) =>
      !`${pointer}/`.startsWith(`${fieldPointer}/`) || (isDeclaration === true && chartValue === undefined),
  );
}

/** Whether a field comes from the template or the defaults of a remote or packed chart. */
function isSetByRemoteOrPackedChart({ build: { release, rendering }, object: { sources, chartEntry }, source }: TracedFinding): boolean {
  const origin = sources.get("");
  if ((release === undefined && chartEntry === undefined) || chartEntry?.isFetched) return false;
  if (!origin?.isDeclaration || !source.isDeclaration || origin.file !== source.file || origin.value.start !== source.value.start)
    return false;
  if (rendering.storedValues !== "read" || source.chartValue !== undefined) return true;
  // A value that the last release stored is located at the chart's line too, so only a template line without an action is certain.
  const { writtenBy } = source;
  return (
    writtenBy !== undefined &&
    rendering.files.get(writtenBy.file)?.slice(writtenBy.value.start, writtenBy.value.end).includes("{{") === false
  );
}

/** Names the object, which the chart's line does not show, and attributes the applied value to the chart. */
function describeChartConflict(snapshot: Snapshot, { code }: Finding, conflict: FieldConflict): string | undefined {
  const { path, live, sent, managers } = conflict;
  // The rule's own detail says more about these than two values can.
  if (live === undefined || sent === undefined || compareCollections(live, sent) !== undefined) return undefined;
  if (explainEquivalentValues(snapshot, conflict) !== undefined || findUnknownInputAffecting(snapshot, path) !== undefined)
    return undefined;
  const [liveText, chartText] = shortenDifferingValues(live, sent);
  const fieldName = `${formatShortFieldPath(path)} of ${snapshot.object.kind} ${snapshot.object.name}`;
  const valuesText = `live ${liveText}, chart ${chartText}`;
  if (code === applyConflict.code) return describeConflict(snapshot, conflict, fieldName, valuesText);
  if (code !== takesOver.code && code !== editedByHand.code) return undefined;
  return `overwrite ${fieldName}, which ${formatOwnerNames(snapshot, managers)} set (${valuesText})`;
}

/** Replaces advice to edit the field's line with the way in which the unit's tool changes a chart's output. */
function adviseOnHardCodedField({ build, object, snapshot, finding }: TracedFinding, conflict?: FieldConflict): Advice {
  const { code, path, removalResult, command, advice } = finding;
  const patchMethod = describeHowToPatchChart(build, object);
  const method = patchMethod ?? "in a local copy of the chart";
  const ignoreFieldAdvice = patchMethod === undefined ? adviseOnIgnoreRule(snapshot, path) : undefined;
  if (removalResult !== undefined) return conflict && ignoreFieldAdvice ? { advice: ignoreFieldAdvice } : {};
  // A field that the cluster's CRD lacks is cured by the chart's own `crds/`.
  const isCuredByCrds = code === unknownField.code && adviseApplyingChartCrds(snapshot) !== undefined;
  if (correctionRuleCodes.has(code) && advice !== undefined && command === undefined && !isCuredByCrds)
    return { advice: `The chart sets this: try another version of it, or correct it ${method}` };
  if (conflict === undefined || !advisesWritingLiveValue(snapshot, code, conflict)) return {};
  const keepAdvice = ignoreFieldAdvice ?? `To keep the live value, set it ${method}`;
  const forceOption = code === applyConflict.code ? getForceOptionUnlessAutoscaled(snapshot, conflict) : undefined;
  return forceOption === undefined ? { advice: keepAdvice } : adviseForce(`${keepAdvice}. To overwrite it, use ${forceOption}`);
}

/** Helm's own post-renderers are not advised: they are not modelled, so the finding would stay. */
export function describeHowToPatchChart({ unit }: UnitBuild, { chartEntry }: RenderedObject): string | undefined {
  if (chartEntry !== undefined) return "with a patch in the kustomization";
  return getToolProfile(unit).charts.patchAdvice;
}

/** Whether the rule has no better advice for this conflict than to write the live value. */
function advisesWritingLiveValue(snapshot: Snapshot, code: string, conflict: FieldConflict): boolean {
  const { live, managers } = conflict;
  if (live === undefined || isSecretData(snapshot, conflict.path)) return false;
  if (code === applyConflict.code) return adviseSafeResolution(snapshot, conflict) === undefined;
  if (code !== takesOver.code && code !== replacesList.code) return false;
  return (
    advisePlatformOptOut(snapshot, managers) === undefined &&
    adviseLeavingToController(snapshot, conflict) === undefined &&
    !managers.every((owner) => classifyManager(snapshot, owner).kind === "deployer")
  );
}
