/** Words what the object's deployer does with a field. The hover and `blame` print the same sentences. */

import { isSubsetOf } from "../../fieldpath/compare.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import { valueAtPath } from "../../typed/atPath.ts";
import type { FieldDeployment, ValueOrigin } from "../model/origin.ts";
import { findFieldDeployment, isEvidentFor } from "../owners/origin/fieldDeployment.ts";
import { includesEntry, type OriginContext } from "../owners/origin/findOrigin.ts";
import { describeFateOfChange, formatOriginSource, getOriginActor, startSentence } from "./originText.ts";

/** Its texts are plain, with names from the cluster. */
export interface FieldFate {
  /** The origin that decides: the deployer's, or else the writer's own. */
  readonly origin: ValueOrigin;
  /** "release web also sets it". Set if the deployer is not the writer. */
  readonly relation?: string | undefined;
  readonly sentence?: string | undefined;
  /** Set if the sentence is about the live value, and not about a change that somebody might make. */
  readonly isHotfix?: boolean;
}

/** `writer` is the origin of the field's value. Undefined if there is no evidence for a sentence or a place. */
export function describeFieldFate(context: OriginContext, writer: ValueOrigin, path: FieldPath): FieldFate | undefined {
  if (writer.isTrackingMark) return undefined;
  const deployment = findFieldDeployment(context, path, writer.entry);
  const isDeployersOwn = deployment !== undefined && includesEntry(deployment.unit.entries, writer.entry);
  const fate = deployment && !isDeployersOwn ? describeOtherWriter(context, deployment, writer, path) : undefined;
  if (fate !== undefined || writer.isDefault) return fate;
  const clause = isDeployersOwn ? describeUndo(context, deployment) : describeFateOfChange(writer, context.names);
  return { origin: writer, sentence: clause && startSentence(clause) };
}

function describeOtherWriter(
  context: OriginContext,
  deployment: FieldDeployment,
  writer: ValueOrigin,
  path: FieldPath,
): FieldFate | undefined {
  const { unit, origin, isSent, sentValue } = deployment;
  const { source, undo, pauseReason } = origin;
  const isByHand = writer.kind === "hand";
  if (!isEvidentFor(deployment, [writer])) return undefined;
  const name = source && !source.isGuess ? formatOriginSource(source) : getOriginActor(origin, context.names);
  if (undo === undefined && pauseReason === undefined)
    return isByHand && isSent === false
      ? { origin, relation: `${name} does not set it`, sentence: `The next ${unit.fullRun} leaves it` }
      : undefined;
  const liveValue = valueAtPath(context.live.object, path, context.kind.type) ?? null;
  // The creator's value may be the deployer's in another notation.
  const isHotfix =
    sentValue === undefined
      ? isByHand && isSent !== true
      : writer.kind !== "manifest" && !isSubsetOf(sentValue, liveValue);
  const clause = describeUndo(context, deployment, isHotfix ? "this" : undefined);
  const sentence = clause && startSentence(clause);
  if (undo === undefined) return { origin, sentence };
  return { origin, relation: isSent ? `${name} also sets it` : `deployed by ${name}`, sentence, isHotfix };
}

/** Where no record tells whether the field is sent, the clause names that condition. */
function describeUndo(
  { names }: OriginContext,
  { unit, origin, isSent }: FieldDeployment,
  change?: string,
): string | undefined {
  const { undo } = origin;
  if (isSent !== undefined || undo === undefined || undo.isCertain) return describeFateOfChange(origin, names, change);
  const undoIfSent = { ...undo, isCertain: unit.origin.undo?.isCertain === true };
  const input = unit.fullRun === "upgrade" ? "chart" : "manifest";
  return `if the ${input} sets it, ${describeFateOfChange({ ...origin, undo: undoIfSent }, names, change)}`;
}
