/**
 * Finds the edit that leaves a field of a rendered unit to its owner, by rendering one candidate after another.
 * Invariant: an edit is returned only if the unit then renders all objects as before, except for that field. For a
 * chart, an edit with side effects is returned if there is no other, and names them.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { equalPaths, type FieldPath, pathsOverlap } from "../../../../shared/fieldpath/pathElement.ts";
import { asMap, isMap, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { valueAtKeyPath, withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { ApplyPolicy } from "../../../../shared/ownership/model/applyPolicy.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { predictObjectAfterApply, withoutFields } from "../../../../shared/ownership/prediction/predict.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { keepsLiveValue } from "../../../checks/resolutions/public.ts";
import { isWebhookFailurePolicy } from "../../../checks/rules/public.ts";
import { formatKindAndName } from "../../../io/files/public.ts";
import type { RenderedUnit } from "../../../repository/catalog/public.ts";
import { resolveApplyPolicy } from "../../../repository/deployers/public.ts";
import { findFieldSource, type NeededFlags } from "../../../repository/render/public.ts";
import { findSameObject } from "../../builds/sameObject.ts";
import {
  type CandidateEdit,
  type CandidateTexts,
  describeRemoval,
  findGeneratedFile,
  type RenderedField,
} from "../candidate.ts";
import type { AffectedField, RenderedObjectDiff } from "../compareRenderings.ts";
import { compareRenderings, isMinorSideEffect } from "../compareRenderings.ts";
import { findChartSideEffects, nameNotableEffects } from "../judge/rendering.ts";
import {
  listInstallOnlyEdits,
  listTemplateEdits,
  listValueEdits,
  listValueRemovals,
} from "../strategies/chartEdits.ts";
import {
  addToController,
  findFieldHandover,
  hasAdditions,
  listControllerEdits,
} from "../strategies/controllerEdits.ts";
import { removeDeadValues } from "../strategies/deadValues.ts";
import { listOverlayEdits } from "../strategies/overlayEdits.ts";
import {
  describePatchPlace,
  explainFailedPatch,
  explainPatchSideEffects,
  listPostRendererPatches,
  mentionUnusedPostRenderer,
} from "../strategies/postRendererEdits.ts";
import { renderDraft } from "../strategies/valueSlots.ts";

export interface SearchRequest extends Pick<RenderedField, "snapshot" | "path"> {
  /**
   * Set to the reason if the field must stay in the rendered output. Only an ignore rule can then leave the field to
   * its owner.
   */
  readonly reasonToKeep: string | undefined;
  /**
   * The paths that the edit may remove: the field itself, and fields of the same name that the same template line
   * prints in a loop.
   */
  readonly samePaths: readonly FieldPath[];
  /** The snapshots of the unit's objects, to judge what an edit of a chart does to the other ones. */
  readonly unitSnapshots: readonly Snapshot[];
  /** Whether a field of one of those objects is contested in the same way, so that it may go too. */
  readonly isLeftToo?: (snapshot: Snapshot, path: FieldPath) => boolean;
  /** Whether a post-renderer may be written. The caller must then tell the user its flags. */
  readonly mayPostRender?: boolean;
}

export interface FoundEdit extends CandidateEdit {
  /** The texts that the edit was made in. */
  readonly textsBefore: CandidateTexts;
  /** The other units whose output the edit changes too. */
  readonly otherUnitNames: readonly string[];
  /** What else the edit changes in this unit. */
  readonly sideEffects: readonly string[];
  readonly neededFlags?: NeededFlags | undefined;
}

/** `reason` is phrased to end a sentence. */
export type SearchResult = FoundEdit | { readonly reason: string };

const maxTrials = 16;
const textChangedReason = "the text has changed";

/**
 * Tries the candidate edits until one leaves the field to its owner. Each is made on top of `earlierTexts`, the file
 * texts that earlier edits produced.
 */
export async function searchLeavingEdit(
  knownUnit: RenderedUnit,
  request: SearchRequest,
  earlierTexts: CandidateTexts,
): Promise<SearchResult> {
  // Render the unit again: `knownUnit` may hold only some of its objects, and no source locations.
  const unit = {
    ...knownUnit,
    ...(await knownUnit.renderEdited({ texts: earlierTexts, trace: "fields" })),
    name: knownUnit.name,
  };
  const field = findRenderedField(unit, request);
  // One template line may print the field for several objects, so an earlier edit may have removed this one too.
  if (field === undefined && earlierTexts.size > 0 && isRemovedByEarlierEdit(unit, request)) {
    return {
      ...describeRemoval("with the same edit"),
      texts: new Map(),
      textsBefore: unit.rendering.files,
      otherUnitNames: [],
      sideEffects: [],
    };
  }
  if (field === undefined) return { reason: unit.rendering.refusal?.message ?? textChangedReason };
  const rankByReach = ({ otherUnitNames, texts, isKeptOnInstall }: FoundEdit): number => {
    // Prefer an edit that keeps the field on install, since any other changes what a new cluster gets.
    if (isKeptOnInstall) return -1;
    return otherUnitNames.length > 0
      ? 2
      : Number([...texts.keys()].some((file) => knownUnit.isUsedByUndeployedOverlay(file)));
  };
  const candidates = (await listCandidates(field, request))
    .map((candidate): FoundEdit => {
      const sharedFiles = [...candidate.texts.keys()].filter((file) => file !== candidate.neutralFile);
      const otherUnitNames = [...new Set(sharedFiles.flatMap((file) => knownUnit.listOtherUnitNamesUsing(file)))];
      return { ...candidate, otherUnitNames, sideEffects: [], textsBefore: unit.rendering.files };
    })
    .sort((a, b) => rankByReach(a) - rankByReach(b));
  let sideEffectReason: string | undefined;
  let editWithSideEffects: FoundEdit | undefined;
  let generatedFileEdit: FoundEdit | undefined;
  for (const candidate of candidates.slice(0, maxTrials)) {
    const { texts, keepsField, additions = [] } = candidate;
    const draftVerdict = await judgeDraft(field, candidate);
    if (draftVerdict?.obstacle !== undefined) sideEffectReason ??= describeObstacle(candidate, draftVerdict.obstacle);
    if (draftVerdict !== undefined) continue;
    const edited = await knownUnit.renderEdited({ texts: new Map([...earlierTexts, ...texts]), trace: "objects" });
    if (hasNewProblem(unit, edited) || !hasAdditions(unit, edited, additions)) continue;
    if (keepsField ? !isIgnoredByDeployer(field, edited) : !lacksField(field, edited)) continue;
    const hasOtherChange = changesMoreThanField(field, edited, keepsField === true, request.samePaths);
    if (hasOtherChange && (unit.release === undefined || keepsField)) continue;
    const { sideEffects = [], obstacle } = hasOtherChange ? judgeChartEdit(field, candidate, edited, request) : {};
    if (obstacle !== undefined) sideEffectReason ??= describeObstacle(candidate, obstacle);
    else if (findGeneratedFile(unit, candidate) !== undefined) generatedFileEdit ??= candidate;
    else {
      const found = { ...candidate, sideEffects, neededFlags: edited.rendering.neededFlags };
      if (sideEffects.length > 0) editWithSideEffects ??= found;
      else if (keepsField || found.neededFlags !== undefined) return found;
      else return withoutDeadValues(knownUnit, field, found, edited, earlierTexts);
    }
  }
  if (editWithSideEffects !== undefined) return editWithSideEffects;
  const mayPostRender = request.mayPostRender === true && request.reasonToKeep === undefined;
  const patch = mayPostRender ? await tryPostRendererPatch(knownUnit, field, earlierTexts) : undefined;
  if (patch !== undefined && !("reason" in patch)) return patch;
  // The caller refuses this edit, and names its file as the reason.
  if (generatedFileEdit !== undefined) return generatedFileEdit;
  const isChart = unit.release !== undefined;
  const defaultReason = isChart
    ? "no value of the chart is known to remove it"
    : "no edit was found that removes it and nothing else";
  const chartReason =
    isChart && isWebhookFailurePolicy(field.snapshot, field.path)
      ? ", so the chart must render it on install only"
      : "";
  const reason = request.reasonToKeep ?? sideEffectReason ?? defaultReason + chartReason;
  if (patch !== undefined) return { reason: `${reason}, and ${patch.reason}` };
  return { reason: mayPostRender ? mentionUnusedPostRenderer(unit, reason) : reason };
}

/** Undefined if the release cannot be patched. */
async function tryPostRendererPatch(
  knownUnit: RenderedUnit,
  field: RenderedField,
  earlierTexts: CandidateTexts,
): Promise<SearchResult | undefined> {
  const { unit, object, snapshot, keys, path } = field;
  const fix = {
    build: unit,
    object,
    snapshot,
    fixedObject: withoutFields(object.value, [path], snapshot.kind.type),
    changes: [{ keys, jsonPointer: toJsonPointer(keys), value: undefined, isAdditionOrCollection: false }],
  };
  let result: SearchResult | undefined;
  for (const patch of listPostRendererPatches(fix, path)) {
    result = await tryPatch(knownUnit, field, patch, earlierTexts);
    if (!("reason" in result)) break;
  }
  return result;
}

async function tryPatch(
  knownUnit: RenderedUnit,
  field: RenderedField,
  texts: CandidateTexts,
  earlierTexts: CandidateTexts,
): Promise<SearchResult> {
  const { unit, object, snapshot, path } = field;
  const edited = await knownUnit.renderEdited({ texts: new Map([...earlierTexts, ...texts]), trace: "objects" });
  if (hasNewProblem(unit, edited) || !lacksField(field, edited)) return { reason: explainFailedPatch(edited) };
  const { sideEffects, obstacle } = findChartSideEffects(
    unit,
    edited,
    [snapshot],
    (changed) => changed.object === object && pathsOverlap(changed.path, path),
  );
  if (obstacle !== undefined) return { reason: `a post-renderer would also ${obstacle}` };
  const reason = explainPatchSideEffects(sideEffects);
  if (reason !== undefined) return { reason };
  const otherUnitNames = knownUnit.listOtherUnitNamesUsing([...texts.keys()][0] ?? "");
  return {
    ...describeRemoval(describePatchPlace(unit, object)),
    texts,
    textsBefore: unit.rendering.files,
    otherUnitNames,
    sideEffects: [],
  };
}

function isRemovedByEarlierEdit(unit: RenderedUnit, { snapshot, reasonToKeep }: SearchRequest): boolean {
  return (
    unit.release !== undefined &&
    reasonToKeep === undefined &&
    findSameObject(unit, snapshot.object.value) !== undefined
  );
}

function describeObstacle({ chartValue }: CandidateEdit, obstacle: string): string {
  return chartValue === undefined
    ? `the edit that removes it would also ${obstacle}`
    : `the chart value ${chartValue} removes it, but would also ${obstacle}`;
}

/**
 * Rules out a chart value with one run of Helm, since verifying an edit takes several. Undefined if the value may work.
 * Without an `obstacle`, it does not remove the field.
 */
async function judgeDraft(
  field: RenderedField,
  { switchWrite }: CandidateEdit,
): Promise<{ readonly obstacle?: string } | undefined> {
  const { unit, object, path, snapshot } = field;
  if (switchWrite === undefined) return undefined;
  const draft = await renderDraft(field, [switchWrite]);
  if (toKeyPath(draft?.object, path, snapshot.kind.type) !== undefined) return {};
  // A draft lacks what the deployer changes after Helm.
  if (unit.deployer !== undefined) return undefined;
  if (draft === undefined) return {};
  const parentPath = path.slice(0, -1);
  const hasSiblings = asMap(valueAtPath(object.value, parentPath, snapshot.kind.type)).size > 1;
  if (hasSiblings && toKeyPath(draft.object, parentPath, snapshot.kind.type) === undefined)
    return { obstacle: `remove the rest of ${formatShortFieldPath(parentPath)}` };
  const obstacle = findNewAutoscaler(draft.objects.filter((value) => findSameObject(unit, value) === undefined));
  return obstacle === undefined ? undefined : { obstacle };
}

/** Words a new autoscaler as an obstacle: it would take the field from the owner that the field is to be left to. */
function findNewAutoscaler(addedObjects: readonly Value[]): string | undefined {
  const autoscaler = addedObjects.find((value) => valueAt(value, "spec", "scaleTargetRef") !== undefined);
  return autoscaler === undefined ? undefined : `add ${formatKindAndName(autoscaler)}, which then sets it`;
}

/**
 * Lists the side effects of an edit of a chart, or says what rules it out. An edit may add and change things, but of
 * other fields it may remove only those that the same template line prints.
 */
function judgeChartEdit(
  field: RenderedField,
  { editsTemplate }: CandidateEdit,
  edited: RenderedUnit,
  { samePaths, unitSnapshots, isLeftToo }: SearchRequest,
): { readonly sideEffects?: readonly string[]; readonly obstacle?: string | undefined } {
  const isIntended = ({ object, snapshot, path, after }: AffectedField): boolean => {
    if (object === field.object) return [field.path, ...samePaths].some((own) => equalPaths(own, path));
    return after === undefined && snapshot !== undefined && isLeftToo?.(snapshot, path) === true;
  };
  const { fields, sideEffects, addedObjects, obstacle } = findChartSideEffects(
    field.unit,
    edited,
    unitSnapshots,
    isIntended,
  );
  const removed = fields.find(
    ({ path, after }) => after === undefined && formatShortFieldPath(path.slice(-1)) !== field.name,
  );
  if (obstacle !== undefined) return { obstacle };
  if (removed !== undefined)
    return { obstacle: `remove ${formatShortFieldPath(removed.path)} of ${formatKindAndName(removed.object.value)}` };
  // Taking lines out of a template adds nothing, unless lines of the value stay behind and join another field.
  const joined = fields.find(
    (changed) => changed.object === field.object && (changed.after ?? null) !== null && !isMinorSideEffect(changed),
  );
  if (editsTemplate && joined !== undefined) return { obstacle: `change ${formatShortFieldPath(joined.path)}` };
  return { sideEffects: nameNotableEffects(sideEffects), obstacle: findNewAutoscaler(addedObjects) };
}

/**
 * Extends the edit so that it also removes the chart values that it leaves unused. `edited` is the unit as rendered
 * with the edit.
 */
async function withoutDeadValues(
  knownUnit: RenderedUnit,
  field: RenderedField,
  edit: FoundEdit,
  edited: RenderedUnit,
  earlierTexts: CandidateTexts,
): Promise<FoundEdit> {
  const listValues = ({ rendering }: RenderedUnit): Value => rendering.objects.map(({ value }) => value);
  const texts = await removeDeadValues(field, edit.texts, async (trialTexts) => {
    const trial = await knownUnit.renderEdited({ texts: new Map([...earlierTexts, ...trialTexts]), trace: "objects" });
    return !hasNewProblem(edited, trial) && equalValues(listValues(edited), listValues(trial));
  });
  return { ...edit, texts };
}

export function findRenderedField(
  unit: RenderedUnit,
  { snapshot, path }: Pick<SearchRequest, "snapshot" | "path">,
): RenderedField | undefined {
  const object = findSameObject(unit, snapshot.object.value);
  const keys = toKeyPath(object?.value, path, snapshot.kind.type);
  if (object === undefined || keys === undefined) return undefined;
  const source = findFieldSource(object, path, snapshot.kind.type);
  return { unit, object, snapshot, path, keys, source, name: formatShortFieldPath(path.slice(-1)) };
}

/** Lists the edits in order of preference. */
async function listCandidates(
  field: RenderedField,
  { reasonToKeep }: SearchRequest,
): Promise<readonly CandidateEdit[]> {
  const { release } = field.unit;
  const { patch, withRemoval = [], ignore } = findFieldHandover(field);
  const holdsPosition =
    field.snapshot.policy?.ignore?.liveValuePatchType === "json-patch" &&
    field.keys.some((key) => typeof key === "number");
  const ruleName = holdsPosition ? "an ignore rule for its position in the list" : "an ignore rule";
  const ignoreEdits = ignore
    ? listControllerEdits(field, ruleName, ignore).map((edit) => ({ ...edit, keepsField: true }))
    : [];
  if (reasonToKeep !== undefined) return ignoreEdits;
  const patchEdits = patch ? listControllerEdits(field, patch.name, patch.additions) : [];
  const installOnlyEdits =
    release && isWebhookFailurePolicy(field.snapshot, field.path) ? listInstallOnlyEdits([field]) : [];
  const removals =
    release === undefined
      ? [...listOverlayEdits(field), ...patchEdits]
      : [
          ...installOnlyEdits,
          ...listValueRemovals(field, release),
          ...listValueEdits(field),
          ...patchEdits,
          ...(await listTemplateEdits(field, release)),
        ];
  return [
    ...removals.flatMap((removal) => addToController(field.unit, removal, "a driftDetection.ignore rule", withRemoval)),
    ...ignoreEdits,
  ];
}

export function hasNewProblem({ rendering: before }: RenderedUnit, { rendering: after }: RenderedUnit): boolean {
  const countProblems = ({ errors = [], leftOut = [], duplicateKeyCount = 0 }: RenderedUnit["rendering"]): number =>
    errors.length + leftOut.length + duplicateKeyCount;
  return after.refusal !== undefined || countProblems(after) > countProblems(before);
}

/**
 * Whether the edit removed the field. A null does not count, since a server-side apply still claims the field with it.
 */
export function lacksField({ object, snapshot, path }: RenderedField, edited: RenderedUnit): boolean {
  const editedObject = findSameObject(edited, object.value);
  return editedObject !== undefined && toKeyPath(editedObject.value, path, snapshot.kind.type) === undefined;
}

/**
 * Whether the edited deployer keeps the live value, and still applies the rest of the object as before. That is
 * compared with the field's unit, which unlike the snapshot has the ignore rules of earlier edits.
 */
function isIgnoredByDeployer({ unit, snapshot, path, keys }: RenderedField, edited: RenderedUnit): boolean {
  const { live, policy, kind } = snapshot;
  if (policy === undefined || live.state !== "live") return false;
  const withRulesOf = (other: RenderedUnit): Snapshot => ({
    ...snapshot,
    policy: { ...policy, ignore: readIgnorePolicy(other, snapshot) },
  });
  const ignoringSnapshot = withRulesOf(edited);
  const predictRest = (state: Snapshot): Value => {
    const result = predictObjectAfterApply(state);
    // Skip the comparison for a field in `metadata`, since the last-applied annotation there always differs.
    return keys[0] === "metadata" || result === undefined
      ? null
      : (valueAt(withoutFields(result, [path], kind.type), String(keys[0])) ?? null);
  };
  return (
    keepsLiveValue(ignoringSnapshot, path) && equalValues(predictRest(withRulesOf(unit)), predictRest(ignoringSnapshot))
  );
}

/** What the deployer of this rendering ignores of the snapshot's object. */
export function readIgnorePolicy(
  { deployer }: RenderedUnit,
  { applier, object, live }: Snapshot,
): ApplyPolicy["ignore"] {
  const request = { controller: deployer, manifest: object.value, live: "live" in live ? live.live : undefined };
  return resolveApplyPolicy(applier, request)?.ignore;
}

/** Whether the edit adds or removes an object, or changes one in more than the field. */
function changesMoreThanField(
  { unit, object, snapshot, path, keys }: RenderedField,
  edited: RenderedUnit,
  keepsField: boolean,
  samePaths: SearchRequest["samePaths"],
): boolean {
  const parent = valueAtKeyPath(object.value, keys.slice(0, -1));
  const emptiedParent = isMap(parent) ? new Map([...parent].filter(([key]) => key !== keys.at(-1))) : null;
  const expectedValues = keepsField
    ? [object.value]
    : [
        ...[[path], samePaths].map((paths) => withoutFields(object.value, paths, snapshot.kind.type)),
        withValueAtKeyPath(object.value, keys.slice(0, -1), emptiedParent),
      ];
  const { changed, removed, added } = compareRenderings(unit, edited);
  const isExpected = (diff: RenderedObjectDiff): boolean =>
    diff.object === object && expectedValues.some((value) => equalValues(value, diff.edited));
  return removed.length + added.length > 0 || !changed.every(isExpected);
}
