/** Tracks the paths that a scan had to leave out, until a later scan covers them without an error. */
export interface UnindexedPath {
  readonly path: string;
  readonly code: string;
}

export interface UnindexedPaths {
  add(path: string, code: string): void;
  findFirst(): UnindexedPath | undefined;
  /**
   * Runs a scan, and then forgets each unindexed path that the scan covered and did not report again. The paths are
   * kept until the scan ends, so that a query during the scan does not take the index for complete.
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
