/**
 * Holds what has been read from Git for each plain file and unit, and reads more on request. Invariant: every request
 * gets an answer, even if only "unreadable", so a loop that reads until nothing is missing terminates.
 */

import { maxFileBytes } from "../../../shared/inputLimits.ts";
import type { CommitHistory, CommittedVersion, HistoryRequest } from "../../../shared/ownership/model/history.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import type { VersionedId } from "../../desiredState/deployers/public.ts";
import type { GraphInput } from "../../io/caching/graph.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import {
  createHistoryReader,
  findStats,
  type GitHistory,
  type HistoryReader,
  readTextFile,
} from "../../io/files/public.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import {
  type CommittedObjects,
  createFileSource,
  createUnitSource,
  unreadableObjects,
  type VersionSource,
} from "./committedVersions.ts";
import type { SessionEnvironment } from "./environment.ts";

export interface CommitStore {
  /**
   * Returns an object's Git history, or undefined if `read` has not finished or the file is not in a Git repository.
   * The same instance is returned until more history has been read.
   */
  getHistory(file: OpenFile, id: VersionedId): CommitHistory | undefined;
  /** Lists the commits that the files have been at since a time. One that is unread counts as unreadable. */
  listVersionsSince(file: OpenFile, time: number): readonly CommittedObjects[];
  /** Requests what `listVersionsSince` needs. */
  requestVersionsSince(file: OpenFile, time: number): HistoryRequest;
  /** Whether some of the requested history has not been read yet. */
  lacks(file: OpenFile, request: HistoryRequest): boolean;
  /** Reads the requested history from Git. If `file` holds rendered output, `build` is the unit that was rendered. */
  read(file: OpenFile, request: HistoryRequest, build: RenderedUnit | undefined): Promise<void>;
  /** Makes the next `read` ask Git again. The old answers stay until then. */
  expire(): void;
  /** Forgets when the file was saved, so that a new edit does not count as older than a write in the cluster. */
  onEdit(file: OpenFile): void;
  onFileClosed(): void;
}

/** The result of listing a file's or unit's Git commits once, with the versions read from those commits so far. */
interface Reading {
  readonly source: VersionSource;
  readonly git: GitHistory;
  readonly trackedFiles: ReadonlySet<string>;
  readonly timeline: Timeline;
  readonly objectsByCommit: ReadonlyMap<string, CommittedObjects>;
  readonly removesLinesByCommit: ReadonlyMap<string, boolean>;
}

type Timeline = Pick<CommitHistory, "commits" | "savedAt">;

interface Entry {
  readonly published: GraphInput<Reading | undefined>;
  readonly objectsByTexts: Map<string, CommittedObjects>;
  /** The value of `expiryCount` when the commits were last listed. */
  listedAt: number | undefined;
  /** The words that no commit of the file has, with the value of `expiryCount` when that was found. */
  unusedWords: { readonly words: ReadonlySet<string>; readonly foundAt: number } | undefined;
  pendingRead: Promise<void> | undefined;
}

const maxKeptRenders = 8;

export function createCommitStore({
  graph,
  documentCache,
  config,
  options,
  openFiles,
  log,
}: SessionEnvironment): CommitStore {
  /** A session's own Git readers expire, since the editor's session outlives a checkout. */
  const ownReaders = new LRUCache<string, HistoryReader>({ max: 64, ttl: 10_000 });
  let expiryCount = 0;
  const createEntry = (): Entry => ({
    published: graph.input<Reading | undefined>(undefined),
    objectsByTexts: new Map(),
    listedAt: undefined,
    unusedWords: undefined,
    pendingRead: undefined,
  });
  const getFileEntry = memoize((_: OpenFile) => createEntry());
  /** A unit's partial and temporary builds share its history. */
  const entriesByUnit = new Map<string, Entry>();
  const getUnitId = ({ rendered, unit }: OpenFile): string | undefined =>
    rendered === undefined ? undefined : unit?.id;

  function getEntry(file: OpenFile): Entry {
    const unitId = getUnitId(file);
    return unitId === undefined ? getFileEntry(file) : getOrCompute(entriesByUnit, unitId, createEntry);
  }

  function lacks(file: OpenFile, { versions, origins, fieldWords }: HistoryRequest): boolean {
    if (!config.get().trusted) return false;
    const { listedAt, published, unusedWords } = getEntry(file);
    if (listedAt !== expiryCount)
      return unusedWords?.foundAt !== expiryCount || !fieldWords?.every((word) => unusedWords.words.has(word));
    const reading = published.get();
    if (reading === undefined) return false;
    return (
      versions.some((id) => !reading.objectsByCommit.has(id)) ||
      origins.some((id) => !reading.removesLinesByCommit.has(id))
    );
  }

  function getReader(root: string): HistoryReader {
    const gitOptions = { roots: config.get().folders.map(({ path }) => path), env: process.env };
    return getOrCompute(options.historyReaders ?? ownReaders, root, () => createHistoryReader(root, gitOptions));
  }

  /**
   * Searches a plain file's commits for the requested fields, and opens its history unless it never had them. Most live
   * objects have fields that their files lack, and the search is much cheaper than to parse each version and check the
   * file again. Undefined if a search cannot answer the request.
   */
  async function searchCommits(
    file: OpenFile,
    { fieldWords }: HistoryRequest,
  ): Promise<GitHistory | "unused" | undefined> {
    const { path: filePath, rendered, text } = file;
    if (fieldWords === undefined || filePath === undefined || rendered !== undefined) return undefined;
    if (getEntry(file).listedAt !== undefined || fieldWords.some((word) => text.includes(word))) return undefined;
    const root = createFileSource(documentCache, file)?.root;
    if (root === undefined) return undefined;
    return (await getReader(root).openIfMentioning(filePath, fieldWords)) ?? "unused";
  }

  async function startReading(
    file: OpenFile,
    request: HistoryRequest,
    build: RenderedUnit | undefined,
    openedHistory: GitHistory | undefined,
  ): Promise<Reading | undefined> {
    const { objectsByTexts, published } = getEntry(file);
    if (objectsByTexts.size > maxKeptRenders) objectsByTexts.clear();
    const source =
      file.rendered === undefined
        ? createFileSource(documentCache, file)
        : build && createUnitSource(build, objectsByTexts);
    if (source === undefined) return undefined;
    const git = openedHistory ?? (await getReader(source.root).open([...source.texts.keys()]));
    if (git === undefined) return undefined;
    const listedIds = git.commits.map(({ id }) => id);
    const [lastId = ""] = listedIds;
    // For a unit, also reread the commits that earlier requests needed, so that the unit's findings do not flicker.
    const otherIds = source.readsAllVersions ? listedIds : (published.get()?.objectsByCommit.keys() ?? []);
    const wantedIds = [...new Set([lastId, ...request.versions, ...otherIds])];
    const commitIds = source.readsAllVersions ? wantedIds : wantedIds.slice(0, maxVersionsPerRead);
    const textsByCommit = await git.readTexts(commitIds);
    const lastTexts = textsByCommit.get(lastId);
    if (lastTexts === undefined) return undefined;
    const reading: Reading = {
      source,
      git,
      trackedFiles: new Set(lastTexts.keys()),
      timeline: await readTimeline(git, source.texts, lastTexts),
      objectsByCommit: new Map(),
      removesLinesByCommit: new Map(),
    };
    return addVersions(reading, commitIds, textsByCommit);
  }

  async function readMissing(file: OpenFile, request: HistoryRequest, build: RenderedUnit | undefined): Promise<void> {
    const entry = getEntry(file);
    const startedAt = expiryCount;
    const known = entry.listedAt === startedAt ? entry.published.get() : undefined;
    let reading: Reading | undefined;
    try {
      const searched = await searchCommits(file, request);
      if (searched === "unused") {
        const earlierWords = entry.unusedWords?.foundAt === startedAt ? entry.unusedWords.words : [];
        entry.unusedWords = { words: new Set([...earlierWords, ...(request.fieldWords ?? [])]), foundAt: startedAt };
        entry.pendingRead = undefined;
        return;
      }
      reading = await (known === undefined
        ? startReading(file, request, build, searched)
        : continueReading(known, request));
    } catch (error) {
      log(
        "warn",
        `${file.path ?? file.uri}: its commits could not be read: ${error instanceof Error ? error.name : "unknown error"}`,
      );
    }
    entry.listedAt = startedAt;
    entry.pendingRead = undefined;
    entry.published.set(reading);
  }

  return {
    lacks,
    getHistory(file, id) {
      const reading = getEntry(file).published.get();
      return reading && getOrCompute(getHistoriesById(reading), id, () => toHistory(reading, id));
    },
    listVersionsSince(file, time) {
      const reading = getEntry(file).published.get();
      if (reading === undefined) return [];
      return listCommitsCurrentSince(reading.timeline, time).map(
        ({ id }) => reading.objectsByCommit.get(id) ?? unreadableObjects,
      );
    },
    requestVersionsSince(file, time) {
      const timeline = getEntry(file).published.get()?.timeline;
      const commits = timeline === undefined ? [] : listCommitsCurrentSince(timeline, time);
      return { versions: commits.map(({ id }) => id).toReversed(), origins: [] };
    },
    async read(file, request, build) {
      if (!lacks(file, request)) return;
      const entry = getEntry(file);
      entry.pendingRead ??= readMissing(file, request, build);
      await entry.pendingRead;
    },
    expire() {
      expiryCount++;
      ownReaders.clear();
    },
    onEdit(file) {
      for (const { published } of [getFileEntry(file), ...entriesByUnit.values()]) {
        const reading = published.get();
        if (reading?.timeline.savedAt !== undefined && reading.source.texts.has(file.path ?? ""))
          published.set({ ...reading, timeline: { ...reading.timeline, savedAt: undefined } });
      }
    },
    onFileClosed() {
      const openUnitIds = new Set(openFiles.listAll().map(getUnitId));
      for (const unitId of entriesByUnit.keys()) if (!openUnitIds.has(unitId)) entriesByUnit.delete(unitId);
    },
  };
}

/** Limits the commits per read, since Git prints all of a unit's files for each. */
const maxVersionsPerRead = 6;

async function continueReading(reading: Reading, { versions, origins }: HistoryRequest): Promise<Reading> {
  const commitIds = versions.filter((id) => !reading.objectsByCommit.has(id));
  const removesLinesByCommit = new Map(reading.removesLinesByCommit);
  for (const id of origins)
    if (!removesLinesByCommit.has(id)) removesLinesByCommit.set(id, await reading.git.removesLines(id));
  const textsByCommit = await reading.git.readTexts(commitIds.slice(0, maxVersionsPerRead));
  return addVersions({ ...reading, removesLinesByCommit }, commitIds, textsByCommit);
}

async function addVersions(
  reading: Reading,
  commitIds: readonly string[],
  textsByCommit: ReadonlyMap<string, ReadonlyMap<string, string>>,
): Promise<Reading> {
  const objectsByCommit = new Map(reading.objectsByCommit);
  for (const id of commitIds) {
    const texts = textsByCommit.get(id);
    objectsByCommit.set(
      id,
      texts === undefined
        ? unreadableObjects
        : await reading.source.readVersion(texts, reading.trackedFiles, (files) =>
            reading.git.readOtherTexts(id, files),
          ),
    );
  }
  return { ...reading, objectsByCommit };
}

const maxSavedFileBytes = maxFileBytes.commitStore;

/** Dates the working tree's texts. A commit leaves the times of the files alone, so it does not change that date. */
async function readTimeline(
  { commits }: GitHistory,
  texts: ReadonlyMap<string, string>,
  committedTexts: ReadonlyMap<string, string>,
): Promise<Timeline> {
  const undated = { commits, savedAt: undefined };
  let savedAt: number | undefined;
  let isCommitted = true;
  for (const [file, text] of texts) {
    const stats = await findStats(file);
    if (stats === undefined) continue;
    savedAt = Math.max(savedAt ?? 0, stats.mtimeMs);
    if (committedTexts.get(file) === text) continue;
    if ((await readTextFile(file, maxSavedFileBytes).catch(() => undefined)) !== text) return undated;
    isCommitted = false;
  }
  const [last, ...older] = commits;
  if (!isCommitted || last === undefined || savedAt === undefined) return { commits, savedAt };
  // Files that are newer than their commit were written by a checkout. Git rounds its times down to seconds.
  return savedAt < last.authoredAt + 1_000 ? { ...undated, commits: [{ ...last, savedAt }, ...older] } : undated;
}

const getHistoriesById = memoize((_: Reading) => new Map<VersionedId, CommitHistory>());

function toHistory(
  { source, git, timeline, objectsByCommit, removesLinesByCommit }: Reading,
  id: VersionedId,
): CommitHistory {
  const versionsByCommit = new Map<string, CommittedVersion | undefined>();
  return {
    ...timeline,
    isComplete: git.isComplete,
    isPinned: source.isPinned,
    findVersion: (commitId) => getOrCompute(versionsByCommit, commitId, () => objectsByCommit.get(commitId)?.find(id)),
    removesLines: (commitId) => removesLinesByCommit.get(commitId),
  };
}

/** A version counts from when it was saved, whenever it was committed. */
function listCommitsCurrentSince(timeline: Timeline, time: number): Timeline["commits"] {
  if (timeline.savedAt !== undefined && timeline.savedAt < time) return [];
  // Git rounds its times down to seconds.
  const index = timeline.commits.findIndex(({ committedAt, savedAt = committedAt + 1_000 }) => savedAt <= time);
  return index < 0 ? timeline.commits : timeline.commits.slice(0, index + 1);
}
