/** Lists the choices of a run, with the lines that each discards. */

import { labelChoice } from "../../../shared/intents.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatCount, formatList } from "../../../shared/util/text.ts";
import { describeCaveats, mentionNewCluster } from "../../applyPlan/queries/public.ts";
import { formatDiffLines } from "../terminal/diffLines.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import type { DisputedField } from "./choices.ts";
import { describeRestoration, type ResolveTextOptions } from "./resolutionText.ts";

/** More fields of one manager are summarized. */
export const maxListedFields = 5;

const indent = "      ";
const pinningRemark = "its patch overrides the chart and your values from now on";

/** Returns printable lines. Many fields with the same choice and the same caveats take one entry. */
export function describeChosenFields(
  fields: readonly DisputedField[],
  { useColor, isVerbose }: ResolveTextOptions,
): readonly string[] {
  const choices = fields.flatMap((field) => {
    const { finding, dispute } = field;
    const resolution = dispute.resolutions.find(({ intent }) => intent === dispute.chosen);
    if (resolution === undefined) return [];
    const { intent, pinsValue, liveOutcome, sharedFileCaveat = [] } = resolution;
    const caveats = [pinsValue ? pinningRemark : [], sharedFileCaveat, describeCaveats(resolution)].flat();
    const caveatLines = [
      ...caveats.map((caveat) => sanitizeLine(indent + caveat)),
      ...(liveOutcome.kind === "stays" ? [] : describeRestoration(field, indent)),
    ];
    const objectName = formatObjectKey(finding.object);
    const label = labelChoice(resolution) + mentionNewCluster(resolution);
    return { objectName, fieldName: dispute.subject, diff: finding.diff, intent, label, caveatLines };
  });
  const getKey = ({ label, caveatLines }: (typeof choices)[number]): string => [label, ...caveatLines].join("\n");
  const groupsByKey = groupBy(choices, getKey);
  return choices.flatMap((choice) => {
    const { objectName, fieldName, diff, intent, label, caveatLines } = choice;
    const group = groupsByKey.get(getKey(choice)) ?? [choice];
    if (isVerbose || group.length <= maxListedFields)
      return [
        sanitizeLine(`  ${objectName}: ${fieldName}: ${label}`),
        ...caveatLines,
        ...formatDiffLines(diff, { useColor, indent, chosen: intent }),
      ];
    if (choice !== group[0]) return [];
    const objectCount = new Set(group.map((one) => one.objectName)).size;
    const objects = objectCount === 1 ? objectName : formatCount(objectCount, "object");
    const names = formatList([...new Set(group.map((one) => one.fieldName))], 4);
    return [sanitizeLine(`  ${group.length} fields of ${objects} (${names}): ${label}`), ...caveatLines];
  });
}
