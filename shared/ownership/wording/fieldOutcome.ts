/** Words what the object's deployer does with a field. The hover and `blame` print the same sentences. */

import { isSubsetOf } from "../../fieldpath/compare.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import { hasAtOrBelow } from "../../fieldpath/set.ts";
import type { Value } from "../../fieldpath/value.ts";
import { readObjectKey } from "../../manifest/objectKey.ts";
import { valueAtPath } from "../../typed/atPath.ts";
import { differsOnlyInNotation } from "../model/compareValues.ts";
import type { FieldDeployment, ValueOrigin } from "../model/origin.ts";
import { getEntryTime } from "../owners/appliers/applierEvidence.ts";
import { findFieldDeployment, isEvidentFor } from "../owners/origin/fieldDeployment.ts";
import { includesEntry, type OriginContext } from "../owners/origin/findOrigin.ts";
import { findAtomicAncestor } from "../owners/owners.ts";
import {
  describeOutcomeOfChange,
  describeOutcomeOfHotfix,
  formatUnitName,
  getOriginActor,
  startSentence,
} from "./originText.ts";
import { formatOtherValue } from "./otherValueText.ts";

export interface FieldOutcomeContext extends OriginContext {
  /** Whether the open file shows that a value must stay hidden, such as one that was filled in for a placeholder. */
  readonly isPrivateValue?: ((path: FieldPath, value: Value) => boolean) | undefined;
}

/** Its texts are plain, with names and values from the cluster. */
export interface FieldOutcome {
  /** The origin that decides: the deployer's, or else the writer's own. */
  readonly origin: ValueOrigin;
  /** Set if the origin is the deployer's. */
  readonly deployment?: FieldDeployment | undefined;
  /** "deployed by release web". Set if the deployer is not the writer, unless the sentence names it. */
  readonly relation?: string | undefined;
  readonly sentence?: string | undefined;
  /** Set if the sentence is about the live value, and not about a change that somebody might make. */
  readonly isHotfix?: boolean;
}

/** `writer` is the origin of the field's value. Undefined if there is no evidence for a sentence or a place. */
export function describeFieldOutcome(
  context: FieldOutcomeContext,
  writer: ValueOrigin,
  path: FieldPath,
): FieldOutcome | undefined {
  if (writer.isTrackingMark) return undefined;
  const deployment = findFieldDeployment(context, path, writer.entry);
  const isDeployersOwn = deployment !== undefined && includesEntry(deployment.unit.entries, writer.entry);
  const outcome = deployment && !isDeployersOwn ? describeOtherWriter(context, deployment, writer, path) : undefined;
  if (outcome !== undefined || writer.isDefault) return outcome;
  const clause = isDeployersOwn ? describeUndo(context, deployment) : describeOutcomeOfChange(writer, context.names);
  return {
    origin: writer,
    deployment: isDeployersOwn ? deployment : undefined,
    sentence: clause && startSentence(clause),
  };
}

function describeOtherWriter(
  context: FieldOutcomeContext,
  deployment: FieldDeployment,
  writer: ValueOrigin,
  path: FieldPath,
): FieldOutcome | undefined {
  const { unit, origin, isSent } = deployment;
  const { kind, source, undo, pauseReason } = origin;
  if (!isEvidentFor(deployment, [writer], path)) return undefined;
  const name = source && !source.isGuess ? formatUnitName(source) : getOriginActor(origin, context.names);
  if (undo === undefined && pauseReason === undefined)
    return isSent === false && ["hand", "unknown"].includes(writer.kind)
      ? {
          origin,
          deployment,
          relation: `${name} does not set it`,
          sentence: `The next ${unit.fullRun} leaves it`,
          isHotfix: true,
        }
      : undefined;
  const isHotfix = differsFromDeployed(context, deployment, writer, path);
  if (isHotfix && isSent === true && undo !== undefined) {
    const clause = describeOutcomeOfHotfix(origin, undo, context.names, formatSentValue(context, deployment, path));
    const relation = kind === "helmRelease" ? undefined : `deployed by ${name}`;
    return { origin, deployment, relation, sentence: startSentence(clause), isHotfix };
  }
  const clause = describeUndo(context, deployment, isHotfix ? "this" : undefined);
  const sentence = clause && startSentence(clause);
  if (undo === undefined) return { origin, deployment, sentence };
  return { origin, deployment, relation: isSent ? `${name} also sets it` : `deployed by ${name}`, sentence, isHotfix };
}

/** Without a record, the order of the writes decides: a deployer leaves the values that it adopts with their creator. */
function differsFromDeployed(
  context: FieldOutcomeContext,
  { unit, isSent, sentValue }: FieldDeployment,
  writer: ValueOrigin,
  path: FieldPath,
): boolean {
  const { live, kind } = context;
  if (sentValue !== undefined) {
    const change = { path, live: valueAtPath(live.object, path, kind.type), sent: sentValue };
    return (
      !isSubsetOf(sentValue, change.live) &&
      !differsOnlyInNotation({ object: readObjectKey(live.object), kind }, change)
    );
  }
  const isShared =
    isSent === true &&
    unit.entries.some(({ fields }) => hasAtOrBelow(fields, findAtomicAncestor(kind.type, path) ?? path));
  const mayBeAdopted = writer.kind === "manifest" && getEntryTime(writer.entry) <= getEntryTime(unit.origin.entry);
  return !isShared && !mayBeAdopted;
}

function formatSentValue(
  { live, kind, isPrivateValue }: FieldOutcomeContext,
  { sentValue }: FieldDeployment,
  path: FieldPath,
): string | undefined {
  // In a list without keys, the record may have another item at the same position.
  if (sentValue === undefined || path.some((element) => element.kind === "index") || isPrivateValue?.(path, sentValue))
    return undefined;
  return formatOtherValue(path, sentValue, valueAtPath(live.object, path, kind.type) ?? null);
}

/** Where no record tells whether the field is sent, the clause names that condition. */
function describeUndo(
  { names }: OriginContext,
  { unit, origin, isSent }: FieldDeployment,
  change?: string,
): string | undefined {
  const { undo } = origin;
  if (isSent !== undefined || undo === undefined || undo.isCertain)
    return describeOutcomeOfChange(origin, names, change);
  const undoIfSent = { ...undo, isCertain: unit.origin.undo?.isCertain === true };
  // A manifest with the same value, as after a rollback, conflicts with nothing.
  const manifestCondition = change === undefined ? "the manifest sets it" : "the manifest has another value";
  const condition = unit.fullRun === "upgrade" ? "the chart sets it" : manifestCondition;
  return `if ${condition}, ${describeOutcomeOfChange({ ...origin, undo: undoIfSent }, names, change)}`;
}
