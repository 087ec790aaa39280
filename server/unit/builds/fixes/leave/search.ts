/**
 * Finds the edit that leaves a field of a rendered unit to its owner, by rendering one candidate after another.
 * Invariant: an edit is returned only if the unit then renders all objects as before, except for that field.
 */
import { equalValues } from "../../../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../../../shared/fieldpath/pathElement.ts";
import { isMap, stringAt, type Value, valueAt } from "../../../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../../../shared/manifest/keyPaths.ts";
import { valueAtKeyPath, withValueAtKeyPath } from "../../../../../shared/manifest/setValue.ts";
import type { Snapshot } from "../../../../../shared/ownership/model/snapshot.ts";
import { predictObjectAfterApply } from "../../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { withoutFields } from "../../../../../shared/ownership/prediction/predict.ts";
import { formatShortFieldPath } from "../../../../../shared/ownership/wording/words.ts";
import { keepsLiveValue } from "../../../../checks/fixes/public.ts";
import { isWebhookFailurePolicy } from "../../../../checks/rules/public.ts";
import type { RenderedUnit } from "../../../../repository/catalog/public.ts";
import { resolveApplyPolicy } from "../../../../repository/deployers/public.ts";
import { findFieldSource, type RenderedObject } from "../../../../repository/render/public.ts";
import type { CandidateEdit, CandidateTexts, RenderedField } from "./candidate.ts";
import { listInstallOnlyEdits, listTemplateEdits, listValueEdits, listValueRemovals } from "./chartEdits.ts";
import { addToController, findFieldHandover, hasAdditions, listControllerEdits } from "./controllerEdits.ts";
import { removeDeadValues } from "./deadValues.ts";
import { listOverlayEdits } from "./overlayEdits.ts";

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
}

export interface FoundEdit extends CandidateEdit {
  /** The texts that the edit was made in. */
  readonly textsBefore: CandidateTexts;
  /** The other units whose output the edit changes too. */
  readonly otherUnitNames: readonly string[];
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
  if (field === undefined) return { reason: unit.rendering.refusal?.message ?? textChangedReason };
  const rankByReach = ({ otherUnitNames, texts, isKeptOnInstall }: FoundEdit): number => {
    // Prefer an edit that keeps the field on install, since any other changes what a new cluster gets.
    if (isKeptOnInstall) return -1;
    return otherUnitNames.length > 0
      ? 2
      : Number([...texts.keys()].some((file) => knownUnit.isUsedByUndeployedOverlay(file)));
  };
  const candidates = listCandidates(field, request)
    .map((candidate): FoundEdit => {
      const sharedFiles = [...candidate.texts.keys()].filter((file) => file !== candidate.neutralFile);
      const otherUnitNames = [...new Set(sharedFiles.flatMap((file) => knownUnit.listOtherUnitNamesUsing(file)))];
      return { ...candidate, otherUnitNames, textsBefore: unit.rendering.files };
    })
    .sort((a, b) => rankByReach(a) - rankByReach(b));
  let sideEffectReason: string | undefined;
  for (const candidate of candidates.slice(0, maxTrials)) {
    const { texts, helmFlag, chartValue, keepsField, additions = [] } = candidate;
    const edited = await knownUnit.renderEdited({
      texts: new Map([...earlierTexts, ...texts]),
      trace: "objects",
      helmFlag,
    });
    if (hasNewProblem(unit, edited) || !hasAdditions(unit, edited, additions)) continue;
    if (keepsField ? !isIgnoredByDeployer(field, edited) : !lacksField(field, edited)) continue;
    const changedObject = findOtherChange(field, edited, keepsField === true, request.samePaths);
    if (changedObject === undefined)
      return keepsField || helmFlag !== undefined
        ? candidate
        : withoutDeadValues(knownUnit, field, candidate, edited, earlierTexts);
    if (chartValue !== undefined)
      sideEffectReason ??= `the chart value ${chartValue} removes it, but also changes ${changedObject}`;
  }
  const isChart = unit.release !== undefined;
  const defaultReason = isChart
    ? "no value of the chart is known to remove it"
    : "no edit was found that removes it and nothing else";
  const chartReason =
    isChart && isWebhookFailurePolicy(field.snapshot, field.path)
      ? ", so the chart must render it on install only"
      : "";
  return { reason: request.reasonToKeep ?? sideEffectReason ?? defaultReason + chartReason };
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

function findRenderedField(unit: RenderedUnit, { snapshot, path }: SearchRequest): RenderedField | undefined {
  const object = findSameObject(unit, snapshot.object.value);
  const keys = toKeyPath(object?.value, path, snapshot.kind.type);
  if (object === undefined || keys === undefined) return undefined;
  const source = findFieldSource(object, path, snapshot.kind.type);
  return { unit, object, snapshot, path, keys, source, name: formatShortFieldPath(path.slice(-1)) };
}

/** Lists the edits in order of preference. */
function listCandidates(field: RenderedField, { reasonToKeep }: SearchRequest): readonly CandidateEdit[] {
  const { release } = field.unit;
  const { patch, withRemoval = [], ignore } = findFieldHandover(field);
  const ignoreEdits = ignore
    ? listControllerEdits(field, "an ignore rule", ignore).map((edit) => ({ ...edit, keepsField: true }))
    : [];
  if (reasonToKeep !== undefined) return ignoreEdits;
  const patchEdits = patch ? listControllerEdits(field, patch.name, patch.additions) : [];
  const installOnlyEdits =
    release && isWebhookFailurePolicy(field.snapshot, field.path) ? listInstallOnlyEdits(field, release) : [];
  const removals =
    release === undefined
      ? [...listOverlayEdits(field), ...patchEdits]
      : [
          ...installOnlyEdits,
          ...listValueRemovals(field, release),
          ...listValueEdits(field, release),
          ...patchEdits,
          ...listTemplateEdits(field, release),
        ];
  return [
    ...removals.flatMap((removal) => addToController(field.unit, removal, "a driftDetection.ignore rule", withRemoval)),
    ...ignoreEdits,
  ];
}

export function hasNewProblem({ rendering: before }: RenderedUnit, { rendering: after }: RenderedUnit): boolean {
  const countProblems = ({ errors = [], leftOut = [] }: RenderedUnit["rendering"]): number =>
    errors.length + leftOut.length;
  return after.refusal !== undefined || countProblems(after) > countProblems(before);
}

/**
 * Whether the edit removed the field. A null does not count, since a server-side apply still claims the field with it.
 */
function lacksField({ object, snapshot, path }: RenderedField, edited: RenderedUnit): boolean {
  const editedObject = findSameObject(edited, object.value);
  return editedObject !== undefined && toKeyPath(editedObject.value, path, snapshot.kind.type) === undefined;
}

/** Whether the edited deployer keeps the live value, and still applies the rest of the object as before. */
function isIgnoredByDeployer({ snapshot, path, keys }: RenderedField, { deployer }: RenderedUnit): boolean {
  const { applier, object, live, policy, kind } = snapshot;
  if (policy === undefined || live.state !== "live") return false;
  const ignore = resolveApplyPolicy(applier, { controller: deployer, manifest: object.value, live: live.live })?.ignore;
  const ignoringSnapshot: Snapshot = { ...snapshot, policy: { ...policy, ignore } };
  const predictRest = (state: Snapshot): Value => {
    const result = predictObjectAfterApply(state);
    // Skip the comparison for a field in `metadata`, since the last-applied annotation there always differs.
    return keys[0] === "metadata" || result === undefined
      ? null
      : (valueAt(withoutFields(result, [path], kind.type), String(keys[0])) ?? null);
  };
  return keepsLiveValue(ignoringSnapshot, path) && equalValues(predictRest(snapshot), predictRest(ignoringSnapshot));
}

/** Names an object that the edit adds, removes or changes in more than the field. */
function findOtherChange(
  { unit, object, snapshot, path, keys }: RenderedField,
  edited: RenderedUnit,
  keepsField: boolean,
  samePaths: SearchRequest["samePaths"],
): string | undefined {
  const parent = valueAtKeyPath(object.value, keys.slice(0, -1));
  const emptiedParent = isMap(parent) ? new Map([...parent].filter(([key]) => key !== keys.at(-1))) : null;
  const expectedValues = keepsField
    ? [object.value]
    : [
        ...[[path], samePaths].map((paths) => withoutFields(object.value, paths, snapshot.kind.type)),
        withValueAtKeyPath(object.value, keys.slice(0, -1), emptiedParent),
      ];
  const before = indexObjects(unit);
  const after = indexObjects(edited);
  const changedId = [...new Set([...before.keys(), ...after.keys()])].find((id) => {
    const oldObject = before.get(id);
    const newObject = after.get(id);
    if (oldObject === undefined || newObject === undefined) return true;
    return !(oldObject === object ? expectedValues : [oldObject.value]).some((value) =>
      equalValues(value, newObject.value),
    );
  });
  const changedValue = changedId === undefined ? undefined : (before.get(changedId) ?? after.get(changedId))?.value;
  return changedValue === undefined
    ? undefined
    : `${stringAt(changedValue, "kind")} ${stringAt(changedValue, "metadata", "name")}`;
}

function indexObjects({ rendering }: RenderedUnit): ReadonlyMap<string, RenderedObject> {
  return new Map(rendering.objects.map((object) => [identifyObject(object.value, true), object]));
}

/** Finds an object by kind, name and namespace. A deployer may have added the namespace to a manifest that has none. */
export function findSameObject({ rendering }: RenderedUnit, value: Value): RenderedObject | undefined {
  const listMatches = (withNamespace: boolean): readonly RenderedObject[] =>
    rendering.objects.filter(
      (object) => identifyObject(object.value, withNamespace) === identifyObject(value, withNamespace),
    );
  const exactMatches = listMatches(true);
  const matches = exactMatches.length > 0 ? exactMatches : listMatches(false);
  return matches.length === 1 ? matches[0] : undefined;
}

function identifyObject(value: Value, withNamespace: boolean): string {
  const keyPaths = [["apiVersion"], ["kind"], ["metadata", "name"]];
  if (withNamespace) keyPaths.push(["metadata", "namespace"]);
  return JSON.stringify(keyPaths.map((keys) => stringAt(value, ...keys)));
}
