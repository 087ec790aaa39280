/**
 * From the documents of open files to findings, each step a derived value: who applies a document's objects, what else is known of them, and
 * what the rules say. A keystroke costs one document. Snapshots are large and kept for the documents last looked at only.
 * What all documents together say, a folder's vote and what is applied together, is published once each was looked at: computed when somebody
 * asks, it would keep a hover waiting for all of a long file. Work is done in slices, so that other questions are answered in between.
 */

import type { Finding } from "../../shared/ownership/finding.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import { outcomeOf } from "../../shared/ownership/outcome.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { nameInNamespace } from "../../shared/ownership/words.ts";
import type { Log } from "../cluster/ports.ts";
import { areSame, type Derived, type Graph, type Input, isSameText } from "../common/graph.ts";
import { createLruCache } from "../common/lruCache.ts";
import { isCompared, longText, maxParsed } from "../documents/documentCache.ts";
import type { LocatedObject, OpenFile, YamlDocument } from "../documents/openFile.ts";
import { holdsDespiteGaps } from "../documents/unfinished.ts";
import { type ObjectStatus, objectStatus } from "../features/objectStatus.ts";
import type { ObjectOutcome } from "../model/plan.ts";
import { check } from "../rules/check.ts";
import { sameObjectTwice } from "../rules/sameObjectTwice.ts";
import {
  type ApplySet,
  applySetOf,
  type DuplicateObject,
  emptyApplySet,
  isSameApplySet,
  isSameNames,
  namedTogether,
  type Place,
} from "./applySet.ts";
import { summarizeOutcome } from "./objectOutcome.ts";
import { type Facts, factsOf, isSameFacts, type SnapshotSources, snapshotOf, whoApplies } from "./snapshots.ts";

/** What was found in a document, relative to its own text. */
export interface PartAnalysis {
  readonly findings: readonly PartFinding[];
  /** By the object's index in the document; undefined for a saved live object. */
  readonly outcomes: readonly (ObjectOutcome | undefined)[];
  /** The same in words, by the same index; undefined while the document has gaps. */
  readonly statuses: readonly (ObjectStatus | undefined)[];
  /** The cluster has none of its objects. */
  readonly isAbsent: boolean;
}

export interface PartFinding {
  readonly finding: Finding;
  readonly item: number;
  /** Objects in other documents that it is about too; `uri`: in another file. */
  readonly elsewhere?: readonly { readonly place: Place; readonly message: string; readonly uri?: string }[];
}

export interface Analysis {
  /** Looks at what changed in a file, without keeping anybody waiting: then its answers cost nothing. */
  bringUpToDate(file: OpenFile): Promise<void>;
  /** A file was closed: what is kept of the documents last looked at may be its. */
  closed(): void;
  /** What was found in each of its documents. */
  of(file: OpenFile): readonly PartAnalysis[];
  /** The same of one, without a look at the others. */
  ofPart(file: OpenFile, part: YamlDocument): PartAnalysis;
  /** All that the answers about a file rest on: the same thing as long as none of them can be another. */
  dependencies(file: OpenFile): unknown;
  objects(file: OpenFile, part: YamlDocument): readonly LocatedObject[];
  /** Undefined where the object is not compared with a live object. */
  snapshot(object: LocatedObject): Snapshot | undefined;
  /** Of all objects of a document, also those whose name nobody knows yet. */
  snapshots(file: OpenFile, part: YamlDocument): readonly (Snapshot | undefined)[];
}

export interface AnalysisOptions extends SnapshotSources {
  /** The files that are checked together with this one, itself included. */
  readonly companions: (file: OpenFile) => readonly OpenFile[];
  /** One command applies them all. */
  readonly oneCommand: boolean;
  readonly debounceMs: number;
  readonly log: Log;
}

/** What is derived for one document. */
interface LookedDocument {
  readonly facts: Derived<readonly (Facts | undefined)[]>;
  readonly analysis: Derived<PartAnalysis>;
}

/** What is derived for one file: the findings of each document, and of all. */
interface LookedFile {
  readonly each: Derived<readonly Derived<PartAnalysis>[]>;
  readonly all: Derived<readonly PartAnalysis[]>;
}

/** What is applied together: one for all the files of a command. */
interface Together {
  readonly found: Derived<ApplySet>;
  readonly published: Input<ApplySet>;
  /** A look at all their documents, which one of them takes for all. */
  look: Promise<boolean> | undefined;
}

/** How long a slice of work may keep other requests waiting. */
const sliceMs = 10;
const maxExplained = 1_000;

export function createAnalysis(graph: Graph, options: AnalysisOptions): Analysis {
  const { documentCache, appliers, companions, oneCommand } = options;
  const documents = new WeakMap<YamlDocument, LookedDocument>();
  /** By object, why it was not checked when that was last said. */
  const explained = createLruCache<string, string>(maxExplained);
  const snapshotsOf = createLruCache<PartAnalysis, readonly (Snapshot | undefined)[]>(maxParsed);
  const nextSlices = new Map<OpenFile, Promise<void>>();
  let sliceEnd = 0;

  function objects(file: OpenFile, part: YamlDocument): readonly LocatedObject[] {
    const { objects, ranges } = documentCache.summary(part);
    return objects.map((summary, item) => ({ file, part, item, summary, range: ranges[item] ?? { start: 0, end: 0 } }));
  }

  const lookAt = memoize((file: OpenFile): LookedFile => {
    const each = graph.derived(() => file.parts.map((part) => documentOf(file, part).analysis), areSame);
    return { each, all: graph.derived(() => each.get().map((analysis) => analysis.get()), areSame) };
  });

  const dependenciesOf = memoize((file: OpenFile) =>
    graph.derived<readonly unknown[]>(() => [file.role, file.ruleWarnings, options.pruning.of(file), lookAt(file).all.get()], areSame),
  );

  /** While somebody types, what is read stays the same document, and keeps its answers. */
  function documentOf(file: OpenFile, part: YamlDocument): LookedDocument {
    const read = documentCache.readFor(part);
    const known = documents.get(read) ?? lookAtDocument(file, read);
    documents.set(read, known);
    return known;
  }

  function lookAtDocument(file: OpenFile, part: YamlDocument): LookedDocument {
    const who = graph.derived(() => objects(file, part).map((object) => whoApplies(options, object)), isSameText);
    const facts = graph.derived(
      () => {
        const applySet = togetherWith(file).published.get();
        return objects(file, part).map((object, item) => {
          const found = who.get()[item];
          return found && factsOf(options, object, found, applySet);
        });
      },
      (before, after) => before.length === after.length && before.every((one, item) => isSameFacts(one, after[item])),
    );
    return { facts, analysis: graph.derived(() => analyse(file, part, facts.get())) };
  }

  const togetherWith = (file: OpenFile): Together => lookTogether(companions(file)[0] ?? file);

  /** One for all the files that are applied together, by the first of them. */
  const lookTogether = memoize((first: OpenFile): Together => {
    const named = graph.derived(() => namedTogether(companions(first), documentCache, oneCommand), isSameNames);
    return {
      found: graph.derived(() => applySetOf(named.get(), companions(first), documentCache, oneCommand), isSameApplySet),
      published: graph.input(emptyApplySet, isSameApplySet),
      look: undefined,
    };
  });

  function snapshotsFrom(file: OpenFile, part: YamlDocument, facts: readonly (Facts | undefined)[]): readonly (Snapshot | undefined)[] {
    return objects(file, part).map((object, item) => {
      const known = facts[item];
      return known && snapshotOf(options, object, known);
    });
  }

  function analyse(file: OpenFile, part: YamlDocument, facts: readonly (Facts | undefined)[]): PartAnalysis {
    const { gaps } = part;
    const all = snapshotsFrom(file, part, facts);
    const findings = all.flatMap((snapshot, item) => {
      if (snapshot === undefined) return [];
      const told = check(snapshot).filter((finding) => gaps === undefined || holdsDespiteGaps(snapshot, finding, gaps));
      return told.map((finding) => partFinding(finding, file, item, facts[item]?.duplicate));
    });
    for (const snapshot of all) if (snapshot !== undefined) explain(file, snapshot);
    const whole = all.map((snapshot) => (gaps === undefined ? snapshot : undefined));
    const statuses = objects(file, part).map(({ summary }, item) => {
      const snapshot = isCompared(summary, file.role) ? whole[item] : undefined;
      return snapshot && objectStatus(snapshot);
    });
    const isAbsent = all.every((snapshot) => snapshot?.live.state === "absent");
    const withErrors = new Set(findings.filter(({ finding }) => finding.severity === "error").map(({ item }) => item));
    const outcomes = all.map((snapshot, item) => snapshot && summarizeOutcome(snapshot, gaps === undefined, withErrors.has(item)));
    const found = { findings, outcomes, statuses, isAbsent };
    snapshotsOf.set(found, all);
    return found;
  }

  /** A user who misses a prediction finds the reason in the log. */
  function explain({ uri, path = uri }: OpenFile, snapshot: Snapshot): void {
    const { live } = snapshot;
    if (live.state === "pending") return;
    const { verdict, uncertain } = outcomeOf(snapshot);
    // Of what is stale without its age, which is another each minute.
    const failure = live.state === "live" ? live.stale : "message" in live ? live : undefined;
    const reasons = failure !== undefined ? [failure.message] : verdict === "undecided" ? uncertain : [];
    const id = `${uri}\n${nameInNamespace(snapshot)}`;
    const text = reasons.join("; ");
    if (text !== "" && text !== explained.get(id)) options.log("info", `${path}: ${nameInNamespace(snapshot)} is not checked: ${text}`);
    explained.set(id, text);
  }

  function snapshots(file: OpenFile, part: YamlDocument): readonly (Snapshot | undefined)[] {
    const { facts, analysis } = documentOf(file, part);
    const found = analysis.get();
    const known = snapshotsOf.get(found) ?? snapshotsFrom(file, documentCache.readFor(part), facts.get());
    snapshotsOf.set(found, known);
    return known;
  }

  /** One for all who wait for the same file: with one each, four of them kept an answer from being sent for four slices. */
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

  /** Does what is left to do, step by step; false where an edit made it useless. */
  async function inSlices(file: OpenFile, steps: Iterable<void>): Promise<boolean> {
    const { version } = file;
    for (const _ of steps) {
      if (performance.now() < sliceEnd) continue;
      await nextSlice(file);
      if (!Object.is(file.version, version)) return false;
    }
    return true;
  }

  function* findings(file: OpenFile): Iterable<void> {
    // One after the other as they are parsed: the list of all would parse them at once, and most of them twice.
    for (const part of file.parts) if (part.lastValidParse === undefined) yield void documentOf(file, part).analysis.get();
    for (const analysis of lookAt(file).each.get()) if (!analysis.isFresh()) yield void analysis.get();
  }

  function* summaries(files: readonly OpenFile[]): Iterable<void> {
    for (const { parts } of files) for (const part of parts) if (part.summary === undefined) yield void documentCache.summary(part);
  }

  /** False where an edit made it useless. */
  async function publish(file: OpenFile): Promise<boolean> {
    const all = togetherWith(file);
    if (!all.found.isFresh()) {
      all.look ??= inSlices(file, summaries(companions(file))).finally(() => {
        all.look = undefined;
      });
      if (!(await all.look)) return false;
    }
    all.published.set(all.found.get());
    appliers.count(file);
    return true;
  }

  return {
    objects,
    snapshots,
    closed: snapshotsOf.clear,
    of: (file) => lookAt(file).all.get(),
    ofPart: (file, part) => documentOf(file, part).analysis.get(),
    dependencies: (file) => dependenciesOf(file).get(),
    snapshot: ({ file, part, item, summary }) => (isCompared(summary, file.role) ? snapshots(file, part)[item] : undefined),
    async bringUpToDate(file) {
      do {
        if (file.parts.some((part) => part.text.length > longText && part.summary === undefined)) await pause(file, options.debounceMs);
        // Findings first, while a document is parsed; then again those that go by what all of them together say.
      } while (!(await inSlices(file, findings(file))) || !(await publish(file)) || !(await inSlices(file, findings(file))));
    },
  };
}

function partFinding(finding: Finding, file: OpenFile, item: number, duplicate: DuplicateObject | undefined): PartFinding {
  if (duplicate === undefined || finding.code !== sameObjectTwice.code) return { finding, item };
  const { first } = duplicate;
  return { finding, item, elsewhere: [{ place: first, message: "the first one", ...(first.file !== file && { uri: first.file.uri }) }] };
}

/** Until nobody typed for a while. */
async function pause(file: OpenFile, debounceMs: number): Promise<void> {
  for (;;) {
    const left = file.editedAt + debounceMs - performance.now();
    if (left <= 0) return;
    await new Promise((resolve) => setTimeout(resolve, left));
  }
}
