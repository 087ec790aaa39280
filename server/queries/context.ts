/** What all queries share: bringing a file up to date, and finding the object at an offset. */
import type { Range } from "../../shared/manifest/model.ts";
import type { Analysis, DocumentFinding } from "../analysis/analysis.ts";
import type { ChangeEvents } from "../analysis/changeEvents.ts";
import { findObjectAt } from "../analysis/fileObjects.ts";
import { rangesTouch } from "../analysis/locations.ts";
import type { SnapshotSources } from "../analysis/snapshots.ts";
import type { LocatedObject, OpenFile, YamlDocument } from "../documents/openFile.ts";
import type { OpenFiles } from "../documents/openFiles.ts";
import { isMalformedInputFinding } from "../documents/unfinished.ts";
import type { Files } from "../files/files.ts";
import type { Clusters } from "../live/clusters.ts";
import type { ObjectLists } from "../live/objectLists.ts";
import type { Releases } from "../live/releases.ts";
import type { Build, Builds } from "../units/builds.ts";
import { findRenderedFieldAt, isGeneratorInput, type RenderedPosition } from "../units/sourceHover.ts";
import { listFindingsFromFile } from "../units/sourceLocations.ts";
import type { Verifications } from "./verifications.ts";

export const noObjectHere = "There is no Kubernetes object here";

export interface QueriesOptions {
  readonly openFiles: OpenFiles;
  readonly analysis: Analysis;
  readonly builds: Builds;
  readonly sources: SnapshotSources;
  readonly releases: Releases;
  readonly verifications: Verifications;
  readonly clusters: Clusters;
  readonly objectLists: ObjectLists;
  readonly changeEvents: Pick<ChangeEvents, "markDelivered" | "notify" | "notifyLater">;
  readonly files: Pick<Files, "isSaved" | "getRules" | "index">;
  /** Resolves when disk reads have finished or timed out. */
  readonly waitUntilReady: () => Promise<void>;
  /**
   * Like `waitUntilReady`, but does not wait for a render triggered by typing. Until that render finishes, the previous rendering is
   * adjusted to the edits.
   */
  readonly waitUntilReadyWhileTyping: () => Promise<void>;
  /** The idle time after which typing counts as paused; 0 in non-interactive use. */
  readonly typingPauseMs: number;
  readonly tick: () => void;
  readonly isVisible: (file: OpenFile) => boolean;
}

export interface QueryContext extends QueriesOptions {
  /** Returns the file once its latest text is analyzed. `isTypingFinished` is true if the user has stopped typing. */
  getUpToDateFile(uri: string, isTypingFinished: boolean): Promise<OpenFile | undefined>;
  /** Like `getUpToDateFile`, but without waiting for the disk or a render. */
  analyzeNow(uri: string, isTypingFinished: boolean): Promise<OpenFile | undefined>;
  /** Calls `runQuery` with the up-to-date file, or returns `fallback` if the file is not open. */
  withFile<T>(uri: string, fallback: T, runQuery: (file: OpenFile) => T | Promise<T>, isTypingFinished?: boolean): Promise<T>;
  withObjectAt<T>(uri: string, offset: number, fallback: T, runQuery: (object: LocatedObject) => T | Promise<T>): Promise<T>;
  /** The rendered unit that the text at an offset contributes to. */
  findBuildAt(file: OpenFile, offset: number): Build | undefined;
  /** The object at an offset. For an input of a rendered unit it is the rendered object, with the offset in the rendered text. */
  findPositionAt(file: OpenFile, offset: number): ObjectPosition | undefined;
}

type ObjectPosition = RenderedPosition | Pick<RenderedPosition, "object" | "offset">;

export function createQueryContext(options: QueriesOptions): QueryContext {
  const { openFiles, analysis, builds, changeEvents, waitUntilReady, tick, typingPauseMs } = options;
  const { documentCache } = options.sources;

  async function getUpToDateFile(uri: string, isTypingFinished: boolean): Promise<OpenFile | undefined> {
    await waitUntilReady();
    return analyzeNow(uri, isTypingFinished);
  }

  async function analyzeNow(uri: string, isTypingFinished: boolean): Promise<OpenFile | undefined> {
    tick();
    const file = openFiles.get(uri);
    if (file !== undefined) await analyzeFile(file, isTypingFinished);
    if (openFiles.get(uri) !== file || file === undefined) return undefined;
    changeEvents.markDelivered(file);
    return file;
  }

  async function analyzeFile(file: OpenFile, isTypingFinished: boolean): Promise<void> {
    const msUntilPause = isTypingFinished ? 0 : file.editedAt + typingPauseMs - performance.now();
    if (msUntilPause <= 0) documentCache.onTypingPaused(file);
    await analysis.bringUpToDate(file);
    const unfinishedDocuments = msUntilPause <= 0 ? [] : listUnfinishedDocuments(analysis, file);
    if (unfinishedDocuments.length === 0) return;
    documentCache.holdLastValidParse(file, unfinishedDocuments);
    changeEvents.notifyLater(file.uri, msUntilPause);
    await analysis.bringUpToDate(file);
  }

  async function withFile<T>(uri: string, fallback: T, runQuery: (file: OpenFile) => T | Promise<T>, isTypingFinished = false): Promise<T> {
    const file = await getUpToDateFile(uri, isTypingFinished);
    return file === undefined ? fallback : runQuery(file);
  }

  function findBuildAt(file: OpenFile, offset: number): Build | undefined {
    const cursor = { start: offset, end: offset };
    const hasFindingAtCursor = (build: Build): boolean =>
      listFindingsFromFile(analysis, build, file).some(({ range }) => rangesTouch(range, cursor));
    const [ownBuild, configuredBuilds] = [builds.getBuild(file), builds.listConfiguredBuilds(file)];
    const setsFieldAtCursor = (build: Build): boolean => findRenderedFieldAt(analysis, build, file, offset) !== undefined;
    // A ConfigMap or Secret generator treats its input file as one string, but a Helm release that uses the file reads each line as a
    // value.
    const releaseBuilds =
      ownBuild !== undefined && isGeneratorInput(ownBuild, file) ? configuredBuilds.filter(({ release }) => release !== undefined) : [];
    return configuredBuilds.find(hasFindingAtCursor) ?? releaseBuilds.find(setsFieldAtCursor) ?? ownBuild;
  }

  function findPositionAt(file: OpenFile, offset: number): ObjectPosition | undefined {
    const build = findBuildAt(file, offset);
    if (build !== undefined) return findRenderedFieldAt(analysis, build, file, offset);
    const object = findObjectAt(analysis, file, offset);
    return object && { object, offset };
  }

  function withObjectAt<T>(uri: string, offset: number, fallback: T, runQuery: (object: LocatedObject) => T | Promise<T>): Promise<T> {
    return withFile(uri, fallback, (file) => {
      const object = findPositionAt(file, offset)?.object;
      return object === undefined ? fallback : runQuery(object);
    });
  }

  return { ...options, getUpToDateFile, analyzeNow, withFile, withObjectAt, findBuildAt, findPositionAt };
}

export function isRenderedPosition(position: ObjectPosition): position is RenderedPosition {
  return "range" in position;
}

/** Returns documents with a format error on the line being typed. A half-typed word should not be reported yet. */
function listUnfinishedDocuments(analysis: Analysis, file: OpenFile): readonly YamlDocument[] {
  const analyzedDocuments = analysis.getFileAnalysis(file);
  return file.parts.filter(
    ({ editedLine, lastValidParse }, index) =>
      editedLine !== undefined && lastValidParse == null && hasMalformedInputAt(editedLine, analyzedDocuments[index]?.findings ?? []),
  );
}

function hasMalformedInputAt(editedLine: Range, findings: readonly DocumentFinding[]): boolean {
  return findings.some(({ finding }) => isMalformedInputFinding(finding) && rangesTouch(editedLine, finding.range));
}
