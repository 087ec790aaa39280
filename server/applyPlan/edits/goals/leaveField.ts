/**
 * "Leave it to its owner" for a field of a rendered unit. The resolutions and the removal of unowned fields both use
 * this.
 */

import { isDeepStrictEqual } from "node:util";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { explainGeneratedFile, isGeneratedFile } from "../../../../shared/manifest/generatedFiles.ts";
import { findDefaultOfLiveField } from "../../../../shared/ownership/model/defaults.ts";
import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { findContestedField } from "../../../../shared/ownership/prediction/contestedFields.ts";
import { formatShortValue } from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { getOrCompute, memoize } from "../../../../shared/util/collections.ts";
import { formatCount, formatList } from "../../../../shared/util/text.ts";
import {
  type FieldToLeave,
  findResetPrevention,
  getInitialReplicas,
  judgeRemoval,
  listSameFields,
  needsIgnoreRule,
  toWrittenPath,
} from "../../../checks/resolutions/public.ts";
import { isTightenedAfterInstall, isWebhookFailurePolicy } from "../../../checks/rules/public.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import type { Rendering } from "../../../desiredState/render/public.ts";
import { findSameObject } from "../../builds/sameObject.ts";
import type { CandidateEdit } from "../candidate.ts";
import type { SearchScope } from "../goal.ts";
import type { Effect } from "../judge/policy.ts";
import { isRefusedBy, listAffectedNames, selectEffects, toFieldEffects } from "../judge/policy.ts";
import type { SearchResult } from "../search.ts";
import { searchOmittingEdit } from "./omitField.ts";

/** `command` must run before the next apply. */
type LeavingResult = SearchResult<CandidateEdit & { readonly command: AdvisedCommand | undefined }>;

/**
 * Caches searches: editors ask for quick fixes whenever the cursor moves, and a search renders the unit several times.
 */
const getSearchCache = memoize((_rendering: Rendering) => new Map<string, Promise<SearchResult>>());

/** `removedPath` is what the edit takes out, if that is more than the field. */
export async function leaveFieldToOwner(
  scope: SearchScope,
  snapshot: Snapshot,
  field: FieldToLeave,
  removedPath: FieldPath = field.path,
): Promise<LeavingResult> {
  const { knownUnit: unit, earlierTexts, policy } = scope;
  const { path, managers } = field;
  const { command, reset, reasonToKeep } = predictRemoval(snapshot, field);
  const samePaths = listSameFields(snapshot, field).filter(
    (other) => command === undefined && predictRemoval(snapshot, { path: other, managers }).reasonToKeep === undefined,
  );
  const request = {
    snapshot,
    path: toWrittenPath(snapshot, removedPath),
    samePaths,
    reasonToKeep,
    mayPostRender: !isRefusedBy(policy, "needsFlags"),
    isLeftToo: (other: Snapshot, otherPath: FieldPath) => isLeftToo(snapshot, field, other, otherPath),
  };
  const { kind, namespace, name } = snapshot.object;
  const search = (): Promise<SearchResult> => searchOmittingEdit(scope, request);
  const key = JSON.stringify([kind, namespace, name, printPath(removedPath), reasonToKeep, policy]);
  const edit = await (earlierTexts.size === 0 ? getOrCompute(getSearchCache(unit.rendering), key, search) : search());
  if ("reason" in edit) return { reason: mentionGeneratedFiles(unit, snapshot, edit.reason) };
  if (edit.keepsField) return { ...edit, command };
  const effects = reset === undefined ? [] : [reset];
  const conflict = findContestedField(snapshot, path)?.conflict;
  if (conflict !== undefined && isTightenedAfterInstall(snapshot, conflict) && !edit.isKeptOnInstall)
    effects.push({ hazard: "drawback", text: "a new install starts with Fail, before the webhook's server runs" });
  return { ...edit, command, effects: [...effects, ...edit.effects] };
}

/** What the user must accept with an edit that leaves a field. Undefined if there is nothing. */
export function describeLeavingEffects(effects: readonly Effect[]): string | undefined {
  const units = listAffectedNames(selectEffects(effects, "otherUnits"));
  const fields = listAffectedNames(selectEffects(effects, "otherFields"));
  const changes = toFieldEffects([...(units.length > 1 ? [formatCount(units.length, "other")] : units), ...fields]);
  return (
    [...selectEffects(effects, "drawback", "losesValue"), ...changes].map(({ text }) => text).join(", and ") ||
    undefined
  );
}

/** Whether the same managers contest a field of another object, and that field can be left out like this one. */
function isLeftToo(snapshot: Snapshot, field: FieldToLeave, other: Snapshot, path: FieldPath): boolean {
  const conflict = findContestedField(other, path)?.conflict;
  const names = field.managers.map(({ manager }) => manager);
  if (conflict === undefined || !conflict.managers.every(({ manager }) => names.includes(manager))) return false;
  const { command, reasonToKeep, reset } = predictRemoval(other, conflict);
  return (command ?? reasonToKeep) === undefined && isDeepStrictEqual(reset, predictRemoval(snapshot, field).reset);
}

/** Adds to the reason for a missing edit that the files which would usually get it are generated. */
function mentionGeneratedFiles(unit: RenderedUnit, snapshot: Snapshot, reason: string): string {
  const origin = findSameObject(unit, snapshot.object.value)?.sources.get("")?.file;
  const valuesFiles = unit.release?.values.filter((values) => typeof values === "string") ?? [];
  const generatedFiles = [
    ...new Set([origin ?? unit.path, unit.path, unit.unit.declaredAt.file, ...valuesFiles]),
  ].filter((file) => isGeneratedFile(unit.rendering.files.get(file)));
  return generatedFiles.length === 0
    ? reason
    : `${reason}, and ${formatList(generatedFiles.map(explainGeneratedFile))}`;
}

interface RemovalPrediction {
  readonly command?: AdvisedCommand;
  /** What the first apply without the field does to its live value. */
  readonly reset?: Effect;
  readonly reasonToKeep?: string;
}

function predictRemoval(snapshot: Snapshot, field: FieldToLeave): RemovalPrediction {
  const { applier } = snapshot;
  const { need, loss } = judgeRemoval(snapshot, field);
  if (need !== undefined) return { reasonToKeep: need };
  const isLive = valueAtPath(getUpToDateLiveObject(snapshot.live), field.path, snapshot.kind.type) !== undefined;
  if (isLive && needsIgnoreRule(snapshot, field)) return { reasonToKeep: "a new cluster would lack its items" };
  if (loss === undefined) return {};
  // Helm 3 deletes what its last manifest had and the new one lacks, whoever holds it, and no option prevents that.
  if (loss.refill !== undefined && applier.decided && applier.with === "helm3")
    return describeResetByHelm3(snapshot, field, loss.refill);
  const command = loss.isPreventable ? findResetPrevention(snapshot, field.path)?.command : undefined;
  return command === undefined ? { reasonToKeep: loss.text } : { command };
}

function describeResetByHelm3(snapshot: Snapshot, field: FieldToLeave, refill: "atOnce" | "later"): RemovalPrediction {
  const { path } = field;
  if (refill === "atOnce") {
    // The API server's default puts the same policy back.
    if (isWebhookFailurePolicy(snapshot, path)) return {};
    const text = `Helm 3 resets it to ${getInitialReplicas(snapshot, field) ?? "empty"} once`;
    return { reset: { hazard: "drawback", text } };
  }
  const fieldDefault = findDefaultOfLiveField(snapshot, path);
  const change =
    typeof fieldDefault === "string" ? "deletes it" : `resets it to ${formatShortValue(fieldDefault.value)}`;
  return { reset: { hazard: "losesValue", text: `Helm 3 ${change} once, until its owner sets it again` } };
}
