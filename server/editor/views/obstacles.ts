/** Rewrites a file's lenses and status when a syntax error, a failed build or the cluster prevents a prediction. */

import { containsOffset } from "../../../shared/manifest/model.ts";
import type { StatusBarState } from "../../../shared/messages.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import { formatNotChecked } from "../../applyPlan/plan/public.ts";
import type { LocatedLens } from "../../applyPlan/types/public.ts";
import { listGapSteps } from "../queries/lensMarks.ts";
import type { Obstacle } from "../store/model.ts";

function describeObstacle(obstacle: Obstacle): string {
  return obstacle.kind === "notConnected" ? `not connected to ${obstacle.context}` : obstacle.reason;
}

export function applyObstacleToLenses(
  lenses: readonly LocatedLens[],
  obstacle: Obstacle | undefined,
): readonly LocatedLens[] {
  if (obstacle === undefined) return lenses;
  const reason = describeObstacle(obstacle);
  const isHarmful = ({ isFailure, isDestructive }: LocatedLens): boolean =>
    isFailure === true || isDestructive === true;
  const replace = ({ range }: Pick<LocatedLens, "range">): LocatedLens => ({
    range,
    title: formatNotChecked(reason),
    opens: "menu",
    ...(obstacle.kind === "notConnected" && { steps: [{ runs: "connect", title: "Connect" }] }),
    ...(obstacle.kind === "build" && { steps: listGapSteps(obstacle, obstacle.unit) }),
  });
  if (obstacle.kind === "syntax") {
    const { start, end } = obstacle.documentRange;
    const isInDocument = ({ range }: LocatedLens): boolean => containsOffset({ start, end: end - 1 }, range.start);
    const range = lenses.find(isInDocument)?.range ?? { start, end: start };
    const lens: LocatedLens = { range, title: `Apply will fail: ${reason}`, opens: "menu", isFailure: true };
    return [lens, ...lenses.filter((other) => !isInDocument(other) && isHarmful(other))];
  }
  // A unit that does not build has no objects, so show a single lens: in place of the first lens, or else at the top of
  // the file.
  if (obstacle.kind === "build") return [replace(lenses[0] ?? { range: { start: 0, end: 0 } })];
  // Several units can have a lens in the same place, and one obstacle stops them all.
  const replacedStarts = new Set<number>();
  return lenses.flatMap((lens) => {
    if (isHarmful(lens)) return [lens];
    if (replacedStarts.has(lens.range.start)) return [];
    replacedStarts.add(lens.range.start);
    return [replace(lens)];
  });
}

/**
 * Rewrites a file's status to report an obstacle, such as a syntax error or an outage. `isDestructive` means that
 * `status` reports deleted or replaced objects. Only a syntax error overrides such a status.
 */
export function applyObstacleToStatus(
  status: StatusBarState,
  obstacle: Obstacle | undefined,
  isDestructive: boolean,
): StatusBarState {
  if (obstacle === undefined) return status;
  const reason = toSanitizedLine(describeObstacle(obstacle));
  if (obstacle.kind === "syntax")
    return {
      icon: "fails",
      text: `apply will fail: ${reason}`,
      tooltip: toSanitizedLine(obstacle.findings[0]?.message ?? reason),
    };
  if (isDestructive || ["fails", "dataLoss", "question", "unreachable", "notConnected"].includes(status.icon))
    return status;
  if (obstacle.kind === "build" || obstacle.kind === "halfTyped")
    return { ...status, icon: "information", text: `not checked: ${reason}` };
  const text = obstacle.kind === "notConnected" ? toSanitizedLine(`not connected · ${obstacle.context}`) : reason;
  return { ...status, icon: obstacle.kind, text };
}
