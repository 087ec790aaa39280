/** Words what the lines of a review's row do not show: a harm, an edit of another file, a later conflict. */

import path from "node:path";
import { pathsOverlap } from "../../../shared/fieldpath/pathElement.ts";
import type { Intent, Reversion } from "../../../shared/intents.ts";
import { createLineIndex } from "../../../shared/manifest/lineIndex.ts";
import { composeShortHeadline, type FindingStatement } from "../../../shared/ownership/model/finding.ts";
import { patchFolder } from "../../../shared/ownership/wording/kubectlCommands.ts";
import { capitalize, formatCount } from "../../../shared/util/text.ts";
import { describeCaveats } from "../../applyPlan/queries/public.ts";
import type { Resolution, ReviewedDispute, ReviewNotice } from "../../applyPlan/types/public.ts";
import { droppedEditWords, hiddenValueWarning, type RemovalCost } from "../../checks/resolutions/public.ts";
import type { Consequence } from "../../checks/rules/public.ts";

function findChosen({ finding: { dispute } }: ReviewedDispute): Resolution | undefined {
  return dispute.resolutions.find(({ intent }) => intent === dispute.chosen);
}

/** Undefined unless the chosen force takes nothing from anybody. */
export function describeSettlement({ finding: { dispute }, hasAllTheirChanges }: ReviewedDispute): string | undefined {
  if (!dispute.needsNoQuestion || dispute.chosen !== "keep-mine") return undefined;
  return hasAllTheirChanges
    ? "Your file has all their changes, so force keeps them"
    : "Force takes nothing from anybody";
}

/** Lists the harm that the chosen resolution does to its own field. The footer has the consequences of all choices. */
export function listWarnings(reviewed: ReviewedDispute): readonly string[] {
  const chosen = findChosen(reviewed);
  const { refusal } = reviewed.finding.dispute;
  if (chosen === undefined) return refusal === undefined ? [] : [refusal];
  const { object, path: ownPath, fields = [ownPath] } = reviewed.finding;
  const harms = chosen.effects
    .filter((effects) => effects.object.kind === object.kind && effects.object.name === object.name)
    .flatMap(({ consequences }) => consequences)
    .filter((consequence) => fields.some((field) => pathsOverlap(field, consequence.path)))
    .flatMap((consequence) => describeHarm(consequence, reviewed, chosen) ?? []);
  return [
    ...harms,
    ...(chosen.dropsEdit ? [droppedEditWords.remark] : []),
    ...(chosen.writesHiddenValue ? [hiddenValueWarning] : []),
  ].map(capitalize);
}

/** Undefined for a value that is only replaced with another, since the lines show both. */
function describeHarm(
  { category, change, text, isDestructive }: Consequence,
  { theirItems }: ReviewedDispute,
  { intent }: Resolution,
): string | undefined {
  if (isDestructive) return text;
  if (category !== "data" && category !== "permissions" && category !== "traffic") return undefined;
  if (change?.after === undefined) return text;
  const overwrites = intent === "keep-mine" || intent === "take-over";
  return overwrites && theirItems !== undefined ? `${category}: removes ${theirItems}` : undefined;
}

/** Says what a new cluster would lack, and counts the user's own items if they go too. */
export function describeRemovalCost(cost: RemovalCost | undefined): readonly string[] {
  if (cost?.ownItems !== undefined) return [`a new cluster lacks your ${cost.ownItems}`];
  return cost?.lack === undefined ? [] : [cost.lack];
}

/** `members` are the fields of one row. A row of a checklist has its cost already, whether or not it is ticked. */
export function listRowRemarks(
  members: readonly ReviewedDispute[],
  layout: "choices" | "checklist",
): readonly string[] {
  const isChecklist = layout === "checklist";
  const remarks = members.flatMap((member) => {
    const chosen = findChosen(member);
    if (chosen === undefined) return member.leadId === undefined && !isChecklist ? describeOpenField(member) : [];
    return [
      ...(isChecklist ? [] : describeRemovalCost(chosen.removalCost)),
      ...describeEdits(member, chosen),
      ...describeNewFiles(member, chosen),
      ...describeCommands(chosen),
      // These two are warnings.
      ...describeCaveats({ ...chosen, dropsEdit: false, writesHiddenValue: false }),
    ];
  });
  const reversions = members.flatMap(({ finding }) =>
    adviseOnReversion(finding, finding.contested?.reversion, finding.dispute.chosen),
  );
  return [...new Set([...remarks, ...reversions])].map(capitalize);
}

export function listNoticeRemarks({ finding, reversion }: ReviewNotice): readonly string[] {
  return [...listAdvice(finding), ...adviseOnReversion(finding, reversion, undefined)];
}

/** The row links the guide, so its remark does not name it. */
function listAdvice({ advice, guide, adviceWithoutGuide }: FindingStatement): readonly string[] {
  const text = (guide && adviceWithoutGuide?.join(". ")) ?? advice;
  return text ? [text] : [];
}

/** The deployer reads from Git, so saving the review's edits does not stop it. */
function adviseOnReversion(
  { verdict, isDeferred }: FindingStatement,
  reversion: Reversion | undefined,
  chosen: Intent | undefined,
): readonly string[] {
  if (reversion === undefined || isDeferred || (verdict !== "changes" && verdict !== "changesRepeatedly")) return [];
  if (chosen === undefined) return [`${reversion.text}. To keep it, put it into your files, then commit and push`];
  return [chosen === "keep-mine" || chosen === "take-over" ? reversion.text : `${reversion.text}: commit and push`];
}

/** The lines of a plain conflict speak for themselves. Other findings need their sentence. */
function describeOpenField({ finding }: ReviewedDispute): readonly string[] {
  const { dispute, verdict } = finding;
  const headline = composeShortHeadline(finding);
  if (dispute.resolutions.length === 0 || dispute.adoption !== undefined) return [headline, ...listAdvice(finding)];
  if (dispute.hunks.length === 0) return [headline];
  if (dispute.kind === "conflict" && (verdict === "fails" || verdict === "failsServerSide")) return [];
  if (dispute.kind === "overwrite" && verdict === "changes") return ["otherwise the apply overwrites theirs"];
  return [headline];
}

function describeEdits({ edit }: ReviewedDispute, { editTexts, files }: Resolution): readonly string[] {
  if (edit === undefined || (edit.isPlain && edit.isInOpenFile)) return [];
  const places = files.filter((file) => file.text !== "" && edit.paths.includes(file.path)).map(nameEditedLines);
  return [
    // Without "In your files", an edit such as "remove replicas" would read like a change to the cluster.
    ...(edit.isPlain ? [] : [`in your files: ${edit.instruction ?? editTexts.join(", and ")}`]),
    ...(places.length === 0 ? [] : [`edits ${places.join(" and ")}`]),
  ];
}

/** Such as "prod.yaml:4,12-14". A new line counts as the one above it. */
function nameEditedLines({ path: file, text, edits }: Resolution["files"][number]): string {
  const { positionAt } = createLineIndex(text);
  const spans = edits.map(({ range: { start, end } }) => {
    const last = Math.max(end - 1, 0);
    return [...new Set([Math.min(start, last), last].map((offset) => positionAt(offset).line + 1))].join("-");
  });
  return `${path.basename(file)}:${[...new Set(spans)].join(",")}`;
}

function describeNewFiles({ edit }: ReviewedDispute, { files }: Resolution): readonly string[] {
  const created = files.filter((file) => file.text === "" && edit?.paths.includes(file.path)).map((file) => file.path);
  const [topmost] = created.toSorted((a, b) => path.dirname(a).length - path.dirname(b).length);
  if (topmost === undefined) return [];
  const folder = `${formatCount(created.length, "file")} in ${path.basename(path.dirname(topmost))}/`;
  return [`creates ${created.length === 1 ? path.basename(topmost) : folder}, for you to commit`];
}

function describeCommands({ commands }: Resolution): readonly string[] {
  // A prerequisite is the first step in the footer.
  const previews = commands.flatMap(({ preview = [], fixedPreview = preview, prerequisites = [] }) =>
    fixedPreview.filter((sentence) => !prerequisites.includes(sentence)),
  );
  const hasPatch = commands.some(({ patch }) => patch !== undefined);
  return hasPatch ? [...previews, `writes its patch to ${patchFolder}/ in your workspace`] : previews;
}
