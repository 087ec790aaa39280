/** Words what follows a write from the managers whose fields it changes. */

import type { WriteEffect } from "../../../shared/ownership/consequences/writeEffects.ts";
import type { ManagerNameSettings } from "../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName } from "../../../shared/ownership/owners/managers.ts";
import { kubectlClientSideManager } from "../../../shared/ownership/owners/managerTable.ts";
import { formatFieldPaths } from "../../../shared/ownership/wording/groupByAncestor.ts";
import {
  describeOutcomeOfChange,
  describePlaceOfChange,
  describeUndoTime,
  formatOriginSource,
  getOriginActor,
  isTraced,
  startSentence,
} from "../../../shared/ownership/wording/originText.ts";
import { formatList, pluralize } from "../../../shared/util/text.ts";

/** Returns a sentence for each effect, followed by where to make the change if the live object tells. */
export function describeWriteEffects(names: ManagerNameSettings, effects: readonly WriteEffect[]): readonly string[] {
  const sentences = effects.flatMap((effect) => {
    if (effect.outcome === "none") {
      const pause = effect.origin.pauseReason && describeOutcomeOfChange(effect.origin, names, "the change");
      return pause === undefined ? [] : [startSentence(pause)];
    }
    const place = isTraced(effect.origin) ? describePlaceOfChange(effect.origin) : undefined;
    return [describeEffect(names, effect), ...(place === undefined ? [] : [place])];
  });
  return [...new Set(sentences)];
}

function describeEffect(names: ManagerNameSettings, effect: WriteEffect): string {
  const fieldNames = formatFieldPaths(effect.paths.map((path) => ({ path })));
  const conflictingManagers = [
    ...new Set(effect.conflictsWith.map((manager) => getManagerDisplayName(manager, names))),
  ];
  const cause =
    effect.outcome === "fails"
      ? `${formatList(conflictingManagers)} ${pluralize(conflictingManagers.length, "sets", "set")} `
      : "";
  return `${startSentence(describeWriteOutcome(names, effect))}: ${cause}${fieldNames}`;
}

/** A clause such as "the next upgrade of release web will fail". The outcome must not be `none`. */
export function describeWriteOutcome(names: ManagerNameSettings, { origin, outcome }: WriteEffect): string {
  const { kind, entry, source, undo = { isCertain: false, at: "apply" } } = origin;
  const actor = getOriginActor(origin, names);
  const sourceName = source && formatOriginSource(source);
  let nextRun = undo.at === "upgrade" ? `the next upgrade of ${sourceName}` : `the next apply by ${actor}`;
  if (entry.manager === kubectlClientSideManager) nextRun = `the next ${actor}`;
  if (outcome === "fails") return `${nextRun} ${origin.undo?.isCertain === false ? "may" : "will"} fail`;
  const verb = undo.isCertain ? "will" : "may";
  if (undo.at === "apply" || undo.at === "upgrade") return `${nextRun} ${verb} undo it`;
  if (undo.at === "replacement") return "the change is lost when the pod is replaced";
  if (undo.at === "change" && kind !== "argoApplication") return `${actor} ${verb} write it again`;
  const subject = sourceName === undefined ? actor : `${actor} (${sourceName})`;
  return `${subject} ${verb} undo it ${describeUndoTime(undo)}`;
}
