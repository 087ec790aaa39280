/** How a menu treats the choices that add a layer above the user's source: a post-renderer, or an overlay's override. */

import type { Intent, Offer } from "../../../../shared/intents.ts";
import { labelIntent } from "../../../../shared/intents.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { capitalize, toSanitizedLine } from "../../../../shared/util/text.ts";
import { findLiveOutcome } from "../../../checks/resolutions/public.ts";
import { getPostRendererFiles } from "../../../io/files/public.ts";
import { selectEffects } from "../../edits/judge/policy.ts";
import type { WrittenChoice } from "../../edits/writeChoices.ts";
export function writesPostRenderer({ object, editedPaths = [] }: WrittenChoice): boolean {
  const folder = object.scope.build?.rendering.postRenderer?.folder;
  return folder !== undefined && editedPaths.includes(getPostRendererFiles(folder).patches);
}

/** The intents that need a post-renderer, if a lighter choice keeps the live value too. */
export function listNeedlessPatches(
  passed: ReadonlyMap<Intent, { readonly choice: WrittenChoice }>,
): readonly Intent[] {
  const choices = [...passed].map(([intent, { choice }]) => ({ intent, choice, isPatch: writesPostRenderer(choice) }));
  const hasLighterChoice = choices.some(
    ({ choice, isPatch }) => !isPatch && findLiveOutcome(choice.dispute, choice.proposal).kind === "stays",
  );
  return choices.flatMap(({ intent, isPatch }) => (isPatch && hasLighterChoice ? intent : []));
}

/** An offer is worded before its edit is known. */
export function mentionOverride(offer: Offer, choice: WrittenChoice): Offer {
  const { intent, title, effect, isRemoval } = offer;
  if (writesPostRenderer(choice)) {
    const name = formatShortFieldPath(choice.dispute.field.path);
    return {
      ...offer,
      title: isRemoval
        ? `${title}; needs a post-renderer`
        : toSanitizedLine(`${labelIntent(intent)}: pin the live ${name} with a post-renderer`),
      effect: `${effect}. That needs a post-renderer at every upgrade`,
    };
  }
  const [override] = selectEffects(choice.effects, "pinsInOverlay", "overridesBase");
  if (override === undefined) return offer;
  const caveat = toSanitizedLine(override.text);
  return { ...offer, title: `${title}; ${caveat}`, effect: `${effect}. ${capitalize(caveat)}` };
}
