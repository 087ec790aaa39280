/** Tracks the paths that a scan had to leave out, until a later scan covers them without an error. */
export interface UnindexedPath {
  readonly path: string;
  readonly code: string;
}

export interface UnindexedPaths {
  add(path: string, code: string): void;
  findFirst(): UnindexedPath | undefined;
  /**
   * Runs a scan, then forgets the paths that it covered and did not add again. They are kept while it runs, so that no
   * query sees a complete index too early.
   */
  rescan<T>(scan: () => Promise<T>, isCovered: (unindexedPath: UnindexedPath, result: T) => boolean): Promise<T>;
}

export function createUnindexedPaths(): UnindexedPaths {
  const entriesByPath = new Map<string, UnindexedPath>();
  return {
    add: (path, code) => void entriesByPath.set(path, { path, code }),
    findFirst: () => entriesByPath.values().next().value,
    async rescan(scan, isCovered) {
      const earlierEntries = [...entriesByPath.values()];
      const result = await scan();
      for (const entry of earlierEntries)
        if (entriesByPath.get(entry.path) === entry && isCovered(entry, result)) entriesByPath.delete(entry.path);
      return result;
    },
  };
}
