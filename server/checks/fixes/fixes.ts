/**
 * Lists all quick fixes and selects those offered for a finding.
 * Invariant: no offered fix causes a new error or loses data, and a fix with a drawback comes after those without one.
 */

import { computeRemovalEdits } from "../../../shared/manifest/dropFields.ts";
import type { TextEdit } from "../../../shared/manifest/model.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { mayWriteWithoutReview } from "../resolutions/editGate.ts";
import { breaksObjectCreation, causesNewError, resolvesFinding, simulateEdits } from "../resolutions/simulateEdits.ts";
import { buildLiveValueEdits } from "../resolutions/writeLiveValue.ts";
import { findNextRunHarm } from "../rules/commands/harm.ts";
import { declareFieldManager, declarePartialOrComplete } from "./applyAs.ts";
import { removeServerSetFields } from "./cleanExport.ts";
import { annotateAsCreateOnly } from "./createOnly.ts";
import { proposeDisputeFix } from "./disputeFix.ts";
import { addDrawbackToTitle, compareByDrawback, discardsOwnChange, mayComeFirst } from "./drawbacks.ts";
import type { FindingToFix, FixProvider, IdentifiedFixProposal, ObjectFix } from "./fix.ts";
import { forceFirstApply } from "./force.ts";
import { addLiveFieldsToFile } from "./keepField.ts";
import { restoreMergeKey } from "./keepItemKey.ts";
import { removeDuplicate } from "./removeDuplicate.ts";
import { removeField } from "./removeField.ts";
import { renameField } from "./renameField.ts";
import { addOrRemoveQuotes } from "./retypeValue.ts";
import { skipChartCrds } from "./skipCrds.ts";
import { useLiveOrder } from "./useLiveOrder.ts";
import { useLiveValue } from "./useLiveValue.ts";
import { writeAsStored } from "./writeAsStored.ts";

/** All fix providers, in menu order. The resolutions of disputes are offered separately, by `checks/resolutions`. */
export const fixes: readonly FixProvider[] = [
  useLiveValue,
  useLiveOrder,
  restoreMergeKey,
  addLiveFieldsToFile,
  writeAsStored,
  renameField,
  addOrRemoveQuotes,
  removeDuplicate,
  removeField,
  removeServerSetFields,
  annotateAsCreateOnly,
  declareFieldManager,
  declarePartialOrComplete,
  forceFirstApply,
  skipChartCrds,
];

/**
 * Lists a finding's fixes that pass simulation, in menu order. They are computed from the target's current text, so
 * they are never stale.
 */
export function listSimulatedFixes(target: FindingToFix): readonly ObjectFix[] {
  return selectWorkingFixes(target, proposeFixes(target));
}

/**
 * Like `listSimulatedFixes`, for a hover. Fixes without a hover link are simulated only if no linked fix resolves the
 * finding.
 */
export function listHoverLinkFixes(target: FindingToFix): readonly ObjectFix[] {
  const linkedFixes = proposeFixes({ ...target, wantsHoverLinksOnly: true }).filter(({ link }) => link !== undefined);
  const workingFixes = selectWorkingFixes(target, linkedFixes);
  return workingFixes.length > 0 || linkedFixes.length === 0 ? workingFixes : listSimulatedFixes(target);
}

/** Like `listSimulatedFixes`, but only the preferred fixes, which are applied without showing a menu. */
export function listPreferredFixes(target: FindingToFix): readonly ObjectFix[] {
  return selectWorkingFixes(target, proposePreferredFixes(target)).filter(({ preferred }) => preferred);
}

function selectWorkingFixes(target: FindingToFix, candidates: readonly ObjectFix[]): readonly ObjectFix[] {
  const judgedFixes = candidates
    .flatMap((fix) => judgeFix(target, fix) ?? [])
    .sort((a, b) => compareByDrawback(a.fix, b.fix) || rankFix(a) - rankFix(b));
  if (!judgedFixes.some(({ fix, endsFinding }) => endsFinding && mayComeFirst(target, fix))) return [];
  return judgedFixes.map(({ fix }, index) => (index > 0 && fix.preferred ? { ...fix, preferred: false } : fix));
}

interface JudgedFix {
  readonly fix: ObjectFix;
  readonly endsFinding: boolean;
}

function rankFix({ fix, endsFinding }: JudgedFix): number {
  if (!endsFinding) return 2;
  return fix.preferred ? 0 : 1;
}

/**
 * Simulates a fix, and adds its drawback to its title. Undefined if the fix causes an error or a loss of data, or if
 * the manifest could then no longer create the object on an empty cluster.
 */
function judgeFix(target: FindingToFix, fix: ObjectFix): JudgedFix | undefined {
  const { snapshot, simulate = (before, edits) => simulateEdits([before], edits)?.[0] } = target;
  if (fix.isDeclarationOnly) return { fix, endsFinding: true };
  const after = fix.afterCommand === undefined ? simulate(snapshot, fix.edits) : fix.afterCommand();
  if (after === undefined || causesNewError(snapshot, after)) return undefined;
  if (fix.copies !== undefined && findNextRunHarm(snapshot, after) !== undefined) return undefined;
  // Removing an unknown field cannot break the object's creation. It can only reveal errors that the unknown field hid,
  // such as a missing required field, and these must not count against the fix.
  const removesKnownField = fix.fieldRemovals !== undefined && target.code !== "unknown-field";
  if (removesKnownField && breaksObjectCreation(snapshot, after)) return undefined;
  const endsFinding = resolvesFinding(snapshot, after, target);
  if (!fix.discardsEdit && !discardsOwnChange(target, after)) return { fix, endsFinding };
  const title = addDrawbackToTitle(fix);
  const shortTitle = addDrawbackToTitle({ title: fix.shortTitle ?? fix.bareTitle ?? fix.title });
  return {
    fix: {
      ...fix,
      discardsEdit: true,
      title,
      shortTitle,
      ...(fix.link !== undefined && { link: title }),
      preferred: false,
    },
    endsFinding,
  };
}

/**
 * The preferred fixes of a finding before simulation, including the dispute's resolution if that is safe to apply
 * without asking.
 */
export function proposePreferredFixes(finding: FindingToFix): readonly ObjectFix[] {
  const target: FindingToFix = { ...finding, wantsPreferredOnly: true };
  return [...proposeFixes(target), ...toObjectFixes(target, proposeDisputeFix(target))];
}

function proposeFixes(target: FindingToFix): readonly ObjectFix[] {
  const proposals = fixes
    .filter(({ findingCodes }) => findingCodes.includes(target.code))
    .flatMap((provider) => [provider.propose(target)].flat().map((proposal) => ({ ...proposal, id: provider.id })));
  return toObjectFixes(target, proposals);
}

function toObjectFixes(
  { snapshot, code, path, wantsPreferredOnly }: FindingToFix,
  proposals: readonly IdentifiedFixProposal[],
): readonly ObjectFix[] {
  return proposals.flatMap((proposal): readonly ObjectFix[] => {
    const { fieldRemovals, preferred = false } = proposal;
    if (wantsPreferredOnly && !preferred) return [];
    const writeEdits = buildWriteEdits(snapshot, proposal);
    if (writeEdits?.length === 0) return [];
    const removalResult = fieldRemovals && computeRemovalEdits(snapshot.object, fieldRemovals, snapshot.kind.type);
    if (fieldRemovals?.length === 0 || (removalResult !== undefined && removalResult.refused.length > 0)) return [];
    return [
      {
        resolves: [{ snapshot, code, path }],
        ...proposal,
        preferred,
        // A getter, because "Fix all" recomputes the removals of all fixes together and never reads these edits.
        get edits() {
          return removalResult?.edits ?? writeEdits ?? proposal.edits ?? [];
        },
      },
    ];
  });
}

/** Undefined if the proposal writes no value. Empty if the gate refuses one, or the text cannot be edited that way. */
function buildWriteEdits(snapshot: Snapshot, { writes }: IdentifiedFixProposal): readonly TextEdit[] | undefined {
  if (writes === undefined) return undefined;
  if (!mayWriteWithoutReview(snapshot, writes)) return [];
  return buildLiveValueEdits(snapshot, ...writes.map(({ path, value }) => ({ path, live: value }))) ?? [];
}
