/** Prints a dispute's proposals as quick fixes. A proposal that needs rendering, such as an ignore rule, is added in server/unit/queries. */

import type { Value } from "../../../shared/fieldpath/value.ts";
import type { Intent } from "../../../shared/intents.ts";
import { findNotationDifferences } from "../../../shared/ownership/compareValues.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { compareCollections } from "../../../shared/ownership/text/changeText.ts";
import { formatCount, formatList, formatShortValue } from "../../../shared/ownership/words.ts";
import { findDispute } from "../resolutions/dispute.ts";
import type { ApplyOption, Dispute, LiveChange, Proposal } from "../resolutions/model.ts";
import { listProposals } from "../resolutions/proposals.ts";
import { isSameValue, isSpecificToLiveObject, recommendIntent } from "../resolutions/recommendation.ts";
import { describeOption, withApplyOptions } from "../resolutions/steps.ts";
import { editedByHand } from "../rules/ownership/editedByHand.ts";
import { planLiveRemoval } from "../rules/retirement/liveRemoval.ts";
import { planRetirement } from "../rules/retirement/planRetirement.ts";
import type { FindingToFix, FixResolution, IdentifiedProposal } from "./fix.ts";
import { resolutionFixIds } from "./fix.ts";
import { proposeForce } from "./force.ts";
import { composeAddFieldsTitle } from "./keepField.ts";
import { buildLiveValueEdits } from "./keepLive/writeLiveValue.ts";
import { proposeRetirement } from "./mergeEntry.ts";
import { printRemoval } from "./removalFix.ts";
import { fitFieldIntoTitle, fitTextIntoTitle, maxTitleLength } from "./titles.ts";
import { composeLiveValueTitle, useLiveValueName } from "./useLiveValue.ts";

/** Edits come before the flags that overwrite, since the first entry of a menu is taken unread. */
const intentsInMenuOrder: readonly Intent[] = ["take-over", "merge", "take-theirs", "leave", "keep-mine"];

export function proposeResolutionFixes(target: FindingToFix): readonly IdentifiedProposal[] {
  const dispute = findDispute(target.snapshot, target);
  if (dispute === undefined) return [];
  const recommended = recommendIntent(dispute, (intent) => listProposals(dispute, intent).length > 0);
  const wantedIntents = target.wantsPreferredOnly ? intentsInMenuOrder.filter((intent) => intent === recommended) : intentsInMenuOrder;
  return wantedIntents.flatMap((intent) =>
    listProposals(dispute, intent).flatMap((proposal) => {
      const resolution = { dispute, proposal, isRecommended: intent === recommended };
      return printProposal(target, resolution).map((fix) => ({ resolution, ...fix }));
    }),
  );
}

function printProposal(target: FindingToFix, resolution: FixResolution): readonly IdentifiedProposal[] {
  const { dispute, proposal } = resolution;
  const { intent, liveChange, leaving, options } = proposal;
  if (leaving !== undefined) return leaving === "removal" ? printRemoval(resolution) : [];
  if (intent === "take-theirs") return dispute.kind === "extra" ? printAddition(resolution) : printLiveValue(resolution);
  if (intent === "merge") return printMerge(resolution);
  if (proposal.writes !== undefined) return printOwnWrite(resolution);
  if (target.wantsPreferredOnly || target.wantsHoverLinksOnly) return [];
  if (liveChange !== undefined) return printCommand(dispute.snapshot, liveChange);
  return options === undefined ? [] : printOptions(target, dispute, options);
}

/** Preferred if both values mean the same, since the file then creates the same object. */
function printLiveValue({ dispute, isRecommended }: FixResolution): readonly IdentifiedProposal[] {
  const { snapshot, code, field } = dispute;
  const { path, live = null, sent = null } = field;
  const edits = buildLiveValueEdits(snapshot, { path, live });
  if (edits === undefined || edits.length === 0 || isSpecificToLiveObject(dispute)) return [];
  const isEquivalent = findNotationDifferences(snapshot, path, live, sent) !== undefined;
  return [
    {
      id: code === editedByHand.code ? resolutionFixIds.keepHandEdit : resolutionFixIds.useLiveValue,
      title: composeLiveValueTitle(path, live, sent, isEquivalent),
      shortTitle: useLiveValueName,
      link: useLiveValueName,
      preferred: isRecommended && isSameValue(dispute),
      edits,
    },
  ];
}

function printAddition({ dispute: { code, field, leftovers }, proposal: { writes = [] } }: FixResolution): readonly IdentifiedProposal[] {
  const id = code === editedByHand.code ? resolutionFixIds.keepHandEdit : resolutionFixIds.addLiveFields;
  return [{ id, title: composeAddFieldsTitle(leftovers, field.path), link: useLiveValueName, writes }];
}

function printMerge({ dispute, proposal }: FixResolution): readonly IdentifiedProposal[] {
  const { snapshot, field, authorship } = dispute;
  const { merged = null } = authorship;
  const edits = buildLiveValueEdits(snapshot, { path: field.path, live: merged });
  if (edits === undefined || edits.length === 0 || isSpecificToLiveObject(dispute)) return [];
  const remarks = describeForceStep(snapshot, proposal);
  const addRemarks = (text: string): string => [text, ...remarks.map((remark) => `(${remark})`)].join(" ");
  const titles = [...listMergeTitles(merged, field.sent), "Merge the live changes into the file"].map(addRemarks);
  const title = titles.find(({ length }) => length <= maxTitleLength) ?? addRemarks("Merge the live changes");
  return [{ id: resolutionFixIds.merge, title, shortTitle: addRemarks("Merge"), remarks, link: title, edits }];
}

/** Titles that name the added items, longest first. Empty if the merge also changes or removes something. */
function listMergeTitles(merged: Value, sent: Value | undefined): readonly string[] {
  const changes = compareCollections(merged, sent);
  if (changes === undefined || changes.lacks.length === 0 || changes.addedNames.length + changes.changeDescriptions.length > 0) return [];
  const namings = [formatList(changes.lacks), formatCount(changes.lacks.length, changes.noun)];
  return namings.flatMap((names) => [`Merge: add ${names} to the file`, `Merge: add ${names}`]);
}

/** A longer option does not fit into a title, and has a fix of its own that copies it. */
const maxForceOptionLength = 20;

function describeForceStep(snapshot: Snapshot, { options = [] }: Proposal): readonly string[] {
  return options.map((option) => {
    const { text } = describeOption(snapshot, option, options);
    return `then ${text.length <= maxForceOptionLength ? text : "force"} once`;
  });
}

/** A write that makes the file's own value last: a platform's opt-out, or the default that undoes an addition. */
function printOwnWrite({ dispute: { snapshot }, proposal }: FixResolution): readonly IdentifiedProposal[] {
  const { writes = [] } = proposal;
  return writes.slice(0, 1).map(({ path, value }) => ({
    id: resolutionFixIds.keepMine,
    title: fitFieldIntoTitle(
      path.slice(-1),
      (name) => `Write ${name}: ${formatShortValue(value, 12)}`,
      describeForceStep(snapshot, proposal),
    ),
    writes,
  }));
}

function printCommand(snapshot: Snapshot, liveChange: LiveChange): readonly IdentifiedProposal[] {
  if (liveChange.kind === "retire") {
    const fix = proposeRetirement(snapshot, planRetirement(snapshot, liveChange.entries));
    return fix === undefined ? [] : [{ ...fix, id: resolutionFixIds.takeOver }];
  }
  const removal = liveChange.kind === "remove" ? planLiveRemoval(snapshot, liveChange.leftovers) : undefined;
  if (removal === undefined) return [];
  const { command, step } = removal;
  const composeTitle = (subject: string): string => `Copy command to remove ${subject} from the cluster`;
  const [onlyField, secondField] = step.removed;
  const title =
    onlyField !== undefined && secondField === undefined
      ? fitFieldIntoTitle(onlyField.path, composeTitle)
      : composeTitle(formatCount(step.removed.length, "field"));
  return [{ id: resolutionFixIds.removeLiveFields, title, copies: command.line, afterCommand: () => step.after }];
}

function printOptions(target: FindingToFix, { snapshot, field }: Dispute, options: readonly ApplyOption[]): readonly IdentifiedProposal[] {
  const [option] = options;
  if (option?.kind === "force") return proposeForce(target, field).map((fix) => ({ ...fix, id: resolutionFixIds.force }));
  const copies = options.flatMap((each) => describeOption(snapshot, each, options).arguments).join(" ");
  const afterCommand = (): Snapshot => withApplyOptions(snapshot, options);
  if (option?.kind === "field-manager") {
    const title = fitTextIntoTitle(option.manager, (name) => `Copy --field-manager=${name}, the name used before`);
    return [{ id: resolutionFixIds.force, title, preferred: true, copies, afterCommand }];
  }
  return copies === ""
    ? []
    : [{ id: resolutionFixIds.keepMine, title: fitTextIntoTitle(copies, (flags) => `Copy ${flags}`), copies, afterCommand }];
}
