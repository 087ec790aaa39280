/**
 * Says what became of each changed file. Invariant: a file that could be deployment input counts as shown or as without
 * effect only if a unit that reads it was built. Whatever else happens to it, it is listed.
 */

import path from "node:path";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { couldBeManifest } from "../../../shared/manifest/couldBeManifest.ts";
import { isLockedByGitCrypt } from "../../../shared/manifest/gitCrypt.ts";
import { isLfsPointer } from "../../../shared/manifest/gitLfs.ts";
import { groupBy, memoize } from "../../../shared/util/collections.ts";
import { willUnitFail } from "../../applyPlan/plan/public.ts";
import type { ChangedFile, FileAccountRequest, Plan, PlanAction, PlannedObject } from "../../applyPlan/types/public.ts";
import {
  type ApplyUnit,
  getRepositoryRelativeName,
  type NotCheckedReason,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import {
  couldBeDeploymentInput,
  findInputRefusal,
  findStats,
  hasDeploymentInputName,
  readTextFile,
  toMountPath,
} from "../../io/files/public.ts";
import { flatMapUnits } from "../planner/concurrency.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import type { UnitChanges } from "./affectedUnits.ts";
import { findPossibleCascade } from "./baseLosses.ts";
import { hasWrittenObjects } from "./buildRecords.ts";
import type { Sides } from "./changedInputs.ts";
import { createFileReaderFinder, type FileReaders } from "./fileReaders.ts";
import { listDifferences, readWrittenObjects } from "./objectVersions.ts";
import { findUncheckedParts, type UncheckedPart, type UncheckedParts } from "./uncheckedParts.ts";

type Verdict = Pick<ChangedFile, "status" | "cause" | "reason" | "isCountedInPlan">;
type ObjectChanges = Pick<ChangedFile, "gains" | "loses" | "edits">;

/**
 * A file's content in the base or the head revision. `text` is undefined if reading the file is not allowed or fails.
 */
type FileSide = { readonly text: string | undefined } | undefined;

/** Undefined if a side of the file cannot be read, so that any of its objects may have changed. */
type ListObjectChanges = () => ObjectChanges | undefined;

const noObjectChanges: ObjectChanges = { gains: [], loses: [], edits: [] };

interface FileWithText {
  readonly entry: ChangedFile;
  readonly text: string | undefined;
}

const unread: Verdict = {
  status: "unread",
  cause: "undeployed",
  reason: "nothing in this repository is known to deploy it",
};
/** If several units read a file, the status that is earliest in this list wins. Each plan still has its own gaps. */
const statusOrder: readonly ChangedFile["status"][] = ["shown", "notChecked", "outOfScope", "noEffect", "unread"];

export async function accountForFiles(
  sides: Sides,
  changes: UnitChanges,
  request: FileAccountRequest,
): Promise<readonly ChangedFile[]> {
  const { head, base, revision } = sides;
  const { plans, isInScope, accepted = [] } = request;
  const plansById = new Map(plans.map((plan) => [plan.unit.id, plan]));
  const gapsByFile = groupBy(
    plans.flatMap(({ gaps }) => gaps),
    ({ file }) => file,
  );
  const findReaders = createFileReaderFinder(sides, changes, plans);

  const findParts = memoize(async (plan: Plan) =>
    findUncheckedParts(sides, plan, await changes.records.findVersions(plan.unit)),
  );

  async function judgeByUnit(unit: ApplyUnit, file: string, listObjectChanges: ListObjectChanges): Promise<Verdict> {
    if (head.selections.get(unit.id)?.isUnused) return unread;
    const { id, source } = unit;
    if (!changes.affectedIds.has(id))
      return source.kind === "unavailable"
        ? { status: "notChecked", cause: source.cause, reason: source.reason }
        : { status: "noEffect" };
    const plan = plansById.get(id);
    if (plan !== undefined) return judgeByPlan(sides, plan, file, listObjectChanges, findParts);
    // In a sharded run, a unit without a plan here is reported by another shard.
    return request.isShard
      ? { status: "shown" }
      : { status: "notChecked", cause: "internal-error", reason: `${unit.name} was not planned` };
  }

  /** Undefined if no unit reads the file and no plan has a gap in it. */
  async function judgeByUnits(
    file: string,
    { readers, removedUnit }: FileReaders,
    listObjectChanges: ListObjectChanges,
  ): Promise<Verdict | undefined> {
    const verdicts = await flatMapUnits(readers, async (unit) => [await judgeByUnit(unit, file, listObjectChanges)]);
    const [verdict] = verdicts.toSorted((a, b) => statusOrder.indexOf(a.status) - statusOrder.indexOf(b.status));
    if (removedUnit?.isShown) return verdict?.status === "notChecked" ? verdict : { status: "shown" };
    // If the file declared the removed unit, report that removal: the verdicts of the other units that read the file do
    // not cover it.
    if (removedUnit !== undefined && (verdict === undefined || removedUnit.isDeclaredHere))
      return describeRemovedUnit(removedUnit.unit, getRepositoryRelativeName(file, [revision.root]));
    const [gap] = gapsByFile.get(file) ?? [];
    return verdict ?? (gap && toGapVerdict(gap));
  }

  /** Undefined if the file is no deployment input. */
  async function accountForFile(file: string): Promise<FileWithText | undefined> {
    if (changes.documentation.has(file) && changes.records.listReaders(file).length === 0) return undefined;
    const name = getRepositoryRelativeName(file, [revision.root]);
    const fileReaders = findReaders(file);
    const { readers, removedUnit, undeclaredUnits, absentUnit } = fileReaders;
    const hasInputName =
      hasDeploymentInputName(name) && !["savedLive", "rules"].includes(head.files.getRole(file).kind);
    const mayBeInput = hasInputName && isInScope(file);
    if (readers.length === 0 && removedUnit === undefined && !mayBeInput) return undefined;
    const [before, after] = await Promise.all([readSide(base, toMountPath(revision, file)), readSide(head, file)]);
    let objectChanges: ObjectChanges | undefined;
    const listObjectChanges: ListObjectChanges = () => (objectChanges ??= compareWrittenObjects(file, before, after));
    function judgeWithoutUnit(): Verdict | undefined {
      if (!mayBeInput || ![before, after].some((side) => side && couldBeDeploymentInput(name, side.text)))
        return undefined;
      return absentUnit === undefined ? unread : describeAbsentUnit(absentUnit);
    }
    const verdict = (await judgeByUnits(file, fileReaders, listObjectChanges)) ?? judgeWithoutUnit();
    if (verdict === undefined) return undefined;

    const change = before === undefined ? "added" : after === undefined ? "deleted" : "changed";
    const entry = { file, change, ...verdict } as const;
    const text = (after ?? before)?.text;
    if (verdict.status === "shown" || verdict.status === "noEffect") return { entry, text };
    const { deploymentInput, outOfScope = [] } = head.files.getRules(file) ?? {};
    const isExcluded =
      deploymentInput === false || (readers.length === 0 && !hasInputName && !removedUnit?.isDeclaredHere);
    if (isExcluded && !verdict.isCountedInPlan) return undefined;
    const isAccepted = [...accepted, ...outOfScope].some((cause) => cause === verdict.cause);
    const cascade = await findPossibleCascade(base, undeclaredUnits);
    return {
      entry: {
        ...entry,
        ...(listObjectChanges() ?? noObjectChanges),
        ...(cascade && { cascade }),
        ...(isAccepted && { status: "outOfScope" }),
      },
      text,
    };
  }

  const entries: FileWithText[] = [];
  for (const file of revision.changedFiles) {
    const entry = await accountForFile(file);
    if (entry !== undefined) entries.push(entry);
  }
  return markRenamedFiles(entries);
}

/** Summarizes a plan's changes and gaps. Memoized, since thousands of changed files may belong to one plan. */
const outlinePlan = memoize((plan: Plan) => {
  const { objects, gaps, outOfScope, leftOut, unapplied = [] } = plan;
  const isShown = ({ action, hook }: PlannedObject): boolean =>
    !["unchanged", "notChecked", "outOfScope"].includes(action) && hook?.isCounted !== false;
  const listReasons = (wantedAction: PlanAction) =>
    objects.flatMap(({ action, notChecked, file }) =>
      action === wantedAction && notChecked ? { ...notChecked, file } : [],
    );
  const reasons = [...gaps, ...listReasons("notChecked")];
  const acceptedReasons = [...outOfScope.filter(({ isPreexisting }) => !isPreexisting), ...listReasons("outOfScope")];
  return {
    fails: willUnitFail(plan) || leftOut.some(({ broken }) => broken),
    shownKeys: [...objects.filter(isShown), ...unapplied].map(({ object }) => object),
    unreadChange: objects.find(
      ({ notChecked, differsFromBase }) => differsFromBase && notChecked?.cause === "undeployed",
    )?.notChecked,
    firstReason: reasons[0],
    reasonsByFile: groupBy(reasons, ({ file }) => file),
    firstAcceptedReason: acceptedReasons.find(({ cause }) => cause !== "undeployed"),
    acceptedReasonsByFile: groupBy(acceptedReasons, ({ file }) => file),
  };
});

async function judgeByPlan(
  { head, revision }: Sides,
  plan: Plan,
  file: string,
  listObjectChanges: ListObjectChanges,
  findParts: (plan: Plan) => Promise<UncheckedParts>,
): Promise<Verdict> {
  const { fails, shownKeys, unreadChange, firstReason, reasonsByFile, firstAcceptedReason, acceptedReasonsByFile } =
    outlinePlan(plan);
  if (fails) return { status: "shown" };
  // One of the unit's objects differs from the base, but no known deployer applies that object. Any input of the build
  // may have caused the difference, so this file counts as not checked.
  if (unreadChange !== undefined && shownKeys.length === 0 && plan.unit.source.kind !== "files")
    return { status: "notChecked", cause: unreadChange.cause, reason: unreadChange.reason };
  const undeployed = acceptedReasonsByFile.get(file)?.find(({ cause }) => cause === "undeployed");
  if (undeployed !== undefined) return { ...unread, reason: undeployed.reason };
  const judgeByGap = (
    reason: NotCheckedReason | undefined,
    acceptedReason: NotCheckedReason | undefined,
  ): Verdict | undefined =>
    reason ? toGapVerdict(reason) : acceptedReason && { ...toGapVerdict(acceptedReason), status: "outOfScope" };
  const ownVerdict = judgeByGap(reasonsByFile.get(file)?.[0], acceptedReasonsByFile.get(file)?.[0]);
  const verdict = ownVerdict ?? judgeByGap(firstReason, firstAcceptedReason);
  if (verdict === undefined) return { status: shownKeys.length > 0 ? "shown" : "noEffect" };

  // In a plan with a gap, the shown changes may all come from other files, so look for this file's own objects. Names
  // match by substring, because a build can add a prefix or suffix.
  const isAmongShown = ({ kind, name }: ObjectKey): boolean =>
    shownKeys.some((key) => key.kind === kind && key.name.includes(name));
  const objectChanges = listObjectChanges();
  if (objectChanges === undefined) return verdict;
  const changedKeys = Object.values(objectChanges).flat();
  if (changedKeys.length > 0 && changedKeys.every(isAmongShown)) return { status: "shown" };
  const name = getRepositoryRelativeName(file, [revision.root]);
  const inputChange = plan.inputChanges?.find((change) => change.name === name);
  // A gap that concerns the whole unit is located in the unit's Chart.yaml or kustomization. Its location therefore
  // does not mean that the gap is about that file.
  const isAboutFile =
    ownVerdict !== undefined && !["chart", "kustomization", "rules"].includes(head.files.getRole(file).kind);
  if (isAboutFile) return verdict;
  if (inputChange?.before !== inputChange?.after) return toPartVerdict((await findParts(plan)).unrendered) ?? verdict;
  // A gap that the user has put out of scope appears in every plan of its unit, whatever changed. So it becomes this
  // file's verdict only if the file's edit may affect the unchecked part.
  const isAccepted = verdict.status === "outOfScope";
  const hasSameObjects = changedKeys.length === 0 && hasWrittenObjects(head, file);
  if (shownKeys.length === 0) return isAccepted && hasSameObjects ? { status: "noEffect" } : verdict;
  if (changedKeys.length > 0 && !isAccepted) return verdict;
  if (hasSameObjects) return { status: "shown" };
  const { unrendered, unpredicted } = await findParts(plan);
  // If the file has an `inputChange`, then its `before` and `after` are equal, since the other case returned above. The
  // edit then does not affect the part that was not rendered.
  const part = unpredicted ?? (inputChange === undefined ? unrendered : undefined);
  return toPartVerdict(part) ?? { status: "shown" };
}

function toPartVerdict(part: UncheckedPart | undefined): Verdict | undefined {
  return part && { ...toGapVerdict(part), ...(part.isAccepted && { status: "outOfScope" }) };
}

function toGapVerdict({ cause, reason }: NotCheckedReason): Verdict {
  return { status: "notChecked", cause, reason, isCountedInPlan: true };
}

function describeRemovedUnit({ name, source }: ApplyUnit, fileName: string): Verdict {
  // This unit is only a placeholder for a values file that no release uses, so it has no objects to delete.
  if (source.kind === "unavailable" && source.cause === "unknown-applier" && name === fileName)
    return { status: "notChecked", cause: source.cause, reason: source.reason };
  const subject = source.kind === "files" ? "its objects" : `the objects of ${name}`;
  return {
    status: "notChecked",
    cause: "unknown-applier",
    reason: `whether ${subject} are deleted depends on what applied them`,
  };
}

function describeAbsentUnit({ name }: ApplyUnit): Verdict {
  return {
    status: "notChecked",
    cause: "other-target",
    reason: `it belongs to ${name}, which this run does not build from it`,
  };
}

async function readSide({ inputTexts }: UnitTree, file: string): Promise<FileSide> {
  const knownText = inputTexts.get(file);
  if (knownText !== undefined) return { text: knownText };
  if ((await findStats(file)) === undefined) return undefined;
  const read = async (): Promise<string | undefined> =>
    path.extname(file) === ".tgz" || (await findInputRefusal(file))
      ? undefined
      : readTextFile(file, maxFileBytes.changeAccounting);
  return { text: await read().catch(() => undefined) };
}

function compareWrittenObjects(file: string, sideBefore: FileSide, sideAfter: FileSide): ObjectChanges | undefined {
  if (path.extname(file) === ".tgz") return noObjectChanges;
  const textBefore = sideBefore === undefined ? "" : sideBefore.text;
  const textAfter = sideAfter === undefined ? "" : sideAfter.text;
  if (textBefore === undefined || textAfter === undefined) return undefined;
  if ([textBefore, textAfter].some((text) => isLfsPointer(text) || isLockedByGitCrypt(text))) return noObjectChanges;
  const read = (text: string) => (couldBeManifest(text) ? readWrittenObjects(text, file) : []);
  const gains: ObjectKey[] = [];
  const loses: ObjectKey[] = [];
  const edits: ObjectKey[] = [];
  for (const [, { before, after }] of listDifferences(read(textBefore), read(textAfter))) {
    const version = after[0] ?? before[0];
    if (version === undefined) continue;
    if (before.length === 0) gains.push(version.key);
    else if (after.length === 0) loses.push(version.key);
    else edits.push(version.key);
  }
  return { gains, loses, edits };
}

/**
 * A deleted file counts as renamed if exactly one added file has its text. Line ends do not count, since the deleted
 * file has those of the commit, and the added one those of the checkout.
 */
function markRenamedFiles(files: readonly FileWithText[]): readonly ChangedFile[] {
  const entries = files.map(({ entry, text }) => ({ entry, text: text?.replaceAll("\r\n", "\n") }));
  const addedByText = groupBy(
    entries.filter(({ entry }) => entry.change === "added"),
    ({ text }) => text,
  );
  return entries.map(({ entry, text }) => {
    const [twin, otherTwin] = (entry.change === "deleted" && text ? addedByText.get(text) : undefined) ?? [];
    return twin === undefined || otherTwin !== undefined
      ? entry
      : { ...entry, change: "renamed", renamedTo: twin.entry.file };
  });
}
