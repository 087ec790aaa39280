/** The deduplicated notes that `check` prints on stderr: which field manager it assumed, and what it could not check. */

import type { Applier } from "../../shared/ownership/snapshot.ts";
import { describeLikelyApplier, formatObjectKey } from "../../shared/ownership/words.ts";
import { groupBy } from "../common/groupBy.ts";
import { describeApplier } from "../features/objectStatus.ts";
import type { LiveStatus, Plan } from "../model/plan.ts";
import { listSentObjects, listSkipped, type SentObject } from "../plan/summary.ts";
import type { PlanRun } from "./model.ts";

/** All notes, in the order of the files. `saved`: where the live objects were looked for, if not in a cluster. */
export function listNotes({ plans, getFileName }: PlanRun, saved: string | undefined): string[] {
  const reports = listSentObjects(plans);
  const broken = plans.flatMap(({ leftOut }) => leftOut.filter((one) => one.broken));
  return [
    ...new Set(broken.map(({ file, reason }) => `error: ${getFileName(file)}: ${reason}`)),
    ...new Set(plans.flatMap(({ warnings }) => warnings.map((text) => `warning: ${text}`))),
    ...new Set(plans.flatMap((plan) => plan.notes ?? []).map((text) => `note: ${text}`)),
    ...groupNotes(
      reports.flatMap(({ object, applier, live }) => (live.state === "live" ? noteApplier(formatObjectKey(object), applier) : [])),
    ),
    ...groupNotes(reports.flatMap(noteUnreadRelease)),
    ...groupNotes(reports.flatMap(noteMissingSchema)),
    ...groupNotes(reports.flatMap(({ object, live }) => noteMissingLiveObject(formatObjectKey(object), live, saved))),
    ...groupNotes(plans.flatMap((plan) => noteSkipped(plan, getFileName))),
  ];
}

/** A note about one subject. Each group is printed once, naming its first subject and counting the rest. */
interface Note {
  readonly group: string;
  readonly subject: string;
  readonly text: (subject: string) => string;
}

function groupNotes(all: readonly Note[]): string[] {
  const groups = [...groupBy(all, ({ group }) => group).values()];
  return groups.map(([{ subject, text }, ...others]) => text(others.length === 0 ? subject : `${subject} and ${others.length} more`));
}

/** Only an inferred manager needs a note: the user already knows one set by a flag or comment. */
function noteApplier(subject: string, applier: Applier): Note[] {
  if (applier.decided) {
    if (!applier.inferred) return [];
    const description = describeApplier(applier);
    return [{ group: description, subject, text: (subjectText) => `applies ${description}: ${subjectText} (${applier.evidence})` }];
  }
  if (applier.isExempt)
    return [{ group: applier.evidence, subject, text: (subjectText) => `not applied: ${subjectText}; ${applier.evidence}` }];
  if (!applier.ask)
    return [{ group: applier.evidence, subject, text: (subjectText) => `not checked: ${subjectText}; ${applier.evidence}` }];
  const [likely] = applier.candidates;
  const because = likely === undefined ? applier.evidence : describeLikelyApplier(likely);
  return [
    {
      group: because,
      subject,
      text: (subjectText) => `not checked: ${subjectText}; name the tool that applies it with --field-manager=NAME (${because})`,
    },
  ];
}

/** Helm removes fields based on its last release, which the live object doesn't reveal. */
function noteUnreadRelease({ object, release }: SentObject): Note[] {
  if (release === undefined || release.isKnown) return [];
  const { mayReset } = release;
  const text = (subjectText: string): string =>
    mayReset === undefined
      ? `removed fields are estimated: ${subjectText}; for exact results, pass --read-release or --released FILE`
      : `may also ${mayReset}: ${subjectText}; Helm 3 does so if its last release set them. To find out, pass --read-release or --released FILE`;
  return [{ group: mayReset ?? "release", subject: formatObjectKey(object), text }];
}

/** Without a schema, list merging is unknown, so conflicts in lists can't be predicted. */
function noteMissingSchema({ object, live, schemaSource }: SentObject): Note[] {
  if (live.state !== "live" || schemaSource !== "deduced") return [];
  const text = (subjectText: string): string =>
    `lists not checked: ${subjectText}; no schema found, give the CustomResourceDefinition with --crds FILE`;
  return [{ group: "schema", subject: formatObjectKey(object), text }];
}

function noteMissingLiveObject(subject: string, live: LiveStatus, saved: string | undefined): Note[] {
  const reason = describeNotChecked(live, saved);
  return reason === undefined ? [] : [{ group: reason, subject, text: (subjectText) => `not checked: ${subjectText}; ${reason}` }];
}

function describeNotChecked(live: LiveStatus, saved: string | undefined): string | undefined {
  switch (live.state) {
    case "live":
    case "absent":
      return undefined;
    case "ownersUnknown":
      return "the saved object has no managedFields; save it again with --show-managed-fields. If that adds nothing, the live object has none either: a server-side apply then fails where it changes a value, unless you force it";
    case "pending":
      return "the cluster did not answer in time; try again";
    case "off":
      return saved === undefined ? live.message : `it is not among the live objects saved in ${saved}`;
    default:
      return live.message;
  }
}

function noteSkipped(plan: Plan, getFileName: PlanRun["getFileName"]): Note[] {
  return listSkipped(plan)
    .filter(({ broken }) => broken !== true)
    .map(({ file, range, reason, nextStep }) => ({
      group: reason,
      subject: `${getFileName(file)}:${plan.texts.positionAt(file, range.start).line + 1}`,
      text: (subjectText) => `not checked: ${subjectText}; ${reason}${nextStep === undefined ? "" : `. ${nextStep}`}`,
    }));
}
