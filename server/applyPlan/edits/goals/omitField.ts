/**
 * The goal that a unit no longer sends a field: it does not render it, or its deployer ignores it. Only an edit of a
 * chart may change anything else.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { equalPaths, type FieldPath, pathsOverlap } from "../../../../shared/fieldpath/pathElement.ts";
import { asMap, isMap, listAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { valueAtKeyPath, withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { ApplyPolicy } from "../../../../shared/ownership/model/applyPolicy.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { predictObjectAfterApply, withoutFields } from "../../../../shared/ownership/prediction/predict.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { formatList } from "../../../../shared/util/text.ts";
import { keepsLiveValue } from "../../../checks/resolutions/public.ts";
import { isWebhookFailurePolicy } from "../../../checks/rules/public.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import { resolveApplyPolicy } from "../../../desiredState/deployers/public.ts";
import { findFieldSource } from "../../../desiredState/render/public.ts";
import { formatKindAndName } from "../../../io/files/public.ts";
import { findSameObject } from "../../builds/sameObject.ts";
import { type CandidateEdit, type CandidateTexts, describeRemoval, type RenderedField } from "../candidate.ts";
import type { AffectedField } from "../compareRenderings.ts";
import { changesOnly, isMinorSideEffect } from "../compareRenderings.ts";
import type { Attempt, Goal, SearchScope } from "../goal.ts";
import { renderWithEdits } from "../goal.ts";
import type { Effect } from "../judge/policy.ts";
import { hasHazard } from "../judge/policy.ts";
import { missedGoal } from "../judge/rendering.ts";
import { listSharingUnits } from "../judge/texts.ts";
import type { FailedSearch, FoundEdit, SearchResult } from "../search.ts";
import { reportEarlierEdit, searchEdit } from "../search.ts";
import {
  addToController,
  findFieldHandover,
  hasAdditions,
  listIgnoreRuleEdits,
} from "../strategies/controllerEdits.ts";
import { removeDeadValues } from "../strategies/deadValues.ts";
import { toRemovalChanges } from "../strategies/overlayEdits.ts";
import {
  describePatchPlace,
  listPostRendererPatches,
  mentionUnusedPostRenderer,
} from "../strategies/postRendererEdits.ts";
import { strategies } from "../strategies/strategies.ts";
import { renderDraft } from "../strategies/valueSlots.ts";
import { searchPatch } from "./postRendererPatch.ts";

interface OmissionRequest extends Pick<RenderedField, "snapshot" | "path"> {
  /**
   * Set to the reason if the field must stay in the rendered output. Only an ignore rule can then leave the field to
   * its owner.
   */
  readonly reasonToKeep?: string | undefined;
  /**
   * The paths that the edit may remove: the field itself, and fields of the same name that the same template line
   * prints in a loop.
   */
  readonly samePaths: readonly FieldPath[];
  /** Whether a field of another object is contested in the same way, so that it may go too. */
  readonly isLeftToo?: (snapshot: Snapshot, path: FieldPath) => boolean;
  /** Whether a post-renderer may be written. The caller must then tell the user its flags. */
  readonly mayPostRender?: boolean;
}

const maxTrials = 16;
export async function searchOmittingEdit(scope: SearchScope, request: OmissionRequest): Promise<SearchResult> {
  const { knownUnit, earlierTexts } = scope;
  const { snapshot, reasonToKeep } = request;
  const unit = { ...knownUnit, ...(await renderWithEdits(scope, "fields")), name: knownUnit.name };
  const field = findRenderedField(unit, request);
  if (field === undefined) {
    const isEditedChart = earlierTexts.size > 0 && unit.release !== undefined;
    return isEditedChart && reasonToKeep === undefined && findSameObject(unit, snapshot.object.value) !== undefined
      ? reportEarlierEdit(unit, describeRemoval("with the same edit"))
      : { reason: unit.rendering.refusal?.message ?? "the text has changed" };
  }
  const candidates = [
    ...(reasonToKeep === undefined ? await listRemovals(field, earlierTexts) : []),
    ...listIgnoreRuleEdits(field),
  ]
    .sort((a, b) => rankByReach(knownUnit, a) - rankByReach(knownUnit, b))
    .slice(0, maxTrials);
  const found = await searchEdit(scope, createOmissionGoal(field, request), candidates);
  if (!("refusals" in found)) return withoutDeadValues(scope, field, found);
  const reason = reasonToKeep ?? explainFailedOmission(field, found);
  if (!request.mayPostRender || reasonToKeep !== undefined) return { reason };
  const patch = await omitAfterRendering(scope, field);
  if (patch === undefined) return { reason: mentionUnusedPostRenderer(unit, reason) };
  return "reason" in patch ? { reason: `${reason}, and ${patch.reason}` } : patch;
}

async function listRemovals(field: RenderedField, earlierTexts: CandidateTexts): Promise<readonly CandidateEdit[]> {
  const removals: CandidateEdit[] = [];
  for (const strategy of strategies) removals.push(...((await strategy.omit?.(field, earlierTexts)) ?? []));
  const { withRemoval = [] } = findFieldHandover(field);
  return removals.flatMap((removal) =>
    addToController(field.unit, removal, "a driftDetection.ignore rule", withRemoval),
  );
}

function rankByReach(unit: RenderedUnit, candidate: CandidateEdit): number {
  // Prefer an edit that keeps the field on install, since any other changes what a new cluster gets.
  if (candidate.isKeptOnInstall) return -1;
  const reachesUndeployed = [...candidate.texts.keys()].some((file) => unit.isUsedByUndeployedOverlay(file));
  return 2 * listSharingUnits(unit, candidate).length + Number(reachesUndeployed);
}

function createOmissionGoal(field: RenderedField, { samePaths, isLeftToo }: OmissionRequest): Goal<CandidateEdit> {
  const { unit, object, snapshot, path, keys } = field;
  const parent = valueAtKeyPath(object.value, keys.slice(0, -1));
  // Kustomize leaves a list or map that has lost its last entry, and a manifest may be left with null there.
  const parentsAfter = isMap(parent)
    ? [new Map([...parent].filter(([key]) => key !== keys.at(-1)))]
    : [listAt(parent).toSpliced(Number(keys.at(-1)), 1), null];
  const expectedValues = [
    ...[[path], samePaths].map((paths) => withoutFields(object.value, paths, snapshot.kind.type)),
    ...parentsAfter.map((value) => withValueAtKeyPath(object.value, keys.slice(0, -1), value)),
  ];
  const isExpected = (changed: Pick<AffectedField, "object" | "edited">): boolean =>
    changed.object === object && expectedValues.some((value) => equalValues(value, changed.edited));
  const toEffect = (candidate: CandidateEdit, action: string): Effect => ({
    hazard: "overreach",
    text: `${introduce(candidate)} ${action}`,
  });
  return {
    unit,
    introduce,
    isReached({ candidate: { keepsField, additions = [] }, edited, diff }) {
      if (!hasAdditions(unit, edited, additions)) return false;
      if (keepsField) return isIgnoredByDeployer(field, edited) && changesOnly(diff, () => false);
      return lacksField(field, edited) && (unit.release !== undefined || changesOnly(diff, isExpected));
    },
    isIntended: (changed) =>
      changed.object === object
        ? isExpected(changed) || [path, ...samePaths].some((own) => equalPaths(own, changed.path))
        : changed.after === undefined &&
          changed.snapshot !== undefined &&
          isLeftToo?.(changed.snapshot, changed.path) === true,
    isExact: () => false,
    async judgeDraft(candidate) {
      const verdict = await tryDraft(field, candidate);
      return verdict && (verdict.obstacle === undefined ? missedGoal : toEffect(candidate, verdict.obstacle));
    },
    listEffects(attempt) {
      const obstacle = findOverreach(field, attempt);
      return obstacle === undefined ? [] : [toEffect(attempt.candidate, obstacle)];
    },
  };
}

/** An edit may add and change things, but of other fields it may remove only those that the same line prints. */
function findOverreach(
  field: RenderedField,
  { candidate, diff, otherFields }: Attempt<CandidateEdit>,
): string | undefined {
  const removed = otherFields.find(
    ({ path, after }) => after === undefined && formatShortFieldPath(path.slice(-1)) !== field.name,
  );
  if (removed !== undefined)
    return `remove ${formatShortFieldPath(removed.path)} of ${formatKindAndName(removed.object.value)}`;
  // Taking lines out of a template adds nothing, unless lines of the value stay behind and join another field.
  const joined = otherFields.find(
    (changed) => changed.object === field.object && (changed.after ?? null) !== null && !isMinorSideEffect(changed),
  );
  if (candidate.editsTemplate && joined !== undefined) return `change ${formatShortFieldPath(joined.path)}`;
  return findNewWriter(diff.added.map(({ value }) => value));
}

/** The caller names the generated files. */
function explainFailedOmission({ unit, snapshot, path }: RenderedField, { refusals }: FailedSearch): string {
  const refusal = refusals.find(({ hazard }) => hazard !== "forbiddenFile");
  if (refusal !== undefined) return refusal.text;
  if (unit.release === undefined) return "no edit was found that removes it and nothing else";
  const advice = isWebhookFailurePolicy(snapshot, path) ? ", so the chart must render it on install only" : "";
  return `no value of the chart is known to remove it${advice}`;
}

/** Undefined if the release cannot be patched. */
function omitAfterRendering(scope: SearchScope, field: RenderedField): Promise<SearchResult | undefined> {
  const { unit, object, path } = field;
  const words = describeRemoval(describePatchPlace(unit, object));
  const goal: Goal<CandidateEdit> = {
    unit,
    introduce,
    isReached: ({ edited }) => lacksField(field, edited),
    isIntended: (changed) => changed.object === object && pathsOverlap(changed.path, path),
    isExact: () => true,
  };
  const patches = listPostRendererPatches(toRemovalChanges(field)).map((patch) => ({ ...patch, ...words }));
  return searchPatch(scope, goal, patches);
}

/** Extends an edit without side effects so that it also removes the chart values that it leaves unused. */
async function withoutDeadValues(scope: SearchScope, field: RenderedField, edit: FoundEdit): Promise<FoundEdit> {
  if (edit.keepsField || hasHazard(edit.effects, "otherFields", "needsFlags")) return edit;
  const goal: Goal = {
    unit: edit.edited,
    introduce: () => "removing an unused value would also",
    isReached: ({ diff }) => changesOnly(diff, () => false),
    isIntended: () => false,
    isExact: () => true,
  };
  // A value that no template names any more is unused in other releases too, so a shared file may lose it.
  const rendersTheSame = async (texts: CandidateTexts): Promise<boolean> =>
    !("refusals" in (await searchEdit({ ...scope, policy: "chosen" }, goal, [{ texts }])));
  const { texts, names } = await removeDeadValues(field, edit.texts, rendersTheSame);
  if (names.length === 0) return edit;
  const step = `, and delete the unused ${formatList(names)}`;
  const words =
    edit.removalPlace === undefined
      ? { instruction: edit.instruction + step }
      : describeRemoval(edit.removalPlace + step);
  return { ...edit, ...words, texts };
}

function introduce({ chartValue }: CandidateEdit): string {
  return chartValue === undefined
    ? "the edit that removes it would also"
    : `the chart value ${chartValue} removes it, but would also`;
}

/**
 * Rules out a chart value with one run of Helm, since verifying an edit takes several. Undefined if the value may work.
 * Without an `obstacle`, it does not remove the field.
 */
async function tryDraft(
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
  const obstacle = findNewWriter(draft.objects.filter((value) => findSameObject(unit, value) === undefined));
  return obstacle === undefined ? undefined : { obstacle };
}

/**
 * Words a new autoscaler or workload as an obstacle. A chart that omits a field because it starts a program means that
 * program to set it, which would fight the owner that the field is to be left to.
 */
function findNewWriter(addedObjects: readonly Value[]): string | undefined {
  const writer = addedObjects.find(
    (value) =>
      (valueAt(value, "spec", "scaleTargetRef") ?? valueAt(value, "spec", "template", "spec", "containers")) !==
      undefined,
  );
  return writer === undefined ? undefined : `add ${formatKindAndName(writer)}, which may then set it`;
}

export function findRenderedField(
  unit: RenderedUnit,
  { snapshot, path }: Pick<RenderedField, "snapshot" | "path">,
): RenderedField | undefined {
  const object = findSameObject(unit, snapshot.object.value);
  const keys = toKeyPath(object?.value, path, snapshot.kind.type);
  if (object === undefined || keys === undefined) return undefined;
  const source = findFieldSource(object, path, snapshot.kind.type);
  return { unit, object, snapshot, path, keys, source, name: formatShortFieldPath(path.slice(-1)) };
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
