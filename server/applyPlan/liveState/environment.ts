/** What all parts of a session share: its options, the graph, the clock, the open files and cluster access. */

import { createGraph, type GraphInput, type IncrementalGraph } from "../../io/caching/graph.ts";
import { createDocumentCache, createParseCache, type DocumentCache } from "../openFiles/documentCache.ts";
import { createOpenFiles, type OpenFiles } from "../openFiles/openFiles.ts";
import { createTargetResolver, type SessionConfig, type TargetResolver } from "../openFiles/targets.ts";
import type { SessionOptions } from "../types/session.ts";
import { type ClusterAccess, createClusterAccess } from "./clusters.ts";

type OptionsWithDefaults = Required<
  Pick<
    SessionOptions,
    "files" | "now" | "log" | "debounceMs" | "diskTimeoutMs" | "objectsPerFile" | "keepsFresh" | "isBatch"
  >
>;

export interface SessionEnvironment extends OptionsWithDefaults {
  /** The options that the session started with. `config` has the current settings. */
  readonly options: SessionOptions;
  readonly graph: IncrementalGraph;
  readonly config: GraphInput<SessionConfig>;
  /** The approximate time in epoch milliseconds, tracked as a graph input. */
  clock(): number;
  /** Advances the clock so that displayed ages update. */
  updateClock(): void;
  readonly targets: TargetResolver;
  readonly clusters: ClusterAccess;
  readonly openFiles: OpenFiles;
  readonly documentCache: DocumentCache;
}

/** The clock's granularity. It can be coarse because ages are shown in minutes. */
const clockResolutionMs = 15_000;

export function createSessionEnvironment(options: SessionOptions): SessionEnvironment {
  const {
    files,
    now,
    log = () => undefined,
    debounceMs = 300,
    objectsPerFile = 50,
    keepsFresh = false,
    isBatch = false,
  } = options;
  const { settings, folders = [], trusted, contexts = {}, flags = false, diskTimeoutMs = 1_000 } = options;
  const graph = createGraph();
  const time = graph.input(now(), (before, after) => Math.abs(after - before) < clockResolutionMs);
  const config = graph.input<SessionConfig>({ settings, folders, trusted, contexts });
  const getSessionConfig = () => config.get();
  const clock = () => time.get();
  const targets = createTargetResolver(
    graph,
    getSessionConfig,
    clock,
    flags,
    options.readKubectlDefaults,
    options.isApplyGiven,
  );
  const sendsFilesAsWritten = options.isApplyGiven === true && !options.isOverlayGiven;
  return {
    files,
    now,
    log,
    debounceMs,
    diskTimeoutMs,
    objectsPerFile,
    keepsFresh,
    isBatch,
    options,
    graph,
    config,
    clock,
    updateClock: () => time.set(now()),
    targets,
    clusters: createClusterAccess(options, getSessionConfig),
    openFiles: createOpenFiles(graph, files, targets, sendsFilesAsWritten, options.confirmDataKinds),
    documentCache: createDocumentCache(graph, keepsFresh, options.contentStore?.parses ?? createParseCache(isBatch)),
  };
}
