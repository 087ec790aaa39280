/**
 * The deduplicated notes on stderr of an output without the plan: which field manager was assumed, and what could not be
 * checked.
 */

import { describeScopeFlag, formatNextStep, needsRelease } from "../../../shared/ownership/model/nextStep.ts";
import type { Applier } from "../../../shared/ownership/model/snapshot.ts";
import { isHelmManager } from "../../../shared/ownership/owners/managers.ts";
import {
  describeLikelyApplier,
  describeUnknownKind,
  formatObjectKey,
} from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import {
  describeOtherClusters,
  estimatedRemovalsNote,
  isForOtherCluster,
  listReasonsNotChecked,
  listSentObjects,
  listSkippedInputs,
  type SentObject,
} from "../../applyPlan/plan/public.ts";
import type { LiveStatus, Plan } from "../../applyPlan/types/public.ts";
import { describeApplier } from "../../checks/printers/public.ts";
import { unknownKind } from "../../checks/rules/public.ts";
import type { PlanRun } from "../model.ts";
import { listObjectsWithInferredApplier } from "../plan/assumptions.ts";
import { describeWrongCluster } from "./wrongCluster.ts";

/**
 * Lists all notes, in file order. `savedLivePath` is the `--live` path, if live objects come from saved files rather
 * than a cluster.
 */
export function listStderrNotes(run: PlanRun, savedLivePath: string | undefined): string[] {
  const { plans: allPlans, getFileName, caveat } = run;
  const plans = allPlans.filter((plan) => !isForOtherCluster(plan));
  const otherClusters = describeOtherClusters(allPlans);
  const sentObjects = listSentObjects(plans).filter(({ action }) => action !== "outOfScope");
  const skippedNotes = plans.flatMap((plan) => noteSkippedDocuments(plan, getFileName));
  const asksForRelease = skippedNotes.some((note) => note.asksForRelease);
  const planNotes = plans
    .flatMap((plan) => plan.notes ?? [])
    .filter((text) => text !== estimatedRemovalsNote || !asksForRelease);
  const lines = [
    ...listInputProblems(run),
    ...new Set(planNotes.map((text) => `note: ${text}`)),
    ...groupNotes(caveat === undefined ? plans.flatMap(noteInferredManagers) : []),
    ...groupNotes(sentObjects.flatMap(noteMissingSchema)),
    ...groupNotes(sentObjects.flatMap((object) => noteMissingLiveObject(object, savedLivePath))),
    ...groupNotes(skippedNotes),
    ...suggestScope(sentObjects),
  ];
  const wrongCluster = describeWrongCluster(allPlans);
  if (otherClusters !== undefined) lines.push(`not checked: ${otherClusters}`);
  if (wrongCluster !== undefined) lines.push(`warning: ${wrongCluster}`);
  return lines;
}

/** For a deploy command with `--dry-run`, where the findings' advice to force once does not last. */
export function noteConflictOfDryRun(plans: readonly Plan[]): readonly string[] {
  const hasConflict = listSentObjects(plans).some(
    ({ applier, conflictPaths = [] }) => conflictPaths.length > 0 && applier.decided && !isHelmManager(applier.manager),
  );
  return hasConflict
    ? [
        "note: a dry run stores nothing, so forcing it once does not last. If you deploy without --server-side, drop that flag here too, or always force this dry run",
      ]
    : [];
}

export function listInputProblems({ plans, getFileName }: PlanRun): ReadonlySet<string> {
  const brokenDocuments = plans.flatMap(({ leftOut }) => leftOut.filter((document) => document.broken));
  const warnings = plans.flatMap((plan) => (isForOtherCluster(plan) ? [] : plan.warnings));
  return new Set([
    ...brokenDocuments.map(({ file, reason }) => `error: ${getFileName(file)}: ${reason}`),
    ...warnings.map((text) => `warning: ${text}`),
  ]);
}

/**
 * Returns one hint that suggests `--out-of-scope` for the kinds that the user is not permitted to read. Such an RBAC
 * restriction is often intended.
 */
function suggestScope(objects: readonly SentObject[]): string[] {
  const kinds = new Set(
    objects.flatMap(({ object, notChecked }) => (notChecked?.cause === "not-permitted" ? object.kind : [])),
  );
  return kinds.size === 0 ? [] : [`hint: if these may not be read by design, pass ${describeScopeFlag(...kinds)}`];
}

/**
 * A note about one subject. Those with one label and reason are printed once, naming the first subject and counting the
 * rest.
 */
interface StderrNote {
  readonly label: string;
  readonly subject: string;
  readonly reason?: string;
  /** Text that is printed after the reason. It is ignored for grouping, so it may differ among a group's subjects. */
  readonly suffix?: string;
  /** Set if the suffix advises reading Helm's last release. Only the last such line has its suffix. */
  readonly asksForRelease?: boolean;
}

function groupNotes(notes: readonly StderrNote[]): string[] {
  const groups = [...groupBy(notes, ({ label, reason }) => `${label}\n${reason}`).values()];
  const lastReleaseIndex = groups.findLastIndex(([{ asksForRelease }]) => asksForRelease);
  return groups.map(([{ label, subject, reason, suffix = "", asksForRelease }, ...others], index) => {
    const ending = asksForRelease && index < lastReleaseIndex ? "" : suffix;
    const subjects = others.length === 0 ? subject : `${subject} and ${others.length} more`;
    return `${label}: ${subjects}${reason === undefined ? "" : `; ${reason}`}${ending}`;
  });
}

function noteInferredManagers(plan: Plan): StderrNote[] {
  return listObjectsWithInferredApplier(plan).flatMap(({ object, applier }) =>
    noteInferredManager(formatObjectKey(object), applier),
  );
}

function noteInferredManager(subject: string, applier: Applier): StderrNote[] {
  const { evidence } = applier;
  if (applier.decided) return [{ label: `applies ${describeApplier(applier)}`, subject, suffix: ` (${evidence})` }];
  if (applier.isExempt || !applier.ask)
    return [{ label: applier.isExempt ? "not applied" : "not checked", subject, reason: evidence }];
  const [likelyApplier] = applier.candidates;
  const reason = likelyApplier === undefined ? applier.evidence : describeLikelyApplier(likelyApplier);
  return [
    { label: "not checked", subject, reason: `name the tool that applies it with --field-manager=NAME (${reason})` },
  ];
}

/** Without a schema, list merging is unknown, so conflicts in lists can't be predicted. */
function noteMissingSchema({ object, live, schemaSource, action, caveats }: SentObject): StderrNote[] {
  if (live.state !== "live" || schemaSource !== "deduced") return [];
  if (action !== "notChecked" && action !== "fail" && caveats.length === 0) return [];
  const reason = "no schema found, give the CustomResourceDefinition with --crds FILE";
  return [{ label: "lists not checked", subject: formatObjectKey(object), reason }];
}

function noteMissingLiveObject(
  { object, live, notChecked, findings }: SentObject,
  savedLivePath: string | undefined,
): StderrNote[] {
  // Skip the note if an `unknown-kind` finding says the same. The note adds something only if the server serves the
  // kind in other API versions.
  if (
    live.state === "noSuchKind" &&
    live.message === describeUnknownKind(object) &&
    findings.some(({ code }) => code === unknownKind.code)
  )
    return [];
  const subject = formatObjectKey(object);
  const reason = notChecked?.cause === "other-target" ? notChecked.reason : describeNotChecked(live, savedLivePath);
  // The message about a kubeconfig names what to correct by itself.
  const nextStep = live.state !== "off" && "nextStep" in live ? live.nextStep : undefined;
  const suffix = nextStep === undefined ? "" : `. ${formatNextStep(nextStep)}`;
  return reason === undefined ? [] : [{ label: "not checked", subject, reason, suffix }];
}

function describeNotChecked(live: LiveStatus, savedLivePath: string | undefined): string | undefined {
  switch (live.state) {
    case "live":
    case "absent":
      return undefined;
    case "ownersUnknown":
      return "the object in the dump has no managedFields; save it again with --show-managed-fields. If that adds nothing, the live object has none either: a server-side apply then fails where it changes a value, unless you force it";
    case "pending":
      return "the cluster did not answer in time; try again";
    case "off":
      return savedLivePath === undefined ? live.message : `it is not in the dump ${savedLivePath}`;
    default:
      return live.message;
  }
}

/**
 * Returns a note for each skipped document. The label is "not checked" only if the summary also counts the document as
 * not checked. A hook, or a document without an object, is labelled "not compared".
 */
function noteSkippedDocuments(plan: Plan, getFileName: PlanRun["getFileName"]): StderrNote[] {
  const uncheckedReasons = new Set(listReasonsNotChecked([plan]));
  return listSkippedInputs(plan)
    .filter(({ broken }) => broken !== true)
    .map(({ file, range, reason, nextStep }) => ({
      label: uncheckedReasons.has(reason) ? "not checked" : "not compared",
      subject: `${getFileName(file)}:${plan.texts.positionAt(file, range.start).line + 1}`,
      reason,
      suffix: nextStep === undefined ? "" : `. ${formatNextStep(nextStep)}`,
      asksForRelease: needsRelease(nextStep),
    }));
}
