/**
 * Runs dry runs, and keeps their results for the lenses, hovers and plans.
 * Invariant: a result is shown only while the text, live object and applier are unchanged.
 */

import type { Value } from "../../shared/fieldpath/value.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import { containsPlaceholder } from "../../shared/manifest/placeholders.ts";
import type { PlannedDryRun } from "../../shared/messages.ts";
import { maskSecret } from "../../shared/ownership/secrets.ts";
import type { DecidedApplier, DryRunOutcome, Snapshot } from "../../shared/ownership/snapshot.ts";
import { type DryRunVerification, verifyPrediction } from "../../shared/ownership/verification.ts";
import { describeLiveSource, describeUnknownApplier, getObjectNameWithoutContext, toSanitizedLine } from "../../shared/ownership/words.ts";
import { getSentObject } from "../../shared/ownership/writes/sentObject.ts";
import type { FileAnalyzer } from "../analysis/analysis.ts";
import type { DryRunFactStore } from "../analysis/dryRunFacts.ts";
import type { Cluster, ClusterTarget, ObjectKey, TargetDescription } from "../cluster/ports.ts";
import { hasSameElements, isSameJson } from "../common/graph.ts";
import { isComparedWithLive } from "../documents/documentCache.ts";
import type { LocatedObject, OpenFile, YamlDocument } from "../documents/openFile.ts";
import { describeDryRunVerification } from "../features/verificationText.ts";
import { hashWithProcessKey } from "../files/processDigest.ts";
import type { LiveObjectStore } from "../live/liveStore.ts";
import type { DryRunProposal, DryRunReport } from "../model/session.ts";

export interface DryRuns {
  /** Lists the objects that can get a dry run and a lens. `yamlDocuments` restricts the result to those documents. */
  listComparedObjects(file: OpenFile, yamlDocuments?: readonly YamlDocument[]): readonly LocatedObject[];
  /** A few words for the lens, if a dry run of the object is in flight or has a valid result. */
  describeResult(object: LocatedObject): string | undefined;
  propose(object: LocatedObject): Promise<DryRunProposal>;
  /** Returns the dry-run result if it is still valid. */
  getReport(object: LocatedObject): DryRunReport | undefined;
  /** Sends the dry run if it still matches what the user confirmed. At most one runs per object. */
  run(object: LocatedObject, confirmedDryRun: PlannedDryRun): Promise<DryRunReport>;
  /** Sends a dry run for each of the file's objects that has no current result. */
  sendAll(file: OpenFile): Promise<void>;
  dispose(): void;
}

export interface DryRunsOptions {
  readonly analysis: FileAnalyzer;
  readonly facts: DryRunFactStore;
  readonly live: LiveObjectStore;
  /** Returns undefined if cluster access is not allowed. */
  readonly cluster: () => Promise<Cluster> | undefined;
  /** Whether a rendered file is outdated because a line of its sources is half typed. See `UnitBuilds.isStaleBuildKeptWhileTyping`. */
  readonly isHeld: (file: OpenFile) => boolean;
  /** The maximum number of objects verified per file in one run. */
  readonly maxDryRunsPerFile: number;
  readonly onChange: (uri: string) => void;
}

interface CachedDryRun {
  /** The inputs, besides the text, that the result depends on. */
  readonly dependencies: readonly unknown[];
  /** Undefined while the dry run is in flight. */
  readonly report: DryRunReport | undefined;
  readonly reportPromise: Promise<DryRunReport>;
}

export function createDryRuns({ analysis, facts, live, cluster, isHeld, maxDryRunsPerFile, onChange }: DryRunsOptions): DryRuns {
  const dryRunCache = new WeakMap<YamlDocument, Map<number, CachedDryRun>>();
  const abortController = new AbortController();

  function getDependencies(object: LocatedObject): CachedDryRun["dependencies"] {
    const snapshot = analysis.getSnapshot(object);
    return [live.stored(object.file.target, object.summary.key), snapshot?.applier, snapshot?.namespaceProblem];
  }

  function listComparedObjects(file: OpenFile, yamlDocuments = file.parts): readonly LocatedObject[] {
    const objects = yamlDocuments.flatMap((yamlDocument) =>
      yamlDocument.lastValidParse == null ? analysis.listObjects(file, yamlDocument) : [],
    );
    return objects.filter((object) => isComparedWithLive(object.summary, file.role)).slice(0, maxDryRunsPerFile);
  }

  function hasFreshClusterState({ file, summary }: LocatedObject): boolean {
    const liveAnswer = live.answer(file.target, summary.key);
    const isKnown = liveAnswer.state === "absent" || (liveAnswer.state === "live" && liveAnswer.stale === undefined);
    return isKnown && liveAnswer.source.from === "cluster";
  }

  function getCachedDryRun(object: LocatedObject): CachedDryRun | undefined {
    const cachedDryRun = dryRunCache.get(object.yamlDocument)?.get(object.objectIndex);
    return cachedDryRun !== undefined && hasSameElements(cachedDryRun.dependencies, getDependencies(object)) ? cachedDryRun : undefined;
  }

  function getDryRunInput(object: LocatedObject): DryRunInput | undefined {
    const snapshot = analysis.getSnapshot(object);
    if (snapshot === undefined) return undefined;
    const { file, yamlDocument, objectIndex, summary } = object;
    const { document } = snapshot;
    // Never send the last valid parse of an unfinished text: it is not what the user would apply.
    const subjectSnapshot =
      yamlDocument.lastValidParse == null && !isHeld(file) ? snapshot : { ...snapshot, document: { ...document, kind: "broken" as const } };
    return { snapshot: subjectSnapshot, item: objectIndex, key: summary.key, target: file.target };
  }

  async function sendDryRun(object: LocatedObject, isConfirmed: (plan: DryRunProposal) => boolean): Promise<DryRunReport> {
    const subject = getDryRunInput(object);
    const client = await cluster();
    if (subject === undefined || client === undefined) return createFailedDryRunReport(notComparedMessage);
    const plan = planDryRun(subject, client.describe(subject.target));
    if ("problem" in plan) return createFailedDryRunReport(plan.problem);
    if (!isConfirmed(plan)) return createFailedDryRunReport("the object or its cluster changed after you confirmed");
    const liveAnswer = live.stored(subject.target, subject.key);
    const result = await sendDryRunAndCompare(subject, client, abortController.signal);
    if ("problem" in result) return { ...createFailedDryRunReport(result.problem), ...(result.isUnreachable && { unreachable: true }) };
    const { outcome, answer } = result.verification;
    facts.set(object, liveAnswer, collectFacts(result.verification));
    const accepted = answer.kind === "accepted";
    return { outcome, accepted, ...describeDryRunVerification(result.verification), ...(accepted && { object: answer.object }) };
  }

  function startDryRun(object: LocatedObject, isConfirmed: (plan: DryRunProposal) => boolean): Promise<DryRunReport> {
    const { yamlDocument, objectIndex, file } = object;
    const dependencies = getDependencies(object);
    const cachedDryRun = getCachedDryRun(object);
    if (cachedDryRun !== undefined && cachedDryRun.report === undefined) return cachedDryRun.reportPromise;
    const dryRunsByObjectIndex = dryRunCache.get(yamlDocument) ?? new Map<number, CachedDryRun>();
    dryRunCache.set(yamlDocument, dryRunsByObjectIndex);
    const reportPromise = sendDryRun(object, isConfirmed).then((report) => {
      dryRunsByObjectIndex.set(objectIndex, { dependencies, report, reportPromise });
      onChange(file.uri);
      // The server's object stays in the cache for the preview. Callers get the report without it, since reports print only the verdict.
      const { object: _, ...verdict } = report;
      return verdict;
    });
    dryRunsByObjectIndex.set(objectIndex, { dependencies, report: undefined, reportPromise });
    onChange(file.uri);
    return reportPromise;
  }

  return {
    listComparedObjects,
    describeResult(object) {
      const dryRun = getCachedDryRun(object);
      return dryRun && describeDryRun(dryRun);
    },
    getReport: (object) => getCachedDryRun(object)?.report,
    async propose(object) {
      const subject = getDryRunInput(object);
      const client = await cluster();
      if (subject === undefined || client === undefined) return { problem: notComparedMessage };
      return planDryRun(subject, client.describe(subject.target));
    },
    run: (object, confirmedDryRun) => startDryRun(object, (plan) => isSameJson(plan, confirmedDryRun)),
    async sendAll(file) {
      for (const object of listComparedObjects(file)) {
        if (hasFreshClusterState(object) && getCachedDryRun(object) === undefined) await startDryRun(object, () => true);
      }
    },
    dispose() {
      abortController.abort();
    },
  };
}

function collectFacts({ answer, differences }: DryRunVerification): Snapshot["dryRun"] {
  if (answer.kind !== "accepted") return undefined;
  const warnings = (answer.warnings ?? []).map(toSanitizedLine);
  const changedPaths = differences.flatMap((difference) => (difference.cause === "changed" ? [difference.path] : []));
  return warnings.length + changedPaths.length === 0 ? undefined : { warnings, changedPaths, object: answer.object };
}

/** Builds the report for a dry run that gave no result to compare. */
export function createFailedDryRunReport(problem: string): DryRunReport {
  return { outcome: "failed", accepted: undefined, summary: `Not checked with the cluster: ${problem}`, details: [] };
}

function describeDryRun({ report }: CachedDryRun): string {
  if (report === undefined) return "dry run: waiting for the cluster…";
  if (report.outcome === "failed") return "the dry run didn't work";
  if (report.outcome === "agrees") return "confirmed by the cluster";
  return report.accepted ? "the cluster would accept it" : "the cluster would refuse it";
}

const notComparedMessage = "This object is not compared with a cluster";

/** The inputs of a dry-run verification. */
interface DryRunInput {
  readonly snapshot: Snapshot;
  /** The object's index in its document. */
  readonly item: number;
  readonly key: ObjectKey;
  readonly target: ClusterTarget;
}

/** The comparison of the dry run with the prediction, or the reason why there is none. */
type DryRunComparisonResult =
  | { readonly verification: DryRunVerification }
  | { readonly problem: string; readonly isUnreachable?: boolean };

/** Describes the dry run and its destination without sending anything. */
function planDryRun({ snapshot }: DryRunInput, description: TargetDescription): DryRunProposal {
  const problem = explainWhyNoDryRun(snapshot);
  if (problem !== undefined) return { problem };
  if ("problem" in description) return description;
  const { manager, force } = snapshot.applier as DecidedApplier;
  const { context, server } = description;
  return { object: getObjectNameWithoutContext(snapshot), context, server, as: force === true ? `${manager} with force` : manager };
}

/** Sends the dry run. */
async function sendDryRunAndCompare(
  { snapshot, item, key, target }: DryRunInput,
  cluster: Pick<Cluster, "dryRun">,
  signal: AbortSignal,
): Promise<DryRunComparisonResult> {
  const problem = explainWhyNoDryRun(snapshot);
  if (problem !== undefined) return { problem };
  const { manager, force } = snapshot.applier as DecidedApplier;
  // Parse again, because Secret values are masked in the snapshot.
  const unmaskedObject = parseDocument(snapshot.document.text).objects[item];
  if (unmaskedObject === undefined) return { problem: "The text changed" };
  const object = getSentObject({ ...snapshot, object: unmaskedObject });
  const request = { object, manager, force: force === true, createsObject: snapshot.live.state === "absent" };
  const answer = await cluster.dryRun(target, key, request, signal);
  if (answer.state !== "answered") return { problem: answer.message, isUnreachable: answer.state !== "denied" && answer.state !== "off" };
  return { verification: verifyPrediction(snapshot, maskEchoedSecrets(answer.outcome, object)) };
}

/** Returns the reason why no dry run can be sent and compared with the prediction, or undefined if one can. */
function explainWhyNoDryRun({ applier, live, object, document, definesKind }: Snapshot): string | undefined {
  if (document.kind !== "objects") return "The text does not parse";
  if (definesKind && live.state === "absent") return "Its CRD has not been created yet";
  if (live.state === "live" || live.state === "ownersUnknown") {
    if (live.source.from === "file") return `It is compared with ${describeLiveSource(live.source)}, not with a cluster`;
  } else if (live.state !== "absent") return "message" in live ? live.message : "The live object was not read yet";
  if (!applier.decided) return describeUnknownApplier(applier);
  if (applier.with !== "server-side")
    return `${applier.manager} applies it client-side: a dry run of a server-side apply would not predict its result`;
  return containsPlaceholder(object) ? "It has placeholders that are filled in before it is applied" : undefined;
}

/** Masks Secret values that the server echoes in its response. */
function maskEchoedSecrets(outcome: DryRunOutcome, sentObject: Value): DryRunOutcome {
  const hasSecrets = maskSecret(sentObject, hashWithProcessKey) !== sentObject;
  if (outcome.kind === "accepted") {
    const warnings = (outcome.warnings ?? []).map((warning) => (hasSecrets ? "(hidden, since it may quote a Secret value)" : warning));
    return { kind: "accepted", object: maskSecret(outcome.object, hashWithProcessKey), warnings };
  }
  if (!hasSecrets || outcome.code === 409) return outcome;
  const fields = [...new Set(outcome.causes.map(({ field }) => field))].join(", ");
  return { ...outcome, message: `HTTP ${outcome.code}${fields === "" ? "" : `: ${fields}`}`, causes: [] };
}
