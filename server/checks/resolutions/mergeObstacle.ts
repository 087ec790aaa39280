/** Says why no merge is offered for a field that both sides may have changed. */

import { mergeChange } from "../../../shared/ownership/prediction/history/mergeBase.ts";
import type { Dispute } from "./model.ts";

/** The reason, phrased to end a sentence. Undefined if nothing prevents a merge, or there is nothing to merge. */
export function explainMergeObstacle({ snapshot, kind, field, authorship }: Dispute): string | undefined {
  if ((kind !== "conflict" && kind !== "overwrite") || ["me", "them"].includes(authorship.changedBy)) return undefined;
  const obstacle = mergeChange(snapshot, field)?.obstacle;
  if (obstacle === undefined) return undefined;
  switch (obstacle.kind) {
    case "empties": {
      const name = obstacle.path.flatMap((step) => (step.kind === "field" ? step.name : [])).at(-1);
      const part = obstacle.path.at(-1)?.kind === "field" ? name : `an item of ${name}`;
      return `both changes together would leave ${part} empty, which can mean "all"`;
    }
    case "grants":
      return "both changes together would allow what one side revoked, or neither allowed";
    case "overlaps":
      return "both sides changed the same lines, or adjacent ones";
    case "positional":
      return "they added, removed or moved an argument whose meaning may depend on its position";
    case "tooLarge":
      return "the value is too large to merge quickly";
  }
}
