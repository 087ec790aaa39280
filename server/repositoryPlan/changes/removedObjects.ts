/**
 * Accounts for each object that the base renders and the head does not, in case the prediction missed it. Each such
 * object is reported as deleted, as possibly deleted, as left behind in the cluster, or as a gap.
 */

import { couldBeManifest } from "../../../shared/manifest/couldBeManifest.ts";
import { isLockedByGitCrypt } from "../../../shared/manifest/gitCrypt.ts";
import { isLfsPointer } from "../../../shared/manifest/gitLfs.ts";
import { nameContainsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import type { PrunedObject } from "../../../shared/ownership/model/applyPolicy.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { getOrCompute, groupBy } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import { createObjectFinding, withFinding } from "../../applyPlan/plan/public.ts";
import type { Gap, Plan, PlannedObject, RuleSettings, UnappliedChange } from "../../applyPlan/types/public.ts";
import { describePrunedObjects, removesObject } from "../../checks/rules/public.ts";
import {
  getIdentityWithoutHash,
  getObjectId,
  getRepositoryRelativeName,
  getToolProfile,
  indexObjectKeys,
  resolvePrunedObjects,
  type SourceLocation,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { withNote } from "../ordering/model.ts";
import type { Sides } from "./changedInputs.ts";
import { judgeDataInChange } from "./dataKinds.ts";
import { isHookOfUnit, type ObjectVersion, type ObjectVersions, readWrittenObjects } from "./objectVersions.ts";
import { type DiffRequest, withRenderedDiff } from "./renderedDiff.ts";

export interface RemovalContext extends DiffRequest {
  readonly sides: Sides;
  /** Whether the cluster is simulated from the base revision. */
  readonly isSimulated: boolean;
  /** Whether the plan should cover every object of its unit, and not only a selection. */
  readonly isWhole: boolean;
  /** Whether another unit gains the object. */
  isMoved(key: ObjectKey): Promise<boolean>;
}

export async function reportRemovedObjects(
  plan: Plan,
  versions: ObjectVersions,
  context: RemovalContext,
): Promise<Plan> {
  const { unit } = plan;
  const removed = context.isWhole ? listRemovedObjects(plan, versions) : [];
  if (removed.length === 0) return plan;
  const indexRemovals = (isKept: boolean) =>
    indexObjectKeys(
      plan.objects.flatMap(({ object, removal, action }) =>
        removal && isKept === (action === "unchanged") ? object : [],
      ),
    );
  const deletedKeys = indexRemovals(false);
  const keptKeys = indexRemovals(true);
  const objects = [...plan.objects];
  const gaps = [...plan.gaps];
  const unapplied = [...(plan.unapplied ?? [])];
  const leftByKubectl: ObjectVersion[] = [];
  const undeletedNames: string[] = [];
  const isStillWritten = createStillWrittenTest(context.sides);
  const filesWithGaps = new Set([...plan.gaps, ...plan.outOfScope].map(({ file }) => file));
  /** A file that the head cannot read has a gap of its own, and may still hold its objects. */
  function isUnreadable(file = ""): boolean {
    const text = context.sides.head.inputTexts.get(file) ?? "";
    return isUnreadableText(text) || (filesWithGaps.has(file) && !couldBeManifest(text));
  }
  for (const version of removed) {
    const { key, value, extra } = version;
    const isChartCrd = extra === "crd";
    const mayBeLeftOut = versions.missingKinds === "any" || versions.missingKinds.includes(key.kind);
    if (deletedKeys.has(key) || isUnreadable(version.file) || (mayBeLeftOut && isStillWritten(version))) continue;
    const change = toUnappliedRemoval(plan, version);
    if (keptKeys.has(key)) unapplied.push(change);
    else if (!getToolProfile(unit).keepsInventory) leftByKubectl.push(version);
    else if (isChartCrd || isHookOfUnit(unit, value))
      unapplied.push({
        ...change,
        note: `${unit.name} no longer has ${isChartCrd ? "" : "the hook "}${formatObjectKey(key)}`,
      });
    else if (await context.isMoved(key)) continue;
    // The inventory of a real cluster shows nothing to prune here. The cluster may never have had the object.
    else if (!context.isSimulated && !mayBeLeftOut) undeletedNames.push(formatObjectKey(key));
    else {
      const deletion = context.isSimulated && mayBeLeftOut ? planDeletionBesideGap(plan, version, context) : undefined;
      const reason = resolvePrunedObjects({ controller: unit.deployer }, [value])[0]?.notPrunedReason;
      if (deletion === "kept") unapplied.push(change);
      else if (deletion !== undefined) objects.push(deletion);
      else if (reason !== undefined && context.isSimulated && !nameContainsPlaceholder(key.name))
        unapplied.push({
          ...change,
          note: `${unit.name} no longer has ${formatObjectKey(key)}, which stays in the cluster: ${reason}`,
        });
      else if (!nameContainsPlaceholder(key.name) || plan.gaps.length === 0)
        gaps.push(describeUnpredictedRemoval(plan, key));
    }
  }
  unapplied.push(...noteLeftByKubectl(plan, leftByKubectl, context.sides));
  const note = `${unit.name} no longer has ${formatList(undeletedNames)}, for which no deletion is predicted`;
  return withNote(
    { ...plan, objects, gaps, ...(unapplied.length > 0 && { unapplied }) },
    undeletedNames.length === 0 ? undefined : note,
  );
}

/**
 * Lists the objects that only the base renders. Leaves out one whose name only gets another hash suffix, or whose
 * namespace only changes between explicit and default.
 */
function listRemovedObjects({ objects }: Plan, { differences }: ObjectVersions): readonly ObjectVersion[] {
  const sentObjects = objects.filter(({ removal }) => removal === undefined);
  const sentIds = new Set(sentObjects.map(({ object }) => getObjectId(object)));
  const existingKeys = indexObjectKeys(
    sentObjects.flatMap(({ object, action }) => (action === "create" ? [] : object)),
  );
  const getUnhashedId = (key: ObjectKey): string => `${key.namespace} ${getIdentityWithoutHash(key)}`;
  const unhashedIds = new Set(
    [...differences.values()].flatMap(({ after }) => after.map(({ key }) => getUnhashedId(key))),
  );
  return [...differences].flatMap(([id, { before, after }]) => {
    const version = before.at(-1);
    if (version === undefined || after.length > 0 || sentIds.has(id)) return [];
    return existingKeys.has(version.key) || unhashedIds.has(getUnhashedId(version.key)) ? [] : version;
  });
}

/**
 * Returns a test for whether an object is still in its file. If a partial rendering lacks such an object, it has a gap
 * and is not removed.
 */
function createStillWrittenTest({ head }: Sides): (version: ObjectVersion) => boolean {
  const namesByFile = new Map<string, ReadonlySet<string>>();
  function listNames(file: string): ReadonlySet<string> {
    const text = head.catalog.findUnitsUsing(file).length === 0 ? undefined : head.inputTexts.get(file);
    return new Set(readWrittenObjects(text ?? "", file).map(({ key }) => `${key.kind} ${key.name}`));
  }
  return ({ key, file }) =>
    file !== undefined && getOrCompute(namesByFile, file, () => listNames(file)).has(`${key.kind} ${key.name}`);
}

function toUnappliedRemoval({ unit }: Plan, { key, file = unit.declaredAt.file }: ObjectVersion): UnappliedChange {
  return { object: key, file, change: "removed" };
}

export const unrenderedPartCondition = "It stays only if the part that was not rendered defines it too";

/**
 * Plans a deletion as only possible, because an unrendered part, such as a remote base, could define the object too.
 * Undefined if the deployer is not known.
 */
function planDeletionBesideGap(
  { unit }: Plan,
  version: ObjectVersion,
  context: RemovalContext,
): PlannedObject | "kept" | undefined {
  const [pruned] = resolvePrunedObjects({ controller: unit.deployer }, [version.value]);
  if (pruned === undefined) return undefined;
  if (pruned.notPrunedReason !== undefined) return "kept";
  const dataImpact = judgeDataInChange(context.sides, version.value, [unit.declaredAt.file, version.file]);
  const deletion = { ...pruned, dataImpact, key: version.key, race: unrenderedPartCondition };
  const planned = planPossibleDeletion(
    deletion,
    unit.declaredAt,
    context.sides.head.getRuleConfig(unit.declaredAt.file),
  );
  return withRenderedDiff(planned, version, undefined, context);
}

export interface PossibleDeletion extends PrunedObject {
  readonly key: ObjectKey;
  /** The deployer object whose deletion cascades to this object. */
  readonly owner?: ObjectKey;
  readonly race: string;
}

/** Without `settings`, the deletion gets no finding. */
export function planPossibleDeletion(
  deletion: PossibleDeletion,
  location: SourceLocation,
  settings: RuleSettings | undefined,
): PlannedObject {
  const planned: PlannedObject = {
    object: deletion.key,
    action: "delete",
    timing: { when: "maybe", cause: "race" },
    removal: { owner: deletion.owner, sparedBy: undefined, successor: undefined, cascades: deletion.cascades === true },
    findings: [],
    ...location,
  };
  return withFinding(
    planned,
    settings && createObjectFinding(planned, removesObject, describePrunedObjects([deletion], undefined), settings),
  );
}

/** Whether a text is a Git LFS pointer or locked by git-crypt, so that the file's objects cannot be read. */
export function isUnreadableText(text: string): boolean {
  return isLfsPointer(text) || isLockedByGitCrypt(text);
}

function describeUnpredictedRemoval({ unit }: Plan, key: ObjectKey): Gap {
  return {
    cause: "unknown-input",
    kinds: [key.kind],
    reason: `${formatObjectKey(key)} is no longer in the files, and whether it is deleted could not be predicted`,
    nextStep: "Compare with your deployment tool's own diff",
    ...unit.declaredAt,
  };
}

/**
 * kubectl prunes nothing. A unit of plain manifests has no name of its own, so the note names the file that had the
 * objects.
 */
function noteLeftByKubectl(
  plan: Plan,
  versions: readonly ObjectVersion[],
  { revision }: Sides,
): readonly UnappliedChange[] {
  const { source, name } = plan.unit;
  const getSubject = ({ file }: ObjectVersion): string =>
    source.kind === "files" && file !== undefined ? getRepositoryRelativeName(file, [revision.root]) : name;
  return [...groupBy(versions, getSubject)].flatMap(([subject, group]) => {
    const note = `${subject} no longer has ${formatList(group.map(({ key }) => formatObjectKey(key)))}, which kubectl apply does not delete`;
    return group.map((version) => ({ ...toUnappliedRemoval(plan, version), note }));
  });
}
