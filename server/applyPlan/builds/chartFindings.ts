/**
 * Rewords or drops findings about fields that come from a remote or packed chart. The user has no file that contains
 * such a field, so these findings are shown on the line that names the chart.
 */

import { toJsonPointer } from "../../../shared/fieldpath/jsonPointer.ts";
import { getFieldName } from "../../../shared/fieldpath/pathElement.ts";
import { isCollection, isList, stringAt } from "../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../shared/manifest/keyPaths.ts";
import { findUnsettledField } from "../../../shared/ownership/consequences/comparison/settling.ts";
import type { Advice, DetailText, Finding, FindingStatement } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { findContestedField } from "../../../shared/ownership/prediction/contestedFields.ts";
import { hasUnpassedPatch } from "../../../shared/ownership/prediction/patchedFields.ts";
import { type FieldConflict, predict } from "../../../shared/ownership/prediction/predict.ts";
import { findUnknownInputAffecting } from "../../../shared/ownership/prediction/unknownInputs.ts";
import { explainEquivalentValues } from "../../../shared/ownership/wording/changeText.ts";
import { formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import { capitalize } from "../../../shared/util/text.ts";
import type { AdviceContext } from "../../checks/resolutions/public.ts";
import { onlyAddsTo } from "../../checks/resolutions/public.ts";
import {
  adviseApplyingChartCrds,
  applyConflict,
  describeConflict,
  describeFieldOverwrite,
  editedByHand,
  isSettledByDryRun,
  nullValue,
  removesField,
  staysOutOfSync,
  takesOver,
  unknownField,
} from "../../checks/rules/public.ts";
import { findDeployer, getToolProfile } from "../../desiredState/deployers/public.ts";
import type { FieldSource, RenderedObject } from "../../desiredState/render/public.ts";
import { canPatchAfterRendering, namePatchesFile } from "../edits/strategies/postRendererEdits.ts";
import { toTargetObject } from "../edits/strategies/targets.ts";
import type { UnitBuild } from "./builds.ts";
import { findSameValue } from "./sameObject.ts";

/** A finding of a rendered object, with the source of its field. */
export interface TracedFinding {
  readonly build: UnitBuild;
  readonly object: RenderedObject;
  readonly source: FieldSource;
  readonly snapshot: Snapshot;
  readonly finding: Finding;
}

/**
 * The rules whose findings matter only to a chart's author, unless the apply fails or other field managers are
 * affected.
 */
const authoringRuleCodes: ReadonlySet<string> = new Set([
  "null-value",
  "unknown-field",
  "duplicate-item",
  "yaml-duplicate-key",
  "partial-key",
  "generate-name",
  "reorders-list",
]);

/** The rules whose advice is to correct the text of the manifest. */
const correctionRuleCodes: ReadonlySet<string> = new Set([
  ...authoringRuleCodes,
  "wrong-type",
  "missing-merge-key",
  "yaml-problem",
  "same-object-twice",
  "server-set-field",
]);

/** Whether a finding is about the internals of a remote or packed chart, and is neither a risk nor actionable. */
export function isChartNoise(traced: TracedFinding): boolean {
  const { object, snapshot, finding } = traced;
  const { code, severity, managers } = finding;
  if (finding.accountsForRow) return false;
  if (code === nullValue.code && finding.verdict === "keeps" && isEmptiedByPostRenderer(traced)) return true;
  // Keep the finding if the object's fields are not traced yet (it has a single source). Until then, every field points
  // to the line that names the chart, even a field that the user's own values set.
  if (severity === "error" || object.sources.size === 1 || !isSetByRemoteOrPackedChart(traced)) return false;
  // A new chart version is expected to drop fields. Within one version, only the user's values can be the cause.
  if (code === removesField.code) return severity !== "warning" && !keepsChartVersion(snapshot);
  if (severity === "hint") return true;
  // A chart prints `resources: {}` where nothing is set, and does not mean to empty what others have put there.
  if (code === nullValue.code && finding.verdict === "keeps") return true;
  return (
    authoringRuleCodes.has(code) &&
    managers.length === 0 &&
    isHardCodedInChart(traced) &&
    predict(snapshot).verdict !== "refused"
  );
}

/** Whether the post-renderer patches entries of the field, as it does to leave them to their owner. */
function isEmptiedByPostRenderer({ build: { rendering }, object, snapshot, finding }: TracedFinding): boolean {
  const keys = toKeyPath(object.value, finding.path, snapshot.kind.type);
  if (keys === undefined || rendering.postRenderer?.state !== "used") return false;
  return (rendering.postRenderer.entries ?? [])
    .flatMap((entry) => entry.objects)
    .filter(({ before }) => findSameValue([before], object.value) !== undefined)
    .some(({ fields }) => fields.some((field) => toJsonPointer(field.keys).startsWith(`${toJsonPointer(keys)}/`)));
}

function keepsChartVersion({ object, live }: Snapshot): boolean {
  return ["helm.sh/chart", "chart"].some((label) => {
    const chartLabel = stringAt(object.value, "metadata", "labels", label);
    return (
      chartLabel !== undefined &&
      "live" in live &&
      stringAt(live.live.object, "metadata", "labels", label) === chartLabel
    );
  });
}

/**
 * Returns a new detail and advice for a finding whose field comes from a remote or packed chart. Returns an empty
 * object for any other finding.
 */
export function rewordChartFinding(traced: TracedFinding): Partial<FindingStatement> {
  const { snapshot, finding } = traced;
  if (!isSetByRemoteOrPackedChart(traced)) return {};
  const settlingAdvice = finding.code === staysOutOfSync.code ? adviseOnSettling(traced) : undefined;
  if (settlingAdvice !== undefined) return { advice: settlingAdvice };
  const conflict = findContestedField(snapshot, finding.path)?.conflict;
  const detailText = conflict && describeChartConflict(snapshot, finding, conflict);
  const advice = finding.isFromResolutions ? undefined : adviseOnHardCodedField(traced);
  return { ...detailText, ...advice };
}

/**
 * Returns the wording with which a conflict's advice tells the user to change a field of a remote or packed chart, such
 * as "set it in your values". The user cannot edit such a chart's templates.
 */
export function describeChartEdits(traced: TracedFinding): AdviceContext {
  const { snapshot, finding } = traced;
  if (!isSetByRemoteOrPackedChart(traced) || hasUnpassedPatch(snapshot, finding.path)) return {};
  const patchMethod = describeHowToResolveByPatch(traced);
  const valuesText = "set it in your values";
  if (!isHardCodedInChart(traced)) return { writing: valuesText };
  // Charts often extend a list or map from a value that is empty by default, such as `extraArgs`, which tracing cannot
  // see.
  const { live, sent } = findContestedField(snapshot, finding.path)?.conflict ?? {};
  const valuesTextWithDoubt = `${valuesText} if the chart allows it`;
  // No patch is written for a text or a list that values feed.
  const printed = traced.build.rendering.readPrintedField?.(getFieldName(finding.path.at(-1)) ?? "", traced.source);
  if (printed?.isConstant === false && (typeof sent === "string" || isList(sent)))
    return { writing: valuesTextWithDoubt };
  if (sent === undefined || (isCollection(sent) && onlyAddsTo(sent, live)))
    return { writing: `${valuesTextWithDoubt}${patchMethod === undefined ? "" : `, or else ${patchMethod}`}` };
  const pinsValue = traced.build.rendering.postRenderer !== undefined;
  if (patchMethod !== undefined)
    return { writing: `set it ${patchMethod}`, ...(pinsValue && { risky: ["take-theirs", "merge"] }) };
  const reason = "the chart sets it, and no chart value is known to change it";
  return {
    failures: new Map([
      ["take-theirs", reason],
      ["merge", reason],
    ]),
  };
}

/**
 * Returns the advice for a chart's field that stays out of sync. The usual advice is to write a value in the manifest,
 * which the user cannot edit here, so this mostly suggests an edit of the deployer's object.
 */
function adviseOnSettling({ build, object, snapshot, finding }: TracedFinding): string | undefined {
  const cause = findUnsettledField(snapshot, finding.path)?.cause;
  const controller = build.deployer;
  const deployer = findDeployer({ controller });
  if (cause === undefined || cause === "rewritten") return undefined;
  if (cause === "kept") return "Correct it in the cluster";
  const target =
    build.unit.deployer?.generatedBy === undefined ? `the ${deployer?.kind}` : `the template of this ${deployer?.kind}`;
  const annotation =
    controller && deployer?.listSettlingEdits?.(controller.value, toTargetObject(build, object, snapshot), []).dryRun;
  if (annotation !== undefined && isSettledByDryRun(snapshot, finding.path))
    return `Annotate ${target} with "${annotation.keys.at(-1)}: ${annotation.value}", or ignore the field there`;
  const admissionAdvice = cause === "mutated" ? snapshot.policy?.comparison?.admissionAdvice : undefined;
  if (admissionAdvice !== undefined) return `${capitalize(admissionAdvice)}, or ignore the field there`;
  const patchMethod = describeHowToPatchChart(build, object);
  const ignoreAdvice = deployer === undefined ? "Ignore the field" : `Ignore the field in ${target}`;
  return `The chart sets this. ${patchMethod === undefined ? ignoreAdvice : `Correct it ${patchMethod}`}`;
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
function isSetByRemoteOrPackedChart({
  build: { release, rendering },
  object: { sources, chartEntry },
  source,
}: TracedFinding): boolean {
  const origin = sources.get("");
  if ((release === undefined && chartEntry === undefined) || chartEntry?.isFetched) return false;
  if (
    !origin?.isDeclaration ||
    !source.isDeclaration ||
    origin.file !== source.file ||
    origin.value.start !== source.value.start
  )
    return false;
  if (rendering.storedValues !== "read" || source.chartValue !== undefined) return true;
  // Values from the last release are located at the chart's line too, so only a template line without `{{` is certain
  // to come from the chart.
  const { writtenBy } = source;
  return (
    writtenBy !== undefined &&
    rendering.files.get(writtenBy.file)?.slice(writtenBy.value.start, writtenBy.value.end).includes("{{") === false
  );
}

/** Names the object and the container, which the chart's line does not show. */
function describeChartConflict(snapshot: Snapshot, finding: Finding, conflict: FieldConflict): DetailText | undefined {
  const { code, briefDetail } = finding;
  const { path, live, sent } = conflict;
  if (live === undefined || sent === undefined || isCollection(live)) return undefined;
  // These details explain a cause that the plain sentence lacks.
  if (explainEquivalentValues(snapshot, conflict) || findUnknownInputAffecting(snapshot, path)) return undefined;
  const field = `${formatShortFieldPath(path)} of ${snapshot.object.kind} ${snapshot.object.name}`;
  if (code === applyConflict.code) return { detail: describeConflict(snapshot, conflict, field).detail, briefDetail };
  if (code !== takesOver.code && code !== editedByHand.code) return undefined;
  return { detail: describeFieldOverwrite(snapshot, conflict, field).detail, briefDetail };
}

/** Replaces advice to correct the field's line with the way in which the unit's tool changes a chart's output. */
function adviseOnHardCodedField(traced: TracedFinding): Advice | undefined {
  const { build, object, snapshot, finding } = traced;
  const { code, removalResult, command, advice } = finding;
  if (!correctionRuleCodes.has(code) || advice === undefined || command !== undefined || removalResult !== undefined)
    return undefined;
  // If the cluster's CRD lacks the field and the chart's `crds/` has it, keep the advice to apply those CRDs.
  if (!isHardCodedInChart(traced) || (code === unknownField.code && adviseApplyingChartCrds(snapshot) !== undefined))
    return undefined;
  const method = describeHowToPatchChart(build, object) ?? "in a local copy of the chart";
  return { advice: `The chart sets this: try another version of it, or correct it ${method}` };
}

/**
 * Says where the user can patch a chart's output. For Helm and helmfile, that needs the post-renderer that `resolve`
 * writes, since no other is modelled.
 */
function describeHowToPatchChart({ unit, rendering }: UnitBuild, { chartEntry }: RenderedObject): string | undefined {
  if (chartEntry !== undefined) return "with a patch in the kustomization";
  if (rendering.postRenderer?.state === "used") return `with a patch in ${namePatchesFile(rendering.postRenderer)}`;
  return getToolProfile(unit).charts.patchAdvice;
}

/** Like `describeHowToPatchChart`, but `resolve` can also create a post-renderer if the field is contested. */
export function describeHowToResolveByPatch({ build, object, finding }: TracedFinding): string | undefined {
  const newPostRenderer =
    finding.isDisputed && canPatchAfterRendering(build) ? "with the post-renderer that resolve writes" : undefined;
  return describeHowToPatchChart(build, object) ?? newPostRenderer;
}
