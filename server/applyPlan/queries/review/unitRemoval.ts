/**
 * "Remove Fields I Don't Own" for a whole plain file, overlay or release, which is also the editor's review. Fields
 * that nobody contests are removed first, and the resolutions of the others are written on top of that.
 */

import { isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import type { Intent } from "../../../../shared/intents.ts";
import { getCommandContext } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import type { VerdictAfterEdits } from "../../../../shared/protocol/review.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { formatList } from "../../../../shared/util/text.ts";
import { findReasonToAsk, startsTickedInReview, toWrittenPath } from "../../../checks/resolutions/public.ts";
import { hasFieldSetInFile } from "../../../desiredState/render/public.ts";
import type { UnitBuild } from "../../builds/builds.ts";
import { noChange } from "../../edits/change.ts";
import { noEdits } from "../../edits/judge/approve.ts";
import { type JudgedResult, judgeChoices, tryFix } from "../../edits/judge/result.ts";
import { hasRemainingCommands } from "../../edits/judge/trial.ts";
import type { FixScope } from "../../edits/scope.ts";
import { listScopeObjects } from "../../edits/scopePlan.ts";
import { findSourceFile } from "../../edits/sourceFiles.ts";
import { getSnapshot, type UnitDispute, type UnitObject } from "../../edits/unitObjects.ts";
import type { OpenFile } from "../../openFiles/openFile.ts";
import { getPlanFileName } from "../../plan/fragment.ts";
import type { Change, FileEdits } from "../../types/change.ts";
import type { LocatedUnownedField, UnitRemoval } from "../../types/review.ts";
import { composeApplyLine } from "../resolutions/applyLine.ts";
import { composeHelmLine } from "../resolutions/helmLine.ts";
import { followRefusal, type ResolvedDispute } from "../resolutions/resolveDispute.ts";
import { shortenCommands } from "../resolutions/shortCommands.ts";
import { chooseUnasked, isInScope, maxDisputes, selectDisputes } from "./disputeChoices.ts";
import {
  getFieldId,
  type LineRemoval,
  type LineRemovalOptions,
  mergeLineRemovals,
  planLineRemovals,
  unparsedMessage,
} from "./lineRemovals.ts";
import { leavePendingFields } from "./pendingFields.ts";
import { type ChosenDispute, chooseInReview } from "./reviewedChanges.ts";
import { toReviewedDispute } from "./reviewedDispute.ts";
import { listNotices } from "./reviewNotices.ts";
import { describeVerdict, type ReviewExtent } from "./verdict.ts";

interface UnitRemovalOptions extends LineRemovalOptions {
  /** Where the commands are run if there is no review, which has its own folder. */
  readonly commandFolder?: string | undefined;
}

/**
 * `scope.file` is the applied file: a plain manifest, or a build's rendered text. The verdict covers all its objects.
 */
export async function planUnitRemoval(
  scope: FixScope,
  options: UnitRemovalOptions,
  extent: ReviewExtent = { siblings: [], name: scope.build?.name },
): Promise<UnitRemoval> {
  const objects = [scope, ...extent.siblings].flatMap(listScopeObjects);
  const allDisputes = selectDisputes(objects, options);
  const disputes = allDisputes.length > maxDisputes ? [] : allDisputes;
  const lineRemovals = listLineRemovals(scope, { ...options, disputedIds: new Set(disputes.map(getDisputedFieldId)) });
  const { isExportedLiveObject, problems } = mergeLineRemovals(lineRemovals);
  // An export fails to apply until all its unowned fields are removed, so remove them even if the review is of one
  // field.
  const removesFields = options.review?.focus === undefined || isExportedLiveObject;
  const { review } = options;
  const removal = {
    ...(await removeFields(scope, removesFields ? lineRemovals : [], options)),
    problems,
    ...(review && { basis: collectBasis([scope, ...extent.siblings], objects) }),
  };
  if (problems.includes(unparsedMessage)) return removal;
  if (allDisputes.length > maxDisputes)
    removal.problems = [
      ...problems,
      `More than ${maxDisputes} fields conflict: choose for them with kubectl ownership resolve`,
    ];

  const removed = toSteps(removal);
  const targets = disputes.filter((dispute) => !isRemoved(dispute, removal.fields));
  const chosen: ChosenDispute[] = [];
  const findRow = (target: UnitDispute): LocatedUnownedField | undefined =>
    removal.fields.find(({ id }) => id === getDisputedFieldId(target));
  function preselect(target: UnitDispute): Intent | "recommended" | undefined {
    if (!review?.onlyRemoves || isExportedLiveObject) return "recommended";
    return startsTickedInReview(target.dispute) ? "leave" : undefined;
  }
  if (review !== undefined)
    chosen.push(...(await chooseInReview(objects, targets, removed, { ...options, review }, preselect)));
  else
    for (const target of targets) chosen.push(await chooseUnasked(objects, target, findRow(target), removed, options));
  const choices = chosen.flatMap(({ choice }) => choice ?? []);
  // Without a choice, the result is judged only if there is something to show.
  const result = choices.length === 0 ? undefined : await judgeChoices(objects, choices, removed);
  const resolved = chosen.map((one) => (result ? followRefusal(one, result) : one));
  const reviewedObjects = review === undefined ? [] : objects.filter((object) => isInScope({ object }, options));
  const notices = reviewedObjects.flatMap((object) => listNotices(object, resolved, removal.fields));
  const hasSteps = review !== undefined && !review.onlyRemoves && objects.some(hasRemainingCommands);
  if (removal.fields.length + resolved.length === 0 && notices.every(({ isHarmless }) => isHarmless) && !hasSteps)
    return removal;
  const lastSteps = review === undefined ? ({ ...removed, skipsOptionalCommands: true } as const) : removed;
  const judged = result ?? (await judgeChoices(objects, [], lastSteps));
  const { verdict, ...steps } = await describeResult(scope, extent, objects, resolved, judged, options);
  const resolvedByFieldId = new Map(resolved.map((result) => [getDisputedFieldId(result.target), result]));
  return {
    ...removal,
    fields: removal.fields.map((field) => followResolution(field, resolvedByFieldId.get(field.id))),
    disputes: resolved.map((result) => toReviewedDispute(result, getDisputedFieldId(result.target), scope)),
    notices,
    clusterName: findClusterName(objects),
    ...(result === undefined && review === undefined ? { verdict } : { verdict, ...steps }),
  };
}

function collectBasis(scopes: readonly FixScope[], objects: readonly UnitObject[]): NonNullable<UnitRemoval["basis"]> {
  const snapshots = objects.flatMap((object) => {
    const snapshot = getSnapshot(object);
    return snapshot === undefined ? [] : [[object.located.summary.id, snapshot] as const];
  });
  return {
    files: scopes.flatMap(({ file, build }) => [...(build?.rendering.files.keys() ?? [getPlanFileName(file)])]),
    snapshotsById: new Map(snapshots),
  };
}

function findClusterName([object]: readonly UnitObject[]): string | undefined {
  const live = object && getSnapshot(object)?.live;
  return getCommandContext(live && "source" in live ? live.source : undefined).context;
}

function getDisputedFieldId({ object, dispute }: UnitDispute): string {
  return getFieldId(object.located, toWrittenPath(dispute.snapshot, dispute.field.path));
}

function toSteps({ fields, files }: UnitRemoval): Change {
  const commands = fields.flatMap(({ state, objectId, command }) =>
    state === "ticked" && command ? { objectId, command } : [],
  );
  const groups = [...groupBy(commands, ({ objectId }) => objectId)];
  return {
    ...noChange,
    files,
    targetIds: listTargetIds(fields),
    commands: new Map(groups.map(([id, group]) => [id, group.map(({ command }) => command)])),
  };
}

/** Whether the disputed field goes with a list item or map that is removed as a whole. */
function isRemoved({ object, dispute }: UnitDispute, fields: readonly LocatedUnownedField[]): boolean {
  return fields.some(
    ({ state, objectId, path }) =>
      state === "ticked" && objectId === object.located.summary.id && isAtOrBelow(dispute.field.path, path),
  );
}

/** A contested field counts as removed if its resolution leaves it to its owner. */
function followResolution(field: LocatedUnownedField, resolved: ResolvedDispute | undefined): LocatedUnownedField {
  if (resolved === undefined) return field;
  const { target, choice, finding } = resolved;
  const leaving = finding.dispute.resolutions.find(({ intent }) => intent === "leave");
  if (choice?.proposal.intent !== "leave") {
    const obstacle =
      findReasonToAsk({ dispute: target.dispute, intent: "leave" }, "command") ??
      finding.dispute.failures.get("leave") ??
      leaving?.editTexts.map((text) => `edit: ${text}`).join();
    return field.isSafeToRemove && obstacle !== undefined
      ? { ...field, reason: `${field.reason}; ${obstacle}` }
      : field;
  }
  return {
    ...field,
    state: "ticked",
    command: choice.proposal.liveChange && leaving?.commands.at(-1),
    lack: ["ignore-rule", "lookup"].includes(choice.proposal.leaving ?? "") ? undefined : field.lack,
    ...(choice.instruction !== undefined && { instruction: choice.instruction }),
  };
}

async function describeResult(
  scope: FixScope,
  extent: ReviewExtent,
  objects: readonly UnitObject[],
  resolved: readonly ChosenDispute[],
  { trial }: JudgedResult,
  { review, commandFolder = review?.commandFolder }: UnitRemovalOptions,
): Promise<Pick<UnitRemoval, "files" | "preview" | "applyLine"> & { readonly verdict: VerdictAfterEdits }> {
  if ("failure" in trial)
    return {
      files: noEdits,
      verdict: { outcome: "fails", text: `These edits do not work together: ${trial.failure}` },
    };
  const { steps } = trial;
  const options = trial.preview.options.map((option) =>
    option.enablesEdits === "postRenderer" ? { ...option, text: "the post-renderer" } : option,
  );
  const preview = { ...shortenCommands(objects, trial, commandFolder), options };
  const verdict = (review && askForChoices(resolved)) ?? (await describeVerdict(scope, extent, { ...trial, preview }));
  return {
    files: preview.files,
    preview,
    applyLine:
      composeApplyLine([scope, ...extent.siblings], steps.options, commandFolder) ??
      (options.length === 0 ? undefined : composeHelmLine(scope, options, commandFolder)),
    verdict,
  };
}

/** Undefined unless the apply fails for a field that has choices, of which none is taken. */
function askForChoices(resolved: readonly ChosenDispute[]): VerdictAfterEdits | undefined {
  const open = resolved.filter(
    ({ choice, finding, leadId }) =>
      choice === undefined &&
      leadId === undefined &&
      finding.severity === "error" &&
      finding.dispute.resolutions.length > 0,
  );
  if (open.length === 0) return undefined;
  return { outcome: "fails", text: describeOpenChoices(open.map(({ finding }) => formatShortFieldPath(finding.path))) };
}

export function describeOpenChoices(fieldNames: readonly string[]): string {
  return `The apply will fail until you choose for ${formatList([...new Set(fieldNames)])}`;
}

export interface LineRemovalInFile extends LineRemoval, FileEdits {}

/** Plans the deletion of lines in each file that sets fields of the scope's objects. */
export function listLineRemovals(
  { context, file: appliedFile, build }: FixScope,
  options: LineRemovalOptions,
): readonly LineRemovalInFile[] {
  // A rendering's files have no stable order. Unsorted, the review's rows would change places between two answers.
  const listSources = ({ rendering: { files, objects } }: UnitBuild): readonly OpenFile[] =>
    [...files]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .flatMap(([path, text]) =>
        objects.some((object) => hasFieldSetInFile(object, path)) ? findSourceFile(context, path, text) : [],
      );
  return (build === undefined ? [appliedFile] : listSources(build)).map((file) => {
    const path = getPlanFileName(file);
    const uri = build === undefined ? file.uri : build.findOpenFileUri(path);
    return { ...planLineRemovals({ context, file, build }, options), path, uri, text: file.text };
  });
}

/** Combines the edits that delete lines with the edits that can be found only by rendering the unit. */
export async function removeFields(
  scope: FixScope,
  lineRemovals: readonly LineRemovalInFile[],
  options: LineRemovalOptions,
): Promise<UnitRemoval> {
  const { isExportedLiveObject, fields, problems, unknownAppliers, keptAssignments, pending } =
    mergeLineRemovals(lineRemovals);
  const lineEdits = lineRemovals.flatMap(({ path, uri, text, edits }) =>
    edits.length === 0 ? [] : { path, uri, text, edits },
  );
  const { rowsById, files } = await leavePendingFields(
    scope.context,
    options.skipsRendering ? [] : pending,
    lineEdits,
    options,
  );
  const rows = fields.map((row) => rowsById.get(row.id) ?? row);
  const removal = { isExportedLiveObject, problems, unknownAppliers, keptAssignments, fields: rows, disputes: [] };
  // A request at the cursor is judged like a plain manifest's, so that it renders nothing.
  const build = options.skipsRendering ? undefined : scope.build;
  const change = { files, targetIds: listTargetIds(rows) };
  const trial = await tryFix({ ...scope, build, file: build?.file ?? scope.file }, change, "quickFix");
  if (!("failure" in trial)) return { ...removal, files: trial.preview.files };
  const withdraw = (row: LocatedUnownedField): LocatedUnownedField =>
    row.state === "ticked" ? { ...row, state: "unticked", reason: `${row.reason}; ${trial.failure}` } : row;
  return { ...removal, fields: rows.map(withdraw), files: noEdits };
}

function listTargetIds(fields: readonly LocatedUnownedField[]): ReadonlySet<string> {
  return new Set(fields.flatMap(({ state, objectId }) => (state === "ticked" ? objectId : [])));
}
