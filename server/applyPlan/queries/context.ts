/** What all queries share: bringing a file up to date, and finding the object at an offset. */

import { containsOffset, type Range, rangesTouch } from "../../../shared/manifest/model.ts";
import type { DocumentFinding, FileAnalyzer } from "../analysis/analysis.ts";
import type { ChangeEvents } from "../analysis/changeEvents.ts";
import { findObjectAt } from "../analysis/fileObjects.ts";
import type { AnalyzedFiles } from "../builds/buildAnalysis.ts";
import type { UnitBuild } from "../builds/builds.ts";
import { listBuilds } from "../builds/fileUnits.ts";
import { findRenderedFieldAt, isFileEmbeddedAsValue, type RenderedFieldPosition } from "../builds/sourceHover.ts";
import { listFindingsFromFile } from "../builds/sourceLocations.ts";
import type { LocatedObject, OpenFile, YamlDocument } from "../openFiles/openFile.ts";
import { isMalformedInputFinding } from "../openFiles/unfinished.ts";
import type { DryRuns } from "./verifications.ts";

export const noObjectHereMessage = "There is no Kubernetes object here";

export interface QueriesOptions extends AnalyzedFiles {
  readonly verifications: DryRuns;
  readonly changeEvents: ChangeEvents;
  /** Resolves when disk reads have finished or timed out. */
  readonly waitUntilReady: () => Promise<void>;
  /**
   * Like `waitUntilReady`, but does not wait for a render triggered by typing. Until that render finishes, the previous
   * rendering is adjusted to the edits.
   */
  readonly waitUntilReadyWhileTyping: () => Promise<void>;
  readonly isVisible: (file: OpenFile) => boolean;
  /** Reads what a visible file needs from the cluster, without the usual delay. */
  readonly flushReads: (file: OpenFile) => Promise<void>;
}

export interface QueryContext extends QueriesOptions {
  /** Returns the file once its latest text is analyzed. `isTypingFinished` is true if the user has stopped typing. */
  getUpToDateFile(uri: string, isTypingFinished: boolean): Promise<OpenFile | undefined>;
  /** Like `getUpToDateFile`, but without waiting for the disk or a render. */
  analyzeWithoutWaiting(uri: string, isTypingFinished: boolean): Promise<OpenFile | undefined>;
  /** Calls `runQuery` with the up-to-date file, or returns `fallback` if the file is not open. */
  withFile<T>(
    uri: string,
    fallback: T,
    runQuery: (file: OpenFile) => T | Promise<T>,
    isTypingFinished?: boolean,
  ): Promise<T>;
  withObjectAt<T>(
    uri: string,
    offset: number,
    fallback: T,
    runQuery: (object: LocatedObject) => T | Promise<T>,
  ): Promise<T>;
  /** The rendered unit that the text at an offset contributes to. */
  findBuildAt(file: OpenFile, offset: number): UnitBuild | undefined;
  /**
   * Finds the object at an offset. If the file is an input of a rendered unit, returns the rendered object and the
   * corresponding offset in the rendered text.
   */
  findObjectPositionAt(file: OpenFile, offset: number): ObjectPosition | undefined;
}

type ObjectPosition = RenderedFieldPosition | Pick<RenderedFieldPosition, "object" | "offset">;

export function createQueryContext(options: QueriesOptions): QueryContext {
  const { analysis, builds, changeEvents, waitUntilReady } = options;
  const { openFiles, documentCache, updateClock, keepsFresh, isBatch, debounceMs } = options.sources;
  /** The idle time after which typing counts as paused. */
  const typingPauseMs = keepsFresh ? 2 * debounceMs : 0;

  async function getUpToDateFile(uri: string, isTypingFinished: boolean): Promise<OpenFile | undefined> {
    await waitUntilReady();
    return analyzeWithoutWaiting(uri, isTypingFinished);
  }

  async function analyzeWithoutWaiting(uri: string, isTypingFinished: boolean): Promise<OpenFile | undefined> {
    // Do not advance the clock in a batch run, since each step would make it check all its results again.
    if (!isBatch) updateClock();
    const file = openFiles.get(uri);
    if (file !== undefined) await analyzeFile(file, isTypingFinished);
    if (openFiles.get(uri) !== file || file === undefined) return undefined;
    if (!isBatch) changeEvents.markDelivered(file);
    return file;
  }

  async function analyzeFile(file: OpenFile, isTypingFinished: boolean): Promise<void> {
    const msUntilPause = isTypingFinished ? 0 : file.editedAt + typingPauseMs - performance.now();
    if (msUntilPause <= 0) documentCache.onTypingPaused(file);
    await analysis.bringUpToDate(file);
    const unfinishedDocuments = msUntilPause <= 0 ? [] : listHalfTypedDocuments(analysis, file);
    if (unfinishedDocuments.length === 0) return;
    documentCache.holdLastValidParse(file, unfinishedDocuments);
    changeEvents.notifyLater(file.uri, msUntilPause);
    await analysis.bringUpToDate(file);
  }

  async function withFile<T>(
    uri: string,
    fallback: T,
    runQuery: (file: OpenFile) => T | Promise<T>,
    isTypingFinished = false,
  ): Promise<T> {
    const file = await getUpToDateFile(uri, isTypingFinished);
    return file === undefined ? fallback : runQuery(file);
  }

  function findBuildAt(file: OpenFile, offset: number): UnitBuild | undefined {
    const hasFindingAtCursor = (build: UnitBuild): boolean =>
      listFindingsFromFile(analysis, build, file).some(({ range }) => containsOffset(range, offset));
    const ownBuild = builds.getBuild(file);
    const configuredBuilds = listBuilds(builds.listUnits(file), "configures");
    const setsFieldAtCursor = (build: UnitBuild): boolean =>
      findRenderedFieldAt(analysis, build, file, offset) !== undefined;
    // A ConfigMap or Secret generator treats its input file as one string, but a Helm release that uses the file reads
    // each line as a value.
    const releaseBuilds =
      ownBuild !== undefined && isFileEmbeddedAsValue(ownBuild, file)
        ? configuredBuilds.filter(({ release }) => release !== undefined)
        : [];
    return configuredBuilds.find(hasFindingAtCursor) ?? releaseBuilds.find(setsFieldAtCursor) ?? ownBuild;
  }

  function findObjectPositionAt(file: OpenFile, offset: number): ObjectPosition | undefined {
    const build = findBuildAt(file, offset);
    if (build !== undefined) return findRenderedFieldAt(analysis, build, file, offset);
    const object = findObjectAt(analysis, file, offset);
    return object && { object, offset };
  }

  function withObjectAt<T>(
    uri: string,
    offset: number,
    fallback: T,
    runQuery: (object: LocatedObject) => T | Promise<T>,
  ): Promise<T> {
    return withFile(uri, fallback, (file) => {
      const object = findObjectPositionAt(file, offset)?.object;
      return object === undefined ? fallback : runQuery(object);
    });
  }

  return {
    ...options,
    getUpToDateFile,
    analyzeWithoutWaiting,
    withFile,
    withObjectAt,
    findBuildAt,
    findObjectPositionAt,
  };
}

export function isRenderedPosition(position: ObjectPosition): position is RenderedFieldPosition {
  return "range" in position;
}

/** Returns documents with a format error on the line being typed. A half-typed word should not be reported yet. */
function listHalfTypedDocuments(analysis: FileAnalyzer, file: OpenFile): readonly YamlDocument[] {
  const analyzedDocuments = analysis.getFileAnalysis(file);
  return file.parts.filter(
    ({ editedLine, lastValidParse }, index) =>
      editedLine !== undefined &&
      lastValidParse == null &&
      hasMalformedInputAt(editedLine, analyzedDocuments[index]?.findings ?? []),
  );
}

function hasMalformedInputAt(editedLine: Range, findings: readonly DocumentFinding[]): boolean {
  return findings.some(({ finding }) => isMalformedInputFinding(finding) && rangesTouch(editedLine, finding.range));
}
