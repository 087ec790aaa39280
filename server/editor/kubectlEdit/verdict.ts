/** Says what saving the file of `kubectl edit` does: its findings, and one verdict for the lens and the status. */

import { shiftRange } from "../../../shared/manifest/model.ts";
import type { StatusBarState } from "../../../shared/messages.ts";
import { formatCount, lowerFirst, toSanitizedLine } from "../../../shared/util/text.ts";
import type { FileFinding, LocatedLens } from "../../applyPlan/types/public.ts";
import { describeWriteOutcome, type EditExplanation, findGravestEffect } from "../../checks/printers/public.ts";
import type { EditedObject, UncomparedObject } from "./editedObjects.ts";

export interface ExplainedObject extends EditedObject {
  /** Undefined if the object is not compared, or if it is not known what kubectl read. */
  readonly explanation: EditExplanation | undefined;
}

export interface EditVerdict {
  readonly icon: StatusBarState["icon"];
  /** Short enough for the status bar. */
  readonly headline: string;
  readonly detail?: string | undefined;
  /** The context that was compared with. */
  readonly place?: string | undefined;
  readonly obstacle?: UncomparedObject["obstacle"];
}

export function listEditFindings(objects: readonly ExplainedObject[]): readonly FileFinding[] {
  return objects.flatMap(({ start, documentIndex, objectIndex, opened, explanation }) =>
    opened === undefined || explanation === undefined
      ? []
      : explanation.findings.map((finding) => ({
          ...finding,
          range: shiftRange(finding.range, start),
          related: [],
          object: opened.summary.key,
          document: documentIndex,
          item: objectIndex,
        })),
  );
}

export const unparsedVerdict: EditVerdict = {
  icon: "information",
  headline: "Not checked",
  detail: "the text does not parse",
};

/** There is no tick, since admission and most of the server's validation are not predicted for a patch. */
export function judgeSaving(objects: readonly ExplainedObject[]): EditVerdict {
  const uncompared = objects.flatMap(({ state }) => ("obstacle" in state ? state : []));
  const findObstacle = (wanted: UncomparedObject["obstacle"]): UncomparedObject | undefined =>
    uncompared.find(({ obstacle }) => obstacle === wanted);
  const [snapshot] = objects.flatMap(({ state }) => ("snapshot" in state ? state.snapshot : []));
  const place = snapshot?.live.source.from === "cluster" ? snapshot.live.source.context : undefined;
  const explanations = objects.flatMap(({ explanation }) => explanation ?? []);

  const unknownObject = findObstacle("noOriginal");
  if (unknownObject !== undefined) return { icon: "fails", headline: "Saving will fail", detail: unknownObject.reason };
  if (explanations.some(({ verdict }) => verdict === "fails"))
    return { icon: "fails", headline: "Saving will fail", place };
  const otherCluster = findObstacle("otherCluster");
  if (otherCluster !== undefined)
    return { icon: "question", headline: "Not checked", detail: otherCluster.reason, obstacle: "otherCluster" };
  const unread = findObstacle("unread");
  if (unread !== undefined)
    return { icon: "information", headline: "Not checked", detail: unread.reason, obstacle: "unread" };
  if (explanations.length < objects.length)
    return {
      icon: "information",
      headline: "Not checked",
      detail: "the object has changed since kubectl read it",
      place,
    };
  if (explanations.some(({ verdict }) => verdict === "undecided"))
    return {
      icon: "information",
      headline: "Not checked",
      detail: "only the cluster can tell what saving does",
      place,
    };
  const fieldCount = explanations.reduce((sum, { changedFieldCount }) => sum + changedFieldCount, 0);
  if (fieldCount === 0 || snapshot === undefined) return { icon: "information", headline: "No change so far", place };
  const effect = findGravestEffect(explanations.flatMap((explanation) => explanation.effect ?? []));
  const detail = effect && describeWriteOutcome(snapshot.names, effect);
  return { icon: "changes", headline: `Saving changes ${formatCount(fieldCount, "field")}`, detail, place };
}

function formatVerdict({ headline, detail }: EditVerdict): string {
  return detail === undefined ? headline : `${headline}: ${detail}`;
}

export function toEditLens(verdict: EditVerdict): LocatedLens {
  return {
    range: { start: 0, end: 0 },
    title: formatVerdict(verdict),
    opens: "menu",
    ...(verdict.icon === "fails" && { isFailure: true }),
    ...(verdict.obstacle === "otherCluster" && { steps: [{ title: "Choose the cluster…", runs: "menu" }] }),
  };
}

export function toEditStatus(verdict: EditVerdict): StatusBarState {
  const { icon, headline, place, obstacle } = verdict;
  const text = obstacle === "otherCluster" ? "not checked: choose the cluster" : lowerFirst(headline);
  return {
    icon,
    text: toSanitizedLine(place === undefined ? text : `${text} · ${place}`),
    tooltip: `kubectl edit writes to the cluster when you close the saved file\n${toSanitizedLine(formatVerdict(verdict))}`,
  };
}
