/**
 * Lists all quick fixes and selects those offered for a finding.
 * Invariant: no offered fix causes a new error or loses data, and a fix with a drawback comes after those without one.
 */

import { computeRemovalEdits } from "../../../shared/manifest/dropFields.ts";
import { simulateResolution } from "../resolutions/simulation.ts";
import { withApplyOptions } from "../resolutions/steps.ts";
import { findNextRunHarm } from "../rules/commands/harm.ts";
import { declareFieldManager, declarePartialOrComplete } from "./applyAs.ts";
import { removeServerSetFields } from "./cleanExport.ts";
import { annotateAsCreateOnly } from "./createOnly.ts";
import { addDrawbackToTitle, compareByDrawback, findDrawback, leavesFieldToWriter, mayComeFirst } from "./drawbacks.ts";
import type { FindingToFix, FixProvider, OfferedFix } from "./fix.ts";
import { forceFirstApply } from "./force.ts";
import { addLiveFieldsToFile } from "./keepField.ts";
import { restoreMergeKey } from "./keepItemKey.ts";
import { buildOrderedWriteEdits } from "./keepLive/writeLiveValue.ts";
import { mergeManagedFieldsEntry } from "./mergeEntry.ts";
import { removeDuplicate } from "./removeDuplicate.ts";
import { removeField } from "./removeField.ts";
import { renameField } from "./renameField.ts";
import { proposeResolutionFixes } from "./resolutionFixes.ts";
import { addOrRemoveQuotes } from "./retypeValue.ts";
import { breaksObjectCreation, causesNewError, resolvesFinding, simulateEdits } from "./simulate.ts";
import { useLiveOrder } from "./useLiveOrder.ts";
import { useLiveValue } from "./useLiveValue.ts";
import { writeAsStored } from "./writeAsStored.ts";

/** The fixes that are no resolutions of a dispute, in menu order. */
export const fixes: readonly FixProvider[] = [
  mergeManagedFieldsEntry,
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
];

/**
 * Lists a finding's fixes that pass simulation, in menu order. They are computed from the target's current text, so they are never stale.
 */
export function listSimulatedFixes(target: FindingToFix): readonly OfferedFix[] {
  return selectWorkingFixes(target, proposeFixes(target));
}

/** Like `listSimulatedFixes`, for a hover. Fixes without a hover link are simulated only if no linked fix resolves the finding. */
export function listHoverLinkFixes(target: FindingToFix): readonly OfferedFix[] {
  const linkedOffers = proposeFixes({ ...target, wantsHoverLinksOnly: true }).filter(({ link }) => link !== undefined);
  const workingFixes = selectWorkingFixes(target, linkedOffers);
  return workingFixes.length > 0 || linkedOffers.length === 0 ? workingFixes : listSimulatedFixes(target);
}

function selectWorkingFixes(target: FindingToFix, offers: readonly OfferedFix[]): readonly OfferedFix[] {
  const judgedOffers = offers
    .flatMap((offer) => judgeFix(target, offer) ?? [])
    .sort((a, b) => compareByDrawback(a.offer, b.offer) || rankFix(a) - rankFix(b));
  if (!judgedOffers.some(({ offer, endsFinding }) => endsFinding && mayComeFirst(target, offer))) return [];
  return judgedOffers.map(({ offer }, index) => (index > 0 && offer.preferred ? { ...offer, preferred: false } : offer));
}

interface JudgedFix {
  readonly offer: OfferedFix;
  readonly endsFinding: boolean;
}

function rankFix({ offer, endsFinding }: JudgedFix): number {
  if (!endsFinding) return 4;
  if (offer.preferred) return 0;
  if (offer.resolution?.isRecommended) return 1;
  return leavesFieldToWriter(offer) ? 2 : 3;
}

/** Simulates a fix, and adds its drawback. Undefined if it does harm in this cluster or in an empty one. */
function judgeFix(target: FindingToFix, offer: OfferedFix): JudgedFix | undefined {
  const { snapshot, simulate = (before, edits) => simulateEdits([before], edits)?.[0] } = target;
  const { resolution } = offer;
  if (offer.isDeclarationOnly) return { offer, endsFinding: true };
  const fixed = offer.afterCommand === undefined ? simulate(snapshot, offer.edits) : offer.afterCommand();
  const after = fixed !== undefined && offer.copies === undefined ? withApplyOptions(fixed, resolution?.proposal.options ?? []) : fixed;
  if (after === undefined || causesNewError(snapshot, after)) return undefined;
  if (offer.copies !== undefined && findNextRunHarm(snapshot, after) !== undefined) return undefined;
  const outcome = resolution && simulateResolution(resolution.dispute, resolution.proposal, after);
  if (outcome !== undefined && "failure" in outcome) return undefined;
  // An unknown field is needed on no cluster, and hides what else the file lacks.
  const removesKnownField = offer.fieldRemovals !== undefined && target.code !== "unknown-field";
  if (outcome === undefined && removesKnownField && breaksObjectCreation(snapshot, after)) return undefined;
  const endsFinding = resolvesFinding(snapshot, after, target);
  const drawback = findDrawback(target, offer, after, outcome);
  if (drawback === undefined) return { offer, endsFinding };
  const title = addDrawbackToTitle(offer, drawback);
  const shortTitle = addDrawbackToTitle({ title: offer.shortTitle ?? offer.title }, drawback);
  return {
    offer: { ...offer, drawback, title, shortTitle, ...(offer.link !== undefined && { link: title }), preferred: false },
    endsFinding,
  };
}

/** The fixes of a finding before they are simulated. */
export function proposeFixes(target: FindingToFix): readonly OfferedFix[] {
  const { snapshot, code, path, wantsPreferredOnly } = target;
  const resolutionFixes = proposeResolutionFixes(target);
  const otherFixes = fixes
    .filter(({ findingCodes }) => findingCodes.includes(code))
    .flatMap((fix) => [fix.propose(target)].flat().map((proposal) => ({ ...proposal, id: fix.id })))
    .filter(({ id }) => !resolutionFixes.some((resolutionFix) => resolutionFix.id === id));
  return [...otherFixes, ...resolutionFixes].flatMap((proposal): readonly OfferedFix[] => {
    const { fieldRemovals, writes, preferred = false } = proposal;
    if (wantsPreferredOnly && !preferred) return [];
    const writeEdits = writes && (buildOrderedWriteEdits(snapshot, writes) ?? []);
    if (writeEdits?.length === 0) return [];
    const removalResult = fieldRemovals && computeRemovalEdits(snapshot.object, fieldRemovals, snapshot.kind.type);
    if (fieldRemovals?.length === 0 || (removalResult !== undefined && removalResult.refused.length > 0)) return [];
    return [
      {
        resolves: [{ snapshot, code, path }],
        ...proposal,
        preferred,
        // Lazy, because batched removals never read the individual edits.
        get edits() {
          return removalResult?.edits ?? writeEdits ?? proposal.edits ?? [];
        },
      },
    ];
  });
}
