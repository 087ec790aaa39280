/**
 * Indexes the workspace's CRDs, Namespaces, and Flux and Argo CD objects. A full scan is slow, so queries don't wait
 * for it to finish. The scan for CRDs starts only when a kind is otherwise unknown or a namespace is missing.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import { type CustomKind, readCrdKinds } from "../../../shared/schema/fromCrd.ts";
import { type CommitView, expandableClassKind, type WorkspaceFiles } from "../../io/files/public.ts";
import { createDiskScanner } from "../openFiles/diskScanner.ts";
import type { SessionEnvironment } from "./environment.ts";

export interface CrdLookup {
  /** Returns the kind from a workspace CRD; undefined if there is none or the scan is pending. */
  findCustomKind(apiVersion: string, kind: string): CustomKind | undefined;
  /**
   * Returns a custom kind whose CRD is applied earlier in the same commit. In the result, `isNew` is true if the
   * cluster does not have that CRD yet.
   */
  findKindAppliedEarlier(
    apiVersion: string,
    kind: string,
  ): (CustomKind & Omit<NonNullable<CommitView["crds"]>[number], "crd">) | undefined;
  /** Whether the workspace has a CRD for a kind; undefined until scanned. */
  hasCrdForKind(apiVersion: string, kind: string): boolean | undefined;
  /** Whether the workspace declares this Namespace; undefined until scanned. */
  hasNamespace(name: string): boolean | undefined;
  findNamespace: WorkspaceFiles["findNamespace"];
  /** Whether a file may allow this StorageClass to expand volumes. True until scanned. */
  hasExpandableClass(name: string): boolean;
  /** Scans once for Flux and Argo CD objects. Resolves when done or after `maxMs`. */
  scanDeployerObjects(maxMs: number): Promise<void>;
  /** Whether Flux substitutes variables in a file. True until scanned, to avoid false findings on placeholders. */
  mayHaveSubstitutedVariables(path: string): boolean;
  /** Scans the workspace once and resolves when done. */
  scanWorkspace(): Promise<void>;
  /** Call when files change on disk. Without `changedFiles`, any file may have changed. */
  onFilesChanged(changedFiles?: readonly string[]): void;
  /** Resolves when no scan is running. */
  whenScansFinish(): Promise<void>;
}

/**
 * The maximum number of cached kind lookups, since each keystroke can name a new kind. A full cache is cleared when
 * files change.
 */
const maxCachedKinds = 5_000;

/** `onGitOpsChange` is called when the Flux and Argo CD objects change while no caller is waiting for them. */
export function createCrdLookup(
  { graph, files, options: { commit } }: SessionEnvironment,
  onGitOpsChange: () => void,
): CrdLookup {
  const earlierKinds = (commit?.crds ?? []).flatMap(({ crd, ...origin }) =>
    readCrdKinds(crd).map((kind) => ({ ...kind, ...origin })),
  );
  /** Lookup results by apiVersion and kind, including misses. */
  const resultsByKindId = graph.createInputTable<{ readonly kind: CustomKind | undefined }>(
    (before, after) => before.kind === after.kind,
  );
  const lookupsByKindId = new Map<string, Promise<void>>();
  const namespacesDependency = graph.createExternalInput();
  const variablesDependency = graph.createExternalInput();
  const isScanned = graph.input(false);
  const crdScanner = createDiskScanner(async (changedFiles) => {
    if (!(await files.refreshCustomKinds(changedFiles))) return;
    namespacesDependency.markChanged();
    await Promise.all([...lookupsByKindId.keys()].map(loadCustomKind));
  });
  const gitOpsScanner = createDiskScanner(async (changedFiles) => {
    if (!(await files.refreshRepositoryIndex(changedFiles))) return;
    variablesDependency.markChanged();
    if (!isGitOpsScanAwaited) onGitOpsChange();
  });
  let firstScan: Promise<void> | undefined;
  let hasScannedGitOps = false;
  let isGitOpsScanAwaited = false;

  function scanWorkspace(): Promise<void> {
    if (firstScan === undefined) crdScanner.scan();
    firstScan ??= crdScanner.whenIdle().then(() => isScanned.set(true));
    return firstScan;
  }

  async function loadCustomKind(kindId: string): Promise<void> {
    const [apiVersion = "", kind = ""] = kindId.split(" ");
    const customKind = await files.findCustomKind(apiVersion, kind);
    if (lookupsByKindId.has(kindId)) resultsByKindId.set(kindId, { kind: customKind });
  }

  function lookUpCustomKind(apiVersion: string, kind: string): { readonly kind: CustomKind | undefined } | undefined {
    const kindId = `${apiVersion} ${kind}`;
    if (!lookupsByKindId.has(kindId) && lookupsByKindId.size < maxCachedKinds)
      lookupsByKindId.set(
        kindId,
        scanWorkspace().then(() => loadCustomKind(kindId)),
      );
    return resultsByKindId.get(kindId);
  }

  return {
    scanWorkspace,
    findKindAppliedEarlier: (apiVersion, kind) =>
      earlierKinds.find((earlier) => earlier.apiVersion === apiVersion && earlier.kind === kind),
    findCustomKind: (apiVersion, kind) =>
      files.findKindInExplicitCrds(apiVersion, kind) ?? lookUpCustomKind(apiVersion, kind)?.kind,
    hasCrdForKind(apiVersion, kind) {
      if (files.findKindInExplicitCrds(apiVersion, kind) !== undefined) return true;
      const result = lookUpCustomKind(apiVersion, kind);
      return result && result.kind !== undefined;
    },
    hasNamespace(name) {
      if (commit?.namespaces?.includes(name)) return true;
      namespacesDependency.trackRead();
      return isScanned.get() ? files.hasNamespace(name) : undefined;
    },
    findNamespace(name): Value | undefined {
      namespacesDependency.trackRead();
      return isScanned.get() ? files.findNamespace(name) : undefined;
    },
    hasExpandableClass(name) {
      variablesDependency.trackRead();
      return (
        (hasScannedGitOps && !files.index.hasCompletedFirstScan()) ||
        files.index.findFilesWithObject(expandableClassKind, name).length > 0
      );
    },
    async scanDeployerObjects(maxMs) {
      if (!hasScannedGitOps) gitOpsScanner.scan();
      hasScannedGitOps = true;
      isGitOpsScanAwaited = true;
      await gitOpsScanner.whenIdleOrTimeout(maxMs);
      isGitOpsScanAwaited = false;
    },
    mayHaveSubstitutedVariables(path) {
      variablesDependency.trackRead();
      return files.mayHaveSubstitutedVariables(path);
    },
    onFilesChanged(changedFiles) {
      if (lookupsByKindId.size >= maxCachedKinds) {
        lookupsByKindId.clear();
        resultsByKindId.clear();
      }
      if (firstScan !== undefined) crdScanner.scan(changedFiles);
      if (hasScannedGitOps) gitOpsScanner.scan(changedFiles);
    },
    async whenScansFinish() {
      await firstScan;
      await crdScanner.whenIdle();
      await gitOpsScanner.whenIdle();
      await Promise.all(lookupsByKindId.values());
    },
  };
}
