/** Keeps what a session knows of the disk and the cluster current, and limited to what its open files need. */
import { join } from "node:path";
import { isChartRole, projectConfigName } from "../../io/files/public.ts";
import type { SnapshotDependencies } from "../analysis/snapshots.ts";
import type { AnalyzedFiles } from "../builds/buildAnalysis.ts";
import { createDiskScanner, type DiskScanner } from "../openFiles/diskScanner.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { type ClusterObjectKey, getClusterObjectId } from "../openFiles/targets.ts";
import { maxLiveAgeMs } from "./pollScheduler.ts";

/** Rereads the disk and the cluster. Each disk scan also renders the units of the open files. */
export interface Refresher extends DiskScanner {
  /** Renders once typing has paused. */
  scheduleRender(): void;
  /** Renders again after a file was closed, and then evicts the live objects of the builds that went with it. */
  scheduleRenderAfterClose(): void;
  isRenderScheduled(): boolean;
  renderNow(): void;
  cancelRender(): void;
  /** Handles a settings or file change that points an open file at another cluster. */
  handleClusterTargetChange(): void;
  /** Discards all cluster data after the target changed or access was revoked. */
  resetClusterData(): void;
}

export function createRefresher(
  { sources, builds }: AnalyzedFiles,
  scheduleAllLiveReads: (maxAgeMs: number) => void,
): Refresher {
  const { files: disk, openFiles, targets, live, crds, objectLists, pruning, diskTimeoutMs } = sources;
  const { renderings } = sources.options;
  let renderDebounceTimer: ReturnType<typeof setTimeout> | undefined;
  let isEvictionDue = false;

  /** A live object without a file, as in `kubectl edit`, links to its source, so the workspace is read for it too. */
  const listAnchorFiles = (): readonly string[] =>
    openFiles.listAll().flatMap(({ path, tracesSources }) => {
      if (!tracesSources) return path ?? [];
      return disk.getWorkspaceScope().repositoryRoots.map((root) => join(root, projectConfigName));
    });
  const refreshFilesFromDisk = async (): Promise<void> => {
    if (await disk.refresh(listAnchorFiles())) {
      live.onSavedObjectsChanged();
      sources.openReleases?.clear();
    }
    openFiles.onFilesChanged();
  };
  const discoverUnits = (): Promise<boolean> | undefined =>
    renderings?.discover({
      open: new Map(
        openFiles
          .listAll()
          .flatMap((file) =>
            file.path === undefined || builds.listSourceFiles(file).length > 0 ? [] : [[file.path, file.text]],
          ),
      ),
      listLiveObjects: (file, resource) =>
        objectLists.getCachedAndRefresh(targets.resolve(file, disk.getRules(file)), resource),
    });
  const diskScanner = createDiskScanner(async () => {
    // A background scan is triggered by typing, which changes nothing on disk, so it only renders.
    if (!diskScanner.isInBackground()) {
      // Wait for the repository index: without it, a file that Flux builds would be checked as written, in the wrong
      // namespace.
      const maxWaitMs = disk.index.hasCompletedFirstScan() ? diskTimeoutMs / 2 : 10 * diskTimeoutMs;
      if (listAnchorFiles().length > 0) await crds.scanDeployerObjects(maxWaitMs);
      await refreshFilesFromDisk();
      renderings?.forgetRenderings();
    }
    if (await discoverUnits()) await refreshFilesFromDisk();
    // Read before the refresh, which does not see a file that is closed while it runs.
    const mayEvict = isEvictionDue;
    isEvictionDue = false;
    // A newly found kustomization may be outside the folders scanned so far.
    if (await builds.refresh()) await refreshFilesFromDisk();
    if (mayEvict) evictUnusedObjects(sources);
    sources.openReleases?.evictClosed();
    handleClusterTargetChange();
    if (pruning.invalidate()) scheduleAllLiveReads(maxLiveAgeMs.edit);
  });

  function scheduleRender(): void {
    cancelRender();
    // Wait only half of the debounce delay, because the render itself takes at least the other half.
    renderDebounceTimer = setTimeout(() => {
      renderDebounceTimer = undefined;
      diskScanner.scanInBackground();
    }, sources.debounceMs / 2);
  }

  function cancelRender(): void {
    clearTimeout(renderDebounceTimer);
    renderDebounceTimer = undefined;
  }

  function handleClusterTargetChange(): void {
    if (!openFiles.haveTargetsChanged()) return;
    evictUnusedObjects(sources);
    readClusterAgain(maxLiveAgeMs.view);
  }

  /** Also schedules a render if any chart is open, because its release and its capabilities come from the cluster. */
  function readClusterAgain(maxAgeMs: number): void {
    sources.openReleases?.clear();
    renderings?.forgetRenderings();
    const needsCluster = ({ unit, role }: OpenFile): boolean => unit?.source.kind === "chart" || isChartRole(role);
    if (openFiles.listAll().some(needsCluster)) scheduleRender();
    scheduleAllLiveReads(maxAgeMs);
  }

  return {
    ...diskScanner,
    scheduleRender,
    scheduleRenderAfterClose() {
      isEvictionDue = true;
      scheduleRender();
    },
    isRenderScheduled: () => renderDebounceTimer !== undefined,
    renderNow() {
      cancelRender();
      diskScanner.scan([]);
    },
    cancelRender,
    handleClusterTargetChange,
    resetClusterData() {
      sources.kinds.clear();
      sources.appliers.reset();
      sources.namespaces.evictAllExcept([]);
      sources.resourcePolicies.clear();
      sources.releases.evictAllExcept(new Set());
      sources.inventories.clear();
      live.evictAllExcept(new Set());
      readClusterAgain(maxLiveAgeMs.save);
    },
  };
}

/** Evicts cached objects that no open file refers to. */
export function evictUnusedObjects(sources: SnapshotDependencies): void {
  const { openFiles, live, namespaces, releases, pruning } = sources;
  const listRelatedObjects = (file: OpenFile): readonly ClusterObjectKey[] => [
    ...pruning.listPruneCandidates(file),
    ...file.relatedObjectKeys.map((key) => ({ target: file.target, key })),
  ];
  const objects = openFiles.listObjectKeys();
  const usedObjectIds = new Set(
    [...objects, ...openFiles.listAll().flatMap(listRelatedObjects)].map(({ target, key }) =>
      getClusterObjectId(target, key),
    ),
  );
  namespaces.evictAllExcept(objects);
  releases.evictAllExcept(usedObjectIds);
  live.evictAllExcept(usedObjectIds);
}
