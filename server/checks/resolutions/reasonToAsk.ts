/**
 * The one answer to whether a choice may be made without a question of its own. The light bulb, "Remove all", `resolve`
 * and `fix` all ask `findReasonToAsk`. Invariants: no such choice may widen access, and no command loses an edit of the
 * user's, unless the user named the field.
 */

import { hasChildren } from "../../../shared/fieldpath/value.ts";
import { type Intent, labelIntent } from "../../../shared/intents.ts";
import { areControllers } from "../../../shared/ownership/consequences/controllers.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { areAllAutomaticWriters } from "../../../shared/ownership/owners/roles.ts";
import { listFieldHunks } from "../../../shared/ownership/prediction/history/fieldHunks.ts";
import { movesOnlyAddedItem } from "../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import { dropsOwnEdit, mayOverwriteUnknownEdit } from "./dispute.ts";
import { type FieldToLeave, isControllersField } from "./leaveField.ts";
import type { Dispute } from "./model.ts";
import { listProposals } from "./proposals.ts";
import { findHarmlessForce, mayDropOwnEdit, recommendIntent } from "./recommendation.ts";
import { findRemovalCost, isRemoval } from "./removal.ts";
import { mayWidenAccess, mayWidenAccessIfRemoved } from "./widerAccess.ts";

/**
 * How much the user has agreed to.
 * - `recommendation`: to whatever is recommended, as with `--yes` or a review that opens with choices made.
 * - `command`: to one intent for fields that they have not seen, as with `fix --unowned` or `fix --keep-live`.
 * - `list`: to one intent for many fields, whose edits they see before anything is written.
 * - `click`: to this choice, by its title alone.
 */
export type Consent = "recommendation" | "command" | "list" | "click";

interface IntentChoice {
  readonly dispute: Dispute;
  readonly intent: Intent;
}

/** The removal of a field that other managers own. */
export interface UnownedRemoval {
  readonly snapshot: Snapshot;
  readonly field: FieldToLeave;
  /** The disputes at or inside the field. Removing it amounts to `leave` for each. */
  readonly disputes: readonly Dispute[];
  /** Set for what the server or a program has recorded in an export. */
  readonly isRecord: boolean;
  readonly ownContent: OwnContent | undefined;
  /** What the first apply without the field does to its live value, and whether a command prevents that. */
  readonly loss: { readonly text: string; readonly isPrevented: boolean } | undefined;
}

/** Evidence that a field is the user's content, although another manager or nobody owns it. */
export interface OwnContent {
  readonly reason: string;
  /** Set if the user can tell at a glance, so that a list may start with the field ticked. */
  readonly isDoubtOnly: boolean;
}

const widerAccessReason = "more access may be allowed";

/** Why only the user may make the choice, phrased to follow the field's name. Undefined if `consent` covers it. */
export function findReasonToAsk(choice: IntentChoice | UnownedRemoval, consent: Consent): string | undefined {
  return "dispute" in choice ? judgeIntent(choice, consent) : judgeFieldRemoval(choice, consent);
}

function judgeIntent({ dispute, intent }: IntentChoice, consent: Consent): string | undefined {
  const { snapshot, field, authorship } = dispute;
  if (mayWidenAccess(dispute, intent))
    return intent === "leave" ? `without it, ${widerAccessReason}` : widerAccessReason;
  if (listProposals(dispute, intent)[0]?.hiddenPaths) return "it writes a hidden value";
  if (consent === "recommendation") return explainUnfollowedRecommendation(dispute, intent);
  const recommended = recommendEdit(dispute);
  if (recommended === intent) return undefined;
  const [proposal] = listProposals(dispute, intent);
  const cost = proposal && isRemoval(proposal) ? explainRemovalCost(snapshot, field, consent) : undefined;
  if (consent === "click") return cost;
  if (consent === "command" && intent === "leave" && recommended !== undefined)
    return `"${labelIntent(recommended)}" is recommended instead`;
  if (dropsOwnEdit(dispute, intent, false))
    return `your own edit of it ${authorship.hasOwnEdit ? "would" : "may"} go too`;
  if (consent === "list") return proposal?.resetsOnce ? "the next apply resets it once" : cost;
  // A commit may not be applied yet. A merge keeps it.
  if (intent !== "merge" && !authorship.hasOwnEdit && mayDropOwnEdit(dispute)) return "your own edit of it may go too";
  if (intent === "take-theirs" && mayOverwriteUnknownEdit(dispute)) return "your own edit of it may go too";
  return proposal?.isLastResort ? (cost ?? "nobody would keep it up to date") : undefined;
}

function explainUnfollowedRecommendation(dispute: Dispute, intent: Intent): string | undefined {
  const { snapshot, kind, field } = dispute;
  if (kind === "extra")
    return listProposals(dispute, intent)[0]?.leaving === "ignore-rule"
      ? "it adds an ignore rule for a field that your files lack"
      : undefined;
  const isMerged = intent === "keep-mine" && findHarmlessForce(dispute) === "includesTheirs";
  if (isMerged && listFieldHunks(snapshot, field).some(movesOnlyAddedItem)) return "it moves an item that they added";
  const overwritesValue =
    intent === "keep-mine" && (kind === "conflict" || kind === "overwrite") && !hasChildren(field.sent);
  return overwritesValue && areControllers(snapshot, field.managers) && areAllAutomaticWriters(snapshot, field.managers)
    ? "it overrules a controller"
    : undefined;
}

function judgeFieldRemoval(removal: UnownedRemoval, consent: Consent): string | undefined {
  const { snapshot, field, disputes, ownContent, loss } = removal;
  // The light bulb offers a removal that loses the value only with a command or another edit, which it then shows.
  const isLossAccepted = consent === "click" || (loss?.isPrevented === true && isControllersField(snapshot, field));
  if (loss !== undefined && !isLossAccepted) return loss.text;
  const seesField = consent === "list" || consent === "click";
  if (ownContent !== undefined && consent !== "click" && !(seesField && ownContent.isDoubtOnly))
    return ownContent.reason;
  const disputed = disputes.flatMap((dispute) => judgeIntent({ dispute, intent: "leave" }, consent) ?? [])[0];
  if (disputed !== undefined) return disputed;
  if (disputes.length === 0 && !removal.isRecord && mayWidenAccessIfRemoved(snapshot, field))
    return `without it, ${widerAccessReason}`;
  return seesField && disputes.length === 0 ? explainRemovalCost(snapshot, field, consent) : undefined;
}

/** A title names the items that go, but has no room for what an absent access rule allows. */
function explainRemovalCost(snapshot: Snapshot, field: FieldToLeave, consent: Consent): string | undefined {
  const { isAccessRule, ownItems } = findRemovalCost(snapshot, field);
  if (isAccessRule) return "it decides access";
  return ownItems === undefined || consent === "click" ? undefined : `your ${ownItems} would go too`;
}

/** The recommendation for those who only edit files: it is the live spelling also where one forced apply would do. */
export function recommendEdit(dispute: Dispute): Intent | undefined {
  const isAvailable = (intent: Intent): boolean => listProposals(dispute, intent).length > 0;
  const prefersSpelling = findHarmlessForce(dispute) === "sameValue" && isAvailable("take-theirs");
  return recommendIntent(dispute, (intent) => isAvailable(intent) && !(prefersSpelling && intent === "keep-mine"));
}
