/**
 * Reads the tags and commits that deployers pin from the local clone, so that they need no fetch. The working tree and
 * index are not touched.
 */

import { extendNextStep } from "../../../shared/ownership/model/nextStep.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { findLocalGit, type GitOptions } from "../files/git/git.ts";
import { createIgnoreLookup, type IsIgnored } from "../files/git/ignoredFiles.ts";
import { createLineEndLookup, type FindCrlfHandling } from "../files/git/lineEnds.ts";
import { openRevision } from "../files/git/revision.ts";
import { selectTagsInRange } from "./gitTags.ts";
import type { RemoteSource, RemoteSourceResolver, SourceLookupResult } from "./model.ts";

/**
 * Gives one render access to the local Git clones. The revisions that it opens stay readable until `close` is called.
 */
export interface LocalRevisions extends RemoteSourceResolver {
  /**
   * Whether `name` is a branch or a tag in the clone at `root`. A name that is both counts as a branch, as it does in
   * Argo CD's list of refs.
   */
  classifyRef(root: string, name: string): Promise<"branch" | "tag" | undefined>;
  /** Whether Git ignores a file. Always false in an untrusted workspace, where git is not run. */
  readonly isIgnored: IsIgnored;
  /** Tells how Git converts a file's CRLF line endings. In an untrusted workspace it always reports them as kept. */
  readonly findCrlfHandling: FindCrlfHandling;
  close(): void;
}

export interface LocalRevisionOptions {
  readonly env: NodeJS.ProcessEnv;
  /** In an untrusted workspace git is not run. */
  getWorkspaceScope(): { readonly repositoryRoots: readonly string[]; readonly trusted: boolean };
  /** Changes whenever files on disk may have changed, which outdates an open revision. */
  getScanCount(): number;
}

export interface Refs {
  readonly branches: ReadonlySet<string>;
  readonly tags: ReadonlySet<string>;
}

/**
 * How long a result from git stays cached after its last use, so that the next keystroke or unit does not run git
 * again.
 */
const keepMs = 5_000;
const gitLimits = { maxMs: 10_000, maxBytes: 16 * 1024 * 1024 };

/** Lists the local and remote-tracking branches, and the tags. Both are empty if git cannot read the clone. */
export async function listRefs(root: string, options: Pick<GitOptions, "roots" | "env">): Promise<Refs> {
  const git = findLocalGit(root, { ...options, ...gitLimits });
  const names = (await git?.(["for-each-ref", "--format=%(refname)"]))?.toString().split("\n") ?? [];
  const select = (pattern: RegExp): ReadonlySet<string> =>
    new Set(names.flatMap((name) => pattern.exec(name)?.[1] ?? []));
  return { branches: select(/^refs\/(?:heads|remotes\/[^/]+)\/(.+)/), tags: select(/^refs\/tags\/(.+)/) };
}

/**
 * Returns a factory that creates the `LocalRevisions` for one render. The factory's `remote` resolves the sources that
 * the local clones lack.
 */
export function createLocalRevisions(
  options: LocalRevisionOptions,
): (remote: RemoteSourceResolver | undefined) => LocalRevisions {
  const { env, getWorkspaceScope } = options;
  const holdRefs = createSharedValues<Refs>(() => undefined);
  const holdIgnoreLookup = createSharedValues<IsIgnored>(() => undefined);
  const holdLineEndLookup = createSharedValues<FindCrlfHandling>(() => undefined);
  const holdRevision = createSharedValues<Awaited<ReturnType<typeof openRevision>>>(
    (revision) => "close" in revision && revision.close(),
  );

  async function listTrustedRefs(root: string): Promise<Refs> {
    const { repositoryRoots: roots, trusted } = getWorkspaceScope();
    return trusted ? listRefs(root, { roots, env }) : { branches: new Set(), tags: new Set() };
  }

  return (remote) => {
    const releases: (() => void)[] = [];
    const getRefs = (root: string): Promise<Refs> =>
      holdRefs(`${options.getScanCount()}\n${root}`, () => listTrustedRefs(root), releases);

    async function openLocally(
      source: Extract<RemoteSource, { kind: "git" }>,
      root: string,
    ): Promise<SourceLookupResult | undefined> {
      const { repositoryRoots: roots, trusted } = getWorkspaceScope();
      const { tags } = await getRefs(root);
      const ref = source.ref?.replace(/^refs\/tags\//, "") ?? "";
      const exactTag = tags.has(ref) ? ref : undefined;
      const tag = source.rangeOf ? selectTagsInRange([...tags], ref, source.rangeOf)[0] : exactTag;
      if (!trusted || (tag === undefined && !/^[\da-f]{7,64}$/.test(ref))) return undefined;
      const name = tag === undefined ? ref : `refs/tags/${tag}`;
      const key = [options.getScanCount(), root, name].join("\n");
      const revision = await holdRevision(key, () => openRevision(root, name, { roots, env }), releases);
      if ("problem" in revision || !revision.isComplete) return undefined;
      const subject = source.rangeOf ? `${tag}, the highest tag of this clone in ${ref},` : ref;
      const note = `the pinned revision ${subject} is rendered, not the working tree`;
      return { state: "cached", path: revision.folder, resolved: tag ?? revision.commit, fetchedAt: 0, note };
    }

    let ignoreLookup: Promise<IsIgnored> | undefined;
    let lineEndLookup: Promise<FindCrlfHandling> | undefined;
    return {
      async findCrlfHandling(file) {
        const { repositoryRoots: roots, trusted } = getWorkspaceScope();
        if (!trusted) return "kept";
        lineEndLookup ??= holdLineEndLookup(
          String(options.getScanCount()),
          async () => createLineEndLookup({ roots, env }),
          releases,
        );
        return (await lineEndLookup)(file);
      },
      async isIgnored(root, name) {
        const { repositoryRoots: roots, trusted } = getWorkspaceScope();
        if (!trusted) return false;
        ignoreLookup ??= holdIgnoreLookup(
          String(options.getScanCount()),
          async () => createIgnoreLookup({ roots, env }),
          releases,
        );
        return (await ignoreLookup)(root, name);
      },
      async classifyRef(root, name) {
        const { branches, tags } = await getRefs(root);
        return branches.has(name) ? "branch" : tags.has(name) ? "tag" : undefined;
      },
      async resolve(source, signal) {
        if (source.kind !== "git" || source.cloneRoot === undefined)
          return (await remote?.resolve(source, signal)) ?? notFetched;
        const { cloneRoot, ...remoteSource } = source;
        const result =
          (await openLocally(source, cloneRoot)) ?? (await remote?.resolve(remoteSource, signal)) ?? notFetched;
        if (result.state === "cached") return result;
        const reason = `the pinned revision ${source.ref} is not in this clone${result === notFetched ? "" : `, and ${result.reason}`}`;
        return { state: "missing", reason, nextStep: extendNextStep(result.nextStep, ", or run git fetch --tags") };
      },
      close() {
        for (const release of releases.splice(0)) release();
      },
    };
  };
}

const notFetched: SourceLookupResult = {
  state: "missing",
  reason: "its source is in another repository",
  nextStep: { text: "Run the check with --fetch", flag: "fetch" },
};

interface SharedValue<T> {
  readonly value: Promise<T>;
  holders: number;
  timer?: ReturnType<typeof setTimeout>;
}

/** Shares a value among the renders that hold it, and disposes of it some time after the last has released it. */
function createSharedValues<T>(dispose: (value: T) => unknown) {
  const entries = new Map<string, SharedValue<T>>();
  return (key: string, create: () => Promise<T>, releases: (() => void)[]): Promise<T> => {
    const entry = getOrCompute(entries, key, (): SharedValue<T> => ({ value: create(), holders: 0 }));
    const expire = (): void => {
      entries.delete(key);
      entry.value.then(dispose, () => undefined);
    };
    clearTimeout(entry.timer);
    entry.holders++;
    releases.push(() => {
      if (--entry.holders === 0) entry.timer = setTimeout(expire, keepMs).unref();
    });
    return entry.value;
  };
}
