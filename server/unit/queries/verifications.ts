/**
 * Runs dry runs, and keeps their results for the lenses, hovers and plans.
 * Invariant: a result is shown only while the text, live object and applier are unchanged.
 */

import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import { containsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import { maskEchoedSecrets } from "../../../shared/masking/requests.ts";
import type { PlannedDryRun } from "../../../shared/messages.ts";
import type { DecidedApplier, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getSentObject } from "../../../shared/ownership/prediction/sentObject.ts";
import { type DryRunVerification, verifyPrediction } from "../../../shared/ownership/prediction/verification.ts";
import {
  describeLiveSource,
  describeUnknownApplier,
  getObjectNameWithoutContext,
} from "../../../shared/ownership/wording/words.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import { describeDryRunVerification } from "../../checks/printers/public.ts";
import { hasSameElements, isSameJson } from "../../io/caching/graph.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import type { AnalyzedFiles } from "../builds/buildAnalysis.ts";
import { isComparedWithLive } from "../openFiles/documentCache.ts";
import type { LocatedObject, OpenFile, YamlDocument } from "../openFiles/openFile.ts";
import type { DryRunReport } from "../types/plannedObject.ts";
import type { DryRunProposal } from "../types/session.ts";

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

interface CachedDryRun {
  /** The inputs, besides the text, that the result depends on. */
  readonly dependencies: readonly unknown[];
  /** Undefined while the dry run is in flight. */
  readonly report: DryRunReport | undefined;
  readonly reportPromise: Promise<DryRunReport>;
}

export function createDryRuns({ sources, analysis, builds }: AnalyzedFiles, onChange: (uri: string) => void): DryRuns {
  const { live, dryRunFacts, clusters, objectsPerFile } = sources;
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
    return objects.filter((object) => isComparedWithLive(object.summary, file.role)).slice(0, objectsPerFile);
  }

  function hasFreshClusterState({ file, summary }: LocatedObject): boolean {
    const liveAnswer = live.answer(file.target, summary.key);
    const isKnown = liveAnswer.state === "absent" || (liveAnswer.state === "live" && liveAnswer.stale === undefined);
    return isKnown && liveAnswer.source.from === "cluster";
  }

  function getCachedDryRun(object: LocatedObject): CachedDryRun | undefined {
    const cachedDryRun = dryRunCache.get(object.yamlDocument)?.get(object.objectIndex);
    return cachedDryRun !== undefined && hasSameElements(cachedDryRun.dependencies, getDependencies(object))
      ? cachedDryRun
      : undefined;
  }

  /** Describes the dry run and its destination without sending anything. */
  async function prepareDryRun(object: LocatedObject) {
    const snapshot = analysis.getSnapshot(object);
    // Never send the last valid parse of an unfinished text: it is not what the user would apply.
    const isFinished = object.yamlDocument.lastValidParse == null && !builds.isStaleBuildKeptWhileTyping(object.file);
    const { target } = object.file;
    const client = await clusters.loadAllowed();
    if (snapshot === undefined || client === undefined)
      return { problem: "This object is not compared with a cluster" };
    const problem =
      isFinished && snapshot.document.kind === "objects" ? explainWhyNoDryRun(snapshot) : "The text does not parse";
    if (problem !== undefined) return { problem };
    const description = client.describe(target);
    if ("problem" in description) return { problem: description.problem };
    const { manager, force } = snapshot.applier as DecidedApplier;
    const { context, server } = description;
    const plan = {
      object: getObjectNameWithoutContext(snapshot),
      context,
      server,
      as: force === true ? `${manager} with force` : manager,
    };
    return {
      plan,
      client,
      target,
      snapshot,
      request: { manager, force: force === true, createsObject: snapshot.live.state === "absent" },
    };
  }

  async function sendDryRun(
    object: LocatedObject,
    isConfirmed: (plan: PlannedDryRun) => boolean,
  ): Promise<DryRunReport> {
    const { problem, plan, client, target, snapshot, request } = await prepareDryRun(object);
    if (plan === undefined) return createFailedDryRunReport(problem);
    if (!isConfirmed(plan)) return createFailedDryRunReport("the object or its cluster changed after you confirmed");
    const liveAnswer = live.stored(target, object.summary.key);
    // Parse again, because Secret values are masked in the snapshot.
    const unmaskedObject = parseDocument(snapshot.document.text).objects[object.objectIndex];
    if (unmaskedObject === undefined) return createFailedDryRunReport("The text changed");
    const sentObject = getSentObject({ ...snapshot, object: unmaskedObject });
    const response = await client.dryRun(
      target,
      object.summary.key,
      { ...request, object: sentObject },
      abortController.signal,
    );
    if (response.state !== "answered") {
      const isUnreachable = response.state !== "denied" && response.state !== "off";
      return { ...createFailedDryRunReport(response.message), ...(isUnreachable && { unreachable: true }) };
    }
    const verification = verifyPrediction(
      snapshot,
      maskEchoedSecrets(response.outcome, sentObject, hashWithProcessKey),
    );
    const { outcome, answer } = verification;
    dryRunFacts.set(object, liveAnswer, collectFacts(verification));
    const accepted = answer.kind === "accepted";
    return {
      outcome,
      accepted,
      ...describeDryRunVerification(verification),
      ...(accepted && { object: answer.object }),
    };
  }

  function startDryRun(object: LocatedObject, isConfirmed: (plan: DryRunProposal) => boolean): Promise<DryRunReport> {
    const { yamlDocument, objectIndex, file } = object;
    const dependencies = getDependencies(object);
    const cachedDryRun = getCachedDryRun(object);
    if (cachedDryRun !== undefined && cachedDryRun.report === undefined) return cachedDryRun.reportPromise;
    const dryRunsByObjectIndex = getOrCompute(dryRunCache, yamlDocument, () => new Map<number, CachedDryRun>());
    const reportPromise = sendDryRun(object, isConfirmed).then((report) => {
      dryRunsByObjectIndex.set(objectIndex, { dependencies, report, reportPromise });
      onChange(file.uri);
      // The server's object stays in the cache for the preview. Callers get the report without it, since reports print
      // only the verdict.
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
      const { plan, problem } = await prepareDryRun(object);
      return plan === undefined ? { problem } : plan;
    },
    run: (object, confirmedDryRun) => startDryRun(object, (plan) => isSameJson(plan, confirmedDryRun)),
    async sendAll(file) {
      for (const object of listComparedObjects(file)) {
        if (hasFreshClusterState(object) && getCachedDryRun(object) === undefined)
          await startDryRun(object, () => true);
      }
    },
    dispose: () => abortController.abort(),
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

/** Returns the reason why no dry run can be sent and compared with the prediction, or undefined if one can. */
function explainWhyNoDryRun({ applier, live, object, definesKind }: Snapshot): string | undefined {
  if (definesKind && live.state === "absent") return "Its CRD has not been created yet";
  if (live.state === "live" || live.state === "ownersUnknown") {
    if (live.source.from === "file")
      return `It is compared with ${describeLiveSource(live.source)}, not with a cluster`;
  } else if (live.state !== "absent") return "message" in live ? live.message : "The live object was not read yet";
  if (!applier.decided) return describeUnknownApplier(applier);
  if (applier.with !== "server-side")
    return `${applier.manager} applies it client-side: a dry run of a server-side apply would not predict its result`;
  return containsPlaceholder(object) ? "It has placeholders that are filled in before it is applied" : undefined;
}
