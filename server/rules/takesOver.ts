import { changeText, partChanges, sameMeaning } from "../../shared/ownership/changeText.ts";
import { staysWithout } from "../../shared/ownership/droppedFields.ts";
import { type Advice, adviseRemoval, type Statement } from "../../shared/ownership/finding.ts";
import { knownManager } from "../../shared/ownership/managers.ts";
import { type FieldConflict, overwrittenFields } from "../../shared/ownership/predict.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { shortPath, whoSet } from "../../shared/ownership/words.ts";
import { differingPlaces, isEdit, isStandingWriter } from "./applyConflict.ts";
import type { Rule } from "./rule.ts";

/**
 * This apply overwrites a value that somebody else has set, and they are not told. A server-side apply does so by force, a client-side one always.
 *
 * Deployers that force (Flux, or Argo CD with server-side apply) undo changes made in the cluster this way, which may be what you want. An
 * autoscaler or another controller writes its value again, and both change the field back and forth.
 *
 * What to do: remove the field and leave it to the other, or write the live value.
 */
export const takesOver: Rule = {
  code: "takes-over",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const { applier } = snapshot;
    const isPatch = applier.decided && applier.with !== "server-side";
    for (const conflict of overwrittenFields(snapshot)) {
      const { path, live, sent, managers, certainty } = conflict;
      // What a client-side apply undoes of edits is told as that, and every apply does it.
      if ((partChanges(live, sent)?.lacks ?? []).length > 0 || (isPatch && isEdit(managers))) continue;
      report({
        path,
        ...describe(snapshot, conflict),
        managers,
        certainty,
        related: differingPlaces(conflict),
      });
    }
  },
};

function describe(snapshot: Snapshot, conflict: FieldConflict): Statement {
  const { path, live, sent, managers } = conflict;
  const [name, who] = [shortPath(path), whoSet(snapshot, managers)];
  const same = sameMeaning(snapshot, conflict);
  const isScalar = partChanges(live, sent) === undefined;
  if (same !== undefined)
    return isScalar
      ? { verdict: "changes", detail: `change only the spelling: ${same.detail}`, advice: same.advice }
      : { verdict: "changes", detail: `overwrite ${name}, which ${who} set, and change nothing but defaults` };
  const change = changeText(snapshot, conflict);
  if (isEdit(managers)) return { verdict: "changes", detail: `undo a change made in the cluster with ${who}: ${name} (${change})` };
  if (!managers.every((owner) => knownManager(owner)?.returns === "yes"))
    return { verdict: "changes", detail: `overwrite ${name}, which ${who} set (${change})` };
  const advice = isStandingWriter(managers) ? wayOut(snapshot, conflict) : {};
  if (typeof live !== "number" || typeof sent !== "number")
    return { verdict: "changesRepeatedly", detail: `overwrite ${name} until ${who} writes it again (${change})`, ...advice };
  const [does, undoes] = sent < live ? ["cut", "raises"] : ["raise", "lowers"];
  return { verdict: "changesRepeatedly", detail: `${does} ${name} from ${live} to ${sent} until ${who} ${undoes} it again`, ...advice };
}

/** How to leave the field to others. What a client-side apply sent before it removes first, whoever sets it now. */
function wayOut(snapshot: Snapshot, conflict: FieldConflict): Advice {
  const { applier } = snapshot;
  const decide = conflict.managers.length === 1 ? "it decides" : "they decide";
  if (staysWithout(snapshot, conflict)) return adviseRemoval(` and ${decide}`);
  if (!applier.decided || applier.with === "server-side") return {};
  if (applier.with === "helm3") return adviseRemoval(` and ${decide}, after one reset to the default`);
  return { advice: 'To leave it out, run "kubectl apply edit-last-applied" first' };
}
