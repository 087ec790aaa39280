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
  searchedGitOps(maxMs: number): Promise<void>;
  /** Whether Flux substitutes variables in a file. True until scanned, to avoid false findings on placeholders. */
  hasVariables(path: string): boolean;
  /** Scans the workspace once and resolves when done. */
  searched(): Promise<void>;
  /** Call when files change on disk. Without `changed`, any file may have changed. */
  filesChanged(changed?: readonly string[]): void;
  /** Resolves when no scan is running. */
  settled(): Promise<void>;
}

/** A generous cap on cached kinds. Each keystroke can name a new kind; those entries are dropped when files change. */
const maxKinds = 5_000;

/** `otherGitOps` is called when the Flux and Argo CD objects change while no caller is waiting for them. */
export function createCrdLookup(graph: Graph, files: Files, otherGitOps: () => void): CrdLookup {
  /** Lookup results by apiVersion and kind, including misses. */
  const found = graph.table<{ readonly kind: CustomKind | undefined }>((before, after) => before.kind === after.kind);
  const asked = new Map<string, Promise<void>>();
  const [namespaces, variables] = [graph.elsewhere(), graph.elsewhere()];
  const isSearched = graph.input(false);
  const looks = createDiskScanner(async (changed) => {
    if (!(await files.refreshCustomKinds(changed))) return;
    namespaces.changed();
    await Promise.all([...asked.keys()].map(find));
  });
  const looksForGitOps = createDiskScanner(async (changed) => {
    if (!(await files.refreshGitOps(changed))) return;
    variables.changed();
    if (!isAwaited) otherGitOps();
  });
  let first: Promise<void> | undefined;
  let hasAskedGitOps = false;
  let isAwaited = false;

  function searched(): Promise<void> {
    if (first === undefined) looks.look();
    first ??= looks.done().then(() => isSearched.set(true));
    return first;
  }

  async function find(id: string): Promise<void> {
    const [apiVersion = "", kind = ""] = id.split(" ");
    const answer = await files.customKind(apiVersion, kind);
    if (asked.has(id)) found.set(id, { kind: answer });
  }

  function foundOf(apiVersion: string, kind: string): { readonly kind: CustomKind | undefined } | undefined {
    const id = `${apiVersion} ${kind}`;
    if (!asked.has(id) && asked.size < maxKinds)
      asked.set(
        id,
        searched().then(() => find(id)),
      );
    return found.get(id);
  }

  return {
    searched,
    kind: (apiVersion, kind) => files.givenKind(apiVersion, kind) ?? foundOf(apiVersion, kind)?.kind,
    hasKind(apiVersion, kind) {
      if (files.givenKind(apiVersion, kind) !== undefined) return true;
      const known = foundOf(apiVersion, kind);
      return known && known.kind !== undefined;
    },
    hasNamespace(name) {
      namespaces.read();
      return isSearched.get() ? files.hasNamespace(name) : undefined;
    },
    async searchedGitOps(maxMs) {
      if (!hasAskedGitOps) looksForGitOps.look();
      hasAskedGitOps = true;
      isAwaited = true;
      await looksForGitOps.soon(maxMs);
      isAwaited = false;
    },
    hasVariables(path) {
      variables.read();
      return files.hasVariables(path);
    },
    filesChanged(changed) {
      if (asked.size >= maxKinds) {
        asked.clear();
        found.clear();
      }
      if (first !== undefined) looks.look(changed);
      if (hasAskedGitOps) looksForGitOps.look(changed);
    },
    async settled() {
      await first;
      await looks.done();
      await looksForGitOps.done();
      await Promise.all(asked.values());
    },
  };
}
