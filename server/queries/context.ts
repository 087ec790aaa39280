/** What all queries share: bringing a file up to date, and finding the object at an offset. */
import type { Range } from "../../shared/manifest/model.ts";
import type { Analysis, DocumentFinding } from "../analysis/analysis.ts";
import type { ChangeEvents } from "../analysis/changeEvents.ts";
import { findObjectAt } from "../analysis/fileObjects.ts";
import { touches } from "../analysis/locations.ts";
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
  readonly open: OpenFiles;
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
  readonly ready: () => Promise<void>;
  /** Like `ready`, but does not wait for a render that typing started: the last rendering follows the edits until that one arrives. */
  readonly readyWhileTyping: () => Promise<void>;
  /** The idle time after which typing counts as paused; 0 in non-interactive use. */
  readonly typingPauseMs: number;
  readonly tick: () => void;
  readonly isVisible: (file: OpenFile) => boolean;
}

export interface QueryContext extends QueriesOptions {
  /** The file, analyzed in its newest text. `isFinished`: the user has stopped typing. */
  getUpToDate(uri: string, isFinished: boolean): Promise<OpenFile | undefined>;
  /** Like `getUpToDate`, without waiting for the disk or a render. */
  analyzeNow(uri: string, isFinished: boolean): Promise<OpenFile | undefined>;
  /** Calls `answer` with the up-to-date file, or returns `fallback` if it is not open. */
  withFile<T>(uri: string, fallback: T, answer: (file: OpenFile) => T | Promise<T>, isFinished?: boolean): Promise<T>;
  withObjectAt<T>(uri: string, offset: number, fallback: T, answer: (object: LocatedObject) => T | Promise<T>): Promise<T>;
  /** The rendered unit that the text at an offset contributes to. */
  findBuildAt(file: OpenFile, offset: number): Build | undefined;
  /** The object at an offset. For an input of a rendered unit it is the rendered object, with the offset in the rendered text. */
  findPositionAt(file: OpenFile, offset: number): ObjectPosition | undefined;
}

type ObjectPosition = RenderedPosition | Pick<RenderedPosition, "object" | "offset">;

export function createQueryContext(options: QueriesOptions): QueryContext {
  const { open, analysis, builds, changeEvents, ready, tick, typingPauseMs } = options;
  const { documentCache } = options.sources;

  async function getUpToDate(uri: string, isFinished: boolean): Promise<OpenFile | undefined> {
    await ready();
    return analyzeNow(uri, isFinished);
  }

  async function analyzeNow(uri: string, isFinished: boolean): Promise<OpenFile | undefined> {
    tick();
    const file = open.get(uri);
    if (file !== undefined) await analyzeFile(file, isFinished);
    if (open.get(uri) !== file || file === undefined) return undefined;
    changeEvents.markDelivered(file);
    return file;
  }

  async function analyzeFile(file: OpenFile, isFinished: boolean): Promise<void> {
    const msUntilPause = isFinished ? 0 : file.editedAt + typingPauseMs - performance.now();
    if (msUntilPause <= 0) documentCache.onTypingPaused(file);
    await analysis.bringUpToDate(file);
    const unfinished = msUntilPause <= 0 ? [] : listUnfinishedDocuments(analysis, file);
    if (unfinished.length === 0) return;
    documentCache.hold(file, unfinished);
    changeEvents.notifyLater(file.uri, msUntilPause);
    await analysis.bringUpToDate(file);
  }

  async function withFile<T>(uri: string, fallback: T, answer: (file: OpenFile) => T | Promise<T>, isFinished = false): Promise<T> {
    const file = await getUpToDate(uri, isFinished);
    return file === undefined ? fallback : answer(file);
  }

  function findBuildAt(file: OpenFile, offset: number): Build | undefined {
    const cursor = { start: offset, end: offset };
    const isFound = (build: Build): boolean => listFindingsFromFile(analysis, build, file).some(({ range }) => touches(range, cursor));
    const [own, configured] = [builds.getBuild(file), builds.listConfiguredBy(file)];
    const setsField = (build: Build): boolean => findRenderedFieldAt(analysis, build, file, offset) !== undefined;
    // A generator's input is one string to its own unit, but each of its lines is a value to a release.
    const releases = own !== undefined && isGeneratorInput(own, file) ? configured.filter(({ release }) => release !== undefined) : [];
    return configured.find(isFound) ?? releases.find(setsField) ?? own;
  }

  function findPositionAt(file: OpenFile, offset: number): ObjectPosition | undefined {
    const build = findBuildAt(file, offset);
    if (build !== undefined) return findRenderedFieldAt(analysis, build, file, offset);
    const object = findObjectAt(analysis, file, offset);
    return object && { object, offset };
  }

  function withObjectAt<T>(uri: string, offset: number, fallback: T, answer: (object: LocatedObject) => T | Promise<T>): Promise<T> {
    return withFile(uri, fallback, (file) => {
      const object = findPositionAt(file, offset)?.object;
      return object === undefined ? fallback : answer(object);
    });
  }

  return { ...options, getUpToDate, analyzeNow, withFile, withObjectAt, findBuildAt, findPositionAt };
}

export function isRenderedPosition(position: ObjectPosition): position is RenderedPosition {
  return "range" in position;
}

/** Returns documents with a format error on the line being typed. A half-typed word should not be reported yet. */
function listUnfinishedDocuments(analysis: Analysis, file: OpenFile): readonly YamlDocument[] {
  const found = analysis.getFile(file);
  return file.parts.filter(
    ({ editedLine, lastValidParse }, index) =>
      editedLine !== undefined && lastValidParse == null && hasMalformedInputAt(editedLine, found[index]?.findings ?? []),
  );
}

function hasMalformedInputAt(typed: Range, findings: readonly DocumentFinding[]): boolean {
  return findings.some(({ finding }) => isMalformedInputFinding(finding) && touches(typed, finding.range));
}
