/**
 * The JSON report of `check`. Lines and columns are 1-based, columns in UTF-16 units; `end` is exclusive. Missing
 * values are omitted, except `as`, `verdict` and `message`, which are null when unknown.
 */

import type { ManagedFieldsEntry, PredictionCertainty } from "../../../shared/apply/model.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Position } from "../../../shared/manifest/lineIndex.ts";
import type { KeyPath } from "../../../shared/manifest/setValue.ts";
import { isAcceptedLoss } from "../../../shared/ownership/consequences/data/acceptedLoss.ts";
import { isDeployerDeclared } from "../../../shared/ownership/model/confidence.ts";
import { composeAdviceWithCommand, type Severity } from "../../../shared/ownership/model/finding.ts";
import { formatNextStep } from "../../../shared/ownership/model/nextStep.ts";
import type { Applier, ApplyMethod, LiveLookupResult } from "../../../shared/ownership/model/snapshot.ts";
import type { ChangedBy } from "../../../shared/ownership/prediction/history/authorship.ts";
import type { Hidden } from "../../applyPlan/masking/public.ts";
import {
  type ActionCounts,
  countActions,
  getSubject,
  getVerdict,
  isDeferred,
  isUncertain,
  listOccurrences,
  listRows,
  listSentObjects,
  listSkippedInputs,
  type SentObject,
} from "../../applyPlan/plan/public.ts";
import type {
  ChangedFile,
  DryRunReport,
  Gap,
  HelmReleaseStatus,
  Plan,
  PlanAction,
  PlanFinding,
  UnappliedChange,
} from "../../applyPlan/types/public.ts";
import type { ApplyUnit, NotCheckedReason, SourceLocation, UnitDecision } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { countRunTotals, type PlanRun, type RunCounts } from "../model.ts";
import { type JsonHunk, toJsonHunk } from "../resolve/hunkJson.ts";
import { type ListedResolution, listJsonResolutions } from "../resolve/repeatedParts.ts";
import { toOneBased } from "./annotations.ts";
import { printAcceptingEntry } from "./dataLoss.ts";
import { type JsonAcceptedLoss, listJsonAcceptedLosses } from "./jsonAcceptedLosses.ts";
import { type JsonRow, toJsonRow } from "./jsonRows.ts";
import { createFirstCopyFinder } from "./repeatedCommands.ts";

/** The JSON output of `check`. */
export interface JsonReport {
  readonly findings: readonly JsonFinding[];
  /** The losses of data that do not fail the check. Absent if there are none. */
  readonly acceptedLosses?: readonly JsonAcceptedLoss[];
  readonly objects: readonly JsonObjectReport[];
  /** Documents that are not checked, and why. */
  readonly leftOut: readonly JsonLeftOut[];
  readonly units: readonly JsonUnit[];
  readonly summary: RunCounts;
  /** With `--base` or `--changed-since`: each changed file that is or could be deployment input. */
  readonly changedFiles?: readonly Omit<ChangedFile, "isCountedInPlan">[];
  /** What limits the whole report; present with `--base`. */
  readonly caveat?: string;
  /** The problems of units that the change does not affect; absent if none was found. They count nowhere else. */
  readonly preexisting?: readonly JsonPreexistingProblems[];
}

type JsonReason = Omit<NotCheckedReason, "nextStep"> & { readonly nextStep?: string };

interface JsonPreexistingProblems extends Pick<JsonUnit, "id" | "name" | "notChecked"> {
  readonly findings: readonly JsonFinding[];
  readonly leftOut: readonly JsonLeftOut[];
}

/** One apply and what it does to each object. */
export interface JsonUnit extends Pick<ApplyUnit, "id" | "name" | "tool">, JsonLocation {
  readonly source: ApplyUnit["source"]["kind"];
  /** The cluster that it deploys to, if the repository has several. */
  readonly environment?: string;
  /** The operation that the deployer decides to start, such as an upgrade, and why. Absent for an ordinary apply. */
  readonly decision?: Pick<UnitDecision, "action" | "cause" | "reason" | "verdict"> & { readonly manual?: true };
  readonly objects: readonly (JsonLocation &
    Partial<JsonReason> & {
      readonly object: ObjectKey;
      readonly action: PlanAction;
      readonly rows?: readonly JsonRow[];
    } & JsonStepMarks)[];
  /** Effects of the apply beyond `objects` that were not checked. */
  readonly notChecked: readonly (JsonLocation & JsonReason)[];
  /** The objects that the change edits or removes, and that the apply leaves alone. Absent if there are none. */
  readonly unapplied?: readonly Omit<UnappliedChange, "note">[];
  /** What the deployer leaves in the cluster after the failure. Absent unless the apply fails and that is modelled. */
  readonly afterFailure?: string;
  /** Assumptions that the result rests on. Absent if there are none. */
  readonly notes?: readonly string[];
  /** The unchecked effects that the user has accepted as out of scope. Absent if there are none. */
  readonly outOfScope?: readonly (JsonLocation & JsonReason)[];
  readonly summary: ActionCounts;
}

interface JsonStepMarks {
  /**
   * The object is a hook of a Helm release. `summary` counts it only if it loses data, is invalid or differs from the
   * base.
   */
  readonly hook?: true;
  readonly restartsPods?: true;
  /** Only a later apply takes the action. */
  readonly deferred?: true;
  /** A race decides whether the object is deleted or replaced. */
  readonly uncertain?: true;
  /** The object is deleted before the write that fails. */
  readonly deletedFirst?: true;
}

export interface JsonLocation {
  readonly file: string;
  readonly line: number;
}

export interface JsonLeftOut extends JsonLocation {
  readonly reason: string;
}

export interface JsonFinding {
  readonly code: string;
  readonly severity: Severity;
  readonly message: string;
  /** Ends with the sentence that gives `command`, if there is one. */
  readonly advice: string | undefined;
  readonly command: string | undefined;
  /** In place of a `command` with a patch that an earlier finding has too: the index of that finding. */
  readonly sameCommandAs?: number;
  readonly dataLoss: boolean;
  /** For each object whose data is lost, the line below `paths:` in `file` that accepts that. */
  readonly accept?: readonly { readonly file: string; readonly entry: string }[];
  /** The sentences of `message` that warn of harm. */
  readonly warnings?: readonly string[];
  /** The id of the unit. */
  readonly unit: string;
  readonly file: string;
  readonly range: { readonly start: Position; readonly end: Position };
  readonly path: string;
  /** All fields of a finding that covers several. */
  readonly fields?: readonly string[];
  /** Absent for a finding about the whole unit. For a deletion, the object that goes. */
  readonly object: ObjectKey | undefined;
  readonly managers: readonly JsonManager[];
  readonly certainty: PredictionCertainty;
  /** `changedBy`, `hunks` and `resolutions` are set for a finding about a field that another manager owns. */
  readonly changedBy?: ChangedBy;
  readonly hunks?: readonly JsonHunk[];
  readonly resolutions?: readonly ListedResolution[];
}

export type JsonManager = Pick<ManagedFieldsEntry, "manager" | "operation" | "apiVersion" | "subresource" | "time">;

export interface JsonObjectReport {
  readonly object: ObjectKey;
  readonly file: string;
  readonly as: {
    readonly manager: string | null;
    readonly with: ApplyMethod | null;
    readonly force: boolean | null;
    readonly inferred: boolean;
    readonly evidence: string;
  };
  readonly live: LiveLookupResult["state"];
  readonly verdict: Exclude<SentObject["verdict"], undefined> | null;
  /** The API server's error message if it would reject the apply. */
  readonly message: string | null;
  /** Why the apply could not be predicted; absent if the verdict is conclusive. */
  readonly notJudged?: readonly string[];
  /** The Helm 3 release whose last manifest determines which fields are removed. */
  readonly release?: HelmReleaseStatus;
  /** The paths that admission changed at the last apply, and is expected to change again. */
  readonly changedByAdmission?: readonly string[];
  /** The dry-run result; absent without `--verify`. */
  readonly verified?: DryRunReport;
}

/** Builds the report: all findings, including hints, and how each object was compared. */
export function buildJsonReport(run: PlanRun): JsonReport {
  const { plans, getFileName } = run;
  const acceptedLosses = listJsonAcceptedLosses(run);
  return {
    findings: listJsonFindings(run, plans, ["findings"]),
    ...(acceptedLosses.length > 0 && { acceptedLosses }),
    objects: listSentObjects(plans).map((object) => toJsonObject(getFileName(object.file), object)),
    leftOut: plans.flatMap((plan) => listJsonLeftOut(run, plan)),
    units: plans.map((plan) => toJsonUnit(run, plan)),
    summary: countRunTotals(run),
    ...(run.changedFiles && { changedFiles: run.changedFiles.map((entry) => toJsonChangedFile(run, entry)) }),
    ...(run.caveat !== undefined && { caveat: run.caveat }),
    ...(run.preexisting?.length
      ? { preexisting: run.preexisting.map((plan, index) => toJsonProblems(run, plan, index)) }
      : {}),
  };
}

/** `place` is the JSON path of the list in the report. */
function listJsonFindings(run: PlanRun, plans: readonly Plan[], place: KeyPath): readonly JsonFinding[] {
  const findings = listOccurrences(plans).filter(({ finding }) => !isAcceptedLoss(finding));
  const fields = findings.flatMap(({ finding: { object, path, dispute } }, index) =>
    object && dispute ? { index, finding: { object, path }, dispute, place: [...place, index] } : [],
  );
  const resolutions = listJsonResolutions(fields, run.getFileName);
  const disputesByIndex = new Map(
    fields.map(({ index, dispute: { changedBy, hunks } }, fieldIndex) => [
      index,
      { changedBy, hunks: hunks.map(toJsonHunk), resolutions: resolutions[fieldIndex] ?? [] },
    ]),
  );
  const findFirstCopy = createFirstCopyFinder<number>();
  return findings.map(({ plan, finding }, index) => ({
    ...toJsonFinding(run, plan, finding, findFirstCopy(finding.command, index)),
    ...disputesByIndex.get(index),
  }));
}

function listJsonLeftOut(run: PlanRun, plan: Plan): readonly JsonLeftOut[] {
  return listSkippedInputs(plan).map((skipped) => ({ ...toJsonLocation(run, plan, skipped), reason: skipped.reason }));
}

function toJsonChangedFile(
  { getFileName }: PlanRun,
  { isCountedInPlan: _, renamedTo, ...entry }: ChangedFile,
): ChangedFile {
  return {
    ...entry,
    file: getFileName(entry.file),
    ...(renamedTo !== undefined && { renamedTo: getFileName(renamedTo) }),
  };
}

function toJsonProblems(run: PlanRun, plan: Hidden<Plan>, index: number): JsonPreexistingProblems {
  const findings = listJsonFindings(run, [plan], ["preexisting", index, "findings"]);
  const { id, name, notChecked } = toJsonUnit(run, plan);
  const objectGaps = plan.objects.flatMap((object) =>
    object.action === "notChecked" && object.notChecked
      ? { ...toJsonLocation(run, plan, object), ...toJsonReason(object.notChecked) }
      : [],
  );
  return { id, name, findings, notChecked: [...notChecked, ...objectGaps], leftOut: listJsonLeftOut(run, plan) };
}

function toJsonUnit(run: PlanRun, plan: Plan): JsonUnit {
  const { id, name, tool, source, declaredAt } = plan.unit;
  const { afterFailure } = getVerdict([plan]);
  const toJsonGap = ({
    file,
    range,
    shortReason: _,
    unlistedGenerators: __,
    refusedFile: ___,
    ...explanation
  }: Gap): JsonLocation & JsonReason => ({
    ...toJsonLocation(run, plan, { file, range }),
    ...toJsonReason(explanation),
  });
  return {
    id,
    name,
    tool,
    source: source.kind,
    ...(plan.environment !== undefined && { environment: plan.environment }),
    ...(plan.decision && { decision: toJsonDecision(plan.decision) }),
    ...toJsonLocation(run, plan, declaredAt),
    objects: plan.objects.map((plannedObject) => ({
      object: toJsonKey(plannedObject.object),
      action: plannedObject.action,
      ...(listRows(plannedObject).length > 0 && { rows: listRows(plannedObject).map(toJsonRow) }),
      ...(plannedObject.action === "update" && plannedObject.restartsPods && { restartsPods: true }),
      ...(plannedObject.hook && { hook: true }),
      ...(isDeferred(plannedObject) && { deferred: true }),
      ...(isUncertain(plannedObject) && { uncertain: true }),
      ...(plannedObject.isDeletedFirst && { deletedFirst: true }),
      ...toJsonLocation(run, plan, plannedObject),
      ...(plannedObject.notChecked && toJsonReason(plannedObject.notChecked)),
    })),
    ...(plan.unapplied && {
      unapplied: plan.unapplied.map(({ object, file, change }) => ({
        object: toJsonKey(object),
        file: run.getFileName(file),
        change,
      })),
    }),
    ...(afterFailure !== undefined && { afterFailure }),
    ...(plan.notes?.length ? { notes: plan.notes } : {}),
    notChecked: plan.gaps.map(toJsonGap),
    ...(plan.outOfScope.length > 0 && { outOfScope: plan.outOfScope.map(toJsonGap) }),
    summary: countActions([plan]),
  };
}

function toJsonReason({ nextStep, ...reason }: NotCheckedReason): JsonReason {
  return { ...reason, ...(nextStep !== undefined && { nextStep: formatNextStep(nextStep) }) };
}

function toJsonDecision({ action, cause, reason, verdict, isManual }: UnitDecision): NonNullable<JsonUnit["decision"]> {
  return { action, cause, reason, ...(verdict && { verdict }), ...(isManual && { manual: true }) };
}

function toJsonLocation({ getFileName }: PlanRun, plan: Plan, { file, range }: SourceLocation): JsonLocation {
  return { file: getFileName(file), line: toJsonPosition(plan, file, range.start).line };
}

function toJsonFinding(
  { getFileName }: PlanRun,
  plan: Plan,
  finding: PlanFinding,
  sameCommandAs: number | undefined,
): JsonFinding {
  return {
    code: finding.code,
    severity: finding.severity,
    message: finding.message,
    advice: sameCommandAs === undefined ? composeAdviceWithCommand(finding) : finding.advice,
    ...(finding.warnings?.length ? { warnings: finding.warnings } : {}),
    command: sameCommandAs === undefined ? finding.command?.line : undefined,
    ...(sameCommandAs !== undefined && { sameCommandAs }),
    dataLoss: finding.dataLoss === true,
    ...(finding.acceptingEntries && {
      accept: finding.acceptingEntries.map((entry) => ({
        file: getFileName(entry.file),
        entry: printAcceptingEntry(entry),
      })),
    }),
    unit: plan.unit.id,
    file: getFileName(finding.file),
    range: {
      start: toJsonPosition(plan, finding.file, finding.range.start),
      end: toJsonPosition(plan, finding.file, finding.range.end),
    },
    path: printPath(finding.path),
    ...(finding.fields && { fields: finding.fields.map((path) => printPath(path)) }),
    object: finding.object && toJsonKey({ ...finding.object, ...getSubject(finding) }),
    managers: finding.managers.map(toJsonManager),
    certainty: finding.certainty,
  };
}

export function toJsonManager({
  manager,
  operation,
  apiVersion,
  subresource,
  time,
}: Omit<ManagedFieldsEntry, "fields">): JsonManager {
  return { manager, operation, apiVersion, subresource, time };
}

function toJsonPosition({ texts }: Plan, file: string, offset: number): Position {
  return toOneBased(texts.positionAt(file, offset));
}

function toJsonObject(file: string, sentObject: SentObject): JsonObjectReport {
  const { object, applier, live, verdict, serverMessage, notJudged, release, admittedPaths, verified } = sentObject;
  return {
    object: toJsonKey(object),
    file,
    as: toJsonApplier(applier),
    live: live.state,
    verdict: verdict ?? null,
    message: serverMessage ?? null,
    ...(notJudged.length > 0 && { notJudged }),
    ...(release && { release }),
    ...(admittedPaths && { changedByAdmission: admittedPaths.map(printPath) }),
    ...(verified && { verified }),
  };
}

function toJsonApplier(applier: Applier): JsonObjectReport["as"] {
  if (!applier.decided) return { manager: null, with: null, force: null, inferred: true, evidence: applier.evidence };
  return {
    manager: applier.manager,
    with: applier.with,
    force: applier.force,
    inferred: !isDeployerDeclared(applier),
    evidence: applier.evidence,
  };
}

export function toJsonKey({ apiVersion, kind, namespace, name }: ObjectKey): ObjectKey {
  return { apiVersion, kind, namespace, name };
}
