/**
 * Lists all quick fixes and selects those offered for a finding.
 * Invariant: the first offered fix resolves the finding, and no offered fix causes a new error.
 */

import { computeRemovalEdits } from "../../shared/manifest/dropFields.ts";
import { applyAs, recordPartial } from "./applyAs.ts";
import { cleanExport } from "./cleanExport.ts";
import { createOnly } from "./createOnly.ts";
import { dropField } from "./dropField.ts";
import type { Fix, FixTarget, Offer } from "./fix.ts";
import { force } from "./force.ts";
import { keepField } from "./keepField.ts";
import { keepHandEdit } from "./keepHandEdit.ts";
import { keepItemKey } from "./keepItemKey.ts";
import { mergeEntry } from "./mergeEntry.ts";
import { removeDuplicate } from "./removeDuplicate.ts";
import { removeField } from "./removeField.ts";
import { removeLive } from "./removeLive.ts";
import { renameField } from "./renameField.ts";
import { retypeValue } from "./retypeValue.ts";
import { breaksCreation, causesNewError, resolvesFinding, simulateEdits } from "./simulate.ts";
import { useLiveOrder } from "./useLiveOrder.ts";
import { useLiveValue } from "./useLiveValue.ts";

/** All fixes in menu order: first those that adopt the live state, then those that leave a field to another manager, then force. */
export const fixes: readonly Fix[] = [
  mergeEntry,
  keepHandEdit,
  removeLive,
  useLiveValue,
  useLiveOrder,
  keepItemKey,
  keepField,
  renameField,
  retypeValue,
  removeDuplicate,
  removeField,
  cleanExport,
  createOnly,
  dropField,
  applyAs,
  recordPartial,
  force,
];

/**
 * Lists a finding's fixes that pass simulation, in menu order. They are computed from the target's current text, so they are never stale.
 */
export function listSimulatedFixes(target: FixTarget): readonly Offer[] {
  return simulateOffers(target, proposeFixes(target));
}

/** Like `listSimulatedFixes`, for a hover. Fixes without a hover link are simulated only if no linked fix resolves the finding. */
export function listLinkedFixes(target: FixTarget): readonly Offer[] {
  const linkedOffers = proposeFixes({ ...target, linkedOnly: true }).filter(({ link }) => link !== undefined);
  const workingFixes = simulateOffers(target, linkedOffers);
  return workingFixes.length > 0 || linkedOffers.length === 0 ? workingFixes : listSimulatedFixes(target);
}

function simulateOffers(target: FixTarget, offers: readonly Offer[]): readonly Offer[] {
  const simulatedOffers = offers.map((offer) => ({ offer, result: simulateOffer(target, offer) }));
  const selectByResult = (wantedResult: SimulationResult): Offer[] =>
    simulatedOffers.flatMap(({ offer, result }) => (result === wantedResult ? [offer] : []));
  const [bestOffer, ...otherResolvingOffers] = selectByResult("ends").sort((a, b) => rankOffer(a) - rankOffer(b));
  if (bestOffer === undefined) return [];
  // Also keep fixes that do not resolve the finding by themselves, such as adding another manager's item to a list before forcing the
  // apply.
  const remainingOffers = [...otherResolvingOffers, ...selectByResult("remains")].sort(
    (a, b) => Number(a.dropsOthersItems === true) - Number(b.dropsOthersItems === true),
  );
  return [bestOffer, ...remainingOffers.map((offer) => (offer.preferred ? { ...offer, preferred: false } : offer))];
}

function rankOffer({ preferred, keepsUserEdit, dropsOthersItems }: Offer): number {
  if (preferred) return 0;
  return dropsOthersItems ? 3 : keepsUserEdit ? 1 : 2;
}

type SimulationResult = "ends" | "remains" | "harms";

function simulateOffer(target: FixTarget, offer: Offer): SimulationResult {
  const { snapshot, simulate = (before, edits) => simulateEdits([before], edits)?.[0] } = target;
  if (offer.isDeclarationOnly) return "ends";
  const snapshotAfter = offer.afterCommand?.() ?? simulate(snapshot, offer.edits);
  if (snapshotAfter === undefined || causesNewError(snapshot, snapshotAfter)) return "harms";
  if (offer.removes !== undefined && breaksCreation(snapshot, snapshotAfter)) return "harms";
  return resolvesFinding(snapshot, snapshotAfter, target) ? "ends" : "remains";
}

/** The fixes of a finding before they are simulated. */
export function proposeFixes(target: FixTarget): readonly Offer[] {
  return fixes.flatMap((fix) => listOffers(fix, target));
}

function listOffers(fix: Fix, target: FixTarget): readonly Offer[] {
  const { snapshot, code, path, preferredOnly } = target;
  if (!fix.codes.includes(code)) return [];
  return [fix.offer(target)].flat().flatMap((proposal): readonly Offer[] => {
    const { removes, preferred = false } = proposal;
    if (preferredOnly && !preferred) return [];
    const removalResult = removes && computeRemovalEdits(snapshot.object, removes, snapshot.kind.type);
    if (removes?.length === 0 || (removalResult !== undefined && removalResult.refused.length > 0)) return [];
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
