/**
 * The words for each intent, in one table with a short and a long form. The lens, the hover, the quick fixes, the
 * advice, `resolve` and the review are printed from it. An intent has one row for each action that can carry it out.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { fieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import { asMap, hasChildren, isCollection, valueAt } from "../../../shared/fieldpath/value.ts";
import type { FieldValueWrite } from "../../../shared/manifest/writeValues.ts";
import { differsOnlyInNotation } from "../../../shared/ownership/model/compareValues.ts";
import { formatFieldPaths } from "../../../shared/ownership/wording/groupByAncestor.ts";
import { formatShortFieldPath, formatShortValue } from "../../../shared/ownership/wording/words.ts";
import { formatList, pluralize } from "../../../shared/util/text.ts";
import { adviseAddingField, isFromChart } from "../rules/advice/charts.ts";
import { isRuntimePlaceholder } from "../rules/advice/filledFields.ts";
import { isInjectedValue } from "../rules/advice/force.ts";
import { isTightenedAfterInstall } from "../rules/advice/installOnly.ts";
import { lastAppliedRemovalInstruction } from "../rules/advice/lastApplied.ts";
import { countLiveCopies } from "../rules/lists/lostItem.ts";
import { nameStayingKeys } from "../rules/retirement/mapReplacement.ts";
import { mayRestoreRemovedPart, mergesOnlyNotation, onlyAddsTo, replacesOwnValueByLookup } from "./dispute.ts";
import { type DisputeWords, getDisputeWords } from "./disputeWords.ts";
import type { Dispute, HarmlessForce, Proposal } from "./model.ts";
import { describeOverwrite } from "./overwriteWords.ts";
import { listProposals } from "./proposals.ts";
import { findHarmlessForce } from "./recommendation.ts";
import type { OptionText } from "./steps.ts";

export interface IntentWords {
  /** For a menu, where the words follow the intent's label. A removal has `composeRemovalTitle` instead. */
  readonly short?: {
    /** The action on the named field: "set replicas to 5". */
    readonly action: (name: string, isEditedInPlace: boolean) => string;
    /** Replaces `action` if that discards the user's edit. */
    readonly actionDroppingEdit?: (name: string) => string;
  };
  /** For a hover, a finding's advice and the steps of a resolution. */
  readonly long: {
    /** A sentence for a place that shows the field: "Copies the live 5 into your files". */
    readonly effect: string;
    /** Follows "To" in the advice: "keep the live value". Unset if the advice is a command with words of its own. */
    readonly purpose?: string;
    /** What the advice tells the user to edit: "copy it into the file". */
    readonly instruction?: string;
    /** Replaces `purpose` if the advice also names `leave`. */
    readonly purposeBesideLeaving?: string;
    /** Follows the instruction in place of `purpose`, if the intent is recommended: " to keep 5". */
    readonly goal?: string;
    /** Follows the instruction: ", after one reset to the default". */
    readonly conditions?: string;
    /** Follows any instruction, also that of a tried edit: ", so your later edits of it are not applied". */
    readonly cost?: string;
    /** The whole advice, where it is not made of the parts above. `option` names the proposal's options. */
    readonly advice?: ((option: string) => string) | undefined;
    /** The finished edit of the named fields: "write the live value of replicas". */
    readonly edit?: (names: string) => string;
  };
}

const wordsByAction = {
  "keep-mine: overwrite": (
    { values, titleValues: { live, sent }, lines, itemEffects, owners, forNow, untilNextWrite },
    dispute,
  ) => ({
    short: {
      action(name) {
        const { changedBy } = dispute.authorship;
        if (differsOnlyInNotation(dispute.snapshot, dispute.field)) return `the live ${name} stays, in your spelling`;
        if (values && changedBy === "them") return `the cluster goes back to ${sent ?? `your ${name}`}${forNow}`;
        if (values) return `the cluster gets ${sent && live ? `${sent} in place of ${live}` : `your ${name}`}${forNow}`;
        return `the cluster ${describeOverwrite(dispute, name)}${forNow}`;
      },
    },
    long: {
      effect: values
        ? `Overwrites the live ${values.live} with your ${values.sent}${untilNextWrite}`
        : `Overwrites the live ${lines?.theirsQuoted ?? "value"} with yours${itemEffects}${untilNextWrite}`,
      purpose: describePurposeOfForce(dispute),
      advice:
        untilNextWrite !== ""
          ? (option) => `An apply with ${option} overwrites it only until ${owners} writes it again`
          : undefined,
    },
  }),
  "keep-mine: replace map": ({ forNow, untilNextWrite }, dispute) => {
    const keys = nameStayingKeys(dispute.snapshot, dispute.field.path);
    return {
      short: { action: (name) => `the cluster loses its whole ${name}${forNow}` },
      long: {
        effect: `Replaces the live map with yours by a command, which also removes ${keys}${untilNextWrite}`,
        advice: () => `To ${describePurposeOfForce(dispute)}, also remove ${keys}, which the apply leaves`,
      },
    };
  },
  "keep-mine: already merged": (_, dispute) => ({
    short: { action: (name) => `force ${name} once; their changes stay` },
    long: {
      effect: `Needs one forced apply, which ${harmlessForceEffects.includesTheirs}`,
      purpose: describePurposeOfForce(dispute),
    },
  }),
  "keep-mine: free": ({ owners }) => ({
    short: { action: (name) => `your ${name} replaces the hotfix` },
    long: {
      effect: `Ends the ownership of ${owners}, by a command`,
      advice: () => "End that ownership before you apply",
    },
  }),
  "keep-mine: former name": (_, dispute) => ({
    short: { action: () => "replace the live value, under the former manager name" },
    long: { effect: "Applies your value under the former manager name", purpose: describePurposeOfForce(dispute) },
  }),
  "keep-mine: remove from cluster": ({ fields }, dispute, { writes: [write] = [] }) => ({
    short: { action: (name) => `the cluster loses ${name}` },
    long: {
      effect: `Removes ${fields} from the cluster`,
      purpose: describePurposeOfForce(dispute),
      advice: describeRemovalFromCluster(dispute, write),
    },
  }),
  "keep-mine: exchange": (_, { kind }) => ({
    short: { action: (name) => `the cluster loses the field that excludes ${name}` },
    long: {
      effect: "Replaces the live field that excludes yours, by a command",
      advice: () =>
        kind === "conflict"
          ? "To keep your value, first replace the live field that excludes it: force would leave that in place"
          : "To keep your value, patch the live object once before you apply",
    },
  }),
  "keep-mine: server-side": (_, { snapshot, field }) => ({
    short: { action: () => "apply server-side, and the item stays" },
    long: {
      effect: "Keeps the item, by a server-side apply",
      advice: (option) =>
        countLiveCopies(snapshot, field.path) > 1
          ? `Use ${option}. Or apply twice: it is missing only until the second apply`
          : `Use ${option}`,
    },
  }),
  "keep-mine: restore key": (_, dispute) => ({
    short: { action: (name) => `your ${name} replaces the live item` },
    long: {
      effect: "Changes it in the cluster, by a command",
      purpose: describePurposeOfForce(dispute),
      advice: () => "To keep yours, change the item in the cluster before you apply",
    },
  }),
  "keep-mine: new key": ({ owners }) => ({
    short: { action: (name) => `the cluster loses the old item of ${name}` },
    long: { effect: `Deletes the old item, with the changes by ${owners}` },
  }),

  "take-theirs: copy": ({ values, titleValues: { live }, lines, lostItems, forNow, untilNextWrite }, dispute) => {
    const { snapshot, kind, behavior, authorship } = dispute;
    const isPlainHandEdit = behavior === "hand" && kind === "conflict" && !authorship.hasOwnEdit;
    const copied = values?.live ?? (lines && (lines.mine ? "text" : lines.theirsQuoted)) ?? "value";
    const place = isFromChart(snapshot) ? "write it into your values or the template" : "copy it into the file";
    return {
      short: {
        action(name) {
          if (values) return `${live ? `set ${name} to ${live}` : `copy the live ${name}`}${forNow}`;
          const onlyAdds = lostItems !== undefined && onlyAddsTo(dispute.field.sent, dispute.field.live);
          return onlyAdds ? `add ${lostItems.short} to ${name}` : `copy the live ${name}`;
        },
        actionDroppingEdit: (name) => `drop your edit of ${name}${live ? ` for ${live}` : ""}`,
      },
      long: {
        effect: `Copies the live ${copied} into your files${mentionKeptItems(lostItems)}${mentionReplacedFields(dispute)}${untilNextWrite}`,
        purpose: isPlainHandEdit ? "keep it" : "keep the live value",
        // The advice for an ignore rule already has the words "to keep the live value".
        ...(behavior !== "hand" && isLeftByIgnoreRule(dispute) && { purposeBesideLeaving: "take this value once" }),
        instruction: isPlainHandEdit ? "use the live value" : place,
        edit: (names) => describeCopy(names) + mentionReplacedFields(dispute),
      },
    };
  },
  "take-theirs: add": ({ fields, forNow, untilNextWrite }, dispute) => ({
    short: { action: (name) => `add ${name} to the file${forNow}` },
    long: {
      effect: `Copies ${fields} into your files${untilNextWrite}`,
      ...describeAddingFields(dispute),
      edit: describeCopy,
    },
  }),
  "take-theirs: post-renderer": () => ({
    short: { action: () => "pass the post-renderer, and the live value stays" },
    long: {
      effect: "Applies the patch that keeps it",
      advice: (option) => `A patch keeps the live value. Pass ${option}`,
    },
  }),
  "take-theirs: unset": ({ titleValues: { live } }) => ({
    short: {
      action: describeOmission,
      actionDroppingEdit: (name) => `drop your edit of ${name}${live ? ` for ${live}` : ""}`,
    },
    long: {
      effect: "Leaves it unset, as in the cluster",
      purpose: "leave the field unset",
      instruction: "remove the line",
      edit: describeRemoval,
    },
  }),

  merge: ({ lines, lostItems, mergedItems }, dispute) => {
    const { authorship } = dispute;
    const doubt = mayRestoreRemovedPart(dispute) ? ", which may bring back what they removed" : "";
    const changes = lines?.mine ? `their ${lines.theirs} and your ${lines.mine}` : "their changes and yours";
    return {
      short: { action: (name) => (doubt === "" ? `keep both changes to ${name}` : `join both ${name}${doubt}`) },
      long: {
        effect: `Writes ${changes} into your files${mentionKeptItems(lostItems)}${doubt}`,
        purpose: authorship.changedBy === "both-apart" ? "keep both changes" : "merge both",
        instruction: mergedItems ? `add ${mergedItems}` : "merge the live changes into the file",
        edit: (names) => `merge the live changes into ${names}${doubt}`,
      },
    };
  },

  "merge: new key": (_, { field }, { writes = [] }) => {
    const names = formatFieldPaths(writes.map(({ path }) => ({ path: path.slice(field.path.length) })));
    const instruction = `copy the live ${names} into the new item`;
    return {
      short: { action: (name) => `keep both changes to ${name}` },
      long: {
        effect: `Copies the live ${names} into your new item`,
        purpose: "keep both changes",
        instruction,
        edit: () => instruction,
      },
    };
  },

  "merge: notation": ({ respelled, owners }) => ({
    short: { action: (name) => `keep your ${name}, in their notation` },
    long: {
      effect: `Keeps your values, and writes ${respelled}, as ${owners} does`,
      purpose: `keep your values in the notation of ${owners}`,
      instruction: `write ${respelled}`,
      edit: (names) => `keep your ${names}, and write ${respelled}`,
    },
  }),

  "leave: omit": (words, dispute, proposal) => ({
    long: {
      effect: `Your files stop setting it, and leave it ${nameKeeper(words, dispute)}${proposal.resetsOnce ? ", after one reset" : ""}`,
      purpose: describePurposeOfLeaving(words, dispute),
      instruction: hasChildren(dispute.field.sent) ? "remove it from the file" : "remove the line",
      ...describeLeavingByRemoval(dispute, proposal, describePurposeOfLeaving(words, dispute)),
      edit: describeRemoval,
    },
  }),
  "leave: ignore rule": (words, dispute) => ({
    short: {
      action: (name) => `ignore ${name}; the live value stays`,
      actionDroppingEdit: (name) => `drop your edit, ignore ${name}; the live value stays`,
    },
    long: {
      effect: `Adds an ignore rule, which leaves it ${nameKeeper(words, dispute)}`,
      purpose: describePurposeOfLeaving(words, dispute),
    },
  }),
  "leave: lookup": (words, dispute) => {
    const ignoresEdits = replacesOwnValueByLookup(dispute);
    const cost = ignoresEdits ? `, so ${ignoredLaterEditWords}` : "";
    return {
      short: {
        action: (name) => `${ignoresEdits ? "stop updating" : "look up"} ${name}; the live value stays`,
        actionDroppingEdit: (name) => `drop your edits of ${name}; the live value stays`,
      },
      long: {
        effect: `Your template reads it from the cluster, and leaves it ${nameKeeper(words, dispute)}${cost}`,
        purpose: describePurposeOfLeaving(words, dispute),
        instruction: "read it with lookup in the template",
        cost,
      },
    };
  },
  "leave: install only": (words, dispute) => ({
    short: { action: (name) => `set ${name} on install only; the live value stays` },
    long: {
      effect: `Your template sets it on install only, and then leaves it ${nameKeeper(words, dispute)}`,
      purpose: describePurposeOfLeaving(words, dispute),
      instruction: "put it inside {{- if .Release.IsInstall }} in the template",
    },
  }),
  "leave: create only": (words, dispute) => {
    const { object, policy } = dispute.snapshot;
    const { key, value } = policy?.advice?.createOnlyAnnotation ?? {};
    const result = `${policy?.tool} creates the ${object.kind} and never updates it`;
    const instruction = `annotate it with "${key}: ${value}", so that ${result}`;
    return {
      short: { action: () => `only create the ${object.kind}; the live one stays` },
      long: { effect: result, purpose: describePurposeOfLeaving(words, dispute), instruction, edit: () => instruction },
    };
  },
  "leave: whole object": (words, dispute) => ({
    short: { action: () => `switch the ${dispute.snapshot.object.kind} off; the live one stays` },
    long: {
      effect: `Takes the whole object out of the release, and leaves it ${nameKeeper(words, dispute)}`,
      purpose: describePurposeOfLeaving(words, dispute),
      instruction: `switch the ${dispute.snapshot.object.kind} off in your values, if ${words.owners} can create it`,
    },
  }),
  "leave: keep in cluster": ({ fields }, dispute, { liveChange }) => ({
    short: { action: (name) => `the cluster keeps ${name}, and the file does not` },
    long: {
      effect: liveChange
        ? `Keeps ${fields} in the cluster, by a command`
        : `Leaves ${fields} in the cluster, and out of your files`,
      advice: liveChange && (() => `To keep ${getPronoun(dispute)}, first ${lastAppliedRemovalInstruction}`),
    },
  }),

  "take-over": ({ managers, values, titleValues, fields }, { kind, leftovers }) => {
    // Of several fields, the command leaves out those whose deletion would do harm.
    const loss = leftovers.length > 1 ? `loses up to ${fields}` : `loses ${fields}`;
    const handOver = `all fields of ${managers ?? "this file's old entry"} yours`;
    return {
      short: {
        action: () =>
          `${managers === undefined ? "merge this file's old entry" : "all its fields"}, and the cluster ${kind === "conflict" ? `gets your ${titleValues.sent ?? "value"}` : loss}`,
      },
      long: {
        effect:
          kind === "conflict"
            ? `Keeps your ${values?.sent ?? "value"}, and makes ${handOver}`
            : `Makes ${handOver}, so that the apply can remove ${fields}`,
      },
    };
  },
} satisfies Record<string, (words: DisputeWords, dispute: Dispute, proposal: Proposal) => IntentWords>;

export function getIntentWords(dispute: Dispute, proposal: Proposal): IntentWords {
  return wordsByAction[findAction(dispute, proposal)](getDisputeWords(dispute), dispute, proposal);
}

function findAction(
  dispute: Dispute,
  { intent, leaving, liveChange, options = [] }: Proposal,
): keyof typeof wordsByAction {
  const { kind } = dispute;
  switch (intent) {
    case "keep-mine":
      if (liveChange?.kind === "free") return "keep-mine: free";
      if (liveChange?.kind === "replace-map") return "keep-mine: replace map";
      if (liveChange?.kind === "exchange") return "keep-mine: exchange";
      if (kind === "extra" || kind === "excluded") return "keep-mine: remove from cluster";
      if (kind === "lost-item") return "keep-mine: server-side";
      if (kind === "changed-key") return liveChange === undefined ? "keep-mine: new key" : "keep-mine: restore key";
      if (options.some((option) => option.kind === "field-manager")) return "keep-mine: former name";
      return findHarmlessForce(dispute) === "includesTheirs" ? "keep-mine: already merged" : "keep-mine: overwrite";
    case "take-theirs":
      if (options.some((option) => option.kind === "post-renderer")) return "take-theirs: post-renderer";
      if (kind === "extra") return "take-theirs: add";
      return leaving === undefined ? "take-theirs: copy" : "take-theirs: unset";
    case "leave":
      if (kind === "extra") return "leave: keep in cluster";
      if (leaving === "lookup") return "leave: lookup";
      if (leaving === "install-only") return "leave: install only";
      if (leaving === "create-only") return "leave: create only";
      if (leaving === "object") return "leave: whole object";
      return leaving === "ignore-rule" ? "leave: ignore rule" : "leave: omit";
    case "merge":
      if (kind === "changed-key") return "merge: new key";
      return mergesOnlyNotation(dispute) ? "merge: notation" : intent;
    case "take-over":
      return intent;
  }
}

export function describeHarmlessForce(option: string, reason: HarmlessForce): string {
  return `Apply once with ${option}, which ${harmlessForceEffects[reason]}`;
}

const harmlessForceEffects: Readonly<Record<HarmlessForce, string>> = {
  sameValue: "changes no value here",
  includesTheirs: "overwrites nothing of theirs here",
  ownEntry: "takes it only from that entry",
};

/** Follows "leave it". A command such as `kubectl edit` looks after nothing, so a field cannot be left to it. */
function nameKeeper({ managers = "them" }: DisputeWords, { behavior }: Dispute): string {
  return behavior === "hand" ? "as it is in the cluster" : `to ${managers}`;
}

function describePurposeOfLeaving({ owners }: DisputeWords, { behavior }: Dispute): string {
  return behavior === "hand" ? "stop managing it" : `leave it to ${owners}`;
}

function describePurposeOfForce({ authorship, behavior }: Dispute): string {
  if (authorship.changedBy === "me" || authorship.hasOwnEdit) return "keep your change";
  return behavior === "hand" ? "undo that edit" : "overwrite it";
}

function describeRemovalFromCluster(
  dispute: Dispute,
  write: FieldValueWrite | undefined,
): IntentWords["long"]["advice"] {
  if (dispute.leftovers[0]?.role === "copy") return () => `Remove ${getPronoun(dispute)} in the cluster once`;
  if (dispute.kind === "excluded") return () => `First remove ${getDisputeWords(dispute).fields} from the live object`;
  if (write === undefined) return undefined;
  const line = `${formatShortFieldPath(write.path.slice(-1))}: ${formatShortValue(write.value)}`;
  const instruction = isFromChart(dispute.snapshot) ? `have the chart render ${line}` : `write ${line} into the file`;
  return () => `To undo it, ${instruction}`;
}

export function describeAddingFields(dispute: Dispute): { readonly purpose: string; readonly instruction: string } {
  const pronoun = getPronoun(dispute);
  return { purpose: `keep ${pronoun}`, instruction: adviseAddingField(dispute.snapshot, pronoun) };
}

function describeLeavingByRemoval(
  { snapshot, kind, field }: Dispute,
  { liveChange, resetsOnce }: Proposal,
  purpose: string,
): Pick<IntentWords["long"], "goal" | "conditions" | "advice"> {
  const { path, live } = field;
  if (isAtOrBelow(path, fieldPath("status"))) {
    const goal = ": controllers write it";
    return { goal, advice: () => `Remove status from the file${goal}` };
  }
  if (isTightenedAfterInstall(snapshot, field))
    return { advice: () => `To ${purpose}, have the chart render it on install only` };
  const isInjected = isInjectedValue(snapshot, field);
  let conditions = "";
  if (liveChange !== undefined) conditions += `, but first ${lastAppliedRemovalInstruction}`;
  if (resetsOnce && !isInjected) conditions += ", after one reset to the default";
  if (liveChange !== undefined || (kind === "conflict" && isInjected)) return { conditions };
  const showsValue =
    kind === "conflict" && !isCollection(live) && live !== undefined && !isRuntimePlaceholder(snapshot, field);
  return { goal: showsValue ? ` to keep ${formatShortValue(live, 40)}` : ` to ${purpose}`, conditions };
}

function isLeftByIgnoreRule(dispute: Dispute): boolean {
  return listProposals(dispute, "leave")[0]?.leaving === "ignore-rule";
}

export function getPronoun({ leftovers }: Dispute): string {
  return pluralize(leftovers.length, "it", "them");
}

function mentionKeptItems(items: DisputeWords["lostItems"]): string {
  return items === undefined ? "" : `, with ${items.long}`;
}

/** The finding of a changed merge key shows only that key, and another difference in the item may be the user's edit. */
function mentionReplacedFields({ kind, field: { path, sent, live } }: Dispute): string {
  const item = path.at(-1);
  if (kind !== "changed-key" || item?.kind !== "key") return "";
  const names = [...asMap(sent)]
    .filter(([name, value]) => value !== null && !equalValues(value, valueAt(live, name) ?? null))
    .map(([name]) => name)
    .filter((name) => !item.keys.some((key) => key.name === name));
  return names.length === 0 ? "" : `, which also replaces your ${formatList(names)}`;
}

function describeOmission(name: string, isEditedInPlace: boolean): string {
  return isEditedInPlace ? `remove ${name} from the file` : `stop setting ${name}`;
}

function describeCopy(names: string): string {
  return `write the live value of ${names}`;
}

function describeRemoval(names: string): string {
  return `remove ${names}`;
}

export const ignoredLaterEditWords = "your later edits of it are not applied";

/** The words for a resolution that discards the user's edit. `remark` stands beside its steps. */
export const droppedEditWords = {
  remark: "drops your edit",
  doubtfulRemark: "may drop an edit of yours",
  describeEffect: ({ lines }: DisputeWords): string => `Your edit${lines?.mine ? ` of ${lines.mine}` : ""} is dropped`,
} as const;

/** Words the step of passing an option to the apply: "apply once with --force-conflicts". */
export function describeOptionStep({
  text,
  remark,
  isPermanent,
  unitName,
}: Pick<OptionText, "text" | "remark" | "isPermanent" | "unitName">): string {
  const apply = unitName === undefined ? "apply" : `apply ${unitName}`;
  const step = isPermanent ? `${apply} with ${text} from now on` : `${apply} once with ${text}`;
  return remark === undefined ? step : `${step}, ${remark}`;
}
