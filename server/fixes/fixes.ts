/**
 * Lists all quick fixes and selects those offered for a finding.
 * Invariant: the first offered fix resolves the finding, and no offered fix causes a new error.
 */

import { computeRemovalEdits } from "../../shared/manifest/dropFields.ts";
import { declareFieldManager, declarePartialOrComplete } from "./applyAs.ts";
import { removeServerSetFields } from "./cleanExport.ts";
import { annotateAsCreateOnly } from "./createOnly.ts";
import { dropField } from "./dropField.ts";
import type { FindingToFix, Fix, OfferedFix } from "./fix.ts";
import { forceConflicts } from "./force.ts";
import { addLiveFieldsToFile } from "./keepField.ts";
import { keepHandEdit } from "./keepHandEdit.ts";
import { restoreMergeKey } from "./keepItemKey.ts";
import { mergeManagedFieldsEntry } from "./mergeEntry.ts";
import { removeDuplicate } from "./removeDuplicate.ts";
import { removeField } from "./removeField.ts";
import { removeFromLiveObject } from "./removeLive.ts";
import { renameField } from "./renameField.ts";
import { addOrRemoveQuotes } from "./retypeValue.ts";
import { breaksObjectCreation, causesNewError, resolvesFinding, simulateEdits } from "./simulate.ts";
import { useLiveOrder } from "./useLiveOrder.ts";
import { useLiveValue } from "./useLiveValue.ts";

/** All fixes in menu order: first those that adopt the live state, then those that leave a field to another manager, then force. */
export const fixes: readonly Fix[] = [
  mergeManagedFieldsEntry,
  keepHandEdit,
  removeFromLiveObject,
  useLiveValue,
  useLiveOrder,
  restoreMergeKey,
  addLiveFieldsToFile,
  renameField,
  addOrRemoveQuotes,
  removeDuplicate,
  removeField,
  removeServerSetFields,
  annotateAsCreateOnly,
  dropField,
  declareFieldManager,
  declarePartialOrComplete,
  forceConflicts,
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
  const simulatedOffers = offers.map((offer) => ({ offer, result: simulateFix(target, offer) }));
  const selectByResult = (wantedResult: FixSimulationResult): OfferedFix[] =>
    simulatedOffers.flatMap(({ offer, result }) => (result === wantedResult ? [offer] : []));
  const [bestOffer, ...otherResolvingOffers] = selectByResult("ends").sort((a, b) => rankOfferedFix(a) - rankOfferedFix(b));
  if (bestOffer === undefined) return [];
  // Also keep fixes that do not resolve the finding by themselves, such as adding another manager's item to a list before forcing the
  // apply.
  const remainingOffers = [...otherResolvingOffers, ...selectByResult("remains")].sort(
    (a, b) => Number(a.dropsOtherManagersItems === true) - Number(b.dropsOtherManagersItems === true),
  );
  return [bestOffer, ...remainingOffers.map((offer) => (offer.preferred ? { ...offer, preferred: false } : offer))];
}

function rankOfferedFix({ preferred, keepsUserEdit, dropsOtherManagersItems }: OfferedFix): number {
  if (preferred) return 0;
  return dropsOtherManagersItems ? 3 : keepsUserEdit ? 1 : 2;
}

type FixSimulationResult = "ends" | "remains" | "harms";

function simulateFix(target: FindingToFix, offer: OfferedFix): FixSimulationResult {
  const { snapshot, simulate = (before, edits) => simulateEdits([before], edits)?.[0] } = target;
  if (offer.isDeclarationOnly) return "ends";
  const snapshotAfter = offer.afterCommand?.() ?? simulate(snapshot, offer.edits);
  if (snapshotAfter === undefined || causesNewError(snapshot, snapshotAfter)) return "harms";
  if (offer.fieldRemovals !== undefined && breaksObjectCreation(snapshot, snapshotAfter)) return "harms";
  return resolvesFinding(snapshot, snapshotAfter, target) ? "ends" : "remains";
}

/** The fixes of a finding before they are simulated. */
export function proposeFixes(target: FindingToFix): readonly OfferedFix[] {
  return fixes.flatMap((fix) => listOffers(fix, target));
}

function listOffers(fix: Fix, target: FindingToFix): readonly OfferedFix[] {
  const { snapshot, code, path, wantsPreferredOnly } = target;
  if (!fix.findingCodes.includes(code)) return [];
  return [fix.propose(target)].flat().flatMap((proposal): readonly OfferedFix[] => {
    const { fieldRemovals, preferred = false } = proposal;
    if (wantsPreferredOnly && !preferred) return [];
    const removalResult = fieldRemovals && computeRemovalEdits(snapshot.object, fieldRemovals, snapshot.kind.type);
    if (fieldRemovals?.length === 0 || (removalResult !== undefined && removalResult.refused.length > 0)) return [];
    return [
      {
        resolves: [{ snapshot, code, path }],
        ...proposal,
        id: fix.id,
        preferred,
        // Lazy, because batched removals never read the individual edits.
        get edits() {
          return removalResult?.edits ?? proposal.edits ?? [];
        },
      },
    ];
  });
}
