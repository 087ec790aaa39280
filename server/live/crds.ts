/**
 * Indexes the workspace's CRDs, Namespaces, and Flux and Argo CD objects. A full scan is slow, so queries don't wait for it to
 * finish. The scan for CRDs starts only when a kind is otherwise unknown or a namespace is missing.
 */
import type { CustomKind } from "../../shared/schema/fromCrd.ts";
import type { Graph } from "../common/graph.ts";
import { createDiskScanner } from "../documents/diskScanner.ts";
import type { Files } from "../files/files.ts";

export interface CrdLookup {
  /** Returns the kind from a workspace CRD; undefined if there is none or the scan is pending. */
  kind(apiVersion: string, kind: string): CustomKind | undefined;
  /** Whether the workspace has a CRD for a kind; undefined until scanned. */
  hasKind(apiVersion: string, kind: string): boolean | undefined;
  /** Whether the workspace declares this Namespace; undefined until scanned. */
  hasNamespace(name: string): boolean | undefined;
  /** Scans once for Flux and Argo CD objects. Resolves when done or after `maxMs`. */
  scanGitOps(maxMs: number): Promise<void>;
  /** Whether Flux substitutes variables in a file. True until scanned, to avoid false findings on placeholders. */
  hasVariables(path: string): boolean;
  /** Scans the workspace once and resolves when done. */
  scanWorkspace(): Promise<void>;
  /** Call when files change on disk. Without `changed`, any file may have changed. */
  filesChanged(changed?: readonly string[]): void;
  /** Resolves when no scan is running. */
  settled(): Promise<void>;
}

/** A generous cap on cached kinds. Each keystroke can name a new kind; those entries are dropped when files change. */
const maxKinds = 5_000;

/** `onGitOpsChange` is called when the Flux and Argo CD objects change while no caller is waiting for them. */
export function createCrdLookup(graph: Graph, files: Files, onGitOpsChange: () => void): CrdLookup {
  /** Lookup results by apiVersion and kind, including misses. */
  const found = graph.table<{ readonly kind: CustomKind | undefined }>((before, after) => before.kind === after.kind);
  const lookups = new Map<string, Promise<void>>();
  const [namespaces, variables] = [graph.external(), graph.external()];
  const isScanned = graph.input(false);
  const crdScanner = createDiskScanner(async (changed) => {
    if (!(await files.refreshCustomKinds(changed))) return;
    namespaces.changed();
    await Promise.all([...lookups.keys()].map(find));
  });
  const gitOpsScanner = createDiskScanner(async (changed) => {
    if (!(await files.refreshGitOps(changed))) return;
    variables.changed();
    if (!isAwaited) onGitOpsChange();
  });
  let firstScan: Promise<void> | undefined;
  let hasScannedGitOps = false;
  let isAwaited = false;

  function scanWorkspace(): Promise<void> {
    if (firstScan === undefined) crdScanner.scan();
    firstScan ??= crdScanner.whenIdle().then(() => isScanned.set(true));
    return firstScan;
  }

  async function find(id: string): Promise<void> {
    const [apiVersion = "", kind = ""] = id.split(" ");
    const answer = await files.findCustomKind(apiVersion, kind);
    if (lookups.has(id)) found.set(id, { kind: answer });
  }

  function lookUp(apiVersion: string, kind: string): { readonly kind: CustomKind | undefined } | undefined {
    const id = `${apiVersion} ${kind}`;
    if (!lookups.has(id) && lookups.size < maxKinds)
      lookups.set(
        id,
        scanWorkspace().then(() => find(id)),
      );
    return found.get(id);
  }

  return {
    scanWorkspace,
    kind: (apiVersion, kind) => files.findGivenKind(apiVersion, kind) ?? lookUp(apiVersion, kind)?.kind,
    hasKind(apiVersion, kind) {
      if (files.findGivenKind(apiVersion, kind) !== undefined) return true;
      const result = lookUp(apiVersion, kind);
      return result && result.kind !== undefined;
    },
    hasNamespace(name) {
      namespaces.read();
      return isScanned.get() ? files.hasNamespace(name) : undefined;
    },
    async scanGitOps(maxMs) {
      if (!hasScannedGitOps) gitOpsScanner.scan();
      hasScannedGitOps = true;
      isAwaited = true;
      await gitOpsScanner.whenIdleOrTimeout(maxMs);
      isAwaited = false;
    },
    hasVariables(path) {
      variables.read();
      return files.hasVariables(path);
    },
    filesChanged(changed) {
      if (lookups.size >= maxKinds) {
        lookups.clear();
        found.clear();
      }
      if (firstScan !== undefined) crdScanner.scan(changed);
      if (hasScannedGitOps) gitOpsScanner.scan(changed);
    },
    async settled() {
      await firstScan;
      await crdScanner.whenIdle();
      await gitOpsScanner.whenIdle();
      await Promise.all(lookups.values());
    },
  };
}
