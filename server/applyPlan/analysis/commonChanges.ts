/** Counts the objects of one apply that admission may have changed in the same way, which is a sign that it did. */

import { isDeepStrictEqual } from "node:util";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { identifyChange } from "../../../shared/ownership/prediction/admission/signs.ts";
import { listDiffRows } from "../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { groupBy, memoize } from "../../../shared/util/collections.ts";
import type { IncrementalGraph } from "../../io/caching/graph.ts";
import type { OpenFile } from "../openFiles/openFile.ts";

export interface CommonChangeStore {
  /** The number of objects with this change, or 0 if there is at most one. */
  count(file: OpenFile, changeId: string): number;
  /** Records the changes of a file's objects. Returns whether that changes any count. */
  publish(file: OpenFile, changeIds: readonly string[]): boolean;
  /** Counts the published changes of these files together from now on. Until then, each file stands alone. */
  join(files: readonly OpenFile[]): void;
}

export function createCommonChangeStore(graph: IncrementalGraph): CommonChangeStore {
  const idsByFile = new WeakMap<OpenFile, readonly string[]>();
  const groupsByFile = new WeakMap<OpenFile, readonly OpenFile[]>();
  const getCounts = memoize((_: OpenFile) => graph.input<ReadonlyMap<string, number>>(new Map(), isDeepStrictEqual));

  function recount(files: readonly OpenFile[]): void {
    const ids = files.flatMap((file) => idsByFile.get(file) ?? []);
    const repeatedIds = [...groupBy(ids, (id) => id)].filter(([, copies]) => copies.length > 1);
    const counts = new Map(repeatedIds.map(([id, copies]) => [id, copies.length]));
    for (const file of files) if (idsByFile.has(file)) getCounts(file).set(counts);
  }

  return {
    count: (file, changeId) => getCounts(file).get().get(changeId) ?? 0,
    publish(file, changeIds) {
      if (isDeepStrictEqual(changeIds, idsByFile.get(file) ?? [])) return false;
      const countsBefore = getCounts(file).get();
      idsByFile.set(file, changeIds);
      recount(groupsByFile.get(file) ?? [file]);
      return !isDeepStrictEqual(getCounts(file).get(), countsBefore);
    },
    join(files) {
      for (const file of files) groupsByFile.set(file, files);
      recount(files);
    },
  };
}

/** The ids of an object's changes. Those of edited fields are left out, since the counts decide which was sent. */
export function listChangeIds(snapshot: Snapshot): readonly string[] {
  const ids = listDiffRows(snapshot).flatMap(({ admission }) =>
    admission === undefined || admission.isEdited ? [] : (identifyChange(admission) ?? []),
  );
  return [...new Set(ids)];
}
