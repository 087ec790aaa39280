/** Says what a choice does to the live value, which each title tells. */

import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { differsOnlyInNotation } from "../../../shared/ownership/model/compareValues.ts";
import type { Dispute, Proposal } from "./model.ts";
import { findHarmlessForce } from "./recommendation.ts";

export interface LiveOutcome {
  /**
   * `stays`: nothing of theirs goes. `reset`: it goes until its owner writes it again. `replaced`: the user's edit
   * replaces a value that nobody else has changed. `lost`: their value goes.
   */
  readonly kind: "stays" | "reset" | "replaced" | "lost";
  readonly noun: "value" | "list" | "map";
}

export function findLiveOutcome(dispute: Dispute, proposal: Proposal): LiveOutcome {
  const { field } = dispute;
  return { kind: findOutcomeKind(dispute, proposal), noun: field.hasCopies ? "list" : nameValue(field.live) };
}

function findOutcomeKind(dispute: Dispute, { intent, resetsOnce }: Proposal): LiveOutcome["kind"] {
  const { snapshot, kind, field, authorship } = dispute;
  if (intent !== "keep-mine" && intent !== "take-over") return resetsOnce ? "reset" : "stays";
  if (kind === "extra" || kind === "excluded") return "lost";
  const takesNothing = findHarmlessForce(dispute) === "includesTheirs" || differsOnlyInNotation(snapshot, field);
  if (kind === "lost-item" || takesNothing) return "stays";
  return authorship.changedBy === "me" ? "replaced" : "lost";
}

function nameValue(value: Value | undefined): LiveOutcome["noun"] {
  if (isList(value)) return "list";
  return isMap(value) ? "map" : "value";
}

/** Follows a removal's name: "the live list stays, and a new cluster gets none". */
export function describeRemovalOutcome({ kind, noun }: LiveOutcome, lack: string | undefined): string {
  return `the live ${noun} ${kind === "reset" ? "is reset once" : "stays"}${lack === undefined ? "" : `, and ${lack}`}`;
}
