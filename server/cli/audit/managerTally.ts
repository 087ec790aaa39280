/** Counts the objects, kinds and roles of each field manager. */

import { compareUtf8Strings } from "../../../shared/fieldpath/compare.ts";
import type { ManagerRole } from "../../../shared/ownership/owners/roles.ts";
import { getOrCompute, groupBy } from "../../../shared/util/collections.ts";
import type { ClassifiedEntry } from "./entryRoles.ts";
import type { ManagerSummary } from "./model.ts";
import { toManagerWrite } from "./objectFindings.ts";

export interface ManagerTally {
  addObject(kind: string, entries: readonly ClassifiedEntry[]): void;
  countManagers(): number;
  /** Returns one summary per field manager, ordered by role and then by the number of objects. */
  summarize(): readonly ManagerSummary[];
}

interface ManagerCounts {
  readonly objectsByRole: Map<ManagerRole, number>;
  readonly objectsByKind: Map<string, number>;
  objectCount: number;
  lastWrite: number | undefined;
}

const roleOrder: readonly (ManagerRole | undefined)[] = ["own", "deployer", "hand", "unknown", "controller"];

export function createManagerTally(): ManagerTally {
  const countsByManager = new Map<string, ManagerCounts>();
  return {
    addObject(kind, entries) {
      const writes = entries.map(({ entry, role }) => ({ ...toManagerWrite(entry), role }));
      for (const [manager, managerWrites] of groupBy(writes, (write) => write.manager)) {
        const counts = getOrCompute(countsByManager, manager, createEmptyCounts);
        counts.objectCount++;
        increment(counts.objectsByKind, kind);
        for (const role of new Set(managerWrites.map((write) => write.role))) increment(counts.objectsByRole, role);
        for (const { time } of managerWrites)
          if (time !== undefined) counts.lastWrite = Math.max(counts.lastWrite ?? time, time);
      }
    },
    countManagers: () => countsByManager.size,
    summarize: () => [...countsByManager].map(([manager, counts]) => toSummary(manager, counts)).sort(compareManagers),
  };
}

function createEmptyCounts(): ManagerCounts {
  return { objectsByRole: new Map(), objectsByKind: new Map(), objectCount: 0, lastWrite: undefined };
}

function increment<Key>(counts: Map<Key, number>, key: Key): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}

function toSummary(
  manager: string,
  { objectsByRole, objectsByKind, objectCount, lastWrite }: ManagerCounts,
): ManagerSummary {
  return {
    manager,
    roles: sortByCount(objectsByRole),
    objectCount,
    kinds: sortByCount(objectsByKind).map(([kind]) => kind),
    lastWrite,
  };
}

function sortByCount<Key extends string>(counts: ReadonlyMap<Key, number>): readonly (readonly [Key, number])[] {
  return [...counts].sort(([keyA, countA], [keyB, countB]) => countB - countA || compareUtf8Strings(keyA, keyB));
}

function compareManagers(a: ManagerSummary, b: ManagerSummary): number {
  const rankRole = ({ roles }: ManagerSummary): number => roleOrder.indexOf(roles[0]?.[0]);
  return rankRole(a) - rankRole(b) || b.objectCount - a.objectCount || compareUtf8Strings(a.manager, b.manager);
}
