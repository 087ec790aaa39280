/** All quick fixes, and which of them a finding gets. Invariant: the first one ends the finding, and none causes a new error. */

import { drop } from "../../shared/manifest/dropFields.ts";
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
import { breaksCreation, causesNewError, endsFinding, simulateEdits } from "./simulate.ts";
import { useLiveOrder } from "./useLiveOrder.ts";
import { useLiveValue } from "./useLiveValue.ts";

/** In menu order: edits that follow the cluster, then leaving a field to others, then force. */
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

/** The simulated fixes of a finding in menu order. They are computed from the target's text, so they are never stale. */
export function listSimulatedFixes(target: FixTarget): readonly Offer[] {
  return simulateOffers(target, proposeFixes(target));
}

/** Like `listSimulatedFixes`, for a hover. The fixes without a link are simulated only if no other fix ends the finding. */
export function listLinkedFixes(target: FixTarget): readonly Offer[] {
  const linked = proposeFixes({ ...target, linkedOnly: true }).filter(({ link }) => link !== undefined);
  const workingFixes = simulateOffers(target, linked);
  return workingFixes.length > 0 || linked.length === 0 ? workingFixes : listSimulatedFixes(target);
}

function simulateOffers(target: FixTarget, offers: readonly Offer[]): readonly Offer[] {
  const tried = offers.map((offer) => ({ offer, result: tryOffer(target, offer) }));
  const withResult = (wanted: SimulationResult): Offer[] => tried.flatMap(({ offer, result }) => (result === wanted ? [offer] : []));
  const [first, ...others] = withResult("ends").sort((a, b) => rankOffer(a) - rankOffer(b));
  if (first === undefined) return [];
  // A step that leaves the finding can still be needed: adding another manager's item to a list before forcing it.
  const rest = [...others, ...withResult("remains")].sort((a, b) => Number(a.drops === true) - Number(b.drops === true));
  return [first, ...rest.map((offer) => (offer.preferred ? { ...offer, preferred: false } : offer))];
}

function rankOffer({ preferred, keepsEdit, drops }: Offer): number {
  if (preferred) return 0;
  return drops ? 3 : keepsEdit ? 1 : 2;
}

type SimulationResult = "ends" | "remains" | "harms";

function tryOffer(target: FixTarget, offer: Offer): SimulationResult {
  const { snapshot } = target;
  if (offer.declares) return "ends";
  const after = offer.afterCommand?.() ?? simulateEdits([snapshot], offer.edits)?.[0];
  if (after === undefined || causesNewError(snapshot, after)) return "harms";
  if (offer.removes !== undefined && breaksCreation(snapshot, after)) return "harms";
  return endsFinding(snapshot, after, target) ? "ends" : "remains";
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
    const dropped = removes && drop(snapshot.object, removes, snapshot.kind.type);
    if (removes?.length === 0 || (dropped !== undefined && dropped.refused.length > 0)) return [];
    return [
      {
        resolves: [{ snapshot, code, path }],
        ...proposal,
        id: fix.id,
        preferred,
        // Lazy, because batched removals never read the individual edits.
        get edits() {
          return dropped?.edits ?? proposal.edits ?? [];
        },
      },
    ];
  });
}
