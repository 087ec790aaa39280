/**
 * Lets several sessions parse a text once, and analyze it once for the same facts, as when the plan of the user's
 * changes follows a keystroke. Both are pure functions of what they are found by, so nothing is ever invalidated.
 *
 * Invariant: an analysis is reused only for snapshots with equal fields, whose lookups give the same answers to all
 * that it has asked. Asking again also makes the graph of the reusing session depend on those answers.
 */

import { isDeepStrictEqual } from "node:util";
import type { CommitHistory } from "../../../shared/ownership/model/history.ts";
import { getServerAnswer } from "../../../shared/ownership/model/serverAnswer.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { hasSameElements } from "../../io/caching/graph.ts";
import { createParseCache, createPerDocumentCache, type ParseCache } from "./documentCache.ts";

export interface ContentStore {
  readonly parses: ParseCache;
  /** `objects` are those of the document with this text. */
  getOrAnalyze<Analysis>(text: string, objects: readonly ObjectToAnalyze[], analyze: () => Analysis): Analysis;
  clear(): void;
}

/** The inputs of a snapshot that are read on demand, so that only a result which needs one depends on it. */
export type SnapshotLookups = Required<Pick<Snapshot, "earlier" | "committed" | "countObjectsWithChange">>;

/** A question that was put to a snapshot's lookups, as a test of whether another snapshot gives the same answer. */
type Question = (other: Snapshot) => boolean;

export interface ObjectToAnalyze {
  readonly snapshot: Snapshot | undefined;
  /** See `SnapshotFacts.formattedAges`. It stands for the snapshot's clock. */
  readonly formattedAges: string | undefined;
  listQuestions(): readonly Question[];
}

/** All that the analysis of one object depends on, apart from its document's text. */
interface ObjectInputs {
  readonly fields: unknown;
  /** Compared by identity, since a schema is a large graph with cycles. */
  readonly schemas: readonly unknown[];
  readonly questions: readonly Question[];
}

interface StoredAnalysis {
  readonly inputs: readonly (ObjectInputs | undefined)[];
  readonly analysis: unknown;
}

export function createContentStore(): ContentStore {
  const parses = createParseCache(true);
  // Fewer analyses than parses are kept, since a question may hold its snapshot.
  const analyses = createPerDocumentCache<string, StoredAnalysis>(false, (text) => text.length);
  return {
    parses,
    getOrAnalyze<Analysis>(text: string, objects: readonly ObjectToAnalyze[], analyze: () => Analysis) {
      const stored = analyses.get(text);
      if (stored !== undefined && objects.every((object, index) => hasInputs(object, stored.inputs[index])))
        return stored.analysis as Analysis;
      const analysis = analyze();
      analyses.set(text, { inputs: objects.map(collectInputs), analysis });
      return analysis;
    },
    clear() {
      parses.clear();
      analyses.clear();
    },
  };
}

function hasInputs(object: ObjectToAnalyze, stored: ObjectInputs | undefined): boolean {
  const { snapshot } = object;
  const own = collectInputs(object);
  if (snapshot === undefined || own === undefined || stored === undefined) return own === stored;
  return (
    hasSameElements(own.schemas, stored.schemas) &&
    isDeepStrictEqual(own.fields, stored.fields) &&
    stored.questions.every((hasSameAnswer) => hasSameAnswer(snapshot))
  );
}

function collectInputs({ snapshot, formattedAges, listQuestions }: ObjectToAnalyze): ObjectInputs | undefined {
  if (snapshot === undefined) return undefined;
  // A field that is not named here is compared as it is, so a new one cannot be forgotten.
  const { document, object, live, kind, now, earlier, committed, countObjectsWithChange, ...plainFields } = snapshot;
  const { source, ...objectFields } = object;
  const { type, workspaceType, typeBeforeApply, typeAt, ...kindFields } = kind;
  const writtenVersions = "live" in live ? live.live.managedFields.map(({ apiVersion }) => apiVersion) : [];
  return {
    fields: {
      ...plainFields,
      dataKinds: plainFields.dataKinds ?? {},
      object: objectFields,
      live: { ...live, readAt: undefined },
      kind: kindFields,
      formattedAges,
      serverAnswer: getServerAnswer(snapshot),
    },
    schemas: [type, workspaceType, typeBeforeApply, ...writtenVersions.map(typeAt)],
    questions: listQuestions(),
  };
}

/** Wraps the lookups, to record each question with its first answer. */
export function recordQuestions(
  lookups: SnapshotLookups,
): Pick<ObjectToAnalyze, "listQuestions"> & { readonly lookups: SnapshotLookups } {
  const questions = new Map<unknown, Question>();
  function record<Answer>(key: unknown, ask: (asked: Partial<SnapshotLookups>) => Answer): Answer {
    const answer = ask(lookups);
    getOrCompute(questions, key, () => (other) => isDeepStrictEqual(ask(other), answer));
    return answer;
  }
  return {
    listQuestions: () => [...questions.values()],
    lookups: {
      earlier: {
        list: () => record("earlier", ({ earlier }) => earlier?.list() ?? []),
        some: (test) => record(test, ({ earlier }) => earlier?.some(test) ?? false),
      },
      countObjectsWithChange: (id) => record(`count ${id}`, (asked) => asked.countObjectsWithChange?.(id) ?? 0),
      committed() {
        const history = lookups.committed();
        getOrCompute(questions, "committed", () => (other) => hasHistory(other, history));
        return history;
      },
    },
  };
}

function hasHistory({ committed, appliedRevisions }: Snapshot, history: CommitHistory | undefined): boolean {
  function toData({ findVersion, removesLines, ...timeline }: CommitHistory): unknown {
    const commitIds = [...timeline.commits.map(({ id }) => id), ...(appliedRevisions?.commitIds ?? [])];
    return [timeline, commitIds.map((id) => [findVersion(id), removesLines(id)])];
  }
  const own = committed?.();
  return isDeepStrictEqual(own && toData(own), history && toData(history));
}
