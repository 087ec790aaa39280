/**
 * The judge's third stage: analyzes the objects that a finished change alters. An edit is made for one object, but one
 * of a value, a template or a base may reach all others.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { splitDocuments } from "../../../../shared/manifest/documents.ts";
import { containsMaskToken } from "../../../../shared/masking/tokens.ts";
import { listIgnoredPaths, withLookedUpValues } from "../../../../shared/ownership/model/ignoredFields.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { formatObjectKey } from "../../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { causesNewError, causesNewFailure } from "../../../checks/resolutions/public.ts";
import type { Consequence } from "../../../checks/rules/public.ts";
import { doesAnyRuleReportFailure } from "../../../checks/rules/public.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import type { NeededFlags } from "../../../desiredState/render/public.ts";
import { isSameJson } from "../../../io/caching/graph.ts";
import { listObjectsOfFile } from "../../analysis/fileObjects.ts";
import { findSameObject } from "../../builds/sameObject.ts";
import type { LocatedObject } from "../../openFiles/openFile.ts";
import { getPlanFileName } from "../../plan/fragment.ts";
import type { Change } from "../../types/change.ts";
import type { ObjectEffects } from "../../types/resolutions.ts";
import type { CandidateTexts } from "../candidate.ts";
import { listEditedTexts } from "../change.ts";
import { isDerivedField, listDifferingValues, pairByKey } from "../compareRenderings.ts";
import { renderScope, simulateEditedFile } from "../editedScope.ts";
import { readIgnorePolicy } from "../goals/omitField.ts";
import { fetchPendingLiveObjects } from "../liveReads.ts";
import { type FixScope, hasUnitToEdit } from "../scope.ts";
import type { UnitObject } from "../unitObjects.ts";
import { getSnapshot } from "../unitObjects.ts";
import type { Effect, Hazard } from "./policy.ts";
import { findRefusedEffect, toFieldEffects } from "./policy.ts";
import { judgeNeededFlags } from "./rendering.ts";
import { judgeTexts } from "./texts.ts";

/**
 * "renamed": the object has a generated name that changed with its content. "given-up": a choice takes the object out
 * of its release, and leaves it in the cluster.
 */
export type EditedSnapshot = Snapshot | "renamed" | "given-up";

/** A scope after the edits: its new rendering, or a way to find the objects of its edited text. */
export type EditedScope = RenderedUnit | ((object: LocatedObject) => Snapshot | undefined);

export interface EditedObjects {
  readonly scopes: ReadonlyMap<FixScope, EditedScope>;
  /** The snapshot after the edits, for each object that the edits affect. */
  readonly snapshots: ReadonlyMap<UnitObject, EditedSnapshot>;
  /** The objects that only the edited unit has. */
  readonly created: readonly ObjectEffects[];
  readonly neededFlags?: NeededFlags | undefined;
  readonly effects: readonly Effect[];
}

const unedited: EditedObjects = { scopes: new Map(), snapshots: new Map(), created: [], effects: [] };

/** The `givenUp` objects may leave the rendering. */
export async function judgeObjects(
  objects: readonly UnitObject[],
  { files, targetIds }: Pick<Change, "files" | "targetIds">,
  givenUp: ReadonlySet<UnitObject>,
): Promise<EditedObjects> {
  const effects = [...judgeTexts(files, ...new Set(objects.flatMap(({ scope }) => scope.build?.rendering ?? [])))];
  if (findRefusedEffect(effects, "chosen")) return { ...unedited, effects };
  const scopes = new Map<FixScope, EditedScope>();
  const snapshots = new Map<UnitObject, EditedSnapshot>();
  const created: ObjectEffects[] = [];
  let neededFlags: NeededFlags | undefined;
  const texts = listEditedTexts(files);
  const objectsByScope = texts.size === 0 ? [] : [...groupBy(objects, ({ scope }) => scope)];
  const plainPaths = new Set(
    objectsByScope.flatMap(([{ build, file }]) => (build === undefined ? getPlanFileName(file) : [])),
  );
  // An edited file that is not one of the plain manifests requires a new rendering. Such a file is either a source of
  // the rendering, or declares the deployer, whose policy also applies to plain manifests.
  const editsOtherFiles = [...texts.keys()].some((path) => !plainPaths.has(path));
  for (const [scope, scopeObjects] of objectsByScope) {
    const isRendered = editsOtherFiles && hasUnitToEdit(scope);
    const edited = isRendered
      ? await readRenderedScope(scope, scopeObjects, texts, givenUp)
      : readPlainScope(scope, scopeObjects, texts);
    effects.push(...edited.effects);
    for (const [object, snapshot] of edited.snapshots) snapshots.set(object, snapshot);
    for (const [key, editedScope] of edited.scopes) scopes.set(key, editedScope);
    created.push(...edited.created);
    neededFlags ??= edited.neededFlags;
  }
  effects.push(...judgeNeededFlags({ neededFlags }));
  for (const [object, after] of snapshots)
    if (!targetIds.has(object.located.summary.id)) effects.push(...judgeOtherObject(object, after));
  return { scopes, snapshots, created, neededFlags, effects };
}

function judgeOtherObject(object: UnitObject, after: EditedSnapshot): readonly Effect[] {
  const before = getSnapshot(object);
  if (before === undefined || typeof after === "string") return [];
  const name = formatObjectKey(object.planned.object);
  if (causesNewError(before, after)) {
    const harm = causesNewFailure(before, after) ? "fail" : "lose data";
    return [{ hazard: "newFailure", text: `its edit would make the apply of ${name} ${harm}` }];
  }
  const fields = listDifferingValues(before.object.value, after.object.value, before);
  return toFieldEffects(fields.every(({ path }) => isDerivedField(path)) ? [] : [name]);
}

function stopAt(hazard: Hazard, text: string): EditedObjects {
  return { ...unedited, effects: [{ hazard, text }] };
}

function readPlainScope(scope: FixScope, objects: readonly UnitObject[], texts: CandidateTexts): EditedObjects {
  const { context, file, build } = scope;
  const text = build === undefined ? texts.get(getPlanFileName(file)) : undefined;
  const snapshots = new Map<UnitObject, Snapshot>();
  if (text === undefined) return unedited;
  const unchangedTexts = new Set(splitDocuments(text).map((document) => document.text));
  const findEdited = simulateEditedFile(context.analysis, file, text);
  for (const object of objects.filter(({ located }) => !unchangedTexts.has(located.yamlDocument.text))) {
    const snapshot = findEdited(object.located)?.snapshot;
    if (snapshot !== undefined) snapshots.set(object, snapshot);
  }
  return { ...unedited, scopes: new Map([[scope, (object) => findEdited(object)?.snapshot]]), snapshots };
}

async function readRenderedScope(
  scope: FixScope,
  objects: readonly UnitObject[],
  texts: CandidateTexts,
  givenUp: ReadonlySet<UnitObject>,
): Promise<EditedObjects> {
  const { analysis, builds } = scope.context;
  const unit = await renderScope(scope, texts);
  if (unit === undefined || unit.rendering.refusal !== undefined)
    return stopAt("missedGoal", "the edited files could not be rendered");
  return builds.withTemporaryBuild(unit, undefined, async ({ file }): Promise<EditedObjects> => {
    const { counterparts, renamed, added } = pairByKey(
      new Map(objects.map((object) => [object, object.located.summary.key])),
      new Map(listObjectsOfFile(analysis, file).map((located) => [located, located.summary.key])),
    );
    const unmatched = [...added, ...[...renamed].flatMap((object) => counterparts.get(object) ?? [])];
    const isDeployedAlike = scope.build && createDeployerComparison(scope.build, unit);
    // An edit leaves most objects of a unit as they are, and analyzing those again would take longer than rendering.
    const changed = objects
      .map((object) => ({ object, counterpart: renamed.has(object) ? undefined : counterparts.get(object) }))
      .filter(
        ({ object, counterpart }) =>
          counterpart?.yamlDocument.text !== object.located.yamlDocument.text || !isDeployedAlike?.(object),
      );
    await fetchPendingLiveObjects(scope.context, file, [
      ...changed.flatMap(({ counterpart }) => counterpart ?? []),
      ...unmatched,
    ]);
    const snapshots = new Map<UnitObject, EditedSnapshot>();
    for (const { object, counterpart } of changed) {
      const before = getSnapshot(object);
      const after = counterpart && analysis.getSnapshot(counterpart);
      if (counterpart === undefined) snapshots.set(object, givenUp.has(object) ? "given-up" : "renamed");
      else if (before !== undefined && after !== undefined && !isAppliedAlike(before, after))
        snapshots.set(object, withEarlierMasks(before, after));
    }
    const dropped = objects.find((object) => !counterparts.has(object) && !givenUp.has(object));
    if (dropped !== undefined)
      return stopAt("deletion", `its edit would also remove ${formatObjectKey(dropped.planned.object)}`);
    const refused = unmatched.find((located) => isRefusedAddition(scope, analysis.getSnapshot(located)));
    if (refused !== undefined)
      return stopAt("newFailure", `its edit would add ${formatObjectKey(refused.summary.key)}, whose apply would fail`);
    const newObjects = unmatched.filter((located) => analysis.getSnapshot(located)?.live.state === "absent");
    const created = newObjects.map(({ summary }) => ({ object: summary.key, consequences: [creation] }));
    return {
      scopes: new Map([[scope, unit]]),
      snapshots,
      created,
      neededFlags: unit.rendering.neededFlags,
      effects: [],
    };
  });
}

/**
 * A snapshot masks the live values under its placeholders. An edit that removes a placeholder must not uncover that
 * value, which would also count as a change of it.
 */
function withEarlierMasks({ live, filledTexts }: Snapshot, after: Snapshot): Snapshot {
  const [masked, uncovered] = [live, after.live].map(getUpToDateLiveObject);
  if (masked === undefined || uncovered === undefined || !containsMaskToken(masked) || equalValues(masked, uncovered))
    return after;
  return { ...after, live, ...(filledTexts && { filledTexts }) };
}

/** Returns a test for whether the deployers of two renderings ignore the same fields of an object. */
function createDeployerComparison(before: RenderedUnit, after: RenderedUnit): (object: UnitObject) => boolean {
  if (equalValues(before.deployer?.value ?? null, after.deployer?.value ?? null)) return () => true;
  return (object) => {
    const snapshot = getSnapshot(object);
    return snapshot !== undefined && isSameJson(readIgnorePolicy(before, snapshot), readIgnorePolicy(after, snapshot));
  };
}

/** Whether the object is one that only the edited chart renders, and that cannot be applied. */
function isRefusedAddition({ build }: FixScope, snapshot: Snapshot | undefined): boolean {
  if (build?.release === undefined || snapshot === undefined || findSameObject(build, snapshot.object.value))
    return false;
  return doesAnyRuleReportFailure(snapshot);
}

const creation: Consequence = { category: "value", path: [], text: "creates the object" };

function isAppliedAlike(before: Snapshot, after: Snapshot): boolean {
  const printIgnoredPaths = (snapshot: Snapshot): string =>
    listIgnoredPaths(snapshot)
      .map((path) => `${printPath(path)} ${snapshot.policy?.ignore?.liveValuePatchType}`)
      .join();
  return (
    equalValues(withLookedUpValues(before), withLookedUpValues(after)) &&
    printIgnoredPaths(before) === printIgnoredPaths(after)
  );
}
