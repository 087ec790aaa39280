/**
 * Provides each object's code lenses (apply summary and dry-run check) and runs the dry runs.
 * Invariant: a result is shown only while the text, live object and applier are unchanged.
 */
import type { Value } from "../../shared/fieldpath/value.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import { containsPlaceholder } from "../../shared/manifest/placeholders.ts";
import type { PlannedDryRun } from "../../shared/messages.ts";
import { maskSecret } from "../../shared/ownership/secrets.ts";
import { getSentObject } from "../../shared/ownership/sentObject.ts";
import type { Applier, DryRunOutcome, Snapshot } from "../../shared/ownership/snapshot.ts";
import { type Verification, verifyPrediction } from "../../shared/ownership/verification.ts";
import { describeUnknownApplier, nameInNamespace, nameLiveSource } from "../../shared/ownership/words.ts";
import type { Analysis } from "../analysis/analysis.ts";
import { shiftRange } from "../analysis/locations.ts";
import type { Cluster, ClusterTarget, ObjectKey, TargetDescription } from "../cluster/ports.ts";
import { hasSameElements, isSameJson } from "../common/graph.ts";
import { isComparedWithLive } from "../documents/documentCache.ts";
import type { LocatedObject, OpenFile, YamlDocument } from "../documents/openFile.ts";
import { describeVerdict, type ObjectStatus } from "../features/objectStatus.ts";
import { describeVerification } from "../features/verificationText.ts";
import { processDigest } from "../files/processDigest.ts";
import type { LiveStore } from "../live/liveStore.ts";
import type { LocatedLens, VerifyPlan, VerifyReport } from "../model/session.ts";

export interface Verifications {
  /** Lists a file's code lenses. `yamlDocuments` restricts the result to those documents. */
  listLenses(file: OpenFile, yamlDocuments?: readonly YamlDocument[], unitName?: string): readonly LocatedLens[];
  plan(object: LocatedObject): Promise<VerifyPlan>;
  /** Returns the dry-run result if it is still valid. */
  getReport(object: LocatedObject): VerifyReport | undefined;
  /** Sends the dry run if it still matches what the user confirmed. At most one runs per object. */
  run(object: LocatedObject, confirmedDryRun: PlannedDryRun): Promise<VerifyReport>;
  /** Sends a dry run for each of the file's objects that has no current result. */
  runAll(file: OpenFile): Promise<void>;
  dispose(): void;
}

export interface VerificationsOptions {
  readonly analysis: Analysis;
  readonly live: LiveStore;
  /** Returns undefined if cluster access is not allowed. */
  readonly cluster: () => Promise<Cluster> | undefined;
  /** Whether a rendered file is outdated because a line of its sources is half typed. See `Builds.isKeptWhileTyping`. */
  readonly isHeld: (file: OpenFile) => boolean;
  /** The maximum number of objects verified per file in one run. */
  readonly maxObjects: number;
  readonly onChange: (uri: string) => void;
}

interface CachedVerification {
  /** The inputs, besides the text, that the result depends on. */
  readonly dependencies: readonly unknown[];
  /** Undefined while the dry run is in flight. */
  readonly report: VerifyReport | undefined;
  readonly reportPromise: Promise<VerifyReport>;
}

export function createVerifications({ analysis, live, cluster, isHeld, maxObjects, onChange }: VerificationsOptions): Verifications {
  const verificationCache = new WeakMap<YamlDocument, Map<number, CachedVerification>>();
  const lastLensesByFile = new WeakMap<OpenFile, readonly (readonly LocatedLens[])[]>();
  const abortController = new AbortController();

  function getDependencies(object: LocatedObject): CachedVerification["dependencies"] {
    const snapshot = analysis.getSnapshot(object);
    return [live.stored(object.file.target, object.summary.key), snapshot?.applier, snapshot?.namespaceProblem];
  }

  /** Lists the file's objects that are compared with a live object. */
  function listComparedObjects(file: OpenFile, yamlDocuments = file.parts): readonly LocatedObject[] {
    const objects = yamlDocuments.flatMap((yamlDocument) =>
      yamlDocument.lastValidParse == null ? analysis.listObjects(file, yamlDocument) : [],
    );
    return objects.filter((object) => isComparedWithLive(object.summary, file.role)).slice(0, maxObjects);
  }

  function canDryRun(object: LocatedObject): boolean {
    const snapshot = hasFreshClusterState(object) ? analysis.getSnapshot(object) : undefined;
    return snapshot !== undefined && findDryRunObstacle(snapshot) === undefined;
  }

  function hasFreshClusterState({ file, summary }: LocatedObject): boolean {
    const liveAnswer = live.answer(file.target, summary.key);
    const isKnown = liveAnswer.state === "absent" || (liveAnswer.state === "live" && liveAnswer.stale === undefined);
    return isKnown && liveAnswer.source.from === "cluster";
  }

  function getCachedVerification(object: LocatedObject): CachedVerification | undefined {
    const cachedVerification = verificationCache.get(object.yamlDocument)?.get(object.objectIndex);
    return cachedVerification !== undefined && hasSameElements(cachedVerification.dependencies, getDependencies(object))
      ? cachedVerification
      : undefined;
  }

  function getSubject(object: LocatedObject): VerifySubject | undefined {
    const snapshot = analysis.getSnapshot(object);
    if (snapshot === undefined) return undefined;
    const { file, yamlDocument, objectIndex, summary } = object;
    const { document } = snapshot;
    // Never send the last valid parse of an unfinished text: it is not what the user would apply.
    const subjectSnapshot =
      yamlDocument.lastValidParse == null && !isHeld(file) ? snapshot : { ...snapshot, document: { ...document, kind: "broken" as const } };
    return { snapshot: subjectSnapshot, item: objectIndex, key: summary.key, target: file.target };
  }

  async function sendDryRun(object: LocatedObject, isConfirmed: (plan: VerifyPlan) => boolean): Promise<VerifyReport> {
    const subject = getSubject(object);
    const client = await cluster();
    if (subject === undefined || client === undefined) return createFailedReport(notComparedWithCluster);
    const plan = planDryRun(subject, client.describe(subject.target));
    if ("problem" in plan) return createFailedReport(plan.problem);
    if (!isConfirmed(plan)) return createFailedReport("the object or its cluster changed after you confirmed");
    const result = await verifyOnServer(subject, client, abortController.signal);
    if ("problem" in result) return { ...createFailedReport(result.problem), ...(result.isUnreachable && { unreachable: true }) };
    const { outcome, answer } = result.verification;
    const accepted = answer.kind === "accepted";
    return { outcome, accepted, ...describeVerification(result.verification), ...(accepted && { object: answer.object }) };
  }

  function startDryRun(object: LocatedObject, isConfirmed: (plan: VerifyPlan) => boolean): Promise<VerifyReport> {
    const { yamlDocument, objectIndex, file } = object;
    const dependencies = getDependencies(object);
    const cachedVerification = getCachedVerification(object);
    if (cachedVerification !== undefined && cachedVerification.report === undefined) return cachedVerification.reportPromise;
    const verificationsByItem = verificationCache.get(yamlDocument) ?? new Map<number, CachedVerification>();
    verificationCache.set(yamlDocument, verificationsByItem);
    const reportPromise = sendDryRun(object, isConfirmed).then((report) => {
      verificationsByItem.set(objectIndex, { dependencies, report, reportPromise });
      onChange(file.uri);
      // The server's object stays in the cache for the preview. Callers get the report without it, since reports print only the verdict.
      const { object: _, ...verdict } = report;
      return verdict;
    });
    verificationsByItem.set(objectIndex, { dependencies, report: undefined, reportPromise });
    onChange(file.uri);
    return reportPromise;
  }

  /** A temporarily invalid document keeps its lenses, so that lines don't jump while the user types. */
  function listLenses(file: OpenFile, yamlDocuments = file.parts, unitName?: string): readonly LocatedLens[] {
    const objects = listComparedObjects(file, yamlDocuments);
    const previousLenses = lastLensesByFile.get(file) ?? [];
    const analyzedDocuments = analysis.getFileAnalysis(file);
    const lensesPerDocument = file.parts.map((yamlDocument, index) => {
      if (yamlDocument.lastValidParse != null || yamlDocument.summary?.kind === "broken") return previousLenses[index] ?? [];
      return objects
        .filter((object) => object.yamlDocument === yamlDocument)
        .flatMap((object) => createLenses(object, analyzedDocuments[index]?.statuses[object.objectIndex], unitName));
    });
    lastLensesByFile.set(file, lensesPerDocument);
    return file.parts.flatMap(({ start }, index) =>
      (lensesPerDocument[index] ?? []).map((lens) => ({ ...lens, range: shiftRange(lens.range, start) })),
    );
  }

  function createLenses(object: LocatedObject, status: ObjectStatus | undefined, unitName?: string): readonly LocatedLens[] {
    const title = status && describeVerdict(status, unitName);
    if (title === undefined) return [];
    const verdictLens: LocatedLens = {
      range: object.range,
      object: object.summary.key,
      title,
      opens: status?.effect === undefined ? "menu" : "preview",
    };
    return canDryRun(object) ? [verdictLens, { ...verdictLens, ...describeDryRunLens(getCachedVerification(object)) }] : [verdictLens];
  }

  return {
    listLenses,
    getReport: (object) => getCachedVerification(object)?.report,
    async plan(object) {
      const subject = getSubject(object);
      const client = await cluster();
      if (subject === undefined || client === undefined) return { problem: notComparedWithCluster };
      return planDryRun(subject, client.describe(subject.target));
    },
    run: (object, confirmedDryRun) => startDryRun(object, (plan) => isSameJson(plan, confirmedDryRun)),
    async runAll(file) {
      for (const object of listComparedObjects(file)) {
        if (hasFreshClusterState(object) && getCachedVerification(object) === undefined) await startDryRun(object, () => true);
      }
    },
    dispose() {
      abortController.abort();
    },
  };
}

/** Builds the report for a dry run that gave no result to compare. */
export function createFailedReport(problem: string): VerifyReport {
  return { outcome: "failed", accepted: undefined, summary: `Not checked with the cluster: ${problem}`, details: [] };
}

function describeDryRunLens(verification: CachedVerification | undefined): Pick<LocatedLens, "title" | "opens"> {
  if (verification === undefined) return { title: "Try a dry run", opens: "check" };
  const { report } = verification;
  if (report === undefined) return { title: "Dry run: waiting for the cluster …", opens: "check" };
  if (report.outcome === "failed") return { title: "The dry run didn't work: try again", opens: "check" };
  if (report.outcome === "agrees") return { title: "Confirmed by the cluster", opens: "answer" };
  return { title: report.accepted ? "The cluster would accept it" : "The cluster would refuse it", opens: "answer" };
}

const notComparedWithCluster = "This object is not compared with a cluster";

/** The inputs of a dry-run verification. */
interface VerifySubject {
  readonly snapshot: Snapshot;
  /** The object's index in its document. */
  readonly item: number;
  readonly key: ObjectKey;
  readonly target: ClusterTarget;
}

/** The comparison of the dry run with the prediction, or the reason why there is none. */
type VerifyResult = { readonly verification: Verification } | { readonly problem: string; readonly isUnreachable?: boolean };

/** Describes the dry run and its destination without sending anything. */
function planDryRun({ snapshot }: VerifySubject, description: TargetDescription): VerifyPlan {
  const problem = findDryRunObstacle(snapshot);
  if (problem !== undefined) return { problem };
  if ("problem" in description) return description;
  const { manager, force } = snapshot.applier as DecidedApplier;
  const { context, server } = description;
  return { object: nameInNamespace(snapshot), context, server, as: force === true ? `${manager} with force` : manager };
}

/** Sends the dry run. */
async function verifyOnServer(
  { snapshot, item, key, target }: VerifySubject,
  cluster: Pick<Cluster, "dryRun">,
  signal: AbortSignal,
): Promise<VerifyResult> {
  const problem = findDryRunObstacle(snapshot);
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

type DecidedApplier = Applier & { readonly decided: true };

/** Returns the reason why no dry run can be sent and compared with the prediction, or undefined if one can. */
function findDryRunObstacle({ applier, live, object, document, definesKind }: Snapshot): string | undefined {
  if (document.kind !== "objects") return "The text does not parse";
  if (definesKind && live.state === "absent") return "Its CRD has not been created yet";
  if (live.state === "live" || live.state === "ownersUnknown") {
    if (live.source.from === "file") return `It is compared with ${nameLiveSource(live.source)}, not with a cluster`;
  } else if (live.state !== "absent") return "message" in live ? live.message : "The live object was not read yet";
  if (!applier.decided) return describeUnknownApplier(applier);
  if (applier.with !== "server-side")
    return `${applier.manager} applies it client-side: a dry run of a server-side apply would not predict its result`;
  return containsPlaceholder(object) ? "It has placeholders that are filled in before it is applied" : undefined;
}

/** Masks Secret values that the server echoes in its response. */
function maskEchoedSecrets(outcome: DryRunOutcome, sentObject: Value): DryRunOutcome {
  if (outcome.kind === "accepted") return { kind: "accepted", object: maskSecret(outcome.object, processDigest) };
  if (maskSecret(sentObject, processDigest) === sentObject || outcome.code === 409) return outcome;
  const fields = [...new Set(outcome.causes.map(({ field }) => field))].join(", ");
  return { ...outcome, message: `HTTP ${outcome.code}${fields === "" ? "" : `: ${fields}`}`, causes: [] };
}
