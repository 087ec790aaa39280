/**
 * Computes findings for open files in derived steps: each object's applier, its other facts, then the rule results. A keystroke
 * recomputes one document. Snapshots are large, so only those of recently analyzed documents are cached.
 * Cross-document results (the folder's applier vote, the apply set) are published after every document is analyzed; computing
 * them on demand would block a hover on a long file. Work runs in time slices so that other requests are served in between.
 */

import type { Finding } from "../../shared/ownership/finding.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import { getOutcome } from "../../shared/ownership/outcome.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { nameInNamespace } from "../../shared/ownership/words.ts";
import type { Log } from "../cluster/ports.ts";
import { areSame, type Derived, type Graph, type Input, isSameText } from "../common/graph.ts";
import { createLruCache } from "../common/lruCache.ts";
import { createPerDocumentCache, isCompared, longTextLength } from "../documents/documentCache.ts";
import type { LocatedObject, OpenFile, YamlDocument } from "../documents/openFile.ts";
import { holdsDespiteGaps } from "../documents/unfinished.ts";
import { describeObjectStatus, type ObjectStatus } from "../features/objectStatus.ts";
import type { ObjectOutcome } from "../model/plan.ts";
import { check } from "../rules/check.ts";
import { sameObjectTwice } from "../rules/sameObjectTwice.ts";
import {
  type ApplySet,
  buildApplySet,
  collectApplySetNames,
  type DuplicateObject,
  emptyApplySet,
  isSameApplySet,
  isSameNames,
  type ObjectLocation,
} from "./applySet.ts";
import { summarizeOutcome } from "./objectOutcome.ts";
import {
  buildSnapshot,
  collectSnapshotFacts,
  isSameFacts,
  resolveObjectApplier,
  type SnapshotFacts,
  type SnapshotSources,
} from "./snapshots.ts";

/** The analysis of one YAML document. Offsets are relative to the document. */
export interface DocumentAnalysis {
  readonly findings: readonly DocumentFinding[];
  /** By the object's index in the document; undefined for a saved live object. */
  readonly outcomes: readonly (ObjectOutcome | undefined)[];
  /** The display status of each object, by index; undefined while the document is only partly parsed. */
  readonly statuses: readonly (ObjectStatus | undefined)[];
  /** True if none of the document's objects exist in the cluster. */
  readonly isAbsent: boolean;
}

export interface DocumentFinding {
  readonly finding: Finding;
  readonly item: number;
  /** Related objects in other documents. `uri` is set if the object is in another file. */
  readonly relatedObjects?: readonly { readonly location: ObjectLocation; readonly message: string; readonly uri?: string }[];
}

export interface Analysis {
  /** Analyzes a file's changes without blocking the event loop, so that later queries hit the cache. */
  bringUpToDate(file: OpenFile): Promise<void>;
  /** Call when a file closes, to drop cached data that may belong to it. */
  closed(): void;
  /** Returns the analysis of each document in the file. */
  getFile(file: OpenFile): readonly DocumentAnalysis[];
  /** Analyzes one document without touching the others. */
  getDocument(file: OpenFile, part: YamlDocument): DocumentAnalysis;
  /** A token whose identity changes whenever any result for the file may have changed. */
  dependencies(file: OpenFile): unknown;
  objects(file: OpenFile, part: YamlDocument): readonly LocatedObject[];
  /** Undefined where the object is not compared with a live object. */
  snapshot(object: LocatedObject): Snapshot | undefined;
  /** Returns a snapshot per object in the document, including objects whose name is not yet known. */
  snapshots(file: OpenFile, part: YamlDocument): readonly (Snapshot | undefined)[];
}

export interface AnalysisOptions extends SnapshotSources {
  /** The files that are checked together with this one, itself included. */
  readonly companions: (file: OpenFile) => readonly OpenFile[];
  /** True if a single command applies all companion files. */
  readonly oneCommand: boolean;
  /** See `SessionOptions.keepsSnapshots`. */
  readonly keepsSnapshots: boolean;
  readonly debounceMs: number;
  readonly log: Log;
}

/** The derived values of one document. */
interface DerivedDocument {
  readonly facts: Derived<readonly (SnapshotFacts | undefined)[]>;
  readonly analysis: Derived<DocumentAnalysis>;
}

/** The derived values of one file: its analyses per document and combined. */
interface DerivedFile {
  readonly perDocument: Derived<readonly Derived<DocumentAnalysis>[]>;
  readonly all: Derived<readonly DocumentAnalysis[]>;
}

/** The apply set shared by all files of one command. */
interface SharedApplySet {
  readonly found: Derived<ApplySet>;
  readonly published: Input<ApplySet>;
  /** The running pass over all documents of the set, shared between its files. */
  pass: Promise<boolean> | undefined;
}

/** How long a slice of work may keep other requests waiting. */
const sliceMs = 10;
const maxLoggedReasons = 1_000;

export function createAnalysis(graph: Graph, options: AnalysisOptions): Analysis {
  const { documentCache, appliers, companions, oneCommand } = options;
  const documents = new WeakMap<YamlDocument, DerivedDocument>();
  /** The last logged reason why each object was not checked, to avoid repeating it. */
  const loggedReasons = createLruCache<string, string>(maxLoggedReasons);
  const snapshotCache = createPerDocumentCache<DocumentAnalysis, readonly (Snapshot | undefined)[]>(
    options.keepsSnapshots,
    (_, snapshots) => snapshots.find(Boolean)?.document.text.length ?? 0,
  );
  const nextSlices = new Map<OpenFile, Promise<void>>();
  let sliceEnd = 0;

  function objects(file: OpenFile, part: YamlDocument): readonly LocatedObject[] {
    const { objects, ranges } = documentCache.summary(part);
    return objects.map((summary, item) => ({ file, part, item, summary, range: ranges[item] ?? { start: 0, end: 0 } }));
  }

  const deriveFile = memoize((file: OpenFile): DerivedFile => {
    const perDocument = graph.derived(() => file.parts.map((part) => getDerivedDocument(file, part).analysis), areSame);
    return { perDocument, all: graph.derived(() => perDocument.get().map((analysis) => analysis.get()), areSame) };
  });

  const deriveDependencies = memoize((file: OpenFile) =>
    graph.derived<readonly unknown[]>(
      () => [file.role, file.ruleWarnings, options.pruning.getRemovals(file), deriveFile(file).all.get()],
      areSame,
    ),
  );

  /** Keyed by the last valid parse, so that a document keeps its results while the user types. */
  function getDerivedDocument(file: OpenFile, part: YamlDocument): DerivedDocument {
    const analyzed = documentCache.getAnalyzed(part);
    const derived = documents.get(analyzed) ?? deriveDocument(file, analyzed);
    documents.set(analyzed, derived);
    return derived;
  }

  function deriveDocument(file: OpenFile, part: YamlDocument): DerivedDocument {
    const resolvedAppliers = graph.derived(() => objects(file, part).map((object) => resolveObjectApplier(options, object)), isSameText);
    const facts = graph.derived(
      () => {
        const applySet = getSharedApplySet(file).published.get();
        return objects(file, part).map((object, item) => {
          const found = resolvedAppliers.get()[item];
          return found && collectSnapshotFacts(options, object, found, applySet);
        });
      },
      (before, after) => before.length === after.length && before.every((one, item) => isSameFacts(one, after[item])),
    );
    return { facts, analysis: graph.derived(() => analyze(file, part, facts.get())) };
  }

  const getSharedApplySet = (file: OpenFile): SharedApplySet => deriveApplySet(companions(file)[0] ?? file);

  /** Files that are applied together share one state, keyed by the first file. */
  const deriveApplySet = memoize((first: OpenFile): SharedApplySet => {
    const names = graph.derived(() => collectApplySetNames(companions(first), documentCache, oneCommand), isSameNames);
    return {
      found: graph.derived(() => buildApplySet(names.get(), companions(first), documentCache, oneCommand), isSameApplySet),
      published: graph.input(emptyApplySet, isSameApplySet),
      pass: undefined,
    };
  });

  function buildSnapshots(
    file: OpenFile,
    part: YamlDocument,
    facts: readonly (SnapshotFacts | undefined)[],
  ): readonly (Snapshot | undefined)[] {
    return objects(file, part).map((object, item) => {
      const objectFacts = facts[item];
      return objectFacts && buildSnapshot(options, object, objectFacts);
    });
  }

  function analyze(file: OpenFile, part: YamlDocument, facts: readonly (SnapshotFacts | undefined)[]): DocumentAnalysis {
    const { gaps } = part;
    const all = buildSnapshots(file, part, facts);
    const findings = all.flatMap((snapshot, item) => {
      if (snapshot === undefined) return [];
      const validFindings = check(snapshot).filter((finding) => gaps === undefined || holdsDespiteGaps(snapshot, finding, gaps));
      return validFindings.map((finding) => toDocumentFinding(finding, file, item, facts[item]?.duplicate));
    });
    for (const snapshot of all) if (snapshot !== undefined) logNotChecked(file, snapshot);
    const fullyParsed = all.map((snapshot) => (gaps === undefined ? snapshot : undefined));
    const statuses = objects(file, part).map(({ summary }, item) => {
      const snapshot = isCompared(summary, file.role) ? fullyParsed[item] : undefined;
      return snapshot && describeObjectStatus(snapshot);
    });
    const isAbsent = all.every((snapshot) => snapshot?.live.state === "absent");
    const withErrors = new Set(findings.filter(({ finding }) => finding.severity === "error").map(({ item }) => item));
    const outcomes = all.map((snapshot, item) => snapshot && summarizeOutcome(snapshot, gaps === undefined, withErrors.has(item)));
    const found = { findings, outcomes, statuses, isAbsent };
    snapshotCache.set(found, all);
    return found;
  }

  /** Logs why an object has no prediction, for troubleshooting. */
  function logNotChecked({ uri, path = uri }: OpenFile, snapshot: Snapshot): void {
    const { live } = snapshot;
    if (live.state === "pending") return;
    const { verdict, uncertain } = getOutcome(snapshot);
    // Leave out a stale object's age, which would produce a new log line every minute.
    const failure = live.state === "live" ? live.stale : "message" in live ? live : undefined;
    const reasons = failure !== undefined ? [failure.message] : verdict === "undecided" ? uncertain : [];
    const id = `${uri}\n${nameInNamespace(snapshot)}`;
    const text = reasons.join("; ");
    if (text !== "" && text !== loggedReasons.get(id)) options.log("info", `${path}: ${nameInNamespace(snapshot)} is not checked: ${text}`);
    loggedReasons.set(id, text);
  }

  function snapshots(file: OpenFile, part: YamlDocument): readonly (Snapshot | undefined)[] {
    const { facts, analysis } = getDerivedDocument(file, part);
    const found = analysis.get();
    const result = snapshotCache.get(found) ?? buildSnapshots(file, documentCache.getAnalyzed(part), facts.get());
    snapshotCache.set(found, result);
    return result;
  }

  /** All waiters for a file share one time slice; with one each, N waiters would delay a response by N slices. */
  function nextSlice(file: OpenFile): Promise<void> {
    const slice =
      nextSlices.get(file) ??
      new Promise((resolve) => setImmediate(resolve)).then(() => {
        nextSlices.delete(file);
        sliceEnd = performance.now() + sliceMs;
      });
    nextSlices.set(file, slice);
    return slice;
  }

  /** Runs the steps in time slices. Returns false if an edit made the work obsolete. */
  async function runInSlices(file: OpenFile, steps: Iterable<void>): Promise<boolean> {
    const { version } = file;
    for (const _ of steps) {
      if (performance.now() < sliceEnd) continue;
      await nextSlice(file);
      if (!Object.is(file.version, version)) return false;
    }
    return true;
  }

  function* analyzeInSteps(file: OpenFile): Iterable<void> {
    // Analyze each document right after parsing it. Building the full list first would parse most documents twice.
    for (const part of file.parts) if (part.lastValidParse === undefined) yield void getDerivedDocument(file, part).analysis.get();
    for (const analysis of deriveFile(file).perDocument.get()) if (!analysis.isFresh()) yield void analysis.get();
  }

  function* summarizeInSteps(files: readonly OpenFile[]): Iterable<void> {
    for (const { parts } of files) for (const part of parts) if (part.summary === undefined) yield void documentCache.summary(part);
  }

  /** Publishes cross-document results. Returns false if an edit made them obsolete. */
  async function publish(file: OpenFile): Promise<boolean> {
    const all = getSharedApplySet(file);
    if (!all.found.isFresh()) {
      all.pass ??= runInSlices(file, summarizeInSteps(companions(file))).finally(() => {
        all.pass = undefined;
      });
      if (!(await all.pass)) return false;
    }
    all.published.set(all.found.get());
    appliers.countVotes(file);
    return true;
  }

  return {
    objects,
    snapshots,
    closed: snapshotCache.clear,
    getFile: (file) => deriveFile(file).all.get(),
    getDocument: (file, part) => getDerivedDocument(file, part).analysis.get(),
    dependencies: (file) => deriveDependencies(file).get(),
    snapshot: ({ file, part, item, summary }) => (isCompared(summary, file.role) ? snapshots(file, part)[item] : undefined),
    async bringUpToDate(file) {
      do {
        if (file.parts.some((part) => part.text.length > longTextLength && part.summary === undefined))
          await waitForDebounce(file, options.debounceMs);
        // Compute findings while each document is still parsed, then redo those that depend on cross-document results.
      } while (
        !(await runInSlices(file, analyzeInSteps(file))) ||
        !(await publish(file)) ||
        !(await runInSlices(file, analyzeInSteps(file)))
      );
    },
  };
}

function toDocumentFinding(finding: Finding, file: OpenFile, item: number, duplicate: DuplicateObject | undefined): DocumentFinding {
  if (duplicate === undefined || finding.code !== sameObjectTwice.code) return { finding, item };
  const { first } = duplicate;
  return {
    finding,
    item,
    relatedObjects: [{ location: first, message: "the first one", ...(first.file !== file && { uri: first.file.uri }) }],
  };
}

/** Resolves once the file has not been edited for `debounceMs`. */
async function waitForDebounce(file: OpenFile, debounceMs: number): Promise<void> {
  for (;;) {
    const left = file.editedAt + debounceMs - performance.now();
    if (left <= 0) return;
    await new Promise((resolve) => setTimeout(resolve, left));
  }
}
