/** What all queries share: bringing a file up to date, and finding the object at an offset. */
import type { Range } from "../../shared/manifest/model.ts";
import type { Analysis, PartFinding } from "../analysis/analysis.ts";
import type { ChangeEvents } from "../analysis/changeEvents.ts";
import { findObjectAt } from "../analysis/fileObjects.ts";
import { touches } from "../analysis/locations.ts";
import type { SnapshotSources } from "../analysis/snapshots.ts";
import type { LocatedObject, OpenFile, YamlDocument } from "../documents/openFile.ts";
import type { OpenFiles } from "../documents/openFiles.ts";
import { isAboutForm } from "../documents/unfinished.ts";
import type { Files } from "../files/files.ts";
import type { Clusters } from "../live/clusters.ts";
import type { Releases } from "../live/releases.ts";
import type { Build, Builds } from "../units/builds.ts";
import { type BuiltPlace, findRenderedFieldAt } from "../units/sourceHover.ts";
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
  readonly changeEvents: Pick<ChangeEvents, "told" | "note" | "noteLater">;
  readonly files: Pick<Files, "isSaved" | "rulesOf">;
  /** Resolves when disk reads have finished or timed out. */
  readonly ready: () => Promise<void>;
  /** Like `ready`, but does not wait for a render that typing started: the last rendering follows the edits until that one arrives. */
  readonly readyWhileTyping: () => Promise<void>;
  /** The idle time after which typing counts as paused; 0 in non-interactive use. */
  readonly calmMs: number;
  readonly tick: () => void;
  readonly isVisible: (file: OpenFile) => boolean;
}

export interface QueryContext extends QueriesOptions {
  /** The file, analyzed in its newest text. `isFinished`: the user has stopped typing. */
  upToDate(uri: string, isFinished: boolean): Promise<OpenFile | undefined>;
  /** Like `upToDate`, without waiting for the disk or a render. */
  analyzeNow(uri: string, isFinished: boolean): Promise<OpenFile | undefined>;
  /** Answers about the up-to-date file, or with `none` if it is not open. */
  ofFile<T>(uri: string, none: T, answer: (file: OpenFile) => T | Promise<T>, isFinished?: boolean): Promise<T>;
  ofObjectAt<T>(uri: string, offset: number, none: T, answer: (object: LocatedObject) => T | Promise<T>): Promise<T>;
  /** The rendered unit that the text at an offset contributes to. */
  buildAt(file: OpenFile, offset: number): Build | undefined;
  /** The object at an offset. For an input of a rendered unit it is the rendered object, with the offset in the rendered text. */
  placeAt(file: OpenFile, offset: number): ObjectPosition | undefined;
}

type ObjectPosition = BuiltPlace | Pick<BuiltPlace, "object" | "offset">;

export function createQueryContext(options: QueriesOptions): QueryContext {
  const { open, analysis, builds, changeEvents, ready, tick, calmMs } = options;
  const { documentCache } = options.sources;

  async function upToDate(uri: string, isFinished: boolean): Promise<OpenFile | undefined> {
    await ready();
    return analyzeNow(uri, isFinished);
  }

  async function analyzeNow(uri: string, isFinished: boolean): Promise<OpenFile | undefined> {
    tick();
    const file = open.get(uri);
    if (file !== undefined) await lookAt(file, isFinished);
    if (open.get(uri) !== file || file === undefined) return undefined;
    changeEvents.told(file);
    return file;
  }

  async function lookAt(file: OpenFile, isFinished: boolean): Promise<void> {
    const left = isFinished ? 0 : file.editedAt + calmMs - performance.now();
    if (left <= 0) documentCache.paused(file);
    await analysis.bringUpToDate(file);
    const early = left <= 0 ? [] : listUnfinishedDocuments(analysis, file);
    if (early.length === 0) return;
    documentCache.hold(file, early);
    changeEvents.noteLater(file.uri, left);
    await analysis.bringUpToDate(file);
  }

  async function ofFile<T>(uri: string, none: T, answer: (file: OpenFile) => T | Promise<T>, isFinished = false): Promise<T> {
    const file = await upToDate(uri, isFinished);
    return file === undefined ? none : answer(file);
  }

  function buildAt(file: OpenFile, offset: number): Build | undefined {
    const place = { start: offset, end: offset };
    const isFound = (build: Build): boolean => listFindingsFromFile(analysis, build, file).some(({ range }) => touches(range, place));
    return builds.setIn(file).find(isFound) ?? builds.of(file);
  }

  function placeAt(file: OpenFile, offset: number): ObjectPosition | undefined {
    const build = buildAt(file, offset);
    if (build !== undefined) return findRenderedFieldAt(analysis, build, file, offset);
    const object = findObjectAt(analysis, file, offset);
    return object && { object, offset };
  }

  function ofObjectAt<T>(uri: string, offset: number, none: T, answer: (object: LocatedObject) => T | Promise<T>): Promise<T> {
    return ofFile(uri, none, (file) => {
      const object = placeAt(file, offset)?.object;
      return object === undefined ? none : answer(object);
    });
  }

  return { ...options, upToDate, analyzeNow, ofFile, ofObjectAt, buildAt, placeAt };
}

export function isBuilt(place: ObjectPosition): place is BuiltPlace {
  return "range" in place;
}

/** Returns documents with a format error on the line being typed. A half-typed word should not be reported yet. */
function listUnfinishedDocuments(analysis: Analysis, file: OpenFile): readonly YamlDocument[] {
  const found = analysis.of(file);
  return file.parts.filter(
    ({ typed, lastValidParse }, index) => typed !== undefined && lastValidParse == null && isWrongAt(typed, found[index]?.findings ?? []),
  );
}

function isWrongAt(typed: Range, findings: readonly PartFinding[]): boolean {
  return findings.some(({ finding }) => isAboutForm(finding) && touches(typed, finding.range));
}
