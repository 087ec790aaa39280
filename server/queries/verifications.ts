/**
 * Provides each object's code lenses (apply summary and dry-run check) and runs the dry runs.
 * Invariant: a result is shown only while the text, live object and applier are unchanged.
 */
import type { Value } from "../../shared/fieldpath/value.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import { holdsPlaceholder } from "../../shared/manifest/placeholders.ts";
import type { PlannedDryRun } from "../../shared/messages.ts";
import { maskSecret } from "../../shared/ownership/secrets.ts";
import { getSentObject } from "../../shared/ownership/sentObject.ts";
import type { Applier, DryRunOutcome, Snapshot } from "../../shared/ownership/snapshot.ts";
import { type Verification, verify } from "../../shared/ownership/verification.ts";
import { describeUnknownApplier, nameInNamespace, nameLiveSource } from "../../shared/ownership/words.ts";
import type { Analysis } from "../analysis/analysis.ts";
import { shiftRange } from "../analysis/locations.ts";
import type { Cluster, ClusterTarget, ObjectKey, TargetDescription } from "../cluster/ports.ts";
import { areSame, isSameText } from "../common/graph.ts";
import { isCompared } from "../documents/documentCache.ts";
import type { LocatedObject, OpenFile, YamlDocument } from "../documents/openFile.ts";
import { describeVerdict, type ObjectStatus } from "../features/objectStatus.ts";
import { describeVerification } from "../features/verificationText.ts";
import { processDigest } from "../files/processDigest.ts";
import type { LiveStore } from "../live/liveStore.ts";
import type { LocatedLens, VerifyPlan, VerifyReport } from "../model/session.ts";

export interface Verifications {
  /** `parts` restricts the result to these documents. */
  listLenses(file: OpenFile, parts?: readonly YamlDocument[], unitName?: string): readonly LocatedLens[];
  plan(object: LocatedObject): Promise<VerifyPlan>;
  /** Returns the dry-run result if it is still valid. */
  getReport(object: LocatedObject): VerifyReport | undefined;
  /** Sends the dry run if it still matches what the user confirmed. At most one runs per object. */
  run(object: LocatedObject, agreed: PlannedDryRun): Promise<VerifyReport>;
  /** Verifies the file's objects that have no current result. */
  runAll(file: OpenFile): Promise<void>;
  dispose(): void;
}

export interface VerificationsOptions {
  readonly analysis: Analysis;
  readonly live: LiveStore;
  /** Returns undefined if cluster access is not allowed. */
  readonly cluster: () => Promise<Cluster> | undefined;
  /** See `Builds.isHeld`. */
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
  readonly done: Promise<VerifyReport>;
}

export function createVerifications({ analysis, live, cluster, isHeld, maxObjects, onChange }: VerificationsOptions): Verifications {
  const cache = new WeakMap<YamlDocument, Map<number, CachedVerification>>();
  const shown = new WeakMap<OpenFile, readonly (readonly LocatedLens[])[]>();
  const stop = new AbortController();

  function getDependencies(object: LocatedObject): CachedVerification["dependencies"] {
    const found = analysis.snapshot(object);
    return [live.stored(object.file.target, object.summary.key), found?.applier, found?.namespaceProblem];
  }

  /** Lists the file's objects that are compared with a live object. */
  function listComparedObjects(file: OpenFile, parts = file.parts): readonly LocatedObject[] {
    const all = parts.flatMap((part) => (part.lastValidParse == null ? analysis.objects(file, part) : []));
    return all.filter((object) => isCompared(object.summary, file.role)).slice(0, maxObjects);
  }

  function canCheck(object: LocatedObject): boolean {
    const snapshot = isOnServer(object) ? analysis.snapshot(object) : undefined;
    return snapshot !== undefined && findDryRunObstacle(snapshot) === undefined;
  }

  function isOnServer({ file, summary }: LocatedObject): boolean {
    const answer = live.answer(file.target, summary.key);
    const isKnown = answer.state === "absent" || (answer.state === "live" && answer.stale === undefined);
    return isKnown && answer.source.from === "cluster";
  }

  function getCached(object: LocatedObject): CachedVerification | undefined {
    const found = cache.get(object.part)?.get(object.item);
    return found !== undefined && areSame(found.dependencies, getDependencies(object)) ? found : undefined;
  }

  function getSubject(object: LocatedObject): VerifySubject | undefined {
    const snapshot = analysis.snapshot(object);
    if (snapshot === undefined) return undefined;
    const { file, part, item, summary } = object;
    const { document } = snapshot;
    // Never send the last valid parse of an unfinished text: it is not what the user would apply.
    const written =
      part.lastValidParse == null && !isHeld(file) ? snapshot : { ...snapshot, document: { ...document, kind: "broken" as const } };
    return { snapshot: written, item, key: summary.key, target: file.target };
  }

  async function send(object: LocatedObject, isWanted: (plan: VerifyPlan) => boolean): Promise<VerifyReport> {
    const subject = getSubject(object);
    const client = await cluster();
    if (subject === undefined || client === undefined) return createFailedReport(notComparedWithCluster);
    const plan = planDryRun(subject, client.describe(subject.target));
    if ("problem" in plan) return createFailedReport(plan.problem);
    if (!isWanted(plan)) return createFailedReport("the object or its cluster changed after you confirmed");
    const result = await verifyOnServer(subject, client, stop.signal);
    if ("problem" in result) return { ...createFailedReport(result.problem), ...(result.isUnreachable && { unreachable: true }) };
    const { outcome, answer } = result.verification;
    const accepted = answer.kind === "accepted";
    return { outcome, accepted, ...describeVerification(result.verification), ...(accepted && { object: answer.object }) };
  }

  function start(object: LocatedObject, isWanted: (plan: VerifyPlan) => boolean): Promise<VerifyReport> {
    const { part, item, file } = object;
    const dependencies = getDependencies(object);
    const running = getCached(object);
    if (running !== undefined && running.report === undefined) return running.done;
    const ofPart = cache.get(part) ?? new Map<number, CachedVerification>();
    cache.set(part, ofPart);
    const done = send(object, isWanted).then((report) => {
      ofPart.set(item, { dependencies, report, done });
      onChange(file.uri);
      // The returned object is for the preview; reports print only the verdict.
      const { object: _, ...verdict } = report;
      return verdict;
    });
    ofPart.set(item, { dependencies, report: undefined, done });
    onChange(file.uri);
    return done;
  }

  /** A temporarily invalid document keeps its lenses, so that lines don't jump while the user types. */
  function listLenses(file: OpenFile, parts = file.parts, unitName?: string): readonly LocatedLens[] {
    const objects = listComparedObjects(file, parts);
    const before = shown.get(file) ?? [];
    const found = analysis.getFile(file);
    const current = file.parts.map((part, index) => {
      if (part.lastValidParse != null || part.summary?.kind === "broken") return before[index] ?? [];
      return objects
        .filter((object) => object.part === part)
        .flatMap((object) => createLenses(object, found[index]?.statuses[object.item], unitName));
    });
    shown.set(file, current);
    return file.parts.flatMap(({ start }, index) =>
      (current[index] ?? []).map((lens) => ({ ...lens, range: shiftRange(lens.range, start) })),
    );
  }

  function createLenses(object: LocatedObject, status: ObjectStatus | undefined, unitName?: string): readonly LocatedLens[] {
    const title = status && describeVerdict(status, unitName);
    if (title === undefined) return [];
    const verdict: LocatedLens = {
      range: object.range,
      object: object.summary.key,
      title,
      opens: status?.effect === undefined ? "menu" : "preview",
    };
    return canCheck(object) ? [verdict, { ...verdict, ...describeDryRunLens(getCached(object)) }] : [verdict];
  }

  return {
    listLenses,
    getReport: (object) => getCached(object)?.report,
    async plan(object) {
      const subject = getSubject(object);
      const client = await cluster();
      if (subject === undefined || client === undefined) return { problem: notComparedWithCluster };
      return planDryRun(subject, client.describe(subject.target));
    },
    run: (object, agreed) => start(object, (plan) => isSameText(plan, agreed)),
    async runAll(file) {
      for (const object of listComparedObjects(file)) {
        if (isOnServer(object) && getCached(object) === undefined) await start(object, () => true);
      }
    },
    dispose() {
      stop.abort();
    },
  };
}

/** Builds the report for a dry run that gave no result to compare. */
export function createFailedReport(problem: string): VerifyReport {
  return { outcome: "failed", accepted: undefined, summary: `Not checked with the cluster: ${problem}`, details: [] };
}

function describeDryRunLens(found: CachedVerification | undefined): Pick<LocatedLens, "title" | "opens"> {
  if (found === undefined) return { title: "Try a dry run", opens: "check" };
  const { report } = found;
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

/** The server's answer beside the prediction, or why there is none. */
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
  const readable = parseDocument(snapshot.document.text).objects[item];
  if (readable === undefined) return { problem: "The text changed" };
  const object = getSentObject({ ...snapshot, object: readable });
  const request = { object, manager, force: force === true, creates: snapshot.live.state === "absent" };
  const answer = await cluster.dryRun(target, key, request, signal);
  if (answer.state !== "answered") return { problem: answer.message, isUnreachable: answer.state !== "denied" && answer.state !== "off" };
  return { verification: verify(snapshot, maskEchoedSecrets(answer.outcome, object)) };
}

type DecidedApplier = Applier & { readonly decided: true };

/** Why a dry run could not be compared with anything. */
function findDryRunObstacle({ applier, live, object, document, definesKind }: Snapshot): string | undefined {
  if (document.kind !== "objects") return "The text does not parse";
  if (definesKind && live.state === "absent") return "Its CRD has not been created yet";
  if (live.state === "live" || live.state === "ownersUnknown") {
    if (live.source.from === "file") return `It is compared with ${nameLiveSource(live.source)}, not with a cluster`;
  } else if (live.state !== "absent") return "message" in live ? live.message : "The live object was not read yet";
  if (!applier.decided) return describeUnknownApplier(applier);
  if (applier.with !== "server-side")
    return `${applier.manager} applies it client-side: a dry run of a server-side apply would not predict its result`;
  return holdsPlaceholder(object) ? "It has placeholders that are filled in before it is applied" : undefined;
}

/** Masks Secret values that the server echoes in its response. */
function maskEchoedSecrets(outcome: DryRunOutcome, sent: Value): DryRunOutcome {
  if (outcome.kind === "accepted") return { kind: "accepted", object: maskSecret(outcome.object, processDigest) };
  if (maskSecret(sent, processDigest) === sent || outcome.code === 409) return outcome;
  const fields = [...new Set(outcome.causes.map(({ field }) => field))].join(", ");
  return { ...outcome, message: `HTTP ${outcome.code}${fields === "" ? "" : `: ${fields}`}`, causes: [] };
}
