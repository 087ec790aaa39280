/**
 * Kinds that definitions in the workspace describe, the Namespaces that it holds, and by which objects Flux and Argo CD apply it. Looking through all
 * of a workspace takes a while, so no answer waits for it to the end. Kinds are looked for only once one is asked for that nobody else described, or
 * a namespace is missing.
 */
import type { CustomKind } from "../../shared/schema/fromCrd.ts";
import type { Graph } from "../common/graph.ts";
import { createDiskScanner } from "../documents/diskScanner.ts";
import type { Files } from "../files/files.ts";

export interface Definitions {
  /** What is known of a kind now; undefined also while nobody has looked yet. */
  kind(apiVersion: string, kind: string): CustomKind | undefined;
  /** Whether the workspace describes a kind; undefined while nobody has looked yet. */
  hasKind(apiVersion: string, kind: string): boolean | undefined;
  /** Whether it holds a Namespace of this name, likewise. */
  hasNamespace(name: string): boolean | undefined;
  /** Looks for the objects of Flux and Argo CD, if nobody has yet; resolves when that is done, or after this time. */
  searchedGitOps(maxMs: number): Promise<void>;
  /** Whether Flux fills in the variables of a file; true while nobody has looked yet, since then nothing may be claimed of them. */
  hasVariables(path: string): boolean;
  /** Looks, if nobody has yet; resolves when that is done. */
  searched(): Promise<void>;
  /** Files changed on disk: these, or any. */
  filesChanged(changed?: readonly string[]): void;
  /** Until no look is under way. */
  settled(): Promise<void>;
}

/** More than anybody has open. While somebody types, each keystroke names another kind: those are forgotten when files change. */
const maxKinds = 5_000;

/** `otherGitOps`: the objects of Flux and Argo CD are others than before, and nobody waits for them. */
export function createDefinitions(graph: Graph, files: Files, otherGitOps: () => void): Definitions {
  /** By apiVersion and kind, what was found: nothing too is an answer. */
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
