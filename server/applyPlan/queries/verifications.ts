/**
 * Runs dry runs, and keeps their results for the lenses, hovers and plans.
 * Invariant: a result is shown only while the text, live object and applier are unchanged.
 */

import type { PlannedDryRun } from "../../../shared/messages.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { createSemaphore } from "../../io/async/public.ts";
import { hasSameElements, isSameJson } from "../../io/caching/graph.ts";
import type { AnalyzedFiles } from "../builds/buildAnalysis.ts";
import { isComparedWithLive } from "../openFiles/documentCache.ts";
import type { LocatedObject, OpenFile, YamlDocument } from "../openFiles/openFile.ts";
import type { DryRunReport } from "../types/plannedObject.ts";
import type { DryRunProposal } from "../types/session.ts";
import { createFailedDryRunReport, type DryRunResult, type PreparedDryRun, prepareDryRun } from "./sendDryRun.ts";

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
  /** Sends the dry run without asking, unless it has a current result. */
  verify(object: LocatedObject, onSend: (plan: PlannedDryRun) => void): Promise<DryRunReport>;
  /** Sends the dry run of a simulated version of the object. Its result is not kept. */
  verifySimulated(
    object: LocatedObject,
    snapshot: Snapshot,
    onSend: (plan: PlannedDryRun) => void,
  ): Promise<DryRunResult>;
  dispose(): void;
}

/** Bounds the snapshots that wait for an answer. The connection bounds the requests. */
const maxPendingDryRuns = 64;

/** Called just before a request is sent. `false` stops it. */
type BeforeSend = (plan: PlannedDryRun) => unknown;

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
  const slots = createSemaphore(maxPendingDryRuns);
  const abortController = new AbortController();

  function getDependencies(object: LocatedObject): CachedDryRun["dependencies"] {
    const snapshot = analysis.getSnapshot(object);
    return [
      live.stored(object.file.target, object.summary.key),
      snapshot?.applier,
      snapshot?.namespaceProblem,
      snapshot?.release?.state,
    ];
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

  async function prepare(object: LocatedObject, snapshot = analysis.getSnapshot(object)): Promise<PreparedDryRun> {
    // Never send the last valid parse of an unfinished text: it is not what the user would apply.
    const isFinished = object.yamlDocument.lastValidParse == null && !builds.isStaleBuildKeptWhileTyping(object.file);
    const client = await clusters.loadAllowed();
    if (snapshot === undefined || client === undefined)
      return { problem: "This object is not compared with a cluster" };
    if (!isFinished || snapshot.document.kind !== "objects") return { problem: "The text does not parse" };
    return prepareDryRun(client, object, snapshot, analysis.getSecrets(object.file));
  }

  async function send(object: LocatedObject, beforeSend: BeforeSend, snapshot?: Snapshot): Promise<DryRunResult> {
    const prepared = await prepare(object, snapshot);
    if ("problem" in prepared) return { report: prepared.report ?? createFailedDryRunReport(prepared.problem) };
    return beforeSend(prepared.plan) === false
      ? { report: createFailedDryRunReport("the object or its cluster changed after you confirmed") }
      : prepared.send(abortController.signal);
  }

  function verify(object: LocatedObject, onSend?: (plan: PlannedDryRun) => void): Promise<DryRunReport> {
    return slots.run(
      () => getCachedDryRun(object)?.reportPromise ?? startDryRun(object, (plan) => void onSend?.(plan)),
    );
  }

  function startDryRun(object: LocatedObject, beforeSend: BeforeSend): Promise<DryRunReport> {
    const { yamlDocument, objectIndex, file } = object;
    const dependencies = getDependencies(object);
    const cachedDryRun = getCachedDryRun(object);
    if (cachedDryRun !== undefined && cachedDryRun.report === undefined) return cachedDryRun.reportPromise;
    const dryRunsByObjectIndex = getOrCompute(dryRunCache, yamlDocument, () => new Map<number, CachedDryRun>());
    const liveAnswer = live.stored(file.target, object.summary.key);
    const reportPromise = send(object, beforeSend).then(({ report, facts }) => {
      dryRunFacts.set(object, liveAnswer, facts);
      dryRunsByObjectIndex.set(objectIndex, { dependencies, report, reportPromise });
      onChange(file.uri);
      return report;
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
      const prepared = await prepare(object);
      return "problem" in prepared ? { problem: prepared.problem } : prepared.plan;
    },
    run: (object, confirmedDryRun) => startDryRun(object, (plan) => isSameJson(plan, confirmedDryRun)),
    async sendAll(file) {
      await Promise.all(
        listComparedObjects(file)
          .filter(hasFreshClusterState)
          .map((object) => verify(object)),
      );
    },
    verify,
    verifySimulated: (object, snapshot, onSend) => slots.run(() => send(object, (plan) => void onSend(plan), snapshot)),
    dispose: () => abortController.abort(),
  };
}

function describeDryRun({ report }: CachedDryRun): string {
  if (report === undefined) return "dry run: waiting for the cluster…";
  if (report.outcome === "failed") return "the dry run didn't work";
  if (report.outcome === "agrees") return "confirmed by the cluster";
  return report.accepted ? "the cluster would accept it" : "the cluster would refuse it";
}
