import { printJson, sortKeysRecursively } from "../../../shared/fieldpath/json.ts";
import { type FieldPath, fieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { LiveObject, OwnershipChange } from "../../../shared/ownership/model/snapshot.ts";
import { updateOwnershipHistory } from "../../../shared/ownership/owners/ownershipChanges.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import type { Manager, WatchedValueChange } from "./attribution.ts";

export interface Fight {
  readonly type: "fight";
  readonly path: FieldPath;
  readonly changeCount: number;
  readonly between: readonly Manager[];
  /** Set if managedFields do not identify the other manager in the fight. The value gives the reason. */
  readonly unknown?: "removal" | "same-name" | "no-owner";
}

/** Takes consecutive versions with their changes, and returns the fights to announce. */
export type FightTracker = (
  before: LiveObject,
  after: LiveObject,
  changes: readonly WatchedValueChange[],
) => readonly Fight[];

/** A series of changes that flip a field between two values (A, B, A, B) without changing its owner. */
interface Alternation {
  readonly digestBefore: string;
  readonly changeCount: number;
  readonly writer: Manager | undefined;
  /** Whether managedFields did not show who last removed the field in this series. */
  readonly hasUnknownRemover: boolean;
}

const maxRememberedFields = 256;
/**
 * The number of alternating changes that count as a fight. Fewer can be innocent: setting a value and restoring it is
 * an ordinary undo, and setting it again may be a retry.
 */
const minAlternations = 4;
/** A fight that goes on is announced again after this many changes. */
const reminderInterval = 20;

export function createFightTracker(): FightTracker {
  let history: readonly OwnershipChange[] = [];
  const alternationsByPath = new LRUCache<string, Alternation>({ max: maxRememberedFields });
  const announcedCountsByPath = new LRUCache<string, number>({ max: maxRememberedFields });

  function trackAlternation({ path, before, after, by, takenFrom }: WatchedValueChange): Fight | undefined {
    const key = printPath(path);
    const isTakenOver = after !== undefined && by !== undefined && takenFrom.length > 0;
    // A controller's status goes back and forth in the ordinary course of things.
    if (isTakenOver || isAtOrBelow(path, fieldPath("status"))) return void alternationsByPath.delete(key);
    const last = alternationsByPath.get(key);
    const continued = last?.digestBefore === digest(after) ? last : undefined;
    const changeCount = (continued?.changeCount ?? 0) + 1;
    const writer = by ?? continued?.writer;
    const hasUnknownRemover = after === undefined ? by === undefined : continued?.hasUnknownRemover === true;
    alternationsByPath.set(key, { digestBefore: digest(before), changeCount, writer, hasUnknownRemover });
    if (changeCount < minAlternations) return undefined;
    const unknown = hasUnknownRemover ? "removal" : writer === undefined ? "no-owner" : "same-name";
    return { type: "fight", path, changeCount, between: writer === undefined ? [] : [writer], unknown };
  }

  function isDue({ path, changeCount }: Fight): boolean {
    const announcedCount = announcedCountsByPath.get(printPath(path));
    if (announcedCount !== undefined && changeCount > announcedCount && changeCount < announcedCount + reminderInterval)
      return false;
    announcedCountsByPath.set(printPath(path), changeCount);
    return true;
  }

  return (before, after, changes) => {
    const earlierHistory = history;
    history = updateOwnershipHistory(history, before, after);
    const changedPaths = new Set(changes.map(({ path }) => printPath(path)));
    const movedFields = history.filter(
      (change) => !earlierHistory.includes(change) && changedPaths.has(printPath(change.path)),
    );
    return [
      ...movedFields.flatMap((change) => findRetaking(change) ?? []),
      ...changes.flatMap((change) => trackAlternation(change) ?? []),
    ].filter(isDue);
  };
}

/** Returns a fight if the new owner has written its value back. */
function findRetaking({ path, changeCount, between, rewriters }: OwnershipChange): Fight | undefined {
  return rewriters.at(-1) === between.at(-1) ? { type: "fight", path, changeCount, between } : undefined;
}

function digest(value: Value | undefined): string {
  return value === undefined ? "" : hashWithProcessKey(Buffer.from(printJson(sortKeysRecursively(value))));
}
