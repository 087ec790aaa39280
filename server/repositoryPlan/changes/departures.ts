/**
 * Lists the objects that a unit has in the base revision, and is not known to have in the head. They are the rows of
 * `baseRows.ts`. Only renderings and files are read, so no prediction can hide one.
 */

import { couldBeManifest } from "../../../shared/manifest/couldBeManifest.ts";
import type { DeletionDoubt } from "../../../shared/ownership/model/deletion.ts";
import { unrenderedPartCondition } from "../../applyPlan/analysis/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import {
  type ApplyUnit,
  getIdentityWithoutHash,
  getObjectId,
  indexObjectKeys,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { toWorkingTreePath } from "../../io/files/public.ts";
import type { Sides } from "./changedInputs.ts";
import type { DeployedObject, UnitContent } from "./deployedObjects.ts";
import { isHookOfUnit, type ObjectVersion, type ObjectVersions } from "./objectVersions.ts";
import { isUnreadableText } from "./unreadableInputs.ts";

export interface Departure extends DeployedObject {
  /** Set if the head may have the object, in a part that was not rendered or read. */
  readonly doubt?: DeletionDoubt | undefined;
}

/** Subtracts the head's content from the base's, for a unit whose deployer keeps an inventory. */
export function listInventoryDepartures(
  { head, revision }: Sides,
  plan: Plan,
  before: UnitContent,
  after: UnitContent,
): readonly Departure[] {
  const ids = listIds(after);
  const identities = new Set(after.objects.map(getIdentity));
  const isReplaced = createReplacementTest(plan, after.objects);
  const getTemplateId = ({ key, file = "" }: DeployedObject): string =>
    `${key.kind} ${toWorkingTreePath(revision, file)}`;
  const templateIds = new Set(after.objects.map(getTemplateId));
  const unrenderedTemplateIds = new Set(after.objects.filter(({ origin }) => origin === "template").map(getTemplateId));
  const isSameRelease = identifyRelease(before.unit) === identifyRelease(after.unit);

  function isStillDeployed(object: DeployedObject): boolean {
    // An unrendered template's object names are unknown, so its objects are matched by kind and file.
    if (object.origin === "template")
      return isSameRelease && (ids.has(getObjectId(object.key)) || templateIds.has(getTemplateId(object)));
    return identities.has(getIdentity(object)) || (object.hiddenIdentity === undefined && isReplaced(object.key));
  }

  /** Whether the object's source is among what the head did not render. */
  function mayBeUnrendered(object: DeployedObject): boolean {
    const { file, origin } = object;
    if (origin === "template") return false;
    const headFile = file && toWorkingTreePath(revision, file);
    const isFromElsewhere = headFile === undefined || headFile === file || /\.tgz(?:$|[\\/])/.test(headFile);
    return (
      (isSameRelease && unrenderedTemplateIds.has(getTemplateId(object))) ||
      (isFromElsewhere ? after.outcome !== "complete" : isUnreadableText(head.inputTexts.get(headFile) ?? ""))
    );
  }

  function createDoubt({ file = "" }: DeployedObject): DeletionDoubt {
    const { gaps } = plan;
    const { cause, reason, nextStep } = gaps.find((gap) => gap.file === toWorkingTreePath(revision, file)) ??
      gaps.find(({ isAboutDeletions }) => !isAboutDeletions) ?? {
        cause: "unknown-input",
        reason: "it was not rendered",
      };
    const gap = { cause, reason, ...(nextStep && { nextStep }) };
    return { gap, condition: unrenderedPartCondition, isSignOfChange: true };
  }

  return before.objects
    .filter((object) => !isStillDeployed(object))
    .map((object) => (mayBeUnrendered(object) ? { ...object, doubt: createDoubt(object) } : object));
}

/**
 * Lists the departed objects that no inventory has: all that kubectl applies, and otherwise the hooks and a chart's
 * `crds` folder. Nothing deletes them.
 */
export function listUntrackedDepartures(
  { head }: Sides,
  plan: Plan,
  { differences }: ObjectVersions,
  keepsInventory: boolean,
): readonly ObjectVersion[] {
  const isReplaced = createReplacementTest(
    plan,
    [...differences.values()].flatMap(({ after }) => after),
  );
  const filesWithGaps = new Set([...plan.gaps, ...plan.outOfScope].map(({ file }) => file));
  /** A file that the head cannot read has a gap of its own, and may still hold its objects. */
  function isUnreadable(file = ""): boolean {
    const text = head.inputTexts.get(file) ?? "";
    return isUnreadableText(text) || (filesWithGaps.has(file) && !couldBeManifest(text));
  }
  return [...differences.values()]
    .flatMap(({ before, after }) => (after.length === 0 ? (before.at(-1) ?? []) : []))
    .filter(({ extra, value }) => !keepsInventory || extra === "crd" || isHookOfUnit(plan.unit, value))
    .filter(({ key, file }) => !isReplaced(key) && !isUnreadable(file));
}

/**
 * Returns a test for whether an object only gets another hash suffix, or a namespace that is written out in place of
 * the default one.
 */
function createReplacementTest({ objects }: Plan, headObjects: readonly ObjectVersion[]): (key: ObjectKey) => boolean {
  const sentObjects = objects.filter(({ removal }) => removal === undefined);
  const existingKeys = indexObjectKeys(
    sentObjects.flatMap(({ object, action }) => (action === "create" ? [] : object)),
  );
  const getUnhashedId = (key: ObjectKey): string => `${key.namespace} ${getIdentityWithoutHash(key)}`;
  const unhashedIds = new Set(headObjects.map(({ key }) => getUnhashedId(key)));
  return (key) => existingKeys.has(key) || unhashedIds.has(getUnhashedId(key));
}

function identifyRelease({ source }: ApplyUnit): string {
  return source.kind === "chart" ? `${source.release.namespace} ${source.release.name}` : "";
}

/** Unlike the object's ID, this tells objects with masked names apart. */
export function getIdentity({ key, hiddenIdentity = "" }: DeployedObject): string {
  return `${getObjectId(key)} ${hiddenIdentity}`;
}

export function listIds({ objects }: UnitContent): ReadonlySet<string> {
  return new Set(objects.map(({ key }) => getObjectId(key)));
}
