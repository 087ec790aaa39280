/** Lists the fields that still need a choice, each with its `--choose` flag. Many of one manager are summarized. */

import { labelChoice } from "../../../shared/intents.ts";
import type { NonEmptyArray } from "../../../shared/ownership/wording/groupByAncestor.ts";
import { composeCommandLine } from "../../../shared/ownership/wording/kubectlCommands.ts";
import { formatObjectKey, formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatCount, formatList } from "../../../shared/util/text.ts";
import { composeResolutionTitle, describeCaveats, mentionNewCluster } from "../../applyPlan/queries/public.ts";
import type { Resolution } from "../../applyPlan/types/public.ts";
import { formatProse } from "../plan/layout.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import { type DisputedField, groupCoupledFields, hasChoice, nameChoice, namesField } from "./choices.ts";
import { maxListedFields } from "./chosenFields.ts";
import {
  describeDisputedField,
  describeEditByHand,
  describeResolution,
  describeRestoration,
  formatFieldHeading,
  type ResolveTextOptions,
} from "./resolutionText.ts";

/** Returns blocks of printable lines. `fields` are all of the run, among which a flag must be unambiguous. */
export function describeOpenFields(
  openFields: readonly DisputedField[],
  fields: readonly DisputedField[],
  options: ResolveTextOptions,
): readonly (readonly string[])[] {
  const groupsByKey = groupBy(openFields, getChoicesKey);
  const partnersByLead = new Map(groupCoupledFields(openFields).map(([lead, ...partners]) => [lead, partners]));
  return openFields.flatMap((field) => {
    const group = groupsByKey.get(getChoicesKey(field)) ?? [field];
    const partners = partnersByLead.get(field);
    if (options.isVerbose) return [describeOpenField(field, [], fields, options)];
    if (group.length <= maxListedFields) {
      const isLeftJointly = leavesOthers(field);
      if (isLeftJointly && partners === undefined) return [];
      return [describeOpenField(field, (isLeftJointly && partners) || [], fields, options)];
    }
    return field === group[0] ? [summarizeOpenFields(group, options)] : [];
  });
}

/** Whether the field is one of a Secret's placeholders, which all have the same choices. */
function leavesOthers({ dispute }: DisputedField): boolean {
  return dispute.resolutions.some(({ intent, coupledPaths }) => intent === "leave" && coupledPaths.length > 0);
}

/** Equal for fields with the same single manager and the same recommendation. */
function getChoicesKey(field: DisputedField): unknown {
  const { resolutions, adoption, refusal } = field.dispute;
  const [manager, otherManager] = new Set(field.finding.managers.map((entry) => entry.manager));
  if (manager === undefined || otherManager !== undefined || !hasChoice(field)) return field;
  const recommended = resolutions.find(({ isRecommended }) => isRecommended);
  return JSON.stringify([manager, recommended?.intent, adoption?.text.advice, refusal && field.id]);
}

function describeOpenField(
  field: DisputedField,
  partners: readonly DisputedField[],
  fields: readonly DisputedField[],
  options: ResolveTextOptions,
): readonly string[] {
  const { fight } = field.dispute;
  if (fight !== undefined && !options.isVerbose)
    return [...formatFieldHeading(field, options), ...formatProse("  ", fight, options), ...describeRestoration(field)];
  const shortName = formatShortFieldPath(field.finding.path);
  const namesOnlyThisField = (text: string): boolean =>
    fields.every((other) => namesField({ text }, other.finding) === (other === field));
  const { kind, name } = field.finding.object;
  const text = [shortName, `${kind}/${name}:${shortName}`].find(namesOnlyThisField) ?? field.id;
  const flag = composeCommandLine(["--choose", `${text}=CHOICE`]);
  const hasChoices = field.dispute.resolutions.length > 0;
  return [
    ...describeDisputedField(field, partners, options),
    ...(hasChoices ? [] : describeRestoration(field)),
    ...describeEditByHand(field, "  ", options),
    ...field.dispute.resolutions.flatMap((resolution) =>
      describeResolution(field, resolution, `  [${nameChoice(resolution)}] `, options),
    ),
    sanitizeLine(hasChoices && flag !== undefined ? `  Choose with ${flag}` : `  help: ${field.finding.advice}`),
  ];
}

function summarizeOpenFields(group: NonEmptyArray<DisputedField>, options: ResolveTextOptions): readonly string[] {
  const [first, ...others] = group;
  const names = formatList([...new Set(others.map(({ dispute }) => dispute.subject))], 4);
  const objectCount = new Set(others.map(({ finding }) => formatObjectKey(finding.object))).size;
  const flag = composeCommandLine(["--choose-all", `${first.finding.managers[0]?.manager}=CHOICE`]);
  const resolutionsByIntent = groupBy(
    group.flatMap(({ dispute }) => dispute.resolutions),
    ({ intent }) => intent,
  );
  const lines = [
    `  The same manager has ${others.length} more fields in ${formatCount(objectCount, "object")}: ${names}`,
    ...(first.dispute.adoption === undefined ? [] : [`  ${first.dispute.adoption.text.advice}`]),
    ...[...resolutionsByIntent.values()].flatMap((resolutions) => summarizeResolution(resolutions, group.length)),
    `  Choose with ${flag ?? "--choose-all"}. --verbose shows each field`,
  ];
  return [...formatFieldHeading(first, options), ...lines.map(sanitizeLine)];
}

/** Words one intent for several fields. Nothing that it destroys in any of them is left out. */
function summarizeResolution(resolutions: NonEmptyArray<Resolution>, fieldCount: number): readonly string[] {
  const [first] = resolutions;
  const titles = new Set(resolutions.map(composeResolutionTitle));
  const harms = resolutions.flatMap(({ effects }) =>
    effects.flatMap(({ object, consequences }) =>
      consequences
        .filter(({ isDestructive }) => isDestructive)
        .map(({ text }) => `${text} (${formatObjectKey(object)})`),
    ),
  );
  const labels = new Set(resolutions.map((resolution) => labelChoice(resolution) + mentionNewCluster(resolution)));
  const title = titles.size > 1 ? formatList([...labels], 2) : composeResolutionTitle(first);
  const extent = resolutions.length < fieldCount ? ` (possible for ${resolutions.length} of ${fieldCount})` : "";
  return [
    `  [${resolutions.every(({ isRemoval }) => isRemoval) ? nameChoice(first) : first.intent}] ${title}${extent}${first.isRecommended ? " (recommended)" : ""}`,
    ...[...new Set([...harms, ...resolutions.flatMap(describeCaveats)])].map((remark) => `      ${remark}`),
  ];
}
