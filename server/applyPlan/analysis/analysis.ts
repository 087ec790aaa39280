/**
 * Computes findings for open files in derived steps: each object's applier, its other facts, then the rule results. A
 * keystroke recomputes one document. Snapshots are large, so only those of recently analyzed documents are cached.
 * Cross-document results (the folder's applier vote, the apply set) are published after every document is analyzed;
 * computing them on demand would block a hover on a long file. Work runs in time slices so that other requests are
 * served in between.
 */

import { isDeepStrictEqual } from "node:util";
import type { UnitSecrets } from "../../../shared/masking/hiddenValues.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getFinalApplyOutcome } from "../../../shared/ownership/refusals/outcome.ts";
import { getObjectNameWithoutContext } from "../../../shared/ownership/wording/words.ts";
import { getOrCompute, groupBy, memoize } from "../../../shared/util/collections.ts";
import { checkSnapshot, collectObjectSecrets } from "../../checks/resolutions/public.ts";
import { sameObjectTwice } from "../../checks/rules/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import { type Derived, type GraphInput, hasSameElements, isSameJson } from "../../io/caching/graph.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import { createFindingHider } from "../masking/openFiles.ts";
import { joinSecrets, noSecrets } from "../masking/unitSecrets.ts";
import { type ObjectToAnalyze, recordQuestions } from "../openFiles/contentStore.ts";
import { createPerDocumentCache, isComparedWithLive, locateObjects } from "../openFiles/documentCache.ts";
import type { LocatedObject, OpenFile, YamlDocument } from "../openFiles/openFile.ts";
import { isValidDespiteSyntaxErrors } from "../openFiles/unfinished.ts";
import type { ObjectOutcome } from "../types/plannedObject.ts";
import {
  type ApplySet,
  buildApplySet,
  collectApplySetIds,
  type DuplicateObject,
  emptyApplySet,
  isSameApplySet,
  type ObjectLocation,
} from "./applySet.ts";
import { listChangeIds } from "./commonChanges.ts";
import { combineRequests, type EvidenceRequest, requestHistory, requestNeededHistory } from "./historyRequests.ts";
import { summarizeOutcome } from "./objectOutcome.ts";
import {
  buildSnapshot,
  collectSnapshotFacts,
  createLookups,
  isSameFacts,
  resolveObjectApplier,
  type SnapshotDependencies,
  type SnapshotFacts,
} from "./snapshots.ts";
import { createTimeSlices, type TimeSlices, waitForDebounce } from "./timeSlices.ts";

/** The analysis of one YAML document. Offsets are relative to the document. */
export interface DocumentAnalysis {
  readonly findings: readonly DocumentFinding[];
  /** Each object's outcome, by its index in the document; undefined for a saved live object. */
  readonly outcomes: readonly (ObjectOutcome | undefined)[];
  /** True if none of the document's objects exist in the cluster. */
  readonly isAbsent: boolean;
  /** The Git history to read, if a finding depends on what the user has changed. */
  readonly historyRequest: EvidenceRequest | undefined;
  /** The changes that admission may have made, once for each object that has them. */
  readonly changeIds: readonly string[];
}

export interface DocumentFinding {
  readonly finding: Finding;
  readonly objectIndex: number;
  /** Where the object is first declared, for a finding about a duplicate. `uri` is set if that is in another file. */
  readonly firstOccurrence?: ObjectLocation & { readonly uri?: string };
}

export interface FileAnalyzer extends Pick<TimeSlices, "yieldIfDue"> {
  /** Analyzes a file's changes without blocking the event loop, so that later queries hit the cache. */
  bringUpToDate(file: OpenFile): Promise<void>;
  /**
   * Like `bringUpToDate`, but always waits for the Git history that the findings need, even in the editor. The history
   * of `objects` is read even if they have no finding.
   */
  waitForHistory(file: OpenFile, objects?: readonly LocatedObject[]): Promise<void>;
  /** Like `waitForHistory`, but analyzes only these documents of the file. */
  waitForDocuments(file: OpenFile, documents: readonly YamlDocument[]): Promise<void>;
  /** Call when a file closes, to drop cached data that may belong to it. */
  onFileClosed(): void;
  /** Returns the analysis of each document in the file. */
  getFileAnalysis(file: OpenFile): readonly DocumentAnalysis[];
  /** Analyzes one document without touching the others. */
  getDocumentAnalysis(file: OpenFile, document: YamlDocument): DocumentAnalysis;
  /** See `SessionOptions.hidesValues`. */
  readonly hidesValues: boolean;
  /** The secrets of a file and of those that are applied with it, as of their last complete analysis. */
  getSecrets(file: OpenFile): UnitSecrets;
  /** A token whose identity changes whenever any result for the file may have changed. */
  dependencies(file: OpenFile): unknown;
  listObjects(file: OpenFile, document: YamlDocument): readonly LocatedObject[];
  /** Returns the object's snapshot, or undefined if the object is not compared with a live object. */
  getSnapshot(object: LocatedObject): Snapshot | undefined;
  /** Returns a snapshot per object in the document, including objects whose name is not yet known. */
  getSnapshots(file: OpenFile, document: YamlDocument): readonly (Snapshot | undefined)[];
}

/** The derived values of one document. */
interface DerivedDocument {
  readonly snapshotFacts: Derived<readonly (SnapshotFacts | undefined)[]>;
  /** Its findings may quote hidden values. */
  readonly rawAnalysis: Derived<DocumentAnalysis>;
  readonly analysis: Derived<DocumentAnalysis>;
}

/** The apply set shared by all files of one command. */
interface SharedApplySet {
  readonly computedApplySet: Derived<ApplySet>;
  readonly publishedApplySet: GraphInput<ApplySet>;
  /** The in-progress scan that summarizes all documents of the apply set. Its files share one scan. */
  pendingScan: Promise<boolean> | undefined;
}

/** A longer document is analyzed only when typing pauses: that takes one step, which would hold up the next keystroke. */
const maxLengthAnalyzedAtOnce = 64 * 1024;
const maxLoggedReasons = 1_000;

interface BuildLookup {
  /** Whether the file is a build that holds only part of its unit. Such a build is not analyzed with other files. */
  isPartial(file: OpenFile): boolean;
  findBuild(file: OpenFile): RenderedUnit | undefined;
}

export function createFileAnalyzer(sources: SnapshotDependencies, { isPartial, findBuild }: BuildLookup): FileAnalyzer {
  const { graph, documentCache, appliers, openFiles, commits } = sources;
  const { applySetMode, hidesValues = false, keepsSnapshots = false, contentStore } = sources.options;
  const derivedByDocument = new WeakMap<YamlDocument, DerivedDocument>();
  /** The last logged reason why each object was not checked, to avoid repeating it. */
  const loggedReasons = new LRUCache<string, string>({ max: maxLoggedReasons });
  const snapshotCache = createPerDocumentCache<DocumentAnalysis, readonly (Snapshot | undefined)[]>(
    keepsSnapshots,
    (_, snapshots) => snapshots.find(Boolean)?.document.text.length ?? 0,
  );
  const filesAwaitingHistory = new WeakSet<OpenFile>();
  const { runInTimeSlices, yieldIfDue } = createTimeSlices();

  const listObjects: FileAnalyzer["listObjects"] = (file, document) => locateObjects(documentCache, file, document);

  const getPublishedSecrets = memoize((_: OpenFile) => graph.input(noSecrets, isDeepStrictEqual));
  const deriveUnitSecrets = memoize((firstFile: OpenFile) =>
    graph.derived(() => joinSecrets(listFilesCheckedWith(firstFile).map((file) => getPublishedSecrets(file).get()))),
  );

  /** The derived values of one file: its analyses per document and combined. */
  const deriveFile = memoize((file: OpenFile) => {
    const documentAnalyses = graph.derived(
      () => file.parts.map((part) => getDerivedDocument(file, part).analysis),
      hasSameElements,
    );
    const allAnalyses = graph.derived(() => documentAnalyses.get().map((analysis) => analysis.get()), hasSameElements);
    return { documentAnalyses, allAnalyses };
  });

  const deriveChangeToken = memoize((file: OpenFile) =>
    graph.derived<readonly unknown[]>(
      () => [file.role, file.configWarnings, sources.pruning.getRemovals(file), deriveFile(file).allAnalyses.get()],
      hasSameElements,
    ),
  );

  /**
   * Returns a document's derived values. They are keyed by its last valid parse, so that it keeps its results while the
   * user types.
   */
  function getDerivedDocument(file: OpenFile, document: YamlDocument): DerivedDocument {
    const analyzedDocument = documentCache.getDocumentToAnalyze(document);
    return getOrCompute(derivedByDocument, analyzedDocument, () => deriveDocument(file, analyzedDocument));
  }

  function deriveDocument(file: OpenFile, document: YamlDocument): DerivedDocument {
    const resolvedAppliers = graph.derived(
      () => listObjects(file, document).map((object) => resolveObjectApplier(sources, object)),
      isSameJson,
    );
    const facts = graph.derived(
      () => {
        const applySet = getSharedApplySet(file).publishedApplySet.get();
        return listObjects(file, document).map((object, objectIndex) => {
          const applier = resolvedAppliers.get()[objectIndex];
          return applier && collectSnapshotFacts(sources, object, applier, applySet);
        });
      },
      (before, after) =>
        before.length === after.length &&
        before.every((objectFacts, objectIndex) => isSameFacts(objectFacts, after[objectIndex])),
    );
    const rawAnalysis = graph.derived(() => getRawAnalysis(file, document, facts.get()));
    const analysis = hidesValues
      ? graph.derived(() => hideAnalysis(rawAnalysis.get(), () => getPublishedSecrets(file).get()))
      : rawAnalysis;
    return { snapshotFacts: facts, rawAnalysis, analysis };
  }

  // Memoized, because thousands of files may filter the same list.
  const withoutPartialBuilds = memoize((files: readonly OpenFile[]) => files.filter((file) => !isPartial(file)));
  /** Returns the files that are checked together with `file`, including itself. */
  const listFilesCheckedWith = (file: OpenFile): readonly OpenFile[] =>
    applySetMode === undefined || isPartial(file) ? [file] : withoutPartialBuilds(openFiles.listInSameCluster(file));
  const getSharedApplySet = (file: OpenFile): SharedApplySet => deriveApplySet(listFilesCheckedWith(file)[0] ?? file);

  /** Files that are applied together share one state, keyed by the first file. */
  const deriveApplySet = memoize((firstFile: OpenFile): SharedApplySet => {
    const getGroup = () => ({
      files: listFilesCheckedWith(firstFile),
      documentCache,
      isSingleCommand: applySetMode === "applied",
    });
    const applySetIds = graph.derived(() => collectApplySetIds(getGroup()), isDeepStrictEqual);
    return {
      computedApplySet: graph.derived(() => buildApplySet(applySetIds.get(), getGroup()), isSameApplySet),
      publishedApplySet: graph.input(emptyApplySet, isSameApplySet),
      pendingScan: undefined,
    };
  });

  function buildSnapshots(
    file: OpenFile,
    document: YamlDocument,
    facts: readonly (SnapshotFacts | undefined)[],
  ): readonly ObjectToAnalyze[] {
    return listObjects(file, document).map((object, objectIndex) => {
      const objectFacts = facts[objectIndex];
      const { lookups, listQuestions } = recordQuestions(createLookups(sources, object));
      const snapshot = objectFacts && buildSnapshot(sources, object, objectFacts, lookups);
      return { snapshot, listQuestions, formattedAges: objectFacts?.formattedAges };
    });
  }

  function getRawAnalysis(
    file: OpenFile,
    document: YamlDocument,
    facts: readonly (SnapshotFacts | undefined)[],
  ): DocumentAnalysis {
    const objects = buildSnapshots(file, document, facts);
    const snapshots = objects.map(({ snapshot }) => snapshot);
    const analyze = (): DocumentAnalysis => analyzeDocument(file, document, facts, snapshots);
    // The gaps of a half-typed text and the place of a duplicate are in no snapshot.
    const isShared = contentStore !== undefined && document.gaps === undefined && facts.every((one) => !one?.duplicate);
    // The copy is this session's own key for its snapshots, also if two of its files have the same document.
    const analysis = isShared ? { ...contentStore.getOrAnalyze(document.text, objects, analyze) } : analyze();
    snapshotCache.set(analysis, snapshots);
    for (const snapshot of snapshots) if (snapshot !== undefined) logNotChecked(file, snapshot);
    for (const { finding } of analysis.findings) sources.options.onEarlyFinding?.(finding);
    return analysis;
  }

  function analyzeDocument(
    file: OpenFile,
    { gaps }: YamlDocument,
    facts: readonly (SnapshotFacts | undefined)[],
    objectSnapshots: readonly (Snapshot | undefined)[],
  ): DocumentAnalysis {
    const findings = objectSnapshots.flatMap((snapshot, objectIndex) => {
      if (snapshot === undefined) return [];
      const validFindings = checkSnapshot(snapshot).filter(
        (finding) => gaps === undefined || isValidDespiteSyntaxErrors(snapshot, finding, gaps),
      );
      return validFindings.map((finding) =>
        toDocumentFinding(finding, file, objectIndex, facts[objectIndex]?.duplicate),
      );
    });
    const isAbsent = objectSnapshots.every((snapshot) => snapshot?.live.state === "absent");
    const indexesWithErrors = new Set(
      findings.filter(({ finding }) => finding.severity === "error").map(({ objectIndex }) => objectIndex),
    );
    const findingsByIndex = groupBy(findings, ({ objectIndex }) => objectIndex);
    const outcomes = objectSnapshots.map(
      (snapshot, objectIndex) =>
        snapshot && {
          ...summarizeOutcome(snapshot, gaps === undefined, indexesWithErrors.has(objectIndex)),
          secrets: collectObjectSecrets(snapshot, findingsByIndex.has(objectIndex)),
        },
    );
    const historyRequest = combineRequests(
      objectSnapshots.map((snapshot, objectIndex) => {
        const ownFindings = (findingsByIndex.get(objectIndex) ?? []).map(({ finding }) => finding);
        return snapshot && requestNeededHistory(snapshot, ownFindings);
      }),
    );
    const changeIds = objectSnapshots.flatMap((snapshot) => (snapshot === undefined ? [] : listChangeIds(snapshot)));
    return { findings, outcomes, isAbsent, historyRequest, changeIds };
  }

  /** Logs why an object has no prediction, for troubleshooting. */
  function logNotChecked({ uri, path = uri }: OpenFile, snapshot: Snapshot): void {
    const { live } = snapshot;
    if (live.state === "pending") return;
    const { verdict, uncertain } = getFinalApplyOutcome(snapshot);
    let reasons: readonly string[] = [];
    // Leave out a stale object's age, which would produce a new log line every minute.
    const failure = live.state === "live" ? live.stale : "message" in live ? live : undefined;
    if (failure !== undefined) reasons = [failure.message];
    else if (verdict === "undecided") reasons = uncertain;
    const objectKey = `${uri}\n${getObjectNameWithoutContext(snapshot)}`;
    const reasonText = reasons.join("; ");
    if (reasonText !== "" && reasonText !== loggedReasons.get(objectKey))
      sources.log("info", `${path}: ${getObjectNameWithoutContext(snapshot)} is not checked: ${reasonText}`);
    loggedReasons.set(objectKey, reasonText);
  }

  function getSnapshots(file: OpenFile, document: YamlDocument): readonly (Snapshot | undefined)[] {
    const { snapshotFacts, rawAnalysis } = getDerivedDocument(file, document);
    return getOrCompute(snapshotCache, rawAnalysis.get(), () =>
      buildSnapshots(file, documentCache.getDocumentToAnalyze(document), snapshotFacts.get()).map(
        ({ snapshot }) => snapshot,
      ),
    );
  }

  function* analyzeInSteps(file: OpenFile): Iterable<void> {
    // Analyze each document right after parsing it. Building the full list first would parse most documents twice.
    for (const document of file.parts)
      if (document.lastValidParse === undefined) yield void getDerivedDocument(file, document).analysis.get();
    for (const analysis of deriveFile(file).documentAnalyses.get()) if (!analysis.isFresh()) yield void analysis.get();
  }

  function* summarizeInSteps(files: readonly OpenFile[]): Iterable<void> {
    for (const { parts } of files)
      for (const document of parts) if (document.summary === undefined) yield void documentCache.summary(document);
  }

  /** Publishes cross-document results. Returns false if an edit made them obsolete. */
  async function publishCrossDocumentResults(file: OpenFile): Promise<boolean> {
    const sharedApplySet = getSharedApplySet(file);
    if (!sharedApplySet.computedApplySet.isFresh()) {
      sharedApplySet.pendingScan ??= runInTimeSlices(file, summarizeInSteps(listFilesCheckedWith(file))).finally(() => {
        sharedApplySet.pendingScan = undefined;
      });
      if (!(await sharedApplySet.pendingScan)) return false;
    }
    sharedApplySet.publishedApplySet.set(sharedApplySet.computedApplySet.get());
    appliers.countApplierVotes(file);
    sources.evidentControllers.publish(file);
    return true;
  }

  /** Reads the requested Git history, or else the revisions, if they are not loaded yet. Returns whether it did. */
  async function readHistory(file: OpenFile, request: EvidenceRequest | undefined): Promise<boolean> {
    if (request === undefined || !lacks(file, request)) return false;
    if (commits.lacks(file, request)) await commits.read(file, request, findBuild(file));
    else await sources.revisionFacts.read(file, request.workloads ?? []);
    return true;
  }

  const lacks = (file: OpenFile, request: EvidenceRequest): boolean =>
    commits.lacks(file, request) || sources.revisionFacts.lacks(request.workloads ?? []);

  /**
   * Reads the Git history for the first document that needs it, so that a batch run does not analyze the other
   * documents twice: first without the history, and then with it.
   */
  async function readHistoryEarly(file: OpenFile): Promise<void> {
    let firstAnalysis: Derived<DocumentAnalysis> | undefined;
    function* analyzeUpToFirstRequest(): Iterable<void> {
      for (const document of file.parts) {
        const { analysis } = getDerivedDocument(file, document);
        if (analysis.get().historyRequest === undefined) yield;
        else {
          firstAnalysis = analysis;
          return;
        }
      }
    }
    await runInTimeSlices(file, analyzeUpToFirstRequest());
    while (await readHistory(file, firstAnalysis?.get().historyRequest));
  }

  /** The summary is tested first, since finding the document to analyze parses the text. */
  const needsTypingPause = (document: YamlDocument): boolean =>
    document.text.length > maxLengthAnalyzedAtOnce &&
    (document.summary === undefined || !derivedByDocument.has(documentCache.getDocumentToAnalyze(document)));

  async function analyze(file: OpenFile): Promise<void> {
    for (;;) {
      if (file.parts.some(needsTypingPause)) await waitForDebounce(file, sources.debounceMs);
      // In the editor, compute each document's findings while its parse is still cached. Findings that depend on
      // cross-document results are recomputed below. A batch run skips this first pass, since it has already parsed its
      // documents to read their live objects.
      if (!sources.isBatch && !(await runInTimeSlices(file, analyzeInSteps(file)))) continue;
      if (!(await publishCrossDocumentResults(file))) continue;
      if (sources.isBatch && file.parts.length > 1 && !deriveFile(file).allAnalyses.isFresh())
        await readHistoryEarly(file);
      if (!(await runInTimeSlices(file, analyzeInSteps(file)))) continue;
      const changesCounts = sources.commonChanges.publish(file, collectChangeIds(deriveFile(file).allAnalyses.get()));
      getPublishedSecrets(file).set(collectFileSecrets(deriveFile(file).allAnalyses.get()));
      if (!changesCounts || (await runInTimeSlices(file, analyzeInSteps(file)))) return;
    }
  }

  async function waitForHistory(file: OpenFile, objects: readonly LocatedObject[] = []): Promise<void> {
    const collectRequest = (): EvidenceRequest | undefined =>
      combineRequests([getFileRequest(file), requestHistory(objects.flatMap((object) => getSnapshot(object) ?? []))]);
    do await analyze(file);
    while (await readHistory(file, collectRequest()));
  }

  async function waitForDocuments(file: OpenFile, documents: readonly YamlDocument[]): Promise<void> {
    const analyses = documents.map((document) => getDerivedDocument(file, document).analysis);
    function* analyzeDocuments(): Iterable<void> {
      for (const analysis of analyses) yield void analysis.get();
    }
    while (!(await publishCrossDocumentResults(file)));
    do await runInTimeSlices(file, analyzeDocuments());
    while (await readHistory(file, combineDocumentRequests(analyses.map((analysis) => analysis.get()))));
  }

  const getFileRequest = (file: OpenFile): EvidenceRequest | undefined =>
    combineRequests([combineDocumentRequests(deriveFile(file).allAnalyses.get()), requestValuesHistory(file)]);

  /** Git shows whether the user has removed a stored value that an upgrade drops, also if no object differs by it. */
  function requestValuesHistory(file: OpenFile): EvidenceRequest | undefined {
    const { keyPaths = [], storedAt } = findBuild(file)?.rendering.droppedValues ?? {};
    return keyPaths.length === 0 || storedAt === undefined ? undefined : commits.requestVersionsSince(file, storedAt);
  }

  /**
   * Reads the Git history once typing pauses. It arrives as a graph input, which makes the editor query the file again.
   */
  async function readHistoryWhenIdle(file: OpenFile): Promise<void> {
    filesAwaitingHistory.add(file);
    try {
      await waitForDebounce(file, sources.debounceMs);
      if (openFiles.get(file.uri) === file) await waitForHistory(file);
    } finally {
      filesAwaitingHistory.delete(file);
    }
  }

  async function analyzeWithoutHistory(file: OpenFile): Promise<void> {
    await analyze(file);
    const request = getFileRequest(file);
    if (request !== undefined && !filesAwaitingHistory.has(file) && lacks(file, request))
      void readHistoryWhenIdle(file);
  }

  const getSnapshot: FileAnalyzer["getSnapshot"] = ({ file, yamlDocument, objectIndex, summary }) =>
    isComparedWithLive(summary, file.role) ? getSnapshots(file, yamlDocument)[objectIndex] : undefined;

  return {
    listObjects,
    getSnapshot,
    getSnapshots,
    waitForHistory,
    waitForDocuments,
    yieldIfDue,
    bringUpToDate: sources.keepsFresh ? analyzeWithoutHistory : waitForHistory,
    onFileClosed() {
      snapshotCache.clear();
      contentStore?.clear();
      commits.onFileClosed();
      sources.revisionFacts.onFileClosed();
      sources.evidentControllers.onFileClosed();
    },
    hidesValues,
    getSecrets: (file) => deriveUnitSecrets(listFilesCheckedWith(file)[0] ?? file).get(),
    getFileAnalysis: (file) => deriveFile(file).allAnalyses.get(),
    getDocumentAnalysis: (file, part) => getDerivedDocument(file, part).analysis.get(),
    dependencies: (file) => deriveChangeToken(file).get(),
  };
}

/** Memoized, because it is called on every query of a file. */
const combineDocumentRequests = memoize((analyses: readonly DocumentAnalysis[]) =>
  combineRequests(analyses.map(({ historyRequest }) => historyRequest)),
);

const collectChangeIds = memoize((analyses: readonly DocumentAnalysis[]) =>
  analyses.flatMap(({ changeIds }) => changeIds),
);

const collectFileSecrets = memoize((analyses: readonly DocumentAnalysis[]) =>
  joinSecrets(analyses.flatMap(({ outcomes }) => outcomes.flatMap((outcome) => outcome?.secrets ?? []))),
);

/** Only a document with findings depends on the secrets of the others. */
function hideAnalysis(analysis: DocumentAnalysis, getFileSecrets: () => UnitSecrets): DocumentAnalysis {
  if (analysis.findings.length === 0) return analysis;
  const hiders = analysis.outcomes.map(
    (outcome) => outcome?.secrets?.versions && createFindingHider(outcome.secrets, getFileSecrets()),
  );
  if (hiders.every((hide) => hide === undefined)) return analysis;
  return {
    ...analysis,
    findings: analysis.findings.map((one) => ({
      ...one,
      finding: hiders[one.objectIndex]?.(one.finding) ?? one.finding,
    })),
  };
}

function toDocumentFinding(
  finding: Finding,
  file: OpenFile,
  objectIndex: number,
  duplicate: DuplicateObject | undefined,
): DocumentFinding {
  if (duplicate === undefined || finding.code !== sameObjectTwice.code) return { finding, objectIndex };
  const { firstOccurrence } = duplicate;
  const { uri } = firstOccurrence.file;
  return {
    finding,
    objectIndex,
    firstOccurrence: { ...firstOccurrence, ...(firstOccurrence.file !== file && { uri }) },
  };
}
