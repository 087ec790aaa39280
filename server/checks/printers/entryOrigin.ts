/** The lines below a managedFields entry in `blame`: where its values come from, and what its deployer does to them. */

import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { has, iteratePaths, leaves } from "../../../shared/fieldpath/set.ts";
import { findValueOrigin, type OriginContext } from "../../../shared/ownership/owners/origin/findOrigin.ts";
import { describeFieldOutcome } from "../../../shared/ownership/wording/fieldOutcome.ts";
import { formatFieldPaths } from "../../../shared/ownership/wording/groupByAncestor.ts";
import {
  describeOutcomeOfChange,
  describePlaceOfChange,
  formatOriginSource,
  getOriginActor,
  isTraced,
  startSentence,
} from "../../../shared/ownership/wording/originText.ts";
import { groupBy } from "../../../shared/util/collections.ts";

export function describeEntryOrigin(context: OriginContext, entry: ManagedFieldsEntry): readonly string[] {
  const origin = findValueOrigin(context, entry);
  if (!isTraced(origin)) return describeDeployedFields(context, entry);
  const { names } = context;
  const source = origin.source === undefined ? "" : ` (${formatOriginSource(origin.source)})`;
  const outcome = describeOutcomeOfChange(origin, names);
  const sentences = [
    `From ${getOriginActor(origin, names)}${source}`,
    outcome === undefined ? [] : startSentence(outcome),
  ];
  return [sentences.flat().join(". "), describePlaceOfChange(origin) ?? []].flat();
}

/** Bounds the work for an entry that owns a huge object. */
const maxJudgedFields = 500;

/** "image: The next upgrade of web puts back 1.27". */
function describeDeployedFields(context: OriginContext, entry: ManagedFieldsEntry): readonly string[] {
  if (!context.units?.some(({ entries }) => !entries.includes(entry))) return [];
  const deployerEntries = context.units.flatMap(({ entries }) => entries).filter((other) => other !== entry);
  const fields = [...iteratePaths(leaves(entry.fields))].slice(0, maxJudgedFields).flatMap((path) => {
    // The field's own comment names a deployer that shares it.
    if (deployerEntries.some((other) => has(other.fields, path))) return [];
    const { relation, sentence, isHotfix } =
      describeFieldOutcome(context, findValueOrigin(context, entry, path), path) ?? {};
    if (relation === undefined && !isHotfix) return [];
    return { path, text: [relation ?? [], sentence ?? []].flat().join(". ") };
  });
  return [...groupBy(fields, ({ text }) => text)].map(
    ([text, group]) => `${group.length > 1 ? "Each of " : ""}${formatFieldPaths(group)}: ${text}`,
  );
}
