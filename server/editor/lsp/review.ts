/** Handles the requests of the review, and those of a contested field's lens. */

import path from "node:path";
import { formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import {
  acceptReviewRequest,
  compareFieldRequest,
  type FieldParams,
  noChoice,
  type Review,
  type ReviewProblem,
  type ReviewScope,
  type ReviewStatus,
  type ReviewStep,
  resolveFieldRequest,
  reviewProgressRequest,
  reviewRequest,
  stepsFocus,
} from "../../../shared/protocol/review.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import { hideReview } from "../../applyPlan/masking/public.ts";
import { takeFingerprint } from "../../applyPlan/queries/public.ts";
import type { Resolution, UnownedFieldRemoval } from "../../applyPlan/types/public.ts";
import { findRepositoryRoot, isWithin } from "../../io/files/public.ts";
import { writeCommandFiles } from "../../repositoryPlan/migrate/public.ts";
import type { Session } from "../session/model.ts";
import { followAcceptedReview } from "../store/acceptedReview.ts";
import { narrowToRemovals } from "../views/removalReview.ts";
import { buildReviewContent, explainEmptyReview } from "../views/review.ts";
import { toReviewDifference } from "../views/reviewDifferences.ts";
import { type CommandLines, listReviewSteps } from "../views/reviewSteps.ts";
import { toFilePath } from "./editorSettings.ts";
import { getStore, handleRequest, type LspHandlerContext, requestFailed } from "./feature.ts";
import { describeOutcomeInFull } from "./fieldLenses.ts";
import { listChoiceCommands } from "./offers.ts";
import { toEditedFiles } from "./workspaceEdits.ts";

interface PlannedReview {
  readonly review: Review;
  readonly removal: UnownedFieldRemoval;
  /** The same without its hidden values. */
  readonly shown: UnownedFieldRemoval;
}

const unknownStatus: ReviewStatus = { progress: "unknown" };

export function handleReviews(context: LspHandlerContext, listRoots: () => readonly string[]): void {
  const { documents, contestedFields } = context;
  let lastAccepted: { readonly fingerprint: string; readStatus(): Promise<ReviewStatus> } | undefined;

  /**
   * VS Code starts a terminal in the workspace folder. With several, it is not known where a command is pasted. Below a
   * repository's top folder, the steps could need both: the command that installs Helm's plugin runs at the top.
   */
  function findCommandFolder(uri: string): string | undefined {
    const [root, otherRoot] = listRoots();
    const file = toFilePath(uri);
    const isInOnlyRoot = root !== undefined && otherRoot === undefined && file !== undefined && isWithin(file, root);
    return isInOnlyRoot && (findRepositoryRoot(root) ?? root) === root ? root : undefined;
  }

  async function planReview(session: Session, scope: ReviewScope): Promise<PlannedReview | ReviewProblem> {
    const { uri, position, unit, focus, includesSiblings, choices = {} } = scope;
    context.subscribeToLiveChanges(uri);
    await session.waitForLiveReads(uri);
    const document = documents.get(uri);
    if (document === undefined) return { problem: "Open a manifest first" };
    const text = document.getText();
    const offset = position && document.offsetAt(position);
    const commandFolder = findCommandFolder(uri);
    const removal = await session.getUnownedFields(uri, {
      offset,
      unit,
      review: {
        choices: new Map(Object.entries(choices)),
        focus,
        includesSiblings,
        commandFolder,
        onlyRemoves: scope.removal !== undefined,
      },
    });
    if (removal === undefined || text !== document.getText())
      return { problem: "The file has changed. Open the review again" };
    const shown = hideReview(removal);
    const content = buildReviewContent(shown, path.basename(toFilePath(uri) ?? uri));
    if (content === undefined) return explainEmptyReview(shown, focus !== undefined);
    const { files, sourceUris } = removal;
    const fingerprint = takeFingerprint({
      fields: removal.disputes.map(({ id, finding: { dispute } }) => ({ id, dispute })),
      files,
      effects: removal.preview?.effects ?? [],
      noticeIds: removal.notices?.map(({ id }) => id),
      verdict: removal.verdict,
    });
    return {
      removal,
      shown,
      review: {
        ...(scope.removal === undefined ? content : narrowToRemovals(content, shown, scope.removal.clickedIds)),
        files: toEditedFiles(files).toSorted((a, b) => Number(b.uri === uri) - Number(a.uri === uri)),
        sourceUris,
        steps: listReviewSteps(shown),
        commandFolder: commandFolder && toSanitizedLine(path.basename(commandFolder)),
        fingerprint,
      },
    };
  }

  /** `lines` are those of the review's commands, in the same order. */
  function follow(
    session: Session,
    scope: ReviewScope,
    planned: PlannedReview,
    lines: readonly CommandLines[],
  ): Review {
    const { uri, includesSiblings, focus = stepsFocus } = scope;
    const { review, removal, shown } = planned;
    const choices = new Map(removal.disputes.map(({ id, finding }) => [id, finding.dispute.chosen ?? noChoice]));
    async function planAgain(): Promise<UnownedFieldRemoval | undefined> {
      context.subscribeToLiveChanges(uri);
      await session.waitForLiveReads(uri);
      return session.getUnownedFields(uri, { unit: removal.unit, review: { choices, focus, includesSiblings } });
    }
    const readProgress = followAcceptedReview(removal, { readText: getStore(session).readText, planAgain });
    const namesObjects = (removal.basis?.snapshotsById.size ?? 0) > 1;
    const linesByCommand = new Map(shown.preview?.commands.map(({ line }, index) => [line, lines[index]]));
    const steps = listReviewSteps(shown, lines);
    /** A patch that was planned after the review has no file, and so stays inline. */
    function listStepsLeft(remaining: UnownedFieldRemoval, isApplied: boolean): readonly ReviewStep[] {
      const hidden = hideReview(remaining);
      const linesLeft = hidden.preview?.commands.map(({ line }) => ({ line: linesByCommand.get(line)?.line ?? line }));
      const left = listReviewSteps(hidden, linesLeft);
      return isApplied
        ? left.filter(({ kind }) => kind === "command")
        : [...left, ...steps.filter(({ kind }) => kind === "undo")];
    }
    async function readStatus(): Promise<ReviewStatus> {
      const { progress, unmet = [], remaining, isApplied = false } = await readProgress();
      const differences = unmet.map((choice) => toReviewDifference(choice, removal.secrets, namesObjects));
      return { progress, differences, ...(remaining && { steps: listStepsLeft(remaining, isApplied) }) };
    }
    lastAccepted = { fingerprint: review.fingerprint, readStatus };
    return { ...review, steps };
  }

  handleRequest(context, reviewRequest, requestFailed, async (session, scope) => {
    const planned = await planReview(session, scope);
    return "problem" in planned ? planned : planned.review;
  });

  handleRequest(context, acceptReviewRequest, requestFailed, async (session, params) => {
    const planned = await planReview(session, params);
    if ("problem" in planned) return planned;
    const { review, shown } = planned;
    if (review.fingerprint !== params.fingerprint) return review;
    const commands = shown.preview?.commands ?? [];
    const file = toFilePath(params.uri);
    // An untitled document has no folder in which to write a patch file, so the patch stays inline in the command.
    if (file === undefined || commands.length === 0) return follow(session, params, planned, commands);
    const folder = listRoots().find((root) => isWithin(file, root)) ?? path.dirname(file);
    const written = await writeCommandFiles(commands, folder, review.commandFolder === undefined ? folder : ".");
    if ("problem" in written) return { problem: toSanitizedLine(`No file was changed: ${written.problem}`) };
    return follow(session, params, planned, written.commands);
  });

  handleRequest(context, reviewProgressRequest, unknownStatus, async (_, { fingerprint }) =>
    lastAccepted?.fingerprint === fingerprint ? lastAccepted.readStatus() : unknownStatus,
  );

  handleRequest(context, resolveFieldRequest, null, async (session, params) => {
    const { uri, intent } = params;
    const finding = await findFinding(session, params);
    if (finding === undefined) return null;
    const tried = await contestedFields.tryNow(session, uri, finding);
    if (tried?.offers.find((offer) => offer.intent === intent)?.needsReview !== false) return null;
    const resolution = tried.resolutions.find((candidate) => candidate.intent === intent);
    if (resolution === undefined) return null;
    return {
      files: toEditedFiles(resolution.files),
      message: describeLaterApplies(resolution, formatShortFieldPath(finding.path), tried.others),
    };
  });

  handleRequest(context, compareFieldRequest, null, async (session, params) => {
    const comparison = await session.compareField(params.uri, params);
    if (comparison === undefined) return null;
    const finding = await findFinding(session, params);
    if (finding === undefined) return { ...comparison, choices: [] };
    const choices = listChoiceCommands(params.uri, finding, contestedFields);
    return { ...comparison, outcome: describeOutcomeInFull(finding), choices };
  });

  async function findFinding(session: Session, { uri, unitName, field }: FieldParams) {
    const findings = await contestedFields.list(session, uri);
    return findings.find((candidate) => candidate.contested.id === field && candidate.unitName === unitName);
  }
}

/** A command that ends the sharing is a step, which the status item counts. */
function describeLaterApplies(
  { chartCaveat, laterEdit }: Resolution,
  fieldName: string,
  others: string,
): string | undefined {
  const sentences: string[] = [];
  if (laterEdit === "conflicts")
    sentences.push(`${fieldName} is still shared with ${others}, so your next edit of it would conflict.`);
  if (chartCaveat !== undefined) sentences.push(`Your values set ${fieldName} now, so ${chartCaveat}.`);
  return sentences.join(" ") || undefined;
}
